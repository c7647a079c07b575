import type { Gateway, Live } from '../api/gateway/index.ts'
import type { StatusFacts } from '../api/schemas/index.ts'
import { nodeId } from '../common/index.ts'
import { certificateEnd } from '../swarm/admission/index.ts'
import type { TransportReport } from '../swarm/network/index.ts'
import { createBackups } from './backups.ts'
import type { NodeContext } from './context.ts'
import { withExclusion } from './gateway-ports.ts'
import type { Lan } from './lan.ts'
import type { Modules } from './modules.ts'
import type { Traffic } from './reports/index.ts'
import type { Core } from './start-engine.ts'
import type { NodeData } from './stores.ts'
import type { Admitted } from './swarm-entry.ts'

interface StatusParts extends Admitted, Core {
  readonly backups: ReturnType<typeof createBackups>
  readonly data: NodeData
  readonly modules: Modules
  readonly live: Live
  readonly traffic: Traffic
  readonly lan: Lan | null
  /** Returns undefined until the API listens. */
  readonly gateway: () => Gateway | undefined
}

/** Returns a function that collects the present state of all parts, for `status`, the dashboard and the metrics. */
export function statusFacts(
  { clock, config, name, paths, state, version }: NodeContext,
  parts: StatusParts,
): () => Promise<StatusFacts> {
  const { admission, backups, data, engine, entry, gateway, key, lan, live, load, modules, tag, traffic, transport } =
    parts
  const { role, swarm } = parts.membership
  const since = clock.now()
  const reported = async (): Promise<TransportReport> => {
    const { peers, ...report } = await transport.report()
    return { ...report, peers: peers.filter(({ connected, id }) => connected || !engine.isRemoved(id)) }
  }
  return async () => ({
    ...withExclusion(engine.status(), entry),
    backups: backups.facts,
    load: load.numbers,
    traffic: traffic.total,
    ...(load.isEnding ? { stage: 'draining' } : {}),
    live: live.numbers,
    logs: data.logs.sizes,
    node: { id: key.self, name, role, version, since, pid: process.pid },
    swarm: {
      open: config.admission === 'open',
      id: swarm,
      fingerprint: tag,
      founded: admission.founded,
      alone: admission.isAlone,
      has_key: admission.hasKey,
      key: {
        held_by_peer: admission.appointing.holder !== undefined,
        too_old: [],
        lost: admission.hasLostKey,
      },
      certificate: {
        roles: admission.certificate.roles,
        owner: admission.certificate.owner,
        issuer: admission.certificate.issuer,
        expires: certificateEnd(admission.certificate),
        may_admit: admission.mayAdmit,
        admits_until: admission.admitsUntil,
      },
      waiting: entry.waiting,
      searching: entry.isSearching,
      excluded: entry.exclusion,
    },
    certificateOf: (id) => admission.certificateOf(nodeId(id)),
    admitted: () =>
      admission.known
        .filter((one) => admission.authority.judge(one.node, one).ok)
        .map(({ node: id }) => ({ id, isGuest: engine.isGuest(id), isRemoved: engine.isRemoved(id) })),
    revoked: () =>
      admission.known.flatMap(({ node: id }) => {
        const at = admission.authority.revokedAt(id)
        return at === undefined ? [] : { id, at }
      }),
    peopleHelped: () => engine.peopleHelped(),
    hiddenItems: () => engine.hiddenItems(),
    purged: engine.purgedNote(),
    memory: modules.memory?.status() ?? null,
    failingEndpoints: [modules.adviser, modules.embedder].flatMap((one) => one?.failing ?? []),
    memoryBytes: process.memoryUsage.rss(),
    api: {
      socket: paths.socket,
      url: gateway()?.url ?? '',
      lan: lan && { urls: gateway()?.lanUrls ?? [], ...lan.facts },
    },
    stateDir: state.root,
    transport: await reported(),
  })
}
