import type { Variant } from '../search/meta.ts'
import type { Detail } from '../understand.ts'
import { hasNames, sharesName } from './names.ts'
import { DISTINCTIVE_WEIGHT_MIN, templateWords, weightOf } from './words.ts'

/*
 * A text may have all words of a short message by coincidence: "Property 'nick' does not exist on type '{ name }'" has
 * those of "does not name a type". In a small store, no other fix competes with such a match.
 */

/** Share of the text's words that a fix with a short message needs. */
const AROUND_MIN = 0.5

/**
 * Returns whether a fix for another message has a short one, and no code, name or title speaks for it. `title`: the
 * words of its title. `around`: the share of the text's words that it has.
 */
export function mayBeCoincidence(detail: Detail, theirs: Variant, title: readonly number[], around: number): boolean {
  if (around >= AROUND_MIN || !isShort(templateWords(theirs.template))) return false
  const { code, params = [] } = detail.primary ?? {}
  const hasSameCode = code !== undefined && code === theirs.code
  const hasSameName = hasNames(params) && hasNames(theirs.params) && sharesName(params, theirs.params)
  return !hasSameCode && !hasSameName && isShort(title.filter((word) => detail.vocabulary.has(word)))
}

const isShort = (words: readonly number[]): boolean => weightOf(words) < DISTINCTIVE_WEIGHT_MIN
