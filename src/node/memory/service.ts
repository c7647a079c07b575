import {
  asSwarmError,
  type Clock,
  DAY_MS,
  errorTable,
  firstChars,
  HOUR_MS,
  LETTERS,
  projectName,
  reach,
  roundedScore,
  SwarmError,
  withBigrams,
  wordsOf,
} from '../../common/index.ts'
import { outbound, plainDeep, redact, redactDeep } from '../../privacy/safety/index.ts'
import type { EmbeddedTexts } from '../../resolve/index.ts'
import {
  type GivenMemory,
  isWrite,
  type MemoryFacts,
  type MemoryOp,
  type MemoryReplies,
  type MemoryStatus,
  type MemoryView,
  type SimilarMemoryView,
} from './operations.ts'
import {
  contentOf,
  foldedQuestion,
  inTurns,
  isStoredByCaller,
  type Memory,
  questionIdOf,
  questionKey,
  secondIdOf,
} from './record.ts'
import { lettersOf, ranked, type Scored } from './similarity.ts'
import type {
  MemoryAudience,
  MemoryDraft,
  MemoryFilter,
  MemoryStore,
  MemoryVector,
  Retention,
  StoreResult,
  VersionVector,
} from './store.ts'

/** Retries for an unreachable store: after 1 s, 2 s, up to 30 s. */
const RETRY_MS_MIN = 1_000
const RETRY_MS_MAX = 30_000
/** Interval for checking whether a read-only server was promoted. */
const READ_ONLY_MS = 5_000
/** Queued memories stored per batch when the store is back; half of a longer queue, since each batch rewrites its file. */
const FLUSH_MIN = 64
const EMBEDDED_AT_ONCE = 32
const PRUNE_MS = 60_000
/** A clock that jumps this far may be wrong. Deletion is final, so it waits for the clock to be corrected. */
const JUMP_MS = DAY_MS
const AFTER_JUMP_MS = HOUR_MS
/** A longer gap between ticks means that the process was frozen; it then needs a moment to read its old input. */
const FROZEN_MS = 4_000
const WAKING_MS = 2_000
/** Finding that no vector is missing reads every memory. The next search waits this many times as long, up to a limit. */
const REST_FACTOR = 100
const REST_MS_MAX = 60_000
/** Number and minimum similarity of the suggestions for an unknown question id. */
const SIMILAR_MAX = 5
const SIMILAR_MIN = 0.3
/** Minimum similarity of a search result without a common word; below it n-grams match by chance. */
const FOUND_MIN = 0.2
/** Minimum similarity of past questions that are shown with an answer. */
const RECALL_MIN = 0.6
/** Fewest candidates that a search ranks, by words and by each vector. */
const RANKED_MIN = 20
/** A guest's version of another node's memory gets the id `<start of that id>@<end of the guest's node id>`. */
const PROPOSED_CHARS = 100
const NODE_CHARS = 8
/** Recorded names of projects; the keys of all must fit into one SQL statement. */
const PROJECTS_MAX = 1_000

/** A queue on disk. */
export interface MemoryOutbox<Entry> {
  readonly size: number
  /** Resolves when it is on disk. SWARM_OVERLOADED when the queue is full. */
  add(entry: Entry): Promise<void>
  /** Returns the oldest entries, which stay until they are dropped. */
  oldest(count: number): readonly Entry[]
  drop(count: number): Promise<void>
}

/** Computes vectors with a model; optional. */
export interface MemoryEmbedder {
  embed(texts: EmbeddedTexts, urgency: 'question' | 'background'): Promise<readonly MemoryVector[]>
}

