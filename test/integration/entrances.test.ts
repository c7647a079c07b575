import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { test } from 'node:test'
import { Home, type RunOptions, until } from '../support/cli.ts'

/* One table of cases through every entrance that has a checkout: with a node, with SWARM_URL, and with neither. */

const UPGRADED = 'TypeError: tally.sum is not a function'
const LOCKED = 'Error: ledger is locked by the nightly job'

/** A text by which each finding is recognised in any wording. */
const MARKS = { change: 'tally 3.2.0 → 3.3.0', team: 'make legacy', page: 'make unlock', rival: 'make rebuild' }
type Found = keyof typeof MARKS

const CASES: readonly { error: string; found: readonly Found[]; withoutTeam?: readonly Found[] }[] = [
  { error: UPGRADED, found: ['change', 'team'], withoutTeam: ['change', 'rival'] },
  { error: LOCKED, found: ['page'] },
]

const lockOf = (version: string): string => JSON.stringify({ packages: { 'node_modules/tally': { version } } })
const pageOf = (error: string, run: string): string => `## \`${error}\`\n\nRun this:\n\n\`\`\`sh\n${run}\n\`\`\`\n`

/** Creates a clone whose branch has upgraded a package. `./fail.sh` prints the variable ERROR until `ok` exists. */
function checkout(home: Home): string {
  const cwd = join(home.dir, 'shop')
  const files = {
    Makefile: 'legacy unlock rebuild:\nsetup:\n\ttouch ok\n',
    '.gitignore': 'ok\n',
    'fail.sh': '[ -e ok ] || { echo "$ERROR"; exit 1; }\n',
    'package.json': '{"dependencies":{"tally":"*"}}',
    'package-lock.json': lockOf('3.2.0'),
    'docs/troubleshooting.md': `# Help\n\n${pageOf(LOCKED, MARKS.page)}\n${pageOf(UPGRADED, MARKS.rival)}`,
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, name)), { recursive: true })
    writeFileSync(join(cwd, name), text)
  }
  const script = `git init -qb main && git config user.name a && git config user.email a@example.org
    git remote add origin https://example.org/acme/shop && git add -A && git commit -qm start
    git update-ref refs/remotes/origin/main HEAD && git symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/main
    git checkout -qb upgrade && echo "$0" > package-lock.json && git commit -qam upgrade`
  execFileSync('sh', ['-ec', script, lockOf('3.3.0')], { cwd })
  return cwd
}

const eventOf = (cwd: string, session: string, command: string, error?: string): string =>
  JSON.stringify({
    session_id: session,
    cwd,
    tool_name: 'Bash',
    tool_input: { command },
    ...(error === undefined
      ? { hook_event_name: 'PostToolUse', tool_response: { stdout: '' } }
      : { hook_event_name: 'PostToolUseFailure', error: `Exit code 1\n${error}` }),
  })

const toolCall = (error: string): string =>
  `${JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name: 'resolve_error', arguments: { error } } })}\n`

/** The arguments and the input of each entrance. */
const ENTRANCES: Readonly<Record<string, (error: string, cwd: string) => readonly [string[], string?]>> = {
  hook: (error, cwd) => [['hook'], eventOf(cwd, error, 'sh fail.sh', error)],
  run: () => [['run', '--', 'sh', 'fail.sh']],
  ci: () => [['ci', '--', 'sh', 'fail.sh']],
  resolve: (error) => [['resolve'], error],
  ask: (error) => [['ask'], error],
  mcp: (error) => [['mcp'], toolCall(error)],
}

test('every entrance gives the same findings, with a node, with SWARM_URL and with neither', async (t) => {
  const [team, cloud] = [new Home(t), new Home(t)]
  const { api } = await team.start('alpha')
  const { key } = await team.json<{ key: string }>(['keys', 'new', '--label', 'agent', '--scope', 'contribute'])
  await team.ask('/v1/items', { body: { error: UPGRADED, action: 'Run it', commands: [{ run: MARKS.team }] } })
  const [own, clone] = [checkout(team), checkout(cloud)]
  const modes = {
    node: [team, own, {}],
    remote: [cloud, clone, { SWARM_URL: api.url, SWARM_API_KEY: key }],
    alone: [cloud, clone, {}],
  } as const
  for (const [mode, [home, cwd, variables]] of Object.entries(modes))
    for (const [entrance, callOf] of Object.entries(ENTRANCES))
      for (const { error, found, withoutTeam = found } of CASES) {
        // `mcp` starts a node if there is none.
        if (mode === 'alone' && entrance === 'mcp') continue
        const [args, input = ''] = callOf(error, cwd)
        const options: RunOptions = { cwd, env: { ...variables, ERROR: error } }
        const { stderr, stdout } = await home.cli(args, {
          ...options,
          input: input.replace('"session_id":"', `$&${mode}`),
        })
        const expected = mode === 'alone' ? withoutTeam : found
        let text = stdout + stderr
        const marks = (): readonly string[] =>
          Object.entries(MARKS).flatMap(([name, mark]) => (text.includes(mark) ? name : []))
        // On a busy machine, a node's text comes with the agent's next event.
        if (mode === 'node' && entrance === 'hook')
          await until('the hook has answered', async () => {
            text += (await home.cli(['hook'], { ...options, input: eventOf(cwd, mode + error, 'ls') })).stdout
            return marks().length >= expected.length
          })
        assert.deepEqual(marks(), expected, `${entrance}, ${mode}: ${text}`)
      }
})

test('events that a stalled node gets late are logged in order, and the agent is asked for the fix', async (t) => {
  const home = new Home(t)
  const { node } = await home.start('alpha')
  const cwd = checkout(home)
  const hook = async (command: string, error?: string): Promise<string> =>
    (await home.cli(['hook'], { cwd, input: eventOf(cwd, 's', command, error) })).stdout
  process.kill(node.pid, 'SIGSTOP')
  await hook('sh fail.sh', 'Error: the addon list is not cached')
  await hook('make setup')
  await hook('sh fail.sh')
  process.kill(node.pid, 'SIGCONT')
  await until('the agent is asked', async () => (await hook('ls')).includes('add_lesson'), 15_000)
  const { captures } = await home.json<{ captures: { result: string }[] }>(['captures'], { cwd })
  assert.deepEqual(
    captures.map(({ result }) => result),
    ['late'],
  )
  using log = new DatabaseSync(join(home.dir, 'nodes/alpha/local.db'), { readOnly: true })
  const rows = log.prepare('SELECT command, result, project FROM commands ORDER BY seq').all()
  assert.deepEqual(
    rows.map((row) => Object.values(row).join(', ')),
    ['sh fail.sh, failed', 'make setup, passed', 'sh fail.sh, passed'].map((one) => `${one}, example.org/acme/shop`),
  )
})
