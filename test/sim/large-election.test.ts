import assert from 'node:assert/strict'
import { decode } from '../../src/swarm/requests/wire.ts'
import { simulate } from '../../src/swarm/simulation/index.ts'
import { longTest } from '../support/effort.ts'

const NODES = 12

longTest(
  'the death of a leader costs few messages in a large swarm, and a lost quorum is still reported to all',
  () => {
    const kinds: string[] = []
    const tap = (_from: string, frame: Uint8Array): void => {
      const message = decode(frame)
      if (message.ok) kinds.push(message.value.kind)
    }
    const world = simulate({ seed: 1, nodes: NODES, tap }).run(600)
    const view = (name: string) => world.status(name).coordination
    const first = view('a').leader?.id ?? ''
    const others = world.names.filter((name) => name !== first)

    kinds.length = 0
    world.crash(first).run(5)
    const [second, ...rivals] = new Set(others.map((name) => view(name).leader?.id))
    assert.ok(second && second !== first && rivals.length === 0)
    const count = (kind: string): number => kinds.filter((one) => one === kind).length
    assert.ok(count('presence') <= 3 * NODES, `${count('presence')} presence messages`)
    assert.ok(count('rumour') <= 4 * NODES, `${count('rumour')} rumours`)

    const third = view(second).voters.find(({ id }) => id !== first && id !== second)?.id ?? ''
    world.crash(second).crash(third).run(30)
    for (const name of others) if (name !== second && name !== third) assert.equal(view(name).leader, null, name)
  },
)
