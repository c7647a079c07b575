import { type Loudness, loudness, type Marked } from './log-level.ts'
import { SHAPES, type Shape } from './prefix-shapes.ts'

/** Share of lines that must have a prefix before it is removed. */
const SHARE_MIN = 0.8
/** The same share for prefixes that only collectors write. */
const UNIQUE_SHARE = 0.3
/** Lines sampled for a prefix. */
const PROBE_LINES = 400

export interface Peeled extends Marked {
  readonly layer: string
}

/** Removes the outermost prefix; undefined when none covers enough lines. */
export function peel(text: Marked): Peeled | undefined {
  const full = text.lines.filter((line) => line.trim() !== '' && !line.startsWith('Attaching to '))
  if (full.length === 0) return undefined
  const probe = full.length <= PROBE_LINES ? full : spread(full)
  const blanked = probe.map(withBlank)
  for (const shape of SHAPES) {
    let hits = 0
    for (const [at, line] of probe.entries()) if (matched(shape, line, blanked[at])) hits += 1
    const share = shape.unique === true && probe.length > 2 ? UNIQUE_SHARE : SHARE_MIN
    if (hits > 0 && hits >= probe.length * (probe.length < 3 ? 1 : share)) return takeOff(shape, text)
  }
  return undefined
}

/** Longest line that may be a prefix alone. */
const EMPTY_CHARS_MAX = 240

/** Adds the blank after the prefix that was trimmed from an empty line. */
const withBlank = (line: string): string => (line.length < EMPTY_CHARS_MAX ? `${line} ` : line)

function matched({ pattern, not }: Shape, line: string, blanked = withBlank(line)): RegExpExecArray | undefined {
  const hit = pattern.exec(blanked)
  return hit === null || (not?.test(line) ?? false) ? undefined : hit
}

function takeOff(shape: Shape, { lines, levels, origins }: Marked): Peeled {
  const out: string[] = []
  const said: Loudness[] = []
  const sources: string[] = []
  for (const [at, line] of lines.entries()) {
    const hit = matched(shape, line)
    out.push(hit ? rest(shape, line, hit) : line)
    said.push((hit && loudness(hit.groups?.['level'])) || (levels[at] ?? ''))
    // A line without the prefix goes on with what the one above began.
    sources.push(hit?.groups?.['source'] ?? sources.at(-1) ?? '')
  }
  return { layer: shape.layer, ...apart({ lines: out, levels: said, origins }, sources) }
}

const rest = ({ after }: Shape, line: string, hit: RegExpExecArray): string => {
  const left = line.slice(hit[0].length)
  return after === undefined ? left : left.replace(after, '')
}

/** Separates the lines of programs that write in turns; the last writer comes last. */
function apart(text: Marked, sources: readonly string[]): Marked {
  const last = new Map<string, number>()
  let turns = 0
  for (const [at, source] of sources.entries()) {
    if (source !== sources[at - 1]) turns += 1
    last.set(source, at)
  }
  if (turns <= last.size) return text
  const places = [...last.entries()].sort((a, b) => a[1] - b[1]).map(([source], at) => [source, at] as const)
  const place = new Map(places)
  const order = sources
    .map((source, at) => ({ at, place: place.get(source) ?? 0 }))
    .sort((a, b) => a.place - b.place || a.at - b.at)
  return {
    lines: order.map(({ at }) => text.lines[at] ?? ''),
    levels: order.map(({ at }) => text.levels[at] ?? ''),
    origins: order.map(({ at }) => text.origins[at] ?? 0),
  }
}

/**
 * Removes a prefix that only collectors and loggers write from a line and its neighbours. Changes both arrays in
 * place; returns whether anything was removed.
 */
export function peelAt(lines: string[], levels: Loudness[], at: number): boolean {
  const line = lines[at] ?? ''
  const shape = STARTS.test(line) ? SHAPES.find((one) => standsAlone(one, lines, at)) : undefined
  if (shape === undefined) return false
  for (let back = at - 1; back >= 0 && back >= at - RUN_BACK && peelOne(shape, lines, levels, back); back--);
  let bare = 0
  for (let next = at; next < lines.length && bare <= BARE_MAX; next++)
    bare = peelOne(shape, lines, levels, next) ? 0 : bare + 1
  return true
}

/** Lines before an error that lose the same prefix. */
const RUN_BACK = 20

/** Lines without the prefix that may stand between lines with it. */
const BARE_MAX = 2

/** Returns whether a prefix is unique to a collector, or stands on three lines in a row. */
function standsAlone(shape: Shape, lines: readonly string[], at: number): boolean {
  const line = lines[at] ?? ''
  const hit = matched(shape, line)
  if (hit === undefined || shape.unique !== undefined) return hit !== undefined
  const source = hit.groups?.['source']
  if (source === undefined) return false
  const same = (other: number): number => (matched(shape, lines[other] ?? '')?.groups?.['source'] === source ? 1 : 0)
  return same(at - 2) * same(at - 1) + same(at - 1) * same(at + 1) + same(at + 1) * same(at + 2) > 0
}

function peelOne(shape: Shape, lines: string[], levels: Loudness[], at: number): boolean {
  const line = lines[at] ?? ''
  const hit = matched(shape, line)
  if (hit === undefined) return false
  const level = loudness(hit.groups?.['level']) || (levels[at] ?? '')
  levels[at] = level
  lines[at] = level === 'quiet' ? quiet(rest(shape, line, hit)) : rest(shape, line, hit)
  return true
}

/** Starts of all unique prefixes. */
const STARTS =
  /^(?:[\d[#<\ufeff]|[A-Z](?:[a-z]{2} [ \d]|, \[|\d{4}|[A-Z]+[:[])|[VDIWEF]\/|[\w.-]{1,90}\s*\||[@\w./-]{1,80}(?::| build| test)| {1,6}\[|[^\t]{1,120}\t)/

/** Marks a line so that no reader looks at it. */
export const quiet = (line: string): string => (QUIET_LINE.test(line) ? line : `INFO ${line}`)

/** Lines at a quiet level, and commands printed before they run. */
export const QUIET_LINE = /^(?:(?:INFO|DEBUG|TRACE|VERBOSE|NOTICE)[: ]|(?:##)?\[command\])/

/** Samples lines evenly over the text. */
function spread(lines: readonly string[]): string[] {
  const step = lines.length / PROBE_LINES
  return Array.from({ length: PROBE_LINES }, (_, at) => lines[Math.floor(at * step)] ?? '')
}

/** Removes the indentation that all lines share, as in quoted text. */
export function dedent(text: Marked): Marked {
  let common = Infinity
  for (const line of text.lines) {
    if (line === '') continue
    const indent = line.length - line.trimStart().length
    if (indent < common) common = indent
    if (common === 0) return text
  }
  return common === Infinity ? text : { ...text, lines: text.lines.map((line) => line.slice(common)) }
}
