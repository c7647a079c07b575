import { TOOLS } from './parse/all.ts'

/** A runtime or tool and its version. */
export interface Runtime {
  readonly name: string
  readonly version: string
}

const VERSION = String.raw`v?(\d{1,4}(?:\.\d{1,6}){0,3}(?:[-+._][\w.]{1,40})?)`
const VERSIONS = TOOLS.flatMap(({ versions = {} }) =>
  Object.entries(versions).map(
    ([name, { source }]) => [name, new RegExp(source.replaceAll('<V>', VERSION))] as const,
  ),
)
/** A cheap first test: most lines have no version. */
const ANY_VERSION = new RegExp(VERSIONS.map(([, { source }]) => source).join('|'))
const RUNTIMES_MAX = 8
/** Lines searched, half at each end: versions are printed at the beginning or near the error. */
const LINES_MAX = 20_000
const LINE_CHARS = 400

/** Returns the runtimes that the text names with a version, each once. */
export function environmentOf(lines: readonly string[]): readonly Runtime[] {
  const found = new Map<string, string>()
  for (const line of lines.length > LINES_MAX
    ? [...lines.slice(0, LINES_MAX / 2), ...lines.slice(-LINES_MAX / 2)]
    : lines) {
    const short = line.slice(0, LINE_CHARS)
    if (!ANY_VERSION.test(short)) continue
    for (const [name, pattern] of VERSIONS) {
      if (found.has(name)) continue
      const version = pattern
        .exec(short)
        ?.slice(1)
        .find((group) => group !== undefined)
      if (version !== undefined) found.set(name, version)
    }
    if (found.size >= RUNTIMES_MAX) break
  }
  return [...found].map(([name, version]) => ({ name, version }))
}
