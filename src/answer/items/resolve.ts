import {
  DAY_MS,
  firstChars,
  FIXES_MAX,
  type ItemId,
  lazily,
  roundedScore,
  type Steps,
  TOPIC,
} from '../../common/index.ts'
import { type Item, proseOf, type StoredRevision } from '../../knowledge/index.ts'
import {
  type Asker,
  type Audience,
  byItem,
  type FolderCheck,
  inProject,
  isHomeOf,
  isOffered,
  newerView,
  placed,
  questionChecksum,
  readItem,
  roundedBelief,
  type Scopes,
  type TrustService,
  viewOf,
  visibilityOf,
  type WeightedMatch,
  withOverwritten,
} from '../../knowledge/items/index.ts'
import {
  asBuiltIn,
  builtInHead,
  countCopies,
  filledHeads,
  findCandidates,
  foldedInto,
  offeredOf,
  scoredApart,
  trustGroups,
  withDoubts,
  withLag,
} from '../../knowledge/requests/index.ts'
import {
  type BuiltIn,
  type Checkout,
  type MadeAnswer,
  problemOf,
  type RequestContext,
} from '../../node/engine/context/index.ts'
import { outbound } from '../../privacy/safety/index.ts'
import {
  askedText,
  type Candidate,
  type CandidateScores,
  endsOf,
  type Environment,
  filledIn,
  type Fit,
  fitOf,
  isRecognised,
  KNOWN_MIN,
  type Problem,
  rank,
  redactedInput,
  SAME_NAME,
  sampleOf,
  scoreEach,
  SIMILAR_MIN,
  storedExcerpt,
} from '../../resolve/index.ts'
import {
  COMMAND_CHARS_MAX,
  type ErrorQuestion,
  type FoundItem,
  type LookUp,
  type NodeResult,
  TEXT_CHARS_MAX,
} from '../../swarm/router/index.ts'
import type { Answer, AskedNode, ExplainedCandidate, Explanation, Fix, ResolveInput } from '../schemas/index.ts'
import { answerOf, doubtShown, isKnownFix } from './fixes.ts'

/** Fixes in an answer, unless the caller asks for another number. */
const LIMIT = 3
/** Weight of an item that is meant for another environment. */
export const MISFIT_WEIGHT = 0.6
/** Weight of a built-in fix: one of the team knows the project. */
const BUILT_IN_WEIGHT = 0.25
/** Added for each condition of an item that is met: of two equal items the more specific one comes first. */
const SPECIFICITY_BONUS = 0.01
/** Taken from a known fix that is a month or more older than the newest one. It decides only between equals. */
const AGE_PENALTY = 0.008
const AGE_DAYS_MAX = 30

/** Answers an error with the fixes that helped against it, and names the known fixes of other errors in its text. */
export function* resolve(node: RequestContext, input: ResolveInput): Steps<Answer> {
  const caller = { via: input.via ?? 'api', agent: input.agent, project: node.scopes.audience(input).projects[0] }
  // An outcome of a built-in fix names its id, and agents are not asked for one.
  const withReceipt = ({ answer, met, question }: MadeAnswer): Answer => ({
    ...answer,
    receipt: answer.fixes.every(({ starter }) => starter)
      ? null
      : node.trust.show(answer.fixes, caller, { met, question }),
  })
  const made = yield* node.answers.once(input, function* () {
    const problem = problemOf(input)
    const first = yield* makeAnswer(node, input, problem)
    const further: MadeAnswer[] = []
    for (const other of problem.further) further.push(yield* makeAnswer(node, { ...input, ...FURTHER }, other))
    return { ...first, further }
  })
  return withLag(withFurther(withReceipt(made), (made.further ?? []).map(withReceipt)), node, made.missing)
}

/** A further error gets only its known fix, from this node's copy. */
const FURTHER = { strict: true, limit: 1, isLocal: true }

/** Adds the answers for further errors, unless the first has their fix as a known one too. */
function withFurther(answer: Answer, further: readonly Answer[]): Answer {
  const shown = answer.fixes.flatMap(({ band, id }) => (band === 'known' ? id : []))
  const also = further.flatMap(({ fixes, match, more, problem, receipt, verdict }) =>
    fixes.some(({ id }) => !shown.includes(id)) ? { verdict, match, problem, fixes, more, receipt } : [],
  )
  if (also.length === 0) return answer
  const fixes = answer.fixes.filter(({ id }) => also.every((one) => one.fixes[0]?.id !== id))
  const receipt = fixes.every(({ starter }) => starter) ? null : answer.receipt
  return { ...answer, ...(fixes.length === 0 && { verdict: 'nothing', match: 'none' }), fixes, also, receipt }
}

