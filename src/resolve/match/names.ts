import { shortHash } from '../../common/index.ts'
import type { Param } from '../occurrence.ts'
import { similarity, templateWords } from './words.ts'

/* Compares the names in two messages, each given by its parameters. */

/** Kinds of values that name something; paths, addresses and numbers differ on every machine. */
export const NAMING: ReadonlySet<Param['kind']> = new Set(['name', 'function', 'package'])
const namesOf = (params: readonly Param[] = []): readonly string[] =>
  params.flatMap(({ kind, value }) => (NAMING.has(kind) && isName(value) ? [unversioned(value)] : []))
/** Returns false for quoted data, `[MCP] Sta`, and for generated names: `stmt_1`, `7c3f90ab41de`. */
const isName = (value: string): boolean => (NAME.test(value) || TRAIT_BOUND.test(value)) && !GENERATED.test(value)
const NAME = /^[\w@$./:#\\=*-]{2,}$/
/** A type with a trait that it lacks: `Uuid: Serialize`. */
const TRAIT_BOUND = /^\S+: (?:\w+::)*[A-Z]\S*$/
const GENERATED = /^(?=.*\d)[\da-f]{7,}$|^(?!x86_64$)(?:[a-z]|[a-z_]+_)\d+_*$/
/** Returns a name in lower case, without a version in it: `glibc` for `GLIBC_2.34`. */
const unversioned = (name: string): string => name.toLowerCase().replaceAll(/(?:[ @_-]|==)?v?\d+(?:\.\d+)+/g, '')

export const hasNames = (params: readonly Param[]): boolean => namesOf(params).length > 0

/** Length of a checksum. 15 bits tell apart the names seen in one message, but are too few to reveal a name. */
const CHECKSUM_CHARS = 3

/** Returns a checksum of the names in a message, or else of its files and hosts; undefined without any. */
export function namesChecksum(params: readonly Param[]): string | undefined {
  const names = params.flatMap(({ kind, value }) =>
    NAMING.has(kind) && !GENERATED.test(value) ? unversioned(value) : [],
  )
  const all = names.length > 0 ? names : params.flatMap((param) => placeOf(param) ?? [])
  return all.length === 0 ? undefined : shortHash(all.join('\n'), CHECKSUM_CHARS)
}

function placeOf({ kind, value }: Param): string | undefined {
  if (kind === 'path') return fileName(value)
  if (kind === 'url') return value.split('/')[2]
  return kind === 'host' ? value : undefined
}

/** Returns a file name without folder and line number. */
export const fileName = (path: string): string => (path.split(/[/\\]/).at(-1) ?? path).replace(/(?::\d+)+$/, '')

/** Returns whether the first message has a name that the second lacks. */
export function namesDiffer(ours: readonly Param[], theirs: readonly Param[]): boolean {
  const known = new Set(theirs.map(({ value }) => unversioned(value)))
  return known.size > 0 && namesOf(ours).some((name) => !known.has(name))
}

/** Returns whether two messages have a name in common, or one has none. */
export function sharesName(ours: readonly Param[], theirs: readonly Param[] | undefined): boolean {
  const [asked, known] = [namesOf(ours), new Set(namesOf(theirs))]
  return asked.length === 0 || known.size === 0 || asked.some((name) => known.has(name))
}

/** A quoted phrase: the message of another program, which the template has masked. */
const PHRASE = /(?:^| )[A-Za-z][a-z]+:? [a-z]{2,}(?![\w.])/
/** Minimum similarity of two quoted messages that mean the same, 0 to 1. */
const PHRASES_MIN = 0.5
const phrasesOf = (params: readonly Param[]): readonly number[] =>
  templateWords(
    params.flatMap(({ kind, value }) => (kind === 'name' && PHRASE.test(value) ? [value] : [])).join('\n'),
  )

export function phrasesDiffer(ours: readonly Param[], theirs: readonly Param[]): boolean {
  const [asked, known] = [phrasesOf(ours), phrasesOf(theirs)]
  return asked.length > 0 && known.length > 0 && similarity(asked, known) < PHRASES_MIN
}
