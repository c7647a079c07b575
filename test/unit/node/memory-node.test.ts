import assert from 'node:assert/strict'
import { test } from 'node:test'
import { makeDirectory, nodePaths, statePaths } from '../../../src/common/files/index.ts'
import { generateNodeKey } from '../../../src/swarm/network/index.ts'
import { MEMORY_FILE } from '../../../src/swarm/router/index.ts'
import { createMemoryNodeChooser } from '../../../src/node/memory-node.ts'
import { scratch } from '../../support/swarm.ts'

const FILE = ['memory', MEMORY_FILE]
const SERVER = ['memory']

/** Returns a node with the module. Ids are sorted by `rank`, and the router prefers the lowest. */
const ids = Array.from({ length: 3 }, () => generateNodeKey().self).toSorted()
const node = (rank: number, name: string, modules: readonly string[]) => ({ id: ids[rank], name, modules })
type Node = ReturnType<typeof node>

/** Returns a function that chooses among connected nodes, while those in `away` are members too. */
function chooser(): (connected: readonly Node[], away?: readonly Node[], applied?: number) => string | undefined {
  const paths = nodePaths(statePaths({}, scratch()), 'client')
  makeDirectory(paths.dir)
  const coordination = { leader: {}, commit: 7, applied: 7 }
  let status = { coordination, members: [] as readonly Node[], roster: [] as readonly Node[] }
  const engine = {
    isRemoved: () => false,
    knowsModule: (module: string, [asked]: readonly string[]) =>
      status.members.some(({ id, modules }) => id === asked && modules.includes(module)),
    status: () => status,
  }
  const choose = createMemoryNodeChooser(engine as never, { paths, remark: () => {} })
  return (members, away = [], applied = coordination.commit) => {
    status = { coordination: { ...coordination, applied }, members, roster: [...members, ...away] }
    return choose()
  }
}

test('a node that was set up again under its name takes the place of its former identity', () => {
  const [other, former, again] = [node(0, 'other', FILE), node(1, 'box', FILE), node(2, 'box', FILE)]
  const choose = chooser()
  choose([former])
  assert.throws(() => choose([other], [former]), { code: 'SWARM_NO_NODE' })
  assert.equal(choose([other, again], [former]), again.id)
  assert.equal(choose([other, former, again]), former.id)
})

test('a removed node on a server is followed by another one there, not by a separate file', () => {
  const [file, first, second] = [node(0, 'file', FILE), node(1, 'first', SERVER), node(2, 'second', SERVER)]
  const choose = chooser()
  choose([first])
  assert.equal(choose([file, second], [first]), second.id)
  assert.equal(choose([file, second]), second.id)
})

test('a node is not taken for removed while the log that has it is still being applied', () => {
  const [other, used] = [node(0, 'other', FILE), node(1, 'used', FILE)]
  const choose = chooser()
  choose([used])
  assert.throws(() => choose([other], [], 2), { code: 'SWARM_NO_NODE' })
  assert.equal(choose([other]), undefined, 'the router may choose the only one')
})
