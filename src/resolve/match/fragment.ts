import { lazily } from '../../common/index.ts'
import type { Detail } from '../understand.ts'
import { fileName, NAMING } from './names.ts'
import { hasWord } from './words.ts'

/*
 * People share a fix with a part of its message: typed from memory, or cut off by the selection. Such a part has no
 * template of its own, but a name from the project in it identifies the problem: "no such table coupon_codes".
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

/** Returns a test for whether an error has all words of a fragment, among them one of its names and its last clause. */
export function fragmentTest({ assertion, ownLines, primary, typed }: Detail): (fragment?: string) => boolean {
  const { message = '', params = [], type = '' } = primary ?? {}
  const names = params
    .flatMap(({ kind, value }) => (kind === 'path' ? fileName(value) : NAMING.has(kind) ? value : []))
    .filter((name) => COMPOUND.test(name))
    .map((name) => name.toLowerCase())
  if (assertion || typed.length > 0 || names.length === 0) return () => false
  const printed = lazily(() => ['error', ...wordsOf(ownLines)])
  // Further lines of a message give its place.
  const statement = wordsOf(`${type} ${message.split('\n', 1)[0]}`)
  // After "cannot load app_config", the reason decides.
  const reason = wordsOf(message.split(': ').at(-1) ?? '')
  return (fragment = '') => {
    const name = names.find((one) => hasWord(fragment, one))
    if (name === undefined) return false
    const words = wordsOf(fragment)
    const isPrinted = (word: string, at: number): boolean =>
      printed().some(
        (one) =>
          one === word || (at === 0 && one.endsWith(word)) || (at === words.length - 1 && one.startsWith(word)),
      )
    const said = wordsOf(fragment.replaceAll(name, ' ')).filter(
      (word) => word !== 'error' && statement.includes(word),
    )
    const isEnough = said.join('').length >= OTHER_LETTERS_MIN
    return isEnough && words.every(isPrinted) && words.some((word) => reason.includes(word))
  }
}
