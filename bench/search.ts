/**
 * Measures how fast knowledge is found: `npm run bench -- search [--documents 30000] [--queries 100]
 * [--projects 20]`. With `--projects`, each item is only for one of them. Indexing a million documents takes some minutes.
 */
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import Database from 'better-sqlite3'
import { type Done, nodeId, type Random, seededRandom } from '../src/common/index.ts'
import { openSearchIndex } from '../src/node/storage/index.ts'
import { type Candidate, judged, type SearchIndex, toDocument, understand } from '../src/resolve/index.ts'
import { bench, digits, option, printSection, progress, quantile } from './support.ts'
import { itemAt, itemIdAt, wordsOf } from './texts.ts'

const documents = option('documents', 30_000)
const queries = option('queries', 100)
const projects = option('projects', 0)
const PART = 256
const SEED = 5
const AUTHOR = nodeId('12D3KooWBenchmarkOfTheStore000000000000000000000001')

const promised = <T>(call: (done: Done<T>) => void): Promise<T> =>
  new Promise((resolve, reject) => {
    call((answer) => (answer.ok ? resolve(answer.value) : reject(answer.error)))
  })

const projectOf = (n: number): string => `p_${n % Math.max(projects, 1)}`

/** Each item has its own seed, so that any of them can be made again. */
const itemOf = (n: number): ReturnType<typeof itemAt> => ({
  ...itemAt(seededRandom(SEED + n), n),
  ...(projects > 0 ? { scope: { visibility: 'project', project: projectOf(n) } } : {}),
})

async function fill(search: SearchIndex): Promise<{ readonly perSecond: number; readonly cpu: number }> {
  let making = 0
  const start = performance.now()
  const cpuBefore = process.cpuUsage()
  let made = { user: 0, system: 0 }
  for (let from = 0; from < documents; from += PART) {
    const began = performance.now()
    const cpuBegan = process.threadCpuUsage()
    const batch = Array.from({ length: Math.min(PART, documents - from) }, (_, at) =>
      toDocument(itemOf(from + at), itemIdAt(from + at), from + at + 1, { author: AUTHOR }),
    )
    const { system, user } = process.threadCpuUsage(cpuBegan)
    made = { user: made.user + user, system: made.system + system }
    making += performance.now() - began
    await promised<void>((done) => search.index(batch, [], from + batch.length, done))
    if (from % (PART * 400) === 0) progress(`${from} of ${documents}`)
  }
  const cpu = process.cpuUsage(cpuBefore)
  const micros = cpu.user + cpu.system - made.user - made.system
  return { perSecond: (documents * 1000) / (performance.now() - start - making), cpu: micros / documents }
}

interface Timed {
  readonly ms: number[]
  right: number
}

async function measure(run: (at: number) => Promise<boolean> | boolean): Promise<Timed> {
  const timed: Timed = { ms: [], right: 0 }
  for (let at = -5; at < queries; at++) {
    const start = performance.now()
    const right = await run(at)
    if (at < 0) continue
    timed.ms.push(performance.now() - start)
    timed.right += Number(right)
  }
  return timed
}

/** Returns the error of a fix as another machine prints it: within its build log, from another folder. */
const printed = (n: number): string => {
  const sample = itemOf(n).error?.sample ?? ''
  const lines = (word: string): string =>
    Array.from({ length: 40 }, (_, at) => `[${at}/80] ${word} w${at}.o`).join('\n')
  return `${lines('Compiling')}\n${sample.replaceAll('/app/', '/home/ann/shop/')}\n${lines('Removing')}`
}

/** Returns a pasted error: most words of one stored item in another order, and as many unrelated ones. */
function pasted(random: Random, n: number, count: number): readonly string[] {
  const { error, text = '', title } = itemOf(n)
  const own = [...new Set(`${title} ${error?.sample ?? text}`.match(/w\d+/g) ?? [])].slice(0, count)
  return [...new Set([...own, ...wordsOf(random, Math.floor(count / 2))])]
}

