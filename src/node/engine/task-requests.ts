import type { Answer, Explanation, Fix, FoundGuide, GuideAnswer } from '../../answer/schemas/index.ts'
import {
  type Done,
  failed,
  isObject,
  type ItemId,
  type NodeId,
  ok,
  readJson,
  type Steps,
  SwarmError,
} from '../../common/index.ts'
import { millisOf } from '../../knowledge/index.ts'
import { outbound, outboundJson, redactDeep } from '../../privacy/safety/index.ts'
import { redactedInput } from '../../resolve/index.ts'
import type { Coordinator } from '../../swarm/leadership/index.ts'
import { isGone, type Members } from '../../swarm/membership/index.ts'
import {
  type NewTask,
  type TaskKind,
  type TaskListQuery,
  type TaskMessage,
  type TaskOwner,
  type TaskQuery,
  TaskService,
  type TaskView,
} from '../../swarm/router/tasks/index.ts'
import { doubtShown, verdictOf } from './fixes.ts'
import type { WithCaller, NewTaskRequest, ResolveInput } from './inputs.ts'
import type { EngineParts } from './parts.ts'
import type { RequestContext } from './request-context.ts'
import { homesIn } from './resolve.ts'
import { membersOf } from './swarm-requests.ts'
import { evidenceOf } from './trust-service.ts'

/* Connects the task service to this node's disk, peers and handlers, and answers requests about tasks. */

interface TaskServiceParts {
  readonly members: Members
  readonly coordinator: Coordinator
  /** Wraps a port's callback so that its reply goes through the inbox. */
  readonly queued: <Value>(take: Done<Value>) => Done<Value>
  readonly send: (to: NodeId, message: TaskMessage) => void
  readonly request: (request: { readonly kind: TaskKind; readonly input: unknown }, done: Done<unknown>) => void
}

const UNREADABLE = new SwarmError('SWARM_WIRE', 'the stored question cannot be read', 'Send the request again.')

export function createTasks(node: EngineParts, parts: TaskServiceParts): TaskService {
  const { admission, clock, identity, onEvent, random, sharing, transport } = node
  const { coordinator, members, queued, request, send } = parts
  const { found, store } = node.tasks
  const isLeaving = (peer: NodeId): boolean =>
    membersOf({ coordinator }).some((one) => one.node === peer && one.draining)
  return new TaskService(
    {
      self: identity.self,
      now: () => clock.now() + members.clockCorrectionMs,
      random,
      salt: sharing?.projectSalt ?? '',
      founder: admission?.authority.swarm ?? ownerOf({ admission }),
      peers: {
        fit: () => transport.peers().filter((peer) => members.healthOf(peer) === 'healthy' && !isLeaving(peer)),
        here: () => transport.peers(),
        isGone: (peer) => {
          const health = members.healthOf(peer)
          return health && isGone({ health })
        },
        isAnyGone: () => members.list().some(({ health }) => health === 'dead'),
      },
      store: {
        put: (rows, done) => store.put(rows, queued(done)),
        remove: (ids, done) => store.remove(ids, queued(done)),
        texts: (id, done) => store.texts(id, queued(done)),
      },
      send,
      run: (kind, json, done) => {
        const input = readJson(json)
        if (!isObject(input)) return queued(done)(failed(UNREADABLE))
        const begun = clock.now()
        request({ kind, input }, (result) => {
          node.countTask?.(kind, Math.max(0, clock.now() - begun), result)
          queued(done)(result.ok ? ok(outboundJson(outbound('peers', 'swarm', result.value).value)) : result)
        })
      },
      // Local subscribers do not see the copies that this node holds for other owners.
      onChange: ({ answer, asker, id, node: worker, state }) => {
        const owner = ownerOf({ admission })
        if (!asker.startsWith(`${owner}:`)) return
        onEvent({
          type: 'request',
          id,
          by: asker.slice(owner.length + 1),
          state,
          ...(worker === null ? {} : { node: worker }),
          ...(answer === null ? {} : { answer: readJson(answer) }),
          at: clock.now(),
        })
      },
    },
    found,
  )
}

export function* postTask(node: RequestContext, input: WithCaller<NewTaskRequest>): Steps<TaskRequestView> {
  return viewOf(node, yield* node.tasks.post({ ...input, ...questionOf(node, input), asker: askerOf(node, input) }))
}
export function* getTask(node: RequestContext, input: WithCaller<TaskQuery>): Steps<TaskRequestView> {
  return viewOf(node, yield* node.tasks.get({ ...input, asker: askerOf(node, input) }))
}
export function* listTasks(
  node: RequestContext,
  input: WithCaller<TaskListQuery>,
): Steps<readonly TaskRequestView[]> {
  return (yield* node.tasks.list({ ...input, asker: askerOf(node, input) })).map((view) => viewOf(node, view))
}
export function* cancelTask(
  node: RequestContext,
  input: WithCaller<{ readonly id: string }>,
): Steps<TaskRequestView> {
  return viewOf(node, yield* node.tasks.cancel(input.id, askerOf(node, input)))
}

