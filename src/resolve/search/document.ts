import { type ItemId, type NodeId, distinctTerms, nodeId, terms, withBigrams } from '../../common/index.ts'
import { type Item, proseOf } from '../../knowledge/index.ts'
import { type Code, normalCode } from '../codes.ts'
import { fingerprints, levelOf } from '../fingerprint.ts'
import { COLUMN_TERMS_MAX, TEXT_CHARS_MAX } from '../limits.ts'
import { mask } from '../mask.ts'
import { causeTerms, withRemedy } from '../match/causes.ts'
import { namesSystem } from '../match/fit.ts'
import { fragmentOf } from '../match/fragment.ts'
import { isAboutAnyPlace, isClosingLine } from '../match/generic.ts'
import { fileName, MISSING, namesChecksum } from '../match/names.ts'
import { errorNumber, reportingService } from '../match/numbers.ts'
import { packSections } from '../match/sections.ts'
import { hashesOf, packWords, shareIn } from '../match/words.ts'
import { isSettings } from '../parse/place.ts'
import type { Occurrence } from '../occurrence.ts'
import { isOneLine } from '../plain.ts'
import { otherSystemsOf } from '../text/other-systems.ts'
import { type Detail, type ProblemInput, understand } from '../understand.ts'
import { boundTo } from './bound.ts'
import {
  type ConfirmedSample,
  variantOf,
  currentFingerprints,
  sampleHash,
  textOf,
  updated,
} from './confirmed-sample.ts'
import { facetsOf } from './facets.ts'
import { type Variant, packMeta, type Shown } from './meta.ts'
import type { SearchDocument } from './search.ts'

/** The author of the built-in fixes. */
export const BUILT_IN = nodeId('mcp-swarm')

const MESSAGE_WORDS_MAX = 80
const ITEM_WORDS_MAX = 300
/** Variants kept for errors that others reported. */
const VARIANTS_MAX = 12
/**
 * A fix that worked for this many different names counts for any name: after five successes, the next has a
 * probability of 86 %.
 */
const ANY_NAME_MIN = 5
/** Fingerprints of one item. */
const DOCUMENT_FINGERPRINTS_MAX = 96

/**
 * Returns an item as the index stores it. Fingerprints are recomputed from the error, so that all nodes of one
 * version agree on them. `solved`: other users' errors for which the item worked, the most relevant first. `failed`:
 * those for which it did not.
 */
export function toDocument(
  item: Item,
  id: ItemId,
  row: number,
  author?: NodeId,
  solved: readonly ConfirmedSample[] = [],
  failed: readonly ConfirmedSample[] = [],
): SearchDocument {
  const { error = {}, title } = item
  const { code, detail, own, primary } = ownErrorOf(item)
  const { advice, quotes, remedy, subject } = textsOf(item)
  const failures = failed.map(updated)
  const { reported, variants } = withOutcomes(own, solved.map(updated), failures)
  const prints = [
    ...(primary ? fingerprints(primary).values() : code ? codePrints(code) : []),
    ...(error.fingerprints ?? []).filter((one) => levelOf(one) !== undefined),
    ...quotes.flatMap(messagePrint),
    ...reported.flatMap(currentFingerprints),
    ...reported.flatMap(({ template }) => messagePrint(template)),
  ]
  const prose = joined([...subject, ...remedy])
  const others = reported.map(textOf)
  // Built-in fixes are each for one tool, and are not found by their cause.
  const stated = error.sample && item.provenance.node !== BUILT_IN ? detail.cause : undefined
  const cause = stated && withRemedy(stated, joined(remedy))
  const parsed = primary ? [...causeTerms(cause), primary.message, primary.type, primary.code] : []
  const hasOtherWordings = [primary?.message ?? '', ...others].some((one) => otherSystemsOf(one).length > 0)
  return {
    item: id,
    row,
    fingerprints: [...new Set(prints)].slice(0, DOCUMENT_FINGERPRINTS_MAX),
    terms: {
      problem: column([...parsed, ...others, error.message, error.code, error.type, ...quotes]),
      context: column([...subject, error.tool, detail.context]),
      solution: column(remedy),
    },
    meta: packMeta({
      v: 3,
      faces: [...variants, ...quotes.map((template) => ({ template, tool: own.tool, params: [] }))],
      words: packWords(
        [...detail.hashes, ...hashesOf([...distinctTerms(prose), ...hiraganaPairs(`${detail.context}\n${prose}`)])],
        ITEM_WORDS_MAX,
      ),
      namesSystem: (hasOtherWordings && namesSystem(item)) || undefined,
      sections: advice === '' ? undefined : packSections(title, advice),
      failed: failed.length === 0 ? undefined : otherErrors(failures, own),
      ...(error.sample ? { shown: { ...shownOf(item, detail), cause } } : {}),
    }),
    facets: facetsOf(item, {
      author,
      tools: [error.tool, primary?.tool],
      languages: [primary?.language],
      // The code as written, and in its canonical form.
      codes: [error.code, code?.code, primary?.code],
    }),
  }
}

