import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'

test('dashboard prints its address when the program that opens browsers fails', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const bin = join(home.dir, 'bin')
  mkdirSync(bin)
  for (const name of ['xdg-open', 'open'])
    writeFileSync(join(bin, name), '#!/bin/sh\nsleep 0.2\nexit 3\n', { mode: 0o755 })
  const { code, stdout } = await home.cli(['dashboard'], {
    env: { PATH: `${bin}${delimiter}${process.env['PATH']}` },
  })
  assert.equal(code, 0)
  assert.match(stdout, /^http:.*#ticket=/)
})
