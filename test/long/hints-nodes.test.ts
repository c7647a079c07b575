import assert from 'node:assert/strict'
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { type Finished, Home, until } from '../support/cli.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'
import { inShell } from '../support/shell.ts'

/* A command in a message must work as it is pasted, and act on the node that the message is about. */

const skip = whyNoNetwork() ?? false
const QUIET = ['--no-beacon', '--no-mdns']

/** Runs the command that the first group of `hint` finds in `text`, as a shell would. */
function paste(home: Home, text: string, hint: RegExp, env: object = {}): Promise<Finished> {
  const command = hint.exec(text)?.[1]
  assert.ok(command, text)
  return inShell(home, command, { env })
}

const leaderAt = (home: Home): Promise<{ leader: unknown; members: number; recover_on: unknown }> =>
  home.ask('/v1/leader')

/** Starts a swarm of the founder, anna, and members with these names. */
async function swarmOf(t: TestContext, ...names: readonly string[]): Promise<readonly [Home, Home, Home]> {
  const [anna, ...others] = [new Home(t), ...names.map(() => new Home(t))] as [Home, Home, Home]
  await anna.start('anna', ...QUIET)
  const { token } = await anna.json<{ token: string }>(['token', 'new', '--uses', '0'])
  for (const [at, name] of names.entries()) await others[at]?.startWith({ MCP_SWARM_TOKEN: token }, name, ...QUIET)
  for (const home of [anna, ...others])
    await until('all have joined', async () => (await leaderAt(home)).members === names.length + 1)
  return [anna, ...others]
}

test('the confirmation of `uninstall` removes the state directory that it listed', async (t) => {
  const home = new Home(t)
  const env = { HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir }
  const trial = join(home.dir, 'my trial')
  const keys = [join(home.dir, 'swarm.key'), join(trial, 'swarm.key')]
  for (const [flags, variables] of [
    [['--state-dir', 'my trial'], {}],
    [[], { MCP_SWARM_STATE_DIR: trial }],
  ] as const) {
    mkdirSync(trial)
    for (const key of keys) writeFileSync(key, '')
    const { stdout } = await home.cli(['uninstall', ...flags], { env: { ...env, ...variables } })
    assert.match(stdout, /mcp-swarm backup FILE --state-dir '.*my trial'\n/)
    await paste(home, stdout, /Confirm with: (.*)/, env)
    assert.deepEqual(keys.map(existsSync), [true, false])
  }
})

test('the log of a copied node names it in the commands for a new identity', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 2, multicastRoute: true })
  const [original, copy] = [new Home(t, network.on(0)), new Home(t, network.on(1))]
  await original.start('ben', ...QUIET)
  await original.cli(['stop'])
  cpSync(original.dir, copy.dir, { recursive: true })
  await Promise.all([original.start('ben'), copy.start('ben')])
  let log = ''
  await until('it notices', async () => /copied state/.test((log = (await copy.cli(['logs'])).stdout)))
  await paste(copy, log, /On one of the two: (.* --name ben), then/)
  await paste(copy, log, /, then (.* --name ben)$/m)
})

test('after a revocation, the key is replaced on the node that can, and in the same swarm', async (t) => {
  const [, bert] = await swarmOf(t, 'bert', 'carl')
  const shell = new Home(t)
  const revoke = async (name: string): Promise<string> =>
    (await shell.cli(['nodes', 'remove', name, '--revoke', '--state-dir', bert.dir])).stderr
  let ofCarl = ''
  await until('bert has met carl', async () => !(ofCarl = await revoke('carl')).includes('knows no member'))
  assert.match(ofCarl, /on the member that has the key: mcp-swarm nodes rekey --grace 1m\n/)
  await paste(shell, ofCarl, /all that it has written: (.*)/)
  const { stderr } = await paste(shell, await revoke('anna'), /to prevent that: (.*)/)
  await paste(shell, stderr, /For a new one: (.*)/)
})

test('the confirmation of `recover` goes to the node that was asked', async (t) => {
  const [anna, bert, carl] = await swarmOf(t, 'bert', 'carl')
  await until('three vote', async () => (await carl.ask<{ voters: unknown[] }>('/v1/leader')).voters.length === 3)
  for (const home of [anna, bert]) process.kill((await home.status()).node.pid, 'SIGKILL')
  await until('the quorum is lost', async () => (await leaderAt(carl)).recover_on !== null)
  const shell = new Home(t)
  await paste(shell, (await shell.cli(['recover', '--state-dir', carl.dir])).stdout, /confirm with: (.*)/)
})

test('a guest who folds an item is given the command that adds its error on all nodes', async (t) => {
  const [anna, bert] = await swarmOf(t, 'bert')
  const share = async (error: string): Promise<string> =>
    (await anna.json<{ id: string }>(['share', '--error', error, '--action', 'Run it again'])).id
  const error = 'FrobError: widget registry is locked by another deploy'
  const [id, into] = [await share(error), await share('QuuxError: manifest checksum differs from the ledger')]
  await anna.json(['nodes', 'guest', 'bert'])
  await until('bert is a guest', async () => /\(this\) +auto +guest/.test((await bert.cli(['nodes'])).stdout))
  const { stderr } = await bert.cli(['knowledge', 'fold', id, '--into', into])
  await until('the proposal arrives', async () => (await anna.cli(['knowledge', 'conflicts'])).stdout.includes(id))
  await paste(anna, stderr, /a member .*?: (.*)/)
  await until('the error has a fix', async () => (await anna.cli(['resolve', error])).stdout.includes(into))
})

test('a member without join requests says where a machine with --join asks', async (t) => {
  const [anna] = await swarmOf(t)
  assert.match((await anna.cli(['nodes', 'pending'])).stderr, /--join asks only the member at that address/)
})

test('the command for the start after a reboot names the variables that it needs', async (t) => {
  const env = { MCP_SWARM_SHARE_VISIBILITY: 'private' }
  const { stdout } = await new Home(t).cli(['start', '--detach', ...QUIET], { env })
  assert.match(stdout, /start it again with the same .*MCP_SWARM_SHARE_VISIBILITY.*: mcp-swarm start /)
})
