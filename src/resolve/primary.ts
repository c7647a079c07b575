import { type Draft, type Role, WEIGHT } from './occurrence.ts'
import { failedTests, isCommonAssertion, isShuffled, reportsAt } from './parse/failed-tests.ts'
import { isThrownInTest } from './parse/place.ts'
import { CASCADE, isClearError, isClosing, isSymptom, mayBeCause, SPECIFIC } from './parse/noise.ts'
import { failureMarks, isWithin, LOGGED_LINES_MAX, type Step, stepOf } from './parse/steps.ts'
import { findBelow } from './parse/tool.ts'

export interface Chosen {
  readonly draft: Draft
  readonly role: Role
  /** The last exception of the chain, if this error is one of its causes. */
  readonly outer?: Draft | undefined
}

/** What the caller knows about the run. */
export interface Run {
  readonly exitCode?: number | undefined
  readonly lines?: readonly string[]
  readonly steps?: readonly Step[]
  /** Line ranges whose errors did not fail the run, such as the output of passing tests. */
  readonly harmless?: readonly Step[]
  /** Line ranges that tests logged, whether or not they passed. */
  readonly logged?: readonly Step[]
}

/** Bonus for a root cause over the error that wraps it. */
const ROOT_BONUS = 2
/** Bonus for coming last, since the last exception ended the program. Reversed for compilers. */
const LAST_BONUS = 1
/** Bonus for a message that fits the exit code. */
const EXIT_BONUS = 6
/** A message repeated at least this often is treated as noise. */
const FLOOD_MIN = 20
const FLOOD_PENALTY_MAX = 5
const CASCADE_PENALTY = 25
/** Penalty for a message that only says that something failed. */
const SYMPTOM_PENALTY = 30
/** Penalty for an unknown tool's message that has no name or number, or ends in a colon. */
const VAGUE_PENALTY = 5
/** Penalty for an error that has no message, and no type or a general one. */
const EMPTY_PENALTY = 16
const GENERAL_TYPE = /^(?:Error|(?:Runtime)?Exception)$/
/** Penalty for an error outside the failed steps. */
const ELSEWHERE_PENALTY = 60
/** Penalty for an error in a failed step other than the first. */
const LATER_STEP_PENALTY = 25
/** Penalty per doubling of the distance to a report of the failure, measured in units of `NEAR_LINES`. */
const DISTANCE_PENALTY = 6
/** Limit at which a clear error still ranks above the runner's closing line. */
const DISTANCE_PENALTY_MAX = WEIGHT.weak - WEIGHT.wrapper
/** Distance that costs nothing, except in a long step: the text may be a post, an excerpt or one error. Lines. */
const FREE_LINES = 32
const LONG_STEP_LINES = 100
/** Penalty for an error that did not fail the run, or that a test logged. */
const NOISE_PENALTY = 30
const NEAR_LINES = 16
/** Length of the message prefix that `repeatKey` compares. */
const KEY_CHARS = 200

/** Typical messages for an exit code: 124 is a timeout, and 128 + n is signal n. */
const MESSAGES_BY_EXIT_CODE: Readonly<Record<number, RegExp>> = {
  124: /timed? ?out/i,
  126: /permission denied|cannot execute|exec format|not executable|is a directory/i,
  127: /not found|no such file/i,
  130: /interrupt|SIGINT/i,
  134: /abort|assert|terminate called|double free|corrupt/i,
  136: /floating point|divi(?:de|sion) by zero|SIGFPE/i,
  137: /\bkilled\b|out of memory|\boom\b|heap/i,
  139: /segmentation|SEGV|null pointer|stack overflow/i,
  143: /terminated|SIGTERM/i,
}

/** Returns a key that is the same for repeats of an error, ignoring numbers in the message. */
export const repeatKey = ({ tool, type, code, message }: Draft): string =>
  `${tool}|${type ?? ''}|${code ?? ''}|${message.slice(0, KEY_CHARS).replaceAll(/\d+/g, '0')}`

