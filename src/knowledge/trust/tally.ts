import { DAY_MS, HOUR_MS, type ItemId, type NodeId } from '../../common/index.ts'
import type { OutcomeResult } from '../index.ts'
import type { Authors } from './authors.ts'
import { compare, type Report, REPORTS_PER_HOUR } from './ledger.ts'

/** Weight of a reported outcome; one verified by an exit code weighs 1. */
const REPORTED = 0.5
/** Days per owner that count, the newest ones: repetition over weeks is still one experience. */
const DAYS_MAX = 5
/** With fewer reporters than PEOPLE_MIN, weights are multiplied by FEW. */
const PEOPLE_MIN = 3
const FEW = 0.7
/** Weight of an outcome on another operating system. */
const ELSEWHERE = 0.5
/** Older outcomes weigh less: this factor per further month, down to the minimum. */
const MONTH_MS = 30 * DAY_MS
const AGED = 0.93
const AGED_MIN = 0.3
/** Weight of a guest's report, and the most that the reports of all guests weigh together. */
const GUEST_WEIGHT = 0.1
const GUEST_WEIGHT_MAX = 0.5

/** Weighted number of tries, and of successful ones. */
export interface Weight {
  readonly good: number
  readonly all: number
}

/** Unweighted counts, for display. */
export interface Count {
  readonly tried: number
  readonly worked: number
  readonly partly: number
  readonly people: number
}

export interface Tally {
  /** Reports of this node's owner and of members, without the author's successes. */
  readonly known: Weight
  /** The same, with the reports of guests. */
  readonly all: Weight
  readonly count: Count
  readonly guests: Count
  readonly inapplicable: number
  /** The failures of members since it last helped one of them. */
  readonly lately: Count
  /** The last report of this node's owner. */
  readonly own: OutcomeResult | undefined
  /** The newest verified success that counts, milliseconds since 1970. */
  readonly verifiedAt: number | undefined
}

const NO_WEIGHT: Weight = { all: 0, good: 0 }
const NO_COUNT: Count = { tried: 0, worked: 0, partly: 0, people: 0 }
/** The tally of an item without reports, as most are. */
export const UNTRIED: Tally = {
  known: NO_WEIGHT,
  all: NO_WEIGHT,
  count: NO_COUNT,
  guests: NO_COUNT,
  inapplicable: 0,
  lately: NO_COUNT,
  own: undefined,
  verifiedAt: undefined,
}

/** The project for which an item is judged. */
export interface InProject {
  /** As in the reports on this item. */
  readonly checksum: string
  /** The item comes from this project. */
  readonly isHome: boolean
}

interface Counting {
  readonly project?: InProject | undefined
  /** System of this node; outcomes on another one weigh less. */
  readonly os?: string | undefined
  /** Id of the item's present solution; outcomes for another one do not count. */
  readonly solution?: string | undefined
}

type VoterClass = 'own' | 'member' | 'guest'

interface Principal {
  readonly voter: VoterClass
  /** True for another owner who wrote the item's present solution. */
  readonly isAuthor: boolean
  readonly reports: Report[]
}

/**
 * Evaluates the reports about an item. Only an owner's last report of each day counts, across all the owner's nodes;
 * all anonymous reports together count as one owner. The same set of records gives the same result in any order.
 */
export function tally(
  authors: Authors,
  item: ItemId,
  author: NodeId | undefined,
  now: number,
  { os, project, solution }: Counting = {},
): Tally {
  // A fold is no try: it must neither count as a success nor replace a failure of the same day.
  const anywhere = authors.reportsOn(item, now).filter((report) => report.solution === solution && !report.folded)
  const all = project ? reportsIn(project, anywhere, authors, now) : anywhere
  if (all.length === 0) return UNTRIED
  const weigh = (tries: readonly Report[]): Weight => sum(tries.map((one) => weightOf(one, now, os)))
  const principals = principalsOf(authors, all, author, now).map(({ isAuthor, reports, voter }) => {
    const counted = effectiveOf(reports)
    // Authors cannot confirm their own items, but their last try counts if it failed.
    const effective = isAuthor
      ? counted
          .filter(isTry)
          .slice(-1)
          .filter(({ result }) => result === 'failed')
      : counted
    return { voter, effective, last: effective.at(-1), tries: effective.filter(isTry) }
  })
  const members = principals.filter(({ voter }) => voter !== 'guest')
  const few = members.filter(({ tries }) => tries.length > 0).length < PEOPLE_MIN ? FEW : 1
  const known = sum(members.map(({ tries }) => scaled(weigh(tries), few)))
  const guests = principals.filter(({ voter }) => voter === 'guest')
  const fresh = sum(guests.map(({ tries }) => scaled(weigh(tries), GUEST_WEIGHT)))
  const verified = members.flatMap(({ tries }) => tries).filter((one) => one.verified && one.result === 'worked')
  const helpedAt = Math.max(
    ...members.flatMap(({ tries }) => tries.flatMap(({ at, result }) => (GOOD[result] > 0 ? at : []))),
  )
  return {
    known,
    all: sum([known, scaled(fresh, Math.min(1, GUEST_WEIGHT_MAX / Math.max(fresh.all, GUEST_WEIGHT_MAX)))]),
    count: countOf(members.map(({ tries }) => tries)),
    guests: countOf(guests.map(({ tries }) => tries)),
    inapplicable: members.flatMap(({ effective }) => effective).filter((one) => !isTry(one)).length,
    lately: countOf(members.map(({ tries }) => tries.filter(({ at }) => at > helpedAt))),
    own: members.find(({ voter }) => voter === 'own')?.last?.result,
    verifiedAt: verified.length === 0 ? undefined : Math.max(...verified.map(({ at }) => at)),
  }
}

