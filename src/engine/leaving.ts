import { holdsSecret, redact, redactDeep } from '../safety/index.ts'
import { type Draft, following, Item, type KnowledgeStore, type Revision } from '../knowledge/index.ts'
import { isItemId, ITEM_BYTES_MAX, readJson, remembering, utf8Length } from '../common/index.ts'

/** Cached, because every peer fetches the same new revisions. */
const secretsIn = remembering(
  (body) => {
    const parsed = readJson(body)
    return (parsed === undefined ? redact(body) : redactDeep(parsed)).found
  },
  { charsMax: ITEM_BYTES_MAX, totalMax: 1_000_000 },
)

/**
 * mayLeave returns true if a body may be sent to peers. An older release may have stored secrets that this one
 * recognises.
 */
export const mayLeave = (body: string): boolean => body === '' || !holdsSecret(secretsIn(body))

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

/** rewrite drafts a redacted version of an item, unless a newer version exists. */
export function rewrite(store: KnowledgeStore, old: Revision, done: (draft: Draft) => void): void {
  const draft = withoutSecrets(old)
  if (draft === undefined || !isItemId(old.item)) return
  store.heads([old.item], (result) => {
    const head = result.ok ? result.value[0]?.revision : undefined
    if (head?.origin === old.origin && head.seq === old.seq) done(draft)
  })
}
