import { lazily, remembering, terms, withBigrams } from '../../common/index.ts'
import { codeKeyOf, type Level } from '../fingerprint.ts'
import { type Occurrence, type Param, WEIGHT } from '../occurrence.ts'
import { related } from '../parse/all.ts'
import { sampleHash } from '../search/confirmed-sample.ts'
import { type Meta, unpackMeta, type Variant } from '../search/meta.ts'
import type { Candidate } from '../search/search.ts'
import type { Detail, Problem } from '../understand.ts'
import { type Cause, haveSameCause } from './causes.ts'
import { checksumsOf, haveSameMessage } from './checksums.ts'
import { mayBeCoincidence } from './coincidence.ts'
import { fragmentTest } from './fragment.ts'
import { isClosingLine, isGeneric, leavesCauseOpen } from './generic.ts'
import { isThrownElsewhere, lookAlikeTest } from './look-alike.ts'
import {
  decidingParams,
  hasNames,
  haveSameValues,
  NAMING,
  namesChecksum,
  namesDiffer,
  phrasesDiffer,
  symbolsDiffer,
} from './names.ts'
import { asksOtherNumber, unreachedService } from './numbers.ts'
import { haveSameReason, renamedTest } from './same-problem.ts'
import {
  areSameTemplate,
  byTemplate,
  differ,
  hashesOf,
  idf,
  isDistinctive,
  isRare,
  REASON,
  shareIn,
  similarity,
  templateWords,
  unpackWords,
  weightOf,
} from './words.ts'
import { basename } from '../parse/place.ts'

/** The comparison of a problem with one variant of an item. */
export interface Comparison {
  /** The error that was compared: the primary one, or the last exception of its chain. */
  readonly asked: Occurrence | null
  readonly variant: Variant
  /** The variant is the item's own error, and the item has a sample of it. */
  readonly isSample: boolean
  /** The error code that the item explains, if it is a page without a sample. */
  readonly explains: string | undefined
  /** The title of the item only repeats its error. */
  readonly isUntitled: boolean
  /**
   * Fingerprint levels at which the item matches the primary error, and at which it matches other errors of the text.
   */
  readonly levels: ReadonlySet<Level>
  readonly secondaryLevels: ReadonlySet<Level>
  readonly isSameTemplate: boolean
  /** Another type of error of the same tool with no word in common, or another code with few. */
  readonly isUnlike: boolean
  /** The item is reported to work for this message with these names, or with many different names. */
  readonly isConfirmed: boolean
  /** The item is reported to fail for this message with these names. */
  readonly hasFailed: boolean
  /** The least band of a fix whose error has the same common cause: see `causes.ts`. */
  readonly byCause: 'known' | 'possible' | undefined
  /** The common cause of the item's own error. */
  readonly cause: Cause | undefined
  /** The fix may hold for only one system. */
  readonly namesSystem: boolean
  /** The fix may be for another problem: see `look-alike.ts`. */
  readonly isLookAlike: boolean
  /** Values of the item's error that its fix depends on. */
  readonly bound: readonly string[]
  /** The message repeats that of the item, with other text around it: see `quoteTest`. */
  readonly isQuoted: boolean
  /** The item has few words of the message: it matches by the text around the error. */
  readonly isAround: boolean
  /**
   * The item is about another line near the error, such as a warning. If the error leaves its cause open, that line
   * may give it, so this holds only for an item that matches by a short title: "npm install".
   */
  readonly isAboutOtherLine: boolean
  /** The item is for another message, whose words the text may have by coincidence. */
  readonly mayBeCoincidence: boolean
  /** The item was shared with only the closing line of a tool, and has few words of the error that says more. */
  readonly isForClosingLine: boolean
  /** The item was shared with a part of the asked error that identifies it: see `fragment.ts`. */
  readonly isFragment: boolean
  /** The text only lists the tests that failed, and the item is for one of them. */
  readonly isForListedTest: boolean
  /** The item is for another error, and shares only the paths, frames or runner of a project. */
  readonly sharesOnlyContext: boolean
  /** The item is a long note that shares only words with the text: neither a fingerprint nor its title or a quote. */
  readonly isLongNote: boolean
  /** A long note has most words of the message, or is far ahead of all other candidates. */
  readonly standsOut: boolean
  /** Share of the libraries in the problem's text that the item names. */
  readonly libraries: number
  /** The feature values that the weights in `weights.ts` are multiplied by. */
  readonly features: Readonly<Record<Feature, number>>
}

