import assert from 'node:assert/strict'
import { test } from 'node:test'
import { asSwarmError } from '../../../src/common/index.ts'

const notLoaded = (message: string): Error => Object.assign(new Error(message), { code: 'ERR_DLOPEN_FAILED' })

test('a native module that needs a newer glibc has a remedy; another failure to load keeps its message', () => {
  const old = asSwarmError(notLoaded("/lib/libc.so.6: version `GLIBC_2.33' not found (required by linux-x64.node)"))
  assert.deepEqual([old.code, old.exit], ['SWARM_RUNTIME', 78])
  assert.match(old.next ?? '', /scripts\/up/)
  const other = asSwarmError(notLoaded('linux-x64.node: file too short'))
  assert.deepEqual([other.code, other.why], ['SWARM_INTERNAL', 'linux-x64.node: file too short'])
})
