import { type Spellings, stem, terms, withBigrams, withoutBigrams } from '../common/index.ts'
import { hashOf, weightOf } from './match/words.ts'
import { asPrinted, FILLERS, hasForm, WEIGHT_MIN } from './plain.ts'

/* A question that a person typed from memory, or that an agent wrote as a search: other words than those of the error. */

/** A word of a question, and the phrases that may stand for it in an item. */
export interface TypedWord {
  readonly word: string
  readonly others: readonly (readonly string[])[]
}

const CHARS_MAX = 200
const WORDS_MAX = 16
/** A label, a quoted name, a bracket or a path shows that a program printed the text. */
const PRINTED = /\n|\w: +\S| ['"`]\S+['"`]|[[{]|(?:^| )[/\\]\w/

/** Each line has short forms and what they stand for; each may be typed for any other. */
const ABBREVIATIONS = `
arg, argument
async, asynchronous
auth, authentication, authenticate
cert, certificate
config, conf, cfg, configuration
conn, connection, connect
creds, credentials
db, database
dep, dependency, dependencies
dev, development
dir, directory, folder
env, environment
gha, github actions
img, image
js, javascript
k8s, kube, kubernetes, kubectl
lib, library
mac, macos, osx
max, maximum
mem, memory
mongo, mongodb
msg, message
npe, null pointer
param, parameter
perm, permission
pg, postgres, postgresql, psql
pkg, package
pr, pull request
prod, production
pw, pwd, password
py, python
repo, repository
rn, react native
ssl, tls
svc, service
tf, terraform
timeout, timed out
ts, typescript
tx, txn, transaction
var, variable
venv, virtualenv, virtual environment
ws, websocket
`
const SYNONYMS = new Map(
  ABBREVIATIONS.trim()
    .split('\n')
    .map((line) => line.split(', '))
    .flatMap((all) => all.map((one) => [one, all.filter((other) => other !== one)] as const)),
)

/** People leave these out of a code: npm's E401, TS2307. */
const CODE_PREFIXES = ['e', 'ts', 'cs']

/** Returns whether a question is one line that does not look like the output of a program. */
export const mayBeTyped = ({
  exitCode,
  report,
  text = '',
}: {
  exitCode?: unknown
  report?: unknown
  text?: string | undefined
}): boolean => exitCode === undefined && !report && text.length <= CHARS_MAX && !PRINTED.test(text.trim())

/** Returns the words of a typed question; none if there are too many. A name such as `GitHub` is one word. */
export function typedWords(text: string): readonly TypedWord[] {
  const tokens = withBigrams(text).match(/[\p{L}\p{N}]+/gu) ?? []
  const words = new Map<string, TypedWord>()
  for (const [at, token] of tokens.entries()) {
    const [word, ...parts] = terms(token)
    if (word === undefined || FILLERS.has(word) || PADDING.has(word)) continue
    const synonyms = SYNONYMS.get(word) ?? SYNONYMS.get(word.replace(/s$/, '')) ?? []
    // "ts 2307" and "lock file" may be one word.
    const joined = [tokens[at - 1]?.concat(token), tokens[at + 1] && token + tokens[at + 1]]
    const codes = /^\d{3,5}$/.test(word) ? CODE_PREFIXES.map((prefix) => prefix + word) : []
    const others = [...synonyms, ...codes, asPrinted(word), parts.join(' '), ...joined]
    const phrases = others.flatMap((one) => (one && one !== word ? [terms(one.toLowerCase())] : []))
    words.set(word, { word, others: phrases.filter((phrase) => phrase.length > 0) })
  }
  return words.size > WORDS_MAX ? [] : [...words.values()]
}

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

export const weightOfTyped = (typed: readonly TypedWord[]): number => weightOf(typed.map(({ word }) => hashOf(word)))

/** Returns the share of a question's words, by weight, that an item has in any form or spelling; 0 if all are common. */
export function shareOfTyped(typed: readonly TypedWord[], item: Words, spellings?: Spellings): number {
  const found = typed.filter((one) => hasAsTyped(one, item) || spellingIn(one, item, spellings))
  const all = weightOfTyped(typed)
  return all < WEIGHT_MIN ? 0 : weightOfTyped(found) / all
}

const NAMED_MAX = 3
const LACKS = 'says nothing about '

export const lacksWords = ({ differs }: { readonly differs: readonly string[] }): boolean =>
  differs.some((one) => one.startsWith(LACKS))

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
