import { basename } from 'node:path/posix'
import { anyOf, ITEM_LIMITS } from '../../common/index.ts'
import { withoutOptions } from './other-call.ts'
import { type PublicLine, publicLines } from './public-lines.ts'
import { GENERATED, type Period, type Step } from './steps.ts'
import type { ChangedFile, FileChange } from './workspace.ts'

/*
 * Decides what made a failing command succeed. If the cause is unclear, nothing is captured.
 */

export interface Cause {
  /** Commands, in order. */
  readonly steps: readonly string[]
  readonly lines: readonly PublicLine[]
  /** Edits by hand; empty when there were none. */
  readonly patch: string
  readonly files: readonly string[]
  /** The files, each with its first changed line if that is known. */
  readonly places: readonly string[]
}

/** The passing run, which may write files too. */
export interface Success extends Period {
  /** Commands that edited files in the same line, such as `sed -i … &&`. */
  readonly edit?: string | undefined
  readonly shell?: ReadonlySet<string> | undefined
}

const STEPS_MAX = 3
const FILES_MAX = 5
const LINES_MAX = 30
const PATCH_CHARS_MAX = 8_000
/** Tolerance for the time stamps of files, milliseconds. Small, because agents edit right before and after a command. */
export const SLACK_MS = { before: 10, after: 1 } as const

