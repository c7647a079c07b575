import { spawnSync } from 'node:child_process'
import { accessSync, constants, existsSync, globSync, lstatSync, realpathSync, rmSync, statfsSync } from 'node:fs'
import { dirname, isAbsolute, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { CLIENTS, Connections, inspect, isInstalled, placeHere } from '../../agents/connect/index.ts'
import {
  cloneHere,
  fileReason,
  isProjectNode,
  makeDirectory,
  nodeFlags,
  PROJECT_SETTING,
  readText,
  stateError,
  type StatePaths,
  userId,
} from '../../common/files/index.ts'
import {
  asSwarmError,
  CLOCK_SKEW_MS_MAX,
  LOST_KEY,
  membershipWarning,
  messageOf,
  projectName,
  readJson,
  shellWord,
} from '../../common/index.ts'
import { EmbeddingEndpoint, endpointOf } from '../../memory/embeddings/index.ts'
import { COMMAND_LINE, misspelt, unreadFiles } from '../../node/config/index.ts'
import { outbound } from '../../safety/index.ts'
import {
  call,
  type Common,
  hiddenError,
  knownNodes,
  type LocalNode,
  type Reply,
  runsElsewhere,
  runsHidden,
  serviceOf,
  startCommand,
  stateOf,
} from '../client.ts'
import type { Flags } from '../commands.ts'
import { launcherHere, which } from '../launcher.ts'
import { ago, counted, paint, plain, show, table } from '../print.ts'
import { installAgain, programOf } from '../units.ts'
import { configHere, nodeToStart, savedSettings, startObstacle } from './config.ts'
import { waitingDeletions } from './folders.ts'
import { called, recoverText } from './leader.ts'
import { latencyOf, mebibytes, memoryOf, type MemoryStatus, vectorsOf } from './memory.ts'
import { waitingRestores } from './start.ts'
import { apiWarnings, clockRemedy, clockText, itemsText, type Status, vectorsText } from './status.ts'

/** One line of `mcp-swarm doctor`. */
interface Check {
  readonly name: string
  /** Shown instead of a name that two checks have; programs rely on the names. */
  readonly label?: string
  readonly result: 'ok' | 'warning' | 'problem'
  readonly detail: string
  /** The next step for the user. */
  readonly next?: string | undefined
}

type CheckFactory = (name: string, detail: string, next?: string | false | null) => Check

const made =
  (result: Check['result']): CheckFactory =>
  (name, detail, next) => ({ name, result, detail, ...(next ? { next } : {}) })
const ok = made('ok')
const warning = made('warning')
const problem = made('problem')

type Members = Reply<'GET /v1/nodes'>['nodes']

const EXIT_PROBLEMS = 10
/** Timeout of the test embedding; the model may have to be loaded first. Milliseconds. */
const DOCTOR_EMBEDS_MS = 5_000
/** Below this a store will soon refuse writes. Bytes. */
const FREE_BYTES_MIN = 200 * 1024 * 1024

export async function doctor(flags: Flags<'doctor'>): Promise<number> {
  const node = await nodeToStart(flags)
  const settings = await config(node, flags)
  const checks = [
    // Always passes: with an older version no command would start.
    ok('Node.js', process.versions.node),
    ...(await modules()),
    settings,
    ...(await embeddings()),
    // In a sandbox the state directory is read-only, which is no fault.
    ...((await runsHidden(node)) ? [] : folder(stateOf(flags).root)),
    ...owners(node),
    ...(await keyFiles(node, stateOf(flags))),
    ...(await running(node, stateOf(flags))),
    ...damage(node, flags.acknowledge),
    ...unrepaired(node),
    ...restores(node, stateOf(flags)),
    ...(node.holder ? await secretChecks(node, flags.secrets) : []),
    ...(node.holder ? await exposedChecks(node) : []),
    ...serviceChecks(node),
    ...agentChecks(node, flags),
    ...(await projectChecks()),
    ...(settings.result === 'problem' ? [] : await captureChecks()),
  ]
  const problems = checks.filter(({ result }) => result === 'problem').length
  const warnings = checks.filter(({ result }) => result === 'warning').length
  const mark = { ok: paint('green', '✓'), warning: paint('yellow', '!'), problem: paint('red', '✗') } as const
  show(flags, { schema: 1, problems, warnings, checks }, () =>
    [
      table(
        checks.map(({ detail, label, name, next, result }) => [
          `${mark[result]} ${label ?? name}`,
          `${plain(detail)}${next ? `\n    → ${next}` : ''}`,
        ]),
      ),
      ...(problems + warnings > 0 && (flags.name ?? flags.stateDir)
        ? [`add ${nodeFlags(node)} to the commands for this node`]
        : []),
      problems + warnings === 0 ? 'no problems' : `${counted(problems, 'problem')}, ${counted(warnings, 'warning')}`,
    ].join('\n'),
  )
  return problems > 0 ? EXIT_PROBLEMS : 0
}

/** Loaders of the native modules. better-sqlite3 loads its module only when a database is opened. */
const NATIVE = {
  'better-sqlite3': async () => new (await import('better-sqlite3')).default(':memory:').close(),
  'classic-level': () => import('classic-level'),
}

const modules = (): Promise<readonly Check[]> =>
  Promise.all(
    Object.entries(NATIVE).map(async ([name, load]) => {
      try {
        await load()
        return ok(name, 'the native module loads')
      } catch (error) {
        const { next = 'install mcp-swarm again on this machine', why } = asSwarmError(error)
        return problem(name, why.split('\n')[0] ?? '', next)
      }
    }),
  )

async function config(node: LocalNode, flags: Common): Promise<Check> {
  const name = 'configuration'
  try {
    const { origins } = await configHere()
    // A restart keeps these flags, which decide whether the certificate and the memory's address are read.
    const kept = savedSettings(node)?.settings.filter(
      ({ from, key }) => from === COMMAND_LINE && ['api.listen', 'with'].includes(key),
    )
    const { config: settings } = await configHere(
      Object.fromEntries(kept?.map(({ key, value }) => [key, value]) ?? []),
    )
    const lacking = await startObstacle(settings, flags)
    if (lacking) return warning(name, `a start would fail: ${lacking.why}`, lacking.next)
    const wrong = [...misspelt(process.env), ...unreadFiles(process.env)]
    if (wrong.length > 0) return warning(name, wrong.join(', '))
    return ok(name, [...origins].map(([key, from]) => `${key} from ${from}`).join(', ') || 'all defaults')
  } catch (error) {
    const { message, next } = asSwarmError(error)
    return problem(name, message, next)
  }
}

/** Requests one vector, as a node with this configuration would. Invalid settings are left to the configuration check. */
async function embeddings(): Promise<readonly Check[]> {
  const name = 'embeddings'
  try {
    const settings = (await configHere()).config.embeddings
    if (settings.url === '') return []
    const began = performance.now()
    const length = await firstVector(settings)
    const ms = Math.round(performance.now() - began)
    const detail = `${settings.url} returns vectors of ${length} dimensions with ${settings.model ?? ''}, in ${ms} ms; texts are sent there`
    if (ms <= settings.timeoutMs) return [ok(name, detail)]
    const wait = `questions wait ${settings.timeoutMs} ms and continue without vectors`
    return [warning(name, detail, `${wait}: try again, or raise embeddings.timeoutMs`)]
  } catch (error) {
    const { code, message, next } = asSwarmError(error)
    // Already reported for the configuration as a whole.
    if (code === 'SWARM_BAD_CONFIG' && !message.includes('embeddings.keyFile')) return []
    return [problem(name, message, next)]
  }
}

async function firstVector(settings: Parameters<typeof endpointOf>[0]): Promise<number> {
  const options = endpointOf(settings)
  const embedder = options && new EmbeddingEndpoint({ ...options, timeoutMs: DOCTOR_EMBEDS_MS })
  return new Promise((resolve, reject) => {
    embedder?.embed([outbound('endpoint', 'swarm', 'error').value], 'question', (result) =>
      result.ok ? resolve(result.value.vectors[0]?.length ?? 0) : reject(result.error),
    )
  })
}

function folder(root: string): readonly Check[] {
  const name = 'state directory'
  const unusable = (place: string, why: string): readonly Check[] => [
    problem(name, `${place}: ${why}`, 'make it writable, or choose another with --state-dir'),
  ]
  let existing = root
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing)
  try {
    makeDirectory(existing)
    accessSync(existing, constants.W_OK | constants.X_OK)
  } catch (error) {
    return unusable(existing, fileReason(error))
  }
  const { bavail, blocks, bsize } = statfsSync(existing)
  if (blocks === 0) return unusable(existing, 'files cannot be written there')
  const free = `${bavail * bsize < 1e9 ? mebibytes(bavail * bsize) : `${((bavail * bsize) / 1e9).toFixed(1)} GB`} free`
  return [
    ok(name, root),
    bavail * bsize >= FREE_BYTES_MIN
      ? ok('disk', free)
      : problem('disk', free, 'free some space: nothing can be saved when the disk is full'),
  ]
}

