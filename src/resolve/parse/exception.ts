import { firstIssue } from '../clients.ts'
import { SPAN_LINES_MAX } from '../limits.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { frameOf, STACK } from './frames.ts'
import { BUN_PROPERTY, endOf, indent, shortType, typeAndCode } from './tool.ts'

const TYPE = String.raw`(?:[\w$]+\.)*[\w$]*(?:Error|Exception|Rejection|Warning)|(?:[a-z_]\w*\.)+[A-Z][\w$]*`
/** Prefixes before the type: `Uncaught `, `Exception in thread "main" `, `Caused by: `. */
const LEAD = String.raw`(?<lead>(?:\(node:\d+\) (?:UnhandledPromiseRejectionWarning: )?|Exception (?:during run: |in thread "[^"\n]{0,200}" )|Unhandled (?:[Ee]xception[.:]|Promise Rejection:) |error: (?=Uncaught )|Uncaught (?:\(in promise\) )?|\[!\] (?:\(\S{1,80} [\w-]{1,60}\) )?|\[[\w-]{1,30}\] |[⨯✖✘×] |<ref \*\d> |\[errors\]: \[ ?|\[cause\]:? |(?:cause|parent|driverError): |(?:Error|Failure|Cause|Suppressed|[Ss]tack|STACK)(?: [Tt]race| TRACE)?: (?=[\w.]{0,200}(?:Error|Exception)(?:: |$))|(?:(?:Error: )?\w{1,20}\.\${0,2}eval\w{0,10}|DOMException): (?=\w{0,60}Error: )|ERROR {2}(?=\[\w{0,60}Error: )|\[cause \d\]: |[Cc]aused by: |---> ){0,3})`
/** First line of an exception: `TypeError [ERR_INVALID_ARG_TYPE]: message`. */
const HEAD = new RegExp(
  String.raw`^\s*${LEAD}(?<bracket>\[)?(?!driver(?:Adapter)?Error: )(?<type>${TYPE})(?: \[(?<label>[A-Za-z][\w-]+)\]| \(\w{1,40}\))?(?::? ?$|(?::|;.{0,400}? columnNumber: \d{1,7};) (?<message>.*)|(?= \{$))`,
)
/**
 * Like `HEAD`, but with any capitalized type name. Accepted only when a stack frame follows. Vite and ESLint print
 * labels between a message and its stack.
 */
