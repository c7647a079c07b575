import { basename } from 'node:path/posix'
import { anyOf, ITEM_LIMITS } from '../common/index.ts'
import type { ChangedFile, FileChange } from '../repository/index.ts'
import { type Failure, isDuring } from './failures.ts'
import { isSource } from './file-kinds.ts'
import { type PublicLine, publicLines } from './public-lines.ts'
import type { Reason } from './reasons.ts'
import { GENERATED, type Step, SWITCHES } from './steps.ts'

/* Decides what ended a failure, or says why that is no fix. */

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

/** Limits of a fix. More is other work, in which the fix cannot be told from the rest. */
const STEPS_MAX = 3
export const FILES_MAX = 10
const LINES_MAX = 100
const PATCH_CHARS_MAX = 8_000

export const LOCK = /(?:^|[-.])lock(?:$|\.|file)|^(?:go\.sum|npm-shrinkwrap\.json|gradle\.lockfile)$/i
/** Documents, and the data that servers write at any time. They fix only an error that names them. */
const BESIDE = /\.(?:md|rst|adoc|pid|(?:db|sqlite3?)(?:-\w+)?)$/i
/** Git commands that stash or revert edits. */
const UNDOES = /^(?:\(cd \S+ && )?git (?:restore|stash|checkout (?:--|\.))(?: [^;&|]*|\))?$/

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

/** Further arguments of a check that select files or tests, or let more pass. */
const NARROWS = /^ (?!--\w)| --\S*(?:ignore|exclude|skip|pattern|grep|filter|pass|warnings|only)/i

/** Returns whether a script of `package.json` lost a command, or a check got arguments that make it do less. */
function checksLess(before: string, after: string): boolean {
  const [, name, old = ''] = CHECK_SCRIPT.exec(before) ?? []
  const [, other, now = ''] = CHECK_SCRIPT.exec(after) ?? []
  if (name === undefined || name !== other || now === old) return false
  const kept = old.replace(/ --max-warnings[ =]\d+/, '')
  const isNarrowed = !name.startsWith('build') && now.startsWith(kept) && NARROWS.test(now.slice(kept.length))
  return isNarrowed || now.split('&&').length < old.split('&&').length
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

/** A node refuses an item with such a command. */
export const isTooLong = (command: string): boolean => command.length > ITEM_LIMITS.commandMax

/** Returns whether a changed file is an edit that may matter to a failure. What a command writes is its output. */
export function isEdit({ commands, edited, editing, output }: Failure, { at, file }: ChangedFile): boolean {
  const name = basename(file)
  if (LOCK.test(name) || GENERATED.test(file) || (BESIDE.test(name) && !output.includes(name))) return false
  return edited.has(file) || editing.some((line) => line.includes(name)) || !isDuring(commands, at)
}

/** Returns the steps and edits that ended a failure. A spent one counts only if nothing else explains the success. */
export function changesOf<Change extends ChangedFile>(failure: Failure, changed: readonly Change[]) {
  const { againAt = -Infinity, claimed } = failure
  const hasWritten = (step: Step): boolean => changed.some(({ at }) => isDuring([step], at))
  // Git may take an attempt back.
  const all = failure.steps.filter((step) => !UNDOES.test(step.command) || hasWritten(step))
  const edits = changed.filter((one) => isEdit(failure, one))
  const isClaimed = (at: number): boolean => claimed.some(({ from, to }) => at > from && at < to)
  const own = edits.filter(({ at }) => !isClaimed(at))
  const fresh = own.filter(({ at }) => at > againAt)
  const isExplained = fresh.length > 0 || all.some(({ isSpent }) => !isSpent)
  // An attempt whose files are still there, such as an installation, may have prepared the next one.
  const hasPrepared = (step: Step): boolean => hasWritten(step) && !isClaimed(step.to)
  const steps = isExplained ? all.filter((step) => !step.isSpent || hasPrepared(step)) : all
  const isOwnWork = failure.isOwn === true && edits.some(({ file }) => isSource(file))
  return { steps, edits: fresh.length > 0 ? fresh : isExplained ? own : edits, isOwnWork }
}

/** Returns the fix that these changes make for a failure, or the reason why they make none. */
export function causeOf(changes: readonly FileChange[], all: readonly Step[], output: string): Cause | Reason {
  // A script prints the commands that it runs, and repeating one of them repairs nothing.
  const steps = all.filter(({ command }) => !output.includes(`\n> ${command}\n`))
  const edits = changes.filter(({ added, removed }) => added.length + removed.length > 0)
  const commands = [...new Set(steps.map(({ command }) => command))]
  const files = [...new Set(edits.map(({ file }) => file))]
  const patch = edits.map((one) => one.patch).join('')
  const lines = edits.reduce((sum, { added, removed }) => sum + added.length + removed.length, 0)
  // A command may have failed unseen. The success speaks for it only if nothing else can explain that.
  const isUnproven = ({ command }: Step): boolean => steps.every((one) => one.command !== command || one.isUnfinished)

  if (commands.some((command) => SWITCHES.test(command))) return 'switched'
  if (edits.some((one) => hidesFailure(one, output)) || commands.some((one) => fakesTarget(one, output)))
    return 'hides'
  if (steps.some(({ command, isRepeatable }) => !isRepeatable || isTooLong(command))) return 'unsafe'
  if (changes.some((one) => !edits.includes(one) && mayMatter(one, output))) return 'unseen'
  if (commands.length + files.length === 0) return 'unchanged'
  if (files.length === 0 && steps.every(({ isChance }) => isChance)) return 'chance'
  if (steps.some(isUnproven) && commands.length + files.length > 1) return 'unclear'
  if (commands.length > STEPS_MAX || files.length > FILES_MAX || lines > LINES_MAX || patch.length > PATCH_CHARS_MAX)
    return 'large'
  return { steps: commands, lines: publicLines(edits), patch, files, places: [...new Set(edits.map(placeOf))] }
}

/** Returns whether a change without lines may be the fix: a mode, an empty file, or a binary file that the error names. */
const mayMatter = ({ file, patch }: FileChange, output: string): boolean =>
  !patch.includes('\nBinary files ') || output.includes(basename(file))

/** Returns whether a command only marks the target that `make` failed to build as up to date. */
const fakesTarget = (command: string, output: string): boolean =>
  command.startsWith('touch ') && output.includes(` ${command.slice('touch '.length)}] Error `)

function placeOf({ file, patch }: FileChange): string {
  const [, start, unchanged = ''] = /^@@ -(\d+).*\n((?: .*\n)*)/m.exec(patch) ?? []
  return start === undefined || start === '0' ? file : `${file}:${Number(start) + unchanged.split('\n').length - 1}`
}
