import { type Draft, WEIGHT } from '../occurrence.ts'

/** Completes a draft from the surrounding lines; returns undefined if the line is not this tool's error after all. */
export type ContextReader = (draft: Draft, lines: readonly string[], at: number) => Draft | undefined
/**
 * A pattern for an error line. Its named groups fill the draft: message, type, code, operation, tool, file, line. An
 * optional second element is a message template, with `$<name>` for groups, further fields, or a function that
 * completes the draft.
 */
export type Rule = RegExp | readonly [pattern: RegExp, more: string | Partial<Draft> | ContextReader]

/** A tool and its errors. To add one, write a record, list it in `all.ts`, and add its output to the fixtures. */
export interface Tool {
  /** Space-separated: the tool's name, then aliases and programs that print the same errors. */
  readonly names: string
  /** Tools of one family print each other's errors. */
  readonly family?: string
  readonly language?: string
  /** True if the first of several errors is the one to fix. */
  readonly isCompiler?: true
  /** Space-separated programs that print only their own errors, never those of another tool. */
  readonly standalone?: string
  /** Subcommands with which a standalone program does run other programs, such as `npm run`. */
  readonly runsOthers?: string
  /** Lines that name the version of a program; `<V>` stands for the version. */
  readonly versions?: Readonly<Record<string, RegExp>>
  readonly errors?: readonly Rule[]
  /** Less informative errors, which rank below the `errors` of any tool. */
  readonly weak?: readonly Rule[]
  readonly warnings?: readonly Rule[]
  /** Lines that only say that another tool failed. */
  readonly wrappers?: readonly Rule[]
  /** Text to strip from messages, such as locations and prefixes. */
  readonly aside?: RegExp
  /** Replacements that quote names and normalize different wordings of the same error. */
  readonly wording?: readonly Wording[]
}
export type Wording = readonly [pattern: RegExp, replacement: string]

/** The message for a missing program. All shells and launchers get it, so that they share their fixes. */
export const NO_COMMAND = "command not found: '$<name>'"

const RULE_WEIGHTS = { errors: WEIGHT.tool, weak: WEIGHT.weak, warnings: WEIGHT.warning, wrappers: WEIGHT.wrapper }

export interface Reader {
  readonly pattern: RegExp
  readonly isWrapper: boolean
  readonly read: (lines: readonly string[], at: number) => Draft | undefined
}

export const readersOf = (tool: Tool): readonly Reader[] =>
  (['wrappers', 'errors', 'weak', 'warnings'] as const).flatMap((kind) =>
    (tool[kind] ?? []).map((rule) => {
      const [unanchored, more] = rule instanceof RegExp ? [rule, undefined] : rule
      const pattern = anchored(unanchored)
      return {
        pattern,
        isWrapper: kind === 'wrappers',
        read(lines, at) {
          const hit = pattern.exec(lines[at] ?? '')
          if (!hit) return undefined
          const { line, message = '', tool: name = nameOf(tool), ...fields } = hit.groups ?? {}
          const text = typeof more === 'string' ? interpolate(more, hit.groups ?? {}) : message
          const draft: Draft = {
            by: 'tool',
            tool: name,
            language: tool.language,
            ...fields,
            ...(line === undefined ? {} : { line: Number(line) }),
            message: (tool.aside ? text.replaceAll(tool.aside, '') : text).trim(),
            weight: RULE_WEIGHTS[kind],
            wrapper: kind === 'wrappers',
            firstWins: tool.isCompiler ?? false,
            start: at,
            end: kind === 'wrappers' ? at + 1 : endOf(lines, at + 1, DETAIL, DETAIL_LINES_MAX),
            ...(typeof more === 'object' && more),
          }
          return typeof more === 'function' ? more(draft, lines, at) : draft
        },
      } satisfies Reader
    }),
  )

/** Limits where a pattern may start, which bounds its cost on long lines. */
const anchored = ({ flags, source }: RegExp): RegExp =>
  new RegExp(source.startsWith('^') ? source : `^.{0,${START_MAX}}?(?:${source})`, flags)
const START_MAX = 300

