import { prefilter } from '../../common/index.ts'
import { beam } from '../tools/beam.ts'
import { boxes } from '../tools/boxes.ts'
import { browsers } from '../tools/browsers.ts'
import { clouds } from '../tools/clouds.ts'
import { compilers } from '../tools/compilers.ts'
import { containers } from '../tools/containers.ts'
import { databases } from '../tools/databases.ts'
import { git } from '../tools/git.ts'
import { go } from '../tools/go.ts'
import { interpreters } from '../tools/interpreters.ts'
import { jvm } from '../tools/java.ts'
import { javascript } from '../tools/javascript.ts'
import { media } from '../tools/media.ts'
import { native } from '../tools/native.ts'
import { network } from '../tools/network.ts'
import { perl } from '../tools/perl.ts'
import { php } from '../tools/php.ts'
import { programs } from '../tools/programs.ts'
import { python } from '../tools/python.ts'
import { ruby } from '../tools/ruby.ts'
import { runners } from '../tools/runners.ts'
import { rust } from '../tools/rust.ts'
import { shells } from '../tools/shells.ts'
import { systems } from '../tools/systems.ts'
import { tests } from '../tools/tests.ts'
import { vite } from '../tools/vite.ts'
import { basename } from './place.ts'
import type { ToolRules, Wording } from './tool.ts'

/** All tools. The first rule that matches a line wins, so specific tools come first. */
export const TOOLS: readonly ToolRules[] = [
  ...vite,
  ...javascript,
  ...tests,
  ...boxes,
  ...compilers,
  ...python,
  ...rust,
  ...go,
  ...php,
  ...ruby,
  ...beam,
  ...perl,
  ...interpreters,
  ...databases,
  ...git,
  ...containers,
  ...jvm,
  ...clouds,
  ...native,
  ...media,
  ...network,
  ...browsers,
  ...systems,
  ...programs,
  ...runners,
  ...shells,
]

/** A tool that is in several records keeps its family: records with one come last. */
const BY_NAME = new Map(
  TOOLS.toSorted((a, b) => Number('family' in a) - Number('family' in b)).flatMap((tool) =>
    tool.names.split(' ').map((name) => [name, tool] as const),
  ),
)

/** Returns whether two names refer to the same tool, or to tools that print each other's errors. */
export function related(a: string, b: string): boolean {
  const [x, y] = [a.toLowerCase(), b.toLowerCase()]
  const [one, other] = [BY_NAME.get(x), BY_NAME.get(y)]
  return (
    x === y || (one !== undefined && (one === other || (one.family !== undefined && one.family === other?.family)))
  )
}

/** Cache for `wordingOf`. */
const WORDINGS = new Map<string, readonly Wording[]>()
/** Returns the wordings of a tool, including those of its family. */
export function wordingOf(tool: string): readonly Wording[] {
  if (!BY_NAME.has(tool)) return []
  const cached = WORDINGS.get(tool)
  if (cached) return cached
  const wording = TOOLS.filter(({ names }) => related(tool, names.split(' ', 1)[0] ?? '')).flatMap(
    (one) => one.wording ?? [],
  )
  WORDINGS.set(tool, wording)
  return wording
}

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
const likelyVersions = prefilter(VERSIONS, ([, pattern]) => pattern)
const RUNTIMES_MAX = 8
/** Lines searched, half at each end: versions are printed at the beginning or near the error. */
const VERSION_LINES_MAX = 20_000
const VERSION_LINE_CHARS = 400

/** Returns the runtimes that the text names with a version, each once. */
export function environmentOf(lines: readonly string[]): readonly Runtime[] {
  const found = new Map<string, string>()
  for (const line of lines.length > VERSION_LINES_MAX
    ? [...lines.slice(0, VERSION_LINES_MAX / 2), ...lines.slice(-VERSION_LINES_MAX / 2)]
    : lines) {
    const short = line.slice(0, VERSION_LINE_CHARS)
    for (const [name, pattern] of likelyVersions(short)) {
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

/** The same patterns for lines that still have their prefixes. */
const ANYWHERE = VERSIONS.map(([, { source }]) => new RegExp(source.replaceAll(/\^|\$/g, '')))

/** Returns for each runtime the first line of a printed text that may name its version, in their order. */
export const linesWithVersions = (text: string): string =>
  ANYWHERE.map((pattern) => text.search(pattern))
    .filter((at) => at >= 0)
    .toSorted((a, b) => a - b)
    .map((at) => text.slice(text.lastIndexOf('\n', at) + 1, at + VERSION_LINE_CHARS).split('\n', 1)[0])
    .join('\n')

export interface Program {
  readonly name: string
  /** True when all errors in its output are its own. */
  readonly isStandalone: boolean
}

/** Standalone programs, each with the subcommands that run others. */
const STANDALONE = new Map(
  TOOLS.flatMap(
    ({ runsOthers, standalone }) =>
      standalone?.split(' ').map((name) => [name, runsOthers?.split(' ') ?? []] as const) ?? [],
  ),
)

/** Reads which program a command line runs. */
export function programOf(command = ''): Program {
  const words = command.split(/\s+/).filter((word) => !/^\w+=|^-|^$/.test(word))
  const at = words.findIndex((word) => !/^(?:sudo|env|time|exec|command)$/.test(word))
  const [path = '', subcommand = ''] = at < 0 ? [] : words.slice(at)
  const name = basename(path).toLowerCase()
  return { name, isStandalone: STANDALONE.get(name)?.includes(subcommand) === false }
}
