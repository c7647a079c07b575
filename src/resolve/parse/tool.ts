import type { Draft } from '../occurrence.ts'

/** Completes a draft from the lines around; returns undefined when it is no error of this tool. */
export type More = (draft: Draft, lines: readonly string[], at: number) => Draft | undefined
/**
 * A pattern of an error line. Its named groups fill the draft: message, type, code, operation, tool, file, line.
 * With a text as second element, that text is the message, with `$<name>` for groups; with a function, it
 * completes the draft.
 */
export type Rule = RegExp | readonly [pattern: RegExp, more: string | More]

/** A tool and its errors. To add one, write such a record, list it in `all.ts`, and add its output to the fixtures. */
export interface Tool {
  /** Its name, then other names and programs that print the same errors. */
  readonly names: string
  /** Tools of one family print each other's errors. */
  readonly family?: string
  readonly language?: string
  /** The first of several errors is the one to fix. */
  readonly isCompiler?: true
  /** Its programs that print only their own errors, never those of another tool. */
  readonly standalone?: string
  /** Subcommands with which these run other programs after all. */
  readonly runsOthers?: string
  /** Lines that name the version of a program; `<V>` stands for the version. */
  readonly versions?: Readonly<Record<string, RegExp>>
  readonly errors?: readonly Rule[]
  /** Errors that say less than those of other tools. */
  readonly weak?: readonly Rule[]
  readonly warnings?: readonly Rule[]
  /** Lines that only say that another tool failed. */
  readonly wrappers?: readonly Rule[]
  /** Parts of its messages that are removed: places and prefixes. */
  readonly aside?: RegExp
  /** Replacements that put names into quotes, and unify wordings of one error. */
  readonly wording?: readonly Wording[]
}
export type Wording = readonly [pattern: RegExp, replacement: string]

/** Weights by kind of rule; errors with a stack have 95, unknown tools at most 84. */
const WEIGHTS = { errors: 90, weak: 60, warnings: 34, wrappers: 15 } as const
export const WARNING_WEIGHT = WEIGHTS.warnings

export interface Reader {
  readonly pattern: RegExp
  readonly read: (lines: readonly string[], at: number) => Draft | undefined
}

export const readersOf = (tool: Tool): readonly Reader[] =>
  (['wrappers', 'errors', 'weak', 'warnings'] as const).flatMap((kind) =>
    (tool[kind] ?? []).map((rule) => {
      const [given, more] = rule instanceof RegExp ? [rule, undefined] : rule
      const pattern = anchored(given)
      return {
        pattern,
        read(lines, at) {
          const hit = pattern.exec(lines[at] ?? '')
          if (!hit) return undefined
          const { line, message = '', tool: name = nameOf(tool), ...fields } = hit.groups ?? {}
          const said = typeof more === 'string' ? filled(more, hit.groups ?? {}) : message
          const draft: Draft = {
            by: 'tool',
            tool: name,
            language: tool.language,
            ...fields,
            ...(line === undefined ? {} : { line: Number(line) }),
            message: (tool.aside ? said.replaceAll(tool.aside, '') : said).trim(),
            weight: WEIGHTS[kind],
            wrapper: kind === 'wrappers',
            firstWins: tool.isCompiler ?? false,
            start: at,
            end: kind === 'wrappers' ? at + 1 : detailsEnd(lines, at + 1),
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

const filled = (text: string, groups: Readonly<Record<string, string | undefined>>): string =>
  text.replaceAll(/\$<(\w+)>/g, (_, name: string) => groups[name] ?? '')

/** Lines that belong to the error above. */
const DETAIL = /^(?:\s+\S|\t|LINE \d+:|DETAIL:|HINT:|CONTEXT:|QUERY:|hint:|Caused by: )/
const DETAIL_LINES_MAX = 12

function detailsEnd(lines: readonly string[], from: number): number {
  let end = from
  while (end < from + DETAIL_LINES_MAX && DETAIL.test(lines[end] ?? '')) end += 1
  return end
}

/** Returns the line after the last consecutive one that `belongs` matches. */
export function endOf(lines: readonly string[], from: number, belongs: RegExp, max: number): number {
  let end = from
  while (end < Math.min(lines.length, from + max) && belongs.test(lines[end] ?? '')) end += 1
  return end
}

/** Returns the first match of `pattern` in `max` lines from `from` on. */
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

/** Adds the lines below to a message that ends with a colon. */
export const continued: More = (draft, lines, at) => {
  let { message } = draft
  let next = at + 1
  for (; next < at + 5 && /(?:[:[]| imports)$/.test(message); next++) {
    const more = (lines[next] ?? '').trim().replace(/^- /, '')
    if (more !== '') message += /\s/.test(more) ? ` ${more}` : ` '${more}'`
  }
  return { ...draft, message, end: Math.max(draft.end, next) }
}

/** Reads `Error [ERR_X]`, whose brackets hold its code, and `DOMException [TimeoutError]`, whose brackets hold its name. */
export function typeAndCode(type: string, label = ''): Pick<Draft, 'code' | 'type'> {
  const isCode = /^[A-Z][A-Z0-9_]+$/.test(label)
  return { type: label === '' || isCode ? shortType(type) : label, code: isCode ? label : undefined }
}

/** Returns `JSONDecodeError` for `json.decoder.JSONDecodeError`. */
export const shortType = (type: string): string => type.split(/[.:$\\]+/).at(-1) ?? type