/** Returns a problem if root has left files in this user's node, as a start with sudo does. */
function owners({ paths }: LocalNode): readonly Check[] {
  const isOfRoot = (file: string): boolean => lstatSync(join(paths.dir, file), { throwIfNoEntry: false })?.uid === 0
  const file = userId() > 0 ? globSync(['*', 'peers/*', 'raft/*/*'], { cwd: paths.dir }).find(isOfRoot) : undefined
  if (file === undefined) return []
  const next = `sudo chown -R ${userId()} ${shellWord(paths.dir)}, then restart the node`
  return [problem('owner', `${join(paths.dir, file)} belongs to root`, next)]
}

/** Returns a problem for each key file that a start would refuse. */
async function keyFiles({ paths }: LocalNode, state: StatePaths): Promise<readonly Check[]> {
  const { keyFileFaults } = await import('../../node/index.ts')
  return keyFileFaults(state, paths).map(({ next, why }) => problem('keys', why, next))
}

/** Returns a problem for each file that was removed under a running node, and that a start cannot bring back. */
const lostFiles = ({ paths }: LocalNode, state: StatePaths): readonly Check[] =>
  Object.entries({
    [state.swarm]: 'put it back, or the node may leave its swarm at the next start',
    [paths.identity]: 'put it back, or the node gets a new identity at the next start',
    [paths.knowledge]: 'mcp-swarm backup FILE, then mcp-swarm restart and mcp-swarm restore FILE',
  }).flatMap(([file, next]) => (existsSync(file) ? [] : problem('files', `${file} is missing`, next)))

