import type { Draft, Role } from './occurrence.ts'
import type { Step } from './steps.ts'

export interface Chosen {
  readonly draft: Draft
  readonly role: Role
}

/** What the caller knows about the run. */
export interface Run {
  readonly exitCode?: number | undefined
  /** Lines of the whole text: where in it an error stands. */
  readonly lines?: number
  readonly steps?: readonly Step[]
  /** Places of errors that failed no test. */
  readonly noise?: readonly Step[]
}

/** Bonus of a root cause over the error that wraps it. */
const ROOT_BONUS = 2
/** Bonus of the last exception, which ended the program. */
const LAST_BONUS = 1
/** Bonus of a message that fits the exit code. */
const EXIT_BONUS = 6
/** Repetitions from which a message is noise. */
const FLOOD_MIN = 20
const FLOOD_MALUS_MAX = 5
const CASCADE_MALUS = 25
/** Malus of a message that only says that something failed. */
const SYMPTOM_MALUS = 30
/** Malus of an unknown tool's message without a name or number, or that ends in a colon. */
const VAGUE_MALUS = 5
/** Malus outside the failed steps, in a later failed step, and per doubling of the distance to the end of the step. */
const ELSEWHERE_MALUS = 60
const LATER_MALUS = 10
const DISTANCE_MALUS = 2
/** Malus of an error that failed no test. */
const NOISE_MALUS = 30
const NEAR_LINES = 16
/** Highest weight of a warning. */
const WARNING_WEIGHT = 45
const KEY_CHARS = 200

/** Messages that follow from an earlier error. */
const CASCADE =
  /^(?:current transaction is aborted|cannot continue (?:due to|because of) (?:earlier|previous)|skipped (?:due to|because of) (?:earlier|previous)|aborting due to|too many errors|compilation aborted|dependency (?:failed|job failed)|previous errors? )/i
