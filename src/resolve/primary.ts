import { type Draft, type Role, WEIGHT } from './occurrence.ts'
import { CASCADE, isExit, isSymptom, SPECIFIC } from './parse/noise.ts'
import { endOf, findBelow } from './parse/tool.ts'
import { passedAt } from './text/document-like.ts'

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
  readonly noise?: readonly Step[]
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
/** Distance that costs nothing in a text without steps, which may be a post or an excerpt. Lines. */
const FREE_LINES = 32
/** Penalty for an error that did not fail the run. */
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
  const all = drafts.flatMap((draft) => causeChain(draft))
  const lines = Math.max(run.lines?.length ?? 0, drafts.at(-1)?.end ?? 0, 1)
  const positionScore = positionScorer(drafts, run)
  const scored = all.map((chosen) => {
    const { draft } = chosen
    let score = weigh(chosen, draft.start / lines, run)
    score -= floodPenalty(counts.get(repeatKey(draft)) ?? 1, draft)
    score += positionScore(chosen.outer ?? draft)
    if (isWithin(run.noise ?? [], draft)) score -= NOISE_PENALTY
    return { chosen, score }
  })
  const causes = scored.filter(({ chosen: { draft } }) => mayBeCause(draft))
  for (const exit of scored.filter(({ chosen: { draft } }) => isClosing(draft))) {
    const near = causes.filter(({ chosen: { draft } }) => areNear(draft, exit.chosen.draft))
    if (near.length > 0) exit.score = Math.min(exit.score, Math.max(...near.map(({ score }) => score)) - 1)
  }
  const sorted = scored.toSorted((a, b) => b.score - a.score)
  const [first] = sorted
  if (first === undefined) return []
  const explains = explanationTest(first.chosen.draft, run.lines ?? [])
  const best = sorted.find(({ chosen }) => explains(chosen.draft)) ?? first
  const cleanup =
    run.lines?.findIndex((line, at) => at > (run.steps?.at(-1)?.exit ?? Infinity) && CLEANUP.test(line)) ?? -1
  const isAfterRun = ({ start }: Draft): boolean => cleanup >= 0 && start > cleanup
  const seen = new Set<string>([repeatKey(best.chosen.draft)])
  const rest = sorted
    .filter((entry) => entry !== best)
    .map(({ chosen: { draft, role } }): Chosen => {
      const key = repeatKey(draft)
      const isRepeat = seen.has(key)
      seen.add(key)
      // The cleanup of a CI job prints the logs of its services, with errors that did not fail it.
      if (isAfterRun(draft) && !isAfterRun(best.chosen.draft))
        return { draft: { ...draft, weight: Math.min(draft.weight, WEIGHT.aside) }, role: 'warning' }
      if (role !== 'other') return { draft, role }
      if (isRepeat || CASCADE.test(draft.message)) return { draft, role: 'cascade' }
      if (isSymptom(draft)) return { draft, role: 'wrapper' }
      return { draft, role: draft.weight <= WEIGHT.aside ? 'warning' : 'other' }
    })
  // Repetitions would push other errors out of the first few.
  const cascadesLast = ({ role }: Chosen): number => Number(role === 'cascade')
  return [{ ...best.chosen, role: 'primary' }, ...rest.sort((a, b) => cascadesLast(a) - cascadesLast(b))]
}

export const mayBeCause = (draft: Draft): boolean =>
  draft.weight >= WEIGHT.aside && !draft.wrapper && !isExit(draft) && !isSymptom(draft)
/** Returns whether a draft is the end of a process, or another report of a failure that is no exception. */
const isClosing = (draft: Draft): boolean => isExit(draft) || (draft.type === undefined && isSymptom(draft))
const isClearError = (draft: Draft): boolean => draft.weight >= WEIGHT.weak && mayBeCause(draft)
const areNear = (a: Draft, b: Draft): boolean => Math.max(a.start - b.end, b.start - a.end) < NEAR_LINES

const isAssertion = ({ message, type }: Draft): boolean =>
  /^(?:Failed )?(?:assert|expect)/i.test(message) || /assert/i.test(type ?? '')
const isException = (draft: Draft): boolean => draft.type !== undefined && isClearError(draft) && !isAssertion(draft)
/** The status of a server error and that of a success, unlike line numbers in a stack or a source excerpt. */
const STATUSES = [/(?<![\w:.])500\b(?![:.]\d| \|)/, /(?<![\w:.])20[014]\b(?![:.]\d| \|)/]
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
 * assertion compares HTTP status 500 with a success; for a timeout in Mocha, the error of a socket that a failed test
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