/** Reports the losses that the node has recorded (`node/damage.ts`). Acknowledging names them for the last time. */
function damage({ paths }: LocalNode, isAcknowledged = false): readonly Check[] {
  const file = paths.damage
  const lines = readText(file).match(/.+/g) ?? []
  try {
    if (isAcknowledged && lines.length > 0) rmSync(file)
  } catch (error) {
    throw stateError(file, error)
  }
  return lines.map((line) => {
    const { at = 'at a start', backup, what = 'a file was damaged; see mcp-swarm logs' } = Object(readJson(line))
    if (isAcknowledged) return ok('damage', `acknowledged: ${at}: ${what}`)
    const restore =
      backup && existsSync(backup)
        ? `mcp-swarm restore ${plain(shellWord(backup))}`
        : 'mcp-swarm restore FILE (no backup from before the damage was found on this machine)'
    const first = backup === undefined ? '' : `other nodes send the shared items again. For the rest: ${restore}; `
    return problem('damage', `${at}: ${what}`, `${first}afterwards: mcp-swarm doctor --acknowledge`)
  })
}

/** Reports damage that was found while the file was in use, and is not repaired yet. */
function unrepaired(node: LocalNode): readonly Check[] {
  const { knowledge } = node.paths
  if (!existsSync(`${knowledge}.suspect`)) return []
  const start = node.holder ? 'mcp-swarm restart' : startCommand(node)
  return [problem('damage', `${knowledge} is damaged`, `the next start saves what is readable: ${start}`)]
}

/** Warns of backups that were given to `restore`, and are not restored yet. */
function restores(node: LocalNode, state: StatePaths): readonly Check[] {
  const own = node.holder
    ? warning('restore', 'a backup is not completely restored yet', 'if this line stays: mcp-swarm logs')
    : warning('restore', `a backup waits for the start of "${node.name}"`, startCommand(node))
  const others = waitingRestores(state, node).map(({ next, why }) => warning('restore', why, next))
  const failed = `${node.paths.restore}.failed`
  const again = `mcp-swarm logs says why; restore another backup, then: rm ${shellWord(failed)}`
  if (existsSync(failed))
    others.push(warning('restore', 'a backup was refused at a start, and is not restored', again))
  return existsSync(node.paths.restore) ? [own, ...others] : others
}

async function running(node: LocalNode, state: StatePaths): Promise<readonly Check[]> {
  if (runsElsewhere(node)) return [warning('node', `"${node.name}" runs on another machine`, 'run doctor there')]
  if (await runsHidden(node)) {
    const { next, why } = hiddenError(node)
    return [warning('node', why, next)]
  }
  if (!node.holder) return [warning('node', `"${node.name}" is not running`, startCommand(node))]
  try {
    const status = await call(node, 'GET /v1/status', { timeoutMs: 5_000 })
    const { nodes, unreached } = await call(node, 'GET /v1/nodes')
    const aboutApi = await apiWarnings(node, status)
    const { memory } = await memoryOf(node)
    const { trouble } = status.backups
    return [
      ...describe(status, nodes),
      // A node that was not met since the start may be a full member.
      ...fullMembers(nodes, status.swarm.open && unreached.length === 0),
      ...lostFiles(node, state),
      // The line "configuration" reports an invalid file.
      ...(await changedSettings(node).catch(() => [])),
      ...(await personality(node).catch(() => [])),
      ...(await sharedFolders(node).catch(() => [])),
      ...aboutApi.map(({ name, next, why }) => warning(name, why, next)),
      ...(trouble
        ? [
            warning(
              'backup',
              `automatic backups fail: ${trouble}`,
              'remove the cause; the node tries again every 10 minutes',
            ),
          ]
        : []),
      ...(memory ? memoryChecks(memory) : await peerMemory(node, status, [...nodes, ...unreached])),
      ...(memory?.facts?.backend === 'sqlite' ? separateMemories(status) : []),
    ]
  } catch (error) {
    const { message, next } = asSwarmError(error)
    return [problem('node', message, next ?? `mcp-swarm logs ${nodeFlags(node)}`)]
  }
}

