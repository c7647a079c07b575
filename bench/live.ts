/**
 * Measures the cost of open live connections, and how soon one event reaches all of them: `node bench/live.ts
 * [--clients 1000] [--events 20]`. Linux.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { WebSocket } from 'ws'
import type { Status } from '../test/support/cli.ts'
import type { Scope } from '../test/support/scope.ts'
import { Client, ensureBuilt, loopbackHome, socketOf } from './nodes.ts'
import { bench, option, printFigures, progress, residentMiB } from './support.ts'

const clients = option('clients', 1_000)
const events = option('events', 20)
/** Live connections that one key may have. */
const PER_KEY = 64
const SETTLE_MS = 3_000

interface Round {
  /** Time from the event, by the server's clock, to the last client. */
  readonly ms: number
  /** Time from the request that caused it. */
  readonly wholeMs: number
  readonly bytes: number
}

/** Waits until the socket is open. Rejects with the server's answer if it is refused. */
async function opened(socket: WebSocket): Promise<void> {
  const refused = once(socket, 'unexpected-response').then(async ([, response]: IncomingMessage[]) => {
    const chunks = await response?.toArray()
    throw new Error(`refused: ${Buffer.concat(chunks ?? []).toString()}`)
  })
  await Promise.race([once(socket, 'open'), refused])
}

/** All clients run in this process, so that their work does not count for the server. */
class Subscribers {
  readonly #sockets: WebSocket[] = []
  #received = 0
  #all = Promise.withResolvers<Buffer>()

  async open(count: number, connect: (at: number) => WebSocket, hello?: string): Promise<void> {
    for (let from = 0; from < count; from += 50) {
      const part = Array.from({ length: Math.min(50, count - from) }, (_, at) => connect(from + at))
      this.#sockets.push(...part)
      await Promise.all(part.map((socket) => this.#ready(socket, hello)))
    }
  }

  async #ready(socket: WebSocket, hello: string | undefined): Promise<void> {
    socket.on('error', () => {})
    await opened(socket)
    const ready = Promise.withResolvers<void>()
    let isReady = hello === undefined
    socket.on('message', (frame: Buffer) => {
      if (!isReady) {
        isReady = frame.includes('"type":"ready"')
        if (isReady) ready.resolve()
        return
      }
      this.#received += 1
      if (this.#received === this.#sockets.length) this.#all.resolve(frame)
    })
    if (hello === undefined) return
    socket.send(hello)
    await ready.promise
  }

  async round(emit: () => unknown): Promise<Round> {
    this.#received = 0
    this.#all = Promise.withResolvers()
    const began = Date.now()
    await emit()
    const frame = await this.#all.promise
    const now = Date.now()
    const { at } = JSON.parse(frame.toString()) as { at: number }
    return { ms: now - at, wholeMs: now - began, bytes: frame.length }
  }

  close(): void {
    for (const socket of this.#sockets) socket.terminate()
  }
}

interface Measured {
  readonly addedMiB: number
  readonly rounds: readonly Round[]
}

async function measured(
  pid: number,
  subscribers: Subscribers,
  open: () => Promise<void>,
  emit: () => unknown,
): Promise<Measured> {
  await sleep(SETTLE_MS)
  const before = residentMiB(pid)
  await open()
  const rounds: Round[] = []
  for (let at = 0; at < events; at++) {
    rounds.push(await subscribers.round(emit))
    await sleep(50)
  }
  await sleep(SETTLE_MS)
  const addedMiB = residentMiB(pid) - before
  subscribers.close()
  return { addedMiB, rounds }
}

async function node(scope: Scope): Promise<Measured> {
  const home = loopbackHome(scope)
  await home.start('alpha')
  const { api, node: self } = await home.json<Status>(['status'])
  const owner = new Client(scope, socketOf(home, 'alpha'))
  const keys: string[] = []
  for (let at = 0; at * PER_KEY < clients; at++) {
    const made = await owner.json<{ key: string }>('POST', '/v1/keys', { name: `bench ${at}`, scopes: ['admin'] })
    keys.push(made.key)
  }
  const subscribers = new Subscribers()
  const address = `${api.url.replace('http', 'ws')}/v1/live`
  const open = (): Promise<void> =>
    subscribers.open(
      clients,
      (at) => new WebSocket(address, { headers: { 'x-api-key': keys[Math.floor(at / PER_KEY)] ?? '' } }),
      '{"subscribe":["events"]}',
    )
  let made = 0
  // An entry of the audit log is an event for administrators: written, synced and sent.
  const emit = (): Promise<unknown> =>
    owner.json('POST', '/v1/keys', { name: `event ${++made} ${'x'.repeat(40)}`, scopes: ['read'] })
  return measured(self.pid, subscribers, open, emit)
}

async function anchor(scope: Scope, bytes: number): Promise<Measured> {
  const child: ChildProcess = fork(join(import.meta.dirname, 'live-anchor.ts'))
  scope.after(() => child.kill())
  const [port] = (await once(child, 'message')) as [number]
  const subscribers = new Subscribers()
  const open = (): Promise<void> => subscribers.open(clients, () => new WebSocket(`ws://127.0.0.1:${port}`))
  return measured(child.pid ?? 0, subscribers, open, () => child.send('x'.repeat(Math.max(0, bytes - 35))))
}

await bench(async (scope) => {
  ensureBuilt()
  progress(`a node with ${clients} live connections`)
  const ours = await node(scope)
  progress(`ws alone with ${clients} connections`)
  const bare = await anchor(scope, ours.rounds[0]?.bytes ?? 200)
  const times = (of: Measured): number[] => of.rounds.map(({ ms }) => ms)
  const scale = clients / 1_000
  printFigures(
    `${clients} live connections`,
    `WebSockets of \`/v1/live\` over 127.0.0.1, each with the topic events, all in one other process that reads them. Each event is the creation of a key over the unix socket. It is timed until the last client has it: from the event's timestamp, and from the request (which includes syncing the audit log). Anchor: a bare \`ws\` server in its own process that sends as many bytes (${ours.rounds[0]?.bytes}) to as many clients.`,
    [
      { what: 'memory added', unit: 'MiB', samples: [ours.addedMiB], anchor: [bare.addedMiB], aim: 100 * scale },
      { what: 'the same, ws alone', unit: 'MiB', samples: [bare.addedMiB] },
      { what: 'an event reaches all clients', unit: 'ms', samples: times(ours), anchor: times(bare), aim: 250 },
      { what: 'the same, from the request', unit: 'ms', samples: ours.rounds.map(({ wholeMs }) => wholeMs) },
      { what: 'an event reaches all clients, ws alone', unit: 'ms', samples: times(bare) },
    ],
  )
})
