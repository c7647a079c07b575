// The dashboard runs this file too, and a browser has no synchronous SHA-256.
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { type Block, firstChars, ITEM_LIMITS, textOf } from '../../common/index.ts'
import { asPitfalls, type Context, pointerTo, PREREQUISITES, prerequisitesOf } from './context.ts'
import { depthOf, type Section, withoutRule } from './page.ts'

/* Converts the procedures of a Markdown page to guides. */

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
  'bump configur creat decommission delet disabl enabl extend generat implement integrat migrat offboard onboard provision publish regenerat register remov renam renew replac reset restart restor revok rotat submit upgrad'
/** Nouns after which such a verb is a noun too: "Upgrade risks". */
const TOPICS =
  'behaviou?r checklist considerations errors guide history issues limits notes? options order overview paths? plan polic(?:y|ies) problems requirements risks schedule steps strateg(?:y|ies)'
const either = (words: string): string => `(?:${words.replaceAll(' ', '|')})`
/** Headings that name a task and its object: "Adding a service". "Installation" and "Build failures" do not. */
const TASKS = [
  /^how (?:to|do (?:i|we)) (?:\S+ \S|(?:release|deploy|publish|upgrade|rollback)\W*$)/i,
  new RegExp(
    `^${either(`${TASK_VERBS} ${CLEAR_VERBS}`)}(?:e|[a-z]?ing)? (?:an?|the|new|your|our|up|back|out|to|from|with|on) \\S`,
    'i',
  ),
  new RegExp(`^${either(CLEAR_VERBS)}(?:e|[a-z]?ing)? (?!${either(TOPICS)}\\W*$)\\w.*(?<!:)$`, 'i'),
  /^(?:add|adding|configuring|creating|deploying|publishing|releasing|rotating|updating|upgrading) \S/i,
  /^(?:releasing|deploying|publishing|(?:release|deployment) (?:process|procedure))$/i,
]
const isTask = (heading: string): boolean => TASKS.some((task) => task.test(heading.replaceAll(/\s+/g, ' ')))

/** Headings of the parts of a procedure. */
const LIST = /^(?:steps|procedure|instructions)\W*$/i
const STEP_HEADING = /^\W*step (\d{1,2})[.:)]?\s+(?:[-–—] )?(?=\S)/i
const REMARKS = /^(?:important|warnings?|caution|notes?|verify|verification|afterwards|clean ?up)\W*$/i

const STEP = /^(\d{1,2})[.)]\s+(?=\S)/
const STEPS_MIN = 2
const SLUG_CHARS = 16

const stepNumber = ({ code, heading, text }: Block): number | undefined => {
  const [, number] = (heading ? STEP_HEADING.exec(heading.text) : !code && STEP.exec(text)) || []
  return number === undefined ? undefined : Number(number)
}
const isStepSection = ({ blocks: [first] }: Section): boolean => first?.heading !== undefined && !!stepNumber(first)
const isPart = (section: Section): boolean =>
  isStepSection(section) || [PREREQUISITES, LIST, REMARKS].some((part) => part.test(section.heading))

/** Returns the guide that begins at a section, and the number of sections in it. `title` is that of the page. */
export function guideAt(
  sections: readonly Section[],
  at: number,
  title: string,
  { prerequisites, warnings }: Context,
): { readonly item: PageGuide; readonly length: number } | undefined {
  const section = sections[at] as Section
  const name = depthOf(section) === 0 && section.blocks.length > 0 ? title : section.heading
  if (!isTask(name)) return undefined
  const above = (warnings && prerequisites && asPitfalls([...warnings, ...prerequisites])) ?? [pointerTo(title)]
  const parts = withParts(sections, at)
  const whole = parts && guideOf(name, parts, above)
  if (whole) return { item: whole, length: parts.length }
  // Parts that do not fit stay in the note.
  const item = parts?.length === 1 ? undefined : guideOf(name, [section], [...new Set([...above, pointerTo(title)])])
  return item && { item, length: 1 }
}

/** Returns a section and the subsections that are parts of its procedure; undefined if a step comes after another subject. */
function withParts(sections: readonly Section[], at: number): readonly Section[] | undefined {
  const depth = depthOf(sections[at] as Section)
  let [end, stepDepth] = [at + 1, Infinity]
  for (let next = end; sections[next] && depthOf(sections[next] as Section) > depth; next++) {
    const section = sections[next] as Section
    const isInStep = depthOf(section) > stepDepth
    if (next === end && (isInStep || isPart(section))) end += 1
    else if (depthOf(section) === stepDepth && isStepSection(section)) return undefined
    if (next < end && !isInStep && isStepSection(section)) stepDepth = depthOf(section)
  }
  return sections.slice(at, end)
}

/** Returns a section and its parts as a guide. Undefined unless they have one series of steps, or if they are too long. */
function guideOf(name: string, parts: readonly Section[], warnings: readonly string[]): PageGuide | undefined {
  const needed = parts.filter(({ heading }) => PREREQUISITES.test(heading))
  const pitfalls = asPitfalls([...warnings, ...needed.flatMap(prerequisitesOf)])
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
  const title = firstChars(name, ITEM_LIMITS.titleMax)
  // Named by its text: a guide with the same heading on another page must not replace it.
  const hash = sha256(utf8ToBytes(JSON.stringify([title, goal, steps, text]).normalize()))
  const slug = `page-${bytesToHex(hash).slice(0, SLUG_CHARS)}`
  return { kind: 'guide', title, slug, guide: { ...(goal ? { goal } : {}), steps }, ...(text ? { text } : {}) }
}

/** Returns where each step begins, and where the last one ends. Steps are headings such as "Step 1", or one numbered list. */
function stepBounds(blocks: readonly Block[]): readonly number[] | undefined {
  const numbered = blocks.flatMap((block, at) => {
    const number = stepNumber(block)
    return number === undefined ? [] : [{ at, number, isHeading: block.heading !== undefined }]
  })
  const areHeadings = numbered[0]?.isHeading
  // A list below another heading, such as "Verify", is a remark.
  const next = blocks.findIndex(({ heading }, at) => heading && at > (numbered[0]?.at ?? 0))
  const steps = numbered.filter(({ at, isHeading }) => (areHeadings ? isHeading : next < 0 || at < next))
  const isOneSeries = steps.every(({ number }, n) => number >= (steps[n - 1]?.number ?? 0))
  if (steps.length < STEPS_MIN || steps.length > ITEM_LIMITS.stepEntriesMax || !isOneSeries) return undefined
  const last = steps.at(-1)?.at ?? 0
  // A list ends at the first paragraph after its last step that is not indented.
  const endsList = ({ code, text }: Block, at: number): boolean =>
    !areHeadings && !code && /^\S/.test(text) && blocks[at - 1]?.text.trim() === ''
  const level = blocks[last]?.heading?.level ?? Infinity
  const end = blocks.findIndex(
    (block, at) => at > last && (Number(block.heading?.level) <= level || endsList(block, at)),
  )
  return [...steps.map(({ at }) => at), end < 0 ? blocks.length : end]
}

function stepText([first, ...rest]: readonly Block[]): string {
  const line = first?.heading?.text.replace(STEP_HEADING, '') ?? first?.text.replace(STEP, '')
  return withoutRule(`${line}\n${textOf(rest)}`)
}
