import { distinctTerms, firstChars, joinLines, lazily, remembering } from '../common/index.ts'
import { redactOutput } from '../privacy/safety/index.ts'
import { describedError } from './described.ts'
import { fingerprints, type Level } from './fingerprint.ts'
import {
  CONTEXT_LINES,
  MESSAGE_CHARS_MAX,
  QUERY_FINGERPRINTS_MAX,
  QUERY_TERMS_MAX,
  SUMMARIES_MAX,
  TEXT_CHARS_MAX,
} from './limits.ts'
import { causeOf, causeTerms, type ErrorCause } from './match/causes.ts'
import { sparseKeyOf } from './match/checksums.ts'
import { hasManyCauses } from './match/generic.ts'
import { hashesOf, hashOf, isTelling, stableWords, templateWords } from './match/words.ts'
import { type Occurrence, WEIGHT } from './occurrence.ts'
import { occurrenceOf, parse } from './parse.ts'
import { type Program, programOf, type Runtime } from './parse/all.ts'
import { lacksError } from './parse/cut-off.ts'
import { testName } from './parse/failed-tests.ts'
import { isStack } from './parse/frames.ts'
import { isNoise } from './parse/noise.ts'
import { packagesIn, type Thrower, throwerOf } from './parse/place.ts'
import { asPrinted, isProse, type TypedWord, typedWords } from './plain.ts'
import { choose } from './primary.ts'
import { draftOf, type ErrorReport } from './report.ts'
import type { SearchQuery } from './search/search.ts'
import { isPassed } from './text/document-like.ts'

export interface ProblemInput {
  /** Terminal text as it was printed, of any size. */
  readonly text?: string | undefined
  readonly report?: ErrorReport | undefined
  /** The command that failed: its first word is a strong hint at the tool. */
  readonly command?: string | undefined
  readonly exitCode?: number | undefined
}

/** An occurrence as callers see it. */
export interface OccurrenceSummary extends Omit<
  Occurrence,
  'by' | 'end' | 'routine' | 'start' | 'strong' | 'weight'
> {
  /** First and last line in the text as it was given, counted from 1. */
  readonly span: readonly [first: number, last: number]
  readonly fingerprints: readonly string[]
}

export interface Problem {
  /** The search; without fingerprints and terms there is nothing to search for. */
  readonly query: SearchQuery
  readonly primary: OccurrenceSummary | null
  readonly occurrences: readonly OccurrenceSummary[]
  /** Runtimes and tools with their versions. */
  readonly environment: readonly Runtime[]
  /** Data for `rank` and `toDocument`. */
  readonly detail: Detail
  /** The other errors of the text that are unrelated to the primary one and to each other. */
  readonly further: readonly Problem[]
}

/** An error as the ranking sees it. Words are hashes. */
export interface Detail {
  readonly primary: Occurrence | null
  /** The occurrence (0 is the primary) and the level of each fingerprint. */
  readonly prints: ReadonlyMap<string, { readonly at: number; readonly level: Level }>
  /** True when no tool's reader knew the error: the whole text is compared. */
  readonly vague: boolean
  /** The lines of the error itself. */
  readonly ownLines: string
  /** The text around the primary error as it was printed; stored with a recorded error. */
  readonly excerpt: string
  /** The excerpt without frames and noise, redacted. */
  readonly context: string
  /** Words of the primary error; those followed by the words of its context; and the latter as a set. */
  readonly message: readonly number[]
  readonly words: readonly number[]
  readonly vocabulary: ReadonlySet<number>
  /** The words of the text that not every error has. */
  readonly telling: ReadonlySet<number>
  /** The words of each other error that stands shortly before the primary one. */
  readonly earlier: readonly (readonly number[])[]
  /** The words around the message that are the same in every run, and those of the sentences that continue it. */
  readonly around: readonly number[]
  readonly details: readonly number[]
  /** Words of the libraries that the excerpt names by their path, and the library in which the error arose. */
  readonly libraries: readonly number[]
  readonly library?: string | undefined
  readonly thrower?: Thrower | undefined
  /** Hashes of the file and function of the project that threw the error, and of the name of the failed test. */
  readonly place?: number | undefined
  readonly test?: number | undefined
  /** The common cause that the primary error states. */
  readonly cause?: ErrorCause | undefined
  /** The message has many unrelated causes. */
  readonly isGeneric: boolean
  /** The text shows that something failed, but not why: see `cut-off.ts`. */
  readonly lacksError: boolean
  /** The program that the failed command ran. */
  readonly program: Program
  /** The words of the text, if a person may have typed it. */
  readonly typed: readonly TypedWord[]
}