/** Leaves out the reports of other projects, unless the item is new to this one and they are all that is known. */
function reportsIn(
  { checksum, isHome }: InProject,
  reports: readonly Report[],
  authors: Authors,
  now: number,
): readonly Report[] {
  const isTriedHere = (one: Report): boolean =>
    one.project === checksum && isTry(one) && !one.anonymous && voterOf(authors, one.node, now) !== 'guest'
  return isHome || reports.some(isTriedHere)
    ? reports.filter(({ project = checksum }) => project === checksum)
    : reports
}

/** Returns whether a fix has helped before, and has failed for two members since. */
export const hasStoppedWorking = ({ count, lately }: Tally): boolean =>
  lately.people >= 2 && lately.tried < count.tried

/** Returns whether a fix failed for this owner, has never worked for the members who tried it, or has stopped working. */
export const isReportedToFail = (counted: Tally): boolean =>
  counted.own === 'failed' ||
  (counted.count.worked === 0 && counted.count.tried > counted.count.partly) ||
  hasStoppedWorking(counted)

function principalsOf(
  authors: Authors,
  reports: readonly Report[],
  author: NodeId | undefined,
  now: number,
): readonly Principal[] {
  const writer = author === undefined ? undefined : authors.fact(author, now).owner
  const self = authors.owner(now)
  const principals = new Map<string, Principal>()
  for (const report of reports) {
    const { anonymous, node } = report
    const { owner } = authors.fact(node, now)
    const isAuthor = !anonymous && owner === writer && owner !== self
    const voter = anonymous ? 'guest' : voterOf(authors, node, now)
    const name = anonymous ? 'anonymous' : `${voter} ${owner}`
    const principal = principals.getOrInsertComputed(name, () => ({ voter, isAuthor, reports: [] }))
    principal.reports.push(report)
  }
  return [...principals.values()]
}

function voterOf(authors: Authors, node: NodeId, now: number): VoterClass {
  if (authors.isOwn(node, now)) return 'own'
  return authors.isGuest(node, now) ? 'guest' : 'member'
}

/** Returns the reports that count, ascending: the last of each day within the hourly limit, for the newest days. */
function effectiveOf(reports: readonly Report[]): readonly Report[] {
  const perHour = new Map<number, number>()
  const perDay = new Map<number, Report>()
  for (const report of reports.toSorted(compare)) {
    const hour = Math.floor(report.at / HOUR_MS)
    const count = (perHour.get(hour) ?? 0) + 1
    perHour.set(hour, count)
    if (count <= REPORTS_PER_HOUR) perDay.set(Math.floor(report.at / DAY_MS), report)
  }
  return [...perDay.values()].sort(compare).slice(-DAYS_MAX)
}

const isTry = ({ result }: Report): boolean => result !== 'inapplicable'
const GOOD: Readonly<Record<OutcomeResult, number>> = { worked: 1, partly: 0.5, failed: 0, inapplicable: 0 }

function weightOf({ at, os: there, result, verified }: Report, now: number, os: string | undefined): Weight {
  const months = Math.max(0, Math.floor((now - at) / MONTH_MS))
  const here = os === undefined || there === undefined || there === os ? 1 : ELSEWHERE
  const all = (verified ? 1 : REPORTED) * here * Math.max(AGED_MIN, AGED ** months)
  return { all, good: all * GOOD[result] }
}

const scaled = ({ all, good }: Weight, by: number): Weight => ({ all: all * by, good: good * by })
const sum = (weights: readonly Weight[]): Weight => ({
  all: total(weights.map(({ all }) => all)),
  good: total(weights.map(({ good }) => good)),
})

/** Adds in ascending order: the order changes the last digit of a sum, and all nodes must get the same result. */
const total = (numbers: readonly number[]): number =>
  numbers.toSorted((a, b) => a - b).reduce((subtotal, one) => subtotal + one, 0)

function countOf(principals: readonly (readonly Report[])[]): Count {
  const tries = principals.flat()
  const having = (result: OutcomeResult): number => tries.filter((one) => one.result === result).length
  return {
    tried: tries.length,
    worked: having('worked'),
    partly: having('partly'),
    people: principals.filter((one) => one.length > 0).length,
  }
}
