import { anyOf, BoundedMap, lazily, prefilter } from '../../common/index.ts'
import { peeledForms } from '../text/prefix.ts'
import { KEYWORD } from '../tools/shared.ts'
import { TOOLS } from './all.ts'
import { exception } from './exception.ts'
import { STACK } from './frames.ts'
import { generic } from './generic.ts'
import { type Reader, readersOf } from './tool.ts'
import { headless, isHeadless, traceback } from './traceback.ts'

/* Decides which lines of a text are read, and by which readers. */

export type LineReader = Reader['read']

const READERS = TOOLS.flatMap(readersOf)
const likelyRules = prefilter(READERS, ({ pattern }) => pattern)

/** Returns a function that reads the error at this line, or at one that differs only in its digits. */
export function lineReader(line: string): LineReader {
  const rules = lazily(() => likelyRules(line))
  const isTraceback = line.includes('Traceback (most recent call last)')
  return (lines, at) => {
    let draft = (isTraceback ? traceback(lines, at) : undefined) ?? exception(lines, at)
    if (!draft) for (const { read } of rules()) draft ??= read(lines, at)
    return draft ?? generic(lines, at)
  }
}

const likelyWrappers = prefilter(
  READERS.filter(({ isWrapper }) => isWrapper),
  ({ pattern }) => pattern,
)

/** Returns whether a line is another program's report of the failure above it, such as that of make. */
export const isWrapperLine = (line = ''): boolean =>
  /^\s?\S/.test(line) && likelyWrappers(line).some(({ pattern }) => pattern.test(line))

/** Signs of an error of any program. A line without one is read only if the rule of a tool matches it. */
const SIGNS = anyOf(
  [
    // "error" counts whole, so that `stderr` does not use up the share of `error:`.
    /\berror\b:?|error:|err|exce|\.exc\.|fail|fatal|fault|panic|traceback|assert|expected|reject|violation/,
    /warn|deprecated|severe|critical|^E(?::| {2})|\sE[: ]/,
    KEYWORD,
    // Symbols, a response body or printed object, a type of Ruby, and a compiler's message
    /[✘❌✗⛔]|\{ ?["']|^message: '|[a-z]::\w+: |:\d+:\d+: /,
  ],
  { flags: 'gi' },
)

/** Returns the first rule that matches a line, with or without a log prefix. */
const ruleFor = (line: string): Reader | undefined =>
  peeledForms(line).flatMap((form) => likelyRules(form).find(({ pattern }) => pattern.test(form)) ?? [])[0]

/** Lines at the end of a text on which the rules are tried without a sign. Each takes about 0.02 ms. */
const RULE_LINES_MAX = 20_000
/** Different lines that are read with the same signs, and in all. Each takes up to 0.2 ms. */
const ALIKE_LINES_MAX = 1000
const READ_LINES_MAX = 15_000
/** Lines at the end of a text that are read in any case. */
const LAST_LINES = 1000
/** Number and length of the lines whose reader is cached. */
const KINDS_MAX = 5000
const KIND_CHARS_MAX = 240

/**
 * Returns a function that gives the reader for a line; null if it shows no error, or too many like it were read. Lines
 * that differ only in numbers share their reader and count once: a long log has a few dozen kinds.
 */
export function lineReaders(lines: readonly string[]): (at: number) => LineReader | null {
  const cache = new BoundedMap<string, LineReader | null>(KINDS_MAX)
  const counts = new Map<string | Reader, number>()
  let total = 0
  return (at) => {
    const line = lines[at] ?? ''
    if (isHeadless(line, at)) return headless
    // An exception may have any name.
    const stack = STACK.test(lines[at + 1] ?? '') && !STACK.test(line) ? 'stack' : undefined
    const kind = line.length > KIND_CHARS_MAX ? undefined : line.replaceAll(/\d+/g, '0')
    const cached = kind === undefined ? undefined : cache.get(kind)
    if (cached || (cached === null && !stack)) return cached
    const isLimited = at < lines.length - LAST_LINES
    if (isLimited && total >= READ_LINES_MAX) return null
    const triesRules = at >= lines.length - RULE_LINES_MAX
    const sign = line.match(SIGNS)?.join() ?? stack ?? (triesRules ? ruleFor(line) : undefined)
    if (sign !== undefined) {
      const times = counts.get(sign) ?? 0
      if (isLimited && times >= ALIKE_LINES_MAX) return null
      counts.set(sign, times + 1)
      total += 1
    }
    const reader = sign === undefined ? null : lineReader(line)
    if (kind !== undefined && (reader || triesRules)) cache.set(kind, reader)
    return reader
  }
}
