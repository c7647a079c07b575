import { firstChars, type ItemId, lazily, nodeOf, WARNINGS } from '../../common/index.ts'
import { type Item, proseOf, type StoredRevision } from '../../knowledge/index.ts'
import {
  type Asker,
  byItem,
  conditionsShown,
  evidenceOf,
  isHomeOf,
  placed,
  readItem,
  roundedBelief,
  type SeenItem,
  viewOf,
  visibilityShown,
  type WeightedMatch,
} from '../../knowledge/items/index.ts'
import { advised } from '../../knowledge/requests/index.ts'
import { isReportedToFail } from '../../knowledge/trust/index.ts'
import { plain, redact } from '../../privacy/safety/index.ts'
import {
  type Adapted,
  adapted,
  FAILED_BEFORE,
  filledIn,
  type Fit,
  hasWhole,
  HELPED_BEFORE,
  isAboutContext,
  isForOtherName,
  isForOtherTest,
  isGeneric,
  isHowTo,
  isRecognised,
  KNOWN_MIN,
  mask,
  passageOf,
  type Problem,
  programOf,
  withoutGuessedCommands,
  withoutGuesses,
  withoutOtherNames,
} from '../../resolve/index.ts'
import type { Answer, FailedAttempt, Fix } from '../schemas/index.ts'

/* Builds an answer from ranked matches: adapts and screens each item, leaves out repeats, and orders the rest. */

/** Characters of a failing fix that are shown: enough to recognise it. */
const TRIED_CHARS = 200
/** Maximum number of failing fixes listed. */
const AVOIDED_MAX = 3

/** An adapted solution, with its original action. */
type Adaptation = Adapted & {
  readonly action: string
  /** The action or a command was adapted, not only the cause or the check. */
  readonly isAction: boolean
}

interface Instruction {
  readonly action: string
  readonly commands?: readonly { readonly run: string }[] | undefined
}
export const instructionText = ({ action, commands = [] }: Instruction): string =>
  [action, ...commands.map(({ run }) => run)].join('\n')

/** The best matches, from which an answer is built. `matched` counts all matches above the confidence floor. */
interface BestMatches {
  readonly matches: readonly WeightedMatch[]
  /** Matches that failed for the users who tried them. */
  readonly failing: readonly WeightedMatch[]
  /** Matches for the same problem that wait for a review. */
  readonly held: number
  readonly heads: readonly StoredRevision[]
  readonly matched: number
  /** The fit of each item to the environment of the question. */
  readonly fits: ReadonlyMap<ItemId, Fit>
  /** Show only known fixes. */
  readonly strict?: boolean | undefined
  readonly limit: number
  /** Number of fixes after which only known ones are adapted and screened. */
  readonly screenedMax: number
  /** Returns whether the caller's project lists a package. */
  readonly declares: (name: string) => boolean
  readonly asker: Asker
}
const NO_MATCHES: BestMatches = {
  matches: [],
  failing: [],
  held: 0,
  heads: [],
  matched: 0,
  fits: new Map(),
  limit: Infinity,
  screenedMax: Infinity,
  declares: () => false,
  asker: { check: undefined, folder: undefined, projects: [] },
}

/** Fields that fixes and guides have in common. */
export const shownFields = (
  { builtIn, match, verdict }: WeightedMatch,
  { revision }: StoredRevision,
  item: SeenItem,
): Omit<Fix, 'band' | 'confidence' | 'copies' | 'differs' | 'solution'> => ({
  id: item.id,
  title: item.title,
  match: match.level,
  belief: roundedBelief(verdict),
  why: match.why,
  destructive: item.destructive,
  suspicious: item.suspicious,
  from: {
    node: item.provenance.node,
    id: nodeOf(revision.origin),
    at: item.provenance.at,
    ...(item.provenance.editor && { editor: item.provenance.editor }),
  },
  ...visibilityShown(item),
  ...conditionsShown(item),
  trust: verdict.standing,
  ...doubtShown(verdict),
  evidence:
    builtIn?.verified && evidenceOf(verdict).text === null
      ? { ...evidenceOf(verdict), text: 'tested in a small project' }
      : evidenceShown(verdict, item),
  ...(builtIn && { starter: true, destructive: advised(builtIn.item, item.destructive) }),
  ...(builtIn?.general && match.band !== 'known' && { general: true }),
})

