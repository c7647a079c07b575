import { lazyStarter } from '../answer/starter/index.ts'
import type { NodeId } from '../common/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import { MEMORY_FILE } from '../swarm/router/index.ts'
import { Adviser } from './adviser/index.ts'
import type { StartContext } from './context.ts'
import { memoryUrl, openMemory } from './memory-module.ts'
import { EmbeddingEndpoint, endpointOf } from './memory/embeddings/index.ts'
import { LocalDb } from './storage/index.ts'

/** Timeout for closing the memory, whose server may be down; unsent questions wait on disk. Milliseconds. */
const MEMORY_STOP_MS = 1_000
const MEMORY_TICK_MS = 1_000

/** Opens the optional parts that the settings ask for. `names` are those that the node offers to its peers. */
export async function openModules(context: StartContext, self: NodeId, local: LocalDb) {
  const { config, onStop, opened, remark } = context
  const endpoint = endpointOf(config.embeddings)
  const embedder = opened(endpoint && new EmbeddingEndpoint(endpoint))
  if (endpoint)
    remark('info', `texts of questions and items are sent to ${endpoint.url}, redacted, to compute vectors`)
  const drafts = endpointOf(config.adviser, 'adviser')
  const adviser = opened(drafts && new Adviser(drafts))
  if (drafts) remark('info', `goals without a guide are sent to ${drafts.url}, redacted, for a draft`)
  const memory = await openMemory(context, self, local, embedder)
  if (memory) {
    onStop(() => memory.close(), MEMORY_STOP_MS)
    onStop(systemTimers.every(MEMORY_TICK_MS, () => void memory.tick()))
  }
  const starter = config.starter ? lazyStarter((text) => remark('warn', text)) : () => undefined
  const names = [
    ...(config.embeddings.url === '' ? [] : ['embeddings']),
    ...config.with,
    ...(config.with.includes('memory') && memoryUrl(config) === '' ? [MEMORY_FILE] : []),
  ]
  return { adviser, embedder, memory, names, starter }
}
export type Modules = Awaited<ReturnType<typeof openModules>>