/** Assigns each draft a role and sorts them: the primary error first, then by score, with cascades last. */
export function choose(
  drafts: readonly Draft[],
  run: Run = {},
  counts: ReadonlyMap<string, number> = new Map(),
): Chosen[] {
  const { harmless = [], logged = [], steps = [] } = run
  const all = drafts.flatMap((draft) => causeChain(draft))
  const lines = Math.max(run.lines?.length ?? 0, drafts.at(-1)?.end ?? 0, 1)
  const positionScore = positionScorer(drafts, run)
  const scored = all.map((chosen) => {
    const { draft } = chosen
    let score = weigh(chosen, draft.start / lines, run)
    score -= floodPenalty(counts.get(repeatKey(draft)) ?? 1, draft)
    score += positionScore(chosen.outer ?? draft)
    if (isWithin(harmless, draft) || isWithin(logged, draft)) score -= NOISE_PENALTY
    return { chosen, score }
  })
  const causes = scored.filter(({ chosen: { draft } }) => mayBeCause(draft))
  for (const exit of scored.filter(({ chosen: { draft } }) => isClosing(draft))) {
    const near = causes.filter(({ chosen: { draft } }) => areNear(draft, exit.chosen.draft))
    if (near.length > 0) exit.score = Math.min(exit.score, Math.max(...near.map(({ score }) => score)) - 1)
  }
  const sorted = scored.toSorted((a, b) => b.score - a.score).map(({ chosen }) => chosen)
  const first = amongFailedTests(sorted, run)
  if (first === undefined) return []
  const explains = explanationTest(first.draft, run.lines ?? [])
  const best = sorted.find(({ draft }) => explains(draft)) ?? first
  // The run went on after these errors, or had failed before them. Their fixes would not help.
  const isHarmless = (draft: Draft): boolean =>
    isWithin(harmless, draft) || (steps.length > 0 && stepOf(draft, steps) === undefined)
  const seen = new Set<string>([repeatKey(best.draft)])
  const rest = sorted
    .filter((entry) => entry !== best)
    .map(({ draft, role }): Chosen => {
      const key = repeatKey(draft)
      const isRepeat = seen.has(key)
      seen.add(key)
      if (isHarmless(draft) && !isHarmless(best.draft))
        return { draft: { ...draft, weight: Math.min(draft.weight, WEIGHT.aside) }, role: 'warning' }
      if (role !== 'other') return { draft, role }
      if (isRepeat || CASCADE.test(draft.message)) return { draft, role: 'cascade' }
      if (isSymptom(draft)) return { draft, role: 'wrapper' }
      return { draft, role: draft.weight <= WEIGHT.aside ? 'warning' : 'other' }
    })
  // Repetitions would push other errors out of the first few.
  const cascadesLast = ({ role }: Chosen): number => Number(role === 'cascade')
  return [{ ...best, role: 'primary' }, ...rest.sort((a, b) => cascadesLast(a) - cascadesLast(b))]
}

/**
 * Returns the best of the sorted errors. A runner's final report comes before an exception that was printed while
 * the tests ran: a passing one may print it in every run. If several tests of its step failed, an exception from the
 * tested code comes before an assertion, which only shows a consequence. If they ran in random order, their names
 * decide among equals.
 */
function amongFailedTests(sorted: readonly Link[], run: Run): Link | undefined {
  const { harmless = [], lines = [], logged = [], steps = [] } = run
  const outerOf = ({ draft, outer }: Link): Draft => outer ?? draft
  const [top] = sorted
  // The best exception of a chain stands for all of it.
  const errors = [...Map.groupBy(sorted, outerOf).values()].flatMap(([link]) =>
    link && isClearError(link.draft) && !CASCADE.test(link.draft.message) ? link : [],
  )
  if (top === undefined || errors.length < 2) return top
  const names = failedTests(lines, errors.map(outerOf))
  const isReport = (draft: Draft): boolean =>
    names.has(draft) &&
    stepOf(draft, steps) === stepOf(outerOf(top), steps) &&
    !isWithin(harmless, draft) &&
    !isWithin(logged, draft)
  const reports = errors.filter((link) => isReport(outerOf(link)))
  const [report = top] = reports
  const isPrinted =
    isException(top.draft) && report.draft.weight >= WEIGHT.tool && outerOf(top).start < reportsAt(lines)
  const best = isPrinted ? report : top
  const rivals = reports.filter((link) => outerOf(link).weight >= outerOf(best).weight)
  if (!rivals.includes(best)) return best
  const explains = ({ draft }: Link): boolean =>
    isException(draft) && (draft.code !== undefined || !isThrownInTest(lines, draft))
  if (!isShuffled(lines)) return isException(best.draft) ? best : (rivals.find(explains) ?? best)
  const keyOf = (link: Link): string => `${explains(link)} ${isException(link.draft)} ${names.get(outerOf(link))}`
  return rivals.reduce((first, link) => (keyOf(link) > keyOf(first) ? link : first))
}

const areNear = (a: Draft, b: Draft): boolean => Math.max(a.start - b.end, b.start - a.end) < NEAR_LINES

const isAssertion = ({ message, type }: Draft): boolean =>
  /^(?:Failed )?(?:assert|expect)/i.test(message) ||
  /assert/i.test(type ?? '') ||
  isCommonAssertion(message, type, true)
