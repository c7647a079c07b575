/** Logs are sequences of lines; tables are named values, of which changes are sent. */
const LOG_TOPICS = ['events', 'requests', 'logs'] as const
export const TABLE_TOPICS = ['nodes', 'knowledge', 'metrics'] as const
export const TOPICS = [...LOG_TOPICS, ...TABLE_TOPICS] as const

type LogTopic = (typeof LOG_TOPICS)[number]
export type TableTopic = (typeof TABLE_TOPICS)[number]
export type FeedTopic = (typeof TOPICS)[number]

interface Bounds {
  readonly entriesMax: number
  /** Length of their JSON text, in characters. */
  readonly charsMax: number
}

/** Ring buffer sizes, for clients that reconnect or are slow: minutes of a busy node, at most 7 MiB in total. */
const RING: Readonly<Record<FeedTopic, Bounds>> = {
  events: { entriesMax: 1_000, charsMax: 1024 * 1024 },
  requests: { entriesMax: 2_000, charsMax: 4 * 1024 * 1024 },
  logs: { entriesMax: 1_000, charsMax: 512 * 1024 },
  nodes: { entriesMax: 500, charsMax: 512 * 1024 },
  knowledge: { entriesMax: 500, charsMax: 128 * 1024 },
  metrics: { entriesMax: 200, charsMax: 512 * 1024 },
}

/** Newest entries in a snapshot of a log. */
const SHOWN_MAX: Readonly<Record<LogTopic, number>> = { events: 50, requests: 50, logs: 100 }

/** The node's log is for administrators only. */
export const isForAdmin = (topic: FeedTopic): boolean => topic === 'logs'

export const isTable = (topic: FeedTopic): topic is TableTopic =>
  (TABLE_TOPICS as readonly FeedTopic[]).includes(topic)

export interface NewEntry<Data = unknown> {
  readonly data: Data
  /** Short form for clients that subscribe to all subjects; if missing, they get `data`. */
  readonly brief?: Data | undefined
  /** The subject, for clients that filter by it. */
  readonly subject?: string | undefined
  /** Only this key and administrators may see it. */
  readonly by?: string | undefined
  readonly isForAdmin?: boolean | undefined
}

/** An event as sent to clients. The texts are JSON, encoded once for all receivers. */
export interface FeedEntry extends NewEntry<string> {
  readonly seq: number
  /** Milliseconds since 1970. */
  readonly at: number
}

const charsOf = ({ brief = '', data }: FeedEntry): number => data.length + brief.length

/** The newest entries of one topic. */
class Ring {
  readonly #bounds: Bounds
  readonly #entries: FeedEntry[] = []
  #chars = 0
  /** Number of the newest dropped entry; 0 when there is none. */
  floor = 0

  constructor(bounds: Bounds) {
    this.#bounds = bounds
  }

  push(entry: FeedEntry): void {
    this.#entries.push(entry)
    this.#chars += charsOf(entry)
    while (this.#entries.length > this.#bounds.entriesMax || this.#chars > this.#bounds.charsMax) {
      const oldest = this.#entries.shift() as FeedEntry
      this.#chars -= charsOf(oldest)
      this.floor = oldest.seq
    }
  }

  /** Returns the entries after a number, oldest first. */
  after(seq: number): readonly FeedEntry[] {
    const at = this.#entries.findLastIndex((entry) => entry.seq <= seq)
    return this.#entries.slice(at + 1)
  }
}

/** Named values, of which only changes are sent. Names and values as JSON. */
class Table {
  #rows: ReadonlyMap<string, string> = new Map()

  /** Stores the present values. Returns the JSON of the changes; undefined when there are none. */
  update(values: Readonly<Record<string, unknown>>): string | undefined {
    const rows = new Map(Object.entries(values).map(([name, value]) => [name, JSON.stringify(value ?? null)]))
    const changed = [...rows].filter(([name, text]) => this.#rows.get(name) !== text)
    const gone = [...this.#rows.keys()].filter((name) => !rows.has(name))
    this.#rows = rows
    if (changed.length === 0 && gone.length === 0) return undefined
    return `{"changed":${objectOf(changed)},"gone":${JSON.stringify(gone)}}`
  }

  /** JSON of all values. */
  get text(): string {
    return objectOf([...this.#rows])
  }
}

const objectOf = (rows: readonly (readonly [string, string])[]): string =>
  `{${rows.map(([name, text]) => `${JSON.stringify(name)}:${text}`).join(',')}}`

/** The caller of a live connection. */
export interface Subscriber {
  /** Id of the client's key. */
  readonly key: string
  readonly isAdmin: boolean
}

/** Events of this node: entries of all topics, numbered in one sequence per process (`epoch`). */
export class Feed {
  /** Unique to this process. */
  readonly epoch: string
  readonly #rings = Object.fromEntries(TOPICS.map((topic) => [topic, new Ring(RING[topic])])) as Record<
    FeedTopic,
    Ring
  >
  readonly #tables = { nodes: new Table(), knowledge: new Table(), metrics: new Table() }
  #seq = 0

  constructor(epoch: string) {
    this.epoch = epoch
  }

  /** Number of the newest entry. */
  get seq(): number {
    return this.#seq
  }

  /** Number of the newest entry that was dropped from a topic. */
  floor(topic: FeedTopic): number {
    return this.#rings[topic].floor
  }

  /** Returns the entries after a number, oldest first. */
  after(topic: FeedTopic, seq: number): readonly FeedEntry[] {
    return this.#rings[topic].after(seq)
  }

  add(topic: FeedTopic, entry: NewEntry, now: number): FeedEntry {
    return this.#push(topic, now, { ...entry, data: JSON.stringify(entry.data), brief: JSON.stringify(entry.brief) })
  }

  /** Stores the present values of a table. Returns undefined when nothing has changed. */
  update(topic: TableTopic, values: Readonly<Record<string, unknown>>, now: number): FeedEntry | undefined {
    const data = this.#tables[topic].update(values)
    return data === undefined ? undefined : this.#push(topic, now, { data })
  }

  /** Returns a topic's snapshot as JSON: all values of a table, or the newest entries that the client may see. */
  whole(topic: FeedTopic, visible: (entry: FeedEntry) => string | undefined): string {
    if (isTable(topic)) return this.#tables[topic].text
    const shown = this.after(topic, 0).filter(visible).slice(-SHOWN_MAX[topic])
    return `[${shown.map((entry) => `{"seq":${entry.seq},"at":${entry.at},"data":${visible(entry)}}`).join(',')}]`
  }

  #push(topic: FeedTopic, at: number, content: NewEntry<string>): FeedEntry {
    this.#seq += 1
    const entry = { seq: this.#seq, at, ...content }
    this.#rings[topic].push(entry)
    return entry
  }
}

export const maySee = ({ isAdmin, key }: Subscriber, { by, isForAdmin: hidden }: FeedEntry): boolean =>
  isAdmin || (!hidden && (by === undefined || by === key))

/** Name of the WebSocket subprotocol; a page sends its ticket as a second one. */
export const LIVE_PROTOCOL = 'mcp-swarm.live.1'
