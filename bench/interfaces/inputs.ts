/* The inputs of the bench: real errors from the evaluation sets (docs/accuracy.md), goals, and a generated repository. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { seededRandom } from '../../src/common/index.ts'
import { progress } from '../support.ts'

type Fields = Readonly<Record<string, string | undefined>>

function recordsOf(file: string): readonly Fields[] {
  const bytes = file.endsWith('.gz') ? gunzipSync(readFileSync(file)) : readFileSync(file)
  return String(bytes)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Fields)
}

function shuffled<One>(all: readonly One[]): readonly One[] {
  const random = seededRandom(1)
  return all
    .map((one) => ({ one, key: random.next() }))
    .toSorted((a, b) => a.key - b.key)
    .map(({ one }) => one)
}

/** Returns a function that gives each entry once, so that no cache answers. */
function eachOnce(what: string, all: readonly string[]): () => string {
  const rest = all.values()
  return () => {
    const { done, value } = rest.next()
    if (done) throw new Error(`there are only ${all.length} ${what}; use fewer --rounds`)
    return value
  }
}

const GOALS = shuffled(recordsOf(join(import.meta.dirname, '../guide-goals.jsonl')).flatMap(({ goal }) => goal ?? []))

export interface Inputs {
  readonly error: () => string
  readonly goal: () => string
  /** Returns a new log of so many megabytes: whole outputs of failed runs, one after the other. */
  readonly log: (megabytes: number) => string
  /** Returns fixes as JSON lines. */
  readonly fixes: (count: number) => string
}

/** The first report of each problem is stored with its fix, and the later ones are asked. Compilers' errors fill the store. */
export function readInputs(folder: string): Inputs {
  const read = (name: string): readonly Fields[] => recordsOf(join(folder, name))
  const reports = [...read('d7_threads.dev.jsonl'), ...read('d10_pairs.dev.jsonl')]
  const firsts = [...Map.groupBy(reports, (one) => one['family_id']).values()].flatMap((all) => all.slice(0, 1))
  const logs = read('d9_logs.dev.jsonl.gz').flatMap(({ log }) => log ?? [])
  const asked = [...reports, ...read('d10_dayone.dev.jsonl')].filter((one) => !firsts.includes(one))
  const others = shuffled(
    ['d1_rustc_queries', 'd1b_clippy_queries', 'd2_ts_queries', 'd4_errors', 'd8_maven']
      .flatMap((name) => read(`${name}.dev.jsonl`))
      .flatMap(({ log, raw }) => raw ?? log ?? []),
  )
  const fixAt = (at: number): object => ({
    error: firsts[at]?.['query'] ?? others[at % others.length],
    action: firsts[at]?.['fix'] ?? `Change part ${at} to ${GOALS[at % GOALS.length]}.`,
  })
  const allLogs = logs.join('\n')
  const random = seededRandom(2)
  return {
    error: eachOnce('errors', shuffled([...new Set([...asked.flatMap(({ query }) => query ?? []), ...logs])])),
    goal: eachOnce('goals', GOALS),
    log(megabytes) {
      const from = Math.floor(random.next() * allLogs.length)
      return (allLogs.slice(from) + allLogs + allLogs).slice(0, megabytes * 1e6)
    },
    fixes: (count) => Array.from({ length: count }, (_, at) => `${JSON.stringify(fixAt(at))}\n`).join(''),
  }
}

/** Returns a checkout in which each of so many commits adds a file. It is kept for the next run. */
export function repositoryWith(commits: number): string {
  const folder = join(tmpdir(), `mcp-swarm-bench-repository-${commits}`)
  if (existsSync(folder)) return folder
  progress(`generating ${commits} commits`)
  const draft = `${folder}.part`
  const git = (args: readonly string[], input = ''): unknown => execFileSync('git', ['-C', draft, ...args], { input })
  const data = (text: string): string => `data ${Buffer.byteLength(text)}\n${text}\n`
  const commitAt = (at: number): string => {
    const goal = GOALS[at % GOALS.length] ?? ''
    const part = `src/area${at % 40}/part${Math.floor(at / 40) % 50}`
    const name = `${goal
      .toLowerCase()
      .match(/[a-z]{4,}/g)
      ?.slice(0, 2)
      .join('-')}-${at}`
    return [
      `commit refs/heads/main\ncommitter dev <dev@example.org> ${1_600_000_000 + at * 1000} +0000\n${data(goal)}`,
      `M 644 inline ${part}/${name}.ts\n${data(`export const goal = ${JSON.stringify(goal)}\n`)}`,
      `M 644 inline ${part}/index.ts\n${data(`export * from './${name}.ts'\n`)}`,
    ].join('')
  }
  rmSync(draft, { recursive: true, force: true })
  execFileSync('git', ['init', '-q', '-b', 'main', draft])
  git(['fast-import', '--quiet'], Array.from({ length: commits }, (_, at) => commitAt(at)).join(''))
  git(['remote', 'add', 'origin', 'https://git.example/team/shop.git'])
  git(['checkout', '-q', 'main'])
  // Git reads every file again that is as new as the index, until a later command rewrites the index.
  execFileSync('sh', ['-c', 'sleep 1; git status'], { cwd: draft })
  renameSync(draft, folder)
  return folder
}
