import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'

test('dashboard prints its address unless a browser shows it', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const bin = join(home.dir, 'bin')
  mkdirSync(bin)
  const program = (name: string, script: string): void =>
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const dashboard = async (opener: string, variables: NodeJS.ProcessEnv): Promise<string> => {
    for (const name of ['xdg-open', 'open']) program(name, opener)
    const env = { PATH: `${bin}${delimiter}${process.env['PATH']}`, BROWSER: '', DISPLAY: '', WAYLAND_DISPLAY: '' }
    const { code, stdout } = await home.cli(['dashboard'], { env: { ...env, ...variables } })
    assert.equal(code, 0)
    return stdout
  }
  const ADDRESS = /^http:.*#ticket=/

  assert.match(await dashboard('exit 0', { DISPLAY: ':0' }), /opens in your browser/)
  assert.match(await dashboard('sleep 0.2; exit 3', { DISPLAY: ':0' }), ADDRESS)
  if (process.platform === 'linux') assert.match(await dashboard('exit 0', {}), ADDRESS, 'a text browser over SSH')

  program('browser', 'echo "$1" >"$0.url"')
  assert.match(await dashboard('exit 3', { BROWSER: 'browser' }), /opens in your browser/)
  assert.match(readFileSync(join(bin, 'browser.url'), 'utf8'), ADDRESS)
})
