import { type DraftOccurrence, WEIGHT } from '../occurrence.ts'
import { unescaped } from '../text/escaped.ts'
import { languageOf } from './place.ts'
import { endOf, shortType } from './span.ts'

/* The interpreter of the tables in `../tools`. */

/** A search for a line near the error. Without `above` and `below`, it covers the lines of the error itself. */
export interface Near {
  readonly pattern: RegExp
  readonly above?: number
  readonly below?: number
  /** The nearest line with text above the wanted one must match this. */
  readonly after?: RegExp
  /** Takes the last matching line instead of the first. */
  readonly last?: true
}

/** Fields of an error. The pattern's named groups fill them, and a row may give a text with `$<group>` instead. */
const FIELDS = ['message', 'tool', 'type', 'code', 'operation', 'language'] as const

/** One form of an error. Further groups are `file`, `line`, and `reason`, which is appended to the message. */
export interface Row extends Partial<Readonly<Record<(typeof FIELDS)[number], string>>> {
  readonly pattern: RegExp
  /** Output that this row reads. */
  readonly example: string
  /** Replaces the weight of the row's list: see `WEIGHT`. */
  readonly rank?: number
  /** Overrides whether the row's list is that of `wrappers`. */
  readonly isWrapper?: boolean
  readonly by?: 'generic'
  readonly firstWins?: boolean
  /** The error continues while lines match this. By default, indented lines belong to it. */
  readonly block?: RegExp
  /** The row applies only if all these lines are found. Their groups replace those of the pattern. */
  readonly only?: readonly Near[]
  /** The row does not apply if this line is found. */
  readonly unless?: Near
  /** Like `only`, but the lines may be missing. */
  readonly read?: readonly Near[]
  /** The message continues while lines match this; the first group is their text, if there is one. */
  readonly join?: RegExp
  /** The message continues while it ends in a colon or an opening bracket. */
  readonly unfinished?: true
  /** The message is the content of a string in JSON. */
  readonly escaped?: true
  /** The tool for the language of the file. The row does not apply to other known languages. */
  readonly compilers?: Readonly<Record<string, string>>
}

export interface ToolRules {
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
  /** Lines that only say that another tool failed. */
  readonly wrappers?: readonly Row[]
  readonly errors?: readonly Row[]
  /** Less informative errors, which rank below the `errors` of any tool. */
  readonly weak?: readonly Row[]
  readonly warnings?: readonly Row[]
  /** Text to strip from messages, such as locations and prefixes. */
  readonly aside?: RegExp
  /** Replacements that quote names and normalize different wordings of the same error. */
  readonly wording?: readonly Wording[]
}
export type Wording = readonly [pattern: RegExp, replacement: string]

export interface Reader {
  readonly pattern: RegExp
  readonly example: string
  readonly isWrapper: boolean
  readonly read: (lines: readonly string[], at: number) => DraftOccurrence | undefined
}

/** The lists of a tool in the order in which they are tried, with their weights. */
const LISTS = [
  ['wrappers', WEIGHT.wrapper],
  ['errors', WEIGHT.tool],
  ['weak', WEIGHT.weak],
  ['warnings', WEIGHT.warning],
] as const

const nameOf = ({ names }: ToolRules): string => names.split(' ', 1)[0] ?? ''

export const readersOf = (tool: ToolRules): readonly Reader[] =>
  LISTS.flatMap(([list, weight]) =>
    (tool[list] ?? []).map((row): Reader => {
      const pattern = anchored(row.pattern)
      const isWrapper = list === 'wrappers'
      const read: Reader['read'] = (lines, at) => {
        const hit = pattern.exec(lines[at] ?? '')
        const found = hit && withContext(row, lines, at, { ...hit.groups }, isWrapper)
        const fields = found && fieldsOf(tool, row, found.groups)
        if (!fields) return undefined
        return {
          ...fields,
          by: row.by ?? 'tool',
          weight: row.rank ?? weight,
          wrapper: row.isWrapper ?? isWrapper,
          firstWins: row.firstWins ?? tool.isCompiler ?? false,
          start: at,
          end: found.end,
        }
      }
      return { pattern, example: row.example, isWrapper, read }
    }),
  )

/** Latest column in which a pattern may start, which bounds its cost on long lines. */
const START_MAX = 300
const anchored = ({ flags, source }: RegExp): RegExp =>
  new RegExp(source.startsWith('^') ? source : `^.{0,${START_MAX}}?(?:${source})`, flags)

type Groups = Record<string, string | undefined>