/** Names of the features. They appear in the output of `explain`. */
export type Feature = keyof ReturnType<typeof featuresOf>

/** Compares a problem with each candidate; returns one comparison per variant. */
export function compared(problem: Problem, candidates: readonly Candidate[]): readonly (readonly Comparison[])[] {
  const question = questionOf(problem.detail)
  const best = Math.max(...candidates.map(({ score }) => score), 1e-9)
  const ahead = leads(problem, candidates)
  const similarities = candidates.map(({ meta }) => similarityToSample(question, unpacked(meta)))
  const hasMessage = problem.detail.typed.length === 0 && weightOf(question.templateWords) >= SHARED_WEIGHT_MIN
  const closest = hasMessage ? Math.max(CLOSE_MIN, ...similarities) : undefined
  const byCause = causeMatches(question, candidates)
  const covered = coverages(question.messageWords, candidates)
  return candidates.map((candidate, at) => {
    // The fix with the most similar message does not trail one that shares the paths and frames of the asker's program.
    const lead = Math.max(ahead[at] ?? 0, similarities[at] === closest ? 0 : -1)
    const standing = { rank: candidate.score / best, lead, covered: covered[at] ?? 0 }
    const item = { ...compareItem(question, candidate, standing), byCause: byCause[at] }
    return item.stored.meta.faces.map((variant) => compareVariant(question, item, variant))
  })
}

/**
 * Returns the least band of each candidate with the same cause. A fix that installs the missing command is known,
 * unless there is one for the asked message itself: that may be about how this program starts the command.
 */
function causeMatches({ detail, template }: Question, candidates: readonly Candidate[]): Comparison['byCause'][] {
  const same = candidates.map(({ meta }) => unpacked(meta).meta).map((one) => haveSameCause(detail, one.shown) && one)
  const hasOwn = same.some((one) => one && areSameTemplate(one.faces[0].template, template))
  return same.map((one) => (one ? (one.shown?.cause?.isInstalledByFix && !hasOwn ? 'known' : 'possible') : undefined))
}

/**
 * Returns how much of the asked message each candidate has, as a share of the most that any has. BM25 also counts the
 * paths and the runner around the message. Here a word weighs less the more candidates have it.
 */
function coverages(message: readonly number[], candidates: readonly Candidate[]): readonly number[] {
  const items = candidates.map(({ meta }) => ({ words: unpacked(meta).words, sum: 0 }))
  for (const word of message) {
    const having = items.filter(({ words }) => words.has(word))
    const weight = weightOf([word]) * idf(having.length, items.length)
    for (const item of having) item.sum += weight
  }
  const most = Math.max(...items.map(({ sum }) => sum), 1e-9)
  return items.map(({ sum }) => sum / most)
}

/** Returns the similarity of the asked message to that of a fix; 0 for an item without a sample. */
const similarityToSample = (question: Question, { meta: { faces, shown } }: Unpacked): number =>
  shown ? similarity(question.templateWords, templateWords(faces[0].template)) : 0

type Unpacked = ReturnType<typeof unpacked>
type Question = ReturnType<typeof questionOf>
type ItemMatch = ReturnType<typeof compareItem> & Pick<Comparison, 'byCause'>
type MessageMatch = ReturnType<typeof compareMessage>

