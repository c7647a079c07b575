import { type Fields, isObject, joinLines, readJson } from '../../common/index.ts'
import { JSON_LINE_CHARS_MAX } from '../limits.ts'
import { closingQuote, unescaped } from './escaped.ts'
import { flatMapLines, type LinesWithLevels, numericSeverity, type Severity, severityOf } from './log-level.ts'
import { bodyIn, isVague, saysLittle } from './response-body.ts'

const SHARE_MIN = 0.8

const names = (list: string): readonly string[] => list.split(/\s+/)
const MESSAGES = names('msg message MESSAGE textPayload log event @m Message short_message @message')
const ERRORS = names('err error exception Exception @x exc_info thrown error.message error.reason exception.message')
const STACKS = names('stack stacktrace stack_trace error.stack_trace exception.stacktrace full_message')
const LEVELS = names('level_name level severity lvl log.level levelname @l @level LogLevel logLevel PRIORITY')
const STAMPS = names('time ts timestamp @timestamp date datetime t @t __REALTIME_TIMESTAMP asctime')
/** Objects in which loggers and collectors keep the message or the level. */
const ENVELOPES = names('fields @fields jsonPayload context')
const STACK = /\n[ \t]+at |^Traceback /
/** The start of a stack that names no error, as in Go, Ruby, PHP and Rust, or a single word. */
const FRAMES_ONLY =
  /^\s{0,20}(?:\S{0,300}$|at \S{1,300}(?: ?\(|:\d)|\sat |File ".{1,300}", line |\S{1,300}\.go:\d+ |#?0:? |goroutine \d|Error:? ?\n|\S{1,300}(?:\)|:in [`'][^'\n]{1,200}')(?:\n|$)|\S{1,300}(?:\(.{0,200}\))?\n\t\S{1,300}:\d)/

const EXPORTED = /^\s+"(?:text|message|msg|log|line)": "(.*)",?$/
const EXPORTED_MIN = 3

/** Unpacks a pretty-printed JSON array of log records, as logging services export it. */
export function unwrapExport(text: LinesWithLevels): LinesWithLevels | undefined {
  const { lines } = text
  if (lines[0] !== '[' || lines.findLast((line) => line !== '') !== ']') return undefined
  const entries = flatMapLines(text, (line) => {
    const value = EXPORTED.exec(line)?.[1]
    return value === undefined ? [] : unescaped(value).split('\n')
  })
  return entries.lines.length < EXPORTED_MIN ? undefined : entries
}

/**
 * Unpacks log records (JSON from pino, bunyan, zap, winston, logstash, journald or Docker; logfmt; TeamCity) into the
 * text that the program would have printed. JSON without a level or timestamp counts as a record only when most lines
 * look like records.
 */
export function unwrapRecords({ lines, levels, origins }: LinesWithLevels): LinesWithLevels | undefined {
  let nonBlank = 0
  let likely = 0
  for (const line of lines) {
    if (line === '') continue
    nonBlank += 1
    if (looksLikeRecord(line)) likely += 1
  }
  if (likely === 0) return undefined
  const isMostlyRecords = likely >= nonBlank * SHARE_MIN
  const out: string[] = []
  const outLevels: Severity[] = []
  const outOrigins: number[] = []
  /** Lines of quiet records that carry a failure: `level=info msg=reconcile err="no such host"`. */
  const quietFailures: number[] = []
  let unpacked = 0
  let hasError = false
  for (const [at, line] of lines.entries()) {
    const fields = looksLikeRecord(line) ? fieldsOf(line, isMostlyRecords) : undefined
    if (fields !== undefined) unpacked += 1
    // The level of a lone record is ignored: the user is asking about its message, even at a quiet level.
    const level = (nonBlank > 1 && fields && levelOf(fields)) || (levels[at] ?? '')
    const isQuietFailure = level === 'quiet' && fields && text(errorOf(fields)).trim().includes(' ')
    hasError ||= level === 'error' || (!fields && /(?:error|fatal|panic|exception): /i.test(line))
    for (const part of fields === undefined ? [line] : linesOf(fields)) {
      if (isQuietFailure) quietFailures.push(out.length)
      out.push(part)
      outLevels.push(level)
      outOrigins.push(origins[at] ?? 0)
    }
  }
  if (!hasError) for (const at of quietFailures) outLevels[at] = 'error'
  return unpacked === 0 ? undefined : { lines: out, levels: outLevels, origins: outOrigins }
}

const looksLikeRecord = (line: string): boolean =>
  line.startsWith('{') ? line.startsWith('{"') && line.endsWith('}') : logfmtOrTeamcity(line)

const logfmtOrTeamcity = (line: string): boolean =>
  line.startsWith('##teamcity[') || (/^[a-z@]\w{0,30}=/.test(line) && / ?(?:level|lvl)=/.test(line))

function fieldsOf(line: string, isMostlyRecords: boolean): Fields | undefined {
  if (line.startsWith('##teamcity[')) return teamcityFields(line)
  return line.startsWith('{') ? jsonFields(line, isMostlyRecords) : logfmtFields(line)
}

function jsonFields(line: string, isMostlyRecords: boolean): Fields | undefined {
  const value = line.length > JSON_LINE_CHARS_MAX ? undefined : readJson(line)
  if (!isObject(value)) return undefined
  const printed = printedText(value)
  if (printed !== undefined) return { message: printed }
  const fields = fromMongodb(withoutEnvelope(value))
  const has = (keys: readonly string[]): boolean => keys.some((key) => key in fields)
  const isRecord = (has(MESSAGES) || has(ERRORS)) && (isMostlyRecords || has(LEVELS) || has(STAMPS))
  return isRecord && !isResponse(fields, line) ? fields : undefined
}

/** Returns a record with the fields of its envelope, if it lacks a message or a level without them. */
function withoutEnvelope(record: Fields): Fields {
  const isWhole = (fields: Fields): boolean => [MESSAGES, LEVELS].every((keys) => first(fields, keys) !== undefined)
  const inner = first(record, ENVELOPES)
  const merged = isObject(inner) && !isWhole(record) ? { ...inner, ...record } : record
  // In a response body, "level" may be the name of a rejected field.
  return isWhole(merged) && !('errors' in record) ? merged : record
}

/** Returns whether an object is the body of a failed request, which has the names of a record, but more reasons. */
function isResponse(fields: Fields, line: string): boolean {
  const error = first(fields, ERRORS)
  const isLogged = first(fields, [...LEVELS, ...STACKS, ...('status' in fields ? [] : STAMPS)]) !== undefined
  const hasException = isObject(error) && !isVague(text(error['message']))
  return !isLogged && !hasException && !STACK.test(messageOf(fields)) && bodyIn(line)?.isFailure === true
}

/** Returns the console text in a record of `go test -json`, Cargo, rustc, Terraform or Loguru. */
function printedText(fields: Fields): string | undefined {
  const { diagnostic, message, reason, record } = fields
  if (isObject(record) && 'elapsed' in record && 'text' in fields) return text(fields['text'])
  if (isObject(diagnostic) && '@message' in fields)
    return `${text(fields['@message'])}\n\n${text(diagnostic['detail'])}`
  if ('Action' in fields && ('Package' in fields || 'ImportPath' in fields)) return text(fields['Output'])
  if (/^(?:compiler-(?:message|artifact)|build-(?:finished|script-executed))$/.test(text(reason)))
    return isObject(message) ? text(message['rendered']) : ''
  return fields['$message_type'] === 'diagnostic' ? text(fields['rendered']) : undefined
}

/** Returns a record of MongoDB with the usual names for its level and its error, and any other record as it is. */
function fromMongodb(fields: Fields): Fields {
  const level = 'ctx' in fields ? /^[FEWID]/.exec(text(fields['s']))?.[0] : undefined
  if (level === undefined) return fields
  // Routine records have errors too.
  const { error, message } = isObject(fields['attr']) && 'FE'.includes(level) ? fields['attr'] : ({} as Fields)
  const detail = message ?? error
  const reason = text(isObject(detail) ? first(detail, ['errmsg', 'msg']) : detail)
  return { ...fields, level, ...(reason === '' ? {} : { error: { message: reason } }) }
}

const text = (value: unknown): string => (typeof value === 'string' ? value : '')
const first = (fields: Fields, keys: readonly string[]): unknown =>
  keys.map((key) => fields[key]).find((value) => value !== undefined && value !== null)

function levelOf(fields: Fields): Severity {
  const level = first(fields, LEVELS)
  if (typeof level === 'number') return numericSeverity(level)
  const word = text(level)
  return /^\d$/.test(word) ? numericSeverity(Number(word)) : severityOf(word)
}

/** Returns the lines of a record: its stack if it has one, else its error's type and message, else its message. */
function linesOf(fields: Fields): string[] {
  return messageOf(fields)
    .replace(/\n$/, '')
    .split('\n')
    .map((part) => part.trimEnd())
}

function messageOf(fields: Fields): string {
  const message = text(first(fields, MESSAGES))
  const own = errorOf(fields)
  const error = own ?? sideError(fields)
  const inner = isObject(error) ? error : {}
  const given = text(first(inner, ['message', 'msg', 'exc_value']))
  // An error in a group of fields may only be the response to the failure, or an earlier one.
  const reason =
    given && (own ? isVague(given) && !isVague(message) : saysLittle(given, message))
      ? withReason(message, given)
      : given
  const outer = text(first(fields, STACKS))
  const stack =
    text(first(inner, [...STACKS, 'backtrace'])) || (FRAMES_ONLY.test(outer) || outer.includes(given) ? outer : '')
  const code = text(inner['code']) && ` {\n  code: '${text(inner['code'])}'\n}`
  if (!FRAMES_ONLY.test(stack)) return (own ? stack.replace(given, () => reason) : stack) + code
  const type = text(first(inner, ['type', 'name', 'class', 'kind', 'exc_type']))
  // JSON.stringify drops the message of a JavaScript error.
  const head = type || reason || code ? `${type || 'Error'}: ${reason || message}` : withReason(message, text(error))
  if (/^\s+File "/.test(stack)) return `${stack.trimEnd()}\n${head}`
  // Other frames show where the record was logged, which is the same place for many errors.
  return (/^\s+at /.test(stack) || /^(?:runtime\.go)?panic\b/m.test(stack) ? `${head}\n${stack}` : head) + code
}

function withReason(message: string, error: string): string {
  if (STACK.test(error) || message === '') return error
  if (message.includes(error) || /^(?:<?nil>?|null|none|true|false)$/i.test(error)) return message
  if (saysLittle(error, message)) return `${message.replace(/[.:]$/, '')}: ${error}`
  // The label ranks the error above the message, which often has a word such as "failed" too.
  return `${message}\nERROR ${error}`
}

const errorOf = (fields: Fields): unknown => [first(fields, ERRORS)].flat()[0]

/** Returns the reason that a record at the level of errors has in a group of fields, or under another name. */
function sideError(fields: Fields): unknown {
  if (levelOf(fields) !== 'error') return undefined
  const grouped = Object.entries(fields).map(([key, value]) =>
    isObject(value) ? errorOf(value) : /\.err(?:or)?$/.test(key) && value,
  )
  return grouped.find(Boolean) ?? first(fields, ['panic', 'reason', 'message'])
}

/** Maximum number of key-value pairs read per line. */
const PAIRS_MAX = 40

/** Parses `time=... level=error msg="..."`, as slog, logrus and Heroku write it. Runs in linear time. */
function logfmtFields(line: string): Readonly<Record<string, string>> | undefined {
  const fields: Record<string, string> = {}
  let at = 0
  for (let pairs = 0; pairs < PAIRS_MAX && at < line.length; pairs++) {
    while (line[at] === ' ') at += 1
    const equals = line.indexOf('=', at)
    if (equals === -1 || equals - at > 60 || line.slice(at, equals).includes(' ')) break
    const key = line.slice(at, equals)
    const end = line[equals + 1] === '"' ? closingQuote(line, equals + 1) + 1 : spaceFrom(line, equals + 1)
    fields[key] ??=
      line[equals + 1] === '"' ? unescaped(line.slice(equals + 2, end - 1)) : line.slice(equals + 1, end)
    at = end
  }
  const isRecord =
    ('level' in fields || 'lvl' in fields) && ('msg' in fields || 'message' in fields || 'err' in fields)
  return isRecord ? fields : undefined
}

function spaceFrom(line: string, from: number): number {
  const space = line.indexOf(' ', from)
  return space === -1 ? line.length : space
}

/** Maximum number of attributes read per TeamCity message. */
const ATTRIBUTES_MAX = 12

const ATTRIBUTE = /(?<![\w.])([\w.]{1,40})='((?:[^'|]|\|.){0,8000})'/g
const ESCAPE = /\|(?:0x([0-9a-fA-F]{4})|(.))/g
const ESCAPED_CHARS: Readonly<Record<string, string>> = { n: '\n', r: '', x: '\u0085', l: '\u2028', p: '\u2029' }

/** Parses `##teamcity[message text='...' status='ERROR']` into a log record. */
function teamcityFields(line: string): Readonly<Record<string, string>> | undefined {
  const kind = /^##teamcity\[(\w{1,40})/.exec(line)?.[1]
  if (kind === undefined) return undefined
  const values: Record<string, string> = {}
  for (const [, name = '', value = ''] of line.matchAll(ATTRIBUTE).take(ATTRIBUTES_MAX))
    values[name] = unescapeTeamcity(value)
  const parts = [values['text'], values['message'], values['errorDetails'], values['details'], values['description']]
  const hasMessage = kind === 'testFailed' || kind === 'buildProblem' || kind === 'message'
  const text = hasMessage ? joinLines(...parts) : ''
  const { status = kind === 'message' ? 'NORMAL' : 'error' } = values
  return { msg: text, level: text && status.replace('NORMAL', 'info') }
}

const unescapeTeamcity = (value: string): string =>
  value.replaceAll(ESCAPE, (_, hex: string | undefined, char: string | undefined) =>
    hex === undefined ? (ESCAPED_CHARS[char ?? ''] ?? char ?? '') : String.fromCharCode(Number.parseInt(hex, 16)),
  )
