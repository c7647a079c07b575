import { stripVTControlCharacters } from 'node:util'
import { firstChars, lastChars, orUndefined, RecentMap } from '../../../common/index.ts'
import { inbound } from '../../../privacy/safety/index.ts'
import { type ChangelogEntry, readChangelog } from './changelog.ts'
import { type Deprecation, deprecationsOf } from './deprecations.ts'
import { manifestNotes } from './manifest.ts'
import { type FailureText, mentioning, namesOf } from './names.ts'
import { findPackage, type Package } from './on-disk.ts'
import { sourcesOf } from './sources.ts'

/* Chooses the lines of an installed package that explain an error. */

interface Upgrade {
  readonly name: string
  readonly from: string
  readonly to: string
}

const NOTES_MAX = 3
const NOTE_CHARS_MAX = 200
const MESSAGE_CHARS_MAX = 1_000
/** Characters at the end of the output, where failures are. */
const OUTPUT_CHARS_MAX = 20_000
const PACKAGES_MAX = 30

/** An error that is a deprecation message needs no other, and those of the replacement that it names would mislead. */
const EXPLAINED = /deprecated|removed|renamed|moved to|no longer/

const knownChanges = new RecentMap<string, readonly ChangelogEntry[]>(PACKAGES_MAX)
const knownDeprecations = new RecentMap<string, readonly Deprecation[]>(PACKAGES_MAX)

function cached<T>(cache: RecentMap<string, T>, key: string, read: () => T): T {
  const value = cache.get(key) ?? read()
  cache.set(key, value)
  return value
}

/** Returns the changes that mention a name. If some begin with it, the others only refer to it and are left out. */
function about(changes: readonly ChangelogEntry[], mentions: (text: string) => boolean): readonly ChangelogEntry[] {
  const named = changes.filter(({ text }) => mentions(text))
  const leading = named.filter(({ text }) => mentions(/^[^`]*`[^` ]*`?/.exec(text)?.[0] ?? text))
  return leading.length > 0 ? leading : named
}

const changeNote = ({ file, text, version }: ChangelogEntry): string =>
  `${file}${version ? ` ${version}` : ''}: ${text}`

const deprecationNote = ({ file, name, text }: Deprecation): string =>
  `${file}: ${name ? `\`${name}\` is deprecated. ${text}` : text}`

/** Returns the notes that explain the error, the best first. */
function candidates(installed: Package, { from, name, to }: Upgrade, failure: FailureText): readonly string[] {
  const names = namesOf(failure)
  const mentions = mentioning(names)
  const key = [installed.root, name, from, to].join('\n')
  const changes = cached(knownChanges, key, () => readChangelog(installed, from, to))
  const breaking = changes.filter(({ isBreaking }) => isBreaking)
  const notes = [
    ...about(breaking, mentions).map(changeNote),
    ...(installed.language === 'javascript' ? manifestNotes({ ...installed, ...failure, name, names }) : []),
  ]
  if (notes.length > 0) return notes
  if (EXPLAINED.test(failure.message)) return []
  // The source is read last, since it is large.
  const deprecations =
    names.length > 0 ? cached(knownDeprecations, key, () => deprecationsOf(sourcesOf(installed))) : []
  const deprecated = deprecations.find((one) =>
    one.name ? names.includes(one.name) : mentions(one.text) && !failure.output.includes(one.text),
  )
  if (deprecated) return [deprecationNote(deprecated)]
  // Within a major version, what breaks is seldom marked as breaking.
  const unmarked = Number.parseInt(from) === Number.parseInt(to) ? about(changes, mentions) : []
  // Of many lines, any three would be arbitrary.
  return [unmarked, breaking].find(({ length }) => length > 0 && length <= NOTES_MAX)?.map(changeNote) ?? []
}

/** Returns a note as one short line; nothing if it seems to instruct an agent or has a destructive command. */
function shown(note: string): readonly string[] {
  const { destructive, suspicious, value } = inbound(note)
  if (suspicious.length > 0 || destructive.length > 0) return []
  const line = value.replaceAll(/\s+/g, ' ').trim()
  return [line.length > NOTE_CHARS_MAX ? `${firstChars(line, NOTE_CHARS_MAX - 1)}…` : line]
}

function notesOn(folder: string, upgrade: Upgrade, error: FailureText): readonly string[] {
  const failure = {
    message: firstChars(error.message, MESSAGE_CHARS_MAX),
    output: stripVTControlCharacters(lastChars(error.output, OUTPUT_CHARS_MAX)).replaceAll('\r', ''),
  }
  const installed = findPackage(folder, upgrade.name, upgrade.to, failure.output)
  const best = installed && candidates(installed, upgrade, failure)
  return [...new Set(best).values().flatMap(shown).take(NOTES_MAX)]
}

/**
 * Returns at most three lines of the installed package on an error, each beginning with its source. They are foreign
 * text, for the caller to mark. Never throws: the notes are a hint.
 */
export const readPackageNotes = (folder: string, change: Upgrade, error: FailureText): Promise<readonly string[]> =>
  Promise.resolve(orUndefined(() => notesOn(folder, change, error)) ?? [])
