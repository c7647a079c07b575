const wordSet = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/))

/** Words that no stored index has. A change needs a new version of `search.db`. */
const UNINDEXED =
  wordSet(`a an and are as at be by do for from had has have if in is it its of on or so than that the then
  there this to was were will with you your`)
/** The stop words of every search: those of English grammar, and of asking. */
export const FUNCTION_WORDS = UNINDEXED.union(
  wordSet(`about been being but can could did does doing having how i into just like me my our please should such their them
    these they those us we what when where which while who why would`),
)
/** A compound of more characters is data, not a word. */
const WHOLE_CHARS_MAX = 40
const PART_CHARS_MAX = 40

const CHUNK = /[\p{L}\p{N}_$]+(?:(?:[.\-@]|::)[\p{L}\p{N}_$]+){0,8}/gu
const PARTS = /[\p{L}\p{N}]+/gu
/** The same for plain ASCII, which nearly every text is: several times faster. */
const PLAIN_CHUNK = /[A-Za-z0-9_$]+(?:(?:[.\-@]|::)[A-Za-z0-9_$]+){0,8}/g
const PLAIN_PARTS = /[A-Za-z0-9]+/g
/** A word without parts. */
const WORD = /^(?:[a-z0-9]+|[A-Z]?[a-z]+)$/
const CAMEL = /(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/
const HEX = /^(?=.*\d)[0-9a-f]{12,}$/
const HEX_CHARS_MIN = 12
const DIGITS = /^\d+$/

/**
 * Returns code-aware search terms: identifiers as a whole and in their parts, in lower case, letters and digits only,
 * so that every full-text index keeps each term as one token. Used for items and questions alike. No stemming.
 */
export function terms(text: string, max = Infinity): string[] {
  const out: string[] = []
  const isPlain = ASCII.test(text)
  for (const chunk of text.match(isPlain ? PLAIN_CHUNK : CHUNK) ?? []) {
    if (out.length >= max) break
    if (WORD.test(chunk)) {
      push(out, chunk.toLowerCase())
      continue
    }
    const parts = chunk.match(isPlain ? PLAIN_PARTS : PARTS) ?? []
    const small: string[] = []
    for (const part of parts)
      if (part.length <= 2 || WORD.test(part)) small.push(fold(part))
      else for (const word of part.split(CAMEL)) small.push(fold(word))
    const whole = fold(parts.join(''))
    if (small.length > 1 && whole.length <= WHOLE_CHARS_MAX) push(out, whole)
    for (const part of small) push(out, part)
  }
  return out.length > max ? out.slice(0, max) : out
}

/** A run of Chinese or Japanese letters, with the marks for long and voiced sounds. */
// oxlint-disable-next-line no-misleading-character-class -- each mark is matched by itself
const UNSPACED = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}ーｰﾞﾟ\u3099\u309a]+/gu
/** Japanese writes its endings and particles in Hiragana, so such pairs are in every sentence. */
const GRAMMAR = /^\p{sc=Hiragana}+$/u
/** The end of a sentence, which stands alone after a Latin name: `make できませんでした`. */
const POLITE_ENDING = /(?:でき|あり|され|してい|し)?ま(?:せんでした|せん|した|す)$|(?:して)?ください$|です$/

/**
 * Replaces Chinese and Japanese text, which has no spaces, by its overlapping pairs of characters. A dictionary such as
 * that of `Intl.Segmenter` would give other words on nodes with another version. Pairs of Hiragana within a sentence are
 * left out, unless `keepsHiragana`: an index needs them to find a word such as ふりがな.
 */
export function withBigrams(text: string, keepsHiragana = false): string {
  if (ASCII.test(text)) return text
  return text.replaceAll(UNSPACED, (run) => {
    const letters = run.normalize('NFKC')
    const isWord = !keepsHiragana && GRAMMAR.test(letters)
    const chars = Array.from(isWord ? letters.replace(POLITE_ENDING, '') : letters)
    const pairs = chars.slice(1).map((char, at) => chars[at] + char)
    return ` ${(keepsHiragana || isWord ? pairs : pairs.filter((pair) => !GRAMMAR.test(pair))).join(' ')} `
  })
}

