import { isPrivateOrigin, type ItemId, type Steps } from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { type Candidate, levelOf, type SearchQuery } from '../../resolve/index.ts'
import type { Audience } from '../items/index.ts'

/** Fewer doubtful candidates leave room for the others. */
const CROWD_MIN = 6
/** Further searches, and the candidates of each: an item is found behind up to a thousand others. */
const MORE = { searches: 10, limit: 100 }

/**
 * findCandidates searches the index, which knows nothing of trust, and adds good items from beyond the query's limit.
 * Many items of a guest or of a purged author must not hide a sound one, and many untried items for one error must not
 * hide the one that has worked.
 */
export function* findCandidates(
  node: RequestContext,
  query: SearchQuery,
  text?: string,
): Steps<readonly Candidate[]> {
  const isSound = ({ fingerprints, item }: Candidate): boolean => {
    const { confirmed, state } = node.trust.verdict(item)
    // Guests' items that merely share words are the normal case in an open swarm.
    return state === 'offered' && (confirmed || fingerprints.length === 0)
  }
  const hasWorked = (one: Candidate): boolean => isSound(one) && node.trust.verdict(one.item).tally.count.worked > 0

  const first = yield* node.find(query, text)
  const doubtful = first.filter((one) => !isSound(one)).length
  const isCrowded = doubtful >= CROWD_MIN && doubtful > first.length / 2
  if (!isCrowded && !isFullOfExact(first, query.limit)) return first

  const except = [...(query.except ?? []), ...first.map(({ item }) => item)]
  const more: Candidate[] = []
  for (let searches = 0; searches < MORE.searches && more.length < query.limit / 2; searches++) {
    const next = yield* node.find({ ...query, limit: MORE.limit, except })
    more.push(...next.filter(isCrowded ? isSound : hasWorked))
    if (next.length < MORE.limit || (!isCrowded && !isFullOfExact(next, MORE.limit))) break
    except.push(...next.map(({ item }) => item))
  }
  return [...first, ...more.slice(0, query.limit)]
}

/** The index gives the last tenth of the places to the best matches by words. */
const EXACT_SHARE = 0.9

const isFullOfExact = (candidates: readonly Candidate[], limit: number): boolean =>
  candidates.filter(({ fingerprints }) => fingerprints.some((one) => levelOf(one) === 'exact')).length >=
  EXACT_SHARE * limit

/** offeredOf returns the candidates that trust allows, without private ones if the answer goes to other nodes. */
export function offeredOf(
  { trust }: RequestContext,
  candidates: readonly Candidate[],
  { others }: Audience,
): readonly Candidate[] {
  const isPrivate = (item: ItemId): boolean => {
    const claim = trust.present(item)
    return claim !== undefined && isPrivateOrigin(claim.origin)
  }
  return candidates.filter(({ item }) => trust.verdict(item).state === 'offered' && !(others && isPrivate(item)))
}

/** trustGroups returns the groups for `scoredApart`: offered candidates without those of guests, offered ones, all. */
export function trustGroups(
  { trust }: RequestContext,
  offered: readonly Candidate[],
  all: readonly Candidate[],
): readonly (readonly Candidate[])[] {
  const isOfGuest = ({ item }: Candidate): boolean => {
    const { confirmed, standing } = trust.verdict(item)
    return standing === 'new' && !confirmed
  }
  return [offered.filter((one) => !isOfGuest(one)), offered, all]
}

/**
 * scoredApart scores each candidate within the first group that has it; each group includes the one before it. A score
 * depends on the lead over the next candidate, which those of later groups must not take away. Only the first
 * group is trusted.
 */
export const scoredApart = <Scored extends Pick<Candidate, 'item'>>(
  groups: readonly (readonly Candidate[])[],
  score: (candidates: readonly Candidate[], isTrusted: boolean) => readonly Scored[],
): readonly Scored[] =>
  groups.flatMap((group, at) => {
    const before = new Set(groups[at - 1]?.map(({ item }) => item))
    return group.length === before.size ? [] : score(group, at === 0).filter(({ item }) => !before.has(item))
  })
