import { type Block, CAUTION, ITEM_LIMITS, sha256, textOf } from '../common/index.ts'
import { type Section, withoutRule } from './markdown-page.ts'

/*
 * Finds the procedures of a Markdown page. A guide is shown without its page, so it takes along the warnings and
 * prerequisites that stand above it.
 */

export interface PageGuide {
  readonly kind: 'guide'
  readonly title: string
  readonly slug: string
  readonly guide: {
    readonly goal?: string
    readonly steps: readonly { readonly do: string; readonly pitfalls?: readonly string[] }[]
  }
  readonly text?: string
}

/** Stems of verbs that begin the name of a task. */
const TASK_VERBS = 'add back build connect cut debug deploy import install releas roll run set test updat writ'
/** Stems of verbs that are seldom nouns, so that a task needs no article after them: "Reset passwords". */
const CLEAR_VERBS =
  'bump configur creat decommission delet disabl enabl extend generat implement integrat migrat offboard onboard provision publish regenerat regist remov renam renew replac reset restart restor revok rotat submit upgrad'
const either = (words: string): string => `(?:${words.replaceAll(' ', '|')})`
/** Headings that name a task and its object: "Adding a service". "Installation" and "Build failures" do not. */
const TASKS = [
  /^how (?:to|do (?:i|we)) (?:\S+ \S|(?:release|deploy|publish|upgrade|rollback)\W*$)/i,
  new RegExp(
    `^${either(`${TASK_VERBS} ${CLEAR_VERBS}`)}(?:e|er|[a-z]?ing)? (?:an?|the|new|your|our|up|back|out|to|from|with|on) \\S`,
    'i',
  ),
  new RegExp(
    `^${either(CLEAR_VERBS)}(?:e|er|[a-z]?ing)? (?!guide|notes?|steps|path|strategy|plan|checklist)\\w.*(?<!:)$`,
    'i',
  ),
  /^(?:add|adding|deploying|releasing|updating) \S/i,
  /^(?:releasing|deploying|publishing|(?:release|deployment) (?:process|procedure))$/i,
]
const isTask = (heading: string): boolean => TASKS.some((task) => task.test(heading.replaceAll(/\s+/g, ' ')))

/** Headings of the parts of a procedure. */
const PREREQUISITES = /^(?:pre-?requisites?|preconditions?|before you (?:start|begin))\W*$/i
const LIST = /^(?:steps|procedure|instructions)\W*$/i
const STEP_HEADING = /^\W*(?:step )?(\d{1,2})[.:)]?\s+(?:[-–—] )?(?=\S)/i
const REMARKS = /^(?:important|warnings?|caution|notes?|verify|verification|afterwards|clean ?up)\W*$/i
/** A heading above procedures that must not be followed. */
const OUTDATED = /^(?:legacy|archive|old)\W*$|\b(?:deprecated|obsolete|outdated|archived|superseded)\W*$/i

const STEP = /^(\d{1,2})[.)]\s+(?=\S)/
const STEPS_MIN = 2
const SLUG_CHARS = 16

const stepNumber = ({ code, heading, text }: Block): number | undefined => {
  const [, number] = (heading ? STEP_HEADING.exec(heading.text) : !code && STEP.exec(text)) || []
  return number === undefined ? undefined : Number(number)
}
const hasSteps = ({ blocks }: Section): boolean => blocks.some((one) => !one.heading && stepNumber(one) !== undefined)
const isStepSection = ({ blocks: [first] }: Section): boolean => first?.heading !== undefined && !!stepNumber(first)
const isPart = (section: Section): boolean =>
  isStepSection(section) || [PREREQUISITES, LIST, REMARKS].some((part) => part.test(section.heading))

/** What a heading says about the sections below it. */
interface Context {
  readonly depth: number
  readonly isOutdated: boolean
  /** Undefined if they do not fit into a step. */
  readonly warnings: readonly string[] | undefined
}
const NO_CONTEXT: Context = { depth: -1, isOutdated: false, warnings: [] }

/** A guide, and the number of sections that it is made of. */
interface Procedure {
  readonly item: PageGuide
  readonly length: number
}

/** Returns the guide that begins at each section, if any. `title` names the text before the first heading. */
export function guidesOf(sections: readonly Section[], title: string): readonly (Procedure | undefined)[] {
  const open: Context[] = []
  return sections.map((section, at) => {
    const depth = depthOf(section)
    while (Number(open.at(-1)?.depth) >= depth) open.pop()
    const above = open.at(-1) ?? NO_CONTEXT
    const isOutdated = above.isOutdated || OUTDATED.test(section.heading)
    const warnings = above.warnings && asPitfalls([...above.warnings, ...warningsOf(section)])
    // Prerequisites also apply to the sections beside them.
    open.push({ depth: PREREQUISITES.test(section.heading) ? depth - 0.5 : depth, isOutdated, warnings })
    const name = depth === 0 && section.blocks.length > 0 ? title : section.heading
    if (isOutdated || !isTask(name)) return undefined
    const parts = withParts(sections, at)
    const item = guideOf(name, parts, above.warnings ?? [`Read the warnings on the page "${title}" first.`])
    return item && { item, length: parts.length }
  })
}

/** The text before the first heading stands above all sections. */
const depthOf = (section: Section): number => section.blocks[0]?.heading?.level ?? 0

