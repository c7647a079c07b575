import { type Clock, Coalescer, type Fields } from '../../common/index.ts'
import type { Member } from '../../swarm/membership/index.ts'
import type { NodeEvent } from '../../swarm/requests/index.ts'
import {
  Feed,
  type FeedEntry,
  type FeedTopic,
  isForAdmin,
  isTable,
  maySee,
  type NewEntry,
  type Subscriber,
  TABLE_TOPICS,
  type TableTopic,
} from '../live/index.ts'
import { nodesView, type ProblemDocument, type StatusFacts } from '../schemas/index.ts'
import { metricRows } from './metrics.ts'

/** A longer answer is omitted from the event and must be fetched from its request. Characters of JSON. */
const ANSWER_CHARS_MAX = 256 * 1024

interface LiveEvent extends NewEntry {
  readonly topic: FeedTopic
}

/** Converts an event of the engine for clients; undefined for events that only go to the log. */
function liveEventOf(event: NodeEvent): LiveEvent | undefined {
  switch (event.type) {
    case 'joined':
      return { topic: 'events', data: { type: event.type, node: nodeOf(event.member) } }
    case 'left':
      return { topic: 'events', data: { type: event.type, node: nodeOf(event.member), why: event.why } }
    case 'stage':
    case 'leader':
    case 'conflicts':
    case 'learned':
    case 'fixed':
    case 'job':
      return { topic: 'events', data: event }
    case 'audit':
      return { topic: 'events', data: event, isForAdmin: true }
    case 'request':
      return requestOf(event)
    case 'note':
      return undefined
  }
}

const nodeOf = ({ id, name, role, version }: Member): object => ({ id, name, role, version })

/** Answers are sent only to clients that name this request; other keys see nothing of it. */
function requestOf({ answer, at, by, id, node, state }: Extract<NodeEvent, { type: 'request' }>): LiveEvent {
  const brief = { id, state, node: node ?? null, at }
  if (answer === undefined) return { topic: 'requests', subject: id, by, data: brief }
  const isLong = JSON.stringify(answer).length > ANSWER_CHARS_MAX
  const data = isLong ? { ...brief, omitted: ['answer'] } : { ...brief, answer }
  return { topic: 'requests', subject: id, by, data, brief }
}

/** Members by id, without the fields that change with every heartbeat or that only `GET /v1/nodes` knows. */
function nodeRows(facts: StatusFacts): Fields {
  const omitted = { heard: undefined, rtt_ms: undefined, clock_offset_ms: undefined, stage: undefined }
  return Object.fromEntries(nodesView(facts).nodes.map((node) => [node.id, { ...node, ...omitted }]))
}

/** Items of this node, and its progress in synchronising. */
const knowledgeRows = ({ items, digest, missing, sync, vectors }: StatusFacts): Fields => ({
  items,
  missing,
  digest,
  conflicts: sync.conflicts,
  parked: sync.parked.count,
  caught_up: sync.caughtUp,
  vectors,
})

/** The present values of the tables, each read when it is needed. */
export type Tables = Readonly<Record<TableTopic, () => Fields>>

export const tablesOf = (facts: StatusFacts): Tables => ({
  nodes: () => nodeRows(facts),
  knowledge: () => knowledgeRows(facts),
  metrics: () => metricRows(facts),
})

/*
 * Distributes events to clients.
 *
 * 1. A client that keeps up gets each entry as it happens. A slow one gets nothing until it has received what was
 *    sent, and then continues from the buffer of the feed. So nothing is queued per client, and nothing is skipped
 *    silently: entries that the buffer has lost are reported as a gap, followed by a snapshot.
 * 2. `ready` says that everything up to its number was sent.
 */

/** Interval for reading tables while a client watches one. Milliseconds. */
const REFRESH_MS = 1_000
/** Detects lost connections, and keeps proxies from closing idle ones. Milliseconds. */
const PING_MS = 20_000
/** A client that receives nothing for this long is disconnected. Milliseconds. */
const STALLED_MS_MAX = 60_000
/** Unsent bytes for one client above which it gets no further frames. */
const WAITING_BYTES_MAX = 64 * 1024
/** Batch size for a client that is catching up; the next batch follows when this one has been sent. Characters. */
const PART_CHARS_MAX = 64 * 1024
/** Invalid messages tolerated per connection; one more closes it. */
const BAD_MAX = 3
/** Connections of all callers together: each costs some 30 KiB. */
const CLIENTS_MAX = 2_000

