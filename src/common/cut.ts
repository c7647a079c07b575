/** Below this code, each UTF-16 unit is a character of its own: combining marks begin here. */
const SIMPLE_END = 0x300
/** A longer grapheme is a pile of marks, and is cut between code points. UTF-16 units. */
const GRAPHEME_MAX = 32

/** Created at first use, which takes 15 ms. */
let graphemes: Intl.Segmenter | undefined

/** Returns the start and the end of the character that a cut at this position would split, or the position twice. */
function characterAround(text: string, at: number): readonly [start: number, end: number] {
  if (at === 0 || (text.charCodeAt(at - 1) < SIMPLE_END && text.charCodeAt(at) < SIMPLE_END)) return [at, at]
  graphemes ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' })
  const { index = at, segment = '' } = graphemes.segment(text.slice(0, at + GRAPHEME_MAX)).containing(at) ?? {}
  if (index < at && segment.length <= GRAPHEME_MAX) return [index, index + segment.length]
  return (text.codePointAt(at - 1) ?? 0) > 0xffff ? [at - 1, at + 1] : [at, at]
}

/** Returns the start of a text, of at most `max` UTF-16 units. It never ends inside a character, such as an emoji. */
export const firstChars = (text: string, max: number): string =>
  text.length <= max ? text : text.slice(0, characterAround(text, Math.max(0, Math.floor(max)))[0])

/** Returns the end of a text, of at most `max` UTF-16 units. It never starts inside a character. */
export const lastChars = (text: string, max: number): string =>
  text.length <= max ? text : text.slice(characterAround(text, text.length - Math.max(0, Math.floor(max)))[1])
