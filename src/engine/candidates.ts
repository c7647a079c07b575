import type { Steps } from '../common/index.ts'
import type { Candidate, SearchQuery } from '../resolve/index.ts'
import type { RequestContext } from './request-context.ts'

/** Fewer doubtful candidates leave room for the others. */
const CROWD_MIN = 6
/** Further searches, and the candidates of each: an item is found behind up to a thousand doubtful ones. */
const MORE = { searches: 10, limit: 100 }

/**
 * findCandidates searches the index, which knows nothing of trust. If most candidates are doubtful, it adds the sound
 * ones that follow: many items of a guest or of a purged author must not hide a confirmed one.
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
  const first = yield* node.find(query, text)
  const except = first.map(({ item }) => item)
  const more: Candidate[] = []
  const sound = first.filter(isSound).length
  const doubtful = first.length - sound
  if (doubtful < CROWD_MIN) return first
  const wanted = Math.min(doubtful, query.limit) - sound
  for (let searches = 0; searches < MORE.searches && more.length < wanted; searches++) {
    const next = yield* node.find({ ...query, limit: MORE.limit, except })
    more.push(...next.filter(isSound))
    if (next.length < MORE.limit) break
    except.push(...next.map(({ item }) => item))
  }
  return [...first, ...more.slice(0, wanted)]
}
