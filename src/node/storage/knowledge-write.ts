import type { Database } from 'better-sqlite3'
import { codeOf, HISTORY_KEPT, type NodeId, nodeOf, type OriginId, type SubjectId } from '../../common/index.ts'
import type { Collected, Numbers, Revision, SideTableEntry } from '../../knowledge/index.ts'
import {
  checksum,
  type CommitIndex,
  hashOf,
  isItem,
  isPrivate,
  kindOf,
  moreOf,
  type RevisionRow,
  storedRevision,
} from './knowledge-schema.ts'

/** Items collected in one call: a few milliseconds, after which commits run. */
const ITEMS_PER_TURN = 256

/** Selects the ids of the versions that those of `all_of` replace. */
const FOLLOWED = "SELECT one.value FROM all_of, json_each(nullif(all_of.more, ''), '$.follows') one"

type Removed = Collected['removed'][number]
type Tombstone = Pick<RevisionRow, 'hlc' | 'item' | 'origin'>

/** `isPrivate` in SQL. Private versions must not decide which public ones are collected: other nodes lack them. */
const isPrivateIn = (table: string): string => `(${table}.origin GLOB '*.private-*')`

/** The port's writes, with heads, counters and the numbers of deleted revisions. They run between `begin` and `end`. */
export function knowledgeWrites(db: Database) {
  const known = db.prepare<[string, number], RevisionRow>('SELECT * FROM revisions WHERE origin = ? AND seq = ?')
  const insert = db.prepare('INSERT INTO revisions VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)')
  const addHash = db.prepare('INSERT OR IGNORE INTO versions VALUES (?, ?)')
  // The order of `isNewer` as a row value; a test compares both. Without the `+`, SQLite plans a join at each call.
  const headBefore = db.prepare<unknown[], { live: number; older: number }>(
    `SELECT h.live, (r.hlc, r.priority, r.origin, r.seq) < (?, ?, ?, ?) AS older
     FROM heads h JOIN revisions r ON r.row = h.row WHERE h.item = +?`,
  )
  const setHead = db.prepare(
    `INSERT INTO heads (item, row, kind, live) VALUES (?, ?, ?, ?)
     ON CONFLICT (item) DO UPDATE SET row = excluded.row, kind = excluded.kind, live = excluded.live`,
  )
  // `versionsOf` in SQL: counts distinct contents that no later version replaces, besides the winner.
  const copiesOf = db
    .prepare<[string], number>(
      `WITH all_of AS (
         SELECT more, row_number() OVER (ORDER BY hlc DESC, priority DESC, origin DESC, seq DESC) = 1 AS wins,
           lower(hex(substr(revision_hash(item, origin, seq, hlc, priority, deleted, body, more), 1, 8))) AS id,
           CASE WHEN deleted THEN '' WHEN json_valid(body) THEN json_remove(body, '$.provenance') ELSE body END AS content
         FROM revisions WHERE item = ?)
       SELECT count(DISTINCT content) - 1 FROM all_of WHERE wins OR id NOT IN (${FOLLOWED})`,
    )
    .pluck()
  const setCopies = db.prepare('UPDATE heads SET copies = ? WHERE item = ?')
  const inRow = db.prepare<[number], RevisionRow>('SELECT * FROM revisions WHERE row = ?')
  const deleteRow = db.prepare('DELETE FROM revisions WHERE row = ?')
  const deleteHash = db.prepare('DELETE FROM versions WHERE hash = ?')
  const deleteHead = db.prepare('DELETE FROM heads WHERE item = ?')
  const headOf = db.prepare<[string], { row: number; live: number; copies: number }>(
    'SELECT row, live, copies FROM heads WHERE item = ?',
  )
  const newest = db.prepare<[string], Pick<RevisionRow, 'item' | 'row' | 'deleted' | 'body'>>(
    `SELECT item, row, deleted, body FROM revisions WHERE item = ?
     ORDER BY hlc DESC, priority DESC, origin DESC, seq DESC LIMIT 1`,
  )
  const counter = db.prepare<[string], number>('SELECT value FROM counters WHERE name = ?').pluck()
  const setCounter = db.prepare('UPDATE counters SET value = ? WHERE name = ?')

  const deletedItems = db.prepare<[{ readonly horizon: number; readonly limit: number }], Tombstone>(
    // Only items of one author: the node id is the part of the origin before the first dot.
    `SELECT r.item, r.origin, r.hlc FROM revisions r
       WHERE r.deleted = 1 AND r.hlc <= @horizon AND r.item GLOB 'k_*' AND NOT EXISTS (
         SELECT 1 FROM revisions other WHERE other.item = r.item AND other.hlc <= @horizon
           AND (${isPrivateIn('r')} OR NOT ${isPrivateIn('other')})
           AND ((other.hlc, other.priority, other.origin, other.seq) > (r.hlc, r.priority, r.origin, r.seq)
             OR substr(other.origin, 1, instr(other.origin, '.')) <> substr(r.origin, 1, instr(r.origin, '.'))))
       ORDER BY r.hlc LIMIT @limit`,
  )
  const longHistories = db
    .prepare<[number, string, number], string>(
      `SELECT item FROM revisions WHERE hlc <= ? AND item > ? GROUP BY item
       HAVING count(*) > ${HISTORY_KEPT} ORDER BY item LIMIT ?`,
    )
    .pluck()
  const anyPrivate = db.prepare(`SELECT 1 FROM revisions r WHERE item = ? AND ${isPrivateIn('r')}`)
  const ofItem = db.prepare<[string, number], RevisionRow>('SELECT * FROM revisions WHERE item = ? AND hlc <= ?')
  const superseded = db.prepare<[item: string, horizon: number, withPrivate: 0 | 1], RevisionRow>(
    `WITH all_of AS (
       SELECT *, lower(hex(substr(revision_hash(item, origin, seq, hlc, priority, deleted, body, more), 1, 8))) AS id
       FROM revisions WHERE item = ? AND hlc <= ? AND (? OR NOT ${isPrivateIn('revisions')}))
     SELECT * FROM all_of WHERE id IN (${FOLLOWED}) ORDER BY hlc DESC, priority DESC, origin DESC, seq DESC`,
  )
  const authorCount = db
    .prepare<[string, number], number>(
      `SELECT count(DISTINCT substr(origin, 1, instr(origin, '.'))) FROM revisions
       WHERE item = ? AND hlc <= ? AND NOT ${isPrivateIn('revisions')}`,
    )
    .pluck()
  const numbered = db.prepare<[string, number, number, number, keepsCurrent: number, number], RevisionRow>(
    `SELECT * FROM revisions r WHERE origin = ? AND seq BETWEEN ? AND ? AND hlc <= ?
       AND NOT (? AND NOT deleted AND row IS (SELECT row FROM heads WHERE item = r.item)) ORDER BY seq LIMIT ?`,
  )
  // Ranges do not overlap, so the search starts at the last one that begins before `from`.
  const touching = db.prepare<
    [{ origin: string; sure: number; from: number; to: number }],
    { first: number; last: number }
  >(
    `SELECT first, last FROM gone WHERE origin = @origin AND sure = @sure AND last >= @from AND first BETWEEN
       coalesce((SELECT max(first) FROM gone WHERE origin = @origin AND sure = @sure AND first <= @from), 0) AND @to`,
  )
  const deleteGone = db.prepare('DELETE FROM gone WHERE origin = ? AND sure = ? AND first = ?')
  const addGone = db.prepare('INSERT INTO gone (origin, sure, first, last) VALUES (?, ?, ?, ?)')
  const unmark = db.prepare('DELETE FROM gone WHERE sure = 0')
  const putEntry = db.prepare('INSERT INTO shelf VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET body = excluded.body')
  const removeEntry = db.prepare('DELETE FROM shelf WHERE kind = ? AND key = ?')

  const counts = { items: 0, conflicts: 0, hlcMax: 0 }
  const countNames = Object.keys(counts) as (keyof typeof counts)[]
  /** The last item whose history was trimmed; the next `collect` continues after it. */
  let historyCursor = ''
  /** Items whose conflicts must be counted again. Only an item with an earlier version can have one. */
  const changed = new Set<string>()

  function makeHead({ body, deleted, item, row }: Pick<RevisionRow, 'item' | 'row' | 'deleted' | 'body'>): void {
    const live = isItem(item) ? 1 - deleted : 0
    setHead.run(item, row, kindOf(body), live)
    counts.items += live
  }

  /** Counts once for all changes of a call, because counting reads every version of an item. */
  function countCopies(): void {
    for (const item of changed) {
      const before = headOf.get(item)?.copies
      if (before === undefined) continue
      const copies = copiesOf.get(item) ?? 0
      if (copies === before) continue
      setCopies.run(copies, item)
      counts.conflicts += Number(copies > 0) - Number(before > 0)
    }
    changed.clear()
  }

  function add(fields: Omit<RevisionRow, 'row'>, wantedRow: number | null): number {
    const { item, origin, seq, hlc, priority, deleted, crc, sig, body, more } = fields
    const added = insert.run(wantedRow, item, origin, seq, hlc, priority, deleted, crc, sig, body, more)
    const row = Number(added.lastInsertRowid)
    if (!isPrivate(origin)) addHash.run(hashOf(fields), row)
    counts.hlcMax = Math.max(counts.hlcMax, hlc)
    const head = headBefore.get(hlc, priority, origin, seq, item)
    if (head?.older !== 0) {
      counts.items -= head?.live ?? 0
      makeHead({ item, row, deleted, body })
    }
    if (head && isItem(item)) changed.add(item)
    return row
  }

  /** Deletes one row and determines the head of its item again. */
  function remove({ item, row }: Pick<RevisionRow, 'item' | 'row'>, hash: Buffer): void {
    deleteRow.run(row)
    deleteHash.run(hash)
    const head = headOf.get(item)
    if (!head) return
    if (head.row === row) {
      counts.items -= head.live
      const next = newest.get(item)
      if (!next) {
        counts.conflicts -= Number(head.copies > 0)
        deleteHead.run(item)
        return
      }
      makeHead(next)
    }
    if (isItem(item)) changed.add(item)
  }

  /** Adds a range to the table `gone`, merged with the ranges that it overlaps or touches. */
  function addGoneRange(origin: string, sure: 0 | 1, from: number, to: number): void {
    const near = touching.all({ origin, sure, from: from - 1, to: to + 1 })
    for (const { first } of near) deleteGone.run(origin, sure, first)
    const first = Math.min(from, ...near.map((range) => range.first))
    addGone.run(origin, sure, first, Math.max(to, ...near.map((range) => range.last)))
  }

  const removeRows = (rows: readonly RevisionRow[], sure: 0 | 1): readonly Removed[] =>
    rows.map((row) => {
      const { origin, seq } = row
      const hash = hashOf(row)
      remove(row, hash)
      addGoneRange(origin, sure, seq, seq)
      return { item: row.item as SubjectId, origin: origin as OriginId, seq, hash: hash.toString('hex') }
    })

  /** Returns a tombstone and what it deletes. A private version stays if another node deleted the item. */
  const deletedBy = ({ hlc, item, origin }: Tombstone): readonly RevisionRow[] =>
    ofItem.all(item, hlc).filter((row) => nodeOf(row.origin as OriginId) === nodeOf(origin as OriginId))

  /** Returns the replaced versions of an item beyond the newest HISTORY_KEPT. */
  function surplusOf(item: string, horizon: number, keepsContested: boolean): readonly RevisionRow[] {
    const surplus = (withPrivate: 0 | 1) => superseded.all(item, horizon, withPrivate).slice(HISTORY_KEPT)
    const own = anyPrivate.get(item) ? surplus(1).filter(({ origin }) => isPrivate(origin)) : []
    return keepsContested && (authorCount.get(item, horizon) ?? 0) > 1 ? own : [...surplus(0), ...own]
  }

  const collected = (removed: readonly Removed[], more: boolean): Collected => {
    countCopies()
    const { conflicts, items } = counts
    return { removed, more, items, conflicts }
  }

  const methods = {
    commit(revisions: readonly Revision[]): CommitIndex {
      const stored: [number, number][] = []
      const refused: (readonly [index: number, held: Revision])[] = []
      const displaced: Revision[] = []
      for (const [index, revision] of revisions.entries()) {
        const { deleted, origin, seq } = revision
        const fields = { ...revision, deleted: Number(deleted), more: moreOf(revision) }
        const held = known.get(origin, seq)
        if (held !== undefined) {
          const hash = hashOf(held)
          const order = hashOf(fields).compare(hash)
          // If two revisions have the same number, every node keeps the smaller address, in any order of arrival.
          if (order > 0) refused.push([index, storedRevision(held).revision])
          if (order >= 0) continue
          displaced.push(storedRevision(held).revision)
          remove(held, hash)
        }
        stored.push([index, add({ ...fields, crc: checksum(fields) }, null)])
      }
      countCopies()
      const { conflicts, items } = counts
      return { stored, refused, displaced, items, conflicts }
    },

    collect(horizon: number, keepsContested = false): Collected {
      const gone = deletedItems.all({ horizon, limit: ITEMS_PER_TURN })
      const removed = gone.flatMap((tombstone) => removeRows(deletedBy(tombstone), 1))
      // Trims histories only after all deleted items have been removed.
      if (gone.length === ITEMS_PER_TURN) return collected(removed, true)
      const items = longHistories.all(horizon, historyCursor, ITEMS_PER_TURN)
      for (const item of items) removed.push(...removeRows(surplusOf(item, horizon, keepsContested), 1))
      const more = items.length === ITEMS_PER_TURN
      historyCursor = more ? (items.at(-1) ?? '') : ''
      return collected(removed, more)
    },

    drop(numbers: Numbers, horizon: number, keeper: NodeId | null): Collected {
      const removed: Removed[] = []
      for (const [origin, ranges] of numbers)
        for (const [from, to] of ranges) {
          const left = ITEMS_PER_TURN - removed.length
          if (left <= 0) return collected(removed, true)
          const rows = numbered.all(origin, from, to, horizon, Number(nodeOf(origin) === keeper), left)
          // A current tombstone goes only with what it deletes, or the item would return.
          const tombstones = rows.filter(({ deleted, item, row }) => deleted === 1 && headOf.get(item)?.row === row)
          removed.push(...removeRows(rows, 0))
          for (const one of tombstones) removed.push(...removeRows(deletedBy(one), 0))
        }
      return collected(removed, removed.length >= ITEMS_PER_TURN)
    },

    erase(rows: readonly number[]): Collected {
      const found = rows.flatMap((row) => inRow.all(row))
      return collected(removeRows(found, 1), false)
    },

    markGone(numbers: Numbers): void {
      for (const [origin, ranges] of numbers) for (const [from, to] of ranges) addGoneRange(origin, 0, from, to)
    },
    unmarkGone: (): void => void unmark.run(),

    writeSideTable(put: readonly SideTableEntry[], remove: readonly Omit<SideTableEntry, 'body'>[]): void {
      for (const { kind, key } of remove) removeEntry.run(kind, key)
      for (const { kind, key, body } of put) putEntry.run(kind, key, body)
    },
  }

  return {
    methods,
    /** Reads the counters again, since another process may have written. */
    begin(): void {
      for (const one of countNames) counts[one] = counter.get(one) ?? 0
    },
    end(): void {
      countCopies()
      for (const one of countNames) setCounter.run(counts[one], one)
    },
    /** Starts over with the histories, because the failed transaction may have trimmed some. */
    abandon(): void {
      historyCursor = ''
    },
    /** Adds a row of a damaged file, under its old number if that is free. Returns false when it exists already. */
    restore(row: RevisionRow): boolean {
      if (known.get(row.origin, row.seq) !== undefined) return false
      try {
        add(row, row.row)
      } catch (thrown) {
        if (codeOf(thrown) !== 'SQLITE_CONSTRAINT_PRIMARYKEY') throw thrown
        add(row, null)
      }
      return true
    },
  }
}
