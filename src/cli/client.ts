import { once } from 'node:events'
import { accessSync, constants, existsSync } from 'node:fs'
import type { Agent, IncomingMessage } from 'node:http'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { setImmediate, setTimeout as sleep } from 'node:timers/promises'
import type { ReplyOf, RouteName } from '../api/operations/index.ts'
import type { ProblemDocument } from '../api/schemas/index.ts'
import {
  codeOf,
  type ErrorCode,
  errorTable,
  type Fields,
  firstChars,
  narrowingHeaders,
  NODE_NAME,
  NODE_NAME_RULE,
  shellIn,
  SwarmError,
} from '../common/index.ts'
import {
  caller,
  findOtherMachine,
  hasHiddenHolder,
  type Holder,
  isOfOtherContainer,
  listNames,
  nodeFlags,
  type NodePaths,
  nodePaths,
  PROJECT_NODES,
  readHolder,
  readText,
  runsInOtherContainer,
  stateDirFlag,
  type StatePaths,
  statePaths,
} from '../common/files/index.ts'
import type { ItemView } from '../knowledge/items/index.ts'
import type { ItemPage } from '../knowledge/requests/index.ts'
import {
  currentFolder,
  findProject,
  findProjectNode,
  readProjectSettings,
  removeOwnSecrets,
} from '../repository/index.ts'
import { importAlone } from './frequent.ts'
import { plain, say, UNSET_VARIABLE, wrongUsage } from './print.ts'
import { describeOnMac, isMac, systemFolder, type Unit, unitAt, unitCommand, unitFor } from './units.ts'

/** Flags of every command. */
export interface Common {
  readonly stateDir?: string
  readonly name?: string
  readonly json?: boolean
  readonly verbose?: boolean
}

