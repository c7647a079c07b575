import { type Block, blocksOf } from '../../common/index.ts'
import { rootsOf, type TypedWord } from '../plain.ts'
import type { Meta } from '../search/meta.ts'
import { hashesOf, packWords, shareIn, unpackWords, weightOf } from './words.ts'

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

/** The part of a page that a typed question is compared with. */
export interface NoteSection {
  /** The words of the question that it has, and those in its heading. */
  readonly found: readonly TypedWord[]
  readonly inHeading: readonly TypedWord[]
  /** The share of its heading that the question has. */
  readonly heading: number
  /** The number of its words. */
  readonly size: number
}

/** Returns a function that finds the section of a page with most words of a question. The page's title counts for each. */
export function sectionFinder(
  typed: readonly TypedWord[],
): (sections: NonNullable<Meta['sections']>) => NoteSection | undefined {
  const forms = typed.map((one) => ({
    one,
    phrases: [[one.word], ...one.others].map((phrase) => hashesOf(rootsOf(phrase.join(' ')))),
  }))
  const asked = new Set(forms.flatMap(({ phrases }) => phrases.flat()))
  const wordsIn = (roots: readonly number[]): readonly TypedWord[] =>
    forms.flatMap(({ one, phrases }) =>
      phrases.some((phrase) => phrase.length > 0 && phrase.every((root) => roots.includes(root))) ? one : [],
    )
  const weight = ({ found, inHeading }: NoteSection): number =>
    weightOf(hashesOf([...found, ...inHeading].map(({ word }) => word)))
  return (sections) => {
    const title = unpackWords(sections[0]?.[0] ?? '')
    const all = sections.map(([packed, text]) => {
      const [heading, roots] = [unpackWords(packed), unpackWords(text)]
      return {
        found: wordsIn([...title, ...roots]),
        inHeading: wordsIn(heading),
        heading: shareIn(heading, asked),
        size: roots.length,
      }
    })
    return all.toSorted((a, b) => weight(b) - weight(a))[0]
  }
}