/** The sources of an answer besides the swarm. */
interface Sources {
  readonly builtIn: () => BuiltIn | undefined
  readonly checkout?: Checkout | undefined
  readonly folderCheck?: FolderCheck | undefined
  readonly scopes?: Scopes
  readonly trust?: TrustService
}

const askerOf = ({ folderCheck: check, scopes }: Sources, input: ResolveInput): Asker => ({
  check,
  folder: input.folder,
  clones: input.clones,
  projects: scopes?.audience(input).projects ?? [],
})

/** Answers an error without a node, from the built-in fixes. */
export function resolveAlone(sources: Sources, input: ResolveInput): Answer {
  const problem = problemOf(input)
  const further = problem.further.map((other) => answerFrom(sources, { ...input, ...FURTHER }, other))
  return withFurther(answerFrom(sources, input, problem), further)
}

function* makeAnswer(
  node: RequestContext,
  input: ResolveInput,
  problem: Problem,
  mayRetry = true,
): Steps<MadeAnswer> {
  if (isEmpty(problem)) return { answer: answerOf(problem), met: undefined, missing: 0 }

  const audience = node.scopes.audience(input)
  const lookUp = errorLookUp(input, problem, audience)
  const { by, matches: found } = yield* node.lookUp(lookUp, () => findMatches(node, problem, audience))
  const sample = sampleOf(problem)
  const question = questionChecksum(sample ? [sample.template, sample.names] : problem.query.terms)
  const fitting = yield* findPastMisfits(node, input, problem, found)
  const matches = node.trust.withFailures([...found, ...fitting], question)
  // A peer returns only item ids. Text and trust always come from this node.
  const { missing, ...read } = yield* readMatches(node, problem, audience, matches)
  const shared = { ...read, heads: filledHeads(node, read.heads, input) }
  if (mayRetry && (yield* waitForFolds(node, matches))) return yield* makeAnswer(node, input, problem, false)

  const answer = answerFrom(node, input, problem, shared)
  const ids = answer.fixes.flatMap(({ id, starter }) => (starter ? [] : id))
  const copies = yield* countCopies(node, ids)
  const fixes = answer.fixes.map((fix) => ({ ...fix, ...failureNoteOf(node, fix), copies: copies.get(fix.id) ?? 0 }))
  return {
    answer: { ...answer, fixes, ...nodesOf(by, node) },
    met: areSwarmWide(shared.heads, ids) ? sample : undefined,
    question,
    missing: by.some(({ node: id }) => id !== node.self) ? missing : 0,
  }
}

/** The matches of one source, and their items. */
interface Offered {
  readonly offered: readonly WeightedMatch[]
  readonly heads: readonly StoredRevision[]
  readonly failing?: readonly WeightedMatch[]
  readonly held?: readonly WeightedMatch[]
}
const NO_MATCHES: Offered = { offered: [], heads: [] }

/** Builds an answer from the team's matches and the built-in ones. */
function answerFrom(sources: Sources, asked: ResolveInput, problem: Problem, shared = NO_MATCHES): Answer {
  const input = { ...asked, text: asked.text && endsOf(asked.text) }
  const { checkout } = sources
  const { limit = LIMIT, strict = false } = input
  const asker = askerOf(sources, input)
  const fits = fitsOf(sources, shared.heads, input, problem)
  const { offered } = shared
  const answerWith = (builtIn: Offered): Answer => {
    const heads = [...shared.heads, ...builtIn.heads]
    const ranked = inOrder([...offered, ...builtIn.offered], fits, shared.heads)
    // Screening and adapting can change the band of a match, so the limit applies after them.
    const isSettled = ranked[0]?.band === 'known' && ranked[0].match.differs.length === 0
    const answer = answerOf(problem, {
      matches: ranked,
      failing: shared.failing ?? [],
      held: shared.held?.length ?? 0,
      heads,
      matched: ranked.length,
      fits,
      strict,
      limit,
      screenedMax: strict ? Infinity : isSettled ? limit : FIXES_MAX,
      declares: (name) => checkout?.declares(name, input) === true,
      asker,
    })
    return {
      ...answer,
      fixes: answer.fixes.map((fix) => withOverwritten(checkout?.fitted(fix, input) ?? fix, asker)),
    }
  }
  const own = answerWith(NO_MATCHES)
  // A known fix of the team needs no other. A known note or a guest's fix leaves room for a known one.
  const builtIn = input.isOfTeam || own.fixes.some(isKnownFix) || isEmpty(problem) ? undefined : sources.builtIn()
  if (!builtIn) return own
  const cause = checkout?.causeOf(problem, input)
  const found = builtInMatches(builtIn, problem, input, own, cause, sources.trust)
  if (found.offered.length === 0) return own
  const answer = answerWith(found)
  const hinted = cause?.fix ? undefined : cause && answer.fixes.find(({ starter }) => starter)
  // The hint is added last, so that the names in it are not adapted.
  const withHint = (fix: Fix): Fix =>
    fix === hinted && fix.solution
      ? { ...fix, solution: { ...fix.solution, action: `${cause?.solution.action} ${fix.solution.action}` } }
      : fix
  return { ...answer, fixes: answer.fixes.map(withHint) }
}

