import { prefilter } from '../../common/index.ts'
import { LAYERS_MAX } from '../limits.ts'
import { serviceTag, UNREACHED } from '../match/words.ts'
import { indent } from '../parse/tool.ts'
import { unescaped } from './escaped.ts'
import { picked, type Severity, severityOf, type LinesWithLevels } from './log-level.ts'
import { SHAPES, type Shape } from './prefix-shapes.ts'
import { saysLittle } from './response-body.ts'
import { sharedPrefix } from './shared-prefix.ts'

/** Share of lines that must have a prefix before it is removed. */
const SHARE_MIN = 0.8
/** The lower share required of prefixes that only collectors and loggers write. */
const UNIQUE_SHARE = 0.3
/** Number of lines sampled to detect a prefix. */
const PROBE_LINES = 400

const likelyShapes = prefilter(SHAPES, ({ pattern }) => pattern)

/** Removes the outermost prefix; undefined when none covers enough lines. */
export function peel(text: LinesWithLevels): LinesWithLevels | undefined {
  const nonBlank = text.lines.filter((line) => line.trim() !== '' && !line.startsWith('Attaching to '))
  if (nonBlank.length === 0) return undefined
  const task = turboTask(nonBlank)
  if (task) return stripPrefix(task, text)
  const probe = nonBlank.length <= PROBE_LINES ? nonBlank : sample(nonBlank)
  const padded = probe.map(withTrailingSpace)
  for (const shape of likelyShapes(padded.join('\n'))) {
    let hits = 0
    for (const [at, line] of probe.entries()) if (matchPrefix(shape, line, padded[at])) hits += 1
    const share = shape.unique === true && probe.length > 2 ? UNIQUE_SHARE : SHARE_MIN
    if (hits > 0 && hits >= probe.length * (probe.length < 3 ? 1 : share)) return stripPrefix(shape, text)
  }
  const shared = probe.every((line) => INFO.pattern.test(line)) ? INFO : sharedPrefix(probe, SHARE_MIN)
  return shared && stripPrefix(shared, text)
}

/** The level at which Maven, sbt and others log what another program prints. Among other levels it is no prefix. */
const INFO: Shape = { layer: 'logger', pattern: /^\[(?<level>INFO|info)\]:?(?: |$)/ }

/** The first line of a task of Turborepo in a project with one package. */
const TURBO_TASK = /^([\w-]{1,60}): cache (?:miss|hit|bypass), /

/** Returns the prefix of such tasks. Without that line, `install: ` could be the name of a program. */
function turboTask(lines: readonly string[]): Shape | undefined {
  const names = new Set(lines.slice(0, PROBE_LINES).flatMap((line) => TURBO_TASK.exec(line)?.[1] ?? []))
  if (names.size === 0) return undefined
  return { layer: 'turbo', pattern: new RegExp(`^(?<source>${[...names].join('|')}):(?: |$)`) }
}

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

/** A short message without a name, a host or a port. */
const NAMELESS = /^[a-z](?:[a-z ,]|: (?! )){1,80}(?:\d{1,6} ?m?s|\([\w =:]{1,30}\))?\.?$/i

/** Words with which the client of any service reports that it has no connection left. */
const EXHAUSTED = /\bpool\b|too many connections/i

/** The reason in the fields after a line of Monolog. They are kept if it says more than the message. */
const FIELD_REASON = /(?:"err(?:or)?":"|\(code: -?\w{1,12}\): )((?:(?! at \S)[^"\\]|\\.){8,200})/

/** Returns a line without its prefix. If only the prefix says which service it is about, that name stays. */
function afterPrefix({ after, layer }: Shape, line: string, hit: RegExpExecArray): string {
  const rest = line.slice(hit[0].length)
  const content = after === undefined ? rest : rest.replace(after, '')
  const reason = unescaped(FIELD_REASON.exec(rest.slice(content.length))?.[1] ?? '')
  if (!content.includes(reason) && !saysLittle(reason, content)) return rest
  const needsName =
    (layer === 'logger' || layer === 'bracket') &&
    NAMELESS.test(content) &&
    (UNREACHED.test(content) || EXHAUSTED.test(content))
  return needsName ? `${serviceTag(hit[0]) ?? ''}${content}` : content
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

/** A cheap check for lines that may start with a prefix. */
const PREFIX_START =
  /^(?:[\d[(#<\ufeff]|[A-Z](?:[a-z]{2} [ \d]|, \[|\d{4}|[A-Z]+[:[]|tep #)|[VDIWEF]\/|[A-Z]{1,8} [(\d]|[\w.-]{1,90}\s*\||[@\w./-]{1,80}(?::| build| test)| {1,6}\[| {4}[\w.-]{1,80}: | {7}>|\S{3,200} \(\w{5,6}-exec|[^\t]{1,120}\t)/

/** Marks a line so that readers skip it. */
export const quiet = (line: string): string => (QUIET_LINE.test(line) ? line : `INFO ${line}`)

/** Lines at a quiet level, and commands printed before they run. */
export const QUIET_LINE = /^(?:(?:INFO|DEBUG|TRACE|VERBOSE|NOTICE)[: ]|(?:##)?\[command\])/

/** Samples lines evenly over the text. */
function sample(lines: readonly string[]): string[] {
  const step = lines.length / PROBE_LINES
  return Array.from({ length: PROBE_LINES }, (_, at) => lines[Math.floor(at * step)] ?? '')
}

/** The last line of the heading that pre-commit and prek print above the output of a hook. */
const HOOK_HEADING = /^- (?:hook id: |exit code: |duration: |files were modified)/

/** Removes the two spaces by which prek indents the output of a hook. */
export function dedentHooks(text: LinesWithLevels): LinesWithLevels {
  let isInHook = false
  const lines = text.lines.map((line) => {
    if (isInHook && (line === '' || line.startsWith('  '))) return line.slice(2)
    isInHook = HOOK_HEADING.test(line)
    return line
  })
  return { ...text, lines }
}

/** Removes the indentation that all lines share, as in quoted text. */
export function dedent(text: LinesWithLevels): LinesWithLevels {
  let common = Infinity
  for (const line of text.lines) {
    if (line === '') continue
    common = Math.min(common, indent(line))
    if (common === 0) return text
  }
  return common === Infinity ? text : { ...text, lines: text.lines.map((line) => line.slice(common)) }
}