const MARKS_MAX = 5000
/** Marks with which test runners and build tools report that one test or target has failed. */
const FAILURE_MARK =
  /\bFAIL(?:ED|URE)?\b|<<< ERROR|^\s*(?:not ok |\d{1,4}\) |\[-\] |[✗✕✖×❌] |● (?!Console))|^_{3,200} .{1,300} _{3}|^ERROR: \w{1,200} \(/

/**
 * Returns a function that scores a draft by its position. The cause is usually in the first failed step, and near its
 * end or near the mark of a failed test. Errors that belong together share the best distance, so their order decides.
 */
function positionScorer(drafts: readonly Draft[], { lines = [], steps = [] }: Run): (draft: Draft) => number {
  const marks = [...lines.keys()].filter((at) => FAILURE_MARK.test(lines[at] ?? '')).slice(-MARKS_MAX)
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
    const distance =
      Math.min(draft.start - above, below - draft.end - errorLines) - (steps.length === 0 ? FREE_LINES : 0)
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

/** A step of a CI service or a test: its first line, and the line that reports its end. */
export interface Step {
  readonly start: number
  readonly exit: number
}

/** Returns the step in which an error begins. */
export const stepOf = ({ start }: Draft, steps: readonly Step[]): Step | undefined =>
  steps.find((step) => start >= step.start && start <= step.exit)

/** Lines that CI services, Podman and Docker's old builder print before a step. */
const START =
  /^(?:##\[group\]Run |##\[section\]Starting: |Post job cleanup|section_start:|travis_fold:start|\$ \S|(?:Step|STEP) \d{1,4}\/\d{1,4} ?: )/
/** Lines that they print after a failed step. */
const EXIT =
  /^(?:##\[error\]|(?:Error: )?Process completed with exit code [1-9]|ERROR: Job failed|Build step '.{1,80}' marked build as failure|The command .{1,600} exited with [1-9]|Exited with code |The command '\/bin\/(?:ba)?sh |Error: building at STEP )/
const CLEANUP = /^(?:Post job cleanup|Print service container logs)/
const STEPS_MAX = 1000

/** Returns the failed steps of a CI log; none for other texts. */
export function failedSteps(lines: readonly string[]): readonly Step[] {
  const steps: Step[] = []
  let start = 0
  for (const [at, line] of lines.entries()) {
    if (START.test(line)) start = at
    else if (EXIT.test(line)) {
      steps.push({ start, exit: at })
      start = at + 1
      if (steps.length === STEPS_MAX) break
    }
  }
  return steps
}

const SCRIPT_START = /^##\[group\]Run /
const SCRIPT_LINES_MAX = 400

/** Returns the line after the script that GitHub prints before a step, or `at`. */
export function afterScript(lines: readonly string[], at: number): number {
  if (!SCRIPT_START.test(lines[at] ?? '')) return at
  const end = lines.slice(at, at + SCRIPT_LINES_MAX).indexOf('##[endgroup]')
  return end === -1 ? at : at + end + 1
}

/** Lines with which Jest, pytest, Rust and Go begin the output of a test or of a file of tests, or end the last one. */
const TEST_START =
  /^(?: ?(?:PASS|FAIL) .{1,200}\.[cm]?[jt]sx?\b|Test Suites: |\S+\.py::\S|test \S.{0,200} \.\.\.|=== RUN )/
const FILE_PASSED = /^ ?PASS /
const TEST_PASSED = /^(?:PASSED\b|XFAIL\b|ok$|\s*--- PASS: )/
/** Lines that end a test that did not pass, or after which the output of several tests is mixed. */
const TEST_ENDED = /^(?:FAILED\b|ERROR +\[|\s*--- FAIL: |=== (?:PAUSE|CONT|NAME) )/
/** Jest's heading of what a test logged, whether or not it passed. */
const LOGGED = /^ {2,4}console\.(?:error|warn|log)\b/

/** Vitest's heading of the same; the text ends with an empty line. */
const VITEST_LOGGED = /^std(?:out|err) \| \S/
const LOGGED_LINES_MAX = 40

/** Returns the line ranges whose errors failed no test: the output of passing tests, and what tests logged. */
export function testNoise(lines: readonly string[]): readonly Step[] {
  const noise: Step[] = []
  let start: number | undefined
  for (const [at, line] of lines.entries()) {
    if (noise.length >= STEPS_MAX) break
    const isStart = TEST_START.test(line)
    const hasPassed = isStart ? FILE_PASSED.test(lines[start ?? -1] ?? '') : TEST_PASSED.test(line)
    if (start !== undefined && hasPassed && at > start + 1) noise.push({ start, exit: at })
    if (isStart) start = at
    else if (hasPassed || TEST_ENDED.test(line)) start = undefined
    else if (LOGGED.test(line)) noise.push({ start: at, exit: at + 2 })
    else if (VITEST_LOGGED.test(line)) noise.push({ start: at, exit: endOf(lines, at + 1, /./, LOGGED_LINES_MAX) })
  }
  return noise
}

/** Lines that say that the error above them is ignored: `|| true` in a traced script, and a `-` before a recipe. */
const IGNORED_ABOVE = /^\+{1,8} (?:true|:)$|^g?make.{1,300} Error \d+ \(ignored\)$/
/** Python's heading of an exception during cleanup. */
const IGNORED_BELOW = /^Exception ignored /
/** A warning in a log, and the exception that a program of the JVM has logged with it. */
const WARNED = /\bWARN(?:ING)?\b/
const JAVA_TYPE = /^(?:[a-z]\w{0,80}\.){2,20}[A-Z]/
const RETRY = /\b(?:retrying|will retry|trying again|(?:unavailable|not ready).{1,40}(?:sleeping|waiting))\b/i
const RECOVERED = /^(?!.*(?:\bnot?\b|n't|fail|error|until|waiting)).*\b(?:connected|succeeded|is (?:up|ready))\b/i
/** Lines after a retry in which its success is looked for. */
const RETRY_LINES_MAX = 40
/** Lines between the start of an error and the line that says that it is retried. */
const RETRIED_LINES = 3
/** Lines above the summary of passing tests, where a runner complains of too little coverage. */
const SUMMARY_LINES = 4
/** Lines that separate two programs: the heading of a package's script, and the end of a crash or of a failed script. */
const BOUNDARY = /^(?:> \S{1,100}@\S{0,40} \S|Node\.js v\d|npm (?:error|ERR!) |={3,80} test session starts )/

/**
 * Returns the line ranges of errors that the run survived: ignored, retried with success, or logged by passing tests.
 * Returns none if no clear error lies outside them, since one of them is then the best explanation.
 */
export function survived(lines: readonly string[], drafts: readonly Draft[]): readonly Step[] {
  const ranges: Step[] = []
  const passed = passedAt(lines) - SUMMARY_LINES
  let step = -1
  let retries: Step | undefined
  for (const [at, line] of lines.entries()) {
    if (ranges.length >= STEPS_MAX) break
    if (retries && at > retries.exit + RETRY_LINES_MAX) retries = undefined
    if (START.test(line) || EXIT.test(line) || BOUNDARY.test(line)) step = at
    if (at === passed) ranges.push({ start: step, exit: at })
    if (IGNORED_ABOVE.test(line)) ranges.push({ start: at - 2, exit: at })
    else if (IGNORED_BELOW.test(line)) ranges.push({ start: at - 1, exit: at + 2 })
    else if (WARNED.test(line) && JAVA_TYPE.test(lines[at + 1] ?? '')) ranges.push({ start: at, exit: at + 2 })
    else if (RETRY.test(line)) retries = { start: retries?.start ?? at - RETRIED_LINES - 1, exit: at }
    else if (retries && RECOVERED.test(line)) {
      ranges.push({ start: retries.start, exit: at })
      retries = undefined
    }
  }
  return drafts.some((draft) => isClearError(draft) && !isWithin(ranges, draft)) ? ranges : []
}

const isWithin = (ranges: readonly Step[], draft: Draft): boolean =>
  ranges.some(({ start, exit }) => draft.start > start && draft.start < exit)

/** Bun's heading of a test file, and the first line of its summary. */
const BUN_FILE = /^(?:::group::|##\[group\])?\S{1,300}[._](?:test|spec)\.[cm]?[jt]sx?:$/
const BUN_SUMMARY = /^ \d+ pass$|^\d+ tests? (?:failed|skipped|todo):$/
const BUN_FAILED = /^(?:\(fail\) |✗ |# Unhandled error |panic)/

/** Returns the output of the test files that Bun ran without a failure. Their errors were expected by the tests. */
export function passedFiles(lines: readonly string[]): readonly Step[] {
  const passed: Step[] = []
  let start: number | undefined
  for (const [at, line] of lines.entries()) {
    const isHeading = BUN_FILE.test(line)
    if (start !== undefined && (isHeading || BUN_SUMMARY.test(line))) passed.push({ start, exit: at })
    if (isHeading) start = at
    else if (BUN_FAILED.test(line) || BUN_SUMMARY.test(line)) start = undefined
    if (passed.length >= STEPS_MAX) break
  }
  return passed
}
