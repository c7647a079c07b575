import { DAY_MS, type ItemId } from '../../common/index.ts'
import { MET_MAX, type Outcome } from '../index.ts'
import type { Authors } from './authors.ts'
import { compare, type Report } from './ledger.ts'
import type { Judge } from './judge.ts'

/** An error that an item was tried against, without anything that identifies the person who encountered it. */
export type TriedError = NonNullable<Outcome['met']>

export const errorKey = ({ code, names, template, tool }: TriedError): string =>
  JSON.stringify([tool, code, template, names])

/** One owner's report on an item. */
interface Vote extends Report {
  readonly owner: string
  readonly helped: boolean
}

/** Errors that an item was tried against, those that most owners agree on first. */
export interface TriedErrors {
  readonly helped: readonly TriedError[]
  readonly failed: readonly TriedError[]
}

/**
 * Returns the errors that an item was tried against. Reports of guests and of excluded authors do not count, or anybody
 * could attach an item to any error. The last report of each owner on an error counts, and the majority of owners decides.
 */
export function errorsTried(authors: Authors, item: ItemId, now: number, solution?: string): TriedErrors {
  const errors = new Map<string, { readonly met: TriedError; readonly votes: Map<string, Vote> }>()
  const all = votesOn(authors, item, now).flatMap((vote) => [
    vote,
    ...(vote.folded ?? []).map((met) => ({ ...vote, met })),
  ])
  for (const { met, ...vote } of all) {
    // A corrected fix is still meant for the errors that it helped against.
    if (!met || (!vote.helped && vote.solution !== solution)) continue
    const key = errorKey(met)
    const one = errors.getOrInsertComputed(key, () => ({ met, votes: new Map() }))
    keepLast(one.votes, vote)
  }
  const judgedAs = (helped: boolean): readonly TriedError[] =>
    [...errors]
      .map(([key, { met, votes }]) => {
        const same = [...votes.values()].filter((one) => one.helped === helped)
        return { key, met, surplus: 2 * same.length - votes.size, at: Math.max(0, ...same.map(({ at }) => at)) }
      })
      .filter(({ surplus }) => surplus > 0)
      .sort((a, b) => b.surplus - a.surplus || b.at - a.at || (a.key < b.key ? -1 : 1))
      .slice(0, MET_MAX)
      .map(({ met }) => met)
  return { helped: judgedAs(true), failed: judgedAs(false) }
}

/** Returns whether an item failed for most owners who tried it for a question. The last report of each one counts. */
export function hasFailedFor(
  question: string,
  authors: Authors,
  item: ItemId,
  now: number,
  solution?: string,
): boolean {
  const last = new Map<string, Vote>()
  for (const vote of votesOn(authors, item, now))
    if (vote.question === question && vote.solution === solution) keepLast(last, vote)
  return 2 * [...last.values()].filter(({ helped }) => !helped).length > last.size
}

/** Notes that are shown with an item. */
const NOTES_MAX = 5

/** Returns the newest outcomes with a note, newest first, without withdrawn ones and those of guests or excluded authors. */
export function notesOn(authors: Authors, item: ItemId, now: number, solution?: string) {
  const votes = votesOn(authors, item, now).filter((vote) => vote.solution === solution)
  return votes
    .toSorted((a, b) => b.at - a.at)
    .values()
    .flatMap(({ note, ...vote }) =>
      note && !votes.some((other) => withdraws(other, vote))
        ? [{ at: vote.at, node: vote.node, note, result: vote.result }]
        : [],
    )
    .take(NOTES_MAX)
    .toArray()
}

/** Returns whether a report withdraws or corrects one of the same day. Another machine may really get another result. */
const withdraws = (later: Vote, vote: Vote): boolean =>
  (later.result === 'inapplicable' ? later.owner === vote.owner : later.node === vote.node) &&
  later.result !== vote.result &&
  !later.folded &&
  compare(later, vote) > 0 &&
  Math.floor(later.at / DAY_MS) === Math.floor(vote.at / DAY_MS)

/** Returns the reports about an item that count: not anonymous, and by no guest or excluded author. */
const votesOn = (authors: Authors, item: ItemId, now: number): readonly Vote[] =>
  authors
    .reportsOn(item, now)
    .filter(({ anonymous, node }) => !anonymous && (authors.isOwn(node, now) || !authors.isGuest(node, now)))
    .map((report) => ({
      owner: authors.fact(report.node, now).owner,
      helped: report.result === 'worked' || report.result === 'partly',
      ...report,
    }))

function keepLast(votes: Map<string, Vote>, vote: Vote): void {
  if (vote.at >= (votes.get(vote.owner)?.at ?? 0)) votes.set(vote.owner, vote)
}

/** Other people whom items of this node's owner helped. */
export interface PeopleHelped {
  readonly people: number
  /** The item that helped most of them. */
  readonly item: ItemId
}

/**
 * Counts the other owners who reported since a time that an item of this node's owner helped. The last report of each
 * owner on an item counts. Anonymous reports are left out, because they may be this owner's, and so are those of
 * guests.
 */
export function peopleHelped(judge: Judge, since: number, now: number): PeopleHelped | undefined {
  const { authors, ledger } = judge
  const everyone = new Set<string>()
  let most: PeopleHelped | undefined
  for (const item of ledger.outcomes.itemsWith(({ at }) => at >= since)) {
    const claim = judge.standingClaim(item, now)
    if (!claim || claim.deleted || !authors.isOwn(judge.writerOf(claim, now), now)) continue
    const owners = ownersHelped(authors, item, since, now)
    for (const owner of owners) everyone.add(owner)
    const people = owners.length
    if (people > (most?.people ?? 0) || (people > 0 && people === most?.people && item < most.item))
      most = { people, item }
  }
  return most && { people: everyone.size, item: most.item }
}

function ownersHelped(authors: Authors, item: ItemId, since: number, now: number): readonly string[] {
  const last = new Map<string, Vote>()
  for (const vote of votesOn(authors, item, now))
    if (vote.at >= since && !vote.folded && !authors.isOwn(vote.node, now)) keepLast(last, vote)
  return [...last.values()].flatMap(({ helped, owner }) => (helped ? [owner] : []))
}
