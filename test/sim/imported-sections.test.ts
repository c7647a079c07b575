import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ExportMetadata } from '../../src/answer/schemas/inputs.ts'
import { simulate } from '../../src/swarm/simulation/index.ts'

test('a changed section conflicts with the import of a colleague, also of one whose clock is ahead', () => {
  const world = simulate({ seed: 1, nodes: 2 })
  world.node('a').setClock(3 * 3_600_000)
  const imported = (name: string, text: string, line: ExportMetadata) => {
    world.run(10).runUntil((now) => now.replicasEqual(), { ticksMax: 300 })
    const metadata = { section: text, section_key: 'page', restore: false, ...line }
    return world.wait(name, 'share', { source: 'import', title: 'Deploy', text, imported: metadata })
  }
  const { id } = imported('a', 'first', { find: true })
  assert.doesNotMatch(JSON.stringify(world.node('a').disk.rows), /section_key\W+page/, 'the stored key is salted')
  assert.partialDeepStrictEqual(imported('b', 'second', { find: true }), { id, updated: true })
  assert.equal(world.status('b').sync.conflicts, 1, 'the text may be from an old checkout or another branch')
})
