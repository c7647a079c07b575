import { anyOf } from '../../common/index.ts'
import { kindOf, mask, type VariablePart, variablePartsOf } from '../../resolve/index.ts'
import { CAPITAL, Filter, NO_REPOSITORY, VALUE, type WordPosition } from './filter.ts'
import { consistsOf, HOST, isBasic, isTechnical, isWritten } from './words.ts'

/* Reduces a message or prose to the parts that are allowed. Placeholders are those of `mask`, so a template stays the same. */

/** A placeholder that redaction has left, a number in groups, or a word with the parts that are joined to it. */
const WORD = anyOf(
  [
    /<[a-z-]+>/u,
    /\$?\d+(?:(?:\)? |,)\d+){1,12}(?![\p{L}\p{N}_]|\.\d)/u,
    /[\p{L}\p{N}_$][\p{L}\p{M}\p{N}_$]*(?:(?:[-.@/]|::)[\p{L}\p{M}\p{N}_$]+)*(?:['’](?:t|s|d|m|re|ve|ll)\b)?/u,
  ],
  { flags: 'gu' },
)
/** An object or a row of three fields or more, also one that was cut off. The arguments of a function are no row. */
const RECORD = anyOf([
  /\{[^{}:,]*[:,].*?(?:\}(?!.*\})|$)/,
  /(?<![\w>])[([](?:[^()[\],]*,){2}[^()[\]]*[)\]]?/,
  /(?<!\S)(?:[^\s,;|]+[,;|]){2}\S+/,
])
/** The inside of any other list. */
const LIST = /\[[^\],]*,[^\]]*|\([^),]*,[^)]*/g
/** Dates and phone numbers have dots too, but longer or padded numbers. The group is a label such as `beta.1`. */
const VERSION = /^[v^~]?\d{1,2}(?:\.(?!0\d)\d{1,3}){0,3}(?:[-+._]?([A-Za-z][\w.]{0,20}))?$/
/** Words before a number that is a version, a port or a place in a file. */
const BEFORE_NUMBER = anyOf([
  /(?:[<>~^]=?|==|\b[Vv]ersion) ?(?=\d{1,2}\.)/,
  /\b(?:[Pp]ort|PORT|line|column|localhost)[ :=]/,
  /\.\w+[(:][\d,:[]*/,
])
const ENDS_BEFORE_NUMBER = new RegExp(String.raw`(?:${BEFORE_NUMBER.source})[\d.,]{1,7}$`)
/** An amount in prose, with its unit. */
const SHORT_NUMBER = /^(\d{1,3}|[1-9]\d?0{2,4}(?=[a-z]))([A-Za-z]{0,3}|-[a-z]+)$/
const THIS_MACHINE = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[?::1?\]?|<host>)(?::\d+)?$/
const ENDS_SENTENCE = /(?:^|\n|[.:!?\]-] )[^\p{L}\p{N}]*$/u
/** Characters around a part that say what it is. */
const CONTEXT_CHARS = 40

/** A part of a text, with the text before it. */
interface Part {
  readonly text: string
  readonly before: string
  readonly position: WordPosition
}

function partOf(whole: string, text: string, at: number, isData = false): Part {
  const before = whole.slice(Math.max(0, at - CONTEXT_CHARS), at)
  return { text, before, position: isData ? 'data' : ENDS_SENTENCE.test(before) ? 'start' : 'text' }
}

/** Returns a message without its values, if there is no time to look at its project. */
export const withoutValues = (message: string): string => shapeOfMessage(message, new Filter(NO_REPOSITORY))

/** Returns the shape of a line that a program has printed. It prints data in quotes, in lists and after `=`. */
export function shapeOfMessage(given: string, filter: Filter, tool?: string): string {
  const message = given.replaceAll(new RegExp(RECORD, 'g'), (record) => filter.remove(record))
  // Some wordings have a name without quotes.
  const names = mask(message, tool).params.flatMap(({ kind, value }) =>
    kind === 'name' || kind === 'host' ? value : [],
  )
  const lists = [...message.matchAll(LIST)]
  const isData = (text: string, at: number): boolean =>
    message[at - 1] === '=' ||
    names.includes(text) ||
    lists.some(({ 0: { length }, index }) => at > index && at < index + length)
  return shapeOfText(message, variablePartsOf(message), filter, (text, at) =>
    partOf(message, text, at, isData(text, at)),
  )
}

