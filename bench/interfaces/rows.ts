/* Everything that users call, in groups. A group reports each of its rows to `measure`. */
import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { LAUNCHER } from '../../test/support/cli.ts'
import type { Scope } from '../../test/support/scope.ts'
import { untilIndexed } from '../nodes.ts'
import type { Inputs } from './inputs.ts'
import { openDashboard, SCREENS } from './screens.ts'
import type { Sample, User } from './user.ts'

export interface Setting {
  readonly scope: Scope
  readonly inputs: Inputs
  /** 1 for the usual size, or 10. */
  readonly size: number
  /** Has a running node with the items. */
  readonly user: User
  /** Returns a user without a node, in the same repository. */
  readonly newUser: () => User
  /** Runs a call `times` as often as the usual row. */
  readonly measure: (row: string, call: () => Promise<Sample>, times?: number) => Promise<void>
}

export const ITEMS = 1_000
const FEW = 0.25
const ONCE = 0
const CALLERS = 8
const QUESTIONS = 160

/** Returns an event of Claude Code. */
const eventOf = (user: User, session: string, name: string, fields: object): string =>
  JSON.stringify({ hook_event_name: name, session_id: session, cwd: user.folder, ...fields })
const bash = (command: string): object => ({ tool_name: 'Bash', tool_input: { command }, tool_use_id: randomUUID() })
const failed = (command: string, output: string): object => ({ ...bash(command), error: `Exit code 1\n${output}` })

export async function fill({ inputs, measure, size, user }: Setting): Promise<void> {
  const file = join(user.home.dir, 'fixes.ndjson')
  writeFileSync(file, inputs.fixes(size * ITEMS))
  const imported = async (): Promise<void> => {
    await user.command(['import', file])
    await untilIndexed(user.api)
  }
  await measure('`import`, until all is found', () => user.served(imported), ONCE)
}

async function hooks({ inputs, measure, size, user }: Setting): Promise<void> {
  const hook = await user.connect()
  const session = randomUUID()
  const send = (name: string, fields: object, command = hook): Promise<Sample> =>
    user.program(command, eventOf(user, session, name, fields))
  const fail = (command: string, output = inputs.error()): Promise<Sample> =>
    send('PostToolUseFailure', failed(command, output))
  await measure('hook at the start of a session', () =>
    user.program(hook, eventOf(user, randomUUID(), 'SessionStart', { source: 'startup' })),
  )
  await measure('hook for a prompt', () => send('UserPromptSubmit', { prompt: `Implement this: ${inputs.goal()}` }))
  await measure('hook before a command', () => send('PreToolUse', bash('npm test')))
  await measure('hook after a success', () =>
    send('PostToolUse', { ...bash('npm test'), tool_response: { stdout: 'ok', stderr: '' } }),
  )
  await measure('hook after a failure', () => fail('npm run build'), 5)
  await measure('the same, if the command passed before', () => fail('npm test'))
  await measure('the same, through `mcp-swarm hook`', () =>
    send('PostToolUseFailure', failed('npm run build', inputs.error()), [LAUNCHER, 'hook']),
  )
  // A hook gives up after 300 ms, so only a direct call shows the time.
  await measure(
    '`POST /v1/hooks` with a log',
    () =>
      user.post(
        '/v1/hooks',
        JSON.parse(eventOf(user, session, 'PostToolUseFailure', failed('make', inputs.log(size)))),
      ),
    FEW,
  )
}

async function commands({ inputs, measure, size, user }: Setting): Promise<void> {
  await measure('`run -- true`', () => user.command(['run', '--', 'true']))
  await measure('`run`, the command fails', () =>
    user.command(['run', '--', 'sh', '-c', 'cat; exit 1'], inputs.error()),
  )
  await measure('`resolve`', () => user.command(['resolve'], inputs.error()))
  await measure('`resolve` with a log', () => user.command(['resolve'], inputs.log(size)), FEW)
  await measure('`guide`', () => user.command(['guide', inputs.goal()]))
  await measure('`ask`', () => user.command(['ask', inputs.goal()]))
  await measure('`share`', () => user.command(['share', '--action', inputs.goal()], inputs.error()))
  await measure('`status`', () => user.command(['status']))
}

async function evidence({ measure, user }: Setting): Promise<void> {
  let count = 0
  const failedTest = (): string =>
    `--- FAIL: TestPart${count++ % 7} (0.10s)\n    part_test.go:9: got 4, want 3\nFAIL\nFAIL\tshop\t0.1s\n`
  await measure('`run`, with the verdict of a test', () =>
    user.command(['run', '--', 'sh', '-c', 'cat; exit 1'], failedTest()),
  )
  await measure('`tests`', () => user.command(['tests']))
  await measure('`ask` who knows a part', () => user.command(['ask', `who knows area${count++ % 40}?`]))
  await measure('`ask` why a name is there', () => user.command(['ask', `why is part${count++ % 50} so?`]))
  const edit = join(user.folder, 'broken')
  using cleanup = new DisposableStack()
  writeFileSync(edit, '')
  cleanup.defer(() => rmSync(edit))
  await measure('`why`, for a command that takes no time', () => user.command(['why', 'test ! -e broken']), FEW)
}

