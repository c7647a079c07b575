/* The questions that the ranking is fitted to, each with its candidates and the right ones among them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { instructionText } from '../src/answer/items/index.ts'
import { idOf, packOf, readEntries, readGuides, starterOf } from '../src/answer/starter/index.ts'
import type { FixEntry } from '../src/answer/starter/pack.ts'
import { type ItemId, itemId } from '../src/common/index.ts'
import { Item } from '../src/knowledge/index.ts'
import { draftItem } from '../src/knowledge/items/index.ts'
import { openPreparedSearch, prepareSearch } from '../src/node/storage/index.ts'
import { NO_REPOSITORY, shapeOfItem } from '../src/privacy/shape/index.ts'
import {
  type Candidate,
  type Problem,
  type ProblemInput,
  PYTHON_MODULES,
  toDocument,
  understand,
} from '../src/resolve/index.ts'

export interface Example {
  readonly set: string
  /** Examples of one group are either all used for fitting or all for testing. */
  readonly group: string
  readonly problem: Problem
  readonly candidates: readonly Candidate[]
  readonly right: readonly string[]
}

/** A row of any set; each has some of these fields. */
interface Row extends Readonly<Record<TextField, string>> {
  readonly accept?: readonly string[]
  readonly answer_facts?: readonly string[]
  readonly must_mention?: readonly string[]
  readonly fixes: readonly string[]
  readonly looks_like?: string
}
type TextField =
  | 'id'
  | 'family_id'
  | 'family'
  | 'query'
  | 'fix'
  | 'raw'
  | 'raw_noid'
  | 'variant'
  | 'kind'
  | 'log'
  | 'project'
  | 'dependency'
  | 'category'
  | 'title'
  | 'text'
  | 'code'
  | 'cause'
  | 'set'
  | 'question'
  | 'half'
  | 'error'
  | 'action'
  | 'topic'
  | 'first'
  | 'goal'
  | 'guide'

const ROOT = join(import.meta.dirname, '..')
function linesOf(file: string): readonly unknown[] {
  const bytes = readFileSync(file)
  const text = String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes)
  return text
    .trim()
    .split('\n')
    .map((line): unknown => JSON.parse(line))
}
const read = (file: string): readonly Row[] => linesOf(file) as readonly Row[]

/** One report of a problem. A look-alike is a problem of its own that is never stored. */
interface Report {
  readonly id: string
  readonly problem: string
  readonly text: string
  readonly title?: string | undefined
  readonly fix: string
  readonly accept?: readonly string[] | undefined
  readonly isStored: boolean
}

/** The ways in which a fix gets saved: with a title, without one, with only the error's line, and as a shape. */
const STYLES = ['titled', 'untitled', 'line', 'shape'] as const
type Style = (typeof STYLES)[number]

export function fixOf({ fix, text, title }: Pick<Report, 'fix' | 'text' | 'title'>, style: Style): Item {
  const { message = '' } = understand({ text }).primary ?? {}
  const shape = style === 'shape' ? shapeOfItem({ error: text }, NO_REPOSITORY).error : undefined
  const line = style === 'line' && message ? text.split('\n').find((one) => one.includes(message)) : undefined
  const error = shape ? { error: shape.sample, content: { error: { ...shape } } } : { error: line ?? text }
  const given = { ...error, action: fix.slice(0, 4000), title: style === 'titled' ? title?.slice(0, 200) : undefined }
  return Item.parse(draftItem({ ...given, source: 'cli' }, { node: 'train', at: 0 }).item)
}

const pageOf = ({
  code,
  message,
  text,
  title,
  tool,
}: Readonly<Partial<Record<'code' | 'message' | 'text' | 'title' | 'tool', string | undefined>>>): Item =>
  Item.parse({
    v: 1,
    kind: 'note',
    title: title?.slice(0, 200) || code,
    error: code && { code, message: message?.slice(0, 4000), tool },
    text: text?.slice(0, 32_768) || undefined,
    provenance: { node: 'train', source: 'import', at: 0 },
  })