/** Warns of settings that a restart would change. The node reads the files, because it may use others than this shell. */
async function changedSettings(node: LocalNode): Promise<readonly Check[]> {
  const { settings } = await call(node, 'GET /v1/config')
  const { next } = await call(node, 'GET /v1/config/file')
  const changed = settings.flatMap(({ from, key, value }) => {
    const then = next.find((one) => one.key === key)
    // The capture mode is read for each command, and a role that is not set comes from the certificate.
    const isKept = from === COMMAND_LINE || key === 'capture' || (from === 'default' && then?.from === from)
    return isKept || isDeepStrictEqual(value, then?.value) ? [] : key
  })
  if (changed.length === 0) return []
  return [warning('settings', `changed since the node started: ${changed.join(', ')}`, 'mcp-swarm restart')]
}

async function sharedFolders(node: LocalNode): Promise<readonly Check[]> {
  // The request would create a key for a node that has none.
  if (!existsSync(node.paths.folders)) return []
  const { folders } = await call(node, 'GET /v1/folders')
  return folders.flatMap((one) =>
    waitingDeletions(one).map(({ next, why }) => warning('folders', `${one.name}: ${why}`, next)),
  )
}

async function personality(node: LocalNode): Promise<readonly Check[]> {
  const { node: voice } = await call(node, 'GET /v1/voices')
  if (voice === null) return []
  const { personalities } = await call(node, 'GET /v1/personalities')
  if (personalities.some(({ name }) => name === voice)) return []
  const next = 'mcp-swarm personality list, then mcp-swarm config set personality.voice NAME'
  return [warning('personality', `personality.voice names "${voice}", which does not exist`, next)]
}

/** Limits without `--secrets`: time for about 10,000 versions, and items that are named. */
const SECRETS = { msMax: 2_000, namedMax: 10 }

const STORES = {
  knowledge: {
    name: 'secrets',
    one: 'item',
    many: 'items',
    next: 'replace each secret (mcp-swarm knowledge get ID shows its place), then on the node that wrote the item: mcp-swarm knowledge delete ID',
  },
  memory: {
    name: 'memory secrets',
    one: 'memory',
    many: 'memories',
    next: 'replace each secret (mcp-swarm memory show ID --history shows its place), then, in its project if it has one: mcp-swarm memory forget ID',
  },
} as const

/** Searches the node's items, and its memory: on its server if it uses one. */
async function secretChecks(node: LocalNode, isThorough = false): Promise<readonly Check[]> {
  const status = await call(node, 'GET /v1/status', { timeoutMs: 5_000 }).catch(() => undefined)
  const serverUser = status?.memory?.backend === 'postgresql' ? status.node.id : undefined
  const hasMemory = serverUser !== undefined || existsSync(node.paths.memory)
  return [
    await storedSecrets(node, 'knowledge', isThorough),
    ...(hasMemory ? [await storedSecrets(node, 'memory', isThorough, serverUser)] : []),
  ]
}

/** Names the items or memories in which an earlier release stored what this one would have redacted. `serverUser`: the node's id, if they are on a server. */
async function storedSecrets(
  node: LocalNode,
  store: keyof typeof STORES,
  isThorough: boolean,
  serverUser?: string,
): Promise<Check> {
  const { many, name, next, one } = STORES[store]
  try {
    const { itemsWithSecrets, memoryUrl } = await import('../../node/index.ts')
    const server =
      serverUser === undefined ? undefined : { node: serverUser, url: memoryUrl((await configHere()).config) }
    if (server?.url === '')
      return ok(name, 'not searched; to search the server, set MCP_SWARM_MEMORY_URL as for the node')
    const { isComplete, items, likely, versions } = await itemsWithSecrets(
      node.paths,
      store,
      isThorough ? Infinity : SECRETS.msMax,
      server,
    )
    const named = items.slice(0, isThorough ? Infinity : SECRETS.namedMax)
    const rest = isComplete && named.length === items.length ? '' : '; for the rest: mcp-swarm doctor --secrets'
    const findings = [
      items.length > 0 && `hidden when shown, but stored in ${counted(items.length, one, many)}: ${named.join(', ')}`,
      likely.length > 0 &&
        `likely, and not hidden, in the error of ${counted(likely.length, one, many)}: ${likely.join(', ')}`,
    ].filter(Boolean)
    if (findings.length === 0) return ok(name, `none found in ${counted(versions, 'version')} of ${many}${rest}`)
    return warning(name, `${findings.join('; ')}${rest}`, next)
  } catch (error) {
    return warning(name, `the ${many} cannot be read: ${messageOf(error)}`)
  }
}

