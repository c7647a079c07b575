import { counted, iso, naturalOrder, readRefusal } from '../../common/index.ts'
import type { NodeStatus } from '../../node/engine/index.ts'
import type { JobsReport } from '../../node/engine/context/index.ts'
import type { MemoryStatus } from '../../node/memory/index.ts'
import type { Traffic } from '../../node/reports/index.ts'
import { isGone } from '../../swarm/membership/index.ts'
import type { TransportReport } from '../../swarm/network/index.ts'
import { type LoadNumbers, SCHEMA } from '../http/index.ts'
import type { ValueOf } from './shapes.ts'
import type { Certificate as CertificateSchema, Status as StatusSchema } from './status.ts'

type Status = ValueOf<typeof StatusSchema>
type Certificate = Status['swarm']['certificate']

/** Scheduled backups of a node; times are milliseconds since 1970. `every_ms` null: disabled. */
export type BackupFacts = Omit<Status['backups'], 'last' | 'next'> & Readonly<Record<'last' | 'next', number | null>>

type ShownCertificate = ValueOf<typeof CertificateSchema>

export interface StatusFacts extends NodeStatus {
  readonly node: Omit<Status['node'], 'since'> & { readonly since: number }
  readonly swarm: Omit<Status['swarm'], 'certificate' | 'founded' | 'nodes'> & {
    readonly founded: number
    readonly certificate: Omit<Certificate, 'admits_until' | 'expires'> & {
      readonly expires: number
      /** Null for the swarm's key, which does not expire, and for a node without the right. */
      readonly admits_until: number | null
    }
  }
  /** The node's latest certificate; undefined when this node has not met it. */
  readonly certificateOf: (
    id: string,
  ) =>
    | (Omit<ShownCertificate, 'admitted' | 'expires'> &
        Record<'admitted' | 'expires', number> & { readonly name: string })
    | undefined
  /** Returns the nodes whose certificates this node accepts. */
  readonly admitted: () => readonly { readonly id: string; readonly isGuest: boolean; readonly isRemoved: boolean }[]
  /** Returns the revoked nodes whose certificates this node has, each with the time of its revocation. */
  readonly revoked?: () => readonly { readonly id: string; readonly at: number }[]
  /** Other people whom this owner's items helped in the last seven days. */
  readonly peopleHelped: () => { readonly people: number; readonly item: string } | undefined
  readonly hiddenItems: () => number
  readonly purged?: string | undefined
  /** Status of the module; null when it is disabled. */
  readonly memory: MemoryStatus | null
  readonly failingEndpoints?: Status['failing_endpoints']
  readonly memoryBytes: number
  readonly backups: BackupFacts
  /** Load of the listeners. */
  readonly load: LoadNumbers
  readonly traffic: Traffic['total']
  readonly live: { readonly clients: number; readonly frames: number; readonly gaps: number }
  /** Bytes of the write-ahead logs. */
  readonly logs: { readonly knowledge: number; readonly search: number }
  readonly api: Status['api']
  readonly stateDir: string
  readonly transport: TransportReport
}

/** Returns why the node is degraded; it still answers requests. */
export const degradedBy = ({
  memory,
  reason,
  stage,
}: Pick<StatusFacts, 'memory' | 'reason' | 'stage'>): readonly string[] => [
  ...(stage === 'degraded' && reason !== null ? [reason] : []),
  ...(memory?.state === 'down'
    ? [`memory: ${memory.reason ?? 'it cannot be reached'}; ${memory.queued} waiting`]
    : []),
]

/** An excluded node has no leader because it is excluded, and a recovery would only split it off. */
export const coordinationView = ({ coordination, swarm: { excluded } }: StatusFacts): StatusFacts['coordination'] =>
  excluded && !coordination.leader ? { ...coordination, reason: excluded, recover_on: null } : coordination

