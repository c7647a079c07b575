/**
 * Lets real coding agents repair a broken project after `mcp-swarm connect`, against the scripted model of
 * ../shared/agents. Every agent has a home of its own and a network that is the loopback interface alone.
 *
 *   node test/agents/try.ts [AGENT...] [--hook] [--cold] [--task] [--scope project|none] [--plugin] [--absent] [--remote]
 *                            [--page] [--powershell] [--bin FOLDER] [--keep]
 *
 * --hook: the agent does not ask, the fix has to reach it by the hook. --cold: no node runs when the agent starts.
 * --task: the prompt also asks for a feature, whose precedent has to reach the model.
 * --plugin: the plugin is installed too, or alone with `--scope none`. --absent: the agent's PATH lacks mcp-swarm, so
 * it must work as if these files were not there. --remote: the agent has no node, only SWARM_URL and a key.
 * --page: the agent's machine has never had a node, and a colleague has committed the fix as a page.
 * --powershell: the hooks run in `pwsh`, as on Windows, and the project has those of Claude Code too.
 * --bin: the folder of an installed mcp-swarm, instead of this checkout.
 * Needs `unshare`, `ip`, and the agents on the PATH; those that are not there are left out. Exit code 0: all repaired it.
 */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { shellWord } from '../../src/common/index.ts'
import { commitEndpoints } from '../support/shop-history.ts'
import { CLIENT_MS_MAX, MODEL_PORT, modelFolder, type RealClient, realClients, TASK } from './clients.ts'
import { offline } from './offline.ts'

const root = join(import.meta.dirname, '../..')

const { positionals, values: flags } = parseArgs({
  allowPositionals: true,
  options: {
    hook: { type: 'boolean', default: false },
    cold: { type: 'boolean', default: false },
    task: { type: 'boolean', default: false },
    scope: { type: 'string', default: 'user' },
    plugin: { type: 'boolean', default: false },
    absent: { type: 'boolean', default: false },
    remote: { type: 'boolean', default: false },
    page: { type: 'boolean', default: false },
    powershell: { type: 'boolean', default: false },
    bin: { type: 'string', default: join(root, 'bin') },
    keep: { type: 'boolean', default: false },
  },
})

/** Parts of a hook's text and of a tool's description. Without --hook, the model may quote the first. */
const ONCE = ['KNOWN FIX for this failure', 'Call this first when a command']

const COMMIT = 'git add -A && git -c user.name=dev -c user.email=dev@example.com commit -qm "Add a fix"'
const hasOtherMachine = flags.remote || flags.page

/** A request to the model, as the mock logs it. */
interface Line {
  readonly ours: Readonly<Record<string, number>>
  readonly last_result_bytes: number
  readonly next: string
}
interface Result {
  readonly agent: string
  readonly seconds: number
  readonly lines: readonly Line[]
  readonly isRepaired: boolean
  /** The agent or its hooks reported that the fix worked. */
  readonly isReported: boolean
  /** Files that `disconnect` did not restore. */
  readonly left: readonly string[]
}

function giveHooksToPowerShell(file: string): void {
  if (!readFileSync(file, 'utf8').includes('mcp-swarm hook')) return
  const settings: unknown = JSON.parse(readFileSync(file, 'utf8'), (key, value) =>
    key === 'command' && String(value).includes('mcp-swarm hook')
      ? `pwsh -NoProfile -Command ${shellWord(value)}`
      : value,
  )
  writeFileSync(file, JSON.stringify(settings, null, 2))
}

function useHooksOfWindows(files: readonly string[], project: string, swarm: (...args: string[]) => string): void {
  if (!flags.powershell) return
  swarm('connect', 'claude', '--scope', 'project', '--no-test')
  for (const file of new Set([...files, join(project, '.claude/settings.json')])) giveHooksToPowerShell(file)
}

