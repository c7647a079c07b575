import { clausesDiffer, lazily } from '../../common/index.ts'
import type { Param } from '../occurrence.ts'
import { related } from '../parse/all.ts'
import { isExit } from '../parse/noise.ts'
import type { Shown, Variant } from '../search/meta.ts'
import { FOREIGN, FOREIGN_MISSING } from '../text/translated.ts'
import type { Detail } from '../understand.ts'
import { hidesTest, isCommonAssertion, isSameAssertion, showsTest } from './assertion.ts'
import { FAULT, isGeneric, isStockPhrase, lacksReason, REFUSAL, VERDICT } from './generic.ts'
import {
  decidingParams,
  ENV_VARIABLE,
  fileName,
  hasNames,
  isPackageFolder,
  namesChecksum,
  namesDiffer,
  phrasesDiffer,
  sharesName,
  stageOf,
  symbolsDiffer,
} from './names.ts'
import { notesComparer } from './notes.ts'
import {
  amountOf,
  comparisonOf,
  errorNumber,
  hasUnrelatedPort,
  highestVersion,
  reportingService,
  unreachedService,
} from './numbers.ts'
import { isLocalLookup, showsClient } from './peer.ts'
import { SHARED_REASON_WEIGHT_MIN } from './same-problem.ts'
import { statementsDiffer } from './statements.ts'
import {
  areSameTemplate,
  differ,
  differInNegation,
  differInOneWord,
  differInReason,
  DISTINCTIVE_WEIGHT_MIN,
  hashesOf,
  hasWord,
  isDistinctive,
  REASON,
  replacedWords,
  shareIn,
  similarity,
  stableWords,
  templateWords,
  unpackWords,
  weightOf,
} from './words.ts'

/** One variant of an item, with the facts that the look-alike test needs. */
export interface Compared {
  readonly variant: Variant
  /** The item's own error; differs from `variant` when that was reported by someone else. */
  readonly own: Variant
  readonly shown: Shown
  /** All words of the item, and the share of the question's words among them. */
  readonly words: ReadonlySet<number>
  readonly around: number
  /** The asked message equals the item's, including names and numbers. */
  readonly isExact: boolean
  /** The item is reported to work for this message with these names, or with many different names. */
  readonly isConfirmed: boolean
  /** The asked error is the item's, with another file or name of the user's own: see `renamedTest`. */
  readonly isRenamed: boolean
}

