import { doubtShown, homesIn, verdictOf } from '../../answer/items/index.ts'
import type {
  Answer,
  Explanation,
  Fix,
  FoundGuide,
  GuideAnswer,
  NewTaskRequest,
  ResolveInput,
  WithCaller,
} from '../../answer/schemas/index.ts'
import { type ItemId, readJson, type Steps } from '../../common/index.ts'
import { millisOf } from '../../knowledge/index.ts'
import { evidenceOf } from '../../knowledge/items/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { outbound, outboundJson, redactDeep } from '../../privacy/safety/index.ts'
import { redactedInput } from '../../resolve/index.ts'
import type { NewTask, TaskListQuery, TaskOwner, TaskQuery, TaskView } from '../router/tasks/index.ts'

/* Answers requests about durable tasks. */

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
export const ownerOf = ({ admission }: Pick<RequestContext, 'admission'>): string =>
  admission?.certificate.owner ?? 'all'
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
