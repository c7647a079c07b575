import { readFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import type { MemoryPort } from '../api/operations/index.ts'
import {
  asSwarmError,
  DAY_MS,
  decodeConsole,
  failed,
  FIXES_MAX,
  FRAME_BYTES_MAX,
  isItemId,
  isNodeId,
  issueText,
  type ItemId,
  type NodeId,
  ok,
  orUndefined,
  projectName,
  type Result,
  SwarmError,
  TEST_AGENT,
  toPromise,
  warningAgainst,
} from '../common/index.ts'
import { type ItemView, Scopes } from '../knowledge/items/index.ts'
import { outbound, type Redacted } from '../privacy/safety/index.ts'
import type { Embedded, Embedder } from '../resolve/index.ts'
import type { Config } from './config/index.ts'
import type { NodeContext } from './context.ts'
import type { Ask, Engine, EngineParts } from './engine/index.ts'
import { listFormerIds } from './membership.ts'
import {
  isWrite,
  type MemoryAsker,
  type MemoryDraft,
  type MemoryEmbedder,
  MemoryOp,
  MemoryReply,
  MemoryService,
  type MemoryView,
  PROJECT_KEYS_MAX,
  questionKey,
  type Recalled,
} from './memory/index.ts'
import { openOutbox } from './outbox.ts'
import { isOutdated, type QuestionRecorder } from './reports/index.ts'
import type { LocalDb } from './storage/index.ts'

/** Memories that may wait on disk while the store cannot be reached: a day of a busy machine. */
const WAITING_MAX = 20_000
const WAITING_CHARS_MAX = 64 * 1024 * 1024
/** Leaves room in a frame for the message around a reply. */
const REPLY_BYTES_MAX = FRAME_BYTES_MAX - 1024

/** Opens the module `memory`. Returns undefined when it is disabled. */
export async function openMemory(
  { clock, config, paths, remark: note }: NodeContext,
  node: string,
  local: LocalDb,
  embedder: Embedder | undefined,
): Promise<MemoryService | undefined> {
  if (!config.with.includes('memory')) return undefined
  let url = memoryUrl(config)
  /** The last address stays while its file is missing or being replaced. */
  const urlNow = (): string => orUndefined(() => memoryUrl(config)) ?? url
  if (config.memory.projects.some((one) => projectName(one) === undefined))
    note('warn', 'memory.projects has an entry that matches no project: use the URL of `git remote get-url origin`')
  const { openMemoryStore } = await import('./storage/memory/index.ts')
  const limits = { entriesMax: WAITING_MAX, charsMax: WAITING_CHARS_MAX }
  const outbox = openOutbox<MemoryDraft>(local, { table: 'memory_waits', ...limits, read: readDraft })
  const projects = openOutbox(local, {
    table: 'memory_projects',
    read: (name) => (typeof name === 'string' ? name : undefined),
  })
  const { countMax, keepDays } = config.memory
  const service = new MemoryService({
    open() {
      const before = url
      url = urlNow()
      if (url !== before)
        note('warn', 'memory: memory.urlFile has changed; for the store in use: mcp-swarm memory status')
      return openMemoryStore({ url, file: paths.memory, onNote: (text) => note('warn', text) })
    },
    hasNewAddress: () => urlNow() !== url,
    outbox,
    projects,
    clock,
    pause: setImmediate,
    node,
    // On a server, a former identity may still be in use: by the machine whose state directory was copied.
    formerNodes: url === '' ? listFormerIds(paths) : [],
    retention: { ageMsMax: keepDays === 0 ? null : keepDays * DAY_MS, countMax },
    note,
    ...(embedder ? { embedder: promised(embedder) } : {}),
  })
  // Not awaited: the server may be down.
  void service.start()
  return service
}

/** Answers requests of other nodes for the module. */
export function serveMemory(
  service: MemoryService | undefined,
  isGuest: (node: NodeId) => boolean,
): NonNullable<EngineParts['serve']> {
  return ({ done, from, input }) => {
    const op = MemoryOp.safeParse(input)
    if (!service || !op.success)
      return done(
        failed(
          new SwarmError(
            'SWARM_BAD_INPUT',
            op.error ? issueText(op.error.issues[0]) : 'there is no memory on this node',
          ),
        ),
      )
    void answered(answerWithinFrame(service, op.data, { node: from, isOwn: false, isGuest: isGuest(from) }), done)
  }
}

/** Answers with fewer memories until they fit into one frame; a list continues on its next page. */
async function answerWithinFrame(service: MemoryService, op: MemoryOp, asker: MemoryAsker): Promise<object> {
  const reply = await service.answer(op, asker)
  const excess = Buffer.byteLength(JSON.stringify(reply)) / REPLY_BYTES_MAX
  if (excess <= 1 || !('limit' in op) || op.limit === 1) return reply
  return answerWithinFrame(service, { ...op, limit: Math.max(1, Math.floor(op.limit / excess)) }, asker)
}

/** Passes a promise's result or error to a callback. */
export async function answered<Value>(answer: Promise<Value>, done: (result: Result<Value>) => void): Promise<void> {
  try {
    done(ok(await answer))
  } catch (thrown) {
    done(failed(asSwarmError(thrown)))
  }
}

interface Access {
  readonly service: MemoryService | undefined
  readonly engine: Engine
  readonly trust: Trust
  readonly own: MemoryAsker
  /** Returns the keys of a project, by the URL of its remote. */
  readonly projects: (url: string | undefined) => string[]
  readonly config: Readonly<Config>
  /** Returns the node to ask if this one has no memory; undefined for any. */
  readonly memoryNode: () => NodeId | undefined
}

/**
 * Returns the gateway's access to the memory, local or on another node, and the hook that remembers answered questions.
 */
export function memoryFor(
  node: NodeId,
  sharing: ConstructorParameters<typeof Scopes>[0],
  parts: Pick<Access, 'config' | 'engine' | 'memoryNode' | 'service'>,
  isBuiltIn: (item: ItemId) => boolean,
  ask: Ask,
): { readonly memory: MemoryPort; readonly remembered: QuestionRecorder | undefined } {
  const { engine, service } = parts
  const scopes = new Scopes(sharing)
  const own = {
    node,
    isOwn: true,
    get isGuest() {
      return engine.guestSince(node) !== undefined
    },
  }
  const projects = (url: string | undefined): string[] => {
    if (url !== undefined) service?.noteProject(url)
    return scopes.keys(url).slice(0, service ? Infinity : PROJECT_KEYS_MAX)
  }
  const trust: Trust = {
    guestSince: (author) => engine.guestSince(author),
    isExcluded: (author) => engine.isExcluded(author),
    isGone: (item) => !engine.isConfirmed(item) && !isBuiltIn(item),
    item: (id) => engine.ask('get', id).catch(() => undefined),
    async warnedFixes(text, keys) {
      const asked = { text, projects: keys, isLocal: true, limit: FIXES_MAX, agent: TEST_AGENT }
      const { fixes } = await ask('resolve', asked).catch(() => ({ fixes: [] }))
      return fixes.flatMap((fix) => {
        const warning = warningAgainst(fix)
        return warning === undefined ? [] : { id: fix.id, warning }
      })
    },
  }
  const access = { ...parts, own, projects, trust }
  const port = memoryPort(access)
  return { memory: trustedMemories(port, trust), remembered: rememberingBy(access, port) }
}

/** Returns this node's module, or access to one on another node. */
function memoryPort({ config: { share }, engine, memoryNode, own, projects, service }: Access): MemoryPort {
  return {
    visibility: share.visibility,
    projects,
    projectNames: () => [...(service?.projects ?? [])],
    isThere: () => service !== undefined || engine.knowsModule('memory'),
    status: async () => (await service?.refreshed()) ?? null,
    async ask(op) {
      if (service) return service.answer(op, own)
      const asked: MemoryOp = op
      const visibility = asked.op === 'store' ? asked.memory.visibility : 'swarm'
      if (visibility === 'private')
        throw new SwarmError(
          'SWARM_NO_NODE',
          'private memories stay on this node, but it has no memory',
          `Start it with --with memory, ${share.visibility === 'project' ? 'store it from a clone of a project, ' : ''}or choose the visibility swarm.`,
        )
      const { found, value } = outbound('peers', visibility, forPeers(op))
      // Ids and tags are lookup keys, so they must not be changed by redaction.
      if (JSON.stringify(namesIn(value)) !== JSON.stringify(namesIn(op)))
        throw new SwarmError(
          'SWARM_BAD_INPUT',
          'the id or a tag looks like a secret or an address, and the memory is on another node',
          'Choose another one, or start this node with --with memory.',
        )
      const question = { module: 'memory', input: value, reporter: memoryNode(), isWrite: isWrite(op) }
      const reply = await engine.ask('ask-module', question)
      const read = MemoryReply[op.op].safeParse(reply)
      if (read.success) return withFound(read.data, found) as never
      throw new SwarmError(
        'SWARM_WIRE',
        'the node with the memory sent an invalid answer',
        'Run the same version on all nodes.',
      )
    },
  }
}

function forPeers(op: MemoryOp): MemoryOp {
  if (op.op === 'list') {
    const { forExport: _forExport, ...list } = op
    return list
  }
  if (op.op !== 'store') return op
  const { inherits: _inherits, ...memory } = op.memory
  return { op: 'store', memory }
}

/** The names by which other nodes look up a memory. */
const namesIn = (op: MemoryOp): readonly unknown[] =>
  op.op === 'store'
    ? [op.memory.questionId, op.memory.projects]
    : ['questionId' in op && op.questionId, 'projects' in op && op.projects, 'tag' in op && op.tag]

/** Adds the secrets redacted here: the other node received the text without them. */
const withFound = (reply: object, found: Redacted['found']): object =>
  'redacted' in reply && found.length > 0 ? { ...reply, redacted: found } : reply

/** Remembers questions asked at this node; undefined when disabled. */
function rememberingBy(
  { config: { memory }, own, projects, service, trust }: Access,
  port: MemoryPort,
): QuestionRecorder | undefined {
  const { requests } = memory
  if (!service || requests === 'off') return undefined
  const chosen = new Set(memory.projects.flatMap((url) => projects(url).slice(0, 1)))
  return {
    recall: async (question, keys) => usable(trust, port, await service.recall(question, keys, own), keys),
    keep: (given) => service.keep(given, own),
    projects,
    visibilityFor: (url) =>
      memory.projects.length === 0 || projects(url).some((key) => chosen.has(key)) ? requests : null,
  }
}

/**
 * Address of the memory; empty for this node's file. Throws SWARM_BAD_CONFIG when the file with the address cannot be
 * read or is empty.
 */
export const memoryUrl = ({ memory }: Readonly<Config>): string =>
  memory.urlFile === undefined ? memory.url : readUrl(memory.urlFile)

function readUrl(file: string): string {
  let url: string
  try {
    url = decodeConsole(readFileSync(file)).trim()
  } catch (thrown) {
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `memory.urlFile ${file} cannot be read (${(thrown as NodeJS.ErrnoException).code})`,
      'Check the path and its permissions.',
    )
  }
  if (url !== '') return url
  throw new SwarmError(
    'SWARM_BAD_CONFIG',
    `memory.urlFile ${file} is empty`,
    'Write the address of the PostgreSQL server into it, or unset memory.urlFile to use a file of this node.',
  )
}

