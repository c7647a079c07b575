import assert from 'node:assert/strict'
import { test } from 'node:test'
import { noteStateDir } from '../../../../src/common/files/index.ts'

test('a service whose home is not a directory starts and stops without a note', () => {
  const { env } = process
  const home = env['HOME']
  env['HOME'] = '/dev/null'
  try {
    assert.doesNotThrow(() => noteStateDir('/var/lib/mcp-swarm')())
  } finally {
    if (home === undefined) delete env['HOME']
    else env['HOME'] = home
  }
})
