import { firstChars, matchesIn, oneLine, terms } from '../../common/index.ts'
import { LINE_CHARS_MAX } from '../limits.ts'
import { BODY, VAGUE_WORDS } from '../tables/fields.ts'
import { unescaped } from './escaped.ts'
import { flatMapLines, type LinesWithLevels } from './log-level.ts'

/*
 * Reads the response body of a failed request. Services have no common schema, but use the same few names. The text is
 * scanned instead of parsed, because bodies are often cut off, or printed as a value of Python or Node.js.
 */

export interface Body {
  /** The value that says best what is wrong. */
  readonly reason: string
  /** A field shows that the request failed. Otherwise only the text around the body can. */
  readonly isFailure: boolean
  /** The HTTP status of a failure, if the body has it. */
  readonly status?: string | undefined
}

interface Field {
  /** The keys that lead to the value, in lower case and without separators, joined by dots. */
  readonly path: string
  readonly value: string
  readonly isText: boolean
}

/** An object with a quoted key, or a failure as Node.js prints it. */
const BODY_START = /\{\s*["'][^"'\n]{1,60}["']\s*:|(?<=^|: )\{ (?:error|status|statusCode): ['\d{]/
/** A bracket, or a quoted or bare text, which is a key before a colon. */
const TOKEN = /[{}[\]]|(["'])((?:\\.|(?!\1)[^\\\n])*)\1?(\s*:)?|([\w.-]+)(:)?/g
/** Anything deeper or longer is data, and is not read. */
const DEPTH_MAX = 12
const FIELDS_MAX = 200
const KEY_CHARS_MAX = 60
const VALUE_CHARS_MAX = 1_500

/** Returns the values of the object with which a text begins, and its length if it is closed. */
function fieldsOf(text: string): { readonly fields: readonly Field[]; readonly length?: number } {
  const fields: Field[] = []
  /** The current key of each open object or array. */
  const keys: string[] = []
  const tokens = matchesIn(text.slice(0, LINE_CHARS_MAX), TOKEN)
  for (const { 0: token, 2: quoted, 3: colon, 4: bare = '', 5: bareColon, index } of tokens) {
    const value = firstChars(quoted ?? bare, VALUE_CHARS_MAX)
    if (token === '{' || token === '[') keys.push('')
    else if (token === '}' || token === ']') keys.pop()
    else if (colon ?? bareColon)
      keys[keys.length - 1] = value.slice(0, KEY_CHARS_MAX).toLowerCase().replaceAll(/[_-]/g, '')
    else fields.push({ path: keys.filter(Boolean).join('.'), value, isText: quoted !== undefined })
    if (keys.length === 0) return { fields, length: index + 1 }
    if (keys.length > DEPTH_MAX || fields.length === FIELDS_MAX) break
  }
  return { fields }
}

/** Without a sign of failure, a shorter message may be any data. */
const MESSAGE_CHARS_MIN = 12
/** The name of an HTTP status, which frameworks put beside their message: "Payload Too Large". */
const STATUS_NAME = /^(?:[A-Z][a-z]+ ){1,3}[A-Z][a-z]+$/

const VAGUE = new Set(terms(VAGUE_WORDS))

/** Returns whether a text could be about any failed request. A code such as `invalid_client` is specific. */
export const isVague = (text: string): boolean =>
  !/^[a-z]+_\w+$/i.test(text) && terms(text.replaceAll(/https?:\S+|\d+/g, '')).every((word) => VAGUE.has(word))

/** An error that is very short, or that any call may return. */
const COMMON_ERROR = /^(?:.{1,18}|.{0,12}(?:deadline|timed? ?out|no such file|not permitted|reset by).{0,14})$/i

/** Returns whether an error, such as "EOF", is the same for many faults, so that it needs the message before it. */
export const saysLittle = (error: string, message: string): boolean =>
  isVague(error) || (COMMON_ERROR.test(error) && !isVague(message))

const NO_ERROR = /^(?:0*|null|none|false|ok|success|no_?error)$/i

const isFailedStatus = ({ path, value }: Field): boolean => BODY.status.test(path) && /^[45]\d\d$/.test(value)

function showsFailure(field: Field): boolean {
  const { path, value } = field
  if (BODY.error.test(path)) return !NO_ERROR.test(value)
  return isFailedStatus(field) || /^(?:(?:ok|success)=false|status=(?:error|fail|failure))$/i.test(`${path}=${value}`)
}

/** Lines after a complete first one, which have advice or a stack. */
const FURTHER_LINES = /(?<=[\w.'")])\n(?=[\nA-Z]| +at ).*/s

/** Returns the message in a quoted value, as one line without control characters. */
function messageIn(value: string): string {
  const text = unescaped(value).replaceAll('\r', '').replaceAll('\t', ' ')
  // Python escapes the quotes of a body once more when it prints it.
  return oneLine(text.replace(FURTHER_LINES, '').replaceAll('\\"', '"'))
}

function bodyOf(all: readonly Field[]): Body | undefined {
  const fields = all.filter(({ path }) => !BODY.echo.test(path))
  const texts = fields.filter(({ isText, value }) => isText && !NO_ERROR.test(value))
  const isFailure = fields.some(showsFailure)
  const at = (paths: RegExp): Field[] => texts.filter(({ path }) => paths.test(path))
  const named = isFailure
    ? [BODY.message, ...BODY.reasons].flatMap(at)
    : at(BODY.message).filter(({ value }) => value.length >= MESSAGE_CHARS_MIN)
  const specific = named.filter(({ value }) => !isVague(value))
  // A sentence says more than a code.
  const best =
    specific.find(({ value }) => value.includes(' ') && !STATUS_NAME.test(value)) ?? specific[0] ?? named[0]
  return best && { reason: messageIn(best.value), isFailure, status: fields.find(isFailedStatus)?.value }
}

/** The body of S3, Azure Storage and similar services. */
const XML_BODY = /<\/Code> ?<Message>([^<]{1,1500})/

/** Reads the first body in a text. */
export function bodyIn(text: string): Body | undefined {
  const start = text.search(BODY_START)
  if (start >= 0) return bodyOf(fieldsOf(text.slice(start)).fields)
  const reason = XML_BODY.exec(text)?.[1]
  return reason === undefined ? undefined : { reason, isFailure: true }
}

const BODY_LINES_MAX = 80

/** A line of indented JSON, after its first. */
const JSON_LINE = /^\s*(?:["{}[\]]|(?:-?\d[\d.]*|true|false|null)?,?$)/

/** Joins the lines of each indented body, so that it is read like a compact one. */
export function withBodiesJoined(text: LinesWithLevels): LinesWithLevels {
  const { lines } = text
  let [scanned, joined] = [0, 0]
  return flatMapLines(text, (first, at) => {
    if (at < joined) return []
    if (at < scanned || !/[{[,]/.test(first.slice(-1)) || !/^\s*"/.test(lines[at + 1] ?? '')) return [first]
    const from = `${first}${lines[at + 1]}`.search(BODY_START)
    if (from < 0 || from >= first.length) return [first]
    scanned = at + 1
    while (scanned < lines.length && JSON_LINE.test(lines[scanned] ?? '')) scanned += 1
    if (scanned - at > BODY_LINES_MAX) return [first]
    const rest = lines.slice(at + 1, scanned).map((line) => line.trim())
    const whole = `${first.slice(from)}${rest.join('\n')}`.trimEnd()
    const { fields, length } = fieldsOf(whole)
    const body = whole.length > LINE_CHARS_MAX ? undefined : bodyOf(fields)
    // A list of other objects with messages is an exported log.
    if (!body || (!body.isFailure && lines[at - 1]?.endsWith('['))) return [first]
    const count = whole.slice(0, length).split('\n').length
    joined = at + 1 + count
    return [first + rest.slice(0, count).join(' ')]
  })
}
