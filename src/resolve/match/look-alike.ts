import { clausesDiffer, lazily } from '../../common/index.ts'
import type { Occurrence, Param } from '../occurrence.ts'
import { related } from '../parse/all.ts'
import { isCommonAssertion } from '../parse/failed-tests.ts'
import { isExit } from '../parse/noise.ts'
import type { Shown, Variant } from '../search/meta.ts'
import { FOREIGN, FOREIGN_MISSING } from '../text/translated.ts'
import type { Detail } from '../understand.ts'
import { hidesTest, isSameAssertion, showsTest } from './assertion.ts'
import { isFault, isGeneric, isStockPhrase, lacksReason, REFUSAL, VERDICT } from './generic.ts'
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
import { haveSameReason, SHARED_REASON_WEIGHT_MIN } from './same-problem.ts'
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

/*
 * A look-alike is an item whose error resembles the asked one, but whose fix may be for another problem. Each mark below
 * reads the asked error once, and returns a test for the items.
 */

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

/** The fields of the asked error; empty if the text has none. */
type Asked = Pick<Occurrence, 'message' | 'params' | 'template' | 'tool' | 'type'>
type Test = (compared: Compared) => boolean

const MARKS = [
  missingError,
  otherNumber,
  otherService,
  otherSubject,
  otherCause,
  otherTest,
  otherNames,
  otherLinesBelow,
  nextError,
  otherStatement,
  otherWording,
]

/** Returns a test for whether an item has any mark of a look-alike. */
export function lookAlikeTest(detail: Detail): Test {
  const { message = '', params = [], template = '', tool = '', type } = detail.primary ?? {}
  const tests = MARKS.map((mark) => mark(detail, { message, params, template, tool, type }))
  return (compared) => tests.some((test) => test(compared))
}

/** The text does not show its error, so any fix is a guess. */
function missingError({ lacksError }: Detail): Test {
  return ({ shown }) => lacksError && !shown.leadsToError
}

/** Another version or error number, an amount above the limit that the fix sets, or too many for too few. */
function otherNumber(detail: Detail, error: Asked): Test {
  const [version, amount, number] = [highestVersion(detail), amountOf(detail), errorNumber(detail)]
  const comparison = comparisonOf(error)
  const hasOtherComparison = (own: Variant): boolean =>
    comparison !== undefined && areSameTemplate(own.template, error.template) && differ(comparison, comparisonOf(own))
  return ({ own, shown, variant }) =>
    differ(version, shown.version) ||
    amount >= (shown.limit ?? Infinity) ||
    (variant === own && (differ(number, shown.number) || hasOtherComparison(own)))
}

/** Another service reported the error, or a connection to another one failed. */
function otherService(detail: Detail, error: Asked): Test {
  const { peer } = detail
  const [reporter, service, isLocal] = [reportingService(detail), unreachedService(error), isLocalLookup(error)]

  /** Another client made the connection. A fix without a title also needs the text to show a client or an address. */
  const hasOtherPeer = (shown: Shown): boolean =>
    showsClient(peer)
      ? differ(peer, shown.peer)
      : showsClient(shown.peer) && shown.isUntitled === true && error.params.length === 0

  const hasSameClient = (shown: Shown): boolean =>
    (showsClient(peer) && peer === shown.peer) || (reporter !== undefined && reporter === shown.service)

  return ({ isConfirmed, own, shown, variant }) =>
    differ(reporter, shown.service) ||
    (variant === own && (hasOtherPeer(shown) || differ(isLocal, isLocalLookup(own)))) ||
    (service !== undefined && differ(service, unreachedService(own))) ||
    (!isConfirmed && !hasSameClient(shown) && hasUnrelatedPort(error, own))
}

/** Two different messages give a reason of the operating system for different files: `Python.h` and `gcc`. */
function otherSubject(_: Detail, { params, template }: Asked): Test {
  const subjects = REASON.test(template) ? params.map(({ value }) => fileName(value)) : []
  return ({ variant }) =>
    subjects.length > 0 &&
    variant.params.length > 0 &&
    variant.template !== template &&
    REASON.test(variant.template) &&
    !variant.params.some(({ value }) => subjects.includes(fileName(value)))
}

