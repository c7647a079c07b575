import type { Source } from './sources.ts'

/* The `@deprecated` comments and the deprecation messages in a package's source. */

export interface Deprecation {
  readonly file: string
  /** The declaration that is marked; missing for a message. */
  readonly name?: string
  readonly text: string
}

/** Characters around a keyword in which its comment or message is looked for. */
const CONTEXT_CHARS = 1_000

const KEYWORD = /@deprecated\b(?!\()|deprecate|(?:been|was|is) (?:removed|renamed|moved)|no longer/g
/** The tag's first paragraph, the rest of the comment, and the name that is declared after it. */
const COMMENT =
  /^@deprecated(?<text>[^]*?)(?:\n[\s*]*(?:\n|@)[^]*?)??\*\/\s*(?:(?:export|declare|default|abstract|static|readonly|async|get|const|let|var|function|class|interface|type|enum) )*(?:[\w$]+\.)*(?<name>[\w$]+)/
const SENTENCE = /(?:^\s*|[(,=]\s*)f?(['"`])(?<text>(?:(?!\1).){15,})\1/

function* deprecationsIn({ file, text: source }: Source): Generator<Deprecation> {
  for (const { 0: keyword, index } of source.matchAll(KEYWORD)) {
    const after = source.slice(index, index + CONTEXT_CHARS)
    if (keyword === '@deprecated') {
      const { name, text = '' } = COMMENT.exec(after)?.groups ?? {}
      if (name) yield { file, name, text: text.replaceAll(/\s*\n\s*\*?/g, ' ').trim() }
      continue
    }
    const line =
      source
        .slice(Math.max(0, index - CONTEXT_CHARS), index)
        .split('\n')
        .at(-1) + (after.split('\n', 1)[0] ?? '')
    const text = line.length < CONTEXT_CHARS ? SENTENCE.exec(line)?.groups?.['text'] : undefined
    if (text?.includes(' ')) yield { file, text }
  }
}

/** The texts are cloned, since a slice would keep its whole file in memory. */
export const deprecationsOf = (sources: Iterable<Source>): readonly Deprecation[] =>
  structuredClone([...sources].flatMap((source) => [...deprecationsIn(source)]))
