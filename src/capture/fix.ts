import { withoutKeys } from '../privacy/safety/index.ts'
import { type Cause, isTooLong } from './cause.ts'
import { isCheck } from './steps.ts'

/* Writes the cause of a success as an item, and in words. */

interface Failed {
  readonly command: string
  readonly output: string
  /** The folder of the command and that of its project, where they are known. */
  readonly cwd?: string
  readonly root?: string
}

/** Builds the item to keep for a failure and its cause. */
export function fixOf(cause: Cause, { command, output }: Failed) {
  const isCode = cause.files.length > 0 && cause.lines.length === 0
  const commands = cause.steps.length > 0 ? ', and run the commands' : ''
  // The command is unknown in Git history.
  const canVerify = command !== '' && !isTooLong(command) && isCheck(command)
  return {
    kind: 'fix' as const,
    error: output,
    // Fixes with the same error and action are one item, so the action names the lines.
    action: isCode ? `Change ${cause.places.join(', ')} as in the patch${commands}.` : actionOf(cause),
    commands: cause.steps.map((run) => ({ run })),
    ...(canVerify ? { verify: command } : {}),
    // The patch stays on this machine; a team project shares its files and its commit.
    ...(isCode ? { patch: cause.patch } : {}),
  }
}

/** Returns a command in backticks and without secrets, as others will see it. */
export const quoted = (command: string): string => `\`${withoutKeys(command)}\``

const inLines = ({ lines }: Cause): readonly string[] =>
  lines.map(({ file, line, replaced }) => {
    const place = /^(?:#include|use|import|from|const)\b/.test(line) ? '' : ` in ${file}`
    return `${quoted(line)}${place}${replaced === undefined ? '' : ` instead of ${quoted(replaced)}`}`
  })

const actionOf = (cause: Cause): string =>
  [
    // The edit comes first, because a command such as `bundle install` reads it.
    ...(cause.lines.length > 0 ? [`Add ${inLines(cause).join(' and ')}.`] : []),
    ...(cause.steps.length > 0 ? [`Run ${cause.steps.map(quoted).join(', then ')}.`] : []),
  ].join(' ')

/** Describes the fix in a few words. */
export const causeInWords = (cause: Cause): string =>
  [
    ...cause.steps.map(quoted),
    ...(cause.lines.length > 0 ? inLines(cause) : cause.files.map((file) => `a change of ${file}`)),
  ].join(', ')
