import { SwarmError } from '../common/index.ts'
import type { MemoryOutbox } from './memory/index.ts'
import type { LocalDb } from './storage/index.ts'

interface OutboxOptions<Entry> {
  readonly table: 'memory_projects' | 'memory_waits'
  /** The queue is full when it has this many entries, or characters of JSON. */
  readonly entriesMax?: number
  readonly charsMax?: number
  /** Returns undefined for an entry of another version. */
  readonly read: (value: unknown) => Entry | undefined
}

const charsOf = (entries: readonly unknown[]): number => JSON.stringify(entries).length

/** Opens a queue in `local.db`. An entry is on disk before `add` resolves. */
export function openOutbox<Entry>(db: LocalDb, options: OutboxOptions<Entry>): MemoryOutbox<Entry> {
  const { charsMax = Infinity, entriesMax = Infinity, read } = options
  const table = db.table<unknown>(options.table)
  let entries: Entry[] = table.all().flatMap((value) => read(value) ?? [])
  let chars = charsOf(entries)
  return {
    get size() {
      return entries.length
    },
    oldest: (count) => entries.slice(0, count),
    async add(entry) {
      if (entries.length >= entriesMax || chars + charsOf([entry]) > charsMax)
        throw new SwarmError(
          'SWARM_OVERLOADED',
          `${entries.length} entries are waiting to be stored, the maximum`,
          'Fix the connection to the memory; see `mcp-swarm memory status`.',
        )
      table.add('', entry)
      entries.push(entry)
      chars += charsOf([entry])
    },
    async drop(count) {
      const left = entries.slice(count)
      db.durably(() => {
        table.remove('')
        for (const entry of left) table.add('', entry)
      })
      // A memory that is forgotten later must not stay in the write-ahead log.
      db.emptyLog()
      entries = left
      chars = charsOf(left)
    },
  }
}
