import type { Param } from '../occurrence.ts'
import { wordDifferences } from '../plain.ts'
import type { Problem } from '../understand.ts'
import { type Cause, sameCause } from './causes.ts'
import { type Comparison, MEANING_MIN } from './compare.ts'
import { fileName } from './names.ts'
import { KNOWN_MIN, type ScoredCandidate } from './score.ts'
import { isIdentified, wordsOf } from './select.ts'
import { hasWord, replacedWords } from './words.ts'

/** The explanation of a match: why it was found, and how its error differs. */
export interface Reasons {
  /** Why it matched, in words. */
  readonly why: readonly string[]
  /** Where the two differ. */
  readonly differs: readonly string[]
}

/** The entry in `differs` of an item that is reported to fail for the asked error. */
export const FAILED_BEFORE = 'it did not help before'
/** The entry in `why` of an item that is reported to work for the asked error, which is not its own. */
export const HELPED_BEFORE = 'it helped against this error too'
const OTHER_VALUES = 'same message, other names'

/** Returns true if a match is for the asked message with another name in it, and not only another port or path. */
export const isForOtherName = ({ differs, why }: Reasons): boolean =>
  why.includes(OTHER_VALUES) && differs.some((one) => /^(?:name|package|function) /.test(one))

/** Returns true if a fix mentions a name of its own error that differs here: `export DEPLOY_ENV=…` for `API_TOKEN`. */
export const mentionsOtherName = ({ differs }: Pick<Reasons, 'differs'>, fixText: string): boolean =>
  differs.some((one) => {
    const theirs = /^(?:name|package|function) .+ instead of (.+)$/.exec(one)?.[1]
    return theirs !== undefined && hasWord(fixText.toLowerCase(), theirs.toLowerCase())
  })

const SIMILAR_MESSAGE_MIN = 0.6
const DIFFERENCES_MAX = 6

/** Returns why a variant matches, strongest reason first, and where it differs. */
export function reasonsFor({ best, candidate, confidence }: ScoredCandidate, { detail }: Problem): Reasons {
  const { asked, secondaryLevels, variant, hasFailed, isConfirmed, levels, features } = best
  const { code, params = [], tool, type } = asked ?? {}
  const [isExact, isSame] = [levels.has('exact'), features.template > 0]
  const values = isSame ? differences(params, variant.params) : []
  const reasons: readonly (readonly [applies: boolean, reason: string])[] = [
    [isExact || isSame, isExact || values.length === 0 ? 'same message' : OTHER_VALUES],
    [isConfirmed && !isExact, HELPED_BEFORE],
    causeReason(best),
    [best.isForListedTest, 'same failed test'],
    [features.strongCode > 0, `same error code ${code}`],
    [features.code > 0 && !features.strongCode, `same failure ${code} of the call ${variant.operation}`],
    [Boolean(type) && variant.type === type, `same error type ${type}`],
    [secondaryLevels.size > 0, 'another error of this text is known'],
    wordingReason(best),
    [tool !== '' && variant.tool === tool, `same tool ${tool}`],
  ]
  const why = reasons.filter(([applies]) => applies).map(([, reason]) => reason)
  const differs = [
    ...other('error type', type, best.isFragment ? undefined : variant.type),
    ...codeDifference(best),
    ...(isSame ? values : subjectDifference(detail.cause, best.cause)),
  ]
  if (!isSame && confidence < KNOWN_MIN && detail.typed.length === 0) differs.push(...wordDifference(best, differs))
  const isUnexplained = best.isLookAlike && isSame && confidence < KNOWN_MIN && !hasFailed && differs.length === 0
  if (isUnexplained) differs.push(contextDifference(best, detail))
  if (detail.typed.length > 0 && confidence < KNOWN_MIN && !isIdentified(best))
    differs.push(...wordDifferences(detail.typed, wordsOf(candidate), candidate.spellings))
  return {
    why: why.length > 0 ? why : [features.meaning >= MEANING_MIN ? 'close in meaning' : 'similar words'],
    differs: (hasFailed ? [FAILED_BEFORE, ...differs] : differs).slice(0, DIFFERENCES_MAX),
  }
}

