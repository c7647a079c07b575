import { SPAN_LINES_MAX } from '../limits.ts'
import type { Draft } from '../occurrence.ts'
import { endOf, shortType, typeAndCode } from './tool.ts'

/** Stack frames by runtime. */
const FRAMES: readonly (readonly [tool: string, language: string, frame: RegExp])[] = [
  ['node', 'javascript', /^\s*at .{0,400}(?::\d{1,7}:\d{1,7}\)?|<anonymous>\)?|native\))(?: \{)?$/],
  [
    'java',
    'java',
    /^\s*(?:at (?:[\w.@-]{1,80}\/)?[\w.$<>]{1,300} ?\((?:[^()\s:]{1,120}(?::\d+)?|Native Method|Unknown Source)\)|\.{3} \d+ (?:more|common frames))/,
  ],
  ['dotnet', 'csharp', /^\s+at \S{1,300}\.[^\s(]{1,200}\(.{0,400}\)(?: in .{1,300}:line \d{1,7})?\s*$/],
  ['vitest', 'javascript', /^\s*❯ \S/],
]
const STACK = /^\s*(?:at |❯ |\.{3} \d|Suppressed: |--- End of )/
const TYPE = String.raw`(?:[\w$]+\.)*[\w$]*(?:Error|Exception|Rejection|Warning)|(?:[a-z_]\w*\.)+[A-Z][\w$]*`
const LEAD = String.raw`(?<lead>(?:\(node:\d+\) (?:UnhandledPromiseRejectionWarning: )?|Exception (?:during run: |in thread "[^"\n]{0,200}" )|Unhandled [Ee]xception[.:] |error: (?=Uncaught )|Uncaught (?:\(in promise\) )?|\[!\] (?:\(\S{1,80} [\w-]{1,60}\) )?|\[[\w-]{1,30}\] |[⨯✖✘×] |\[errors\]: \[ ?|\[cause\]:? |(?:cause|parent|driverError): |\[cause \d\]: |Caused by: |---> ){0,3})`
const HEAD = new RegExp(
  String.raw`^\s*${LEAD}(?<bracket>\[)?(?!driverError: )(?<type>${TYPE})(?: \[(?<label>[A-Za-z][\w-]+)\]| \(\w{1,40}\))?(?::? ?$|: (?<message>.*)|(?= \{$))`,
)
/** A type of any name, accepted when a stack frame follows. */
const LOOSE = new RegExp(
  String.raw`^\s*${LEAD}(?<bracket>\[)?(?<type>[A-Z][\w$.]{1,80}|error)(?: \[(?<label>[A-Za-z][\w-]+)\])?: (?<message>.*)$`,
)
const CAUSE = /^\s*(?:\[cause\]|\[errors\]|Caused by: |---> )/
/** Source that Vitest quotes between an error and its cause. */
const SOURCE = /^\s{1,12}\d{0,7}\||^$/
const SOURCE_LINES_MAX = 10
/** Messages of bundlers that are followed by the actual errors, or that the bundler's own rule reads. */
const HOLLOW =
  /^(?:Turbopack build|Build|Transform) failed with \d+ errors?:?$|^Module not found: |^Could not find or load main class/
/** Messages of build tools that only say which step failed, or that the reason was printed above. */
export const STEP =
  /^(?:Execution failed for task|Could not (?:resolve all |determine the dependencies of )|A problem occurred (?:evaluating|configuring) |A failure occurred while executing|Process '.{0,600}' finished with non-zero|Compilation (?:failed|error)|There were failing tests|Failed to execute goal .{1,400}: Compilation failure|Internal compiler error|Multiple build operations failed|A build operation failed|There was a failure while executing)/
/** Types whose cause says less than they do. */
const WHOLE = /^(?:NoClassDefFoundError|UnsupportedClassVersionError)$/
/** Longest message before its stack, in lines. */
const MESSAGE_LINES_MAX = 40
const CAUSES_MAX = 8

const frameOf = (line: string | undefined): (typeof FRAMES)[number] | undefined =>
  STACK.test(line ?? '') || line?.includes('❯') === true
    ? FRAMES.find(([, , frame]) => frame.test(line ?? ''))
    : undefined
const indent = (line: string): number => line.length - line.trimStart().length