const hasError = ({ code, message, sample, type }: Item['error'] = {}): boolean =>
  Boolean(sample) || [message, type, code].some(isGiven)

function inputOf({ error = {}, title }: Item): ProblemInput {
  if (error.sample) return { text: withLastLine(error.sample, error) }
  // A note whose title is the error is found by it.
  return hasError(error) ? { report: { ...error, message: error.message ?? '' } } : { text: title }
}

/** Reads the error of an item, and completes it with the code and tool that its author gave. */
function ownErrorOf(item: Item) {
  const { error = {}, title } = item
  const { detail } = understand(inputOf(item))
  const tool = error.tool ?? detail.primary?.tool ?? ''
  const code = normalCode(error.code, tool)
  const primary =
    detail.primary && detail.primary.code === undefined ? { ...detail.primary, ...code } : detail.primary
  const own: Variant = {
    ...(primary ? variantFrom(primary) : { params: [], ...code }),
    ...(primary?.template ? { template: primary.template } : mask(error.message ?? title)),
    tool,
  }
  return { code, detail, own, primary }
}

/** Groups the texts of an item beside its error by their use in the index. */
function textsOf(item: Item) {
  const { action, cause, commands = [] } = item.solution ?? {}
  const text = proseOf(item)
  const question = item.kind === 'qa' ? item.qa?.question : undefined
  return {
    subject: [item.title, question, ...(item.tags ?? [])],
    remedy: [action, cause, ...commands.map(({ run }) => run), text],
    // A fix without an error answers the question in its title, as a note does.
    advice: hasError(item.error) ? '' : joined([question, action, text]),
    quotes: item.error?.sample ? [] : quotedTemplates(text ?? ''),
  }
}

/** Returns one sample of each other message that an item solved, and the variants of its own error and of those. */
function withOutcomes(own: Variant, solved: readonly ConfirmedSample[], failed: readonly ConfirmedSample[]) {
  const byTemplate = Map.groupBy(solved, ({ template }) => template)
  // The item's own template is skipped: a variant without names would match that message with any name.
  const reported = [...byTemplate]
    .flatMap(([template, [first]]) => (first && template !== own.template ? [first] : []))
    .slice(0, VARIANTS_MAX)
  const named = (one: Variant): Variant => withNames(one, byTemplate.get(one.template) ?? [], failed)
  return { reported, variants: [named(own), ...reported.map(variantOf).map(named)] as const }
}

/** Completes a long traceback that release 0.1.0 stored without its end. */
const withLastLine = (sample: string, { message = '', tool, type }: NonNullable<Item['error']>): string =>
  tool === 'python' && type !== undefined && !sample.includes(type) ? `${sample}\n${type}: ${message}` : sample

/** Returns the document of an item that this version cannot read: it is listed, but never found. */
export const bareDocument = (
  id: ItemId,
  row: number,
  { at, author, kind }: { readonly at: number; readonly author: NodeId; readonly kind: string },
): SearchDocument => ({
  item: id,
  row,
  fingerprints: [],
  terms: { problem: '', context: '', solution: '' },
  meta: '',
  facets: facetsOf({ kind, provenance: { at } }, { author, tools: [], languages: [], codes: [] }),
})

/** Adds the names for which the item worked with this message, except its own, which add nothing. */
function withNames(
  variant: Variant,
  helped: readonly ConfirmedSample[],
  failed: readonly ConfirmedSample[],
): Variant {
  if (helped.length === 0) return variant
  const own = namesChecksum(variant.params)
  const confirmed = [...new Set(helped.flatMap(({ names }) => (names === undefined || names === own ? [] : names)))]
  if (confirmed.length === 0) return variant
  const isForAnyName =
    confirmed.length >= ANY_NAME_MIN && failed.every(({ template }) => template !== variant.template)
  return { ...variant, confirmed, ...(isForAnyName ? { isForAnyName } : {}) }
}

/**
 * Returns the hashes of the errors for which an item failed. Its own error is left out: that lowers its trust
 * instead.
 */
function otherErrors(failed: readonly ConfirmedSample[], { params, template }: Variant): readonly number[] {
  const own = sampleHash({ template, names: namesChecksum(params) })
  return failed.map(sampleHash).filter((hash) => hash !== own)
}

const isGiven = (part: string | undefined): part is string => part !== undefined
const joined = (parts: readonly (string | undefined)[]): string => parts.filter(isGiven).join('\n')

const column = (parts: readonly (string | undefined)[]): string =>
  terms(withBigrams(joined(parts).slice(0, TEXT_CHARS_MAX), true), COLUMN_TERMS_MAX).join(' ')

/** Returns the pairs of Hiragana in a text, which `distinctTerms` leaves out of sentences. */
const hiraganaPairs = (text: string): readonly string[] =>
  terms(withBigrams(text.match(/\p{sc=Hiragana}+/gu)?.join(' ') ?? ''), ITEM_WORDS_MAX)

const PATCHED = /^(?:---|\+\+\+) (?!\/dev\/null)(\S+)/gm