/** Lines that belong to the error above, unless its row has a `block`. */
const DETAIL = /^(?:\s+\S|\t|LINE \d+:|DETAIL:|HINT:|CONTEXT:|QUERY:|hint:|Caused by: )/
const DETAIL_LINES_MAX = 12
const BLOCK_LINES_MAX = 400
const JOINED_LINES_MAX = 12
const UNFINISHED_LINES_MAX = 4
/** A new line of a log, or a stack frame. */
const NO_MESSAGE = /^\[[A-Z]+\]|^at \S/
/** Characters of a nearby line that are searched: each row may search hundreds of lines. */
const NEAR_CHARS_MAX = 2000

/** Runs the context steps of a row. Returns its groups and the line after the error; undefined if it does not apply. */
function withContext(row: Row, lines: readonly string[], at: number, groups: Groups, isWrapper: boolean) {
  const { block, only = [], read = [], unless } = row
  const detailLines = isWrapper ? 0 : DETAIL_LINES_MAX
  const blockEnd = endOf(lines, at + 1, block ?? DETAIL, block ? BLOCK_LINES_MAX : detailLines)
  if (unless && find(unless, lines, at, blockEnd)) return undefined
  let messageAt = at
  for (const near of [...only, ...read]) {
    const found = find(near, lines, at, blockEnd)
    if (!found && only.includes(near)) return undefined
    if (!found) continue
    for (const [name, value] of Object.entries(found.groups)) groups[name] = value ?? groups[name]
    if (found.groups['message'] ?? found.groups['reason']) messageAt = Math.max(at, found.at)
  }
  const messageEnd = continueMessage(row, lines, messageAt + 1, groups)
  return { groups, end: Math.max(blockEnd, messageEnd) }
}

function find({ above, after, below, last, pattern }: Near, lines: readonly string[], at: number, end: number) {
  const isOwn = above === undefined && below === undefined
  const from = Math.max(0, at - (above ?? 0))
  const to = Math.min(lines.length, isOwn ? end : at + 1 + (below ?? 0))
  let found: { readonly at: number; readonly groups: Groups } | undefined
  let previous = ''
  for (let row = from; row < to; row++) {
    const line = (lines[row] ?? '').slice(0, NEAR_CHARS_MAX)
    const hit = (isOwn || row !== at) && (!after || after.test(previous)) && pattern.exec(line)
    if (hit) found = { at: row, groups: hit.groups ?? {} }
    if (hit && !last) break
    previous = line || previous
  }
  return found
}

/** Appends the lines that continue a message to its group, and returns the line after them. */
function continueMessage({ join, unfinished }: Row, lines: readonly string[], from: number, groups: Groups): number {
  const group = groups['reason'] === undefined ? 'message' : 'reason'
  let text = groups[group] ?? ''
  let end = from
  for (; end < Math.min(lines.length, from + JOINED_LINES_MAX); end++) {
    const hit = join?.exec(lines[end] ?? '')
    if (!hit) break
    text = `${text} ${(hit[1] ?? hit.input).trim()}`.trim()
  }
  const limit = unfinished ? Math.min(lines.length, end + UNFINISHED_LINES_MAX) : 0
  for (; end < limit && /(?:[:[]| imports)$/.test(text); end++) {
    const more = (lines[end] ?? '').trim().replace(/^- /, '')
    if (NO_MESSAGE.test(more)) break
    // A single word is a name.
    if (more !== '') text += /^\w\S*$/.test(more) ? ` '${more}'` : ` ${more}`
  }
  groups[group] = text
  return end
}

function fieldsOf(tool: ToolRules, row: Row, groups: Groups) {
  const [text = '', name, type, code, operation, language] = FIELDS.map(
    (field) => row[field]?.replaceAll(/\$<(\w+)>/g, (_, group: string) => groups[group] ?? '') ?? groups[field],
  )
  const { file, line, reason } = groups
  const own = row.escaped ? unescaped(text) : text
  const message = reason ? [own.replace(/:$/, ''), reason].filter(Boolean).join(': ') : own
  // Headers of C++ and gcc's `<command-line>` have no extension.
  const source = row.compilers && (/\.\w+$/.test(file ?? '') ? languageOf(file) : 'c')
  const compiler = row.compilers && (source === undefined ? '' : row.compilers[source])
  if (row.compilers && compiler === undefined) return undefined
  return {
    tool: compiler ?? name ?? nameOf(tool),
    language: source ?? language ?? tool.language,
    type: type ? shortType(type) : undefined,
    code: code || undefined,
    operation: operation || undefined,
    message: (tool.aside ? message.replaceAll(tool.aside, '') : message).trim(),
    file,
    line: line === undefined ? undefined : Number(line),
  }
}
