import { distinctTerms, remembering } from '../../common/index.ts'
import { MESSAGE_CHARS_MAX } from '../limits.ts'

/* Words are compared and stored as signed 32-bit hashes, which V8 keeps without allocating. */

/** Returns the FNV-1a hash of a word, with a final mix that spreads short words. */
export function hashOf(word: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < word.length; at++) hash = Math.imul(hash ^ word.charCodeAt(at), 0x01000193)
  const mixed = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d)
  return mixed ^ (mixed >>> 12)
}

export const hashesOf = (words: readonly string[]): number[] => words.map((word) => hashOf(word))

/** Returns at most `max` distinct hashes in Base64. */
export function packWords(words: readonly number[], max: number): string {
  const hashes = [...new Set(words)].slice(0, max)
  const bytes = Buffer.allocUnsafe(4 * hashes.length)
  for (const [at, hash] of hashes.entries()) bytes.writeInt32LE(hash, 4 * at)
  return bytes.toString('base64')
}

export function unpackWords(packed: string): readonly number[] {
  const bytes = Buffer.from(packed, 'base64')
  const hashes: number[] = []
  for (let at = 0; at + 4 <= bytes.length; at += 4) hashes.push(bytes.readInt32LE(at))
  return hashes
}

/*
 * A word's weight is its inverse document frequency (IDF) in 596 error texts of many tools. The table is fixed, so
 * that all nodes compute the same confidence, even with ten items.
 */

/** Texts in which the words were counted. */
const TEXTS = 596
/** Document frequency assumed for an unlisted word. */
const RARE_TEXTS = 3

/** Common words, by document frequency. */
const COMMON: readonly (readonly [texts: number, words: string])[] = [
  [150, 'app build error failed file found home main more not projects run src type'],
  // Not counted: "error", "failed", "cannot" and "please check" in Chinese and Japanese, as bigrams.
  [150, '错误 錯誤 失败 失敗 无法 無法 请检 检查 エラ ラー 敗し を確 確認 認し'],
  [
    64,
    'aborting about api bin call cannot code command compile core could debug default did due errors exception exit explain files find function help https info information internal js lib line log module modules name no node note org package please previous process project rs rustc see stack string test try ts use users using value version',
  ],
  [
    31,
    'access add after all apache available base but can check class client com compiler compiling completed config data defined details directory display docs does enable execute expected failure failures fatal finished fn following full get git go goal group here http id impl import index init install io java json key lang library list load loader logging make maven may mean method missing must net new nodejs nodemodules number object one open packages path plugin plugins possible program property py read rerun resolve resources return root runner running server set skipped some source start status such svc switch target task tests text thread time total trace unknown update user usr validation verbose warning workspace',
  ],
  [
    16,
    'above accept address already application args argument array articles artifact async bash because before block bootstrap brief builds cache case changes chat cjs cleanup cmake column commands compilation complete component components configuration connection const context correct cpp create cwiki cwikiapacheorg dash database date declared dependencies dependency deploy detected didn dir docker done elapsed end endgroup engine entry env environment err etl event events example execution exist exists explicit fail fmt foo format framework githubcom host imported include input insensitive installed installing instance int integration interface invalid invoke issue issues jar javabase job kb last left less let licenses link listed local logger logs maingo mainmain mainrs manager match mavenpluginvalidation mavenresourcesplugin member message mike moduleload mojo mojofailureexception most ms mvn named native next non notes npm null once only option options orgapachemavenplugins out output overrides panic parameter parse parser pattern platform point port portal post pre prepare problems provider python raise re recent reference release remote remove repository request require required result returned right runtime rust same scope script self service services setup shop should site size solutions sources specified specify sql ssl stacktrace state std suites summary support sure syntax table tasks temp throw tool traceback trait true tsuru types unable undefined unexpected unsafe unwind up used util utils values variable versions warnings web when which while work wrap wrapmoduleload wrong',
  ],
]

/** Returns the IDF of a word that is in `texts` of `all` texts (Robertson and Spärck Jones). */
export const idf = (texts: number, all = TEXTS): number => Math.log(1 + (all - texts + 0.5) / (texts + 0.5))
const WEIGHTS = new Map(
  COMMON.flatMap(([texts, words]) => words.split(' ').map((word) => [hashOf(word), idf(texts)] as const)),
)
const RARE_WEIGHT = idf(RARE_TEXTS)

export const isRare = (word: number): boolean => !WEIGHTS.has(word)

/** Words that say only that something has failed, also as the name of a type. */
const OF_ANY_ERROR = /^(?:err|\w*(?:errors?|exception)|(?:err)?assert\w*|fail\w*|fatal|problem|issue)$/

/** Returns whether a word can tell one problem from another. A person types few, so there a frequent one counts too. */
export const isTelling = (word: string, isTyped = false): boolean =>
  !OF_ANY_ERROR.test(word) && weightOf([hashOf(word)]) > idf(isTyped ? 150 : 64)