/** A message whose first file is missing. */
const MISSING_FILE =
  /^[^<]{0,200}(?:(?:not|n't|unable to) (?:find|resolve)(?: (?!in |at |from )[a-z]{1,12}){0,2}:? <path>|<path>:? (?:file |was )?(?:not found|does not exist|no such file))/i
/** An asset that TypeScript has no declaration for. The file itself is not missing. */
const UNDECLARED_ASSET = /\.(?:svg|png|jpe?g|gif|webp|s?css|less|vue|svelte|mdx?)' or its corresponding type/
/** Share of the text's words that an item with the same verdict must have. */
const AROUND_MIN = 0.9
/** Share of the text's words that an item from the same program and place has. */
const SAME_PLACE_MIN = 0.7
/** Similarity from which two messages may be one in the words of two versions. */
const REWORDED_MIN = 0.9
/** An environment variable as the key of a `KeyError`. It is missing in every file that reads it. */
const VARIABLE_KEY = new RegExp(`^'${ENV_VARIABLE}'$`)
/** A limit of PHP that is reached in an installed package. The file differs from run to run. */
const LIMIT_IN_PACKAGE = /(?:memory size|execution time) of \d.{1,100}? in (?:phar:|.{0,300}?[/\\]vendor[/\\])/
/** Messages about a wrong value or a missed deadline, as tests and parsers print them. They do not say why. */
const UNEXPECTED = /assert|expect|timed? ?out/i
const THROWS = /\b(?:raise|throw new) [\w.]{1,80}\(/
/** An item is about such a message in general if the error has this share of its title's words. */
const TITLED_MIN = 0.4
/** Maven's summaries, which refer to a reason further up. Without that reason, the context is always the same. */
const MAVEN_SUMMARY = /^(?:some enforcer rules have failed|there \w+ test failures)/i
/** Share of detail words that both errors must have. */
const NOTES_MIN = 0.4

/** Returns a test for items whose error resembles that of the question, but whose fix may be for another problem. */
export function lookAlikeTest(detail: Detail): (compared: Compared) => boolean {
  const { assertion, excerpt, notes, peer, primary, statements, vocabulary, thrower } = detail
  const { message = '', params = [], template = '', tool, type } = primary ?? {}
  const text = `${message}\n${excerpt}`.toLowerCase()
  const asked = templateWords(template)
  const deciding = decidingParams(primary)
  const [version, amount, reporter] = [highestVersion(detail), amountOf(detail), reportingService(detail)]
  const [service, isLocal] = [unreachedService({ params, template }), isLocalLookup({ params, template })]
  const isMissing =
    (MISSING_FILE.test(template) && !UNDECLARED_ASSET.test(message)) ||
    FOREIGN_MISSING.test(template) ||
    (REASON.test(template) && FOREIGN.test(template))
  const target = REFUSAL.test(template) || isMissing || (primary && isExit(primary)) ? targetOf(params) : undefined
  const isBareReason = REASON.test(template) && params.length === 0
  const subjects = REASON.test(template) ? params.map(({ value }) => fileName(value)) : []
  const isVerdict = VERDICT.test(template)
  const isFault =
    !assertion &&
    FAULT.test(`${type}: ${message}`) &&
    !LIMIT_IN_PACKAGE.test(excerpt) &&
    !(type === 'KeyError' && VARIABLE_KEY.test(message))
  // A quoted expression, `left == right`, is no name.
  const isNameless = namesChecksum(params.filter(({ value }) => !value.includes(' '))) === undefined
  const notesDecide = tool === 'tsc' || message.endsWith(':') || lacksReason(template) || !hasNames(params)
  const shareOfNotes = notesComparer(notes, vocabulary)
  const [mark, action, number] = [markOf(template), refusedAction(template), errorNumber(detail)]
  const [comparison, stage] = [comparisonOf({ params, template }), stageOf(params)]
  const isMavenSummary = MAVEN_SUMMARY.test(template)
  const hasManyCauses = lazily(() => isGeneric({ message, tool, type }))
  // Without a file, only the text around a generic message tells which problem it is.
  const needsContext = (): boolean => thrower === undefined && hasManyCauses()
  const needsLocation = (): boolean =>
    isNameless &&
    (weightOf(asked) < SHARED_REASON_WEIGHT_MIN || UNEXPECTED.test(`${type}: ${message}`) || hasManyCauses())
  const messageWords = new Set(hashesOf(detail.message))
  const hasContext = weightOf([...vocabulary]) - weightOf([...messageWords]) >= DISTINCTIVE_WEIGHT_MIN

  // Every test runner prints the name of the failed test somewhere, also one whose heading no rule reads.
  const surroundings = lazily(() => stableWords(detail.context))
  const hasSameWords = (words: ReadonlySet<number>): boolean => surroundings().every((word) => words.has(word))
  const needsSameWords = primary !== null && !assertion && hidesTest(primary)

  // The text shows the statement that spells the message out, so it is the same one after lines have moved.
  const isSpelledOut =
    isDistinctive(template) && excerpt.split('\n').some((line) => THROWS.test(line) && line.includes(message))

  /** A captured fix is for one line: the next failed test in that file has the same message but another cause. */
  const hasOtherLocation = ({ fix, line, thrower: theirs }: Shown): boolean =>
    (theirs?.file !== thrower?.file || (fix !== undefined && line !== primary?.line && !isSpelledOut)) &&
    (fix === 'edit' || isFault || (fix === 'seen' && needsLocation()))

  /** Files such as `views.py` and `main.rs` have many places with the same fault, and many folders have such a file. */
  const hasOtherRoutine = ({ thrower: theirs }: Shown): boolean =>
    isFault &&
    (thrower?.routine !== undefined && theirs?.routine !== undefined
      ? thrower.routine !== theirs.routine
      : differ(thrower?.line, theirs?.line))

  /** The fix is for another assertion. An outcome does not say in which test a fix worked. */
  const hasOtherTest = ({ isConfirmed, isExact, own, shown, variant, words }: Compared): boolean => {
    if (!assertion) return false
    if (variant !== own) return !isConfirmed && isCommonAssertion(variant.template, variant.type, true)
    // A fix that has a title about the message, and shows no test, is advice for any test.
    if (!shown.assertion || (!showsTest(shown.assertion) && !shown.isUntitled && shown.titled >= TITLED_MIN))
      return false
    // An assertion without a message has no exact fingerprint.
    const areEmpty = message === '' && variant.template === ''
    const signs = { isAlike: hasSameWords(words), isExact: isExact || areEmpty, params }
    return !isSameAssertion(assertion, shown.assertion, signs)
  }

  /** Two different messages give a reason of the operating system for different files: `Python.h` and `gcc`. */
  const hasOtherSubject = ({ variant }: Compared): boolean =>
    subjects.length > 0 &&
    variant.params.length > 0 &&
    variant.template !== template &&
    REASON.test(variant.template) &&
    !variant.params.some(({ value }) => subjects.includes(fileName(value)))

  /** Another client made the connection. A fix without a title also needs the text to show a client or an address. */
  const hasOtherPeer = ({ shown, variant, own }: Compared): boolean =>
    variant === own &&
    (showsClient(peer)
      ? differ(peer, shown.peer)
      : showsClient(shown.peer) && shown.isUntitled === true && params.length === 0)

  const hasSameClient = (shown: Shown): boolean =>
    (showsClient(peer) && peer === shown.peer) || (reporter !== undefined && reporter === shown.service)

  /** The port of a failed connection shows another service. */
  const hasOtherPort = ({ isConfirmed, own, shown }: Compared): boolean =>
    (service !== undefined && differ(service, unreachedService(own))) ||
    (!isConfirmed && !hasSameClient(shown) && hasUnrelatedPort({ params, template }, own))

  /** The title is about the message in general. Words of a missing file, or of the source that threw a fault, do not count. */
  const isAboutMessage = ({ isUntitled, thrower: theirs, title, titled }: Shown): boolean => {
    const isInOwnCode = isFault && theirs?.line !== undefined
    const words = target === undefined ? isInOwnCode && messageWords : new Set(templateWords(`${type} ${template}`))
    return !isUntitled && (words ? shareIn(unpackWords(title), words) : titled) >= TITLED_MIN
  }

  /** The message has many causes, and its context differs. */
  const hasOtherCause = ({ around, variant, isConfirmed, isExact, shown, words }: Compared): boolean =>
    !isAboutMessage(shown) &&
    ((isBareReason && !isExact) ||
      (target !== undefined && !isConfirmed && differ(target, targetOf(variant.params))) ||
      ((isVerdict || VERDICT.test(variant.template) || (isFault && thrower === undefined)) && around < AROUND_MIN) ||
      (shown.fix === 'seen' && (!hasContext || around < AROUND_MIN) && needsContext()) ||
      (needsSameWords && !hasSameWords(words)) ||
      hasOtherRoutine(shown) ||
      hasOtherLocation(shown))

  /** A fix that names JWT_SECRET is wrong for SENTRY_DSN, even if someone changed the name and reported success. */
  const isForOtherWord = (own: Variant, { bound }: Shown): boolean => {
    const theirs = replacedWords(template, own.template)?.[1].toLowerCase()
    return theirs !== undefined && bound.includes(theirs) && !hasWord(text, theirs)
  }

  /** The fix is meant for another value, or the same message has other names or detail lines. */
  const hasOtherValues = ({ variant, isConfirmed, isExact, isRenamed, own, shown }: Compared): boolean => {
    const isSame = areSameTemplate(variant.template, template)
    // Errors that others reported are stored without names, so the names of the item's own error are compared.
    if (variant !== own)
      return isSame && ((!isConfirmed && !sharesName(deciding, own.params)) || isForOtherWord(own, shown))
    return (
      shown.bound.some((value) => !hasWord(text, value)) ||
      (isSame && comparison !== undefined && differ(comparison, comparisonOf(variant))) ||
      differ(number, shown.number) ||
      (!isConfirmed && stage !== undefined && differ(stage, stageOf(variant.params))) ||
      (isSame &&
        !isConfirmed &&
        ((!isRenamed && !isExact && namesDiffer(deciding, variant.params)) ||
          phrasesDiffer(deciding, variant.params) ||
          symbolsDiffer(primary, deciding, variant.params))) ||
      (notesDecide && notes.length > 0 && shareOfNotes(shown.notes) < NOTES_MIN)
    )
  }

  /** The message is the same, but the sentences below it give another reason. */
  const hasOtherReason = ({ own, shown, variant, words }: Compared): boolean => {
    if (variant !== own || !shown.statements || !areSameTemplate(variant.template, template)) return false
    const theirs = shown.statements.map(([place, packed]) => ({ place, words: unpackWords(packed) }))
    return statementsDiffer({ statements, words: vocabulary }, { statements: theirs, words })
  }

  /** A message with the same code may be a translation. */
  const hasSameCode = ({ code }: Variant): boolean => code !== undefined && code === primary?.code

  /**
   * A program prints one message for one fault. So other words in the same place, of the same type or about the same
   * name are another error.
   */
  const isNextError = ({ around, shown, variant }: Compared): boolean => {
    const isInSameFile = thrower?.line !== undefined && thrower.file === shown.thrower?.file && !hasSameCode(variant)
    const isInSamePlace = (around >= SAME_PLACE_MIN || isInSameFile) && tool !== '' && tool === variant.tool
    const hasSameType = type !== undefined && type === variant.type && !hasSameCode(variant)
    const theirs = templateWords(variant.template)
    const hasSameSubject =
      hasNames(params) &&
      hasNames(variant.params) &&
      sharesName(params, variant.params) &&
      tool !== '' &&
      related(tool ?? '', variant.tool) &&
      !hasSameCode(variant)
    if (!isInSamePlace && !((hasSameType || hasSameSubject) && theirs.some((word) => !vocabulary.has(word))))
      return false
    const isContained = asked.every((word) => theirs.includes(word)) || theirs.every((word) => asked.includes(word))
    return !isContained && similarity(asked, theirs) < REWORDED_MIN
  }

  /** A fix that was shared with only a stock phrase, "permission denied", does not show which error it is for. */
  const isForPhrase = ({ isConfirmed, own, shown, variant }: Compared): boolean =>
    variant === own &&
    !isConfirmed &&
    shown.isUntitled === true &&
    isStockPhrase(variant) &&
    !areSameTemplate(variant.template, template)

  return (compared) => {
    const theirs = templateWords(compared.variant.template)
    return (
      isMavenSummary ||
      differ(version, compared.shown.version) ||
      amount >= (compared.shown.limit ?? Infinity) ||
      differ(reporter, compared.shown.service) ||
      hasOtherPeer(compared) ||
      (compared.variant === compared.own && differ(isLocal, isLocalLookup(compared.variant))) ||
      hasOtherPort(compared) ||
      (mark !== undefined && differ(mark, markOf(compared.variant.template))) ||
      (action !== undefined && differ(action, refusedAction(compared.variant.template))) ||
      hasOtherSubject(compared) ||
      hasOtherCause(compared) ||
      hasOtherTest(compared) ||
      hasOtherValues(compared) ||
      hasOtherReason(compared) ||
      isNextError(compared) ||
      isForPhrase(compared) ||
      (!hasSameCode(compared.variant) && clausesDiffer(template, compared.variant.template)) ||
      differInNegation(template, compared.variant.template) ||
      (differInReason(asked, theirs) && !theirs.every((word) => messageWords.has(word))) ||
      differInOneWord(template, compared.variant.template, vocabulary, compared.words)
    )
  }
}

/**
 * Tokens that identify the problem but have little or no weight: an HTTP status, an operator, a missing semicolon, a
 * carriage return after `#!`, the first byte of a file format, the state of a file.
 */
const MARK =
  /\b[45]\d\d\b|^expected (?:semicolon|<q>)|^<q> expected|with an explicit deny|because no(?= \S+ policy)|(?<=decode byte )(?:0x\w\w|<id>)|(?<= for )[-+*/%|&^@]{1,2}=?(?=:)|(?:\^M)?(?=: bad interpreter)|: (?:No such file or directory|File exists|(?:Is|Not) a directory)$/
const markOf = (template: string): string | undefined => MARK.exec(template)?.[0]

/** Returns the action that AWS has refused: `s3:PutObject`. */
const refusedAction = (template: string): string | undefined => /(?<=to perform: )[\w-]{1,40}:\w+/.exec(template)?.[0]

/**
 * Returns the host of the first address, or the name of the first file. The system's files below `/usr` count as one,
 * and a file of an installed package differs from one of the project with its name.
 */
function targetOf(params: readonly Param[]): string | undefined {
  const { kind, value } = params.find((one) => one.kind === 'path' || one.kind === 'url') ?? {}
  const parts = value?.split(/[/\\]/).filter(Boolean)
  if (kind === 'url') return parts?.[1]
  if (/^\/usr\/(?!src\/)/.test(value ?? '')) return '/usr'
  return parts?.some(isPackageFolder) ? `installed ${parts.at(-1)}` : parts?.at(-1)
}
