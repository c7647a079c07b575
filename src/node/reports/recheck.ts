import { setTimeout as sleep } from 'node:timers/promises'
import { isKnownFix } from '../../answer/items/index.ts'
import { type Clock, Coalescer, type ItemId } from '../../common/index.ts'
import type { Ask } from '../engine/index.ts'
import { BY_KEY, dayOf, type ErrorCounts, keyOfEvent } from './error-counts.ts'

/* Looks up the counted errors again, so that a report says which of them have a known fix today. */

/** As many errors as a report shows, of as many days. */
const ERRORS_MAX = 50
const DAYS = 7
/** Longest wait of a report; the next one has the rest. Milliseconds. */
const WAIT_MS_MAX = 300

interface RecheckParts {
  readonly ask: Ask
  readonly clock: Clock
  readonly errors: Pick<ErrorCounts, 'fixed' | 'mostFrequent'>
  /** Returns a text that changes with the items that can be found. */
  readonly version: () => string
}

/** Returns a function that updates the known fixes of the errors, unless the items are the same as last time. */
export function createRecheck({ ask, clock, errors, version }: RecheckParts): () => Promise<void> {
  let checked: string | undefined
  const isOffered = async (id: ItemId): Promise<boolean> => {
    const item = await ask('get', id).catch(() => undefined)
    return item !== undefined && !item.newer && item.trust.confirmed && item.origin?.retired === undefined
  }
  const runs = new Coalescer(async () => {
    const present = version()
    if (present === checked) return
    for (const one of errors.mostFrequent(dayOf(clock.now()) - DAYS + 1, ERRORS_MAX)) {
      const { items, known, message, origin, sample = message, tool } = one
      // A fix that answered the whole output counts, even if the error's line alone would not find it.
      if (items ? (await Promise.all(items.map(isOffered))).includes(true) : known > 0) continue
      const project = origin === BY_KEY ? undefined : origin
      const question = { text: sample, project, strict: true, isLocal: true, isOfTeam: true, withValues: true }
      const fixes = (await ask('resolve', question)).fixes.filter(isKnownFix)
      if (fixes.length > 0 || items?.length) errors.fixed(keyOfEvent({ message, tool }), fixes)
    }
    checked = present
  })
  // While the index cannot answer, a report shows the last known state.
  return () => Promise.race([runs.run().catch(() => {}), sleep(WAIT_MS_MAX, undefined, { ref: false })])
}
