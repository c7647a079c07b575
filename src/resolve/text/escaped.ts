import { matchesIn, plain, readJson } from '../../common/index.ts'
import { withoutKeys } from '../../privacy/safety/index.ts'

/* Decodes output that a program has put into a string, into the result of a tool, or into HTML or XML. */

const ESCAPE = /\\(?:u([\da-fA-F]{4})|x([\da-fA-F]{2})|([nrt"'/\\]))/g
const CONTROLS: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }

/** Decodes the escapes in a string of JSON, JavaScript or Python. */
export const unescaped = (text: string): string =>
  text.replaceAll(ESCAPE, (_, unit: string | undefined, byte: string | undefined, char: string | undefined) =>
    char ? (CONTROLS[char] ?? char) : String.fromCharCode(Number.parseInt(unit ?? byte ?? '', 16)),
  )

/** Returns the index of the quote that closes the one at `start`; the length of the text if it is cut off. */
export function closingQuote(text: string, start: number): number {
  let at = start + 1
  while (at < text.length && text[at] !== text[start]) at += text[at] === '\\' ? 2 : 1
  return Math.min(at, text.length)
}

/** Decodes the string whose quote is at `start`. Python prints the bytes of UTF-8 one by one. */
function stringAt(text: string, start: number): string {
  const value = unescaped(text.slice(start + 1, closingQuote(text, start)))
  return text[start - 1] === 'b' && !/\P{ASCII}/u.test(text) ? Buffer.from(value, 'latin1').toString() : value
}

/** Returns the decoded string after the first match of `key`, which must end with the opening quote. */
export function stringAfter(text: string, key: RegExp): string | undefined {
  const hit = key.exec(text)
  if (!hit) return undefined
  const start = hit.index + hit[0].length - 1
  const raw = text.slice(start + 1, closingQuote(text, start))
  // A single backslash after a drive letter shows that the program did not escape the value.
  return /\b[A-Z]:\\\w+\\\w/.test(raw) ? raw : unescaped(raw)
}

const FENCED = /^```\w*\r?\n([^]*\S)\r?\n```$/
/** One object that describes a finished process, with no other output below it. */
const RESULT = /^(?:\{|CompletedProcess\()(?![^]*\n(?![})]$)\S)/
const OF_PROCESS = /["' ](?:stderr|logs_content|exit(?:_?[Cc]ode)?|returncode)["']?[:=]/
const OUTPUT_FIELD = /[{,]\s{0,40}["']?(?:stdout|stderr|output|logs_content)["']?[:=] ?b?(?=["'])/g
/** The result of an MCP tool, and each text in it. */
const MCP_RESULT = /^\{[^[]{0,200}"content": ?\[\s{0,40}\{\s{0,40}"type": ?"text"/
const MCP_TEXT = /,\s{0,40}"text": ?(?=")/g
const ERROR_FIELD = /"error": ?["{]/
const FIELDS_MAX = 4
/** A reason beside the output, as a log record or a response body has it. GitHub's tool reports its own success there. */
const REASON_FIELD = /[{,]\s{0,40}["'](?:err|error|msg|message)["']: ?["'](?!["']|Job logs)/
/** A field with a text other than the command. Without output, it may give the reason. */
const TEXT_FIELD = /[:=](?<!(?:args|cmd|command|cwd)["']?.) ?(?:\[\s{0,40})?["'][^"']/
const FAILURE = /(?:error|exception|fatal|panic|failed|denied|cannot|not found|no such)\b/i

/** Returns the output in the result of a tool: `{"exit_code": 1, "stderr": "…"}`. */
export function outputOfResult(result: string): string | undefined {
  const text = result.trim().replace(FENCED, '$1')
  const isOfMcp = MCP_RESULT.test(text) && text.search(OUTPUT_FIELD) < 0 && !ERROR_FIELD.test(text)
  if (!RESULT.test(text) || !(isOfMcp || OF_PROCESS.test(text))) return undefined
  const fields = isOfMcp ? matchesIn(text, MCP_TEXT) : matchesIn(text, OUTPUT_FIELD).slice(0, FIELDS_MAX)
  const outputs = fields.map(({ 0: key, index }) => stringAt(text, index + key.length).trimEnd())
  const output = outputs.filter(Boolean).join('\n')
  if (output === '') return fields.length === 0 || TEXT_FIELD.test(text) ? undefined : ''
  return REASON_FIELD.test(text) && !FAILURE.test(output) ? undefined : output
}

/** A path of Windows, whose backslashes are no escapes: `C:\new`, `.\node_modules`. */
const WINDOWS_PATH = /(?:^|[\s'"(])(?:[A-Za-z]:|\.{1,2})\\\w\w|\\node_modules/
/** Length of the start in which a line break is looked for. */
const PROBE_CHARS = 2000
/** A value that a message quotes, which may have `\n` in it, or a `\n` that it speaks of. */
const QUOTED = /(?<!\w)b?'[^']*'|`[^`]*`|(?<=[ (])(?:\\r)?\\n(?=[ ),])/g
/** A `\n` at the end or the start of a line, unlike that in `CORP\nancy` or in a pattern. */
const LINE_BREAK = /(?:[\d.:;!)"\]]\\n|\\r\\n|[^\s(]\\n(?=[A-Z[]| {2}|\\t|npm |[\w./]\S{0,200}: |.*\\n)).*\w \w/

/** Returns the lines of a text that is one escaped string, with or without its quotes. */
function contentOf(text: string): string | undefined {
  if (text.includes('\n')) return undefined
  const start = /^b?(?=["'])/.exec(text)?.[0].length
  const bare = text.slice(0, PROBE_CHARS).replaceAll('\\\\', '/')
  if (WINDOWS_PATH.test(bare)) return undefined
  if (start !== undefined && closingQuote(text, start) >= text.length - 1)
    return start > 0 || /\\[n"]/.test(bare) ? stringAt(text, start) : undefined
  const hasLines = LINE_BREAK.test(bare.replaceAll(QUOTED, 'q'))
  if (!hasLines || /["\\]/.test(text.replaceAll(ESCAPE, ''))) return undefined
  // A password may have `\n` in it, and must stay whole until it is redacted.
  return withoutKeys(text).split('\\n').length < text.split('\\n').length ? undefined : unescaped(text)
}

/** The start of a Jupyter notebook, or of one of its errors. */
const NOTEBOOK = /^\s*\{\s*"(?:cells|ename|output_type)":/
const TRACEBACK = /^ ?\[(?:\s*"[^"\\]*(?:\\.[^"\\]*)*",?){1,1000}\s*\]/
/** Limits for the time of parsing, and for the stack that the pattern needs. */
const TRACEBACKS = { countMax: 100, charsMax: 1_000_000 }

/** Returns the tracebacks that a notebook has saved. Only they are parsed, because a long text arrives without its middle. */
function errorsOfNotebook(text: string): string | undefined {
  const parts = NOTEBOOK.test(text) ? text.split('"traceback":').slice(1).slice(-TRACEBACKS.countMax) : []
  const lists = parts.map((part) => TRACEBACK.exec(part.slice(0, TRACEBACKS.charsMax))?.[0] ?? '[]')
  return lists.flatMap((list) => (readJson(list) ?? []) as readonly string[]).join('\n') || undefined
}

/** The text of an entry that was copied from Google's Logs Explorer, which indents it. */
const PAYLOAD = /^ {2}"textPayload": "/m
const payloadOf = (text: string): string | undefined =>
  text.startsWith('{\n') && text.indexOf('\n}') === text.length - 2 ? stringAfter(text, PAYLOAD) : undefined

/** Longest list or line that is decoded. UTF-16 units. */
const ENCODED_CHARS_MAX = 200_000
/** The start of a list of strings, and the signs between its strings. */
const LIST_START = /^(?:\[\s*["']|["'].*\\n["'] \+\n)/
const BETWEEN = /[\s,+[\]]*/y

/** Returns the lines in a list of strings, as Ansible and Python print them, or in the sum that Node.js prints. */
function linesOfList(text: string): string | undefined {
  if (text.length > ENCODED_CHARS_MAX || !LIST_START.test(text)) return undefined
  const nextAfter = (at: number): number => {
    BETWEEN.lastIndex = at
    return at + (BETWEEN.exec(text)?.[0].length ?? 0)
  }
  const lines: string[] = []
  for (let at = nextAfter(0); at < text.length; at = nextAfter(closingQuote(text, at) + 1)) {
    if (!/["']/.test(text.charAt(at))) return undefined
    lines.push(stringAt(text, at).replace(/\n$/, ''))
  }
  // A list of names is data.
  return lines.length > 1 && lines.some((line) => /\S \S{1,80} \S/.test(line)) ? lines.join('\n') : undefined
}

/** A line break as rsyslog, GitHub Actions, XML and Chrome write it. */
const ENCODED_BREAK = /#012|%0A|&#(?:10|xA);|↵/g

/** Returns the lines of a text that is one line with several such breaks. In the query of an address, they are data. */
function withEncodedBreaks(text: string): string | undefined {
  if (text.length > ENCODED_CHARS_MAX || text.includes('\n')) return undefined
  const hasLines = (part: string): boolean =>
    matchesIn(part.replaceAll(/\?\w{1,40}=\S*/g, ''), ENCODED_BREAK).length > 1
  // A password must stay whole until it is redacted.
  if (!hasLines(text) || !hasLines(withoutKeys(text))) return undefined
  return text
    .split(LOGIN)
    .map((part, at) => (at % 2 === 0 ? part.replaceAll(ENCODED_BREAK, '\n').replaceAll('#011', '\t') : part))
    .join('')
}
const LOGIN = /(:\/\/[^\s/@]{1,400}@)/

/** Decodes a text that is encoded like the query of an address. */
function withoutPercents(text: string): string | undefined {
  if (text.length > ENCODED_CHARS_MAX || /\s|:\/\//.test(text) || text.split('%20').length < 3) return undefined
  return text.replaceAll(/(?:%[\dA-F]{2}){1,1000}/gi, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString())
}

/** Returns the output in a text that is a string or a list of them, a notebook or the result of a tool; undefined for any other text. */
export const embeddedOutput = (text: string): string | undefined =>
  errorsOfNotebook(text) ??
  outputOfResult(text) ??
  payloadOf(text.trim()) ??
  linesOfList(text.trim()) ??
  withoutPercents(text.trim()) ??
  withEncodedBreaks(text.trim()) ??
  contentOf(text.trim())

const ENTITY = /&(?:#(x[\da-f]{1,4}|\d{1,5})|(amp|apos|gt|lt|nbsp|quot));/gi
const NAMED: Readonly<Record<string, string>> = { amp: '&', apos: "'", gt: '>', lt: '<', nbsp: ' ', quot: '"' }

/** Decodes the entities of HTML and XML. Those for line breaks and other control characters become spaces. */
export const withoutEntities = (text: string): string =>
  text.replaceAll(ENTITY, (entity, code?: string, name = '') =>
    code === undefined ? (NAMED[name] ?? entity) : plain(String.fromCharCode(Number(`0${code}`))).trim() || ' ',
  )

/** Separates lines that were one line of the input. */
export const LINE_SEPARATOR = '\u2028'

/** The start of a page or a block, unlike "<p> cannot contain <div>". */
const PAGE = /^\s*<(?:!doctype html|html|pre|code|p)\b[^<>]{0,200}>(?! [a-z])/i
const BREAK = /<br ?\/?>|<\/(?:title|h\d|p|pre|div)>/gi
const TAG = /<[!/]?[a-z][^<>\n]{0,400}>/gi
/** An escaped quote, unless a message speaks of it: "can be escaped with `&apos;`". It may be escaped again. */
const ESCAPED_QUOTE = /(?<![`'])&(?:amp;){0,3}(?:quot|apos|#0?3[49]|#x27);/

/** Returns the text that a browser shows for a page, or for output that was escaped for one. */
export function withoutHtml(text: string): string {
  const isPage = PAGE.test(text) || text.trimEnd().endsWith('</html>')
  // Decoded quotes would end the strings of JSON.
  if (!isPage && (!ESCAPED_QUOTE.test(text) || /": ?"/.test(text))) return text
  const bare = isPage ? text.replaceAll(BREAK, LINE_SEPARATOR).replaceAll(TAG, '') : text
  return withoutEntities(bare.replaceAll(/&(?:amp;){1,3}(?=#?\w{2,5};)/g, '&'))
}

export const REPORT = /^\s*(?:<\?xml[^>]*>\s*)?<(?:testsuites?|testcase|failure)\b/
/** A failure or the standard error of a test, with its attributes and its text; or anything else up to the next one. */
const REPORT_PART =
  /<(?:failure|error|system-err)((?:\s+[\w:]+="[^"<]*"){0,20})\s*\/?>(?:\s*<!\[CDATA\[([^]*?)(?:\]\]>|$)|([^<]*))|[^]+?(?=<failure|<error|<system-err|$)/g
const OUTPUT_BELOW = /<\/testsuites?>\s*[^\s<]/

/** Returns the failures in a JUnit report and their standard error, each in its line; any other text as it is. */
export function failuresOfReport(text: string): string {
  if (!REPORT.test(text) || OUTPUT_BELOW.test(text)) return text
  let isInFailedTest = false
  const failures = text.replaceAll(REPORT_PART, (part, attributes?: string, data?: string, body = '') => {
    if (attributes === undefined) isInFailedTest &&= !part.includes('</testcase>')
    else isInFailedTest ||= !part.startsWith('<system-err')
    const message = / message="([^"]*)/.exec(attributes ?? '')?.[1]
    const content = data ?? withoutEntities(body.trim() === '' && message ? `Error: ${message}` : body)
    const shown = isInFailedTest ? content : ''
    const breaks = part.split('\n').length - shown.split('\n').length
    // The next failure may follow in the same line.
    return `${'\n'.repeat(breaks)}${shown}${shown && LINE_SEPARATOR}`
  })
  // The names of passing tests would be read as errors.
  return failures.trim() !== '' || (text.includes('<testcase') && !/<(?:failure|error)/.test(text)) ? failures : text
}
