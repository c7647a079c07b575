import { type DraftOccurrence, type ErrorRole, WEIGHT } from './occurrence.ts'
import { isExit, isSymptom, mayBeCause } from './parse/noise.ts'
import { type ParseStep, stepOf } from './parse/steps.ts'
import { BARE_CAUSE, CASCADE, SPECIFIC } from './tools/noise.ts'

/* Chooses the cause among the errors of a text: the one with the highest score. */

export interface ChosenError {
  readonly draft: DraftOccurrence
  readonly role: ErrorRole
  /** The last exception of the chain, if this error is one of its causes. */
  readonly outer?: DraftOccurrence | undefined
}

/** The parts of the text. */
export interface CommandContext {
  /** Number of lines. */
  readonly length: number
  /** The failed steps of a CI log. */
  readonly steps: readonly ParseStep[]
  /** Line ranges whose errors did not fail the run. */
  readonly survived: readonly ParseStep[]
}

/** An error, or one of its causes. */
interface Link {
  readonly draft: DraftOccurrence
  /** The error that was printed around it, or itself. */
  readonly outer: DraftOccurrence
  /** Number of errors around it. */
  readonly depth: number
}

/** Points for each feature of an error. Its score is its weight plus their sum. */
const POINTS = {
  /** It is the innermost cause of a chain. */
  root: 2,
  /** It is a cause that says less than the error around it. */
  bareCause: -4,
  /** From 0 to 1 through the text: the last exception ended the program. Negative for compilers and wrappers. */
  position: 1,
  /** Doublings of its distance to the end of its step. */
  distance: -6,
  /** It lies outside the failed steps. */
  elsewhere: -60,
  /** The run went on after it. */
  survived: -52,
  /** It follows from another error, or reports the end of a process whose own complaint is the cause. */
  consequence: -52,
  /** It is an assertion that has failed right after another kind of error. */
  after: -8,
  /** It only says that something failed. */
  symptom: -30,
  /** It has neither a message nor a telling type. */
  empty: -16,
  /** It is an unknown tool's message without a name or number. */
  vague: -5,
  /** It is an unknown tool's heading for the lines below. */
  heading: -1,
} as const
type Features = Readonly<Record<keyof typeof POINTS, number | boolean>>

const GENERAL_TYPE = /^(?:Error|(?:Runtime)?Exception)$/

/** Lines between an error and the assertion that notices its effect. */
const NOTICED_LINES = 3

const isAssertion = ({ type }: DraftOccurrence): boolean => /^assertion/i.test(type ?? '')

const followsError = (assertion: DraftOccurrence, all: readonly DraftOccurrence[]): boolean =>
  isAssertion(assertion) &&
  all.some(
    (one) =>
      one.type !== undefined &&
      !isAssertion(one) &&
      one.end <= assertion.start &&
      assertion.start - one.end <= NOTICED_LINES,
  )

function featuresOf(
  { depth, draft, outer }: Link,
  run: CommandContext,
  distance: number,
  isAfter: boolean,
): Features {
  const { by, cause, firstWins, message, start, type, weight, wrapper } = draft
  const isHeading = by === 'generic' && message.endsWith(':')
  const isConsequence = weight > WEIGHT.weak && (isExit(draft) || CASCADE.test(message))
  return {
    root: depth > 0 && cause === undefined,
    bareCause: depth > 0 && BARE_CAUSE.test(`${type ?? ''}: ${message}`),
    position: (firstWins || wrapper ? -start : start) / run.length,
    distance,
    elsewhere: isElsewhere(outer, run),
    survived: stepOf(outer, run.survived) !== undefined,
    consequence: isConsequence,
    after: isAfter,
    symptom: !isConsequence && weight > WEIGHT.wrapper && isSymptom(draft),
    empty: message === '' && GENERAL_TYPE.test(type ?? 'Error'),
    vague: isHeading || (by === 'generic' && !SPECIFIC.test(message)),
    heading: isHeading,
  }
}

const isElsewhere = (draft: DraftOccurrence, { steps }: CommandContext): boolean =>
  steps.length > 0 && !stepOf(draft, steps)

const scoreOf = ({ weight }: DraftOccurrence, features: Features): number =>
  Object.entries(POINTS).reduce(
    (sum, [name, points]) => sum + points * Number(features[name as keyof Features]),
    weight,
  )

/** Length of the message prefix that `repeatKey` compares. */
const KEY_CHARS = 200

/** Returns a key that is the same for repeats of an error, ignoring numbers in the message. */
export const repeatKey = ({ tool, type, code, message }: DraftOccurrence): string =>
  `${tool}|${type ?? ''}|${code ?? ''}|${message.slice(0, KEY_CHARS).replaceAll(/\d+/g, '0')}`

