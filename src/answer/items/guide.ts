import {
  badInput,
  failed,
  type ItemId,
  ok,
  type Result,
  roundedScore,
  type Steps,
  SwarmError,
  TOPIC,
  unwrap,
} from '../../common/index.ts'
import type { Item, StoredRevision } from '../../knowledge/index.ts'
import {
  type Audience,
  byItem,
  isOffered,
  questionChecksum,
  readItem,
  type TrustService,
  viewOf,
  type WeightedMatch,
} from '../../knowledge/items/index.ts'
import {
  asBuiltIn,
  builtInHead,
  builtInOf,
  countCopies,
  filledHeads,
  findCandidates,
  missingItem,
  offeredOf,
  scoredApart,
  withDoubts,
  withLag,
} from '../../knowledge/requests/index.ts'
import type { BuiltIn, RequestContext } from '../../node/engine/context/index.ts'
import { outbound } from '../../privacy/safety/index.ts'
import { FAILED_BEFORE, fitOf, type SearchQuery } from '../../resolve/index.ts'
import {
  goalQuery,
  lacksOnlyWords,
  match,
  planOf,
  readGoal,
  type ReadGoal,
  sharesSubject,
} from '../../resolve/guide/index.ts'
import type { FoundItem, GuideQuestion } from '../../swarm/router/index.ts'
import type { FoundGuide, GuideAnswer, GuideInput } from '../schemas/index.ts'
import { doubtShown, shownFields } from './fixes.ts'
import { MISFIT_WEIGHT, nodesOf } from './resolve.ts'

/** Maximum number of other guides listed in an answer. */
const OTHERS_MAX = 4

/** The match of a guide that was requested by its id. */
const namedGuide = (item: ItemId): FoundItem => ({
  item,
  level: 'exact',
  confidence: 1,
  band: 'known',
  why: ['requested by its id'],
  differs: [],
})

const NO_GUIDE: GuideAnswer = { match: 'none', guide: null, others: [], receipt: null }

/** guideAnswer builds the answer to a goal: the best guide or one of its steps, and the titles of others. */
function guideAnswer(
  matches: readonly WeightedMatch[],
  heads: ReadonlyMap<string, StoredRevision>,
  step: number | undefined,
  receipt: (shown: FoundGuide) => string | null,
): Result<GuideAnswer> {
  const all = matches.flatMap((weighed) => {
    const head = heads.get(weighed.match.item)
    const item = head && viewOf(head, { error: false })
    return head && item?.kind === 'guide' ? [{ ...weighed, head, item }] : []
  })
  // A guide that is suspicious or did not help is shown only if there is no other: the list has no place for a warning.
  const clean = all.filter(({ item }) => item.suspicious.length === 0)
  const [best = clean[0] ?? all[0], ...others] = clean.filter(({ match }) => !match.differs.includes(FAILED_BEFORE))
  if (!best) return ok(NO_GUIDE)
  const { band, head, item, match } = best
  const plan = planOf(item, step)
  if (!plan) return failed(noStep(item.guide?.steps.length ?? 0, step))
  const guide: FoundGuide = {
    ...shownFields(best, head, item),
    confidence: match.confidence,
    band: item.suspicious.length > 0 ? 'similar' : band,
    differs: match.differs,
    ...plan,
    ...(item.solution && step === undefined ? { solution: item.solution } : {}),
  }
  return ok({
    match: guide.match,
    guide,
    others: others.slice(0, OTHERS_MAX).map((one) => ({
      id: one.item.id,
      title: one.item.title,
      confidence: one.match.confidence,
      band: one.band,
      ...(one.builtIn && { starter: true as const }),
    })),
    receipt: guide.starter ? null : receipt(guide),
  })
}

const noStep = (count: number, step: number | undefined): SwarmError =>
  badInput(
    count === 0 ? 'the guide is free text and has no steps' : `the guide has ${count} steps, but no step ${step}`,
    'Omit the step to get the whole guide.',
  )