export function statusView(facts: StatusFacts): object {
  const { backups, members, memory, node, swarm, sync, transport } = facts
  const { certificate } = swarm
  return {
    schema: SCHEMA,
    node: { ...node, since: iso(node.since) },
    stage: facts.stage,
    reason: facts.reason,
    swarm: {
      ...swarm,
      founded: iso(swarm.founded),
      certificate: {
        ...certificate,
        expires: iso(certificate.expires),
        admits_until: iso(certificate.admits_until),
      },
      nodes: 1 + members.filter((one) => !isGone(one)).length,
    },
    coordination: coordinationView(facts),
    // State of this node's copy; peers by name.
    knowledge: {
      items: facts.items,
      hidden: Math.min(facts.hiddenItems(), facts.items),
      purged: facts.purged,
      missing: facts.missing,
      indexing: facts.indexLag,
      digest: facts.digest,
      caught_up: sync.caughtUp,
      equal_at: iso(sync.equalAt),
      comparing_with: sync.comparingWith && nameOf(facts, sync.comparingWith),
      lag: sync.lag.map(({ ahead, behind, peer }) => ({ node: nameOf(facts, peer), behind, ahead })),
      conflicts: sync.conflicts,
      parked: {
        count: sync.parked.count,
        next: sync.parked.next.map(({ by, due, item }) => ({ item, by: nameOf(facts, by), due: iso(due) })),
      },
      contradictions: sync.contradictions.map((one) => ({ ...one, by: nameOf(facts, one.by) })),
      forgotten_up_to: iso(sync.forgottenUpTo),
      forgetting_held_up: sync.forgettingHeldUp,
    },
    helped: facts.peopleHelped() ?? null,
    vectors: facts.vectors,
    failing_endpoints: facts.failingEndpoints ?? [],
    memory: memory && {
      state: memory.state,
      reason: memory.reason,
      queued: memory.queued,
      lost: memory.lost,
      embeddings: memory.embeddings,
      backend: memory.facts?.backend ?? null,
      version: memory.facts?.version ?? null,
      vectors: memory.facts?.vectors ?? null,
      memories: memory.facts?.memories ?? null,
    },
    degraded: degradedBy(facts),
    routing: facts.routing,
    questions: facts.questions,
    requests: facts.lasting,
    clock_offset_ms: facts.clockOffsetMs,
    memory_bytes: facts.memoryBytes,
    backups: { ...backups, last: iso(backups.last), next: iso(backups.next) },
    api: facts.api,
    state_dir: facts.stateDir,
    listening: transport.listening,
    discovery: transport.discovery,
    refusals: transport.peers.flatMap(({ connected, id, lastError = '' }) => {
      const { by, code } = readRefusal(lastError)
      const isIntended = code === 'other-swarm' || (code === 'revoked' && by === 'self')
      return !connected && (by ?? code) && !isIntended
        ? [{ id, name: nameOf(facts, id), why: errorText(lastError), code }]
        : []
    }),
    copies: (transport.copies ?? []).map(({ hosts, node: id }) => ({ id, name: nameOf(facts, id), hosts })),
  }
}

/** In a peer's reason for a refusal, "it" is this node. Beside the peer's name it would read as the peer. */
const errorText = (error: string): string => error.replace(/^(it refused this node): it was /, '$1, which was ')

/** Returns a node's name. One that has not connected since the start is known from the Raft log or its certificate. */
const nameOf = ({ certificateOf, members, node, roster }: StatusFacts, id: string): string =>
  ([node, ...members, ...roster].find((one) => one.id === id) ?? certificateOf(id))?.name ?? id

function certificateView({ certificateOf }: StatusFacts, id: string): ShownCertificate | null {
  const certificate = certificateOf(id)
  if (!certificate) return null
  const { admitted, expires, issuer, owner, roles } = certificate
  return { owner, issuer, roles, admitted: iso(admitted), expires: iso(expires) }
}

