import { type Fields, isObject, matchesIn, readJson } from '../../common/index.ts'
import { JSON_LINE_CHARS_MAX } from '../limits.ts'
import { RECORD } from '../tables/fields.ts'
import { unescaped } from './escaped.ts'
import { flatMapLines, type LinesWithLevels, numericSeverity, type Severity, severityOf } from './log-level.ts'
import { bodyIn, saysLittle } from './response-body.ts'

/* Unpacks structured logs, in JSON or logfmt, by the names of their fields. */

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

/** Share of JSON lines from which an object counts as a record without a level or a time. */
const SHARE_MIN = 0.8

/** Replaces log records by the text that the program would have printed; undefined if there are none. */
export function unwrapRecords(text: LinesWithLevels): LinesWithLevels | undefined {
  const filled = text.lines.filter(Boolean)
  const isLog = filled.filter(isJson).length >= SHARE_MIN * filled.length
  const records = text.lines.map((line) => (isJson(line) ? jsonRecord(line, isLog) : logfmtRecord(line)))
  if (!records.some(Boolean)) return undefined
  // The level of a lone record is ignored: the user is asking about its message, even at a quiet level.
  const levels = records.map(
    (record, at) => (filled.length > 1 && record && levelOf(record)) || (text.levels[at] ?? ''),
  )
  return flatMapLines({ ...text, levels }, (line, at) =>
    records[at] ? printed(records[at]).replace(/\n$/, '').split('\n') : [line],
  )
}

const isJson = (line: string): boolean => line.startsWith('{"') && line.endsWith('}')

function jsonRecord(line: string, isLog: boolean): Fields | undefined {
  const fields = line.length > JSON_LINE_CHARS_MAX ? undefined : readJson(line)
  if (!isObject(fields)) return undefined
  if (!has(fields, 'printed', 'message', 'error')) return undefined
  // The body of a failed request has the names of a record, and may have a time beside its status.
  const isLogged = has(fields, 'printed', 'level', 'stack') || (has(fields, 'time') && !('status' in fields))
  return isLogged || (isLog && !bodyIn(line)?.isFailure) ? fields : undefined
}

const PAIR = /(?<=^| )([\w.@-]{1,60})=(?:"((?:\\.|[^"\\]){0,8000})"?|(\S*))/g

/** Parses `time=... level=error msg="..."`, as slog, logrus and Heroku write it. */
function logfmtRecord(line: string): Fields | undefined {
  if (!/^[a-z@]\w{0,30}=/.test(line) || line.length > JSON_LINE_CHARS_MAX) return undefined
  const pairs = matchesIn(line, PAIR).map(([, key, quoted, bare]) => [key, bare ?? unescaped(quoted ?? '')])
  const fields = Object.fromEntries(pairs.reverse())
  return has(fields, 'level') && has(fields, 'message', 'error') ? fields : undefined
}

function valueAt(fields: unknown, path: string): unknown {
  if (!isObject(fields)) return undefined
  const dot = path.indexOf('.')
  return fields[path] ?? (dot < 0 ? undefined : valueAt(fields[path.slice(0, dot)], path.slice(dot + 1)))
}

type Name = keyof typeof RECORD

/** Returns the first text or number that a record has under one of the names of a field. */
const find = (fields: Fields, name: Name): string | number | undefined =>
  RECORD[name]
    .values()
    .map((path) => valueAt(fields, path))
    .find((value) => typeof value === 'string' || typeof value === 'number')

const field = (fields: Fields, name: Name): string => String(find(fields, name) ?? '')
const has = (fields: Fields, ...names: Name[]): boolean => names.some((name) => find(fields, name) !== undefined)

function levelOf(fields: Fields): Severity {
  const level = field(fields, 'level')
  return /^\d+$/.test(level) ? numericSeverity(Number(level)) : severityOf(level)
}

/** A stack that names its error. Those of Go and Ruby show only where the record was logged. */
const STACK = /^\S.* .*\n[ \t]+at |^Traceback /m
const NO_ERROR = /^(?:<?nil>?|null|none|true|false)$/i

/** Returns the stack of a record if it has one, else its error with the type or the message. */
function printed(fields: Fields): string {
  const [message, error, type] = [field(fields, 'message'), field(fields, 'error'), field(fields, 'type')]
  const whole = field(fields, 'printed') || [field(fields, 'stack'), error].find((one) => STACK.test(one))
  if (whole) return whole
  if (type) return `${type}: ${error || message}`
  if (message === '') return error
  if (message.includes(error) || NO_ERROR.test(error)) return message
  if (saysLittle(error, message)) return `${message.replace(/[.:]$/, '')}: ${error}`
  // The label ranks the error above the message, which often has a word such as "failed" too.
  return `${message}\nERROR ${error}`
}
