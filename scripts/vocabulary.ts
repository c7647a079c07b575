/** Collects the words of the built-in fixes for `src/privacy/shape`. They are public, so a message may carry them to other nodes. */
import { join } from 'node:path'
import { readEntries } from '../src/answer/starter/index.ts'

/** Quoted text, paths and addresses in a sample error, which are examples of values. */
const EXAMPLES = /'[^'\n]*'|"[^"\n]*"|\S*[/\\@=]\S*/g
const WORD = /[A-Za-z][A-Za-z\d]*/g
/** A fixed argument. Capitals mark a placeholder. */
const ARGUMENT = /^[a-z.][\w.:-]*$/

const sorted = (words: Iterable<string>): string[] => [...new Set(words)].sort()

/** Returns `words`: those of messages and advice, and `arguments`: the fixed arguments of each program. */
export function vocabularyJson(): string {
  const entries = readEntries(join(import.meta.dirname, '../knowledge'))
  const texts = entries.flatMap(({ avoid = '', cause = '', errors, fix, title }) => [
    title,
    cause,
    fix,
    avoid,
    ...errors.map((error) => error.replaceAll(EXAMPLES, ' ')),
  ])
  const commands = entries
    .flatMap(({ run = [], verify = '' }) => [...run.map((one) => [one].flat().at(-1) ?? ''), verify])
    .flatMap((line) => line.replace(/ #.*/, '').split(/&&|[|;]/))
    .map((command) => command.replace(/^\s*(?:(?:sudo|npx) )?/, '').split(' '))
    .filter(([program = '']) => ARGUMENT.test(program))
  const byProgram = Map.groupBy(commands, ([program = '']) => program)
  const argumentsOf = (program: string): string =>
    sorted(
      byProgram.get(program)?.flatMap((words) => words.slice(1).filter((word) => ARGUMENT.test(word))) ?? [],
    ).join(' ')
  const words = Map.groupBy(sorted(texts.flatMap((text) => text.match(WORD) ?? [])), (word) => word.charAt(0))
  const vocabulary = {
    words: [...words.values()].map((some) => some.join(' ')),
    arguments: Object.fromEntries(sorted(byProgram.keys()).map((program) => [program, argumentsOf(program)])),
  }
  return `${JSON.stringify(vocabulary, null, 1)}\n`
}
