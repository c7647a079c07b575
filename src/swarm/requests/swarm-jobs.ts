import { DAY_MS, dayText, type Done, type ItemId, naturalOrder, type NodeId, type Steps } from '../../common/index.ts'
import { GcWatermarkJob, type KnowledgeMessage, type Replica } from '../../knowledge/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import { listConflicts, type ListInput, listItems } from '../../knowledge/requests/index.ts'
import type { JobsReport, RequestContext } from '../../node/engine/context/index.ts'
import { clusters, understand } from '../../resolve/index.ts'
import { settingOf, type SwarmState } from '../leadership/index.ts'

/*
 * Background jobs. The leader assigns `horizon` (the garbage-collection watermark) to one node; a brief overlap of two
 * holders is harmless, because the watermark only advances. Every node computes `audit`, `fold` and `digest` from its
 * own copy on request. Only the holder of `horizon` also runs them unprompted, so one log has the results and the other
 * nodes stay idle.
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

/** similarGroups suggests items that may be about the same problem. Only trying a fix shows whether it solves both. */
export const similarGroups = (items: readonly WithError[]): readonly SimilarGroup[] =>
  groupErrors(items.flatMap(readError))

/** readError returns the error of an item; nothing when it has no message. */
function readError({ error, id, title }: WithError): readonly ReadError[] {
  const { primary } = understand({ text: error?.sample ?? '' })
  return primary && primary.template !== '' ? [{ id, title, tool: primary.tool, template: primary.template }] : []
}