/** What an automatic item rests on until someone has tried it. */
const BASIS: Readonly<Record<string, string>> = {
  capture: 'saved automatically after one success',
  agent: 'written by an agent, not tried since',
}

function evidenceShown(verdict: WeightedMatch['verdict'], { provenance }: SeenItem): Fix['evidence'] {
  const evidence = evidenceOf(verdict)
  return { ...evidence, text: evidence.text ?? BASIS[provenance.source] ?? null }
}

export function doubtShown({ confirmed, standing, tally }: WeightedMatch['verdict']): Pick<Fix, 'doubt'> {
  if (isReportedToFail(tally)) return { doubt: 'failed' }
  return standing === 'new' && !confirmed ? { doubt: 'guest' } : {}
}

const isKnown = ({ band }: Fix): boolean => band === 'known'

/** Returns true for a known answer that says what to do or to avoid, which a note does not. */
const isKnownAdvice = ({ band, solution }: Pick<Fix, 'band' | 'solution'>): boolean =>
  band === 'known' && solution !== undefined

export const isKnownFix = (fix: Pick<Fix, 'band' | 'pitfall' | 'solution'>): boolean =>
  isKnownAdvice(fix) && !fix.pitfall

const hasFailed = ({ differs }: Pick<Fix, 'differs'>): boolean => differs.includes(FAILED_BEFORE)

/** Returns true if a match did not help against this question, or is suspicious. */
export const hasWarning = (fix: Pick<Fix, 'differs' | 'suspicious'>): boolean =>
  hasFailed(fix) || fix.suspicious.length > 0

const isSoundFix = (fix: Fix): boolean => fix.solution !== undefined && !fix.doubt && !hasWarning(fix)

export const verdictOf = (fixes: readonly Fix[]): Answer['verdict'] =>
  fixes.length === 0 ? 'nothing' : fixes.some(isKnown) ? 'known' : 'possible'

function withPassage(fix: Fix, problem: Problem): Fix {
  const passage = !fix.solution && fix.text && passageOf(fix.text, problem, fix.band === 'known')
  return passage ? { ...fix, passage } : fix
}

/** Returns the first `limit` fixes. If notes would leave no place for a known fix, it takes the last one. */
function firstFixes(
  all: readonly Fix[],
  limit = all.length,
  needsPlace: (fix: Fix) => boolean = isKnownAdvice,
): readonly Fix[] {
  const at = all.findIndex(needsPlace)
  return (at < limit ? all : all.toSpliced(limit - 1, at - limit + 1)).slice(0, limit)
}

/** An item with the names of a problem in its solution. `item` is undefined if it is unreadable or a slot stays empty. */
interface AdaptedItem {
  readonly item: Item | undefined
  readonly adaptation?: Adaptation | undefined
  /** A built-in item as it came with the program. */
  readonly packed?: Item
}

interface Asked extends Pick<BestMatches, 'asker' | 'declares'> {
  readonly problem: Problem
}

function adaptedItem(
  { builtIn }: WeightedMatch,
  { revision }: StoredRevision,
  { asker, declares, problem }: Asked,
): AdaptedItem {
  const { detail } = problem
  const read = readItem(revision)
  const item = read && filledIn(read, detail.primary)
  if (!read?.solution || !item?.solution) return { item }
  const met = builtIn ? '' : `${read.error?.message}\n${instructionText(read.solution)}`
  const other = adapted(item, detail.primary)
  const solution = other && withoutGuesses(other.solution, met, detail, declares)
  const adaptation = other &&
    solution && {
      ...other,
      action: item.solution.action,
      isAction: instructionText(item.solution) !== instructionText(other.solution),
    }
  if (builtIn) {
    const own = withoutOtherNames(
      solution ?? withoutGuessedCommands(item.solution, detail, declares),
      item,
      detail.excerpt,
    )
    return { item: { ...item, solution: own }, adaptation, packed: builtIn.item }
  }
  // A slot may stand for a guess too.
  const safe = solution ?? withoutGuesses(item.solution, met, detail, declares)
  return { item: safe && placed({ ...item, solution: safe }, asker).item, adaptation }
}

