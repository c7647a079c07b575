import {
  type ItemId,
  type NodeId,
  distinctTerms,
  firstChars,
  nodeId,
  terms,
  withBigrams,
} from '../../common/index.ts'
import { type Item, proseOf } from '../../knowledge/index.ts'
import { type Code, normalCode } from '../codes.ts'
import { fingerprints, type Level, levelOf } from '../fingerprint.ts'
import { COLUMN_TERMS_MAX, TEXT_CHARS_MAX } from '../limits.ts'
import { mask } from '../mask.ts'
import { causeTerms } from '../match/causes.ts'
import { sparseKeyIn } from '../match/checksums.ts'
import { isClosingLine, isStockPhrase } from '../match/generic.ts'
import { decidingNames, namesChecksum } from '../match/names.ts'
import { packSections } from '../match/sections.ts'
import { hashesOf, packWords } from '../match/words.ts'
import type { Occurrence } from '../occurrence.ts'
import { programOf } from '../parse/all.ts'
import { isOneLine } from '../plain.ts'
import { type Detail, type ProblemInput, understand } from '../understand.ts'
import { boundTo } from './bound.ts'
import { type ConfirmedSample, currentFingerprints, sampleHash, textOf, updated } from './confirmed-sample.ts'
import { facetsOf } from './facets.ts'
import { type Conditions, packMeta, type Sample, type Variant } from './meta.ts'
import type { SearchDocument } from './search.ts'

/** The author of the built-in fixes. */
export const BUILT_IN = nodeId('mcp-swarm')

/** Words kept of a message, and of a whole item. */
const MESSAGE_WORDS_MAX = 80
const WORDS_MAX = 300
/** Errors kept of those that others reported. */
const REPORTED_MAX = 48
/** Levels of fingerprints that ignore names. */
const ANY_NAME: ReadonlySet<Level | undefined> = new Set(['template', 'message', 'code'])
/** Fingerprints of one item. */
const DOCUMENT_FINGERPRINTS_MAX = 96

/** What the index knows about an item besides its text. */
export interface ItemFacts {
  readonly author?: NodeId | undefined
  /** Other users' errors for which the item worked, the most relevant first, and those for which it did not. */
  readonly helped?: readonly ConfirmedSample[]
  readonly failed?: readonly ConfirmedSample[]
  readonly builtIn?: Conditions
}