/** Sums the weights of words. */
export function weightOf(words: readonly number[]): number {
  let sum = 0
  for (const word of words) sum += WEIGHTS.get(word) ?? RARE_WEIGHT
  return sum
}

/** Returns the share of `words`, by weight, that `text` contains. */
export function shareIn(words: readonly number[], text: ReadonlySet<number>): number {
  let all = 0
  let shared = 0
  for (const word of words) {
    const weight = WEIGHTS.get(word) ?? RARE_WEIGHT
    all += weight
    if (text.has(word)) shared += weight
  }
  return all === 0 ? 0 : shared / all
}

/** Returns the similarity of two texts by their weighted words (Dice's coefficient), 0 to 1. */
export function similarity(a: readonly number[], b: readonly number[]): number {
  if (a === b) return Math.sign(a.length)
  const theirs = new Set(b)
  const all = weightOf(a) + weightOf(b)
  return all === 0 ? 0 : (2 * weightOf(a.filter((word) => theirs.has(word)))) / all
}

/** Memoizes a function of a template. That of a question is compared with many, and candidates share most of theirs. */
export const byTemplate = <Value extends object | string>(make: (template: string) => Value): typeof make =>
  remembering(make, { charsMax: 2 * MESSAGE_CHARS_MAX, totalMax: 50_000 })

/** Returns the words of a template, without placeholders. */
export const templateWords = byTemplate((template): readonly number[] =>
  hashesOf(distinctTerms(template.replaceAll(/<[a-z]+>/g, ' '))),
)

/** Returns the words of a text that are the same in every run: those outside paths, and without digits. */
export function stableWords(text: string): readonly number[] {
  const withoutPaths = text.split(/\s+|::/).filter((token) => !/[/\\]/.test(token))
  const kept = new Set(distinctTerms(withoutPaths.join(' ')))
  return hashesOf(distinctTerms(text).filter((word) => kept.has(word) && !/\d/.test(word)))
}

/** Returns whether two templates differ only in capitals and punctuation. A version such as `8.0` is a number. */
export const areSameTemplate = (a: string, b: string): boolean => a !== '' && (a === b || folded(a) === folded(b))
const folded = byTemplate((template) =>
  template
    .replaceAll('<version>', '<n>')
    .replaceAll(/<(?:jwt|token)>/g, '<secret>')
    .replaceAll(/(?<=\S)[,:;] /g, ' ')
    .replace(/(?<=\w)\?$/, '')
    .toLowerCase(),
)

/** Messages about a service that cannot be reached. */
export const UNREACHED = /refused|connect call failed|timed? ?out|(?:not|n't|failed to|unable to) (?:connect|reach)/i

/** Headings, and reasons of the operating system: each has many causes. */
export const REASON =
  /(?::|permission denied|access is denied|no such file or directory|connection refused|exec format error|timed out|operation not permitted)(?: \(os error \d+)?[^\w:]*$/i
/** Minimum weight of a template that identifies its problem without names. */
export const DISTINCTIVE_WEIGHT_MIN = 12

/** Returns whether a message identifies its problem without its names. */
export const isDistinctive = (template: string): boolean =>
  !REASON.test(template) && weightOf(templateWords(template)) >= DISTINCTIVE_WEIGHT_MIN

/** Most words that may differ, and least that must be the same. */
const REPLACED_MAX = 2
const KEPT_MIN = 2

/** Returns the word or two in which two templates differ, if all others are the same: "production" and "staging". */
export function replacedWords(ours = '', theirs = ''): readonly [ours: string, theirs: string] | undefined {
  const wordsIn = (template: string): readonly string[] => template.split(/[:,;.]?(?: |$)/).filter(Boolean)
  const [a, b] = [wordsIn(ours), wordsIn(theirs)]
  const start = a.findIndex((word, at) => word !== b[at])
  const end = a.findIndex((_, at) => a.at(-1 - at) !== b.at(-1 - at))
  if (start < 0 || end < 0 || start + end < KEPT_MIN) return undefined
  if (Math.max(a.length, b.length) - start - end > REPLACED_MAX) return undefined
  const between = (words: readonly string[]): string =>
    words
      .slice(start, words.length - end)
      .join(' ')
      .replaceAll(/<[a-z]+>/g, '…')
  const [first, second] = [between(a), between(b)]
  return /\w/.test(first) && /\w/.test(second) && first !== second ? [first, second] : undefined
}

/** Returns whether a text contains a value that is not part of a longer word. */
export function hasWord(text: string, value: string): boolean {
  const isWord = (at: number): boolean => /\w/.test(text.charAt(at))
  for (let at = text.indexOf(value); at >= 0 && at < text.length; at = text.indexOf(value, at + 1))
    if (!isWord(at - 1) && !isWord(at + value.length)) return true
  return false
}

/** Returns whether two values are both known, and not equal. */
export const differ = <Value>(a: Value | undefined, b: Value | undefined): boolean =>
  a !== undefined && b !== undefined && a !== b