type Find = (problem: Problem) => readonly Candidate[]

function storeOf(items: readonly (readonly [id: string, item: Item])[]): Find {
  const documents = items.map(([id, item], at) => toDocument(item, itemId(id), at + 1))
  const { find } = openPreparedSearch(prepareSearch(documents, ''))
  return ({ query }) => find(query)
}

function example(
  set: string,
  group: string,
  input: ProblemInput,
  find: Find,
  isRight: (id: ItemId) => boolean | undefined,
): Example {
  const problem = understand(input)
  const candidates = find(problem)
  return { set, group, problem, candidates, right: candidates.flatMap(({ item }) => (isRight(item) ? item : [])) }
}

function only(set: string, whole: Example, isKept: (one: Candidate, at: number) => boolean): Example {
  const candidates = whole.candidates.filter(isKept)
  return { ...whole, set, candidates, right: whole.right.filter((id) => candidates.some(({ item }) => item === id)) }
}

/** Asks in a store of a few items, as a team has at first. There, some item is always the best. `turn` selects them. */
function* inSmallStore(set: string, whole: Example, turn: number): Generator<Example> {
  if (turn % 2 === 0) return
  const hasFix = turn % 6 === 1
  const other = 1 + (turn % Math.max(1, whole.candidates.length - 1))
  yield only(set, whole, ({ item }, at) => (whole.right.includes(item) ? hasFix : at === other))
}

/** Stores one report of each problem in each style, and asks the others. */
function* ofReports(set: string, reports: readonly Report[], styles: readonly Style[] = STYLES): Generator<Example> {
  const problems = [
    ...Map.groupBy(
      reports.filter(({ isStored }) => isStored),
      ({ problem }) => problem,
    ).values(),
  ]
  for (const [turn, style] of styles.entries()) {
    const stored = problems.flatMap((all) => all[turn % all.length] ?? [])
    const find = storeOf(stored.map((one) => [one.problem, fixOf(one, style)]))
    for (const [at, { accept = [], problem, text }] of reports.filter((one) => !stored.includes(one)).entries()) {
      const isRight = (id: string): boolean => id === problem || accept.includes(id)
      const whole = example(`${set} ${style}`, problem, { text }, find, isRight)
      yield whole
      // Most errors have no fix yet.
      if (whole.right.length > 0 && (at + turn) % 2 === 0)
        yield only(`${set} new`, whole, ({ item }) => !isRight(item))
      yield* inSmallStore(`${set} small`, whole, at + turn)
    }
  }
}

const threads = (rows: readonly Row[]): readonly Report[] =>
  rows.map(({ accept, family, family_id: problem, fix, id, kind, looks_like: like, query: text }) => ({
    id,
    problem,
    text,
    title: family,
    fix,
    accept,
    isStored: !like && kind !== 'prose',
  }))

function* ofTeams(data: (name: string) => readonly Row[]): Generator<Example> {
  yield* ofReports('d7', threads(data('d7_threads.dev')))
  yield* ofReports('d10', threads(data('d10_pairs.dev')))
  const programs = data('d4_errors.dev').flatMap(({ accept, family: title, fix, id, raw, variant }) =>
    [raw, variant].map((text) => ({ id, problem: id, text, title, fix, accept, isStored: true })),
  )
  const alike = data('d4_negatives.dev').map(({ id, raw: text }) => ({
    id,
    problem: id,
    text,
    fix: '',
    isStored: false,
  }))
  yield* ofReports('d4', [...programs, ...alike])
  const causes = read(join(ROOT, 'test/fixtures/questions/other-programs.jsonl.gz'))
  yield* ofReports(
    'programs',
    causes.map(({ cause, ...one }) => ({ ...one, problem: cause, isStored: true })),
    ['titled', 'untitled'],
  )
  const builds = data('d8_maven.dev')
  const find = storeOf(builds.map(({ id, log }) => [id, fixOf({ text: log, fix: 'See the change.' }, 'untitled')]))
  for (const { category, dependency, log, project } of builds) {
    const others = builds.filter((one) => one.project !== project)
    const elsewhere: Find = (problem) => find(problem).filter(({ item }) => others.some(({ id }) => id === item))
    const isRight = (item: string): boolean =>
      others.some((one) => one.id === item && one.dependency === dependency && one.category === category)
    yield example('d8', dependency, { text: log }, elsewhere, isRight)
  }
}

