import { writeFileSync } from 'node:fs'
import { z } from 'zod'
import { isNodeId, nodeId, type NodeId, readJson, SwarmError } from '../common/index.ts'
import { fileReason, readText } from '../common/files/index.ts'
import { reportModule } from '../swarm/requests/index.ts'
import { MEMORY_FILE } from '../swarm/router/index.ts'
import type { NodeContext } from './context.ts'
import type { Engine } from './engine/index.ts'

/** Nodes that are recorded; a node that was removed is preferred again when it returns. */
const USED_MAX = 8

const Used = z.array(
  z.object({ id: z.string().refine(isNodeId).transform(nodeId), name: z.string(), isFile: z.boolean() }),
)

/**
 * Returns a function that chooses the node whose memory a node without the module uses: the first one that it used,
 * for as long as that is a member. The function returns undefined if the router may choose, and throws SWARM_NO_NODE
 * if only a different memory can be reached.
 */
export function createMemoryNodeChooser(
  engine: Pick<Engine, 'isRemoved' | 'knowsModule' | 'status'>,
  { paths: { memoryNodes: file }, remark }: Pick<NodeContext, 'paths' | 'remark'>,
): () => NodeId | undefined {
  let used = Used.safeParse(readJson(readText(file))).data ?? []
  let last = used[0]
  const has = (id: NodeId, module: string): boolean => engine.knowsModule(module, [id])
  return () => {
    const { coordination, members, roster } = engine.status()
    const connected = members
      .filter(({ id }) => has(id, 'memory'))
      .map(({ id, name }) => ({ id, name, isFile: has(id, MEMORY_FILE) }))
      .toSorted((a, b) => (a.id < b.id ? -1 : 1))
    // After a start, the roster lacks members until this node has a leader and has applied the log.
    const { applied, commit, leader } = coordination
    const isCurrent = leader !== null && applied >= commit && roster.length > 0
    const isMember = (id: NodeId): boolean =>
      !engine.isRemoved(id) && (!isCurrent || [...roster, ...members].some((one) => one.id === id))
    const isDisabled = (id: NodeId): boolean => has(id, reportModule(id)) && !has(id, 'memory')
    const before = JSON.stringify(used)
    used = used.map((one) => connected.find(({ id }) => id === one.id) ?? one)
    const first = used.find(({ id }) => isMember(id) && !isDisabled(id))
    const chosen =
      connected.find((one) => one === first) ??
      // A container without a volume returns under its name, with a new identity.
      connected.find(({ name }) => name === first?.name) ??
      first ??
      connected.find(({ isFile }) => isFile === last?.isFile) ??
      connected[0]
    if (!chosen) return undefined
    if (!used.includes(chosen)) used = [...used, chosen].slice(-USED_MAX)
    try {
      if (JSON.stringify(used) !== before) writeFileSync(file, JSON.stringify(used), { mode: 0o600, flush: true })
    } catch (error) {
      remark('warn', `${file} cannot be saved: ${fileReason(error)}`)
    }
    if (last && last.id !== chosen.id && (last.isFile || chosen.isFile))
      remark(
        'warn',
        `memory: this node uses the memory of ${chosen.name}, which lacks what was stored on ${last.name === chosen.name ? 'its former identity' : last.name}`,
      )
    last = chosen
    // Nodes without a file are taken to share one server.
    const same = connected.filter(({ id, isFile }) => id === chosen.id || (!isFile && !chosen.isFile))
    if (same.length === connected.length) return undefined
    if (same[0]) return same[0].id
    throw new SwarmError(
      'SWARM_NO_NODE',
      `this node uses the memory of ${chosen.name}, which cannot be reached`,
      `Start it. To use the separate memory of ${connected[0]?.name} instead: mcp-swarm nodes remove ${chosen.name}`,
    )
  }
}