/** Prepares the facts and tests of a problem that are the same for all candidates. */
function questionOf(detail: Detail) {
  const { primary } = detail
  const { params = [], template = '' } = primary ?? {}
  const names = namesChecksum(params)
  const service = primary === null ? undefined : unreachedService(primary)
  return {
    detail,
    params,
    template,
    names,
    hash: sampleHash({ template, names }),
    checksums: lazily(() => ({ all: checksumsOf(detail) })),
    codeKey: primary === null ? undefined : codeKeyOf(primary),
    templateWords: templateWords(template),
    messageWords: hashesOf(detail.message),
    hasDecidingParams: decidingParams(primary).length > 0,
    isClear: (!detail.vague || isStatement(primary)) && !leavesCauseOpen(template),
    statesCause: detail.typed.length === 0 && !isClosingLine(primary),
    // A name, a distinctive message, or the standard port of a service identifies the problem.
    isSpecific: hasNames(params) || isDistinctive(template) || (service !== undefined && service !== 'web'),
    isInformative: lazily(() => primary !== null && isInformative(primary)),
    looksAlike: lookAlikeTest(detail),
    isRenamedFrom: renamedTest(detail),
    hasFragment: fragmentTest(detail),
    repeats: quoteTest(detail),
  }
}

/** Returns whether a message says what is wrong without its type. */
function isInformative(error: Occurrence): boolean {
  const { message, params, template } = error
  const isNamed = hasNames(params) && !REASON.test(template) && templateWords(template).length > 1
  return !UNCOMPARABLE.test(message) && (isDistinctive(template) || isNamed) && !isGeneric(error)
}

/** Returns whether an error without a label is more than a warning, and has words of its own. */
const isStatement = (error: Occurrence | null): boolean =>
  error !== null && error.weight > WEIGHT.minor && isDistinctive(error.template)

/** An item among the other candidates. `rank` and `lead` relate its BM25 to theirs; for `covered`, see `coverages`. */
type Standing = Readonly<Record<'covered' | 'lead' | 'rank', number>>

/** Compares the words and fingerprints of a whole item. */
function compareItem(question: Question, candidate: Candidate, { covered, lead, rank }: Standing) {
  const { detail, messageWords } = question
  const { meaning = 0 } = candidate
  const restored = withValues(question, unpacked(candidate.meta))
  const stored = restored ?? unpacked(candidate.meta)
  const { isLong, meta, words } = stored
  const fingerprints = restored ? [...detail.prints].flatMap(([print, { at }]) => (at === 0 ? print : [])) : []
  const { levels, secondaryLevels } = hitLevels(detail, [...candidate.fingerprints, ...fingerprints])
  const sharedWeight = weightOf(messageWords.filter((word) => words.has(word)))
  return {
    stored,
    isWholeRepeat: restored?.isWhole === true,
    rank,
    lead,
    covered,
    meaning,
    levels,
    secondaryLevels,
    hasFailed: meta.failed?.includes(question.hash) === true,
    isForListedTest: detail.listedTests.some((test) => test === meta.shown?.test),
    around: shareIn(detail.hashes, words),
    libraries: shareIn(detail.libraries, words),
    isAround: sharedWeight < Math.min(SHARED_WEIGHT_MIN, weightOf(question.templateWords) / 2),
    isByWords: levels.size + secondaryLevels.size === 0 && meaning < MEANING_MIN,
    standsOut: isLong && (shareIn(messageWords, words) >= STANDS_OUT_SHARE || lead >= STANDS_OUT_LEAD),
  }
}

/** Returns an item with the asked error in the place of its own, if that is the shape of this error. */
function withValues({ checksums, detail, messageWords, params, template }: Question, stored: Unpacked) {
  const { faces, shown } = stored.meta
  const [own, ...others] = faces
  if (shown?.checksum === undefined || !haveSameMessage(shown.checksum, checksums().all)) return undefined
  if (shareIn(stored.message, detail.vocabulary) < 1) return undefined
  const isWhole = shown.checksum === checksums().all
  const { code, operation, strong, type } = detail.primary ?? {}
  const meta: Meta = {
    ...stored.meta,
    faces: [{ ...own, code, operation, params, strong, template, type }, ...others],
  }
  return { ...stored, meta, isWhole, words: stored.words.union(new Set(isWhole ? detail.hashes : messageWords)) }
}

