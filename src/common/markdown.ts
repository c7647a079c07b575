/* Reads the code blocks and headings of Markdown, for the import, the search index and the display of notes. */

/** A line, a heading, or a whole fenced code block. */
export interface Block {
  readonly text: string
  /** Offset of its first line in the page. */
  readonly start: number
  readonly heading?: { readonly level: number; readonly text: string }
  readonly code?: { readonly language: string; readonly text: string }
}

export const textOf = (blocks: readonly Block[]): string => blocks.map(({ text }) => text).join('\n')

/** Returns a line without its HTML comments. Code keeps them, also if it is indented or in a quote. */
const withoutComments = (line: string): string =>
  !line.includes('<!--') || /^(?: {4}|\t|>)/.test(line)
    ? line
    : line.replaceAll(/(`[^`]*`)| ?<!--(?:(?!<!--).)*?-->/g, '$1')

/** Returns the blocks of a page, without its HTML comments. */
export const blocksOf = (body: string): readonly Block[] => withHeadings([...linesOf(body)])

/** Yields lines, and each fenced code block as a whole. */
function* linesOf(body: string): Generator<Block> {
  let isComment = false
  let open: Readonly<{ mark: string; language: string; start: number; lines: string[] }> | undefined
  let next = 0
  for (const line of body.split('\n')) {
    const start = next
    next += line.length + 1
    const [, mark, language = ''] = /^\s*(`{3,9}(?!.*`)|~{3,9}) ?([\w+-]*)/.exec(line) ?? []
    if (isComment || (!open && /^ {0,3}<!--/.test(line))) {
      const [, ...after] = line.split('-->')
      isComment = after.length === 0
      const text = withoutComments(after.join('-->'))
      if (text.trim() !== '') yield { text, start }
    } else if (open) {
      open.lines.push(line)
      if (!mark?.startsWith(open.mark) || language !== '') continue
      const text = open.lines.slice(1, -1).join('\n').trim()
      yield { text: open.lines.join('\n'), start: open.start, code: { language: open.language, text } }
      open = undefined
    } else if (mark) open = { mark, language: language.toLowerCase(), start, lines: [line] }
    else yield { text: withoutComments(line.replace(/\r$/, '')), start }
  }
  if (open) yield { text: open.lines.join('\n'), start: open.start }
}

/** Headings with `#`, in HTML, and underlined. */
const HEADING =
  /^(?:(#{1,6})[ \t\u00a0](.+)|<h([1-6])\b[^>]*>\n?(.+)\n?<\/h\3>|([\p{L}\p{N}"`].*)\n(?:(={3,})|-{3,}) *)(?=\n|$)/u

/** Joins the lines of each heading to one block. */
function withHeadings(lines: readonly Block[]): readonly Block[] {
  const blocks: Block[] = []
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] as Block
    const [text = '', marks, marked, tag, tagged, underlined, double] =
      (line.text !== '' && !line.code && HEADING.exec(textOf(lines.slice(at, at + 3)))) || []
    // Authors also put a rule directly below a sentence, a step or a paragraph.
    const isRule = underlined && !double && (lines[at - 1]?.text || /^\d+[.)] |[.!:`]$/.test(underlined))
    const level = marks?.length ?? Number(tag ?? (double ? 1 : 2))
    if (text === '' || isRule) blocks.push(line)
    else {
      blocks.push({ ...line, text, heading: { level, text: withoutMarkup(marked ?? tagged ?? underlined ?? '') } })
      at += text.split('\n').length - 1
    }
  }
  return blocks
}

const TARGET = String.raw`(?:\([^()]*\)|\[[^[\]]*\])`
const IMAGE = new RegExp(
  String.raw`(\x60[^\x60]*\x60)|!\[[^[\]]*\]${TARGET}|<\/?(?:a|b|br|code|div|em|img|p|span|strong|sup)\b[^<>]*>|\{#[\w-]+\}|\*\*| #+$`,
  'g',
)
const LINK = new RegExp(String.raw`(\x60[^\x60]*\x60)|(?<!\w)\[([^[\]]*)\]${TARGET}`, 'g')

/** Returns a heading without badges, anchors, emphasis and the targets of links. Code stays as it is. */
export const withoutMarkup = (heading: string): string =>
  heading.replaceAll(IMAGE, '$1').replaceAll(LINK, '$1$2').trim()

/** A heading or a label of a part of a problem. The second group is a remedy. */
const PART =
  /^[-* ]{0,8}(?:the |root )?(?:(symptom|error|problem|issue|cause|diagnosis)|(fix|solution|resolution|workaround|mitigation))s?\**(?::|\s*$)/i
const partIn = ({ heading, text }: Block): readonly (string | undefined)[] => PART.exec(heading?.text ?? text) ?? []

/** Returns whether a block is the heading or label of a remedy: "## Fix", "**Solution:** restart it". */
export const isRemedy = (block: Block): boolean => partIn(block)[2] !== undefined

/** Returns the offset of the remedy in a text about one problem. Undefined for a page with several subjects. */
export function remedyStart(blocks: readonly Block[]): number | undefined {
  const at = blocks.findIndex(isRemedy)
  const remedy = blocks[at]
  if (!remedy) return undefined
  const parts = blocks.flatMap((block) => partIn(block).slice(1).join('').toLowerCase() || [])
  const above = blocks.slice(0, at).filter((one, n) => one.heading && (n > 0 || partIn(one)[1]))
  const isOneProblem =
    new Set(parts).size === parts.length && (above.length === 0 || above.some((one) => partIn(one)[1]))
  const isNested = above.some(
    (one) => !partIn(one)[1] && Number(one.heading?.level) < (remedy.heading?.level ?? Infinity),
  )
  return isOneProblem && !isNested ? remedy.start : undefined
}