await bench(async (scope) => {
  const directory = mkdtempSync(join(tmpdir(), 'mcp-swarm-bench-'))
  scope.after(() => rmSync(directory, { recursive: true, force: true }))
  const file = join(directory, 'search.db')
  const first = openSearchIndex({ file })
  await first.open()
  const { cpu, perSecond } = await fill(first)
  await first.close()
  const search = openSearchIndex({ file })
  await search.open()
  scope.after(() => search.close())
  const db = new Database(file, { readonly: true })
  scope.after(() => db.close())
  const naive = db
    .prepare<[string], number>('SELECT rowid FROM fts WHERE fts MATCH ? ORDER BY bm25(fts, 6, 2, 1, 0) LIMIT 20')
    .pluck()
  const random = seededRandom(99)
  const fix = (): number => Math.floor(random.below(documents) / 5) * 5
  const any = (): number => random.below(documents)
  const rows: string[][] = []
  const add = (what: string, { ms, right }: Timed, isSure = true): void => {
    const share = `${((100 * right) / queries).toFixed(0)} %`
    rows.push([what, digits(quantile(ms, 0.5)), digits(quantile(ms, 0.99)), isSure ? share : ''])
  }
  progress('exact')
  add(
    'exact: fingerprints of a known error',
    await measure(async () => {
      const n = fix()
      const { fingerprints } = toDocument(itemOf(n), itemIdAt(n), 1, { author: AUTHOR })
      const found = await promised<readonly { item: string }[]>((done) =>
        search.find({ fingerprints, terms: [], projects: [projectOf(n)], limit: 20 }, done),
      )
      return found[0]?.item === itemIdAt(n)
    }),
  )
  for (const words of [2, 8, 24]) {
    progress(`${words} words`)
    const asked = Array.from({ length: queries + 5 }, () => {
      const n = any()
      return { n, terms: pasted(random, n, words) }
    })
    const at = (index: number): { readonly n: number; readonly terms: readonly string[] } =>
      asked[index + 5] ?? { n: 0, terms: [] }
    add(
      `free text: ${words} words of an item and half as many others`,
      await measure(async (index) => {
        const { n, terms } = at(index)
        const found = await promised<readonly { item: string }[]>((done) =>
          search.find({ fingerprints: [], terms, projects: [projectOf(n)], limit: 20 }, done),
        )
        return found[0]?.item === itemIdAt(n)
      }),
    )
    add(
      `anchor: the same, MATCH … OR … ORDER BY bm25`,
      await measure(
        (index) =>
          naive.all(
            at(index)
              .terms.map((term) => `"${term}"`)
              .join(' OR '),
          )[0] ===
          at(index).n + 1,
      ),
    )
  }
  progress('whole questions')
  const texts = Array.from({ length: queries + 5 }, () => {
    const n = fix()
    return { n, text: printed(n), terms: understand({ text: printed(n) }).query.terms }
  })
  const textAt = (index: number): (typeof texts)[number] => texts[index + 5] ?? { n: 0, text: '', terms: [] }
  add(
    'resolve: 80 lines of a build with an error, read, searched and ranked',
    await measure(async (index) => {
      const problem = understand({ text: textAt(index).text })
      const query = { ...problem.query, projects: [projectOf(textAt(index).n)] }
      const found = await promised<readonly Candidate[]>((done) => search.find(query, done))
      return judged(problem, found)[0]?.candidate.item === itemIdAt(textAt(index).n)
    }),
  )
  add(
    'anchor: its words, MATCH … OR … ORDER BY bm25',
    await measure(
      (index) =>
        naive.all(
          textAt(index)
            .terms.map((term) => `"${term}"`)
            .join(' OR '),
        )[0] ===
        textAt(index).n + 1,
    ),
  )
  progress('filters')
  const browse = (
    facets: readonly (readonly string[])[],
    words: readonly string[] = [],
    from: { readonly after?: string } = {},
  ): (() => Promise<boolean>) => {
    return async () => {
      const { hits } = await promised<{ hits: readonly unknown[] }>((done) =>
        search.browse({ facets, words, limit: 20, ...from }, done),
      )
      return hits.length > 0
    }
  }
  add('list: the newest 20', await measure(browse([])), false)
  add('list: tool and kind, 20', await measure(browse([['tool:npm'], ['kind:fix']])), false)
  add('list: a kind, the oldest 20', await measure(browse([['kind:note']], [], { after: '26' })), false)
  add('list: one day, 20', await measure(browse([['day:2025-11-13']])), false)
  add('list: a word and a kind, best first, 20', await measure(browse([['kind:note']], ['w700'])), false)
  printSection({
    title: `Search, ${documents.toLocaleString('en')} documents`,
    about: `Items of about 1 KB (four notes for each fix), ${digits(statSync(file).size / documents)} bytes of index each; indexed ${perSecond.toFixed(0)} per second of waiting for the index, at ${cpu.toFixed(0)} µs of processor time each. One question after the other, ${queries} of each kind, through the index's own thread. Right one first: how often the item that the words were taken from ranked first.`,
    header: ['question', 'p50 ms', 'p99 ms', 'right one first'],
    rows,
  })
})
