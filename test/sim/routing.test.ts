import assert from 'node:assert/strict'
import { test } from 'node:test'
import { finding, node, onWire, RouterWorld } from '../support/router-world.ts'
import { effort } from '../support/effort.ts'

const SEEDS = effort(50, 200)
/** Nodes may be gone or refuse for a second, and the last one may stay silent. */
const ANSWER_MS_MAX = 3_600

/** Asks four nodes that answer, refuse, fail, lose messages, freeze and die: each question is answered once, in time. */
function run(seed: number): void {
  const world = new RouterWorld({ seed, nodes: Array.from({ length: 4 }, () => ({})) })
  const { random, router } = world
  const frozen = new Set<number>()
  const asked: { readonly request: number; readonly at: number }[] = []
  for (let step = 0; step < 600; step++) {
    const at = random.below(4)
    const fault = random.below(40)
    if (fault === 0 && !frozen.delete(at)) frozen.add(at)
    if (fault === 1) {
      router.down(node(at))
      for (const lost of world.sent.filter(({ to }) => to === node(at)))
        world.sent.splice(world.sent.indexOf(lost), 1)
    }
    if (step < 400) asked.push({ request: world.ask(), at: world.now })
    for (const one of world.sent.slice()) {
      const isFrozen = [...frozen].some((other) => node(other) === one.to)
      if (isFrozen || world.now - one.at < 3 + random.below(20) || !world.sent.includes(one)) continue
      world.sent.splice(world.sent.indexOf(one), 1)
      const kind = random.below(30)
      // The answer is lost.
      if (kind === 0) continue
      const failed = { code: kind === 1 ? 'SWARM_OVERLOADED' : 'SWARM_STORE_IO', why: 'test' }
      const reply = kind < 3 ? { failed } : { found: onWire([finding(1)]) }
      router.receive(one.to, { kind: 'worked', id: one.id, open: random.below(4), late: 0, ...reply })
    }
    world.pass(10)
  }
  world.pass(ANSWER_MS_MAX)
  for (const { at, request } of asked) {
    const done = world.done.get(request)
    assert.ok(done, `seed ${seed}: request ${request} has no answer`)
    assert.ok(done.at - at <= ANSWER_MS_MAX, `seed ${seed}: request ${request} took ${done.at - at} ms`)
  }
  assert.ok(
    router.view.nodes.every(({ open }) => open === 0),
    `seed ${seed}: a question is still open`,
  )
  assert.ok(world.sends <= asked.length + router.view.failovers, `seed ${seed}: ${world.sends} sent`)
}

test(`each question is answered once and in time, whatever the nodes do (${SEEDS} runs)`, () => {
  for (let seed = 0; seed < SEEDS; seed++) run(seed)
})
