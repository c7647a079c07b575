import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { readHolder } from '../../src/common/files/index.ts'
import { Home, type Status, until } from '../support/cli.ts'

/* Two people with a node each. All names and numbers are made up. */

const LOOPBACK = { MCP_SWARM_DISCOVERY_MDNS: 'false', MCP_SWARM_DISCOVERY_BEACON: 'false' }

/** Makes a clone whose `./check.sh` prints an error until `./setup.sh` has run. */
function clone(home: Home, name: string, email: string, error: string): string {
  const cwd = join(home.dir, name)
  mkdirSync(cwd)
  writeFileSync(join(cwd, '.gitignore'), 'build\n')
  writeFileSync(join(cwd, 'setup.sh'), '#!/bin/sh\nmkdir build\n', { mode: 0o755 })
  writeFileSync(join(cwd, 'check.sh'), '#!/bin/sh\ntest -d build || { cat "$PWD.txt" >&2; exit 1; }\n', {
    mode: 0o755,
  })
  writeFileSync(`${cwd}.txt`, `${error}\n`)
  const script = 'git init -q && git remote add origin "$0" && git config user.email "$1" && git add -A'
  execFileSync('sh', ['-c', script, `https://git.example.com/acme/${name}.git`, email], { cwd })
  return cwd
}

const textsOf = (home: Home, folder = 'nodes'): string =>
  globSync(join(home.dir, folder, '**/*'))
    .map((file) => (statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file, 'latin1') : ''))
    .join('\n')

