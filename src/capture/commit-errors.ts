import { blocksOf } from '../common/index.ts'
import { showsError } from '../resolve/index.ts'

/* Reads from the message of a commit which error it fixes. */

/** Matches the subject of a commit that fixes something. */
const FIXES =
  /\b(?:fix(?:e[sd])?|repair(?:s|ed)?|resolve[sd]?|solve[sd]?|unbreak|work ?around)\b|(?:^|: )(?:pin|downgrade|add missing|revert)\b/i
/** Words before an error which say that the commit ends it. */
const ENDS_ERROR =
  /\b(?:(?:fix(?:es)?|resolves)(?!:? (?:#|https?:|[A-Z]+-\d))|avoids?|prevents?|otherwise|without (?:this|it)|(?:was|were) (?:failing|getting|seeing)|failed with)\b/i
/** A subject of an attempt, or of a change that only reports errors. */
const NO_FIX =
  /(?:^\W*|: )(?:wip|(?:try(?:ing)?|attempt) to)\b|\b(?:temp(?:orary)? hack|do not (?:keep|merge)|missing alert)\b/i
/** Words before an error which say that it remains, comes from the commit, or is one of another project. */
const KEEPS_ERROR =
  /\b(?:this|it) does(?: not|n['’]t) (?:fix|help|solve)\b|\bafter this (?:change|commit)\b|\bnow (?:gets?|sees?|raises?|throws?|rejected|fails?)\b|^(?:<\w+>|\W)*(?:release notes|changelog)\b/im

/** A line as a program prints it, not a sentence about errors. */
const ERROR_LINE =
  /^[\s>`'"*-]*(?:(?:\w+\.)*(?:[A-Z]\w*)?(?:Error|Exception)\b(?: \[\w+\])?: |(?:fatal |internal )?error(?:\[\w+\]| [A-Z]+\d+)?: |npm (?:ERR!|error) |fatal: |panic: |E[A-Z]{4,}: |.{1,200}: (?:error|fatal error)(?: [A-Z]+\d+)?: |(?:.{1,200}: )?undefined (?:reference to [`']|symbol: ))/m
const QUOTE = /`([^`\n]+)`|"([^"\n]+)"/g

/** Returns the error that a commit says it fixes. */
export function errorFixedBy(subject: string, body: string): string | undefined {
  if (NO_FIX.test(subject) || !(FIXES.test(subject) || ENDS_ERROR.test(body))) return undefined
  const message = `${subject}\n\n${body}`
  const error = printedIn(body) ?? quotedIn(message) ?? inCodeBlock(body)
  if (error === undefined) return undefined
  const lead = message.slice(0, message.indexOf(error)).replaceAll(/(?<=[a-z])\r?\n(?=[a-z])/g, ' ')
  return !KEEPS_ERROR.test(lead) && (FIXES.test(subject) || ENDS_ERROR.test(lead)) ? error : undefined
}

/** Returns an error on a line of its own, up to the end of its paragraph or code block. */
function printedIn(body: string): string | undefined {
  const paragraphs = body.replaceAll(/^ *```\w*\r?$/gm, '').split(/\n\s*\n/)
  const paragraph = paragraphs.find((one) => ERROR_LINE.test(one))
  return paragraph?.slice(paragraph.search(ERROR_LINE)).trim()
}

const quotedIn = (message: string): string | undefined =>
  message
    .matchAll(QUOTE)
    .map(([, code, text]) => code ?? text ?? '')
    .find((quote) => ERROR_LINE.test(quote) && quote.split(' ').length > 3)

const inCodeBlock = (body: string): string | undefined =>
  blocksOf(body).find(({ code }) => code && showsError(code.text))?.code?.text
