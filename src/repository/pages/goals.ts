import type { GuideAnswer, GuideInput } from '../../answer/schemas/index.ts'
import {
  type Block,
  blocksOf,
  hashedTerms,
  hashesOf,
  type ItemId,
  scoreTexts,
  type Terms,
  textOf,
  withoutMarkup,
} from '../../common/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { safeMarkdown } from '../../privacy/shown/index.ts'
import { choreOf, questionKindOf, subjectOf } from '../../resolve/concepts/index.ts'
import { bestSection, type NamedSection, namedSection, readGoal } from '../../resolve/guide/index.ts'
import { type ExportedPage, isPageOf, readItemPage, topicsOfPage } from '../markdown/index.ts'
import type { ItemOf } from './errors.ts'
import { isLoadedByAgents } from './files.ts'
import { type Page, PageReader } from './read.ts'

/** Length of a passage: a few paragraphs with their commands. */
const PASSAGE_CHARS = 1_000
/** The page of an item has one subject, and is shown whole up to this length. */
const ITEM_CHARS = 2_000
/** Paths of pages for those who work on a project. Other pages may be the manual of its product. */
const FOR_TEAM =
  /^readme|contributing|(?<!docs\/)agents\.md$|conventions|guidelines|develop|hacking|\b(?:adrs?|decisions)\//i

/** Headings, status lines and badges, which alone are no passage. */
const NO_CONTENT = /^\W*(?:#+ |(?:status|date|author|owner|updated|last updated)\W*:|\[?!\[).*/gim
/** Share of a question's words that a section needs, and that its headings need without a chore. */
const SHARE_MIN = { all: 0.7, place: 0.5, possible: 0.3 } as const
/** Pages about a whole project. Others are about the part in whose folder they stand. */
const GENERAL = /^[^/]+$|^(?:docs?|\.github|website|dev\w*)\//
const CODE = /```[^]*?```|`[^`\n]+`/g

interface Section extends NamedSection {
  readonly file: string
  readonly page: ExportedPage | undefined
  readonly terms: Readonly<Record<'heading' | 'place' | 'all', Terms>>
}

function* sectionsOf({ file, folder, name, text }: Page): Iterable<Section> {
  const page = readItemPage(text)
  // A fix is found by its error.
  if (page?.item.error && page.item.action) return
  const topics = page ? [{ heading: page.item.title, above: [], text: page.words }] : topicsOfPage(name, text, folder)
  const isForTeam = page !== undefined || FOR_TEAM.test(file)
  for (const topic of topics) {
    const place = [file.replace(/readme|\.\w+$/gi, ''), ...topic.above.slice(1), topic.heading].join(' ')
    const terms = {
      heading: hashedTerms(topic.heading),
      place: hashedTerms(place),
      all: hashedTerms(`${place} ${topic.text}`),
    }
    if (/\p{L}{2}/u.test(withoutMarkup(topic.text.replaceAll(NO_CONTENT, ''))))
      yield namedSection({ ...topic, file, isForTeam, page, terms })
  }
}

const reader = new PageReader(sectionsOf)

/** Returns the passage of the asker's checkout that is about a goal. The page of the item `shown` would repeat it. */
export async function findPage(input: GuideInput, shown?: ItemId): Promise<GuideAnswer['page']> {
  const sections = (await reader.read(input.folder)).filter(
    ({ file, page }) => (!page || page.id !== shown) && !(input.via === 'mcp' && isLoadedByAgents(file)),
  )
  const { goal = '', stack = [] } = input
  const named = bestSection(readGoal({ goal, stack }), sections)
  const asked = questionKindOf(goal) === 'how' && (choreOf(goal) || !named) && findAnswering(goal, sections)
  const best = asked || named
  return best && shownPage(best.section, best.at, best.isSure)
}

/** Returns the section that answers how something is done. Its headings seldom have the question's words for a chore. */
function findAnswering(question: string, sections: readonly Section[]) {
  const chore = choreOf(question)
  const [own, usual] = [hashesOf(subjectOf(question, chore)), hashesOf(chore?.headings ?? '')]
  const search = (hashes: readonly number[], part: keyof Section['terms']) =>
    scoreTexts(
      hashes,
      sections.map(({ terms }) => terms[part]),
    )
  const words = [...usual, ...hashesOf(subjectOf(question))]
  const parts = [search(words, 'heading'), search(words, 'place'), search(words, 'all')]
  const [covered, placed, titled] = [
    search(own, 'all').shares,
    search(own, 'place').shares,
    search(usual, 'place').shares,
  ]
  const found = sections.flatMap((section, at) => {
    const { file, isForTeam, text } = section
    const command =
      chore?.isCommand && text.matchAll(CODE).find(([code]) => code.includes(' ') && chore.commands.test(code))
    const [share, named, isTitled] = [covered[at] ?? 0, placed[at] ?? 0, Number(titled[at]) > 0]
    const isSure = chore
      ? (GENERAL.test(file) || named > 0) &&
        (chore.isCommand ? Boolean(command) && (isTitled || isForTeam) : isTitled)
      : named >= SHARE_MIN.place && share >= SHARE_MIN.all
    const isPossible = !chore && isForTeam && named > 0 && share >= SHARE_MIN.possible
    const score =
      parts.reduce((sum, { scores }) => sum + (scores[at] ?? 0), 0) *
      (isForTeam ? 2 : 1) *
      (text.includes('`') ? 1.5 : 1)
    // The sentence before a command says what it is for.
    const start = command ? Math.max(0, text.lastIndexOf('\n\n', command.index) - 1) : 0
    return isSure || isPossible ? { section, isSure, score, at: start } : []
  })
  return found.sort((a, b) => b.score - a.score)[0]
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