/** Built-in fixes in an answer, at most. */
const BUILT_IN_MAX = 10

/** Ranks the built-in fixes. `own`: the answer without them. */
function builtInMatches(
  builtIn: BuiltIn,
  problem: Problem,
  input: ResolveInput,
  own: Answer,
  cause: ReturnType<Checkout['causeOf']>,
  trust: TrustService | undefined,
): Offered {
  const proven = cause?.fix && builtIn.items.get(cause.fix)
  if (proven) {
    const match = {
      item: proven.id,
      level: 'near',
      confidence: 1,
      band: 'known',
      why: ['the files of the project show the cause'],
      differs: [],
    } as const
    return {
      offered: [asBuiltIn(match, proven, trust)],
      heads: [builtInHead(proven.id, { ...proven.item, solution: cause.solution })],
    }
  }
  const all = rank(problem, builtIn.find(problem.query), BUILT_IN_MAX)
  const isSame =
    all[0]?.band === 'known' || own.fixes.some(({ band, doubt }) => band !== 'similar' && doubt !== 'failed')
  // A copy that a member edited replaces the original.
  const copies = new Set(own.fixes.flatMap(({ doubt, title }) => (doubt === 'guest' ? [] : title)))
  const found = all.flatMap((match) => {
    const one = builtIn.items.get(match.item)
    return one && !copies.has(one.item.title) && (match.band === 'known' || !isSame) ? { match, one } : []
  })
  return {
    offered: found.map(({ match, one }) => asBuiltIn(match, one, trust)),
    heads: found.map(({ one }) => builtInHead(one.id, builtIn.fitted(one.item, problem.detail.excerpt, input))),
  }
}

/** Returns why a fix for the same problem has failed, which may be the reason not to try it. */
function failureNoteOf({ trust }: RequestContext, { band, evidence, id }: Fix): Pick<Fix, 'failure_note'> {
  if (band === 'similar' || evidence.tried === evidence.worked) return {}
  const note = trust.notes(id).find(({ result }) => result === 'failed')?.note
  return note === undefined ? {} : { failure_note: note }
}

/**
 * Returns whether a match was folded into another item, and then waits until that is indexed. The deletion counts at
 * once, but the item that stays is found by the error only later.
 */
function* waitForFolds(node: RequestContext, matches: readonly FoundItem[]): Steps<boolean> {
  const deleted = matches.flatMap(({ item }) => (node.trust.present(item)?.deleted ? item : []))
  if (deleted.length === 0) return false
  const rows = (yield* node.heads(deleted)).flatMap(({ revision, row }) =>
    foldedInto(revision, node.trust) ? row : [],
  )
  if (rows.length > 0) yield* node.findable(Math.max(...rows))
  return rows.length > 0
}

/** errorLookUp builds the question for the router. */
function errorLookUp(input: ResolveInput, problem: Problem, { others, projects }: Audience): LookUp {
  const { command, exitCode, isLocal = false, report, text, trace } = input
  const isSmall = (text?.length ?? 0) + (report ? JSON.stringify(report).length : 0) <= TEXT_CHARS_MAX
  const tool = problem.primary?.tool
  const question = () => {
    const whole = { ...redactedInput(input), exitCode, projects, trace }
    const { value } = outbound('peers', 'swarm', whole)
    // Redaction comes first: it can lengthen the command, and would miss half a secret.
    return Object.assign(value, { command: value.command && firstChars(value.command, COMMAND_CHARS_MAX) })
  }
  return {
    about: 'error',
    input: isSmall && !isLocal ? lazily(question) : null,
    topic: tool && TOPIC.test(tool) ? tool : undefined,
    key: JSON.stringify([
      'error',
      problem.query,
      problem.detail.excerpt,
      command,
      exitCode,
      projects,
      others,
      isLocal,
    ]),
  }
}

