import { guideForPeer, resolveForPeer } from '../../answer/items/index.ts'
import type { Done, ItemId, NodeId, Steps } from '../../common/index.ts'
import { Replica, type StoredRevision, type StoreState } from '../../knowledge/index.ts'
import { trustParts, TrustService } from '../../knowledge/items/index.ts'
import { Reconciler, saltFrom } from '../../knowledge/reconcile/index.ts'
import {
  Backlog,
  Collisions,
  EmbeddingIndexer,
  Eraser,
  Indexer,
  mayReplicate,
} from '../../knowledge/requests/index.ts'
import { Coordinator } from '../../swarm/leadership/index.ts'
import { Members, type Role } from '../../swarm/membership/index.ts'
import {
  LearnedReporter,
  PeerRateLimiter,
  reportModule,
  serveReport,
  Stage,
  SwarmJobs,
} from '../../swarm/requests/index.ts'
import { Router } from '../../swarm/router/index.ts'
import { BEAT_MS, type RequestContext } from './context/index.ts'
import { type Contents, type Cores, nameOf } from './cores.ts'
import { createContext } from './create-context.ts'
import { createTasks } from './create-tasks.ts'
import { DiskHealth } from './disk-health.ts'
import { updateStage } from './health.ts'
import type { Loop } from './loop.ts'
import type { EngineParts } from './parts.ts'
import type { Request } from './requests.ts'

/** Indexing pauses while more revisions than this are missing, so that they arrive sooner. */
const INDEX_PAUSE_MISSING = 1_000
const PRIORITY: Readonly<Record<Role, number>> = { leader: 100, backup: 80, auto: 50, gateway: 10, worker: 1 }

/**
 * Builds the cores of an engine and connects them. `state` is the store's content at opening; it is not retained,
 * because it grows with the store. `ask` starts a request for a durable task.
 */
