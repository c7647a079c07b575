import type { Item } from '../../knowledge/index.ts'
import { destructiveIn, riskOf } from '../../safety/index.ts'
import { hasWord } from '../match/words.ts'
import { hasWhole } from '../mentions.ts'
import type { Detail } from '../understand.ts'

/** An argument of a command, without its quotes. */
const ARGUMENT = /(?<=[ ='"])[\w./][\w./@:-]{1,100}(?=$|[ '";])/g
/** A name with a number in it, unlike a program or a version: `preview-12`, but not `python3` or `20.1`. */
const ID = /^(?=.*[a-z])(?![a-z]+\d[\d.]*$).*\d/i
/** Commands that discard all changes. They were harmless for the files that their own error lists. */
const DISCARDS_ALL = /\bgit (?:reset --hard|clean|(?:checkout|restore) (?:--\w* )?\.(?: |$))/
const LISTED_FILE = /(?<=^\s|Merge conflict in )[\w./-]{2,100}$/gm
const ARGUMENTS_MAX = 16
/** An item's meta in the index is limited. */
const TARGETS_MAX = 3

/**
 * Returns what a solution's commands take from the text of its error, in lower case: the arguments of a destructive
 * command (`helm rollback shop`), and ids in any command (`--rolled-back 20240101_add_users`).
 */
export function targetsOf(detail: Detail, solution: Item['solution']): readonly string[] {
  const { action = '', commands = [] } = solution ?? {}
  const runs = commands.length > 0 ? commands.map(({ run }) => run) : destructiveIn(action)
  const all = runs.flatMap((run) => targetsOfCommand(detail, run)).map((value) => value.toLowerCase())
  return [...new Set(all)].slice(0, TARGETS_MAX)
}

function targetsOfCommand({ context, excerpt }: Detail, run: string): readonly string[] {
  if (DISCARDS_ALL.test(run)) return context.match(LISTED_FILE) ?? []
  const values = [...new Set(run.match(ARGUMENT))].slice(0, ARGUMENTS_MAX)
  const ids = values.filter((value) => ID.test(value) && hasWord(excerpt, value))
  // The excerpt includes the command line above the error. That often has the same first argument, a subcommand.
  const shown = values.filter((value, at) => hasWhole(at === 0 ? context : excerpt, value))
  return shown.length > 0 && riskOf(run) === 'destructive' ? [...ids, ...shown] : ids
}
