import { remembering, terms, withBigrams } from '../../common/index.ts'
import type { Detail } from '../understand.ts'
import { hashesOf, weightOf } from './words.ts'

/** Minimum weight of the repeated words (about three rare ones), and their minimum share of the template. */
const WEIGHT_MIN = 12
const SHARE_MIN = 0.75
/** Length without placeholders from which a template counts as repeated if the error has it literally. */
const CHARS_MIN = 50

/**
 * Returns a test for whether the error repeats the words of a template, whatever text surrounds them. A word counts
 * only as part of a bigram that the template has too.
 */
export function quoteTest({ excerpt, primary, vague }: Detail): (template: string) => boolean {
  const tokens = terms(withBigrams(primary === null || vague ? excerpt : primary.message))
  const bigrams = new Set(tokens.map((word, at) => `${word} ${tokens[at + 1]}`))
  return (template) => {
    const { isLong, threshold, phrases } = phrasesOf(template)
    // Placeholders may leave few bigrams.
    if (isLong && primary?.template.includes(template)) return true
    const repeated = phrases.flatMap((words) =>
      words.filter((word, at) => bigrams.has(`${words[at - 1]} ${word}`) || bigrams.has(`${word} ${words[at + 1]}`)),
    )
    return distinctWeight(repeated) >= threshold
  }
}

const phrasesOf = remembering(
  (template) => {
    const phrases = template.split(/<[a-z]+>/).map((phrase) => terms(withBigrams(phrase)))
    const isLong = template.replaceAll(/<[a-z]+>/g, '').length >= CHARS_MIN
    return { isLong, phrases, threshold: Math.max(WEIGHT_MIN, SHARE_MIN * distinctWeight(phrases.flat())) }
  },
  { charsMax: 1_000, totalMax: 50_000 },
)

const distinctWeight = (words: readonly string[]): number => weightOf(hashesOf([...new Set(words)]))