const SEE_MEMBERSHIP = 'see the line "membership"'

/** Counts the peers that answer. Members that are away cause no warning, because laptops often are. */
export function peersCheck({ discovery, swarm }: Pick<Status, 'discovery' | 'swarm'>, nodes: Members): Check {
  const others = nodes.filter(({ self }) => !self)
  const away = others.filter(({ health }) => health !== 'healthy').length
  if (others.length > away)
    return ok('peers', `${others.length - away} connected${away > 0 ? `, ${away} away: mcp-swarm nodes` : ''}`)
  const sources = discovery.flatMap(({ source, tried = [] }) => (tried.length > 0 ? source : []))
  const where = sources.includes('join') ? 'a node runs at an address in the line "join"' : 'another node runs'
  const first =
    sources.length + away > 0
      ? `check that ${where}, and that this machine can reach it; for a new address`
      : 'start another node; across networks'
  const isOutside = swarm.excluded ?? swarm.waiting?.words
  return warning('peers', 'none found', isOutside ? SEE_MEMBERSHIP : `${first}: mcp-swarm restart --join HOST:PORT`)
}

function describe(status: Status, nodes: Members): readonly Check[] {
  const { discovery, knowledge, listening, node, reason, stage, swarm, vectors } = status
  const items = `${itemsText(knowledge)}, ${knowledge.missing} still to be fetched`
  const aboutVectors =
    vectorsText(vectors) ?? `${counted(vectors.items, 'item')} in ${vectors.space}, without a model`
  const peers = peersCheck(status, nodes)
  const knowsPeers = nodes.length > 1 || discovery.some(({ tried = [] }) => tried.length > 0)
  const readmit = swarm.excluded && SEE_MEMBERSHIP
  return [
    (stage === 'degraded' ? problem : ok)(
      'node',
      `${node.name} is ${stage}${reason ? `: ${reason}` : ''}`,
      readmit ?? (reason && 'see mcp-swarm logs'),
    ),
    listening.length > 0 ? ok('listening', listening.join(', ')) : problem('listening', 'on no address'),
    peers,
    ...discovery.map(({ detail, ok: isFine, source }) => ({
      ...(isFine ? ok : warning)(source, detail.replace(`${source}: `, '')),
      ...(source === 'peers' && { label: 'peer exchange' }),
    })),
    ...clocks(status, nodes),
    ...connections(status),
    membership(status),
    ...swarmKey(status),
    leader(status, peers.result !== 'ok' && knowsPeers),
    (knowledge.missing === 0 ? ok : warning)('knowledge', items),
    ...(knowledge.purged ? [warning('purged', plain(knowledge.purged))] : []),
    (vectors.trouble === null ? ok : warning)('vectors', aboutVectors),
  ]
}

/** Above this, people notice the wait for past questions. Milliseconds. */
const MEMORY_SLOW_MS = 500

/** Warns if other nodes have a memory too, which this node's file is not synchronised with. */
export function separateMemories({ routing }: Pick<Status, 'routing'>): readonly Check[] {
  const names = routing.nodes.flatMap(({ modules, name }) => (modules?.includes('memory') ? name : []))
  if (names.length === 0) return []
  return [
    warning(
      'memory nodes',
      `the memories of this node are separate from those of ${names.join(', ')}; a node without a memory sees only one of them`,
      'to share memories, keep the module on one node, or use one PostgreSQL server: mcp-swarm memory migrate --help',
    ),
  ]
}

/** Reads from the memory of another node, if one offers it or the member whose memory this node has used is away. */
async function peerMemory(
  node: LocalNode,
  { routing }: Status,
  members: readonly { readonly id: string; readonly health?: string }[],
): Promise<readonly Check[]> {
  const used = readText(node.paths.memoryNodes) ?? ''
  const isAway = members.some(({ health, id }) => health !== 'healthy' && used.includes(id))
  if (!isAway && !routing.nodes.some(({ modules }) => modules?.includes('memory'))) return []
  try {
    await call(node, 'GET /v1/memories', { query: { limit: 1 } })
    return [ok('peer memory', 'the memory of another node answers')]
  } catch (error) {
    const { message, next } = asSwarmError(error)
    return [warning('peer memory', message, next)]
  }
}