/** Returns the shape of what an author wrote. Quotes mark code there, so their words are judged one by one. */
export function shapeOfProse(prose: string, filter: Filter): string {
  const parts = variablePartsOf(prose.replaceAll(/['"`‘’“”{}]/g, ' ')).flatMap((part) =>
    isWholeValue(part) ? { ...part, text: part.text.replace(/[.,;:]+$/, '') || part.text } : [],
  )
  const shape = shapeOfText(prose, parts, filter, (text, at) => partOf(prose, text, at))
  return shape.replaceAll(/<value>(?: <value>)+/g, VALUE)
}

/** Returns whether a part of prose is more than its words: an address, a time, an id, or a path outside the project. */
const isWholeValue = ({ rule, text }: VariablePart): boolean =>
  /^(?:url|email|uuid|time|id)$/.test(rule) ||
  (rule === 'path' && /^(?:[/~]|\w:)/.test(text)) ||
  (rule === 'host' && /^[\d.]{7}|:.*:/.test(text))

function shapeOfText(
  whole: string,
  parts: readonly VariablePart[],
  filter: Filter,
  partAt: (text: string, at: number) => Part,
): string {
  const words = (from: number, to?: number): string =>
    whole.slice(from, to).replaceAll(PHRASE, (phrase, start: number) => {
      const all = [...phrase.matchAll(WORD)].map(({ 0: word, index }) => partAt(word, from + start + index))
      return shapeOfPhrase(all, filter)
    })
  let [shape, end] = ['', 0]
  for (const { at, rule, text } of parts) {
    shape += words(end, at) + shapeOfPart(rule, partAt(text, at), filter)
    end = at + text.length
  }
  return shape + words(end)
}

/** Words with capitals in a row, which may be one name: `Main Street`. */
const PHRASE = new RegExp(String.raw`(?:\p{Lu}\p{Ll}+ ){0,8}(?:${WORD.source})`, 'gu')

/** Removes the words that are not allowed, each with the other words of its name. */
function shapeOfPhrase(words: readonly Part[], filter: Filter): string {
  const refused = words.filter((part) => !isAllowedWord(part, filter))
  const isName = refused.some(({ text }) => /^\p{Lu}\p{Ll}/u.test(text))
  // The first word of a sentence has a capital anyway.
  const isOfName = ({ position, text }: Part): boolean =>
    CAPITAL.test(text) && !(position === 'start' && (isTechnical(text) || isBasic(text.toLowerCase())))
  const shapeOf = (part: Part): string =>
    refused.includes(part) || (isName && isOfName(part))
      ? filter.remove(part.text, placeholderOf(part.text))
      : part.text
  return words.map(shapeOf).join(' ')
}

const placeholderOf = (word: string): string =>
  /^\$?\d[\d\W]*$/.test(word) ? '<n>' : word.match(HOST)?.[0] === word ? '<host>' : VALUE

function isAllowedWord({ before, position, text }: Part, filter: Filter): boolean {
  const word = text.replace(/n['’]t$|['’]\w+$/, '')
  if (word.startsWith('<') || /^(?:ca|wo)$/i.test(word)) return true
  const [, digits, unit = ''] = SHORT_NUMBER.exec(word) ?? []
  if (digits !== undefined && consistsOf(unit))
    return digits.length < 3 || isWritten(digits) || !filter.isData(digits)
  // A version may be joined to a name: `react@18.2.0`, `python3.12`.
  const [, name = '', version] = /^(.*?)[@-]?(v?\d{1,2}\.\d.*)$/.exec(word) ?? []
  if (version !== undefined && isVersion(version) && !/[\d./]$/.test(name)) return filter.allows(name, position)
  return ENDS_BEFORE_NUMBER.test(before + word) || filter.allows(word, position)
}

function isVersion(text: string): boolean {
  const found = VERSION.exec(text)
  return found !== null && consistsOf(found[1] ?? '')
}

function shapeOfPart(rule: VariablePart['rule'], part: Part, filter: Filter): string {
  const { before, position, text } = part
  const keptIf = (isAllowed: boolean, placeholder: string): string =>
    isAllowed ? text : filter.remove(text, placeholder)
  switch (rule) {
    case 'keep':
    case 'flag':
      return text
    case 'function':
      return `${filter.name(text.slice(0, -2), 'text', '<q>')}()`
    case 'quoted':
      return text.charAt(0) + shapeOfQuoted(text.slice(1, -1), filter) + text.slice(-1)
    case 'dotted':
    case 'generated':
      return filter.name(text, 'data', '<q>')
    case 'json':
      return filter.remove(text, '<q>')
    case 'path':
      return filter.path(text) ?? filter.remove(text, '<path>')
    case 'package':
      return keptIf(isPackageVersion(text, filter), '<package>')
    case 'version':
      return keptIf(isVersion(text), '<version>')
    case 'number':
      return keptIf(/^\d$/.test(text) ? position !== 'data' : ENDS_BEFORE_NUMBER.test(before + text), '<n>')
    case 'host':
      return keptIf(THIS_MACHINE.test(text) || filter.tracks(text), `<host>${/^[^:]+(:\d+)$/.exec(text)?.[1] ?? ''}`)
    case 'url':
      return keptIf(isAllowedUrl(text, filter), '<url>')
    default:
      return keptIf(filter.tracks(text), `<${rule}>`)
  }
}

function isAllowedUrl(url: string, filter: Filter): boolean {
  const [, host = '', path = ''] = /^https?:\/\/([^/]+)(.*)$/.exec(url) ?? []
  return (THIS_MACHINE.test(host) && consistsOf(path)) || filter.tracks(url)
}

/** Returns whether a text is an allowed name with a version: `react@18.2.0`, `numpy==2.1`. */
export function isPackageVersion(text: string, filter: Filter): boolean {
  const [, name, version = ''] = /^(.+?)(?:@"?|[=<>~!]=)(.+)$/.exec(text) ?? []
  return name !== undefined && isVersion(version) && filter.allows(name, 'text')
}

/** Returns a text in quotes whole or not at all: the rest of a name or an address would reveal it. */
function shapeOfQuoted(text: string, filter: Filter): string {
  const kind = kindOf(text)
  if (/^<[a-z-]+>$/.test(text) || isVersion(text)) return text
  if (kind === 'path') return filter.path(text) ?? filter.remove(text, '<path>')
  if (kind === 'url') return isAllowedUrl(text, filter) ? text : filter.remove(text, '<url>')
  return filter.name(text, 'data')
}
