import { lazily } from '../../common/index.ts'
import { isOneLine } from '../plain.ts'
import type { Detail } from '../understand.ts'
import { fileName, NAMING } from './names.ts'
import { hasWord } from './words.ts'

/*
 * People share a fix with a part of its message: typed from memory, or cut off by the selection. Such a part has no
 * template of its own, but the name in it identifies the problem: "no such table coupon_codes".
 */

/** Longest fragment, in characters. */
const CHARS_MAX = 200
/** A name of several words, unlike `id` or `map`, which unrelated errors have too. */
const COMPOUND = /[a-z\d][_.:/-]{1,2}[a-z]|[a-z][A-Z]|[A-Z]_[A-Z]/
const NAME_CHARS_MIN = 4
/** Words that people add when they type a message from memory. */
const FILLER = /^(?:an?|the|is|on|in|for|of)$/
/** Letters beside the name that say what is wrong with it: "cannot load", but not "table". */
const OTHER_LETTERS_MIN = 8

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[\p{L}\p{N}_]+/gu) ?? []

/** Returns a sample in lower case if it is one short line. */
export const fragmentOf = ({ excerpt }: Detail): string | undefined =>
  isOneLine(excerpt, CHARS_MAX) ? excerpt.trim().toLowerCase() : undefined

/** Returns whether a text has a fragment, and continues its last word. */
function cutsWord(fragment: string, text: string): boolean {
  const at = text.indexOf(fragment)
  const end = at + fragment.length
  return at >= 0 && /^\p{L}{2}$/u.test(text.slice(end - 1, end + 1))
}

/**
 * Returns a test for whether an error has all words of a fragment, among them its first name and a word of its last clause.
 * A fragment with a long name that ends within a word skips the look-alike check, to which "gr" differs from "group".
 */
export function fragmentTest({
  assertion,
  ownLines,
  primary,
  typed,
}: Detail): (fragment: string | undefined, isLookAlike: boolean) => boolean {
  const { language, message = '', params = [], tool } = primary ?? {}
  const [name = ''] = params.flatMap(({ kind, value }) =>
    kind === 'path' ? fileName(value) : NAMING.has(kind) ? value.replaceAll(/^:|\(\)$/g, '') : [],
  )
  if (assertion || typed.length > 0 || name.length < NAME_CHARS_MIN) return () => false
  // People add the name of the language or the tool.
  const printed = lazily(() => new Set(wordsOf(`error ${language} ${tool} ${ownLines}`)))
  // Further lines of a message give its place.
  const statement = wordsOf(message.split('\n', 1)[0] ?? '')
  // After "cannot load app_config", the reason decides.
  const reason = wordsOf(message.split(': ').at(-1) ?? '')
  return (fragment = '', isLookAlike) => {
    if (!hasWord(fragment, name.toLowerCase())) return false
    const words = wordsOf(fragment)
    const others = wordsOf(fragment.replaceAll(name.toLowerCase(), ' '))
    const said = others.filter((word) => word !== 'error' && statement.includes(word))
    if (said.join('').length < OTHER_LETTERS_MIN || !words.some((word) => reason.includes(word))) return false
    if (COMPOUND.test(name) && cutsWord(fragment, ownLines.toLowerCase())) return true
    return !isLookAlike && words.every((word) => printed().has(word) || FILLER.test(word))
  }
}
