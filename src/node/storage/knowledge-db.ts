import {
  type Clock,
  type Done,
  interning,
  type ItemId,
  ok,
  type OriginId,
  readJson,
  SetSum,
  toPromise,
} from '../../common/index.ts'
import {
  type Claim,
  type CommitReport,
  derivedIn,
  solutionIn,
  type KnowledgeStore,
  nameIn,
  type Revision,
  type StoredRevision,
} from '../../knowledge/index.ts'
import { copied, type CopySource } from './backup.ts'
import type { ClaimRow, CommitIndex, OpenedState } from './knowledge-schema.ts'
import type { KnowledgeMethods } from './knowledge-service.ts'
import {
  type FileOptions,
  type MethodCaller,
  methodCaller,
  portOf,
  type WorkerCall,
  WorkerClient,
  workerEntry,
} from './worker.ts'

export interface KnowledgeDbOptions {
  /** Its directory is created when missing. Next to it are `-wal`, `-shm`, and copies of damaged files. */
  readonly file: string
  readonly clock: Clock
}

/** A sum is split into this many calls, by the first byte of the content address, so that commits run in between. */
const SUM_TURNS = 256
const BUCKETS = 256
/** Claims or records per message: a few hundred thousand would exceed the thread's memory limit. */
const PAGE_ROWS = 20_000

/**
 * The knowledge store in one SQLite file, in a thread of its own. `commit` is acknowledged after a sync; all waiting
 * commits share one. `open` rejects with SWARM_STATE_DIR, SWARM_DISK_FULL, SWARM_STORE_IO; a damaged file is kept
 * under another name, and its readable part is recovered.
 */
export function openKnowledgeStore({ file, clock }: KnowledgeDbOptions): KnowledgeStore & CopySource {
  const worker = new WorkerClient<FileOptions, WorkerCall<KnowledgeMethods>>({
    entry: workerEntry('knowledge-worker'),
    name: 'the knowledge store',
  })
  const call = methodCaller(worker)
  return {
    ...knowledgeCalls(call, SUM_TURNS),
    open: async () => {
      const state = (await worker.open({ file, now: clock.now() })) as OpenedState
      const claims = await inPages(
        (after, done) => call('claims', [after, state.row, PAGE_ROWS], done),
        claimReader(),
      )
      const records = await inPages((after, done) => call('records', [after, state.row, PAGE_ROWS], done), revisionOf)
      return { ...state, claims, records }
    },
    copyTo: (target) =>
      copied(
        target,
        (done) => call('startCopy', [target], done),
        (done) => call('copyState', [], done),
      ),
    close: () => worker.close(),
  }
}

/** Builds the store's methods on a caller, which may serve them in a worker or in this thread. */
export const knowledgeCalls = (
  call: MethodCaller<KnowledgeMethods>,
  sumTurns: number,
): Omit<KnowledgeStore, 'close' | 'open'> => ({
  ...portOf(call, ['range', 'after', 'heads', 'versions', 'conflicts', 'elements', 'keyedSum', 'given', 'lacking']),
  ...portOf(call, ['tombstones', 'collect', 'drop', 'markGone', 'unmarkGone', 'writeSideTable']),
  ...portOf(call, ['about', 'erase', 'scrub']),
  commit: (revisions, done) =>
    call('commit', [revisions], (answer) => done(answer.ok ? ok(reportOf(answer.value, revisions)) : answer)),
  sum: (until, done) => {
    const sum = new SetSum()
    const step = BUCKETS / sumTurns
    const next = (first: number): void =>
      call('sum', [until, first, first + step - 1], (part) => {
        if (!part.ok) return done(part)
        sum.add(part.value)
        if (first + step < BUCKETS) next(first + step)
        else done(ok(sum.hex))
      })
    next(0)
  },
})

/** Reads rows until a page is empty. */
async function inPages<Row extends { readonly row: number }, Value>(
  pageAfter: (row: number, done: Done<readonly Row[]>) => void,
  valueOf: (row: Row) => Value,
): Promise<readonly Value[]> {
  const values: Value[] = []
  const read = (after: number): Promise<readonly Row[]> => toPromise((done) => pageAfter(after, done))
  for (let page = await read(0); page.length > 0; page = await read(page.at(-1)?.row ?? 0))
    for (const row of page) values.push(valueOf(row))
  return values
}

export const revisionOf = ({ revision }: StoredRevision): Revision => revision

/**
 * Returns a converter from rows to claims. Runs in the main thread: the knowledge module would cost a worker 20 MiB.
 */
export function claimReader(): (row: ClaimRow) => Claim {
  const intern = interning()
  return ({ deleted, derived, hlc, item, name, origin, priority, seq, solution }) => ({
    item: item as ItemId,
    origin: intern(origin as OriginId),
    seq,
    hlc,
    priority,
    deleted: deleted === 1,
    name: intern(nameIn(name)),
    derived: derivedIn(typeof derived === 'string' ? readJson(derived) : undefined),
    ...solutionIn(solution),
  })
}

const reportOf = (index: CommitIndex, revisions: readonly Revision[]): CommitReport => ({
  ...index,
  stored: index.stored.map(([at, row]) => ({ row, revision: revisions[at] as Revision })),
  refused: index.refused.map(([at, held]) => ({ revision: revisions[at] as Revision, held })),
})
