/**
 * Measures a node's answers over HTTP, beside a bare Fastify server: `node bench/gateway.ts [--items 100000]
 * [--seconds 5]`.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import autocannon from 'autocannon'
import { actionAt, Client, ensureBuilt, errorAt, fixAt, loopbackHome, socketOf, untilIndexed } from './nodes.ts'
import { bench, digits, median, option, printSection, progress, timed } from './support.ts'

const items = option('items', 100_000)
const seconds = option('seconds', 5)
const rounds = option('rounds', 3)
const CONNECTIONS = 16
const CHUNK = 2_000

interface Load {
  readonly perSecond: number
  readonly p50: number
  readonly p99: number
  readonly bad: number
}

/**
 * Asks as fast as possible on several connections. `same`: all send the same questions in the same order. `own`: each
 * begins at another one, so that no two ask the same at one time.
 */
async function load(
  target: { readonly socket: string } | { readonly port: number },
  bodies: readonly string[],
  order: 'same' | 'own' = 'same',
): Promise<Load> {
  const where =
    'socket' in target
      ? { url: 'http://localhost', socketPath: target.socket }
      : { url: `http://127.0.0.1:${target.port}` }
  const questions = bodies.map((body) => ({
    method: 'POST' as const,
    path: '/v1/resolve',
    headers: { 'content-type': 'application/json' },
    body,
  }))
  let first = 0
  const found = await autocannon({
    ...where,
    connections: CONNECTIONS,
    duration: seconds,
    requests: questions,
    setupClient: (client) => {
      if (order === 'same') return
      client.setRequests([...questions.slice(first), ...questions.slice(0, first)])
      first += Math.floor(questions.length / CONNECTIONS)
    },
  })
  const { errors, latency, non2xx, requests, timeouts } = found
  return { perSecond: requests.average, p50: latency.p50, p99: latency.p99, bad: errors + non2xx + timeouts }
}

/** Imports many items at a time, like the export of another swarm. */
async function imported(client: Client): Promise<void> {
  for (let from = 0; from < items; from += CHUNK) {
    const lines = Array.from({ length: Math.min(CHUNK, items - from) }, (_, at) => JSON.stringify(fixAt(from + at)))
    const headers = { 'content-type': 'application/x-ndjson' }
    const { status, text } = await client.ask('POST', '/v1/knowledge', `${lines.join('\n')}\n`, headers)
    if (status !== 200) throw new Error(`the import failed: ${text.slice(0, 300)}`)
  }
}

await bench(async (scope) => {
  ensureBuilt()
  const home = loopbackHome(scope)
  await home.start('alpha', '--role=leader')
  const client = new Client(scope, socketOf(home, 'alpha'))
  progress(`importing ${items} items`)
  const took = await timed(() => imported(client))
  progress(`imported in ${(took / 1000).toFixed(0)} s`)
  await home.start('gateway', '--role=gateway')
  const gateway = new Client(scope, socketOf(home, 'gateway'))
  progress('the gateway catches up')
  await untilIndexed(gateway, items)
  const known = JSON.stringify({ error: errorAt(4711 % items, '/srv/ci/shop') })
  const { text } = await client.ask('POST', '/v1/resolve', known)
  if (!text.includes(actionAt(4711 % items))) throw new Error(`unexpected answer: ${text.slice(0, 300)}`)
  const several = Array.from({ length: 2_000 }, (_, at) =>
    JSON.stringify({ error: errorAt((at * 7919) % items, '/srv/ci/shop') }),
  )

  const echo = fork(join(import.meta.dirname, 'gateway-echo.ts'), [text])
  scope.after(() => void echo.kill())
  const [port] = (await once(echo, 'message')) as [number]

  const kinds: readonly (readonly [string, () => Promise<Load>])[] = [
    ['bare Fastify, same schema and answer', () => load({ port }, [known])],
    ['one error again and again', () => load({ socket: socketOf(home, 'alpha') }, [known])],
    ['2,000 known errors by turns', () => load({ socket: socketOf(home, 'alpha') }, several)],
    [
      'the same, no two callers with one error at one time',
      () => load({ socket: socketOf(home, 'alpha') }, several, 'own'),
    ],
    ['in the same order, through a gateway', () => load({ socket: socketOf(home, 'gateway') }, several)],
  ]
  const loads = new Map<string, Load[]>()
  for (let round = 0; round < rounds; round++)
    for (const [name, run] of kinds) {
      progress(`${name}, round ${round + 1}`)
      loads.set(name, [...(loads.get(name) ?? []), await run()])
    }
  const anchor = median((loads.get(kinds[0]?.[0] ?? '') ?? []).map(({ perSecond }) => perSecond))
  printSection({
    title: 'The gateway under load',
    about: `POST /v1/resolve over the unix socket, ${items.toLocaleString('en')} items, ${CONNECTIONS} connections, ${rounds} rounds of ${seconds} s in turns, medians. The client runs on the same machine. Anchor: a Fastify server that validates the same schema and sends the same answer.`,
    header: ['what', 'per second', 'p50 ms', 'p99 ms', 'failed', '× anchor'],
    rows: kinds.map(([name]) => {
      const all = loads.get(name) ?? []
      const rate = median(all.map(({ perSecond }) => perSecond))
      return [
        name,
        digits(rate),
        digits(median(all.map(({ p50 }) => p50))),
        digits(median(all.map(({ p99 }) => p99))),
        String(all.reduce((sum, { bad }) => sum + bad, 0)),
        digits(rate / anchor),
      ]
    }),
  })
})
