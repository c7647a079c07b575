import { DAY_MS, dayText, type Done, type ItemId, type NodeId, type Steps } from '../common/index.ts'
import { clusters, understand } from '../resolve/index.ts'
import type { ItemView } from './item-view.ts'
import { type ListInput, listItems } from './list.ts'
import type { JobsReport, RequestContext } from './request-context.ts'
import { settingOf, type SwarmState } from '../cluster/leadership/index.ts'
import { GcWatermarkJob, type KnowledgeMessage, type Replica } from '../knowledge/index.ts'

/*
 * Background jobs. The leader assigns `horizon` to one node; two that hold it for a moment do no harm, since a watermark
 * only grows. Every node computes `audit`, `fold` and `digest` from its own copy when it is asked. Only the holder of
 * `horizon` also does so unasked, so that one log of the swarm has the results and the other nodes stay idle.
 */

/** An item with the error it was written for. */
interface WithError {
  readonly id: ItemId
  readonly title: string
  readonly error?: { readonly sample?: string | undefined; readonly tool?: string | undefined } | undefined
}

/** The error of an item, as it is compared. */
interface ReadError {
  readonly id: ItemId
  readonly title: string
  readonly tool: string
  readonly template: string
}

/** similarGroups suggests items that may be about one problem. Whether one fix helps against both shows when it is tried. */
export const similarGroups = (items: readonly WithError[]): readonly SimilarGroup[] =>
  groupErrors(items.flatMap(readError))

/** readError returns the error of an item; nothing when it has no message. */
function readError({ error, id, title }: WithError): readonly ReadError[] {
  const { primary } = understand({ text: error?.sample ?? '' })
  return primary && primary.template !== '' ? [{ id, title, tool: primary.tool, template: primary.template }] : []
}

/** Items whose errors of one tool read alike: they may be one problem. */
export type SimilarGroup = ReturnType<typeof groupErrors>[number]
function groupErrors(read: readonly ReadError[]) {
  return [...Map.groupBy(read, ({ tool }) => tool)].flatMap(([tool, all]) =>
    clusters(all, ({ template }) => template)
      .filter(({ members }) => members.length > 1)
      .map(({ members, words }) => ({
        tool,
        /** The text that their messages share. */
        template: words.join(' '),
        items: members.map(({ id, template, title }) => ({ id, title, template })),
      })),
  )
}

/** The newest items that a job reads. */
const ITEMS_MAX = 5_000
const PAGE = 50
const TOOLS_MAX = 5
const GROUPS_MAX = 100

/** dayBefore returns the last day that has ended. */
const dayBefore = (now: number): string => dayText(Math.floor(now / DAY_MS) * DAY_MS - DAY_MS)

/** Sums up the last day that has ended. The same day gives the same digest on every node. */
export function* makeDigest(
  node: RequestContext,
  { conflicts, now }: { readonly conflicts: number; readonly now: number },
  onProgress: (items: number) => void,
) {
  const until = Math.floor(now / DAY_MS) * DAY_MS
  const items: ItemView[] = []
  const read = yield* readItems(node, { since: until - DAY_MS, until }, (item) => items.push(item), onProgress)
  const kinds = Map.groupBy(items, ({ kind }) => kind)
  const tools = Map.groupBy(items, (item) => ('error' in item ? item.error?.tool : undefined) ?? '')
  tools.delete('')
  const sum = (of: (item: ItemView) => number): number => items.reduce((total, item) => total + of(item), 0)
  return {
    /** In UTC: 2026-11-22. */
    day: dayBefore(now),
    /** Items whose present version was written on that day, by kind. */
    items: Object.fromEntries(
      [...kinds].map(([kind, all]): [string, number] => [kind, all.length]).sort(([a], [b]) => (a < b ? -1 : 1)),
    ),
    /** The tools that most of them are about. */
    tools: [...tools]
      .sort(([a, these], [b, those]) => those.length - these.length || (a < b ? -1 : 1))
      .map(([tool]) => tool)
      .slice(0, TOOLS_MAX),
    /** Nodes that wrote them. */
    authors: new Set(items.map(({ writtenBy }) => writtenBy)).size,
    outcomes: {
      tried: sum(({ trust }) => trust.evidence.tried),
      worked: sum(({ trust }) => trust.evidence.worked),
    },
    /** Items with versions that stand beside each other at this moment. */
    conflicts,
    /** There were more items than were counted. */
    isPart: read >= ITEMS_MAX,
  }
}

