import { lazily } from '../../common/index.ts'
import type { Detail } from '../understand.ts'
import { fileName, NAMING } from './names.ts'
import { hasWord } from './words.ts'

/*
 * People share a fix with a part of its message: typed from memory, or cut off by the selection. Such a part has no
 * template of its own, but a long name in it identifies the problem: "no such table coupon_codes".
 */

/** Longest fragment, in characters. */
const CHARS_MAX = 200
/** A name of several words, unlike `id` or `map`, which unrelated errors have too. */
const COMPOUND = /[a-z\d][_.:/-]{1,2}[a-z]|[a-z][A-Z]|[A-Z]_[A-Z]/
/** Letters beside the name that say what is wrong with it: "cannot load", but not "table". */
const OTHER_LETTERS_MIN = 8

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[\p{L}\p{N}_]+/gu) ?? []

/** Returns a sample in lower case if it is one short line. */
export function fragmentOf({ excerpt }: Detail): string | undefined {
  const line = excerpt.trim()
  return line.length > CHARS_MAX || line.includes('\n') ? undefined : line.toLowerCase()
}

/** Returns whether a text has a fragment, and continues its last word. */
function cutsWord(fragment: string, text: string): boolean {
  const at = text.indexOf(fragment)
  const end = at + fragment.length
  return at >= 0 && /^\p{L}{2}$/u.test(text.slice(end - 1, end + 1))
}

/**
 * Returns a test for whether an error has all words of a fragment, among them a long name and a word of its last clause.
 * A fragment that is cut within a word may seem to be a look-alike: "consumer gr" differs from "consumer group".
 */
export function fragmentTest({
  assertion,
  ownLines,
  primary,
  typed,
}: Detail): (fragment: string | undefined, isLookAlike: boolean) => boolean {
  const { message = '', params = [], type = '' } = primary ?? {}
  const names = params
    .flatMap(({ kind, value }) => (kind === 'path' ? fileName(value) : NAMING.has(kind) ? value : []))
    .filter((name) => COMPOUND.test(name))
    .map((name) => name.toLowerCase())
  if (assertion || typed.length > 0 || names.length === 0) return () => false
  const printed = lazily(() => new Set(['error', ...wordsOf(ownLines)]))
  // Further lines of a message give its place.
  const statement = wordsOf(`${type} ${message.split('\n', 1)[0]}`)
  // After "cannot load app_config", the reason decides.
  const reason = wordsOf(message.split(': ').at(-1) ?? '')
  return (fragment = '', isLookAlike) => {
    const name = names.find((one) => hasWord(fragment, one))
    if (name === undefined) return false
    const words = wordsOf(fragment)
    const said = wordsOf(fragment.replaceAll(name, ' ')).filter(
      (word) => word !== 'error' && statement.includes(word),
    )
    if (said.join('').length < OTHER_LETTERS_MIN || !words.some((word) => reason.includes(word))) return false
    return cutsWord(fragment, ownLines.toLowerCase()) || (!isLookAlike && words.every((word) => printed().has(word)))
  }
}
