import { type Draft, WEIGHT } from '../occurrence.ts'
import type { CleanedText } from '../text/clean.ts'
import { documentKind, isCode } from '../text/document-like.ts'
import { fencedLines } from '../text/pasted.ts'
import { findAbove } from './tool.ts'

/** Returns the errors that a program printed, without the matches in the prose, source code or data around them. */
export const printedErrors = (
  text: string,
  cleaned: CleanedText,
  drafts: readonly Draft[],
  hasFailed: boolean,
): readonly Draft[] =>
  outsideHelp(cleaned.lines, inFences(text, cleaned, drafts) ?? outsideDocument(cleaned, drafts, hasFailed))

/** Returns whether only a word such as "failed" shows an error. */
export const isWeak = ({ by, weight }: Draft): boolean => by === 'generic' && weight <= WEIGHT.vague

/** Longest post in which a fence counts as output. A manual has many blocks with examples. */
const POST_LINES_MAX = 60

/** Drops the weak matches around the fences of a post, if a block has an error: they are the words of its author. */
function inFences(
  text: string,
  { lines, origins }: CleanedText,
  drafts: readonly Draft[],
): readonly Draft[] | undefined {
  const fenced = fencedLines(text)
  const isOutput = ({ start }: Draft): boolean => fenced.has(origins[start] ?? -1) && !isCode(lines[start] ?? '')
  if (lines.length - fenced.size > POST_LINES_MAX || !drafts.some(isOutput)) return undefined
  return drafts.filter((draft) => !isWeak(draft) || fenced.has(origins[draft.start] ?? -1))
}

/** Lines at either end of a document that may be the error of the command that printed it. */
const EDGE_LINES = 2

/**
 * Drops the matches in source code and prose, where words such as "failed" occur too. A command may print code or
 * data before it fails, so a line that does not fit in stays.
 */
function outsideDocument(
  { levels, lines }: CleanedText,
  drafts: readonly Draft[],
  hasFailed: boolean,
): readonly Draft[] {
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

/** The first line of a program's help, and the most lines that follow it. */
export const HELP_START = /^ {0,4}usage ?:/i
export const HELP_LINES_MAX = 200

/** Drops the matches in the descriptions of options. */
function outsideHelp(lines: readonly string[], drafts: readonly Draft[]): readonly Draft[] {
  const isIndented = (draft: Draft): boolean => isWeak(draft) && /^\s/.test(lines[draft.start] ?? '')
  return drafts.filter((draft) => !isIndented(draft) || !findAbove(lines, draft.start, HELP_START, HELP_LINES_MAX))
}