/** Checks the memory module; returns nothing if it is not enabled. */
export function memoryChecks(memory: MemoryStatus | null): readonly Check[] {
  if (memory === null) return []
  const { code, embeddings: by, facts, latency_ms: latency, lost, queued, reason, state } = memory
  const waiting = `${queued} waiting on disk, ${lost} lost`
  const queue =
    lost > 0
      ? problem('memory queue', waiting, 'mcp-swarm logs says which and why')
      : (queued > 0 ? warning : ok)('memory queue', waiting)
  if (state !== 'up' || facts === null) {
    const detail = `${state}: ${reason ?? 'not reached yet'}`
    const next =
      code === 'SWARM_STORE_CORRUPT'
        ? 'move the file away, run mcp-swarm restart, and import the last export: mcp-swarm memory import FILE'
        : (memory.next ?? 'check that the server of memory.url is running; until then new questions wait on disk')
    const store =
      state === 'down' ? problem('memory', detail, next) : (state === 'up' ? ok : warning)('memory', detail)
    return [store, queue]
  }
  const size = facts.bytes === null ? '' : `, ${mebibytes(facts.bytes)}`
  const tables = `version ${facts.migration}, ${facts.memories} memories${size}`
  const isSlow = Math.max(latency.read ?? 0, latency.write ?? 0) > MEMORY_SLOW_MS
  return [
    ok('memory', `${facts.version}, ${facts.place}`),
    queue,
    facts.readOnly
      ? problem(
          'memory tables',
          `${tables}; the server is read-only`,
          'use the primary server, and a user who may write',
        )
      : ok('memory tables', tables),
    ok('memory vectors', vectorsOf(facts, by)),
    (isSlow ? warning : ok)(
      'memory latency',
      latencyOf(latency),
      isSlow && 'check the network and the load of the server',
    ),
  ]
}

/** Reports wrong clocks, and versions that are deferred because of one. */
function clocks({ clock_offset_ms: offset, knowledge: { parked } }: Status, members: Members): readonly Check[] {
  if (offset === null) return [ok('clock', 'no peer to compare with')]
  const setTime = (where: string): string => `set the time on ${where} (${clockRemedy()})`
  const peers = members.filter(({ health, self }) => !self && health === 'healthy')
  const others = peers.flatMap(({ clock_offset_ms: its, name }) => {
    const byMs = (its ?? offset) - offset
    if (Math.abs(byMs) <= CLOCK_SKEW_MS_MAX) return []
    const how = `${ago(Math.abs(byMs))} ${byMs > 0 ? 'ahead' : 'behind'}`
    return [problem('clock', `the clock of ${name} is ${how}`, setTime(name))]
  })
  const agreeing = peers.filter(
    ({ clock_offset_ms: its }) => Math.abs((its ?? Infinity) - offset) <= CLOCK_SKEW_MS_MAX,
  )
  const undated = `${parked.count} versions have an impossible date and do not count`
  return [
    Math.abs(offset) > CLOCK_SKEW_MS_MAX
      ? problem('clock', clockText(offset), setTime(agreeing.length > 1 ? 'this machine' : 'both machines'))
      : ok('clock', `within ${Math.abs(offset)} ms of the peers`),
    ...others,
    ...parked.next
      .slice(0, 1)
      .map(({ by }) =>
        warning('parked', `${undated}, the first by ${by}`, `set the time on ${by}, and share them again there`),
      ),
  ]
}

const READMIT =
  'on a member: mcp-swarm nodes pending. If it is not listed, here: mcp-swarm restart --join HOST:PORT. If all have expired, start the machine that has swarm.key. If that is lost, found a new swarm; on each machine: mcp-swarm stop, rename swarm.json to swarm.json.old, mcp-swarm start (with a token of the first)'

function membership({ node, swarm: { certificate, waiting } }: Status): Check {
  const name = 'membership'
  const left = Date.parse(certificate.expires) - Date.now()
  const until = certificate.expires.slice(0, 10)
  if (left <= 0) {
    const why = `the certificate expired on ${until}${waiting ? `; ${waiting.waits}` : ''}`
    return problem(name, why, READMIT)
  }
  if (waiting) {
    const approve = `there: mcp-swarm nodes approve ${node.name}, after comparing the words "${waiting.words}"`
    const answer = waiting.answer ? `; answer: ${waiting.answer}` : ''
    return warning(name, `${waiting.waits}${answer}`, waiting.words && approve)
  }
  const expiry = membershipWarning(certificate, Date.now())
  if (expiry) return warning(expiry.name, expiry.why, expiry.next)
  return ok(name, `valid until ${until}, as ${certificate.roles.join(', ')}`)
}

/** Warns if only guests are connected, or would be left of an open swarm. They cannot admit or renew certificates. */
export function fullMembers(
  nodes: readonly Pick<Members[number], 'health' | 'self' | 'standing'>[],
  needsSecond: boolean,
): readonly Check[] {
  const full = nodes.filter(({ standing }) => standing !== 'guest')
  if (full.every(({ health }) => health === 'dead' || health === 'left'))
    return [
      warning(
        'guests',
        'no full member is connected, and guests can neither admit machines nor renew their certificates',
        'start a full member; if all are lost, move to a new swarm: see "Move to another swarm" in docs/machines.md',
      ),
    ]
  if (!needsSecond || nodes.length === 1 || full.some(({ self }) => !self)) return []
  return [
    warning(
      'guests',
      'all other nodes are guests, which can neither lead nor admit machines if this one is lost',
      'for two machines that you trust: mcp-swarm nodes trust NAME',
    ),
  ]
}