type Digest = ReturnType<typeof makeDigest> extends Steps<infer Made> ? Made : never

export function digestText({ conflicts, day, isPart, items, outcomes }: Digest): string {
  const kinds = Object.entries(items).map(([kind, count]) => `${count} ${kind}`)
  return [
    `${day}: ${kinds.length === 0 ? 'nothing new' : `${kinds.join(', ')}${isPart ? ' and more' : ''}`}`,
    ...(outcomes.tried > 0 ? [`tried ${outcomes.tried}, worked ${outcomes.worked}`] : []),
    ...(conflicts > 0 ? [`conflicts ${conflicts}`] : []),
  ].join('; ')
}

/** Finds fixes whose errors read alike. They may be about one problem, which a person decides. */
export function* findSimilarErrors(
  node: RequestContext,
  onProgress: (items: number) => void,
): Steps<readonly SimilarGroup[]> {
  const errors: ReadError[] = []
  yield* readItems(node, { kind: 'fix' }, (item) => errors.push(...readError(item)), onProgress)
  return groupErrors(errors).slice(0, GROUPS_MAX)
}

export const similarText = (groups: readonly SimilarGroup[]): string =>
  groups.length === 0
    ? 'no similar errors'
    : `groups of possible duplicates: ${groups.length}; see \`mcp-swarm knowledge alike\``

/** Hands over the newest items, page by page and without private ones, and returns how many were read. */
function* readItems(
  node: RequestContext,
  filter: Omit<ListInput, 'cursor' | 'limit'>,
  take: (item: ItemView) => void,
  onProgress: (items: number) => void,
): Steps<number> {
  let read = 0
  for (let cursor: string | null | undefined; cursor !== null && read < ITEMS_MAX;) {
    const page = yield* listItems(node, { ...filter, limit: PAGE, ...(cursor === undefined ? {} : { cursor }) })
    for (const item of page.items) if (item.scope?.visibility !== 'private') take(item)
    cursor = page.next
    read += page.items.length
    onProgress(read)
    // A job leaves the processor to requests.
    if (cursor !== null) yield* node.pause(1)
  }
  return read
}

/** A job of the swarm began on this node, ended here, or has a result. */
export interface JobEvent {
  readonly type: 'job'
  readonly job: 'horizon' | 'fold' | 'digest'
  readonly state: 'begun' | 'given-up' | 'done'
  readonly text: string | null
}

interface SwarmJobsParts {
  readonly replica: Pick<Replica, 'conflicts' | 'digest'>
  /** Connected now. */
  readonly peers: () => readonly NodeId[]
  /** Milliseconds since 1970, as the members agree on it. */
  readonly now: () => number
  /** Grows when an item is stored or becomes findable. */
  readonly version: () => number
  readonly run: <Reply>(steps: Steps<Reply>, done: Done<Reply>) => void
  readonly onEvent: (event: JobEvent) => void
}

const SECOND_TICKS = 10
/** Seconds after which a different digest is reported. Nodes that sync agree sooner. */
const DIFFERS_S = 60
/** Seconds between two readings of the items, and from the start to the first that no caller asked for. */
const READ_S = 60
/** Longest wait of a caller for the reading that it began, ticks. A longer reading goes on, and reports its progress. */
const WAIT_TICKS = 10

export class SwarmJobs {
  readonly #node: RequestContext
  readonly #parts: SwarmJobsParts
  /** Peers with another digest than this node, and the second since which they have it. */
  readonly #differs = new Map<NodeId, number>()
  /** The last result of `audit` in the log. */
  #logged = ALL_SAME
  /** Null while another node has the job. */
  #horizon: GcWatermarkJob | null = null
  #read: Pick<JobsReport, 'digest' | 'fold'> & { readonly version?: number } = {}
  /** Items read so far; null between two runs. */
  #reading: number | null = null
  #readAt = 0
  #tick = 0

  constructor(node: RequestContext, parts: SwarmJobsParts) {
    this.#node = node
    this.#parts = parts
  }

  /** Why the swarm cannot agree on forgetting more deletions; null when it can, or another node asks. */
  get forgettingHeldUp(): string | null {
    return this.#horizon?.why ?? null
  }

