import { parse } from 'unbash'
import { commandsIn } from './call.ts'
import type { Way } from './difference.ts'

/* A habit is a way for any program: an argument that the shell refused, and that worked when it was quoted. */

/** Characters that shells read themselves, and that file names and options may have. */
const SPECIAL = /[[?*(!{=~#^]/
const QUOTED = /'[^']*'|"(?:[^"\\]|\\.)*"|\\./gs

/** Returns the arguments of a line that have such a character: without their quotes, and the part outside of them. */
const specialWordsIn = (line: string): readonly { readonly value: string; readonly bare: string }[] =>
  SPECIAL.test(line)
    ? commandsIn(parse(line))
        .flatMap((command) => command?.args ?? [])
        .flatMap((one) => (one.type === 'Word' && SPECIAL.test(one.value) && !/\s/.test(one.value) ? one : []))
        .map(({ text, value }) => ({ value, bare: text.replaceAll(QUOTED, '') }))
    : []

export const habitOf = (quotes: string): Way => ({ fails: quotes, works: `'${quotes}'`, isOfMachine: false, quotes })

/** Returns the unquoted argument of a line that its error names. */
export const refusedWordIn = (line: string, message: string): string | undefined =>
  specialWordsIn(line).find(({ bare, value }) => bare === value && message.endsWith(value))?.value

/** Returns the habit, if a line has quoted the argument that was refused. */
export function habitAfter(refused: string, line: string): Way | undefined {
  const isQuoted = specialWordsIn(line).some(({ bare, value }) => value === refused && !SPECIAL.test(bare))
  return isQuoted ? habitOf(SPECIAL.exec(refused)?.[0] ?? '') : undefined
}

/** Returns whether a line has the character of a habit outside of quotes, or only inside; undefined without it. */
export function formOfHabit(quotes: string, line: string): 'fails' | 'works' | undefined {
  const words = line.includes(quotes) ? specialWordsIn(line).filter(({ value }) => value.includes(quotes)) : []
  return words.length === 0 ? undefined : words.some(({ bare }) => bare.includes(quotes)) ? 'fails' : 'works'
}