/** Returns the question as other nodes store it: redacted, and with keys instead of the project's URL. */
function questionOf(
  { scopes }: RequestContext,
  { input }: Pick<NewTaskRequest, 'input'>,
): Pick<NewTask, 'input' | 'sameAs'> {
  const { project, ...rest } = input
  const projects = scopes.keys(project)
  const asked: ResolveInput = rest
  const joined = { ...rest, ...redactedInput(asked), homes: homesIn(asked.text ?? asked.report?.stack) }
  const question = outbound('peers', 'swarm', { ...joined, projects, forOthers: true }).value
  // Uses the format of release 0.1.0, so that a retry after an upgrade is recognised.
  const { value } = redactDeep(rest)
  const named = project === undefined ? value : { ...value, project: withoutPassword(project) }
  return { input: outboundJson(question), sameAs: JSON.stringify({ ...named, forOthers: true }) }
}

/** Nodes of one owner share their callers. Without admission, all nodes have the same owner. */
const ownerOf = ({ admission }: Pick<RequestContext, 'admission'>): string => admission?.certificate.owner ?? 'all'
const askerOf = (node: RequestContext, { asker }: WithCaller<object>): TaskOwner => ({
  owner: ownerOf(node),
  ...asker,
})

const withoutPassword = (url: string): string => url.replace(/^(\w+:\/\/)[^/@]*@/, '$1')

interface Reason {
  readonly code: string
  readonly why: string
  readonly next?: string
}

/** A durable task, as it is shown. Times are milliseconds since 1970. */
export type TaskRequestView = Readonly<ReturnType<typeof viewOf>>
function viewOf(node: RequestContext, task: TaskView) {
  const { answer, asker: _asker, digest: _digest, sealed: _sealed, seen: _seen, ...view } = task
  const read: unknown = readJson(answer ?? 'null') ?? null
  return {
    ...view,
    /** The same answer as the direct route for this kind gives; null until the task is done. */
    answer: view.state === 'done' && read !== null ? withoutWithdrawn(node, task, read) : null,
    /** Why there is no answer. */
    problem: view.state === 'failed' ? (read as Reason) : null,
  }
}

/**
 * Removes from a stored answer what was deleted, withdrawn, blocked or rejected since it was made, and marks what has
 * become unconfirmed.
 */
function withoutWithdrawn({ coordinator, trust }: RequestContext, { at, kind }: TaskView, answer: unknown): unknown {
  const { authors, ledger, now } = trust
  // An unknown item has not arrived yet, unless the tombstones of that period were garbage-collected.
  const isCollected = at <= millisOf(coordinator.state?.horizon?.stamp ?? 0)
  const stays = (item: ItemId, isBuiltIn = false): boolean => {
    if (isBuiltIn) return true
    if (ledger.claims(item).length === 0) return !isCollected
    const { state } = trust.verdict(item)
    return state === 'offered' || state === 'failing'
  }
  const judged = <Shown extends Fix | FoundGuide>(shown: Shown): Shown[] => {
    const { band, from, id, starter } = shown
    if (!stays(id, starter)) return []
    if (starter || !trust.present(id)) return [shown]
    const verdict = trust.verdict(id)
    // An item stays offered with an earlier text when its editor is excluded or becomes a guest.
    const editor = from.id === verdict.author ? undefined : from.id
    if (editor && (authors.isExcluded(editor, now) || (authors.isGuest(editor, now) && shown.trust !== 'new')))
      return []
    if (verdict.confirmed || shown.doubt) return [shown]
    const doubts = { ...doubtShown(verdict), trust: verdict.standing, evidence: evidenceOf(verdict) }
    return [{ ...shown, ...doubts, band: band === 'known' ? 'unconfirmed' : band }]
  }
  const withValidNote = ({ failure_note: stored, ...fix }: Fix): Fix =>
    stored && trust.notes(fix.id).some(({ note }) => note === stored) ? { ...fix, failure_note: stored } : fix
  switch (kind) {
    case 'resolve': {
      const { also = [], avoid = [], ...stored } = answer as Answer
      const fixes = stored.fixes.flatMap(judged).map(withValidNote)
      const avoided = avoid.filter(({ item }) => stays(item))
      const verdict = verdictOf(fixes)
      const match = fixes[0]?.match ?? 'none'
      const receipt = fixes.some(({ starter }) => !starter) ? stored.receipt : null
      const valid = also.filter((one) => one.fixes.flatMap(judged).some(({ band }) => band === 'known'))
      const others = { ...(avoided.length > 0 && { avoid: avoided }), ...(valid.length > 0 && { also: valid }) }
      return { ...stored, verdict, match, fixes, receipt, ...others }
    }
    case 'guide': {
      const stored = answer as GuideAnswer
      const [guide] = stored.guide ? judged(stored.guide) : []
      const shown = guide ? { guide } : { guide: null, match: 'none', receipt: null }
      return { ...stored, ...shown, others: stored.others.filter(({ id }) => stays(id)) }
    }
    case 'explain': {
      // An explanation also lists items that are held back, with their state.
      const { candidates } = answer as Explanation
      const shown = candidates.filter(
        ({ item, starter, state }) => stays(item, starter) || trust.verdict(item).state === state,
      )
      return { ...(answer as Explanation), candidates: shown }
    }
  }
}