test('what leaves a machine', async (t) => {
  const [ana, ben] = [new Home(t), new Home(t)]
  await ana.startWith(LOOPBACK, 'ana')
  const { token } = await ana.json<{ token: string }>(['token', 'new'])
  const { listening } = await ana.ask<{ listening: string[] }>('/v1/status')
  const port = /\/tcp\/(\d+)/.exec(listening.join())?.[1]
  await ben.startWith({ ...LOOPBACK, MCP_SWARM_TOKEN: token }, 'ben', '--join', `127.0.0.1:${port}`)
  await until('they are one swarm', async () => (await ben.status().catch(() => undefined))?.swarm.nodes === 2)

  const run = async (home: Home, cwd: string, ...command: readonly string[]) =>
    (await home.cli(['run', '--', ...command], { cwd })).stderr
  const isTeam = async (home: Home, cwd: string) => (await home.json<{ team: boolean }>(['project'], { cwd })).team
  /** Waits until ben has all that ana has shared. */
  const settled = async (mark: string): Promise<string> => {
    await ana.ask('/v1/items', { body: { text: mark } })
    await until('ben has the mark', () => textsOf(ben).includes(mark))
    return textsOf(ben) + JSON.stringify(await ben.ask('/v1/report'))
  }
  await ana.cli(['connect', 'claude', '--no-test'], { env: { CLAUDE_CONFIG_DIR: join(ana.dir, 'claude') } })
  const settings = JSON.parse(readFileSync(join(ana.dir, 'claude/settings.json'), 'utf8'))
  /** Sends the end of an agent's command to the hook that `connect` wrote. */
  const hook = (cwd: string, command: string, error?: string, env = {}): string => {
    const end =
      error === undefined
        ? { hook_event_name: 'PostToolUse', tool_response: { stdout: '' } }
        : { hook_event_name: 'PostToolUseFailure', error }
    const input = JSON.stringify({ session_id: 's', cwd, tool_name: 'Bash', tool_input: { command }, ...end })
    const line = settings.hooks.PostToolUse[0].hooks[0].command.replace('-m 0.3', '-m 30')
    return spawnSync('sh', ['-c', line], { cwd, env: { ...ana.env, ...env }, input, encoding: 'utf8' }).stdout
  }

  await t.test(
    'a fix stays until a colleague works in its project, and then arrives without its values',
    async () => {
      const error = 'Error: the ledger of Globex is out of balance by 81000'
      const cwd = clone(ana, 'ledger', 'ana@example.com', error)
      await run(ana, cwd, './check.sh', '--contact', 'Jo Example')
      await run(ana, cwd, './setup.sh')
      assert.match(
        await run(ana, cwd, './check.sh', '--contact', 'Jo Example'),
        /Kept on this machine; `mcp-swarm project share`.* --erase/,
      )
      assert.doesNotMatch(await settled('first-mark'), /ledger|setup\.sh/)

      const theirs = clone(ben, 'ledger', 'ben@example.com', error)
      await until('ben gets the fix', async () =>
        /known fix[^]*\.\/setup\.sh/.test(await run(ben, theirs, './check.sh')),
      )
      assert.ok(await isTeam(ana, cwd))
      assert.doesNotMatch(JSON.stringify(await ben.ask('/v1/items')), /Globex|81000|Jo Example/)
      assert.doesNotMatch(await settled('second-mark'), /Jo Example/)

      await ana.cli(['project', 'keep'], { cwd })
      assert.match((await ana.cli(['doctor'])).stdout, /1 automatic item of yours .*\n.*mcp-swarm project withdraw/)
      assert.match((await ana.cli(['project', 'withdraw', '--yes'])).stdout, /^erased 1 item/)
      assert.doesNotMatch(await run(ben, theirs, './check.sh'), /setup\.sh/)
      rmSync(join(cwd, 'build'), { recursive: true })
      assert.match(await run(ana, cwd, './check.sh'), /known fix[^]*\.\/setup\.sh/)
    },
  )

  await t.test(
    "an agent's item leaves only a team project, without the values and secrets of its failure",
    async () => {
      const cwd = clone(ana, 'addons', 'ana@example.com', '')
      const key = 'quiet-otter-Lamp-9182-river'
      const share = async (text: string): Promise<string> => {
        const params = { name: 'share_knowledge', arguments: { text } }
        const input = `${JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params })}\n`
        return (await ana.cli(['mcp'], { cwd, input })).stdout
      }
      hook(cwd, './check.sh', `Error: no addon list for jsmith with ${key}`, { HEROKU_API_KEY: key })
      assert.match(await share('The zebra list of jsmith needs a refresh'), /On this machine only.*project share/)
      assert.doesNotMatch(await settled('third-mark'), /zebra|addon/)
      assert.match(
        (await ana.cli(['project', 'share'], { cwd })).stdout,
        /is a team project[^]*Shared 1 fix that waited/,
      )
      const texts = await settled('fourth-mark')
      assert.match(texts, /The zebra list of <value> needs a refresh/)
      assert.match(texts, /no addon list for <value>/, 'the count of its error is in the report')
      assert.doesNotMatch(texts, /jsmith/)
      await until('the error is in the journal', () =>
        textsOf(ana).includes('no addon list for jsmith with <secret>'),
      )
      assert.ok(!textsOf(ana).includes(key))
    },
  )

  await t.test('a project file names the node of its folder, which has a swarm of its own', async () => {
    const cwd = clone(ana, 'client', 'ana@example.com', '')
    writeFileSync(join(cwd, '.mcp-swarm.yaml'), 'name: client\n')
    mkdirSync(join(cwd, 'src'))
    const inner = { cwd: join(cwd, 'src'), env: LOOPBACK }
    assert.match((await ana.cli(['share', '--text', 'walrus'], inner)).stderr, /"client" is not running/)
    hook(cwd, 'make', 'Error: the walrus has no tusks')

    await ana.cli(['start', '--detach'], inner)
    const lock = join(ana.dir, 'project-nodes/client/nodes/client/lock')
    const pid = readHolder(lock)?.pid ?? assert.fail('it did not start')
    using _node = { [Symbol.dispose]: () => process.kill(pid, 'SIGKILL') }
    const { node, swarm } = await ana.json<Status>(['status'], inner)
    assert.deepEqual([node.name, swarm.nodes], ['client', 1])
    await ana.cli(['share', '--error', 'Error: the walrus has no tusks', '--action', 'Order tusks'], inner)
    assert.match(hook(cwd, 'make', 'Error: the walrus has no tusks'), /KNOWN FIX.*walrus/)
    assert.equal((await ana.json<Status>(['status', '--name', 'client'])).node.name, 'client')
    assert.doesNotMatch((await settled('fifth-mark')) + textsOf(ana), /walrus/)
  })
})
