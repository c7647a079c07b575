import { REDACTION_MARKS, remembering, stem, withBigrams } from '../../common/index.ts'
import { actionWords, against, aliases, common, concepts, rivals, SPELLINGS, stop } from '../concepts/index.ts'

/** A word or phrase with its canonical name. */
export interface Word {
  /** The canonical form, which all synonyms share. */
  readonly key: string
  /** The word as the user wrote it. */
  readonly written: string
  /** Its importance, 0 to 1. */
  readonly weight: number
  /** True for a technology that has rivals, such as `react`. */
  readonly tech: boolean
  /** True for a word inside a known phrase. */
  readonly isPart?: true
}

const LISTED_WEIGHT = 1
const UNLISTED_WEIGHT = 0.7
const COMMON_WEIGHT = 0.3
const ACTION_WEIGHT = 0.12
/** Weight factor of a word inside a known phrase. */
const IN_PHRASE = 0.3
/** Only this many words of a text are read. */
const WORDS_MAX = 2_000

const stemmed = remembering(stem, { charsMax: 100, entriesMax: 10_000, totalMax: 200_000 })
const stemsOf = (words: Iterable<string>): readonly string[] => Array.from(words, (word) => stemmed(word))

/** The name of a concept by the stems of each of its phrases. The first concept with a phrase gets it. */
const NAMES = new Map(
  concepts
    .toReversed()
    .flatMap((all) => all.map((one) => [stemsOf(one.split(' ')).join(' '), all[0] ?? ''] as const)),
)
const PHRASE_WORDS_MAX = Math.max(...concepts.flat().map((phrase) => phrase.split(' ').length))
const TECHNOLOGIES = new Set(rivals.flat(2))
const STOPS = stop.union(new Set(stemsOf(stop)))
const AGAINST = new Set(stemsOf(against))
const WEIGHTS = new Map([
  ...[...TECHNOLOGIES, ...stemsOf(NAMES.values())].map((key) => [key, LISTED_WEIGHT] as const),
  ...stemsOf(common).map((key) => [key, COMMON_WEIGHT] as const),
  ...[...stemsOf(actionWords), ...AGAINST].map((key) => [key, ACTION_WEIGHT] as const),
])

/** Returns whether a word is in none of the word lists. */
export const isUnlisted = ({ weight }: Word): boolean => weight === UNLISTED_WEIGHT

/** Returns whether a word says what a text is about, unlike `add` or `app`. */
export const isSubject = ({ weight }: Word): boolean => weight >= UNLISTED_WEIGHT

export const isAction = ({ weight }: Word): boolean => weight === ACTION_WEIGHT

export const keysOf = (words: readonly Word[]): ReadonlySet<string> => new Set(words.map(({ key }) => key))

/** Returns the words of a text in lower case and in their order, with one spelling for each technology. */
export function tokensIn(text: string): readonly string[] {
  let flat = withBigrams(text).toLowerCase().replaceAll(REDACTION_MARKS, ' ')
  for (const [pattern, replacement] of SPELLINGS) flat = flat.replaceAll(pattern, replacement)
  return (flat.match(/[\p{L}\p{N}]+/gu) ?? []).slice(0, WORDS_MAX).map((word) => aliases.get(word) ?? word)
}

/** Returns a text without the endings of its words, so that "Adding a module" equals "add a module". */
export const stemsIn = (text: string): string => stemsOf(tokensIn(text)).join(' ')

/** Returns the distinct words of a text with their weights; phrases before their words. */
export function wordsIn(text: string): readonly Word[] {
  const tokens = tokensIn(text)
  const found: Word[] = []
  for (let at = 0; at < tokens.length;) {
    const phrase = phraseAt(tokens, at)
    const parts = phrase.filter((word) => !STOPS.has(word)).map((word) => wordOf([word]))
    // The words of a phrase count too: another text may have one of them alone.
    if (phrase.length > 1)
      found.push(
        wordOf(phrase),
        ...parts.map((one) => ({ ...one, weight: one.weight * IN_PHRASE, isPart: true as const })),
      )
    else found.push(...parts)
    at += phrase.length
  }
  return [...Map.groupBy(found, ({ key }) => key).values()].flatMap(([first]) => first ?? [])
}

const FIRST_WORDS = new Set(NAMES.keys().flatMap((name) => name.split(' ').slice(0, -1).slice(0, 1)))

/** Returns the longest known phrase at this position, or the single word there. */
function phraseAt(tokens: readonly string[], at: number): readonly string[] {
  const phrase = tokens.slice(at, at + (FIRST_WORDS.has(stemmed(tokens[at] ?? '')) ? PHRASE_WORDS_MAX : 1))
  const stems = stemsOf(phrase)
  while (phrase.length > 1 && !NAMES.has(stems.slice(0, phrase.length).join(' '))) phrase.pop()
  return phrase
}

function wordOf(tokens: readonly string[]): Word {
  const written = tokens.join(' ')
  const name = NAMES.get(stemsOf(tokens).join(' ')) ?? written
  const tech = TECHNOLOGIES.has(name)
  const key = tech ? name : stemmed(name)
  return { key, written, weight: WEIGHTS.get(key) ?? UNLISTED_WEIGHT, tech }
}

/** Returns whether a text begins with a verb that removes something; "stop bots from …" only restricts. */
export function isAgainst(tokens: readonly string[]): boolean {
  const verb = stemmed(tokens.find((word) => !STOPS.has(word)) ?? '')
  return AGAINST.has(verb) && !(verb === 'stop' && tokens.includes('from'))
}

/** Returns all spellings and synonyms of a word. */
export function spellings({ key, written }: Word): readonly string[] {
  const same = concepts.find(([name = '']) => name === key || stemmed(name) === key) ?? []
  const spelled = [...aliases].filter(([, name]) => name === key).map(([way]) => way)
  const all = [written, key, ...same, ...spelled].flatMap((phrase) => phrase.split(' '))
  return [...new Set(all)].filter((one) => !STOPS.has(one) && WEIGHTS.get(stemmed(one)) !== ACTION_WEIGHT)
}
