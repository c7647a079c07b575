import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { nodeId } from '../../../src/common/index.ts'
import { renewOrigin } from '../../../src/node/state-dir.ts'

test('a node gets a new origin even if its file can be neither replaced nor removed, as on a read-only disk', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-origin-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'origin.json')
  mkdirSync(file)
  assert.notEqual(renewOrigin(file, nodeId('a'), folder), renewOrigin(file, nodeId('a'), folder))
})
