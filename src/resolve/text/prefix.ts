import { prefilter } from '../../common/index.ts'
import { LAYERS_MAX } from '../limits.ts'
import { type Prefix, PREFIX_START, PREFIXES } from '../tables/prefixes.ts'
import { picked, type Severity, severityOf, type LinesWithLevels } from './log-level.ts'
import { sharedPrefix } from './shared-prefix.ts'

/** Share of lines that must have a prefix before it is removed. */
const SHARE_MIN = 0.8
/** The lower share required of prefixes that only collectors and loggers write. */
const UNIQUE_SHARE = 0.3
/** Number of lines sampled to detect a prefix. */
const PROBE_LINES = 400

/** A prefix with its compiled pattern. */
type Shape = Omit<Prefix, 'example' | 'start' | 'writer'> & { readonly pattern: RegExp }

const SHAPES: readonly Shape[] = PREFIXES.map((row) => ({ ...row, pattern: new RegExp(`^${row.start}`) }))
const likelyShapes = prefilter(SHAPES, ({ pattern }) => pattern)

/** Removes the outermost prefix; undefined when none covers enough lines. */
export function peel(text: LinesWithLevels): LinesWithLevels | undefined {
  const nonBlank = text.lines.filter((line) => line.trim() !== '' && !line.startsWith('Attaching to '))
  if (nonBlank.length === 0) return undefined
  const probe = nonBlank.length <= PROBE_LINES ? nonBlank : sample(nonBlank)
  const padded = probe.map(withTrailingSpace)
  for (const shape of likelyShapes(padded.join('\n'))) {
    let hits = 0
    for (const [at, line] of probe.entries()) if (matchPrefix(shape, line, padded[at])) hits += 1
    const share = shape.unique === true && probe.length > 2 ? UNIQUE_SHARE : SHARE_MIN
    if (hits > 0 && hits >= probe.length * (probe.length < 3 ? 1 : share)) return stripPrefix(shape, text)
  }
  const pattern = probe.every((line) => INFO.test(line)) ? INFO : sharedPrefix(probe, SHARE_MIN)
  return pattern && stripPrefix({ pattern }, text)
}

/** The level at which Maven, sbt and others log what another program prints. Among other levels it is no prefix. */
const INFO = /^\[(?<level>INFO|info)\]:?(?: |$)/

/** Longest line that could consist of only a prefix. */
const EMPTY_CHARS_MAX = 240

/** Restores the trailing space that was trimmed from a line with only a prefix. */
const withTrailingSpace = (line: string): string => (line.length < EMPTY_CHARS_MAX ? `${line} ` : line)

function matchPrefix(
  { pattern, not }: Shape,
  line: string,
  padded = withTrailingSpace(line),
): RegExpExecArray | undefined {
  const hit = pattern.exec(padded)
  return hit === null || (not?.test(line) ?? false) ? undefined : hit
}

function stripPrefix(shape: Shape, { lines, levels, origins }: LinesWithLevels): LinesWithLevels {
  const out: string[] = []
  const outLevels: Severity[] = []
  const sources: string[] = []
  for (const [at, line] of lines.entries()) {
    const hit = matchPrefix(shape, line)
    out.push(hit ? afterPrefix(shape, line, hit) : shape.further ? line.replace(shape.further, '') : line)
    outLevels.push((hit && severityOf(hit.groups?.['level'])) || (levels[at] ?? ''))
    // A line without the prefix belongs to the same source as the line above.
    sources.push(hit?.groups?.['source'] ?? sources.at(-1) ?? '')
  }
  return groupBySource({ lines: out, levels: outLevels, origins }, sources)
}

function afterPrefix({ after }: Shape, line: string, hit: RegExpExecArray): string {
  const rest = line.slice(hit[0].length)
  return after === undefined ? rest : rest.replace(after, '')
}

/** Groups the interleaved lines of several programs by program; the one that wrote last comes last. */
function groupBySource(text: LinesWithLevels, sources: readonly string[]): LinesWithLevels {
  const groups = [...Map.groupBy(sources.keys(), (at) => sources[at]).values()]
  return groups.length === 1 ? text : picked(text, groups.sort((a, b) => (a.at(-1) ?? 0) - (b.at(-1) ?? 0)).flat())
}

/**
 * Removes a collector's or logger's prefix from a line and its neighbours. Modifies both arrays in place; returns
 * whether anything was removed.
 */
