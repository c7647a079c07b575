import { type LinesWithLevels, picked, severityOf } from './log-level.ts'

/* Programs that pass a browser's console on to a coding agent. */

const RELAYED = new RegExp(
  [
    // Playwright's MCP server, and its log file
    String.raw`^(?:\[ {0,9}\d{1,9}ms\] )?\[(?<level>[A-Z]{3,7})\] (?<message>.{1,4000}) @ (?<url>https?:\S{1,800}|):\d{1,7}$`,
    // The MCP server of Chrome's DevTools: its list, and one message of it
    String.raw`^msgid=\d{1,9} \[(?<level>[a-z]{3,7})\] (?<message>.*)`,
    String.raw`^Message: (?<level>[a-z]{3,7})> (?<message>.*)`,
    // Vite's development server
    String.raw`^(?:[\d:]{7,8}(?: [AP]M)? )?\[vite\] \(client\) \[(?:(?<uncaught>Unhandled \w{5,9})|console\.(?<level>[a-z]{3,7}))\] (?<message>.*)`,
  ].join('|'),
)
/** The end of a message, which may have several lines. */
const END = / \(\d{1,3} args\)(?: \[\d{1,7} times\])?$| @ https?:\S{1,800}:\d{1,7}$/
/** The counts above a list of messages. */
const COUNTS = /^(?:Total messages: \d{1,7} \(Errors: |Showing \d[\d-]{1,14} of \d{1,7} \(Page ).{1,40}$/
/** The headings and remarks around the messages. */
const HEADING =
  /^(?:#{2,3} (?:Result|Stack trace|Console .{1,40})|ID: \d{1,9}|--- \w{1,40} -{9,60}|Note: line and column .*|Returning \d{1,7} messages .*)$/

/** Rewrites such lines as the console shows them, and keeps their level. */
export function withoutRelay(text: LinesWithLevels): LinesWithLevels {
  if (!text.lines.some((line) => RELAYED.test(line) || COUNTS.test(line))) return text
  const levels = [...text.levels]
  const lines = text.lines.map((line, at) => {
    const { level, message, uncaught, url } = RELAYED.exec(line)?.groups ?? {}
    if (message === undefined) return line.replace(END, '')
    levels[at] = level === 'issue' ? 'warn' : severityOf(level)
    if (uncaught) return `Uncaught ${message}`
    // Only the place says which request failed.
    if (url && message.startsWith('Failed to load resource')) return `${url.split('/').at(-1)}:1 ${message}`
    return message.replace(END, '')
  })
  const kept = text.lines.flatMap((line, at) => (COUNTS.test(line) || HEADING.test(line) ? [] : [at]))
  return picked({ ...text, levels, lines }, kept)
}