/** Every third question of the large sets is enough. */
const some = <Value>(all: readonly Value[]): readonly Value[] => all.filter((_, at) => at % 3 === 0)

function* ofPages(data: (name: string) => readonly Row[]): Generator<Example> {
  const sets = [
    ['d1_rustc', 'rustc'],
    ['d1b_clippy', 'clippy'],
    ['d2_ts', 'tsc'],
  ] as const
  const pages = sets.flatMap(([name, tool]) =>
    data(`${name}_items`).map(
      ({ id, text, title }) =>
        [id, pageOf({ code: id, message: tool === 'tsc' ? text : undefined, text, title, tool })] as const,
    ),
  )
  const find = storeOf(pages)
  for (const [name] of sets)
    for (const { code, raw, raw_noid: bare } of some(data(`${name}_queries.dev`)))
      for (const text of [raw, bare]) yield example('pages', code, { text }, find, (id) => id === code)
  for (const { family_id: problem, query: text } of data('d7_threads.dev'))
    if (!/\b(?:TS|E)\d{4}/.test(text)) yield example('pages new', problem, { text }, find, () => false)
}

const PAGES = 30
const goals = (): readonly Row[] => read(join(ROOT, 'bench/guide-goals.jsonl')).filter(({ half }) => half === 'tune')

function* ofTyped(): Generator<Example> {
  const rows = read(join(ROOT, 'test/fixtures/questions/typed-questions.jsonl')).filter(({ set }) =>
    set.startsWith('tune'),
  )
  for (const [set, all] of Map.groupBy(rows, (row) => row.set)) {
    const fixes = all.filter(({ error }) => error)
    const find = storeOf(
      fixes.map(({ action, error, id, title }) => [
        JSON.stringify(id),
        fixOf({ text: error, fix: action, title }, 'titled'),
      ]),
    )
    for (const [at, { fixes: right, question: text }] of all.filter(({ question }) => question).entries()) {
      const whole = example('typed', `${set} ${right[0] ?? text}`, { text }, find, (id) =>
        right.some((one) => JSON.stringify(one) === id),
      )
      yield* [whole, ...inSmallStore('typed small', whole, at)]
    }
  }
  // The built-in guides stand for a team's pages: several on each, with a heading.
  const guides = readGuides(join(ROOT, 'knowledge'))
  const pages = [...Map.groupBy(guides, (_, at) => `page${at % PAGES}`)]
  const section = ({ goal, steps, title }: (typeof guides)[number]): string =>
    [`## ${title}`, goal, ...steps.map((step) => step.do)].join('\n\n')
  const find = storeOf(
    pages.map(([id, some]) => [id, pageOf({ title: 'Handbook', text: some.map(section).join('\n\n') })]),
  )
  const named = guides.map(({ also: [goal = ''], id: guide }) => ({ goal, guide }))
  for (const [at, { goal, guide }] of [...goals(), ...named].entries()) {
    const isRight = (id: string): boolean =>
      pages.some(([page, some]) => page === id && some.some((one) => one.id === guide))
    const whole = example('typed pages', goal, { text: `how do I ${goal}` }, find, isRight)
    yield* [whole, ...inSmallStore('typed small', whole, at)]
  }
  for (const { question: text } of some(rows.filter(({ question }) => question)))
    yield example('typed pages', text, { text }, find, () => false)
}