function compareVariant(question: Question, item: ItemMatch, variant: Variant): Comparison {
  const { primary } = question.detail
  const { isLong, meta, title } = item.stored
  const match = compareMessage(question, item, variant)
  const isByShortTitle = match.stated < STATED_MIN && weightOf(title) < TITLE_WEIGHT_MIN
  const isOtherType = differ(primary?.type, variant.type) && variant.tool === primary?.tool
  const features = featuresOf(question, item, variant, match)
  return {
    levels: item.levels,
    secondaryLevels: item.secondaryLevels,
    asked: primary,
    variant,
    isSample: match.isSample,
    explains: meta.shown ? undefined : meta.faces[0].code,
    isUntitled: meta.shown?.isUntitled === true,
    isSameTemplate: match.isSameTemplate,
    isUnlike: (match.alike === 0 && isOtherType) || (match.alike < CLOSE_MIN && features.codeConflict === 1),
    isConfirmed: match.isConfirmed,
    hasFailed: item.hasFailed,
    byCause: match.isSample && !item.hasFailed ? item.byCause : undefined,
    cause: meta.shown?.cause,
    namesSystem: meta.namesSystem === true,
    isLookAlike: match.isLookAlike,
    bound: meta.shown?.bound ?? [],
    isQuoted: match.isSample && question.repeats(variant.template),
    isAround: item.isAround,
    mayBeCoincidence:
      match.isSample &&
      !match.isSame &&
      !match.isSameTemplate &&
      mayBeCoincidence(question.detail, variant, title, item.around),
    isAboutOtherLine: item.isAround && item.levels.size === 0 && (question.isClear || isByShortTitle),
    isForClosingLine: match.isForClosingLine && item.isAround,
    isFragment:
      match.isSample &&
      !match.isSameTemplate &&
      !item.hasFailed &&
      question.hasFragment(meta.shown?.fragment, match.isLookAlike),
    isForListedTest: item.isForListedTest,
    sharesOnlyContext: match.isSample && sharesOnlyContext(question, item, match),
    isLongNote: isLong && item.isByWords && match.alike < SIMILAR_TITLE_MIN,
    standsOut: item.standsOut,
    libraries: item.libraries,
    features,
  }
}

/** Returns whether a fix is for another error: neither text has the message or a name of the other. */
function sharesOnlyContext(
  { detail, isClear, messageWords, params, templateWords: asked }: Question,
  { isByWords, stored: { message, meta, words } }: ItemMatch,
  { alike, isSameTemplate, stated }: MessageMatch,
): boolean {
  const { faces, shown } = meta
  const isShared = ({ kind, value }: Param): boolean =>
    NAMING.has(kind) && faces[0].params.some((one) => one.value === value)
  if (!isClear || !isByWords || isSameTemplate || params.some(isShared)) return false
  const overlap = Math.max(stated, shareIn(asked, words))
  // Without a title that names the cause, only the message says what a fix is for.
  const sharesRareWord = messageWords.some((word) => isRare(word) && message.includes(word))
  if (shown?.isUntitled && !sharesRareWord && alike < UNLIKE_MAX && overlap < OVERLAP_MAX) return true
  const areInOwnCode = [detail.thrower, shown?.thrower].every((thrower) => thrower?.line !== undefined)
  // The project's own messages may share a few words, such as "not found".
  const areUnlike = alike === 0 || (alike < CLOSE_MIN && isThrownElsewhere(detail, shown?.thrower))
  return areInOwnCode && areUnlike && overlap < STATED_MIN
}