/** Items with similar errors from the same tool, which may be duplicates. */
export type SimilarGroup = ReturnType<typeof groupErrors>[number]
function groupErrors(read: readonly ReadError[]) {
  // A message that was shared without its stack names no tool; it belongs to the tool that printed the same message.
  const tools = new Map(read.filter(({ tool }) => tool !== '').map(({ template, tool }) => [template, tool]))
  return [...Map.groupBy(read, ({ template, tool }) => tool || (tools.get(template) ?? ''))].flatMap(([tool, all]) =>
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

/** Maximum number of items that a job reads, newest first. */
const ITEMS_MAX = 5_000
/** Items read in one tick if a caller has asked. Otherwise fewer: no request is answered while a page is screened. */
const PAGE = { asked: 50, unprompted: 4 }
const TOOLS_MAX = 5
const GROUPS_MAX = 100

/** The state of a scan of the items. */
export interface Scan {
  /** Items that the current job has read. */
  read: number
  isAsked: boolean
}

/** dayBefore returns the last day that has ended. */
const dayBefore = (now: number): string => dayText(Math.floor(now / DAY_MS) * DAY_MS - DAY_MS)

/** Sums up the last day that has ended. The same day gives the same digest on every node. */
export function* makeDigest(
  node: RequestContext,
  { conflicts, now }: { readonly conflicts: number; readonly now: number },
  scan: Scan,
) {
  const until = Math.floor(now / DAY_MS) * DAY_MS
  const items: ItemView[] = []
  yield* readItems(node, { since: until - DAY_MS, until }, (item) => items.push(item), scan)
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
    /** Items that currently have conflicting versions. */
    conflicts,
    /** There were more items than were counted. */
    isPart: scan.read >= ITEMS_MAX,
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

/** Finds fixes with similar errors. A user decides whether they are duplicates. */
export function* findSimilarErrors(node: RequestContext, scan: Scan): Steps<readonly SimilarGroup[]> {
  const errors: ReadError[] = []
  yield* readItems(node, { kind: 'fix' }, (item) => errors.push(...readError(item)), scan)
  return groupErrors(errors).slice(0, GROUPS_MAX)
}

export const similarText = (groups: readonly SimilarGroup[]): string =>
  groups.length === 0
    ? 'no similar errors'
    : `groups of possible duplicates: ${groups.length}; see \`mcp-swarm knowledge alike\``

/** Passes the newest items to `take`, page by page and skipping private ones. */
function* readItems(
  node: RequestContext,
  filter: Omit<ListInput, 'cursor' | 'limit'>,
  take: (item: ItemView) => void,
  scan: Scan,
): Steps<void> {
  scan.read = 0
  for (let cursor: string | null | undefined; cursor !== null && scan.read < ITEMS_MAX;) {
    const limit = Math.min(scan.isAsked ? PAGE.asked : PAGE.unprompted, ITEMS_MAX - scan.read)
    const page = yield* listItems(node, { ...filter, limit, cursor, complete: cursor === undefined })
    for (const item of page.items) if (item.scope?.visibility !== 'private') take(item)
    cursor = page.next
    scan.read += page.items.length
    // Yields the CPU to requests.
    if (cursor !== null) yield* node.pause(1)
  }
}

/** A job started or stopped on this node, or produced a result. */
export interface JobEvent {
  readonly type: 'job'
  readonly job: 'horizon' | 'fold' | 'digest'
  readonly state: 'begun' | 'given-up' | 'done'
  readonly text: string | null
}

interface SwarmJobsParts {
  readonly replica: Pick<Replica, 'conflicts' | 'digest'>
  /** Returns the connected peers. */
  readonly peers: () => readonly NodeId[]
  /** Milliseconds since 1970, as the members agree on it. */
  readonly now: () => number
  /** Increases when an item is stored or indexed. */
  readonly version: () => number
  readonly run: <Reply>(steps: Steps<Reply>, done: Done<Reply>) => void
  readonly onEvent: (event: JobEvent) => void
}

const SECOND_TICKS = 10
/** Seconds after which a different digest is reported. Nodes that sync agree sooner. */
const DIFFERS_S = 60
/** Minimum interval between scans of the items, and the delay before the first unprompted one. Seconds. */
const SCAN_S = 60
/**
 * Longest time that the first caller waits for a scan, ticks. A longer scan continues and reports its progress.
 */
const WAIT_TICKS = 10

export class SwarmJobs {
  readonly #node: RequestContext
  readonly #parts: SwarmJobsParts
  /** Peers whose digest differs from this node's, with the seconds of the first and the last such digest. */
  readonly #differs = new Map<NodeId, { readonly first: number; readonly last: number }>()
  /** The last result of `audit` in the log. */
  #logged = ALL_SAME
  /** Null while another node has the job. */
  #horizon: GcWatermarkJob | null = null
  #results: Pick<JobsReport, 'digest' | 'fold'> & { readonly version?: number } = {}
  /** Null between two runs. */
  #scan: Scan | null = null
  #nextScanSecond = 0
  #tick = 0

  constructor(node: RequestContext, parts: SwarmJobsParts) {
    this.#node = node
    this.#parts = parts
  }

  /** Why the garbage-collection watermark cannot advance; null if it can, or if another node runs the job. */
  get forgettingHeldUp(): string | null {
    return this.#horizon?.why ?? null
  }

  /** Returns the state of the jobs, after starting a scan if the last results are stale. */
  *report(): Steps<JobsReport> {
    const { coordinator, name, nameOf, pause, self } = this.#node
    if (this.#isNewDay || this.#results.version !== this.#parts.version()) this.#startScan()
    if (this.#scan?.isAsked === false) {
      this.#scan.isAsked = true
      for (let tick = 0; tick < WAIT_TICKS && this.#scan !== null; tick++) yield* pause(1)
    }
    const id = coordinator.state?.jobs['horizon']?.node
    const holder = id === undefined ? null : { id, name: id === self ? name : nameOf(id) }
    return { ...this.#results, audit: this.#audit, holder, done: this.#scan?.read ?? null }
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
    if (this.#isNewDay && this.#second >= SCAN_S) this.#startScan()
    const audit = this.#audit
    if (audit !== this.#logged) note(audit === ALL_SAME ? 'info' : 'warn', `audit: ${audit}`)
    this.#logged = audit
  }

  /** A peer reported the digest of what it holds. */
  heard(peer: NodeId, digest: string): void {
    if (digest === this.#parts.replica.digest) this.#differs.delete(peer)
    else this.#differs.set(peer, { first: this.#differs.get(peer)?.first ?? this.#second, last: this.#second })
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
    return this.#results.digest?.digest.day !== dayBefore(this.#parts.now())
  }

  /** Names the peers whose digests have differed for a long time. In a large swarm the next one may take minutes. */
  get #audit(): string {
    const late = [...this.#differs].filter(([, { first, last }]) => last - first >= DIFFERS_S)
    const names = late.map(([peer]) => this.#node.nameOf(peer)).sort(naturalOrder)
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

  /** Starts a scan for `digest` and `fold`, unless one is running or has just finished. */
  #startScan(): void {
    if (this.#scan !== null || this.#second < this.#nextScanSecond) return
    this.#scan = { read: 0, isAsked: false }
    this.#parts.run(this.#makeResults(this.#scan), () => {
      this.#scan = null
      this.#nextScanSecond = this.#second + SCAN_S
    })
  }

  *#makeResults(scan: Scan): Steps<void> {
    const { now, onEvent, replica } = this.#parts
    const version = this.#parts.version()
    // The store also counts the versions of authors who are blocked, withdrawn or revoked.
    const listed = replica.conflicts > 0 ? (yield* listConflicts(this.#node, { limit: ITEMS_MAX })).conflicts : []
    const digest = yield* makeDigest(this.#node, { conflicts: listed.length, now: now() }, scan)
    const groups = yield* findSimilarErrors(this.#node, scan)
    const made = { digest: { text: digestText(digest), digest }, fold: { text: similarText(groups), groups } }
    this.#results = { ...made, version }
    for (const job of ['digest', 'fold'] as const) onEvent({ type: 'job', job, state: 'done', text: made[job].text })
  }
}

const ALL_SAME = 'all connected nodes have the same items'