/** Candidates requested from the index: enough for the ranking to correct the BM25 order. */
const CANDIDATES = 30
/** Words of the context that are compared. */
const WORDS_MAX = 200
/** Number of secondary errors whose fingerprints are looked up too. */
const SECONDARY_MAX = 5
const SECONDARY_LEVELS: readonly Level[] = ['exact', 'template', 'code']

/** Reads the errors of a text or a report, and prepares the search. Never throws. */
export function understand(input: ProblemInput): Problem {
  const { command, exitCode, report, text } = input
  const isText = text !== undefined && report === undefined && command === undefined && exitCode === undefined
  return isText ? understandText(text) : understandUncached(input)
}

/** Cached, because a new item's error is read when it is shared, compared and indexed, and an import is ahead of the index. */
const understandText = remembering((text) => understandUncached({ text }), {
  charsMax: 32_000,
  totalMax: 2_000_000,
  entriesMax: 1_200,
})

export const isUnread = (text: string): boolean => understandText.wouldKeep(text)

/** Keeps what another thread has understood of a text. */
export function rememberProblem(text: string, problem: Omit<Problem, 'further'>): void {
  const whole = lazily(() => understandUncached({ text }))
  understandText.set(text, {
    ...problem,
    get further() {
      return whole().further
    },
  })
}

/** The errors of a text, the primary one first, and the lines that they were read from. */
interface Reading {
  readonly occurrences: readonly Occurrence[]
  readonly lines: readonly string[]
  /** Line numbers in the input, from 0. */
  readonly origins: readonly number[]
  readonly environment: readonly Runtime[]
  readonly stepStart?: number
  /** The sentence in which a person described the error. */
  readonly sentence?: string | undefined
}

function understandUncached(input: ProblemInput): Problem {
  const reading = read(input)
  // Only an answer needs the further errors; indexing an item does not.
  const further = lazily(() =>
    reading.occurrences
      .filter(({ role }) => role === 'other')
      .slice(0, ANSWERED_MAX - 1)
      .map((one) => ({
        ...problemOf(input, { ...reading, occurrences: [one] }, 0),
        further: [],
      })),
  )
  return {
    ...problemOf(input, reading, CONTEXT_LINES),
    get further() {
      return further()
    },
  }
}

function read({ text = '', report, exitCode }: ProblemInput): Reading {
  const described = report ? undefined : describedError(text)
  const { cleaned, ...parsed } = report ? parse(joinLines(report.stack, text)) : parse(described ?? text, exitCode)
  if (!report || (report.message.trim() === '' && report.type === undefined && report.code === undefined))
    return { ...parsed, lines: cleaned.lines, origins: cleaned.origins, sentence: described && text.trim() }
  const occurrences = choose([draftOf(report)]).map(({ draft, role }) => occurrenceOf(draft, role))
  const lines = [...report.message.split('\n'), ...cleaned.lines]
  return { occurrences, lines, origins: [], environment: parsed.environment }
}

