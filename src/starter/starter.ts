import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  asShared,
  asSwarmError,
  BoundedMap,
  isItemId,
  type ItemId,
  nodeId,
  originId,
  SwarmError,
} from '../common/index.ts'
import {
  type Answer,
  type Changed,
  answerOf,
  type Engine,
  type Edit,
  type Exchange,
  type Fix,
  type GuideAnswer,
  guideAnswer,
  type GuideInput,
  namedGuide,
  NO_GUIDE,
  type ItemPage,
  type ListInput,
  type NewItem,
  type OutcomeInput,
  type ResolveInput,
  trustOf,
  UNTRIED,
  viewOf,
  type Weighed,
} from '../engine/index.ts'
import { match, readGoal } from '../resolve/guide/index.ts'
import type { Item, StoredRevision } from '../knowledge/index.ts'
import {
  asPrinted,
  type Candidate,
  levelOf,
  type Match,
  plainWords,
  type Problem,
  rank,
  related,
  type SearchIndex,
  understand,
  withoutOtherNames,
} from '../resolve/index.ts'
import { fittedTo, generalPrints, loadPack, type Pack } from './pack.ts'
import { caseOf } from './special-cases.ts'
import { openMemorySearch } from '../storage/index.ts'

type Ask = Engine['ask']

/** Fixes that come with this program. They are not items of the swarm: they are neither counted, listed nor copied. */
export class Starter {
  readonly #items: ReadonlyMap<ItemId, Item>
  readonly #indexes: readonly SearchIndex[]
  readonly #guides: Pack['guides']
  readonly #general: ReadonlyMap<string, readonly ItemId[]>
  readonly #special: Pack['special']
  readonly #verified: ReadonlySet<ItemId>

  /** `indexes`: one for each list of documents, see `indexing`. */
  constructor(pack: Pack, indexes: readonly SearchIndex[] = [...new Set(indexing(pack))]) {
    this.#items = new Map([...pack.items, ...pack.guides.map(({ id, item }) => [id, item] as const)])
    this.#guides = pack.guides
    this.#general = new Map(pack.general)
    this.#special = pack.special
    this.#verified = new Set(pack.verified)
    this.#indexes = indexes
  }

  get size(): number {
    return this.#items.size
  }

  /** Returns one of them as an item; undefined for another id. */
  item(id: ItemId): Exchange['get']['reply'] | undefined {
    const head = this.#head(id)
    const view = head && viewOf(head)
    return view && { ...view, version: NO_VERSION, trust: trustOf(VERDICT), copies: 0 }
  }

