import { type Block, blocksOf } from '../../common/index.ts'
import { actionWords } from '../concepts/index.ts'
import { rootsOf } from '../plain.ts'
import type { Meta } from '../search/meta.ts'
import { hashesOf, packWords, unpackWords } from './words.ts'

/** Limits for one note: about 13 KB of META_BYTES_MAX. The sections share the words equally. */
const SECTIONS_MAX = 120
const WORDS_MAX = 1_800

const CHANGELOG = /^\W*(?:change ?log|release notes)\W*$/i

/** Returns the headings that begin a section, which are all but the page's title. */
export const sectionHeadings = (blocks: readonly Block[]): readonly Block[] =>
  blocks.filter(({ heading }) => heading).filter(({ heading }, at) => at > 0 || heading?.level !== 1)

/** Returns the sections of a note. A changelog has none, since it names every subject and explains none. */
export function packSections(title: string, text: string): Meta['sections'] {
  if (CHANGELOG.test(title)) return undefined
  const headings = sectionHeadings(blocksOf(text))
  const sections = [
    [title, `${title}\n${text.slice(0, headings[0]?.start)}`] as const,
    ...headings.map(
      ({ heading, start }, at) => [heading?.text ?? '', text.slice(start, headings[at + 1]?.start)] as const,
    ),
  ].slice(0, SECTIONS_MAX)
  const wordsMax = Math.floor(WORDS_MAX / sections.length)
  const packed = (part: string): string => packWords(hashesOf(rootsOf(part)), wordsMax)
  return sections.map(([heading, section]) => [packed(heading), packed(section)])
}

/** Credit for a word of the question, by the best place that has it: a section's heading, the title, or its text. */
const CREDIT = { heading: 1, title: 0.7, text: 0.45 }
/** Words that a heading may have beside those of a how-to question. With more, it is about a special case and earns less. */
const OTHER_WORDS_MAX = 3
/** Weight of a verb such as "run" or "add", for which a page often has another word. */
const VERB_WEIGHT = 0.5
const VERBS = new Set(rootsOf([...actionWords].join(' ')))
/** Sections added to both counts of a word's rarity, so that the weights stay close together among few sections. */
const PRIOR = { all: 10, withWord: 2 }

/** Returns for each section of a note the credit for each asked word. */
function creditsOf(
  asked: readonly number[],
  isHowTo: boolean,
  sections: Meta['sections'] = [],
): readonly (readonly number[])[] {
  const title = unpackWords(sections[0]?.[0] ?? '')
  return sections.map((section) => {
    const [heading, text] = [unpackWords(section[0]), unpackWords(section[1])]
    const others = isHowTo ? heading.filter((word) => !asked.includes(word)).length : 0
    const inHeading = CREDIT.text + (CREDIT.heading - CREDIT.text) * Math.min(1, OTHER_WORDS_MAX / others)
    return asked.map((word) =>
      Math.max(
        heading.includes(word) ? inHeading : 0,
        title.includes(word) ? CREDIT.title : 0,
        text.includes(word) ? CREDIT.text : 0,
      ),
    )
  })
}

/**
 * Returns for each note how well its best section fits a question, 0 to 1: the mean credit for the words, of which
 * those of few sections weigh most. `roots` must not be empty.
 */
export function sectionScores(
  roots: readonly string[],
  notes: readonly Meta['sections'][],
  isHowTo: boolean,
): readonly number[] {
  const asked = hashesOf(roots)
  const byNote = notes.map((sections) => creditsOf(asked, isHowTo, sections))
  const sections = byNote.flat()
  const weights = asked.map((_, word) => {
    const withWord = sections.filter((credits) => credits[word] !== 0).length
    const rarity = Math.log(1 + (sections.length + PRIOR.all) / (withWord + PRIOR.withWord))
    return isHowTo && VERBS.has(roots[word] ?? '') ? VERB_WEIGHT * rarity : rarity
  })
  const totalWeight = weights.reduce((sum, weight) => sum + weight, 0)
  const scoreOf = (credits: readonly number[]): number =>
    credits.reduce((sum, credit, word) => sum + credit * (weights[word] ?? 0), 0) / totalWeight
  return byNote.map((own) => Math.max(0, ...own.map(scoreOf)))
}