/** Returns a section and the subsections after it that are parts of its procedure. */
function withParts(sections: readonly Section[], at: number): readonly Section[] {
  const depth = depthOf(sections[at] as Section)
  const isOwn = (one: Section | undefined): boolean => one !== undefined && depthOf(one) > depth && isPart(one)
  let end = at + 1
  while (isOwn(sections[end])) end++
  return sections.slice(at, end)
}

/** The first line of a box with a warning, on GitHub, in Docusaurus and in MkDocs. */
const WARNING_BOX = /^(?:\[!|::: ?|!!! )(?:warning|caution|danger|important)\b\]?/i

/** Returns what a section above a procedure says to all that follow. The warnings of another procedure are its own. */
function warningsOf(section: Section): readonly string[] {
  const paragraphs = paragraphsOf(section)
  if (PREREQUISITES.test(section.heading)) return paragraphs.map((text) => `${section.heading}: ${text}`)
  if (hasSteps(section)) return []
  return paragraphs.flatMap((text) =>
    WARNING_BOX.test(text) || CAUTION.test(text) ? text.replace(WARNING_BOX, '').replace(/:::$/, '').trim() : [],
  )
}

/** Returns the paragraphs of a section, each in one line. A box stays one paragraph with its text. */
const paragraphsOf = ({ blocks }: Section): readonly string[] =>
  withoutRule(textOf(blocks.filter(({ heading }) => !heading)))
    .replaceAll(/^> ?/gm, '')
    .replaceAll(/^((?:\[!|:::|!!! ) ?\w.*)\n\n/gm, '$1\n')
    .split(/\n\s*\n/)
    .map((text) =>
      text
        .replace(/^[-*+] /, '')
        .replaceAll(/\n[-*+] /g, '; ')
        .replaceAll(/\s+/g, ' ')
        .trim(),
    )
    .filter((text) => /[\p{L}\p{N}]/u.test(text))

/** Returns texts if a step has room for them as its pitfalls. Code would lose its lines there. */
const asPitfalls = (texts: readonly string[]): readonly string[] | undefined =>
  texts.length <= ITEM_LIMITS.stepPitfallEntriesMax &&
  texts.every((text) => text.length <= ITEM_LIMITS.stepPitfallMax && !/```|~~~/.test(text))
    ? texts.filter(Boolean)
    : undefined

/** Returns a section and its parts as a guide. Undefined unless they have one series of steps, or if they are too long. */
function guideOf(name: string, parts: readonly Section[], warnings: readonly string[]): PageGuide | undefined {
  const needed = parts.filter(({ heading }) => PREREQUISITES.test(heading))
  const pitfalls = asPitfalls([...warnings, ...needed.flatMap(warningsOf)])
  const blocks = parts
    .filter((part) => !needed.includes(part))
    .flatMap((part, at) => part.blocks.slice(depthOf(part) > 0 && (at === 0 || LIST.test(part.heading)) ? 1 : 0))
  const bounds = stepBounds(blocks)
  if (!bounds || !pitfalls) return undefined
  const steps = bounds.slice(1).map((end, n) => ({
    do: stepText(blocks.slice(bounds[n], end)),
    ...(n === 0 && pitfalls.length > 0 && { pitfalls }),
  }))
  const goal = textOf(blocks.slice(0, bounds[0])).trim()
  const text = withoutRule(textOf(blocks.slice(bounds.at(-1))))
  const isTooLong =
    goal.length > ITEM_LIMITS.goalMax ||
    text.length > ITEM_LIMITS.textMax ||
    steps.some((step) => step.do.length > ITEM_LIMITS.stepMax)
  if (isTooLong) return undefined
  const title = name.slice(0, ITEM_LIMITS.titleMax)
  // Named by its text: a guide with the same heading on another page must not replace it.
  const slug = `page-${sha256(JSON.stringify([title, goal, steps, text]).normalize()).slice(0, SLUG_CHARS)}`
  return { kind: 'guide', title, slug, guide: { ...(goal ? { goal } : {}), steps }, ...(text ? { text } : {}) }
}

/** Returns where each step begins, and where the last one ends. Steps are numbered headings, or one numbered list. */
function stepBounds(blocks: readonly Block[]): readonly number[] | undefined {
  const numbered = blocks.flatMap((block, at) => {
    const number = stepNumber(block)
    return number === undefined ? [] : [{ at, number, isHeading: block.heading !== undefined }]
  })
  const areHeadings = numbered[0]?.isHeading
  const steps = areHeadings ? numbered.filter(({ isHeading }) => isHeading) : numbered
  const isOneSeries = steps.every(({ number }, n) => number >= (steps[n - 1]?.number ?? 0))
  if (steps.length < STEPS_MIN || steps.length > ITEM_LIMITS.stepEntriesMax || !isOneSeries) return undefined
  const last = steps.at(-1)?.at ?? 0
  // A list ends at the first paragraph after its last step that is not indented.
  const endsList = ({ code, text }: Block, at: number): boolean =>
    !areHeadings && !code && /^\S/.test(text) && blocks[at - 1]?.text.trim() === ''
  const end = blocks.findIndex((block, at) => at > last && (block.heading ?? endsList(block, at)))
  return [...steps.map(({ at }) => at), end < 0 ? blocks.length : end]
}

function stepText([first, ...rest]: readonly Block[]): string {
  const line = first?.heading?.text.replace(STEP_HEADING, '') ?? first?.text.replace(STEP, '')
  return withoutRule(`${line}\n${textOf(rest)}`)
}
