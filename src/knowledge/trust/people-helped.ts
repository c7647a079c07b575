import { type ItemId, nodeOf } from '../../common/index.ts'
import type { Outcome } from '../index.ts'
import type { Authors } from './authors.ts'
import type { Ledger, Report } from './ledger.ts'
import type { Judge } from './judge.ts'

/** An error that an item was tried against, without anything that identifies the person who met it. */
export type MetError = NonNullable<Outcome['met']>

/** Errors kept per item. */
const MET_MAX = 12

/** What an owner reported about an item. */
interface Word {
  readonly owner: string
  readonly at: number
  readonly helped: boolean
}

/**
 * Returns errors that an item helped against, those named by most owners first. Reports of guests and of excluded
 * authors do not count, or anybody could attach an item to any error. The last report of each owner on an error
 * counts, and an error stays only while more owners say that the item helped than that it did not. A failure counts
 * against the message whatever its names.
 */
export function errorsHelpedBy(authors: Authors, item: ItemId, now: number): readonly MetError[] {
  const reports = wordsOn(authors, item, now).flatMap(({ met, ...word }) =>
    met ? [{ ...word, met, form: JSON.stringify([met.tool, met.code, met.template]) }] : [],
  )
  const failures = Map.groupBy(
    reports.filter(({ helped }) => !helped),
    ({ form }) => form,
  )
  const successes = Map.groupBy(
    reports.filter(({ helped }) => helped),
    ({ form, met }) => `${form}${met.names ?? ''}`,
  )
  return [...successes]
    .flatMap(([key, same]) => {
      const [first] = same
      if (!first) return []
      const words = new Map<string, Word>()
      for (const word of [...same, ...(failures.get(first.form) ?? [])]) keepLast(words, word)
      const helped = [...words.values()].filter((one) => one.helped)
      const at = Math.max(0, ...helped.map((one) => one.at))
      return { key, met: first.met, surplus: 2 * helped.length - words.size, at }
    })
    .filter(({ surplus }) => surplus > 0)
    .sort((a, b) => b.surplus - a.surplus || b.at - a.at || (a.key < b.key ? -1 : 1))
    .slice(0, MET_MAX)
    .map(({ met }) => met)
}

/** Items with reports that name an error, from any author. */
export const itemsWithErrors = (ledger: Ledger): readonly ItemId[] =>
  [...ledger.outcomes.items].filter((item) =>
    [...ledger.outcomes.of(item).values()].some((reports) => reports.some(({ met }) => met)),
  )

/** Returns the reports about an item that count: not anonymous, and by no guest or excluded author. */
const wordsOn = (authors: Authors, item: ItemId, now: number): readonly (Word & Pick<Report, 'met' | 'node'>)[] =>
  authors
    .reportsOn(item, now)
    .filter(({ anonymous, node }) => !anonymous && (authors.isOwn(node, now) || !authors.isGuest(node, now)))
    .map(({ at, met, node, result }) => ({
      node,
      owner: authors.fact(node, now).owner,
      at,
      met,
      helped: result === 'worked' || result === 'partly',
    }))

function keepLast(words: Map<string, Word>, word: Word): void {
  if (word.at >= (words.get(word.owner)?.at ?? 0)) words.set(word.owner, word)
}

/** Other people whom items of this node's owner helped. */
export interface PeopleHelped {
  readonly people: number
  /** The item that helped most of them. */
  readonly item: ItemId
}

/**
 * Counts the other owners who reported since a time that an item of this node's owner helped. The last report of each
 * owner on an item counts. Anonymous reports are left out, because they may be this owner's; guests count as little as
 * they do elsewhere.
 */
export function peopleHelped(judge: Judge, since: number, now: number): PeopleHelped | undefined {
  const { authors, ledger } = judge
  const everyone = new Set<string>()
  let most: PeopleHelped | undefined
  for (const item of ledger.outcomes.items) {
    const claim = judge.standingClaim(item, now)
    if (!claim || claim.deleted || !authors.isOwn(nodeOf(claim.origin), now)) continue
    const owners = ownersHelped(authors, item, since, now)
    for (const owner of owners) everyone.add(owner)
    const people = owners.length
    if (people > (most?.people ?? 0) || (people > 0 && people === most?.people && item < most.item))
      most = { people, item }
  }
  return most && { people: everyone.size, item: most.item }
}

function ownersHelped(authors: Authors, item: ItemId, since: number, now: number): readonly string[] {
  const last = new Map<string, Word>()
  for (const word of wordsOn(authors, item, now))
    if (word.at >= since && !authors.isOwn(word.node, now)) keepLast(last, word)
  return [...last.values()].flatMap(({ helped, owner }) => (helped ? [owner] : []))
}
