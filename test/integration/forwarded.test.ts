import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { finished, Home, LAUNCHER, type RunOptions, until } from '../support/cli.ts'
import { createRepository } from '../support/repository.ts'

const ERROR = 'Error: terraform state of shop is locked by 100% of C:\\new\\cart'
const STARTED = 'Node.js has started\n'
/** With these variables, a process of the program says that it was started. */
const TELLING = {
  NODE_OPTIONS: `--import=data:text/javascript,process.stderr.write(${encodeURI(JSON.stringify(STARTED))})`,
}

/** Leaves out ages and receipts. */
const stable = (ran: object): string => JSON.stringify(ran).replaceAll(/\d+ s ago|r_\w+/g, '')

test('a running node answers questions for the launcher', async (t) => {
  const home = new Home(t)
  const { node } = await home.startWith({ MCP_SWARM_STARTER: 'true' }, 'alpha')
  const { root, write } = createRepository(t, { 'package.json': '{"dependencies":{"fastify":"5"}}', 'server.js': '' })
  await home.cli(['share', '--error', ERROR, '--action', String.raw`Run printf '%s\n' \c, then make unlock.`])
  const cli = (args: readonly string[], { env, ...options }: RunOptions = {}) =>
    home.cli(args, { cwd: root, ...options, env: { ...TELLING, ...env } })
  const withInput = (...args: readonly string[]) => {
    const child = spawn(LAUNCHER, args, { cwd: root, env: { ...home.env, ...TELLING } })
    let said = ''
    child.stderr.on('data', (chunk) => (said += chunk))
    return {
      stdin: child.stdin,
      ended: finished(child),
      isWaiting: () => said.includes('waiting for the piped input'),
    }
  }

  await t.test('with the output and the exit code of the program', async () => {
    const cases: readonly (readonly [args: readonly string[], options?: RunOptions])[] = [
      [['resolve', ERROR]],
      [['resolve', '--strict', 'nothing', 'like', 'it']],
      [['resolve', '--limit', '1', '--limit', '2'], { input: Buffer.from(`\ufeff${ERROR}`, 'utf16le') }],
      [['resolve', ERROR], { env: { FORCE_COLOR: '1', NO_COLOR: '' } }],
      [['ask', 'add rate limiting']],
      [['guide', 'add rate limiting', '--step', '2']],
    ]
    for (const [args, options] of cases) {
      const [forwarded, own] = [await cli(args, options), await cli([...args, '--verbose'], options)]
      assert.equal(stable({ ...forwarded, stderr: STARTED + forwarded.stderr }), stable(own))
    }
    const empty = await cli(['resolve', '--json'])
    assert.deepEqual([empty.code, JSON.parse(empty.stdout).error.code], [2, 'SWARM_EMPTY_INPUT'])
    assert.match(empty.stderr, /^error: Empty input/)
  })

  await t.test("without the secrets of the caller's variables and files", async () => {
    write({ '.env': 'DB_PASSWORD=plum7Harbor' })
    const env = { SHOP_TOKEN: 'kiwi9Lantern' }
    const { stderr, stdout } = await cli(['resolve', '--json', 'Error: refused plum7Harbor and kiwi9Lantern'], {
      env,
    })
    assert.deepEqual([stderr, JSON.parse(stdout).problem.message], ['', 'refused <secret> and <secret>'])
  })

  await t.test('and reads input only if the command wants it', async () => {
    assert.equal((await withInput('resolve', ERROR).ended).code, 0)
  })

  await t.test('a closed output pipe keeps the exit code, and a full disk does not', () => {
    const said = (to: string): string =>
      spawnSync('sh', ['-c', `{ "$0" resolve zork; echo "exit $?" >&2; } ${to}`, LAUNCHER], {
        cwd: root,
        env: home.env,
        encoding: 'utf8',
      }).stderr
    assert.equal(said('| true'), 'exit 4\n')
    assert.equal(said('>/dev/full'), 'error: standard output cannot be written\nexit 1\n')
  })

  await t.test('but leaves files, checks, help and other nodes to the program', async () => {
    writeFileSync(join(root, 'build.log'), ERROR)
    const others = [
      [['resolve', 'build.log'], 0],
      [['resolve', '--file', '-'], 0],
      [['guide', '--check', 'add rate limiting'], 1],
      [['ask', '--help'], 0],
      [['resolve', '--name', 'beta'], 4],
    ] as const
    for (const [args, code] of others) {
      const ran = await cli(args, { input: ERROR })
      assert.deepEqual([ran.code, ran.stderr.startsWith(STARTED)], [code, true], args.join(' '))
    }
  })

  await t.test('a suspended node is named', async () => {
    process.kill(node.pid, 'SIGSTOP')
    const { stderr } = await cli(['resolve', ERROR]).finally(() => process.kill(node.pid, 'SIGCONT'))
    assert.match(stderr, /"alpha" is suspended/)
  })

  await t.test('if the node stops before the input has ended, the program reads the rest and says so', async () => {
    const { ended, isWaiting, stdin } = withInput('resolve')
    await until('the node waits for input', isWaiting)
    await home.cli(['stop'])
    stdin.end(`${'compiling a part\n'.repeat(20_000)}Error: listen EADDRINUSE: address already in use :::3000\n`)
    const { stderr, stdout } = await ended
    assert.match(stderr, /the node has stopped, and what it had read of the input is missing/)
    assert.match(stdout, /EADDRINUSE/)
  })
})
