import type { Shared } from '../../answer/schemas/index.ts'
import { assert, type ItemId, pick, seededRandom } from '../../common/index.ts'
import { drawFaults } from './faults.ts'
import { simulate, type World } from './world.ts'

/** Duration of the faults, virtual seconds. Then everything is repaired, and the nodes must agree. */
const TROUBLE_S = 60
/** Longest time until the nodes agree, ticks. */
const AGREE_TICKS_MAX = 600

export interface StoryVerdict {
  readonly transcript: readonly string[]
  readonly acknowledged: number
  readonly refused: number
  readonly ticksToAgree: number
  readonly digest: string
}

const PROBLEMS = [
  'ENOSPC: no space left on device, write',
  "TypeError: Cannot read properties of undefined (reading 'name')",
  'error TS2307: Cannot find module',
  'ModuleNotFoundError: No module named',
  'error[E0382]: borrow of moved value',
] as const

/**
 * Runs a swarm with writes on all nodes under the seed's faults, then repairs it. Throws when an acknowledged write
 * is missing on any node, when the nodes do not converge, or when one cannot answer.
 */
export function story({ nodes, seed }: { readonly seed: number; readonly nodes: number }): StoryVerdict {
  const faults = drawFaults(seededRandom(seed ^ 0x5eed))
  const world = simulate({ seed, nodes, faults })
  const drawn = Object.entries(faults).map(([name, value]) => `${name} ${Number(Number(value).toFixed(3))}`)
  world.say(`seed ${seed}, ${nodes} nodes, ${drawn.join(', ')}`)
  const acknowledged = new Map<ItemId, string>()
  let refused = 0
  for (let second = 0; second < TROUBLE_S; second++) {
    trouble(world, faults)
    const name = pick(world.random, world.alive)
    if (name !== undefined && world.random.next() < 0.7) {
      const number = acknowledged.size + refused
      const problem = PROBLEMS[world.random.below(PROBLEMS.length)] ?? PROBLEMS[0]
      world.ask(
        name,
        {
          kind: 'share',
          input: { source: 'cli', error: `${problem} '${number}'`, action: `fix ${number} of ${name}` },
        },
        (result) => {
          if (!result.ok) refused += 1
          else {
            acknowledged.set((result.value as Shared).id, name)
            world.say(`${name} saved ${(result.value as Shared).id}`)
          }
        },
      )
    }
    world.run(10)
  }
  world.calmDown()
  const before = world.timeline.now
  world
    .run(30)
    .runUntil(
      (now) => now.replicasEqual() && now.names.every((name) => now.status(name).items >= acknowledged.size),
      { ticksMax: AGREE_TICKS_MAX },
    )
  const ticksToAgree = Math.round((world.timeline.now - before) / 100)
  for (const name of world.names) checkAll(world, name, acknowledged)
  const { digest, items } = world.status('a')
  world.say(
    `all ${nodes} nodes hold the same ${items} items, digest ${digest.slice(-12)}; ${acknowledged.size} writes acknowledged, none lost`,
  )
  return { transcript: world.transcript, acknowledged: acknowledged.size, refused, ticksToAgree, digest }
}

function trouble(world: World, faults: { readonly crash: number; readonly cut: number }): void {
  for (const name of world.names) {
    if (world.node(name).engine) {
      if (world.random.next() < faults.crash) world.crash(name)
    } else if (world.random.next() < 0.3) world.restart(name)
  }
  if (world.random.next() < faults.cut) world.cut(world.names.filter(() => world.random.next() < 0.5))
  else if (world.random.next() < 0.1) world.heal()
}

/** Checks that every acknowledged item is on this node. */
function checkAll(world: World, name: string, acknowledged: ReadonlyMap<ItemId, string>): void {
  for (const item of acknowledged.keys()) {
    let found = false
    world.ask(name, { kind: 'get', input: item }, (result) => {
      found = result.ok
    })
    world.run(3)
    assert(found, `${name} lacks ${item}, which ${acknowledged.get(item)} had acknowledged`)
  }
}
