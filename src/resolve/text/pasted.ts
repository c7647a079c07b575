import { TAIL_LINES } from '../limits.ts'
import { withoutScreen, withoutStreamTags } from './agent-screen.ts'
import { withDiagnosticsPrinted } from './diagnostics.ts'
import { failuresOfReport, LINE_SEPARATOR, withoutEntities } from './escaped.ts'
import type { NumberedLines } from './log-level.ts'
import { INTRODUCTION, POST } from './personal.ts'

/* Undoes what happens to output on its way through a chat, an issue, a web page, `grep -n` or an editor. */

/** Splits a text into the lines that the program printed. */
export function printedLines(text: string): NumberedLines {
  const decoded = withoutLinks(withDiagnosticsPrinted(withoutStreamTags(failuresOfReport(text))))
  const rows = withoutMarkdown(withPlainQuotes(withoutHtml(withoutCell(decoded))))
    .replaceAll(STREAM, '')
    .split('\n')
  const lines: string[] = []
  const origins: number[] = []
  for (const [at, row] of withoutNumbers(withoutScreen(singleSpaced(uncommented(rows)))).entries())
    for (const line of row?.split(LINE_SEPARATOR, Math.max(1, TAIL_LINES - lines.length)) ?? []) {
      lines.push(line)
      origins.push(at)
    }
  return { lines, origins }
}

/** The name of a stream before its first line, as agents and wrappers print it. */
const STREAM = /^(?:[Ss]td(?:out|err)|STD(?:OUT|ERR)): (?= *\S)/gm

