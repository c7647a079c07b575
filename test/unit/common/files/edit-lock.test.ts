import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { lockFile } from '../../../../src/common/files/index.ts'
import { Home } from '../../../support/cli.ts'

test('the lock of a process that has ended is taken over at once', async (t) => {
  const file = join(new Home(t).dir, 'config.yaml')
  const module = import.meta.resolve('../../../../src/common/files/index.ts')
  execFileSync(process.execPath, [
    '-e',
    'import(process.argv[1]).then((m) => m.lockFile(process.argv[2]))',
    module,
    file,
  ])
  const { mtimeMs } = statSync(`${file}.lock`)
  using lock = await lockFile(file)
  assert.ok(lock)
  assert.ok(Date.now() - mtimeMs < 10_000)
})
