import assert from 'node:assert/strict'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { type Finished, Home, type Status, until } from '../support/cli.ts'
import { Api } from '../support/http-api.ts'

test('dev: three nodes find each other, in one log; Ctrl-C stops all of them', async (t) => {
  const home = new Home(t)
  const names = ['atlas', 'boreas', 'ceres']
  const settings = join(home.dir, 'settings.yaml')
  writeFileSync(settings, 'tokenFile: team.token\nswarm: { port: 7801 }\nbackup: { keep: 3 }\n')
  // One port cannot serve all of them.
  const child = home.spawn(['dev', '--nodes', '3'], { MCP_SWARM_API_PORT: '7700', MCP_SWARM_CONFIG: settings })
  const env = { MCP_SWARM_STATE_DIR: join(home.dir, 'dev') }
  // Also stops the nodes of a failed test, which Home does not know.
  const stopAll = (): Promise<Finished> => home.cli(['stop', '--all'], { env })
  try {
    await story()
  } finally {
    await stopAll()
  }

  async function story(): Promise<void> {
    await until('each has started', () => names.every((name) => child.output().includes(`${name} started`)), 30_000)
    for (const name of names)
      await until(`${name} knows all three`, async () => {
        const api = new Api({ socketPath: join(home.dir, 'dev/nodes', name, 'api.sock') })
        const status = await api.ask<Status>({ method: 'GET', path: '/v1/status' }).catch(() => undefined)
        api.close()
        return status?.swarm.nodes === 3
      })
    assert.match((await home.cli(['config', 'get', 'backup.keep', '--name', 'atlas'], { env })).stdout, /^3 /)
    const labels = new Set(
      child
        .output()
        .split('\n')
        .flatMap((line) => /^(\w+) {2,}\S/.exec(line)?.[1] ?? []),
    )
    assert.deepEqual([...labels].sort(), names)
    const closed = once(child, 'close') as Promise<[number | null, string | null]>
    child.kill('SIGINT')
    assert.deepEqual(await closed, [0, null])
    assert.match((await stopAll()).stdout, /no node is running/)
  }
})

test('dev: a restarted node applies changed settings, and still ignores the token', async (t) => {
  const home = new Home(t)
  const settings = join(home.dir, 'config.yaml')
  writeFileSync(settings, 'tokenFile: team.token\n')
  const files = { CONFIGURATION_DIRECTORY: home.dir }
  const child = home.spawn(['dev', '--nodes', '1'], files)
  const env = { ...files, MCP_SWARM_STATE_DIR: join(home.dir, 'dev') }
  const atlas = (...args: string[]): Promise<Finished> => home.cli([...args, '--name', 'atlas'], { env })
  try {
    await until('it has started', () => child.output().includes('atlas started'), 30_000)
    for (const keep of ['3', '4']) {
      writeFileSync(settings, `tokenFile: team.token\nbackup: { keep: ${keep} }\n`)
      assert.equal((await atlas('restart')).code, 0)
      assert.equal((await atlas('config', 'get', 'backup.keep')).stdout, `${keep}  (${settings})\n`)
    }
  } finally {
    await atlas('stop')
  }
})

test('simulate: the same seed prints the same output, another seed another one', async (t) => {
  const home = new Home(t)
  const life = (seed: number): Promise<{ code: number; stdout: string }> =>
    home.cli(['simulate', '--seed', String(seed), '--nodes', '5'])
  const [one, same, other] = [await life(7), await life(7), await life(8)]
  assert.equal(one.code, 0)
  assert.ok(one.stdout.length > 100)
  assert.equal(one.stdout, same.stdout)
  assert.notEqual(one.stdout, other.stdout)
})

test('version and help work without a node', async (t) => {
  const home = new Home(t)
  const { schema, version, node } = await home.json<{ schema: number; version: string; node: string }>(['version'])
  assert.equal(schema, 1)
  assert.equal((await home.cli(['--version'])).stdout, `${version}\n`)
  assert.match(node, /^2[4-9]\./)
  for (const args of [['--help'], ['help'], ['start', '--help'], ['knowledge', 'get', '--help'], ['help', 'share']]) {
    const { code, stderr, stdout } = await home.cli(args)
    assert.deepEqual([code, stderr], [0, ''], args.join(' '))
    assert.match(stdout, /^Usage: mcp-swarm/, args.join(' '))
  }
})

test('simulate: the digest tells runs apart, and no run is no success', async (t) => {
  const home = new Home(t)
  const { stdout } = await home.cli(['simulate', '--nodes', '2', '--runs', '2'])
  assert.match(stdout, /^seed 1: .* digest (?!AAAA)[\w-]{12}\nseed 2: /)
  assert.equal((await home.cli(['simulate', '--runs', '0'])).code, 2)
})

test('bench measures answers on a worker too, which may not change settings', async (t) => {
  const [anna, bert] = [new Home(t), new Home(t)]
  await anna.start('anna', '--no-mdns', '--no-beacon')
  const { token } = await anna.json<{ token: string }>(['token', 'new', '--role', 'worker'])
  await bert.startWith({ MCP_SWARM_TOKEN: token }, 'bert', '--no-mdns', '--no-beacon')
  const bench = async (home: Home): Promise<string> => (await home.cli(['bench', '--seconds', '1'])).stdout
  assert.match(await bench(anna), /answers a second.*\nA setting is confirmed by the swarm in/)
  assert.match(await bench(bert), /answers a second.*\nSettings are not measured/)
})

test('backup and bugreport blame the file, not the state directory, when its folder is missing', async (t) => {
  const home = new Home(t)
  await home.start('anna')
  for (const command of ['backup', 'bugreport'])
    assert.match((await home.cli([command, join(home.dir, 'no/file')])).stderr, /does not exist[^]*SWARM_OUTPUT_FILE/)
})
