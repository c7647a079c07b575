import { firstChars } from '../../common/index.ts'
import { type Item, proseOf } from '../../knowledge/index.ts'
import { type Problem, understand } from '../understand.ts'

/** Text given to an embedding model, which reads only a few hundred words. UTF-16 units. */
const TEXT_CHARS_MAX = 2000

/** Returns the text of a problem for the embedding model: its message, then its context. */
export const askedText = ({ detail: { context, primary } }: Problem): string => joined([primary?.message, context])

/** Returns the text of an item for the embedding model; empty when it has none. */
export function itemText(item: Item): string {
  const { error, solution, title } = item
  const question = item.kind === 'qa' ? item.qa?.question : undefined
  const sample = error?.sample ?? ''
  const errorText = sample === '' ? error?.message : askedText(understand({ text: sample }))
  return joined([
    title,
    question,
    firstChars(errorText ?? '', TEXT_CHARS_MAX / 2),
    solution?.cause,
    solution?.action,
    proseOf(item),
  ])
}

const joined = (parts: readonly (string | undefined)[]): string => {
  const lines = parts.flatMap((part) => (part ?? '').split('\n')).map((line) => line.trim())
  return firstChars([...new Set(lines)].filter((line) => line !== '').join('\n'), TEXT_CHARS_MAX)
}
