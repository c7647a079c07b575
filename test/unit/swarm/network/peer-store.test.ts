import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { openPeerStore } from '../../../../src/swarm/network/libp2p/peer-store.ts'

test('a damaged peer store is replaced, also when its path contains "lock"; one in use is not', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'mcp-swarm-sherlock-'))
  const directory = join(folder.path, 'peers')
  mkdirSync(directory)
  writeFileSync(join(directory, 'CURRENT'), 'MANIFEST-000099\n')
  const notes: string[] = []
  const store = await openPeerStore(directory, (text) => notes.push(text))
  await assert.rejects(openPeerStore(directory, assert.fail), { code: 'SWARM_ALREADY_RUNNING' })
  await store?.close()
  assert.match(notes.join(), /was damaged/)
})
