import { firstChars, isObject, ITEM_LIMITS, lastChars, shortHash, WAY_TAG } from '../../common/index.ts'
import { understand } from '../../resolve/index.ts'
import { packagesInstalledBy, shapeOfCommand } from './command.ts'
import { type ErrorShape, shapeOfError } from './error.ts'
import { Filter, NO_REPOSITORY, type Repository, VALUE, withPackages } from './filter.ts'
import { shapeOfMessage, shapeOfProse } from './message.ts'

/** The fields of an item that are not prose. */
export interface Shapeable {
  /** The output of the failed command. */
  readonly error?: string | undefined
  readonly commands?: readonly { readonly run: string }[] | undefined
  readonly verify?: string | { readonly run: string } | undefined
  readonly tags?: readonly string[] | undefined
  readonly avoid?: readonly { readonly tried: string }[] | undefined
  readonly patch?: string | undefined
  readonly origin?: ShapedOrigin | undefined
  readonly installed?: Readonly<Record<string, string>> | undefined
}

interface ShapedOrigin {
  readonly folder?: string | undefined
  readonly files?: readonly string[] | undefined
}

export interface ItemShape<Item> {
  /** The item without its error and its patch. */
  readonly fields: Omit<Item, 'error' | 'patch'>
  /** Present whenever the item has an error. */
  readonly error: ErrorShape | undefined
  /** The distinct words and values that its prose and commands have lost. */
  readonly withheld: readonly string[]
}

/** Fields that are not text for a reader, and must keep their form; by their name, or by the end of their path. */
const FIXED =
  /(?:^|\.)(?:kind|risk|source|agent|model|visibility|project|receipt|item|of|result|(?<!steps\.)id|applies|installed|derived_from|env\.(?:os|arch)|origin\.(?!commit$)\w+|commit\.(?:added|removed))$/
const SHELL_LINE = /(?:^|\.)(?:run|verify)$/
/** Names that identify a guide or a step, and cannot have a placeholder. */
const SLUG = /(?:^|\.)(?:slug|steps\.id)$/
/** Limits of short fields, which a placeholder could exceed. */
const CHARS_MAX: ReadonlyMap<string, number> = new Map([
  ['title', ITEM_LIMITS.titleMax],
  ['tags', ITEM_LIMITS.tagMax],
  ['subject', ITEM_LIMITS.subjectMax],
  ['branch', ITEM_LIMITS.branchMax],
  ['cause', ITEM_LIMITS.causeMax],
])
/** Part of a failure that is searched for values: its start and its end. Characters. */
const FAILURE_CHARS = 32 * 1024
const LINE_CHARS_MAX = 2_000

/**
 * Returns what may leave the machine of an item, or of any other object of texts. `failures`: outputs that the author of
 * its prose has read, whose values it may repeat.
 */
export function shapeOfItem<Item extends Shapeable>(
  { error: output, patch = '', ...given }: Item,
  project: Repository,
  failures: readonly string[] = [],
): ItemShape<Item> {
  // What a way avoids is a command too.
  const avoided = given.tags?.includes(WAY_TAG) ? (given.avoid ?? []).map(({ tried }) => tried) : []
  const lines = [...textsOf(given, SHELL_LINE), ...avoided]
  const repository = withPackages(project, [
    ...Object.keys(given.installed ?? {}),
    ...lines.flatMap(packagesInstalledBy),
  ])
  const [ofError, ofCommands] = [new Filter(repository), new Filter(repository)]
  const error = output === undefined ? undefined : shapeOfError(understand({ text: output }), ofError)
  const item = given.origin ? { ...given, origin: shapeOfOrigin(given.origin, ofError) } : given
  const shapes = new Map(lines.map((line) => [line, shapeOfCommand(line, ofCommands)]))
  const ofProse = new Filter(repository, [...ofError.removed, ...ofCommands.removed, ...valuesIn(failures)])
  // A step that prose quotes has the same shape there.
  const inProse = (text: string): string =>
    withoutSource(text, patch, ofProse)
      .split(new RegExp(`(?<=\`)(${lines.map((line) => RegExp.escape(line)).join('|') || '(?!)'})(?=\`)`))
      .map((part) => shapes.get(part) ?? shapeOfProse(part, ofProse))
      .join('')
  const fields = mapTexts(item, (text, path) => {
    if (SLUG.test(path)) return shapeOfSlug(text, ofProse)
    return firstChars(shapes.get(text) ?? inProse(text), CHARS_MAX.get(path.replace(/.*\./, '')) ?? Infinity)
  }) as ItemShape<Item>['fields']
  return { fields, error, withheld: [...ofCommands.removed.union(ofProse.removed)] }
}

/** Leaves out the paths that the repository does not have. They count as values. */
function shapeOfOrigin({ files, folder, ...rest }: ShapedOrigin, filter: Filter): ShapedOrigin {
  const hidden = [folder ?? '.', ...(files ?? [])].filter((path) => path !== '.' && filter.path(path) !== path)
  for (const path of hidden) filter.remove(path)
  return {
    ...rest,
    ...(folder && !hidden.includes(folder) && { folder }),
    ...(files && { files: files.filter((file) => !hidden.includes(file)) }),
  }
}

/** Ten bits keep two names apart, and are too few to reveal one. */
const SLUG_CHECKSUM_CHARS = 2

const shapeOfSlug = (slug: string, filter: Filter): string =>
  slug.replaceAll(/[\p{L}\p{N}\p{M}]+/gu, (word) => filter.name(word, 'text', shortHash(word, SLUG_CHECKSUM_CHARS)))

/** Shortest quotation of a patch that counts as source code. A name or a short call may travel. Characters. */
const SOURCE_CHARS_MIN = 24

/** Removes the passages of a text that quote code of a patch. */
function withoutSource(text: string, patch: string, filter: Filter): string {
  if (patch === '') return text
  let shape = ''
  for (let at = 0; at < text.length;) {
    let end = at + 1
    while (end < text.length && text[end] !== '`' && patch.includes(text.slice(at, end + 1))) end += 1
    const passage = text.slice(at, end).trimEnd()
    const isSource = passage.length >= SOURCE_CHARS_MIN && /^[^\s`].*[=(){};]/s.test(passage)
    shape += isSource ? filter.remove(passage, VALUE) : text.charAt(at)
    at += isSource ? passage.length : 1
  }
  return shape
}

/** Returns the values in all lines of some outputs. */
function valuesIn(outputs: readonly string[]): ReadonlySet<string> {
  const filter = new Filter(NO_REPOSITORY)
  const lines = outputs.flatMap((text) =>
    `${firstChars(text, FAILURE_CHARS)}\n${lastChars(text, FAILURE_CHARS)}`.split('\n'),
  )
  for (const line of new Set(lines)) shapeOfMessage(firstChars(line, LINE_CHARS_MAX), filter)
  return filter.removed
}

/** Returns the texts of the fields whose path matches. */
function textsOf(value: unknown, pattern: RegExp): readonly string[] {
  const texts: string[] = []
  mapTexts(value, (text, path) => {
    if (pattern.test(path)) texts.push(text)
    return text
  })
  return texts
}

/** Changes all texts outside the fixed fields. A path has the keys that lead to a text: `guide.steps.do`. */
function mapTexts(value: unknown, change: (text: string, path: string) => string, path = ''): unknown {
  if (FIXED.test(path)) return value
  if (typeof value === 'string') return change(value, path)
  if (Array.isArray(value)) return value.map((one) => mapTexts(one, change, path))
  if (!isObject(value)) return value
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, mapTexts(one, change, `${path}.${key}`)]))
}
