import { codeKeyOf } from '../fingerprint.ts'
import type { Param } from '../occurrence.ts'
import { related } from '../parse/all.ts'
import { languagesDiffer } from '../parse/place.ts'
import { hasTyped, type TypedWord } from '../plain.ts'
import type { Variant } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import { haveSameCause } from './causes.ts'
import { namesChecksum } from './names.ts'
import type { NoteSection } from './sections.ts'
import type { AskedSide, StoredSide } from './sides.ts'
import { areSameTemplate, differ, hashOf, shareIn, similarity, templateWords, weightOf } from './words.ts'

/* What the model weighs: how a question and an item agree and differ. */

/** How an item compares with the other candidates. */
export interface MatchStanding {
  /** Its BM25, and how much of the asked words it has, as shares of the best. */
  readonly rank: number
  readonly coverage: number
  /** Its BM25 above or below that of the best item for another message. */
  readonly lead: number
  /** For a typed question, its best section, if it has several. */
  readonly section: NoteSection | undefined
}

interface Pair extends MatchStanding {
  readonly item: StoredSide
  readonly variant: Variant
  readonly candidate: Candidate
  /** The item has a fingerprint of another error of the text. */
  readonly isSecondary: boolean
}

export type Features = ReturnType<typeof featuresOf>
/** Names of the features. They appear in the output of `explain`. */
export type Feature = keyof Features

export function featuresOf(question: AskedSide, pair: Pair) {
  const wording = ofWording(question, pair)
  return {
    bias: 1,
    rank: pair.rank,
    coverage: pair.coverage,
    lead: pair.lead > 0 ? pair.lead * wording.stated : pair.lead,
    secondary: Number(pair.isSecondary),
    ...wording,
    ...ofAskedWords(question, pair),
    ...ofSurroundings(question, pair, wording.worded),
    ...ofOrigin(question, pair),
    ...ofBuiltIn(question, pair, wording),
  }
}

/** Returns the weight of some words on a logarithmic scale: 0.6 for one rare word, 1.3 for ten. */
const amount = (words: readonly number[]): number => Math.log1p(weightOf(words)) / 3

/** Returns the share of some words that a text lacks. */
const lacking = (words: readonly number[], text: ReadonlySet<number>): number =>
  words.length === 0 ? 0 : 1 - shareIn(words, text)

const within = (words: readonly number[], text: ReadonlySet<number>): readonly number[] =>
  words.filter((word) => text.has(word))
const outside = (words: readonly number[], text: ReadonlySet<number>): readonly number[] =>
  words.filter((word) => !text.has(word))

const shareOfOthers = (ours: readonly Param[], theirs: readonly Param[]): number =>
  ours.filter(({ value }, at) => value !== theirs[at]?.value).length / Math.max(1, ours.length)

const hashesOfTyped = (words: readonly TypedWord[]): readonly number[] => words.map(({ word }) => hashOf(word))

/** Compares the item's message with the text. An embedding model may find the same meaning in other words. */
function ofWording(question: AskedSide, { candidate, item, variant }: Pair) {
  const { detail, subjects, template } = question
  const { primary, vocabulary } = detail
  const theirs = templateWords(variant.template)
  const isSame =
    areSameTemplate(template, variant.template) ||
    (template + variant.template === '' && primary?.type === variant.type)
  return {
    template: Number(isSame),
    /** The same wording, and the same names in it. */
    exact: Number(isSame && question.names === namesChecksum(variant.params)),
    otherValues: isSame ? shareOfOthers(primary?.params ?? [], variant.params) : 0,
    alike: Math.max(similarity(question.templateWords, theirs), candidate.meaning ?? 0),
    /** The share of the item's message that the text has, with its names and without them. */
    stated: shareIn(item.message ?? theirs, vocabulary),
    worded: shareIn(theirs, vocabulary),
    missing: amount(outside(theirs, vocabulary)),
    /** Rare names in the messages. */
    sameName: Number(within(subjects, item.words).length + within(item.subjects, vocabulary).length > 0),
    newName: lacking(subjects, item.words),
    lostName: lacking(item.subjects, vocabulary),
  }
}