const SYMPTOM =
  /\b(?:exit(?:ed)? (?:with )?(?:an? )?(?:non-?zero )?(?:exit )?(?:code|status|error|\d)|(?:failed|finished) with (?:exit|error|\d+ error|non-zero)|nonzero exit|(?:invalid|unexpected|non-zero) (?:status|exit) code|marked build as failure|^error applying plan|^This error originates from|^(?:testing|update) failed|waiting for file changes|(?:full|complete) log (?:file|of this run)(?:: \S+)?|failed after [\d.]+ ?m?s|^Execution failed for task|encountered errors? while|(?:too many|no more|out of) retries|retrying in|abort(?:ing|ed)|(?:some|one or more) \S{0,12} ?(?:tests?|jobs?|errors?)|tests? (?:suites? )?failed|(?:build|command|linking|operation|run|step|job|task) (?:has )?(?:failed|was cancel)|could not (?:compile|build wheels)|failed building wheel|subprocess-exited|^running pod install|push rejected|\bfound \d+ (?:error|problem|issue|warning)|\b\d+ failed\b(?!:)|^(?:server|client|transport) (?:disconnected|closed)|errors? (?:occurred|generated|found)|cannot (?:execute|run) |exited \(\d|return code (?:was|of)|^Couldn't start the build|worker failed to boot|^SIGTERM$|^Failed to collect page data)/i
const SYMPTOM_END = /(?:failures?|failed|expected)[.:]?$/i
/** A quoted name, a path, a number or an identifier. */
const SPECIFIC = /['"`\u2018\u201c/\\_]|\w\.\w|[a-z][A-Z]|\d/
const ENDS: Readonly<Record<number, RegExp>> = {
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

/** Returns a key that repeated drafts share, whatever their numbers. */
export const sameness = ({ tool, type, code, message }: Draft): string =>
  `${tool}|${type ?? ''}|${code ?? ''}|${message.slice(0, KEY_CHARS).replaceAll(/\d+/g, '0')}`

/** Orders drafts: the primary error first, then by weight. */
export function choose(
  drafts: readonly Draft[],
  run: Run = {},
  counts: ReadonlyMap<string, number> = new Map(),
): Chosen[] {
  const all = drafts.flatMap((draft) => unfold(draft))
  const lines = Math.max(run.lines ?? 0, drafts.at(-1)?.end ?? 0, 1)
  const place = places(drafts, run.steps)
  const scored = all.map((chosen) => {
    const { draft } = chosen
    let score = weigh(chosen, draft.start / lines, run)
    score -= flood(counts.get(sameness(draft)) ?? 1, draft)
    score += place(draft)
    if (run.noise?.some(({ start, exit }) => draft.start > start && draft.start < exit)) score -= NOISE_MALUS
    return { chosen, score }
  })
  const [best] = scored.toSorted((a, b) => b.score - a.score)
  if (best === undefined) return []
  const seen = new Set<string>([sameness(best.chosen.draft)])
  const rest = scored
    .filter((entry) => entry !== best)
    .toSorted((a, b) => b.score - a.score)
    .map(({ chosen: { draft, role } }): Chosen => {
      const key = sameness(draft)
      const again = seen.has(key)
      seen.add(key)
      if (role !== 'other') return { draft, role }
      if (again || CASCADE.test(draft.message)) return { draft, role: 'cascade' }
      if (isSymptom(draft)) return { draft, role: 'wrapper' }
      return { draft, role: draft.weight <= WARNING_WEIGHT ? 'warning' : 'other' }
    })
  // Repetitions would push other errors out of the first few.
  const isLast = ({ role }: Chosen): number => Number(role === 'cascade')
  return [{ draft: best.chosen.draft, role: 'primary' }, ...rest.sort((a, b) => isLast(a) - isLast(b))]
}

/** Returns an error and its chain of causes. */
function unfold(draft: Draft): (Chosen & { readonly root: boolean })[] {
  const chain: Draft[] = []
  for (let link: Draft | undefined = draft; link !== undefined; link = saysAll(link) ? undefined : link.cause)
    chain.push(link)
  return chain.map((link, at) => ({
    draft: link,
    role: draft.wrapper === true ? 'wrapper' : at === 0 || at === chain.length - 1 ? 'other' : 'cause',
    root: at === chain.length - 1 && at > 0,
  }))
}

/** Least letters by which an error must say more than its cause to replace it. */
const MORE_CHARS = 40
/** Returns whether an error explains its cause: it begins with that message, or names the key that was not found. */
function saysAll({ cause, message }: Draft): boolean {
  const [said = '', inner = ''] = [message, cause?.message ?? ''].map((text) => text.replaceAll(/['"`]/g, ''))
  const isRepeated = cause?.type === 'KeyError' ? said.includes(inner) : said.startsWith(inner)
  return inner !== '' && isRepeated && said.length > inner.length + MORE_CHARS
}

function weigh(chosen: Chosen & { readonly root: boolean }, position: number, { exitCode }: Run): number {
  const { draft } = chosen
  let score = draft.weight
  // A cause without a message is a signal inside a library: the error around it says what is wrong.
  if (chosen.root) score += draft.message === '' ? -ROOT_BONUS : ROOT_BONUS
  score += draft.firstWins === true ? -LAST_BONUS * position : LAST_BONUS * position
  if (draft.message === '' && draft.type === undefined) score -= 20
  if (CASCADE.test(draft.message)) score -= CASCADE_MALUS
  if (isSymptom(draft)) score -= SYMPTOM_MALUS
  // A heading announces what stands below it.
  if (draft.by === 'generic' && (!SPECIFIC.test(draft.message) || draft.message.endsWith(':'))) score -= VAGUE_MALUS
  if (exitCode !== undefined && ENDS[exitCode]?.test(`${draft.type ?? ''} ${draft.message}`) === true)
    score += EXIT_BONUS
  return score
}

/** Returns the malus of a repeated message; compilers repeat theirs for each place. */
function flood(count: number, { firstWins }: Draft): number {
  if (firstWins === true || count < FLOOD_MIN) return 0
  return Math.min(FLOOD_MALUS_MAX, 1 + Math.log2(count / FLOOD_MIN))
}

/**
 * Scores the place of a draft: the cause is near the end of the first failed step. Errors of one tool count as
 * one block.
 */
function places(drafts: readonly Draft[], steps: readonly Step[] = []): (draft: Draft) => number {
  if (steps.length === 0) return () => 0
  const stepOf = ({ start }: Draft): Step | undefined =>
    steps.find((step) => start >= step.start && start <= step.exit)
  const blockOf = (draft: Draft): string =>
    `${draft.by === 'generic' ? draft.start : draft.by} ${stepOf(draft)?.exit ?? ''}`
  const ends = new Map(drafts.map((draft) => [blockOf(draft), draft.end]))
  return (draft) => {
    const step = stepOf(draft)
    if (step === undefined) return -ELSEWHERE_MALUS
    const rest = Math.max(0, step.exit - (ends.get(blockOf(draft)) ?? draft.end))
    return -DISTANCE_MALUS * Math.log2(1 + rest / NEAR_LINES) - (step === steps[0] ? 0 : LATER_MALUS)
  }
}

export function isSymptom({ code, message }: Draft): boolean {
  if (code !== undefined) return false
  const hit = SYMPTOM.exec(message)
  // "Build failed: no such file": the reason follows.
  const reason = hit && /^: (.{16,})/s.exec(message.slice(hit.index + hit[0].length))?.[1]
  return (hit !== null && (!reason || SYMPTOM.test(reason))) || (SYMPTOM_END.test(message) && !SPECIFIC.test(message))
}