/** A link of Markdown or Slack, with its label and its target. */
const LINK = /\[([^[\]\n]{1,300})\]\(([a-z-]{3,24}:[^\s()]{1,800})\)|<(https?:[^\s<>|]{1,800})\|([^<>\n]{1,300})>/g
/** Targets of the links that VS Code, Windsurf and Colab put on a file or a line number. */
const EDITOR_TARGET = /^(?:https?:\/\/(?:_vscodecontentref_\/|localhost:8080\/#$)|vscode[a-z-]{0,16}:|cci:|file:)/
const bareAddress = (text: string): string => text.replace(/^https?:\/\//, '').replace(/\/$/, '')

/** Replaces the links that a chat or an editor has made of an address or a file by their labels. */
const withoutLinks = (text: string): string =>
  text.includes('](') || text.includes('<http')
    ? text.replaceAll(LINK, (link, inBrackets?: string, inParentheses?: string, first?: string, second?: string) => {
        const [label = '', target = ''] = [inBrackets ?? second, inParentheses ?? first]
        return bareAddress(label) === bareAddress(target) || EDITOR_TARGET.test(target) ? label : link
      })
    : text

/** Tags around lines, unlike those in "<p> cannot contain <div>". */
const TAGS = /^(?:<(?:pre|code|p|div)(?: [^<>\n]{1,100})?>){1,4}(?! [a-z])|(?:<\/(?:pre|code|p|div)>){1,4}(?=$|<)/gm
const LINE_BREAK = /<br ?\/?>(\n?)/g
/** Signs of HTML, unless a message speaks of them: "can be escaped with `&apos;`". */
const HTML =
  /^\s*<(?:pre|code|p)>|(?<![`'])&(?:quot|apos|lt|gt|#0?3[49]|#x27);|^.*[^\s`'"](?<! ['"`][^'"`]{1,80})<br ?\/?>/
/** The start of an entity that was escaped more than once: `&amp;quot;`. */
const ESCAPED_AGAIN = /&(?:amp;){1,3}(?=(?:quot|apos|lt|gt|#0?3[49]|#x27);)/g
/** A page or a response body, which has a reader of its own, and source code that a message quotes. */
const STRUCTURED = /<\/\w|<(?:html|div|p)\b| < |": ?"/i

/** Decodes a text that was escaped for HTML, and has no tags but those around its lines. */
function withoutHtml(text: string): string {
  const once = text.replaceAll(ESCAPED_AGAIN, '&')
  if (!HTML.test(once)) return text
  const bare = once.replaceAll(TAGS, '').replaceAll(LINE_BREAK, (_, end: string) => end || LINE_SEPARATOR)
  return STRUCTURED.test(bare) ? text : withoutEntities(bare)
}

/** Decodes a cell of a spreadsheet or a CSV file: it stands in quotes, and each of its own quotes is doubled. */
function withoutCell(text: string): string {
  const inner = text.startsWith('"') && text.includes('""') ? /^"([^]+)"\s{0,4}$/.exec(text)?.[1] : undefined
  return inner === undefined || inner.replaceAll('""', '').includes('"') ? text : inner.replaceAll('""', '"')
}

/** Typographic quotes where programs print plain ones: in "can’t", in JSON, in a traceback, and in a panic. */
const SMART_QUOTE = /[a-z]’(?:t|s|re)\b|”: ?[“”]|File “|thread [‘“]|`[^\s`]{1,80}’/

const withPlainQuotes = (text: string): string =>
  /[‘“`]/.test(text) && SMART_QUOTE.test(text) && !/['"]/.test(text)
    ? text.replaceAll(/[‘’]/g, "'").replaceAll(/[“”]/g, '"')
    : text

/** An introduction with the error in the same line. */
const INTRODUCED = new RegExp(String.raw`(${INTRODUCTION.source}) *(?=\S)`)
/** A quotation or an indented block below a sentence. */
const BLOCK = /(?<=[a-z][:.] ?\n\n)(?:(?:>.*(?:\n|$)){1,400}|(?:(?: {4}.*)?(?:\n|$)){1,400})/g
const JIRA_BLOCK = /\{(?:code(?::\w{1,20})?|noformat)\}(?=\n|$)/g
/** The mark before the title of an issue that was copied from Sentry, which is its error. */
const SENTRY_HEADING = /^# (?=.+\n{1,2}\*\*Issue ID:)/m
const MARKDOWN_ESCAPE = /\\([!-/:-@[\]^_`{-~])/g
/** Longest text that is taken for a post. UTF-16 units. */
const POST_CHARS_MAX = 32_000

function withoutMarkdown(text: string): string {
  if (text.length > POST_CHARS_MAX) return text
  const isEscaped = /\w\\_|\\\[[^\]\n]{0,200}\]/.test(text) && !/[_[\\]/.test(text.replaceAll(MARKDOWN_ESCAPE, ''))
  let bare = isEscaped ? text.replaceAll(MARKDOWN_ESCAPE, '$1') : text
  if (bare.includes('**Issue ID:**')) bare = bare.replace(SENTRY_HEADING, 'ERROR ')
  if (/^\{(?:code|noformat)\b/m.test(bare)) bare = bare.replaceAll(JIRA_BLOCK, '')
  const lines = bare.split('\n')
  if (lines.every((line) => line === '' || unmarked(line) !== line)) return lines.map(unmarked).join('\n')
  if (!POST.test(bare) || bare.includes('```\n')) return unmarked(bare)
  return bare
    .replace(INTRODUCED, `$1${LINE_SEPARATOR}`)
    .replaceAll(BLOCK, (block) => block.replaceAll(/^(?:> ?| {4})/gm, ''))
    .replace(CODE_SPAN, '$1')
}

export const FENCE = /^\s*(?:```|~~~)[\w+.-]*\s*$/

/** Returns the numbers of the lines between the fences of a post, counted from 0. */
export function fencedLines(text: string): ReadonlySet<number> {
  const fenced = new Set<number>()
  if (text.length > POST_CHARS_MAX || !/```|~~~/.test(text)) return fenced
  let isInside = false
  for (const [at, line] of text.split('\n').entries())
    if (FENCE.test(line)) isInside = !isInside
    else if (isInside) fenced.add(at)
  return fenced
}

/** Lines in single backticks, which people often use in place of a fence. */
const CODE_SPAN = /^`([^`]{20,})`$/m

/** Removes the marks around a text. A mark within it must open a quotation, unlike that in "`a` is not `b`". */
function unmarked(text: string): string {
  const [, mark, inner = ''] = /^(```(?![\w+.-]*\s*\n)|`(?!`)|\*\*(?![* ])|")([^]+)\1$/.exec(text.trimEnd()) ?? []
  if (mark === undefined) return text
  const at = inner.indexOf(mark)
  return at < 0 || /[\s([{=]/.test(inner.charAt(at - 1)) ? inner : text
}

const COMMENT_MARK = /^(?:#|\/\/)(?: |$)/
/** A word for an error after the mark. The prompt of root, Go's headings and TAP begin with `#` too, but have none. */
const COMMENTED_ERROR = /^\S{1,2} (?! |Fatal error in ).{0,200}?(?:error|err!|exception|fatal|panic)[:[ ]/i

/** Removes `# ` or `// ` from the start of all lines. A single line may be a heading or the prompt of root. */
function uncommented(rows: readonly string[]): readonly string[] {
  const filled = rows.filter(Boolean)
  // The JVM and V8 print their crashes as comments, below a bare mark.
  const isComment = filled.length > 1 && filled[0] !== '#' && filled.every((row) => COMMENT_MARK.test(row))
  return isComment && filled.some((row) => COMMENTED_ERROR.test(row))
    ? rows.map((row) => row.replace(COMMENT_MARK, ''))
    : rows
}

/** Lines by their position in the input; a line that is left out is undefined. */
type Rows = readonly (string | undefined)[]

/** Least number of lines from which empty ones between all of them are no paragraphs. */
const SPACED_LINES_MIN = 5

/** Leaves out the empty line that an editor has put after each line. */
function singleSpaced(rows: readonly string[]): Rows {
  const isSpaced =
    rows.every((row, at) => at % 2 === 0 || row === '') && rows.filter(Boolean).length >= SPACED_LINES_MIN
  return isSpaced ? rows.map((row, at) => (at % 2 === 0 ? row : undefined)) : rows
}

/** A line number as a link, which the pages of GitHub Actions and GitLab put before a line or above it. */
const NUMBER_LINK = /^\[\d{0,7}\]\(https?:[^\s)]{1,300}#(?:step:|L)[\d:]{1,20}\)/
/** Other forms of a line number, which is the first group. */
const NUMBERS = [
  // `cat -n`, the file tools of coding agents, and a web page, which has it above the line
  /^ {0,8}(\d{1,7})(?:[\t→]|$)/,
  // Cursor, bat, and the excerpts of Codex
  /^(?=[ \d]{6}\||[ \d]{6,8} │|L\d) *L?(\d{1,7})(?:\|| {1,4}│ ?|: )/,
  // `grep -n`, also with the name of a log; not a position, a time, a message of OpenSSL or Redis, an IPv6
  // address, or a date
  /^(?:\S{1,200}?\.(?:log|out|err)[:-]|(?!\d+:(?:\d+(?::?\s|[AP]M)|\d\d:\d\d(?!:\d\d\b)|error:\w{8}:|[CMSX] |(?:[\da-f]{1,4}:){0,6}:[\da-f]|(?:[\da-f]{1,4}:){6})|\d+-\d\d-))(\d{1,7})[:-]/,
]
const NUMBER_ALONE = /^\d{1,7}$/
/** Share of the lines that must have a number. */
const NUMBERED_SHARE_MIN = 0.8

/** Returns whether nearly all lines have a number of this form, in rising order. */
function isNumbered(lines: readonly string[], form: RegExp): boolean {
  // A number may be a code or part of a word: "429: Too Many Requests", "32-bit".
  if (lines.every((line) => /^\d+(?:: |-)\w/.test(line))) return false
  if (lines.length <= 2 && /^[45]\d\d$/.test(lines[0] ?? '')) return false
  if (lines.every((line) => NUMBER_ALONE.test(line))) return false
  let [count, last] = [0, 0]
  for (const line of lines) {
    const number = Number(form.exec(line)?.[1] ?? last)
    // A number alone stands for the line below it too.
    if (number > last) count += NUMBER_ALONE.test(line) ? 2 : 1
    last = number
  }
  return count > 0 && count >= NUMBERED_SHARE_MIN * lines.length
}

function withoutNumbers(rows: Rows): Rows {
  // `grep` prints two dashes between its excerpts.
  const filled = rows.flatMap((row) => (row && row !== '--' ? [row] : []))
  const form = filled.some((row) => NUMBER_LINK.test(row))
    ? NUMBER_LINK
    : NUMBERS.find((one) => isNumbered(filled, one))
  if (!form) return rows
  return rows.map((row) => {
    const rest = row === '--' ? '' : row?.replace(form, '')
    const wasAbove = row && rest === '' && (form === NUMBER_LINK || NUMBER_ALONE.test(row))
    return wasAbove ? undefined : rest
  })
}