  /** Reads the items if the last results are outdated. */
  *report(): Steps<JobsReport> {
    const { coordinator, name, nameOf, pause, self } = this.#node
    if ((this.#isNewDay || this.#read.version !== this.#parts.version()) && this.#readItems())
      for (let tick = 0; tick < WAIT_TICKS && this.#reading !== null; tick++) yield* pause(1)
    const id = coordinator.state?.jobs['horizon']?.node
    const holder = id === undefined ? null : { id, name: id === self ? name : nameOf(id) }
    return { ...this.#read, audit: this.#audit, holder, done: this.#reading }
  }

  tick(): void {
    this.#tick += 1
    if (this.#tick % SECOND_TICKS !== 0) return
    const { coordinator, note, perform, self } = this.#node
    const { state } = coordinator
    const isHolder = state?.jobs['horizon']?.node === self
    if (isHolder !== (this.#horizon !== null)) {
      this.#horizon = isHolder ? new GcWatermarkJob() : null
      this.#parts.onEvent({ type: 'job', job: 'horizon', state: isHolder ? 'begun' : 'given-up', text: null })
    }
    if (!state || !this.#horizon) return
    if (!state.frozen) perform(this.#horizon.tick(this.#members(state)))
    if (this.#isNewDay && this.#second >= READ_S) this.#readItems()
    const audit = this.#audit
    if (audit !== this.#logged) note(audit === ALL_SAME ? 'info' : 'warn', `audit: ${audit}`)
    this.#logged = audit
  }

  /** A peer reported the digest of what it holds. */
  heard(peer: NodeId, digest: string): void {
    if (digest === this.#parts.replica.digest) this.#differs.delete(peer)
    else if (!this.#differs.has(peer)) this.#differs.set(peer, this.#second)
  }

  gone(peer: NodeId): void {
    this.#differs.delete(peer)
  }

  summed(from: NodeId, message: Extract<KnowledgeMessage, { kind: 'cut-sum' }>): void {
    this.#node.perform(this.#horizon?.answered(from, message) ?? [])
  }

  get #second(): number {
    return Math.floor(this.#tick / SECOND_TICKS)
  }

  get #isNewDay(): boolean {
    return this.#read.digest?.digest.day !== dayBefore(this.#parts.now())
  }

  /** Names the nodes that hold other knowledge for long. */
  get #audit(): string {
    const late = [...this.#differs].filter(([, since]) => this.#second - since >= DIFFERS_S)
    const names = late.map(([peer]) => this.#node.nameOf(peer)).sort()
    return late.length === 0 ? ALL_SAME : `different items for ${DIFFERS_S} s or more: ${names.join(', ')}`
  }

  #members(state: SwarmState): Parameters<GcWatermarkJob['tick']>[0] {
    const { now, peers } = this.#parts
    const here = new Set([this.#node.self, ...peers()])
    const enrolled = Object.values(state.roster).map(({ node }) => node)
    return {
      now: now(),
      keepMs: Number(settingOf(state, 'deletes.keep')) * 1000,
      members: [...new Set([...enrolled, ...here])].sort(),
      connected: (node) => here.has(node),
      current: state.horizon ?? null,
    }
  }

  /** Begins to make `digest` and `fold`. Returns false while they are being made, or were a moment ago. */
  #readItems(): boolean {
    if (this.#reading !== null || this.#second < this.#readAt) return false
    this.#reading = 0
    this.#parts.run(this.#makeResults(), () => {
      this.#reading = null
      this.#readAt = this.#second + READ_S
    })
    return true
  }

  *#makeResults(): Steps<void> {
    const { now, onEvent, replica } = this.#parts
    const version = this.#parts.version()
    const onProgress = (items: number): void => void (this.#reading = items)
    const digest = yield* makeDigest(this.#node, { conflicts: replica.conflicts, now: now() }, onProgress)
    const groups = yield* findSimilarErrors(this.#node, onProgress)
    const made = { digest: { text: digestText(digest), digest }, fold: { text: similarText(groups), groups } }
    this.#read = { ...made, version }
    for (const job of ['digest', 'fold'] as const) onEvent({ type: 'job', job, state: 'done', text: made[job].text })
  }
}

const ALL_SAME = 'all connected nodes have the same items'
