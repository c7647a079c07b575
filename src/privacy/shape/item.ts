import { firstChars, lastChars, WAY_TAG } from '../../common/index.ts'
import { understand } from '../../resolve/index.ts'
import { shapeOfCommand } from './command.ts'
import { type ErrorShape, shapeOfError } from './error.ts'
import { Filter, NO_REPOSITORY, type Repository, VALUE } from './filter.ts'
import { shapeOfMessage } from './message.ts'
import { isBasic, isTechnicalName } from './words.ts'

/** The fields of an item that are not prose. */
export interface Shapeable {
  /** The output of the failed command. */
  readonly error?: string | undefined
  readonly commands?: readonly { readonly run: string }[] | undefined
  readonly verify?: string | { readonly run: string } | undefined
  readonly tags?: readonly string[] | undefined
  readonly avoid?: readonly { readonly tried: string }[] | undefined
  readonly patch?: string | undefined
  readonly origin?: Origin | undefined
}

interface Origin {
  readonly folder?: string | undefined
  readonly files?: readonly string[] | undefined
}

export interface ItemShape<Item> {
  /** The item without its error and its patch. */
  readonly fields: Omit<Item, 'error' | 'patch'>
  readonly error: ErrorShape | undefined
}

/** Fields that are not text for a reader, and must keep their form. */
const FIXED =
  /^(?:kind|risk|source|visibility|project|receipt|item|result|id|slug|applies|installed|derived_from|origin)$/
/** Such a short value is in any text by chance. */
const BY_CHANCE = /^(?:\P{L}{0,2}|.)$/u
/** Part of a failure that is searched for values: its start and its end. Characters. */
const FAILURE_CHARS = 32 * 1024
const LINE_CHARS_MAX = 2_000

/**
 * Returns what may leave the machine of an item. `failures`: outputs that the author of its prose has read, whose values
 * it may repeat.
 */
export function shapeOfItem<Item extends Shapeable>(
  { error: output, patch = '', ...given }: Item,
  repository: Repository,
  failures: readonly string[] = [],
): ItemShape<Item> {
  const filter = new Filter(repository)
  const error = output === undefined ? undefined : shapeOfError(understand({ text: output }), filter)
  const item = given.origin ? { ...given, origin: shapeOfOrigin(given.origin, filter) } : given
  const { commands = [], verify } = item
  // What a way avoids is a command too.
  const avoided = item.tags?.includes(WAY_TAG) ? (item.avoid ?? []).map(({ tried }) => tried) : []
  const lines = [...commands, ...avoided, verify ?? ''].map((one) => (typeof one === 'string' ? one : one.run))
  const shapes = new Map(lines.map((line) => [line, shapeOfCommand(line, filter)]))
  const [prose, allowed] = [JSON.stringify(item).toLowerCase(), [error?.sample, ...shapes.values()].join('\n')]
  const repeated = valuesIn(failures).filter((value) =>
    prose.includes(JSON.stringify(value).slice(1, -1).toLowerCase()),
  )
  const values = [...filter.removed, ...repeated.filter((value) => !repository.tracks(value))]
    .flatMap((value) => [value, ...privateWordsOf(value, repository)])
    .filter((value) => !BY_CHANCE.test(value) && !isBasic(value) && !patternOf([value]).test(allowed))
  const withoutValues = (text: string): string =>
    values.length > 0 ? text.replaceAll(patternOf(values), VALUE) : text
  const inProse = (text: string): string =>
    shapes.get(text) ??
    withoutValues(withoutSource(text, patch).replaceAll(/(?<=`)[^`]+(?=`)/g, (code) => shapes.get(code) ?? code))
  return { fields: mapTexts(item, inProse) as ItemShape<Item>['fields'], error }
}

/** Leaves out the paths that the repository does not have. They count as values. */
function shapeOfOrigin({ files, folder, ...rest }: Origin, filter: Filter): Origin {
  const hidden = [folder ?? '.', ...(files ?? [])].filter((path) => path !== '.' && filter.path(path) !== path)
  for (const path of hidden) filter.remove(path)
  return {
    ...rest,
    ...(folder && !hidden.includes(folder) && { folder }),
    ...(files && { files: files.filter((file) => !hidden.includes(file)) }),
  }
}

/** Shortest quotation of a patch that counts as source code. A name or a short call may travel. Characters. */
const SOURCE_CHARS_MIN = 24

/** Removes the passages of a text that quote code of a patch. */
function withoutSource(text: string, patch: string): string {
  if (patch === '') return text
  let shape = ''
  for (let at = 0; at < text.length;) {
    let end = at + 1
    while (end < text.length && text[end] !== '`' && patch.includes(text.slice(at, end + 1))) end += 1
    const passage = text.slice(at, end).trimEnd()
    const isSource = passage.length >= SOURCE_CHARS_MIN && /^[^\s`].*[=(){};]/s.test(passage)
    shape += isSource ? VALUE : text.charAt(at)
    at += isSource ? passage.length : 1
  }
  return shape
}

/** Returns the values in all lines of some outputs. */
function valuesIn(outputs: readonly string[]): readonly string[] {
  const filter = new Filter(NO_REPOSITORY)
  const lines = outputs.flatMap((text) =>
    `${firstChars(text, FAILURE_CHARS)}\n${lastChars(text, FAILURE_CHARS)}`.split('\n'),
  )
  for (const line of new Set(lines)) shapeOfMessage(firstChars(line, LINE_CHARS_MAX), filter)
  return [...filter.removed].flatMap((value) => [value, ...privateWordsOf(value, NO_REPOSITORY)])
}

/** Returns the parts of a value that may be repeated alone: a field of a row, the customer in a path. */
const privateWordsOf = (value: string, { tracks }: Repository): readonly string[] =>
  [...value.split(/[,;|:={}()[\]'"]/), ...value.split(/[^\p{L}\p{N}]/u)]
    .map((part) => part.trim())
    .filter((part) => !isTechnicalName(part) && !tracks(part))

/** Matches the values as whole words in any case, the longest first. */
function patternOf(values: readonly string[]): RegExp {
  const all = values.toSorted((a, b) => b.length - a.length).map((value) => RegExp.escape(value))
  return new RegExp(String.raw`(?<![\p{L}\p{N}])(?:${all.join('|')})(?![\p{L}\p{N}])`, 'giu')
}

function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return change(value)
  if (Array.isArray(value)) return value.map((one) => mapTexts(one, change))
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([key, one]) => [key, FIXED.test(key) ? one : mapTexts(one, change)])
  return Object.fromEntries(entries)
}