const isException = (draft: Draft): boolean => draft.type !== undefined && isClearError(draft) && !isAssertion(draft)
/** The status of a server error and another usual one, unlike line numbers in a stack or a source excerpt. */
const STATUSES = [
  /(?<![\w:.])500\b(?![:.]\d| \|)/,
  /(?<![\w:.])(?:20[014]|30[1-4]|40[0134])\b(?![:.]\d| \|)|Internal Server Error/,
]
/** Lines of an assertion in which its values are looked for. */
const ASSERTION_LINES = 10

const MOCHA_TIMEOUT = /^Timeout of \d+ms exceeded/
/** Mocha's line for a test, below what the test logged; the group is the number of a failed one. */
const MOCHA_RESULT = /^ {2,40}(?:[✔✓√]|(\d{1,6})\)) /
const SOCKET_ERROR = /\b(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EADDRINUSE)\b/

/** The messages that a script gets for any failed request, and the reasons that the browser's console shows. */
const FETCH_FAILED =
  /(?:^|: )(?:Failed to fetch|[Nn]etwork [Ee]rror|NetworkError when attempting to fetch resource|Load failed)\.?$/
const REQUEST_REASON =
  /blocked by CORS policy|^Cross-Origin Request Blocked|Access-Control-Allow-|^Preflight response |Content.Security.Policy|\bnet::ERR_(?!FAILED|ABORTED|BLOCKED_BY_CLIENT)/

/**
 * Returns a test for the error behind a failed request in a browser, or behind a failed test: an exception, if an
 * assertion compares HTTP status 500 with another; for a timeout in Mocha, the error of a socket that a failed test
 * logged.
 */
function explanationTest(failure: Draft, lines: readonly string[]): (draft: Draft) => boolean {
  if (FETCH_FAILED.test(failure.message)) return ({ message }) => REQUEST_REASON.test(message)
  if (MOCHA_TIMEOUT.test(failure.message))
    return ({ message, start }) =>
      SOCKET_ERROR.test(message) && findBelow(lines, start, MOCHA_RESULT, LOGGED_LINES_MAX)?.[1] !== undefined
  const shown = [failure.message, ...lines.slice(failure.start, failure.start + ASSERTION_LINES)].join('\n')
  return isAssertion(failure) && STATUSES.every((status) => status.test(shown)) ? isException : () => false
}

/** An error with the bonus for its place in a chain of causes. */
type Link = Chosen & { readonly bonus: number }

/** Returns an error and its chain of causes. */
function causeChain(draft: Draft): Link[] {
  const chain: Draft[] = []
  for (let link: Draft | undefined = draft; link !== undefined; link = explainsCause(link) ? undefined : link.cause)
    chain.push(link)
  const root = chain.findLastIndex((link, at) => !isRestated(link, chain.slice(0, at)))
  return chain.map((link, at) => ({
    draft: link,
    role: draft.wrapper === true ? 'wrapper' : at === 0 || at === chain.length - 1 ? 'other' : 'cause',
    outer: at > 0 ? draft : undefined,
    bonus: at > root ? -ROOT_BONUS : at === root && at > 0 ? rootBonus(link) : 0,
  }))
}

/** A cause without a message is a library's internal signal; the outer error says what is wrong. */
const rootBonus = ({ message }: Draft): number => (message === '' ? -ROOT_BONUS : ROOT_BONUS)

/** A message that says what failed, but not why: "Unable to configure handler 'file'". */
const WITHOUT_REASON = /^(?:unable|failed|could not|error|an? (?:error|exception))\b[^:]*$/i

/** Returns whether a library put its own exception into words: `KeyError: 'RGBA'`, "cannot write mode RGBA as JPEG". */
function isRestated({ isInternal, message, type }: Draft, outer: readonly Draft[]): boolean {
  const next = outer.at(-1)?.message
  if (!isInternal || next === undefined) return false
  // The message of a KeyError is only the key. Any other that is repeated has merely been wrapped.
  if (outer.some((one) => one.message.includes(message))) return type === 'KeyError'
  return /[a-z] [a-z]/i.test(next) && !WITHOUT_REASON.test(next)
}

/** An error must be this many characters longer than its cause to count as explaining it. */
const EXPLANATION_CHARS = 40
/** Reasons of the system for a failed connection, which do not say whose it was. */
const CONNECTION_FAILED =
  /^(?:Connection refused\b|\[Errno \d+\] (?:Connection (?:refused|reset|timed out)|Broken pipe)|\[WinError 100(?:54|60|61)\]|(?:The read operation )?timed out$|operation timed out for an unknown reason$)/
/**
 * Returns whether an error repeats its cause and adds an explanation: it starts with the cause's message, names the
 * key of a `KeyError`, has the reason for an HTTP status, is about a failed connection, or says what a missing file
 * means (`ZoneInfoNotFoundError`).
 */