/** Screens an item after it was adapted, so that commands are judged as they will run. */
const screened = (head: StoredRevision, { item, packed }: AdaptedItem): SeenItem | undefined =>
  item && viewOf(head, { error: false, item, packed })

/** Returns the band of a match. If adapting changed what it says to do, the adaptation decides instead of the ranking. */
function bandOf({ band, builtIn, match, verdict }: WeightedMatch, adaptation?: Adaptation): Fix['band'] {
  // A built-in fix is written for any name.
  if (!adaptation?.isAction || builtIn || hasFailed(match)) return band
  if (!adaptation.isSame && !match.why.includes(HELPED_BEFORE)) return 'similar'
  return verdict.confirmed ? 'known' : 'unconfirmed'
}

/** Returns true for the word of an agent in another project, which no run and no person stands behind. */
const isHearsay = (item: SeenItem, { verdict }: WeightedMatch, { projects }: Asker): boolean =>
  item.provenance.source === 'agent' &&
  projects.length > 0 &&
  isHomeOf(item, projects) === false &&
  !evidenceOf(verdict).worked

function originShown(item: SeenItem, { projects }: Asker): Pick<Fix, 'origin'> {
  const { commit, files, folder, project } = item.origin ?? {}
  if (!project && !files) return {}
  return {
    origin: {
      ...(isHomeOf(item, projects) ? { here: true } : { project }),
      ...(folder && { folder }),
      ...(files && { files }),
      ...(commit && { commit }),
    },
  }
}

function fixOf(
  weighed: WeightedMatch,
  head: StoredRevision,
  given: AdaptedItem,
  { asker, fits }: Pick<BestMatches, 'asker' | 'fits'>,
): Fix | undefined {
  const [item, adaptation] = [screened(head, given), given.adaptation]
  if (!item) return undefined
  const { confidence, differs } = weighed.match
  const misfits = fits.get(weighed.match.item)?.misfits ?? []
  const judged = bandOf(weighed, adaptation)
  const band = judged === 'known' && isHearsay(item, weighed, asker) ? 'unconfirmed' : judged
  const isUnsure = band === 'similar' && !adaptation
  const text = proseOf(item)
  return {
    ...shownFields(weighed, head, item),
    confidence: band === 'similar' ? confidence : Math.max(confidence, KNOWN_MIN),
    band: item.suspicious.length > 0 || misfits.length > 0 ? 'similar' : band,
    differs: [...misfits, ...differs.filter((one) => isUnsure || !isAboutContext(one))],
    ...(item.solution && { solution: item.solution }),
    ...(item.kind === 'pitfall' && { pitfall: true }),
    ...(adaptation && {
      adapted: { from: adaptation.from, to: adaptation.to, action: redact(plain(adaptation.action)).text },
    }),
    ...(text && { text }),
    ...originShown(item, asker),
    copies: 0,
  }
}

/**
 * Returns the advice of an item: a key that is equal for the same instruction and message, whatever names that has.
 * Undefined for an item without an error or a solution.
 */
function adviceOf({ adaptation, item }: AdaptedItem, { primary }: Problem): string | undefined {
  const { applies, error, solution } = item ?? {}
  if (!solution || !error?.message) return undefined
  const [template, conditions] = adaptation?.isAction
    ? [primary?.template]
    : [mask(error.message, error.tool).template, applies]
  return JSON.stringify([template, conditions, instructionText(solution), solution.patch])
}

/** Returns true if a match is reported to fail for the asked error, which may be its own. */
const hasFailedHere = ({ match, verdict }: WeightedMatch): boolean =>
  hasFailed(match) || (match.level === 'exact' && doubtShown(verdict).doubt === 'failed')

/** The advice in an answer, to which a repeat adds nothing. */
class GivenAdvice {
  readonly #failed: ReadonlySet<string | undefined>
  readonly #bands = new Map<string, Fix['band']>()

  /** `failed`: advice that did not help against the asked error. */
  constructor(failed: readonly (string | undefined)[]) {
    this.#failed = new Set(failed)
  }

