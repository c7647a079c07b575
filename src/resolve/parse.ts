import { firstChars } from '../common/index.ts'
import { redactOutput } from '../privacy/safety/index.ts'
import { withoutClient } from './clients.ts'
import { normalCode, printedCode, systemCall } from './codes.ts'
import { LAYERS_MAX, MESSAGE_CHARS_MAX, OCCURRENCES_MAX } from './limits.ts'
import { mask } from './mask.ts'
import { type DraftOccurrence, type ErrorRole, type Occurrence, WEIGHT } from './occurrence.ts'
import { environmentOf, linesWithVersions, type Runtime } from './parse/all.ts'
import { isWeak, outsideDocument } from './parse/documents.ts'
import { fallback } from './parse/fallback.ts'
import { LOGGED_FRAME } from './parse/frames.ts'
import { lineReader, type LineReader, lineReaders } from './parse/lines.ts'
import { isRoutine, mayBeCause } from './parse/noise.ts'
import { languageOf, placeOf } from './parse/place.ts'
import { withReason } from './parse/reason.ts'
import { failingRegions } from './parse/regions.ts'
import { failedSteps, type ParseStep, stepOf, survivedParts } from './parse/steps.ts'
import { chained } from './parse/traceback.ts'
import { choose, repeatKey } from './primary.ts'
import { type CleanedText, clean } from './text/clean.ts'
import { diffLines } from './text/diff.ts'
import { isPassed } from './text/document-like.ts'
import type { Severity } from './text/log-level.ts'
import { PathAliases } from './text/path-aliases.ts'
import { peelAt, QUIET_LINE } from './text/prefix.ts'

export interface Parsed {
  readonly cleaned: CleanedText
  /** The primary error first, then the others by their score. */
  readonly occurrences: readonly Occurrence[]
  /** The last exception of the chain, if the primary error is one of its causes. */
  readonly outer: DraftOccurrence | undefined
  /** The primary error has a cause, which it explains or repeats. */
  readonly hasCause: boolean
  /** The first line of the first failed step, if the primary error is in it; else 0. */
  readonly stepStart: number
  /** Occurrences in the lines that were read, also beyond OCCURRENCES_MAX. */
  readonly count: number
  /** Runtimes and tools whose versions the text names. */
  readonly environment: readonly Runtime[]
}

/** Finds the errors in terminal text. A long log is read whole only if its failing regions do not explain it. Never throws. */
export function parse(text: string, exitCode?: number): Parsed {
  const regions = failingRegions(text)
  const near = regions.length > 0 ? parseLines(clean(text, regions), exitCode) : undefined
  if (!near || !explains(near)) return parseLines(clean(text), exitCode)
  const named = clean(linesWithVersions(text)).lines
  return { ...near, environment: environmentOf([...named, ...near.cleaned.lines]) }
}

/** Lines above an error that must have been read too: it may be the end of a longer one, or one of a series. */
const LINES_ABOVE_MIN = 40

/** Returns whether the primary error of some regions is clear, and has nothing to do with the lines that were left out. */
function explains({ cleaned: { origins }, occurrences: [primary] }: Parsed): boolean {
  if (!primary || primary.weight < WEIGHT.typed || !mayBeCause(primary)) return false
  const [above, own] = [origins[primary.start - LINES_ABOVE_MIN], origins[primary.start] ?? 0]
  return above !== undefined && above < own && own - above <= 2 * LINES_ABOVE_MIN
}

