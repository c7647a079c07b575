import { stripVTControlCharacters } from 'node:util'
import { firstChars, lastChars, orUndefined, RecentMap } from '../../../common/index.ts'
import { inbound } from '../../../safety/index.ts'
import { type Change, changesOf } from './changelog.ts'
import { type Deprecation, deprecationsOf } from './deprecations.ts'
import { manifestNotes } from './manifest.ts'
import { type Failure, mentioning, namesOf } from './names.ts'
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

/** An error that is a deprecation message itself also names the replacement, whose own deprecations would mislead. */
const EXPLAINED = /deprecated|removed|renamed|moved to|no longer/

interface Words {
  readonly changes: readonly Change[]
  readonly deprecations: readonly Deprecation[]
}

const cache = new RecentMap<string, Words>(PACKAGES_MAX)

function wordsOf(installed: Package, { from, name, to }: Upgrade): Words {
  const key = [installed.root, name, from, to].join('\n')
  const words = cache.get(key) ?? {
    changes: changesOf(installed, from, to),
    deprecations: deprecationsOf(sourcesOf(installed)),
  }
  cache.set(key, words)
  return words
}

const changeNote = ({ file, text, version }: Change): string => `${file}${version ? ` ${version}` : ''}: ${text}`

const deprecationNote = ({ file, name, text }: Deprecation): string =>
  `${file}: ${name ? `\`${name}\` is deprecated. ${text}` : text}`

/** Returns the notes in groups, the best first. Only the first group that has any is shown. */
function candidates(installed: Package, upgrade: Upgrade, failure: Failure): readonly (readonly string[])[] {
  const names = namesOf(failure)
  const mentions = mentioning(names)
  const { changes, deprecations } = wordsOf(installed, upgrade)
  const named = changes.filter(({ text }) => mentions(text))
  const deprecated = (EXPLAINED.test(failure.message) ? [] : deprecations)
    .filter(({ name, text }) => (name ? names.includes(name) : mentions(text) && !failure.output.includes(text)))
    // A name that is deprecated in several places has much the same note in each.
    .slice(0, 1)
  const breaking = changes.filter(({ isBreaking }) => isBreaking)
  return [
    [
      ...named.filter(({ isBreaking }) => isBreaking).map(changeNote),
      ...(installed.language === 'javascript'
        ? manifestNotes({ ...installed, ...failure, name: upgrade.name, names })
        : []),
      ...deprecated.map(deprecationNote),
    ],
    // Of many lines, any three would be arbitrary.
    ...[named, breaking].filter(({ length }) => length <= NOTES_MAX).map((group) => group.map(changeNote)),
  ]
}

/** Returns a note as one short line; nothing if it seems to instruct an agent or has a destructive command. */
function shown(note: string): readonly string[] {
  const { destructive, suspicious, value } = inbound(note)
  if (suspicious.length > 0 || destructive.length > 0) return []
  const line = value.replaceAll(/\s+/g, ' ').trim()
  return [line.length > NOTE_CHARS_MAX ? `${firstChars(line, NOTE_CHARS_MAX - 1)}…` : line]
}

function notesOn(folder: string, upgrade: Upgrade, error: Failure): readonly string[] {
  const failure = {
    message: firstChars(error.message, MESSAGE_CHARS_MAX),
    output: stripVTControlCharacters(lastChars(error.output, OUTPUT_CHARS_MAX)).replaceAll('\r', ''),
  }
  const installed = findPackage(folder, upgrade.name, upgrade.to, failure.output)
  const best = installed && candidates(installed, upgrade, failure).find(({ length }) => length > 0)
  return [...new Set(best).values().flatMap(shown).take(NOTES_MAX)]
}

/**
 * Returns at most three lines of the installed package on an error, each beginning with its source. They are foreign
 * text, for the caller to mark. Never throws: the notes are a hint.
 */
export const packageNotes = (folder: string, change: Upgrade, error: Failure): Promise<readonly string[]> =>
  Promise.resolve(orUndefined(() => notesOn(folder, change, error)) ?? [])
