import { type Block, blocksOf, textOf } from '../common/index.ts'
import type { GuideAnswer, GuideInput } from '../engine/index.ts'
import { topicsOfPage } from '../markdown/index.ts'
import { bestSection, type NamedSection, namedSection, readGoal } from '../resolve/guide/index.ts'
import { inbound } from '../safety/index.ts'
import { safeMarkdown } from '../safety/shown/index.ts'
import { type Page, PageReader } from './read.ts'

/** Length of a passage: a few short paragraphs. */
const PASSAGE_CHARS = 600
/** Paths of pages for those who work on a project. Other pages may be the manual of its product. */
const FOR_TEAM =
  /^readme|contributing|(?<!docs\/)agents\.md$|conventions|guidelines|development|\b(?:adrs?|decisions)\//i

interface Section extends NamedSection {
  readonly file: string
}

function* sectionsOf({ file, folder, name, text }: Page): Iterable<Section> {
  const isForTeam = FOR_TEAM.test(file)
  for (const topic of topicsOfPage(name, text, folder)) yield namedSection({ ...topic, file, isForTeam })
}

const reader = new PageReader(sectionsOf)

/** Returns the passage of the asker's checkout that is about a goal. */
export async function pageFor(input: GuideInput): Promise<GuideAnswer['page']> {
  const sections = await reader.read(input)
  const best = bestSection(readGoal({ goal: input.goal ?? '', stack: input.stack ?? [] }), sections)
  if (!best) return undefined
  const { file, heading, text } = best.section
  const title = `${file}, "${heading}"`
  const { destructive, suspicious, value } = inbound({ file, title, passage: passageOf(text, best.at) })
  return { ...value, fits: best.isSure && suspicious.length === 0, destructive, suspicious }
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
