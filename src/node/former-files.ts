import { existsSync } from 'node:fs'
import { type CaptureEntry, Captures, type WayEvent, WayResults } from '../capture/index.ts'
import type { Run } from '../capture/runs/index.ts'
import { fields, isItemId, isObject, readJson } from '../common/index.ts'
import { formerPaths, readTextIfThere, tryRemove } from '../common/files/index.ts'
import { withoutKeys } from '../privacy/safety/index.ts'
import type { NodeContext } from './context.ts'
import { type ErrorEvent, keyOfEvent } from './reports/index.ts'
import { CommandLog, type LocalDb } from './storage/index.ts'

/* Moves the journals and JSON files of release 0.3.0 into `local.db`. */

type Former = Exclude<keyof ReturnType<typeof formerPaths>, 'reviewed' | 'waiting'>
/** A line of a journal. */
type Line = Readonly<Record<string, unknown>>

/** For each file, the function that takes its text. `history` completes what `captures` has. */
function importersFor(db: LocalDb, now: number): Readonly<Record<Former, (text: string) => void>> {
  const log = new CommandLog(db)
  const each =
    <Of>(take: (line: Of) => unknown, ...needed: readonly string[]) =>
    (text: string): void =>
      // A crash may have cut a line.
      linesOf(text).forEach((line) => needed.every((name) => fields(line)[name] !== undefined) && take(line as Of))
  return {
    projects: (text) => db.table('state').put('projects', text),
    commits: (text) => db.table('state').put('commits', text),
    memoryWaits: each((draft) => db.table('memory_waits').add('', draft)),
    memoryProjects: each((name) => db.table('memory_projects').add('', name)),
    traffic: each((counted) => db.table('traffic').add('', counted)),
    shown: each((receipt) => db.table('receipts').add('', receipt)),
    upgrades: each((upgrade) => db.table('upgrades').add('', upgrade), 'at', 'packages'),
    errors: each((event: ErrorEvent) => db.table('errors').add(keyOfEvent(event), event, event.at), 'at'),
    captures: each((entry: CaptureEntry) => db.table('captures').put(entry.id, entry), 'id', 'result'),
    history: (text) => importRepairs(db, linesOf(text).filter(isObject)),
    ways: each(
      ({ key, root, ...event }: WayEvent & { root: string; key: string }) =>
        new WayResults(db.table('ways')).addByKey(root, key, event),
      'root',
      'key',
    ),
    runs: each(
      ({ at, facts, key, ...run }: Run & { key: string }) =>
        log.append({ at, result: run.error === null ? 'passed' : 'failed', key, environment: facts, run }),
      'key',
      'facts',
      'at',
    ),
    checks: each(
      ({ commit: head, root: clone, run }: Record<'commit' | 'root' | 'run', string>) => {
        const [, folder = '', command = run] = /^\(cd (.+?) && (.*)\)$/.exec(run) ?? []
        log.append({ at: now, result: 'passed', clone, folder, command, head })
      },
      'root',
      'run',
    ),
  }
}

const linesOf = (text: string): readonly unknown[] =>
  text
    .split('\n')
    .map(readJson)
    .filter((line) => line !== undefined)

/** Adds how long each repair took to its capture. Repairs from before the list of captures get one. */
function importRepairs(db: LocalDb, lines: readonly Line[]): void {
  const table = db.table<CaptureEntry>('captures')
  const [captures, earlier] = [new Captures(table), new Set(table.all())]
  for (const [index, { at, command, isCaptured, item, problem, root, took }] of lines.entries()) {
    if (typeof item !== 'string' || !isItemId(item) || typeof at !== 'number') continue
    if (lines.slice(index).some(({ dropped }) => dropped === item)) continue
    const result = isCaptured ? 'saved' : 'worked'
    const repair = { result, item, took: typeof took === 'number' ? took : undefined } as const
    const entry = earlier.values().find((one) => one.item === item && one.result === result)
    if (entry && earlier.delete(entry)) table.put(entry.id, { ...entry, ...repair })
    else {
      const failure = { root: String(root), command: withoutKeys(String(command)), problem: String(problem) }
      captures.add({ id: `h${index}`, at: at - (repair.took ?? 0), ...failure, ...repair })
    }
  }
}

/** Imports the files that exist, and deletes them once their content is on disk. Throws a SwarmError. */
export async function importFormerFiles(db: LocalDb, { clock, paths }: NodeContext): Promise<void> {
  const former = formerPaths(paths)
  for (const [name, take] of Object.entries(importersFor(db, clock.now()))) {
    const files = [`${former[name as Former]}.old`, former[name as Former]].filter((file) => existsSync(file))
    if (files.length === 0) continue
    const texts = await Promise.all(files.map(readTextIfThere))
    db.durably(() => take(texts.join('\n')))
    files.forEach((file) => tryRemove(file))
  }
}