function parseLines(printed: CleanedText, exitCode: number | undefined): Parsed {
  const aliases = new PathAliases()
  const inDiff = diffLines(printed.lines)
  const toRead = (line: string, at: number): string =>
    inDiff.has(at) ? '' : aliases.applyToDrives(aliases.apply(line))
  const asRead = (line: string, at: number): string =>
    inDiff.has(at) ? (printed.lines[at] ?? '') : aliases.undo(line)
  const cleaned = { ...printed, lines: printed.lines.map(toRead) }
  const steps = failedSteps(cleaned.lines)
  const { count, drafts: found } = scan(cleaned, steps)
  const hasFailed = Boolean(exitCode)
  const hasPassed = found.every(isWeak) && isPassed(cleaned.lines)
  const errors = hasPassed ? [] : outsideDocument(cleaned, found, hasFailed)
  const guess = hasPassed && !hasFailed ? undefined : fallback(cleaned, errors, hasFailed)
  const drafts = errors.concat(guess ?? [])
  const survived = drafts.length > 1 ? survivedParts(cleaned.lines) : []
  const chosen = choose(drafts, { length: cleaned.lines.length, steps, survived })
  const named = (draft: DraftOccurrence): DraftOccurrence => ({
    ...draft,
    message: aliases.undo(draft.message),
    file: draft.file && aliases.undo(draft.file),
  })
  return {
    occurrences: chosen.map(({ draft, role }) =>
      occurrenceOf(named(located(withReason(draft, cleaned.lines), cleaned.lines)), role),
    ),
    cleaned: { ...cleaned, lines: cleaned.lines.map(asRead) },
    outer: chosen[0]?.outer && named(chosen[0].outer),
    hasCause: chosen[0]?.draft.cause !== undefined,
    stepStart: (chosen[0] && stepOf(chosen[0].draft, steps.slice(0, 1))?.start) ?? 0,
    count,
    environment: drafts.length === 0 ? [] : environmentOf(cleaned.lines),
  }
}

/** Adds the file and line that the text names near an error, the language of that file, and a code in its line. */
function located(draft: DraftOccurrence, lines: readonly string[]): DraftOccurrence {
  const found = draft.file === undefined ? { ...draft, ...placeOf(lines, draft) } : draft
  const code = draft.code ?? printedCode(`${lines[draft.start]}\n${draft.message}`)
  return { ...found, code, language: found.language ?? languageOf(found.file) }
}

/** Occurrences kept per repeated message: the first ones, and the last if it has other numbers or may be in another step. */
const REPEATS_MAX = 4

/** Reads each line. Returns the errors in their order, and their number with all repeats. */
function scan(
  { lines, levels }: CleanedText,
  steps: readonly ParseStep[],
): { drafts: DraftOccurrence[]; count: number } {
  const kept = new Map<string, DraftOccurrence>()
  const counts = new Map<string, number>()
  const read = draftReader(lines, levels)
  let count = 0
  for (let at = 0; at < lines.length;) {
    const draft = read(at)
    at = Math.max(draft?.end ?? 0, at + 1)
    if (!draft || draft.weight <= 0) continue
    const key = repeatKey(draft)
    const times = (counts.get(key) ?? 0) + 1
    counts.set(key, times)
    count += 1
    if (times >= REPEATS_MAX && steps.length === 0 && draft.message === kept.get(`1 ${key}`)?.message) continue
    const slot = `${Math.min(times, REPEATS_MAX)} ${key}`
    kept.delete(slot)
    kept.set(slot, draft)
  }
  return { drafts: chained(shortlist([...kept.values()], steps), lines), count }
}

/** Times that an error of one line is read, if it differs only in numbers other than its code. */
const SAME_READS_MAX = 300

/** Returns a function that reads a line. That is slow, so a frequent line reuses its draft, unless details may follow. */
function draftReader(lines: string[], levels: Severity[]): (at: number) => DraftOccurrence | undefined {
  const readerAt = lineReaders(lines)
  const repeated = new Map<LineReader | null, { times: number; draft?: DraftOccurrence | undefined }>()
  return (at) => {
    const [line = '', next = ''] = [lines[at], lines[at + 1]]
    if (isQuiet(line)) return undefined
    const reader = readerAt(at)
    const before = repeated.get(reader) ?? { times: 0 }
    const mayGoOn = next !== line && (line.endsWith(':') || /^(?:\s|at )/.test(next))
    if (before.times >= SAME_READS_MAX && !mayGoOn && line.includes(before.draft?.code ?? '')) return before.draft
    const draft = draftAt(lines, levels, at, reader)
    if (reader && (draft?.end ?? at) <= at + 1) repeated.set(reader, { times: before.times + 1, draft })
    return draft
  }
}

