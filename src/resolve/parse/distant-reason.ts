import type { Draft } from '../occurrence.ts'

/**
 * Messages that are the same for many faults. The second pattern is tried on each line below, together with the next
 * one; its last group is the reason.
 */
const HEADINGS: readonly (readonly [heading: RegExp, reason: RegExp, linesMax: number])[] = [
  // Clients that are generated from OpenAPI, such as that of Kubernetes.
  [/^\w*ApiException: /, /^HTTP response body: (.+)/, 4],
  // NumPy.
  [/^ImportError: IMPORTANT: /, /^Original error was: (.+)/, 30],
  // Hugging Face.
  [/ Client Error\. \(Request ID: /, /^([A-Z].{8,80} for url.+)/, 2],
  [/^RuntimeError: Failed to import \S{1,200} because of the following error/, /^(\S.+)/, 1],
  // TensorFlow, and NCCL under PyTorch.
  [/^\w+Error: Graph execution error:/, /^(?: {2}\(0\) [A-Z_]{1,40}: {1,2})?(\S.+)\n\s+\[\[/, 200],
  [/^\w+Error: NCCL error in: /, /^Last error:\n(\S.+)/, 3],
  // Numba.
  [/^TypingError: Failed in nopython mode pipeline /, /^(\S.+)/, 1],
  // PySpark.
  [/^Py4JJavaError: An error occurred while calling /, /^: (?:[\w.]{1,200}\.(?<type>[A-Z][\w$]{1,80}): )?(.+)/, 1],
  // The Serverless Framework.
  [
    /^(?:CREATE|UPDATE)_FAILED: \w{1,255} \(AWS::/,
    /^(?:Resource handler returned message: ")?(.+?)(?: \(Service: |\n)/,
    1,
  ],
  // Gradle.
  [/^(?:A problem was|Some problems were) found with the configuration of task /, /^ {2}- (.+)/, 1],
  // The command line of GitHub.
  [/^HTTP 422: Validation Failed/, /^([\w.]{1,80} (?:already|is|must) .+)/, 1],
  [/^Certbot failed to authenticate /, /^ *Detail: (?:[\da-f.:]{7,39}: )?(.+)/, 4],
]

/** Replaces such a message by the reason that stands further below. */
export function withDistantReason(draft: Draft, lines: readonly string[]): Draft {
  const { end, message, start, type } = draft
  const text = type === undefined ? message : `${type}: ${message}`
  const [, pattern, linesMax = 0] = HEADINGS.find(([heading]) => heading.test(text)) ?? []
  if (!pattern) return draft
  const [firstLine = ''] = message.split('\n', 1)
  const from = start + 1 + lines.slice(start, end).findLastIndex((line) => line.includes(firstLine))
  for (let at = from; at < Math.min(lines.length, from + linesMax); at++) {
    const hit = pattern.exec(`${lines[at]}\n${lines[at + 1] ?? ''}`)
    if (!hit) continue
    const reason = { type: hit.groups?.['type'] ?? type, message: hit.at(-1) ?? message }
    return { ...draft, ...reason, end: Math.max(end, at + hit[0].trimEnd().split('\n').length) }
  }
  return draft
}
