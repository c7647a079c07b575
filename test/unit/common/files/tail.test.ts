import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Tail } from '../../../../src/common/files/index.ts'
import { scratch } from '../../../support/storage.ts'

test('a file that was emptied is read from its start', (t) => {
  const file = join(scratch(t), 'log')
  writeFileSync(file, 'a long line\n')
  const tail = new Tail(file, 1024)
  t.after(() => tail.close())
  tail.read()
  writeFileSync(file, 'new\n')
  assert.deepEqual(tail.read(), ['new'])
})
