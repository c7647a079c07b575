import { lazily } from '../../common/index.ts'
import type { Level } from '../fingerprint.ts'
import { hasTyped } from '../plain.ts'
import type { Meta, Sample, Variant } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Detail } from '../understand.ts'
import { type Features, featuresOf, type MatchStanding } from './features.ts'
import { sectionFinder } from './sections.ts'
import { type AskedSide, isFromElsewhere, questionOf, type StoredSide, unpacked, withAskedValues } from './sides.ts'
import { type Veto, vetoOf } from './vetoes.ts'
import { differ, idf, isDistinctive, isTelling, similarity, templateWords, weightOf } from './words.ts'

/* Compares a question with its candidates. */

/** Each kind of comparison has its own weights: a printed error with a printed one, with a page, and typed words with any item. */
export type Kind = 'sample' | 'page' | 'typed'

export interface ErrorComparison {
  readonly candidate: Candidate
  readonly kind: Kind
  readonly meta: Meta
  /** The form of the item's error that is closest to the asked one. */
  readonly variant: Variant
  /** Fingerprint levels at which the item matches the primary error. */
  readonly levels: ReadonlySet<Level>
  /** The item is reported to work for this message with these names. */
  readonly hasHelped: boolean
  /** The same, or with unknown names: outcomes of early releases have none. */
  readonly mayHaveHelped: boolean
  /** The question repeats the item's message with its names, and has the rest of its sample too. */
  readonly isRepeat: boolean
  /** Why the item is a possible match at most. */
  readonly veto: Veto | undefined
  readonly features: Features
  /** They share more than the words that every error has. */
  readonly isRelated: boolean
}

/** In a small index, the best candidate is nearly always far ahead. */
const LEAD_MAX = 0.6

/** Compares an error with each candidate. Sections count only if `isTrusted`: a page with a heading for every subject would lead all answers. */
export function compared(
  detail: Detail,
  candidates: readonly Candidate[],
  isTrusted: boolean,
  projects: readonly string[] = [],
): readonly ErrorComparison[] {
  const question = questionOf(detail, projects)
  const items = candidates.map(({ meta }) => unpacked(meta))
  const best = Math.max(...candidates.map(({ score }) => score), Number.EPSILON)
  const coverage = coverages(detail.message, items)
  const sectionIn = lazily(() => sectionFinder(detail.typed))
  const templates = items.map(({ meta }) => meta.variants[0].template)
  const lead = (at: number): number => {
    const { item, score = 0 } = candidates[at] ?? {}
    const rivals = candidates.filter(
      (one, other) =>
        one.item !== item && (templates[at] !== question.template || templates[other] !== templates[at]),
    )
    return Math.min(LEAD_MAX, (score - Math.max(0, ...rivals.map((one) => one.score))) / best)
  }
  const all = candidates.map((candidate, at) => {
    const { sections = [] } = items[at]?.meta ?? {}
    const section = isTrusted && detail.typed.length > 0 && sections.length > 1 ? sectionIn()(sections) : undefined
    const standing = { rank: candidate.score / best, lead: lead(at), coverage: coverage[at] ?? 0, section }
    return comparison(question, candidate, standing)
  })
  // A person may leave out the name that a built-in fix is for.
  const fitting = all.filter(({ kind, veto }) => veto?.is !== 'condition' || kind === 'typed')
  // Of several built-in fixes for one message, the model chooses.
  const repeated = new Set(
    fitting.flatMap(({ candidate, features, isRepeat, veto }) =>
      isRepeat && features.builtIn && !veto ? candidate.item : [],
    ),
  )
  return repeated.size > 1 ? fitting.map((one) => ({ ...one, isRepeat: false })) : fitting
}

/** Returns how much of a message each item has, as a share of the most that any has. Words that many have weigh less. */
function coverages(message: readonly number[], items: readonly StoredSide[]): readonly number[] {
  const weights = message.map(
    (word) => weightOf([word]) * idf(items.filter(({ words }) => words.has(word)).length, items.length),
  )
  const sums = items.map(({ words }) =>
    message.reduce((sum, word, at) => sum + (words.has(word) ? (weights[at] ?? 0) : 0), 0),
  )
  const most = Math.max(...sums, Number.EPSILON)
  return sums.map((sum) => sum / most)
}

/** Share of the words around a message that a repeat of it may lack. */
const REPEAT_LOSS_MAX = 0.1

/** Returns whether an error has the message and the surroundings of a sample. Other values count only in a telling message. */
function repeats({ deciding, detail, template }: AskedSide, { builtIn, place }: Sample, features: Features): boolean {
  const { exact, lostAround, newAround, otherType } = features
  const isSame = exact === 1 || (features.template === 1 && deciding.length === 0 && isDistinctive(template))
  if (builtIn)
    return isSame && !otherType && (lostAround <= REPEAT_LOSS_MAX || (detail.around.length === 0 && !builtIn.general))
  return isSame && !otherType && Math.max(lostAround, newAround) <= REPEAT_LOSS_MAX && !differ(place, detail.place)
}

function comparison(question: AskedSide, candidate: Candidate, standing: MatchStanding): ErrorComparison {
  const { detail } = question
  const item = withAskedValues(question, unpacked(candidate.meta))
  const { meta } = item
  const closeness = (one: Variant): number => similarity(question.templateWords, templateWords(one.template))
  const variant = meta.variants.reduce((best, one) => (closeness(one) > closeness(best) ? one : best))
  const hits = candidate.fingerprints.flatMap((print) => detail.prints.get(print) ?? [])
  const levels = new Set(hits.flatMap(({ at, level }) => (at === 0 ? level : [])))
  const hasHelped = meta.helped?.includes(question.hash) === true
  const isSecondary = hits.some(({ at }) => at > 0)
  const features = featuresOf(question, { ...standing, item, variant, candidate, isSecondary })
  const isRepeat = meta.sample
    ? repeats(question, meta.sample, features) && !isFromElsewhere(question, meta.sample)
    : levels.has('exact')
  const veto = vetoOf(question, item, features, hasHelped)
  return {
    candidate,
    kind: detail.typed.length > 0 ? 'typed' : meta.sample ? 'sample' : 'page',
    meta,
    variant,
    levels,
    hasHelped,
    mayHaveHelped: hasHelped || meta.helped?.includes(question.nameless) === true,
    isRepeat,
    veto,
    features,
    isRelated:
      standing.section !== undefined ||
      hits.length + features.template + features.code + features.cause + (candidate.meaning ?? 0) > 0 ||
      detail.telling.values().some((word) => item.words.has(word)) ||
      detail.typed.some((one) => isTelling(one.word, true) && hasTyped(one, item.words, candidate.spellings)),
  }
}
