import type { ItemId } from '../../common/index.ts'
import type { Answer } from '../../engine/index.ts'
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
}

interface Attempt {
  readonly shown: ShownFix | undefined
  readonly steps: readonly Step[]
}

const EDITS = /\b(?:add|set|edit|change|remove|replace)\b/i
/** Commands whose effect ends with their shell. Agents start a new one for each call. */
const FOR_SHELL = /^(?:export|source|cd|\.) /

/** Returns the known fixes of an answer. A built-in one counts only in first place, since it gets no outcomes. */
export const knownIn = ({ fixes, receipt }: Answer): readonly ShownFix[] =>
  fixes.flatMap(({ band, id, solution, starter }, at) => {
    if (band !== 'known' || receipt === null || (starter && at > 0)) return []
    const { action = '', commands = [], patch } = solution ?? {}
    const hasEdit = patch !== undefined || EDITS.test(action.replaceAll(/`[^`]*`/g, ''))
    return [{ receipt, item: id, commands: commands.map(({ run }) => run), hasEdit, action, patch }]
  })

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
  (!isEdited || shown.hasEdit)

/** Removes white space, and the comma that a line gets when another follows it. */
const bare = (line: string): string => line.replaceAll(/\s/g, '').replace(/,$/, '')

/** Returns the lines that a patch adds and removes, without those whose layout alone changes. */
function linesOf(patch: string): Readonly<Record<'added' | 'removed', ReadonlySet<string>>> {
  const [added, removed] = [/^\+(?!\+\+ ).*/gm, /^-(?!-- ).*/gm].map(
    (sign) => new Set((patch.match(sign) ?? []).map((line) => bare(line.slice(1))).filter(Boolean)),
  ) as [Set<string>, Set<string>]
  return { added: added.difference(removed), removed: removed.difference(added) }
}

/** Code in an action, unless it is to go away. */
const NEW_CODE = /\b(?:instead of|not|replace|remove|delete|from) `[^`]*`|`([^`]*)`/gi

/** Returns whether a cause is only the edit of a fix without commands: its patch, or lines that its action quotes. */
export function isEditOf({ action = '', commands, patch }: ShownFix, cause: Pick<Cause, 'patch' | 'steps'>): boolean {
  const { added, removed } = linesOf(cause.patch)
  if (commands.length > 0 || cause.steps.length > 0 || added.size + removed.size === 0) return false
  if (patch === undefined) {
    const quoted = new Set(Array.from(action.matchAll(NEW_CODE), ([, code = '']) => bare(code)))
    return added.isSubsetOf(quoted) && removed.size <= added.size
  }
  const known = linesOf(patch)
  return added.symmetricDifference(known.added).size + removed.symmetricDifference(known.removed).size === 0
}
