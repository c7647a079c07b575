import { distinctTerms, joinLines, lazily, remembering } from '../common/index.ts'
import { redactOutput } from '../safety/index.ts'
import { describedError } from './described.ts'
import { type Program, programOf, type Runtime } from './parse/all.ts'
import { fingerprints, type Level } from './fingerprint.ts'
import { type Assertion, assertionOf, listedTests, listsTests, showsTest, testOf } from './match/assertion.ts'
import { type Cause, causeOf, causeTerms } from './match/causes.ts'
import { isGeneric } from './match/generic.ts'
import { notesOf } from './match/notes.ts'
import { peerOf } from './match/peer.ts'
import { type Statement, statementsBelow } from './match/statements.ts'
import { hashesOf } from './match/words.ts'
import { CONTEXT_LINES, QUERY_FINGERPRINTS_MAX, QUERY_TERMS_MAX, SUMMARIES_MAX, TEXT_CHARS_MAX } from './limits.ts'
import { type Draft, type Occurrence, WEIGHT } from './occurrence.ts'
import { inWordsOfChrome } from './other-browsers.ts'
import { occurrenceOf, parse } from './parse.ts'
import { lacksError } from './parse/cut-off.ts'
import { fromHeading } from './parse/failed-tests.ts'
import { isStack } from './parse/frames.ts'
import { isExit, isNoise } from './parse/noise.ts'
import { hasOwnWords, type Thrower, throwerOf } from './parse/place.ts'
import { asPrinted, mayBeTyped, type TypedWord, typedWords } from './plain.ts'
import { choose } from './primary.ts'
import { draftOf, type ErrorReport } from './report.ts'
import type { SearchQuery } from './search/search.ts'
import { otherSystemsOf } from './text/other-systems.ts'
import { unwrappedGuesses } from './text/clean.ts'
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
}

/** Facts from the lines of the primary error and those around it. */
interface Facts {
  /** The lines of the error itself. */
  readonly ownLines: string
  /** Words of the detail lines below the error. */
  readonly notes: readonly string[]
  readonly thrower?: Thrower | undefined
  /** The project's own code threw the error, and chose its words. */
  readonly hasOwnWords: boolean
  /** Present if the error is a failed assertion of a test. */
  readonly assertion?: Assertion | undefined
  /** Hash of the failed test's name, if its runner ends with a list of such names. */
  readonly test?: number | undefined
  /** The same for all tests of that list, if the text does not say why they failed. */
  readonly listedTests: readonly number[]
  /** The common cause that the primary error states. */
  readonly cause?: Cause | undefined
  /** The client of a failed connection, see `peerOf`. */
  readonly peer?: string | undefined
}

export interface Detail extends Facts {
  readonly primary: Occurrence | null
  /** The occurrence (0 is the primary) and the level of each fingerprint. */
  readonly prints: ReadonlyMap<string, { readonly at: number; readonly level: Level }>
  /** True when no tool's reader knew the error: the whole text is compared. */
  readonly vague: boolean
  /** The text around the primary error as it was printed; stored with a recorded error. */
  readonly excerpt: string
  /** The excerpt without frames and noise, redacted. */
  readonly context: string
  /** Hashes of the words of the error, then of its context. */
  readonly hashes: readonly number[]
  /** Words of the primary error. */
  readonly message: readonly string[]
  /** Hashes of all words of the error and its context, as a set. */
  readonly vocabulary: ReadonlySet<number>
  /** Words of the libraries that the context names by their path: `com.fasterxml.jackson.core`. */
  readonly libraries: readonly number[]
  /** The first sentences below the error. */
  readonly statements: readonly Statement[]
  /** The last exception of a chain in Python, as a problem of its own: people often share only that line. */
  readonly outer: Problem | undefined
  /** Other readings of the primary error, in case its rows were wrapped, or a fix lacks its fields or is from another system. */
  readonly guesses: readonly (Problem & { readonly isOtherSystem?: true })[]
  /** The text also shows the exception that caused the primary error. */
  readonly hasCause: boolean
  /** The text shows that something failed, but not why: see `cut-off.ts`. */
  readonly lacksError: boolean
  /** The program that the failed command ran. */
  readonly program: Program
  /** The caller gave an exit code, so the text is the output of a program. */
  readonly hasExitCode: boolean
  /** The words of the text, if it is a typed question. */
  readonly typed: readonly TypedWord[]
}

/** Candidates requested from the index: enough for the ranking to correct the BM25 order. */
const CANDIDATES = 30
/** Longest text that is read again as wrapped: about a screen. UTF-16 units. */
const GUESSED_CHARS_MAX = 4_000
/** Longest excerpt that is read again in the words of other systems: a long stack fits. UTF-16 units. */
const REWRITTEN_CHARS_MAX = 16_000
/** Number of secondary errors whose fingerprints are looked up too. */
const SECONDARY_MAX = 5
const SECONDARY_LEVELS: readonly Level[] = ['exact', 'template', 'code']