const wordingReason = ({ features, isFragment, isQuoted }: Comparison): readonly [applies: boolean, reason: string] =>
  isFragment
    ? [true, 'part of this message']
    : [features.template === 0 && (isQuoted || features.alike >= SIMILAR_MESSAGE_MIN), 'similar message']

const causeReason = ({ byCause, cause, features }: Comparison): readonly [applies: boolean, reason: string] => [
  byCause !== undefined && features.template === 0,
  cause ? sameCause(cause) : '',
]

const other = (what: string, ours: string | undefined, theirs: string | undefined): readonly string[] =>
  ours && theirs && ours !== theirs ? [`${what} ${ours} instead of ${theirs}`] : []

/** Returns the codes if they differ, except for one cause in two programs: each has its own code for it. */
const codeDifference = ({ asked, byCause, variant }: Comparison): readonly string[] =>
  byCause && asked?.tool !== variant.tool ? [] : other('code', withoutTool(asked?.code), withoutTool(variant.code))

/** Returns the word or two in which the messages differ, unless they are a name that is `listed` already. */
function wordDifference({ asked, variant }: Comparison, listed: readonly string[]): readonly string[] {
  const words = replacedWords(asked?.template, variant.template)?.join(' instead of ')
  return words === undefined || listed.includes(`name ${words}`) ? [] : [`word ${words}`]
}

const subjectDifference = (ours?: Cause, theirs?: Cause): readonly string[] =>
  ours?.id === theirs?.id
    ? other(/^\d+$/.test(ours?.subject ?? '') ? 'port' : 'name', ours?.subject, theirs?.subject)
    : []

/** Returns a code as programs print it: `E404` for `npm:E404`. */
const withoutTool = (code: string | undefined): string | undefined => code?.replace(/^[\w-]*:(?!:)/, '')

const OTHER_DETAILS = 'other details around the message'
const OTHER_TEST = 'may be another test or assertion'
const NO_ERROR = 'this output does not show the error'
const NO_MENTION = 'no mention of '

/** Says why an item is a look-alike although its message is the same. */
function contextDifference({ bound }: Comparison, { assertion, excerpt, lacksError }: Problem['detail']): string {
  if (lacksError) return NO_ERROR
  const lacking = bound.find((value) => !hasWord(excerpt.toLowerCase(), value))
  return lacking === undefined ? (assertion ? OTHER_TEST : OTHER_DETAILS) : NO_MENTION + lacking
}

export const isForOtherTest = ({ differs }: Pick<Reasons, 'differs'>): boolean => differs.includes(OTHER_TEST)

/** Returns true for an entry of `differs` that is about the text around the message. */
export const isAboutContext = (difference: string): boolean =>
  [OTHER_DETAILS, OTHER_TEST, NO_ERROR].includes(difference) || difference.startsWith(NO_MENTION)

/** Kinds of parameters, ordered by how often another value needs another fix. */
const KINDS_BY_IMPORTANCE: readonly Param['kind'][] = [
  'name',
  'package',
  'function',
  'version',
  'port',
  'url',
  'path',
  'number',
]

/** Returns the differing values of two messages with one template. */
const differences = (ours: readonly Param[], theirs: readonly Param[]): readonly string[] =>
  ours
    .flatMap(({ kind, value }, at) => {
      const other = theirs[at]
      const isOther = other?.kind === kind && other.value !== value && KINDS_BY_IMPORTANCE.includes(kind)
      // A version of two parts, `1.24`, is read as a number.
      const place = KINDS_BY_IMPORTANCE.indexOf(kind === 'number' && /^\d+\.\d+$/.test(value) ? 'version' : kind)
      // The same file in another folder is the same file.
      return isOther && !(kind === 'path' && fileName(value) === fileName(other.value))
        ? [{ place, kind, text: `${value} instead of ${other.value}`.replaceAll(/(?<=\d),(?= |$)/g, '') }]
        : []
    })
    .toSorted((a, b) => a.place - b.place)
    // A message may repeat a value, once as a name and once as a path.
    .filter(({ text }, at, all) => all.findIndex((one) => one.text === text) === at)
    .map(({ kind, text }) => `${kind} ${text}`)
