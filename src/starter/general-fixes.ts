import type { ItemId } from '../common/index.ts'
import { type Level, levelOf, understand } from '../resolve/index.ts'

/* General fixes: those for a message with any names in it, or for all messages of a compiler's code. */

interface Fix {
  readonly id: ItemId
  readonly title: string
  readonly fix: string
  readonly errors: readonly string[]
  /** One search document for each error. */
  readonly documents: readonly { readonly fingerprints: readonly string[] }[]
  readonly anyName?: true | undefined
  readonly verified?: true | undefined
}

/** Fingerprint levels that ignore names: with the error's type, and without it for a message that a user typed. */
const GENERAL: ReadonlySet<Level | undefined> = new Set(['template', 'message'])

/**
 * Returns the fingerprints that ignore names. A message that is only a name, `KeyError: 'port'`, is keyed by its
 * type.
 */
export function generalFingerprints(
  fingerprints: readonly string[],
  typeOf: () => string | undefined,
): readonly string[] {
  const prints = fingerprints.filter((one) => GENERAL.has(levelOf(one)))
  return prints.length > 0 ? prints : [typeOf() ?? []].flat()
}

/** Returns the general fixes, by the fingerprints that lead to them. */
export function generalFixes(fixes: readonly Fix[]): readonly (readonly [string, readonly ItemId[]])[] {
  const byMessage = byFingerprint(fixes, ownFingerprints)
  const bySwapped = byFingerprint(fixes, (fix) => (fix.anyName ? fix.errors.flatMap(swappedFingerprints) : []))
  // A fix that was written for a message replaces one that only fits it with another kind of value.
  const messages = [...new Map([...bySwapped, ...byMessage])].flatMap(([print, all]) => {
    // Prefers the verified fix. A fix for a specific name is never general, even if one of its errors has no name.
    const tried = all.filter(({ verified }) => verified)
    const found = tried.length === 1 ? tried : all
    const items = found.flatMap((fix) => (fix.errors.some((error) => isNamed(fix, error)) ? [] : [fix.id]))
    return items.length > 0 && (items.length > 1 || found.length === 1) ? [[print, items] as const] : []
  })
  const byCode = (isVerified: boolean) =>
    byFingerprint(fixes, (fix) =>
      (fix.verified ?? false) === isVerified ? fix.errors.flatMap((text) => titledCode(fix, text)) : [],
    )
  const codes = new Map([...byCode(false), ...byCode(true)])
  return [...messages, ...[...codes].map(([print, found]) => [print, found.map(({ id }) => id)] as const)]
}

function byFingerprint(
  fixes: readonly Fix[],
  printsOf: (fix: Fix) => readonly string[],
): Map<string, readonly Fix[]> {
  const found = new Map<string, readonly Fix[]>()
  for (const fix of fixes)
    for (const print of new Set(printsOf(fix))) found.set(print, [...(found.get(print) ?? []), fix])
  return found
}

const ownFingerprints = (fix: Fix): readonly string[] =>
  fix.errors.flatMap((text, at) =>
    isNamed(fix, text) ? [] : generalFingerprints(fix.documents[at]?.fingerprints ?? [], () => typeOfName(text)),
  )

/** Returns the type of an error whose message is a name. A quoted sentence or a number says more than the type. */
function typeOfName(text: string): string | undefined {
  const { message = '', params = [], type } = understand({ text }).detail.primary ?? {}
  return params[0]?.kind === 'number' || /\w \w+ \w/.test(message) ? undefined : type
}

/** Returns the general fingerprints of an error with a path for one of its names, or a name for one of its paths. */
function swappedFingerprints(text: string): readonly string[] {
  return (understand({ text }).detail.primary?.params ?? []).flatMap(({ kind, value }) => {
    if (kind !== 'name' && kind !== 'path') return []
    const swapped = text.replaceAll(/(?<=['"`‘])[^'"`’\n]+/g, (quoted) =>
      quoted !== value ? quoted : kind === 'name' ? './any/path' : 'name',
    )
    return generalFingerprints(understand({ text: swapped }).query.fingerprints, () => undefined)
  })
}

/** Returns the fingerprint of a code such as TS2307, if the title names it: the fix is then for all its messages. */
function titledCode({ title }: Fix, text: string): readonly string[] {
  const { primary } = understand({ text })
  const isTitled = /^(?:E|TS|CS|NU|MSB)\d{4,5}$/.test(primary?.code ?? '') && title.includes(primary?.code ?? '')
  return isTitled ? (primary?.fingerprints.filter((print) => levelOf(print) === 'code') ?? []) : []
}

/**
 * Returns true for a fix that only applies to the name in its error: `No module named 'distutils'`, `libGL.so.1:
 * cannot open`.
 */
function isNamed({ anyName, fix, title }: Fix, error: string): boolean {
  if (anyName) return false
  const text = `${title} ${fix}`.toLowerCase()
  const names = [
    ...error.matchAll(
      /(?:['"`‘]|(?=\blib\w)|(?<=^\S*sh: \d+: ))([\w@./-]{4,40})(?:(?: v[\d.]+)?['"`’]|: (?:cannot open|not found))/g,
    ),
  ]
    // A code such as MODULE_NOT_FOUND is not a name.
    .flatMap(([, name = '']) => (/^[A-Z][A-Z\d_]+$/.test(name) ? [] : [name.toLowerCase()]))
  return names.some((name) => name.split(/[^a-z\d]+/).some((part) => part.length > 3 && text.includes(part)))
}