/** Reads the errors of a text or a report, and prepares the search. Never throws. */
export function understand(input: ProblemInput): Problem {
  const { command, exitCode, report, text } = input
  const isText = text !== undefined && report === undefined && command === undefined && exitCode === undefined
  return isText ? understandText(text) : understandUncached(input)
}

/**
 * Cached, because a new item's error is read when it is shared, compared and indexed. An import shares up to 512
 * other items before one is indexed.
 */
const understandText = remembering((text) => understandUncached({ text }), {
  charsMax: 4_000,
  totalMax: 500_000,
  entriesMax: 600,
})

function understandUncached(input: ProblemInput, isGuess = false): Problem {
  const { text = '' } = input
  const described = isGuess || input.report ? undefined : describedError(text)
  const parsed = read({ ...input, text: described ?? text })
  const { environment, occurrences, lines, origins, outer, hasCause, stepStart } = parsed
  const primary = occurrences[0] ?? null
  const vague = primary === null || isVague(primary)
  const facts = primary === null ? NO_FACTS : factsOf(lines, primary)
  // The writer's own words are stored and searched for too.
  const near = described === undefined ? linesAround(lines, primary, vague, { first: stepStart }) : [text.trim()]
  // The name of a test is searched for and stored, even if it stands far above its assertion.
  const heading = primary && (facts.assertion ?? facts.test) && fromHeading(lines, primary)[0]
  const around = heading && !near.includes(heading) ? [heading, ...near] : near
  const context = contextOf(around, lines, occurrences)
  const prints = lookups(occurrences)
  const said = inWordsOfChrome(primary?.message ?? '')
  const errorText = primary === null ? '' : joinLines(primary.code, primary.type, primary.template, said)
  const message = distinctTerms(primary === null ? context : joinLines(said, primary.type, primary.code))
  const expanded = asPrinted(context)
  const contextTerms = distinctTerms(expanded === context ? context : `${context}\n${expanded}`)
  const all = [...new Set([...distinctTerms(errorText), ...contextTerms])]
  const summaries = occurrences.slice(0, SUMMARIES_MAX).map((one) => summary(one, origins))
  const excerpt = around.join('\n').slice(0, TEXT_CHARS_MAX)
  // Only a search needs the guesses; indexing an item does not.
  const guesses = lazily(() =>
    isGuess || !summaries[0]
      ? []
      : [
          // A program may have printed the whole line.
          ...(described === undefined ? [] : [understandUncached(input, true)]),
          ...unwrappedReadings(input, summaries[0]),
          ...withoutFields(lines[primary?.start ?? 0]),
          ...otherSystemsReadings(input, excerpt, summaries[0]),
        ],
  )
  const typed = isTyped(input) ? typedWords(context) : []
  const words = [...causeTerms(facts.cause), ...all, ...typed.flatMap(({ others }) => others.flat())]
  const terms = [...new Set(words)].slice(0, QUERY_TERMS_MAX)
  return {
    get query() {
      const sought = new Set([...prints.keys(), ...guesses().flatMap((one) => one.primary?.fingerprints ?? [])])
      return {
        fingerprints: [...sought].slice(0, QUERY_FINGERPRINTS_MAX),
        terms,
        typed: typed.map(({ word }) => word),
        limit: CANDIDATES,
      }
    },
    primary: summaries[0] ?? null,
    occurrences: summaries,
    environment,
    detail: {
      primary,
      prints,
      vague,
      excerpt,
      ...facts,
      context,
      hashes: hashesOf(all.slice(0, 200)),
      message,
      vocabulary: new Set(hashesOf([...message, ...contextTerms])),
      libraries: hashesOf(librariesIn(context)),
      statements: statementsBelow(lines, occurrences),
      outer: outer?.language === 'python' ? understand({ report: { ...outer, cause: undefined } }) : undefined,
      get guesses() {
        return guesses()
      },
      hasCause: hasCause === true,
      lacksError: !input.report && lacksError(lines, occurrences),
      program: programOf(input.command),
      hasExitCode: input.exitCode !== undefined,
      typed,
    },
  }
}

const NO_FACTS: Facts = { ownLines: '', notes: [], hasOwnWords: false, listedTests: [] }

function factsOf(lines: readonly string[], primary: Occurrence): Facts {
  const ownLines = linesAround(lines, primary, false, { margin: 0 }).join('\n')
  const assertion = assertionOf(lines, primary)
  return {
    ownLines,
    notes: notesOf(lines, primary),
    thrower: throwerOf(lines, primary),
    hasOwnWords: hasOwnWords(lines, primary),
    assertion,
    test: listsTests(primary) ? testOf(lines, primary) : undefined,
    listedTests: listedTests(lines, primary),
    cause: assertion ? undefined : causeOf(primary, ownLines),
    peer: peerOf(lines, primary),
  }
}