/** Reads an error with a stack or a cause, as JavaScript, the JVM and .NET print it. */
export function exception(lines: readonly string[], at: number, depth = 0): Draft | undefined {
  const line = lines[at] ?? ''
  const head = (HEAD.exec(line) ?? (frameOf(lines[at + 1]) ? LOOSE.exec(line) : null))?.groups
  if (!head || HOLLOW.test(head['message'] ?? '')) return undefined
  const { bracket, label = '', lead = '', message = '', type = '' } = head
  // Of one line: `A: x ---> B: y`.
  const innermost = message.lastIndexOf(' ---> ')
  if (innermost >= 0 && depth < CAUSES_MAX) {
    const inner = exception(
      [message.slice(innermost + 1), ...lines.slice(at + 1, at + MESSAGE_LINES_MAX)],
      0,
      CAUSES_MAX,
    )
    if (inner) return { ...inner, start: at, end: at + inner.end }
  }
  const opened = message.replace(/ ?\{$/, '')
  const said = [bracket ? opened.replace(/\]$/, '') : opened]
  const causeAt = (from: number): Draft | undefined =>
    depth < CAUSES_MAX && CAUSE.test(lines[from] ?? '') ? exception(lines, from, depth + 1) : undefined
  let cause: Draft | undefined
  let end = at + 1
  const last = Math.min(lines.length, at + MESSAGE_LINES_MAX)
  if (!line.endsWith('{'))
    for (; end < last && !frameOf(lines[end]); end++) {
      cause = causeAt(end)
      if (cause || (end > at + 1 && /^\w/.test(lines[end] ?? '') && HEAD.test(lines[end] ?? ''))) break
      if (!STACK.test(lines[end] ?? '')) said.push((lines[end] ?? '').trim())
    }
  const frame = frameOf(lines[cause?.end ?? end])
  if (
    depth === 0 &&
    !frame &&
    !cause &&
    !bracket &&
    !line.endsWith('{') &&
    !lead.includes('thread') &&
    !/^javax?\./.test(type)
  )
    return undefined
  if (frame || cause) {
    end = cause?.end ?? end
    while (end < Math.min(lines.length, at + SPAN_LINES_MAX) && STACK.test(lines[end] ?? '')) end += 1
  } else end = at + 1
  const isOpen = (lines[end - 1] ?? '').endsWith('{')
  const block = isOpen ? propertiesFrom(lines, end, indent(line), causeAt) : { end }
  cause ??= block.cause ?? causeAt(endOf(lines, block.end, SOURCE, SOURCE_LINES_MAX))
  const [tool, language] =
    frame ?? (type.startsWith('java') ? ['java', 'java'] : [cause?.tool ?? 'node', cause?.language ?? 'javascript'])
  const named = typeAndCode(type, label)
  const isStep = STEP.test(said[0] ?? '')
  return {
    by: 'tool',
    tool,
    language,
    wrapper: isStep,
    type: named.type,
    code: block.code ?? named.code,
    message:
      frame?.[1] === 'javascript'
        ? paragraph(said)
        : /^$|:$/.test(said[0] ?? '')
          ? said.filter(Boolean).join(' ')
          : (said[0] ?? ''),
    weight: isStep ? 15 : frame || cause ? 95 : 85,
    start: at,
    end: Math.max(block.end, cause?.end ?? 0),
    cause: WHOLE.test(shortType(type)) ? undefined : cause,
  }
}

interface Properties {
  readonly end: number
  readonly code?: string | undefined
  readonly cause?: Draft | undefined
}

/** Reads the properties that V8 prints after an error, up to the closing brace. */
function propertiesFrom(
  lines: readonly string[],
  from: number,
  depth: number,
  causeAt: (at: number) => Draft | undefined,
): Properties {
  let code: string | undefined
  let cause: Draft | undefined
  for (let at = from; at < Math.min(lines.length, from + 400); at++) {
    const line = lines[at] ?? ''
    // What stands no deeper than the error itself is not in its block: the brace was cut off.
    if (line !== '' && indent(line) <= depth) return { code, cause, end: line.trim() === '}' ? at + 1 : from }
    const inner: Draft | undefined = cause
      ? undefined
      : (causeAt(at) ?? (/^\s*(?:\w*Error|cause|parent): /.test(line) ? exception(lines, at, CAUSES_MAX) : undefined))
    if (inner) at = (cause = inner).end - 1
    code ??= /^\s*'?code'?: '([^']{1,120})'/.exec(line)?.[1]
  }
  return { code, cause, end: from }
}

/** Lines that end the message: "Require stack:", diffs, source excerpts, links. */
const ASIDE =
  /^$|^[✖✘✗×❌⨯] |^Require stack:|^This file is being treated as |^[+-] |^(?:> ?)?\d{1,7} ?[|:] |^\^|^https?:|^\S{1,300} \(\d{1,7}:\d{1,7}\)$|^At file: |^[\w./@-]{1,300}\.[a-z]{2,6}$/
/** Stands below a line of source. */
const MARK = /^\^+$/
function paragraph(said: readonly string[]): string {
  // Prisma names the call, shows the source, and then says why.
  const call = said.findIndex((line) => /^Invalid `\S{1,200}` invocation/.test(line))
  const reason = call < 0 ? undefined : said.slice(call + 1).find((line) => /^[A-Z][a-z']+ /.test(line))
  if (reason !== undefined) return reason
  // "Failed to launch the browser process!": the reason is the next paragraph.
  const lines = /^Failed to .*[!:]$/.test(said[0] ?? '') && said[1] === '' ? said.toSpliced(1, 1) : said
  const stop = lines.findIndex((line, at) => at > 0 && (ASIDE.test(line) || MARK.test(lines[at + 1] ?? '')))
  return lines
    .slice(0, stop === -1 ? 4 : Math.min(stop, 4))
    .join('\n')
    .replace(/^This error originated either by throwing inside.{0,200}(?=The promise rejected)/s, '')
    .replace(/^[^\s:]{1,300} \(\d{1,7}:\d{1,7}\): | \/\/ [\w. ]{1,60}$/g, '')
    .trim()
}