/** `stages`: the stages that other nodes reported. */
export function nodesView(facts: StatusFacts, stages: ReadonlyMap<string, string> = new Map()) {
  const { guests, members, node, sync, transport } = facts
  const self = { ...node, health: 'healthy', healthSince: node.since, rttMs: 0, offsetMs: 0, items: facts.items }
  const others = members.toSorted((a, b) => Number(isGone(a)) - Number(isGone(b)) || naturalOrder(a.name, b.name))
  const nodes = [self, ...others].map((one) => {
    const isSelf = one === self
    const peer = transport.peers.find(({ id }) => id === one.id)
    const lag = sync.lag.find(({ peer }) => peer === one.id)
    return {
      id: one.id,
      name: one.name,
      role: one.role,
      standing: guests.some((id) => id === one.id) ? 'guest' : 'member',
      version: one.version,
      stage: isSelf ? facts.stage : (stages.get(one.id) ?? null),
      health: one.health,
      health_since: iso(one.healthSince),
      self: isSelf,
      rtt_ms: one.rttMs,
      clock_offset_ms: one.offsetMs,
      items: one.items,
      behind: lag?.behind ?? null,
      ahead: lag?.ahead ?? null,
      since: iso(one.since),
      heard: 'heard' in one ? iso(one.heard) : null,
      addresses: isSelf ? transport.listening : (peer?.addresses ?? []),
      through: peer?.through === undefined ? null : nameOf(facts, peer.through),
      certificate: certificateView(facts, one.id),
    }
  })
  const unreached = transport.peers
    .filter(({ connected, id }) => !connected && !members.some((member) => member.id === id))
    .map(({ addresses, id, lastError }) => ({
      id,
      name: nameOf(facts, id),
      addresses,
      last_error: lastError === undefined ? null : errorText(lastError),
    }))
    .sort((a, b) => naturalOrder(a.name, b.name))
  const admitted = new Map(facts.admitted().map((one) => [one.id, one]))
  // The roster also has members whose certificate this node has never seen.
  const unmet = facts.roster.flatMap(({ id }) => (facts.certificateOf(id) ? [] : id))
  const absent = [...new Set([...admitted.keys(), ...unmet])]
    .filter((id) => !nodes.some((one) => one.id === id))
    .map((id) => ({
      id,
      name: nameOf(facts, id),
      standing: admitted.get(id)?.isGuest ? 'guest' : 'member',
      removed: admitted.get(id)?.isRemoved ?? false,
      certificate: certificateView(facts, id),
    }))
    .sort((a, b) => naturalOrder(a.name, b.name))
  const view = { id: node.id, name: node.name, health_score: facts.healthScore }
  const revoked = (facts.revoked?.() ?? [])
    .toSorted((a, b) => b.at - a.at)
    .map(({ at, id }) => ({ id, name: nameOf(facts, id), at: iso(at) }))
  return { view, nodes, unreached, absent, revoked }
}

/** Background jobs: `horizon`, which one node runs for the whole swarm, and this node's own. */
export function jobsView(facts: StatusFacts, { audit, digest, done, fold, holder }: JobsReport): object {
  const { indexLag, items, node, sync, vectors } = facts
  const own = (job: string, isWorking: boolean, result: object): object => ({
    job,
    of: 'node',
    node: { id: node.id, name: node.name },
    here: true,
    state: isWorking ? 'working' : 'waiting',
    done: null,
    left: null,
    text: null,
    ...result,
  })
  const here = holder?.id === node.id
  const state = here ? 'waiting' : holder ? 'elsewhere' : 'unassigned'
  const summary = digest && { text: digest.text, digest: { ...digest.digest, is_part: digest.digest.isPart } }
  return {
    jobs: [
      own('audit', false, { text: audit }),
      own('horizon', false, { of: 'swarm', node: holder, here, state, text: sync.forgettingHeldUp }),
      own('fold', done !== null, { done, ...fold }),
      own('digest', done !== null, { done, ...summary }),
      own('index', indexLag, { text: indexLag ? null : `${counted(items, 'item')} indexed` }),
      own('vectors', vectors.waiting > 0 && vectors.trouble === null, {
        done: vectors.items,
        left: vectors.waiting,
        text: vectors.trouble ?? vectors.space,
      }),
    ],
  }
}
