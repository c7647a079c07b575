import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { Capture } from '../../../src/capture/index.ts'
import { captureParts } from '../../support/boundary.ts'
import { longTest } from '../../support/effort.ts'
import { gatewayBench, HandClock } from '../../support/gateway.ts'
import { Snapshots } from '../../../src/repository/snapshots/store.ts'

/* From the events of agents to the commands that are shared, in a project whose files do not change. */

const ERROR = 'Error: it is broken'
const FAILS = { hook_event_name: 'PostToolUseFailure', error: `Exit code 1\n${ERROR}` }

function bench(t: TestContext) {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'capture-')))
  t.after(() => rmSync(root, { recursive: true }))
  mkdirSync(join(root, '.git'))
  const shared: string[] = []
  const capture = new Capture({
    ...captureParts(async (kind: string, { commands }: { commands: readonly { run: string }[] }) => {
      if (kind === 'share') shared.push(...commands.map(({ run }) => run))
      return { id: 'k_1' }
    }),
    snapshots: new Snapshots(join(root, '.git', 'snapshots')),
    clock: new HandClock(),
    modeOf: async () => 'on',
  })
  // A hook answers without waiting for the end of these.
  const background = [t.mock.method(capture, 'failed'), t.mock.method(capture, 'passed')]
  const ask = async (_kind: string, { text }: { text: string }) => ({
    fixes: [],
    problem: { tool: null, message: text.slice(-ERROR.length) },
    receipt: null,
  })
  const { app } = gatewayBench({ kind: 'socket', behind: { capture, ask: ask as never } }).app
  t.after(() => app.close())
  let calls = 0
  /** Sends the events before and after a command. `end`: fields of the second one. */
  const run = async (command: string, both: object = {}, end: object = {}): Promise<void> => {
    const event = { session_id: 's', cwd: root, tool_use_id: `call_${++calls}`, tool_input: { command }, ...both }
    const after = { hook_event_name: 'PostToolUse', tool_response: { stdout: '' }, ...end }
    for (const one of [{ hook_event_name: 'PreToolUse' }, after])
      await app.inject({ method: 'POST', url: '/v1/hooks', payload: { ...event, ...one } })
    for (const { mock } of background) for (const { result } of mock.calls) await result
    for (const { mock } of background) mock.resetCalls()
  }
  return { root, run, shared }
}

longTest(
  'a command counts for the folder in which it began, although Claude Code reports the one in which it ended',
  async (t) => {
    const { root, run, shared } = bench(t)
    const [web, app] = [join(root, 'web'), join(root, 'web/app')]
    mkdirSync(app, { recursive: true })
    await run('make', { cwd: app }, FAILS)
    await run('cd .. && npm install', { cwd: app }, { cwd: web })
    await run('cd app && make', { cwd: web }, { cwd: app })
    assert.deepEqual(shared, ['(cd .. && npm install)'])
  },
)

test('the command of a parallel subagent is not shared as a step', async (t) => {
  const { run, shared } = bench(t)
  await run('make', { agent_id: 'a' }, FAILS)
  await run('npm install lodash', { agent_id: 'b' })
  await run('make schema', { agent_id: 'a' })
  await run('make', { agent_id: 'a' })
  assert.deepEqual(shared, [])
  await run('make', {}, FAILS)
  await run('make schema', { agent_id: 'c' })
  await run('make', { agent_id: 'c' })
  assert.deepEqual(shared, ['make schema'], 'one subagent did all the work')
})

test('a worktree inside the project is another project', async (t) => {
  for (const [agent, expected] of [
    ['b', ['make schema']],
    [undefined, []],
  ] as const) {
    const { root, run, shared } = bench(t)
    const cwd = join(root, '.claude/worktrees/task')
    mkdirSync(cwd, { recursive: true })
    writeFileSync(join(cwd, '.git'), `gitdir: ${root}/.git/worktrees/task\n`)
    await run('make', {}, FAILS)
    await run('npm install lodash', { cwd, agent_id: agent })
    await run('make schema')
    await run('make')
    assert.deepEqual(shared, expected)
  }
})

test('nothing is shared if a command fails in the sandbox and passes outside of it', async (t) => {
  const { root, run, shared } = bench(t)
  const claude = { tool_input: { command: 'make', dangerouslyDisableSandbox: true } }
  const codex = { turn_id: 't', tool_use_id: 'call_x', transcript_path: join(root, 'rollout-1.jsonl') }
  const call = {
    call_id: 'call_x',
    arguments: JSON.stringify({ cmd: 'make', sandbox_permissions: 'require_escalated' }),
  }
  writeFileSync(codex.transcript_path, `${JSON.stringify({ payload: call })}\n`)
  for (const outside of [claude, codex]) {
    await run('make', {}, FAILS)
    await run('npm rebuild')
    await run('make', outside)
    assert.deepEqual(shared, [])
  }
  await run('make', {}, FAILS)
  await run('make', claude, FAILS)
  await run('make schema')
  await run('make', claude)
  assert.deepEqual(shared, ['make schema'], 'it failed outside too')
})

test('nothing is shared if a subagent ran a step in another project', async (t) => {
  const { run, shared } = bench(t)
  await run('make', {}, FAILS)
  await run('make install', { cwd: bench(t).root, agent_id: 'a' })
  await run('make schema')
  await run('make')
  assert.deepEqual(shared, [])
})

test('a command in the background, which may have failed, is a step only if nothing else explains the success', async (t) => {
  const { run, shared } = bench(t)
  const BACKGROUND = { tool_response: { stdout: '', backgroundTaskId: 'b1' } }
  const stepsKept = async (...steps: readonly (readonly [string, object?])[]): Promise<readonly string[]> => {
    await run('make', {}, FAILS)
    for (const [command, end] of steps) await run(command, {}, end)
    await run('make')
    return shared.splice(0)
  }
  assert.deepEqual(await stepsKept(['npm run codegen', BACKGROUND], ['make schema']), [])
  assert.deepEqual(await stepsKept(['npm run codegen &'], ['make schema']), [])
  assert.deepEqual(await stepsKept(['docker compose up', BACKGROUND]), ['docker compose up'])
  assert.deepEqual(await stepsKept(['npm ci', BACKGROUND], ['npm ci'], ['make schema']), ['npm ci', 'make schema'])
})

longTest('an open failure does not keep its whole log in memory', async (t) => {
  const { run } = bench(t)
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as () => void
  const error = `${'copied a file, '.repeat(50)}\n`.repeat(1_000) + ERROR
  const heapAfter = async (target: string): Promise<number> => {
    for (let n = 0; n < 10; n++) await run(`make ${target}${n}`, {}, { ...FAILS, error })
    collect()
    return process.memoryUsage().heapUsed
  }
  const before = await heapAfter('a')
  const logsKept = ((await heapAfter('b')) - before) / error.length
  assert.ok(logsKept < 5, `${logsKept} of 10`)
})

test('nothing is saved if a pipe may have hidden the failure of one of several steps', async (t) => {
  for (const [stdout, expected] of [
    ['cannot reach db', []],
    ['+ http-errors 2.0.0', ['make migrate', 'make baseline']],
  ] as const) {
    const { run, shared } = bench(t)
    await run('make', {}, FAILS)
    await run('make migrate 2>&1 | head -1', {}, { tool_response: { stdout } })
    await run('make baseline')
    await run('make')
    assert.deepEqual(shared, expected)
  }
})
