import { distinctTerms, type ItemId } from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'
import {
  type Candidate,
  inWordsOfChrome,
  isDistinctive,
  isUnixProgram,
  languageOf,
  languageOfTool,
  languagesDiffer,
  levelOf,
  type Match,
  PLAIN_CONFIDENCE,
  type Problem,
  rank,
  related,
  sameCause,
  shareInText,
  understand,
  unpackMeta,
  type CandidateScores,
  scoreEach,
} from '../resolve/index.ts'
import { type Find, finderOf, keyOf } from './fixed-index.ts'
import { generalFingerprints } from './general-fixes.ts'
import { isForOtherProduct, raisingPackage } from './in-package.ts'
import { idOf, type Pack } from './pack.ts'
import { forPhrase, lacksSigns, namesTool } from './phrases.ts'
import { hasKeywords, isBroad, isQuestion, preference, shareInTitle } from './questions.ts'
import { FIX_BY_CAUSE, onlySharesReason, statedReason } from './reasons.ts'
import { fittingRefusal } from './refusals.ts'
import { caseOf, specialFinder } from './special-cases.ts'
import { wordOrderSimilarity } from './word-order.ts'

/** Threshold for a known fix. Higher than for shared fixes, because these were written for anyone, not for this project. */
export const KNOWN_MIN = 0.97
export const POSSIBLE_MAX = 0.84
/** Minimum confidence given to each of several fixes for the same message. */
const SAME_MIN = 0.5
/** A fix for another error of the text: it comes after the likely matches for the cause. */
const FOR_OTHER_ERROR: Omit<Match, 'item'> = {
  row: 0,
  level: 'near',
  confidence: 0.45,
  band: 'similar',
  why: ['another error of this text is known'],
  differs: [],
}
/** Threshold for a possible match: hundreds of general fixes always share some words with an error. */
const POSSIBLE_MIN = 0.2
/** Threshold for a fix that shares neither message, type nor tool with the error. */
const WORDS_ONLY_MIN = 0.35
/** A fix becomes known from this confidence if the error repeats its message, and that of no other likely fix. */
const QUOTED_MIN = 0.6
/** Threshold for a fix that shares only the text around the message: a tool prints that around all its errors. */
const AROUND_MIN = 0.8
/** Similarity from which a general fix is a possible match by its wording alone, and its confidence at similarity 1. */
const WORDING_MIN = 0.75
const WORDING_CONFIDENCE = 0.6
/** Share of a question's words, by weight, that a title needs if the question came with a command. */
const TITLE_SHARE_MIN = 0.75
/** Share of the words of an exception, by weight, that a weak match needs in its title or messages. */
const MESSAGE_SHARE_MIN = 0.25
/** Share of the words of a fix's message, by weight, that the text needs for a weak match. */
const TEXT_SHARE_MIN = 0.4
/** Confidence of the general fix for a reason of the system, by where the text states it. */
const BY_REASON = { cause: KNOWN_MIN, message: 0.7, nearby: 0.45 }
/** Confidence of the general fix for a common cause. */
const BY_CAUSE = 0.6
/** A longer text without an error must repeat this many characters of a fix's message. */
const UNREAD_LINES_MAX = 12
const REPEATED_CHARS_MIN = 24
const CANDIDATES = 32
/** Candidates for a question of one or two words. */
const BROAD_CANDIDATES = 120
/** Sort weight of a known fix: above that of any other. */
const FIRST = 10
/** Tools that also build code in other languages than their own, such as native modules. */
const BUILDS_OTHERS =
  /^(?:pip|uv|poetry|conda|npm|pnpm|yarn|node-gyp|gem|bundler|cargo|go|flutter|composer|mix|gradle|maven)$/

