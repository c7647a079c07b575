import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { MemoryPort } from '../../src/api/operations/index.ts'
import { type MemoryDraft, MemoryService } from '../../src/node/memory/index.ts'
import { openMemoryHere } from './memory-here.ts'
import type { Scope } from './scope.ts'
import { openOutbox } from '../../src/node/outbox.ts'
import { localDb } from './local.ts'

/** Opens the memory module on a file of its own, which has this content at first. */
export async function realMemory(
  scope: Scope,
  content = '',
): Promise<MemoryPort & { readonly service: MemoryService }> {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-memory-'))
  writeFileSync(join(folder, 'memory.db'), content)
  const outbox = openOutbox<MemoryDraft>(localDb(), { table: 'memory_waits', entriesMax: 100, read: () => undefined })
  let now = Date.UTC(2026, 10, 22)
  const service = new MemoryService({
    open: () => openMemoryHere(join(folder, 'memory.db')),
    outbox,
    // Each call gets a later time.
    clock: { now: () => now++ },
    node: 'a',
    retention: { ageMsMax: null, countMax: 1_000_000 },
    note: () => {},
  })
  scope.after(async () => {
    await service.close()
    rmSync(folder, { recursive: true })
  })
  await service.start()
  return {
    service,
    visibility: 'swarm',
    projects: (url) => (url === undefined ? [] : ['p_1']),
    projectNames: () => [],
    isThere: () => true,
    status: () => service.refreshed(),
    ask: (op) => service.answer(op, { node: 'a', isOwn: true }),
  }
}
