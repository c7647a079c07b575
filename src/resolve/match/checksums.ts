import { shortHash } from '../../common/index.ts'
import type { Detail } from '../understand.ts'
import { namesChecksum } from './names.ts'
import { stableWords } from './words.ts'

/* The shape of an error lacks its values and the text around it (`src/privacy/shape`). Checksums tell whether an asked error has the same. */

/** Ten bits, too few to reveal a value: one guess in a thousand fits. */
const MESSAGE_CHARS = 2
/** Fifteen bits, because many fixes may be for one message such as "cannot find symbol". A guess needs all the words. */
const CONTEXT_CHARS = 3

/** Returns the checksum of an error's message, followed by that of its place and the words around it. */
export function checksumsOf({ context, primary, thrower }: Detail): string {
  const { message = '', params = [], template } = primary ?? {}
  const said = new Set(stableWords(message))
  const around = stableWords(context).filter((word) => !said.has(word))
  return (
    shortHash(JSON.stringify([template, namesChecksum(params)]), MESSAGE_CHARS) +
    shortHash(JSON.stringify([thrower, around]), CONTEXT_CHARS)
  )
}

export const haveSameMessage = (a: string, b: string): boolean => a.startsWith(b.slice(0, MESSAGE_CHARS))