/** nodesOf returns the `nodes` field of an answer, which is omitted if only this node searched. */
export function nodesOf(
  by: readonly NodeResult[],
  { name, nameOf, self }: Pick<RequestContext, 'name' | 'nameOf' | 'self'>,
): { readonly nodes?: readonly AskedNode[] } {
  if (by.every(({ node }) => node === self)) return {}
  const shown = ({ found, ms, node }: NodeResult): AskedNode => ({
    id: node,
    name: node === self ? name : nameOf(node),
    found: found.length,
    ms,
  })
  return { nodes: by.map(shown) }
}

/** Searches this node's items on behalf of a peer, which builds its own answer. Private items are left out. */
export function* resolveForPeer(node: RequestContext, input: ErrorQuestion): Steps<readonly FoundItem[]> {
  const problem = problemOf(input)
  if (isEmpty(problem)) return []
  const audience = node.scopes.audience({ ...input, forOthers: true })
  const matches = yield* findMatches(node, problem, audience)
  const { failing, held, offered } = yield* readMatches(node, problem, audience, matches)
  return [...offered, ...failing, ...held].map(({ match }) => match)
}

const isEmpty = ({ query }: Problem): boolean => query.fingerprints.length === 0 && query.terms.length === 0

/** Returns a problem with the keys of the asker's project. */
const askedBy = (problem: Problem, { projects }: Audience): Problem => ({
  ...problem,
  query: { ...problem.query, projects },
})

/** Searches this node's index, and ranks the candidates by comparing their errors with the problem. */
function* findMatches(
  node: RequestContext,
  problem: Problem,
  audience: Audience,
  except: readonly ItemId[] = [],
): Steps<readonly FoundItem[]> {
  const asked = askedBy(problem, audience)
  const candidates = yield* findCandidates(node, { ...asked.query, except }, askedText(problem))
  return rankGroups(asked, trustGroups(node, offeredOf(node, candidates, audience), candidates))
}

/** Returns all matches: the best ones may be hidden, so they are cut only after their items were judged. */
const rankGroups = (problem: Problem, groups: readonly (readonly Candidate[])[]): readonly FoundItem[] =>
  scoredApart(groups, (some, isTrusted) => rank(problem, some, Infinity, isTrusted))

/** Maximum number of further searches for a fix that fits the environment. */
const FIT_SEARCHES_MAX = 10

/** Searches on while known fixes fill the results and all are for other environments, of which the index knows nothing. */
function* findPastMisfits(
  node: RequestContext,
  input: ResolveInput,
  problem: Problem,
  first: readonly FoundItem[],
): Steps<readonly FoundItem[]> {
  const except: ItemId[] = []
  const half = problem.query.limit / 2
  let found = first
  for (let searches = 0; searches < FIT_SEARCHES_MAX && found.length >= half; searches++) {
    const known = node.trust.weigh(found).flatMap(({ band, match }) => (band === 'known' ? [match.item] : []))
    const fits = fitsOf(node, filledHeads(node, yield* node.heads(known), input), input, problem)
    if (known.length < half || fits.values().some(({ misfits }) => misfits.length === 0)) break
    except.push(...found.map(({ item }) => item))
    found = yield* findMatches(node, problem, node.scopes.audience(input), except)
  }
  return found === first ? [] : found.filter(({ band }) => band === 'known')
}

/** Reads the items that may be shown, or named as failing or held for review. */
function* readMatches(node: RequestContext, problem: Problem, audience: Audience, matches: readonly FoundItem[]) {
  const all = yield* node.heads(matches.map(({ item }) => item))
  const stored = byItem(all)
  const { failing, held, offered } = node.trust.judged(matches, (id) =>
    inProject(id, readItem(stored.get(id)?.revision), audience.projects),
  )
  const items = [...offered, ...failing, ...held].map(({ match }) => match.item)
  const heads = items.flatMap((item) => stored.get(item) ?? [])
  const isAnswer = (item: Item | undefined): boolean => !item || whyNotOffered(problem, audience, item) === null
  const answers = new Set<string>(
    heads.flatMap(({ revision }) => (isAnswer(readItem(revision)) ? [revision.item] : [])),
  )
  const answering = (all: readonly WeightedMatch[]): WeightedMatch[] =>
    all.filter(({ match }) => answers.has(match.item))
  const known = new Set<string>(heads.map(({ revision }) => revision.item))
  return {
    offered: withDoubts(node, answering(offered)),
    failing: answering(failing),
    held: answering(held),
    heads,
    /** Items that this node lacks. */
    missing: items.filter((item) => !known.has(item)).length,
  }
}

