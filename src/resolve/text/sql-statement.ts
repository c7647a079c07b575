import type { LinesWithLevels } from './log-level.ts'

/* Knex puts the statement between the label of an error and the message of the database: `error: SELECT … - message`. */

/** The first words of a statement. Lower-case ones need more after them, because "update" also begins a sentence. */
const START =
  /(?:SELECT|INSERT INTO|UPDATE|DELETE FROM|WITH|TRUNCATE|(?:CREATE|ALTER|DROP) [A-Z]{2,12})\b|(?:select(?: distinct)?|insert into|update|delete from) (?=["`*]|\w{1,40}\()|(?:create|alter|drop) (?:table|(?:unique )?index|extension) /
/** The rest of a statement, up to the last dash outside quotes: it may subtract, and a message may quote a dash. */
const REST = /(?:[^"'\n]|"[^"\n]{0,200}"|'[^'\n]{0,400}'){0,1500} - (?=[A-Za-z])/

/** A statement in one line, with the dash after it. */
export const STATEMENT = new RegExp(`(?:${START.source})${REST.source}`)

const LABEL = /^.{0,100}?[Ee]rror:(?= |$)/
/** A statement that begins below the label or goes on there, unlike the message "SELECT command denied". */
const LONG_START = new RegExp(
  String.raw`^\n\s*(?:${START.source})|^ (?:${START.source})(?:.*[(,]\n|.*\n\s*(?:ADD|FROM|SET|VALUES|WHERE)\b)`,
)
const MESSAGE = new RegExp(`^${REST.source}(.+)`)
/** A stack frame, or the next error. */
const AFTER_MESSAGE = /^\s*(?:at |\w{0,30}[Ee]rror:)/
const LINES_MAX = 100

/** Removes each statement of several lines, so that the message follows its label. */
export function withoutLongStatements(text: LinesWithLevels): LinesWithLevels {
  let lines: string[] | undefined
  for (let at = 0; at < text.lines.length; at++) {
    const line = text.lines[at] ?? ''
    const label = LABEL.exec(line)?.[0]
    if (label === undefined || !LONG_START.test(`${line.slice(label.length)}\n${text.lines[at + 1] ?? ''}`)) continue
    const below = text.lines.slice(at + 1, at + 1 + LINES_MAX)
    const end = below.findIndex((one) => AFTER_MESSAGE.test(one))
    const last = below.findLastIndex((one, n) => (end < 0 || n < end) && one.includes(' - '))
    const message = MESSAGE.exec(below[last] ?? '')?.[1]
    if (!message) continue
    lines ??= [...text.lines]
    lines.fill('', at, at + last + 1)
    at += last + 1
    lines[at] = `${label} ${message}`
  }
  return lines ? { ...text, lines } : text
}