export function peelAt(lines: string[], levels: Severity[], at: number): boolean {
  const shape = shapesOf(lines[at] ?? '').find((one) => isCertainPrefix(one, lines, at))
  if (shape === undefined) return false
  for (let back = at - 1; back >= 0 && back >= at - LINES_BACK_MAX && peelOne(shape, lines, levels, back); back--);
  let gap = 0
  for (let next = at; next < lines.length && gap <= GAP_LINES_MAX; next++)
    gap = peelOne(shape, lines, levels, next) ? 0 : gap + 1
  return true
}

/** Returns a line, and what remains of it after each prefix that `peelAt` might remove. */
export function peeledForms(line: string, layers = LAYERS_MAX): readonly string[] {
  for (const shape of layers > 0 ? shapesOf(line) : []) {
    const hit = matchPrefix(shape, line)
    if (hit && (shape.unique !== undefined || hit.groups?.['source'] !== undefined))
      return [line, ...peeledForms(afterPrefix(shape, line, hit), layers - 1)]
  }
  return [line]
}

const shapesOf = (line: string): readonly Shape[] =>
  PREFIX_START.test(line) ? likelyShapes(withTrailingSpace(line)) : []

/** Maximum number of lines above an error from which the same prefix is removed. */
const LINES_BACK_MAX = 20

/** Maximum number of consecutive lines without the prefix in a run of prefixed lines. */
const GAP_LINES_MAX = 2

/**
 * Returns whether a line has the prefix, and the prefix is either unique or names the same source on three
 * consecutive lines.
 */
function isCertainPrefix(shape: Shape, lines: readonly string[], at: number): boolean {
  const line = lines[at] ?? ''
  const hit = matchPrefix(shape, line)
  if (hit === undefined || shape.unique !== undefined) return hit !== undefined
  const source = hit.groups?.['source']
  if (source === undefined) return false
  const same = (other: number): number =>
    matchPrefix(shape, lines[other] ?? '')?.groups?.['source'] === source ? 1 : 0
  return same(at - 2) * same(at - 1) + same(at - 1) * same(at + 1) + same(at + 1) * same(at + 2) > 0
}

function peelOne(shape: Shape, lines: string[], levels: Severity[], at: number): boolean {
  const line = lines[at] ?? ''
  const hit = matchPrefix(shape, line)
  if (hit === undefined) return false
  const level = severityOf(hit.groups?.['level']) || (levels[at] ?? '')
  levels[at] = level
  lines[at] = level === 'quiet' ? quiet(afterPrefix(shape, line, hit)) : afterPrefix(shape, line, hit)
  return true
}

/** Marks a line so that readers skip it. */
export const quiet = (line: string): string => (QUIET_LINE.test(line) ? line : `INFO ${line}`)

/** Lines at a quiet level, and commands printed before they run. */
export const QUIET_LINE = /^(?:(?:INFO|DEBUG|TRACE|VERBOSE|NOTICE)[: ]|(?:##)?\[command\])/

/** Samples lines evenly over the text. */
function sample(lines: readonly string[]): string[] {
  const step = lines.length / PROBE_LINES
  return Array.from({ length: PROBE_LINES }, (_, at) => lines[Math.floor(at * step)] ?? '')
}

/** Removes the indentation that all lines share, as in quoted text. */
export function dedent(text: LinesWithLevels): LinesWithLevels {
  let common = Infinity
  for (const line of text.lines) {
    if (line === '') continue
    common = Math.min(common, line.length - line.trimStart().length)
    if (common === 0) return text
  }
  return common === Infinity ? text : { ...text, lines: text.lines.map((line) => line.slice(common)) }
}

/** A time at the start of a line, with or without a date. */
const TIME = /^\[?(?:(?:\d{4}-\d\d-\d\d|[A-Z][a-z]{2} \d\d?(?:, \d{4})?(?: @)?)[T ])?\d\d:\d\d:\d\d(?:[.,]\d{1,9})?/

/** Turns the records around if their times never rise. Lines without a time stay below the line above them. */
export function oldestFirst(text: LinesWithLevels): LinesWithLevels {
  const records: number[][] = []
  let [falls, last] = [0, '']
  for (const [at, line] of text.lines.entries()) {
    const time = TIME.exec(line)?.[0]
    if (time === undefined && records.length === 0) return text
    if (time === undefined) records.at(-1)?.push(at)
    else {
      if (last !== '' && time > last) return text
      if (time < last) falls += 1
      records.push([at])
      last = time
    }
  }
  // One fall may be midnight.
  return falls < 2 ? text : picked(text, records.reverse().flat())
}