export interface MemoryParts {
  readonly open: () => Promise<MemoryStore>
  /** Returns whether `open` would use another address than last time, such as one with a new password. */
  readonly hasNewAddress?: () => boolean
  /** Memories that wait while the store cannot be reached. */
  readonly outbox: MemoryOutbox<MemoryDraft>
  /** Names of the projects that callers of this node named. */
  readonly projects?: MemoryOutbox<string>
  readonly clock: Clock
  /** Resolves once other work has had its turn. */
  readonly pause?: () => Promise<void>
  /** Id of this node. */
  readonly node: string
  /** Earlier ids of this node. */
  readonly formerNodes?: readonly string[]
  readonly embedder?: MemoryEmbedder | undefined
  readonly retention: Retention
  readonly note: (level: 'info' | 'warn', text: string) => void
}

/** The caller: this node itself, or another node. */
export interface MemoryAsker {
  readonly node: string
  readonly isOwn: boolean
  /** A guest may change only its own memories; its changes to others' are stored under a separate id. */
  readonly isGuest?: boolean
}

/** A past question similar to the current one. `score`: 0 to 1. */
export type Recalled = MemoryReplies['search']['hits'][number]

/** The memory of a node: questions and answers. Without its store it finds nothing, and queues new ones. */
export class MemoryService {
  readonly projects: Set<string>
  readonly #parts: MemoryParts
  #store: MemoryStore | undefined
  #opening: Promise<void> | undefined
  /** Why the store cannot be used; null while it can. */
  #failure: SwarmError | null = null
  #retryAt = 0
  #retryMs = RETRY_MS_MIN
  #facts: MemoryFacts | null = null
  #pruneAt: number
  #ranAt = Infinity
  #wokeAt = -Infinity
  /** Nodes that have used this module since the start. Other nodes on a shared server have their own retention limits. */
  readonly #clients = new Set<string>()
  #busy = false
  #lost = 0
  #space: string | undefined
  /** The space for which the vectors of other models were deleted. */
  #cleanedFor: string | undefined
  /** The pause after the last search that found no missing vector, by space. */
  readonly #rests = new Map<string, { readonly from: number; readonly until: number }>()
  /** Recently stored, without a vector yet. */
  readonly #fresh: Memory[] = []
  /** Error of the last tick. */
  #tickError: string | null = null
  #tookMs: { write: number | null; read: number | null } = { write: null, read: null }

  constructor(parts: MemoryParts) {
    this.#parts = parts
    this.#pruneAt = parts.clock.now() + PRUNE_MS
    this.projects = new Set(parts.projects?.oldest(PROJECTS_MAX))
  }

  /** Records the name of a project for exports: the store has only its key, which is of no use in another swarm. */
  noteProject(url: string): void {
    const name = projectName(url)
    if (name === undefined || this.projects.has(name) || this.projects.size >= PROJECTS_MAX) return
    this.projects.add(name)
    this.#parts.projects?.add(name).catch(() => this.projects.delete(name))
  }

  /** Resolves when the store is open, or cannot be reached for now. */
  start(): Promise<void> {
    return this.#connect()
  }

  async close(): Promise<void> {
    await this.#opening
    await this.#store?.close()
    this.#store = undefined
  }

