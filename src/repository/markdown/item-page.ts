import { parse, stringify } from 'yaml'
import {
  type Block,
  blocksOf,
  type Fields,
  fields,
  isItemId,
  type ItemId,
  orUndefined,
  textOf,
} from '../../common/index.ts'
import type { Item, Solution } from '../../knowledge/index.ts'

/*
 * The page of one item, as `export --markdown` writes it and people edit it. The id in its front matter tells it from
 * other pages, so its parts are read by their headings and nothing is guessed.
 */

export type ItemContent = Pick<
  Item,
  'applies' | 'error' | 'kind' | 'origin' | 'solution' | 'tags' | 'text' | 'title'
> &
  Partial<Pick<Extract<Item, { kind: 'guide' }>, 'guide'> & Pick<Extract<Item, { kind: 'qa' }>, 'qa'>>

const PARTS = ['Error', 'Cause', 'Remedy', 'Check', 'Does not help', 'Notes', 'Evidence'] as const
type Part = (typeof PARTS)[number]
const EXPECTED = 'Expected: '
const SHELLS = new Set(['sh', 'bash', 'shell'])

type Paragraph = string | false | undefined
const paragraphs = (...all: readonly Paragraph[]): string => all.filter(Boolean).join('\n\n')

function fenced(language: string, code: string): string {
  const mark = '`'.repeat(Math.max(2, ...(code.match(/`+/g) ?? []).map(({ length }) => length)) + 1)
  return `${mark}${language}\n${code.replace(/\n+$/, '')}\n${mark}`
}

const partOf = ({ heading }: Block): Part | undefined =>
  PARTS.find((part) => heading?.level === 2 && heading.text.toLowerCase() === part.toLowerCase())

/** Signs that would make HTML, an image or emphasis of a name; in a title, also those of links and other emphasis. */
const SIGNS = String.raw`<|!(?=\[)|(?<![\p{L}\d\\])__(?=\w+__)|\\(?=[<!_*[\\])`
const [IN_PROSE, IN_TITLE] = [SIGNS, String.raw`${SIGNS}|[*[]|(?<![\p{L}\d])_|_(?![\p{L}\d])`].map(
  (signs) => new RegExp(String.raw`(\x60+).*?\1|${signs}`, 'gu'),
) as [RegExp, RegExp]

const escaped = (line: string, signs: RegExp): string =>
  line.replaceAll(signs, (all, code) => (code ? all : all.replaceAll(/./g, String.raw`\$&`)))
const unescaped = (line: string): string => line.replaceAll(/(`+).*?\1|\\([<!_*[\\])/g, (all, _, sign) => sign ?? all)

const isOpenCode = ({ code, text }: Block): boolean => !code && /^\s*(?:```(?!.*`)|~~~)/.test(text)

/** Keeps a text inside its part of the page: lowers a heading that would begin another, and closes an open code block. */
const prose = (text = ''): string =>
  blocksOf(text)
    .map((block) => {
      if (isOpenCode(block)) return `${block.text}\n${/[`~]+/.exec(block.text)?.[0]}`
      return block.code ? block.text : partOf(block) ? `### ${partOf(block)}` : escaped(block.text, IN_PROSE)
    })
    .join('\n')
    .trim()

const oneLine = (text: string): string => text.replaceAll(/\s*\n\s*/g, ' ')
const bullets = (texts: readonly string[] = []): string => texts.map((text) => `- ${oneLine(text)}`).join('\n')

const checkText = (check: Solution['verify']): string =>
  paragraphs(check && fenced('sh', check.run), check?.expect && `${EXPECTED}${oneLine(check.expect)}`)

function guideText({ guide, title }: ItemContent): string {
  if (!guide) return ''
  const { alternatives = [], done_when: conditions, goal, steps } = guide
  const stepTexts = steps.map(({ do: what, files, pitfalls = [], verify, why }, at) => {
    const text = paragraphs(
      `${what}${why ? ` (${why})` : ''}`,
      files && `Files: ${files.map((file) => `\`${file}\``).join(', ')}`,
      ...pitfalls.map((pitfall) => `Beware: ${pitfall}`),
      verify && `Check:\n\n${checkText(verify)}`,
    )
    const number = `${at + 1}. `
    return `${number}${text.replaceAll(/\n(?=.)/g, `\n${' '.repeat(number.length)}`)}`
  })
  return paragraphs(
    goal !== title && goal,
    ...stepTexts,
    conditions?.length ? `Done when:\n\n${bullets(conditions)}` : undefined,
    ...alternatives.map(({ name, when }) => `Instead: ${name}, when ${when}`),
  )
}

/** Returns the text of an item's page below its front matter. `evidence` is for the readers of the page. */
export function bodyOfItem(item: ItemContent, evidence?: string | null): string {
  const { error, qa, solution, text, title } = item
  const { action, avoid, cause, commands = [], patch, verify } = solution ?? {}
  const sample = error?.sample ?? error?.message
  const parts: Readonly<Record<Part, Paragraph | null>> = {
    Error: sample && fenced('text', sample),
    Cause: prose(cause),
    Remedy: paragraphs(
      prose(action),
      ...commands.map(({ run, why }) => fenced('sh', why ? `# ${oneLine(why)}\n${run}` : run)),
      patch && fenced('diff', patch),
    ),
    Check: checkText(verify),
    'Does not help': prose(bullets(avoid?.map(({ tried, why }) => (why ? `${tried} (${why})` : tried)))),
    Notes: solution && prose(text),
    Evidence: evidence,
  }
  const opening = paragraphs(guideText(item), qa?.question !== title && qa?.question, qa?.response, !solution && text)
  const sections = PARTS.map((part) => (parts[part] ? `## ${part}\n\n${parts[part]}` : undefined))
  return `${paragraphs(`# ${escaped(oneLine(title), IN_TITLE)}`, prose(opening), ...sections)}\n`
}

/** Returns the front matter of an item's page. It has no hash of the swarm, and no name of a machine. */
export function frontOfItem(id: ItemId, { applies, kind, origin, tags }: ItemContent): Fields {
  const { commit, files, folder } = origin ?? {}
  return { id, kind, tags, applies, folder: folder === '.' ? undefined : folder, files, commit: commit?.id }
}

export const pageText = (front: Fields, body: string): string =>
  `---\n${stringify(front, { lineWidth: 0 })}---\n\n${body}`

/** Splits a page. The front matter is empty if there is none, or if it is no YAML. */
export function frontAndBodyOf(page: string): { readonly front: Fields; readonly body: string } {
  const [, front = '', body = ''] = /^(?:--- *\n(.*?\n)--- *\n)?(.*)/s.exec(page.replaceAll(/\r\n?/g, '\n')) ?? []
  return { front: fields(orUndefined(() => parse(front, { logLevel: 'error' }))), body: body.trimStart() }
}

/** Splits a remedy into its words and the commands and patch below them. */
function remedyOf(blocks: readonly Block[]) {
  const isStep = ({ code }: Block): boolean =>
    code !== undefined && (SHELLS.has(code.language) || code.language === 'diff')
  const end = blocks.findLastIndex((block) => !isStep(block) && block.text.trim() !== '') + 1
  const steps = blocks.slice(end).filter(isStep)
  const commands = steps.flatMap(({ code }) => {
    if (!code || code.language === 'diff' || code.text === '') return []
    const [, why, run = ''] = /^(?:# ([^\n]+)\n)?(.+)/s.exec(code.text) ?? []
    return { run, why }
  })
  const patch = steps.find(({ code }) => code?.language === 'diff')?.text.replace(/^.*\n|.*$/g, '')
  return { action: wordsOf(blocks.slice(0, end)), commands: commands.length > 0 ? commands : undefined, patch }
}

const wordsOf = (blocks: readonly Block[] = []): string | undefined => textOf(blocks).trim() || undefined
const codeOf = (blocks: readonly Block[] = []): string | undefined =>
  blocks.find(({ code }) => code)?.code?.text ?? wordsOf(blocks)?.replace(/^`([^`]+)`$/, '$1')

export type ExportedPage = NonNullable<ReturnType<typeof readItemPage>>

/** Reads the page of an item into the fields that `share` takes, unchecked. Returns undefined for any other page. */
export function readItemPage(page: string) {
  // Other pages are many, and their front matter is not parsed.
  if (!/^id: ["']?k_/m.test(page)) return undefined
  const { body, front } = frontAndBodyOf(page)
  const { applies, commit, files, folder, id, kind, tags } = front
  if (typeof id !== 'string' || !isItemId(id)) return undefined
  const all = blocksOf(body).map((block) => (block.code ? block : { ...block, text: unescaped(block.text) }))
  const top = all.find(({ heading }) => heading?.level === 1)
  let open: Part | 'opening' = 'opening'
  const said: Block[] = []
  const parts = Object.groupBy(all, (block) => {
    open = partOf(block) ?? open
    if (block !== top && open !== 'Evidence') said.push(block)
    return block === top || partOf(block) ? 'headings' : open
  })
  const title = top?.text.replace(/^# +|\n=+ *$/g, '').trim() ?? id
  const { action, commands, patch } = remedyOf(parts.Remedy ?? [])
  const run = codeOf(parts.Check)
  const expect = parts.Check?.find(({ text }) => text.startsWith(EXPECTED))?.text.slice(EXPECTED.length)
  const avoid = wordsOf(parts['Does not help'])
    ?.split(/^[-*] +/m)
    .filter(Boolean)
  const item = {
    kind,
    title,
    tags: tags as Item['tags'],
    applies: applies as Item['applies'],
    error: codeOf(parts.Error),
    cause: wordsOf(parts.Cause),
    action: action ?? ((commands ?? patch) && title),
    commands,
    patch,
    verify: run === undefined ? undefined : { run, expect },
    avoid: avoid?.map((tried) => ({ tried: tried.trim() })),
    text: paragraphs(wordsOf(parts.opening), wordsOf(parts.Notes)) || undefined,
  }
  return {
    id,
    item,
    words: wordsOf(said) ?? '',
    origin: { folder, files, commit: commit ? { id: commit } : undefined },
  }
}

/** Returns whether a page says the same as an item. Its evidence and its layout do not count. */
export function isPageOf({ id, item }: ExportedPage, content: ItemContent): boolean {
  const words = (one: unknown): string => JSON.stringify(one).replaceAll(/(?:\\n|\s)+/g, ' ')
  return words(item) === words(readItemPage(pageText(frontOfItem(id, content), bodyOfItem(content)))?.item)
}
