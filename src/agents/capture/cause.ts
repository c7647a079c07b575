import { basename } from 'node:path/posix'
import { ITEM_LIMITS } from '../../common/index.ts'
import { withoutKeys } from '../../safety/index.ts'
import { type Period, mayHoldSecret, type Step } from './steps.ts'
import type { Changed } from './workspace.ts'

/*
 * Decides what made a failing command succeed. If the cause is unclear, the answer is none.
 */

export interface Cause {
  /** Commands, in order. */
  readonly steps: readonly string[]
  /** Added lines without project-specific content: plain settings and imports of a standard library. */
  readonly lines: readonly { readonly file: string; readonly line: string }[]
  /** Edits by hand; empty when there were none. */
  readonly patch: string
  readonly files: readonly string[]
}

const STEPS_MAX = 3
const FILES_MAX = 5
const LINES_MAX = 30
const PATCH_CHARS_MAX = 8_000
const LINES_SHOWN_MAX = 4
/** Tolerance for the time stamps of file systems. Milliseconds. */
const CLOCK_SLACK_MS = 50

const LOCK = /(?:^|[-.])lock(?:$|\.|file)|^(?:go\.sum|npm-shrinkwrap\.json|gradle\.lockfile)$/i
const SETTINGS =
  /^(?:package\.json|[jt]sconfig.*\.json|\.(?:babel|eslint|mocha|nyc|prettier|swc)rc(?:\.json)?|pyproject\.toml|setup\.cfg|tox\.ini|pytest\.ini|requirements.*\.txt|Cargo\.toml|go\.mod|composer\.json|Gemfile|Makefile|CMakeLists\.txt|\.nvmrc|\.(?:node|python|tool)-versions?|rust-toolchain.*)$/
