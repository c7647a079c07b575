import { firstChars } from '../common/index.ts'
import { type CleanedText, clean } from './text/clean.ts'
import { withoutClient } from './clients.ts'
import { normalCode, printedCode, systemCall } from './codes.ts'
import { isPassed } from './text/document-like.ts'
import { environmentOf, type Runtime } from './parse/all.ts'
import { isWrapperLine, lineReader, type LineReader, lineReaders } from './parse/lines.ts'
import { LAYERS_MAX, MESSAGE_CHARS_MAX, OCCURRENCES_MAX } from './limits.ts'
import { mask } from './mask.ts'
import { type Draft, type Occurrence, type Role, WEIGHT } from './occurrence.ts'
import { isWeak, printedErrors } from './parse/documents.ts'
import { isShuffled } from './parse/failed-tests.ts'
import { fallback } from './parse/fallback.ts'
import { LOGGED_FRAME } from './parse/frames.ts'
import { isHeading, KEYWORD } from './parse/generic.ts'
import { isRoutine, isSymptom } from './parse/noise.ts'
import { languageOf, placeOf } from './parse/place.ts'
import { withReason } from './parse/reason.ts'
import { diffLines } from './text/diff.ts'
import { PathAliases } from './text/path-aliases.ts'
import type { Severity } from './text/log-level.ts'
import { peelAt, QUIET_LINE } from './text/prefix.ts'
import {
  afterScript,
  failedSteps,
  loggedByTests,
  passedFiles,
  passedOutput,
  type Step,
  stepOf,
  survived,
} from './parse/steps.ts'
import { choose, repeatKey } from './primary.ts'
import { redactOutput } from '../safety/index.ts'

export interface Parsed {
  readonly cleaned: CleanedText
  /** The primary error first, then the others by their score. */
  readonly occurrences: readonly Occurrence[]
  /** The last exception of the chain, if the primary error is one of its causes. */
  readonly outer: Draft | undefined
  /** The primary error has a cause, which it explains or repeats. */
  readonly hasCause: boolean
  /** The first line of the first failed step, if the primary error is in it; else 0. */
  readonly stepStart: number
  /** Occurrences found, also beyond OCCURRENCES_MAX. */
  readonly count: number
  /** Runtimes and tools whose versions the text names. */
  readonly environment: readonly Runtime[]
}