/** Looks for the asked message, or the typed words, in the item. */
function ofAskedWords(question: AskedSide, { candidate, item, section, variant }: Pair) {
  const { message, typed, vocabulary } = question.detail
  const { meaning = 0, spellings } = candidate
  const isTyped = typed.length > 0
  const asked = isTyped ? hashesOfTyped(typed) : message
  const found = isTyped
    ? hashesOfTyped(section?.found ?? typed.filter((one) => hasTyped(one, item.words, spellings)))
    : within(asked, item.words)
  return {
    shared: amount(isTyped ? found : within(item.message ?? templateWords(variant.template), vocabulary)),
    covered: Math.max(shareIn(asked, new Set(found)), meaning),
    uncovered: amount(isTyped ? outside(asked, new Set(found)) : outside(question.templateWords, item.words)),
    /** A long page has some words of any question. */
    length: Math.log1p(section?.size ?? item.words.size) / 5,
    /** The author's words show which words of the error matter. */
    title: section?.heading ?? shareIn(item.title, vocabulary),
    ownTitle: shareIn(item.title, new Set(item.topics)),
    topics: amount(section ? hashesOfTyped(section.inHeading) : within(item.topics, vocabulary)),
    lostTopics: amount(outside(item.topics, vocabulary)),
  }
}

/** Compares the lines around the errors. Their differences count as far as the messages agree. */
function ofSurroundings({ detail, libraries }: AskedSide, { item }: Pair, worded: number) {
  const { place, test } = item.meta.sample ?? {}
  const { vocabulary } = detail
  return {
    around: shareIn(detail.words, item.words),
    sharedAround: amount(within(item.around, vocabulary)),
    lostAround: lacking(item.around, vocabulary) * worded,
    newAround: item.around.length === 0 ? 0 : lacking(detail.around, item.words) * worded,
    otherDetails: Math.min(lacking(item.details, vocabulary), lacking(detail.details, item.words)),
    libraries: shareIn(item.libraries, libraries),
    samePlace: Number(
      (place !== undefined && place === detail.place) || (test !== undefined && test === detail.test),
    ),
    otherTest: Number(differ(test, detail.test)),
  }
}

/** Compares cause, code, type and tool. */
function ofOrigin({ detail }: AskedSide, { item, variant }: Pair) {
  const { cause, language } = item.meta.sample ?? {}
  const { primary } = detail
  const code = primary ? codeKeyOf(primary) : undefined
  const tool = primary?.tool ?? ''
  const isForeign = tool !== '' && variant.tool !== '' && !related(tool, variant.tool)
  return {
    generic: Number(detail.isGeneric),
    cause: Number(haveSameCause(detail.cause, cause)),
    otherCause: Number(differ(detail.cause?.id, cause?.id)),
    code: Number(code !== undefined && code === codeKeyOf(variant)),
    otherCode: Number(differ(primary?.code, variant.code)),
    otherType: Number(differ(primary?.type, variant.type)),
    otherTool: Number(isForeign || languagesDiffer(primary?.language, language)),
  }
}

function ofBuiltIn({ detail, text }: AskedSide, { item }: Pair, { template, worded }: ReturnType<typeof ofWording>) {
  const builtIn = item.meta.sample?.builtIn
  const { names, near, phrase, rarity = 0 } = builtIn ?? {}
  return {
    builtIn: Number(builtIn !== undefined),
    rarity,
    lostBuiltIn: builtIn ? lacking(item.around, detail.vocabulary) * worded : 0,
    phrase: Number(phrase !== undefined && text.includes(phrase.toLowerCase())),
    special: (names ?? near) === undefined ? 0 : template,
  }
}
