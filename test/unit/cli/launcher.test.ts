import assert from 'node:assert/strict'
import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { test } from 'node:test'
import { findLastingPath, findProgram } from '../../../src/cli/launcher.ts'
import { scratch } from '../../support/swarm.ts'

test('a folder on the PATH is not taken for the program of that name', (t) => {
  const [first, second] = [scratch(), scratch()]
  mkdirSync(join(first, 'script'))
  writeFileSync(join(second, 'script'), '', { mode: 0o755 })
  const { PATH: before } = process.env
  t.after(() => (process.env['PATH'] = before))
  process.env['PATH'] = [first, second].join(delimiter)
  assert.equal(findProgram('script'), join(second, 'script'))
})

test('agents and services get a path that outlasts an update by pnpm and a terminal of fnm', () => {
  const top = realpathSync(scratch())
  const write = (path: string, text = ''): string => {
    mkdirSync(dirname(join(top, path)), { recursive: true })
    writeFileSync(join(top, path), text)
    return join(top, path)
  }
  const own = 'node_modules/mcp-swarm/bin/mcp-swarm'
  for (const [script, folder] of [
    ['pnpm/mcp-swarm', 'global/5/.pnpm/mcp-swarm@0.1.0'],
    ['pnpm/bin/mcp-swarm', 'global/v11/662f1370'],
  ] as const) {
    const launcher = write(`pnpm/${folder}/${own}`)
    assert.equal(findLastingPath(launcher), launcher, 'no script starts this version')
    const written = write(script, `exec /bin/sh "$basedir/${folder}/${own}" "$@"`)
    assert.equal(findLastingPath(launcher), written)
  }

  const installed = write(`v24/lib/${own}`)
  mkdirSync(join(top, 'fnm_multishells'))
  for (const link of ['fnm_multishells/1455_1', 'current']) symlinkSync(join(top, 'v24'), join(top, link))
  assert.equal(findLastingPath(join(top, 'fnm_multishells/1455_1/lib', own)), installed)
  assert.equal(findLastingPath(join(top, 'current/lib', own)), join(top, 'current/lib', own))
})
