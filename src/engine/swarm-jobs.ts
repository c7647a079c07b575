import { DAY_MS, dayText, type Done, type ItemId, type NodeId, type Steps } from '../common/index.ts'
import { clusters, understand } from '../resolve/index.ts'
import type { ItemView } from './item-view.ts'
import { type ListInput, listItems } from './list.ts'
import type { RequestContext } from './request-context.ts'
import { type Job, JOBS, settingOf, type SwarmState } from '../cluster/leadership/index.ts'
import { GcWatermarkJob, type KnowledgeMessage, type Replica } from '../knowledge/index.ts'

/*
 * Jobs of the swarm. The leader assigns each to one node. Two nodes that do the same job for a moment do no harm: a
 * watermark only grows, and the others change nothing.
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
/** Pause between two pages, ticks of 100 ms: a job leaves the processor to requests. */
const PAUSE_TICKS = 5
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
    yield* node.pause(PAUSE_TICKS)
  }
  return read
}

/** A job of the swarm began on this node, ended here, or has a result. */
export interface JobEvent {
  readonly type: 'job'
  readonly job: Job
  readonly state: 'begun' | 'given-up' | 'done'
  readonly text: string | null
}

/** A job of the swarm, as this node sees it. */
export interface JobReport {
  readonly job: Job
  /** The node that has the job; null: none yet. */
  readonly node: NodeId | null
  readonly name: string | null
  /** This node has the job, and knows more about it. */
  readonly here: boolean
  /** Items read so far, while the job reads them. */
  readonly done: number | null
  /** The last result. */
  readonly text: string | null
  readonly groups?: readonly SimilarGroup[]
  readonly digest?: Digest
}

interface SwarmJobsParts {
  readonly replica: Pick<Replica, 'conflicts' | 'digest'>
  /** Connected now. */
  readonly peers: () => readonly NodeId[]
  /** Milliseconds since 1970, as the members agree on it. */
  readonly now: () => number
  readonly run: <Reply>(steps: Steps<Reply>, done: Done<Reply>) => void
  readonly onEvent: (event: JobEvent) => void
}

const SECOND_TICKS = 10
/** Seconds after which a different digest is reported. Nodes that sync agree sooner. */
const DIFFERS_S = 60
/** Seconds until an assigned job reads the items, and between two tries. */
const READ_S = 60

/** Runs the jobs of the swarm that are assigned to this node. */
export class SwarmJobs {
  readonly #node: RequestContext
  readonly #parts: SwarmJobsParts
  readonly #here = new Set<Job>()
  /** Peers with another digest than this node, and the second since which they have it. */
  readonly #differs = new Map<NodeId, number>()
  /** The last result of `audit`. */
  #compared: string | null = null
  #horizon = new GcWatermarkJob()
  /** The last result of `digest` and `fold`, which are made together once a day. */
  #read: { readonly digest: Digest; readonly groups: readonly SimilarGroup[] } | null = null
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
    return this.#horizon.why
  }

  /** All jobs with their nodes, and the results that are here. */
  get reports(): readonly JobReport[] {
    const { coordinator, name: ownName, nameOf, self } = this.#node
    return JOBS.map((job) => {
      const node = coordinator.state?.jobs[job]?.node ?? null
      const name = node === null ? null : node === self ? ownName : nameOf(node)
      const here = this.#here.has(job)
      return { job, node, name, here, done: null, text: null, ...(here ? this.#result(job) : {}) }
    })
  }

  tick(): void {
    this.#tick += 1
    if (this.#tick % SECOND_TICKS !== 0) return
    const { coordinator, perform, self } = this.#node
    const { state } = coordinator
    for (const job of JOBS) this.#assign(job, state?.jobs[job]?.node === self)
    if (this.#here.has('audit')) this.#compare()
    if (this.#here.has('horizon') && state && !state.frozen) perform(this.#horizon.tick(this.#members(state)))
    if (this.#here.has('digest') || this.#here.has('fold')) this.#readItems()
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
    this.#node.perform(this.#horizon.answered(from, message))
  }

  get #second(): number {
    return Math.floor(this.#tick / SECOND_TICKS)
  }

  #assign(job: Job, isHere: boolean): void {
    if (this.#here.has(job) === isHere) return
    if (isHere) this.#here.add(job)
    else this.#here.delete(job)
    if (job === 'audit') this.#compared = null
    else if (job === 'horizon') this.#horizon = new GcWatermarkJob()
    else if (isHere) this.#readAt = this.#second + READ_S
    this.#parts.onEvent({ type: 'job', job, state: isHere ? 'begun' : 'given-up', text: null })
  }

  /** Reports nodes that hold other knowledge for long, and that all agree again. */
  #compare(): void {
    const { nameOf, note } = this.#node
    const late = [...this.#differs].filter(([, since]) => this.#second - since >= DIFFERS_S)
    const names = late.map(([peer]) => nameOf(peer)).sort()
    const text = late.length === 0 ? ALL_SAME : `different items for ${DIFFERS_S} s or more: ${names.join(', ')}`
    const before = this.#compared ?? ALL_SAME
    this.#compared = text
    if (text !== before) note(late.length === 0 ? 'info' : 'warn', `audit: ${text}`)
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

  /** Makes `digest` and `fold` when a day has ended. */
  #readItems(): void {
    const { onEvent, replica, run } = this.#parts
    const node = this.#node
    const now = this.#parts.now()
    if (this.#reading !== null || this.#second < this.#readAt || this.#read?.digest.day === dayBefore(now)) return
    const onProgress = (items: number): void => void (this.#reading = items)
    const read = function* (): Steps<{ readonly digest: Digest; readonly groups: readonly SimilarGroup[] }> {
      const digest = yield* makeDigest(node, { conflicts: replica.conflicts, now }, onProgress)
      return { digest, groups: yield* findSimilarErrors(node, onProgress) }
    }
    this.#reading = 0
    run(read(), (result) => {
      this.#reading = null
      this.#readAt = this.#second + READ_S
      if (!result.ok) return
      this.#read = result.value
      for (const job of ['digest', 'fold'] as const)
        if (this.#here.has(job)) onEvent({ type: 'job', job, state: 'done', text: this.#result(job).text ?? null })
    })
  }

  #result(job: Job): Partial<JobReport> {
    const { digest, groups } = this.#read ?? {}
    switch (job) {
      case 'audit':
        return { text: this.#compared }
      case 'horizon':
        return { text: this.#horizon.why }
      case 'fold':
        return { done: this.#reading, ...(groups ? { text: similarText(groups), groups } : {}) }
      case 'digest':
        return { done: this.#reading, ...(digest ? { text: digestText(digest), digest } : {}) }
    }
  }
}

const ALL_SAME = 'all connected nodes have the same items'