  /** Lists its fixes and guides, in the order of its files. */
  list({ cursor, kind, limit, q = '', starter: _starter, tag = [], tool, ...others }: ListInput): ItemPage {
    const strange = Object.entries(others).find(([, value]) => value !== undefined)
    if (strange)
      throw new SwarmError(
        'SWARM_BAD_INPUT',
        `built-in items cannot be filtered by \`${strange[0]}\``,
        'Use q, kind, tool and tag.',
      )
    const words = q.toLowerCase().split(/\s+/)
    const fitting = [...this.#items].flatMap(([id, item]) => {
      const isIt =
        (kind === undefined || item.kind === kind) &&
        (tool === undefined || item.error?.tool === tool) &&
        tag.every((one) => item.tags?.includes(one)) &&
        words.every((word) => JSON.stringify(item).toLowerCase().includes(word))
      return isIt ? [id] : []
    })
    const from = Number(cursor ?? 0)
    const next = from + limit
    return {
      items: fitting.slice(from, next).flatMap((id) => this.item(id) ?? []),
      next: next < fitting.length ? String(next) : null,
    }
  }

  answer(problem: Problem, limit: number, strict = false): Answer {
    const matches = this.#matches(problem)
    const heads = matches.flatMap(({ item }) => this.#head(item, problem.detail.excerpt) ?? [])
    const nothing = { failing: [], held: 0, others: new Map(), fits: new Map() }
    const answer = answerOf(problem, {
      ...nothing,
      matches: matches.map(weighed),
      heads,
      matched: matches.length,
      limit,
      strict,
    })
    return {
      ...answer,
      fixes: answer.fixes.map((fix) => ({
        ...fix,
        ...this.#solutionFor(problem, fix),
        starter: true,
        ...(this.#verified.has(fix.id) ? { evidence: { ...fix.evidence, text: TRIED } } : {}),
      })),
    }
  }

  #solutionFor({ detail }: Problem, { id, solution }: Fix): Pick<Fix, 'solution'> {
    const item = this.#items.get(id)
    return item && solution ? { solution: withoutOtherNames(solution, item, detail.excerpt) } : {}
  }

  /** Returns the guide for a goal, or the named one. */
  guide({ goal = '', id, stack = [], step }: Pick<GuideInput, 'goal' | 'id' | 'stack' | 'step'>): GuideAnswer {
    const found =
      id === undefined
        ? match(readGoal({ goal, stack }), this.#guides, GUIDE_MIN).slice(0, GUIDES_MAX)
        : [namedGuide(id)]
    const verdicts = found.map((one) => ({ match: one, weight: one.confidence, band: one.band, verdict: VERDICT }))
    const heads = new Map(
      found.flatMap(({ item }) => {
        const head = this.#head(item)
        return head ? [[item, head] as const] : []
      }),
    )
    const answer = guideAnswer(verdicts, heads, step, () => '')
    if (!answer.ok) throw answer.error
    const { guide } = answer.value
    return { ...answer.value, guide: guide && { ...guide, starter: true }, receipt: null }
  }

  /** Returns an item in the form that the store of a node has; for an error, with the commands that fit it. */
  #head(item: ItemId, error?: string): StoredRevision | undefined {
    const whole = this.#items.get(item)
    const body = whole && error !== undefined ? fittedTo(error, whole) : whole
    const revision = { v: 1, item, origin: ORIGIN, seq: 1, hlc: 0, priority: 0, deleted: false, sig: '' } as const
    return body && { row: 1, revision: { ...revision, body: JSON.stringify(body) } }
  }

  /** Returns true if a fix is for errors of the program, or of programs at all: "cat: x: Permission denied" is no script's. */
  #isFor(id: ItemId, program: string): boolean {
    const { sample: text = '', tool = '' } = this.#items.get(id)?.error ?? {}
    const { by, tool: printedBy, type } = understand({ text }).detail.primary ?? {}
    return (by === 'tool' && printedBy === program) || type !== undefined || related(tool, program)
  }

  /** Returns each fix once, by its nearest error. */
  #matches(problem: Problem): readonly Match[] {
    const { excerpt } = problem.detail
    const asked = [plainWords(excerpt) ?? [], plainWords(asPrinted(excerpt)) ?? []].filter(
      (words) => words.length > 0,
    )
    const isNear = ({ confidence }: Match): boolean => asked.length > 0 || confidence >= POSSIBLE_MIN
    const candidates: Candidate[] = []
    for (const index of this.#indexes)
      index.find({ ...problem.query, limit: CANDIDATES }, (result) =>
        candidates.push(...(result.ok ? result.value : [])),
      )
    const best = new Map<ItemId, Match>()
    // All together, because the lead over the next candidate matters.
    for (const match of rank(problem, candidates))
      if (!best.has(match.item) && isNear(match)) best.set(match.item, match)
    // The same message with other names, for a fix that applies to any name. A verified one is known to help.
    const { by, code, tool, type } = problem.detail.primary ?? {}
    const isTyped = code !== undefined || (!tool && !type)
    let general: readonly ItemId[] =
      generalPrints(problem.query.fingerprints, () => type)
        .flatMap((print) => (levelOf(print) === 'message' && !isTyped ? [] : [this.#general.get(print) ?? []]))
        .map((ids) => ids.filter((id) => by !== 'tool' || this.#isFor(id, tool ?? '')))
        .find((ids) => ids.length > 0) ?? []
    const cases = Object.groupBy(this.#special, ([, special]) => caseOf(problem, special))
    const byName = cases.named?.map(([id]) => id) ?? []
    const others = cases.other?.map(([id]) => id) ?? []
    // With the same names it is the very error.
    const exact = candidates.flatMap(({ fingerprints, item }) =>
      best.has(item) && fingerprints.some((print) => ['exact', 'param'].includes(levelOf(print) ?? '')) ? [item] : [],
    )
    const special = [
      ...byName,
      ...exact.filter((id) => !byName.includes(id) && cases.open?.some(([one]) => one === id)),
    ]
    general = [special, exact.filter((id) => !others.includes(id))].find((ids) => ids.length > 0) ?? general
    for (const id of general) {
      const found = best.get(id) ?? { item: id, row: 0, differs: [] }
      const least =
        general.length > 1 ? SAME_MIN : this.#verified.has(id) || byName.length > 0 ? KNOWN_MIN : POSSIBLE_MAX
      const isOwn = tool !== undefined && this.#items.get(id)?.error?.tool === tool
      const confidence = Math.max(best.get(id)?.confidence ?? 0, least + (isOwn ? 0.01 : 0))
      best.set(id, { ...found, level: 'near', confidence, band: 'known', why: ['same message'] })
    }
    // Weak matches, and fixes for other cases of the message, are shown only for lack of a better one.
    const isWeak = ({ confidence, item }: Match): boolean => confidence < POSSIBLE_MIN || others.includes(item)
    const hasBetter = best.values().some((match) => !isWeak(match) && match.confidence >= SAME_MIN)
    for (const [id, match] of best) {
      const most = isWeak(match) ? SAME_MIN : special.length > 0 && !special.includes(id) ? POSSIBLE_MAX : 1
      if (isWeak(match) && hasBetter && !exact.includes(id)) best.delete(id)
      else best.set(id, { ...match, confidence: Math.min(match.confidence, most) })
    }
    // A short question names its subject, as titles do.
    const words = plainWords(excerpt) ?? []
    const named = ({ confidence, item }: Match): number => {
      if (confidence >= KNOWN_MIN || general.includes(item)) return 2
      const title = this.#items.get(item)?.title.toLowerCase() ?? ''
      return confidence + words.filter((word) => title.includes(word)).length / Math.max(1, words.length)
    }
    const isTried = ({ item }: Match): number => (this.#verified.has(item) ? 1 : 0)
    return [...best.values()].sort(
      (a, b) => named(b) - named(a) || b.confidence - a.confidence || isTried(b) - isTried(a),
    )
  }
}

/** Documents that are indexed at once, in about 10 ms. */
const SLICE = 256

/** Fills an index for each list of documents, and yields it after each slice. */
function* indexing({ documents }: Pack): Generator<SearchIndex> {
  for (const all of documents) {
    const index = openMemorySearch({ defer: (run) => run() })
    for (let at = 0; at < all.length; at += SLICE) {
      const slice = all.slice(at, at + SLICE)
      index.index(slice, [], at + slice.length, () => {})
      yield index
    }
  }
}

const ORIGIN = originId(nodeId('starter'), '00000000')

/**
 * Threshold for a known fix. Higher than for shared fixes, because these were written for anyone, not for this
 * project.
 */
const KNOWN_MIN = 0.97
const POSSIBLE_MAX = 0.84
/** Least confidence of one of several fixes for the same message. */
const SAME_MIN = 0.5
/** Threshold for a possible match: hundreds of general fixes always share some words with an error. */
const POSSIBLE_MIN = 0.2

/** Reviewed with the program, so it is trusted; no member of the swarm has tried it yet. */
const VERDICT: Weighed['verdict'] = {
  state: 'offered',
  why: null,
  standing: 'local',
  belief: 1,
  confirmed: true,
  author: null,
  tally: UNTRIED,
}
const weighed = (match: Match): Weighed => ({
  match: match.confidence >= KNOWN_MIN ? match : { ...match, confidence: Math.min(match.confidence, POSSIBLE_MAX) },
  weight: match.confidence,
  band: match.confidence >= KNOWN_MIN ? match.band : 'similar',
  verdict: VERDICT,
})

/** These guides have several names each, so a weaker match is still about the same goal. */
const GUIDE_MIN = 0.4

/** The best one and some others: each is screened before it is shown. */
const GUIDES_MAX = 5

const TRIED = 'tested in a small project'

const LIMIT = 3
/** Most candidates per index. */
const CANDIDATES = 12
const NO_VERSION = '0'.repeat(16)

const BUILT_IN = {
  delete: [
    'and cannot be deleted',
    'An edited copy replaces it: `mcp-swarm knowledge edit`. `starter: false` disables all.',
  ],
  outcome: [
    'which does not count whether built-in items help',
    'Nothing else is needed. If something else helped, share it.',
  ],
} as const

/** Receipts of answers with built-in fixes that are remembered: outcomes follow their answers soon. */
const RECEIPTS_MAX = 1_000

/**
 * Answers from shared knowledge, and from the starter where there is no shared fix. Known fixes come before possible
 * ones.
 */
export function withStarter(ask: Ask, starter: () => Promise<Starter | undefined>): Ask {
  /** The built-in fix that an answer began with, by its receipt. A receipt itself knows only the shared fixes. */
  const firstOf = new BoundedMap<string, ItemId>(RECEIPTS_MAX)
  const resolve = async (input: ResolveInput): Promise<Answer> => {
    const answer = await ask('resolve', input)
    if (answer.fixes.some(({ band }) => band !== 'similar')) return answer
    const own = (await starter())?.answer(understand(input), input.limit ?? LIMIT, input.strict)
    if (own === undefined || own.fixes.length === 0) return answer
    const both = joined(answer, own, input.limit ?? LIMIT)
    if (both.receipt !== null && both.fixes[0]?.starter) firstOf.set(both.receipt, both.fixes[0].id)
    return both
  }
  const get = (id: ItemId): Promise<Exchange['get']['reply']> =>
    ask('get', id).catch(async (error: unknown) => {
      const item = asSwarmError(error).code === 'SWARM_NOT_FOUND' ? (await starter())?.item(id) : undefined
      if (item) return item
      throw error
    })
  const guide = async (input: GuideInput): Promise<GuideAnswer> => {
    const { id } = input
    const answer = await ask('guide', input).catch(async (error: unknown) => {
      if (id !== undefined && (await starter())?.item(id)?.kind === 'guide') return NO_GUIDE
      throw error
    })
    if (answer.guide && answer.guide.band !== 'similar') return answer
    const own = (await starter())?.guide(input)
    return own?.guide ? joinedGuides(answer, own) : answer
  }
  /** Edits a copy: fixes that come with the program are read-only. */
  const edit = (input: Edit): Promise<Changed> =>
    ask('edit', input).catch(async (error: unknown) => {
      const item = asSwarmError(error).code === 'SWARM_NOT_FOUND' ? (await starter())?.item(input.id) : undefined
      if (!item) throw error
      const copy = { ...asShared({ ...item }), source: input.source, agent: input.agent } as NewItem
      const { id } = await ask('share', copy)
      return ask('edit', { ...input, id, expected: undefined })
    })
  /** Asks about one item, and explains what cannot be done with a built-in one. */
  const about = (kind: 'delete' | 'outcome', input: never, id: string): Promise<unknown> =>
    ask(kind, input).catch(async (error: unknown) => {
      if (asSwarmError(error).code !== 'SWARM_NOT_FOUND' || !isItemId(id) || !(await starter())?.item(id)) throw error
      throw new SwarmError(
        'SWARM_BAD_INPUT',
        `${id} is built into mcp-swarm, ${BUILT_IN[kind][0]}`,
        BUILT_IN[kind][1],
      )
    })
  const either = async (kind: keyof Exchange, input: unknown): Promise<unknown> => {
    if (kind === 'resolve') return resolve(input as ResolveInput)
    if (kind === 'guide') return guide(input as GuideInput)
    if (kind === 'edit') return edit(input as Edit)
    if (kind === 'outcome') {
      const { item, of } = input as OutcomeInput
      const builtIn = firstOf.get(of)
      if (builtIn === undefined || item !== undefined) return about(kind, input as never, of)
      throw new SwarmError(
        'SWARM_BAD_INPUT',
        `that answer began with ${builtIn}, which is built in`,
        'Name the item that you tried.',
      )
    }
    if (kind === 'delete') return about(kind, input as never, (input as Exchange['delete']['input']).id)
    if (kind === 'list' && (input as ListInput).starter)
      return (await starter())?.list(input as ListInput) ?? { items: [], next: null }
    return kind === 'get' ? get(input as ItemId) : ask(kind, input as never)
  }
  return either as Ask
}

function joined(shared: Answer, own: Answer, limit: number): Answer {
  const isKnown = ({ band }: Fix): boolean => band !== 'similar'
  // A copy that was edited here replaces the original.
  const titles = new Set(shared.fixes.map(({ title }) => title))
  const others = own.fixes.filter(({ title }) => !titles.has(title))
  const known = others.filter(isKnown)
  const fixes = known.length > 0 ? [...known, ...shared.fixes] : likeliestFirst(shared.fixes, others, limit)
  return {
    ...shared,
    verdict: known.length > 0 ? 'known' : 'possible',
    match: fixes[0]?.match ?? 'none',
    problem: shared.problem ?? own.problem,
    fixes: fixes.slice(0, limit),
    more: shared.more + Math.max(0, fixes.length - limit),
  }
}

/** A colleague's possible match counts as this many times as likely as a built-in one: it knows the project. */
const SHARED_FACTOR = 2

/** Orders possible matches. Built-in ones that are much likelier come first, but leave a place for the best shared one. */
function likeliestFirst(shared: readonly Fix[], builtIn: readonly Fix[], limit: number): readonly Fix[] {
  const least = SHARED_FACTOR * (shared[0]?.confidence ?? 1)
  const ahead = builtIn.filter(({ confidence }) => confidence > least).slice(0, limit - 1)
  return [...ahead, ...shared, ...builtIn.filter((one) => !ahead.includes(one))]
}

/** Known guides come first; shared ones come before those of the program. */
function joinedGuides(shared: GuideAnswer, own: GuideAnswer): GuideAnswer {
  const [first, second] = shared.guide && own.guide?.band === 'similar' ? [shared, own] : [own, shared]
  const beside = second.guide ? [second.guide] : []
  const others = [...beside, ...first.others, ...second.others].map(({ band, confidence, id, title }) => ({
    id,
    title,
    confidence,
    band,
  }))
  return { ...shared, ...first, others: others.slice(0, OTHERS_MAX) }
}
const OTHERS_MAX = 4

/**
 * Loads the pack with the first question, so that a start does not wait for it. The node goes on between the slices: a
 * leader that is silent for a quarter of a second is replaced.
 */
export function starterOf(log: (text: string) => void): () => Promise<Starter | undefined> {
  let loading: Promise<Starter | undefined> | undefined
  const load = async (): Promise<Starter | undefined> => {
    try {
      await nextTurn()
      const pack = loadPack(import.meta.dirname)
      if (!pack) return undefined
      const indexes = new Set<SearchIndex>()
      for (const index of indexing(pack)) {
        indexes.add(index)
        // oxlint-disable-next-line no-await-in-loop -- one slice in each turn of the event loop
        await nextTurn()
      }
      return new Starter(pack, [...indexes])
    } catch (error) {
      // Answers from the swarm do not depend on it.
      log(`the built-in fixes cannot be read: ${asSwarmError(error).message}`)
      return undefined
    }
  }
  return () => (loading ??= load())
}
