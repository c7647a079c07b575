import assert from 'node:assert/strict'
import { execSync, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { test } from 'node:test'
import { Home, LAUNCHER } from '../support/cli.ts'
import { cloneOf } from '../support/projects.ts'

/** Lines of the README that need another machine, a browser or the network, or that run until Ctrl-C. */
const ELSEWHERE = /git clone|scripts\/up|npm pack|npm install -g|nodes approve|dashboard|^export PATH/
/** Accepted exit codes: 0, and 4 for "nothing known" in an empty swarm. */
const FINE = new Set([0, 4])

test('the commands of README work in their order, and uninstall leaves nothing', (t) => {
  const home = new Home(t)
  const project = cloneOf('shop', home)
  writeFileSync(
    join(project, 'package.json'),
    JSON.stringify({ scripts: { test: 'node -e "require(\'left-pad\')"' } }),
  )
  writeFileSync(join(project, 'TROUBLESHOOTING.md'), '## `zork: command not found`\nRun `make tools`.\n')
  execSync('git add -A && git -c user.name=dev -c user.email=dev@example.com commit -qm Start', { cwd: project })
  // A separate home directory with an agent to connect.
  const { MCP_SWARM_STARTER: _starter, MCP_SWARM_STATE_DIR: _state, XDG_CONFIG_HOME: _config, ...rest } = home.env
  const env = {
    ...rest,
    HOME: home.dir,
    TMPDIR: join(home.dir, 'tmp'),
    PATH: `${dirname(LAUNCHER)}${delimiter}${rest['PATH']}`,
  }
  mkdirSync(env.TMPDIR)
  mkdirSync(join(home.dir, '.codex'))
  const run = (line: string): { readonly status: number | null; readonly text: string } => {
    const { status, stderr, stdout } = spawnSync('sh', ['-c', line], {
      cwd: project,
      encoding: 'utf8',
      env,
      timeout: 60_000,
    })
    return { status, text: `${stdout}${stderr}` }
  }
  const blocks = [...readFileSync('README.md', 'utf8').matchAll(/^```sh\n([\s\S]*?)^```/gm)].map(
    ([, block = '']) => block,
  )
  const lines = blocks
    .flatMap((block) => block.split('\n'))
    .filter((line) => line.trim() !== '' && !line.startsWith('#'))
  assert.equal(run('mcp-swarm start --detach').status, 0)
  t.after(() => run('mcp-swarm stop --all'))
  let tried = 0
  for (const line of lines.filter((one) => !ELSEWHERE.test(one) && !/mcp-swarm start/.test(one))) {
    const { status, text } = run(line)
    // `run` exits with the code of its command, which fails in this project.
    assert.ok(FINE.has(status ?? -1) || (line.includes('run --') && status === 1), `${line}: ${status} ${text}`)
    tried += 1
  }
  assert.ok(tried >= 7, `${tried} commands`)

  assert.equal(run('mcp-swarm uninstall').status, 1)
  const removed = run('mcp-swarm uninstall --yes')
  assert.equal(removed.status, 0, removed.text)
  for (const left of ['.local/state/mcp-swarm', '.config/mcp-swarm', '.codex/config.toml'])
    assert.equal(existsSync(join(home.dir, left)), false, left)
})
