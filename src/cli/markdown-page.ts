import { type Block, isRemedy } from '../common/index.ts'

/* Divides a Markdown page into one section for each subject or problem. */

export interface Section {
  readonly heading: string
  /** The first block is the heading, unless the page begins without one. */
  readonly blocks: Block[]
  /** True if the page, or a heading above the section, announces problems. */
  readonly isTroubleshooting: boolean
}

export const TROUBLESHOOTING = /trouble.?shoot|\bfaq|\b(?:errors|issues|problems|pitfalls|gotchas)\b/i

/** Headings of the parts of one problem. "Problem 2" begins another problem. */
const PART =
  /^(?:(?:the|root|possible|common|quick|likely) )?(?:error(?: messages?)?|symptoms?|problem|issue|causes?|reasons?|why|diagnosis|(?:solution|fix|workaround)(?:e?s| \d)?|resolution|prevention|meaning|impact|mitigation|checks|applies to)(?: [a-z]+| \(.*\))?\W*$/i

/** The beginning of a heading of advice: "Fix option 1: restart it". */
const ADVICE = /^(?:root )?(?:cause|solution|fix|resolution|workaround|mitigation)(?:e?s)?\b/i

/** Returns one section for each heading that is not a part of the one before. */
export function sectionsOf(blocks: readonly Block[], isTroubleshooting: boolean): readonly Section[] {
  const sections: Section[] = [{ heading: '', blocks: [], isTroubleshooting }]
  let partLevel = Infinity
  let troubleLevel = isTroubleshooting ? 0 : Infinity
  const headings = blocks.filter(({ heading }) => heading)
  const beforeAdvice = new Set(headings.filter((_, at) => ADVICE.test(headings[at + 1]?.heading?.text ?? '')))
  for (const block of blocks) {
    const { level = 0, text } = block.heading ?? {}
    // Without the list number or emoji in front.
    const heading = text?.replace(/^[^\p{L}\p{N}"`“]*(?:\d+[.)] )?/u, '').trim()
    const own = sections.at(-1)?.blocks ?? []
    // Beside the parts of a problem, any advice is a part too, and so is a heading such as "Source" before the advice.
    const isPart =
      level === partLevel &&
      Number(own[0]?.heading?.level) < level &&
      (ADVICE.test(heading ?? '') || (beforeAdvice.has(block) && !own.some(isRemedy)))
    if (heading !== undefined && level <= partLevel && !isPart) partLevel = PART.test(heading) ? level : Infinity
    if (heading !== undefined && partLevel === Infinity) {
      if (level <= troubleLevel) troubleLevel = TROUBLESHOOTING.test(heading) ? level : Infinity
      sections.push({ heading, blocks: [], isTroubleshooting: troubleLevel < Infinity })
    }
    sections.at(-1)?.blocks.push(block)
  }
  return sections
}