/** Returns the problem of the first error of a reading. `margin`: the lines on each side that belong to it. */
function problemOf(input: ProblemInput, reading: Reading, margin: number): Omit<Problem, 'further'> {
  const { environment, lines, occurrences, origins, sentence, stepStart } = reading
  const primary = occurrences[0] ?? null
  const vague = primary === null || isVague(primary)
  const around = sentence ? [sentence] : linesAround(lines, primary, vague, { first: stepStart, margin })
  const excerpt = firstChars(around.join('\n'), TEXT_CHARS_MAX)
  const context = contextOf(withoutWarningsAbove(around, primary), vague)
  const { code, message = context, template, type } = primary ?? {}
  const said = distinctTerms(joinLines(code, type, message))
  const all = [
    ...new Set([
      ...distinctTerms(template ?? ''),
      ...said,
      ...distinctTerms(context),
      ...distinctTerms(asPrinted(context)),
    ]),
  ]
  const mayBeTyped = vague && input.exitCode === undefined && !input.report && isProse(input.text ?? '')
  const typed = mayBeTyped ? typedWords(context) : []
  const place = primary ? placeOf(lines, primary) : { ownLines: '' }
  const cause = causeOf(primary, place.ownLines)
  const saidHashes = hashesOf(said)
  const isNew = (word: number): boolean => !saidHashes.includes(word)
  const [start = ''] = message.split('\n', 1)
  const otherLines = context
    .split('\n')
    .filter((line) => !line.includes(start))
    .join('\n')
  const prints = lookups(occurrences)
  const terms = [...causeTerms(cause), ...all, ...typed.flatMap(({ others }) => others.flat())]
  const summaries = occurrences.slice(0, SUMMARIES_MAX).map((one) => summary(one, origins))
  return {
    query: {
      fingerprints: [...prints.keys(), ...(primary ? [sparseKeyOf(primary)] : [])],
      terms: [...new Set(terms)].slice(0, QUERY_TERMS_MAX),
      typed: typed.map(({ word }) => word),
      limit: CANDIDATES,
    },
    primary: summaries[0] ?? null,
    occurrences: summaries,
    environment,
    detail: {
      primary,
      prints,
      vague,
      excerpt,
      context,
      ...place,
      message: saidHashes,
      around: stableWords(otherLines).filter(isNew).slice(0, WORDS_MAX),
      details: primary ? stableWords(detailsOf(lines, primary)).filter(isNew) : [],
      words: hashesOf([...new Set([...said, ...distinctTerms(context)])].slice(0, WORDS_MAX)),
      vocabulary: new Set(hashesOf(all)),
      telling: new Set(hashesOf(all.filter((word) => isTelling(word)))),
      earlier: earlierErrors(occurrences, lines, margin).map(({ template }) => templateWords(template)),
      libraries: hashesOf(librariesIn(excerpt)),
      cause,
      isGeneric: primary !== null && hasManyCauses(primary),
      lacksError: !input.report && lacksError(lines, occurrences),
      program: programOf(input.command),
      typed,
    },
  }
}

/** A sentence that continues a message: indented or labelled, and not a line of source code. */
const DETAIL = /^(?:\s+|DETAIL:)(?![^|]{0,12}\|)(?=.*(?:\b[a-z]+ ){3})/
const DETAIL_LINES = 3

