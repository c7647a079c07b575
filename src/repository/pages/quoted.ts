import { ITEM_LIMITS, stemmedWords } from '../../common/index.ts'
import { isTelling, type Problem } from '../../resolve/index.ts'
import type { Passage } from '../markdown/index.ts'

/* Finds the passage that quotes an error. A page has other paths and numbers than the output, and often only a part of it. */

export interface QuotingPage {
  readonly file: string
  /** Its letters in lower case. Only a page with three words of an error in a row is parsed. */
  readonly letters: string
  readonly passages: () => readonly Passage[]
}

/** A quote needs this many words, and this share of them in a line of the error. */
const QUOTE = { wordsMin: 3, shareMin: 0.8 } as const
/** It must be half of that line, unless it is this long. */
const LONG_WORDS = 6
/** Further lines of an output that are compared. */
const FAILURE = /error|fatal|fail|cannot|unable|denied/i
const LINES_MAX = 5
/** Paths, addresses, numbers and placeholders. */
const VALUES = /[^\s(]*[/\\]\S*|\w*\d\w*|\b([A-Z])\1+\b|<[^<>\s]*>|\{[^{}\s]*\}/g

const wordsOf = (line: string): readonly string[] => [
  ...new Set(stemmedWords(line.slice(0, 400).replaceAll(VALUES, ' ')).map(({ word }) => word.toLowerCase())),
]

export const lettersOf = (text: string): string => text.toLowerCase().replaceAll(/\P{L}+/gu, ' ')

export function findQuoting({ detail, primary }: Problem, pages: readonly QuotingPage[]) {
  const said = [
    primary?.message ?? '',
    ...detail.excerpt
      .split('\n')
      .filter((line) => FAILURE.test(line))
      .slice(0, LINES_MAX),
  ]
  // Programs put their own words before the message that a page quotes.
  const lines = [...new Set([...said, ...said.flatMap((line) => line.split(/[.:] /))])].map(
    (line) => new Set(wordsOf(line)),
  )
  const fitOf = (quote: readonly string[], line: ReadonlySet<string>): number => {
    const shared = quote.filter((word) => line.has(word))
    const isQuoted = shared.length >= Math.max(QUOTE.shareMin * quote.length, Math.min(LONG_WORDS, line.size / 2))
    // "No such file or directory" has many causes, unless the page also has the rest of the line.
    const isSpecific = (): boolean =>
      shared.some((word) => isTelling(word)) && (!detail.isGeneric || shared.length === line.size)
    return isQuoted && isSpecific() ? shared.length : 0
  }
  const triples = said.flatMap((line) =>
    Array.from(lettersOf(line.slice(0, 400)).matchAll(/(?<!\S)(?=(\S+ \S+ \S+))/g), ([, one = '']) => one),
  )
  const found = pages
    .filter(({ letters }) => triples.some((one) => letters.includes(one)))
    .flatMap(({ file, passages }) =>
      passages().flatMap((passage) => {
        const quotes = passage.quotes.map(wordsOf).filter(({ length }) => length >= QUOTE.wordsMin)
        const fit = Math.max(0, ...quotes.flatMap((quote) => lines.map((line) => fitOf(quote, line))))
        return fit > 0 && passage.text.length <= ITEM_LIMITS.actionMax ? { ...passage, file, fit } : []
      }),
    )
  return found.sort((a, b) => b.fit - a.fit)[0]
}
