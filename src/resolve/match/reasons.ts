import type { Param } from '../occurrence.ts'
import { wordDifferences } from '../plain.ts'
import type { Problem } from '../understand.ts'
import { sameCause } from './causes.ts'
import type { ErrorComparison } from './compare.ts'
import { fileName } from './names.ts'
import type { Veto } from './vetoes.ts'
import { replacedWords, unpackWords } from './words.ts'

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
/** The entry in `why` of an item for another message that has a rare name of the asked one. */
export const SAME_NAME = 'a name in common'
const OTHER_VALUES = 'same message, other names'
const OTHER_TEST = 'may be another test or assertion'
const OTHER_DETAILS = 'other details around the message'

/** Returns true if a match is for the asked message with another name in it, and not only another port or path. */
export const isForOtherName = ({ differs, why }: Reasons): boolean =>
  why.includes(OTHER_VALUES) && differs.some((one) => /^(?:name|package|function) /.test(one))

export const isForOtherTest = ({ differs }: Reasons): boolean => differs.includes(OTHER_TEST)

/** Returns whether an entry of `differs` only says why the same message is not known. */
export const isAboutContext = (difference: string): boolean =>
  difference === OTHER_TEST || difference === OTHER_DETAILS || difference.startsWith('no mention of ')

/** Similarity of messages, or of their embeddings, that is worth naming. */
const SIMILAR_MESSAGE_MIN = 0.6
const MEANING_MIN = 0.5
const DIFFERENCES_MAX = 6

/** Returns why an item matches, strongest reason first, and where it differs. */
export function reasonsFor(one: ErrorComparison, { detail }: Problem, isKnown: boolean): Reasons {
  const { candidate, features, hasHelped, meta, variant, veto } = one
  const { code, params = [], template, tool, type } = detail.primary ?? {}
  const isSame = features.template === 1
  const isClose = (candidate.meaning ?? 0) >= MEANING_MIN
  const values = isSame ? differences(params, variant.params) : []
  const reasons: readonly (readonly [applies: unknown, reason: string])[] = [
    [isSame, values.length === 0 ? 'same message' : OTHER_VALUES],
    [hasHelped && !features.exact, HELPED_BEFORE],
    [features.cause && !isSame, detail.cause ? sameCause(detail.cause) : ''],
    [
      features.code,
      variant.strong ? `same error code ${code}` : `same failure ${code} of the call ${variant.operation}`,
    ],
    [type && variant.type === type, `same error type ${type}`],
    [features.secondary, 'another error of this text is known'],
    [!isSame && !isClose && (features.phrase || features.alike >= SIMILAR_MESSAGE_MIN), 'similar message'],
    [!features.exact && features.sameName && !features.builtIn, SAME_NAME],
    [!isSame && isClose, 'close in meaning'],
    [tool && variant.tool === tool, `same tool ${tool}`],
  ]
  const why = reasons.flatMap(([applies, reason]) => (applies ? reason : []))
  const differs = [
    ...other('error type', type, variant.type),
    ...other('code', bareCode(code), bareCode(variant.code)),
    ...values,
  ]
  if (!isKnown && detail.typed.length > 0 && !isSame)
    differs.push(...wordDifferences(detail.typed, new Set(unpackWords(meta.words)), candidate.spellings))
  else if (!isKnown && !isSame) differs.push(...other('word', ...(replacedWords(template, variant.template) ?? [])))
  else if (!isKnown && differs.length === 0) differs.push(...doubtOf(veto))
  return {
    why: why.length > 0 ? why : ['similar words'],
    differs: [...(veto?.is === 'failed' ? [FAILED_BEFORE] : []), ...differs].slice(0, DIFFERENCES_MAX),
  }
}

/** Returns why an item for the same message is not known. */
function doubtOf(veto: Veto | undefined): readonly string[] {
  if (veto?.is === 'value') return [`no mention of ${veto.value}`]
  if (veto?.is === 'failed' || veto?.is === 'general') return []
  return [veto?.is === 'test' ? OTHER_TEST : OTHER_DETAILS]
}

const other = (what: string, ours?: string, theirs?: string): readonly string[] =>
  ours && theirs && ours !== theirs ? [`${what} ${ours} instead of ${theirs}`] : []

/** Returns a code without the prefix of its tool. */
const bareCode = (code: string | undefined): string | undefined => code?.replace(/^[a-z]+:/, '')

/** Kinds of values, by how often another one needs another fix. */
const TELLING: readonly Param['kind'][] = [
  'name',
  'package',
  'function',
  'version',
  'port',
  'host',
  'url',
  'path',
  'number',
]

/** Returns the differing values of two messages with one template. Folders, lines and the port of a host do not count. */
const differences = (ours: readonly Param[], theirs: readonly Param[]): readonly string[] => [
  ...new Set(
    TELLING.flatMap((kind) =>
      ours.flatMap((param, at) => {
        const { value = '' } = theirs[at] ?? {}
        const isSame = (kind === 'path' || kind === 'host') && fileName(param.value) === fileName(value)
        return param.kind === kind && theirs[at]?.kind === kind && !isSame ? other(kind, param.value, value) : []
      }),
    ),
  ),
]
