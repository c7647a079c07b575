import { rememberingWeakly } from '../../common/index.ts'
import { DIAGNOSTICS, type Runner } from './runners.ts'

/* Applies one row of `runners.ts` to an output. */

/** A failure as its runner has printed it. */
export interface PrintedFailure {
  /** Its file, suites and own name. */
  readonly parts: readonly string[]
  /** The part of its name that every output of it has. */
  readonly key: string
  readonly text: string
  readonly isRetried?: boolean
}

/** Failures that are read of one runner, and characters of each one's text. */
const FAILURES_MAX = 1_000
const TEXT_CHARS = 6_000
/** Characters above a test in which its suites are looked for. */
const SUITE_CHARS = 50_000

/** An output, and the position at which each of its lines begins. */
export interface IndexedOutput {
  readonly text: string
  readonly starts: readonly number[]
}

export function outputFrom(lines: readonly string[]): IndexedOutput {
  const starts = [0]
  for (const { length } of lines) starts.push((starts.at(-1) ?? 0) + length + 1)
  return { text: `${lines.join('\n')}\n`, starts }
}

const sticky = rememberingWeakly((pattern: RegExp) => new RegExp(pattern, 'my'))

/** Tries a pattern at the start of each line, which takes a third of the time of a search. */
export function matchesOf({ starts, text }: IndexedOutput, pattern: RegExp | undefined): readonly RegExpExecArray[] {
  const [atLine, found] = [pattern && sticky(pattern), [] as RegExpExecArray[]]
  let end = 0
  for (const start of starts) {
    if (!atLine || found.length === 4 * FAILURES_MAX) break
    atLine.lastIndex = start
    const match = start < end ? null : atLine.exec(text)
    if (!match) continue
    found.push(match)
    end = atLine.lastIndex
  }
  return found
}

/** Returns the parts of a name with one separator, and without line numbers. */
const partsOf = ([, ...groups]: readonly (string | undefined)[]): readonly string[] =>
  groups.flatMap((one) => one?.replace(/:\d+:\d+(?= ›)/, '').replaceAll(/ › |\n +/g, ' > ') ?? [])

/** Returns the headings, each with its text. Tests with one error have their headings one below the other. */
function blocksIn(output: IndexedOutput, { ends, heading, isTextAbove, listed, summary }: Runner) {
  const headings = matchesOf(output, heading)
  const marks = [...headings, ...matchesOf(output, ends), ...matchesOf(output, summary)].toSorted(
    (a, b) => a.index - b.index,
  )
  const endOf = (mark: RegExpExecArray | undefined): number => (mark ? mark.index + mark[0].length : 0)
  const blocks = headings.map((match) => {
    const [from, to] = isTextAbove
      ? [endOf(marks.findLast(({ index }) => index < match.index)), match.index]
      : [endOf(match), marks.find(({ index }) => index >= endOf(match))?.index ?? output.text.length]
    return { match, text: output.text.slice(from, Math.min(to, from + TEXT_CHARS)).replace(/^\s*\n|^\s+$/, '') }
  })
  if (listed || isTextAbove) return blocks
  return blocks.map((one, at) =>
    one.text ? one : { ...one, text: blocks.slice(at).find(({ text }) => text)?.text ?? '' },
  )
}

/** Returns the suites around a test, or around the line that its heading repeats, the outermost first. */
function suitesOf(output: string, match: RegExpExecArray, suite: RegExp): readonly string[] {
  const line = match[0].split('\n').at(-1) ?? ''
  const at = line === match[0] ? match.index : output.indexOf(line)
  const above = output.slice(Math.max(0, at - SUITE_CHARS), at + line.length).split('\n')
  const suites: string[] = []
  let depth = above.pop()?.search(/\S/) ?? 0
  for (const one of above.toReversed()) {
    const name = depth > 0 && one.search(/\S/) < depth ? suite.exec(one)?.[1] : undefined
    if (name === undefined) continue
    suites.push(name)
    depth = one.search(/\S/)
  }
  return suites.toReversed()
}

export function failuresIn(output: IndexedOutput, runner: Runner): readonly PrintedFailure[] {
  const { flaky, isKnownByLast, listed, scope, suite } = runner
  const [blocks, scopes] = [blocksIn(output, runner), matchesOf(output, scope?.line)]
  const retried = matchesOf(output, flaky).join('\n')
  const namedBy = (match: RegExpExecArray): readonly string[] => {
    const around = scope?.isBelow
      ? scopes.find(({ index }) => index > match.index)
      : scopes.findLast(({ index }) => index < match.index)
    return [...partsOf(around ?? []), ...partsOf(match)]
  }
  const headed = new Map(blocks.flatMap((one) => (one.text ? [[one, partsOf(one.match).join(' > ')] as const] : [])))
  const withText = (match: RegExpExecArray) => {
    const name = partsOf(match).at(-1) ?? ''
    // pytest heads a test without its file, and Playwright with its step.
    const short = name.replace(/^\S+\.py::/, '').replaceAll('::', '.')
    const [block] =
      headed.entries().find(([, one]) => [name, short].includes(one) || one.startsWith(`${name} > `)) ?? []
    if (block) headed.delete(block)
    const behind = /^ - (.*)/.exec(output.text.slice(match.index + match[0].length, match.index + TEXT_CHARS))?.[1]
    return { match, text: block?.text ?? behind ?? '' }
  }
  const list = new Map(matchesOf(output, listed).map((match) => [namedBy(match).join(), match]))
  const found = listed ? [...list.values()].slice(0, FAILURES_MAX).map(withText) : blocks.slice(0, FAILURES_MAX)
  const all = found.map(({ match, text }): PrintedFailure => {
    const named = namedBy(match)
    const parts = named.toSpliced(-1, 0, ...(suite ? suitesOf(output.text, match, suite) : []))
    const isRetried = retried !== '' && retried.includes(match.findLast(Boolean) ?? '')
    return { parts, key: named.slice(isKnownByLast ? -1 : 0).join(' > '), text, isRetried }
  })
  return withoutRepeats(all)
}

/** Runners repeat failures at the end, without their file and text. Go reports the parent of a failed test too. */
function withoutRepeats(all: readonly PrintedFailure[]): readonly PrintedFailure[] {
  const parents = new Set(all.flatMap(({ key }) => /^((?:\S+ > )?Test\S*)\/[^/\s]+$/.exec(key)?.[1] ?? []))
  const [names, keys] = [new Set<string>(), new Set<string>()]
  return all.filter(({ key, parts, text }) => {
    const isRepeat = names.has(parts.join()) || (text === '' && keys.has(key))
    names.add(parts.join())
    keys.add(key)
    return !isRepeat && !parents.has(key)
  })
}

/** Returns the diagnostics of the first compiler or linter that has any. The text of each says how often it occurs. */
export function diagnosticsIn(output: IndexedOutput): {
  readonly runner: string
  readonly all: readonly PrintedFailure[]
} {
  for (const { file, line, name } of DIAGNOSTICS) {
    const found = matchesOf(output, line).slice(0, FAILURES_MAX)
    const files = found.length > 0 ? matchesOf(output, file) : []
    const keys = found.map(({ groups = {}, index }) => {
      const path = groups['file'] ?? files.findLast((one) => one.index < index)?.[1]
      return `${path}: ${groups['message']?.replaceAll(/ {2,}/g, ' ')}`
    })
    const all = [...Map.groupBy(keys, (key) => key)].map(([key, same]) => ({
      parts: [key],
      key,
      text: same.length > 1 ? `${same.length} times` : 'once',
    }))
    if (all.length > 0) return { runner: name, all }
  }
  return { runner: '', all: [] }
}
