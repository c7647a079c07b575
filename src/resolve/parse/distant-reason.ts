import type { Draft } from '../occurrence.ts'

/** Messages that are the same for many faults: their start, the line whose last group is the reason, and the lines that are searched. */
const HEADINGS: readonly (readonly [heading: RegExp, reason: RegExp, linesMax: number])[] = [
  // Clients that are generated from OpenAPI, such as that of Kubernetes.
  [/^\w*ApiException: /, /^HTTP response body: (.+)/, 4],
  // NumPy.
  [/^ImportError: IMPORTANT: /, /^Original error was: (.+)/, 30],
  // Hugging Face.
  [/ Client Error\. \(Request ID: /, /^([A-Z].{8,80} for url.+)/, 2],
  [/^RuntimeError: Failed to import \S{1,200} because of the following error/, /^(\S.+)/, 1],
  // PySpark.
  [/^Py4JJavaError: An error occurred while calling /, /^: (?:[\w.]{1,200}\.(?<type>[A-Z][\w$]{1,80}): )?(.+)/, 1],
  // The command line of GitHub.
  [/^HTTP 422: Validation Failed/, /^([\w.]{1,80} (?:already|is|must) .+)/, 1],
  [/^Certbot failed to authenticate /, /^\s*Detail: (?:[\da-f.:]{7,39}: )?(.+)/, 4],
]

/** Replaces such a message by the reason that stands further below. */
export function withDistantReason(draft: Draft, lines: readonly string[]): Draft {
  const { end, message, start, type } = draft
  const text = type === undefined ? message : `${type}: ${message}`
  const [, pattern, linesMax = 0] = HEADINGS.find(([heading]) => heading.test(text)) ?? []
  if (!pattern) return draft
  const [firstLine = ''] = message.split('\n', 1)
  const from = start + 1 + lines.slice(start, end).findLastIndex((line) => line.includes(firstLine))
  for (const [row, line] of lines.slice(from, from + linesMax).entries()) {
    const hit = pattern.exec(line)
    if (hit)
      return {
        ...draft,
        type: hit.groups?.['type'] ?? type,
        message: hit.at(-1) ?? line,
        end: Math.max(end, from + row + 1),
      }
  }
  return draft
}