function draftAt(
  lines: string[],
  levels: Severity[],
  at: number,
  first: LineReader | null,
): DraftOccurrence | undefined {
  let reader = first
  // Removes the log prefixes of a stack trace that appears in the middle of another program's output.
  for (let layer = 0; reader && layer < LAYERS_MAX && peelAt(lines, levels, at); layer++)
    reader = lineReader(lines[at] ?? '')
  const draft = isQuiet(lines[at]) ? undefined : reader?.(lines, at)
  if (draft && isRoutine(lines[at] ?? '')) return { ...draft, by: 'generic', weight: WEIGHT.routine, end: at + 1 }
  const level = levels[at]
  if (level === 'warn' && draft) return { ...draft, weight: Math.min(draft.weight, WEIGHT.minor) }
  if (level === 'error' && (draft === undefined || isUnlabelled(draft))) return loggedError(lines, at, draft)
  return draft
}
const isUnlabelled = ({ by, weight, wrapper }: DraftOccurrence): boolean =>
  by === 'generic' && weight < WEIGHT.logged && !wrapper
const isQuiet = (line: string | undefined): boolean => QUIET_LINE.test(line ?? '')

/**
 * Returns the draft for a line that was logged as an error. Writes the level back into the line, so that a stored
 * excerpt still reads as an error.
 */
function loggedError(lines: string[], at: number, draft: DraftOccurrence | undefined): DraftOccurrence | undefined {
  const message = (draft?.message ?? lines[at] ?? '').trim()
  if (message.length < 3 || /^\s/.test(lines[at] ?? '') || LOGGED_FRAME.test(message)) return draft
  // A heading: the error follows below.
  if (message.endsWith(':') && (lines[at + 1] ?? '').trim() === '') return draft
  lines[at] = `ERROR ${lines[at] ?? ''}`
  const plain = { by: 'generic', tool: '', message, start: at, end: at + 1 } as const
  return { ...plain, ...draft, weight: WEIGHT.logged }
}

/** Drafts at the end of a run that are kept whatever their weight: all heavier ones may come from passing tests. */
const LAST_DRAFTS = 40

/** Cuts a long list to its last drafts and its heaviest, in their order. Those in a failed step are kept first. */
function shortlist(drafts: DraftOccurrence[], steps: readonly ParseStep[]): DraftOccurrence[] {
  if (drafts.length <= OCCURRENCES_MAX) return drafts
  const ranked = [drafts.filter((draft) => stepOf(draft, steps)), drafts].flatMap((some) => [
    ...some.slice(-LAST_DRAFTS),
    ...some.toSorted((a, b) => b.weight - a.weight),
  ])
  const kept = new Set(new Set(ranked).values().take(OCCURRENCES_MAX))
  return drafts.filter((draft) => kept.has(draft))
}

/** Completes a draft: redacts its message, and adds code, template and parameters. */
export function occurrenceOf(draft: DraftOccurrence, role: ErrorRole): Occurrence {
  // Redacts first, so that two users get the same message and nothing derived from it can hold a secret.
  const message = redactOutput(withoutClient(firstChars(draft.message, MESSAGE_CHARS_MAX))).text
  const system = systemCall(message)
  const code = normalCode(draft.code ?? system.code, draft.tool)
  const { template, params } = mask(message, draft.tool)
  return {
    by: draft.by,
    tool: draft.tool,
    language: draft.language,
    type: draft.type,
    code: code?.code,
    strong: code?.strong ?? false,
    operation: draft.operation ?? system.operation,
    message,
    template,
    params,
    file: draft.file,
    line: draft.line,
    routine: draft.routine,
    weight: draft.weight,
    role,
    start: draft.start,
    end: draft.end,
  }
}
