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

/** The names of a remedy, as alternatives for a regular expression. */
export const REMEDY_NAMES = 'fix|solution|resolution|workaround|mitigation'
/** A heading or a label of a part of a problem: "Symptom", "**Fix:** restart it". */
const PART = new RegExp(
  String.raw`^[-* ]{0,8}(?:the |root )?(?<name>symptom|error|problem|issue|cause|diagnosis|(?<remedy>${REMEDY_NAMES}))s?\**(?::|\s*$)`,
  'i',
)
const partIn = ({ heading, text }: Block): Partial<Record<'name' | 'remedy', string>> =>
  PART.exec(heading?.text ?? text)?.groups ?? {}

/** Returns whether a block is the heading or label of a remedy: "## Fix", "**Solution:** restart it". */
export const isRemedy = (block: Block): boolean => partIn(block).remedy !== undefined

/** A warning or a restriction: "Do not run this on the primary", "This applies only to staging". */
export const CAUTION =
  /^\W{0,12}(?:Warning|Caution|Danger|Important|WARNING|CAUTION|IMPORTANT)\**[:!\]]|\b(?:Do not|Don['’]t|Never|DO NOT|NEVER|Only (?:if|on|for|when)|only applies|applies only|does not apply)\b|⚠/

/**
 * Returns the offset of the remedy in a text about one problem, or of the first warning or condition above it.
 * Undefined for a page with several subjects.
 */
export function remedyStart(blocks: readonly Block[]): number | undefined {
  const at = blocks.findIndex(isRemedy)
  const remedy = blocks[at]
  if (!remedy) return undefined
  const parts = blocks.flatMap((block) => partIn(block).name?.toLowerCase() ?? [])
  const above = blocks.slice(0, at).filter(({ code, text }) => !code && text.trim() !== '')
  const headings = above.filter((one) => one.heading && (one !== blocks[0] || partIn(one).name))
  const isOneProblem =
    new Set(parts).size === parts.length && (headings.length === 0 || headings.some((one) => partIn(one).name))
  // A remedy below a heading such as "Windows" applies only there. The title of the page is no such heading.
  const isNested = above.some(
    (one) =>
      !partIn(one).name &&
      Number(one.heading?.level) < (remedy.heading?.level ?? Infinity) &&
      (one !== blocks[0] || one.heading?.level !== 1),
  )
  if (!isOneProblem || isNested) return undefined
  const isCondition = (one: Block): boolean => one === above.at(-1) && /^\W{0,12}If .*:\**$/.test(one.text)
  return (above.find((one) => CAUTION.test(one.text) || isCondition(one)) ?? remedy).start
}