async function bulk({ measure, newUser, user }: Setting): Promise<void> {
  const backup = join(user.home.dir, 'all.backup')
  await measure('`export`', () => user.command(['export']), FEW)
  await measure('`learn`', () => user.command(['learn', '--yes']), FEW)
  await measure('`backup`', () => user.command(['backup', '--force', backup]), FEW)
  const other = newUser()
  await other.start()
  const restored = async (): Promise<void> => {
    await other.command(['restore', '--from-another-swarm', backup])
    await untilIndexed(other.api)
  }
  await measure('`restore` into a new node, until all is found', () => other.served(restored), ONCE)
  await other.command(['stop'])
}

async function tools({ inputs, measure, user }: Setting): Promise<void> {
  await measure(
    '`mcp`, until the tools are listed',
    () => user.served(async () => (await user.agent()).listTools()),
    FEW,
  )
  const agent = await user.agent()
  let text = ''
  const call = (name: string, given: Record<string, unknown>): Promise<Sample> =>
    user.served(async () => {
      const { content, isError } = await agent.callTool({ name, arguments: given })
      text = JSON.stringify(content)
      if (isError) throw new Error(`${name}: ${text}`)
    })
  const items: string[] = []
  await measure('MCP `resolve_error`', () => call('resolve_error', { error: inputs.error() }))
  await measure('MCP `guide_feature`', () => call('guide_feature', { goal: inputs.goal() }))
  await measure('MCP `share_knowledge`', async () => {
    const sample = await call('share_knowledge', { error: inputs.error(), action: inputs.goal() })
    items.push(...(/k_\w+/.exec(text) ?? []))
    return sample
  })
  await measure('MCP `report_outcome`', () => call('report_outcome', { item: items.pop(), result: 'worked' }))
}

async function rest({ inputs, measure, user }: Setting): Promise<void> {
  await measure('`POST /v1/resolve`', () => user.post('/v1/resolve', { error: inputs.error() }))
  const together = async (): Promise<Sample> => {
    const errors = Array.from({ length: QUESTIONS }, inputs.error).values()
    const caller = async (): Promise<void> => {
      for (const error of errors) await user.api.json('POST', '/v1/resolve', { error })
    }
    const { mib, ms } = await user.served(() => Promise.all(Array.from({ length: CALLERS }, caller)))
    return { mib, ms: ms / QUESTIONS }
  }
  await measure(`the same from ${CALLERS} callers, for each error`, together, ONCE)
  await measure('`POST /v1/guide`', () => user.post('/v1/guide', { goal: inputs.goal() }))
  await measure('`GET /v1/items?q=`', () =>
    user.served(() => user.api.json('GET', `/v1/items?q=${encodeURIComponent(inputs.goal())}`)),
  )
}

async function dashboard({ measure, scope, user }: Setting): Promise<void> {
  const load = await openDashboard(scope, user)
  for (const screen of SCREENS) await measure(`dashboard, ${screen || 'home'}`, () => load(screen), FEW)
}

async function starts({ inputs, measure, newUser, user }: Setting): Promise<void> {
  const firstAnswer = (of: User): Promise<Sample> => of.post('/v1/resolve', { error: inputs.error() })
  const answers: Sample[] = []
  const restart = async (): Promise<Sample> => {
    await user.command(['stop'])
    const started = await user.start()
    answers.push(await firstAnswer(user))
    return started
  }
  await measure('`start`, until the node is ready', restart, FEW)
  await measure('first answer after a start', async () => answers.shift() as Sample, FEW)
  const ofNew = async (): Promise<Sample> => {
    const other = newUser()
    await other.start()
    const sample = await firstAnswer(other)
    await other.command(['stop'])
    return sample
  }
  await measure('first answer of a new node', ofNew, FEW)
}

async function alone({ inputs, measure, newUser }: Setting): Promise<void> {
  const user = newUser()
  const failure = (): string => eventOf(user, 'one', 'PostToolUseFailure', failed('npm run build', inputs.error()))
  await measure('without a node: hook after a failure', () => user.command(['hook'], failure()), FEW)
  await measure('without a node: `resolve`', () => user.command(['resolve'], inputs.error()), FEW)
  await measure('without a node: `guide`', () => user.command(['guide', inputs.goal()]), FEW)
}

export const GROUPS = { hooks, commands, evidence, tools, rest, bulk, dashboard, starts, alone }
