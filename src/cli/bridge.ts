import { existsSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { homedir } from 'node:os'
import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { codeOf, fields, messageOf, narrowingHeaders, readJson, SwarmError } from '../common/index.ts'
import {
  isOfOtherContainer,
  listStateDirsElsewhere,
  makeDirectory,
  nodeFlags,
  readHolder,
  readText,
  statePaths,
} from '../common/files/index.ts'
import { findProject, removeOwnSecrets } from '../repository/index.ts'
import { spawnDetached, startService, waitUntilReady } from './background.ts'
import {
  call,
  type Common,
  environmentHeader,
  httpCall,
  isSuspended,
  keepAlive,
  listKnownNodes,
  type LocalNode,
  nameFlag,
  pickNode,
  placeHeaders,
  type ProblemReply,
  projectFlags,
  projectHeader,
  serviceOf,
  stateOf,
  textOf,
  unreachable,
} from './client.ts'
import { printError } from './print.ts'
import type { RemoteNode } from './remote.ts'
import { linesOf, parsed, printFailure, printMessage, type RpcMessage } from './rpc-lines.ts'
import type { SavedSettings } from './verbs/config.ts'

/*
 * The part of `mcp-swarm mcp` that needs a node: posts each message to the node's /mcp over its Unix socket or to SWARM_URL, and
 * prints the answers, one message per line. It keeps no state and loads no SDK, so that ten agents need ten small
 * processes and one node. Logs to standard error.
 */

/** Timeout of a tool call; agents give up long before. Milliseconds. */
const CALL_MS_MAX = 120_000
/** Time-out of `/livez`, after which a node counts as hung. Milliseconds. */
const PROBE_MS_MAX = 8_000
/** Delay before resubscribing after a subscription ended, usually because the node stopped. Milliseconds. */
const LISTEN_AGAIN_MS = 5_000
/** Time for a running node to report its modules. Milliseconds. */
const LIST_MS_MAX = 2_000
/** Repetitions of a message that an overloaded node refused; it asks for a pause of 2 s before each. */
const RETRIES_MAX = 3
/** Messages after which the client may have other roots. */
const ROOTS_CHANGE: ReadonlySet<unknown> = new Set(['notifications/initialized', 'notifications/roots/list_changed'])

/** A forwarded request without an answer yet. */
interface Call {
  readonly cancel: AbortController
  /** Subscriptions last until they are cancelled. */
  readonly isSubscription: boolean
  readonly done: Promise<void>
}

/** The client's name and capabilities, as far as it has sent them. */
export interface BridgeClient {
  info: unknown
  hasRoots: boolean
}

export class Bridge {
  readonly #client: BridgeClient
  readonly #folder = new OpenFolder()
  readonly #given: Common
  #flags: Common
  /** The node that the project file of the agent's folder names. */
  #projectName: string | undefined
  #node: Promise<LocalNode>
  /** Set once `#node` has resolved, if messages go to another machine instead. */
  #remote: RemoteNode | undefined
  #isRecovering = false
  readonly #agent = keepAlive()
  /** Resolves when no node runs and one is being started. */
  readonly #starting: Promise<void>
  readonly #open = new Map<string | number | symbol, Call>()
  readonly #ended = new AbortController()
  /** Each agent session has its own bridge. */
  readonly #session = crypto.randomUUID()
  #probe: Promise<boolean> | undefined
  #watching: Promise<void> | undefined
  #exit = 0

  constructor(flags: Common, client: BridgeClient) {
    this.#given = flags
    this.#flags = flags
    this.#client = client
    const starting = Promise.withResolvers<void>()
    this.#starting = starting.promise
    this.#node = this.#nodeHere(starting.resolve)
    // Printed at once for the log; each message is answered with the error too.
    this.#node.catch((error: unknown) => (this.#exit = printError(error, flags.verbose)))
  }

  /** Forwards a message. `fallback` is printed instead of the answer if the node takes too long. */
  take(line: string, message: RpcMessage, fallback?: string): void {
    const { id, method, params } = message
    if (this.#folder.take(message)) return
    if (this.#client.hasRoots && ROOTS_CHANGE.has(method)) this.#folder.ask()
    if (method === 'notifications/cancelled' && params?.requestId !== undefined)
      this.#open.get(params.requestId)?.cancel.abort()
    // Only clients of the older handshake send this; they cannot subscribe themselves.
    if (method === 'notifications/initialized') this.#watching ??= this.#watchTools(this.#ended.signal)
    if (method === 'tools/call') this.#recover()
    const cancel = new AbortController()
    const key = id ?? Symbol('notification')
    const done =
      fallback === undefined
        ? this.#forward(line, message, cancel.signal)
        : this.#forwardList(line, message, fallback)
    const isSubscription = method === 'subscriptions/listen'
    this.#open.set(key, { cancel, isSubscription, done: done.finally(() => this.#open.delete(key)) })
  }

  /** Waits for open answers. Returns the exit code. */
  async close(): Promise<number> {
    // The client disconnected: stops watching for changes, and finishes open requests.
    this.#ended.abort()
    await this.#watching
    for (const { cancel, isSubscription } of this.#open.values()) if (isSubscription) cancel.abort()
    await Promise.all([...this.#open.values()].map(({ done }) => done))
    await this.#node.catch(() => undefined)
    this.#agent.destroy()
    return this.#exit
  }

  /** Returns the node for the agent's folder. Its project file comes before the flags, which `connect` wrote for all folders. */
  async #nodeHere(onStart = (): void => {}): Promise<LocalNode> {
    const named = projectFlags(this.#given)
    this.#projectName = named?.name
    this.#flags = { ...this.#given, ...named }
    this.#remote = process.env['SWARM_URL'] ? (await import('./remote.ts')).findRemoteNode(this.#given) : undefined
    return this.#remote ? pickNode(this.#flags) : nodeFor(this.#flags, onStart)
  }

  /** Finds or starts the node again if it was killed or did not start. A node that the user stopped stays stopped. */
  #recover(): void {
    // Parallel calls share one attempt.
    if (this.#isRecovering) return
    this.#isRecovering = true
    this.#node = this.#node.then(
      (node) => {
        if (!wasKilled(node)) return node
        this.#flags = { name: node.name, stateDir: dirname(dirname(node.paths.dir)) }
        return nodeFor(this.#flags, () => {})
      },
      () => this.#nodeHere(),
    )
    // Each call reports the error itself, but may wait for something else first.
    void this.#node.catch(() => {}).then(() => (this.#isRecovering = false))
  }

  async #forward(line: string, message: RpcMessage, signal: AbortSignal): Promise<void> {
    const { id, method, params } = message
    const isGuide = method === 'tools/call' && params?.name === 'guide_feature'
    const node = this.#node
    try {
      const response = await this.#post(isGuide ? await this.#withStack(line) : line, message, signal)
      for await (const answer of messagesIn(response)) printMessage(await this.#withCheckout(answer, message))
    } catch (thrown) {
      // A client that cancelled expects no answer.
      if (signal.aborted) return
      const error = await node
        .then((found) => (this.#remote ? remoteFailure(thrown, this.#remote) : unreachable(thrown, found)))
        .catch(() => thrown)
      const { code, data, next } = error as { code?: unknown; data?: unknown; next?: string }
      const reason = [messageOf(error), next].filter(Boolean).join('. ')
      if (id === undefined) log(reason)
      else printFailure(id, typeof code === 'number' ? code : -32603, reason, data)
    }
  }

  /**
   * Prints the node's answer to a list request, since its modules decide what it offers. If the node is slow, prints
   * `fallback`, and later a change notification if the node's tools differ from it.
   */
  async #forwardList(line: string, message: RpcMessage, fallback: string): Promise<void> {
    const asked = this.#post(line, message)
      .then((response) => Array.fromAsync(messagesIn(response)))
      .catch(() => [])
    const inTime = await Promise.race([asked, this.#starting.then(() => []), sleep(LIST_MS_MAX, [])])
    if (inTime.length > 0) return inTime.forEach(printMessage)
    printMessage(fallback)
    if ((await asked).some((one) => pythonDependenciesIn(one) !== pythonDependenciesIn(fallback)))
      notifyToolsChanged()
  }

  /** Forwards changes of the tool list until `signal`. A node that restarted may have other tools. */
  async #watchTools(signal: AbortSignal): Promise<void> {
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      try {
        const response = await this.#post(JSON.stringify(LISTEN), LISTEN, signal)
        if (isStream(response)) {
          if (!isFirst) notifyToolsChanged()
          for await (const line of linesOf(response)) if (line.includes(`"${TOOLS_CHANGED}"`)) notifyToolsChanged()
        } else {
          response.destroy()
          // A retry would get the same refusal, unless the node is overloaded or stopping.
          if (response.statusCode !== 503) return
        }
      } catch {
        // The node or the client is gone.
      }
      await sleep(LISTEN_AGAIN_MS, undefined, { signal }).catch(() => {})
    }
  }

  #withStack(call: string): Promise<string> {
    // An upgrade during the session removes the modules that are not loaded yet.
    return Promise.all([import('../repository/stack/index.ts'), this.#folder.enter()])
      .then(([{ addStack }]) => addStack(call))
      .catch(() => call)
  }

  /** Adds what the node cannot read: the state of a guide's steps, and for one on another machine the whole checkout. */
  async #withCheckout(answer: string, { method, params }: RpcMessage): Promise<string> {
    const tool = method === 'tools/call' ? params?.name : undefined
    if (tool !== 'guide_feature' && !(tool === 'resolve_error' && this.#remote)) return answer
    const node = await this.#node
    const completing = this.#remote
      ? import('./bridge-checkout.ts').then(({ withCheckout }) =>
          withCheckout(answer, fields(params)['arguments'], this.#given),
        )
      : import('./guide-check.ts').then(({ withProject }) => withProject(answer, node))
    // The answer is still useful without that.
    return completing.catch(() => answer)
  }

  /** Posts a message, and again if the node is overloaded. It then refuses before it reads, so nothing is done twice. */
  async #post(body: string, message: RpcMessage, signal?: AbortSignal): Promise<IncomingMessage> {
    for (let retries = 0; ; retries++) {
      const response = await this.#postOnce(body, message, signal)
      const seconds = Number(response.headers['retry-after'])
      if (response.statusCode !== 503 || Number.isNaN(seconds) || retries === RETRIES_MAX) return response
      await textOf(response)
      await sleep(seconds * 1000, undefined, { signal })
    }
  }

  async #postOnce(body: string, message: RpcMessage, signal?: AbortSignal): Promise<IncomingMessage> {
    const headers = headersOf(message)
    const project = await this.#folder.enter()
    // An editor names its folder only after the start.
    if (projectFlags(this.#given)?.name !== this.#projectName) this.#node = this.#nodeHere()
    const node = await this.#node
    const { name } = (this.#client.info ?? {}) as { readonly name?: unknown }
    const remote = this.#remote
    return httpCall({
      socketPath: remote?.url ?? node.paths.socket,
      method: 'POST',
      path: '/mcp',
      headers: {
        ...headers,
        'mcp-swarm-session': this.#session,
        // Another machine gets neither the folder nor the names of the variables.
        ...(remote
          ? { authorization: `Bearer ${remote.key}`, ...narrowingHeaders(process.env) }
          : { ...placeHeaders(), ...environmentHeader() }),
        ...(typeof name === 'string' && /^[ -~]{1,100}$/.test(name) ? { 'mcp-swarm-agent': name } : {}),
        ...projectHeader(project),
      },
      body: message.method === 'tools/call' ? withoutSecrets(body) : body,
      silenceMsMax: CALL_MS_MAX,
      hangs: remote || headers['mcp-method'] === LISTEN.method ? undefined : () => this.#hangs(node),
      ...(!remote && { agent: this.#agent }),
      signal,
    })
  }

  /** All open calls share one probe: each is a new connection, and a busy node accepts them one at a time. */
  #hangs(node: LocalNode): Promise<boolean> {
    return (this.#probe ??= hangs(node).finally(() => (this.#probe = undefined)))
  }
}

const remoteFailure = (error: unknown, { url }: RemoteNode): unknown =>
  error instanceof Error && !('next' in error)
    ? new SwarmError(
        'SWARM_NO_NODE',
        `${url.origin} does not answer: ${error.message}`,
        'Check SWARM_URL, the hosts that a proxy allows, and NODE_EXTRA_CA_CERTS for a certificate of the node itself.',
      )
    : error

/** Returns a call without the secrets of the agent's variables and folder. */
function withoutSecrets(call: string): string {
  const { value, variables } = removeOwnSecrets(parsed(call))
  return variables.length > 0 ? JSON.stringify(value) : call
}

/** Returns whether a node that ran has left its lock behind, and its flags are known: `stop` discards them. */
const wasKilled = ({ holder, paths: { lock, started } }: LocalNode): boolean =>
  holder !== undefined && !readHolder(lock) && existsSync(lock) && readText(started) !== ''

/**
 * Starts a node with the flags and variables that it had when it was killed or the machine was shut down, and waits
 * until it answers. The agent's own variables win.
 */
async function startAgain(node: LocalNode, place: readonly string[], find: () => LocalNode): Promise<void> {
  const { config, settings, start } = (readJson(readText(node.paths.started)) ?? {}) as Partial<SavedSettings>
  const { args = [], env = {} } =
    start ?? (settings && (await import('./verbs/start.ts')).startOf(settings, config)) ?? {}
  const variables = Object.entries(env).filter(([name]) => !process.env[name])
  const without = `To let agents start it without its earlier flags and variables, run \`mcp-swarm stop ${nodeFlags(node)}\`.`
  const [secret] = variables.find(([, value]) => value.includes('(set)')) ?? []
  if (secret !== undefined)
    throw new SwarmError(
      'SWARM_NO_NODE',
      `"${node.name}" is not running, and was started with the secret ${secret}, which is not stored`,
      `Start it in a terminal that has this variable. ${without}`,
    )
  try {
    await waitUntilReady(node, spawnDetached(node, ['start', ...place, ...args], Object.fromEntries(variables)), find)
  } catch (error) {
    if (!(error instanceof SwarmError) || args.length + variables.length === 0 || find().holder) throw error
    throw new SwarmError(error.code, error.why, `${error.next ?? ''} ${without}`.trim())
  }
}

/** Returns whether the node is suspended or hangs. A node that works on a slow call still answers `/livez`. */
const hangs = async (node: LocalNode): Promise<boolean> =>
  (await isSuspended(node)) ||
  httpCall({ socketPath: node.paths.socket, method: 'GET', path: '/livez', silenceMsMax: PROBE_MS_MAX })
    .then(textOf)
    .then(
      () => false,
      (error: unknown) => codeOf(error) === 'ETIMEDOUT',
    )

/**
 * Returns the user's running node, even one whose state directory was set by a variable that agents do not pass on;
 * starts one when there is none, because agents expect an answer at once.
 */
async function nodeFor(flags: Common, onStart: () => void): Promise<LocalNode> {
  const here = pickNode(flags)
  if (here.holder) return here
  if (isOfOtherContainer(here.paths.lock) && (await call(here, 'GET /v1/status').catch(() => undefined))) return here
  const isDefaultStateDir = stateOf(flags).root === statePaths({}).root
  for (const stateDir of isDefaultStateDir ? listStateDirsElsewhere() : []) {
    const running = listKnownNodes(stateOf({ stateDir })).find(
      ({ holder, name }) => holder && (flags.name === undefined || flags.name === name),
    )
    if (!running) continue
    log(`uses node "${running.name}" in ${stateDir}`)
    return running
  }
  onStart()
  markStarting(here, true)
  const { root } = stateOf(flags)
  const place = ['--state-dir', root, ...(flags.name === undefined ? nameFlag(here) : ['--name', flags.name])]
  const service = serviceOf(here)
  try {
    if (service) await startService(service, 'start')
    // A start does nothing while the stopped node's process is still ending.
    if (service && !pickNode(flags).holder) await startService(service, 'restart')
  } catch (error) {
    log(messageOf(error))
  }
  try {
    if (!service || !pickNode(flags).holder) await startAgain(here, place, () => pickNode(flags))
  } catch (error) {
    markStarting(here, false)
    throw error
  }
  const started = pickNode(flags)
  log(`started node "${started.name}" in ${root}, because none was running`)
  return started
}

/** Tells the hook after the agent's first command whether to wait for the node; see `verbs/hook.ts`. */
function markStarting({ paths }: LocalNode, isStarting: boolean): void {
  try {
    makeDirectory(paths.dir)
    if (isStarting) writeFileSync(paths.starting, '', { mode: 0o600 })
    else rmSync(paths.starting)
  } catch {
    // The start reports a folder that cannot be written.
  }
}

const LISTEN = {
  jsonrpc: '2.0',
  id: 'tools',
  method: 'subscriptions/listen',
  params: {
    notifications: { toolsListChanged: true },
    _meta: {
      'io.modelcontextprotocol/protocolVersion': '2026-07-28',
      'io.modelcontextprotocol/clientInfo': { name: 'mcp-swarm mcp', version: '1' },
      'io.modelcontextprotocol/clientCapabilities': {},
    },
  },
} as const
const TOOLS_CHANGED = 'notifications/tools/list_changed'
const notifyToolsChanged = (): void => printMessage(JSON.stringify({ jsonrpc: '2.0', method: TOOLS_CHANGED }))

/** Returns the names of the tools in a list, for comparison. */
const pythonDependenciesIn = (json: string): string => {
  const { result } = parsed(json) as { result?: { tools?: readonly { readonly name: string }[] } }
  return String(result?.tools?.map(({ name }) => name))
}

/** Returns the headers that Streamable HTTP requires for a message (2026-07-28, transports). */
function headersOf({ method, params }: RpcMessage): Record<string, string> {
  const version = params?._meta?.['io.modelcontextprotocol/protocolVersion']
  const name = params?.name ?? params?.uri
  const trace = params?._meta?.['traceparent']
  return {
    'content-type': 'application/json',
    accept: 'application/json, text/event-stream',
    ...(typeof trace === 'string' && /^[\w-]{1,100}$/.test(trace) ? { traceparent: trace } : {}),
    ...(typeof version === 'string'
      ? {
          'mcp-protocol-version': version,
          ...(method ? { 'mcp-method': method } : {}),
          ...(name ? { 'mcp-name': headerValue(name) } : {}),
        }
      : {}),
  }
}

const headerValue = (text: string): string =>
  /^[\u0020-\u007e]*$/.test(text) ? text : `=?base64?${Buffer.from(text).toString('base64')}?=`

const isStream = (response: IncomingMessage): boolean =>
  String(response.headers['content-type']).startsWith('text/event-stream')

/** Yields the events of a stream, or the only message. Throws for an HTTP error, with its JSON-RPC code if it has one. */
async function* messagesIn(response: IncomingMessage): AsyncGenerator<string> {
  if (isStream(response)) {
    for await (const line of linesOf(response))
      if (line.startsWith('data:') && line.length > 6) yield line.slice(5).trim()
    return
  }
  const text = await textOf(response)
  if ((response.statusCode ?? 500) < 400) {
    if (text.trim() !== '') yield text
    return
  }
  // A refusal before the message was parsed (key, rate limit, size) may not be JSON-RPC.
  const { detail, error, next } = (parsed(text) ?? {}) as ProblemReply & { readonly error?: object }
  throw Object.assign(new Error(detail ?? 'the node refused the message'), { next }, error)
}

const log = (text: string): void => void process.stderr.write(`mcp-swarm mcp: ${text}\n`)

/** Id of the request for the client's roots. */
const ROOTS = 'mcp-swarm-roots'
/** Longest wait for its answer, milliseconds. */
const ROOTS_MS_MAX = 1_000

/** Returns false in the home folder and in `/`. A process whose folder was deleted moves to `/`. */
function isInWorkingFolder(): boolean {
  try {
    return ![homedir(), dirname(process.cwd())].includes(process.cwd())
  } catch {
    process.chdir('/')
    return false
  }
}

/**
 * The folder that an agent works in. Agents in a terminal start their servers there. Editors start them in the home
 * folder or in `/`, and report the open folder as an MCP root. Cursor also sets WORKSPACE_FOLDER_PATHS.
 */
class OpenFolder {
  readonly #isUnknown = !isInWorkingFolder()
  /** A path or a URL that the editor named, until it is entered. */
  #named = this.#isUnknown ? process.env['WORKSPACE_FOLDER_PATHS']?.split(',')[0] : undefined
  #project = findProject()
  #answered: Promise<unknown> | undefined
  #answer: (() => void) | undefined

  /** Requests the client's roots, if the working folder is unknown. */
  ask(): void {
    if (!this.#isUnknown) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#answer = resolve
    this.#answered = Promise.race([promise, sleep(ROOTS_MS_MAX)])
    printMessage(JSON.stringify({ jsonrpc: '2.0', id: ROOTS, method: 'roots/list' }))
  }

  /** Consumes the client's answer to that request. Returns true for it, so that it is not forwarded to the node. */
  take({ id, method, result }: RpcMessage): boolean {
    if (id !== ROOTS || method !== undefined) return false
    this.#named = result?.roots?.[0]?.uri ?? this.#named
    this.#answer?.()
    return true
  }

  /** Changes into the agent's folder, and returns its project. */
  async enter(): Promise<string | undefined> {
    await this.#answered
    const named = this.#named
    this.#named = undefined
    try {
      if (named) {
        process.chdir(named.startsWith('file:') ? fileURLToPath(named) : named)
        this.#project = findProject()
      }
    } catch {
      // The folder is on another machine, or gone.
    }
    return this.#project
  }
}