/** Reads an outbox entry; undefined if it is truncated or malformed. */
function readDraft(value: unknown): MemoryDraft | undefined {
  const { content, question, questionId, response } = (value ?? {}) as Partial<Record<keyof MemoryDraft, unknown>>
  const isDraft = [content, question, questionId, response].every((text) => typeof text === 'string')
  return isDraft ? (value as MemoryDraft) : undefined
}

const promised = (embedder: Embedder): MemoryEmbedder => ({
  async embed(texts, urgency) {
    const { space, vectors } = await toPromise<Embedded>((done) => embedder.embed(texts, urgency, done))
    return vectors.map((values) => ({ space, values: Float32Array.from(values) }))
  },
})

interface Trust extends Pick<Engine, 'guestSince' | 'isExcluded'> {
  /** Returns whether an item was deleted, has failed, or is by an author who does not count. */
  isGone(item: ItemId): boolean
  /** Returns the present version of a shared item. */
  item(id: ItemId): Promise<ItemView | undefined>
  /** Returns the fixes for an error that a pitfall or a newer fix warns against. */
  warnedFixes(error: string, projects: readonly string[]): Promise<readonly { id: string; warning: string }[]>
}
type Written = Pick<MemoryView, 'node' | 'response' | 'source'>

/** Versions, or search results, that are examined when the first ones are hidden. */
const EXAMINED_MAX = 100
/** Matches the id of the item that a remembered answer came from. */
const ITEM = /\((k_\w{1,40})\)/g

