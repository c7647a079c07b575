import { CAUTION, ITEM_LIMITS, textOf } from '../../common/index.ts'
import { depthOf, type Section, withoutRule } from './page.ts'

/*
 * A fix or a guide is shown without its page. This file reads what the page says about it elsewhere: warnings,
 * prerequisites, and that it is outdated.
 */

/** The remarks that a section inherits from those above it. A list is undefined if it is too long to be copied. */
export interface Context {
  readonly isOutdated: boolean
  readonly warnings: readonly string[] | undefined
  readonly prerequisites: readonly string[] | undefined
}
export const NO_CONTEXT: Context = { isOutdated: false, warnings: [], prerequisites: [] }

export const PREREQUISITES = /^(?:pre-?requisites?|preconditions?|before you (?:start|begin))\W*$/i

const STATUS = '(deprecated|obsolete|outdated|archived|superseded|rejected)'
/** "Deprecated procedures" and "Deploying (obsolete)", but not an error such as "Outdated lockfile" or "! [rejected]". */
const OUTDATED_HEADING = new RegExp(
  String.raw`^(?:legacy|archive)\W*$|^${STATUS}(?: (?:fixes|guides|instructions|procedures|runbooks))?\W*$|(?:^|(?<!! )[([])${STATUS}[)\]]|[-–—] ${STATUS}$`,
  'i',
)
/** A paragraph that says so about its whole section or page. */
const OUTDATED_NOTICE = new RegExp(
  String.raw`^\W*(?:(?:warning|caution|important|note)\W+)?(?:status\W+(?=\w+\W*(?:$|[,.;(]|\d|\b(?:by|in|on|since)\b))|this (?:page|document|guide|runbook|section) (?:is|has been) (?:now )?|(?=\w+\**(?:[.!]|$|:\W*(?:do not|use|see|this)\b)|superseded by))${STATUS}\b`,
  'i',
)
const OUTDATED_FIELD = new RegExp(String.raw`^status: +\W?${STATUS}`, 'im')
const OUTDATED_FOLDER = /^_?(?:archived?|deprecated|obsolete)$/i

const noticeIn = (section: Section): string | undefined =>
  proseOf(section)
    .map((text) => OUTDATED_NOTICE.exec(section.heading === 'Status' ? `status: ${text}` : text)?.[1])
    .find(Boolean)

/** Returns the word by which a whole page is marked as outdated: in its front matter, at its top, or by its folder. */
export function statusOf(front: string, sections: readonly Section[], folder: string): string | undefined {
  const topDepth = sections.filter((one) => depthOf(one) === 1).length === 1 ? 1 : 0
  const top = sections.filter(
    (one, at) => (at <= 1 && depthOf(one) <= topDepth) || (at <= 2 && one.heading === 'Status'),
  )
  const status = OUTDATED_FIELD.exec(front)?.[1] ?? top.map(noticeIn).find(Boolean)
  return status?.toLowerCase() ?? (OUTDATED_FOLDER.test(folder) ? 'archived' : undefined)
}

/** Returns the context of each section. */
export function contextsOf(sections: readonly Section[]): readonly Context[] {
  const open: (Context & { readonly depth: number })[] = []
  return sections.map((section) => {
    const depth = depthOf(section)
    while (Number(open.at(-1)?.depth) >= depth) open.pop()
    const { prerequisites, warnings, ...above } = open.at(-1) ?? NO_CONTEXT
    const isOutdated = above.isOutdated || OUTDATED_HEADING.test(section.heading)
    const needed = prerequisitesOf(section)
    open.push({
      // Prerequisites also apply to the sections beside them.
      depth: needed.length > 0 ? depth - 0.5 : depth,
      isOutdated: isOutdated || noticeIn(section) !== undefined,
      // The warnings of a procedure are its own.
      warnings:
        warnings && asPitfalls([...warnings, ...(needed.length > 0 || hasList(section) ? [] : warningsOf(section))]),
      prerequisites: prerequisites && asPitfalls([...prerequisites, ...needed]),
    })
    return { isOutdated, prerequisites, warnings }
  })
}

const hasList = ({ blocks }: Section): boolean => blocks.some(({ text }) => /^1[.)]\s/.test(text))

export const prerequisitesOf = (section: Section): readonly string[] =>
  PREREQUISITES.test(section.heading) ? paragraphsOf(section).map((text) => `${section.heading}: ${text}`) : []

/** The first line of a box with a warning, on GitHub, in Docusaurus and in MkDocs. */
const WARNING_BOX = /^(?:\[!|::: ?|!!! )(?:warning|caution|danger|important)\b\]?/i
const RESTRICTION = /\b(?:(?:do not|don['’]t|never) (?:run|use)|(?:is|are) for [\w -]{1,30} only)\b/i

export const warningsOf = (section: Section): readonly string[] =>
  proseOf(section)
    .filter((text) => [WARNING_BOX, CAUTION, RESTRICTION].some((sign) => sign.test(text)))
    .map((text) => text.replace(WARNING_BOX, '').replace(/:::$/, '').trim())

/** Returns the paragraphs outside code blocks: a warning in one is the output of a program. */
const proseOf = (section: Section): readonly string[] =>
  paragraphsOf({ ...section, blocks: section.blocks.filter(({ code }) => !code) })

/** Returns the paragraphs of a section, each in one line, without tables. A box stays one paragraph with its text. */
const paragraphsOf = ({ blocks }: Section): readonly string[] =>
  withoutRule(textOf(blocks.filter(({ heading, text }) => !heading && !text.startsWith('|'))))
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
export const asPitfalls = (texts: readonly string[]): readonly string[] | undefined =>
  texts.length <= ITEM_LIMITS.stepPitfallEntriesMax &&
  texts.every((text) => text.length <= ITEM_LIMITS.stepPitfallMax && !/```|~~~/.test(text))
    ? texts.filter(Boolean)
    : undefined

/** Returns what stands for warnings that cannot be copied. */
export const pointerTo = (title: string): string => `Read the warnings and remarks on the page "${title}" first.`