/** Assigns each draft a role and sorts them: the primary error first, then by score, with cascades last. */
export function choose(
  drafts: readonly DraftOccurrence[],
  run: CommandContext = { length: 1, steps: [], survived: [] },
): ChosenError[] {
  const distances = distancesOf(drafts, run)
  const ranked = drafts
    .flatMap((draft) => chainOf(draft))
    .map((link) => {
      const features = featuresOf(link, run, distances.get(link.outer) ?? 0, followsError(link.draft, drafts))
      return { ...link, score: scoreOf(link.draft, features) }
    })
    .toSorted((a, b) => b.score - a.score)
  const chosen = ranked.map(({ depth, draft, outer }, at): ChosenError => {
    if (at === 0) return { draft, role: 'primary', outer: depth > 0 ? outer : undefined }
    // The fix for an error that did not fail the run would not help.
    if (stepOf(outer, run.survived) || isElsewhere(outer, run))
      return { draft: { ...draft, weight: Math.min(draft.weight, WEIGHT.aside) }, role: 'warning' }
    return { draft, role: roleOf(draft, outer, ranked.slice(0, at)) }
  })
  // Repetitions would push other errors out of the first few.
  return chosen.toSorted((a, b) => Number(a.role === 'cascade') - Number(b.role === 'cascade'))
}

const CAUSES_MAX = 16

function chainOf(outer: DraftOccurrence): Link[] {
  const chain: Link[] = []
  for (let draft: DraftOccurrence | undefined = outer; draft && chain.length < CAUSES_MAX; draft = draft.cause)
    chain.push({ draft, outer, depth: chain.length })
  return chain
}

function roleOf(draft: DraftOccurrence, outer: DraftOccurrence, better: readonly Link[]): ErrorRole {
  if (draft.wrapper) return 'wrapper'
  if (better.some((link) => link.outer === outer)) return 'cause'
  if (CASCADE.test(draft.message) || better.some((link) => repeats(draft, link.draft))) return 'cascade'
  if (draft.weight <= WEIGHT.aside) return 'warning'
  if (!mayBeCause(draft)) return 'wrapper'
  return draft.weight >= WEIGHT.weak ? 'other' : 'cascade'
}

/** Shortest message that is not within another one by chance. */
const QUOTED_CHARS_MIN = 12

/** Returns whether two errors are the same, or one quotes the other. A summary may cut the message short. */
function repeats(one: DraftOccurrence, other: DraftOccurrence): boolean {
  const quotes = ({ message }: DraftOccurrence, part: DraftOccurrence): boolean =>
    part.message.length >= QUOTED_CHARS_MIN && message.includes(part.message.replace(/\.{3}$/, ''))
  return (one.type === other.type && one.message === other.message) || quotes(one, other) || quotes(other, one)
}

/** The unit of a distance. Lines. */
const NEAR_LINES = 16
/** Distance that costs nothing, except in a long step: the text may be a post, an excerpt or one error. Lines. */
const FREE_LINES = 32
const LONG_STEP_LINES = 100
/** Doublings at which a clear error still ranks above the runner's closing line. */
const DISTANCE_MAX = (WEIGHT.wrapper - WEIGHT.weak) / POINTS.distance

/**
 * Returns the distance of each error to the end of its step. The errors of one compiler, and those in consecutive
 * lines, share the shortest, so that their order decides.
 */
function distancesOf(
  drafts: readonly DraftOccurrence[],
  { length, steps }: CommandContext,
): ReadonlyMap<DraftOccurrence, number> {
  const distanceOf = (draft: DraftOccurrence): number => {
    const step = stepOf(draft, steps)
    const exit = step?.exit ?? length
    // Further errors may be consequences. Only other output shows that the run went on.
    const later = drafts.filter(({ end, start }) => start >= draft.end && end <= exit)
    const errorLines = later.reduce((sum, { end, start }) => sum + end - start, 0)
    const free = step && exit - step.start > LONG_STEP_LINES ? 0 : FREE_LINES
    return Math.min(DISTANCE_MAX, Math.log2(1 + Math.max(0, exit - draft.end - errorLines - free) / NEAR_LINES))
  }
  const paragraphs = new Map<number, number>()
  for (const { end, start } of drafts) paragraphs.set(end, paragraphs.get(start) ?? start)
  const groups = Map.groupBy(drafts, (draft) => {
    const group = draft.firstWins ? (draft.language ?? draft.tool) : paragraphs.get(draft.end)
    return `${group} ${stepOf(draft, steps)?.exit}`
  })
  return new Map(
    groups.values().flatMap((group) => {
      const shortest = Math.min(...group.map(distanceOf))
      return group.map((draft) => [draft, shortest] as const)
    }),
  )
}