const itemsIn = ({ response, source }: Omit<Written, 'node'>): readonly ItemId[] =>
  source === 'request' ? Array.from(response.matchAll(ITEM), ([, id = '']) => id).filter(isItemId) : []

const isByExcluded = (trust: Trust, { node }: Written): boolean => isNodeId(node) && trust.isExcluded(node)

/** isHidden returns true if a memory's author is excluded here, or the item that it repeats is gone. */
const isHidden = (trust: Trust, memory: Written): boolean =>
  isByExcluded(trust, memory) || itemsIn(memory).some((id) => trust.isGone(id))

/** Returns the versions that are shown here, with those of guests marked. */
const judged = <One extends MemoryView>(trust: Trust, memories: readonly One[]): One[] =>
  memories
    .filter((one) => !isHidden(trust, one))
    .map(({ by_guest: _theirs, warning: _warning, ...one }) =>
      isNodeId(one.node) && trust.guestSince(one.node) !== undefined ? { ...one, by_guest: true } : one,
    ) as One[]

/** Adds the warning of a pitfall or a newer fix against the fix that a memory repeats. */
async function withWarning<One extends MemoryView>(
  trust: Trust,
  memory: One,
  projects: readonly string[],
): Promise<One> {
  const items: readonly string[] = itemsIn(memory)
  const warned = items.length > 0 ? await trust.warnedFixes(memory.question, projects) : []
  const warning = warned.find(({ id }) => items.includes(id))?.warning
  return warning === undefined ? memory : { ...memory, warning }
}