const LOOSE_HEAD = new RegExp(
  String.raw`^\s*${LEAD}(?<bracket>\[)?(?!(?:File|Plugin|Rule): )(?<type>[A-Z][\w$.]{1,80}|error)(?: \[(?<label>[A-Za-z][\w-]+)\])?: (?<message>.*)$`,
)
const CAUSE = /^\s*(?:\[cause\]|\[errors\]|[Cc]aused by:(?: |$)|---> )/
/** Gradle prints the cause on the next line, and Node.js the first error of an `AggregateError`. */
const CAUSE_ALONE = /^\s*(?:Caused by:|\[errors\]: \[)$/
/** Source lines that Vitest prints between an error and its cause. */
const SOURCE = /^\s{1,12}\d{0,7}\||^$/
const SOURCE_LINES_MAX = 10
/** Messages to skip, mostly from bundlers: the actual errors follow, or the tool has its own rule for them. */
const BUNDLER_MESSAGE =
  /^(?:Turbopack build|Build|Transform) failed with \d+ errors?:?$|Unable to compile TypeScript:$|plugin-typescript TS\d|^Module not found: |^Could not find or load main class/
/** Build tool messages that only say which step failed, or that the reason was printed above. */
export const STEP =
  /^(?:Execution failed for task|Could not (?:resolve all |determine the dependencies of )|A problem occurred (?:evaluating|configuring) |A failure occurred while executing|Process '.{0,600}' finished with non-zero|Compilation (?:failed|error)|There were failing tests|Failed to execute goal .{1,400}: Compilation failure|Internal compiler error|Manifest merger failed with multiple|Multiple build operations failed|A build operation failed|There was a failure while executing)/
/** Types that are more informative than their cause, which is therefore dropped. */
const SELF_EXPLANATORY = /^(?:NoClassDefFoundError|UnsupportedClassVersionError)$/
/** Labels of a warning that is printed with a stack, as those of React and Ember are. */
const WARNING_TYPE = /^(?:Warning|DEPRECATION)$/
/** A type of Java's own library. */
const JDK_TYPE = /^javax?\./
/** Maven's own lines, between those of a test. */
const MAVEN_LINE = /^\[(?:INFO|WARNING|ERROR)\]/
/** Maximum number of message lines before the stack. */
const MESSAGE_LINES_MAX = 40
const CAUSES_MAX = 8

/** Reads an error with a stack or a cause, as JavaScript, the JVM and .NET print it. */
export function exception(lines: readonly string[], at: number, depth = 0): Draft | undefined {
  const head = headAt(lines, at)
  if (!head) return undefined
  const inner = depth < CAUSES_MAX && innermostIn(lines, head)
  if (inner) return inner
  const message = commandOutput(lines, head) ?? restOfMessage(lines, head, depth)
  const frame = frameOf(lines[message.end])
  const hasStack = frame !== undefined || message.cause !== undefined
  if (depth === 0 && !hasStack && !head.needsNoStack) return undefined
  const stackEnd = hasStack ? endOf(lines, message.end, STACK, at + SPAN_LINES_MAX - message.end) : at + 1
  const properties = propertiesFrom(lines, stackEnd, indent(head.line), depth)
  const cause =
    message.cause ?? properties.cause ?? causeAt(lines, endOf(lines, properties.end, SOURCE, SOURCE_LINES_MAX), depth)
  const [tool, language] = frame ?? runtimeOf(head.type, cause)
  const { code, type } = typeAndCode(head.type, head.label)
  const isStep = STEP.test(head.firstRow) || repeatsOutput(lines, head, stackEnd)
  const weight = frame || cause || head.isCause ? WEIGHT.stack : WEIGHT.typed + 1
  return {
    by: 'tool',
    tool,
    language,
    wrapper: isStep,
    type,
    code: properties.code ?? code,
    message: joinedMessage(head.firstRow, message.rows, frame?.[1]),
    weight: isStep ? WEIGHT.wrapper : WARNING_TYPE.test(head.type) ? WEIGHT.minor : weight,
    start: at,
    end: Math.max(properties.end, cause?.end ?? 0),
    output: message.output,
    cause: SELF_EXPLANATORY.test(shortType(head.type)) ? undefined : cause,
  }
}

/** Returns whether an error of zx adds nothing to the output of its failed command, which it has as its message. */
const repeatsOutput = (lines: readonly string[], { at, firstRow }: Head, stackEnd: number): boolean =>
  /^ {4}exit code: \d+$/.test(lines[stackEnd] ?? '') &&
  (firstRow === '' || lines.slice(Math.max(0, at - MESSAGE_LINES_MAX), at).includes(firstRow))

/** Reads the first line of an exception. */
function headAt(lines: readonly string[], at: number) {
  const line = lines[at] ?? ''
  const groups = (HEAD.exec(line) ?? (frameOf(lines[at + 1]) && LOOSE_HEAD.exec(line)))?.groups
  // Bun prints the constants of a DOMException below its message.
  if (!groups || line === 'DOMException {') return undefined
  const { bracket, label, lead = '', message = '', type = '' } = groups
  // A bare type above carets is a line of source.
  if (BUNDLER_MESSAGE.test(message) || (message === '' && CARETS.test(lines[at + 1]?.trim() ?? ''))) return undefined
  const firstRow = message.replace(bracket ? /\]? ?\{$|\]$/ : / ?\{$/, '')
  // A warning of Node.js has one line. The stack further down is that of another error.
  const isWarning = type.endsWith('Warning') && (lead.startsWith('(node:') || lines[at + 1] === '')
  // Node.js prints an error without a stack in brackets, followed by its properties.
  const isStackless = lead.includes('[cause]') && message.endsWith('] {')
  const isCause = isStackless || /[Cc]aused by|--->/.test(lead) || CAUSE_ALONE.test(lines[at - 1] ?? '')
  const needsNoStack = bracket !== undefined || line.endsWith('{') || lead.includes('thread') || JDK_TYPE.test(type)
  return { at, line, type, label, message, firstRow, isWarning, isCause, needsNoStack }
}
type Head = NonNullable<ReturnType<typeof headAt>>

/** Reads the last of the exceptions that .NET prints on one line: `A: x ---> B: y`. */
function innermostIn(lines: readonly string[], { at, message }: Head): Draft | undefined {
  const arrow = message.lastIndexOf(' ---> ')
  if (arrow < 0) return undefined
  const inner = exception([message.slice(arrow + 1), ...lines.slice(at + 1, at + MESSAGE_LINES_MAX)], 0, CAUSES_MAX)
  return inner && { ...inner, start: at, end: at + inner.end }
}

function causeAt(lines: readonly string[], at: number, depth: number): Draft | undefined {
  const line = lines[at] ?? ''
  if (depth >= CAUSES_MAX || !CAUSE.test(line)) return undefined
  return exception(lines, CAUSE_ALONE.test(line) ? at + 1 : at, depth + 1)
}

/** The part between an exception's first line and its stack: more rows of the message, and perhaps a cause. */
type Message = Pick<Draft, 'cause' | 'end' | 'output'> & { readonly rows: readonly string[] }

/** Reads a message up to its stack, its cause, or the next exception. */
function restOfMessage(lines: readonly string[], { at, isWarning, line, type }: Head, depth: number): Message {
  const rows: string[] = []
  let end = at + 1
  // The JVM prints a colon before every message.
  if (isWarning || line.endsWith('{') || (JDK_TYPE.test(type) && line.endsWith(type))) return { rows, end }
  for (; end < Math.min(lines.length, at + MESSAGE_LINES_MAX) && !frameOf(lines[end]); end++) {
    const cause = causeAt(lines, end, depth)
    if (cause) return { rows, end: cause.end, cause }
    const row = lines[end] ?? ''
    // Rolldown indents the exception of a plugin below its own.
    if (row !== line && (/^\w/.test(row) || type === 'RolldownError') && HEAD.test(row)) break
    if (row !== line && !STACK.test(row) && !MAVEN_LINE.test(row)) rows.push(row.trim())
  }
  return { rows, end }
}

/** Returns the text of a message. Outside JavaScript, further rows count only if the first is unfinished. */
function joinedMessage(first: string, rows: readonly string[], language: string | undefined): string {
  if (language === 'javascript') return firstParagraph([first, ...rows])
  // Logback prints a missing message as "null".
  if (first === 'null') return ''
  return /^$|:$/.test(first) ? [first, ...rows].filter(Boolean).join(' ') : first
}

/** Guesses the runtime of an exception without a stack. */
function runtimeOf(type: string, cause: Draft | undefined): readonly [tool: string, language: string] {
  if (/^(?:java|jakarta|org\.|com\.|io\.)/.test(type)) return ['java', 'java']
  if (/^(?:System|Microsoft)\./.test(type)) return ['dotnet', 'csharp']
  return [cause?.tool ?? 'node', cause?.language ?? 'javascript']
}

/** The first frame of the error that Node.js throws for a failed command. */
const EXEC_FRAME = /^\s+at (?:genericNodeError|checkExecSyncError|ChildProcess\.exithandler) /
const OUTPUT = new RegExp(`^(?!.*Command failed|${EXEC_FRAME.source})`)

/** Reads the output of a failed command, which Node.js puts between its message and its stack. */
function commandOutput(lines: readonly string[], { at, message }: Head): Message | undefined {
  if (!message.startsWith('Command failed')) return undefined
  const end = endOf(lines, at + 1, OUTPUT, SPAN_LINES_MAX)
  if (!EXEC_FRAME.test(lines[end] ?? '')) return undefined
  return { rows: lines.slice(at + 1, end).map((row) => row.trim()), end, output: { from: at + 1, to: end } }
}

type Properties = Pick<Draft, 'cause' | 'code' | 'end'>

/** A property that holds another error. Vite's `runnerError` has only a stack. */
const INNER_PROPERTY = /^\s*(?!runnerError)(?:\w*Error|cause|parent): /

/** Reads the properties that V8 prints after an error, up to the closing brace. */
function propertiesFrom(lines: readonly string[], from: number, errorIndent: number, depth: number): Properties {
  if (!lines[from - 1]?.endsWith('{')) return { end: from }
  let code: string | undefined
  let cause: Draft | undefined
  for (let at = from; at < Math.min(lines.length, from + 400); at++) {
    const line = lines[at] ?? ''
    // A line indented no further than the error ends the block. Unless it is `}`, the block was truncated.
    if (line !== '' && indent(line) <= errorIndent) return { code, cause, end: line.trim() === '}' ? at + 1 : from }
    const inner: Draft | undefined = cause
      ? undefined
      : (causeAt(lines, at, depth) ?? (INNER_PROPERTY.test(line) ? exception(lines, at, CAUSES_MAX) : undefined))
    if (inner) at = (cause = inner).end - 1
    code ??= /^\s*'?code'?: '([^']{1,120})'/.exec(line)?.[1]
  }
  return { code, cause, end: from }
}

