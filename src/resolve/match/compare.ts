import { lazily, remembering } from '../../common/index.ts'
import { codeKeyOf, type Level } from '../fingerprint.ts'
import type { Param } from '../occurrence.ts'
import { related } from '../parse/all.ts'
import { languagesDiffer } from '../parse/place.ts'
import { hasTyped, type TypedWord } from '../plain.ts'
import { sampleHash } from '../search/confirmed-sample.ts'
import { type Meta, type Sample, unpackMeta, type Variant } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Detail } from '../understand.ts'
import { haveSameCause } from './causes.ts'
import { checksumsOf, haveSameMessage } from './checksums.ts'
import { decidingNames, namesChecksum, subjectsOf } from './names.ts'
import { type Section, sectionFinder } from './sections.ts'
import { type Veto, vetoOf } from './vetoes.ts'
import {
  areSameTemplate,
  differ,
  hashOf,
  idf,
  isDistinctive,
  shareIn,
  similarity,
  templateWords,
  unpackWords,
  weightOf,
} from './words.ts'

/* Turns a question and a candidate into the features that the model weighs. */

/** Each kind of comparison has its own weights: a printed error with a printed one, with a page, and typed words with any item. */
export type Kind = 'sample' | 'page' | 'typed'

export interface Comparison {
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
}

export type Features = ReturnType<typeof featuresOf>
/** Names of the features. They appear in the output of `explain`. */
export type Feature = keyof Features

/** An item with its words unpacked. Cached, because items that resemble many errors are candidates again and again. */
const unpacked = remembering(
  (text) => {
    const meta = unpackMeta(text)
    const { around = '', details = '', libraries = '', message, topics = '' } = meta.sample ?? {}
    return {
      meta,
      words: new Set(unpackWords(meta.words)),
      title: unpackWords(meta.title ?? ''),
      message: message === undefined ? undefined : unpackWords(message),
      around: unpackWords(around),
      details: unpackWords(details),
      libraries: unpackWords(libraries),
      topics: unpackWords(topics),
      subjects: meta.sample?.builtIn ? [] : subjectsOf(meta.variants[0].params),
    }
  },
  { charsMax: 16_000, totalMax: 600_000 },
)
type Stored = ReturnType<typeof unpacked>

/** Prepares the facts of an error that are the same for all candidates. */
function questionOf(detail: Detail) {
  const { params = [], template = '' } = detail.primary ?? {}
  const names = namesChecksum(params)
  return {
    detail,
    template,
    templateWords: templateWords(template),
    names,
    deciding: detail.primary ? decidingNames(detail.primary) : [],
    subjects: subjectsOf(params),
    libraries: new Set(detail.libraries),
    hash: sampleHash({ template, names }),
    nameless: sampleHash({ template }),
    checksum: lazily(() => ({ value: checksumsOf(detail) })),
    /** The output and the command, in lower case. */
    text: `${detail.program.name}\n${detail.primary?.message}\n${detail.excerpt}`.toLowerCase(),
  }
}
export type Question = ReturnType<typeof questionOf>

/** How an item compares with the other candidates. */
interface Standing {
  /** Its BM25, and how much of the asked words it has, as shares of the best. */
  readonly rank: number
  readonly coverage: number
  /** Its BM25 above or below that of the best item for another message. */
  readonly lead: number
  /** For a typed question, its best section, if it has several. */
  readonly section: Section | undefined
}

/** In a small index, the best candidate is nearly always far ahead. */
const LEAD_MAX = 0.6

