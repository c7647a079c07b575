import {
  distinctTerms,
  FUNCTION_WORDS,
  type Spellings,
  stem,
  terms,
  withBigrams,
  withoutBigrams,
} from '../common/index.ts'
import { GOAL, isComplaint, synonymsOf } from './concepts/index.ts'
import { hashOf, weightOf } from './match/words.ts'

/*
 * Questions in a few words, as for a search engine: `EADDRINUSE`, `CORS error`, "port 3000 already in use". An
 * item is a possible match when it has their words. People type them from memory, so other spellings count too.
 */

/** Words with which people say that something is wrong. */
const COMPLAINING =
  'after always don doesn dont doesnt fail failed failing fails fix get gets getting happen happens help isn keep keeps mean means not problem say says see solve still stuck use used using work working works wrong'
const IGNORED = FUNCTION_WORDS.union(new Set(COMPLAINING.split(' ')))
/** Weight from which a word says something: `error`, `build` and `npm` do not. */
const WEIGHT_MIN = 3

/** Names and codes that people type for an error, and how programs print it. */
const PRINTED = new Map(
  Object.entries({
    segfault: 'segmentation fault',
    sigsegv: 'segmentation fault',
    oom: 'out of memory',
    eacces: 'permission denied',
    eaddrinuse: 'address already in use',
    econnrefused: 'connection refused',
    econnreset: 'connection reset by peer',
    eexist: 'file exists',
    ehostunreach: 'no route to host',
    emfile: 'too many open files',
    enoent: 'no such file or directory',
    enospc: 'no space left on device',
    enotempty: 'directory not empty',
    eperm: 'operation not permitted',
    epipe: 'broken pipe',
    etimedout: 'connection timed out',
    erofs: 'read-only file system',
    '08006': 'server closed the connection unexpectedly',
    '22p02': 'invalid input syntax for type',
    '23502': 'violates not-null constraint',
    '23503': 'violates foreign key constraint',
    '23505': 'duplicate key value violates unique constraint',
    '23514': 'violates check constraint',
    '25p02': 'current transaction is aborted',
    '28p01': 'password authentication failed for user',
    '3d000': 'database does not exist',
    '40p01': 'deadlock detected',
    '42501': 'permission denied for table',
    '42601': 'syntax error at or near',
    '42703': 'column does not exist',
    '42883': 'function does not exist',
    '42p01': 'relation does not exist',
    '42p07': 'relation already exists',
    '53300': 'too many clients already',
    '57p03': 'the database system is starting up',
  }),
)

/** Replaces the names and codes in a short question by the messages that programs print for them. */
export const asPrinted = (text: string): string =>
  text.length > PROSE_CHARS_MAX ? text : text.replaceAll(/\w+/g, (word) => PRINTED.get(word.toLowerCase()) ?? word)

/** Returns whether a text is one line of at most `charsMax`, apart from the space around it. */
export function isOneLine(text: string, charsMax = Infinity): boolean {
  const line = text.trim()
  return line.length <= charsMax && !line.includes('\n')
}

/** The fields of a problem that tell a typed question from the output of a program. */
type Asked = Readonly<{ excerpt: string; typed: readonly TypedWord[] }>

/** First words of a question for a fact or a way. "Why …" is usually about an error. */
const HOW_TO = /^(?:how|what|where|which|who|when|(?:can|do|should) (?:i|we)|is there|does|are) /i

/** Returns whether a typed text asks for a fact or a way, or states a goal. */
export function isHowTo({ excerpt, typed }: Asked): boolean {
  const text = excerpt.trim()
  return typed.length > 0 && (HOW_TO.test(text) || GOAL.test(text)) && !isComplaint(text)
}

/** Letters of a stem that are kept: "config", "configure" and "configuration" share these. */
const ROOT_CHARS = 6
/** A verb before "up", which is joined with it so that "back up" finds "backup". */
const BEFORE_UP = /\b(back|clean|set|sign|start) (?=ups?\b)/gi

/** Returns the distinct roots of a text's words: the first letters of their stems. */
export function rootsOf(text: string, isWanted: (word: string) => boolean = () => true): readonly string[] {
  const words = distinctTerms(text.replaceAll(BEFORE_UP, '$1')).filter(isWanted)
  return [...new Set(words.map((word) => stem(word).slice(0, ROOT_CHARS)))]
}

/** Words of a typed question that say nothing about its subject. */
const FILLERS = new Set([...IGNORED, ...'am any here instead into need way we'.split(' ')])

/** Returns the roots of a typed question; none for the output of a program. */
export const askedRoots = ({ excerpt, typed }: Asked): readonly string[] =>
  typed.length > 0 ? rootsOf(excerpt, (word) => !FILLERS.has(word)) : []