async function tryAgent(agent: string, folder: string, mock: string): Promise<Result> {
  const home = join(folder, 'home')
  const project = join(folder, 'shop')
  const client = realClients(`http://127.0.0.1:${MODEL_PORT}`, project)[agent] as RealClient
  mkdirSync(home)
  cpSync(join(mock, 'project'), project, { recursive: true })
  if (flags.task) commitEndpoints(project)
  else if (hasOtherMachine) execFileSync('sh', ['-c', 'git init -q && git add -A'], { cwd: project })
  // No key, token or setting of this machine reaches the agent.
  const PATH = [...(flags.absent ? [] : [flags.bin]), process.env['PATH']].join(delimiter)
  const env = { HOME: home, PATH, TERM: 'xterm', NO_COLOR: '1' }
  let nodeEnv = { ...env, ...(hasOtherMachine && { MCP_SWARM_STATE_DIR: join(folder, 'server') }) }
  const swarm = (...args: string[]): string => {
    const { status, stderr, stdout } = spawnSync(join(flags.bin, 'mcp-swarm'), args, {
      env: nodeEnv,
      cwd: project,
      encoding: 'utf8',
    })
    if (status !== 0) throw new Error(`mcp-swarm ${args[0]}: ${stderr}`)
    return stdout
  }
  let model: ChildProcess | undefined
  try {
    const failing = spawnSync('npm', ['test'], { cwd: project, env, encoding: 'utf8' })
    const failure = join(folder, 'failure.txt')
    writeFileSync(failure, (failing.stdout + failing.stderr).replaceAll(project, '/home/kim/elsewhere'))
    swarm('start', '--detach')
    const fix = ['--action', 'Generate it first', '--run', 'npm run generate', '--verify', 'npm test']
    swarm('share', '--error-file', failure, ...fix)
    if (flags.page) {
      swarm('export', '--markdown', 'docs/fixes', '--all')
      swarm('stop')
      nodeEnv = env
      execFileSync('sh', ['-c', COMMIT], { cwd: project, env })
    }

    for (const [path, content] of Object.entries(client.files)) {
      mkdirSync(dirname(join(home, path)), { recursive: true })
      writeFileSync(join(home, path), typeof content === 'string' ? content : JSON.stringify(content, null, 2))
    }
    const remote = flags.remote && {
      SWARM_URL: (JSON.parse(swarm('status', '--json')) as { api: { url: string } }).api.url,
      SWARM_API_KEY: swarm('keys', 'new', '--label', 'agent', '--scope', 'contribute').trim(),
    }
    const run = { cwd: project, env: { ...env, ...client.env, ...remote } }
    const script = flags.hook ? 'hook' : 'mcp'
    const args = ['--port', String(MODEL_PORT), '--log', join(folder, 'requests'), '--script', script]
    model = spawn(process.execPath, [join(mock, 'mock-model.mjs'), ...args], { stdio: ['ignore', 'pipe', 'pipe'] })
    const lines: Line[] = []
    if (model.stdout)
      createInterface({ input: model.stdout }).on('line', (line) => lines.push(JSON.parse(line) as Line))
    if (model.stderr) await once(model.stderr, 'data')
    if (client.before) spawnSync(client.program, client.before, run)

    for (const words of (flags.plugin && client.plugin?.(root)) || []) execFileSync(client.program, words, run)

    const connect = (...more: string[]): string =>
      flags.scope === 'none' ? '{"changes":[]}' : swarm('connect', agent, '--scope', flags.scope, ...more)
    const planned = JSON.parse(connect('--dry-run', '--json')) as {
      readonly changes: readonly { readonly file: string }[]
    }
    const files = planned.changes.map(({ file }) => file)
    const textOf = (file: string): string | undefined => (existsSync(file) ? readFileSync(file, 'utf8') : undefined)
    const before = files.map(textOf)
    connect('--no-test')
    useHooksOfWindows(files, project, swarm)
    const connected = files.map(textOf)
    if (flags.cold) swarm('stop')

    const began = performance.now()
    const prompt = flags.task ? `${TASK}. Then add an endpoint for invoices.` : TASK
    const child = spawn(
      client.program,
      client.args.map((one) => (one === TASK ? prompt : one)),
      {
        ...run,
        stdio: ['ignore', 'pipe', 'pipe'],
        timeout: CLIENT_MS_MAX,
      },
    )
    let shown = ''
    child.stdout.on('data', (data: Buffer) => (shown += data.toString()))
    child.stderr.on('data', (data: Buffer) => (shown += data.toString()))
    await once(child, 'close')
    const seconds = (performance.now() - began) / 1000
    writeFileSync(join(folder, 'shown.txt'), shown)

    const { items } = JSON.parse(flags.page ? '{"items":[]}' : swarm('knowledge', 'list', '--json')) as {
      readonly items: readonly { readonly trust: { readonly evidence: { readonly worked: number } } }[]
    }
    const isReported = items.some(({ trust }) => trust.evidence.worked > 0)

    // Settings that the agent itself changed meanwhile do not count, such as its record of the plugin.
    const isUntouched = files.map((file, at) => textOf(file) === connected[at])
    swarm('disconnect')
    const left = files.filter((file, at) =>
      isUntouched[at]
        ? textOf(file) !== before[at]
        : (textOf(file)?.replaceAll('mcp-swarm@mcp-swarm', '').includes('mcp-swarm') ?? false),
    )
    const isRepaired = lines.some(({ next }) => next.startsWith('says: SCRIPT DONE') && /passe[sd]/.test(next))
    const requests = readdirSync(join(folder, 'requests'))
      .sort()
      .map((name) => readFileSync(join(folder, 'requests', name), 'utf8'))
    const twice = flags.hook && ONCE.find((text) => requests.some((request) => request.split(text).length > 2))
    if (twice) throw new Error(`the model of ${agent} got "${twice}" twice`)
    const told = requests.findIndex((request) => request.includes('routes/invoices.js'))
    if (flags.task && told < 0) throw new Error(`the model of ${agent} did not get the precedent`)
    if (flags.task) console.log(`${agent}: the precedent came with request ${told + 1} of ${requests.length}`)
    const complaints = shown.match(/^.*(?:mcp\b|hook.*(?:fail|error)).*/gim)
    if (flags.absent && complaints) throw new Error(`${agent} complains: ${complaints.join('\n')}`)
    if (!isRepaired && !flags.absent)
      console.log(`${agent}:\n${lines.map(({ next }) => `  → ${next}`).join('\n')}\n${shown.slice(-2_000)}`)
    return { agent, seconds, lines, isRepaired, isReported, left }
  } finally {
    model?.kill()
    spawnSync(join(flags.bin, 'mcp-swarm'), ['stop'], { env: nodeEnv })
  }
}

