import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decode, encode } from '../../../../src/swarm/requests/index.ts'
import { Scopes, SWARM_WIDE } from '../../../../src/knowledge/items/scopes.ts'
import { postTask } from '../../../../src/swarm/requests/task-requests.ts'
import type { NewTask } from '../../../../src/swarm/router/tasks/index.ts'
import { simulate } from '../../../../src/swarm/simulation/index.ts'

test('a copy of a task whose answer is not JSON does not stop the node that holds it', () => {
  const world = simulate({ seed: 7, nodes: 2 }).run(60)
  const { engine } = world.node('b')
  assert.ok(engine)
  const accept = engine.accept.bind(engine)
  let damaged = 0
  engine.accept = (input) => {
    const read = input.kind === 'frame' ? decode(input.frame) : undefined
    if (input.kind !== 'frame' || !read?.ok || read.value.kind !== 'errand-keep') return accept(input)
    const copies = read.value.copies.map((copy) => (copy.answer && ++damaged ? { ...copy, answer: '{' } : copy))
    return accept({ ...input, frame: encode({ kind: 'errand-keep', copies }) })
  }
  const asker = { key: 'owner', all: true }
  const input = { text: 'ENOSPC: no space left on device' }
  world.wait('a', 'post-request', { kind: 'resolve', input, tokens: null, withinMs: 60_000, name: null, asker })
  world.run(50)
  assert.ok(damaged > 0)
  assert.equal(world.wait('b', 'list-requests', { asker, before: null, limit: 10 }).length, 1)
})

test('a copy of a task whose question is not JSON fails on the node that takes it over', () => {
  const world = simulate({ seed: 7, nodes: 2 }).run(60)
  const { engine } = world.node('b')
  assert.ok(engine)
  const accept = engine.accept.bind(engine)
  engine.accept = (input) => {
    const read = input.kind === 'frame' ? decode(input.frame) : undefined
    if (input.kind !== 'frame' || !read?.ok || read.value.kind !== 'errand-keep') return accept(input)
    const copies = read.value.copies.flatMap((copy) => (copy.input ? [{ ...copy, input: '{' }] : []))
    return accept({ ...input, frame: encode({ kind: 'errand-keep', copies }) })
  }
  const asker = { key: 'owner', all: true }
  const input = { text: 'ENOSPC: no space left on device' }
  const task = { kind: 'resolve', input, tokens: null, withinMs: 600_000, name: null, asker } as const
  const { id } = world.wait('a', 'post-request', task)
  world.crash('a')
  world.run(600)
  assert.equal(world.wait('b', 'get-request', { id, asker, waitMs: 0, past: null }).problem?.code, 'SWARM_WIRE')
})

test("a task names its project by the keys of the node's earlier swarms too", () => {
  const scopes = new Scopes({ ...SWARM_WIDE, formerSalts: ['earlier'] })
  const project = 'https://git.example/orchard/plum.git'
  const tasks = {
    *post({ input }: NewTask) {
      yield (JSON.parse(input) as { projects: unknown }).projects
    },
  }
  const steps = postTask({ scopes, tasks } as never, { input: { text: 'ENOSPC', project } } as never)
  assert.deepEqual(steps.next().value, scopes.keys(project))
})
