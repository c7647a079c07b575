import { distinctTerms, shortHash } from '../../common/index.ts'
import type { Occurrence, Param } from '../occurrence.ts'
import { basename } from '../parse/place.ts'
import { hashesOf, isRare, templateWords, UNREACHED, weightOf } from './words.ts'

/* The names in a message, and which of them belong to its problem. */

/** Kinds of values that name something; paths, addresses and numbers differ on every machine. */
export const NAMING: ReadonlySet<Param['kind']> = new Set(['name', 'function', 'package'])
/** Names that a program made up: `stmt_1`, `7c3f90ab41de`. */
const GENERATED = /^(?=.*\d)[\da-f]{7,}(?:(?:-[\da-f]{4}){3}-[\da-f]{12})?$|^(?!x86_64$)(?:[a-z]|[a-z_]+_)\d+_*$/
/** Returns a name in lower case, without a version in it: `glibc` for `GLIBC_2.34`. */
const unversioned = (name: string): string => name.toLowerCase().replaceAll(/(?:[ @_-]|==)?v?\d+(?:\.\d+)+/g, '')
const bareName = (name: string): string => unversioned(name.replace(/ ?\([^()]*\)$/, ''))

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
export const fileName = (path: string): string => basename(path).replace(/(?::\d+)+$/, '')

/*
 * People name their own accounts, branches, databases and releases. A message about the state of such a thing is the
 * same problem under any name. The name decides only if the thing is missing or forbidden, or is a program that fails.
 */

const ACCOUNTS_AND_BRANCHES = 'user|role|account|login|owner|branch|tag'
const RESOURCES =
  'database|table|view|index|topic|queue|slot|bucket|stack|network|volume|namespace|workspace|migration|extend file|collection'
const VARIABLES = '(?:immutable|local|unused) variable|moved value'
const WORKLOADS = 'container|pod|deployment|statefulset|job|release'

/** Returns a pattern for the text before a name of one of these kinds: `branch named '`. */
const labelled = (kinds: string): RegExp =>
  new RegExp(String.raw`\b(?:${kinds})(?:e?s)?(?:\.apps)?(?: with)?(?: named?)?:? [(['"\x60]?$`, 'i')

export const MISSING =
  /not ?(?:found|exist|available)|n't exist|no such|unknown|undefined|missing|(?:not|n't|unable to) (?:find|resolve|locate|open|load)/i
const FORBIDDEN = /denied|deny|unauthorized|forbidden|not (?:authorized|allowed|permitted)|\bcannot \w+ resource/i
const FAILING = /\b(?:failed|unhealthy|exited|crash\w*|back-?off|terminated|killed|deadline|not (?:running|ready))\b/i

/** The text before each kind of name, and the messages in which that name decides. */
const KINDS: readonly (readonly [label: RegExp, decisive: readonly RegExp[]])[] = [
  [labelled(ACCOUNTS_AND_BRANCHES), [MISSING]],
  [labelled(VARIABLES), [MISSING]],
  [labelled(RESOURCES), [MISSING, FORBIDDEN]],
  [labelled(WORKLOADS), [MISSING, FORBIDDEN, FAILING]],
]
/** Messages in which all names are of these kinds, without a label before them. */
const UNLABELLED =
  /<q> -> <q>|^cannot lock ref|^Signing for|^Permission to <q>|migration graph|^<q> (?:is not in the sudoers|is already (?:checked out|used by worktree)|has no deployed)|The <q> migration/
const PRODUCTION = /(?:^|[\W_])prod(?:uction)?(?:$|[\W_])/i
/** Names that a team shares. A fix for a personal branch or database, such as a forced push, may be wrong for them. */
const SHARED = new RegExp(`^(?:main|master|trunk|develop)$|${PRODUCTION.source}`, 'i')
const LABEL_CHARS_MAX = 32

export const isSharedName = (value: string): boolean => SHARED.test(value)

/** Returns whether a parameter is the name of one of the user's accounts, branches or resources. */
export function isOwnName(
  { message, template }: Pick<Occurrence, 'message' | 'template'>,
  { kind, value }: Param,
): boolean {
  if (kind !== 'name' || SHARED.test(value)) return false
  if (UNLABELLED.test(template)) return true
  return KINDS.some(
    ([label, decisive]) => !decisive.some((pattern) => pattern.test(template)) && hasLabel(message, value, label),
  )
}

function hasLabel(message: string, value: string, label: RegExp): boolean {
  for (let at = message.indexOf(value); at >= 0; at = message.indexOf(value, at + value.length)) {
    const before = message.slice(Math.max(0, at - LABEL_CHARS_MAX), at)
    if (label.test(before)) return true
  }
  return false
}

/** A message of this weight, about nine rare words, explains its cause; its names only say where it happened. */
const EXPLAINING_WEIGHT_MIN = 45

/** Returns the names in a message that belong to its problem: with another one, it is another problem. */
export function decidingNames(error: Pick<Occurrence, 'message' | 'params' | 'template'>): readonly string[] {
  const { params, template } = error
  const isAbout = [MISSING, FORBIDDEN, UNREACHED].some((pattern) => pattern.test(template))
  if (!isAbout && weightOf(templateWords(template)) >= EXPLAINING_WEIGHT_MIN) return []
  // The first value is what is missing or forbidden; later files and addresses say where it was needed.
  const subject = params.find((one) => NAMING.has(one.kind) || placeOf(one))
  return params.flatMap((param) => {
    const { kind, value } = param
    if (NAMING.has(kind)) return GENERATED.test(value) || isOwnName(error, param) ? [] : bareName(value)
    return isAbout && param === subject ? (placeOf(param)?.toLowerCase() ?? []) : []
  })
}

/** Returns the rare words of the names, files and addresses in a message. Folders differ on every machine. */
export const subjectsOf = (params: readonly Param[]): readonly number[] =>
  hashesOf(
    distinctTerms(
      params
        .flatMap(({ kind, value }) => {
          if (kind === 'path') return /^(?:[~./\\]|\w:)/.test(value) ? fileName(value) : value
          return NAMING.has(kind) || kind === 'url' || kind === 'host' ? value : []
        })
        .join('\n'),
    ),
  ).filter(isRare)
