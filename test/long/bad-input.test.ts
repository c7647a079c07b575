import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { gzipSync } from 'node:zlib'
import type { ErrorCode } from '../../src/common/index.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { HERE } from '../support/errors.ts'
import { assertRefused } from '../support/refusal.ts'

const MIB = 1024 * 1024

test('invalid input is refused with a next step, and the node continues', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const folder = home.dir
  const locked = join(home.dir, 'locked.log')
  writeFileSync(locked, 'x')
  chmodSync(locked, 0)
  writeFileSync(join(home.dir, 'notes.md'), '# Staging\n')
  const long = JSON.stringify({ error: 'E: x', action: 'a'.repeat(5000) })
  const cases: readonly [args: string[], input: string | Buffer, code: ErrorCode, says: RegExp][] = [
    [['resolve'], randomBytes(300_000), 'SWARM_BAD_INPUT', /binary data/],
    [['resolve'], gzipSync(HERE), 'SWARM_BAD_INPUT', /binary data/],
    [['resolve'], Buffer.alloc(1000), 'SWARM_BAD_INPUT', /binary data/],
    [['resolve'], '', 'SWARM_EMPTY_INPUT', /no text was given/],
    [['resolve'], ' \n\t\r\n ', 'SWARM_EMPTY_INPUT', /only white space/],
    [['resolve', ' '], '', 'SWARM_EMPTY_INPUT', /only white space/],
    [['resolve', ''], '', 'SWARM_EMPTY_INPUT', /no text was given/],
    [['resolve', '-f', 'none.log'], '', 'SWARM_BAD_INPUT', /none\.log cannot be read \(ENOENT\)/],
    [['resolve', '-f', folder], '', 'SWARM_BAD_INPUT', /is a folder/],
    [['resolve', '-f', '/proc/self/mem'], '', 'SWARM_BAD_INPUT', /\/proc\/self\/mem cannot be read \(EIO\)/],
    [['resolve', 'words', '-f', locked], '', 'SWARM_USAGE', /as text and as a file/],
    [['knowledge', 'get', ''], '', 'SWARM_USAGE', /an id or a name is empty/],
    [['share'], '', 'SWARM_EMPTY_INPUT', /no text was given/],
    [['share'], '{"error":', 'SWARM_BAD_JSON', /not valid JSON/],
    [['share'], HERE, 'SWARM_BAD_JSON', /add --action/],
    [['share'], '[{"error":"x","action":"y"}]', 'SWARM_BAD_INPUT', /not an object/],
    [['share', 'notes.md'], '', 'SWARM_BAD_JSON', /mcp-swarm import notes\.md/],
    [['share'], 'null', 'SWARM_BAD_INPUT', /not an object/],
    [['share'], '{"eror":"x","action":"y"}', 'SWARM_BAD_INPUT', /unknown field `eror`/],
    [['share'], '{"error":5,"action":"y"}', 'SWARM_BAD_INPUT', /error: it must be of type string, not number/],
    [['share'], '{"error":"x"}', 'SWARM_EMPTY_INPUT', /an action, text, guide or answer is missing/],
    [['share'], long, 'SWARM_BAD_INPUT', /action: 5000 characters, at most 4000 are allowed/],
    [['share'], `{"error":"${'x'.repeat(9 * MIB)}","action":"y"}`, 'SWARM_TOO_LARGE', /larger than an item may be/],
    [['share'], randomBytes(50_000), 'SWARM_BAD_INPUT', /binary data/],
    [['share', '--action', ''], '', 'SWARM_BAD_INPUT', /action: it is empty/],
    [['share', '--action', 'x'], randomBytes(50_000), 'SWARM_BAD_INPUT', /binary data/],
    [['share', 'none.json'], '', 'SWARM_BAD_INPUT', /there is no file none\.json/],
    [['share', 'fix.json', '--action', 'x'], '', 'SWARM_USAGE', /cannot be combined/],
    [['knowledge', 'get', 'zzz'], '', 'SWARM_BAD_INPUT', /not the id of an item/],
  ]
  for (const [args, input, code, says] of cases) assertRefused(await home.cli(args, { input }), code, says)
  const { knowledge, stage } = await home.status()
  assert.deepEqual([knowledge.items, stage === 'degraded'], [0, false])
})

test('a node whose output is not read continues', async (t) => {
  const home = new Home(t)
  const child = home.spawn(['start', '--name', 'alpha'])
  await until('it started', () => /alpha started/.test(child.output()))
  child.stdout?.destroy()
  child.stderr?.destroy()
  await home.start('beta')
  await until(
    'it has found the other, and would have said so',
    async () => (await home.status('alpha')).swarm.nodes === 2,
  )
  assert.equal((await home.cli(['stop', '--name', 'alpha'])).code, 0)
})

test('Ctrl-C while resolve waits for input ends it at once, without output', async (t) => {
  const home = new Home(t)
  const child = spawn(LAUNCHER, ['resolve'], { cwd: home.dir, env: home.env, stdio: 'pipe' })
  let said = ''
  child.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()))
  const closed = once(child, 'close') as Promise<[number | null, string | null]>
  // More than the pipe holds: once everything is written, the program has read some of it.
  await new Promise((resolve) => child.stdin.write(Buffer.alloc(MIB, 'x'), resolve))
  child.kill('SIGINT')
  const [code, signal] = await closed
  assert.ok(signal === 'SIGINT' || code === 130, `${code} ${signal}`)
  assert.equal(said, '')
})
