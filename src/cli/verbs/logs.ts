import { existsSync, watch } from 'node:fs'
import { dirname } from 'node:path'
import { LOG_LEVELS, readJson, SwarmError } from '../../common/index.ts'
import { readText, Tail } from '../../common/files/index.ts'
import { call, pickNode, type Reply, START_OR_NAME } from '../client.ts'
import type { Flags } from '../commands.ts'
import { timeOf } from '../input.ts'
import { cannotCombine, dim, out, paint, plain, say } from '../print.ts'
import { unansweredText } from './nodes.ts'

/** Default number of old lines. */
const LINES = 50
/** Most lines that one request for the logs of all nodes returns. */
const ALL_LINES_MAX = 2_000
/** Part of the log file that is searched; a longer text may not fit in memory. Bytes. */
const READ_BYTES_MAX = 256 * 1024 * 1024

async function allLogs({ follow, level, since, ...flags }: Flags<'logs'>): Promise<number> {
  const from = timeOf(since) ?? 0
  const lines = flags.lines ?? (since === undefined ? LINES : ALL_LINES_MAX)
  if (follow) throw cannotCombine('--all', '--follow', 'Use one of them, or open the dashboard.')
  const { entries, missing } = await call(flags, 'GET /v1/logs', { query: { lines, level } })
  const print = flags.json ? (entry: Entry) => out(JSON.stringify(entry)) : entryPrinter()
  for (const entry of entries) if (Date.parse(entry.time) >= from) print(entry)
  for (const line of await unansweredText(flags, missing)) say(line)
  return 0
}

/** Prints the log file and the previous one, even if the node is not running. */
export async function logs(flags: Flags<'logs'>): Promise<number> {
  if (flags.all) return allLogs(flags)
  const { name, paths } = pickNode(flags)
  if (!existsSync(paths.log))
    throw new SwarmError('SWARM_NOT_FOUND', `"${name}" has not written a log (${paths.log})`, START_OR_NAME)
  const least = LOG_LEVELS.indexOf(flags.level ?? 'debug')
  const from = timeOf(flags.since)
  const isShown = (entry: Entry | undefined): boolean =>
    entry === undefined
      ? from === undefined
      : LOG_LEVELS.findIndex((level) => level === entry.level) >= least &&
        (from === undefined || Date.parse(entry.time) >= from)
  const print = entryPrinter()
  const show = (line: string): void => {
    const entry = parse(line)
    if (!isShown(entry)) return
    if (flags.json || !entry) out(line)
    else print(entry)
  }
  const tail = new Tail(paths.log, READ_BYTES_MAX)
  const lines = flags.lines ?? (from === undefined ? LINES : Infinity)
  const old: string[] = []
  for (const line of [...readText(`${paths.log}.1`).split('\n'), ...tail.read()].toReversed())
    if (old.length < lines && line !== '' && isShown(parse(line))) old.push(line)
  old.toReversed().forEach(show)
  if (flags.follow) await follow(paths.log, tail, show)
  return 0
}

type Entry = Reply<'GET /v1/logs'>['entries'][number]

function parse(line: string): Entry | undefined {
  const { level, msg, node, time } = (readJson(line) ?? {}) as Partial<Entry>
  return typeof msg === 'string' && typeof level === 'string'
    ? { level, time: String(time), node: String(node), msg }
    : undefined
}

/** Returns a function that prints an entry. Each new date goes to standard error, so that a pipe gets only entries. */
function entryPrinter(): (entry: Entry) => void {
  let day = ''
  return ({ level, msg, node, time }) => {
    if (time.slice(0, 10) !== day) say(`${plain(time.slice(0, 10))} (UTC)`)
    day = time.slice(0, 10)
    const colour = level === 'error' ? 'red' : level === 'warn' ? 'yellow' : 'dim'
    out(`${dim(time.slice(11, 19))} ${paint(colour, level.padEnd(5))} ${plain(node)}  ${plain(msg)}`)
  }
}

/** Prints new lines until Ctrl-C or until the pipe closes. */
async function follow(file: string, tail: Tail, show: (line: string) => void): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  const pump = (): void => tail.read().forEach(show)
  const watcher = watch(dirname(file), pump)
  // Some network file systems do not report changes.
  const timer = setInterval(pump, 1_000)
  process.once('SIGINT', () => resolve())
  process.once('SIGTERM', () => resolve())
  process.stdout.once('error', () => resolve())
  await promise
  clearInterval(timer)
  watcher.close()
}
