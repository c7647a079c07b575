/** Collects the words of the built-in fixes for `src/privacy/shape`. They are public, so a message may carry them to other nodes. */
import { join } from 'node:path'
import { readEntries } from '../src/answer/starter/index.ts'
import { HOST } from '../src/privacy/shape/words.ts'
import { NPM_PACKAGES, PYTHON_MODULES } from '../src/resolve/well-known-packages.ts'

/** Quoted text, paths and addresses in a sample error, which are examples of values. */
const EXAMPLES = /'[^'\n]*'|"[^"\n]*"|\S*[/\\@=]\S*/g
const WORD = /[A-Za-z][A-Za-z\d]*/g
/** A status, a port or a size. */
const NUMBER = /(?<![\w.-])\d{3,5}(?![\w-]|\.\d)/g
/** A fixed argument. Capitals mark a placeholder. */
const ARGUMENT = /^[a-z.][\w.:-]*$/

const sorted = (words: Iterable<string>): string[] => [...new Set(words)].sort()

/** Returns `words`: those of messages, advice and well-known packages, and `arguments`: the fixed arguments of each program. */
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
  const advice = entries.map(({ cause = '', fix, title }) => [title, cause, fix].join('\n')).join('\n')
  const names = [...NPM_PACKAGES, ...[...PYTHON_MODULES].flat(), ...byProgram.keys()]
  const all = [
    ...[...texts, ...names].flatMap((text) => text.match(WORD) ?? []),
    ...[HOST, NUMBER].flatMap((pattern) => [advice, ...names].join('\n').match(pattern) ?? []),
    ...Array.from({ length: 10 }, (_, power) => String(128 << power)),
  ]
  const words = Map.groupBy(sorted(all), (word) => word.charAt(0))
  const vocabulary = {
    words: [...words.values()].map((some) => some.join(' ')),
    arguments: Object.fromEntries(sorted(byProgram.keys()).map((program) => [program, argumentsOf(program)])),
  }
  return `${JSON.stringify(vocabulary, null, 1)}\n`
}