/** Returns the lines around an error that are searched for: without frames and noise, and redacted. */
function contextOf(around: readonly string[], lines: readonly string[], occurrences: readonly Occurrence[]): string {
  const [primary, ...others] = occurrences
  const vague = primary === undefined || isVague(primary)
  // The stack of a script that ran the failed program adds nothing to a specific error. For a generic one, such as
  // "Killed", only that stack names the program.
  const exits = others.filter((one) => one.type !== undefined && isExit(one))
  const isSpecific = exits.length > 0 && primary !== undefined && !isGeneric(primary)
  const ofCaller = new Set(isSpecific ? exits.flatMap(({ start, end }) => lines.slice(start, end)) : [])
  const relevant = around.filter((line) => !isStack(line) && !ofCaller.has(line) && (vague || !isNoise(line)))
  // If every line is noise, all of them are searched.
  const searched = relevant.some((line) => line.trim() !== '') ? relevant : around
  // Stored errors and questions to other nodes are redacted, so the words of a home directory must not count here.
  return redactOutput(searched.join('\n').slice(0, TEXT_CHARS_MAX)).text
}

const isTyped = ({ exitCode, report, text = '' }: ProblemInput): boolean =>
  exitCode === undefined && !report && mayBeTyped(text)

/** Reads a line of Monolog again without its two objects: a fix may have been stored with only the message. */
function withoutFields(line = ''): readonly Problem[] {
  const at = /\} (?:\[\]$|\{")/.test(line) ? line.indexOf(' {"') : -1
  return at > 0 ? [understandUncached({ text: line.slice(0, at) }, true)] : []
}

/** Reads an error again in the words of other systems. A reading that loses a part of the message does not count. */
function otherSystemsReadings(
  { report, ...rest }: ProblemInput,
  excerpt: string,
  { message }: OccurrenceSummary,
): Detail['guesses'] {
  if (excerpt.length > REWRITTEN_CHARS_MAX) return []
  return otherSystemsOf(message).flatMap((rewrite) => {
    const input = report ? { report: { ...report, message: rewrite(report.message) } } : { text: rewrite(excerpt) }
    const guess = understandUncached({ ...rest, ...input }, true)
    return guess.primary?.message === rewrite(message) ? [{ ...guess, isOtherSystem: true }] : []
  })
}

/** Reads a short text again with its full rows joined. Joining may hide the error, so another one does not count. */
function unwrappedReadings({ text = '', ...rest }: ProblemInput, { message }: OccurrenceSummary): readonly Problem[] {
  if (text.length > GUESSED_CHARS_MAX) return []
  const bare = (part: string): string => part.replaceAll(/\s/g, '')
  return unwrappedGuesses(text.split(/\r?\n/))
    .map((guess) => understandUncached({ ...rest, text: guess }, true))
    .filter(({ primary }) => primary !== null && primary.message !== message)
    .filter(({ detail, primary }) => bare(`${primary?.message}${detail.ownLines}`).includes(bare(message)))
}

function read({ text = '', report, exitCode }: ProblemInput): {
  occurrences: readonly Occurrence[]
  lines: readonly string[]
  /** Line numbers in the input, from 0. */
  origins: readonly number[]
  environment: readonly Runtime[]
  outer?: Draft | undefined
  hasCause?: boolean
  stepStart?: number
} {
  const { cleaned, environment, occurrences, ...rest } = report
    ? parse(joinLines(report.stack, text))
    : parse(text, exitCode)
  if (!report || (report.message.trim() === '' && report.type === undefined && report.code === undefined))
    return { occurrences, lines: cleaned.lines, origins: cleaned.origins, environment, ...rest }
  const chosen = choose([draftOf(report)]).map(({ draft, role }) => occurrenceOf(draft, role))
  return { occurrences: chosen, lines: [...report.message.split('\n'), ...cleaned.lines], origins: [], environment }
}

/** Returns whether an error was found in the text. A closing line alone is none. */
export const isRecognised = ({ detail: { lacksError, primary } }: Problem): boolean =>
  primary !== null && !lacksError && (primary.by !== 'whole' || primary.tool !== '')

/** Returns a key for the test that failed an assertion, if the text shows it. It stays the same when lines move. */
export const failedTestOf = ({ detail: { assertion } }: Problem): string | undefined =>
  assertion && showsTest(assertion) ? `${assertion.file} ${assertion.test}` : undefined

/** Returns whether output clearly shows a failure. For callers that do not know the exit code. */
export function showsError(text: string): boolean {
  const { primary } = understand({ text }).detail
  return primary !== null && primary.weight > WEIGHT.vague && !isPassed(text.split('\n'))
}

export const isVague = (occurrence: Occurrence): boolean =>
  (occurrence.by === 'generic' || occurrence.by === 'whole') && occurrence.weight <= WEIGHT.vague

/**
 * Returns the second and third parts of qualified names, which identify the library: `fasterxml` and `jackson` of
 * `com.fasterxml.jackson.core`.
 */
const librariesIn = (text: string): readonly string[] => [
  ...new Set((text.match(QUALIFIED_NAME) ?? []).flatMap((name) => name.split(/[./]/).slice(1, 3))),
]
const QUALIFIED_NAME = /(?<![\w./-])[a-z]\w{0,40}(?:[./][a-z]\w{1,40}){1,8}(?=[./][A-Za-z])/g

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