/** Returns the host name as a node name: lower case, without the domain. */
export function hostName(): string {
  const name = (hostname().split('.')[0] ?? '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9_-]/g, '-')
    .replace(/^[^a-z0-9]+/, '')
  return name.slice(0, 63) || 'node'
}

/** Time limit for reading the id of a Mac. Milliseconds. */
const IOREG_MS_MAX = 2_000
let macId: string | undefined

/** Returns an id that stays when this machine is renamed, and that a clone of a machine image gets anew; empty if there is none. */
export function readMachineId(): string {
  if (process.platform !== 'darwin') return readText('/etc/machine-id').trim()
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  const list = (): unknown =>
    spawnSync('/usr/sbin/ioreg', ['-rd1', '-c', 'IOPlatformExpertDevice'], { timeout: IOREG_MS_MAX }).stdout
  return (macId ??= /"IOPlatformUUID" = "([\w-]+)"/.exec(String(list()))?.[1] ?? '')
}

/**
 * Returns the name of the node that `start` runs without a name: the host's name, unless no node has it and this machine
 * ran one under an earlier name. Clones and containers may share an id, so a node that runs in one of them does not count.
 */
export function findDefaultName(state: StatePaths, ownId = readMachineId): string {
  const host = hostName()
  if (existsSync(nodePaths(state, host).identity)) return host
  const isOwn = (name: string): boolean => {
    const { lock, machine } = nodePaths(state, name)
    const id = readText(machine)
    return id !== '' && id === ownId() && findOtherMachine(lock) === undefined && !hasHiddenHolder(lock)
  }
  return listNames(state.nodes).find(isOwn) ?? host
}

const isDefault = ({ name, paths }: LocalNode): boolean =>
  name === findDefaultName(stateOf({ stateDir: dirname(dirname(paths.dir)) }))

export interface LocalNode {
  readonly name: string
  readonly paths: NodePaths
  readonly holder: Holder | undefined
  /** Set if the node does not run, and this process answers in its place. `hasTeam`: the node in SWARM_URL has helped. */
  absent?: { readonly error: SwarmError; readonly state: StatePaths; hasTeam?: boolean | undefined }
  /** Set by `answeringNode`: the node becomes `absent` when a sandbox denies its socket. */
  readonly ifDenied?: StatePaths
}

export const stateOf = ({ stateDir }: Common): StatePaths => statePaths(caller().env, stateDir)

/** Returns every node with a folder here, running or not. */
export const listKnownNodes = (state: StatePaths): readonly LocalNode[] =>
  listNames(state.nodes)
    .filter((name) => !name.startsWith('.'))
    .toSorted()
    .map((name) => find(state, name))

function find(state: StatePaths, name: string): LocalNode {
  const paths = nodePaths(state, name)
  return { name, paths, holder: readHolder(paths.lock) }
}

/** Returns whether another machine with the same state directory runs the node. */
export const runsElsewhere = ({ paths }: LocalNode): boolean => findOtherMachine(paths.lock) !== undefined

/** Throws SWARM_USAGE for a name that no node can have. */
export function validName(name: string): string {
  if (NODE_NAME.test(name)) return name
  throw wrongUsage(
    `"${name}" is not a valid name: ${NODE_NAME_RULE}`,
    'Use the name that you gave to `mcp-swarm start --name`.',
  )
}

/** Returns the flags that select the node which a project file names for a folder; none without such a file. */
export const projectFlags = (common: Common, folder = currentFolder()): Common | undefined =>
  folder === undefined ? undefined : findProjectNode(folder, stateOf(common).root)

/** Returns the flags that a typed command lacks to reach the node of its folder, or such a node that it names elsewhere. */
export function findImplicitFlags(common: Common): Common | undefined {
  const { name, stateDir } = common
  if (name === undefined) return { ...projectFlags(common), ...(stateDir !== undefined && { stateDir }) }
  const state = stateOf(common)
  const own = join(state.root, PROJECT_NODES, validName(name))
  const isOwn =
    existsSync(own) || (stateDir === undefined && readProjectSettings([currentFolder() ?? '/']).name === name)
  return isOwn && !existsSync(nodePaths(state, name).identity) ? { stateDir: own } : undefined
}

/** Returns the node that a command refers to: the named one, the default one, or the only one. */
export function pickNode(common: Common): LocalNode {
  const state = stateOf(common)
  if (common.name !== undefined) return find(state, validName(common.name))
  const fromEnvironment = caller().env['MCP_SWARM_NAME']
  const named = find(state, fromEnvironment || findDefaultName(state))
  if (fromEnvironment || named.holder) return named
  const known = listKnownNodes(state)
  const running = known.filter(({ holder }) => holder)
  if (running.length > 1)
    throw wrongUsage(
      `several nodes run on this machine: ${running.map(({ name }) => name).join(', ')}`,
      'Choose one with --name.',
    )
  // A folder without a key holds only the log of a start.
  const [only, another] = known.filter(({ paths }) => existsSync(paths.identity))
  return running[0] ?? (only && !another && !runsElsewhere(only) ? only : named)
}

/** Returns the flags that make `start` run this node instead of creating another one. */
export const nameFlag = (node: LocalNode): readonly string[] => (isDefault(node) ? [] : ['--name', node.name])

/** Returns the flags that a printed command needs to act on this node, after a space; nothing for the default node. */
export const flagsFor = (node: LocalNode): string => ['', ...nameFlag(node)].join(' ') + stateDirFlag(node.paths)

/** Returns `--name` as it was given, for another command. */
export const nameArgs = ({ name }: Common): readonly string[] => (name === undefined ? [] : ['--name', name])

/** The next step when a command needs a file that a node has not created yet. */
export const START_OR_NAME = 'Start it with `mcp-swarm start`, or name another with --name.'

/** Returns the unit that `service install` wrote for a node. */
export const serviceOf = (node: LocalNode): Unit | undefined =>
  unitFor(node.paths, isDefault(node) ? [node.name, undefined] : [node.name])

/** Returns the command that starts a node: a service has flags of its own, and maybe another user. */
export function startCommand(node: LocalNode): string {
  const service = serviceOf(node)
  return service ? unitCommand(service, 'systemctl', 'start') : `mcp-swarm start${flagsFor(node)}`
}

/** Returns the command that enables a module. It repeats the enabled ones, because `--with` replaces the list. */
export async function enableCommand(node: LocalNode, module: string): Promise<string> {
  const { settings } = await call(node, 'GET /v1/config')
  const enabled = settings.find(({ key }) => key === 'with')?.value
  const modules = new Set([...(Array.isArray(enabled) ? enabled : []), module])
  return `mcp-swarm restart --with ${[...modules].join(',')} ${nodeFlags(node)}`
}

const OUTSIDE = 'Run the command outside of it. Agents use the tools of the MCP server instead.'

/** Returns the error for a node whose process a sandbox or container hides. */
export const hiddenError = ({ name }: LocalNode): SwarmError =>
  new SwarmError('SWARM_NO_NODE', `"${name}" was started outside this sandbox or container`, OUTSIDE)

/**
 * Returns whether the node runs in another pid namespace. Its socket decides if it is visible here, because the lock
 * of a killed node stays fresh for a minute, and that of a suspended node grows old.
 */
export const runsHidden = async ({ paths }: LocalNode): Promise<boolean> =>
  existsSync(paths.socket) ? runsInOtherContainer(paths) : hasHiddenHolder(paths.lock)

/** Returns the nodes of the state directory that run in another pid namespace. */
export async function hiddenNodes(state: StatePaths): Promise<readonly LocalNode[]> {
  const nodes = listKnownNodes(state)
  const isHidden = await Promise.all(nodes.map(runsHidden))
  return nodes.filter((_, at) => isHidden[at])
}

/**
 * Like `findRunningNode`, but also returns a hidden node, whose socket the sandbox may allow. Use it only in commands
 * that an MCP tool also offers: with others, such as `backup`, the node would write files outside the sandbox.
 * If none runs, the result is `absent`: `call` answers errors and goals from the checkout, and refuses the rest.
 */
export async function answeringNode(common: Common): Promise<LocalNode> {
  const [node, state] = [pickNode(common), stateOf(common)]
  if (hasHiddenHolder(node.paths.lock) && !runsElsewhere(node)) return { ...node, ifDenied: state }
  try {
    return { ...(await findRunningNode(common)), ifDenied: state }
  } catch (error) {
    if (!(error instanceof SwarmError) || error.code !== 'SWARM_NO_NODE') throw error
    return { ...node, absent: { error, state } }
  }
}

/** Says in one line that an answer was made without a node. */
export function sayIfAlone({ absent }: LocalNode): void {
  if (absent && !absent.hasTeam)
    say(
      `mcp-swarm: your team's live knowledge is missing: ${plain(absent.error.why)}. ${plain(absent.error.next ?? '')}`,
    )
}

/** Like `pickNode`, for commands that need a running node. Throws SWARM_NO_NODE. */
export async function findRunningNode(common: Common): Promise<LocalNode & { readonly holder: Holder }> {
  const node = pickNode(common)
  if (node.holder) return { ...node, holder: node.holder }
  const host = findOtherMachine(node.paths.lock)
  if (host !== undefined)
    throw new SwarmError(
      'SWARM_NO_NODE',
      `"${node.name}" runs on the machine ${host}`,
      'Run the command there, or give this machine its own --state-dir.',
    )
  if (await runsHidden(node)) throw hiddenError(node)
  const state = stateOf(common)
  const { root } = state
  // A node with an unreadable folder is not picked without its name.
  const isNamed = Boolean(common.name ?? caller().env['MCP_SWARM_NAME'])
  const candidates = isNamed || existsSync(node.paths.dir) ? [node] : listKnownNodes(state)
  for (const folder of [root, state.nodes, ...candidates.map(({ paths }) => paths.dir)]) refuseUnreadable(folder)
  const system = unitAt('system', common.name)
  const service = serviceOf(node)
  const orSystem =
    !service && existsSync(system.file)
      ? ` For the system service, use sudo and --state-dir ${systemFolder(system)}`
      : ''
  const mayBeSuspended = isOfOtherContainer(node.paths.lock) && !existsSync(node.paths.socket)
  const orSuspended = mayBeSuspended ? ', or is suspended outside this sandbox or container' : ''
  throw new SwarmError(
    'SWARM_NO_NODE',
    `"${node.name}" is not running in ${root}${orSuspended}`,
    `Start it with \`${startCommand(node)}\`${service ? '' : ', or with --detach in the background'}.${orSystem}`,
  )
}

/** Throws SWARM_NO_NODE if a folder exists but cannot be entered: a node may run in it. */
export function refuseUnreadable(folder: string): void {
  try {
    // With the slash, a file in the folder's place gives another error.
    accessSync(`${folder}/`, constants.X_OK)
  } catch (error) {
    const code = codeOf(error)
    if (code === 'EACCES')
      throw new SwarmError(
        'SWARM_NO_NODE',
        `you have no access to ${folder}`,
        'Run the command as its owner, or with sudo.',
      )
    if (['EIO', 'ENOTCONN', 'ESTALE'].includes(code))
      throw new SwarmError(
        'SWARM_NO_NODE',
        `${folder} cannot be read (${code})`,
        'Check its disk, or mount it again.',
      )
  }
}

/**
 * Returns the project of this folder. Throws SWARM_USAGE without one; `instead` is the alternative that it suggests.
 */
export async function requireProject(instead = 'omit --project'): Promise<string> {
  const project = await findProject()
  if (project !== undefined) return project
  throw wrongUsage(
    'this folder does not belong to a project with a git remote',
    `Change to the folder of a clone, or ${instead}.`,
  )
}

/** Replies that contain items. The engine declares their types, because the fields depend on the kind. */
interface EngineReplies {
  readonly 'GET /v1/items': ItemPage & { readonly schema: number }
  readonly 'GET /v1/items/:id': ItemView & { readonly copies: number; readonly values?: Fields }
  readonly 'GET /v1/review': Omit<ItemPage, 'next'> & { readonly more: boolean }
}

export type Reply<Route extends string> = Route extends keyof EngineReplies ? EngineReplies[Route] : ReplyOf<Route>

/** Missing and false values are left out. */
export type Query = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>

export interface CallOptions {
  /** For `:name` in the route. */
  readonly params?: Readonly<Record<string, string>>
  readonly query?: Query
  readonly body?: unknown
  /** Streamed instead of a body. */
  readonly lines?: Readable
  readonly headers?: Readonly<Record<string, string>>
  /** Version for `If-Match`. */
  readonly expected?: string | undefined
  readonly timeoutMs?: number
  /** The folder that the request is about; by default the current one. */
  readonly folder?: string | undefined
}

/** Long enough for the largest input on a busy machine. Milliseconds. */
const TIMEOUT_MS = 30_000
/** Longest wait for a node that is starting, for example after it was admitted to a swarm. Milliseconds. */
const STARTING_MS_MAX = 5_000
const STARTING_EVERY_MS = 50

/** A refusal. A proxy in front of a node may send other JSON, so no field is certain. */
export type ProblemReply = Partial<ProblemDocument> & {
  /** Questions similar to an unknown one. */
  readonly similar?: readonly { readonly question_id: string; readonly question: string }[]
}

/** Not a single line of a file could be imported; contains the reason for each line. */
export class NoLineTaken extends SwarmError {
  readonly errors: readonly LineError[]
  constructor({ code, next, why }: SwarmError, errors: readonly LineError[]) {
    super(code, why, next)
    this.errors = errors
  }
}
export interface LineError {
  readonly line: number
  readonly detail: string
}

const SIMILAR_CHARS = 80

/**
 * Calls a route of a node over its Unix socket: `call(flags, 'GET /v1/nodes')`. Throws the node's own error, or
 * SWARM_NO_NODE when it cannot be reached.
 */
export async function call<Route extends RouteName>(
  where: Common | LocalNode,
  route: Route,
  asked: CallOptions = {},
): Promise<Reply<Route>> {
  const node = 'paths' in where ? where : await findRunningNode(where)
  if (node.absent && (route === 'POST /v1/ask' || route === 'POST /v1/resolve' || route === 'POST /v1/guide')) {
    const { answerAlone } = await importAlone()
    const body = JSON.parse(JSON.stringify(removeOwnSecrets(asked.body).value))
    const { hasTeam, problem, reply } = await answerAlone(
      route,
      body,
      { stateDir: node.absent.state.root },
      asked.folder,
    )
    node.absent.hasTeam = hasTeam
    if (problem) throw fromProblem(problem)
    if (reply) return reply as Reply<Route>
  }
  const wasAbsent = node.absent !== undefined
  const response = await send(node, route, asked).catch((error: unknown) => {
    if (wasAbsent || !node.ifDenied || !(error instanceof SwarmError) || error.next !== OUTSIDE) throw error
    node.absent = { error, state: node.ifDenied }
  })
  if (!response) return call(node, route, asked)
  const text = await textOf(response).catch((error: unknown) => {
    throw unreachable(error, node)
  })
  return JSON.parse(text) as Reply<Route>
}

/** Returns a streamed answer. Throws like `call`. */
export async function send(node: LocalNode, route: string, asked: CallOptions): Promise<IncomingMessage> {
  if (node.absent) throw node.absent.error
  const until = Date.now() + STARTING_MS_MAX
  for (;;)
    try {
      return await sendOnce(node, route, asked)
    } catch (error) {
      const holder = readHolder(node.paths.lock)
      // A stream of lines cannot be sent again.
      if (!isNotListening(error) || !holder || holder.command || asked.lines || Date.now() >= until)
        throw unreachable(error, node)
      await sleep(STARTING_EVERY_MS)
    }
}

/** Routes whose body may have a command or its output. An edit is sent as it is, so that a user can put a value back. */
const WITH_OUTPUT =
  /^POST \/(?:v1\/(?:ask|compare|explain|guide|hooks|items|outcomes|resolve|runs|runs\/start)|store_response)$/

async function sendOnce(node: LocalNode, route: string, asked: CallOptions): Promise<IncomingMessage> {
  const { expected, headers, lines, timeoutMs = TIMEOUT_MS } = asked
  const body = WITH_OUTPUT.test(route) ? removeOwnSecrets(asked.body).value : asked.body
  const [method = '', pattern = ''] = route.split(' ')
  // The node closes a silent connection, and the program before the pipe may be asking for a password.
  if (lines) await once(lines, 'readable')
  const response = await httpCall({
    socketPath: node.paths.socket,
    method,
    path: pathOf(pattern, asked),
    silenceMsMax: timeoutMs,
    hangs: () => isSuspended(node),
    body: lines ?? JSON.stringify(body),
    headers: {
      ...placeHeaders(asked.folder),
      ...headers,
      ...(body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(expected === undefined ? {} : { 'if-match': `"${expected}"` }),
    },
  })
  if ((response.statusCode ?? 500) < 400) return response
  const problem = JSON.parse(await textOf(response)) as ProblemReply
  // With a parameter, the path may be unknown because of the user's input.
  if (asked.params || !NO_ROUTE.test(problem.detail ?? '')) throw fromProblem(problem)
  throw new SwarmError(
    'SWARM_NOT_FOUND',
    `"${node.name}" runs another release, which lacks this command`,
    `Let it run the installed one: mcp-swarm restart ${nodeFlags(node)}`,
  )
}

/** The refusal of an unknown path. */
const NO_ROUTE = /^there is no address \/\S+$/

/** Tells the node of this machine the folder of a request, and the variables that narrow what it may share. */
export const placeHeaders = (folder = currentFolder()): Readonly<Record<string, string>> => ({
  ...(folder !== undefined && { 'mcp-swarm-folder': encodeURIComponent(folder) }),
  ...narrowingHeaders(caller().env),
})

function pathOf(pattern: string, { params = {}, query = {} }: CallOptions): string {
  const given = new URLSearchParams()
  for (const [name, value] of Object.entries(query))
    for (const one of [value].flat())
      if (one !== undefined && one !== false) given.append(name, one === true ? '1' : String(one))
  // The path would be that of the whole list.
  if (Object.values(params).includes('')) throw wrongUsage('an id or a name is empty', UNSET_VARIABLE)
  const path = pattern.replaceAll(/:(\w+)/g, (_, name: string) => encodeURIComponent(params[name] ?? ''))
  return given.size === 0 ? path : `${path}?${given.toString()}`
}

/** Converts a node's problem document to an error. */
export function fromProblem({ code, detail, errors = [], next, similar = [] }: ProblemReply): SwarmError {
  const known = code !== undefined && code in errorTable ? (code as ErrorCode) : 'SWARM_INTERNAL'
  const suggestions = similar.map(({ question, question_id: id }) => `${id} (${firstChars(question, SIMILAR_CHARS)})`)
  const error = new SwarmError(
    known,
    detail ?? 'the node gave no reason',
    suggestions.length > 0 ? `Similar ones: ${suggestions.join(', ')}.` : next,
  )
  const lines = errors.flatMap(({ detail: why, line }) => (line === undefined ? [] : [{ line, detail: why }]))
  return lines.length > 0 ? new NoLineTaken(error, lines) : error
}

/** Returns whether no process listens on the socket. */
const isNotListening = (error: unknown): boolean => ['ENOENT', 'ECONNREFUSED'].includes(codeOf(error))

/** Returns how much the node's process has run, if Ctrl-Z or SIGSTOP has stopped it. */
function readStoppedAfter({ paths }: LocalNode): string | undefined {
  const holder = readHolder(paths.lock)
  if (holder && isMac()) return /^T\S*\s+(.+)/.exec(describeOnMac(holder.pid, 'state=,time='))?.[1]
  return holder && /^State:\tT.*^voluntary_ctxt_switches:\t(\d+)/ms.exec(readText(`/proc/${holder.pid}/status`))?.[1]
}

/** Returns whether the node stays stopped. A limiter such as cpulimit stops and continues it many times a second. */
export async function isSuspended(node: LocalNode): Promise<boolean> {
  const runs = readStoppedAfter(node)
  return (
    runs !== undefined && sleep(HANGS_EVERY_MS, undefined, { ref: false }).then(() => readStoppedAfter(node) === runs)
  )
}

/** Explains a failed connection to a node. */
export function unreachable(error: unknown, node: LocalNode): unknown {
  const { name, paths } = node
  const code = codeOf(error)
  if (['ENOENT', 'EPERM'].includes(code) && hasHiddenHolder(paths.lock)) return hiddenError(node)
  const holder = readHolder(paths.lock)
  if (isNotListening(error) && holder?.command)
    return new SwarmError(
      'SWARM_NO_NODE',
      `"${name}" is not running, and \`mcp-swarm ${holder.command}\` uses its files`,
      'Wait until it has finished.',
    )
  if (isNotListening(error))
    return new SwarmError(
      'SWARM_NO_NODE',
      `nothing answers at ${paths.socket}`,
      holder
        ? `Its process runs: try again in a moment, or see \`mcp-swarm logs ${nodeFlags(node)}\`. If the socket was deleted: mcp-swarm restart ${nodeFlags(node)}`
        : `Start it with \`${startCommand(node)}\`.`,
    )
  if (code === 'EACCES')
    return new SwarmError(
      'SWARM_FORBIDDEN',
      `${paths.socket} belongs to another user`,
      'Use your own node, or the TCP port with a key.',
    )
  if (code === 'EPERM')
    return new SwarmError('SWARM_FORBIDDEN', `this sandbox forbids connections to ${paths.socket}`, OUTSIDE)
  // EAGAIN: the queue of connections that the node has not accepted is full.
  if (code === 'ETIMEDOUT' || code === 'EAGAIN')
    return readStoppedAfter(node)
      ? new SwarmError(
          'SWARM_TIMEOUT',
          `node "${name}" is suspended, for example by Ctrl-Z`,
          `Resume it with \`kill -CONT ${holder?.pid}\`.`,
        )
      : new SwarmError(
          'SWARM_TIMEOUT',
          `node "${name}" is busy or hangs`,
          `Try again in a minute. If it still does not answer, see \`mcp-swarm logs ${nodeFlags(node)}\`, then run \`mcp-swarm restart ${nodeFlags(node)}\`.`,
        )
  if (code === 'ECONNRESET' || code === 'EPIPE')
    return new SwarmError('SWARM_NO_NODE', `node "${name}" closed the connection during the call`, 'Try again.')
  return error
}

// Loaded at first use, since it takes as long as the rest of a short command.
const http = (): typeof import('node:http') => process.getBuiltinModule('node:http')

interface HttpCall {
  /** Socket of a node on this machine, or the URL of another. */
  readonly socketPath: string | URL
  readonly method: string
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  /** A stream is sent as it arrives. */
  readonly body?: string | Readable | undefined
  /** Time-out without any data, milliseconds. */
  readonly silenceMsMax: number
  /** Called repeatedly while the answer is incomplete; true ends the wait like the time-out. */
  readonly hangs?: (() => Promise<boolean>) | undefined
  readonly agent?: Agent
  readonly signal?: AbortSignal | undefined
}

/** Pause between two calls of `hangs`. Milliseconds. */
const HANGS_EVERY_MS = 1_000

/**
 * Sends one request with Node.js's own client: faster libraries cost 24 MiB and 40 ms at the start, more than a short
 * command takes. Rejects with the socket's error, or ETIMEDOUT.
 */
export function httpCall(asked: HttpCall): Promise<IncomingMessage> {
  const { agent, body, hangs, headers = {}, method, path, signal, silenceMsMax, socketPath } = asked
  const { promise, reject, resolve } = Promise.withResolvers<IncomingMessage>()
  const length = typeof body !== 'string' ? {} : { 'content-length': String(Buffer.byteLength(body)) }
  // With `close`, a node that refuses a large body would close while it is being sent, and the refusal would be lost.
  const connection = agent ? {} : { connection: 'keep-alive' }
  const isRemote = socketPath instanceof URL
  const target = isRemote
    ? // An IPv6 address has brackets only in a URL.
      { protocol: socketPath.protocol, hostname: socketPath.hostname.replace(/^\[|\]$/g, ''), port: socketPath.port }
    : // Without a server name Node.js tests whether the host is an IPv6 address, which takes 4 ms the first time.
      { socketPath, servername: '' }
  const { request } = isRemote && socketPath.protocol === 'https:' ? process.getBuiltinModule('node:https') : http()
  let answer: IncomingMessage | undefined
  const call = request(
    {
      ...target,
      method,
      path,
      headers: { host: isRemote ? socketPath.host : 'localhost', ...connection, ...headers, ...length },
      // Only the global agent uses a proxy, and limits the time to connect (5 s).
      agent: agent ?? (isRemote ? undefined : false),
      signal,
    },
    (response) => {
      const { socket } = response
      if (!agent) response.once('end', () => socket.destroy())
      resolve((answer = response))
    },
  )
  // Destroying the request would make an answer that has begun fail with ECONNRESET.
  const giveUp = (): unknown =>
    (answer ?? call).destroy(Object.assign(new Error('no answer in time'), { code: 'ETIMEDOUT' }))
  call.setTimeout(silenceMsMax).once('socket', (socket) => {
    const traffic = (): number => socket.bytesRead + socket.bytesWritten
    const onSilence = async (): Promise<void> => {
      const before = traffic()
      // After Ctrl-Z the timer fires before the waiting answer is read.
      await setImmediate()
      // Unread data means that the reader is slow, for example a pager.
      if (answer?.readableLength) socket.setTimeout(silenceMsMax)
      else if (traffic() === before) giveUp()
    }
    socket.on('timeout', onSilence)
    call.once('close', () => socket.off('timeout', onSilence))
  })
  const isOpen = (): boolean => !call.destroyed && !answer?.complete
  const watch = setTimeout(async () => {
    if (hangs && isOpen()) void ((await hangs()) && isOpen() ? giveUp() : watch.refresh())
  }, HANGS_EVERY_MS).unref()
  call.once('error', (error: NodeJS.ErrnoException) => {
    // The node closes idle connections. On a Unix socket, a failed read or write means that it has not read the request.
    const isUnread = call.reusedSocket && !isRemote && !answer && error.syscall !== undefined
    if (isUnread && !(body instanceof Readable)) resolve(httpCall(asked))
    else reject(error)
  })
  if (body instanceof Readable) body.once('error', (error) => call.destroy(error)).pipe(call)
  else call.end(body)
  return promise
}

/** Connections to one socket that are reused between calls. */
export const keepAlive = (): Agent => new (http().Agent)({ keepAlive: true, maxSockets: 32 })

export async function textOf(response: IncomingMessage): Promise<string> {
  return Buffer.concat(await Array.fromAsync<Buffer>(response)).toString('utf8')
}

/** Longer headers would be refused by released nodes, whose limit is 16 KiB for all of them. */
const HEADER_CHARS_MAX = 10_000

/**
 * Returns the header with the PATH and the names of all variables, by which the node compares environments. No other
 * values are sent.
 */
export function environmentHeader(): Readonly<Record<string, string>> {
  const text = Buffer.from(JSON.stringify(shellIn(caller().env))).toString('base64url')
  return text.length > HEADER_CHARS_MAX ? {} : { 'mcp-swarm-environment': text }
}

/** Returns the header that names a project. Characters that a header cannot contain are percent-encoded. */
export function projectHeader(project: string | undefined): Readonly<Record<string, string>> {
  const encoded = (text: string): string => Buffer.from(text).toString('hex').replaceAll(/../g, '%$&')
  return project === undefined ? {} : { 'mcp-swarm-project': project.replaceAll(/[^\w.~%:/@+-]+/g, encoded) }
}