/** Compares an error with each candidate. Sections count only if `isTrusted`: a page with a heading for every subject would lead all answers. */
export function compared(
  detail: Detail,
  candidates: readonly Candidate[],
  isTrusted: boolean,
): readonly Comparison[] {
  const question = questionOf(detail)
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
function coverages(message: readonly number[], items: readonly Stored[]): readonly number[] {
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
function repeats({ deciding, detail, template }: Question, { builtIn, place }: Sample, features: Features): boolean {
  const { exact, lostAround, newAround, otherType } = features
  const isSame = exact === 1 || (features.template === 1 && deciding.length === 0 && isDistinctive(template))
  if (builtIn)
    return isSame && !otherType && (lostAround <= REPEAT_LOSS_MAX || (detail.around.length === 0 && !builtIn.general))
  return isSame && !otherType && Math.max(lostAround, newAround) <= REPEAT_LOSS_MAX && !differ(place, detail.place)
}

function comparison(question: Question, candidate: Candidate, standing: Standing): Comparison {
  const { detail } = question
  const item = withValues(question, unpacked(candidate.meta))
  const { meta } = item
  const closeness = (one: Variant): number => similarity(question.templateWords, templateWords(one.template))
  const variant = meta.variants.reduce((best, one) => (closeness(one) > closeness(best) ? one : best))
  const hits = candidate.fingerprints.flatMap((print) => detail.prints.get(print) ?? [])
  const levels = new Set(hits.flatMap(({ at, level }) => (at === 0 ? level : [])))
  const hasHelped = meta.helped?.includes(question.hash) === true
  const isSecondary = hits.some(({ at }) => at > 0)
  const features = featuresOf(question, { item, variant, candidate, isSecondary }, standing)
  const isRepeat = meta.sample ? repeats(question, meta.sample, features) : levels.has('exact')
  const veto = vetoOf(question, meta, features, hasHelped)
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
  }
}

/**
 * Returns an item with the asked values in its message, if it stands for that error: a built-in fix holds for any
 * values, and a shape has a checksum of its own.
 */
function withValues({ checksum, deciding, detail, subjects, template }: Question, item: Stored): Stored {
  const { sample, variants } = item.meta
  if (!sample || !detail.primary) return item
  const fits = sample.checksum
    ? haveSameMessage(sample.checksum, checksum().value) && shareIn(item.message ?? [], detail.vocabulary) === 1
    : sample.builtIn && areSameTemplate(template, variants[0].template)
  if (!fits) return item
  const { library, place, primary, test } = detail
  const isWhole = sample.checksum !== undefined && sample.checksum === checksum().value
  const meta: Meta = {
    ...item.meta,
    variants: [
      {
        ...variants[0],
        params: primary.params,
        template,
        ...(sample.checksum && { type: primary.type, code: primary.code }),
      },
    ],
    sample: { ...sample, names: deciding, ...(isWhole && { library, place, test }) },
  }
  const words = item.words.union(new Set(isWhole ? detail.words : detail.message))
  return { ...item, meta, subjects, words, around: isWhole ? detail.around : item.around }
}

interface Pair {
  readonly item: Stored
  readonly variant: Variant
  readonly candidate: Candidate
  /** The item has a fingerprint of another error of the text. */
  readonly isSecondary: boolean
}

/** Returns the weight of some words on a logarithmic scale: 0.6 for one rare word, 1.3 for ten. */
const amount = (words: readonly number[]): number => Math.log1p(weightOf(words)) / 3

/** Returns the share of some words that a text lacks. */
const lacking = (words: readonly number[], text: ReadonlySet<number>): number =>
  words.length === 0 ? 0 : 1 - shareIn(words, text)

const shareOfOthers = (ours: readonly Param[], theirs: readonly Param[]): number =>
  ours.filter(({ value }, at) => value !== theirs[at]?.value).length / Math.max(1, ours.length)

const hashesOfTyped = (words: readonly TypedWord[]): readonly number[] => words.map(({ word }) => hashOf(word))

function featuresOf(question: Question, { candidate, isSecondary, item, variant }: Pair, standing: Standing) {
  const { detail, subjects, template } = question
  const { primary, program, typed, vocabulary } = detail
  const { builtIn, cause, language, place, test } = item.meta.sample ?? {}
  const { meaning = 0, spellings } = candidate
  const theirs = templateWords(variant.template)
  const message = item.message ?? theirs
  const isAsked = (word: number): boolean => vocabulary.has(word)
  const isUnasked = (word: number): boolean => !vocabulary.has(word)
  const isUnknown = (word: number): boolean => !item.words.has(word)
  const isSameTemplate =
    areSameTemplate(template, variant.template) ||
    (template + variant.template === '' && primary?.type === variant.type)
  const isExact = isSameTemplate && question.names === namesChecksum(variant.params)
  const code = primary ? codeKeyOf(primary) : undefined
  const areForeign = (tool = ''): boolean => tool !== '' && variant.tool !== '' && !related(tool, variant.tool)
  const worded = shareIn(theirs, vocabulary)
  const { section } = standing
  const asked = typed.length > 0 ? hashesOfTyped(typed) : detail.message
  const found =
    typed.length > 0
      ? hashesOfTyped(section?.found ?? typed.filter((one) => hasTyped(one, item.words, spellings)))
      : asked.filter((word) => item.words.has(word))
  const phrase = builtIn?.phrase?.toLowerCase()
  return {
    bias: 1,
    rank: standing.rank,
    coverage: standing.coverage,
    lead: standing.lead > 0 ? standing.lead * shareIn(message, vocabulary) : standing.lead,
    /** The same wording, and the same names in it. An embedding model may find the same meaning in other words. */
    template: Number(isSameTemplate),
    exact: Number(isExact),
    otherValues: isSameTemplate ? shareOfOthers(primary?.params ?? [], variant.params) : 0,
    alike: Math.max(similarity(question.templateWords, theirs), meaning),
    secondary: Number(isSecondary),
    /** The item's message in the text: its share, the words that are there, and those that are not. */
    stated: shareIn(message, vocabulary),
    worded,
    shared: amount(typed.length > 0 ? found : message.filter(isAsked)),
    missing: amount(theirs.filter(isUnasked)),
    /** The asked message in the item. */
    covered: Math.max(shareIn(asked, new Set(found)), meaning),
    uncovered: amount(
      typed.length > 0 ? asked.filter((word) => !found.includes(word)) : question.templateWords.filter(isUnknown),
    ),
    /** A long page has some words of any question. */
    length: Math.log1p(section?.size ?? item.words.size) / 5,
    /** Rare names in the messages. */
    sameName: Number(subjects.some((word) => item.words.has(word)) || item.subjects.some(isAsked)),
    newName: lacking(subjects, item.words),
    lostName: lacking(item.subjects, vocabulary),
    /** The lines around the errors. */
    around: shareIn(detail.words, item.words),
    sharedAround: amount(item.around.filter(isAsked)),
    lostAround: lacking(item.around, vocabulary) * worded,
    newAround: item.around.length === 0 ? 0 : lacking(detail.around, item.words) * worded,
    otherDetails: Math.min(lacking(item.details, vocabulary), lacking(detail.details, item.words)),
    libraries: shareIn(item.libraries, question.libraries),
    samePlace: Number(
      (place !== undefined && place === detail.place) || (test !== undefined && test === detail.test),
    ),
    otherTest: Number(differ(test, detail.test)),
    /** The author's words show which words of the error matter. */
    title: section?.heading ?? shareIn(item.title, vocabulary),
    ownTitle: shareIn(item.title, new Set(item.topics)),
    topics: amount(section ? hashesOfTyped(section.inHeading) : item.topics.filter(isAsked)),
    lostTopics: amount(item.topics.filter(isUnasked)),
    generic: Number(detail.isGeneric),
    cause: Number(haveSameCause(detail.cause, cause)),
    otherCause: Number(differ(detail.cause?.id, cause?.id)),
    code: Number(code !== undefined && code === codeKeyOf(variant)),
    otherCode: Number(differ(primary?.code, variant.code)),
    otherType: Number(differ(primary?.type, variant.type)),
    otherTool: Number(areForeign(primary?.tool) || languagesDiffer(primary?.language, language)),
    otherProgram: Number(program.isStandalone && areForeign(program.name)),
    builtIn: Number(builtIn !== undefined),
    rarity: builtIn?.rarity ?? 0,
    lostBuiltIn: builtIn ? lacking(item.around, vocabulary) * worded : 0,
    phrase: Number(phrase !== undefined && question.text.includes(phrase)),
    special: Number(isSameTemplate && (builtIn?.names ?? builtIn?.near) !== undefined),
  }
}