/** Joins overlapping pairs of `withBigrams` again, so that people can read them. */
export function withoutBigrams(words: readonly string[]): readonly string[] {
  const joined: string[] = []
  for (const word of words) {
    const [first = '', ...rest] = word
    const isNext = first.search(UNSPACED) === 0 && joined.at(-1)?.endsWith(first)
    joined.push(isNext ? `${joined.pop()}${rest.join('')}` : word)
  }
  return joined
}

/** Like `terms` with bigrams, without duplicates, in order of first appearance. */
export const distinctTerms = (text: string): string[] => [...new Set(terms(withBigrams(text)))]

/**
 * Returns the terms that any text containing this one must have. Omits compounds, which may be joined differently.
 */
export const wordsOf = (text: string, max: number): string[] => {
  const out: string[] = []
  for (const [part] of text.matchAll(PARTS))
    for (const word of part.length > 2 ? part.split(CAMEL) : [part]) push(out, fold(word))
  return [...new Set(out)].slice(0, max)
}

function push(out: string[], term: string): void {
  if (term.length < 2 || term.length > PART_CHARS_MAX || UNINDEXED.has(term)) return
  if ((term.length <= 2 || term.length > 6) && DIGITS.test(term)) return
  if (term.length >= HEX_CHARS_MIN && HEX.test(term)) return
  out.push(term)
}

// oxlint-disable-next-line no-control-regex -- plain ASCII needs no folding
const ASCII = /^[\x00-\x7f]*$/

function fold(word: string): string {
  const low = word.toLowerCase()
  return ASCII.test(low) ? low : low.normalize('NFKD').replaceAll(/[^\p{L}\p{N}]/gu, '')
}

/** Removes English endings. */
export function stem(word: string): string {
  if (!/^[a-z]{4,}$/.test(word)) return word
  const cut = word
    .replace(/(?:ies|ied)$/, 'y')
    .replace(/(?<=s|x|ch|sh)es$/, '')
    .replace(/(?<![su])s$/, '')
    .replace(/isation/, 'ization')
    .replace(/ise$/, 'ize')
  const bare = cut.replace(/(?<=[a-z]{3})(?:ing|ed)$/, '')
  // `running` becomes `run`, but `adding` `add`; `caching` and `cache` both become `cach`.
  const short = bare === cut ? cut : bare.replace(/(?<=..)([bdgmnprt])\1$/, '$1')
  return short.length > 4 ? short.replace(/e$/, '') : short
}

/** Returns a word and the other English words that may have its stem: `deploys`, `deployed` and `deploy` for `deploying`. */
export function formsOf(word: string): readonly string[] {
  const root = stem(word)
  const bases = [root, `${root}${root.at(-1)}`, root.replace(/y$/, 'i')]
  const forms = bases.flatMap((base) => ['', 'e', 's', 'es', 'ed', 'ing'].map((ending) => base + ending))
  return [...new Set([word, ...forms.filter((form) => stem(form) === root)])]
}

/** Returns whether a search also finds longer words that start with this one. Two letters start too many, and 404 is not 4040. */
export const isPrefix = (word: string): boolean => /^\p{L}{3}/u.test(word)

/** A name whose signs `terms` drops: `C++`, `g++`, `C#`; not `Array#map` or `PR#12`. */
const SIGNED_NAME = /(?<![\p{L}\p{N}])\p{L}{1,12}(?:\+\+|#(?![a-z\d]))/giu

/** Returns the names in a text that end in `++` or `#`. */
export const signedNamesIn = (text: string): readonly string[] => text.match(SIGNED_NAME) ?? []
