import assert from 'node:assert/strict'
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Connections } from '../../../../src/agents/connect/files.ts'
import { findProgram } from '../../../../src/cli/launcher.ts'
import { Home } from '../../../support/cli.ts'

test('disconnect removes the entry from an edited opencode.jsonc of a project', async (t) => {
  const home = new Home(t)
  const options = { env: { HOME: home.dir } }
  const file = join(home.dir, 'opencode.jsonc')
  writeFileSync(file, '{\n  "theme": "dark"\n}\n')
  await home.cli(['connect', 'opencode', '--scope', 'project', '--no-test'], options)
  appendFileSync(file, '// mine\n')
  await home.cli(['disconnect'], options)
  assert.equal(readFileSync(file, 'utf8'), '{\n  "theme": "dark"\n}\n// mine\n')
})

test('connect keeps the mode of a file, whatever the umask', async (t) => {
  const home = new Home(t)
  const file = join(home.dir, 'AGENTS.md')
  writeFileSync(file, '# Rules\n')
  chmodSync(file, 0o666)
  await home.cli(['connect', 'agents-md', '--no-test'], { env: { HOME: home.dir } })
  assert.equal(statSync(file).mode & 0o777, 0o666)
})

test('a file that cannot be written is not listed as written', async (t) => {
  const home = new Home(t)
  // A folder in the place of the temporary file stops root too.
  mkdirSync(join(home.dir, 'AGENTS.md.mcp-swarm'))
  const env = { HOME: home.dir, TMPDIR: '/dev/null' }
  const { stderr, stdout } = await home.cli(['connect', 'agents-md', '--no-test'], { env })
  assert.match(stderr, /cannot be written/)
  assert.equal(stdout, '')
})

test('no file is changed if the change cannot be recorded', (t) => {
  const { dir } = new Home(t)
  const [connections, file] = [new Connections(dir), join(dir, 'AGENTS.md')]
  mkdirSync(join(dir, 'connections.json'))
  assert.throws(
    () => connections.apply({ client: 'codex', file, before: undefined, after: 'Ask.' }),
    /state directory/,
  )
  assert.equal(existsSync(file), false)
})

test('a damaged file of one agent stops neither the disconnection of others, nor is it forgotten by uninstall', async (t) => {
  const home = new Home(t)
  const options = { env: { HOME: home.dir, TMPDIR: home.dir, XDG_STATE_HOME: home.dir } }
  await home.cli(['connect', 'codex', 'gemini', '--no-test'], options)
  appendFileSync(join(home.dir, '.codex/config.toml'), 'b = = 2\n')
  const { code, stderr } = await home.cli(['uninstall', '--yes'], options)
  assert.equal(existsSync(join(home.dir, '.gemini/settings.json')), false)
  assert.match(stderr, /config\.toml cannot be read/)
  assert.deepEqual([code, existsSync(join(home.dir, 'connections.json'))], [1, true])
})

test('without curl, the hook names the node that was connected, and does not fail', async (t) => {
  const home = new Home(t)
  const bin = join(home.dir, 'bin')
  mkdirSync(bin)
  symlinkSync(process.execPath, join(bin, 'node'))
  for (const name of ['find', 'uname']) symlinkSync(findProgram(name) ?? '', join(bin, name))
  await home.cli(['connect', 'cline', '--name', 'atlas', '--no-test'], { env: { HOME: home.dir, PATH: bin } })
  const script = readFileSync(join(home.dir, '.cline/hooks/PreToolUse'), 'utf8')
  assert.ok(script.endsWith(` hook --client cline --state-dir ${home.dir} --name atlas || true\n`), script)
})

test("connect keeps the user's variables in its entry", async (t) => {
  const home = new Home(t)
  mkdirSync(join(home.dir, '.codex'))
  const [toml, json] = [join(home.dir, '.codex/config.toml'), join(home.dir, '.claude.json')]
  writeFileSync(toml, '[mcp_servers.mcp-swarm.env]\nMCP_SWARM_CAPTURE = "off"\n')
  writeFileSync(json, '{"mcpServers":{"mcp-swarm":{"env":{"MCP_SWARM_CAPTURE":"off"}}}}')
  await home.cli(['connect', 'claude', 'codex', '--no-test'], { env: { HOME: home.dir } })
  for (const file of [toml, json])
    assert.match(readFileSync(file, 'utf8'), /MCP_SWARM_CAPTURE[^]*MCP_SWARM_STATE_DIR/)
})

test("connect and disconnect keep the user's entry for a node over HTTP", async (t) => {
  const home = new Home(t)
  const options = { env: { HOME: home.dir } }
  const files = {
    '.codex/config.toml': '[mcp_servers.mcp-swarm]\nurl = "https://swarm.example.org/mcp"\n',
    '.gemini/settings.json': '{ "mcpServers": { "mcp-swarm": { "httpUrl": "https://swarm.example.org/mcp" } } }\n',
  }
  for (const folder of ['.codex', '.gemini']) mkdirSync(join(home.dir, folder))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home.dir, name), text)
  const { stdout } = await home.cli(['connect', 'codex', 'gemini', '--no-test'], options)
  assert.equal(stdout.match(/keeps your entry with a URL/g)?.length, 2)
  for (const name of Object.keys(files)) appendFileSync(join(home.dir, name), '\n')
  await home.cli(['disconnect'], options)
  for (const [name, text] of Object.entries(files))
    assert.equal(readFileSync(join(home.dir, name), 'utf8').replaceAll(/\s/g, ''), text.replaceAll(/\s/g, ''))
})