export function createCores(
  parts: EngineParts,
  state: StoreState,
  loop: Loop,
  ask: (request: Request, done: Done<unknown>) => void,
): Cores {
  const { clock, identity, name, origin, random, role, version } = parts
  const contents: Contents = {
    version: 0,
    row: state.row,
    equalAt: null,
    hasNewDeletion: true,
    excludedConflicts: { count: 0, isOutdated: true },
  }
  const self = { id: identity.self, name, role, version, since: clock.now() }
  const members = new Members({ clock, random, self })
  const reconciler = new Reconciler({
    self: identity.self,
    salt: saltFrom(parts.reconcile.shared),
    random,
    secret: parts.reconcile.secret,
    digest: () => replica.digest,
  })
  const replica: Replica = new Replica({
    identity,
    origin,
    priority: PRIORITY[role],
    clock,
    state,
    mayReplicate,
    versions: (item) => trust.ledger.claims(item),
    watch: reconciler,
    mayGovern: (node) => trust.authors.mayGovern(node, trust.now),
    isErased: (revision) => trust.isErased(revision),
  })
  const trust = new TrustService({
    self: identity.self,
    clock,
    state,
    trust: trustParts(parts.admission, parts.trust),
  })
  const guestSince = (node: NodeId): number | undefined => trust.authors.guestSince(node, trust.now)
  const heads = (items: readonly ItemId[]): Steps<readonly StoredRevision[]> => trust.heads(parts.store, items)
  const collisions = new Collisions(trust)
  const indexer: Indexer = new Indexer({
    store: parts.store,
    heads,
    search: parts.search,
    row: parts.indexedRow,
    pause: parts.pause,
    readAhead: parts.readAhead,
    isHeld: () => replica.missing > INDEX_PAUSE_MISSING,
    onError: (text) => loop.note('warn', `the search index is incomplete: ${text}`),
    tried: (item) => trust.tried(item),
    onIndexed: (items) => {
      contents.version += 1
      embeddings.kick()
      collisions.add(items)
      checkCollisions(cores)
    },
  })
  const embeddings = new EmbeddingIndexer({
    embedder: parts.embedder,
    search: parts.search,
    heads,
    isHeld: () => loop.isStopped || indexer.isBusy,
    // Calls in flight fail when the node stops; that needs no warning.
    onError: (text) => loop.isStopped || loop.note('warn', text),
  })
  indexer.kick()
  const { found, timing, topics } = parts
  const coordinator = new Coordinator({
    self: identity.self,
    name,
    role,
    topics,
    timing,
    clock,
    random,
    found,
    sleptAt: parts.sleptAt,
    wasAdmitted: parts.wasAdmitted,
    isRestored: parts.isRestored,
    uptime: parts.uptime,
    // A connected peer with no health yet counts as healthy. A sleeping machine is declared dead long before its
    // connection ends.
    healthy: (node) => (members.healthOf(node) ?? 'healthy') === 'healthy',
    // Pings give no time on a link that is slower than their time-out.
    roundTrip: (node) => Math.floor((members.rttMsOf(node) ?? Infinity) / BEAT_MS),
    rights: {
      mayGovern: (node) => trust.authors.mayGovern(node, trust.now),
      isGuest: (node) => guestSince(node) !== undefined,
      revokedAt: (node) => parts.admission?.authority.revokedAt(node),
    },
  })
  parts.admission?.heedGuests(guestSince)
  const learned = new LearnedReporter(identity.self, (peer) => nameOf(cores, peer))
  const router = new Router({
    self: identity.self,
    role,
    clock,
    modules: [...(parts.modules ?? []), ...(parts.reporter ? [reportModule(identity.self)] : [])],
    questions: parts.questions ?? 'redacted',
    // The digest leaves out private items.
    findsTheSame: (result) =>
      replica.items === replica.itemsVisible && replica.isSame(result.node) && trust.judgesAlike(result),
    // A question that cannot be encoded fails only its request.
    send: (to, message) => loop.performOne({ do: 'send', to, message }),
    warn: (text) => loop.note('warn', text),
    search: ({ about, input }, done) => {
      if (input.trace !== undefined) loop.note('debug', `request ${input.trace}: searches for another node`)
      loop.run(about === 'error' ? resolveForPeer(context, input) : guideForPeer(context, input), done)
    },
    serve: (call) =>
      parts.reporter && call.module === reportModule(identity.self)
        ? serveReport(parts.reporter, call, guestSince(call.from) !== undefined)
        : parts.serve?.(call),
  })
  const tasks = createTasks(parts, {
    members,
    coordinator,
    queued: (take) => loop.queued(take),
    send: (to, message) => loop.perform([{ do: 'send', to, message }]),
    request: (request, done) => ask(request as Request, done),
  })
  const early = {
    parts,
    loop,
    contents,
    callers: { lastWrite: 0, writes: new Map(), commits: new Map() },
    stage: new Stage(parts.onEvent),
    disk: new DiskHealth(parts, loop, () => updateStage(cores)),
    limiter: new PeerRateLimiter(),
    backlog: new Backlog(),
    members,
    reconciler,
    replica,
    trust,
    collisions,
    indexer,
    embeddings,
    coordinator,
    learned,
    router,
    tasks,
  }
  const context: RequestContext = createContext(early, () => cores)
  const eraser = new Eraser(context, {
    ports: parts,
    indexer,
    removed: loop.queued((result) => {
      if (result.ok) replica.removed(result.value, 'sure')
      contents.version += 1
      contents.excludedConflicts.isOutdated = true
    }),
  })
  const jobs = new SwarmJobs(context, {
    replica,
    peers: () => parts.transport.peers(),
    now: () => clock.now() + members.clockCorrectionMs,
    version: () => contents.version,
    run: (steps, done) => loop.run(steps, done),
    onEvent: parts.onEvent,
  })
  const cores: Cores = { ...early, context, eraser, jobs }
  return cores
}

/** Starts the work that has effects, which the engine can only perform once it holds the cores. */
export function startCores(cores: Cores): void {
  cores.loop.perform(cores.reconciler.start())
  checkCollisions(cores)
  cores.stage.set('discovering')
}

function checkCollisions({ collisions, context, loop }: Cores): void {
  if (collisions.isDue) loop.run(collisions.check(context))
}
