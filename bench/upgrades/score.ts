/* Reads the text that `run` prints below a failure. */

const HEADING = /^\W*Since [^:]*:/
const LINES_UNDER_HEADING = 3
const NO_LINK = 'Changed too, with no link to the error:'
const WITH_REASON = /\S+ \d\S* → \d\S* \(.+\)/
/** A package is a name before a change of version, `zod 3 → 4`, or before a version at the start of a line. */
const PACKAGE = /^@?\w[\w./-]*(?= \d+\.\d)|@?\w[\w./-]*(?= \d\S* →)/g

/** Returns the lines that name a cause: those under the heading, and changes of version with a reason in brackets. */
export function causesIn(answer: string): readonly string[] {
  const lines = answer.split('\n').map((line) => line.trim())
  const at = lines.findIndex((line) => HEADING.test(line))
  const following = at < 0 ? [] : lines.slice(at + 1, at + 1 + LINES_UNDER_HEADING)
  const end = following.findIndex((line) => line === '' || line.endsWith(':'))
  const beside = lines[at]?.replace(HEADING, '').trim() ?? ''
  const under = end < 0 ? following : following.slice(0, end)
  const all = new Set([beside, ...under, ...lines.filter((line) => WITH_REASON.test(line))])
  return [...all].filter((line) => line !== '' && !line.includes(NO_LINK))
}

/** Returns the packages that a line names, in lower case. */
export const packagesIn = (line = ''): readonly string[] => line.toLowerCase().match(PACKAGE) ?? []
