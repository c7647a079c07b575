import type { SourceFile } from './sources.ts'

/* The `@deprecated` comments and the deprecation messages in a package's source. */

export interface Deprecation {
  readonly file: string
  /** The declaration that is marked; missing for a message. */
  readonly name?: string
  readonly text: string
}

/** Characters around a keyword in which its comment or message is looked for. */
const CONTEXT_CHARS = 1_000

const TAG = '@deprecated'
const KEYWORD = /@deprecated\b(?!\()| (?:deprecated|(?:been|was|is) (?:removed|renamed|moved)|no longer)|deprecate\(/g
const DECLARATION =
  /^\s*(?:(?:export|declare|default|abstract|static|readonly|async|get|const|let|var|function|class|interface|type|enum) )*(?:[\w$]+\.)*([\w$]+)/
const SENTENCE = /(?:^\s*|[(,=]\s*)f?(['"`])((?:(?!\1).){15,})\1/

/** Returns the first paragraph of the tag at the start of `source`, and the name that is declared after its comment. */
function tagged(source: string) {
  const [comment = '', code = ''] = source.slice(TAG.length).split('*/', 2)
  const [paragraph = ''] = comment.split(/\n[ \t*]*(?:\r?\n|@)/, 1)
  const name = DECLARATION.exec(code)?.[1]
  return name ? { name, text: paragraph.replaceAll(/\n[ \t]*\*?/g, ' ').trim() } : undefined
}

/** Returns the message in the line around `index`. */
function message(source: string, index: number) {
  const line = source.slice(source.lastIndexOf('\n', index) + 1, index + CONTEXT_CHARS)
  const text = line.length < 2 * CONTEXT_CHARS ? SENTENCE.exec(line.split('\n', 1)[0] ?? '')?.[2] : undefined
  return text?.includes(' ') ? { text } : undefined
}

function* deprecationsIn({ file, text: source }: SourceFile): Generator<Deprecation> {
  for (const { 0: keyword, index } of source.matchAll(KEYWORD)) {
    const found = keyword === TAG ? tagged(source.slice(index, index + CONTEXT_CHARS)) : message(source, index)
    if (found) yield { file, ...found }
  }
}

/** The texts are cloned, since a slice would keep its whole file in memory. */
export const deprecationsOf = (sources: Iterable<SourceFile>): readonly Deprecation[] =>
  structuredClone([...sources].flatMap((source) => [...deprecationsIn(source)]))
