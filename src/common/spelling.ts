import { stem } from './tokens.ts'

/* Finds the words of an index that a typed word may stand for. */

/** The sorted words of an index: returns the first one that is not before `from`. */
export type Vocabulary = (from: string) => string | undefined

/** For each typed word, the words that an index has for it. Two words are joined by a space. */
export type Spellings = ReadonlyMap<string, readonly string[]>

/** Only English words are tried. A code with another digit is another error. */
const WORD = /^[a-z]{4,30}$/
/** In a shorter word, one other letter often gives another word: "stale" and "scale". Two may still be swapped. */
const TYPO_LETTERS_MIN = 6
/** A word of this length is completed even if the index has it: "launchdarkly" begins `LaunchDarklyError`. */
const NAME_LETTERS_MIN = 9
const PART_LETTERS_MIN = 3
/** Limits that keep a search quick. */
const WORDS_MAX = 4
const COMPLETIONS_MAX = 8
const ALPHABET = 'abcdefghijklmnopqrstuvwxyz'.split('')

/** Returns the other spellings of the words that a vocabulary lacks, and the completions of long ones. */
export function spellingsOf(words: readonly string[], next: Vocabulary): Spellings {
  const open = words.filter((word) => WORD.test(word) && (word.length >= NAME_LETTERS_MIN || next(word) !== word))
  const longest = open.toSorted((a, b) => b.length - a.length).slice(0, WORDS_MAX)
  return new Map(longest.map((word) => [word, alternatives(word, next)] as const).filter(([, all]) => all.length > 0))
}

/** Returns the word of a vocabulary that a mistyped one was meant to be, if there is one. */
export const correctionOf = (word: string, has: (word: string) => boolean): string | undefined =>
  WORD.test(word) ? typosOf(word).find(has) : undefined

/** Returns the completions and other endings of a word, else its corrections, else its two parts. */
function alternatives(word: string, next: Vocabulary): readonly string[] {
  const root = stem(word)
  const inflected = root === word ? [] : completions(root, next).filter((one) => stem(one) === root)
  const completed = [...new Set([...completions(word, next), ...inflected])]
  if (completed.length > 0) return completed
  const corrected = among(typosOf(word), next)
  return corrected.length > 0 ? corrected : halves(word, next)
}

function completions(start: string, next: Vocabulary): readonly string[] {
  const found: string[] = []
  while (found.length < COMPLETIONS_MAX) {
    // No word lies between a word and the same one with a zero appended.
    const word = next(found.at(-1)?.concat('0') ?? start)
    if (!word?.startsWith(start)) break
    found.push(word)
  }
  return found
}

/**
 * Returns what a word was meant to be if one slip followed its first letter: two letters swapped, one left out, or a
 * similar one typed instead or as well. Other changes often give another word: "refactor" and "reactor".
 */
function typosOf(word: string): readonly string[] {
  return Array.from(word, (last, at) => {
    const [head, letter, rest] = [word.slice(0, at + 1), word.charAt(at + 1), word.slice(at + 2)]
    const swapped = head + rest.slice(0, 1) + letter + rest.slice(1)
    if (word.length < TYPO_LETTERS_MIN) return swapped
    const isExtra = areSimilar(last, letter) || areSimilar(letter, rest.charAt(0))
    return [
      swapped,
      ...(isExtra ? [head + rest] : []),
      ...ALPHABET.map((one) => head + one + letter + rest),
      ...ALPHABET.filter((one) => areSimilar(one, letter)).map((one) => head + one + rest),
    ]
  }).flat()
}

/** Letters that are neighbours here are mixed up: on a keyboard, or by their sound. */
const NEIGHBOURS = 'qwertyuiop asdfghjkl zxcvbnm aeiaoe iy zsck'
const areSimilar = (a: string, b: string): boolean =>
  a !== '' && b !== '' && (a === b || NEIGHBOURS.includes(a + b) || NEIGHBOURS.includes(b + a))

/** Returns the words that a vocabulary has. Each lookup also rules out all words before its result. */
function among(words: readonly string[], next: Vocabulary): readonly string[] {
  let reached: string | undefined = ''
  return [...new Set(words)].sort().filter((word) => {
    if (reached !== undefined && reached < word) reached = next(word)
    return reached === word
  })
}

function halves(word: string, next: Vocabulary): readonly string[] {
  for (let at = PART_LETTERS_MIN; at <= word.length - PART_LETTERS_MIN; at++) {
    const parts = [word.slice(0, at), word.slice(at)]
    if (parts.every((part) => next(part) === part)) return [parts.join(' ')]
  }
  return []
}

/** Returns the terms that spellings add to a search. */
export const termsIn = (spellings: Spellings): readonly string[] =>
  [...spellings.values()].flat().flatMap((one) => one.split(' '))