export const nameOf = ({ names }: Tool): string => names.split(' ', 1)[0] ?? ''

const interpolate = (text: string, groups: Readonly<Record<string, string | undefined>>): string =>
  text.replaceAll(/\$<(\w+)>/g, (_, name: string) => groups[name] ?? '')

/** Returns the width of a line's indentation. */
export const indent = (line: string): number => line.length - line.trimStart().length

/** Lines that belong to the error above. */
const DETAIL = /^(?:\s+\S|\t|LINE \d+:|DETAIL:|HINT:|CONTEXT:|QUERY:|hint:|Caused by: )/
const DETAIL_LINES_MAX = 12

/** Returns the index after the run of at most `max` lines, starting at `from`, that match `belongs`. */
export function endOf(lines: readonly string[], from: number, belongs: RegExp, max: number): number {
  let end = from
  while (end < Math.min(lines.length, from + max) && belongs.test(lines[end] ?? '')) end += 1
  return end
}

/** Returns the first match of `pattern` in the `max` lines starting at `from`. */
export function findBelow(
  lines: readonly string[],
  from: number,
  pattern: RegExp,
  max: number,
): RegExpExecArray | undefined {
  for (let at = from; at < Math.min(lines.length, from + max); at++) {
    const hit = pattern.exec(lines[at] ?? '')
    if (hit) return hit
  }
  return undefined
}

/** Returns the first match of `pattern` in the `max` lines before line `at`. */
export const findAbove: typeof findBelow = (lines, at, pattern, max) =>
  findBelow(lines, Math.max(0, at - max), pattern, Math.min(at, max))

/** Returns the index of the first line that matches `pattern` in the `max` lines starting at `from`. */
export function indexBelow(lines: readonly string[], from: number, pattern: RegExp, max: number): number | undefined {
  const row = lines.slice(from, from + max).findIndex((line) => pattern.test(line))
  return row < 0 ? undefined : from + row
}

/** Returns the file and the line in the first two groups of a match. */
export const placeIn = (hit: RegExpExecArray | null | undefined): Pick<Draft, 'file' | 'line'> =>
  hit ? { file: hit[1], line: Number(hit[2]) } : {}

/** Accepts an error only if the next line matches `pattern`. */
export const onlyAbove =
  (pattern: RegExp): ContextReader =>
  (draft, lines, at) =>
    pattern.test(lines[at + 1] ?? '') ? draft : undefined

/** Takes the next line as the message. */
export const messageBelow: ContextReader = (draft, lines, at) => ({
  ...draft,
  message: lines[at + 1] ?? '',
  end: at + 2,
})

/** Appends the following lines to an unfinished message: one that ends in `:`, `[` or "imports". */
export const continued: ContextReader = (draft, lines, at) => {
  let { message } = draft
  let next = at + 1
  for (; next < at + 5 && /(?:[:[]| imports)$/.test(message); next++) {
    const more = (lines[next] ?? '').trim().replace(/^- /, '')
    if (more !== '') message += /\s/.test(more) ? ` ${more}` : ` '${more}'`
  }
  return { ...draft, message, end: Math.max(draft.end, next) }
}

/** Interprets the label in brackets: a code in `Error [ERR_X]`, the actual type in `DOMException [TimeoutError]`. */
export function typeAndCode(type: string, label = ''): Pick<Draft, 'code' | 'type'> {
  const isCode = /^[A-Z][A-Z0-9_]+$/.test(label)
  // The test runner of Node.js prints `TypeError [Error]` for an error with a code.
  return {
    type: label === '' || label === 'Error' || isCode ? shortType(type) : label,
    code: isCode ? label : undefined,
  }
}

/** Returns `JSONDecodeError` for `json.decoder.JSONDecodeError`. */
export const shortType = (type: string): string => type.split(/[.:$\\]+/).at(-1) ?? type

/** The first property that Bun prints for an error of the system or of a database. Others may be the only reason given. */
export const BUN_PROPERTY =
  /^ {0,20}(?:(?:path|fd|syscall|errno|input|address|port|length|severity): .*,|code: "\w+")$/