/** Share of the text's words that an item with the same verdict must have. */
const AROUND_MIN = 0.9
/** An item is about such a message in general if the error has this share of its title's words. */
const TITLED_MIN = 0.4

/** The message has many causes, and its file, its place or the text around it differs. */
function otherCause(detail: Detail, error: Asked): Test {
  const { assertion, primary, thrower, vocabulary } = detail
  const { params, template, type } = error
  const target = isAboutTarget(error) ? targetOf(params) : undefined
  const isBareReason = REASON.test(template) && params.length === 0
  const isCommon = isCommonFault(detail, error)
  const isGenericError = lazily(() => isGeneric(error))
  const hasOtherPlace = otherPlaceTest(detail, error, isCommon, isGenericError)
  // Without a file, only the text around a fault or a generic message tells which problem it is.
  const needsContext = VERDICT.test(template) || (isCommon && thrower === undefined)
  const messageWords = new Set(hashesOf(detail.message))
  const hasContext = weightOf([...vocabulary]) - weightOf([...messageWords]) >= DISTINCTIVE_WEIGHT_MIN
  const needsSameWords = primary !== null && !assertion && hidesTest(primary)
  const hasSameWords = sameWordsTest(detail)

  /** The title is about the message in general. Words of a missing file, or of the source that threw a fault, do not count. */
  const isAboutMessage = ({ isUntitled, thrower: theirs, title, titled }: Shown): boolean => {
    const isInOwnCode = isCommon && theirs?.line !== undefined
    const words = target === undefined ? isInOwnCode && messageWords : new Set(templateWords(`${type} ${template}`))
    return !isUntitled && (words ? shareIn(unpackWords(title), words) : titled) >= TITLED_MIN
  }

  return ({ around, isConfirmed, isExact, shown, variant, words }) =>
    !isAboutMessage(shown) &&
    ((isBareReason && !isExact) ||
      (target !== undefined && !isConfirmed && differ(target, targetOf(variant.params))) ||
      ((needsContext || VERDICT.test(variant.template)) && around < AROUND_MIN) ||
      (shown.fix === 'seen' && (!hasContext || around < AROUND_MIN) && thrower === undefined && isGenericError()) ||
      (needsSameWords && !hasSameWords(words)) ||
      hasOtherPlace(shown))
}

