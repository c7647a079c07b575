import { anyOf } from '../../common/index.ts'
import { type LinesWithLevels, picked } from './log-level.ts'

/* Errors that a user copies from the debug page of a framework, from an error tracker, or from a debugger. */

/** The group of `heading` is the type of an exception; `before` matches from the next line up to its message. */
const PAGES: readonly (readonly [heading: RegExp, before: RegExp])[] = [
  // Django
  [/^([A-Z]\w{1,80}) at \/\S{0,300}$/, /^\n*(?=[^]*\nRequest Method:)/],
  // Type and message as two fields, which may be bold: Django's text for copying, Sentry, ComfyUI, Slim
  [
    /^(?:- )?\*{0,2}(?:Exception |Error )?Type:\*{0,2}\s{1,8}([\w.\\]{1,200}(?:Error|Exception)|Error|(?<=Exception Type:\W{1,10})[\w.]{1,80})(?: at \/\S{0,300})?$/,
    /^\n*(?:\W*(?:Handled|Code):.*\n+)?(?:- )?\**(?:Exception |Error )?(?:Message|Value):\**\s+/,
  ],
  // Laravel's "Copy as Markdown"
  [/^# ([A-Z][\w\\]{1,200}) - [A-Z][A-Za-z ]{1,40}$/, /^\n*(?=[^]*\nPHP \d)/],
  // Crashlytics. Its stack begins with the number of a frame.
  [/^Fatal Exception: ([A-Z]\w{1,80})$/, /^\n*(?=[^\d\n])/],
  // Rails
  [/^([A-Z]\w{0,60}(?:Error|::[\w:]{1,100})) in [A-Z][\w:]{1,100}#\w{1,60}$/, /^\n*(?:Showing .* raised:\n+)?/],
  // Next.js. Online judges and dbt also print "Runtime Error", so that needs another part of the overlay.
  [/^Runtime (Error)$/, /^\n*(?:(?:## Error Message|Server)\n+|(?=[^]*(?:\d\) @ |\nCall Stack)))/],
  [/^(?:Runtime|Console|Recoverable) (\w{0,60}Error)$/, /^\n*(?:(?:## Error Message|Server)\n+)?/],
  // React Native
  [/^Render (Error)$/, /^\n*/],
  // React Router
  [/^Unexpected Application (Error)!$/, /^\n*/],
  // Visual Studio and VS Code
  [/^([A-Z][\w.]{1,200}Exception)$/, /^ *HResult=.*\n *Message=/],
  [/^Exception has occurred: ([A-Z][\w.]{1,80})(?: {1,9}\(note: .*)?$/, /^/],
]
const HEADING = anyOf(
  PAGES.map(([heading]) => heading),
  { before: /^/ },
)
/** Lines below a heading that are read. */
const LINES_MAX = 8
/** A message that lacks its type, with the line after a colon. A frame or a field of the page is no message. */
const MESSAGE = /^(?!at |Request Method:|[\w.]*(?:Error|Exception)(?:[:\n]|$))\S.*(?:(?<=:)\n.+)?/

/** Rewrites such an error as `Type: message`, which is how a console shows it. */
export function withTypesInMessages(text: LinesWithLevels): LinesWithLevels {
  let lines: string[] | undefined
  for (const [at, line] of text.lines.entries()) {
    const page = HEADING.test(line) && PAGES.find(([heading]) => heading.test(line))
    if (!page) continue
    const [heading, before] = page
    const below = text.lines.slice(at + 1, at + 1 + LINES_MAX).join('\n')
    const skipped = before.exec(below)?.[0]
    const message = skipped !== undefined && MESSAGE.exec(below.slice(skipped.length))?.[0]
    const type = heading.exec(line)?.[1]
    // Ruby shows the type in place of a missing message. A stack that repeats the message has the exact type.
    if (!message || message === type || below.includes(`Error: ${message}`)) continue
    const row = at + skipped.split('\n').length
    lines ??= [...text.lines]
    const parts = message.split('\n')
    lines.fill('', at, row + parts.length)
    lines[row] = `${type}: ${parts.join(' ')}`
  }
  return lines ? { ...text, lines } : text
}

const PYTHON_FRAME = /^\s*File "[^"]{1,300}", line \d{1,7}, in /
/** Keras prints the actual exception below the frames of "user code". */
const EXCEPTION = /^[A-Za-z_][\w.]{0,200}(?:Error|Exception): (?!in user code:)\S/
/** Lines between an exception and the frames below it. */
const BETWEEN = /^(?:Traceback:|## Stack Trace|\(\d{1,4} additional frame.{1,40}|\.{3}|)$/
const BETWEEN_LINES_MAX = 5

/** Moves an exception below its frames, where Python prints it. Streamlit, Sentry and ComfyUI show it above them. */
export function withExceptionLast(text: LinesWithLevels): LinesWithLevels {
  const { lines } = text
  const first = lines.findIndex((line) => PYTHON_FRAME.test(line))
  let at = first - 1
  while (at > 0 && first - at <= BETWEEN_LINES_MAX && BETWEEN.test(lines[at] ?? '')) at -= 1
  if (!EXCEPTION.test(lines[at] ?? '')) return text
  let end = first
  while (PYTHON_FRAME.test(lines[end] ?? '') || /^(?:\s|$)/.test(lines[end] ?? 'end')) end += 1
  // These frames have an exception of their own.
  if (EXCEPTION.test(lines[end] ?? '')) return text
  const rows = [...lines.keys()]
  const moved = picked(text, [...rows.slice(0, at + 1), ...rows.slice(first, end), at, ...rows.slice(end)])
  const frames = lines.slice(first, end).map((line) => line.replace(/^File /, '  $&'))
  const below = moved.lines.slice(at + 1 + frames.length)
  return { ...moved, lines: [...lines.slice(0, at), 'Traceback (most recent call last):', ...frames, ...below] }
}
