import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { warmUp } from '../agents/hooks/index.ts'
import { type Gateway, Live, tablesOf } from '../api/gateway/index.ts'
import { answerFault } from '../api/http/index.ts'
import type { Clock } from '../common/index.ts'
import { type NodePaths, nodePaths, noteStateDir, type StatePaths, userId } from '../common/files/index.ts'
import { loadOrCreateIdentity } from '../swarm/network/index.ts'
import { openAgentServices } from './agent-services.ts'
import { openApi } from './api.ts'
import { createBackups } from './backups.ts'
import type { Config, ShownSetting } from './config/index.ts'
import { cleanupOf, type NodeContext, type StartContext, trying } from './context.ts'
import { type LoggedEvent, openLogs, openOwnLog, writeNamed } from './event-log.ts'
import { openKeyring, openSessions } from './keys.ts'
import { prepareLan } from './lan.ts'
import { lockNode } from './lock.ts'
import { openModules } from './modules.ts'
import { AwaitedFixes, type Reports } from './reports/index.ts'
import { type OwnProjects, wayOfRequests } from './requests.ts'
import { handOver, startEngine, stopEngine } from './start-engine.ts'
import { chooseSocket, type FolderLoss, prepareFolders, watchFolder } from './state-dir.ts'
import { statusFacts } from './status-facts.ts'
import { openData } from './stores.ts'
import { admit } from './swarm-entry.ts'
import { keepSyncTime } from './sync-time.ts'
import type { Log } from './telemetry/index.ts'

/** Time from the start to the warm-up, which would delay the first answer to `start --detach`. Milliseconds. */
const WARM_UP_AFTER_MS = 1_000

export interface NodeOptions {
  readonly config: Readonly<Config>
  /** The same settings with the origin of each value, for display. */
  readonly settings: readonly ShownSetting[]
  readonly name: string
  readonly state: StatePaths
  readonly version: string
  /** Events for the terminal; everything goes to the log as well. */
  readonly onEvent: (event: LoggedEvent) => void
  /** Called before the API opens, shortly before the start completes. */
  readonly beforeListening?: () => unknown
}

export interface RunningNode {
  readonly id: string
  readonly url: string
  /** The configured role, or the one that its certificate allows. */
  readonly role: Config['role']
  readonly paths: NodePaths
  /** Resolves when this node joined another swarm: it must be restarted. */
  readonly entered: Promise<void>
  /** Resolves with an error that may have left a core in an inconsistent state: the node must be stopped. */
  readonly failed: Promise<unknown>
  /** Resolves when its folder is lost: no command can reach the node, and it can save nothing. */
  readonly lost: Promise<FolderLoss>
  /** Handles an uncaught error: the request it belongs to fails, or else the node. */
  uncaught(error: unknown): void
  stop(): Promise<void>
}

/** Least time between two warnings about unreadable addresses. Milliseconds. */
const ADDRESS_WARNING_MS = 60_000

const clock: Clock = { now: () => Date.now() }

