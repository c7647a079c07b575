import { basename } from 'node:path/posix'
import type { ItemId } from '../../common/index.ts'
import type { Answer, Fix } from '../../engine/index.ts'
import type { Cause } from './cause.ts'
import type { Step } from './steps.ts'

/* Decides whether a known fix was applied, and whether the next run of the command says anything about it. */

/** The known fix that was shown for a failure. */
export interface ShownFix {
  readonly receipt: string
  readonly item: ItemId
  readonly commands: readonly string[]
  /** The fix asks for an edit too. */
  readonly hasEdit: boolean
  readonly action?: string
  readonly patch?: string | undefined
  /** The fix is unconfirmed because it has failed. */
  readonly isDoubted?: boolean
}

interface Attempt {
  readonly shown: ShownFix | undefined
  readonly steps: readonly Step[]
}

const EDITS = /\b(?:add|set|edit|change|remove|replace)\b/i
/** Commands whose effect ends with their shell. Agents start a new one for each call. */
const FOR_SHELL = /^(?:export|source|cd|\.) /

/** Returns the known fixes of an answer. Notes and built-in fixes get no outcomes, and must not keep a fix from being saved. */
export const knownIn = ({ fixes, omitted, receipt }: Answer): readonly ShownFix[] =>
  fixes.flatMap(({ band, doubt, id, solution, starter, trust }, at) => {
    const isDoubted = band === 'unconfirmed' && doubt === 'failed' && trust !== 'new'
    if ((band !== 'known' && !isDoubted) || receipt === null || starter || !solution) return []
    const { action, commands = [], patch } = solution
    const hasEdit = patch !== undefined || EDITS.test(action.replaceAll(/`[^`]*`/g, ''))
    // The rest of a shortened fix may ask for more edits.
    const isCut = at === 0 && omitted?.some((part) => part === 'action' || part === 'patch')
    const runs = commands.map(({ run }) => run)
    return [{ receipt, item: id, commands: runs, hasEdit, action: isCut ? '' : action, patch, isDoubted }]
  })

/** Returns the narrowest visibility of the known items, if it is limited. A patch is private only because it is code. */
export function narrowestIn(fixes: readonly Fix[]): Fix['visibility'] {
  const known = fixes.filter(({ band, solution }) => band === 'known' && solution?.patch === undefined)
  return narrowestOf(known.map(({ visibility }) => visibility))
}

/** Returns the narrowest visibility; undefined if none is narrower than the swarm. */
export const narrowestOf = (all: readonly (string | undefined)[]): Fix['visibility'] =>
  (['private', 'project'] as const).find((one) => all.includes(one))

/** Removes differences in spelling that do not change what a command does. */
const normalised = (command: string): string =>
  command
    .trim()
    .replace(/^npm run-script /, 'npm run ')
    .replace(/(?<=^(?:npm|pnpm|yarn|make)\b.*) (?:-s|--silent)(?!\S)/, '')

const isOfFix = ({ commands }: ShownFix, { command }: Step): boolean =>
  commands.some((run) => normalised(run) === normalised(command))

export const isApplied = ({ shown, steps }: Attempt): boolean =>
  shown !== undefined &&
  shown.commands.length > 0 &&
  shown.commands.every((run) => steps.some(({ command }) => normalised(command) === normalised(run)))

/** Returns the known fix that was applied since the error last occurred; of several, the one with the most commands. */
export const appliedOf = (known: readonly ShownFix[], steps: readonly Step[]): ShownFix | undefined =>
  known
    .filter(
      (shown) => isApplied({ shown, steps }) && steps.some((one) => !one.isFailedAttempt && isOfFix(shown, one)),
    )
    .toSorted((a, b) => b.commands.length - a.commands.length)[0]

/** Returns whether the same error shows that the fix does not help. A later step, such as `git clean`, may have undone it. */
export function hasFailed({ shown, steps }: Attempt): boolean {
  if (!shown || !isApplied({ shown, steps }) || shown.commands.some((run) => FOR_SHELL.test(run))) return false
  // A command in the background may need more time.
  if (steps.findLast((step) => isOfFix(shown, step))?.isUnfinished) return false
  return steps.slice(steps.findLastIndex((step) => isOfFix(shown, step)) + 1).every((step) => step.isRepeatable)
}

/** Returns whether a success is due to the fix: nothing else was run or edited since the error last occurred. */
export const hasWorked = ({ shown, steps }: Attempt, isEdited: boolean): boolean =>
  shown !== undefined &&
  isApplied({ shown, steps }) &&
  steps.every((step) => step.isFailedAttempt === true || isOfFix(shown, step)) &&
  (!isEdited || (shown.hasEdit && !shown.isDoubted))

/** Removes white space, and the comma that a line gets when another follows it. */
const bare = (line: string): string => line.replaceAll(/\s/g, '').replace(/,$/, '')

const isSame = (some: readonly string[], others: readonly string[]): boolean =>
  some.toSorted().join('\n') === others.toSorted().join('\n')

/** Returns the lines that a patch adds and removes, without one that only gets a comma or a line break. */
function linesOf(patch: string): Readonly<Record<'added' | 'removed', readonly string[]>> {
  const changes = patch.replaceAll(/\r|^\\.*\n/gm, '').replaceAll(/^-(.*)\n\+\1,?$/gm, '')
  const after = (sign: RegExp): readonly string[] => (changes.match(sign) ?? []).map(bare).filter(Boolean)
  return { added: after(/(?<=^\+(?!\+\+ )).*/gm), removed: after(/(?<=^-(?!-- )).*/gm) }
}

const quotesIn = (text: string): readonly string[] =>
  text
    .split('`')
    .filter((_, at) => at % 2 === 1)
    .map(bare)
/** Returns the key of a setting or the name of a dependency; undefined for a version alone. */
const keyOf = (line: string): string | undefined => /^\W*[a-z][\w@/.-]*/i.exec(line)?.[0]

/**
 * Returns whether an edit does exactly what an action says. Only "Add `new` in FILE instead of `old`" and "Change `old`
 * to `new`" are understood, with their synonyms: in other wordings, quoted code may be the fault.
 */
function isEditIn(action: string, names: readonly string[], { added, removed }: ReturnType<typeof linesOf>): boolean {
  const wanted = action
    .replace(/^(?:change|replace) `[^`]*` (?:to|with) /i, 'Add ')
    .replaceAll(/ instead of `[^`]*`/g, '')
  if (!/^(?:add|put|set|use|write) `/i.test(wanted)) return false
  const words = wanted.split(/[\s`/,;:()]|\.(?!\S)/)
  // A captured import names no file.
  const isInPlace = /^\w+ `[^`]*`(?: and `[^`]*`)*\.?$/.test(wanted) || names.every((name) => words.includes(name))
  const lines = quotesIn(wanted).filter((code) => !names.includes(basename(code)))
  const isReplaced = (line: string): boolean =>
    quotesIn(action).includes(line) || added.some((one) => keyOf(one) === keyOf(line))
  return isInPlace && isSame(added, lines) && removed.length <= added.length && removed.every(isReplaced)
}

/** Returns whether a cause is only the edit of a fix without commands: its patch, or the lines that its action quotes. */
export function isEditOf(
  { action = '', commands, patch }: ShownFix,
  cause: Pick<Cause, 'files' | 'patch' | 'steps'> & Partial<Pick<Cause, 'lines'>>,
): boolean {
  const edit = linesOf(cause.patch)
  // Lines are compared without their order and white space, so an edit that changes only those would match any such patch.
  if (commands.length > 0 || cause.steps.length > 0 || isSame(edit.added, edit.removed)) return false
  const names = cause.files.map((file) => basename(file))
  // An action quotes the lines of a Maven dependency as one.
  const joined =
    cause.lines?.length && names.includes('pom.xml') ? cause.lines.map(({ line }) => bare(line)) : edit.added
  if (patch === undefined) return [edit.added, joined].some((added) => isEditIn(action, names, { ...edit, added }))
  const { added, removed } = linesOf(patch)
  const patched = patch.match(/(?<=^(?:\+\+\+|---) )\S+/gm)?.map((file) => basename(file)) ?? names
  return names.every((name) => patched.includes(name)) && isSame(edit.added, added) && isSame(edit.removed, removed)
}
