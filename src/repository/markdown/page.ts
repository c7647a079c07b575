import { type Block, isRemedy, REMEDY_NAMES } from '../../common/index.ts'

/* Divides a Markdown page into one section for each subject or problem. */

export interface Section {
  readonly heading: string
  /** The first block is the heading, unless the page begins without one. */
  readonly blocks: Block[]
  /** True if the page, or a heading above the section, announces problems. */
  readonly isTroubleshooting: boolean
}

export const TROUBLESHOOTING = /trouble.?shoot|\bfaq|\b(?:errors|issues|problems|pitfalls|gotchas)\b/i

/** Words before the name of a part: "Root cause", "Quick fix". */
export const QUALIFIERS = 'root|possible|common|quick|likely'

/** Headings of the parts of one problem. "Problem 2", "Error (401)" and "Checks fail" begin another problem. */
const PART = new RegExp(
  String.raw`^(?:(?:the|${QUALIFIERS}) )?(?:error(?: messages?)?|symptoms?|problem|issue|causes?|reasons?|why|diagnosis|(?:${REMEDY_NAMES})(?:e?s| \d)?|prevention|meaning|impact|checks(?! fail)|applies to)(?: [a-z]+|(?<!error|problem|issue) \([^()]*\))?\W*$`,
  'i',
)

/** The beginning of a heading of advice: "Fix option 1: restart it". "Fix the mirror" has a subject of its own. */
const ADVICE_HEADING = new RegExp(String.raw`^(?:root )?(?:cause|${REMEDY_NAMES})(?:e?s)?\b(?! (?:the|an?) )`, 'i')

/** Returns one section for each heading that is not a part of the one before. */
export function sectionsOf(blocks: readonly Block[], isTroubleshooting: boolean): readonly Section[] {
  const sections: Section[] = [{ heading: '', blocks: [], isTroubleshooting }]
  let partLevel = Infinity
  let hasAdvice = false
  let troubleLevel = isTroubleshooting ? 0 : Infinity
  const headings = blocks.filter(({ heading }) => heading)
  const beforeAdvice = new Set(headings.filter((_, at) => ADVICE_HEADING.test(headings[at + 1]?.heading?.text ?? '')))
  for (const block of blocks) {
    const { level = 0, text } = block.heading ?? {}
    // Without the list number or emoji in front.
    const heading = text?.replace(/^[^\p{L}\p{N}"`“]*(?:\d+[.)] )?/u, '').trim()
    const isAdvice = ADVICE_HEADING.test(heading ?? '')
    // A heading on the same level as a problem's parts also belongs to that problem if it introduces advice, or if it
    // comes directly before the first advice, as "Source" may.
    const isPart =
      level === partLevel &&
      Number(sections.at(-1)?.blocks[0]?.heading?.level) < level &&
      (isAdvice || (beforeAdvice.has(block) && !hasAdvice))
    const isAbove = level < (sections.at(-1)?.blocks[0]?.heading?.level ?? 0)
    if (heading !== undefined && level <= partLevel && !isPart)
      partLevel = PART.test(heading) && !isAbove ? level : Infinity
    if (heading !== undefined && partLevel === Infinity) {
      if (level <= troubleLevel) troubleLevel = TROUBLESHOOTING.test(heading) ? level : Infinity
      sections.push({ heading, blocks: [], isTroubleshooting: troubleLevel < Infinity })
      hasAdvice = false
    }
    hasAdvice ||= isAdvice || isRemedy(block)
    sections.at(-1)?.blocks.push(block)
  }
  return sections
}

/** Returns the level of a section's heading. The text before the first heading stands above all, at 0. */
export const depthOf = ({ blocks }: Section): number => blocks[0]?.heading?.level ?? 0

/** Trims a section, and removes the horizontal rule at its end. */
export const withoutRule = (text: string): string =>
  text
    .trim()
    .replace(/(?:^|\n)---+$/, '')
    .trimEnd()