  add(advice: string | undefined, fix: Fix): void {
    if (advice !== undefined && isSoundFix(fix)) this.#bands.set(advice, fix.band)
  }

  /** Returns true if the match adds neither certainty nor a warning, or repeats for another name what has failed. */
  isRepeat(advice: string | undefined, weighed: WeightedMatch, band: Fix['band']): boolean {
    if (advice === undefined || hasFailedHere(weighed)) return false
    if (this.#failed.has(advice) && weighed.match.level !== 'exact') return true
    const earlier = this.#bands.get(advice)
    const isSurer = band === 'known' && earlier !== 'known'
    return earlier !== undefined && !isSurer && doubtShown(weighed.verdict).doubt !== 'failed'
  }
}

/** A match with its stored item. Adapting takes time, and is done only when needed. */
interface Offer {
  readonly weighed: WeightedMatch
  readonly head: StoredRevision
  readonly adapted: () => AdaptedItem & { readonly advice: string | undefined }
}

function offersOf(matches: readonly WeightedMatch[], heads: readonly StoredRevision[], asked: Asked): Offer[] {
  const stored = byItem(heads)
  return matches.flatMap((weighed) => {
    const head = stored.get(weighed.match.item)
    if (!head) return []
    const withAdvice = (item: AdaptedItem) => ({ ...item, advice: adviceOf(item, asked.problem) })
    return [{ weighed, head, adapted: lazily(() => withAdvice(adaptedItem(weighed, head, asked))) }]
  })
}

/** Returns true if the next trial succeeds with the probability of a known fix, by Laplace's rule of succession. */
const isLikely = (successes: number, trials: number): boolean => (successes + 1) / (trials + 2) >= KNOWN_MIN

/**
 * Makes a fix known that was saved unchanged for the same message with many names, such as a migration for each new
 * column. That takes five names, and more for each one with another fix and for each failure.
 */
function withUsualFix(offers: readonly Offer[], { detail: { primary, program } }: Problem): readonly Offer[] {
  const others = offers.filter(
    ({ weighed: { builtIn, match, verdict } }) =>
      !builtIn && isForOtherName(match) && doubtShown(verdict).doubt !== 'guest',
  )
  const isOpen = offers.every(({ weighed }) => weighed.band === 'similar')
  if (!primary || !isOpen || !isLikely(others.length, others.length)) return offers
  if (isGeneric({ type: undefined, ...primary })) return offers
  for (const same of Map.groupBy(generalOffers(others, program.name), (one) => one.adapted().advice).values()) {
    const all = same.map(({ weighed }) => weighed)
    const names = new Set(all.map(({ match }) => match.differs.join())).size
    const failures = all.reduce((sum, { verdict }) => sum + failuresOf(verdict), 0)
    const [first] = same
    if (!first || !isLikely(names, others.length + failures) || all.some(hasFailedHere)) continue
    const { match } = first.weighed
    const why = [...match.why, `saved for ${names} other names`]
    const usual = { ...first, weighed: { ...first.weighed, band: 'known' as const, match: { ...match, why } } }
    return [usual, ...offers.filter((one) => one !== first)]
  }
  return offers
}

/** Returns the confirmed general fixes. Adapting takes time, so it ends with none once too few are left. */
function generalOffers(offers: readonly Offer[], program: string): readonly Offer[] {
  const general = new Set(offers)
  for (const one of offers) {
    if (!one.weighed.verdict.confirmed || !isGeneral(one.adapted(), program)) general.delete(one)
    if (!isLikely(general.size, offers.length)) return []
  }
  return [...general]
}

/** Returns true if a fix depends neither on a name nor on a file. A check by another program shows another kind of project. */
function isGeneral({ adaptation, item }: AdaptedItem, program: string): boolean {
  if (adaptation || !item?.solution || item.solution.patch !== undefined) return false
  return program === '' || [program, ''].includes(programOf(item.solution.verify?.run).name)
}

const failuresOf = ({ tally: { count, inapplicable } }: WeightedMatch['verdict']): number =>
  count.tried - count.worked + inapplicable

/** Returns true if a fix is for exactly the asked error, and nothing speaks against it. */
const isExactFix = (fix: Fix): boolean =>
  fix.band === 'known' && fix.match !== 'lexical' && fix.differs.length === 0 && isSoundFix(fix)

/**
 * Turns matches into fixes, and counts those that would add nothing: repeats of an advice, and fixes for other names
 * or tests beside the one for this error.
 */
function fixesOf(
  problem: Problem,
  { asker, declares, failing, fits, heads, limit, matches, screenedMax, strict }: BestMatches,
) {
  const asked = { problem, declares, asker }
  const failed = offersOf([...matches, ...failing].filter(hasFailedHere), heads, asked)
  const given = new GivenAdvice(failed.map((one) => one.adapted().advice))
  const all: Fix[] = []
  let redundant = 0
  for (const offer of withUsualFix(offersOf(matches, heads, asked), problem)) {
    const { head, weighed } = offer
    const { band, match } = weighed
    if (band === 'similar' && (isForOtherName(match) || isForOtherTest(match)) && all.some(isExactFix)) {
      redundant += 1
      continue
    }
    // Screening a long page takes milliseconds. A note cannot be adapted, so it never enters a full answer.
    const isFull = strict || all.filter((fix) => !hasWarning(fix)).length >= limit
    const isNote = !readItem(head.revision)?.solution
    if (band !== 'known' && (all.length >= screenedMax || (isFull && isNote))) continue
    const item = offer.adapted()
    if (given.isRepeat(item.advice, weighed, bandOf(weighed, item.adaptation))) {
      redundant += 1
      continue
    }
    const fix = fixOf(weighed, head, item, { asker, fits })
    if (!fix) continue
    given.add(item.advice, fix)
    all.push(fix)
  }
  return { all, redundant }
}

/** answerOf builds the answer to a problem from its best matches, without a receipt and without counts of copies. */
export function answerOf(problem: Problem, found: Partial<BestMatches> = {}): Answer {
  const given = { ...NO_MATCHES, ...found }
  const { asker, declares, failing, heads, held, limit, matched, strict } = given
  const { all, redundant } = fixesOf(problem, given)
  const best = inOrderOfUse(all)
  const known = best.filter(isKnown)
  // Many pages may have a section on the subject of a how-to question. They leave a place for the best fix.
  // So do built-in fixes for the best one of the team.
  const isOpen = limit !== 1 && known.length === 0
  const needsPlace = (fix: Fix): boolean =>
    isOpen ? isSoundFix(fix) && (!fix.starter || isHowTo(problem.detail)) : isKnownAdvice(fix)
  const fixes = firstFixes(strict ? known : best, limit, needsPlace).map((fix) => withPassage(fix, problem))
  const avoid = failing.flatMap((weighed): FailedAttempt[] => {
    const { match, verdict } = weighed
    const head = heads.find(({ revision }) => revision.item === match.item)
    const action = head && screened(head, adaptedItem(weighed, head, { problem, declares, asker }))?.solution?.action
    const tried = firstChars(action?.split('\n', 1)[0] ?? '', TRIED_CHARS)
    return tried ? [{ item: match.item, tried, evidence: evidenceOf(verdict).text }] : []
  })
  return {
    verdict: verdictOf(fixes),
    match: fixes[0]?.match ?? 'none',
    problem: problemView(problem, fixes.length > 0 || isRecognised(problem)),
    fixes,
    more: Math.max(0, (strict ? known.length : matched - redundant) - fixes.length),
    ...(held > 0 ? { held } : {}),
    ...(avoid.length > 0 ? { avoid: avoid.slice(0, AVOIDED_MAX) } : {}),
    receipt: null,
  }
}

/** Returns the main error of a problem as an answer shows it; null if the text has none. */
export function problemView(problem: Problem, isError = isRecognised(problem)): Answer['problem'] {
  if (!isError || !problem.primary) return null
  const { code = null, message, tool, type = null } = problem.primary
  return { tool: tool || null, type, code, message }
}

/* The order of the fixes in an answer. */

/** Returns the fixes of an answer in the order in which to try them. Some readers see only the first. */
const inOrderOfUse = (fixes: readonly Fix[]): readonly Fix[] =>
  fixes.length < 2 ? fixes : warningsFirst(surestFirst(fixes))

const commandsOf = ({ solution }: Fix): readonly string[] => solution?.commands?.map(({ run }) => run.trim()) ?? []

/** The places of fixes, from first to last. Within one, the ranking decides. */
const PLACES = [
  'adapted',
  'known',
  'repeated',
  'reported to fail',
  'adapted, unconfirmed',
  'other',
  'failed here',
  'suspicious',
] as const

function surestFirst(fixes: readonly Fix[]): readonly Fix[] {
  const hasExact = fixes.some(({ band, differs }) => band === 'known' && differs.length === 0)
  const byCommands = Map.groupBy(
    fixes.filter(({ band }) => band !== 'similar'),
    (fix) => commandsOf(fix).join('\n') || fix.id,
  )
  /** Untried wordings of the same commands must not hide another fix, nor a failure of these commands. */
  const isRepeated = (fix: Fix): boolean => {
    if (fix.evidence.worked) return false
    const same = byCommands.get(commandsOf(fix).join('\n')) ?? [fix]
    return same.some(({ doubt }) => doubt === 'failed') || same.find(isKnown) !== fix
  }
  const placeOf = (fix: Fix): (typeof PLACES)[number] => {
    const { adapted, band, doubt, suspicious } = fix
    if (band === 'known' && doubt === 'failed') return 'reported to fail'
    if (band === 'known') return adapted && !hasExact ? 'adapted' : isRepeated(fix) ? 'repeated' : 'known'
    if (suspicious.length > 0) return 'suspicious'
    if (hasFailed(fix)) return 'failed here'
    return adapted && !fix.starter ? 'adapted, unconfirmed' : 'other'
  }
  const places = new Map(fixes.map((fix) => [fix, PLACES.indexOf(placeOf(fix))]))
  return fixes.toSorted((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0))
}

/** Puts the items that warn of another fix first, and marks that fix. */
function warningsFirst(fixes: readonly Fix[]): readonly Fix[] {
  const mayWarn = fixes.filter((one) => isKnown(one) && !one.doubt && (one.pitfall || one.solution?.avoid))
  const warnings = mayWarn.filter((one) => fixes.some((fix) => warnsOf(one, fix)))
  const first = warnings.filter((fix) => !warnings.some((one) => warnsOf(one, fix)))
  return [...first, ...fixes.filter((fix) => !first.includes(fix))].map((fix) => {
    const warning = warnings.find((one) => warnsOf(one, fix))
    const note = warning?.pitfall ? WARNINGS.pitfall : WARNINGS.newerFix
    return warning && !fix.differs.includes(note) ? { ...fix, differs: [note, ...fix.differs] } : fix
  })
}

/**
 * Returns whether an item names a command of a fix as the wrong one: a pitfall anywhere, and another fix under `avoid`,
 * if it is newer than the fix and its last verified success.
 */
function warnsOf(warning: Fix, fix: Fix): boolean {
  const { action, avoid = [] } = warning.solution ?? {}
  const isNewer = warning.from.at > Math.max(fix.from.at, fix.evidence.verified ?? 0)
  if (fix.pitfall || !(warning.pitfall || isNewer)) return false
  const avoided = avoid.map(({ tried }) => tried.trim())
  const isAvoided = (run: string): boolean =>
    warning.pitfall
      ? hasWhole([action, warning.text, ...avoided].join('\n'), run.replace(/^(?:sudo|export) /, ''))
      : avoided.some((tried) => tried === run || tried.includes(`\`${run}\``))
  const isNamed = (run: string): boolean => isAvoided(run) && !commandsOf(warning).includes(run)
  const { from = '', to = '' } = fix.adapted ?? {}
  // A fix without commands may have one as its action.
  const runs = commandsOf(fix).length > 0 ? commandsOf(fix) : commandsIn(fix.solution?.action ?? '')
  return runs.some((run) => isNamed(run) || isNamed(run.replaceAll(to, from)))
}

/** Returns what an action says to run: the whole text, or the code after "run". A single word is too common. */
const commandsIn = (action: string): readonly string[] =>
  [action.replace(/^run /i, '').replace(/\.$/, ''), ...(action.match(/(?<=\brun `)[^`]+/gi) ?? [])].filter((one) =>
    /[ /]/.test(one),
  )