/** Adds the runtimes named in the text; those that the caller gives take precedence. */
const withRuntimes = (env: Environment, { environment }: Problem): Environment => ({
  ...env,
  runtime: { ...Object.fromEntries(environment.map(({ name, version }) => [name, version])), ...env.runtime },
})

/** Shortens a long question to the lines around its error, and keeps the runtimes that the other lines name. */
export function shortenedQuestion(input: ResolveInput, charsMax: number): ResolveInput {
  if ((input.text?.length ?? 0) <= charsMax) return input
  const problem = problemOf(input)
  return { ...input, text: storedExcerpt(problem.detail, charsMax), env: withRuntimes(input.env ?? {}, problem) }
}

/** Returns the folder of the first home directory in a text, such as `C:\Users`. It shows the system, but no user. */
export const homesIn = (text = ''): string | undefined =>
  /(?<![\w.~-])(?:(?:\/mnt\/[a-z]|[A-Z]:\\?)[\\/]Users\b|\/(?:Users|home)(?=\/[^\s/]{1,80}\/))/.exec(text)?.[0]

function fitsOf(
  sources: Sources,
  heads: readonly StoredRevision[],
  input: ResolveInput,
  problem: Problem,
): ReadonlyMap<ItemId, Fit> {
  const env = withRuntimes(input.env ?? {}, problem)
  const [given, homes] = [input.text ?? input.report?.stack, input.homes && homesIn(`${input.homes}/user/`)]
  const text = homes ? given?.replaceAll(/~(?=[\\/])/g, `${homes}/user`) : given
  const asker = askerOf(sources, input)
  const fitted = (item: Item | undefined): Fit => {
    const { met, misfits } = fitOf(item ?? {}, env, text)
    return {
      met: met + Number(isHomeOf(item, asker.projects) === true),
      misfits: [...misfits, ...(item ? placed(item, asker).misfits : [])],
    }
  }
  return new Map(heads.map(({ revision }) => [revision.item as ItemId, fitted(readItem(revision))]))
}

/**
 * Sorts known fixes first, then by weight, adjusted for the age of each item and its fit to the environment. General advice
 * stands below any fix of the team that has a rare name of the error.
 */
function inOrder(
  all: readonly WeightedMatch[],
  fits: ReadonlyMap<ItemId, Fit>,
  heads: readonly StoredRevision[],
): readonly WeightedMatch[] {
  const written = new Map(heads.map(({ revision }) => [revision.item, readItem(revision)?.provenance.at ?? 0]))
  const newest = Math.max(...all.map(({ band, match }) => (band === 'known' && written.get(match.item)) || 0))
  const score = ({ band, match: { item }, weight }: WeightedMatch): number => {
    const days = band === 'known' ? Math.floor((newest - (written.get(item) ?? 0)) / DAY_MS) : 0
    const { met, misfits } = fits.get(item) ?? { met: 0, misfits: [] }
    return (
      weight * (misfits.length > 0 ? MISFIT_WEIGHT : 1) +
      SPECIFICITY_BONUS * Math.min(met, 3) -
      AGE_PENALTY * Math.min(1, days / AGE_DAYS_MAX)
    )
  }
  const isKnown = ({ band, match: { item } }: WeightedMatch): number =>
    Number(band === 'known' && !fits.get(item)?.misfits.length)
  const named = all.filter(
    ({ builtIn, match }) => !builtIn && (match.why.includes(SAME_NAME) || match.level === 'exact'),
  )
  const below = Math.min(...named.map(score)) - SPECIFICITY_BONUS
  const placed = (one: WeightedMatch): number => {
    if (!one.builtIn) return score(one)
    const weight = one.weight * BUILT_IN_WEIGHT
    return one.builtIn.general ? Math.min(weight, below) : weight
  }
  return all.toSorted((a, b) => isKnown(b) - isKnown(a) || placed(b) - placed(a))
}

