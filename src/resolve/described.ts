import { isOneLine } from './plain.ts'
import { DESCRIPTIONS } from './tables/descriptions.ts'

/** Longest line that is taken for a description. UTF-16 units. */
const CHARS_MAX = 600

/** Returns the error in one line that a person wrote about it: `The build fails with "X"`; undefined for other text. */
export function describedError(text: string): string | undefined {
  if (text.length > CHARS_MAX || !isOneLine(text)) return undefined
  return DESCRIPTIONS.map(({ pattern }) => pattern.exec(text.trim())?.groups?.['error']).find(Boolean)
}