/**
 * The composition root: creates every part in the order in which it is started, and stops them in reverse. Throws a
 * SwarmError when a part cannot start; earlier parts are stopped then.
 */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { config, name, onEvent, state, version } = options
  const paths = nodePaths(state, name)
  await using parts = new AsyncDisposableStack()
  const { onStop, opened } = cleanupOf(parts)

  // Databases and logs are readable by this user only.
  process.umask(0o077)
  prepareFolders(state, paths)
  onStop(await lockNode(paths, name))
  chooseSocket(paths)
  onStop(noteStateDir(state.root))

  const tables = async (): Promise<ReturnType<typeof tablesOf>> => {
    engine.accept({ kind: 'look' })
    return tablesOf(await facts())
  }
  const live = new Live({ clock, epoch: randomBytes(6).toString('hex'), tables })
  let awaited: AwaitedFixes | undefined
  const node = { config, name, version, state, paths, clock, onStop, opened }
  const { audit, emit, log, remark } = await openLogs(node, live, (event) => {
    onEvent(event)
    if (event.type === 'learned') awaited?.learned().catch((error: unknown) => log.write('warn', String(error)))
  })
  const context: StartContext = { ...node, remark }

  // A user renames the swarm file to move the machine to another swarm.
  const missing = [paths.identity, state.swarm].filter((file) => !existsSync(file) && !existsSync(`${file}.old`))
  const key = loadOrCreateIdentity(paths.identity)
  const { self } = key
  const lost = folderLoss(context)
  const isRoleSet = options.settings.find((one) => one.key === 'role')?.from !== 'default'
  const admitted = await admit(context, key, isRoleSet ? config.role : null)
  const { admission, entry, tag } = admitted
  const { role } = admitted.membership
  const keys = openKeyring(paths, clock)
  const lan = await prepareLan(context, keys)

  const { stored, ...data } = await openData(context, tag)
  // A missing key is normal on the first start. Later it deserves a warning, because peers know this node by it.
  if (stored.row > 0)
    for (const file of missing)
      remark('warn', `${file} was missing and was created again: restore it from a backup if you have one`)
  const modules = await openModules(context, self, data.local)
  const { failed, fault, uncaught } = faultHandler(context, log)
  const reports = (): Reports => services.reports
  const core = await startEngine(context, { ...admitted, data, modules, reports, onEvent: emit, fault }, stored)
  const { engine, traffic, transport } = core
  const backups = createBackups({
    ...context,
    engine,
    source: data.store,
    self,
    role,
    swarm: tag,
    isFresh: () => engine.status().items === 0 && admission.isAlone,
    isFounder: () => admission.hasKey,
    record: (action, subject, detail) => void audit.record({ action, actor: `node ${self}`, subject, detail }),
  })
  onStop(backups.start())

  let gateway: Gateway | undefined
  let own: OwnProjects | undefined
  const running = { ...admitted, ...core }
  const facts = statusFacts(context, { ...running, backups, data, modules, live, lan, gateway: () => gateway })
  const sessions = openSessions(context, (id) => keys.isValid(id))
  awaited = new AwaitedFixes({
    clock,
    ask: engine.ask.bind(engine),
    isIndexing: () => engine.status().indexLag,
    fixed: (form, fixes) => running.errors.fixed(form, fixes),
    tell: emit,
  })
  const requests = wayOfRequests(context, { ...running, ...modules, awaited, own: () => own })
  const services = await openAgentServices(context, { ...running, self, local: data.local, ask: requests.askAgain })
  own = services
  options.beforeListening?.()
  gateway = await openApi(context, core, lan, {
    ...requests,
    ...services,
    audit,
    backups,
    facts,
    keys,
    live,
    sessions,
    traffic,
    settings: options.settings.map((one) => (one.key === 'role' ? { ...one, value: role } : one)),
    unreadable: () => data.logs.unreadable,
  })
  services.folders.start()
  // An agent's session may outlive a restart, and then sends no event that would warm the node up in time.
  if (existsSync(state.connections)) {
    const timer = setTimeout(warmUp, WARM_UP_AFTER_MS, requests.askAgain)
    onStop(() => clearTimeout(timer))
  }

  onStop(() => stopEngine(engine))
  onStop(keepSyncTime(context, engine, admission))
  onStop(() => handOver(engine))
  // Closed while the engine still runs, so that accepted requests are answered.
  onStop(() => gateway.close())

  writeNamed(log, 'info', 'started', `started: version ${version}, role ${role}, ${gateway.url}`, {
    peer: self,
    pid: process.pid,
  })
  if (audit.end) log.write('info', `audit log: continues after ${audit.end}`)
  await audit.record({
    action: 'node-started',
    actor: `user ${userId()}`,
    subject: name,
    detail: `version ${version}, process ${process.pid}`,
  })
  onStop(() => writeNamed(log, 'info', 'stopping', 'stopping'))
  const entered = Promise.withResolvers<void>()
  onStop(
    entry.start(
      admission,
      {
        isFresh: () => engine.status().items === 0,
        addresses: async () => (await transport.report()).peers.map(({ addresses }) => addresses.slice(0, 2)),
        unreached: async () => (transport.peers().length > 0 ? undefined : (await transport.report()).peers),
      },
      entered.resolve,
    ),
  )
  const started = parts.move()
  const stop = (): Promise<void> => started.disposeAsync()
  return { id: self, url: gateway.url, role, paths, entered: entered.promise, failed, lost, uncaught, stop }
}

function folderLoss(context: StartContext): Promise<FolderLoss> {
  const lost = Promise.withResolvers<FolderLoss>()
  context.onStop(
    watchFolder(context.paths, (how) => {
      // The open log belongs to the old mount, as does the output of a node in the background.
      if (how === 'remounted')
        trying(context, () =>
          openOwnLog(context, () => {}).write('error', 'ends because its folder was mounted again'),
        )
      lost.resolve(how)
    }),
  )
  return lost.promise
}

/** Decides which errors end the node, and logs the first that does. */
function faultHandler({ remark }: NodeContext, log: Log) {
  const { promise: failed, resolve: fault } = Promise.withResolvers<unknown>()
  void failed.then((error) =>
    writeNamed(
      log,
      'error',
      'fault',
      `ends because of an error: ${error instanceof Error ? error.stack : String(error)}`,
    ),
  )
  let warnedAt = 0
  const uncaught = (error: unknown): void => {
    if (answerFault(error)) return
    // Timers in the network code and its libraries list this machine's addresses, which needs a file descriptor. They
    // retry, so that error is not fatal.
    if ((error as NodeJS.ErrnoException | null)?.syscall !== 'uv_interface_addresses') return fault(error)
    if (clock.now() - warnedAt < ADDRESS_WARNING_MS) return
    warnedAt = clock.now()
    remark('warn', 'the addresses of this machine cannot be read: probably too many files are open (ulimit -n)')
  }
  return { failed, fault, uncaught }
}
