import { REDACTION_MARKS, remembering, stem, withBigrams } from '../../common/index.ts'
import { against, common, actionWords, phrases, rivals, aliases, stop } from '../concepts/index.ts'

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
  /** The known phrase that contains it: a guide with the phrase need not have the word. */
  readonly within?: string
}

const KNOWN_WEIGHT = 1
/** Weight of an unknown word. */
const UNKNOWN_WEIGHT = 0.7
const COMMON_WEIGHT = 0.3
const ACTION_WEIGHT = 0.12
/** Only this many words of a text are read. */
const WORDS_MAX = 2_000
/** Names with punctuation or spaces, and their plain spelling. */
const NORMALISATIONS: readonly (readonly [RegExp, string])[] = [
  [/\bc\+\+/g, 'cplusplus '],
  [/\b([cf])#/g, '$1sharp'],
  [/\B\.net\b/g, 'dotnet'],
  [/\b(node|vue|react|next|express|nuxt|three|d3)\.?\s?js\b/g, '$1js'],
  [/\bfast api\b/g, 'fastapi'],
  [/\bspring boot\b/g, 'springboot'],
  [/\bend[ -]to[ -]end\b/g, 'e2e'],
  // The verb, not the language.
  [
    /\b(to(?! go(?:$| (?:1\.\d|(?:service|app|module|project|backend|server|api|cli|code|program)s?\b)))|(?:ready|good|way|where|needs?|has|have|wants?) to|will|can|should|must|let|they|we|you|users?) go\b|(?<!\b(?:(?<!log |sign )in|with) )\bgo (?=(?:back|to|towards?|onto|through|on|off|live|away|down|up|into|over|wrong|and|(?:on|off)line|backwards?)\b)/g,
    '$1 ',
  ],
  [/@([\w-]+)\//g, '$1 '],
  [REDACTION_MARKS, ' '],
  // The ends of can't and user's.
  [/(?<=\w)['’][std]\b/g, ''],
]
const TOKEN = /[\p{L}\p{N}]+/gu
const CAMEL = /(?<=[a-z0-9])(?=[A-Z])/

const KNOWN = phrases(stem)
/** Length of the longest phrase, by its first word. */
const LONGEST = new Map<string, number>()
for (const phrase of KNOWN.keys()) {
  const words = phrase.split(' ')
  LONGEST.set(words[0] ?? '', Math.max(words.length, LONGEST.get(words[0] ?? '') ?? 0))
}
const stemmed = remembering(stem, { charsMax: 100, entriesMax: 10_000, totalMax: 200_000 })

const RIVALS = rivals()
const LANGUAGES = RIVALS.get('python')?.[0]?.group
const stems = (words: ReadonlySet<string>): ReadonlySet<string> => new Set([...words].map((word) => stem(word)))
const NAMES = new Set(KNOWN.values())
const STOPS = new Set([...stop, ...stems(stop)])
const ACTION_STEMS = stems(actionWords)
const COMMONS = stems(common)
const AGAINST = stems(against)

/** Returns whether a word is a verb that says little about a goal, such as `add`. */
export const isAction = (key: string): boolean => ACTION_STEMS.has(key)

/** Returns whether a word is in none of the word lists. */
export const isUnlisted = ({ weight }: Word): boolean => weight === UNKNOWN_WEIGHT

/** Returns whether a word is a programming language, or a framework that implies one. */
export const isLanguage = (key: string): boolean => RIVALS.get(key)?.some(({ group }) => group === LANGUAGES) ?? false

/** Returns the distinct words of a text with their weights; phrases before their words. */
export function wordsIn(text: string): readonly Word[] {
  const tokens = tokensIn(text)
  const found = new Map<string, Word>()
  const keep = (word: Word): void => void (found.has(word.key) || found.set(word.key, word))
  for (let at = 0; at < tokens.length;) {
    const length = phraseAt(tokens, at)
    const written = tokens.slice(at, at + Math.max(1, length)).map(({ word }) => word)
    const name = length === 0 ? undefined : KNOWN.get(stemsOf(tokens, at, length))
    const phrase = name === undefined ? undefined : weighed(name, written.join(' '))
    if (phrase) keep(phrase)
    // The words of a phrase count too: another text may have one of them alone.
    for (const word of length > 1 || name === undefined ? written : []) {
      if (STOPS.has(word)) continue
      const one = weighed(KNOWN.get(stemmed(word)) ?? word, word)
      keep(length > 1 && phrase ? { ...one, weight: one.weight * IN_PHRASE, within: phrase.key } : one)
    }
    at += Math.max(1, length)
  }
  return [...found.values()]
}
/** Weight factor of a word inside a known phrase. */
const IN_PHRASE = 0.3

function weighed(name: string, written: string): Word {
  const key = RIVALS.has(name) ? name : stemmed(name)
  const tech = RIVALS.has(key)
  const known = tech || NAMES.has(name) ? KNOWN_WEIGHT : UNKNOWN_WEIGHT
  const weight = ACTION_STEMS.has(key) || AGAINST.has(key) ? ACTION_WEIGHT : COMMONS.has(key) ? COMMON_WEIGHT : known
  return { key, written, weight, tech }
}

/** Returns whether a word in mixed case is one name, like `GitHub`. */
const isKnown = (word: string): boolean => aliases.has(word) || RIVALS.has(word) || KNOWN.has(stemmed(word))

interface Token {
  readonly word: string
  readonly stem: string
}

function tokensIn(text: string): readonly Token[] {
  let flat = withBigrams(text)
    .replaceAll(TOKEN, (word) =>
      CAMEL.test(word) && !isKnown(word.toLowerCase()) ? word.split(CAMEL).join(' ') : word,
    )
    .toLowerCase()
  for (const [pattern, replacement] of NORMALISATIONS) flat = flat.replaceAll(pattern, replacement)
  const tokens: Token[] = []
  for (const [written] of flat.matchAll(TOKEN)) {
    if (tokens.length >= WORDS_MAX) break
    const word = aliases.get(written) ?? written
    tokens.push({ word, stem: stemmed(word) })
  }
  return tokens
}

/** Returns the length of the longest known phrase at this position, or 0. */
function phraseAt(tokens: readonly Token[], at: number): number {
  const longest = LONGEST.get(tokens[at]?.stem ?? '') ?? 0
  for (let length = Math.min(longest, tokens.length - at); length > 0; length--)
    if (KNOWN.has(stemsOf(tokens, at, length))) return length
  return 0
}

const stemsOf = (tokens: readonly Token[], at: number, length: number): string =>
  length === 1
    ? (tokens[at]?.stem ?? '')
    : tokens
        .slice(at, at + length)
        .map((token) => token.stem)
        .join(' ')

/** `stop people from ...` asks for a restriction, not for a removal. */
const RESTRICTION = /\b(?:stop|keep)\b.{1,60}\bfrom\b/i

/** Returns whether a goal removes something: `remove dark mode`. */
export const isAgainst = (text: string): boolean =>
  !RESTRICTION.test(text) &&
  tokensIn(text)
    .filter(({ word }) => !STOPS.has(word))
    .slice(0, 1)
    .some((token) => AGAINST.has(token.stem))

/** Returns the words of a text in order, each in its canonical form. */
export const sequenceOf = (text: string): readonly string[] =>
  tokensIn(text).map((token) =>
    RIVALS.has(KNOWN.get(token.stem) ?? '') ? (KNOWN.get(token.stem) ?? '') : token.word,
  )

/** The words of all phrases of a concept, by its name and by the stem of its name. */
const SYNONYMS = new Map<string, readonly string[]>()
for (const [phrase, name] of KNOWN)
  for (const key of new Set([name, stem(name)]))
    SYNONYMS.set(key, [...(SYNONYMS.get(key) ?? []), ...phrase.split(' ')])

/** Returns all spellings and synonyms of a word. */
export function spellings(word: Word): readonly string[] {
  const same = SYNONYMS.get(word.key) ?? []
  const spelled = [...aliases].filter(([, name]) => name === word.key).map(([way]) => way)
  return [...new Set([...word.written.split(' '), word.key, ...same, ...spelled])].filter(
    (one) => one.length > 1 && !STOPS.has(one) && !ACTION_STEMS.has(one),
  )
}

export interface Rival {
  readonly ours: string
  readonly theirs: string
  /** The two belong to different programming languages. */
  readonly isLanguage: boolean
}

/** Returns technologies that exclude each other. */
export function rivalsBetween(ours: ReadonlySet<string>, theirs: ReadonlySet<string>): readonly Rival[] {
  const sidesOf = (names: ReadonlySet<string>): ReadonlyMap<number, ReadonlyMap<number, string>> => {
    const groups = new Map<number, Map<number, string>>()
    for (const name of names)
      for (const { group, side } of RIVALS.get(name) ?? [])
        groups.set(group, (groups.get(group) ?? new Map<number, string>()).set(side, name))
    return groups
  }
  const there = sidesOf(theirs)
  return [...sidesOf(ours)].flatMap(([group, sides]) => {
    const others = there.get(group)
    if (!others || [...sides.keys()].some((side) => others.has(side))) return []
    const [our] = sides.values()
    const [their] = others.values()
    return our && their ? [{ ours: our, theirs: their, isLanguage: group === LANGUAGES }] : []
  })
}
