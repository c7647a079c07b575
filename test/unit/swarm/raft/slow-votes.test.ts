import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../src/common/index.ts'
import { type MemberId, Raft, type RaftEffect, type RaftMessage, timings } from '../../../../src/swarm/raft/index.ts'
import { RaftScript } from '../../../support/raft-script.ts'

const VOTERS = ['a', 'b', 'c', 'd', 'e'] as MemberId[]
const SEEDS = Array.from({ length: 50 }, (_, seed) => seed + 1)

/** Five voters whose messages take `delay` ticks of 10 ms. One that stands still reads its messages afterwards. */
class Group {
  readonly random: ReturnType<typeof seededRandom>
  readonly members: Map<MemberId, Raft>
  /** The tick until which each member stands still. */
  readonly stalled = new Map<MemberId, number>()
  delay: number
  now = 0
  #sent: { readonly at: number; readonly from: MemberId; readonly to: MemberId; readonly message: RaftMessage }[] = []

  constructor(seed: number, delay: number) {
    const random = seededRandom(seed)
    const config = { voters: VOTERS, outgoing: [], learners: [], learnersNext: [] }
    const state = { hard: { term: 0, vote: null }, snapshot: { index: 0, term: 0, config, data: '' }, entries: [] }
    this.members = new Map(VOTERS.map((self) => [self, new Raft({ self, timing: timings.lan, random, ...state })]))
    this.random = random
    this.delay = delay
  }

  get term(): number {
    return Math.max(...[...this.members.values()].map(({ term }) => term))
  }

  tick(): void {
    this.now += 1
    const runs = (id: MemberId): boolean => (this.stalled.get(id) ?? 0) <= this.now
    const { due = [], later = [] } = Object.groupBy(this.#sent, ({ at, to }) =>
      at <= this.now && runs(to) ? 'due' : 'later',
    )
    this.#sent = later
    for (const { from, message, to } of due) this.#perform(to, this.members.get(to)?.receive(from, message) ?? [])
    for (const [id, raft] of this.members) if (runs(id)) this.#perform(id, raft.tick())
  }

  elect(): MemberId {
    for (const end = this.now + 3_000; this.now < end; this.tick())
      for (const [id, { role }] of this.members) if (role === 'leader') return id
    throw new Error('no leader')
  }

  kill(leader: MemberId): void {
    this.members.delete(leader)
    this.#sent = []
    for (const [rank, [id, raft]] of [...this.members].entries()) this.#perform(id, raft.peerLost(leader, rank))
  }

  #perform(from: MemberId, effects: readonly RaftEffect[]): void {
    for (const effect of effects)
      if (effect.do === 'persist') this.#perform(from, this.members.get(from)?.persisted(effect.id) ?? [])
      else if (effect.do === 'send')
        this.#sent.push({ at: this.now + this.delay, from, to: effect.to, message: effect.message })
  }
}

test("a leader is elected within few terms even if votes take longer than a candidate's first pause", () => {
  for (const seed of SEEDS) {
    const group = new Group(seed, 30)
    group.elect()
    assert.ok(group.term <= 4, `seed ${seed}: ${group.term} terms`)
  }
})

test('a killed leader is replaced in two terms at most, even if all voters ask before they hear each other', () => {
  for (const seed of SEEDS) {
    const group = new Group(seed, 1)
    const leader = group.elect()
    for (let ticks = 0; ticks < 50; ticks++) group.tick()
    const before = group.term
    group.delay = 2 + (seed % 8)
    group.kill(leader)
    group.elect()
    assert.ok(group.term - before <= 2, `seed ${seed}: ${group.term - before} terms`)
  }
})

test('members that stand still for up to 1.5 s again and again cause few elections', () => {
  let terms = 0
  for (const seed of SEEDS.slice(0, 5)) {
    const group = new Group(seed, 1)
    group.elect()
    // Two minutes, in which each member stands still every three seconds.
    for (let ticks = 0; ticks < 12_000; ticks++) {
      for (const id of VOTERS)
        if ((group.stalled.get(id) ?? 0) < group.now && group.random.below(300) === 0)
          group.stalled.set(id, group.now + group.random.below(150))
      group.tick()
    }
    terms += group.term - 1
  }
  // With fixed time-outs there are a hundred.
  assert.ok(terms <= 20, `${terms} terms`)
})

/** Kills the leader of voters that read their messages about every 15 ticks. Returns the terms until the next commit. */
function termsAfterKill(seed: number): number {
  const random = seededRandom(seed)
  const script = new RaftScript({ voters: VOTERS, timing: timings.lan }).elect('a').crash('a')
  const others = VOTERS.slice(1)
  for (const name of others) script.peerLost(name, 'a')
  for (let tick = 0; tick < 3000; tick++)
    for (const name of others) {
      script.tick(name)
      if (random.below(15) === 0) script.deliverOnce(({ to }) => to === name)
      const { commit, term } = script.core(name).status
      if (commit > 1) return term - 1
    }
  assert.fail(`no leader with seed ${seed}`)
}

test('busy voters elect a leader in one term in three of four elections', () => {
  const repeated = Array.from({ length: 200 }, (_, seed) => termsAfterKill(seed)).filter((terms) => terms > 1)
  assert.ok(repeated.length <= 50, `${repeated.length} of 200`)
})

test('a pre-candidate refuses a rival with a higher id, unless that has a longer log or its own attempt failed', () => {
  const script = new RaftScript({ voters: VOTERS }).campaign('b')
  const grants = (rival: string, lastIndex = 0): boolean =>
    script
      .hear('b', rival, { kind: 'pre-vote', term: 1, lastIndex, lastTerm: 0 })
      .some((effect) => effect.do === 'send' && effect.message.kind === 'pre-vote-reply' && effect.message.granted)
  assert.deepEqual([grants('c'), grants('c', 1)], [false, true])
  script.tick('b', 200)
  assert.equal(grants('c'), true)
})

test('a voter that was refused because it noticed the loss of the leader first supports the next one', () => {
  const script = new RaftScript({ voters: ['a', 'b', 'c'], timing: timings.lan }).elect('a').isolate('a')
  script.peerLost('b', 'a').elect('b').peerLost('c', 'a').elect('c')
  assert.equal(script.core('c').role, 'leader')
})