/** A sentence, an error in the schema, or the error of the database below Prisma's heading for it. */
export const PRISMA_REASON =
  /^(?!Error occurred during query execution:$|.*:\d+:\d+$)(?:[A-Za-z][a-z']+ |error: [A-Z])|^ConnectorError\(/

/** Lines that end the message: "Require stack:", diffs, source excerpts, links. */
const MESSAGE_END =
  /^$|^\[\d{4}-\d\d-\d\d|^[✖✘✗×❌⨯] |^Require stack:|^Warning Couldn't format source|^This file is being treated as |^[+-] |^(?:> ?)?\d{1,7} ?[|:] |^[\^╭╷]|^,-\[|^https?:|^\S{1,300} \(\d{1,7}:\d{1,7}\)$|^(?:At file|File|Plugin): |^This is most likely unintended|^Call log:$|^\(Session info: |^pptr:|^\S{1,100} \(<anonymous>\)$|^[\w./@-]{1,300}\.[a-z]{2,6}$/
/** Carets that underline a line of source. */
const CARETS = /^\^+$/
/** Returns the informative part of a multi-line JavaScript message, at most four lines. */
function firstParagraph(messageLines: readonly string[]): string {
  const issue = firstIssue(messageLines.join('\n'))
  if (issue !== undefined) return issue
  // Prisma names the call, shows the source, and then says why.
  const call = messageLines.findIndex((line) => /^Invalid `\S{1,200}` invocation/.test(line))
  const reason = call < 0 ? undefined : messageLines.slice(call + 1).find((line) => PRISMA_REASON.test(line))
  if (reason !== undefined) return reason.replace(/^error: /, '')
  // "Failed to launch the browser process!": the reason is the next paragraph.
  const lines =
    /^Failed to .*[!:]$/.test(messageLines[0] ?? '') && messageLines[1] === ''
      ? messageLines.toSpliced(1, 1)
      : messageLines
  const stop = lines.findIndex(
    (line, at) => at > 0 && (MESSAGE_END.test(line) || BUN_PROPERTY.test(line) || CARETS.test(lines[at + 1] ?? '')),
  )
  return lines
    .slice(0, stop === -1 ? 4 : Math.min(stop, 4))
    .join('\n')
    .replace(/^This error originated either by throwing inside.{0,200}(?=The promise rejected)/s, '')
    .replace(/^[^\s:]{1,300} \(\d{1,7}:\d{1,7}\): | \/\/ [\w. ]{1,60}$/g, '')
    .trim()
}
