import { Lexer, type MarkedToken, type Token } from 'marked'
import { withoutMarkup } from '../../common/index.ts'
import { topicsOfPage } from './items.ts'

/* Finds what a page quotes, wherever it stands. Whether that is an error shows only when a program prints it. */

export interface Passage {
  readonly heading: string
  /** The list item around the quotes, or else their section. */
  readonly text: string
  readonly quotes: readonly string[]
}

const QUOTED = /`[^`]+`|"[^"]+"|“[^“”]+”|\*[^*]+\*|\B'[^']+'\B/g
const WHOLE_CHARS_MAX = 1_500
const AFTER = 4

function quotesIn(token: Token): readonly string[] {
  const one = token as MarkedToken
  if (one.type === 'code' || one.type === 'blockquote') return one.text.split('\n')
  if (one.type === 'list') return one.items.flatMap(({ tokens }) => tokens.flatMap(quotesIn))
  return one.raw.replaceAll('\n', ' ').match(QUOTED) ?? []
}

export function passagesOfPage(name: string, page: string, folder: string): readonly Passage[] {
  return topicsOfPage(name, page, folder).flatMap(({ heading, text }) => {
    const tokens = new Lexer().blockTokens(text)
    const items = tokens.flatMap((one) => (one.type === 'list' ? (one as MarkedToken & { type: 'list' }).items : []))
    const entries = items.map(({ text: own, tokens: parts }) => ({
      heading,
      text: own,
      quotes: parts.flatMap(quotesIn),
    }))
    // An entry that has nothing but its quote shares the advice of its section.
    const hasAdvice = ({ quotes, text: own }: Passage): boolean =>
      own.length > Math.max(...quotes.map(({ length }) => length)) + 20
    const { whole = [], bare = [] } = Object.groupBy(entries, (one) => (hasAdvice(one) ? 'whole' : 'bare'))
    // Of a long section, the paragraphs around a quote are its answer.
    const parts = tokens.filter(({ type }) => type !== 'space')
    const outside = parts.map((one, at) => {
      const around = parts.slice(Math.max(0, at - 1), at + AFTER + 1).map(({ raw }) => raw.trim())
      return {
        heading,
        text: text.length > WHOLE_CHARS_MAX ? around.join('\n\n') : text,
        quotes: one.type === 'list' ? [] : quotesIn(one),
      }
    })
    const quotes = [withoutMarkup(heading), ...(heading.match(QUOTED) ?? []), ...bare.flatMap((one) => one.quotes)]
    return [{ heading, text, quotes }, ...whole, ...outside].filter((one) => one.quotes.length > 0)
  })
}
