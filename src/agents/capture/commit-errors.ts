import { blocksOf } from '../../common/index.ts'
import { showsError } from '../../resolve/index.ts'

/* Reads from the message of a commit which error it fixes. */

/** Matches the subject of a commit that fixes something. */
const FIXES =
  /\b(?:fix(?:e[sd])?|repair(?:s|ed)?|resolve[sd]?|solve[sd]?|unbreak|pin|downgrade|work ?around|add missing|revert)\b/i
/** Words before an error which say that the commit ends it. */
const ENDS_ERROR =
  /\b(?:fix(?:es)?|resolves|avoids?|prevents?|otherwise|without (?:this|it)|(?:was|were) (?:failing|getting|seeing)|failed with)\b/i
/** A subject of an attempt, or of a change that only reports errors. */
const NO_FIX = /\b(?:wip|temp(?:orary)? hack|do not (?:keep|merge)|(?:try(?:ing)?|attempt) to|alerts?)\b/i
/** Words before an error which say that it remains, or comes from the commit. */
const KEEPS_ERROR =
  /\b(?:not|n['’]t) (?:fix|help|solve)\b|\bstill (?:see|get|fail)|\bafter this (?:change|commit)\b|\b(?:release notes|changelog)\b/i

/** A line as a program prints it, not a sentence about errors. */
const ERROR_LINE =
  /^[\s>`'"*-]*(?:(?:\w+\.)*(?:[A-Z]\w*)?(?:Error|Exception)\b(?: \[\w+\])?: |(?:fatal |internal )?error(?:\[\w+\]| [A-Z]+\d+)?: |npm (?:ERR!|error) |fatal: |panic: |E[A-Z]{4,}: |.{1,200}: (?:error|fatal error)(?: [A-Z]+\d+)?: )/m
const QUOTE = /`([^`\n]+)`|"([^"\n]+)"/g

/** Returns the error that a commit says it fixes. */
export function errorFixedBy(subject: string, body: string): string | undefined {
  if (NO_FIX.test(subject) || !(FIXES.test(subject) || ENDS_ERROR.test(body))) return undefined
  const message = `${subject}\n\n${body}`
  const error = printedIn(body) ?? quotedIn(message) ?? inCodeBlock(body)
  if (error === undefined) return undefined
  const lead = message.slice(0, message.indexOf(error)).replaceAll(/\s+/g, ' ')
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