/** Finds the built-in fixes for an error. */
export class Matcher {
  readonly #items: ReadonlyMap<ItemId, Item>
  readonly #find: Find
  readonly #general: ReadonlyMap<string, readonly ItemId[]>
  readonly #forAnyNames: ReadonlySet<ItemId>
  readonly #specialFor: ReturnType<typeof specialFinder>
  readonly #phrases: ReadonlyMap<ItemId, string>
  readonly #signs: ReadonlyMap<ItemId, string>
  readonly #rarities: ReadonlyMap<ItemId, number>
  readonly verified: ReadonlySet<ItemId>

  constructor(pack: Pack, items: ReadonlyMap<ItemId, Item>) {
    this.#items = items
    this.#find = finderOf(pack.index)
    this.#general = new Map(pack.general)
    this.#forAnyNames = new Set(pack.general.flatMap(([, ids]) => ids))
    this.#specialFor = specialFinder(pack.special)
    this.#phrases = new Map(pack.phrases)
    this.#signs = new Map(pack.signs)
    this.#rarities = new Map(pack.items.map(([id], at) => [id, pack.rarities[at] ?? 0]))
    this.verified = new Set(pack.verified)
  }

  /** Returns the matching fixes, best first; each once, by the closest of its errors. */
  matches(problem: Problem): readonly Match[] {
    const found = this.#withCause(problem, forPhrase(problem, this.#matches(problem), this.#items, this.#signs))
    if (found.length > 0 || problem.detail.program.name === '' || !hasKeywords(problem)) return found
    // Agents also send the command with a typed question. It may be output, so a title must have its words.
    const typed = { ...problem, detail: { ...problem.detail, program: { name: '', isStandalone: false } } }
    const fits = ({ confidence, item }: Match): boolean =>
      confidence < SAME_MIN &&
      shareInTitle(problem.detail.excerpt, this.#items.get(item)?.title ?? '') >= TITLE_SHARE_MIN
    return isQuestion(typed) ? this.#matches(typed).filter(fits) : []
  }

  #matches(problem: Problem): readonly Match[] {
    const fingerprints = problem.query.fingerprints.filter((print) => !isOfOtherError(problem, print))
    // The words of a long stack can push the fix for the message out of the best candidates.
    const withPhrase = this.#phrasesIn(problem)
    const all = this.#find({ ...problem.query, fingerprints, limit: limitFor(problem) }, withPhrase)
    const candidates = fittingRefusal(problem, onlyRepeated(problem, all))
    const cases = Object.groupBy(this.#specialFor(problem, candidates), ([, special]) => caseOf(problem, special))
    const idsOf = (kind: keyof typeof cases): readonly ItemId[] => cases[kind]?.map(([id]) => id) ?? []
    const [named, open, others] = [idsOf('named'), idsOf('open'), idsOf('other')]
    const best = ranked(problem, candidates, others)
    // A log may have many errors. If its cause is clear, a fix for another one is only a possible match.
    const own = fingerprints.filter((print) => problem.detail.vague || problem.detail.prints.get(print)?.at === 0)
    const exact = [...best.keys()].filter((id) => candidates.some((one) => one.item === id && isExact(one, own)))
    const special = [...named, ...exact.filter((id) => open.includes(id))]
    const hasCase = open.some((id) => best.get(id)?.why.some(isSameMessage))
    const phrased = this.#closestOf(withPhrase, problem, best, candidates).filter((id) => !others.includes(id))
    const same =
      [special, exact.filter((id) => !others.includes(id)), this.#forAnyName(problem, own, hasCase), phrased].find(
        (ids) => ids.length > 0,
      ) ?? (hasCase ? [] : this.#withSameWording(problem, candidates))
    for (const id of same) {
      const found = best.get(id) ?? { item: id, row: 0, differs: [], confidence: 0 }
      const isCertain = this.verified.has(id) || named.length > 0 || phrased.includes(id)
      const floor = same.length > 1 ? SAME_MIN : isCertain ? KNOWN_MIN : POSSIBLE_MAX
      const confidence = Math.max(found.confidence, floor)
      const differs = named.includes(id) ? [] : found.differs
      best.set(id, { ...found, differs, level: 'near', confidence, band: 'known', why: ['same message'] })
    }
    if (same.length === 0)
      for (const id of this.#forAnyName(problem, fingerprints, hasCase))
        if (!best.has(id)) best.set(id, { ...FOR_OTHER_ERROR, item: id })
    const quoted = same.length < 2 ? onlyQuoted([...best.values()], others) : undefined
    if (quoted)
      best.set(quoted.item, { ...quoted, confidence: Math.max(quoted.confidence, KNOWN_MIN), band: 'known' })
    const hasLikely = best.values().some(({ confidence }) => confidence >= SAME_MIN)
    if (!hasLikely)
      for (const match of this.#byWording(problem, candidates)) {
        const found = best.get(match.item)
        if (!found || found.confidence < match.confidence)
          best.set(match.item, { ...match, differs: found?.differs ?? [] })
      }
    // Weak matches, and fixes for other cases of the message, are shown only if there is nothing better.
    const isWeak = ({ confidence, item }: Match): boolean => confidence < POSSIBLE_MIN || others.includes(item)
    const isGood = ({ confidence, why }: Match): boolean => confidence >= SAME_MIN || why.some(isSameMessage)
    const hasBetter = best.values().some((match) => !isWeak(match) && isGood(match))
    const hasKnown = best.values().some(({ confidence }) => confidence >= KNOWN_MIN)
    const shown = [...best.values()].flatMap((match) => {
      const isOther = others.includes(match.item) && match.level === 'lexical' && !isQuestion(problem)
      const isForeign = this.#isForOtherLanguage(problem, match.item, candidates)
      if (this.#isUnrelated(problem, match, candidates, isForeign)) return []
      const isNeedless = isOther || (isWeak(match) && hasBetter) || (hasKnown && match.confidence < SAME_MIN)
      if (isNeedless && !exact.includes(match.item)) return []
      // The words of a title can meet by chance in a long message.
      const isByChance = match.level === 'lexical' && (same.length > 0 || (!match.isQuoted && !match.isStated))
      const isInPackage = raisingPackage(problem, match.item) !== undefined
      const isCapped = isForeign || isByChance || isInPackage || (special.length > 0 && !special.includes(match.item))
      const fix = this.#items.get(match.item)
      const isLookAlike =
        onlySharesReason(problem, fix?.error?.sample) ||
        editsDependency(problem, fix) ||
        lacksSigns(problem, this.#signs.get(match.item), fix?.error?.sample)
      const cap = isWeak(match) || isLookAlike ? SAME_MIN : isCapped ? POSSIBLE_MAX : 1
      return [{ ...match, confidence: Math.min(match.confidence, cap) }]
    })
    return this.#withReason(problem, this.#inOrder(problem, shown, same), candidates)
  }

  /** Adds the general fix for the system's reason, unless a fix is known. Fixes of the failed program stay before it. */
  #withReason(problem: Problem, matches: readonly Match[], candidates: readonly Candidate[]): readonly Match[] {
    const stated = matches.some(({ confidence }) => confidence >= KNOWN_MIN) ? undefined : statedReason(problem)
    if (!stated) return matches
    const { place, reason } = stated
    const id = idOf(reason.fix)
    if (!this.#items.has(id)) return matches
    const isCloser = ({ confidence, item, why }: Match): boolean => {
      if (place === 'nearby') return confidence >= BY_REASON.nearby
      if (confidence >= POSSIBLE_MAX || (confidence > SAME_MIN && why.some(isSameMessage))) return true
      const isOwn = namesTool(problem, this.#items.get(item)?.error?.tool)
      return isOwn && facesOf(item, candidates).some(({ template }) => reason.says.test(template))
    }
    const found = matches.find(({ item }) => item === id)
    const closer = matches.slice(0, found && matches.indexOf(found)).filter(isCloser)
    const confidence = Math.max(
      found?.confidence ?? 0,
      Math.min(BY_REASON[place], ...closer.map((one) => one.confidence)),
    )
    if (found && found === matches[0] && found.confidence === confidence) return matches
    const band = confidence >= KNOWN_MIN ? 'known' : 'similar'
    const rest = band === 'known' ? [] : matches.filter((one) => one !== found && !closer.includes(one))
    return [
      ...closer,
      { item: id, row: 0, level: 'near', confidence, band, why: ['same reason'], differs: [] },
      ...rest,
    ]
  }

  /** Adds the general fix for the error's cause, unless a fix is likely. */
  #withCause({ detail: { cause } }: Problem, matches: readonly Match[]): readonly Match[] {
    const fix = cause && FIX_BY_CAUSE[cause.id]
    if (!cause || !fix || matches.some(({ confidence }) => confidence >= BY_CAUSE)) return matches
    const item = idOf(fix)
    if (!this.#items.has(item)) return matches
    return [
      { item, row: 0, level: 'near', confidence: BY_CAUSE, band: 'similar', why: [sameCause(cause)], differs: [] },
      ...matches.filter((one) => one.item !== item),
    ]
  }

  /** Returns how the candidates were ranked, before the rules of `matches`. */
  why(problem: Problem): readonly CandidateScores[] {
    return scoreEach(problem, this.#find({ ...problem.query, limit: limitFor(problem) }))
  }

  /** Returns the fixes whose phrase is in the error. */
  #phrasesIn({ detail }: Problem): readonly ItemId[] {
    const { message = '', type = '' } = detail.primary ?? {}
    const text = `${type}: ${message}\n${inWordsOfChrome(message)}`
    return [...this.#phrases].flatMap(([id, phrase]) => (text.includes(phrase) ? id : []))
  }

  /**
   * Returns the closest of the fixes whose phrase is in the error. A closer fix that has no phrase ends the search, because it
   * may be for a special cause with the same words. For the error of a known tool, only a likely one does.
   */
  #closestOf(
    withPhrase: readonly ItemId[],
    { detail }: Problem,
    best: ReadonlyMap<ItemId, Match>,
    candidates: readonly Candidate[],
  ): readonly ItemId[] {
    const isOfTool = detail.primary?.by === 'tool'
    for (const id of [...best.keys(), ...candidates.map(({ item }) => item)]) {
      if (withPhrase.includes(id)) return [id]
      if (!this.#phrases.has(id) && (!isOfTool || (best.get(id)?.confidence ?? 0) >= SAME_MIN)) break
    }
    return []
  }

  /** Returns the general fixes for a distinctive message that has a name where theirs has a path, or the reverse. */
  #withSameWording({ detail }: Problem, candidates: readonly Candidate[]): readonly ItemId[] {
    const { template = '' } = detail.primary ?? {}
    if (!isDistinctive(template)) return []
    const blank = (text: string): string => text.replaceAll('<path>', '<q>')
    return [...new Set(candidates.map(({ item }) => item))].filter(
      (item) =>
        this.#forAnyNames.has(item) &&
        facesOf(item, candidates).some(
          (face) => face.template !== template && blank(face.template) === blank(template),
        ),
    )
  }

  /** Returns the general fixes whose message has nearly the words of this one, in the same order. */
  #byWording({ detail }: Problem, candidates: readonly Candidate[]): readonly Match[] {
    const { template = '', tool = '', type } = detail.primary ?? {}
    // Many programs print a short message such as "no such command".
    const isOfAnyProgram = isDistinctive(template) || (tool === '' && type === undefined)
    return candidates.flatMap(({ item, meta, row }): readonly Match[] => {
      const [theirs] = unpackMeta(meta).faces
      if (!this.#forAnyNames.has(item)) return []
      const isOwn =
        related(theirs.tool, 'shell') || related(tool, theirs.tool) || (type !== undefined && type === theirs.type)
      const similarity = isOfAnyProgram || isOwn ? wordOrderSimilarity(template, theirs.template) : 0
      if (similarity < WORDING_MIN) return []
      const confidence = Math.round(100 * WORDING_CONFIDENCE * similarity) / 100
      return [{ item, row, level: 'lexical', confidence, band: 'similar', why: ['similar message'], differs: [] }]
    })
  }

  /** Returns whether a fix only shares words, and is for another language, product or message. */
  #isUnrelated(
    problem: Problem,
    match: Match,
    candidates: readonly Candidate[],
    isForOtherLanguage: boolean,
  ): boolean {
    if (match.level !== 'lexical' || match.isQuoted) return false
    return (
      isForOtherLanguage ||
      isForOtherProduct(problem, this.#items.get(match.item)) ||
      this.#isForOtherException(problem, match, candidates) ||
      isByValuesOfTest(problem, match, candidates) ||
      isForOtherMessage(problem, match, candidates)
    )
  }

  /** Returns whether the error is in a source file, or is an exception, of another language than the fix is for. */
  #isForOtherLanguage({ detail }: Problem, id: ItemId, candidates: readonly Candidate[]): boolean {
    const { file, language: ofRuntime, type } = detail.primary ?? {}
    const language = languageOf(file) ?? (type && ofRuntime)
    if (!language) return false
    const tool = this.#items.get(id)?.error?.tool ?? ''
    const files = candidates
      .filter(({ item }) => item === id)
      .map(({ meta }) => unpackMeta(meta).shown?.thrower?.file)
    const theirs = [!BUILDS_OTHERS.test(tool) && languageOfTool(tool), ...files.map(languageOf)].filter(
      (one) => typeof one === 'string',
    )
    const hasSample = facesOf(id, candidates).some((face) => languageOfTool(face.tool) === language)
    return !hasSample && theirs.length > 0 && theirs.every((one) => languagesDiffer(language, one))
  }

  /** Returns whether a fix has few words of an exception's message: it matches by the stack, or by a common type. */
  #isForOtherException({ detail }: Problem, match: Match, candidates: readonly Candidate[]): boolean {
    const { item } = match
    const { template = '', type } = detail.primary ?? {}
    if (!type || detail.vague || !isByWords(match)) return false
    const theirs = facesOf(item, candidates).map((face) => face.template)
    const words = wordsOf(template)
    if (words.length === 0 || theirs.some((one) => one.includes(' ') && template.startsWith(one))) return false
    return shareInText(words, [this.#items.get(item)?.title, ...theirs].join('\n')) < MESSAGE_SHARE_MIN
  }

  /** Returns the fixes for this message that apply to any name. `hasCase`: a special case may fit. */
  #forAnyName({ detail }: Problem, fingerprints: readonly string[], hasCase: boolean): readonly ItemId[] {
    const { by, code, template = '', tool, type } = detail.primary ?? {}
    // A distinctive message is the same problem, whichever client prints it.
    const isSpecific = !hasCase && isDistinctive(template)
    const isTyped = isSpecific || code !== undefined || (!tool && !type)
    const isOfKnownProgram = by === 'tool' || isUnixProgram(tool ?? '')
    const fits = (id: ItemId, print: string): boolean =>
      (isTyped || levelOf(print) !== 'message') && (!isOfKnownProgram || isSpecific || this.#isFor(id, tool ?? ''))
    // Any client passes on the messages of a database, also short ones, and a compiler's may have lost its code.
    const isPassedOn = (id: ItemId): boolean => {
      const language = languageOfTool(this.#items.get(id)?.error?.tool ?? '')
      const isOwn = (tool === 'tsc' || tool === 'dart') && language === languageOfTool(tool)
      return !hasCase && (language === 'sql' || isOwn)
    }
    const byCode = fingerprints.filter(
      (print) => !hasCase && levelOf(print) === 'code' && detail.prints.get(print)?.at === 0,
    )
    return (
      [...generalFingerprints(fingerprints, () => type), ...byCode]
        .map((print) => (this.#general.get(keyOf(print)) ?? []).filter((id) => isPassedOn(id) || fits(id, print)))
        .find((ids) => ids.length > 0) ?? []
    )
  }

  /**
   * Returns whether a fix can apply to errors of the program: "cat: x: Permission denied" is not an error of a
   * script.
   */
  #isFor(id: ItemId, program: string): boolean {
    const { sample: text = '', tool = '' } = this.#items.get(id)?.error ?? {}
    const { by, tool: printedBy, type } = understand({ text }).detail.primary ?? {}
    return (by === 'tool' && printedBy === program) || type !== undefined || related(tool, program)
  }

  /** Sorts the matches. `same`: the fixes for the same message, which come first. */
  #inOrder(problem: Problem, matches: readonly Match[], same: readonly ItemId[]): readonly Match[] {
    const hasPreference = isQuestion(problem)
    const weightOf = ({ confidence, item }: Match): number => {
      if (confidence >= KNOWN_MIN || same.includes(item)) return FIRST
      const fix = hasPreference && this.#items.get(item)
      return confidence + (fix ? preference(problem.detail.excerpt, fix, this.#rarities.get(item) ?? 0) : 0)
    }
    const weights = new Map(matches.map((match) => [match, weightOf(match)]))
    const weight = (match: Match): number => weights.get(match) ?? 0
    return matches.toSorted((a, b) => weight(b) - weight(a) || b.confidence - a.confidence)
  }
}

/** Returns whether a fingerprint belongs to a later error of the same tool with another code. */
function isOfOtherError({ detail, occurrences }: Problem, print: string): boolean {
  const [first, other] = [occurrences[0], occurrences[detail.prints.get(print)?.at ?? 0]]
  return (
    detail.primary?.strong === true && other?.tool === first?.tool && (other?.code ?? first?.code) !== first?.code
  )
}

/** Returns whether tsc or rustc rejects an installed package, and the fix changes neither versions nor settings. */
const editsDependency = ({ detail, primary }: Problem, fix: Item | undefined): boolean =>
  /^(?:E|TS)\d+$/.test(primary?.code ?? '') &&
  /node_modules|cargo[/\\]registry/.test(/--> \S+/.exec(detail.ownLines)?.[0] ?? primary?.file ?? '') &&
  !/install|updat|version|tsconfig|"\w+": |feature|rustup/i.test(fix?.solution?.action ?? '')

/**
 * For a long text in which no error was read, returns only the candidates whose message it repeats. The log of a
 * successful build has the words of some fix by chance.
 */
function onlyRepeated({ detail }: Problem, candidates: readonly Candidate[]): readonly Candidate[] {
  if (detail.primary !== null || detail.context.split('\n').length <= UNREAD_LINES_MAX) return candidates
  const isRepeated = (part: string): boolean => part.length >= REPEATED_CHARS_MIN && detail.context.includes(part)
  return candidates.filter(({ meta }) =>
    unpackMeta(meta).faces.some(({ template }) => template.split(/<[a-z]+>|: /).some(isRepeated)),
  )
}

/** Returns whether the text lacks most words of each message of a weak match. */
function isForOtherMessage(problem: Problem, match: Match, candidates: readonly Candidate[]): boolean {
  const { excerpt, primary } = problem.detail
  if (!primary?.template || primary.by === 'whole' || isQuestion(problem) || !isByWords(match)) return false
  return facesOf(match.item, candidates).every(
    ({ template, type = '' }) => shareInText(wordsOf(template || type), excerpt) < TEXT_SHARE_MIN,
  )
}

/** Returns whether a fix that is for no assertion matches a failed one: the compared values may have any words. */
const isByValuesOfTest = ({ detail }: Problem, match: Match, candidates: readonly Candidate[]): boolean =>
  detail.assertion !== undefined &&
  isByWords(match) &&
  !candidates.some(({ item, meta }) => item === match.item && unpackMeta(meta).shown?.assertion)

/** Returns whether a match is weak, and rests only on words that it shares with the text. */
const isByWords = ({ confidence, isQuoted, isStated, level }: Match): boolean =>
  level === 'lexical' && !isQuoted && !isStated && confidence < QUOTED_MIN

const wordsOf = (template: string): readonly string[] => distinctTerms(template.replaceAll(/<[a-z]+>/g, ' '))

/** Returns the errors of a fix, as far as they are among the candidates. */
const facesOf = (item: ItemId, candidates: readonly Candidate[]) =>
  candidates.flatMap((one) => (one.item === item ? unpackMeta(one.meta).faces : []))

const limitFor = (problem: Problem): number => (isBroad(problem) ? BROAD_CANDIDATES : CANDIDATES)

/** Returns whether a fix matches only by the text around a clear error. */
const isBeside = ({ detail }: Problem, { isAround, isQuoted, level }: Match): boolean =>
  !detail.vague && isAround === true && !isQuoted && level === 'lexical'

/**
 * Ranks the candidates. The lead over the next one is a feature, and neither `others` nor a fix that leads by the text
 * around the error count as the next.
 */
function rankApart(problem: Problem, candidates: readonly Candidate[], others: readonly ItemId[]): readonly Match[] {
  const all = rank(problem, candidates, isBroad(problem) ? BROAD_CANDIDATES : undefined)
  const [first] = all
  const isApart = ({ item }: Pick<Match, 'item'>): boolean =>
    others.includes(item) || (item === first?.item && isBeside(problem, first))
  const fitting = candidates.filter((one) => !isApart(one))
  if (fitting.length === candidates.length) return all
  return [...rank(problem, fitting), ...all.filter(isApart)]
}

/** Returns the best match of each fix that is close enough. `others`: the fixes for other cases of a message. */
function ranked(problem: Problem, candidates: readonly Candidate[], others: readonly ItemId[]): Map<ItemId, Match> {
  const isShortQuestion = isQuestion(problem)
  const best = new Map<ItemId, Match>()
  const matches = rankApart(problem, candidates, isShortQuestion ? [] : others)
  const isRelated = (match: Match): boolean => !isBeside(problem, match) || match.confidence >= AROUND_MIN
  const near = matches.filter(({ confidence }) => confidence >= POSSIBLE_MIN)
  // If no fix is about the message, one for another line of the text will do.
  const shown = near.some(isRelated) ? matches.filter(isRelated) : near.filter(({ isStated }) => isStated)
  for (const match of matches) {
    const first = best.get(match.item) ?? match
    const least = first.why.includes('similar words') ? WORDS_ONLY_MIN : POSSIBLE_MIN
    const isClose = first.confidence >= least && shown.some(({ item }) => item === match.item)
    if (isShortQuestion ? first.confidence >= PLAIN_CONFIDENCE : isClose)
      best.set(match.item, match.isQuoted ? { ...first, isQuoted: true } : first)
  }
  for (const [id, match] of best)
    if (isBeside(problem, match) && !isShortQuestion)
      best.set(id, { ...match, confidence: Math.min(match.confidence, FOR_OTHER_ERROR.confidence) })
  return best
}

/** Returns the best match, if the error repeats its message and that of no other likely fix. */
function onlyQuoted(matches: readonly Match[], excluded: readonly ItemId[]): Match | undefined {
  const [only, second] = matches
    .filter(({ isQuoted, item }) => isQuoted && !excluded.includes(item))
    .toSorted((a, b) => b.confidence - a.confidence)
  const floor = Math.max(QUOTED_MIN, ...matches.map(({ confidence }) => confidence))
  return only && (second?.confidence ?? 0) < SAME_MIN && only.confidence >= floor ? only : undefined
}

const isSameMessage = (reason: string): boolean => reason.startsWith('same message')

/** Returns whether a candidate has the message of the error with the same names. */
const isExact = ({ fingerprints }: Candidate, asked: readonly string[]): boolean =>
  fingerprints.some((print) => asked.includes(print) && ['exact', 'param'].includes(levelOf(print) ?? ''))
