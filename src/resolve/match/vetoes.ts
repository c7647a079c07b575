import { isOneLine } from '../plain.ts'
import type { Conditions, Sample } from '../search/meta.ts'
import { sparseKeyIn } from './checksums.ts'
import type { Features } from './features.ts'
import { type AskedSide, isFromElsewhere, isShapeOf, type StoredSide } from './sides.ts'
import { differ, hasWord, shareIn } from './words.ts'

/** A reason why an item is not known, however well it scores. Another system is judged later, by `fit.ts`. */
export type Veto =
  | { readonly is: 'failed' | 'condition' | 'general' | 'name' | 'code' | 'generic' | 'test' | 'details' | 'words' }
  | { readonly is: 'value'; readonly value: string }

/** Share of an item's wording that a text about the same problem has. */
const WORDED_MIN = 0.6
/** The least `amount` of one rare word. */
const RARE_WORD = 0.6
/** Share of their words in which two outputs of one project may differ, and from which two details give other reasons. */
const SAME_OUTPUT_MAX = 0.1
const OTHER_DETAILS_MIN = 0.5

export function vetoOf(
  question: AskedSide,
  item: StoredSide,
  features: Features,
  hasHelped: boolean,
): Veto | undefined {
  const { meta } = item
  const { detail, hash, text } = question
  const { bound = [], builtIn } = meta.sample ?? {}
  if (meta.failed?.includes(hash)) return { is: 'failed' }
  const value = bound.find((one) => !hasWord(text, one))
  if (builtIn && (value !== undefined || !holds(builtIn, question, features))) return { is: 'condition' }
  if (value !== undefined) return { is: 'value', value }
  if (builtIn?.general) return { is: 'general' }
  if (features.otherTest && detail.isGeneric) return { is: 'test' }
  if (!builtIn && hasEarlierError(question, item)) return { is: 'details' }
  return hasHelped && !detail.isGeneric ? undefined : otherProblem(question, meta.sample, features)
}

/** Returns whether the text has an error before the asked one that the item's lacks. A shape has only its own line. */
const hasEarlierError = ({ detail }: AskedSide, { around, meta, words }: StoredSide): boolean =>
  meta.sample !== undefined &&
  (around.length > 0 || detail.isGeneric) &&
  detail.earlier.some((error) => shareIn(error, words) < WORDED_MIN)

/** Returns what shows that an item is for another problem. A report that it helped overrules this. */
function otherProblem(question: AskedSide, sample: Sample | undefined, features: Features): Veto | undefined {
  const saved = sample?.builtIn ? undefined : sample
  if (saved && (hasOtherName(saved, question) || isOtherShape(saved, question))) return { is: 'name' }
  if (features.otherDetails >= OTHER_DETAILS_MIN) return { is: 'details' }
  if (saved?.libraries && features.libraries === 0 && isFromElsewhere(question, saved)) return { is: 'details' }
  if (features.otherCode && !features.otherTool && !features.template) return { is: 'code' }
  if (saved && mayHaveOtherCause(question, saved, features)) return { is: 'generic' }
  return isIdentified(sample, features) ? undefined : { is: 'words' }
}

/**
 * Returns whether the text has an item's message. That of a saved fix must be there whole, with its names. That of a
 * built-in one may contain the asked one or be a part of it, apart from common words. A page needs the same code.
 */
function isIdentified(sample: Sample | undefined, features: Features): boolean {
  const { code, missing, phrase, secondary, stated, template, uncovered, worded } = features
  if (template || phrase) return true
  if (!sample?.builtIn) return sample ? stated === 1 && !secondary : code === 1
  return worded >= WORDED_MIN && Math.min(missing, uncovered) < RARE_WORD
}

const mayHaveOtherCause = (question: AskedSide, sample: Sample, features: Features): boolean =>
  question.detail.isGeneric
    ? !hasSameOrigin(question, sample, features)
    : sample.isVague === true && features.around < 1

/** Returns whether an error meets the conditions of a built-in fix. The first value of a message is its subject. */
function holds({ names, near, signs }: Conditions, { detail, text }: AskedSide, { template }: Features): boolean {
  const subject = template === 1 ? detail.primary?.params[0]?.value : undefined
  const hasOne = (words: string | undefined): boolean => words?.split('|').some((word) => text.includes(word)) ?? true
  const isBare = detail.program.name === '' && isOneLine(detail.excerpt)
  const isNamed = (name: string): boolean => {
    if (subject === undefined) return hasWord(text, name.replaceAll('*', '').toLowerCase()) || name === '*'
    if (name.startsWith('*')) return subject.endsWith(name.slice(1))
    return name.endsWith('*') ? subject.startsWith(name.slice(0, -1)) : subject === name
  }
  return hasOne(near) && (isBare || hasOne(signs)) && (names?.some(isNamed) ?? true)
}

/** Returns whether the text lacks a name of the item's problem, and has one of its own in that place. */
const hasOtherName = ({ names }: Sample, { deciding, text }: AskedSide): boolean =>
  names.some((name) => !hasWord(text, name)) && deciding.some((name) => !names.includes(name))

/** Returns whether an item is the shape of another message. A remote hook asks with a shape, and compares by itself. */
const isOtherShape = (sample: Sample, question: AskedSide): boolean =>
  sparseKeyIn(sample.checksum) !== undefined &&
  !isShapeOf(question, sample) &&
  !/<[a-z]+>/.test(question.detail.primary?.message ?? '')

/** Returns whether two errors arose in the same library, or in the same project: in one place, or with the same output. */
function hasSameOrigin({ detail }: AskedSide, sample: Sample, features: Features): boolean {
  if (differ(detail.place, sample.place) || differ(detail.library, sample.library)) return false
  const isSameOutput =
    features.sharedAround > 0 && Math.max(features.lostAround, features.newAround) <= SAME_OUTPUT_MAX
  const isSameLibrary = sample.library !== undefined && (detail.library !== undefined || features.libraries > 0)
  return isSameLibrary || features.samePlace === 1 || sample.isOfProject === true || isSameOutput
}
