import { assert, pick, type Result, seededRandom } from '../../src/common/index.ts'
import type { TaskRequestView } from '../../src/swarm/requests/index.ts'
import { type Faults, NO_FAULTS } from '../../src/swarm/simulation/faults.ts'
import { simulate, type World } from '../../src/swarm/simulation/world.ts'
import type { RunOptions } from './knowledge.ts'

/** Duration of the faults, virtual seconds. */
const TROUBLE_S = 40
/** Tasks posted per second, at the most. */
const PER_SECOND = 4
/** Longest time until all are answered after the repair, ticks. A restarted node waits for 5 s, and some tasks run again. */
const ANSWER_TICKS_MAX = 600
/** A client without an answer asks again after this time, virtual milliseconds. */
const SILENCE_MS = 4_000
const WITHIN_MS = 3_600_000

export interface RequestsVerdict {
  readonly transcript: readonly string[]
  /** Tasks that were accepted. */
  readonly accepted: number
  readonly refused: number
  /** Clients that sent the same task to another node after a silence. */
  readonly repeated: number
  /** Tasks that were answered by another node than the one that accepted them. */
  readonly takenOver: number
  readonly cancelled: number
  /** Tasks that both halves of a divided swarm answered, where the client saw the answer that did not stay. */
  readonly bothSides: number
}

/**
 * Lets clients post durable tasks at any node, while nodes crash between effects, frames are lost and doubled, and the swarm
 * is divided, also without a closed connection. A client without an answer asks another node, with the same key if it has
 * one. Then everything is repaired. Throws unless each client whose task was accepted got an answer, and all nodes show the
 * same one at the end: the one that the client saw, unless the swarm was divided and both halves answered.
 */
export function simulateTasks({ nodes, seed, storeFailure = 0 }: RunOptions): RequestsVerdict {
  const random = seededRandom(seed ^ 0x7_e9)
  const faults = drawTrouble(random)
  const world = simulate({ seed, nodes, faults })
  world.run(50)
  world.share('a', { error: 'ENOSPC: no space left on device, write', action: 'rotate the logs' })
  world.run(20).failStores(storeFailure)
  const clients: Client[] = []
  for (let second = 0; second < TROUBLE_S; second++) {
    suffer(world, faults)
    for (let turn = 0; turn < PER_SECOND; turn++)
      if (random.next() < 0.6) clients.push(new Client(world, clients.length, random.next() < 0.1))
    world.run(10)
  }
  world.calmDown()
  world.runUntil(() => clients.every(({ isOver }) => isOver), { ticksMax: ANSWER_TICKS_MAX })
  // Versions on different nodes are compared now.
  world.run(100)
  const isWhole = faults.cut === 0
  for (const client of clients) client.judge(isWhole)
  const count = (holds: (client: Client) => boolean): number => clients.filter(holds).length
  return {
    transcript: world.transcript,
    accepted: count(({ accepted }) => accepted !== null),
    refused: count(({ accepted }) => accepted === null),
    repeated: count(({ tries }) => tries > 1),
    takenOver: count(({ answer }) => (answer?.epoch ?? 1) > 1),
    cancelled: count(({ answer }) => answer?.state === 'cancelled'),
    bothSides: count(({ isOther }) => isOther),
  }
}

function drawTrouble(random: { next(): number; below(bound: number): number }): Faults {
  const upTo = (most: number): number => (random.next() < 0.3 ? 0 : random.next() * most)
  return {
    ...NO_FAULTS,
    frameLoss: upTo(0.1),
    frameTwice: upTo(0.1),
    delayMsMax: 1 + random.below(100),
    diskMsMax: 1 + random.below(60),
    indexMsMax: 1 + random.below(3_000),
    crash: upTo(0.12),
    cut: upTo(0.1),
  }
}

/** A client with one task, until it has the answer. */
class Client {
  accepted: TaskRequestView | null = null
  answer: TaskRequestView | null = null
  /** The answer that stayed is not the one that the client saw. */
  isOther = false
  tries = 0
  #isRefused = false
  readonly #world: World
  readonly #name: string
  readonly #hasKey: boolean
  readonly #cancels: boolean

  constructor(world: World, number: number, cancels: boolean) {
    this.#world = world
    this.#name = `client ${number}`
    this.#hasKey = number % 2 === 0
    this.#cancels = cancels
    this.#post()
  }

