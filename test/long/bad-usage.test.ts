import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'
import { assertRefused } from '../support/refusal.ts'

test('an unknown flag, command or choice: exit code 2, and a suggestion', async (t) => {
  const home = new Home(t)
  const cases: readonly [line: string, says: RegExp][] = [
    ['--bogus', /unknown option '--bogus'[\s\S]*mcp-swarm help all/],
    ['statu', /unknown command 'statu'[\s\S]*Did you mean status\?/],
    ['start --detatch', /unknown option '--detatch'[\s\S]*Did you mean --detach\?[\s\S]*mcp-swarm start --help/],
    ['start --token mcpst_x', /Did you mean --token-file\?/],
    ['share --file build.log', /Did you mean --error-file\?/],
    ['start --role worke', /'worke' is invalid[\s\S]*Allowed choices are auto, [\s\S]*Did you mean worker\?/],
    ['start --port http', /'http' is invalid/],
    ['start --port 70000', /0 to 65535/],
    ['start --name', /argument missing/],
    ['start --name Bad/Name', /name: use 1 to 63 characters of/],
    ['status --name ../../etc', /is not a valid name/],
    ['start now', /too many arguments/],
    ['start --state-dir= ', /name a folder/],
    ['resolve --limit 0 x', /from 1 to 10/],
    ['resolve --limit 11 x', /from 1 to 10/],
    ['resolve --limti 1 x', /Did you mean --limit\?/],
    ['knowledge --kind fixx', /Did you mean fix\?/],
    ['knowledge get', /missing required argument 'id'[\s\S]*mcp-swarm knowledge get --help/],
    ['share --kind fixx --action x', /Did you mean fix\?/],
    ['run', /missing required argument 'command'/],
    ['dev --nodes 99', /1 to 16/],
    ['simulate --nodes 27', /1 to 26/],
    ['simulate --seed x', /a whole number/],
  ]
  for (const [line, says] of cases) assertRefused(await home.cli(line.trim().split(' ')), 'SWARM_USAGE', says)
  const bare = await home.cli([])
  assert.equal(bare.code, 2)
  assert.match(bare.stderr, /^Usage: mcp-swarm/)
})

test('the stack is shown only with --verbose', async (t) => {
  const home = new Home(t)
  const plain = await home.cli(['resolve', '-f', 'none.log'])
  const verbose = await home.cli(['resolve', '--verbose', '-f', 'none.log'])
  const first = await home.cli(['--verbose', 'resolve', '-f', 'none.log'])
  assert.doesNotMatch(plain.stderr, /^\s+at /m)
  for (const { code, stderr } of [verbose, first]) {
    assert.equal(code, plain.code)
    assert.match(stderr, /code: SWARM_BAD_INPUT\n[\s\S]*^\s+at /m)
  }
})

test('a token in the place of its file is not printed', async (t) => {
  const { code, stderr } = await new Home(t).cli(['start', '-d', '--token-file', 'mcpst_secret'])
  assert.equal(code, 5)
  assert.match(stderr, /MCP_SWARM_TOKEN/)
  assert.doesNotMatch(stderr, /secret/)
})

test('everyday mistakes name a next step in the words of the command line', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const cases: readonly [line: string, says: RegExp][] = [
    ['personality use mentr', /next: .*mcp-swarm personality list/],
    ['personality delete neutral', /next: .*mcp-swarm personality edit neutral/],
    ['share --project --title a --text b', /next: Run it in a clone/],
    ['config validate none.yaml', /none\.yaml cannot be read: there is no such file[^]*next: Check the path/],
  ]
  for (const [line, says] of cases) assert.match((await home.cli(line.split(' '))).stderr, says)
})

test('service install --print prints JSON with --json', async (t) => {
  const { text } = await new Home(t).json<{ text: string }>(['service', 'install', '--print'])
  assert.match(text, /mcp-swarm/)
})