  status(): MemoryStatus {
    const { embedder, outbox } = this.#parts
    return {
      state: this.#store ? (this.#failure === null ? 'up' : 'down') : this.#opening ? 'opening' : 'down',
      reason: this.#failure?.why ?? null,
      code: this.#failure?.code ?? null,
      ...(this.#failure?.next ? { next: this.#failure.next } : {}),
      queued: outbox.size,
      lost: this.#lost,
      facts: this.#facts,
      embeddings: embedder ? 'model' : 'letters',
      latency_ms: { ...this.#tookMs },
    }
  }

  /** Returns the status, with fresh facts from the store. */
  async refreshed(): Promise<MemoryStatus> {
    await this.#timed('read', (store) => store.facts()).then(
      (facts) => (this.#facts = facts),
      () => undefined,
    )
    return this.status()
  }

  /** Called about once a second: stores waiting memories, computes missing vectors, deletes old memories. */
  async tick(): Promise<void> {
    this.#sinceFrozen()
    if (this.#busy) return
    this.#busy = true
    try {
      const now = this.#parts.clock.now()
      if (Math.abs(now - this.#pruneAt) > JUMP_MS) this.#pruneAt = now + AFTER_JUMP_MS
      // The clock may have been set back.
      this.#retryAt = Math.min(this.#retryAt, now + RETRY_MS_MAX)
      if (!this.#isWritable() && (now >= this.#retryAt || this.#parts.hasNewAddress?.())) await this.#connect()
      if (!this.#isWritable()) return
      await this.#flush()
      if (now >= this.#pruneAt) {
        this.#pruneAt = now + PRUNE_MS
        const authors = this.#facts?.backend === 'sqlite' ? undefined : [this.#parts.node, ...this.#clients]
        const forgotten = await this.#useStore((store) => store.prune({ ...this.#parts.retention, authors }, now))
        if (forgotten > 0)
          this.#parts.note('info', `memory: deleted ${forgotten} old memories (memory.keepDays, memory.countMax)`)
      }
      // Last, so that a failing model does not prevent anything else.
      await this.#embedSome()
      this.#tickError = null
    } catch (thrown) {
      const { message } = asSwarmError(thrown)
      // Logged once, not every second.
      if (message !== this.#tickError) this.#parts.note('warn', `memory: ${message}`)
      this.#tickError = message
    } finally {
      this.#busy = false
    }
  }

  async answer<Op extends MemoryOp['op']>(
    op: Extract<MemoryOp, { op: Op }>,
    asker: MemoryAsker,
  ): Promise<MemoryReplies[Op]> {
    // The sender may have given up, and stored newer answers through another node on the same server.
    if (!asker.isOwn && isWrite(op) && this.#facts?.backend === 'postgresql' && this.#sinceFrozen() < WAKING_MS)
      throw new SwarmError('SWARM_OVERLOADED', 'the node with the memory has just woken up')
    this.#clients.add(asker.node)
    return (await this.#answer(op, asker)) as MemoryReplies[Op]
  }

  /** Returns similar past questions, best first, as `withoutAnswer` leaves them. Rejects with the store's errors. */
  async recall(question: string, projects: readonly string[], asker: MemoryAsker): Promise<readonly Recalled[]> {
    const hits = await this.#search(question, 'hybrid', RANKED_MIN, audienceOf(projects, asker, this.#parts), {})
    return hits
      .filter(({ score }) => score >= RECALL_MIN)
      .map(({ memory, score }) => hitReply({ ...withoutAnswer(memory), score }))
  }

  /** Stores a question and its answer for a caller that does not wait. A failure is counted and logged, not thrown. */
  async keep(memory: GivenMemory, asker: MemoryAsker): Promise<void> {
    try {
      await this.#put(memory, asker)
    } catch (error) {
      this.#lost += 1
      this.#parts.note('warn', `memory: a question was not stored: ${asSwarmError(error).message}`)
    }
  }

  /** Deletes the answers that were remembered from these items. Rejects while the store is down, or writes wait for it. */
  async erase(items: readonly string[]): Promise<void> {
    if (this.#parts.outbox.size > 0) throw down('questions wait to be stored')
    await this.#useStore((store) => store.erase(items, this.#parts.clock.now()))
  }

  async #answer(op: MemoryOp, asker: MemoryAsker): Promise<MemoryReplies[MemoryOp['op']]> {
    const audience = audienceOf('projects' in op ? op.projects : [], asker, this.#parts)
    const { pause } = this.#parts
    switch (op.op) {
      case 'store':
        return this.#put(op.memory, asker)
      case 'get': {
        const memory = await this.#useStore((store) => store.get(op.questionId, audience, op.rev))
        if (memory) return { memory: memoryReply(memory), similar: [] }
        const hits = await this.#search(spaced(op.questionId), 'hybrid', SIMILAR_MAX, audience, {})
        return { memory: null, similar: hits.map(similar).filter(isSimilar) }
      }
      case 'history': {
        const memories = await this.#useStore((store) => store.history(op.questionId, audience, op.limit))
        return { memories: await inTurns(memories, memoryReply, pause) }
      }
      case 'search': {
        const hits = await this.#search(op.text, op.mode, op.limit, audience, filterOf(op))
        const scored = hits.map(({ memory, score }) => ({ ...memory, score }))
        return { hits: await inTurns(scored, hitReply, pause) }
      }
      case 'list': {
        const { after, limit } = op
        const forExport = op.forExport && asker.isOwn
        const page = await this.#useStore((store) =>
          store.list({ ...audience, ...filterOf(op), limit, after, forExport }),
        )
        const reply = forExport ? (one: Memory) => ({ ...memoryReply(one), project: one.project }) : memoryReply
        return { memories: await inTurns(page.memories, reply, pause), next: page.next }
      }
      case 'pin':
        await this.#refuseGuest(op.questionId, audience, asker)
        return { done: await this.#useStore((store) => store.pin(op.questionId, audience, op.pinned)) }
      case 'forget':
        await this.#refuseGuest(op.questionId, audience, asker)
        return {
          done: await this.#useStore((store) => store.forget(op.questionId, audience, this.#parts.clock.now())),
        }
    }
  }

  /** Notes that the process runs, and returns the milliseconds since it was last frozen. */
  #sinceFrozen(): number {
    const now = this.#parts.clock.now()
    if (now - this.#ranAt > FROZEN_MS) this.#wokeAt = now
    this.#ranAt = now
    return Math.abs(now - this.#wokeAt)
  }

  /** True when another node wrote the newest version of a memory that a guest wants to change. */
  async #isForeignToGuest(
    questionId: string,
    audience: MemoryAudience,
    { isGuest, node }: MemoryAsker,
  ): Promise<boolean> {
    if (!isGuest) return false
    const known = await this.#newest(questionId, audience)
    return known !== undefined && known.node !== node
  }

  /** Returns the newest version of a memory, unless it is forgotten. */
  async #newest(questionId: string, audience: MemoryAudience): Promise<Memory | undefined> {
    const [known] = await this.#useStore((store) => store.history(questionId, audience, 1))
    return known?.forgotten ? undefined : known
  }

  /** Returns the id of a question. `ls -r` and `ls -R` have the same one, so the later of them gets a second id. */
  async #defaultId(question: string, audience: MemoryAudience): Promise<string> {
    const [usual, second] = [questionIdOf(question), secondIdOf(question)]
    if (second === undefined) return usual
    const queued = this.#parts.outbox.oldest(this.#parts.outbox.size)
    const questionAt = async (id: string): Promise<string | undefined> =>
      (queued.findLast((one) => one.questionId === id) ?? (await this.#newest(id, audience).catch(() => undefined)))
        ?.question
    if (await questionAt(second)) return second
    const known = (await questionAt(usual)) ?? question
    return questionIdOf(known) === usual && questionKey(known) !== questionKey(question) ? second : usual
  }

  async #refuseGuest(questionId: string, audience: MemoryAudience, asker: MemoryAsker): Promise<void> {
    if (await this.#isForeignToGuest(questionId, audience, asker))
      throw new SwarmError(
        'SWARM_FORBIDDEN',
        `another node wrote ${questionId}, and this node is a guest`,
        'Ask a member to change it, or to make this node a full member: mcp-swarm nodes trust NAME.',
      )
  }

  async #put(given: GivenMemory, asker: MemoryAsker): Promise<MemoryReplies['store']> {
    const { isOwn, node } = asker
    if (!isOwn && given.visibility === 'private')
      throw new SwarmError(
        'SWARM_BAD_INPUT',
        'private memories stay on their node, but that node has no memory of its own',
        'Choose the visibility project or swarm, or start that node with --with memory.',
      )
    const { projects, questionId, ...fields } = given
    const { found, value } = outbound('database', fields.visibility, plainDeep(fields))
    if (value.question.trim() === '' || value.response.trim() === '')
      throw new SwarmError('SWARM_BAD_INPUT', 'the question or the answer has only invisible characters', 'Add text.')
    value.tags &&= value.tags.filter((tag) => tag.trim() !== '')
    const [project = null] = projects
    if (value.visibility === 'project' && project === null)
      throw new SwarmError(
        'SWARM_BAD_INPUT',
        'no project is given',
        'Send the URL of its git remote, or choose another visibility.',
      )
    const now = this.#parts.clock.now()
    // A new version also replaces project memories that the asker cannot read.
    const replaced = { ...audienceOf(projects, asker, this.#parts), onlyOwn: false }
    const id = questionId ?? (await this.#defaultId(value.question, replaced))
    // An id is a lookup key, so it cannot be redacted. Existing ones, also those of an export, keep working.
    if (given.source !== 'import' && hasToken(id) && !(await this.#newest(id, replaced)))
      throw new SwarmError('SWARM_BAD_INPUT', 'the id looks like a secret', 'Choose another one, or leave it out.')
    let draft: MemoryDraft = Object.assign(value, {
      questionId: id,
      project,
      content: contentOf(value),
      node,
      at: Math.min(value.answered ?? now, now),
    })
    // The caller inherited from the newest version, which may be another node's beside a private one.
    if (draft.inherits && this.#failure === null)
      draft = await this.#useStore((store) => inherited(store, draft, this.#parts)).catch((thrown: unknown) => {
        if (asSwarmError(thrown).code !== 'SWARM_MEMORY_DOWN') throw thrown
        return draft
      })
    // While the store is unreachable the author is unknown, so a guest's write is treated as a proposal.
    if (await this.#isForeignToGuest(id, replaced, asker).catch(() => true))
      Object.assign(draft, { questionId: `${id.slice(0, PROPOSED_CHARS)}@${node.slice(-NODE_CHARS)}` })
    const redacted = found.map(({ count, kind }) => ({ kind, count }))
    const { outbox } = this.#parts
    // A write must not overtake a queued one for the same question, nor be stored before it can inherit its visibility.
    const mustWait =
      (draft.inherits && this.#failure !== null) ||
      outbox.oldest(outbox.size).some((one) => one.questionId === draft.questionId)
    if (!mustWait)
      try {
        const { duplicateOf, is, memory } = await this.#timed('write', (store) =>
          this.#putNow(store, draft, replaced),
        )
        if (is === 'created' || is === 'revised') this.#embedSoon(memory)
        const isWider = is === 'same' && !memory.forgotten && reach(memory.visibility) > reach(draft.visibility)
        const stays = isWider ? { stays: memory.visibility } : {}
        return { question_id: memory.questionId, rev: memory.rev, is, duplicate_of: duplicateOf, redacted, ...stays }
      } catch (thrown) {
        if (asSwarmError(thrown).code !== 'SWARM_MEMORY_DOWN') throw thrown
      }
    await outbox.add(Object.assign(draft, { waited: true }))
    return { question_id: draft.questionId, rev: null, is: 'queued', duplicate_of: null, redacted }
  }

  /** Stores a caller's answer, also if a version from a clock that is ahead makes it look like a late repetition. */
  async #putNow(store: MemoryStore, draft: MemoryDraft, audience: MemoryAudience): Promise<StoreResult> {
    const result = await store.put(draft)
    if (result.is !== 'same' || draft.answered !== undefined || draft.source === 'request') return result
    const [head] = await store.history(draft.questionId, audience, 1)
    const isAhead = head !== undefined && head.updated > this.#parts.clock.now()
    return isAhead ? store.put(Object.assign(draft, { at: head.updated + 1 })) : result
  }

  async #search(
    asked: string,
    mode: 'exact' | 'semantic' | 'hybrid',
    limit: number,
    audience: MemoryAudience,
    filter: Filter,
  ): Promise<readonly Scored[]> {
    const text = outbound('database', 'private', asked).value
    const key = questionKey(text)
    if (mode === 'exact' && filter.only === undefined && filter.tag === undefined) {
      const id = await this.#defaultId(text, audience)
      const memory = await this.#useStore((store) => store.get(id, audience))
      if (memory && !memory.forgotten) return [{ memory, text: 1, cosine: 1, score: 1 }]
    }
    const vectors = [lettersOf(foldedQuestion(text)), ...(mode === 'exact' ? [] : await this.#vectorsOf(text))]
    // The index of a memory that release 0.1.0 stored has whole clauses, and no pairs of characters.
    const both = wordsOf(`${text} ${withBigrams(text)}`, 32)
    const words = mode !== 'semantic' ? outbound('database', 'private', both).value : undefined
    const hits = await this.#timed('read', (store) =>
      store.search({
        ...audience,
        ...filter,
        vectors,
        ...(words ? { words } : {}),
        limit: Math.max(limit, RANKED_MIN),
      }),
    )
    const matches = (hit: Scored): boolean =>
      mode === 'exact' ? questionKey(hit.memory.question) === key : hit.text > 0 || hit.score >= FOUND_MIN
    return ranked(text, hits).filter(matches).slice(0, limit)
  }

  async #vectorsOf(text: string): Promise<readonly MemoryVector[]> {
    const made = await this.#parts.embedder
      ?.embed([outbound('endpoint', 'swarm', text).value], 'question')
      .catch(() => [])
    return made ?? []
  }

  async #flush(): Promise<void> {
    const { note, outbox } = this.#parts
    let stored = 0
    while (outbox.size > 0) {
      const drafts = outbox.oldest(Math.max(FLUSH_MIN, outbox.size >> 1))
      for (const [at, draft] of drafts.entries())
        try {
          await this.#useStore(async (store) =>
            store.put(await inherited(store, Object.assign(draft, { waited: true }), this.#parts)),
          )
        } catch (thrown) {
          const error = asSwarmError(thrown)
          if (errorTable[error.code].retry) {
            await outbox.drop(at)
            // `#useStore` has logged an unreachable store; `tick` logs the other errors.
            if (error.code === 'SWARM_MEMORY_DOWN') return
            throw error
          }
          // A retry would fail too, so the memory is dropped, counted and logged.
          this.#lost += 1
          note('warn', `memory: the waiting question ${draft.questionId} was refused: ${error.message}`)
        }
      await outbox.drop(drafts.length)
      stored += drafts.length
    }
    if (stored > 0) note('info', `memory: stored ${stored} waiting questions`)
  }

  /** Computes missing vectors, some at a time. When a new model has finished, the old one's vectors are deleted. */
  async #embedSome(): Promise<void> {
    const letters = await this.#without(LETTERS, EMBEDDED_AT_ONCE * 8, true)
    if (letters.length > 0) await this.#useStore((store) => store.keepVectors(LETTERS, letters.map(letterVector)))
    const { embedder } = this.#parts
    if (!embedder) return
    if (this.#space === undefined) {
      const [probe] = await embedder.embed(PROBE, 'background')
      if (!probe) return
      this.#space = probe.space
    }
    const space = this.#space
    // Private texts are not sent to an endpoint; n-gram vectors find them.
    const waiting = (await this.#without(space, EMBEDDED_AT_ONCE, false)).flatMap(
      ({ question, response, visibility, ...one }) =>
        visibility === 'private'
          ? []
          : [{ ...one, text: outbound('endpoint', visibility, `${question}\n\n${response}`).value }],
    )
    if (waiting.length > 0) {
      const texts = waiting.map(({ text }) => text)
      const made = await embedded(embedder, texts)
      // A model that was replaced under the same name creates another space, which the next call starts with.
      if (made[0] && made[0].space !== space) this.#space = made[0].space
      const kept = made.flatMap(({ values }, at) => {
        const one = waiting[at]
        return one ? [{ questionId: one.questionId, rev: one.rev, values }] : []
      })
      return this.#useStore((store) => store.keepVectors(this.#space ?? space, kept))
    }
    // Only once, because another node on the same server may use another model and compute its vectors again.
    if (this.#cleanedFor === space) return
    const facts = await this.#useStore((store) => store.facts())
    for (const { space: old } of facts.spaces)
      if (old !== LETTERS && old !== space) await this.#useStore((store) => store.dropSpace(old))
    this.#cleanedFor = space
  }

  /** Returns memories without a vector; none for a while after there were none. */
  async #without(space: string, limit: number, withPrivate: boolean): ReturnType<MemoryStore['without']> {
    const { clock } = this.#parts
    const from = clock.now()
    const rest = this.#rests.get(space)
    if (rest && from >= rest.from && from < rest.until) return []
    const found = await this.#useStore((store) => store.without(space, limit, withPrivate))
    const restMs = found.length > 0 ? 0 : Math.min(REST_MS_MAX, REST_FACTOR * (clock.now() - from))
    this.#rests.set(space, { from, until: from + restMs })
    return found
  }

  /** Stores the n-gram vectors of new memories in one batch; `tick` makes up for failures. */
  #embedSoon(memory: Memory): void {
    if (this.#fresh.push(memory) > 1) return
    queueMicrotask(() => {
      const vectors = this.#fresh.splice(0).map(letterVector)
      this.#useStore((store) => store.keepVectors(LETTERS, vectors)).catch(() => {})
    })
  }

  async #timed<Value>(kind: 'write' | 'read', use: (store: MemoryStore) => Promise<Value>): Promise<Value> {
    const { clock } = this.#parts
    const began = clock.now()
    const value = await this.#useStore(use)
    // The machine's clock may be set back.
    this.#tookMs[kind] = Math.max(0, clock.now() - began)
    return value
  }

  /** Uses the store if it can be reached, and records its errors. */
  async #useStore<Value>(use: (store: MemoryStore) => Promise<Value>): Promise<Value> {
    await this.#opening
    if (!this.#store) throw down(this.#failure?.why ?? 'the store is not open yet')
    try {
      const value = await use(this.#store)
      if (this.#failure !== null) this.#up()
      return value
    } catch (thrown) {
      const error = asSwarmError(thrown)
      if (error.code === 'SWARM_MEMORY_DOWN') this.#down(error)
      throw error
    }
  }

  #isWritable(): boolean {
    return this.#store !== undefined && this.#failure === null && !this.#facts?.readOnly
  }

  #connect(): Promise<void> {
    this.#opening ??= this.#tryConnect().finally(() => (this.#opening = undefined))
    return this.#opening
  }

  async #tryConnect(): Promise<void> {
    try {
      if (this.#store && this.#parts.hasNewAddress?.()) {
        this.#store.close().catch(() => {})
        this.#store = undefined
      }
      this.#store ??= await this.#parts.open()
      this.#facts = await this.#store.facts()
      if (this.#facts.readOnly) this.#retryAt = this.#parts.clock.now() + READ_ONLY_MS
      this.#up()
    } catch (thrown) {
      this.#down(asSwarmError(thrown))
    }
  }

  #up(): void {
    if (this.#failure !== null) this.#parts.note('info', 'memory: it can be reached again')
    this.#failure = null
    this.#retryMs = RETRY_MS_MIN
  }

  #down(error: SwarmError): void {
    if (this.#failure === null) this.#parts.note('warn', `memory: it cannot be reached: ${error.why}`)
    this.#failure = error
    this.#retryAt = this.#parts.clock.now() + this.#retryMs
    this.#retryMs = Math.min(RETRY_MS_MAX, this.#retryMs * 2)
  }
}

/** Another node sees the memories for the whole swarm, and those that it stored for these projects. */
const audienceOf = (
  projects: readonly string[],
  { isOwn, node }: MemoryAsker,
  { formerNodes }: MemoryParts,
): MemoryAudience => ({
  projects,
  formerNodes,
  seesPrivate: isOwn,
  onlyOwn: !isOwn,
  node,
})

type Filter = Pick<MemoryFilter, 'only' | 'tag'>

/** A project has one key for each swarm that the node was in. `only` names just the current one. */
const filterOf = ({ only, projects, tag }: Extract<MemoryOp, { op: 'list' | 'search' }>): Filter => ({
  only: only === undefined ? undefined : [only, ...projects],
  tag,
})

/** A text that every working model accepts. */
export const PROBE = [outbound('endpoint', 'swarm', 'ready?').value]

/** A text that the model refuses gets a vector of zeros, so that it does not hold up the others forever. */
async function embedded(embedder: MemoryEmbedder, texts: EmbeddedTexts): Promise<readonly MemoryVector[]> {
  try {
    return await embedder.embed(texts, 'background')
  } catch (thrown) {
    if (asSwarmError(thrown).code !== 'SWARM_BAD_INPUT') throw thrown
  }
  if (texts.length === 1)
    return (await embedder.embed(PROBE, 'background')).map(({ space, values }) => ({
      space,
      values: values.map(() => 0),
    }))
  const made: MemoryVector[] = []
  for (const text of texts) made.push(...(await embedded(embedder, [text])))
  return made
}

/** Gives an answer the visibility of the earlier one, if that is narrower. */
async function inherited(store: MemoryStore, draft: MemoryDraft, parts: MemoryParts): Promise<MemoryDraft> {
  const { inherits, node, project, questionId, visibility } = draft
  const audience = audienceOf(project === null ? [] : [project], { isOwn: true, node }, parts)
  const known = inherits ? await store.get(questionId, audience) : undefined
  return known && isStoredByCaller(known) && reach(known.visibility) < reach(visibility)
    ? Object.assign(structuredClone(draft), { visibility: known.visibility })
    : draft
}

/** Redacts the texts again: an earlier release may have stored a secret that it did not recognise. */
const memoryReply = ({ context, question, response, tags, ...memory }: Memory): MemoryView => ({
  question_id: memory.questionId,
  rev: memory.rev,
  ...redactDeep({ question, response, context, tags: [...tags] }).value,
  visibility: memory.visibility,
  model: memory.model,
  tokens: memory.tokens,
  source: memory.source,
  agent: memory.agent,
  node: memory.node,
  pinned: memory.pinned,
  forgotten: memory.forgotten,
  created: memory.created,
  updated: memory.updated,
})

/**
 * Reduces a caller's answer to the ids of the items that it names, which saves redacting a text that is not shown. An
 * answer of a node stays, to be compared with its item.
 */
const withoutAnswer = (memory: Memory): Memory =>
  isStoredByCaller(memory)
    ? { ...memory, context: null, response: memory.response.match(/\(k_\w+\)/g)?.join(' ') ?? '' }
    : memory

const hitReply = ({ score, ...memory }: Memory & Pick<Scored, 'score'>): Recalled => ({
  ...memoryReply(memory),
  score: roundedScore(score),
})

const letterVector = ({
  question,
  questionId,
  rev,
}: Pick<Memory, 'question' | 'questionId' | 'rev'>): VersionVector => ({
  questionId,
  rev,
  values: lettersOf(foldedQuestion(question)).values,
})

const similar = ({ memory, score }: Scored): SimilarMemoryView => ({
  question_id: memory.questionId,
  question: firstChars(memoryReply(withoutAnswer(memory)).question, 500),
  score: roundedScore(score),
})
const isSimilar = ({ score }: { readonly score: number }): boolean => score >= SIMILAR_MIN

/** Only tokens of a known form count: `password:reset` is a good id. */
export const hasToken = (id: string): boolean => redact(id).found.some(({ kind }) => /token|jwt/.test(kind))

/** A user's own id often consists of words: `how-to-x`. */
const spaced = (questionId: string): string => questionId.replaceAll(/[-_.:@]+/g, ' ')

const down = (why: string): SwarmError =>
  new SwarmError('SWARM_MEMORY_DOWN', why, 'New questions wait on disk; see `mcp-swarm memory status`.')
