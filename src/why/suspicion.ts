import { basename, join } from 'node:path'
import { isSource } from '../capture/index.ts'
import { readClues } from '../capture/runs/index.ts'
import { firstChars, codeNamesIn, stemmedWords } from '../common/index.ts'
import { findRoot, parseDiff, readProjectFile } from '../repository/index.ts'
import type { FailedTest } from '../resolve/index.ts'

/* Weighs changes by their link to an error. A wrong weight costs runs, and never changes a result. */

/** The words of a failure, each with its weight. */
export type Traces = ReadonlyMap<string, number>

const TEXT_CHARS = 200_000
/** The share of all weight that is spread evenly, which bounds the cost of a wrong guess. */
const EVEN_SHARE = 0.2
/** A failure seldom begins with a change of tests alone, and hardly ever with one of documents. */
const TEST = /(?:^|[/._-])(?:tests?|specs?)[/._-]/
const PRIOR = { source: 1, test: 0.3, other: 0.05 } as const

const termsIn = (text: string): ReadonlySet<string> =>
  new Set([
    ...stemmedWords(firstChars(text, TEXT_CHARS)).map(({ stem }) => stem),
    ...codeNamesIn(firstChars(text, TEXT_CHARS)),
  ])

const termOfFile = (file: string): string => `/${basename(file).replace(/\..*/, '')}`

export async function readTraces(command: string, cwd: string, { message, name, text }: FailedTest): Promise<Traces> {
  const { files, stack, tools } = await readClues({ command, cwd, output: text, problem: { type: null, message } })
  const sources = files.map((file) => readProjectFile(join(findRoot(cwd), file)))
  const imported = sources.flatMap((source) =>
    Array.from(source.matchAll(/(?:from|import|require\()\s*['"]?([\w@./-]+)/g), ([, path = '']) => path),
  )
  const weighted = (weight: number, terms: Iterable<string>) => Array.from(terms, (term) => [term, weight] as const)
  return new Map([
    ...weighted(1, termsIn(`${name} ${message} ${firstChars(text, 1_000)}`)),
    ...weighted(2, [...imported, ...tools].map(termOfFile)),
    ...weighted(4, [...files, ...stack].map(termOfFile)),
  ])
}

/** A change: the files or packages that it touches, and its words. */
export interface Suspected {
  readonly files: readonly string[]
  readonly text: string
  readonly prior?: number
}

/** Returns a commit's message and patch as a change. Tests are left out, because they have the failure's words anyway. */
export function suspectOfPatch(patch: string): Suspected {
  const all = parseDiff(patch).filter(({ file }) => !/\.(?:mdx?|rst|txt)$|^\.github\//.test(file))
  const code = all.filter(({ file }) => !TEST.test(file))
  const prior = code.some(({ file }) => isSource(file)) ? PRIOR.source : all.length > 0 ? PRIOR.test : PRIOR.other
  const text = [patch.split('\ndiff --git', 1), ...code.map((one) => (isSource(one.file) ? one.patch : ''))].join(
    '\n',
  )
  return { files: code.map(({ file }) => file), text, prior }
}

/** Returns a weight for each change. Words that few of them have count most. */
export function weigh(changes: readonly Suspected[], traces: Traces): readonly number[] {
  const terms = changes.map(({ files, text }) => termsIn(text).union(new Set(files.map(termOfFile))))
  const shared = terms.map((own) => [...own.intersection(traces)])
  const users = Map.groupBy(shared.flat(), (term) => term)
  const rarity = (term: string): number => Math.log((changes.length + 1) / (users.get(term)?.length ?? 1))
  const weights = shared.map((own, at) => {
    const score = own.reduce((sum, term) => sum + (traces.get(term) ?? 0) * rarity(term), 0)
    return (changes[at]?.prior ?? 1) * (1 + score) ** 2
  })
  const total = weights.reduce((sum, one) => sum + one, 0)
  return weights.map((one) => ((1 - EVEN_SHARE) * one) / total + EVEN_SHARE / weights.length)
}

/** Returns whether a patch adds the title of a test, and does not just move it. */
export function addsTest(patch: string, name: string): boolean {
  const title = name.split(/ > |::/).at(-1) ?? ''
  const signs = patch.split('\n').flatMap((line) => (line.includes(title) ? line.charAt(0) : []))
  return signs.includes('+') && !signs.includes('-')
}