/** Warns if the swarm key is lost. */
function swarmKey({ swarm: { key } }: Status): readonly Check[] {
  return key.lost ? [warning(LOST_KEY.name, LOST_KEY.why, LOST_KEY.next)] : []
}

/** A missing leader is only a warning, because only coordination needs one. */
function leader({ coordination, copies = [], node, refusals = [], swarm }: Status, isCutOff: boolean): Check {
  const { leader: named, reason, recover_on: last, seat } = coordination
  if (named) return ok('leader', `${named.id === node.id ? 'this node' : called(named)} leads; this node is: ${seat}`)
  const first = isCutOff ? 'check the connection first (see "peers"); then ' : ''
  // Voters that refuse this node are not lost.
  const next =
    last && !swarm.waiting && copies.length + refusals.length === 0 ? first + recoverText(last) : 'mcp-swarm leader'
  return warning('leader', `no leader: ${reason ?? 'an election is running'}`, next)
}

const newIdentity = (name: string): string =>
  `on one of the two: mcp-swarm stop --name ${plain(name)}, then mcp-swarm nodes new-identity --name ${plain(name)}; this line goes a minute later`

/** A certificate or delegation that is expired or not yet valid by one of the two clocks. */
const INVALID_DATE = /certificate (?:expired on|.* in the future)|to admit others expired/
const COMPARE_CLOCKS = `compare the clocks of both machines (date), and set the wrong one (${clockRemedy()}); if both are right: mcp-swarm nodes pending`

const APPROVE_AGAIN =
  'the refused node missed a change of the key; on a member: mcp-swarm nodes pending, then mcp-swarm nodes approve NAME'

/** Reports nodes that run twice with one key, and nodes that refuse each other. */
export function connections({
  copies = [],
  node,
  refusals = [],
}: Pick<Status, 'copies' | 'refusals'> & { readonly node: Pick<Status['node'], 'id' | 'name'> }): readonly Check[] {
  const isCopied = copies.some(({ id }) => id === node.id)
  return [
    ...copies.map(({ hosts, id, name }) => {
      const where = hosts.join(' and ')
      const what =
        id === node.id
          ? `the machine at ${where} uses the key of this node`
          : `${plain(name)} runs twice, also at ${where}`
      return problem('identity', `${what}: a copied state directory`, newIdentity(name))
    }),
    // A copied node is refused for that reason.
    ...(isCopied ? [] : refusals).map(({ name, why }) => {
      const detail = `${plain(name)} is not connected: ${plain(why)}`
      if (INVALID_DATE.test(why)) return problem('connections', detail, COMPARE_CLOCKS)
      if (why.includes('a key that this swarm does not accept')) return warning('connections', detail, APPROVE_AGAIN)
      // The line "membership" of the refused node has the next step for these two.
      const look =
        !/was revoked|is of another node/.test(why) && 'check mcp-swarm logs on both, and update the older node'
      return warning('connections', detail, why.includes('same node key') ? newIdentity(node.name) : look)
    }),
  ]
}

/** Captured fixes that `doctor` names one by one. */
const EXPOSED_SHOWN_MAX = 5

/** Warns of captured fixes that other nodes have, although they would stay on this machine today. */
async function exposedChecks(node: LocalNode): Promise<readonly Check[]> {
  // Another check reports a node that does not answer.
  const { items = [] } = (await call(node, 'GET /v1/projects/exposed').catch(() => undefined)) ?? {}
  if (items.length === 0) return []
  const named = items.slice(0, EXPOSED_SHOWN_MAX).map(({ id, why }) => `${id} (${why})`)
  const more = items.length > named.length ? ` and ${items.length - named.length} more` : ''
  const detail = `the swarm has ${counted(items.length, 'captured fix', 'captured fixes')} of yours that would not be shared today: ${named.join(', ')}${more}`
  return [
    warning(
      'captured fixes',
      detail,
      'erase them from the other nodes, and keep private copies: mcp-swarm project withdraw',
    ),
  ]
}

/* Checks about the user's agents and the project in this folder. The node works without them, so they only warn. */

const SSH_MS_MAX = 2_000

/** Returns why a saved command does not start this installation, as after a change of the Node.js version with nvm. */
function programFault(command: string): string | undefined {
  if (!isAbsolute(command)) return which(command) === undefined ? 'does not exist' : undefined
  if (!existsSync(command)) return 'does not exist'
  const own = launcherHere()
  // Any other command is the user's own choice, such as a wrapper.
  const isLauncher = existsSync(join(command, '../../dist/main.js'))
  return own && isLauncher && realpathSync(command) !== realpathSync(own) ? 'is another installation' : undefined
}