/** Answers a goal with the guide that leads to it, or shows one guide by its id. */
export function* guide(node: RequestContext, input: GuideInput): Steps<GuideAnswer> {
  const { scopes, trust } = node
  const audience = scopes.audience(input)
  const goal = readGoal({ goal: input.goal ?? '', stack: input.stack ?? [] })
  const question = questionChecksum(goal.words.map(({ key }) => key))
  const caller = { via: input.via ?? 'api', agent: input.agent }
  // The goal of a hook is the user's prompt, of which nothing is stored.
  const receipt = (shown: FoundGuide): string | null =>
    input.agent === 'hook' ? null : trust.show([shown], caller, { question })

  const namedBuiltIn = input.id !== undefined && builtInOf(node, input.id) && guideAlone(node.builtIn(), input, trust)
  if (namedBuiltIn) return namedBuiltIn
  if (input.id !== undefined) {
    const { guides, heads } = yield* readGuides(node, [{ item: input.id }], audience, input)
    const named = withDoubts(node, trust.weigh(guides.map(({ id }) => namedGuide(id))))
    if (named.length === 0) throw yield* noGuide(node, input.id, audience)
    return withLag(yield* withCopies(node, unwrap(guideAnswer(named, heads, input.step, receipt))), node)
  }

  const query = goalQuery(goal)
  if (query.terms.length === 0) return withLag(NO_GUIDE, node)
  const { env: { os } = {}, isLocal = false, stack, trace } = input
  const asked = { goal: input.goal ?? '', stack, projects: audience.projects, trace }
  const lookUp = {
    about: 'guide',
    input: isLocal ? null : () => outbound('peers', 'swarm', asked).value,
    topic: stack?.map((one) => one.toLowerCase()).find((one) => TOPIC.test(one)),
    key: JSON.stringify(['guide', goal, audience, os, isLocal]),
  }
  const { by, matches } = yield* node.lookUp(lookUp, () => findGuides(node, goal, query, audience, os))
  const { guides, heads } = yield* readGuides(node, matches, audience, input)
  const offered = matches.flatMap((one): readonly FoundItem[] => {
    const item = guides.find(({ id }) => id === one.item)?.item
    const misfit = item && otherSystem(item, goal, os)
    if (!misfit) return item ? [one] : []
    const confidence = roundedScore(one.confidence * MISFIT_WEIGHT)
    return [{ ...one, band: 'similar', confidence, differs: [misfit, ...one.differs] }]
  })
  const found = withDoubts(node, trust.weigh(trust.withFailures(offered, question)))
  const guidesFor = (one: ReadGoal): readonly FoundItem[] => builtInGuidesFor(node.builtIn(), one)
  const builtIn = offeredBuiltIn(node.builtIn(), found[0]?.band === 'known' ? [] : guidesFor(goal), input, trust)
  const titleOf = ({ item }: FoundItem): string => guides.find(({ id }) => id === item)?.item.title ?? ''
  const leadsTo = (one: FoundItem): readonly FoundItem[] =>
    guidesFor(readGoal({ goal: titleOf(one), stack: stack ?? [] }))
  const all = inOrder(found, builtIn.offered, leadsTo)
  const answer = yield* withCopies(
    node,
    unwrap(guideAnswer(all, new Map([...heads, ...builtIn.heads]), input.step, receipt)),
  )
  return withLag({ ...withRelatedOthers(answer, goal), ...nodesOf(by, node) }, node)
}

/** Answers a goal without a node, from the built-in guides. Returns undefined for the id of any other guide. */
export function guideAlone(
  builtIn: BuiltIn | undefined,
  input: GuideInput,
  trust?: TrustService,
): GuideAnswer | undefined {
  if (input.id !== undefined && builtIn?.items.get(input.id)?.item.kind !== 'guide') return undefined
  const goal = readGoal({ goal: input.goal ?? '', stack: input.stack ?? [] })
  const matches = input.id === undefined ? builtInGuidesFor(builtIn, goal) : [namedGuide(input.id)]
  const { heads, offered } = offeredBuiltIn(builtIn, matches, input, trust)
  return withRelatedOthers(unwrap(guideAnswer(offered, heads, input.step, () => null)), goal)
}

/** Only the titles of other guides are shown, so a title must say why its guide is listed. */
function withRelatedOthers(answer: GuideAnswer, goal: ReadGoal): GuideAnswer {
  const others = answer.others.filter(
    ({ band, confidence, title }) =>
      band !== 'similar' ||
      (!answer.guide?.starter && confidence === answer.guide?.confidence) ||
      sharesSubject(goal, title),
  )
  return { ...answer, others }
}

const builtInGuidesFor = (builtIn: BuiltIn | undefined, goal: ReadGoal): readonly FoundItem[] =>
  match(goal, builtIn?.guides ?? [], BUILT_IN_MIN)

/** Built-in guides have several names each, so a weaker match is still about the same goal. */
export const BUILT_IN_MIN = 0.4
/** Least confidence of a built-in guide that is named beside a known one. Weaker ones share only a technology with the goal. */
const BESIDE_KNOWN_MIN = 0.81
/** Confidence from which the title of a shared guide has the goal of a built-in one. */
const SAME_GOAL_MIN = 0.75

function offeredBuiltIn(
  builtIn: BuiltIn | undefined,
  matches: readonly FoundItem[],
  { folder }: GuideInput,
  trust: TrustService | undefined,
) {
  const least = matches[0]?.band === 'known' ? BESIDE_KNOWN_MIN : 0
  const found = matches.slice(0, OTHERS_MAX + 1).flatMap((one) => {
    const guide = one.confidence >= least && builtIn?.items.get(one.item)
    return builtIn && guide
      ? {
          weighed: asBuiltIn(one, guide, trust),
          head: builtInHead(guide.id, builtIn.fitted(guide.item, '', { folder })),
        }
      : []
  })
  return { offered: found.map(({ weighed }) => weighed), heads: byItem(found.map(({ head }) => head)) }
}

