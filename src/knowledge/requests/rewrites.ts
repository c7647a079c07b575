import {
  isItemId,
  ITEM_BYTES_MAX,
  nodeOf,
  readJson,
  remembering,
  type Steps,
  SwarmError,
  utf8Length,
  waitFor,
} from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { holdsSecret, redact, redactDeep } from '../../privacy/safety/index.ts'
import {
  type Draft,
  following,
  Item,
  type KnowledgeStore,
  type Revision,
  revisionId,
  type StoredRevision,
} from '../index.ts'
import { catchUp } from './catch-up.ts'

/* Writes this node's revisions again: those with a secret, and those that lost their sequence number. */

/** Cached, because every peer fetches the same new revisions. */
const secretsIn = remembering(
  (body) => {
    const parsed = readJson(body)
    return (parsed === undefined ? redact(body) : redactDeep(parsed)).found
  },
  { charsMax: ITEM_BYTES_MAX, totalMax: 1_000_000 },
)

/**
 * mayReplicate returns true if a body may be sent to peers. An older release may have stored secrets that this one
 * recognises.
 */
export const mayReplicate = (body: string): boolean => body === '' || !holdsSecret(secretsIn(body))

/** withoutSecrets returns a redacted version of an item; undefined if the result is not a valid item. */
export function withoutSecrets(old: Revision): Draft | undefined {
  const { body, item } = old
  const parsed = readJson(body)
  if (parsed === undefined || !isItemId(item)) return undefined
  const clean = Item.safeParse(redactDeep(parsed).value)
  if (!clean.success) return undefined
  const text = JSON.stringify(clean.data)
  return utf8Length(text) <= ITEM_BYTES_MAX ? { item, body: text, deleted: false, ...following([old]) } : undefined
}

/** Pause after a failed rewrite. Ticks. */
const RETRY_TICKS = 50

/** rewrite stores a redacted version of an item, unless a newer version exists. It retries while the store fails. */
export function* rewrite(node: RequestContext, store: KnowledgeStore, old: Revision): Steps<void> {
  const { item, origin, seq } = old
  const draft = withoutSecrets(old)
  if (draft === undefined || !isItemId(item)) return
  yield* untilStored(node, () =>
    node.changes.inTurn(item, function* () {
      const [head] = yield* waitFor<readonly StoredRevision[]>((done) => store.heads([item], done))
      if (head?.revision.origin === origin && head.revision.seq === seq) yield* node.record(draft)
    }),
  )
}

/**
 * writeAgain stores a copy of a revision that lost its number. The copy keeps the stamp, so that it replaces no later
 * version. It writes nothing if this node has already replaced or copied the revision, because the copy has another id
 * and would be a conflict.
 */
export function writeAgain(node: RequestContext, lost: Revision): Steps<void> {
  const { body, deleted, follows = [], hlc, item } = lost
  const id = revisionId(lost)
  return untilStored(node, function* () {
    // After another reset, only the peers have the copy.
    yield* catchUp(node)
    const versions = isItemId(item) ? yield* node.versions(item) : []
    const own = versions.filter(({ origin }) => nodeOf(origin) === node.self)
    if (own.some((one) => one.follows?.includes(id) || (one.hlc === hlc && one.body === body))) return
    yield* node.record({ item, body, deleted, follows, hlc })
  })
}

function* untilStored(node: RequestContext, write: () => Steps<void>): Steps<void> {
  for (;;) {
    try {
      return yield* write()
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error
      yield* node.pause(RETRY_TICKS)
    }
  }
}