/** Warns if the node's service does not start this installation. */
function serviceChecks(node: LocalNode): readonly Check[] {
  const unit = serviceOf(node)
  const program = unit && programOf(unit)
  const wrong = program && programFault(program)
  if (!wrong) return []
  return [warning('service', `${unit.name} starts ${program}, which ${wrong}`, installAgain(unit))]
}

/** Returns a line for each connected agent or its faults, and one for those that are only installed. */
function agentChecks(node: LocalNode, flags: Common): readonly Check[] {
  const state = stateOf(flags)
  const place = placeHere()
  const available = {
    // The hooks reach the node of a project through the user's own.
    sockets: [
      node,
      ...knownNodes(state).filter(({ holder }) => holder),
      ...(isProjectNode(state.root) ? knownNodes(stateOf({})) : []),
    ].map(({ paths }) => paths.socket),
    faultOf: programFault,
  }
  let connections: Connections
  try {
    connections = new Connections(state.root)
  } catch (error) {
    const { message, next } = asSwarmError(error)
    return [warning('agents', message, next)]
  }
  const checks: Check[] = []
  const others: string[] = []
  for (const client of CLIENTS.filter(({ programs }) => programs.length > 0)) {
    const { id, title } = client
    const { faults, hasHooks, hasServer } = inspect(client, place, connections.filesOf(client), available)
    for (const { isUserScope, next, why } of faults) {
      const again = isUserScope
        ? `mcp-swarm connect ${id}`
        : `in that project: mcp-swarm connect ${id} --scope project`
      checks.push(warning(title, why, next ?? again))
    }
    if (faults.length > 0) continue
    if (hasHooks && client.skipsHooks?.(place, connections.filesOf(client)))
      checks.push(
        warning(title, 'connected, but its hooks are not trusted', `start \`${id}\`, and confirm when it asks`),
      )
    else if (hasServer) checks.push(ok(title, `connected, ${hasHooks ? 'with' : 'without'} hooks`))
    else if (isInstalled(client, place)) others.push(title)
  }
  if (others.length === 0) return checks
  const detail = `not connected: ${others.join(', ')}`
  return [
    ...checks,
    checks.length === 0 ? warning('agents', detail, 'mcp-swarm connect --all') : ok('agents', detail),
  ]
}

/**
 * Warns if colleagues' clones are likely to count as another project. The text omits the project's name, because
 * `bugreport` includes it.
 */
export async function projectChecks(folder?: string): Promise<readonly Check[]> {
  const clone = await cloneHere(folder)
  if (clone === undefined) return []
  const { chosen, project, remotes } = clone
  const choose = (value: string): string => `git config ${PROJECT_SETTING} ${value}`
  if (chosen !== '')
    return project === undefined
      ? [warning('project', `${PROJECT_SETTING} is neither a remote nor the URL of one`, choose('URL'))]
      : []
  if (project === undefined) {
    const { stderr } = spawnSync('git', ['rev-parse'], { cwd: folder, encoding: 'utf8' })
    const why =
      'Git refuses this clone because it belongs to another user, so the items of its project are not offered'
    const next = 'if you trust it, run in its top folder: git config --global --add safe.directory "$PWD"'
    return stderr?.includes('safe.directory') ? [warning('project', why, next)] : []
  }
  const apart = 'so the clones of colleagues count as another project'
  const upstream = projectName(remotes.get('upstream') ?? '')
  if (upstream !== undefined && upstream !== project)
    return [
      warning('project', `this clone is a fork, ${apart}`, `${choose('upstream')} (or origin, to keep them apart)`),
    ]
  const [host = ''] = project.split('/')
  return isSshAlias(host)
    ? [warning('project', `the host of the remote is an SSH alias, ${apart}`, choose('URL-WITH-THE-REAL-HOST'))]
    : []
}

/** Says why capture is off in this folder. Only a file that is not valid is a warning. */
async function captureChecks(): Promise<readonly Check[]> {
  const { whyOff } = await import('../../node/index.ts')
  const off = await whyOff(process.cwd())
  const next = 'no fix is saved here until that file is valid or removed, even if it is a test fixture in a subfolder'
  if (!off) return which('git') ? [] : [ok('capture', 'off, because Git is not installed')]
  return [
    off.isFault ? warning('capture', off.why, off.why.includes('.mcp-swarm.yaml') && next) : ok('capture', off.why),
  ]
}

/** True for `work` and `github.com-work` if SSH connects to another host; false for a domain with another address. */
function isSshAlias(host: string): boolean {
  const { stdout } = spawnSync('ssh', ['-G', '--', host], { encoding: 'utf8', timeout: SSH_MS_MAX })
  const real = /^hostname (.+)$/m.exec(stdout ?? '')?.[1] ?? host
  return real !== host && (!host.includes('.') || host.includes(real))
}
