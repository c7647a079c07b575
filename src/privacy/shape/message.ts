import { anyOf } from '../../common/index.ts'
import { kindOf, mask, type VariablePart, variablePartsOf } from '../../resolve/index.ts'
import { Filter, NO_REPOSITORY, VALUE } from './filter.ts'
import { isIdentifier, isOrdinary, isTechnicalName } from './words.ts'

/* Reduces a message to the parts that are allowed. Placeholders are those of `mask`, so the template stays the same. */

/** A word with the parts that are joined to it, or a placeholder that redaction has left. */
const WORD = /<[a-z-]+>|[\p{L}\p{N}_$]+(?:(?:[-.@/]|::)[\p{L}\p{N}_$]+)*(?:['’](?:t|s|re|ve|ll)\b)?/gu
/** An object or a row of three fields or more, also one that was cut off. The arguments of a function are no row. */
const RECORD = anyOf([
  /\{[^{}:,]*[:,].*?(?:\}(?!.*\})|$)/,
  /(?<![\w>])[([](?:[^()[\],]*,){2}[^()[\]]*[)\]]?/,
  /(?<!\S)(?:[^\s,;|]+[,;|]){2}\S+/,
])
/** The inside of any other list. */
const LIST = /\[[^\],]*,[^\]]*|\([^),]*,[^)]*/g
/** Words that announce a name of code, and words that follow one. */
const BEFORE_CODE =
  /\b(?:module|package|crate|gem|library|plugin|preset|dependency|header|import|export|resolve|reading|setting|class|interface|trait|function|method|attribute|property|member|symbol|variable|identifier|namespace|reference to|command|script|target|task|option|flag|column|relation|table|constraint|requirement|(?:import|find) name|export named|module named|load such file --)s?:? $/i
const AFTER_CODE =
  /^:? (?:is not (?:defined|a function|a constructor)|undeclared|command not found|object\b)|^: not found$/
