/** Counts the source files that run for one `mcp-swarm resolve` of a known Node.js error: `node bench/files.ts [--list]`. */
import { spawn } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '../test/support/cli.ts'
import type { Report } from './files-counter.ts'
import { Client, commandTime, errorAt, fill, machines, PROJECT, socketOf, untilIndexed } from './nodes.ts'
import { bench, printSection } from './support.ts'

/** Requests that are compared. A file counts if it runs for each of them, which leaves out the node's timers. */
const ROUNDS = 20
/** Every eighth error of `errorAt` is from Node.js. */
const nodeError = (n: number): string => errorAt(n * 8, '/srv/ci/shop')
const PROGRAM = [process.execPath, join(PROJECT, 'src/cli/main.ts')]

await bench(async (scope) => {
  const machine = machines(scope, 1)[0]
  if (!machine) return
  const home = machine.home()
  const envFor = (report: string): NodeJS.ProcessEnv => ({
    ...home.env,
    NODE_OPTIONS: `--import=${import.meta.resolve('./files-counter.ts')}`,
    FILES_REPORT: join(home.dir, report),
  })
  const read = (report: string): readonly Report[] =>
    readFileSync(join(home.dir, report), 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as Report)

  const [command, ...args] = [...machine.on, ...PROGRAM, 'start', '--name', 'alpha']
  const node = spawn(command, args, { env: envFor('node'), stdio: 'ignore' })
  const isUp = async (): Promise<boolean> => (await home.status().catch(() => undefined))?.swarm.searching === false
  await until('the node answers', isUp)
  const client = new Client(scope, socketOf(home, 'alpha'))
  await fill(client, 0, 8 * (ROUNDS + 1))
  await untilIndexed(client, 8 * (ROUNDS + 1))
  await commandTime([...PROGRAM, 'resolve', nodeError(ROUNDS)], { env: envFor('cli'), cwd: home.dir })

  const threads = new Set(read('node').map(({ threadId }) => threadId)).size
  /** Returns what has run in the node since the last call. */
  const take = async (): Promise<readonly Report[]> => {
    writeFileSync(join(home.dir, 'node'), '')
    node.kill('SIGUSR2')
    // `until` waits too long between checks: a timer of the node would fire in every round.
    while (read('node').length < threads) await sleep(1)
    return read('node')
  }
  const rounds: (readonly Report[])[] = []
  for (let round = 0; round < ROUNDS; round++) {
    await take()
    await client.json('POST', '/v1/resolve', { error: nodeError(round), agent: 'mcp-swarm resolve' })
    rounds.push(await take())
  }

  const filesOf = (reports: readonly Report[]): ReadonlySet<string> => new Set(reports.flatMap(({ files }) => files))
  const inEachRound = (isCounted: (report: Report) => boolean): ReadonlySet<string> =>
    rounds.map((reports) => filesOf(reports.filter(isCounted))).reduce((common, files) => common.intersection(files))
  const parts = [
    ['the command', filesOf(read('cli'))],
    ['the node', inEachRound(({ threadId }) => threadId === 0)],
    ['its storage threads', inEachRound(({ threadId }) => threadId > 0)],
  ] as const
  const all = parts.reduce((sum, [, files]) => sum.union(files), new Set<string>())
  printSection({
    title: 'Files that one request runs',
    about: 'Files of src/ with a function that runs between the command line and the answer. Goal: 50 in all.',
    header: ['where', 'files'],
    rows: [...parts, ['all, each once', all] as const].map(([where, files]) => [where, String(files.size)]),
  })
  if (process.argv.includes('--list'))
    for (const [where, files] of parts) process.stdout.write(`\n${where}:\n${[...files].toSorted().join('\n')}\n`)
})