export const LOCK = /(?:^|[-.])lock(?:$|\.|file)|^(?:go\.sum|npm-shrinkwrap\.json|gradle\.lockfile)$/i
/** Files that both people and package managers write. */
const MANIFEST = /(?:^|\/)(?:Cargo\.toml|go\.mod|package\.json)$/
const ADDS_PACKAGES = /^(?:\(cd \S+ && )?(?:npm|pnpm|yarn|bun|cargo) (?:install|add|i)(?: [^;&|]*|\))?$/
/** A key of a manifest that an installation writes only if it is one of its arguments. */
const OWN_KEY = /^"?(?!(?:name|version|packageManager)["=]|@types\/)([^"=]+)(?:":|=)"(?![\w+]+:|\.\.?\/)/
const CLEANS = /\brm |clean\b/
const CHANGES_MODE = /^(?:sudo )?ch(?:mod|own) [^;&|]*$/

/** Documentation, which fixes only an error that names it. */
export const PROSE = /\.(?:md|rst|adoc)$/i

/** Code that hides a failure. */
const HIDES_FAILURE = anyOf([
  // It ignores the exit code of a check, or replaces the check
  /(?:test|spec|jest|lint|check|build|tsc|make)\b[^|]{0,200}\|\| *(?:true|exit 0)\b/,
  /"(?:test|lint|(?:type-?)?check|build)": "(?:true|exit 0|echo\b[^&;|>]*)"/,
  // It skips a test
  /\b(?:it|test|describe)\.(?:skip|only)\(|\bx(?:it|describe)\(|@(?:pytest\.mark|unittest)\.skip\b|\bt\.Skip\(|#\[ignore\b|@Disabled\b/,
  /--(?:ignore|deselect)[= ]\S{0,200}test_|<(?:skipTests|maven\.test\.(?:skip|failure\.ignore)|testFailureIgnore)>true/,
  /@(?:Ignore|pytest\.mark\.xfail|unittest\.expectedFailure)\b|\bignoreFailures ?= ?true|^addopts\b.{0,200}[ "']-[km] /,
  /(?:exclude|[Ii]gnore)[^*]{0,200}\w\.(?:test|spec)\.[cm]?[jt]sx?\b/,
  // It turns warnings, type checks or a guard off
  /\bC(?:XX|PP)?FLAGS\b.{0,200}\s-w(?!\S)|"(?:strict\w*|no(?:Implicit|Unused|Unchecked)\w+)": false|"noCheck": true/,
  /@ts-(?:ignore|nocheck)\b|\beslint-disable|\bignore(?:_errors|BuildErrors|DuringBuilds) ?[:=] ?(?:[Tt]rue|yes)/,
  /# (?:noqa|type: ignore|pylint: disable|rubocop:disable)\b|\/\/ ?(?:nolint|biome-ignore)\b|#!?\[allow\(|@SuppressWarnings\(/,
  /\bfailed_when: (?:[Ff]alse|no)\b|\bprevent_destroy *= false/,
])
/** Settings that choose the tests to run, and errors that they can correct. */
const SELECTS_TESTS =
  /^\s*"?(?:testpaths|norecursedirs|python_files|collect_ignore\w*|test(?:Match|Regex|PathIgnorePatterns))\b/
const NO_TESTS = /\bno tests? (?:files )?(?:found|ran)\b/i
/** A rule of a linter that is turned off or down to a warning. */
const RULE_OFF = /: \[?['"](?:off|warn)['"]/
const LINT_SETTINGS = /(?:es|ox)lint|^biome\.json/
const TEST_FILE = /[._](?:test|spec)\.\w+$|^test_.*\.py$/
const CHECK_SCRIPT = /^\s*"((?:test|lint|(?:type-?)?check|build)[\w:-]*)": "(.*)",?$/

/** Returns whether a script of `package.json` lost a command, or a check got arguments that do not only configure it. */
function checksLess(before: string, after: string): boolean {
  const [, name, old = ''] = CHECK_SCRIPT.exec(before) ?? []
  const [, other, now = ''] = CHECK_SCRIPT.exec(after) ?? []
  if (name === undefined || name !== other || now === old) return false
  const hasMore = withoutOptions(now).startsWith(`${withoutOptions(old).replace(/ --max-warnings[ =]\d+/, '')} `)
  return (hasMore && !name.startsWith('build')) || now.split('&&').length < old.split('&&').length
}

function hidesFailure({ added, file, patch, removed }: FileChange, output: string): boolean {
  const hiding = (lines: readonly string[]): number => lines.filter((line) => HIDES_FAILURE.test(line)).length
  return (
    hiding(added) > hiding(removed) ||
    (LINT_SETTINGS.test(basename(file)) && added.some((line) => RULE_OFF.test(line))) ||
    (added.some((line) => SELECTS_TESTS.test(line)) && !NO_TESTS.test(output)) ||
    (basename(file) === 'package.json' && removed.some((old) => added.some((line) => checksLess(old, line)))) ||
    (patch.includes('\ndeleted file ') && TEST_FILE.test(basename(file))) ||
    // A new snapshot accepts the result that failed.
    file.endsWith('.snap')
  )
}

/** A changed line `version` just below the line `name`: the version of the project itself, not of a dependency. */
const OWN_VERSION =
  /^ \s*"?name"? ?[:=].*\n(?: .*\n)?-(\s*"?version"? ?[:=].*)\n(?:-.*\n)*\+(\s*"?version"? ?[:=].*)$/m

/** Removes a new version number of the project itself, unless the error is about a version or a release. */
function withoutOwnVersion(change: FileChange, output: string): readonly FileChange[] {
  const [, before, after = ''] =
    (!/version|already exists|publish/i.test(output) && OWN_VERSION.exec(change.patch)) || []
  if (before === undefined || !/(?:^|\/)(?:package\.json|Cargo\.toml|pyproject\.toml)$/.test(change.file))
    return [change]
  const added = change.added.toSpliced(change.added.indexOf(after), 1)
  const removed = change.removed.toSpliced(change.removed.indexOf(before), 1)
  return added.length + removed.length > 0 ? [{ ...change, added, removed }] : []
}

const withoutSpace = (lines: readonly string[]): string => lines.join('').replaceAll(/\s/g, '')

/** A node refuses an item with such a command. */
export const isTooLong = (command: string): boolean => command.length > ITEM_LIMITS.commandMax

/** Returns whether one of these commands was running when a file was written. */
export const isWrittenBy = (commands: readonly Period[], at: number): boolean =>
  commands.some(({ from, to }) => at >= from - SLACK_MS.before && at <= to + SLACK_MS.after)

const isEditedInline = (file: string, { edit }: Success): boolean => edit?.includes(basename(file)) ?? false

function isByHand(
  { at, firstAt = at, file, isCleaned }: ChangedFile,
  steps: readonly Step[],
  success: Success,
): boolean {
  if (isEditedInline(file, success)) return true
  if (isCleaned && steps.some(({ command }) => CLEANS.test(command))) return false
  const writers = steps.filter(({ command }) => !CHANGES_MODE.test(command))
  return !isWrittenBy([...steps, success], at) || !isWrittenBy([...writers, success], firstAt)
}

/** Returns whether a manifest that a command wrote last has a line that the command does not write. */
function hidesEdit({ added, at, file, patch, removed }: FileChange, steps: readonly Step[]): boolean {
  const commands = steps.filter(({ from }) => from <= at + SLACK_MS.before).map(({ command }) => command)
  const old = withoutSpace(removed)
  const lines = added.map((line) => withoutSpace([line]).replace(/,$/, '')).filter((line) => !old.includes(line))
  // `go mod tidy` never adds a `replace` directive.
  if (basename(file) === 'go.mod')
    return lines.some((line) => line.includes('=>')) && !commands.some((one) => /\bgo mod edit\b/.test(one))
  if (patch.includes('\nnew file ') || !isWrittenBy(steps, at) || !commands.every((one) => ADDS_PACKAGES.test(one)))
    return false
  const words = commands.join(' ').split(/[ '")]|\b@/)
  return lines.flatMap((line) => OWN_KEY.exec(line)?.[1] ?? []).some((key) => !words.includes(key))
}

/** Returns whether a change by hand may be the fix, although a patch cannot show it: a mode, an empty or a binary file. */
function isBeyondPatch(change: FileChange, steps: readonly Step[], success: Success, output: string): boolean {
  const { added, at, file, patch, removed } = change
  if (added.length + removed.length > 0 || PROSE.test(file) || GENERATED.test(file)) return false
  if (!mayBeEdit(change, steps, success) || !isByHand(change, steps, success)) return false
  // Servers write databases and caches at any time.
  if (patch.includes('\nBinary files ')) return output.includes(basename(file))
  return !isWrittenBy(steps, at) && !steps.some(({ command }) => command.includes(basename(file)))
}

/** Returns false for a file that is no edit, whatever its lines are. */
export const mayBeEdit = (changed: ChangedFile, steps: readonly Step[], success: Success): boolean =>
  !LOCK.test(basename(changed.file)) &&
  (changed.isSource === true || MANIFEST.test(changed.file) || isByHand(changed, steps, success))

/** Returns the cause, or undefined if it is unclear. `output` is the output of the failed run. */
export function causeOf(
  changes: readonly FileChange[],
  all: readonly Step[],
  success: Success,
  output: string,
): Cause | undefined {
  // Two agents work in one folder: it is unclear whose commands and edits helped.
  if (new Set([...all, success].flatMap(({ session }) => session ?? [])).size > 1) return undefined
  if (changes.some((change) => isBeyondPatch(change, all, success, output))) return undefined
  const edited = changes
    .flatMap((change) => withoutOwnVersion(change, output))
    .filter((change) => {
      const { added, at, file, removed } = change
      // Without changed lines only the mode changed, or the file is binary.
      if (added.length + removed.length === 0 || !mayBeEdit(change, all, success)) return false
      const isNamed = output.includes(basename(file))
      if (isByHand(change, all, success)) return isNamed || !PROSE.test(file)
      if (MANIFEST.test(file)) return hidesEdit(change, all)
      // Any command may run a formatter, whose time stamp hides the edit before it.
      return change.isSource && (isNamed || isWrittenBy(all, at)) && withoutSpace(added) !== withoutSpace(removed)
    })
  // `npm pkg set` may have changed a script.
  const suspects = [...edited, ...changes.filter(({ file }) => MANIFEST.test(file))]
  if (suspects.some((change) => hidesFailure(change, output))) return undefined
  // The line edited a file that is ignored, or outside the project.
  if (success.edit !== undefined && !edited.some(({ file }) => isEditedInline(file, success))) return undefined
  // An attempt that did not help counts if a file it wrote is still changed, or if nothing followed: a service takes time to start.
  const isFollowed =
    all.some(({ isFailedAttempt }) => !isFailedAttempt) || edited.some(({ at }) => at > (all.at(-1)?.to ?? 0))
  const steps = all
    .filter(({ command }) => !isBeside(command, output))
    .filter((one) => !one.isFailedAttempt || !isFollowed || changes.some(({ at }) => isWrittenBy([one], at)))
  if (steps.some(({ command, isRepeatable }) => !isRepeatable || isTooLong(command) || fakesTarget(command, output)))
    return undefined
  const commands = [...new Set(steps.map(({ command }) => command))]
  const files = [...new Set(edited.map(({ file }) => file))]
  const lines = edited.reduce((sum, { added, removed }) => sum + added.length + removed.length, 0)
  // Nothing that matters changed between failure and success, so the command is flaky.
  if (edited.length === 0 && steps.every(({ isChance }) => isChance)) return undefined
  // A command may have failed unseen. The success speaks for it only if nothing else can explain that.
  const isUnproven = ({ command }: Step): boolean => steps.every((one) => one.command !== command || one.isUnfinished)
  if (steps.some(isUnproven) && commands.length + files.length > 1) return undefined
  if (commands.length > STEPS_MAX || files.length > FILES_MAX || lines > LINES_MAX) return undefined
  const patch = edited.map((one) => one.patch).join('')
  if (patch.length > PATCH_CHARS_MAX) return undefined
  return { steps: commands, lines: publicLines(edited), patch, files, places: [...new Set(edited.map(placeOf))] }
}

/** Returns whether a command only repeats the failed script, or makes a temporary folder that the error does not name. */
function isBeside(command: string, output: string): boolean {
  const folder = /^mkdir (?:-p )?(\/tmp\/\S+)$/.exec(command)?.[1]
  return output.includes(`\n> ${command}\n`) || (folder !== undefined && !output.includes(basename(folder)))
}

/** Returns whether a command only marks the target that `make` failed to build as up to date. */
const fakesTarget = (command: string, output: string): boolean =>
  command.startsWith('touch ') && output.includes(` ${command.slice('touch '.length)}] Error `)

/** Git commands that stash or revert edits. */
const UNDOES = /^(?:\(cd \S+ && )?git (?:restore|stash|checkout (?:--|\.))(?: [^;&|]*|\))?$/

/** Drops the steps that only reverted an attempt: they wrote none of the files that differ from the failed state. */
export const withoutUndoing = (steps: readonly Step[], changes: readonly FileChange[]): readonly Step[] =>
  steps.filter((one) => !UNDOES.test(one.command) || changes.some(({ at }) => at === 0 || isWrittenBy([one], at)))

function placeOf({ file, patch }: FileChange): string {
  const [, start, unchanged = ''] = /^@@ -(\d+).*\n((?: .*\n)*)/m.exec(patch) ?? []
  return start === undefined || start === '0' ? file : `${file}:${Number(start) + unchanged.split('\n').length - 1}`
}