/** Returns the newest version that is shown here. */
async function newest(trust: Trust, port: MemoryPort, questionId: string, projects: readonly string[]) {
  const { memories } = await port.ask({ op: 'history', questionId, projects: [...projects], limit: EXAMINED_MAX })
  return judged(trust, memories).find(({ forgotten }) => !forgotten)
}

/**
 * Returns the memories that are shown here. The version of an excluded author gives way to the one that it replaced, if
 * that has the same question and audience: the score and project of the result then apply to it too.
 */
async function current<One extends MemoryView>(
  trust: Trust,
  port: MemoryPort,
  memories: readonly One[],
  projects: readonly string[],
): Promise<One[]> {
  const all: One[] = []
  for (const one of memories) {
    const isReplacing = one.rev > 1 && isByExcluded(trust, one)
    const earlier = isReplacing && (await newest(trust, port, one.question_id, projects))
    const fits =
      earlier && earlier.visibility === one.visibility && questionKey(earlier.question) === questionKey(one.question)
    all.push(fits ? { ...one, ...earlier } : one)
  }
  return judged(trust, all)
}

/**
 * Returns the search results that are shown here, without those that repeat text which has since been edited in its
 * item. A guest's answer comes last if a member has answered the same question.
 */
async function usable(
  trust: Trust,
  port: MemoryPort,
  found: readonly Recalled[],
  projects: readonly string[],
): Promise<Recalled[]> {
  const hits = await current(trust, port, found, projects)
  const items = await Promise.all([...new Set(hits.flatMap(itemsIn))].map((id) => trust.item(id)))
  const fresh = hits.filter(
    (one) => !items.some((item) => item && itemsIn(one).includes(item.id) && isOutdated(one, item)),
  )
  const answered = new Set(fresh.flatMap((one) => (one.by_guest ? [] : questionKey(one.question))))
  const isRival = (one: Recalled): number => Number(one.by_guest === true && answered.has(questionKey(one.question)))
  return fresh.toSorted((a, b) => isRival(a) - isRival(b))
}