/** A message whose first file is missing. */
const MISSING_FILE =
  /^[^<]{0,200}(?:(?:not|n't|unable to) (?:find|resolve)(?: (?!in |at |from )[a-z]{1,12}){0,2}:? <path>|<path>:? (?:file |was )?(?:not found|does not exist|no such file))/i
/** An asset that TypeScript has no declaration for. The file itself is not missing. */
const UNDECLARED_ASSET = /\.(?:svg|png|jpe?g|gif|webp|s?css|less|vue|svelte|mdx?)' or its corresponding type/

/** Returns whether an error is about a file or an address that is refused or missing, or about a program that ended. */
function isAboutTarget(error: Asked): boolean {
  const { message, template } = error
  const isMissing =
    (MISSING_FILE.test(template) && !UNDECLARED_ASSET.test(message)) ||
    FOREIGN_MISSING.test(template) ||
    (REASON.test(template) && FOREIGN.test(template))
  return REFUSAL.test(template) || isMissing || isExit(error)
}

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

/** An environment variable as the key of a `KeyError`. It is missing in every file that reads it. */
const VARIABLE_KEY = new RegExp(`^'${ENV_VARIABLE}'$`)
/** A limit of PHP that is reached in an installed package. The file differs from run to run. */
const LIMIT_IN_PACKAGE = /(?:memory size|execution time) of \d.{1,100}? in (?:phar:|.{0,300}?[/\\]vendor[/\\])/

/** Returns whether an error is a fault that any program can have, so that only its place identifies it. */
const isCommonFault = ({ assertion, excerpt }: Detail, { message, type }: Asked): boolean =>
  !assertion &&
  isFault({ message, type }) &&
  !LIMIT_IN_PACKAGE.test(excerpt) &&
  !(type === 'KeyError' && VARIABLE_KEY.test(message))

/** Messages about a wrong value or a missed deadline, as tests and parsers print them. They do not say why. */
const UNEXPECTED = /assert|expect|timed? ?out/i
const THROWS = /\b(?:raise|throw new) [\w.]{1,80}\(/

/** Returns a test for whether a fault, a patch or a captured command is for another place in the code. */
function otherPlaceTest(
  { assertion, excerpt, primary, thrower }: Detail,
  { message, params, template, type }: Asked,
  isCommon: boolean,
  isGenericError: () => boolean,
): (shown: Shown) => boolean {
  // A quoted expression, `left == right`, is no name.
  const isNameless = namesChecksum(params.filter(({ value }) => !value.includes(' '))) === undefined
  const isShort = weightOf(templateWords(template)) < SHARED_REASON_WEIGHT_MIN
  const isUnexpected = UNEXPECTED.test(`${type}: ${message}`)
  const needsLocation = (): boolean => isNameless && (isShort || isUnexpected || isGenericError())
  // The text shows the statement that spells the message out, so it is the same one after lines have moved.
  const isSpelledOut =
    isDistinctive(template) && excerpt.split('\n').some((line) => THROWS.test(line) && line.includes(message))

  /** An exception is the same one after lines have moved if its function is the same, or else its names. */
  const isSameException = (theirs: Shown['thrower']): boolean => {
    if (type === undefined || assertion || isUnexpected || differ(theirs?.routine, thrower?.routine)) return false
    return !isNameless || [theirs, thrower].every((one) => one?.routine !== undefined && one.routine !== '<module>')
  }

  /** Any other captured fix is for one line: the next failed test in that file has the same message but another cause. */
  const hasOtherLocation = ({ fix, line, thrower: theirs }: Shown): boolean => {
    const hasOtherLine = fix !== undefined && line !== primary?.line && !isSpelledOut && !isSameException(theirs)
    return (
      (theirs?.file !== thrower?.file || hasOtherLine) &&
      (fix === 'edit' || isCommon || (fix === 'seen' && needsLocation()))
    )
  }

  /** Files such as `views.py` and `main.rs` have many places with the same fault, and many folders have such a file. */
  const hasOtherRoutine = ({ thrower: theirs }: Shown): boolean =>
    thrower?.routine !== undefined && theirs?.routine !== undefined
      ? thrower.routine !== theirs.routine
      : differ(thrower?.line, theirs?.line)

  return (shown) => (isCommon && hasOtherRoutine(shown)) || hasOtherLocation(shown)
}

/**
 * Returns a test for whether an item has all words around the error. Every test runner prints the name of the failed
 * test somewhere, also one whose heading no rule reads.
 */
function sameWordsTest({ context }: Detail): (words: ReadonlySet<number>) => boolean {
  const surroundings = lazily(() => stableWords(context))
  return (words) => surroundings().every((word) => words.has(word))
}

/** The fix is for another assertion. An outcome does not say in which test a fix worked. */
function otherTest(detail: Detail, { message, params }: Asked): Test {
  const { assertion } = detail
  if (!assertion) return () => false
  const hasSameWords = sameWordsTest(detail)
  return ({ isConfirmed, isExact, own, shown, variant, words }) => {
    if (variant !== own) return !isConfirmed && isCommonAssertion(variant.template, variant.type, true)
    // A fix that has a title about the message, and shows no test, is advice for any test.
    if (!shown.assertion || (!showsTest(shown.assertion) && !shown.isUntitled && shown.titled >= TITLED_MIN))
      return false
    // An assertion without a message has no exact fingerprint.
    const areEmpty = message === '' && variant.template === ''
    const signs = { isAlike: hasSameWords(words), isExact: isExact || areEmpty, params }
    return !isSameAssertion(assertion, shown.assertion, signs)
  }
}

/** Returns whether one template is the start of the other, and says too little without its name. */
function hasSameStart(a: string, b: string): boolean {
  const [short, long] = a.length < b.length ? [a, b] : [b, a]
  return short.includes('<q>') && long.startsWith(short) && !isDistinctive(short)
}

/** The fix is meant for another value, or the same message has other names. */
function otherNames({ excerpt, primary }: Detail, { message, params, template }: Asked): Test {
  const text = `${message}\n${excerpt}`.toLowerCase()
  const [deciding, stage] = [decidingParams(primary), stageOf(params)]

  /** A fix that names JWT_SECRET is wrong for SENTRY_DSN, even if someone changed the name and reported success. */
  const isForOtherWord = (own: Variant, { bound }: Shown): boolean => {
    const theirs = replacedWords(template, own.template)?.[1].toLowerCase()
    return theirs !== undefined && bound.includes(theirs) && !hasWord(text, theirs)
  }

  return ({ isConfirmed, isExact, isRenamed, own, shown, variant }) => {
    const isSame = areSameTemplate(variant.template, template)
    // Errors that others reported are stored without names, so the names of the item's own error are compared.
    if (variant !== own)
      return isSame && ((!isConfirmed && !sharesName(deciding, own.params)) || isForOtherWord(own, shown))
    if (shown.bound.some((value) => !hasWord(text, value))) return true
    if (isConfirmed) return false
    if (stage !== undefined && differ(stage, stageOf(own.params))) return true
    // A hint does not make it another message: "Cannot find name <q>. Did you mean <q>?"
    if (!isSame) return hasSameStart(template, own.template) && !sharesName(deciding, own.params)
    return (
      (!isRenamed && !isExact && namesDiffer(deciding, own.params)) ||
      phrasesDiffer(deciding, own.params) ||
      symbolsDiffer(primary, deciding, own.params)
    )
  }
}

/** Share of detail words that both errors must have. */
const NOTES_MIN = 0.4

/** The lines below the message give another reason: its details (`notes.ts`), or a sentence (`statements.ts`). */
function otherLinesBelow(
  { notes, statements, vocabulary }: Detail,
  { message, params, template, tool }: Asked,
): Test {
  const notesDecide =
    notes.length > 0 && (tool === 'tsc' || message.endsWith(':') || lacksReason(template) || !hasNames(params))
  const shareOfNotes = notesComparer(notes, vocabulary)
  return ({ own, shown, variant, words }) => {
    if (variant !== own) return false
    if (notesDecide && shareOfNotes(shown.notes) < NOTES_MIN) return true
    if (!shown.statements || !areSameTemplate(own.template, template)) return false
    const theirs = shown.statements.map(([place, packed]) => ({ place, words: unpackWords(packed) }))
    return statementsDiffer({ statements, words: vocabulary }, { statements: theirs, words })
  }
}

/** Share of the text's words that an item from the same program and place has. */
const SAME_PLACE_MIN = 0.7
/** Similarity from which two messages may be one in the words of two versions. */
const REWORDED_MIN = 0.9

/** A message with the same code may be a translation. */
const hasSameCode = ({ primary }: Detail, { code }: Variant): boolean => code !== undefined && code === primary?.code

/**
 * A program prints one message for one fault. So other words in the same place, of the same type or about the same
 * name are another error.
 */
function nextError(detail: Detail, { params, template, tool, type }: Asked): Test {
  const { thrower, vocabulary } = detail
  const asked = templateWords(template)
  const hasSameSubject = (variant: Variant): boolean =>
    hasNames(params) &&
    hasNames(variant.params) &&
    sharesName(params, variant.params) &&
    tool !== '' &&
    related(tool, variant.tool)
  return ({ around, shown, variant }) => {
    const theirs = templateWords(variant.template)
    const mayBeTranslated = hasSameCode(detail, variant)
    const isInSameFile = thrower?.line !== undefined && thrower.file === shown.thrower?.file && !mayBeTranslated
    const isInSamePlace = (around >= SAME_PLACE_MIN || isInSameFile) && tool !== '' && tool === variant.tool
    const isRelated = !mayBeTranslated && ((type !== undefined && type === variant.type) || hasSameSubject(variant))
    if (!isInSamePlace && !(isRelated && theirs.some((word) => !vocabulary.has(word)))) return false
    const isContained = asked.every((word) => theirs.includes(word)) || theirs.every((word) => asked.includes(word))
    return !isContained && similarity(asked, theirs) < REWORDED_MIN
  }
}

/** Returns whether the project threw the asked error in its own words, and the item's error in another function. */
export const isThrownElsewhere = ({ hasOwnWords, thrower }: Detail, theirs: Shown['thrower']): boolean =>
  hasOwnWords && theirs?.line !== undefined && (theirs.file !== thrower?.file || theirs.routine !== thrower.routine)

/**
 * Two statements of the project throw in other words: "Request not found" and "Refund request not found". A message
 * that only passes the other one on is the same error.
 */
function otherStatement(detail: Detail, { template: ours }: Asked): Test {
  const passesOn = (theirs: string): boolean =>
    ours.endsWith(`: ${theirs}`) || theirs.endsWith(`: ${ours}`) || haveSameReason(ours, theirs, false)
  return ({ shown, variant: { template } }) =>
    isThrownElsewhere(detail, shown.thrower) &&
    !areSameTemplate(ours, template) &&
    similarity(templateWords(ours), templateWords(template)) < REWORDED_MIN &&
    !passesOn(template)
}

/** Maven's summaries, which refer to a reason further up. Without that reason, the context is always the same. */
const MAVEN_SUMMARY = /^(?:some enforcer rules have failed|there \w+ test failures)/i
/**
 * Tokens that identify the problem but have little or no weight: an HTTP status, an operator, a missing semicolon, a
 * carriage return after `#!`, the first byte of a file format, the state of a file.
 */
const TOKEN =
  /\b[45]\d\d\b|^expected (?:semicolon|<q>)|^<q> expected|with an explicit deny|because no(?= \S+ policy)|(?<=decode byte )(?:0x\w\w|<id>)|(?<= for )[-+*/%|&^@]{1,2}=?(?=:)|(?:\^M)?(?=: bad interpreter)|: (?:No such file or directory|File exists|(?:Is|Not) a directory)$/
const tokenOf = (template: string): string | undefined => TOKEN.exec(template)?.[0]

/** Returns the action that AWS has refused: `s3:PutObject`. */
const refusedAction = (template: string): string | undefined => /(?<=to perform: )[\w-]{1,40}:\w+/.exec(template)?.[0]

/** The messages differ in a word or a token that decides, or one of them says too little to be compared. */
function otherWording(detail: Detail, { template }: Asked): Test {
  if (MAVEN_SUMMARY.test(template)) return () => true
  const [asked, token, action] = [templateWords(template), tokenOf(template), refusedAction(template)]
  const messageWords = new Set(hashesOf(detail.message))

  /** A fix that was shared with only a stock phrase, "permission denied", does not show which error it is for. */
  const isForPhrase = ({ isConfirmed, own, shown, variant }: Compared): boolean =>
    variant === own &&
    !isConfirmed &&
    shown.isUntitled === true &&
    isStockPhrase(own) &&
    !areSameTemplate(own.template, template)

  return (compared) => {
    const { variant, words } = compared
    const theirs = templateWords(variant.template)
    return (
      (token !== undefined && differ(token, tokenOf(variant.template))) ||
      (action !== undefined && differ(action, refusedAction(variant.template))) ||
      isForPhrase(compared) ||
      (!hasSameCode(detail, variant) && clausesDiffer(template, variant.template)) ||
      differInNegation(template, variant.template) ||
      (differInReason(asked, theirs) && !theirs.every((word) => messageWords.has(word))) ||
      differInOneWord(template, variant.template, detail.vocabulary, words)
    )
  }
}