/** Finds the errors in terminal text. Never throws; linear in the text. */
export function parse(text: string, exitCode?: number): Parsed {
  const aliases = new PathAliases()
  const printed = withoutCommonLevel(clean(text))
  const inDiff = diffLines(printed.lines)
  const toRead = (line: string, at: number): string =>
    inDiff.has(at) ? '' : aliases.applyToDrives(aliases.apply(line))
  const asRead = (line: string, at: number): string =>
    inDiff.has(at) ? (printed.lines[at] ?? '') : aliases.undo(line)
  const cleaned = { ...printed, lines: printed.lines.map(toRead) }
  const steps = failedSteps(cleaned.lines)
  const loud = scan(cleaned, steps)
  // A scheduler logs a job's output at a quiet level such as INFO, and only the job's failure as an error.
  const isUninformative =
    loud.drafts.length > 0 &&
    loud.drafts.every((draft) => draft.wrapper === true || draft.weight <= WEIGHT.minor || isSymptom(draft))
  const found = isUninformative && cleaned.levels.includes('quiet') ? scan(unmuted(cleaned), steps) : loud
  const { counts } = found
  const hasFailed = Boolean(exitCode)
  const hasPassed = found.drafts.every(isWeak) && isPassed(cleaned.lines)
  const errors = hasPassed ? [] : printedErrors(text, cleaned, found.drafts, hasFailed)
  const drafts = errors.concat(fallback(cleaned, errors, { steps, hasFailed, hasPassed }) ?? [])
  const harmless = drafts.length > 1 ? [...passedOutput(cleaned.lines), ...survived(cleaned.lines, drafts)] : []
  const logged = drafts.length > 1 ? loggedByTests(cleaned.lines) : []
  const chosen = choose(drafts, { exitCode, lines: cleaned.lines, steps, harmless, logged }, counts)
  const named = (draft: Draft): Draft => ({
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
    count: counts.values().reduce((sum, times) => sum + times, 0),
    environment: drafts.length === 0 ? [] : environmentOf(cleaned.lines),
  }
}

/** Adds the file and line that the text names near an error, the language of that file, and a code in its line. */
function located(draft: Draft, lines: readonly string[]): Draft {
  const found = draft.file === undefined ? { ...draft, ...placeOf(lines, draft) } : draft
  const code = draft.code ?? printedCode(`${lines[draft.start]}\n${draft.message}`)
  return { ...found, code, language: found.language ?? languageOf(found.file) }
}

/** Longest text whose only level is ignored. */
const EXCERPT_LINES_MAX = 400

/** Ignores the level of an excerpt whose lines are all quiet, if it has a clear error: Flutter prints those at INFO. */
function withoutCommonLevel(cleaned: CleanedText): CleanedText {
  const { lines: marked, levels } = cleaned
  if (marked.length > EXCERPT_LINES_MAX || !marked.every((line) => line === '' || isQuiet(line))) return cleaned
  const lines = marked.map((line) => line.replace(QUIET_LINE, ''))
  // A single line was picked by someone who takes it for the error.
  const least = lines.filter(Boolean).length === 1 ? WEIGHT.keyword : WEIGHT.labelled
  const { drafts } = scan({ lines: [...lines], levels: [...levels] })
  return drafts.some(({ weight }) => weight >= least) ? { ...cleaned, lines } : cleaned
}

/** Removes the quiet marks from the lines, so that they are read too. Changes the text in place, as readers do. */
function unmuted(cleaned: CleanedText): CleanedText {
  for (const [at, level] of cleaned.levels.entries())
    if (level === 'quiet') {
      cleaned.lines[at] = (cleaned.lines[at] ?? '').replace(QUIET_LINE, '')
      cleaned.levels[at] = ''
    }
  return cleaned
}

interface Found {
  readonly drafts: Draft[]
  /** Occurrences of each message. */
  readonly counts: ReadonlyMap<string, number>
}

function scan({ lines, levels }: Pick<CleanedText, 'levels' | 'lines'>, steps: readonly Step[] = []): Found {
  const kept = new Map<string, Draft>()
  const counts = new Map<string, number>()
  const read = draftReader(lines, levels)
  const skips = new Map(passedFiles(lines).map(({ start, exit }) => [start, exit]))
  // The first repeats of a shuffled run differ each time, so any of them may be chosen.
  const repeatsMax = isShuffled(lines) ? OCCURRENCES_MAX : REPEATS_MAX
  for (let at = 0; at < lines.length;) {
    while (skips.has(at)) at = skips.get(at) as number
    at = afterScript(lines, at)
    const draft = read(at)
    at = Math.max(draft?.end ?? 0, at + 1)
    if (!draft || draft.weight <= 0) continue
    const key = repeatKey(draft)
    const times = (counts.get(key) ?? 0) + 1
    counts.set(key, times)
    const slot = `${Math.min(times, repeatsMax)} ${key}`
    if (times < repeatsMax || steps.length > 0 || draft.message !== kept.get(`1 ${key}`)?.message) {
      kept.delete(slot)
      kept.set(slot, draft)
    }
  }
  const drafts = [...kept.values()].flatMap((draft) => [draft, ...quotedBy(draft, lines, levels)])
  return { drafts: shortlist(drafts, lines, steps), counts }
}

/** Returns the errors in the output of another program that an error quotes. */
function quotedBy({ output }: Draft, lines: string[], levels: Severity[]): readonly Draft[] {
  if (output === undefined) return []
  const { from, to, indent = '' } = output
  const quoted = lines.slice(from, to).map((line) => (line.startsWith(indent) ? line.slice(indent.length) : line))
  return scan({ lines: quoted, levels: levels.slice(from, to) }).drafts.map((one) => moved(one, from))
}

/** Returns a draft that was read from a part of the text, with the line numbers of the whole. */
const moved = ({ cause, end, output, start, ...rest }: Draft, by: number): Draft => ({
  ...rest,
  start: start + by,
  end: end + by,
  output: output && { ...output, from: output.from + by, to: output.to + by },
  cause: cause && moved(cause, by),
})

/** Occurrences kept per repeated message: the first ones, and the last if it has other numbers or may be in another step. */
const REPEATS_MAX = 4
/** Times that an error of one line is read, if it differs only in numbers other than its code. */
const SAME_READS_MAX = 300

/** Returns a function that reads a line. That is slow, so a frequent line reuses its draft, unless details may follow. */
function draftReader(lines: string[], levels: Severity[]): (at: number) => Draft | undefined {
  const readerAt = lineReaders(lines)
  const repeated = new Map<LineReader | null, { times: number; draft?: Draft | undefined }>()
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

function draftAt(lines: string[], levels: Severity[], at: number, first: LineReader | null): Draft | undefined {
  let reader = first
  // Removes the log prefixes of a stack trace that appears in the middle of another program's output.
  for (let layer = 0; reader && layer < LAYERS_MAX && peelAt(lines, levels, at); layer++)
    reader = lineReader(lines[at] ?? '')
  const draft =
    reader && !isQuiet(lines[at]) ? (afterUnfinished(lines, at) ?? aboveWrapper(reader, lines, at)) : undefined
  if (draft && isRoutine(lines[at] ?? '')) return { ...draft, by: 'generic', weight: WEIGHT.routine, end: at + 1 }
  const level = levels[at]
  if (level === 'warn' && draft) return { ...draft, weight: Math.min(draft.weight, WEIGHT.minor) }
  if (level === 'error' && (draft === undefined || isUnlabelled(draft))) return loggedError(lines, at, draft)
  return draft
}
const isUnlabelled = ({ by, weight, wrapper }: Draft): boolean =>
  by === 'generic' && weight < WEIGHT.logged && !wrapper
const isQuiet = (line: string | undefined): boolean => QUIET_LINE.test(line ?? '')

/** Lines above an error that its reader may need. */
const LINES_ABOVE = 40

/** Reads an error. If its message goes on into the report of the program that ran it, reads it without that. */
function aboveWrapper(reader: LineReader, lines: readonly string[], at: number): Draft | undefined {
  const draft = reader(lines, at)
  if (!draft || draft.wrapper || draft.output) return draft
  const stop = lines.slice(at + 1, draft.end).findIndex((line) => isWrapperLine(line))
  if (stop < 0) return draft
  const from = Math.max(0, at - LINES_ABOVE)
  const own = reader(lines.slice(from, at + 1 + stop), at - from)
  return own && moved(own, from)
}

/** Output that lacks its line break: progress dots, `Compiling... `, or a prompt. Two words or more follow it. */
const UNFINISHED =
  /^(?:\.[.FEsx]{1,200}\.|\S{1,200}\.py [.FEsx]{0,200}?(?=Fatal Python error)| {0,4}[A-Z][\w ,./'-]{2,100}?(?:\.{3,200}(?!\.)|…|\?? ?[[(][Yy](?:es)?\/[Nn]o?[\])][?:]?)|(?:Enter|Password)\b[\w ]{0,60}:) ?(?= *\S{1,300} +\S)/

/** Reads a clear error that follows such output. The line stays whole: it says what the program was doing. */
function afterUnfinished(lines: string[], at: number): Draft | undefined {
  const line = lines[at] ?? ''
  const [before] = UNFINISHED.exec(line) ?? []
  if (before === undefined || KEYWORD.test(before) || /error/i.test(before)) return undefined
  lines[at] = line.slice(before.length)
  const draft = lineReader(lines[at])(lines, at)
  lines[at] = line
  // "Looking for gcc... not found" is one statement, and so is "Adds totals ... FAILED (3 ms)".
  const isLabelled = (draft?.weight ?? 0) >= WEIGHT.logged && line.includes(':', before.length)
  return draft?.by === 'tool' || isLabelled ? draft : undefined
}

/**
 * Returns the draft for a line that was logged as an error. Writes the level back into the line, so that a stored
 * excerpt still reads as an error.
 */
function loggedError(lines: string[], at: number, draft: Draft | undefined): Draft | undefined {
  const message = (draft?.message ?? lines[at] ?? '').trim()
  if (message.length < 3 || /^\s/.test(lines[at] ?? '') || LOGGED_FRAME.test(message)) return draft
  // A heading: the error follows below.
  if (isHeading(message) && (lines[at + 1] ?? '').trim() === '') return draft
  lines[at] = `ERROR ${lines[at] ?? ''}`
  const plain = { by: 'generic', tool: '', message, start: at, end: at + 1 } as const
  return { ...plain, ...draft, weight: WEIGHT.logged }
}

/** Drafts at the end of a run that are kept whatever their weight: all heavier ones may come from passing tests. */
const LAST_DRAFTS = 40

/**
 * Cuts a long list to its last drafts and its heaviest, in their order. Those in a failed step are kept first, and
 * those of passing tests last.
 */
function shortlist(drafts: Draft[], lines: readonly string[], steps: readonly Step[]): Draft[] {
  if (drafts.length <= OCCURRENCES_MAX) return drafts
  const [isFailed, hasPassed] = [new Uint8Array(lines.length), new Uint8Array(lines.length)]
  for (const { start, exit } of steps) isFailed.fill(1, start, exit + 1)
  for (const { start, exit } of passedOutput(lines)) hasPassed.fill(1, start + 1, exit)
  const suspects = drafts.filter(({ start }) => !hasPassed[start])
  const ranked = [suspects.filter(({ start }) => isFailed[start]), suspects, drafts].flatMap((some) => [
    ...some.slice(-LAST_DRAFTS),
    ...some.toSorted((a, b) => b.weight - a.weight),
  ])
  const kept = new Set(new Set(ranked).values().take(OCCURRENCES_MAX))
  return drafts.filter((draft) => kept.has(draft))
}

/** Completes a draft: redacts its message, and adds code, template and parameters. */
export function occurrenceOf(draft: Draft, role: Role): Occurrence {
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