/** A token has about four characters. */
const tokens = (bytes: number): number => Math.round(bytes / 4)

function rowOf({ agent, isRepaired, isReported, left, lines, seconds }: Result): string {
  const tools = Math.max(0, ...lines.map(({ ours }) => Object.values(ours).reduce((sum, bytes) => sum + bytes, 0)))
  const asked = lines.findIndex(({ next }) => /resolve_error/.test(next))
  const answer = asked < 0 ? '' : tokens(lines[asked + 1]?.last_result_bytes ?? 0)
  const cells = [
    agent,
    isRepaired ? 'yes' : 'NO',
    isReported ? 'yes' : 'NO',
    seconds.toFixed(1),
    lines.length,
    tokens(tools),
    answer,
  ]
  return `| ${[...cells, left.length === 0 ? 'all' : `not ${left.join(', ')}`].join(' | ')} |`
}

const isInstalled = ({ program }: RealClient): boolean =>
  (process.env['PATH'] ?? '').split(delimiter).some((folder) => existsSync(join(folder, program)))

async function main(mock: string): Promise<number> {
  const all = realClients('', '')
  const wanted = positionals.length > 0 ? positionals : Object.keys(all)
  const agents = wanted.filter((agent) => {
    const client = all[agent]
    return client !== undefined && isInstalled(client)
  })
  const results: Result[] = []
  for (const agent of agents) {
    const folder = mkdtempSync(join(tmpdir(), `try-${agent}-`))
    try {
      results.push(await tryAgent(agent, folder, mock))
    } finally {
      if (flags.keep) console.log(`kept: ${folder}`)
      else rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 })
    }
  }
  console.log(
    '| agent | repaired | outcome reported | seconds | requests | tokens of tools | tokens of the answer | files given back |',
  )
  console.log('|---|---|---|---|---|---|---|---|')
  for (const result of results) console.log(rowOf(result))
  return results.length > 0 &&
    results.every(({ isRepaired, left }) => isRepaired !== flags.absent && left.length === 0)
    ? 0
    : 1
}

await offline(() => main(modelFolder()))