export interface MatchingCase extends ProblemInput {
  readonly topic: string
  readonly fixes: readonly { readonly error: string; readonly action: string; readonly title?: string }[]
  /** The place of the fix that is known; null if none may be. */
  readonly known: number | null
}

function* ofCases(): Generator<Example> {
  const cases = linesOf(join(ROOT, 'test/fixtures/cases/matching.jsonl')) as readonly MatchingCase[]
  for (const { fixes, known, topic, ...input } of cases) {
    const find = storeOf(
      fixes.map(({ action, error, title }, at) => [String(at), fixOf({ text: error, fix: action, title }, 'titled')]),
    )
    yield example('cases', `${topic} ${fixes[0]?.error.slice(0, 30)}`, input, find, (id) => id === String(known))
  }
}

const OTHER_NAMES = [...PYTHON_MODULES.keys(), 'invoices', 'Ledger', 'orderTotal', 'billing-api', 'tariff']

/** Returns an error with another name in the place of its example, if its fix holds for any. */
function renamed({ fix, names, near, title }: FixEntry, text: string, name: string): string {
  const { value } = understand({ text }).primary?.params.find((one) => one.kind === 'name') ?? {}
  const isExample =
    value && /^[\w-]{3,}$/.test(value) && !`${title} ${fix}`.toLowerCase().includes(value.toLowerCase())
  return isExample && !names && !near ? text.replaceAll(value, name) : text
}

function* ofBuiltIn(data: (name: string) => readonly Row[]): Generator<Example> {
  const entries = readEntries(join(ROOT, 'knowledge'))
  const starter = starterOf(packOf(entries).file)
  const find: Find = ({ query }) => starter.find(query)
  const mentions =
    (facts: readonly string[] = []) =>
    (id: ItemId): boolean => {
      const { solution, title } = starter.items.get(id)?.item ?? {}
      const text = `${title}\n${solution?.cause}\n${solution && instructionText(solution)}`
      return facts.length > 0 && facts.every((fact) => new RegExp(fact.replace(/^\(\?i\)/, ''), 'is').test(text))
    }
  for (const { id, must_mention: facts, query: text } of data('d10_dayone.dev'))
    yield example('built-in d10', id, { text }, find, mentions(facts))
  for (const { answer_facts: facts, family_id: problem, query: text } of data('d7_threads.dev'))
    if (facts?.length) yield example('built-in d7', problem, { text }, find, mentions(facts))
  for (const { id, must_mention: facts, variant: text } of data('d4_errors.dev'))
    yield example('built-in d4', id, { text }, find, mentions(facts))
  for (const name of ['plain-questions', 'keywords'])
    for (const { fixes, half, question: text } of read(join(ROOT, `test/fixtures/questions/${name}.jsonl`)))
      if (half === 'tune') yield example('built-in typed', text, { text }, find, (id) => fixes.map(idOf).includes(id))
  for (const { first, topic: _topic, ...input } of read(join(ROOT, 'test/fixtures/cases/built-in.jsonl')))
    yield example('built-in cases', first ?? input.text, input, find, (id) => id === idOf(first))
  for (const { goal: text } of goals()) yield example('built-in typed', text, { text }, find, () => false)
  for (const [at, entry] of entries.entries()) {
    const [text, isRight] = [entry.errors.at(-1) ?? '', (id: string): boolean => id === idOf(entry.id)]
    const other = renamed(entry, text, OTHER_NAMES[at % OTHER_NAMES.length] ?? '')
    if (other !== text) yield example('built-in renamed', entry.id, { text: other }, find, isRight)
    else if (at % 6 === 0) yield example('built-in own', entry.id, { text }, find, isRight)
  }
}

/** Returns all examples. `folder` has the development halves of the evaluation sets. */
export function examplesOf(folder: string): readonly Example[] {
  const data = (name: string): readonly Row[] => read(join(folder, `${name}.jsonl`))
  return [...ofTeams(data), ...ofPages(data), ...ofTyped(), ...ofCases(), ...ofBuiltIn(data)]
}