  get isOver(): boolean {
    return this.answer !== null || this.#isRefused
  }

  /** Checks that all nodes show the same answer, and in an undivided swarm the one that the client saw. */
  judge(isWhole: boolean): void {
    const seen = this.answer
    if (seen === null) return
    assert(seen.state !== 'done' || seen.answer !== null, `${this.#name} saw ${taskText(seen)} without an answer`)
    assert(seen.state !== 'failed' || seen.problem !== null, `${this.#name} saw ${taskText(seen)} without a reason`)
    const [first = seen, ...others] = this.#world.alive.map((name) =>
      this.#world.wait(name, 'get-request', { id: seen.id, asker: ASKER, waitMs: 0, past: null }),
    )
    for (const other of others)
      assert(isEqual(first, other), `${this.#name}: one node reports ${taskText(first)}, another ${taskText(other)}`)
    this.isOther = !isEqual(seen, first)
    assert(!isWhole || !this.isOther, `${this.#name} saw ${taskText(seen)}, but all nodes report ${taskText(first)}`)
  }

  #post(): void {
    this.tries += 1
    const input = { text: `ENOSPC: no space left on device, write ${this.#name}` }
    const wish = { kind: 'resolve', input, tokens: null, withinMs: WITHIN_MS, asker: ASKER } as const
    this.#ask({ kind: 'post-request', input: { ...wish, name: this.#hasKey ? this.#name : null } }, (result) => {
      if (result === null) return this.#post()
      if (!result.ok) {
        // The client may try again with the same key.
        if (this.tries < 3) return this.#again(() => this.#post())
        return void (this.#isRefused = true)
      }
      this.accepted = result.value
      this.#look(this.#cancels)
    })
  }

  #look(cancels: boolean): void {
    const id = this.accepted?.id ?? ''
    const request = cancels
      ? ({ kind: 'cancel-request', input: { id, asker: ASKER } } as const)
      : ({ kind: 'get-request', input: { id, asker: ASKER, waitMs: 2_000, past: null } } as const)
    this.#ask(request, (result) => {
      if (result?.ok && result.value.ended !== null && !cancels) return void (this.answer = result.value)
      this.#again(() => this.#look(cancels && !result?.ok))
    })
  }

  #again(step: () => void): void {
    this.#world.timeline.after(300, step)
  }

  /** Null: no answer. */
  #ask(request: Parameters<World['ask']>[1], done: (result: Result<TaskRequestView> | null) => void): void {
    const name = pick(this.#world.random, this.#world.alive)
    if (name === undefined) return this.#again(() => this.#ask(request, done))
    let isAnswered = false
    const once = (result: Result<TaskRequestView> | null): void => {
      if (isAnswered) return
      isAnswered = true
      done(result)
    }
    this.#world.timeline.after(SILENCE_MS, () => once(null))
    this.#world.ask(name, request, (result) => once(result as Result<TaskRequestView>))
  }
}

const taskText = ({ epoch, id, node, owner, problem, state }: TaskRequestView): string =>
  `${id} ${state}${problem ? ` (${problem.code})` : ''} by ${node}, epoch ${epoch} of ${owner}`

const isEqual = (a: TaskRequestView, b: TaskRequestView): boolean => resultText(a) === resultText(b)
const resultText = ({ answer, problem, state }: TaskRequestView): string => JSON.stringify([state, answer, problem])

const ASKER = { key: 'owner', all: false } as const

function suffer(world: World, faults: Faults): void {
  const { random } = world
  for (const name of world.names) {
    if (!world.node(name).engine) {
      if (random.next() < 0.3) world.restart(name)
    } else if (random.next() < faults.crash) {
      if (random.next() < 0.5) world.crash(name)
      else world.crashIn(name, 1 + random.below(20))
    }
  }
  if (random.next() < faults.cut && world.names.length > 1) world.cut(world.names.filter(() => random.next() < 0.5))
  else if (random.next() < 0.2) world.heal()
  const silent = pick(random, world.names)
  if (silent === undefined || random.next() >= faults.cut) return
  world.unplug(silent).timeline.after(2_000 + random.below(8_000), () => world.plug(silent))
}
