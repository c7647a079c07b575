import { basename } from 'node:path/posix'
import type { Answer, Fix } from '../answer/schemas/index.ts'
import type { ItemId } from '../common/index.ts'
import type { Cause } from './cause.ts'
import { lastArgumentOf, type Step } from './steps.ts'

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
}

const EDITS = /\b(?:add|set|edit|change|remove|replace)\b/i
/** Commands whose effect ends with their shell. Agents start a new one for each call. */
const FOR_SHELL = /^(?:export|source|cd|\.) /

/** Returns the known fixes of an answer. Notes and built-in fixes get no outcomes, and must not keep a fix from being saved. */
export const knownIn = ({ fixes, omitted, receipt }: Answer): readonly ShownFix[] =>
  fixes.flatMap(({ band, id, solution, starter }, at) => {
    if (band !== 'known' || receipt === null || starter || !solution) return []
    const { action, commands = [], patch } = solution
    const hasEdit = patch !== undefined || EDITS.test(action.replaceAll(/`[^`]*`/g, ''))
    // The rest of a shortened fix may ask for more edits.
    const isCut = at === 0 && omitted?.some((part) => part === 'action' || part === 'patch')
    const runs = commands.map(({ run }) => run)
    return [{ receipt, item: id, commands: runs, hasEdit, action: isCut ? '' : action, patch }]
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

export const isApplied = (fix: ShownFix, steps: readonly Step[]): boolean =>
  fix.commands.length > 0 &&
  fix.commands.every((run) => steps.some(({ command }) => normalised(command) === normalised(run)))

/** Returns the known fix that was applied since the error last occurred; of several, the one with the most commands. */
export const appliedOf = (known: readonly ShownFix[], steps: readonly Step[]): ShownFix | undefined =>
  known
    .filter((fix) => isApplied(fix, steps) && steps.some((one) => !one.isSpent && isOfFix(fix, one)))
    .toSorted((a, b) => b.commands.length - a.commands.length)[0]

/** Returns whether the same error shows that an applied fix does not help. A later `git clean` may have undone it. */
export function hasFailed(fix: ShownFix, steps: readonly Step[]): boolean {
  const [last, ...later] = steps.slice(steps.findLastIndex((step) => isOfFix(fix, step)))
  // A command in the background may need more time.
  return (
    !last?.isUnfinished && !fix.commands.some((run) => FOR_SHELL.test(run)) && later.every((one) => one.isRepeatable)
  )
}

/** Returns the known fix whose commands were the only change. `steps`: those that ended the failure. */
export function workedOf(
  known: readonly ShownFix[],
  steps: readonly Step[],
  isEdited: boolean,
): ShownFix | undefined {
  const isOnlyChange = (fix: ShownFix): boolean =>
    isApplied(fix, steps) && steps.every((step) => step.isSpent || isOfFix(fix, step)) && (!isEdited || fix.hasEdit)
  return known.filter(isOnlyChange).toSorted((a, b) => b.commands.length - a.commands.length)[0]
}

/** Returns lines without their order, white space and trailing commas. */
const bare = (lines: readonly string[]): string =>
  lines
    .map((line) => line.replaceAll(/\s|,\s*$/g, ''))
    .toSorted()
    .join('\n')

/** Returns whether a cause is only the edit of a fix without commands: its patch, or the lines that its action adds. */
export function isEditOf({ action = '', commands, patch }: ShownFix, cause: Cause): boolean {
  if (commands.length > 0 || cause.steps.length > 0 || cause.files.length === 0) return false
  const changed = (diff: string): string => bare(diff.match(/^(?:\+(?!\+\+ )|-(?!-- )).*/gm) ?? [])
  if (patch !== undefined)
    return cause.files.every((file) => patch.includes(basename(file))) && changed(patch) === changed(cause.patch)
  // In other wordings, quoted code may be the fault.
  const quoted = action.startsWith('Add `') ? action.replaceAll(/ instead of `[^`]*`/g, '').split('`') : []
  const isInPlace = !action.includes('` in ') || cause.files.every((file) => action.includes(basename(file)))
  const added = quoted.filter((_, at) => at % 2 === 1)
  return isInPlace && added.length > 0 && bare(added) === bare(cause.lines.map(({ line }) => line))
}

/** Returns false if a cause may be the known fix in another form: an edit, or `pnpm add zod` for `npm install zod`. */
export function isOtherFix(
  { files, steps }: Cause,
  { action = '', commands, hasEdit }: Pick<ShownFix, 'action' | 'commands' | 'hasEdit'>,
): boolean {
  const objects = new Set(commands.length > 0 ? commands.map(lastArgumentOf) : action.split(/[\s`'",;()]|\.(?!\S)/))
  return !(hasEdit && files.length > 0) && !steps.some((step) => objects.has(lastArgumentOf(step)))
}
