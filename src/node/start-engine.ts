import { randomBytes, randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { uptime } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Answer } from '../answer/schemas/index.ts'
import { CHECKOUT } from '../answer/starter/index.ts'
import { Load } from '../api/http/index.ts'
import { type NodeId, type Random, readJson } from '../common/index.ts'
import { shownIn } from '../knowledge/items/index.ts'
import { FOLDER_CHECK } from '../repository/origin/index.ts'
import { createIdentity, encodeGroupKey, systemTimers } from '../swarm/network/index.ts'
import { timings } from '../swarm/raft/index.ts'
import { type NodeContext, type StartContext, trying } from './context.ts'
import { Engine, type EngineParts } from './engine/index.ts'
import { Ticker } from './engine/context/index.ts'
import { testForTexts } from './erased-texts.ts'
import { keepMembership } from './membership.ts'
import { answered, serveMemory } from './memory-module.ts'
import type { Modules } from './modules.ts'
import { readItemErrors } from './read-ahead.ts'
import { BY_KEY, ErrorCounts, type Reports, Traffic } from './reports/index.ts'
import { createPlaceCheck, loadOrigin, loadSleepTime, renewOrigin, saveSleepTime } from './state-dir.ts'
import type { NodeData, Stored } from './stores.ts'
import type { Admitted } from './swarm-entry.ts'

/**
 * Timeout for a leadership transfer. It takes a few round trips and writes, but the successor's machine may be busy. After
 * it the group holds an election, or the standby continues alone. Milliseconds.
 */
const HAND_OVER_MS = 1_500
const HAND_OVER_POLL_MS = 5
const GOODBYE_MS = 20

const random: Random = { next: () => randomInt(2 ** 32) / 2 ** 32, below: (bound) => randomInt(bound) }

interface CoreParts extends Admitted, Required<Pick<EngineParts, 'onEvent' | 'fault'>> {
  readonly data: NodeData
  readonly modules: Modules
  /** Returns the reports, which are created after the engine. */
  readonly reports: () => Reports
}

/** A running engine, with its network and its counters. */
export interface Core {
  readonly engine: Engine
  readonly transport: Awaited<ReturnType<typeof createTransport>>
  readonly errors: ErrorCounts
  readonly load: Load
  readonly traffic: Traffic
  readonly sharing: NonNullable<EngineParts['sharing']>
}

/** Creates the engine, and connects it to the network and the timers. */
export async function startEngine(context: StartContext, parts: CoreParts, stored: Stored): Promise<Core> {
  const { clock, config, name, onStop, version } = context
  const { admission, data, entry, fault, key, membership, onEvent } = parts
  const { embedder, memory, names, starter } = parts.modules
  const { group, role } = membership
  const transport = await createTransport(context, parts, () => engine)
  const errors: ErrorCounts = new ErrorCounts(clock, data.local.table('errors'), (item) => engine.isConfirmed(item))
  const load = new Load()
  const traffic = new Traffic(clock, data.local.table('traffic'))
  const sharing = { ...config.share, projectSalt: encodeGroupKey(group), formerSalts: membership.formerGroups }
  const timing = timings[config.coordination.timing]
  let ticker: Ticker | undefined
  const isGuest = (node: NodeId): boolean => engine.guestSince(node) !== undefined
  const engine: Engine = new Engine(
    {
      ...createStoragePorts(context, data, stored, key.self),
      identity: createIdentity(key),
      admission,
      name,
      role,
      version,
      clock,
      random,
      transport,
      ...(embedder ? { embedder } : {}),
      eraseMemories: memory && ((items, done) => void answered(memory.erase(items), done)),
      eraseRecords(bodies) {
        const isErased = testForTexts(bodies)
        traffic.erase(isErased)
        data.local.erase(isErased)
      },
      builtIn: starter,
      checkout: CHECKOUT,
      folderCheck: FOLDER_CHECK,
      countTask(kind, ms, result) {
        if (kind === 'explain') return
        if (kind === 'resolve' && result.ok) errors.count(result.value as Answer, BY_KEY)
        if (result.ok) traffic.count(kind, ms, result.value as object)
        else traffic.count(kind, ms, undefined, result.error)
      },
      timing,
      topics: config.specialize,
      wasAdmitted: membership.ways.length > 0,
      uptime: () => uptime() * 1000,
      reconcile: { shared: encodeGroupKey(group), secret: (bytes) => randomBytes(bytes) },
      sharing,
      serve: serveMemory(memory, isGuest),
      reporter: (question, asker) => parts.reports().answer(question, asker.isGuest, asker.id),
      modules: names,
      questions: config.questions,
      pause: setImmediate,
      readAhead: (errors, resume) => void readItemErrors(errors).then(resume),
      catchUp: () => ticker?.catchUp(),
      reschedule: () => ticker?.reschedule(),
      onEvent,
      fault,
    },
    stored,
  )
  onStop(() => transport.stop())
  await transport.start({
    up: (peer) => engine.accept({ kind: 'up', peer }),
    down: (peer, why) => engine.accept({ kind: 'down', peer, why }),
    refused: (peer) => engine.accept({ kind: 'refused', peer }),
    frame: (peer, frame) => engine.accept({ kind: 'frame', peer, frame }),
    unknownSwarm: (other) => entry.heard(other),
    note: (level, text) => onEvent({ type: 'note', level, text }),
  })
  ticker = new Ticker({
    timing,
    dueMs: () => engine.beatMs,
    idleTicks: () => engine.idleTicks,
    take: (beat) => engine.accept({ kind: 'beat', ...beat }),
    tick: (lateMs) => {
      load.tick(lateMs)
      engine.accept({ kind: 'tick', lateMs })
    },
    mono: () => performance.now(),
    wall: clock.now,
    // Node.js may end a timer up to a millisecond early, and then another would be needed.
    after: (ms, run) => systemTimers.after(Math.ceil(ms) + 1, run),
  })
  onStop(() => ticker?.stop())
  return { engine, errors, load, sharing, traffic, transport }
}

