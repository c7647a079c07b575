import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { nodePaths, statePaths } from '../../src/common/files/index.ts'
import { HOOK_MEDIA_TYPE, sha256 } from '../../src/common/index.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'

const skip = spawnSync('unshare', ['-rm', 'true']).status !== 0 && 'unshare is not allowed'

test('a settings file that is mounted into a container is connected and restored', { skip }, (t) => {
  const home = new Home(t)
  const settings = '{"theme": "dark"}'
  writeFileSync(join(home.dir, 'host.json'), settings)
  writeFileSync(join(home.dir, '.claude.json'), '')
  const after = (command: string): string => {
    const line = `mount --bind host.json .claude.json && "$0" ${command}`
    const options = { cwd: home.dir, env: { ...home.env, HOME: home.dir } }
    execFileSync('unshare', ['-rm', 'sh', '-c', line, LAUNCHER], options)
    return readFileSync(join(home.dir, 'host.json'), 'utf8')
  }
  assert.match(after('connect claude --no-test'), /mcp-swarm/)
  assert.equal(after('disconnect'), settings)
  assert.ok(!existsSync(join(home.dir, '.claude.json.mcp-swarm')))
})

test('the hook does not use a snap of curl', async (t) => {
  const home = new Home(t)
  const bin = join(home.dir, 'snap/bin')
  mkdirSync(bin, { recursive: true })
  writeFileSync(join(bin, 'curl'), '', { mode: 0o755 })
  await home.cli(['connect', 'cline', '--no-test'], {
    env: { HOME: home.dir, PATH: `${bin}:${process.env['PATH']}` },
  })
  assert.doesNotMatch(readFileSync(join(home.dir, '.cline/hooks/PostToolUse'), 'utf8'), /curl/)
})

/** Records trust in the hook for an event, as Codex 0.177 does. */
function trustHook(folder: string, event: string, timeout = 15): void {
  const file = join(folder, 'hooks.json')
  const command = /"command": (".*")/.exec(readFileSync(file, 'utf8'))?.[1]
  const hook = `{"async":false,"command":${command},"timeout":${timeout},"type":"command"}`
  const hash = sha256(
    `{"event_name":"${event}","hooks":[${hook}]${event === 'post_tool_use' ? ',"matcher":"Bash"' : ''}}`,
  )
  appendFileSync(
    join(folder, 'config.toml'),
    `[hooks.state."${file}:${event}:0:0"]\ntrusted_hash = "sha256:${hash}"\n`,
  )
}

function trustHooks(folder: string, timeout?: number): void {
  for (const event of ['post_tool_use', 'user_prompt_submit']) trustHook(folder, event, timeout)
}

test('doctor warns until Codex trusts the hooks', async (t) => {
  const home = new Home(t)
  const options = { env: { HOME: home.dir } }
  await home.cli(['connect', 'codex', '--no-test'], options)
  assert.match((await home.cli(['doctor'], options)).stdout, /! Codex +connected, but its hooks are not trusted/)
  trustHook(join(home.dir, '.codex'), 'post_tool_use')
  assert.match((await home.cli(['doctor'], options)).stdout, /! Codex +connected, but its hooks are not trusted/)
  trustHook(join(home.dir, '.codex'), 'user_prompt_submit')
  assert.match((await home.cli(['doctor'], options)).stdout, /✓ Codex +connected, with hooks/)

  const hooks = join(home.dir, '.codex/hooks.json')
  writeFileSync(hooks, readFileSync(hooks, 'utf8').replaceAll('|| true', '|| :'))
  assert.match((await home.cli(['doctor'], options)).stdout, /! Codex +connected, but its hooks are not trusted/)
})

test('a mounted settings file keeps its content when its disk is full', { skip }, (t) => {
  const home = new Home(t)
  const settings = JSON.stringify({ history: 'x'.repeat(65_500) })
  writeFileSync(join(home.dir, '.claude.json'), settings)
  const mount =
    'mkdir host && mount -t tmpfs -o size=64k none host && cp .claude.json host/a && mount --bind host/a .claude.json'
  const line = `${mount} && "$0" connect claude --no-test; cat host/a`
  const options = { cwd: home.dir, env: { ...home.env, HOME: home.dir }, encoding: 'utf8' } as const
  const { stderr, stdout } = spawnSync('unshare', ['-rm', 'sh', '-c', line, LAUNCHER], options)
  assert.match(stderr, /the disk is full/)
  assert.ok(stdout === settings)
})

test('the hook names no node in a home directory that machines share', async (t) => {
  const home = new Home(t)
  mkdirSync(join(home.dir, 'nodes/atlas'), { recursive: true })
  const paths = nodePaths(statePaths({}, home.dir), 'atlas')
  writeFileSync(paths.lock, JSON.stringify({ pid: process.pid, started: '1', host: 'far-away', boot: 'another' }))
  await home.cli(['connect', 'cline', '--no-test'], { env: { HOME: home.dir } })
  assert.doesNotMatch(readFileSync(join(home.dir, '.cline/hooks/PostToolUse'), 'utf8'), /--name|--unix-socket/)
})