/** `"key": value`, `key = value`, `package==1.2` or a version alone. */
const PLAIN_SETTING =
  /^\s*["']?[\w@/.:-]{1,80}["']?(?:\s*(?:[:+?]?=|:|[<>~^!]=?|==)\s*\[?["']?[\w@/.^~<>=*+ -]{1,60}["']?\]?)?,?\s*$/
/** Variables of a Makefile that configure tools. Any other may hold a password or a host of the project. */
const OF_MAKE = /^\s*(?:\w*(?:FLAGS|LIBS)|CC|CXX|SHELL|\.PHONY)\b/
/** A setting with the name of a secret, unless its value is a version, or on or off. */
const SECRET_SETTING =
  /^[^:=]*(?:pass|pw|secret|token|key|auth|credential)[^:=]*[:=]+(?![=\s"']*(?:[\^~<>=]*\d+\.[\d.x*]+|true|false)["',\s]*$)/i
/** A line that an import may replace. */
const ANY_IMPORT = /^\s*(?:$|#include|use |import |from |const .*require\()/
const PYTHON =
  'os|sys|re|json|math|time|random|datetime|collections|itertools|functools|typing|pathlib|subprocess|logging|string|decimal|uuid|copy|csv|io|enum|dataclasses|asyncio|threading|tempfile|shutil|glob|hashlib|base64|argparse|urllib|unittest|sqlite3'
const STANDARD_IMPORT = new RegExp(
  [
    String.raw`#include\s*<[\w./+]+>`,
    String.raw`use\s+std::[\w:{}, *]+;`,
    String.raw`import\s+(?:static\s+)?java\.[\w.*]+;`,
    String.raw`import\s+(?:${PYTHON})(?:\.\w+)*`,
    String.raw`from\s+(?:${PYTHON})(?:\.\w+)*\s+import\s+[\w, ]+`,
    String.raw`import\s+[\w*{}, ]+\s+from\s+["']node:[\w/]+["'];?`,
    String.raw`const\s+[\w{}, ]+\s*=\s*require\(["']node:[\w/]+["']\);?`,
  ]
    .map((one) => String.raw`^\s*${one}\s*$`)
    .join('|'),
)

/** A node refuses an item with such a command. */
const isTooLong = (command: string): boolean => command.length > ITEM_LIMITS.commandMax

/** Returns whether one of these commands ran when a file was written. */
export const isWrittenBy = (commands: readonly Period[], at: number): boolean =>
  commands.some(({ from, to }) => at >= from - CLOCK_SLACK_MS && at <= to + CLOCK_SLACK_MS)

/** Returns the cause, or undefined if it is unclear. `success` is the command itself, which may write files too. */
export function causeOf(changes: readonly Changed[], steps: readonly Step[], success: Period): Cause | undefined {
  if (steps.some(({ command, isRepeatable }) => !isRepeatable || isTooLong(command))) return undefined
  // Without changed lines only the mode changed, or the file is binary.
  const edited = changes.filter(
    (one) =>
      one.added.length + one.removed.length > 0 &&
      !LOCK.test(basename(one.file)) &&
      !isWrittenBy([...steps, success], one.at),
  )
  const commands = [...new Set(steps.map(({ command }) => command))]
  const lines = edited.reduce((sum, { added, removed }) => sum + added.length + removed.length, 0)
  // The same files failed and succeeded: the failure was a chance one.
  if (edited.length === 0 && commands.length === 0) return undefined
  if (commands.length > STEPS_MAX || edited.length > FILES_MAX || lines > LINES_MAX) return undefined
  const patch = edited.map((one) => one.patch).join('')
  if (patch.length > PATCH_CHARS_MAX) return undefined
  return { steps: commands, lines: publicLines(edited), patch, files: edited.map(({ file }) => file) }
}

/** Returns the added lines if all of them are public, else none: a part of a fix would mislead. */
function publicLines(edited: readonly Changed[]): Cause['lines'] {
  const lines = edited.flatMap(({ added, file }) =>
    added.filter((line) => line.trim() !== '').map((line) => ({ file: basename(file), line })),
  )
  const isPublic = ({ file, line }: Cause['lines'][number]): boolean =>
    STANDARD_IMPORT.test(line) ||
    (SETTINGS.test(file) &&
      PLAIN_SETTING.test(line) &&
      (file === 'Makefile' ? OF_MAKE.test(line) : !SECRET_SETTING.test(line)))
  const removesCode = edited.some(
    ({ file, removed }) => !SETTINGS.test(basename(file)) && !removed.every((line) => ANY_IMPORT.test(line)),
  )
  if (removesCode || lines.length > LINES_SHOWN_MAX || !lines.every(isPublic)) return []
  return lines.map(({ file, line }) => ({ file, line: line.trim().replace(/,$/, '') }))
}

/** Builds the item to keep for a failure and its cause. */
export function fixOf(cause: Cause, { command, output }: { readonly command: string; readonly output: string }) {
  const isPrivate = cause.files.length > 0 && cause.lines.length === 0
  const commands = cause.steps.length > 0 ? ', and run the commands' : ''
  return {
    kind: 'fix' as const,
    error: output,
    action: isPrivate ? `Change ${cause.files.join(', ')} as in the patch${commands}.` : actionOf(cause),
    commands: cause.steps.map((run) => ({ run })),
    // The history of a project does not say which command failed.
    ...(command === '' || isTooLong(command) || mayHoldSecret(command) ? {} : { verify: command }),
    // Source code stays on this machine until a person shares it.
    ...(isPrivate ? { patch: cause.patch, visibility: 'private' as const } : {}),
  }
}

/** Without secrets, as others will see it. */
export const quoted = (command: string): string => `\`${withoutKeys(command)}\``

const inLines = ({ lines }: Cause): readonly string[] =>
  lines.map(({ file, line }) =>
    /^(?:#include|use|import|from|const)\b/.test(line) ? quoted(line) : `${quoted(line)} in ${file}`,
  )

const actionOf = (cause: Cause): string =>
  [
    ...(cause.steps.length > 0 ? [`Run ${cause.steps.map(quoted).join(', then ')}.`] : []),
    ...(cause.lines.length > 0 ? [`Add ${inLines(cause).join(' and ')}.`] : []),
  ].join(' ')

/** Describes the fix in a few words. */
export const causeInWords = (cause: Cause): string =>
  [
    ...cause.steps.map(quoted),
    ...(cause.lines.length > 0 ? inLines(cause) : cause.files.map((file) => `a change of ${file}`)),
  ].join(', ')
