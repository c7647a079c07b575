import { remembering, terms } from '../../common/index.ts'
import type { Detail } from '../understand.ts'
import { hashesOf, massOf } from './words.ts'

/** Least weight of the words that are repeated, about three rare ones, and their least share of the template. */
const MASS_MIN = 12
const SHARE_MIN = 0.75

/**
 * Returns a test whether an error repeats the words of a template, whatever wraps or follows them. A word counts only
 * beside a neighbour that it has in the template.
 */
export function quoteTest({ excerpt, primary, vague }: Detail): (template: string) => boolean {
  const said = terms(primary === null || vague ? excerpt : primary.message)
  const pairs = new Set(said.map((word, at) => `${word} ${said[at + 1]}`))
  return (template) => {
    const { least, phrases } = phrasesOf(template)
    const repeated = phrases.flatMap((words) =>
      words.filter((word, at) => pairs.has(`${words[at - 1]} ${word}`) || pairs.has(`${word} ${words[at + 1]}`)),
    )
    return weightOf(repeated) >= least
  }
}

const phrasesOf = remembering(
  (template) => {
    const phrases = template.split(/<[a-z]+>/).map((phrase) => terms(phrase))
    return { phrases, least: Math.max(MASS_MIN, SHARE_MIN * weightOf(phrases.flat())) }
  },
  { charsMax: 1_000, totalMax: 50_000 },
)

const weightOf = (words: readonly string[]): number => massOf(hashesOf([...new Set(words)]))
