import { type Result, type Steps, waitFor } from '../../common/index.ts'
import type { CommitReport, Draft, StoredRevision } from '../../knowledge/index.ts'
import { reportPurges, writeCard } from '../../knowledge/requests/index.ts'
import { reportConflicts } from '../../swarm/requests/index.ts'
import type { Restored, RestoreInput } from './context/index.ts'
import type { Cores } from './cores.ts'

/* The way of revisions into the store, and what follows when they are there. */

/** Writes a version; returns when it is on the disk. */
export const record = ({ callers, loop, replica }: Cores, draft: Draft): Steps<StoredRevision> =>
  waitFor((done) => {
    callers.lastWrite += 1
    callers.writes.set(callers.lastWrite, done)
    loop.perform(replica.record(callers.lastWrite, draft))
  })

/** Stores a batch of a backup, like revisions from a peer. */
export function* restore(cores: Cores, { first, isOwn, revisions }: RestoreInput): Steps<Restored> {
  const { callers, loop, parts, replica } = cores
  // The backup may contain sequence numbers that this node would otherwise reuse. An error fails only this request.
  if (first) loop.perform(replica.useOrigin(parts.renewOrigin()))
  const { effects, good } = replica.restore(revisions, isOwn)
  const refused = revisions.length - good
  const commit = effects
    .filter((effect) => effect.do === 'commit')
    .find((one) => one.revisions.some((revision) => revisions.includes(revision)))
  if (!commit) {
    loop.perform(effects)
    return { added: 0, known: good, refused }
  }
  const report = yield* waitFor<CommitReport>((stored) => {
    callers.commits.set(commit.token, stored)
    loop.perform(effects)
  })
  const contradicting = report.refused.length
  return { added: report.stored.length, known: good - commit.revisions.length, refused: refused + contradicting }
}

/** Handles the store's reply to a commit. */
export function committed(cores: Cores, token: number, result: Result<CommitReport>): void {
  const { callers, contents, context, disk, eraser, learned, loop, parts, replica, trust } = cores
  disk.wrote(result)
  const stored = result.ok ? result.value.stored.map(({ revision }) => revision) : []
  // Done before callers are answered, so that their answers reflect this commit.
  contents.version += 1
  if (result.ok) for (const { row } of result.value.stored) contents.row = Math.max(contents.row, row)
  trust.learn(stored)
  eraser.stored(stored)
  contents.hasNewDeletion ||= stored.some(({ deleted }) => deleted)
  const before = replica.conflicts
  loop.perform(replica.committed(token, result))
  callers.commits.get(token)?.(result)
  callers.commits.delete(token)
  if (!result.ok) return
  loop.run(writeCard(context, stored))
  reportPurges(context, stored)
  loop.run(reportConflicts(context, stored, { before, now: replica.conflicts }, parts.onEvent))
  learned.add(result.value.stored, parts.onEvent)
}
