/**
 * Measures one node with many items: `node bench/large.ts [--items 100000]`. A million take half an hour and 3 GB of
 * disk. Linux.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import autocannon from 'autocannon'
import type { Status } from '../test/support/cli.ts'
import { Client, ensureBuilt, errorAt, fixAt, loopbackHome, socketOf } from './nodes.ts'
import { bench, digits, option, printSection, progress, residentMiB, timed } from './support.ts'

const items = option('items', 100_000)
const BATCH = 5_000
const REST_MS = 20_000
const QUESTIONS = 2_000

/** Asks about scattered errors from number `first` on, one after the other. Returns the latency as text. */
async function ask(socketPath: string, first: number): Promise<string> {
  const requests = Array.from({ length: QUESTIONS }, (_, at) => ({
    method: 'POST' as const,
    path: '/v1/resolve',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ error: errorAt(first + ((at * 7919) % items)) }),
  }))
  const { latency, non2xx } = await autocannon({
    url: 'http://localhost',
    socketPath,
    requests,
    duration: 10,
    connections: 1,
  })
  if (non2xx > 0) throw new Error(`${non2xx} questions were refused`)
  return `${latency.p50} / ${latency.p99} ms`
}

async function importItems(client: Client, from: number, to: number): Promise<void> {
  const lines = Array.from({ length: to - from }, (_, at) => JSON.stringify(fixAt(from + at))).join('\n')
  const { status, text } = await client.ask('POST', '/v1/knowledge', lines, {
    'content-type': 'application/x-ndjson',
  })
  if (status !== 200) throw new Error(text)
}

await bench(async (scope) => {
  ensureBuilt()
  const home = loopbackHome(scope)
  const socket = socketOf(home, 'alpha')
  await home.start('alpha')
  const client = new Client(scope, socket)
  let importMs = 0
  for (let from = 0; from < items; from += BATCH) {
    importMs += await timed(() => importItems(client, from, Math.min(from + BATCH, items)))
    if ((from + BATCH) % 100_000 === 0) progress(`${from + BATCH} items`)
  }
  const atRest = async (): Promise<string> => {
    await sleep(REST_MS)
    return `${digits(residentMiB((await home.json<Status>(['status'])).node.pid))} MiB`
  }
  const measured = async (): Promise<string[]> => [await atRest(), await ask(socket, 0), await ask(socket, items)]
  const filled = await measured()
  progress(`before the restart: ${filled.join(', ')}`)
  await home.cli(['stop'])
  const startMs = await timed(() => home.start('alpha'))
  const restarted = await measured()
  printSection({
    title: 'Many items',
    about: `One node with ${items.toLocaleString('en')} items. At rest: resident memory after ${REST_MS / 1000} s without a question. Errors are asked one after the other; one with a new name has the message of an eighth of the items.`,
    header: ['', 'time', 'at rest', 'known error, p50 / p99', 'new name'],
    rows: [
      ['import, each item', `${digits(importMs / items)} ms`, ...filled],
      ['restart', `${digits(startMs / 1000)} s`, ...restarted],
    ],
  })
})
