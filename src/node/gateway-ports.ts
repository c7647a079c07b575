import type { SwarmKeys } from '../api/operations/index.ts'
import { LOG_LEVELS, type LogLevel, naturalOrder, nodeId, SwarmError } from '../common/index.ts'
import { lockFile, type NodePaths, type StatePaths } from '../common/files/index.ts'
import { rolesFor, ticketId } from '../swarm/admission/index.ts'
import { createIdentity, encodeToken, generateNodeKey } from '../swarm/network/index.ts'
import { reportModule } from '../swarm/requests/index.ts'
import type { Engine, NodeStatus } from './engine/index.ts'
import { dropPrepared, prepareRoot, readRoot, replaceRoot } from './membership.ts'
import type { ReportPeers } from './reports/index.ts'
import { createPlaceCheck } from './state-dir.ts'
import type { SwarmEntry } from './swarm-entry.ts'

/** Maximum number of addresses in a token; one reachable member is enough. */
const ADDRESSES_MAX = 3

export function swarmKeysPort(parts: {
  readonly engine: Engine
  readonly state: StatePaths
  readonly paths: NodePaths
  readonly addresses: () => Promise<readonly string[]>
}): SwarmKeys {
  const { engine, state } = parts
  const checkPlace = createPlaceCheck(parts.paths)
  /** There is one file for the prepared key, which a second request would overwrite. */
  let isRekeying = false
  return {
    async token({ actor, guest, role, ttlMs, uses }) {
      const key = generateNodeKey()
      const roles = rolesFor(role)
      const ticket = await engine.ask('ticket', { key: key.self, roles, ttlMs, uses, guest, actor })
      const addresses = (await parts.addresses()).filter((address) => !isLocal(address)).slice(0, ADDRESSES_MAX)
      const { expires } = ticket
      return { token: encodeToken({ ticket, key, addresses }), id: ticketId(ticket), roles, uses, expires }
    },
    async rekey({ actor, graceMs }) {
      if (isRekeying)
        throw new SwarmError('SWARM_CONFLICT', 'another key is being signed at the moment', 'Try again in a moment.')
      checkPlace()
      isRekeying = true
      using held = new DisposableStack()
      held.defer(() => (isRekeying = false))
      // All nodes of the state directory share the key files.
      held.use(await lockFile(state.swarmKey))
      const stored = readRoot(state)?.self
      const key = generateNodeKey()
      prepareRoot(state, key)
      const { failure, until } = await engine
        .ask('rekey', { next: createIdentity(key), stored, graceMs, actor })
        .catch((error: unknown) => {
          dropPrepared(state)
          throw error
        })
      replaceRoot(state)
      if (failure) throw failure
      return { until }
    },
  }
}

/** Addresses that other machines cannot use. */
const isLocal = (address: string): boolean => /^\/ip4\/127\.|^\/ip6\/(?:::1|fe80)/.test(address)

/** Marks a node as degraded while its swarm does not accept it. A node that stops keeps its stage, for /readyz. */
export const withExclusion = (status: NodeStatus, { exclusion }: SwarmEntry): NodeStatus =>
  exclusion && status.stage !== 'draining' && status.stage !== 'stopped'
    ? { ...status, stage: 'degraded', reason: [exclusion, status.reason].filter(Boolean).join('; ') }
    : status

/** Returns the way to the reports of other nodes. */
export const reportPeers = (engine: Engine): ReportPeers => ({
  list: () =>
    engine
      .status()
      .members.filter(({ health, id }) => health === 'healthy' && engine.knowsModule(reportModule(id), [id]))
      .map(({ id, name }) => ({ id, name }))
      .sort((a, b) => naturalOrder(a.name, b.name)),
  ask: (id, question) => engine.ask('ask-report', { node: nodeId(id), question }),
})

/** Returns true for lines of the log that have this level or a higher one. */
export function isAtLeast(level: LogLevel): (line: string) => boolean {
  const wanted = LOG_LEVELS.slice(LOG_LEVELS.indexOf(level)).map((one) => `"level":"${one}"`)
  return (line) => wanted.some((one) => line.includes(one))
}