/** Outcomes go to all nodes, so one may include the error only if every shown item is swarm-wide. */
const areSwarmWide = (heads: readonly StoredRevision[], shown: readonly ItemId[]): boolean =>
  heads
    .filter(({ revision }) => shown.some((item) => item === revision.item))
    .every(({ revision }) => visibilityOf(readItem(revision)) === 'swarm')

/** Candidates that are explained. */
const EXPLAINED_MAX = 30

/** Shows how an error was parsed and how each candidate was judged, including those that are not offered. */
export function* explain(node: RequestContext, input: ResolveInput): Steps<Explanation> {
  const [given, audience] = [problemOf(input), node.scopes.audience(input)]
  const problem = askedBy(given, audience)
  const query = { ...given.query, limit: EXPLAINED_MAX }
  const own = yield* findCandidates(node, { ...query, projects: audience.projects }, askedText(problem))
  // Items of other projects are listed too, with the reason why they are not offered.
  const others = (yield* node.find(query)).filter(({ item }) => !own.some((one) => one.item === item))
  const candidates = [...own, ...others]
  const groups = trustGroups(node, offeredOf(node, own, audience), candidates)
  const scores = scoredApart(groups, (some, isTrusted) => scoreEach(problem, some, isTrusted))
  const stored = yield* node.heads(candidates.map(({ item }) => item))
  const [heads, fits] = [byItem(stored), fitsOf(node, stored, input, problem)]
  // The words of a typed question, adapting and screening can change the band and confidence that an answer shows.
  const matches = node.trust.weigh(rankGroups(problem, groups))
  const { fixes } = answerOf(problem, { matches, heads: stored, fits })
  const asShown = (score: CandidateScores): CandidateScores => {
    const { band, confidence } = fixes.find(({ id }) => id === score.item) ?? score
    return {
      ...score,
      band: band === 'unconfirmed' ? 'known' : band,
      confidence,
      capped: score.capped && confidence < KNOWN_MIN,
    }
  }
  const shared = scores.map(asShown).flatMap((match): ExplainedCandidate[] => {
    const head = heads.get(match.item)
    const view = head && (viewOf(head, { error: false }) ?? newerView(head.revision))
    if (!head || !view) return []
    const item = readItem(head.revision)
    if (audience.others && visibilityOf(item) === 'private') return []
    const verdict = node.trust.verdict(match.item)
    const misfits = fits.get(match.item)?.misfits ?? []
    return [
      {
        ...match,
        band: misfits.length > 0 && match.band === 'known' ? 'similar' : match.band,
        differs: [...misfits, ...match.differs],
        reading: null,
        title: view.title,
        kind: view.kind,
        state: verdict.state,
        ...(verdict.confirmed ? {} : doubtShown(verdict)),
        belief: roundedBelief(verdict),
        believed: roundedScore(match.confidence * verdict.belief),
        held: verdict.why ?? (item ? whyNotOffered(problem, audience, item) : 'a newer version wrote it'),
      },
    ]
  })
  return {
    recognised: isRecognised(problem),
    occurrences: problem.occurrences,
    environment: problem.environment,
    terms: problem.query.terms,
    floors: { similar: SIMILAR_MIN, known: KNOWN_MIN },
    candidates: [...shared, ...explainBuiltIn(node, problem, fixes)].toSorted((a, b) => b.confidence - a.confidence),
  }
}

/** Returns the built-in candidates that are strong enough to be shown. `fixes`: the team's answer. */
function explainBuiltIn(
  { builtIn }: RequestContext,
  problem: Problem,
  fixes: readonly Fix[],
): readonly ExplainedCandidate[] {
  const source = builtIn()
  const held = fixes.some(isKnownFix) ? 'a shared fix is known' : null
  return scoreEach(problem, source?.find(problem.query) ?? []).flatMap((match) => {
    const title = match.band && source?.items.get(match.item)?.item.title
    const trust = { state: 'offered', belief: 1, believed: match.confidence, held } as const
    return title ? { ...match, ...trust, title, kind: 'fix', reading: null, starter: true } : []
  })
}

/** Returns the reason, other than trust, why an item is not offered. */
function whyNotOffered(problem: Problem, audience: Audience, item: Item): string | null {
  if (!isOffered(item, audience)) return item.origin?.retired ? 'it was retired' : 'it belongs to another project'
  if (!item.solution && proseOf(item) === undefined) return 'it does not say what to do'
  return filledIn(item, problem.detail.primary) ? null : 'the text has nothing that fills its slots'
}