/** Returns the parts of the engine that read and write this node's files. */
function createStoragePorts(context: StartContext, data: NodeData, stored: Stored, self: NodeId) {
  const { paths } = context
  const { found, indexed, logs, raft, search, store, tasks } = data
  const shown = data.local.table('receipts')
  const checkPlace = createPlaceCheck(paths)
  const keepOrigin = stored.row > 0 && stored.repaired === undefined
  return {
    store,
    search,
    tasks: { store: tasks.store, found: tasks.tasks },
    raft,
    found,
    reopen: (done) => answered(raft.open(), done),
    keepAdmission(kept) {
      checkPlace()
      keepMembership(paths, kept)
    },
    trust: {
      shown: shown.all().flatMap((one) => shownIn(one) ?? []),
      keepShown: (one) => shown.add('', one),
      os: process.platform,
    },
    indexedRow: indexed.row,
    origin: loadOrigin(paths.origin, self, paths.knowledge, keepOrigin),
    renewOrigin: () => renewOrigin(paths.origin, self, paths.knowledge),
    isRestored: existsSync(paths.restore),
    sleptAt: loadSleepTime(paths.slept),
    keepSlept: (at) => trying(context, () => saveSleepTime(paths.slept, at)),
    overloaded: () => logs.overloaded,
    unreadable: () => logs.unreadable,
  } satisfies Partial<EngineParts>
}

async function createTransport(
  { clock, config, name, paths, state }: NodeContext,
  { admission, entry, key, membership }: Admitted,
  engine: () => Engine,
) {
  const { createLibp2pTransport } = await import('../swarm/network/libp2p/index.ts')
  return createLibp2pTransport({
    key,
    swarm: membership.swarm,
    group: membership.group,
    gate: {
      shown: () => admission.shown,
      judge(peer, shown) {
        const judged = admission.judge(peer, shown)
        return judged.ok ? engine().shut(peer) : judged.error.why
      },
      async handleJoinRequest(peer, from, request) {
        const asked = { peer, from, request: readJson(request) }
        return JSON.stringify(
          await entry.answerTo(asked.request, admission, () => engine().ask('join-request', asked)),
        )
      },
    },
    looks: () => ({ founded: admission.founded, alone: admission.isAlone }),
    name,
    ...(config.swarm.hosts.length > 0 ? { hosts: config.swarm.hosts } : {}),
    ...(config.swarm.port === undefined ? {} : { port: config.swarm.port, portFixed: config.swarm.port !== 0 }),
    ...(config.swarm.wsPort === undefined ? {} : { websocketPort: config.swarm.wsPort }),
    peerStoreDir: paths.peers,
    join: config.discovery.bootstrap,
    remembered: membership.ways,
    registryDir: state.registry,
    beacon: config.discovery.beacon,
    beaconPort: config.discovery.beaconPort,
    mdns: config.discovery.mdns,
    dht: config.discovery.dht,
    clock,
    random,
  })
}

/** Stops the engine, and waits until its goodbye is sent, so that others do not take the node for dead. */
export async function stopEngine(engine: Engine): Promise<void> {
  engine.stop()
  await sleep(GOODBYE_MS)
}

/** A stopping leader transfers leadership first, so that no election is needed. */
export async function handOver(engine: Engine): Promise<void> {
  const until = performance.now() + HAND_OVER_MS
  engine.handOver()
  while (!engine.hasHandedOver && performance.now() < until) await sleep(HAND_OVER_POLL_MS)
}