test('doctor finds the trust of Codex in the CODEX_HOME that connect had', async (t) => {
  const home = new Home(t)
  const moved = join(home.dir, 'work')
  await home.cli(['connect', 'codex', '--no-test'], { env: { HOME: home.dir, CODEX_HOME: moved } })
  trustHooks(moved)
  assert.match((await home.cli(['doctor'], { env: { HOME: home.dir } })).stdout, /✓ Codex +connected, with hooks/)
})

test('a malformed profile of VS Code is reported, and the others are connected', async (t) => {
  const home = new Home(t)
  const profiles = join(home.dir, 'Code/User/profiles')
  for (const name of ['broken', 'work']) mkdirSync(join(profiles, name), { recursive: true })
  writeFileSync(join(profiles, 'broken/mcp.json'), '{')
  const env = { HOME: home.dir, XDG_CONFIG_HOME: home.dir }
  const { code, stderr } = await home.cli(['connect', 'vscode', '--no-test'], { env })
  assert.notEqual(code, 0)
  assert.match(stderr, /broken\/mcp.json cannot be read/)
  assert.match(readFileSync(join(profiles, 'work/mcp.json'), 'utf8'), /mcp-swarm/)
  assert.equal((await home.cli(['disconnect'], { env })).code, 0)
  assert.equal(readFileSync(join(profiles, 'broken/mcp.json'), 'utf8'), '{')
})

test('a hook works where curl is missing, and doctor warns of an earlier one that sends no variables', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.cli(['connect', 'claude', '--no-test', '--name', 'alpha'], { env: { HOME: home.dir } })
  const bin = join(home.dir, 'slim')
  mkdirSync(bin)
  for (const name of readdirSync('/usr/bin')) if (name !== 'curl') symlinkSync(`/usr/bin/${name}`, join(bin, name))
  const env = { HOME: home.dir, PATH: `${dirname(process.execPath)}:${bin}` }
  const file = join(home.dir, '.claude/settings.json')
  const settings = readFileSync(file, 'utf8')
  const command = JSON.parse(/"test -e .*"/.exec(settings)?.[0] ?? '') as string
  const input = JSON.stringify({
    hook_event_name: 'PostToolUseFailure',
    session_id: 's',
    error: 'Error: the shelf is empty',
  })
  await home.cli(['share', '--name', 'alpha', '--error', 'Error: the shelf is empty', '--action', 'Fill it'])
  let sent = 0
  await until('the hook gives a hint', () => {
    // A busy machine may answer too late.
    const event = input.replace('"s"', `"s${sent++}"`)
    const { stdout } = spawnSync('sh', ['-c', command], {
      input: event,
      encoding: 'utf8',
      env: { ...home.env, ...env },
    })
    return stdout.includes('KNOWN FIX')
  })
  const doctor = async (): Promise<string> => (await home.cli(['doctor', '--name', 'alpha'], { env })).stdout
  assert.match(await doctor(), /✓ Claude Code +connected, with hooks/)
  writeFileSync(file, settings.replaceAll('{ env -0; cat; } | ', '').replaceAll(HOOK_MEDIA_TYPE, 'application/json'))
  assert.match(await doctor(), /do not remove the secrets in the agent's variables/)
})

for (const [hook, field, seconds] of [
  ['without a timeout, and with a command for Windows', '"commandWindows": "rem"', 600],
  ['with a timeout of 0, which Codex takes as one second', '"timeout": 0', 1],
] as const)
  test(`doctor accepts a trusted hook of Codex ${hook}`, async (t) => {
    const home = new Home(t)
    const options = { env: { HOME: home.dir } }
    await home.cli(['connect', 'codex', '--no-test'], options)
    const hooks = join(home.dir, '.codex/hooks.json')
    writeFileSync(hooks, readFileSync(hooks, 'utf8').replaceAll('"timeout": 15', field))
    trustHooks(dirname(hooks), seconds)
    assert.match((await home.cli(['doctor'], options)).stdout, /✓ Codex +connected, with hooks/)
  })

test('agents that were connected at the same moment are all disconnected', async (t) => {
  const home = new Home(t)
  const options = { env: { HOME: home.dir } }
  const agents = ['claude', 'codex', 'cursor', 'gemini', 'qwen', 'cline']
  await Promise.all(agents.map((agent) => home.cli(['connect', agent, '--no-test'], options)))
  const { changes } = JSON.parse((await home.cli(['disconnect', '--json'], options)).stdout) as {
    changes: { client: string }[]
  }
  assert.equal(new Set(changes.map(({ client }) => client)).size, agents.length)
})
