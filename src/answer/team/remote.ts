import type { RunHistory } from '../../capture/checks/index.ts'
import { type ItemView, withOverwritten } from '../../knowledge/items/index.ts'
import { problemOf } from '../../node/engine/context/index.ts'
import { searchRepository } from '../../privacy/projects/index.ts'
import { redactDeep } from '../../privacy/safety/index.ts'
import { shapeOfItem } from '../../privacy/shape/index.ts'
import { findRoot } from '../../repository/index.ts'
import { FOLDER_CHECK } from '../../repository/origin/index.ts'
import { type Problem, rank, toDocument } from '../../resolve/index.ts'
import { isKnownFix, verdictOf } from '../items/index.ts'
import type { Needed, TeamKnowledge } from '../parts.ts'
import type { Answer, Fix, GuideAnswer, ResolveInput } from '../schemas/index.ts'

/* The team's knowledge from a node on another machine. That node cannot see the checkout, so its fixes are fitted here. */

export interface RemoteNodeCalls {
  resolve(body: object): Promise<Answer>
  guide(body: object): Promise<GuideAnswer>
  item(id: string): Promise<ItemView>
  forecast(
    body: object,
    project: string | undefined,
  ): Promise<{ readonly packages: readonly { readonly needed?: Needed | undefined }[] }>
  runs(project: string): Promise<Pick<RunHistory, 'machines'>>
  /** Reports a failed call. The answer goes on without the team. */
  failed(error: unknown): void
}

const CANDIDATES_MAX = 5

/**
 * `here` has the built-in items. A question with `isLocal` was not typed by anyone: of an error only its shape is sent,
 * and a goal is not sent at all.
 */
export function onOtherNode(node: RemoteNodeCalls, here: TeamKnowledge): TeamKnowledge {
  const failed = (error: unknown): undefined => void node.failed(error)
  return {
    async resolve(input) {
      const asking = input.isLocal ? resolveByShape(node, input) : node.resolve(bodyOf(input))
      const [there, own] = await Promise.all([
        asking.then((one) => one && fitted(node, one, input)).catch(failed),
        here.resolve(input),
      ])
      return there ? combined(there, own, input) : own
    },
    async guide(input) {
      const { agent, env, goal, id: guide, isLocal, project, stack, step } = input
      const there = !isLocal && (await node.guide({ agent, env, goal, guide, project, stack, step }).catch(failed))
      return there || here.guide(input)
    },
    async item(id) {
      const item = await node.item(id).catch(() => undefined)
      return item?.newer ? undefined : item
    },
    async history(project) {
      const reply = await node.runs(await project).catch(() => undefined)
      return reply && { machines: reply.machines, self: '' }
    },
    async needed({ from, name, to }, project) {
      const reply = await node.forecast({ packages: { [name]: { from, to } } }, project).catch(() => undefined)
      return reply?.packages[0]?.needed ?? []
    },
  }
}

function bodyOf({ agent, command, env, exitCode, limit, project, report, strict, text }: ResolveInput): object {
  return { error: text, report, command, exit_code: exitCode, env, max_fixes: limit, strict, project, agent }
}

/** The node finds candidates for the shape of an error, and this process judges them against the whole of it. */
async function resolveByShape(node: RemoteNodeCalls, input: ResolveInput): Promise<Answer | undefined> {
  const { folder, text = '' } = input
  if (folder === undefined) return undefined
  const shape = await searchRepository(findRoot(folder), (repository) => shapeOfItem({ error: text }, repository))
  if (!shape.error) return undefined
  const ask = (sample: string, strict: boolean): Promise<Answer> =>
    node.resolve(bodyOf({ ...input, text: sample, command: undefined, strict, limit: CANDIDATES_MAX }))
  const found = await ask(redactDeep(shape.error.sample).value, false)
  const items = await Promise.all(found.fixes.filter(({ starter }) => !starter).map(({ id }) => node.item(id)))
  const own = new Set(found.fixes.flatMap(({ id, origin }) => (origin?.here ? id : [])))
  const projects = items.flatMap((one) => (!one.newer && own.has(one.id) && one.origin?.project) || [])
  const problem = problemOf(input)
  const item = knownOf({ ...problem, query: { ...problem.query, projects } }, items)
  if (item?.error?.sample === undefined) return undefined
  // Only the node knows whether it trusts the item, and it has the item's error anyway.
  const { also: _also, ...answer } = await ask(item.error.sample, true)
  return { ...answer, fixes: answer.fixes.filter(({ id }) => id === item.id), more: 0 }
}

/** Returns the item that is known for a problem. */
function knownOf(problem: Problem, views: readonly ItemView[]) {
  const items = views.flatMap((one) => (one.newer ? [] : one))
  const candidates = items.map((item, row) => {
    const { fingerprints, meta } = toDocument(item, item.id, row)
    const shared = fingerprints.filter((one) => problem.query.fingerprints.includes(one))
    return { item: item.id, row, meta, fingerprints: shared, score: 1 }
  })
  const id = rank(problem, candidates).find(({ band }) => band === 'known')?.item
  return items.find((one) => one.id === id)
}

/** Returns the team's fixes of an answer, with what the checkout lacks for them and what they would overwrite. */
async function fitted(node: RemoteNodeCalls, answer: Answer, { folder }: ResolveInput): Promise<Answer> {
  const fit = async (fix: Fix): Promise<Fix> => {
    const item = isKnownFix(fix) ? await node.item(fix.id) : undefined
    if (folder === undefined) return fix
    const { lacks = [] } = item && !item.newer ? FOLDER_CHECK.fit(item, { folder, isHome: fix.origin?.here }) : {}
    const misfit = lacks.length > 0 && ({ band: 'similar', differs: [...lacks, ...fix.differs] } as const)
    return withOverwritten({ ...fix, ...misfit }, { check: FOLDER_CHECK, folder, projects: [] })
  }
  return { ...answer, fixes: await Promise.all(answer.fixes.filter(({ starter }) => !starter).map(fit)) }
}

/** Built-in fixes come from this machine, which fits them to the checkout. A known fix of the team needs none. */
function combined(there: Answer, own: Answer, { limit = Infinity, strict }: ResolveInput): Answer {
  const all = there.fixes.some(isKnownFix) ? there.fixes : [...there.fixes, ...own.fixes]
  const { known = [], other = [] } = Object.groupBy(all, ({ band }) => (band === 'known' ? 'known' : 'other'))
  const fixes = [...known, ...(strict ? [] : other)].slice(0, limit)
  const [problem, also] = [own.problem ?? there.problem, there.also ?? own.also]
  // Only this process can judge tests, because it sees the checkout.
  const { notLoaded: _notLoaded, notes: _notes, tests: _tests, ...rest } = there
  return { ...rest, verdict: verdictOf(fixes), match: fixes[0]?.match ?? 'none', problem, fixes, also }
}