/** Decides whether a variant is the asked error (`isSame`), even with the same values (`isExact`), or a look-alike. */
function compareMessage(question: Question, item: ItemMatch, variant: Variant) {
  const { around, hasFailed, isWholeRepeat, levels, stored } = item
  const { message, meta, words } = stored
  const [own, shown] = [meta.faces[0], meta.shown]
  const isSample = variant === own && shown !== undefined
  const isSameTemplate = areSameTemplate(variant.template, question.template)
  const isReworded = isSample && isSameTemplate && !levels.has('exact') && rewords(question, variant, message)
  const isExact = levels.has('exact') || isReworded
  const isConfirmed = isSameTemplate && workedFor(question, variant)
  const isRenamed = isSample && question.isRenamedFrom(variant, shown)
  const isForClosingLine = isSample && shown.isClosingLine === true && question.statesCause && !isConfirmed
  const isLookAlike =
    hasFailed ||
    isForClosingLine ||
    (shown
      ? !(isWholeRepeat && isSample) &&
        question.looksAlike({ variant, own, shown, words, around, isExact, isConfirmed, isRenamed })
      : variant === own && isSameTemplate && isOtherSubject(question, variant))
  const hasSameValues =
    isSample && isSameTemplate && !isLookAlike && haveSameValues(question.params, variant.params, variant.template)
  const isRepeated = hasSameValues && identifiesProblem(question, variant, isExact)
  const isIdentified = isConfirmed || isRenamed || question.isSpecific
  const isSame =
    isExact || (!isLookAlike && (isSameTemplate ? isIdentified : isSample && hasSameReason(question, variant)))
  const stated = isSame ? 1 : shareIn(message, question.detail.vocabulary)
  const alike = similarity(question.templateWords, templateWords(variant.template))
  const tests = { isSample, isSameTemplate, isReworded, isExact, isRepeated, isConfirmed, isRenamed, isLookAlike }
  return { ...tests, isForClosingLine, hasSameValues, isSame, stated, alike }
}

/**
 * Returns whether a message with the values of a sample is its problem. Each client passes the message of a server on
 * under a type of its own, and a line that was copied without its stack may have neither type nor code.
 */
function identifiesProblem(question: Question, { code, type }: Variant, isExact: boolean): boolean {
  const {
    detail: { primary },
    isInformative,
    params,
  } = question
  if (type !== primary?.type && isInformative()) return true
  const isNamed = hasNames(params) || params.some(({ kind }) => kind === 'path')
  const isBare = type === undefined && code === undefined && (primary?.type ?? primary?.code) !== undefined
  return isNamed && (isExact || (isBare && !UNCOMPARABLE.test(primary?.message ?? '')))
}

