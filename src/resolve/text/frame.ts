import { joinRows, type LinesWithLevels } from './log-level.ts'

/** The top of a frame, unlike that of a table (`┌──`), or an error in it. */
const FRAME = /^(?:┌$|[┌■] {2}\S)/
/** The left edge of a frame, or the symbol that starts a message there. Jest's `●` has only one space after it. */
const EDGE = /^([┌│└]|[◇◆●▲■](?= {2}))(?: {1,2}|$)/
/** With `error:`, "Failed to build" would be read as a message of uv. */
const LABELS: Readonly<Record<string, string>> = { '■': 'ERROR ', '▲': 'warning: ' }
/** Narrowest width at which a program is assumed to wrap its messages, in columns. */
const WIDTH_MIN = 60
/** A source excerpt, a stack frame, an entry of a list, or an exception. */
const OWN_LINE = /^(?:[\s╭│]|at |- |\w{0,60}Error\b)/

/**
 * Removes the frame that programs such as Storybook and Tailwind draw at the left of their output, and joins the
 * messages that they wrapped between words.
 */
export function withoutFrame(text: LinesWithLevels): LinesWithLevels {
  if (!text.lines.some((line) => FRAME.test(line))) return text
  const rows = text.lines.map((line) => {
    const [edge = '', symbol] = EDGE.exec(line) ?? []
    return { symbol, content: line.slice(edge.length).trimEnd() }
  })
  // A single word, such as a path, may be longer than the width.
  let width = 0
  for (const { symbol, content } of rows) if (symbol && content.includes(' ')) width = Math.max(width, content.length)
  const wrapped = rows.map(({ symbol, content }, at) => {
    const above = rows[at - 1]
    const word = content.split(' ', 1)[0] ?? ''
    const didNotFit = above?.symbol && above.content !== '' && above.content.length + 1 + word.length > width
    return symbol === '│' && didNotFit && word !== '' && !OWN_LINE.test(content)
  })
  // Nothing fits after the longest row, so one such row does not show that the program wraps.
  const wraps = width >= WIDTH_MIN && wrapped.filter(Boolean).length > 1
  const lines = rows.map(({ symbol = '', content }) => `${LABELS[symbol] ?? ''}${content}`)
  return wraps ? joinRows({ ...text, lines }, (at) => Boolean(wrapped[at + 1]), ' ') : { ...text, lines }
}
