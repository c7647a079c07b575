import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NO_FAULTS, simulate, type World } from '../../src/swarm/simulation/index.ts'
import { effort } from '../support/effort.ts'

const SEEDS = effort(4, 20)
const PROJECT = 'https://mia:hunter2hunter2@git.example/orchard/plum.git'
const OTHER = 'https://git.example/orchard/pear.git'
const ERROR = 'Error: listen EADDRINUSE: address already in use 0.0.0.0:3000'
/** A question with secrets in the places where they occur. */
const QUESTION = `DB_PASSWORD=sesame-4711-open\n    at /home/mia-lindqvist/plum/server.js:4:1\n${ERROR}\n`
const SECRETS = /sesame-4711|mia-lindqvist|hunter2|orchard/

interface Wire {
  readonly tap: (from: string, frame: Uint8Array) => void
  text(): string
}
function wire(): Wire {
  const frames: Buffer[] = []
  return { tap: (_from, frame) => void frames.push(Buffer.from(frame)), text: () => Buffer.concat(frames).toString() }
}

const actions = (world: World, name: string, text: string, project?: string): readonly (string | undefined)[] =>
  world.resolve(name, text, project).fixes.map(({ solution }) => solution?.action)

test('questions to other nodes have no secrets, home directories or names of projects, and still find items of the project', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { tap, text } = wire()
    const faults = { ...NO_FAULTS, frameLoss: 0.02, delayMsMax: 30 }
    const world = simulate({ seed, nodes: 3, roles: ['auto', 'worker', 'gateway'], tap, faults })
    world.run(30)
    world.share('a', { error: ERROR, action: 'stop the other server', visibility: 'project', project: PROJECT })
    world.runUntil(() => world.replicasEqual(), { ticksMax: 300 }).run(20)
    assert.deepEqual(actions(world, 'c', QUESTION, PROJECT), ['stop the other server'], `seed ${seed}`)
    assert.deepEqual(actions(world, 'c', QUESTION, OTHER), [], `seed ${seed}`)
    const report = { type: 'Error', message: `password=sesame-4711 ${ERROR}`, stack: 'at /home/mia-lindqvist/a.js:1' }
    world.wait('c', 'resolve', {
      report,
      project: PROJECT,
      command: 'curl -u mia:hunter2hunter2 https://git.example',
    })
    world.wait('c', 'guide', { goal: 'add a page, password=sesame-4711 for now', project: PROJECT })
    world.wait('c', 'post-request', {
      kind: 'resolve',
      input: { text: QUESTION, project: PROJECT },
      tokens: null,
      withinMs: 60_000,
      name: null,
      asker: { key: 'owner', all: true },
    })
    world.run(30)
    const sent = text()
    assert.ok(sent.includes('"about":"error"') && sent.includes('"about":"guide"'), `seed ${seed}: no node was asked`)
    assert.ok(sent.includes('errand-keep'), `seed ${seed}: no request was copied`)
    assert.equal(SECRETS.exec(sent)?.[0], undefined, `seed ${seed}`)
  }
})

test('with `questions: local` not even a gateway asks other nodes', () => {
  const { tap, text } = wire()
  const world = simulate({ seed: 1, nodes: 3, roles: ['auto', 'worker', 'gateway'], tap, questions: 'local' })
  world.run(30).share('a', { error: ERROR, action: 'stop the other server' })
  world.run(30)
  assert.deepEqual(actions(world, 'c', QUESTION), ['stop the other server'])
  assert.deepEqual(actions(world, 'c', 'TypeError: plums is not iterable'), [])
  world.wait('c', 'guide', { goal: 'add a page' })
  assert.ok(!text().includes('"kind":"work"'))
  assert.equal(world.status('c').questions, 'local')
})
