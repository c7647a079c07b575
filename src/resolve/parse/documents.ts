import { type DraftOccurrence, WEIGHT } from '../occurrence.ts'
import type { CleanedText } from '../text/clean.ts'
import { documentKind, isCode } from '../text/document-like.ts'

/** Returns whether only a word such as "failed" shows an error. */
export const isWeak = ({ by, weight }: DraftOccurrence): boolean => by === 'generic' && weight <= WEIGHT.vague

/** Lines at either end of a document that may be the error of the command that printed it. */
const EDGE_LINES = 2

/**
 * Drops the matches in source code and prose, where words such as "failed" occur too. A command may print code or
 * data before it fails, so a line that does not fit in stays.
 */
export function outsideDocument(
  { levels, lines }: CleanedText,
  drafts: readonly DraftOccurrence[],
  hasFailed: boolean,
): readonly DraftOccurrence[] {
  const isOutput = levels.includes('error') || drafts.some(({ by }) => by !== 'generic')
  const kind = isOutput || drafts.length === 0 ? undefined : documentKind(lines)
  if (kind === undefined || (kind === 'prose' && !drafts.every(isWeak))) return drafts
  if (kind === 'prose' && !hasFailed) return []
  const ending = lines.flatMap((line, at) => (line === '' ? [] : at)).at(-EDGE_LINES) ?? 0
  const isAtEdge = (at: number): boolean => at >= ending || (hasFailed && at < EDGE_LINES)
  return drafts.filter(
    ({ start, weight }) => !isCode(lines[start] ?? '') && (weight >= WEIGHT.logged || isAtEdge(start)),
  )
}
