import { shortHash } from '../../common/index.ts'
import type { Occurrence } from '../occurrence.ts'
import type { Thrower } from '../parse/place.ts'
import { fileName, namesChecksum } from './names.ts'
import { stableWords } from './words.ts'

/*
 * The shape of an error lacks its values and the text around it (`src/privacy/shape`). Checksums tell whether an asked
 * error has the same. A shape has that of its message, that of its surroundings, and, if it is sparse, that of its values.
 */

/** Ten bits, too few to reveal a value: one guess in a thousand fits. */
const MESSAGE_CHARS = 2
/** Fifteen bits, because many fixes may be for one message such as "cannot find symbol". A guess needs all the words. */
const CONTEXT_CHARS = 3
const VALUES_CHARS = 2
/** A shape with fewer words is sparse: they neither find it, nor tell it from another error. */
const WORDS_MIN = 3

/** The part of a problem's detail that the checksums cover. */
interface Covered {
  readonly context: string
  readonly primary: Occurrence | null
  readonly thrower?: Thrower | undefined
}

type Summed = Pick<Occurrence, 'params' | 'template'>
const NO_ERROR: Summed = { params: [], template: '' }

const ofMessage = ({ params, template }: Summed): string =>
  shortHash(JSON.stringify([template, namesChecksum(params)]), MESSAGE_CHARS)

/** Counts the values that are the same in every run: statuses, files, and addresses without their ids. */
function ofValues({ params, template }: Summed): string {
  const values = params.flatMap(({ kind, value }) => {
    if (kind === 'url') return value.replace(/[?#].*/, '').replaceAll(/\/[^/]*\d{3}[^/]*/g, '/')
    if (kind === 'path') return fileName(value)
    return kind === 'port' || (kind === 'number' && /^[1-5]\d\d$/.test(value)) ? value : []
  })
  return shortHash(JSON.stringify([template, namesChecksum(params), values]), VALUES_CHARS)
}

/** Returns the checksum of an error's message, followed by that of its place and the words around it. */
export function checksumsOf({ context, primary, thrower }: Covered): string {
  const said = new Set(stableWords(primary?.message ?? ''))
  const around = stableWords(context).filter((word) => !said.has(word))
  return ofMessage(primary ?? NO_ERROR) + shortHash(JSON.stringify([thrower, around]), CONTEXT_CHARS)
}

/** Returns the checksums that a shape carries. `kept`: what remains of the message. */
export function checksumsOfShape(detail: Covered, kept: string): string {
  const words = kept.replaceAll(/<[a-z-]+>/g, ' ').match(/\p{L}{2,}/gu) ?? []
  const isCut = !kept.includes(detail.primary?.message ?? '')
  return checksumsOf(detail) + (isCut && words.length < WORDS_MIN ? ofValues(detail.primary ?? NO_ERROR) : '')
}

export const haveSameMessage = (a: string, b: string): boolean => a.startsWith(b.slice(0, MESSAGE_CHARS))

/** Returns the fingerprint by which an error finds the sparse shapes of it. */
export const sparseKeyOf = (error: Summed): string => `shape:${ofMessage(error)}${ofValues(error)}`

/** Returns that fingerprint for the checksums of a shape; undefined unless it is sparse. */
export function sparseKeyIn(checksums = ''): string | undefined {
  const values = checksums.slice(MESSAGE_CHARS + CONTEXT_CHARS)
  return values === '' ? undefined : `shape:${checksums.slice(0, MESSAGE_CHARS)}${values}`
}
