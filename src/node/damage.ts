import { appendFileSync, statSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { iso, orUndefined, toPromise } from '../common/index.ts'
import { listNames, type NodePaths, stateError } from '../common/files/index.ts'
import type { BrowsePage, SearchIndex } from '../resolve/index.ts'
import { readAudit } from './audit/index.ts'
import { type NodeContext, trying } from './context.ts'

/*
 * Records damage that may have lost data. After a repair the node looks healthy and its log moves on, so `doctor` reads
 * these records until its user acknowledges them.
 */

/** Backups of the audit log that are looked for, the newest ones. */
const BACKUPS_MAX = 100
/** The limit of the search index. */
const PAGE_ITEMS = 1_000

/** Logs a loss and records it. `backup` is null if the loss needs one and none was found. */
export function recordDamage(context: NodeContext, what: string, backup?: string | null): void {
  const { clock, paths, remark } = context
  const file = paths.damage
  remark('warn', what)
  trying(context, () => {
    try {
      appendFileSync(file, `${JSON.stringify({ at: iso(clock.now()), what, backup })}\n`, {
        mode: 0o600,
        flush: true,
      })
    } catch (error) {
      throw stateError(file, error)
    }
  })
}

/** Returns the newest backup of this node that still exists: in its folder, or wherever `mcp-swarm backup` wrote it. */
export async function findNewestBackup({ audit, backups }: NodePaths): Promise<string | null> {
  const made = await readAudit(audit, { action: 'backup-made', limit: BACKUPS_MAX }).catch(() => undefined)
  const files = [
    ...listNames(backups).flatMap((name) => (name.endsWith('.backup') ? join(backups, name) : [])),
    ...(made?.entries ?? []).map(({ subject }) => subject).filter(isAbsolute),
  ]
  const found = files.flatMap((file) => orUndefined(() => ({ file, at: statSync(file).mtimeMs })) ?? [])
  return found.toSorted((a, b) => b.at - a.at)[0]?.file ?? null
}

/** Counts the items that the index of a damaged store has, and the repaired store lacks. It may lack the newest items. */
export async function countLost(index: SearchIndex, saved: ReadonlySet<string>): Promise<number> {
  let lost = 0
  let after: string | undefined
  do {
    const query = { facets: [], words: [], limit: PAGE_ITEMS, ...(after !== undefined && { after }) }
    const { hits, next } = await toPromise<BrowsePage>((done) => index.browse(query, done))
    lost += hits.filter(({ item }) => !saved.has(item)).length
    after = next ?? undefined
  } while (after !== undefined)
  return lost
}
