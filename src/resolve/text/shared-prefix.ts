import { anyOf } from '../../common/index.ts'
import { LEVEL } from '../tables/prefixes.ts'

/*
 * Finds the prefix of a collector that has no row of its own, by what most lines of a text begin with. The lines are
 * compared with 0 for each number and a space for each tab.
 */

const LINES_MIN = 3
const PREFIX_CHARS_MAX = 160
const STANDS_FOR: Readonly<Record<string, string>> = { '0': String.raw`\d+`, ' ': String.raw`\s` }

/** The first word that programs print themselves. */
const CONTENT = anyOf(
  [
    // A label, or the start of a stack frame
    new RegExp(String.raw`(?i:\W{0,3}(?:${LEVEL}|hint|note|remote|npm|gyp|at(?! 0:)|from|file|E|LL|YN0)(?![\w-]))`),
    // A failure, an exception, a place in a file, or a tag of FFmpeg
    /(?i:fail|missing|invalid|unknown|cannot)|\S*(?:Error|Exception)\b|\S*\.[a-z]{1,8}[:(]0|\S* @ 0x/,
    // A sentence
    /(?![AP]M )[A-Za-z]{2,20} [a-z]{2,20}[ :]/,
  ],
  { before: /(?<!\S)/ },
)
/** The last sign at which a prefix may end. */
const UP_TO_END = /^.*(?:[:>\]|│▸]|\S(?=\s))/
/** Signs that only collectors put there: a bar or a bracket after a name, a time, or Visual Studio's `1>`. */
const OF_COLLECTOR = /[a-z].*(?:[|│]|[>\]]:?)$|▸$|0:0:0|[a-z,] 0:0|^0>$/i

const normalised = (text: string): string => text.replaceAll(/\d+/g, '0').replaceAll('\t', ' ')

/** Returns the longest start that a share of the lines have. */
function sharedStart(lines: readonly string[], share: number): string {
  const starts = lines.map((line) => `${normalised(line.slice(0, PREFIX_CHARS_MAX))} `).sort()
  const count = Math.ceil(share * starts.length)
  let longest = ''
  for (const [at, last] of starts.slice(count - 1).entries()) {
    const first = starts[at] ?? ''
    let length = 0
    while (length < first.length && first[length] === last[length]) length += 1
    if (length > longest.length) longest = first.slice(0, length)
  }
  return longest
}

/**
 * Returns the pattern of such a prefix. Messages may begin alike too, as in `rsync: …`. So it needs the sign of a
 * collector, or a name before both plain and indented or empty lines, as a stack trace has them.
 */
export function sharedPrefix(lines: readonly string[], share: number): RegExp | undefined {
  if (lines.length < LINES_MIN) return undefined
  const start = sharedStart(lines, share)
  const prefix = UP_TO_END.exec(start.split(CONTENT, 1)[0] ?? '')?.[0]
  if (prefix === undefined) return undefined
  const source = `^${prefix.replaceAll(/[^]/g, (char) => STANDS_FOR[char] ?? RegExp.escape(char))}`
  const pattern = new RegExp(source)
  const rests = lines.flatMap((line) => (pattern.test(line) ? [line.replace(pattern, '')] : []))
  const gaps = rests.map((rest) => rest.search(/\S/)).filter((gap) => gap >= 0)
  // Most lines are only the prefix: it is a message that is repeated.
  if (2 * gaps.length < rests.length) return undefined
  const hasStructure = gaps.length < rests.length || new Set(gaps).size > 1
  if (!OF_COLLECTOR.test(prefix) && !(hasStructure && /[a-z]/i.test(prefix))) return undefined
  return new RegExp(String.raw`${source}\s{0,${Math.min(...gaps)}}`)
}
