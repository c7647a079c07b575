import type { Item } from '../../knowledge/index.ts'
import { riskOf } from '../../privacy/safety/index.ts'
import { decidingNames, fileName } from '../match/names.ts'
import { hasWord } from '../match/words.ts'
import { hasWhole, instructionsOf } from '../mentions.ts'
import type { Detail } from '../understand.ts'
import type { Conditions } from './meta.ts'

/** Shorter values occur in any sentence, apart from ports. */
const VALUE_CHARS_MIN = 3
/** An item's meta in the index is limited. */
const BOUND_MAX = 8
/** A name that no sentence has by chance: `JWT_SECRET`, `ext-gd`, `libGL.so.1`. */
const IDENTIFIER = /(?<![\w./-])[A-Za-z][A-Za-z\d]{0,40}(?:[_.-][A-Za-z\d]{1,40}){1,8}(?![\w/-])/g
/** Stands for a value that a shape lacks; no question has it. */
const PLACEHOLDER = /<[a-z-]+>/
/** An argument of a command, without its quotes. */
const ARGUMENT = /(?<=[ ='"])[\w./][\w./@:-]{1,100}(?=$|[ '";])/g

/**
 * Returns the values of an error that its solution is meant for, in lower case: those of the message that it names, the
 * files that it patches, and what a destructive command takes from the output.
 */
export function boundTo(
  { excerpt, primary }: Detail,
  { solution, title }: Item,
  builtIn?: Conditions,
): readonly string[] {
  if (builtIn?.anyName || builtIn?.general || builtIn?.names) return []
  const { message = '', params = [] } = primary ?? {}
  // The commands of a built-in fix have examples, which an answer replaces or leaves out.
  const said = (builtIn ? `${title}\n${solution?.action}` : instructionsOf(solution)).toLowerCase()
  const values = params.flatMap(({ kind, value }) =>
    kind === 'path' ? fileName(value) : kind === 'number' ? [] : value,
  )
  const named = [...values, ...(builtIn ? [] : (message.match(IDENTIFIER) ?? []))].filter(
    (value) => (value.length >= VALUE_CHARS_MIN || /^\d\d$/.test(value)) && hasWord(said, value.toLowerCase()),
  )
  if (builtIn?.isSpecial && !builtIn.near && named.length === 0)
    named.push(...(primary ? decidingNames(primary) : []))
  const patched = (solution?.patch?.match(/(?<=^\+\+\+ )\S+/gm) ?? []).map(fileName)
  const targets = (builtIn ? [] : (solution?.commands ?? []))
    .filter(({ run }) => riskOf(run) === 'destructive')
    .flatMap(({ run }) => run.match(ARGUMENT)?.slice(1) ?? [])
  const shown = [
    ...patched.filter((file) => hasWord(excerpt, file)),
    ...targets.filter((value) => hasWhole(excerpt, value)),
  ]
  const text = `${message}\n${excerpt}`.toLowerCase()
  return [...new Set([...named, ...shown].map((value) => value.toLowerCase()))]
    .filter((value) => hasWord(text, value) && !PLACEHOLDER.test(value))
    .slice(0, BOUND_MAX)
}