function explainsCause({ cause, message, type = '' }: Draft): boolean {
  const [outer = '', inner = ''] = [message, cause?.message ?? ''].map((text) => text.replaceAll(/['"`]/g, ''))
  const isRepeated = cause?.type === 'KeyError' ? outer.includes(inner) : outer.startsWith(inner)
  // The outer error names the service.
  if (CONNECTION_FAILED.test(inner) && outer !== '') return true
  if (type === 'IOException' && /^Cannot run program .*error(?:=|: )(?:2|13)\b/.test(outer)) return true
  // Vitest says which file imports the module.
  if (inner.startsWith('Failed to load url ') && outer.startsWith('Cannot find ')) return true
  if (cause?.type === 'FileNotFoundError' && /^(?!File)\w+NotFound/.test(type) && outer !== '') return true
  const isStatus = /^HTTP(?:Status)?Error$/.test(cause?.type ?? '')
  return inner !== '' && (isRepeated || isStatus) && outer.length > inner.length + EXPLANATION_CHARS
}

function weigh({ bonus, draft }: Link, position: number, { exitCode }: Run): number {
  let score = draft.weight + bonus
  // The first wrapper is the innermost.
  score += draft.firstWins === true || draft.wrapper === true ? -LAST_BONUS * position : LAST_BONUS * position
  if (draft.message === '' && GENERAL_TYPE.test(draft.type ?? 'Error')) score -= EMPTY_PENALTY
  if (draft.wrapper === true) score -= LAST_BONUS
  if (CASCADE.test(draft.message)) score -= CASCADE_PENALTY
  if (draft.weight > WEIGHT.wrapper && isSymptom(draft)) score -= SYMPTOM_PENALTY
  // A message that ends in a colon is only a heading for the lines below.
  if (draft.by === 'generic' && draft.message.endsWith(':')) score -= VAGUE_PENALTY + LAST_BONUS
  else if (draft.by === 'generic' && !SPECIFIC.test(draft.message)) score -= VAGUE_PENALTY
  if (
    exitCode !== undefined &&
    MESSAGES_BY_EXIT_CODE[exitCode]?.test(`${draft.type ?? ''} ${draft.message}`) === true
  )
    score += EXIT_BONUS
  return score
}

/** Returns the penalty for a repeated message. Compilers are exempt: they repeat a message for each location. */
function floodPenalty(count: number, { firstWins }: Draft): number {
  if (firstWins === true || count < FLOOD_MIN) return 0
  return Math.min(FLOOD_PENALTY_MAX, 1 + Math.log2(count / FLOOD_MIN))
}

/**
 * Returns a function that scores a draft by its position. The cause is usually in the first failed step, and near its
 * end or near the mark of a failed test. Errors that belong together share the best distance, so their order decides.
 */
function positionScorer(drafts: readonly Draft[], { lines = [], steps = [] }: Run): (draft: Draft) => number {
  const marks = failureMarks(lines)
  const [first = { start: 0, exit: lines.length }] = steps
  const paragraphs = new Map<number, number>()
  for (const { end, start } of drafts) paragraphs.set(end, paragraphs.get(start) ?? start)
  const scoreOf = (draft: Draft): number => {
    const step = steps.length === 0 ? first : stepOf(draft, steps)
    if (step === undefined) return -ELSEWHERE_PENALTY
    const above = marks.findLast((at) => at < draft.start && at >= step.start) ?? -Infinity
    const below = Math.min(marks.find((at) => at >= draft.start) ?? Infinity, step.exit)
    // Further errors may be consequences. Only other output shows that the run went on.
    const errorLines = drafts.reduce(
      (sum, { end, start }) => sum + (start >= draft.end && end <= below ? end - start : 0),
      0,
    )
    const isLong = steps.length > 0 && step.exit - step.start > LONG_STEP_LINES
    const distance = Math.min(draft.start - above, below - draft.end - errorLines) - (isLong ? 0 : FREE_LINES)
    const penalty = DISTANCE_PENALTY * Math.log2(1 + Math.max(0, distance) / NEAR_LINES)
    return -Math.min(penalty, DISTANCE_PENALTY_MAX) - (step === first ? 0 : LATER_STEP_PENALTY)
  }
  const groupOf = (draft: Draft): string =>
    `${draft.firstWins ? (draft.language ?? draft.tool) : paragraphs.get(draft.end)} ${stepOf(draft, steps)?.exit}`
  const best = new Map<string, number>()
  for (const draft of drafts)
    best.set(groupOf(draft), Math.max(best.get(groupOf(draft)) ?? -Infinity, scoreOf(draft)))
  return (draft) => best.get(groupOf(draft)) ?? scoreOf(draft)
}
