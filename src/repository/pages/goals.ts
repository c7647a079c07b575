import type { GuideAnswer, GuideInput } from '../../answer/schemas/index.ts'
import { type Block, blocksOf, type ItemId, textOf } from '../../common/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { safeMarkdown } from '../../privacy/shown/index.ts'
import { bestSection, type NamedSection, namedSection, readGoal } from '../../resolve/guide/index.ts'
import { type ExportedPage, isPageOf, readItemPage, topicsOfPage } from '../markdown/index.ts'
import type { ItemOf } from './errors.ts'
import { type Page, PageReader } from './read.ts'

/** Length of a passage: a few short paragraphs. */
const PASSAGE_CHARS = 600
/** The page of an item has one subject, and is shown whole up to this length. */
const ITEM_CHARS = 2_000
/** Paths of pages for those who work on a project. Other pages may be the manual of its product. */
const FOR_TEAM =
  /^readme|contributing|(?<!docs\/)agents\.md$|conventions|guidelines|development|\b(?:adrs?|decisions)\//i

interface Section extends NamedSection {
  readonly file: string
  readonly page: ExportedPage | undefined
}

function* sectionsOf({ file, folder, name, text }: Page): Iterable<Section> {
  const page = readItemPage(text)
  // A fix is found by its error.
  if (page?.item.error && page.item.action) return
  const topics = page ? [{ heading: page.item.title, above: [], text: page.words }] : topicsOfPage(name, text, folder)
  const isForTeam = page !== undefined || FOR_TEAM.test(file)
  for (const topic of topics) yield namedSection({ ...topic, file, isForTeam, page })
}

const reader = new PageReader(sectionsOf)

/** Returns the passage of the asker's checkout that is about a goal. The page of the item `shown` would repeat it. */
export async function findPage(input: GuideInput, shown?: ItemId): Promise<GuideAnswer['page']> {
  const sections = (await reader.read(input.folder)).filter(({ page }) => !page || page.id !== shown)
  const best = bestSection(readGoal({ goal: input.goal ?? '', stack: input.stack ?? [] }), sections)
  return best && shownPage(best.section, best.at, best.isSure)
}

/** Returns the page of a guide in the asker's checkout, if it says something else than the guide. */
export async function findEditedPage(id: ItemId, input: GuideInput, itemOf: ItemOf): Promise<GuideAnswer['page']> {
  const section = (await reader.read(input.folder)).find(({ page }) => page?.id === id)
  const item = section && (await itemOf(id))
  return section?.page && item && !isPageOf(section.page, item) ? shownPage(section, 0, true) : undefined
}

function shownPage({ file, heading, page, text }: Section, at: number, isSure: boolean): GuideAnswer['page'] {
  const passage = page && text.length <= ITEM_CHARS ? safeMarkdown(text) : passageOf(text, page ? 0 : at)
  const { destructive, suspicious, value } = inbound({ file, title: `${file}, "${heading}"`, passage })
  return { ...value, fits: isSure && suspicious.length === 0, destructive, suspicious }
}

const lengthOf = (blocks: readonly Block[]): number => textOf(blocks).length

/** Returns whole paragraphs and code blocks of a text: all of a short one, else those from the place `at`. */
function passageOf(text: string, at: number): string {
  const start = text.length <= PASSAGE_CHARS ? 0 : text.lastIndexOf('\n\n', at) + 1
  // Hidden comments are removed from the whole text, because a passage may begin inside one.
  const blocks = blocksOf(
    safeMarkdown(text)
      .slice(safeMarkdown(text.slice(0, start)).length)
      .trim(),
  )
  const over = blocks.findIndex((_, end) => lengthOf(blocks.slice(0, end + 1)) > PASSAGE_CHARS)
  if (over < 0) return textOf(blocks)
  const paragraphEnd = blocks.slice(0, over + 1).findLastIndex((block) => block.text.trim() === '')
  const whole = textOf(blocks.slice(0, paragraphEnd > 0 ? paragraphEnd : over)).trim()
  // A command that is cut would do something else.
  const first = blocks[0]?.code ? '' : text.slice(start, start + PASSAGE_CHARS).replace(/(?<=[.!?])\s[^.!?]*$/, '')
  return `${whole || safeMarkdown(first).trim()}\n…`.trim()
}
