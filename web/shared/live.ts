import { signal } from '@preact/signals'
import { api, READ_MS_MAX, session } from './api.ts'
import type { EventData } from '../activity/events.ts'

/** Live updates from the node over one WebSocket, as signals. */

type Values = Readonly<Record<string, unknown>>

export interface Entry {
  readonly seq: number
  /** Milliseconds since 1970. */
  readonly at: number
  readonly data: EventData
}

const TABLES = { nodes: signal<Values>({}), metrics: signal<Values>({}) }
const LOGS = {
  events: signal<readonly Entry[]>([]),
  requests: signal<readonly Entry[]>([]),
  logs: signal<readonly Entry[]>([]),
}

export const { metrics, nodes } = TABLES
export const { events, logs, requests } = LOGS
export const connection = signal<'connecting' | 'live' | 'lost'>('connecting')
/** Number of connections that followed a lost one. Screens reload their data when it changes. */
export const reconnects = signal(0)

/** Entries kept per log, so that a page can stay open for days. */
const ENTRIES_MAX = 500
const RETRY_MS_MIN = 500
const RETRY_MS_MAX = 10_000
/** Delay before a hidden page closes its connection. */
const HIDDEN_MS = 60_000

interface Frame {
  readonly type: string
  readonly topic?: string
  readonly seq: number
  readonly at?: number
  readonly data: unknown
}

let socket: WebSocket | undefined
/** True from the request for a ticket until the socket closes, so that there is never a second socket. */
let isActive = false
let retryMs = RETRY_MS_MIN
let timer = 0

async function connect(): Promise<void> {
  clearTimeout(timer)
  if (isActive || session.value !== 'valid') return
  isActive = true
  try {
    const { protocols } = await api<{ readonly protocols: string[] }>('POST', '/v1/live/tickets', {
      timeoutMs: READ_MS_MAX,
    })
    if (session.value !== 'valid') return retry()
    const address = `${location.origin.replace(/^http/, 'ws')}/v1/live`
    const opened = (socket = new WebSocket(address, protocols))
    opened.addEventListener('open', () => {
      retryMs = RETRY_MS_MIN
      if (connection.value === 'lost') reconnects.value += 1
      connection.value = 'live'
      opened.send(JSON.stringify({ subscribe: [...Object.keys(TABLES), ...Object.keys(LOGS)] }))
    })
    opened.addEventListener('message', ({ data }) => applyFrame(JSON.parse(data as string) as Frame))
    opened.addEventListener('close', retry)
  } catch {
    retry()
  }
}

function retry(): void {
  socket = undefined
  isActive = false
  connection.value = 'lost'
  clearTimeout(timer)
  if (document.hidden) return
  timer = window.setTimeout(() => void connect(), retryMs * (0.5 + Math.random()))
  retryMs = Math.min(RETRY_MS_MAX, retryMs * 2)
}

session.subscribe((state) => (state === 'valid' ? void connect() : socket?.close()))

document.addEventListener('visibilitychange', () => {
  clearTimeout(timer)
  if (document.hidden) timer = window.setTimeout(() => socket?.close(), HIDDEN_MS)
  else void connect()
})

function applyFrame({ at, data, seq, topic, type }: Frame): void {
  if (topic !== undefined && topic in TABLES) {
    const table = TABLES[topic as keyof typeof TABLES]
    if (type === 'snapshot') table.value = data as Values
    if (type === 'delta') {
      const { changed, gone } = data as { readonly changed?: Values; readonly gone?: readonly string[] }
      const next = { ...table.value, ...changed }
      for (const name of gone ?? []) delete next[name]
      table.value = next
    }
  }
  if (topic !== undefined && topic in LOGS) {
    const log = LOGS[topic as keyof typeof LOGS]
    if (type === 'snapshot') log.value = (data as readonly Entry[]).slice(-ENTRIES_MAX)
    if (type === 'delta') {
      const entry = { seq, at: at ?? Date.now(), data: data as EventData }
      log.value = [...log.value.slice(1 - ENTRIES_MAX), entry]
    }
  }
}