/**
 * Returns the team's guides before the built-in ones, unless one of these is known and the team's is not. It stays first
 * if its title leads to the same built-in guide, or if it was asked for by its title and has failed: the answer says so.
 */
function inOrder(
  shared: readonly WeightedMatch[],
  builtIn: readonly WeightedMatch[],
  leadsTo: (match: FoundItem) => readonly FoundItem[],
): readonly WeightedMatch[] {
  const [[ours], [theirs]] = [shared, builtIn]
  if (!ours || theirs?.band !== 'known') return [...shared, ...builtIn]
  const { doubt } = doubtShown(ours.verdict)
  const hasSameGoal = (): boolean =>
    lacksOnlyWords(ours.match) &&
    leadsTo(ours.match).some(({ confidence, item }) => item === theirs.match.item && confidence >= SAME_GOAL_MIN)
  const isFirst = doubt ? doubt === 'failed' && ours.match.level === 'exact' : hasSameGoal()
  return isFirst ? [...shared, ...builtIn] : [theirs, ...shared, ...builtIn.slice(1)]
}

/** Adds the number of conflicting versions of the guide, if it has any. */
function* withCopies(node: RequestContext, answer: GuideAnswer): Steps<GuideAnswer> {
  const { guide } = answer
  const copies = guide && (yield* countCopies(node, [guide.id])).get(guide.id)
  return copies ? { ...answer, guide: { ...guide, copies } } : answer
}

/** Searches this node's guides on behalf of a peer, which builds its own answer. Private guides are left out. */
export function* guideForPeer(node: RequestContext, input: GuideQuestion): Steps<readonly FoundItem[]> {
  const goal = readGoal({ goal: input.goal, stack: input.stack ?? [] })
  const query = goalQuery(goal)
  if (query.terms.length === 0) return []
  return yield* findGuides(node, goal, query, node.scopes.audience({ ...input, forOthers: true }))
}

/** Matching needs each guide's text, so all candidates are read. */
function* findGuides(
  node: RequestContext,
  goal: ReadGoal,
  query: SearchQuery,
  audience: Audience,
  os?: string,
): Steps<readonly FoundItem[]> {
  const candidates = yield* findCandidates(node, { ...query, projects: audience.projects })
  const offered = offeredOf(node, candidates, audience)
  const { guides } = yield* readGuides(node, offered, audience)
  // A guide that is unconfirmed, or for another system, must not tie with a better one or take its place.
  const confirmed = offered.filter(({ item }) => node.trust.verdict(item).confirmed)
  const misfits = new Set(guides.flatMap(({ id, item }) => (otherSystem(item, goal, os) ? [id] : [])))
  const fitting = confirmed.filter(({ item }) => !misfits.has(item))
  return scoredApart([fitting, confirmed, offered], (some) =>
    match(
      goal,
      guides.filter(({ id }) => some.some(({ item }) => item === id)),
    ),
  )
}

/** Says that a guide is for another system; undefined if it fits the asker's, or one that the goal names. */
function otherSystem(
  { applies: { os = [] } = {} }: Item,
  goal: ReadGoal,
  here: string | undefined,
): string | undefined {
  if (here === undefined || os.length === 0) return undefined
  const names = [here, ...goal.words.map(({ written }) => written)]
  const fits = names.some((name) => fitOf({ applies: { os } }, { os: name }).met > 0)
  return fits ? undefined : `it is for ${os.join(', ')}, not ${here}`
}

/** Reads items, and picks the guides that this audience may see. */
function* readGuides(
  node: RequestContext,
  found: readonly Pick<FoundItem, 'item'>[],
  audience: Audience,
  input: GuideInput = {},
) {
  const heads = filledHeads(node, yield* node.heads(found.map(({ item }) => item)), input)
  const guides = heads.flatMap(({ revision }) => {
    const item = readItem(revision)
    return item?.kind === 'guide' && isOffered(item, audience) ? [{ id: revision.item as ItemId, item }] : []
  })
  return { heads: byItem(heads), guides }
}

/** Returns the error for a guide that was requested by its id and is not offered. */
function* noGuide(node: RequestContext, id: ItemId, { others }: Audience): Steps<SwarmError> {
  if (node.trust.present(id)?.deleted) return yield* missingItem(node, id)
  const { state, why } = node.trust.verdict(id)
  if (state !== 'gone' && why !== null)
    return new SwarmError('SWARM_NOT_FOUND', `${id} is not offered: ${why}`, `See \`mcp-swarm knowledge get ${id}\`.`)
  return new SwarmError(
    'SWARM_NOT_FOUND',
    `there is no guide with this id, or it belongs to another project${others ? ' or is private' : ''}`,
    'List guides with `mcp-swarm knowledge list --kind guide`.',
  )
}