function kindOfFix({ provenance: { source }, solution }: Item): Shown['fix'] {
  const { commands = [], patch = '' } = solution ?? {}
  if (patch.matchAll(PATCHED).some(([, file = '']) => !isSettings(file))) return 'edit'
  // `learn` imports what it finds.
  return commands.length > 0 && (source === 'capture' || source === 'import') ? 'seen' : undefined
}

/** Returns the words of a message without the folders and ids that a repeat of it would not have. */
function lastingWords({ message, primary }: Detail): readonly string[] {
  if (primary === null || !isAboutAnyPlace(primary.template) || MISSING.test(primary.template)) return message
  const { code, params, template, type } = primary
  const values = params.map(({ kind, value }) => (kind === 'id' ? '' : kind === 'path' ? fileName(value) : value))
  const lasting = new Set(distinctTerms([template, type, code, ...values].join('\n')))
  return message.filter((word) => lasting.has(word))
}

function shownOf(item: Item, detail: Detail): Shown {
  const { error, solution, title } = item
  const fix = kindOfFix(item)
  // A generated title cuts a long message, and puts the type before a short one.
  const start = title.replace(/…$/, '').replace(`${detail.primary?.type}: `, '')
  const texts = [error?.message, detail.primary?.message || detail.primary?.type, error?.sample?.trimStart()]
  const isUntitled = texts.some((text) => text?.startsWith(start))
  // The placeholders of a shape are in no question.
  const said = (text: string): readonly string[] =>
    distinctTerms(error?.checksum ? text.replaceAll(/<[a-z]+>/g, ' ') : text)
  const words = hashesOf(said(title))
  const own = error?.checksum ? said(joined([error.message, error.type, error.code])) : detail.message
  const statements = detail.statements.map((one) => [one.place, packWords(one.words, MESSAGE_WORDS_MAX)] as const)
  return {
    message: packWords(hashesOf(isUntitled || error?.checksum ? own : lastingWords(detail)), MESSAGE_WORDS_MAX),
    notes: packWords(hashesOf(detail.notes), MESSAGE_WORDS_MAX),
    statements: statements.length > 0 ? statements : undefined,
    title: packWords(words, MESSAGE_WORDS_MAX),
    thrower: detail.thrower,
    assertion: detail.assertion,
    test: detail.test,
    service: reportingService(detail),
    hasCause: detail.hasCause || undefined,
    isClosingLine: detail.lacksError || (isClosingLine(detail.primary) && isOneLine(detail.context)) || undefined,
    leadsToError: (detail.lacksError && item.provenance.node === BUILT_IN) || undefined,
    fragment: isClosingLine(detail.primary) || item.provenance.node === BUILT_IN ? undefined : fragmentOf(detail),
    number: errorNumber(detail),
    checksum: error?.checksum,
    fix,
    line: fix && detail.primary?.line,
    titled: Math.round(shareIn(words, detail.vocabulary) * 100) / 100,
    isUntitled: isUntitled || undefined,
    ...boundTo(detail, solution),
  }
}

const variantFrom = ({ code, operation, params, strong, type }: Occurrence): Omit<Variant, 'template' | 'tool'> => ({
  type,
  code,
  operation,
  strong: strong || undefined,
  params,
})

const BARE: Occurrence = {
  by: 'item',
  tool: '',
  message: '',
  template: '',
  strong: false,
  params: [],
  weight: 0,
  role: 'primary',
  start: 0,
  end: 0,
}
const messagePrint = (template: string): string | [] => fingerprints({ ...BARE, template }).get('message') ?? []
const codePrints = (code: Code): readonly string[] => [...fingerprints({ ...BARE, ...code }).values()]

/** A quoted error message after a label, mostly in a comment of an example. */
const LABELLED =
  /^.{0,200}?(?:\/\/|#|\/\*|--|^|\s)[~^\s]{0,8}(?:error|ERROR|Error|warning|WARNING|fatal)(?:\[\w{1,40}\])?\s{0,4}[:,]\s{1,4}(?<message>\S.{5,300})$/
const COMMENT = /^\s{0,80}(?:\/\/|#|--|\*)\s{1,12}(?<more>[a-z`'"(].{0,300})$/
const QUOTED_MAX = 8
const LINES_MAX = 2000
const CONTINUED_MAX = 3

/** Returns the templates of error messages that a text quotes. */
function quotedTemplates(text: string): readonly string[] {
  const lines = text.split('\n', LINES_MAX)
  const found = new Set<string>()
  for (let at = 0; at < lines.length && found.size < QUOTED_MAX; at++) {
    const message = LABELLED.exec((lines[at] ?? '').slice(0, 600))?.groups?.['message']
    if (message === undefined) continue
    const parts = [message]
    for (let next = at + 1; next <= at + CONTINUED_MAX; next++) {
      const more = COMMENT.exec((lines[next] ?? '').slice(0, 400))?.groups?.['more']
      if (more === undefined || /\berror\b/i.test(more)) break
      parts.push(more)
    }
    found.add(mask(parts.join(' ')).template.slice(0, 300))
  }
  return [...found]
}