/** Returns an item as the index stores it. Fingerprints are recomputed, so that all nodes of one version agree on them. */
export function toDocument(item: Item, id: ItemId, row: number, facts: ItemFacts = {}): SearchDocument {
  const { author, builtIn } = facts
  const { error = {}, title } = item
  const { code, detail, own, primary } = ownErrorOf(item)
  const { advice, quotes, remedy, subject } = textsOf(item)
  const [helped = [], failed = []] = [facts.helped, facts.failed].map((all) =>
    all?.slice(0, REPORTED_MAX).map(updated),
  )
  const prints = [
    ...(primary ? fingerprints(primary).values() : code ? codePrints(code) : []),
    ...(error.fingerprints ?? []).filter((one) => levelOf(one) !== undefined),
    ...[...quotes, ...helped.map(({ template }) => template)].flatMap(messagePrint),
    ...helped.flatMap(currentFingerprints),
    ...[sparseKeyIn(error.checksum) ?? []].flat(),
  ]
  const prose = joined([...subject, ...remedy])
  const parsed = primary ? [...causeTerms(detail.cause), primary.message, primary.type, primary.code] : []
  const isTitled = !repeatsError(item, detail)
  const examples = builtIn ? examplesIn(detail, item, builtIn) : new Set<string>()
  const exampleHashes = new Set(hashesOf([...examples]))
  // The commands of a built-in fix have the names of its example.
  const said = joined([isTitled ? title : '', ...(builtIn ? [item.solution?.action, item.solution?.cause] : remedy)])
  const sample = error.sample ? sampleOf(item, detail, said, builtIn) : undefined
  // Hundreds of built-in fixes are for one name of a common message. They must not crowd out the one for any name.
  const isSpecial = builtIn && (builtIn.names ?? builtIn.near ?? sample?.bound[0]) !== undefined
  // A failure for the item's own error lowers its trust instead.
  const ownHash = sampleHash({ template: own.template, names: namesChecksum(own.params) })
  return {
    item: id,
    row,
    fingerprints: [...new Set(prints)]
      .filter((one) => !isSpecial || !ANY_NAME.has(levelOf(one)))
      .slice(0, DOCUMENT_FINGERPRINTS_MAX),
    terms: {
      problem: column(
        [...parsed, ...new Set(helped.map(textOf)), error.message, error.code, error.type, ...quotes],
        examples,
      ),
      context: column([...subject, error.tool, detail.context], examples),
      solution: column(remedy, examples),
    },
    meta: packMeta({
      v: 4,
      variants: [own, ...quotes.map((template) => ({ template, tool: own.tool, params: [] }))],
      words: packWords(
        [...detail.words, ...wordsIn(prose), ...hiraganaPairs(`${detail.context}\n${prose}`)].filter(
          (word) => !exampleHashes.has(word),
        ),
        WORDS_MAX,
      ),
      title: isTitled ? packWords(wordsIn(title), WORDS_MAX) : undefined,
      sections: advice === '' ? undefined : packSections(title, advice),
      helped: helped.length > 0 ? helped.map(sampleHash) : undefined,
      failed: failed.length > 0 ? failed.map(sampleHash).filter((hash) => hash !== ownHash) : undefined,
      ...(sample && { sample }),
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

const isGiven = (part: string | undefined): part is string => part !== undefined
const joined = (parts: readonly (string | undefined)[]): string => parts.filter(isGiven).join('\n')

const column = (parts: readonly (string | undefined)[], except: ReadonlySet<string>): string =>
  terms(withBigrams(firstChars(joined(parts), TEXT_CHARS_MAX), true), COLUMN_TERMS_MAX)
    .filter((term) => !except.has(term))
    .join(' ')

/** Returns the words of a built-in fix that are only examples of values. They must not find it. */
function examplesIn(
  { primary }: Detail,
  { solution, title }: Item,
  { names = [], near, phrase }: Conditions,
): ReadonlySet<string> {
  const meant = joined([
    title,
    solution?.action,
    solution?.cause,
    primary?.template,
    primary?.type,
    near,
    phrase,
    ...names,
  ])
  const values = joined(primary?.params.flatMap(({ value }) => (value.includes(' ') ? [] : value)) ?? [])
  return new Set(distinctTerms(values)).difference(new Set(distinctTerms(meant)))
}

/** Returns the words of a text. The placeholders of a shape are in no question. */
const wordsIn = (text: string): readonly number[] => hashesOf(distinctTerms(text.replaceAll(/<[a-z]+>/g, ' ')))

/** Returns the pairs of Hiragana in a text, which `distinctTerms` leaves out of sentences. */
const hiraganaPairs = (text: string): readonly number[] =>
  hashesOf(terms(withBigrams(text.match(/\p{sc=Hiragana}+/gu)?.join(' ') ?? ''), WORDS_MAX))

/** Returns whether the title is a generated one, which cuts a long message and puts the type before a short one. */
function repeatsError({ error, title }: Item, { primary }: Detail): boolean {
  const start = title.replace(/…$/, '').replace(`${primary?.type}: `, '')
  const texts = [error?.message, primary?.message || primary?.type, error?.sample?.trimStart()]
  return error?.sample !== undefined && texts.some((text) => text?.startsWith(start))
}

/** Returns what the ranking needs of an item's printed error. `said`: the author's own words about it. */
function sampleOf(item: Item, detail: Detail, said: string, builtIn: Conditions | undefined): Sample {
  const { checksum, code, message, type } = item.error ?? {}
  const { cause, context, lacksError, library, place, primary, test } = detail
  const isVague = lacksError || (isOneLine(context) && primary && (isClosingLine(primary) || isStockPhrase(primary)))
  const topics = new Set(wordsIn(said))
  const bound = boundTo(detail, item, builtIn)
  // The other values of a built-in fix are only examples.
  const stated =
    builtIn && primary
      ? joined([primary.code, primary.type, primary.template, ...bound])
      : checksum && joined([message, type, code])
  return {
    message: packWords(stated ? wordsIn(stated) : detail.message, MESSAGE_WORDS_MAX),
    around: packWords(detail.around, WORDS_MAX),
    details: packWords(detail.details, MESSAGE_WORDS_MAX),
    libraries: packWords(detail.libraries, MESSAGE_WORDS_MAX),
    topics: packWords(
      detail.words.filter((word) => topics.has(word)),
      MESSAGE_WORDS_MAX,
    ),
    bound,
    names: primary && !builtIn ? decidingNames(primary) : [],
    library,
    place,
    test,
    language: primary?.language,
    cause,
    isVague: isVague || undefined,
    isOfProject: item.scope?.project !== undefined || undefined,
    checksum,
    project: checksum && (item.scope?.project ?? item.origin?.project),
    program: (sparseKeyIn(checksum) && programOf(item.solution?.verify?.run).name) || undefined,
    builtIn,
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