/** An object in JSON and a status of gRPC are masked without a parameter, so they cannot be compared. */
const UNCOMPARABLE = /\{|rpc error: /

/** Returns whether the error is the sample in other words. A text with all words of its `message` needs no such help. */
const rewords = (
  { detail: { primary, vocabulary }, params }: Question,
  sample: Variant,
  message: readonly number[],
) =>
  sample.type === primary?.type &&
  !UNCOMPARABLE.test(primary?.message ?? '') &&
  haveSameValues(params, sample.params, sample.template) &&
  (shareIn(message, vocabulary) < 1 || namesDiffer(params, sample.params))

const workedFor = ({ names }: Question, { confirmed = [], isForAnyName }: Variant): boolean =>
  isForAnyName === true || confirmed.some((one) => one === names)

/** A page about `Vec::retain` is not about `str::repeat`, unless its code or its message identifies the problem. */
function isOtherSubject({ codeKey, detail: { primary }, params, template }: Question, page: Variant): boolean {
  if (asksOtherNumber(params, page)) return true
  if (codeKey !== undefined || isDistinctive(template)) return false
  return (hasNames(page.params) && namesDiffer(params, page.params)) || symbolsDiffer(primary, params, page.params)
}

const hasSameReason = ({ params, template }: Question, variant: Variant): boolean =>
  haveSameReason(template, variant.template, hasNames(params) && hasNames(variant.params)) &&
  !phrasesDiffer(params, variant.params) &&
  !(namesDiffer(params, variant.params) && namesDiffer(variant.params, params))

function featuresOf(question: Question, item: ItemMatch, variant: Variant, match: MessageMatch) {
  const { vocabulary } = question.detail
  const { message, meta, title } = item.stored
  const { alike, isConfirmed, isExact, isRenamed, isReworded, isSame, isSameTemplate, isSample, stated } = match
  // Among few items one always has the best score, so another error that the item solved counts only if it
  // resembles this one.
  const isOther = meta.shown !== undefined && !isSample && alike === 0 && !isSameTemplate
  // The item's message may be a part of the asked one. For a vague error the lines around it decide.
  const isInText =
    stated >= STATED_MIN || (!hasNames(variant.params) && shareIn(templateWords(variant.template), vocabulary) === 1)
  const isOtherMessage = !isInText && question.isClear && question.statesCause
  const lead = Math.max(item.lead, leastLead(match))
  const { code, codeConflict, strongCode } = codeFeatures(question, variant, match)
  return {
    bias: 1,
    // A lead over the other candidates counts only as far as the text contains the item's message.
    lead: lead > 0 ? lead * stated : lead,
    rank: isOther ? 0 : item.rank,
    title: isReworded && meta.shown?.isUntitled ? 1 : shareIn(title, vocabulary),
    ownTitle: meta.shown?.titled ?? 0,
    missing: isSame ? 0 : Math.log(1 + weightOf(message.filter((word) => !vocabulary.has(word)))),
    // Squared, because the right fix often lacks a word that another candidate has.
    uncovered: isOtherMessage ? (1 - item.covered) ** 2 : 0,
    around: item.around,
    same: Number(isSame),
    // Clients of one service wrap its message in types of their own.
    exact: Number(
      isExact || match.isRepeated || (isSame && (isConfirmed || isRenamed || !question.hasDecidingParams)),
    ),
    whole: Number(isExact && item.around > WHOLE_MIN),
    template: Number(isSameTemplate || item.levels.has('template') || item.levels.has('message')),
    alike,
    code,
    strongCode,
    meaning: item.meaning,
    conflict: Number(isSample && conflicts(question.template, variant.template)),
    codeConflict,
    commandConflict: Number(isOtherProgram(question.detail, variant)),
  }
}

/** An item for exactly this message does not trail one that has a rare word of the text around it. */
function leastLead({ hasSameValues, isExact, isRenamed, isRepeated, isSample }: MessageMatch): number {
  if (isRepeated) return REPEATED_LEAD
  return (isExact && isSample) || hasSameValues || isRenamed ? 0 : -1
}

function codeFeatures(
  { codeKey, detail: { primary }, template }: Question,
  variant: Variant,
  { alike, isSameTemplate }: MessageMatch,
) {
  const theirKey = codeKeyOf(variant)
  const code = Number(codeKey !== undefined && codeKey === theirKey)
  const hasOtherKey = differ(codeKey, theirKey) && !(isSameTemplate && isDistinctive(template))
  // Each program has its own code for one reason: 1146 and ER_NO_SUCH_TABLE, `[Errno 24]` and EMFILE.
  const isOtherClient = (isSameTemplate || alike >= CLOSE_MIN) && differ(primary?.tool, variant.tool)
  // Node.js has one code for `import`, and one for `require`.
  const isOtherLoader = [primary?.code, variant.code].every((one) => /^(?:ERR_)?MODULE_NOT_FOUND$/.test(one ?? ''))
  const codeConflict = Number(
    (hasOtherKey || differ(primary?.code, variant.code)) && !isOtherClient && !isOtherLoader,
  )
  return { code, strongCode: primary?.strong ? code : 0, codeConflict }
}

const isOtherProgram = ({ program }: Detail, { tool }: Variant): boolean =>
  program.isStandalone && tool !== '' && !related(program.name, basename(tool))

/**
 * Compares the last exception of a Python chain with a fix that was shared for that exception without a cause. A
 * generic message such as "setup failed" has many causes, so its fix is a look-alike.
 */
export function comparedWithOuter({ detail: { outer, peer } }: Problem, candidate: Candidate): readonly Comparison[] {
  const error = outer?.detail.primary
  if (!error || !candidate.fingerprints.some((print) => outer.detail.prints.has(print))) return []
  if (unpacked(candidate.meta).meta.shown?.hasCause) return []
  const [[own] = []] = compared({ ...outer, detail: { ...outer.detail, peer } }, [candidate])
  if (!own?.isSample || !own.isSameTemplate) return []
  return [{ ...own, isLookAlike: own.isLookAlike || isGeneric(error) }]
}

/** Unpacks an item's meta. Cached, because items that resemble many errors are candidates again and again. */
const unpacked = remembering(
  (text) => {
    const meta = unpackMeta(text)
    const [own, shown] = [meta.faces[0], meta.shown]
    const words = new Set(unpackWords(meta.words))
    return {
      meta,
      /** Equal for items that were shared with the same message and the same names in it. */
      error: shown && own.template ? `${own.template} ${namesChecksum(own.params)}` : undefined,
      message: shown ? unpackWords(shown.message) : [],
      title: shown ? unpackWords(shown.title) : [],
      words,
      isLong: !shown && own.code === undefined && own.tool === '' && words.size >= LONG_NOTE_WORDS,
    }
  },
  { charsMax: 16_000, totalMax: 600_000 },
)

/** Minimum weight of the message's words that an item about it has: two rare words. */
const SHARED_WEIGHT_MIN = 10
/** A title of this weight, three rare words, can identify a problem. */
const TITLE_WEIGHT_MIN = 15
/** Share of an item's message that a text about the same problem has. */
const STATED_MIN = 0.75
/** Similarity of two messages, and share of one in the other's text, that any two errors of a project may reach. */
const UNLIKE_MAX = 0.25
const OVERLAP_MAX = 0.6
/** An item with the same message and more than this share of the text's words shows the same output. */
const WHOLE_MIN = 0.99

/** An item with this similarity of embeddings is close in meaning. */
export const MEANING_MIN = 0.5
/** A note with this many different words has some words of any error. */
const LONG_NOTE_WORDS = 60
/** Similarity of a message and the title of a note about it. */
const SIMILAR_TITLE_MIN = 0.5
/** Share of the message's words, or lead over the next candidate, of an item that stands out. */
const STANDS_OUT_SHARE = 0.6
const STANDS_OUT_LEAD = 0.3

/** Similarity from which two programs may give one reason, each with its own words around it. */
export const CLOSE_MIN = 0.45

/** Cap on the lead: in a small index the best candidate is nearly always far ahead. */
const LEAD_MAX = 0.6
/** Least lead of a fix for the same message with the same values. Its rivals share only the words of the asker's program. */
const REPEATED_LEAD = 0.25
const SAME: ReadonlySet<Level> = new Set(['exact', 'template', 'message'])

/** Share of a message's words that a note must have to be about that error. */
const NOTE_QUOTES_SHARE = 0.8

/**
 * Returns each candidate's BM25 lead over its best rival. Fixes for the same message are not rivals of each other, and
 * a note that quotes the message of a fix is no rival of it.
 */
function leads({ detail: { prints } }: Problem, candidates: readonly Candidate[]): readonly number[] {
  const all = candidates.map(({ fingerprints, item, meta, score }) => ({
    ...unpacked(meta),
    item,
    score,
    isSame: fingerprints.some((print) => SAME.has(prints.get(print)?.level ?? 'code')),
  }))
  const byScore = all.toSorted((a, b) => b.score - a.score)
  return all.map((one) => {
    const isAlly = (other: typeof one): boolean =>
      one.isSame ? other.isSame : one.item === other.item || (one.error !== undefined && one.error === other.error)
    const isNote = ({ meta, words }: typeof one): boolean =>
      !meta.shown && shareIn(one.message, words) >= NOTE_QUOTES_SHARE
    const best = byScore.find((other) => !isNote(other))?.score ?? 0
    const rival = byScore.find((other) => !isAlly(other) && !isNote(other))?.score ?? 0
    return Math.min(LEAD_MAX, (one.score - rival) / Math.max(best, 1e-9))
  })
}

function hitLevels(
  { prints }: Detail,
  fingerprints: readonly string[],
): Pick<Comparison, 'levels' | 'secondaryLevels'> {
  const levels = new Set<Level>()
  const secondaryLevels = new Set<Level>()
  for (const print of fingerprints) {
    const hit = prints.get(print)
    if (hit) (hit.at === 0 ? levels : secondaryLevels).add(hit.level)
  }
  return { levels, secondaryLevels }
}

/**
 * Returns whether two messages contradict each other: they have different significant words in quotes (`'self'`,
 * `NoneType`), or one has a package where the other has a path.
 */
function conflicts(ours: string, theirs: string): boolean {
  if (ours === '' || theirs === '' || areSameTemplate(ours, theirs)) return false
  return quoted(ours) !== quoted(theirs) || bare(ours) === bare(theirs)
}
/** Returns quoted words that identify the problem, in order. */
const quoted = byTemplate((template) => (template.match(/'\w+'/g) ?? []).join(' '))
const bare = byTemplate((template) => template.replaceAll(/<[a-z]+>/g, '').toLowerCase())

/** Minimum weight of the repeated words (about three rare ones), and their minimum share of the template. */
const QUOTE_WEIGHT_MIN = 12
const QUOTE_SHARE_MIN = 0.75
/** Length without placeholders from which a template counts as repeated if the error has it literally. */
const QUOTE_CHARS_MIN = 50

/**
 * Returns a test for whether the error repeats the words of a template, whatever text surrounds them. A word counts
 * only as part of a bigram that the template has too.
 */
function quoteTest({ excerpt, primary, vague }: Detail): (template: string) => boolean {
  const tokens = hashesOf(terms(withBigrams(primary === null || vague ? excerpt : primary.message)))
  const bigrams = new Set(bigramsOf(tokens).map(({ hash }) => hash))
  return (template) => {
    const { isLong, pairs, threshold } = phrasesOf(template)
    // Placeholders may leave few bigrams.
    if (isLong && primary?.template.includes(template)) return true
    const repeated = pairs.filter(({ hash }) => bigrams.has(hash))
    return repeated.length > 0 && distinctWeight(repeated.flatMap(({ words }) => words)) >= threshold
  }
}

/** Pairs each word with the next one, and the last with the end. */
const bigramsOf = (words: readonly number[]): readonly { readonly hash: number; readonly words: number[] }[] =>
  words.map((word, at) => ({ hash: Math.imul(word, 31) ^ (words[at + 1] ?? 0), words: words.slice(at, at + 2) }))

const phrasesOf = byTemplate((template) => {
  const phrases = template.split(/<[a-z]+>/).map((phrase) => hashesOf(terms(withBigrams(phrase))))
  return {
    isLong: template.replaceAll(/<[a-z]+>/g, '').length >= QUOTE_CHARS_MIN,
    pairs: phrases.flatMap(bigramsOf),
    threshold: Math.max(QUOTE_WEIGHT_MIN, QUOTE_SHARE_MIN * distinctWeight(phrases.flat())),
  }
})

const distinctWeight = (words: readonly number[]): number => weightOf([...new Set(words)])
