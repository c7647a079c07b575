import type { LinesWithLevels } from './log-level.ts'

/* Stacks and places as Firefox, Safari and Vite show them. */

const SCRIPT = String.raw`[\w.@-]{1,200}\.(?:[cm]?[jt]sx?|vue|svelte|html|wasm)`
const ADDRESS = String.raw`(?:https?|webpack(?:-internal)?|file):\/\/[^\s/]{0,260}\/\S{0,600}?`
const POSITION = String.raw`:(?<line>\d{1,7})(?::(?<column>\d{1,7}))?`
/** The cause of an asynchronous call, before the name of its function: `promise callback*`. */
const ASYNC = String.raw`(?:[\w. ]{1,60}\*)?`
/** A frame in Safari's console: `render (app.js:2)`. */
const OF_SAFARI = String.raw`(?<name>[\w$]{1,200}|\(anonymous function\)|[A-Z][a-z]{3,5} Code) \((?<file>${SCRIPT})${POSITION}\)`

const FRAME = new RegExp(
  [
    // `error.stack` of both: `render@https://shop.example/app.js:2:5`
    String.raw`^\s*${ASYNC}(?<name>[^\s@]{0,200}|(?:global|module|eval) code)@(?<file>${ADDRESS})${POSITION}$`,
    // Firefox: `render https://shop.example/app.js:2`
    String.raw`^\s+(?!at )${ASYNC}(?<name>[\w$<>/.]{0,200}) (?<file>${ADDRESS})${POSITION}$`,
    String.raw`^\s+(?!at )${OF_SAFARI}$`,
  ].join('|'),
)
/** Lines that other programs print too, so they count only below an exception or such a frame. */
const LIKELY_FRAME = new RegExp(
  [
    String.raw`^\s*(?:(?!at )(?<name>[\w$<>]{0,200})[ @])?(?<file>${SCRIPT})${POSITION}$`,
    `^${OF_SAFARI}$`,
    // Vite: `> render src/app.js:2:5`
    String.raw`^ ?> (?:(?<name>\S{1,200}) )?(?<file>(?:[\w.@-]{1,100}\/){0,20}${SCRIPT})${POSITION}$`,
    // A built-in function, a library whose frames Firefox counts, or the mark of an asynchronous call
    String.raw`^\s*[\w$]{0,80}@\[native code\]$|^\t[a-z]\w{1,80}$|^ {4}\w{3,20} \d{1,3}$|^\s+\(Async: .{1,60}\)$`,
  ].join('|'),
)
const UNCAUGHT = /^\s*(?:Uncaught |Unhandled Promise Rejection: )/
/** The place after a message: `(app.js, line 2)` in Safari, `app.js:2:5` in Firefox. */
const PLACE_AFTER = new RegExp(
  String.raw` \((?<file>${SCRIPT}|localhost|\S{1,200}(?=, line 0)), line (?<line>\d{1,7})(?:, x\d{1,5})?\)$|(?: ?\[Learn More\] ?|(?<!\b(?:at|in|from)|:) )(?<file>${SCRIPT}):(?<line>\d{1,7}):\d{1,7}$`,
)
const TYPED = /^\s*(?:Uncaught (?:\(in promise\) )?)?(?:Type|Reference|Syntax|Range)Error: /
/** The place before a message in Chrome. The first frame of a stack is more exact. */
const PLACE_BEFORE = /^[^\s:]{1,200}:\d{1,7} +(?=Uncaught )/
/** A cheap check for lines that may end in a place. */
const PLACE_END = /\d\)?$/

/** Rewrites frames and places as Chrome shows them, so that the readers need to know only that form. */
export function withFramesOfChrome(text: LinesWithLevels): LinesWithLevels {
  let isInStack = false
  const lines = text.lines.map((line, at) => {
    const frame = (PLACE_END.test(line.slice(-2)) && FRAME.exec(line)) || (isInStack && LIKELY_FRAME.exec(line))
    isInStack = Boolean(frame) || UNCAUGHT.test(line) || TYPED.test(line)
    if (frame) return frameOfChrome(frame.groups ?? {})
    const hasStack = /^\s+\S/.test(text.lines[at + 1] ?? '')
    return withPlaceFirst(hasStack ? line.replace(PLACE_BEFORE, '') : line, hasStack)
  })
  return { ...text, lines }
}

function frameOfChrome({ column = '1', file, line, name = '' }: Record<string, string | undefined>): string {
  const place = file === undefined ? '<anonymous>' : `${file}:${line}:${column}`
  return /^[\w$.]+$/.test(name) ? `    at ${name} (${place})` : `    at ${place}`
}

function withPlaceFirst(text: string, hasStack: boolean): string {
  const isTyped = TYPED.test(text)
  const hit = (isTyped || text.endsWith(')')) && PLACE_AFTER.exec(text)
  if (!hit) return text
  const message = text.slice(0, hit.index).trimEnd()
  return isTyped && !hasStack ? `${hit.groups?.['file']}:${hit.groups?.['line']} ${message.trim()}` : message
}
