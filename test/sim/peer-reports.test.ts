import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeId } from '../../src/common/index.ts'
import { simulate } from '../../src/swarm/simulation/index.ts'

const SECRET = 'password=Xk39fQ2vLm'

function swarm() {
  const heard: string[] = []
  const world = simulate({
    seed: 3,
    nodes: 3,
    reporter: (self) => (question, asker) => {
      heard.push(`${self} ${JSON.stringify(question)}`)
      return { self, asker: asker.id, log: `login with ${SECRET}` }
    },
  }).run(30)
  const ask = (node: string, question: object = {}) => world.wait('a', 'ask-report', { node: nodeId(node), question })
  return { ask, heard, world }
}

test('a report comes from exactly the asked node, and no secret travels in either direction', () => {
  const { ask, heard } = swarm()
  for (const node of ['b', 'c']) {
    const reply = JSON.stringify(ask(node, { about: SECRET }))
    assert.match(reply, new RegExp(`"self":"${node}","asker":"a"`))
    assert.doesNotMatch(reply, /Xk39/)
  }
  assert.equal(heard.length, 2)
  assert.doesNotMatch(heard.join(), /Xk39/)
})

test('no other node answers for one that is cut off, and it reports again afterwards', () => {
  const { ask, heard, world } = swarm()
  world.cut(['c']).run(5)
  assert.throws(() => ask('c'))
  assert.deepEqual(heard, [])
  world.heal().run(100)
  assert.match(JSON.stringify(ask('c')), /"self":"c"/)
})