const detailsOf = (lines: readonly string[], { end, language, start }: Occurrence): string =>
  language === 'python'
    ? ''
    : lines
        .slice(start + 1, Math.min(end, start + 1 + DETAIL_LINES))
        .filter((line) => DETAIL.test(line.slice(0, MESSAGE_CHARS_MAX)) && !isStack(line))
        .join('\n')
        .replaceAll(/(['"`]).*?\1/g, '')

/** Returns where an error arose. */
function placeOf(
  lines: readonly string[],
  error: Occurrence,
): Pick<Detail, 'library' | 'ownLines' | 'place' | 'test' | 'thrower'> {
  const ownLines = linesAround(lines, error, false, { margin: 0 }).join('\n')
  const [thrower, test] = [throwerOf(lines, error), testName(lines, error)]
  const { file, line, routine } = thrower ?? {}
  return {
    ownLines,
    thrower,
    library: packagesIn(ownLines, error.language)[0],
    place: line === undefined ? undefined : hashOf(`${file} ${routine ?? line}`),
    test: test === undefined ? undefined : hashOf(test),
  }
}

/** Returns the lines around an error that are searched for: without frames and noise, and redacted. */
function contextOf(around: readonly string[], vague: boolean): string {
  const relevant = around.filter((line) => !isStack(line) && (vague || !isNoise(line)))
  // If every line is noise, all of them are searched.
  const searched = relevant.some((line) => line.trim() !== '') ? relevant : around
  // Stored errors and questions to other nodes are redacted, so the words of a home directory must not count here.
  return redactOutput(firstChars(searched.join('\n'), TEXT_CHARS_MAX)).text
}

const WARNING = /^\W{0,8}(?:\S{1,40} )?(?:\w{0,40}Warning|warn(?:ing)?|WARN(?:ING)?)\b/

/** Warnings above an error differ between machines, and are no part of it. */
function withoutWarningsAbove(around: readonly string[], primary: Occurrence | null): readonly string[] {
  const last = around.findLastIndex((line) => line.includes(primary?.message.split('\n', 1)[0] ?? ''))
  return around.filter((line, at) => !primary || at >= last || !WARNING.test(line))
}

const earlierErrors = (
  [primary, ...others]: readonly Occurrence[],
  lines: readonly string[],
  margin: number,
): readonly Occurrence[] =>
  others.filter(
    ({ end, role, start, type }) =>
      primary &&
      role === 'other' &&
      type !== undefined &&
      end <= primary.start &&
      primary.start - end < margin &&
      !WARNING.test(lines[start] ?? ''),
  )

/** Errors of one output that are answered. */
const ANSWERED_MAX = 3

/** Returns whether an error was found in the text. A closing line alone is none. */
export const isRecognised = ({ detail: { lacksError, primary } }: Problem): boolean =>
  primary !== null && !lacksError && (primary.by !== 'whole' || primary.tool !== '')

/** Returns a key for the test that failed with a message that any test may have. It stays the same when lines move. */
export const failedTestOf = ({ detail: { isGeneric, test, thrower } }: Problem): string | undefined =>
  isGeneric && test !== undefined ? `${thrower?.file} ${test}` : undefined

/** Returns whether output clearly shows a failure. For callers that do not know the exit code. */
export const showsError = (text: string): boolean =>
  !isPassed(text.split('\n')) && (read({ text }).occurrences[0]?.weight ?? 0) > WEIGHT.vague

export const isVague = (occurrence: Occurrence): boolean =>
  (occurrence.by === 'generic' || occurrence.by === 'whole') && occurrence.weight <= WEIGHT.vague

/** The library in the path of an installed package, and in a qualified name: `fasterxml.jackson` of `com.fasterxml.jackson.core`. */
const LIBRARY =
  /(?<=(?:node_modules|(?:site|dist)-packages|\/gems)[/\\])(?:@[\w.-]{1,80}[/\\])?[a-z][\w-]{1,80}|(?<=(?<![\w./-])[a-z]\w{0,40}[./])[a-z]\w{1,40}(?:[./][a-z]\w{1,40})?(?=[./][A-Za-z])/g
const librariesIn = (text: string): readonly string[] => [
  ...new Set((text.match(LIBRARY) ?? []).flatMap((name) => name.split(/[./\\]/))),
]

/** Returns the lines around the primary error, or all of a short text that no tool's reader recognised, from `first` on. */
function linesAround(
  lines: readonly string[],
  primary: Occurrence | null,
  vague: boolean,
  { first = 0, margin = CONTEXT_LINES },
): readonly string[] {
  if (primary === null || (vague && lines.length <= 4 * CONTEXT_LINES)) return lines.slice(first)
  const from = Math.max(first, primary.start - margin)
  const { end, start } = primary
  const to = end + margin
  if (end - start <= 3 * CONTEXT_LINES) return lines.slice(from, to)
  // Python prints the message last, so the middle of a long error is left out.
  return [...lines.slice(from, start + 2 * CONTEXT_LINES), ...lines.slice(end - CONTEXT_LINES, to)]
}

function lookups(occurrences: readonly Occurrence[]): Map<string, { at: number; level: Level }> {
  const out = new Map<string, { at: number; level: Level }>()
  for (const [at, one] of occurrences.slice(0, 1 + SECONDARY_MAX).entries()) {
    if (at > 0 && (one.role === 'wrapper' || isVague(one) || one.weight < WEIGHT.keyword)) continue
    for (const [level, print] of fingerprints(one)) {
      if (at > 0 && !SECONDARY_LEVELS.includes(level)) continue
      if (out.size < QUERY_FINGERPRINTS_MAX && !out.has(print)) out.set(print, { at, level })
    }
  }
  return out
}

/** Returns first and last line in the input; the first line alone when other programs wrote in between. */
function spanOf({ end, start }: Occurrence, origins: readonly number[]): readonly [number, number] {
  const first = origins[start] ?? start
  const last = origins[Math.max(start, end - 1)] ?? end - 1
  const isOwn =
    last - first <= 4 * (end - start) ||
    !origins.some((at, row) => at > first && at < last && (row < start || row >= end))
  return [first + 1, (last >= first && isOwn ? last : first) + 1]
}

function summary(one: Occurrence, origins: readonly number[]): OccurrenceSummary {
  const { by: _by, end: _end, routine: _routine, start: _start, strong: _strong, weight: _weight, ...shown } = one
  return { ...shown, span: spanOf(one, origins), fingerprints: [...fingerprints(one).values()] }
}