const NAME = /^(?!.*\d{4})[\w$@-][\w$@./:#+-]*$/
/** Dates and phone numbers have dots too, but longer or padded numbers. */
const VERSION = /^[v^~]?\d{1,2}(?:\.(?!0\d)\d{1,3}){0,3}(?:[-+._]?[A-Za-z][\w.]{0,20})?$/
/** Words before a number that is a version, a port or a place in a file. */
const BEFORE_NUMBER = anyOf([
  /(?:[<>~^]=?|==|\b[Vv]ersion) ?(?=\d{1,2}\.)/,
  /\b(?:[Pp]ort|line|column)[ :=]/,
  /\.\w+[(:][\d,:[]*/,
])
const ENDS_BEFORE_NUMBER = new RegExp(String.raw`(?:${BEFORE_NUMBER.source})[\d.,]{1,7}$`)
const THIS_MACHINE = /^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[?::1?\]?|<host>)(?::\d+)?$/
/** Characters around a part that say what it is. */
const CONTEXT_CHARS = 40

/** A part of a message with the text around it. */
interface Part {
  readonly text: string
  readonly before: string
  readonly after: string
  /** It stands where programs print data: in quotes, in a list, or after `=`. */
  readonly isData: boolean
}

/** Returns a message without its values, if there is no time to look at its project. */
export const withoutValues = (message: string): string => shapeOfMessage(message, new Filter(NO_REPOSITORY))

export function shapeOfMessage(given: string, filter: Filter, tool?: string): string {
  const message = given.replaceAll(new RegExp(RECORD, 'g'), (record) => filter.remove(record))
  // Some wordings have a name without quotes.
  const names = mask(message, tool).params.flatMap(({ kind, value }) =>
    kind === 'name' || kind === 'host' ? value : [],
  )
  const lists = [...message.matchAll(LIST)]
  const partAt = (text: string, at: number): Part => ({
    text,
    before: message.slice(Math.max(0, at - CONTEXT_CHARS), at),
    after: message.slice(at + text.length, at + text.length + CONTEXT_CHARS),
    isData:
      message[at - 1] === '=' ||
      names.includes(text) ||
      lists.some(({ 0: { length }, index }) => at > index && at < index + length),
  })
  const words = (from: number, to?: number): string =>
    withoutNames(message.slice(from, to), (word, at) => isAllowedWord(partAt(word, from + at), filter), filter)
  let [shape, end] = ['', 0]
  for (const { at, rule, text } of variablePartsOf(message)) {
    shape += words(end, at) + shapeOfPart(rule, partAt(text, at), filter)
    end = at + text.length
  }
  return shape + words(end)
}

/** Words with capitals in a row, which may be one name: `Main Street`. */
const PHRASE = new RegExp(String.raw`(?:\p{Lu}\p{Ll}+ )*(?:${WORD.source})`, 'gu')

/** Removes the words that are not allowed, each with the words of its name. */
function withoutNames(text: string, isAllowed: (word: string, at: number) => boolean, filter: Filter): string {
  return text.replaceAll(PHRASE, (phrase, start: number) => {
    const words = [...phrase.matchAll(WORD)].map(({ 0: word, index }) => ({ word, at: start + index }))
    const refused = words.filter(({ at, word }) => !word.startsWith('<') && !isAllowed(word, at))
    const isName = refused.some(({ word }) => CAPITAL.test(word))
    // The first word of a message has a capital anyway.
    const isRemoved = (one: (typeof words)[number]): boolean =>
      refused.includes(one) || (isName && CAPITAL.test(one.word) && one.at > 0)
    return words.map((one) => (isRemoved(one) ? filter.remove(one.word) : one.word)).join(' ')
  })
}
const CAPITAL = /^\p{Lu}\p{Ll}+$/u

function isAllowedWord(part: Part, filter: Filter): boolean {
  const { before, isData } = part
  const word = part.text.replace(/['’]\w+$/, '')
  if (isData || !/^[A-Za-z]+(?:-[a-z]+)?$/.test(word)) return isName({ ...part, text: word }, filter)
  const startsSentence = /(?:^|[.:!?\]-] )\W*$/.test(before)
  return word.split('-').every((one) => isOrdinary(one, startsSentence)) || isIdentifier(word) || filter.tracks(word)
}

/** Returns whether a word is a name of code: by the words around it, by its form, or because the project has it. */
const isName = ({ after, before, text }: Part, filter: Filter): boolean =>
  (NAME.test(text) && (BEFORE_CODE.test(before) || AFTER_CODE.test(after))) ||
  isIdentifier(text) ||
  isTechnicalName(text) ||
  filter.tracks(text)

function shapeOfPart(rule: VariablePart['rule'], part: Part, filter: Filter): string {
  const { before, text } = part
  const keptIf = (isAllowed: boolean, placeholder: string): string =>
    isAllowed ? text : filter.remove(text, placeholder)
  switch (rule) {
    case 'keep':
    case 'flag':
    case 'function':
      return text
    case 'quoted':
      return text.charAt(0) + shapeOfQuoted({ ...part, text: text.slice(1, -1) }, filter) + text.slice(-1)
    case 'dotted':
    case 'generated':
      return keptIf(isName(part, filter), '<q>')
    case 'json':
      return filter.remove(text, '<q>')
    case 'path':
      return filter.path(text) ?? filter.remove(text, '<path>')
    case 'package':
      return keptIf(VERSION.test(text.replace(/^.+[@=]/, '')), '<package>')
    case 'version':
      return keptIf(VERSION.test(text), '<version>')
    case 'number':
      return keptIf(/^\d$/.test(text) ? !part.isData : ENDS_BEFORE_NUMBER.test(before + text), '<n>')
    case 'host':
      return keptIf(THIS_MACHINE.test(text) || filter.tracks(text), `<host>${/^[^:]+(:\d+)$/.exec(text)?.[1] ?? ''}`)
    default:
      return keptIf(filter.tracks(text), `<${rule}>`)
  }
}

/** Returns a text in quotes whole or not at all: the rest of a name or an address would reveal it. */
function shapeOfQuoted(part: Part, filter: Filter): string {
  const { text } = part
  const kind = kindOf(text)
  if (/^<[a-z-]+>$/.test(text) || VERSION.test(text)) return text
  if (kind === 'path') return filter.path(text) ?? filter.remove(text, '<path>')
  return isName(part, filter) ? text : filter.remove(text, kind === 'url' ? '<url>' : VALUE)
}
