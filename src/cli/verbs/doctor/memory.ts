import { asSwarmError } from '../../../common/index.ts'
import { readText } from '../../../common/files/index.ts'
import { call, type LocalNode } from '../../client.ts'
import { latencyOf, mebibytes, type ShownMemoryStatus, vectorsOf } from '../memory.ts'
import type { Status } from '../status.ts'
import { type Check, ok, problem, warning } from './check.ts'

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
export async function checkPeerMemory(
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
export function memoryChecks(memory: ShownMemoryStatus | null): readonly Check[] {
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
    ...pgvectorChecks(facts),
    (isSlow ? warning : ok)(
      'memory latency',
      latencyOf(latency),
      isSlow && 'check the network and the load of the server',
    ),
  ]
}

/** pgvector 0.8.3 and 0.8.4 fixed the vacuuming of HNSW indexes, which follows each expiry of memories. */
const PGVECTOR_SOUND = '0.8.4'

function pgvectorChecks({ pgvector, vectors }: NonNullable<ShownMemoryStatus['facts']>): readonly Check[] {
  if (vectors !== 'pgvector' || pgvector === undefined) return []
  if (pgvector.localeCompare(PGVECTOR_SOUND, 'en', { numeric: true }) >= 0) return [ok('pgvector', pgvector)]
  return [
    warning(
      'pgvector',
      `version ${pgvector} can corrupt its index, or fail writes, during a vacuum`,
      `install pgvector ${PGVECTOR_SOUND} or later on the server, then in psql: ALTER EXTENSION vector UPDATE; REINDEX SCHEMA CONCURRENTLY public; (or the memory's own schema)`,
    ),
  ]
}
