import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { quote } from '../../src/cli/environment.ts'
import { Home, LAUNCHER } from '../support/cli.ts'
import { atTerminal } from '../support/edits.ts'

const skip = process.platform !== 'linux'

/** Variables that a shell or Node.js would drop, change or obey. */
const VARIABLES = {
  'spring.profiles.active': 'test',
  'INPUT_DRY-RUN': 'true',
  'BASH_FUNC_greet%%': '() { echo hello; }',
  NODE_OPTIONS: '--import not-installed',
  TEXT: 'two\nlines, ü = "$HOME" \\ \'',
  EMPTY: '',
  BASH_ENV: '$(echo obeyed >&2)',
  SHELLOPTS: 'hashall',
  PS1: '> ',
  SHLVL: '7',
  OLDPWD: '/gone',
  _node: 'mine',
}

test('the command of run and ci gets exactly the variables of its caller', { skip }, async (t) => {
  const home = new Home(t)
  const given = Object.entries({ ...VARIABLES, PATH: process.env['PATH'], MCP_SWARM_STATE_DIR: home.dir }).map(
    ([name, value]) => `${name}=${value}`,
  )
  const file = join(home.dir, 'variables')
  for (const [start, end] of [
    [`${quote(LAUNCHER)} run`, ''],
    [`${quote(LAUNCHER)} run`, '| cat'],
    [`${quote(LAUNCHER)} ci`, ''],
    [`nohup ${quote(LAUNCHER)} run`, '</dev/null 2>&1 | cat'],
  ]) {
    writeFileSync(file, '')
    const line = `env -i ${given.map(quote).join(' ')} ${start} -- cp /proc/self/environ ${quote(file)} ${end}`
    assert.equal(await atTerminal(home, line, { SHELL: '/bin/sh' }), '')
    assert.deepEqual(readFileSync(file, 'utf8').split('\0').slice(0, -1).sort(), given.toSorted(), `${start} ${end}`)
  }
})

test('an environment may be larger than the limit for one variable', { skip }, async (t) => {
  const env = { 'first.text': 'a'.repeat(100_000), 'second.text': 'b'.repeat(100_000) }
  const { stdout } = await new Home(t).cli(['run', '--', 'printenv', ...Object.keys(env)], { env })
  assert.ok(stdout === `${Object.values(env).join('\n')}\n`)
})

test('other commands obey NODE_OPTIONS', (t) => {
  const env = { ...new Home(t).env, NODE_OPTIONS: '--import data:text/javascript,console.log(42)' }
  assert.match(spawnSync(LAUNCHER, ['version'], { env, encoding: 'utf8' }).stdout, /^42\n/)
})

test('at a terminal, a path may have = in it, and a script that cannot start is explained', { skip }, async (t) => {
  const home = new Home(t)
  writeFileSync(join(home.dir, 'a=b'), '#!/bin/sh\necho started\n', { mode: 0o755 })
  writeFileSync(join(home.dir, 'windows'), '#!/bin/sh\r\n', { mode: 0o755 })
  const line = `cd ${quote(home.dir)}; for file in a=b windows; do ${quote(LAUNCHER)} run -- ./$file; done`
  assert.match(
    await atTerminal(home, line, { SHELL: '/bin/sh' }),
    /^started\s+mcp-swarm: \.\/windows: cannot execute/,
  )
})