/** A client's connection, independent of its protocol. */
export interface Connection {
  /** `out` is called when the frame has left this process, or never if the connection ends before. */
  send(frame: LiveFrame, out: () => void): void
  /** Bytes that have not left this process yet. */
  waiting(): number
  /** `1008`: invalid message, or no longer authorised. `1013`: too slow. */
  close(code: number, why: string): void
  /** Returns false when the last ping was not answered. */
  ping(): boolean
  /** Closes at once, without a goodbye. */
  cut(): void
  /** True while its key or session is valid. */
  isAuthorized(): boolean
}

type FrameType = 'snapshot' | 'delta' | 'ready' | 'gap' | 'error'

/** A message, encoded once for all receivers. */
export class LiveFrame {
  /** JSON. */
  readonly text: string
  readonly #type: FrameType
  readonly #mark: string
  #bytes: Buffer | undefined
  #event: Buffer | undefined

  /** `data`: JSON. `mark`: a client with this frame and all before it has everything up to this position. */
  constructor(type: FrameType, fields: object, data?: string, mark = '') {
    const text = JSON.stringify({ type, ...fields })
    this.text = data === undefined ? text : `${text.slice(0, -1)},"data":${data}}`
    this.#type = type
    this.#mark = mark
  }

  get bytes(): Buffer {
    return (this.#bytes ??= Buffer.from(this.text))
  }

  /** The frame as an event of a stream. JSON text has no line breaks. */
  get event(): Buffer {
    const id = this.#mark === '' ? '' : `id: ${this.#mark}\n`
    return (this.#event ??= Buffer.from(`${id}event: ${this.#type}\ndata: ${this.text}\n\n`))
  }
}

/** The last sequence number sent, or the reason why a snapshot is needed. */
type Position = number | 'new' | 'restarted' | 'too-old' | 'unknown'

export interface LiveClient {
  readonly connection: Connection
  readonly who: Subscriber
  /** The client's position in each of its topics. */
  readonly topics: Map<FeedTopic, Position>
  readonly out: () => void
  /** If set, the topic `requests` is limited to these ids, and includes their answers. */
  requests: ReadonlySet<string> | null
  /** While true, nothing is sent until the connection has drained. */
  isBehind: boolean
  /** When the client fell behind, or last made progress since then. */
  since: number
  bad: number
}

export interface Subscription {
  readonly topics: readonly FeedTopic[]
  /** Position at which an earlier connection ended. */
  readonly since?: { readonly epoch: string; readonly seq: number } | undefined
  readonly requests?: readonly string[] | undefined
}

interface LiveParts {
  readonly clock: Clock
  /** Unique to this process. */
  readonly epoch: string
  readonly tables: () => Promise<Tables>
}

/** Sends events of this node to connected clients. Does nothing while there are none. */
export class Live {
  readonly #clock: Clock
  readonly #tables: LiveParts['tables']
  readonly feed: Feed
  readonly #clients = new Set<LiveClient>()
  #refreshTimer: NodeJS.Timeout | undefined
  #pingTimer: NodeJS.Timeout | undefined
  readonly #reads = new Coalescer(() => this.#readTables())
  readonly #requestedTopics = new Set<FeedTopic>()
  #isStopped = false
  #frames = 0
  #gaps = 0

  constructor({ clock, epoch, tables }: LiveParts) {
    this.#clock = clock
    this.#tables = tables
    this.feed = new Feed(epoch)
  }

  get numbers(): { readonly clients: number; readonly frames: number; readonly gaps: number } {
    return { clients: this.#clients.size, frames: this.#frames, gaps: this.#gaps }
  }

  get isFull(): boolean {
    return this.#clients.size >= CLIENTS_MAX
  }
  get isStopped(): boolean {
    return this.#isStopped
  }

  event(event: NodeEvent): void {
    const liveEvent = liveEventOf(event)
    if (!liveEvent) return
    this.publish(liveEvent.topic, liveEvent)
    if (liveEvent.topic === 'events' && this.#refreshTimer) this.#refreshInBackground()
  }

  /** Publishes a log line. */
  line(level: string, text: string): void {
    this.publish('logs', { data: { level, text } })
  }

  publish(topic: FeedTopic, liveEvent: NewEntry): void {
    this.#broadcast(topic, this.feed.add(topic, liveEvent, this.#clock.now()))
  }

  connect(connection: Connection, who: Subscriber): LiveClient {
    const client: LiveClient = {
      connection,
      who,
      topics: new Map(),
      out: () => this.#onSent(client),
      requests: null,
      isBehind: false,
      since: this.#clock.now(),
      bad: 0,
    }
    this.#clients.add(client)
    this.#pingTimer ??= setInterval(() => this.#ping(), PING_MS)
    return client
  }

  forget(client: LiveClient): void {
    this.#clients.delete(client)
    if (this.#clients.size === 0) {
      clearInterval(this.#pingTimer)
      this.#pingTimer = undefined
    }
    this.#updateRefreshTimer()
  }

  async subscribe(client: LiveClient, { requests, since, topics }: Subscription): Promise<void> {
    // Snapshots are made of the tables.
    if (topics.some(isTable)) await this.#refresh(topics)
    const forbidden = topics.filter((topic) => isForAdmin(topic) && !client.who.isAdmin)
    if (forbidden.length > 0)
      return this.sendError(client, {
        code: 'SWARM_FORBIDDEN',
        detail: `the topic ${forbidden.join(', ')} needs the scope admin`,
        next: 'Omit it, or use another key.',
      })
    if (topics.includes('requests')) client.requests = requests ? new Set(requests) : null
    for (const topic of topics) client.topics.set(topic, this.#resumePosition(topic, since))
    if (!client.isBehind) this.#catchUp(client)
    this.#updateRefreshTimer()
  }

  unsubscribe(client: LiveClient, topics: Subscription['topics']): void {
    for (const topic of topics) client.topics.delete(topic)
    if (!client.isBehind) this.#send(client, this.#ready(client))
    this.#updateRefreshTimer()
  }

  /** Sends an error to the client, and disconnects it after too many. */
  sendError(client: LiveClient, error: Pick<ProblemDocument, 'code' | 'detail' | 'next'>): void {
    client.bad += 1
    this.#send(client, new LiveFrame('error', error))
    if (client.bad > BAD_MAX) client.connection.close(1008, 'too many invalid messages')
  }

  /** Closes all connections with a goodbye. */
  stop(): void {
    this.#isStopped = true
    clearInterval(this.#refreshTimer)
    clearInterval(this.#pingTimer)
    for (const { connection } of this.#clients) connection.close(1001, 'the node is stopping')
  }

  #broadcast(topic: FeedTopic, entry: FeedEntry): void {
    const frames = new Map<string, LiveFrame>()
    for (const client of this.#clients) {
      if (client.isBehind || !client.topics.has(topic)) continue
      client.topics.set(topic, entry.seq)
      const data = visibleData(client, entry)
      if (data === undefined) continue
      const frame = frames.getOrInsertComputed(data, () => this.#delta(topic, entry, data))
      this.#send(client, frame)
    }
  }

  /** `isPart`: more follows when the client has received it. */
  #send(client: LiveClient, frame: LiveFrame, isPart = false): void {
    const { connection } = client
    if (!this.#clients.has(client)) return
    if (isPart) client.isBehind = true
    this.#frames += 1
    connection.send(frame, client.out)
    if (client.isBehind || connection.waiting() <= WAITING_BYTES_MAX) return
    client.isBehind = true
    client.since = this.#clock.now()
  }

  #onSent(client: LiveClient): void {
    if (!client.isBehind || !this.#clients.has(client) || client.connection.waiting() > WAITING_BYTES_MAX / 2) return
    client.isBehind = false
    this.#catchUp(client)
  }

  /** Sends the next batch to a client that is catching up; the last batch ends with `ready`. */
  #catchUp(client: LiveClient): void {
    const { topics } = client
    client.since = this.#clock.now()
    const frames = [...topics].flatMap(([topic, place]) => this.#snapshotIfNeeded(client, topic, place))
    const waiting = [...topics].flatMap(([topic, place]) =>
      this.feed.after(topic, Number(place)).map((entry) => ({ topic, entry })),
    )
    waiting.sort((a, b) => a.entry.seq - b.entry.seq)
    let chars = frames.reduce((sum, { text }) => sum + text.length, 0)
    let isAll = true
    for (const { entry, topic } of waiting) {
      isAll = chars < PART_CHARS_MAX
      if (!isAll) break
      const data = visibleData(client, entry)
      topics.set(topic, entry.seq)
      if (data === undefined) continue
      const frame = this.#delta(topic, entry, data)
      chars += frame.text.length
      frames.push(frame)
    }
    if (isAll) frames.push(this.#ready(client))
    for (const [at, frame] of frames.entries()) this.#send(client, frame, !isAll && at === frames.length - 1)
  }

  /** Returns a snapshot when entries after the client's position were dropped, or it has no position. */
  #snapshotIfNeeded(client: LiveClient, topic: FeedTopic, place: Position): readonly LiveFrame[] {
    const { seq } = this.feed
    const to = this.feed.floor(topic)
    if (typeof place === 'number' && place >= to) return []
    client.topics.set(topic, seq)
    const whole = this.feed.whole(topic, (entry) => visibleData(client, entry))
    if (typeof place !== 'number') return [new LiveFrame('snapshot', { topic, seq, why: place }, whole)]
    this.#gaps += 1
    const why = 'the connection was too slow to receive all events; a snapshot follows'
    return [
      new LiveFrame('gap', { topic, from: place, to, why }),
      new LiveFrame('snapshot', { topic, seq, why: 'behind' }, whole),
    ]
  }

  #delta(topic: FeedTopic, { at, seq }: FeedEntry, data: string): LiveFrame {
    return new LiveFrame('delta', { topic, seq, at }, data, `${this.feed.epoch}.${seq}`)
  }

  #ready({ topics }: LiveClient): LiveFrame {
    const { epoch, seq } = this.feed
    return new LiveFrame('ready', { epoch, seq, topics: [...topics.keys()] }, undefined, `${epoch}.${seq}`)
  }

  /** Returns where a client that had everything up to `since` continues. */
  #resumePosition(topic: FeedTopic, since: Subscription['since']): Position {
    if (since === undefined) return 'new'
    if (since.epoch !== this.feed.epoch) return 'restarted'
    if (since.seq > this.feed.seq) return 'unknown'
    return since.seq < this.feed.floor(topic) ? 'too-old' : since.seq
  }

  #ping(): void {
    const now = this.#clock.now()
    const why = `nothing was read for ${STALLED_MS_MAX / 1000} s; connect again and continue with since`
    for (const { isBehind, connection, since } of this.#clients)
      if (!connection.isAuthorized()) connection.close(1008, 'the key or session is no longer valid')
      else if (!connection.ping()) connection.cut()
      else if (isBehind && now - since > STALLED_MS_MAX) connection.close(1013, why)
  }

  #isWatched(topic: FeedTopic): boolean {
    return [...this.#clients].some(({ topics }) => topics.has(topic))
  }

  /** Reads the tables while a client watches one. */
  #updateRefreshTimer(): void {
    const wanted = !this.#isStopped && TABLE_TOPICS.some((topic) => this.#isWatched(topic))
    if (wanted) this.#refreshTimer ??= setInterval(() => this.#refreshInBackground(), REFRESH_MS)
    if (wanted || !this.#refreshTimer) return
    clearInterval(this.#refreshTimer)
    this.#refreshTimer = undefined
  }

  /** One read at a time: clients that arrive during one wait for the next. */
  #refresh(topics: readonly FeedTopic[] = []): Promise<void> {
    for (const topic of topics) this.#requestedTopics.add(topic)
    return this.#reads.run()
  }

  async #readTables(): Promise<void> {
    const requested = new Set(this.#requestedTopics)
    this.#requestedTopics.clear()
    const tables = await this.#tables()
    for (const topic of TABLE_TOPICS) {
      if (!requested.has(topic) && !this.#isWatched(topic)) continue
      const entry = this.feed.update(topic, tables[topic](), this.#clock.now())
      if (entry) this.#broadcast(topic, entry)
    }
  }

  /**
   * Refreshes the tables in the background. Errors are ignored: a stopping node has no data, and no caller is waiting.
   */
  #refreshInBackground(): void {
    this.#refresh().catch(() => {})
  }
}

/** Returns the part of an entry that this client may see; undefined for nothing. */
function visibleData({ requests, who }: LiveClient, entry: FeedEntry): string | undefined {
  if (!maySee(who, entry)) return undefined
  if (entry.subject === undefined) return entry.data
  if (requests === null) return entry.brief ?? entry.data
  return requests.has(entry.subject) ? entry.data : undefined
}
