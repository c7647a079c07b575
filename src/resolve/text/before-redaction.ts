import { redact } from '../../safety/index.ts'
import { withRowsJoined } from './clean.ts'

const secretsIn = (text: string): number => redact(text).found.reduce((sum, { count }) => sum + count, 0)

/**
 * Joins the rows that a terminal wrapped, as the step before redaction: a secret may span two rows, and redacted rows
 * have other lengths, so they cannot be joined later. Rows that only look wrapped may hide a secret when they are
 * joined; then the text stays as it is.
 */
export function beforeRedaction(output: string): string {
  const joined = withRowsJoined(output)
  return joined === output || secretsIn(joined) < secretsIn(output) ? output : joined
}