/** trustedMemories filters and marks a port's memories by this node's trust, wherever they are stored. */
export function trustedMemories(port: MemoryPort, trust: Trust): MemoryPort {
  const hasTag = (tag: string | undefined) => (one: MemoryView) =>
    tag === undefined || one.tags.some((own) => own.toLowerCase() === tag.toLowerCase())
  /** The store knows nothing of trust, so the search is widened if hidden or guests' memories took places. */
  const search = async (op: Extract<MemoryOp, { op: 'search' }>): Promise<readonly Recalled[]> => {
    const found = (await port.ask(op)).hits
    const hits: Recalled[] = []
    for (const one of (await usable(trust, port, found, op.projects)).filter(hasTag(op.tag)))
      if (!(await withWarning(trust, one, op.projects)).warning) hits.push(one)
    const isComplete = found.length < op.limit || hits.filter((one) => !one.by_guest).length === op.limit
    return isComplete || op.limit >= EXAMINED_MAX ? hits : search({ ...op, limit: EXAMINED_MAX })
  }
  const ask = async (op: MemoryOp): Promise<object> => {
    switch (op.op) {
      case 'get': {
        const { memory, similar } = await port.ask(op)
        const { projects, questionId, rev } = op
        if (!memory) {
          const shown = await Promise.all(similar.map((one) => newest(trust, port, one.question_id, projects)))
          return { memory, similar: similar.filter((_, at) => shown[at]) }
        }
        const shown =
          judged(trust, [memory])[0] ?? (rev === undefined && (await newest(trust, port, questionId, projects)))
        return { memory: shown ? await withWarning(trust, shown, projects) : null, similar }
      }
      case 'history': {
        const memories: MemoryView[] = []
        for (const one of judged(trust, (await port.ask(op)).memories))
          memories.push(await withWarning(trust, one, op.projects))
        return { memories }
      }
      case 'list': {
        const { memories, next } = await port.ask(op)
        return { memories: (await current(trust, port, memories, op.projects)).filter(hasTag(op.tag)), next }
      }
      case 'search':
        return { hits: (await search(op)).slice(0, op.limit) }
      case 'store': {
        // An imported answer whose item is not here, as in another swarm, would be hidden.
        const isOrphan = op.memory.answered !== undefined && itemsIn(op.memory).some((id) => trust.isGone(id))
        const stored = await port.ask(isOrphan ? { ...op, memory: { ...op.memory, source: 'import' } } : op)
        const { is, question_id: questionId } = stored
        const same = is === 'same' && (await port.ask({ op: 'get', questionId, projects: op.memory.projects })).memory
        if (!same || same.forgotten || same.rev !== stored.rev || !isByExcluded(trust, same)) return stored
        throw new SwarmError(
          'SWARM_CONFLICT',
          `the same text is stored as ${questionId}, and stays hidden because its author is purged or blocked`,
          `Run \`mcp-swarm memory forget ${questionId}\`, and store it again.`,
        )
      }
      default:
        return port.ask(op)
    }
  }
  return { ...port, ask: ask as MemoryPort['ask'] }
}
