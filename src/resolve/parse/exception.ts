import { firstIssue } from '../clients.ts'
import { SPAN_LINES_MAX } from '../limits.ts'
import { type DraftOccurrence, WEIGHT } from '../occurrence.ts'
import { BUNDLER_MESSAGE, CAUSE, HEAD, LOOSE_HEAD, MESSAGE_END, SELF_EXPLANATORY } from '../tools/exceptions.ts'
import { PRISMA_REASON, STEP } from '../tools/shared.ts'
import { frameOf, STACK } from './frames.ts'
import { endOf, indent, shortType } from './span.ts'

/** Gradle prints the cause on the next line, and Node.js the first error of an `AggregateError`. */
const CAUSE_ALONE = /^\s*(?:Caused by:|\[errors\]: \[)$/
/** Source lines that Vitest prints between an error and its cause. */
const SOURCE = /^\s{1,12}\d{0,7}\||^$/
const SOURCE_LINES_MAX = 10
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
export function exception(lines: readonly string[], at: number, depth = 0): DraftOccurrence | undefined {
  const head = headAt(lines, at)
  if (!head) return undefined
  const inner = depth < CAUSES_MAX && innermostIn(lines, head)
  if (inner) return inner
  const message = restOfMessage(lines, head, depth)
  const frame = frameOf(lines[message.end])
  const hasStack = frame !== undefined || message.cause !== undefined
  if (depth === 0 && !hasStack && !head.needsNoStack) return undefined
  const stackEnd = hasStack ? endOf(lines, message.end, STACK, at + SPAN_LINES_MAX - message.end) : at + 1
  const properties = propertiesFrom(lines, stackEnd, indent(head.line), depth)
  const cause =
    message.cause ?? properties.cause ?? causeAt(lines, endOf(lines, properties.end, SOURCE, SOURCE_LINES_MAX), depth)
  const [tool, language] = frame ?? runtimeOf(head.type, cause)
  const { code, type } = typeAndCode(head.type, head.label)
  const isStep = STEP.test(head.firstRow)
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
    cause: SELF_EXPLANATORY.test(shortType(head.type)) ? undefined : cause,
  }
}

/** Interprets the label in brackets: a code in `Error [ERR_X]`, the actual type in `DOMException [TimeoutError]`. */
function typeAndCode(type: string, label = ''): Pick<DraftOccurrence, 'code' | 'type'> {
  const isCode = /^[A-Z][A-Z0-9_]+$/.test(label)
  // The test runner of Node.js prints `TypeError [Error]` for an error with a code.
  return {
    type: label === '' || label === 'Error' || isCode ? shortType(type) : label,
    code: isCode ? label : undefined,
  }
}

/** Reads the first line of an exception. */
function headAt(lines: readonly string[], at: number) {
  const line = lines[at] ?? ''
  const groups = (HEAD.exec(line) ?? (frameOf(lines[at + 1]) && LOOSE_HEAD.exec(line)))?.groups
  if (!groups) return undefined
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
function innermostIn(lines: readonly string[], { at, message }: Head): DraftOccurrence | undefined {
  const arrow = message.lastIndexOf(' ---> ')
  if (arrow < 0) return undefined
  const inner = exception([message.slice(arrow + 1), ...lines.slice(at + 1, at + MESSAGE_LINES_MAX)], 0, CAUSES_MAX)
  return inner && { ...inner, start: at, end: at + inner.end }
}

function causeAt(lines: readonly string[], at: number, depth: number): DraftOccurrence | undefined {
  const line = lines[at] ?? ''
  if (depth >= CAUSES_MAX || !CAUSE.test(line)) return undefined
  return exception(lines, CAUSE_ALONE.test(line) ? at + 1 : at, depth + 1)
}

/** The part between an exception's first line and its stack: more rows of the message, and perhaps a cause. */
type Message = Pick<DraftOccurrence, 'cause' | 'end'> & { readonly rows: readonly string[] }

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
function runtimeOf(type: string, cause: DraftOccurrence | undefined): readonly [tool: string, language: string] {
  if (/^(?:java|jakarta|org\.|com\.|io\.)/.test(type)) return ['java', 'java']
  if (/^(?:System|Microsoft)\./.test(type)) return ['dotnet', 'csharp']
  return [cause?.tool ?? 'node', cause?.language ?? 'javascript']
}

type Properties = Pick<DraftOccurrence, 'cause' | 'code' | 'end'>

/** A property that holds another error. Vite's `runnerError` has only a stack. */
const INNER_PROPERTY = /^\s*(?!runnerError)(?:\w*Error|cause|parent): /

/** Reads the properties that V8 prints after an error, up to the closing brace. */
function propertiesFrom(lines: readonly string[], from: number, errorIndent: number, depth: number): Properties {
  if (!lines[from - 1]?.endsWith('{')) return { end: from }
  let code: string | undefined
  let cause: DraftOccurrence | undefined
  for (let at = from; at < Math.min(lines.length, from + 400); at++) {
    const line = lines[at] ?? ''
    // A line indented no further than the error ends the block. Unless it is `}`, the block was truncated.
    if (line !== '' && indent(line) <= errorIndent) return { code, cause, end: line.trim() === '}' ? at + 1 : from }
    const inner: DraftOccurrence | undefined = cause
      ? undefined
      : (causeAt(lines, at, depth) ?? (INNER_PROPERTY.test(line) ? exception(lines, at, CAUSES_MAX) : undefined))
    if (inner) at = (cause = inner).end - 1
    code ??= /^\s*'?code'?: '([^']{1,120})'/.exec(line)?.[1]
  }
  return { code, cause, end: from }
}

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
  const stop = lines.findIndex((line, at) => at > 0 && (MESSAGE_END.test(line) || CARETS.test(lines[at + 1] ?? '')))
  return lines
    .slice(0, stop === -1 ? 4 : Math.min(stop, 4))
    .join('\n')
    .replace(/^This error originated either by throwing inside.{0,200}(?=The promise rejected)/s, '')
    .replace(/^[^\s:]{1,300} \(\d{1,7}:\d{1,7}\): | \/\/ [\w. ]{1,60}$/g, '')
    .trim()
}
