import type { Param } from '../occurrence.ts'
import { alike, templateWords } from './words.ts'

/* Compares the names in two messages, each given by its parameters. */

/** Kinds of values that name something; paths, addresses and numbers differ on every machine. */
export const NAMING: ReadonlySet<Param['kind']> = new Set(['name', 'function', 'package'])
const namesOf = (params: readonly Param[] = []): readonly string[] =>
  params.flatMap(({ kind, value }) => (NAMING.has(kind) && isName(value) ? [unversioned(value)] : []))
/** Returns false for quoted data, `[MCP] Sta`, and for names that a program made up: `stmt_1`, `7c3f90ab41de`. */
const isName = (value: string): boolean => /^[\w@$./:#\\=*-]{2,}$/.test(value) && !MADE.test(value)
const MADE = /^(?=.*\d)[\da-f]{7,}$|^(?!x86_64$)(?:[a-z]|[a-z_]+_)\d+_*$/
/** Returns a name in lower case, without a version in it: `glibc` for `GLIBC_2.34`. */
const unversioned = (name: string): string => name.toLowerCase().replaceAll(/(?:[ @_-]|==)?v?\d+(?:\.\d+)+/g, '')

export const hasNames = (params: readonly Param[]): boolean => namesOf(params).length > 0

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

/** Words in quotes: the message of another program, which the template lacks. */
const PHRASE = /(?:^| )[A-Za-z][a-z]+:? [a-z]{2,}(?![\w.])/
/** Least similarity of two quoted messages that say the same, 0 to 1. */
const PHRASES_MIN = 0.5
const phrasesOf = (params: readonly Param[]): readonly number[] =>
  templateWords(
    params.flatMap(({ kind, value }) => (kind === 'name' && PHRASE.test(value) ? [value] : [])).join('\n'),
  )

export function phrasesDiffer(ours: readonly Param[], theirs: readonly Param[]): boolean {
  const [asked, known] = [phrasesOf(ours), phrasesOf(theirs)]
  return asked.length > 0 && known.length > 0 && alike(asked, known) < PHRASES_MIN
}