/** Returns whether an item has a word in some form: `login` and `logged`, `large` and `larger`. */
const hasForm = (word: string, item: ReadonlySet<number>): boolean =>
  formsOf(word).some((form) => item.has(hashOf(form)))

const ENDINGS = ['', 's', 'es', 'd', 'ed', 'r', 'er', 'ing']
const formsOf = (word: string): readonly string[] => {
  const stem = word.length > 4 ? word.replace(/(?:es|s|ed|er|ing|d|r)$/, '') : word.replace(/s$/, '')
  return [word, ...ENDINGS.map((ending) => stem + ending), ...ENDINGS.map((ending) => word + ending)]
}

/** A word of a question, and the phrases that may stand for it in an item. */
export interface TypedWord {
  readonly word: string
  readonly others: readonly (readonly string[])[]
}

/** Longest question in prose: a few sentences. */
const PROSE_CHARS_MAX = 400
/** A label, a bracket or a path shows that a program printed the text. */
const LIKE_OUTPUT = /\n|^\S+: +\S|: +\S.*: |[[{]|(?:^| )[/\\]\w/

/** People leave these out of a code: npm's E401, TS2307. */
const CODE_PREFIXES = ['e', 'ts', 'cs']

/** Returns whether a question is one line that does not look like the output of a program. */
export const isProse = (text: string): boolean => text.length <= PROSE_CHARS_MAX && !LIKE_OUTPUT.test(text.trim())

/** Returns the words of a typed question. A name such as `GitHub` is one word. */
export function typedWords(text: string): readonly TypedWord[] {
  const tokens = withBigrams(text).match(/[\p{L}\p{N}]+/gu) ?? []
  const words = new Map<string, TypedWord>()
  for (const [at, token] of tokens.entries()) {
    const [word, ...parts] = terms(token)
    if (word === undefined || FILLERS.has(word) || PADDING.has(word)) continue
    // "ts 2307" and "lock file" may be one word.
    const joined = [tokens[at - 1]?.concat(token), tokens[at + 1] && token + tokens[at + 1]]
    const codes = /^\d{3,5}$/.test(word) ? CODE_PREFIXES.map((prefix) => prefix + word) : []
    const others = [...synonymsOf(word), ...codes, asPrinted(word), parts.join(' '), ...joined]
    const phrases = others.flatMap((one) => (one && one !== word ? [terms(one.toLowerCase())] : []))
    words.set(word, { word, others: phrases.filter((phrase) => phrase.length > 0) })
  }
  // "CORS error" asks about CORS.
  const subject = [...words.values()].filter(({ word }) => !SAYS_ERROR.has(word))
  return subject.length > 0 ? subject : [...words.values()]
}

const SAYS_ERROR = new Set(['error', 'errors', 'issue'])

/** Further words that say nothing about the subject of a question. */
const PADDING = new Set(
  'again all anymore anyone anything before but cant didn didnt even every everything got has he hey hi idea isnt know last long now ok only she since some someone something suddenly thanks their them they thing time today too very was week won wont yesterday'.split(
    ' ',
  ),
)

type Words = ReadonlySet<number>

const hasPhrase = (phrase: readonly string[], item: Words): boolean => phrase.every((word) => hasForm(word, item))
const hasAsTyped = ({ others, word }: TypedWord, item: Words): boolean =>
  hasForm(word, item) || others.some((phrase) => hasPhrase(phrase, item))
const spellingIn = ({ word }: TypedWord, item: Words, spellings?: Spellings): string | undefined =>
  spellings?.get(word)?.find((one) => hasPhrase(one.split(' '), item))

/** Returns whether an item has a word of a question in any form or spelling. */
export const hasTyped = (one: TypedWord, item: Words, spellings?: Spellings): boolean =>
  hasAsTyped(one, item) || spellingIn(one, item, spellings) !== undefined

const NAMED_MAX = 3
const LACKS = 'says nothing about '

/** Says which words of a question were taken for typos, and which ones an item lacks, except the most common. */
export function wordDifferences(typed: readonly TypedWord[], item: Words, spellings?: Spellings): readonly string[] {
  const others = typed.filter((one) => !hasAsTyped(one, item))
  const spelt = others.map((one) => ({ word: one.word, spelling: spellingIn(one, item, spellings) }))
  const lacking = spelt.flatMap(({ spelling, word }) =>
    !spelling && weightOf([hashOf(word)]) >= WEIGHT_MIN ? word : [],
  )
  return [
    ...spelt.flatMap(({ spelling, word }) =>
      spelling && !spelling.startsWith(stem(word)) ? `word ${word} instead of ${spelling}` : [],
    ),
    ...(lacking.length > 0 ? [LACKS + withoutBigrams(lacking).slice(0, NAMED_MAX).join(', ')] : []),
  ]
}
