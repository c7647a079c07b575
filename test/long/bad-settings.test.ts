import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'
import { assertRefused } from '../support/refusal.ts'

test('an invalid configuration names the file and the setting, and nothing starts', async (t) => {
  const home = new Home(t)
  const file = join(home.dir, 'config/mcp-swarm/config.yaml')
  mkdirSync(dirname(file), { recursive: true })
  const cases: readonly [yaml: string | Buffer, says: RegExp][] = [
    ['discovery:\n  mdsn: false\n', /no setting `discovery\.mdsn`; did you mean `discovery\.mdns`/],
    ['discvery:\n  mdns: false\n', /no setting `discvery`; did you mean `discovery`/],
    ['discovery: false\n', /`discovery` is a group of settings[\s\S]*discovery\.mdns/],
    ['discovery:\n  - mdns\n', /`discovery` is a group of settings/],
    ['discovery:\n  mdns: maybe\n', /discovery\.mdns: it must be of type boolean, not string/],
    ['log:\n  level: loud\n', /log\.level: it must be one of debug, info, warn, error/],
    ['api:\n  port: 99999\n', /api\.port: at most 65535/],
    ['api:\n  port: {a: 1}\n', /api\.port: it must be of type number/],
    ['swarm:\n  hosts: [203.0.113.9]\n', /does not have the addresses[\s\S]*swarm\.hosts/],
    ['role: [worker\n', /mcp-swarm\/config\.yaml/],
    ['\tx: 1\n', /Tabs are not allowed/],
    ['- x\n', /does not contain settings/],
    ['role: worker\nrole: auto\n', /must be unique/],
    ['__proto__:\n  x: 1\n', /no setting `__proto__`/],
    [randomBytes(3000), /mcp-swarm\/config\.yaml/],
  ]
  for (const [yaml, says] of cases) {
    writeFileSync(file, yaml)
    const refused = await home.cli(['start'])
    assertRefused(refused, 'SWARM_BAD_CONFIG', says)
  }
  // A node in the background reports the same error, instead of only naming the log.
  writeFileSync(file, 'role: boss\n')
  assertRefused(
    await home.cli(['start', '--detach']),
    'SWARM_BAD_CONFIG',
    /role: it must be one of auto, [\s\S]*yaml/,
  )
  assert.match((await home.cli(['doctor'])).stdout, /✗ configuration +The configuration is not valid: role: /)
  rmSync(file)
  mkdirSync(file)
  assertRefused(await home.cli(['start']), 'SWARM_BAD_CONFIG', /mcp-swarm\/config\.yaml/)
})

test('config validate and doctor name a token or a listener that a start would refuse', async (t) => {
  const home = new Home(t)
  const file = join(home.dir, 'config/mcp-swarm/config.yaml')
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, 'token: abc\n')
  for (const named of [[], [file]])
    assertRefused(await home.cli(['config', 'validate', ...named]), 'SWARM_BAD_CONFIG', /token: it must begin with/)
  writeFileSync(file, 'api:\n  listen: [192.0.2.10]\n')
  const validated = await home.cli(['config', 'validate'])
  assert.equal(validated.code, 0)
  assert.match(validated.stderr, /A start would fail: .*no valid API key/)
  assert.match((await home.cli(['doctor'])).stdout, /! configuration .*no valid API key/)
})

test('an invalid variable is named, and a misspelt one gets a suggestion', async (t) => {
  const home = new Home(t)
  const wrong: readonly [Record<string, string>, RegExp][] = [
    [{ MCP_SWARM_API_PORT: 'http' }, /api\.port: [\s\S]*set by MCP_SWARM_API_PORT/],
    [{ MCP_SWARM_DISCOVERY_MDNS: 'maybe' }, /discovery\.mdns: [\s\S]*set by MCP_SWARM_DISCOVERY_MDNS/],
    [{ MCP_SWARM_NAME: 'Bad/Name' }, /name: use 1 to 63 characters/],
    [{ MCP_SWARM_CONFIG: '/nowhere/config.yaml' }, /MCP_SWARM_CONFIG names \/nowhere\/config\.yaml/],
  ]
  for (const [env, says] of wrong) assertRefused(await home.cli(['start'], { env }), 'SWARM_BAD_CONFIG', says)
  const env = { MCP_SWARM_API_PROT: '7700' }
  const { code, stderr } = await home.cli(['start', '--detach', '--name', 'alpha'], { env })
  assert.equal(code, 0, stderr)
  assert.match(stderr, /there is no setting MCP_SWARM_API_PROT; did you mean MCP_SWARM_API_PORT\?/)
  assert.match(
    (await home.cli(['doctor'], { env })).stdout,
    /! configuration +there is no setting MCP_SWARM_API_PROT/,
  )
})

test('config set saves the absolute path of a file, so that a start in another folder finds it', async (t) => {
  const home = new Home(t)
  writeFileSync(join(home.dir, 'address'), 'postgres://localhost/swarm')
  const { value } = await home.json<{ value: string }>(['config', 'set', 'memory.urlFile', 'address'])
  assert.equal(value, join(home.dir, 'address'))
})

test('a settings file that is not read gets a warning', async (t) => {
  const home = new Home(t)
  const folder = join(home.dir, 'config/mcp-swarm')
  mkdirSync(folder, { recursive: true })
  symlinkSync('moved', join(folder, 'config.yaml'))
  assert.match((await home.cli(['config', 'validate'])).stderr, /config.yaml is not read: it is a link to a missing/)
  writeFileSync(join(folder, 'config.yml'), 'share:\n  visibility: private\n')
  assert.match((await home.cli(['start', '--detach'])).stderr, /config.yml is not read; rename it to config.yaml/)
  assert.match((await home.cli(['doctor'])).stdout, /! configuration .*config.yml is not read/)
})
