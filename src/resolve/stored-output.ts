import { firstChars, lastChars } from '../common/index.ts'
import { redact, redactDeep, type RedactedOutput, redactOutput, withoutKeys } from '../privacy/safety/index.ts'
import { clean, restored } from './text/clean.ts'
import { outputOfResult } from './text/escaped.ts'
import { QUIET_LINE } from './text/prefix.ts'
import { type Detail, failedTestOf, type Problem, type ProblemInput, understand } from './understand.ts'

/* Prepares terminal output for being stored or sent, so that it is read as the same error afterwards. */

const secretsIn = (text: string): number => redact(text).found.reduce((sum, { count }) => sum + count, 0)

/**
 * Decodes escapes and joins the rows that a terminal wrapped, as the step before redaction: either may hide a secret,
 * and redacted rows have other lengths, so they cannot be joined later. Rows that only look wrapped may hide a secret
 * when they are joined; then the text stays as it is.
 */
export const beforeRedaction = (text: string): string => withSecretsExposed(decoded(text))

export const redactedOutput = (text: string): RedactedOutput => redactOutput(beforeRedaction(text))

/** Redacts the texts of a question for other nodes. */
export function redactedInput({ command, report, text }: ProblemInput): Omit<ProblemInput, 'exitCode'> {
  const output = redactedOutput(text ?? '')
  const { value } = redactDeep({ report, command }, (part) => redactOutput(part, output.secrets))
  return { text: text && output.text, ...value }
}

function decoded(text: string): string {
  // The other fields of a result are dropped, so their secrets must not count.
  const output = outputOfResult(text) ?? text
  const joined = restored(output)
  // The number before a single line may be a code rather than that of `grep -n`: `1045:Access denied`.
  if (/^\d+:.*\n?$/.test(output) && redact(output).text.replace(/^\d+:/, '') === redact(joined).text) return output
  return joined === output || secretsIn(joined) < secretsIn(output) ? output : joined
}

/** The name of a secret whose value may stand in the next line, or a password that only the form of YAML shows. */
const SECRET_NAME = /(?:passw|secret|token|key|credential)\w{0,40}[^\w\n]{0,200}$|password: \w{1,80}\r?$/im
/** Lines before and after such a name that show their prefix. */
const NEAR_LINES = 3

/** Removes the prefixes of a log if they stand between a secret and its name: `name: DB_PASSWORD`, `value: …`. */
function withSecretsExposed(text: string): string {
  if (!SECRET_NAME.test(text)) return text
  const lines = text.split('\n')
  const isNamed = lines.map((line) => SECRET_NAME.test(line))
  const near = lines.filter((_, at) =>
    isNamed.slice(Math.max(0, at - NEAR_LINES), at + NEAR_LINES + 1).includes(true),
  )
  const sample = withoutPrefixes(near.join('\n'))
  return withoutKeys(sample) === sample ? text : withoutPrefixes(text)
}

/** Cleans a text. It is redacted first, since cleaning may cut a long line within a secret. */
const withoutPrefixes = (text: string): string =>
  clean(withoutKeys(text))
    .lines.map((line) => line.replace(QUIET_LINE, ''))
    .join('\n')

/**
 * Returns the text that is stored with an error, of at most `charsMax`. It is read again for the index, so the lines
 * around the error are left out if they would hide it: they are too long, or have another error.
 */
export function storedExcerpt(detail: Detail, charsMax: number): string {
  const { excerpt, ownLines } = detail
  const at = excerpt.indexOf(ownLines)
  const oneSided = at < 0 ? [] : [excerpt.slice(at), excerpt.slice(0, at + ownLines.length)]
  // Without Terraform's box, rows of equal length look as if a terminal had wrapped them.
  const boxed = `╷\n${ownLines.replaceAll(/^/gm, '│ ')}`
  const [whole = '', ...shorter] = [excerpt, ...oneSided, ownLines, lastChars(ownLines, charsMax), boxed].map(
    (text) => firstChars(text, charsMax),
  )
  const withSame = (keyOf: (one: Detail) => string | undefined): string | undefined =>
    [whole, ...shorter].find((text) => keyOf(understand({ text }).detail) === keyOf(detail))
  return (
    withSame(messageAndPlace) ??
    withSame(({ primary }) => primary?.message) ??
    withSame(({ primary }) => primary?.template) ??
    whole
  )
}

/** Returns what tells an error from the next one with its message, which may be that of another test. */
const messageAndPlace = ({ primary, test, thrower }: Detail): string =>
  JSON.stringify([primary?.message, test, thrower])

/** Text on each side of an error that is redacted with it. A key must be redacted whole, and none is longer. */
const AROUND_CHARS = 24 * 1024
/** Lines that are searched for secrets in the rest of a text. Redacting all of it takes a second for each megabyte. */
const MAY_NAME_SECRET = /pass|pwd|secret|token|key|credential|auth|bearer|login|:[^\s:@]{1,200}@| -[pu]/i

/** Shortens the text of a problem to its end, or to the lines around the error if that is further up. */
export function shortenedOutput(text: string, problem: Problem, charsMax: number): string {
  const { primary } = problem
  const end = lastChars(text, charsMax)
  if (end === text || !primary) return end
  const isSame = (part: Problem): boolean =>
    part.primary?.message === primary.message && failedTestOf(part) === failedTestOf(problem)
  const [from = 0, to = 0] = primary.span.map((line) => text.split('\n', line - 1).join('\n').length)
  if (from >= text.length - charsMax && isSame(understand({ text: end }))) return end
  const own = redactedOutput(text.slice(Math.max(0, from - AROUND_CHARS), to + AROUND_CHARS))
  // A secret that is named anywhere in the text may be repeated beside the error, without its name.
  const naming = text.split('\n').filter((line) => MAY_NAME_SECRET.test(line))
  const { secrets } = redactedOutput(naming.join('\n'))
  const around = redactOutput(own.text, secrets)
  const near = understand({ text: around.text })
  if (isSame(near)) return storedExcerpt(near.detail, charsMax)
  // Another error wins in that part. The lines of this one cannot begin inside a key.
  return firstChars(redactOutput(problem.detail.ownLines, [...own.secrets, ...secrets]).text, charsMax)
}
