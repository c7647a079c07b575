import { basename } from 'node:path/posix'
import { type PackageLinks, withoutMajor } from '../../repository/packages/index.ts'
import { type Clues, isAssertion, isOutside, names, plainName } from './clues.ts'
import type { Facts } from './facts.ts'
import { changesBetween, levelOf } from './upgrades.ts'

/*
 * Links what has changed since a success to an error. A change without a link is never called its cause, and a package needs
 * a closer link if the project's own code has changed too.
 */

/** A fact that differs. A value is missing on the side that lacks the fact. */
export interface Difference {
  readonly kind: 'system' | 'runtime' | 'package' | 'file' | 'variable' | 'commit'
  readonly name: string
  readonly from?: string | undefined
  readonly to?: string | undefined
}

export interface Suspect extends Difference {
  /** Its link to the error, in words. */
  readonly why: string
}

export interface PulledCommit {
  readonly id: string
  readonly subject: string
  readonly files: readonly string[]
}

/** What happened to the project's files since the success. */
export interface Work {
  readonly pulled: readonly PulledCommit[]
  /** The source files that were edited or pulled. */
  readonly sources: ReadonlySet<string>
  /** Data or settings were edited too. */
  readonly hasOtherEdits?: boolean
}

/** The weakest link, which says nothing about the error. */
export const ONLY_MAJOR = 'a new major version'

const SHOWN_MAX = 3
/** Changes that are examined, the largest first. Each may cost a read of its manifest. */
const EXAMINED_MAX = 60

/** Links by their strength; a lower number comes first. From `NEAR` on, a link can be chance. */
const [NAMED, NEAR, FAR] = [0, 10, 20]

const split = (fact: string) => ({
  kind: fact.slice(0, fact.indexOf(' ')) as Difference['kind'],
  name: fact.slice(fact.indexOf(' ') + 1),
})

/** Returns the differences between two environments, the largest changes of packages first. */
export function differencesBetween(passed: Facts, failed: Facts): readonly Difference[] {
  const all: Difference[] = []
  for (const fact in passed)
    if (passed[fact] !== failed[fact]) all.push({ ...split(fact), from: passed[fact], to: failed[fact] })
  for (const fact in failed) if (!(fact in passed)) all.push({ ...split(fact), to: failed[fact] })
  const packages = all.filter(({ kind }) => kind === 'package')
  const versions = (side: 'from' | 'to') =>
    Object.fromEntries(packages.flatMap((one) => (one[side] ? [[one.name, one[side]]] : [])))
  const upgrades = Object.entries(changesBetween(versions('from'), versions('to')))
  const upgraded = new Set(upgrades.map(([name]) => withoutMajor(name)))
  return [
    ...upgrades.map(([name, [from, to]]) => ({ kind: 'package' as const, name, from, to })),
    // A package that is gone may be missed; a new one breaks nothing that passed without it.
    ...all.filter(
      ({ kind, name, to }) => kind !== 'package' || (to === undefined && !upgraded.has(withoutMajor(name))),
    ),
  ]
}

const isMajor = ({ from, to }: Difference): boolean =>
  from !== undefined && to !== undefined && levelOf([from, to]) === 0

type Link = readonly [rank: number, why: string]

function linkOfPackage(change: Difference, clues: Clues, packages: PackageLinks): Link | undefined {
  const { name } = change
  const { files, message, stack, tools } = clues
  const isIn = (all: readonly string[]): boolean => all.some((one) => plainName(one) === plainName(name))
  if (names(message, name, packages.isDirect(name))) return [NAMED, 'named in the message']
  if (change.to === undefined) return undefined
  if (isIn(stack)) return [NEAR, 'named in the stack']
  const brought = packages.readNeeds(name).flatMap((one) => [one, ...packages.readNeeds(one)])
  const part = isMajor(change) && stack.slice(0, 1).find((one) => brought.includes(one))
  if (part) return [NEAR + 1, `it brings ${part}, which is in the stack`]
  const user = isMajor(change) && stack.find((one) => packages.readNeeds(one).includes(name))
  if (user) return [NEAR + 2, `${user} in the stack uses it`]
  const importer = packages.findImporter(name, files)
  const isRun = isIn(tools) || packages.readPrograms(name).some((one) => tools.includes(one) || names(message, one))
  const isUsed = importer?.names.some((one) => message.split(/[^\w$]+/).includes(one))
  if (importer) return [isUsed ? NEAR : isRun ? NEAR + 2 : NEAR + 3, `${importer.file} imports it`]
  return isRun ? [NEAR + 4, 'the command runs it'] : undefined
}

/** Returns the rank of a link that tells a package from others in the same file; 0 if the message names it. */
export function rankCloseLink(change: Difference, clues: Clues, packages: PackageLinks): number | undefined {
  const [rank = FAR] = linkOfPackage(change, clues, packages) ?? []
  return rank < (isAssertion(clues) ? NEAR : NEAR + 2) ? rank : undefined
}

function linkOf(change: Difference, clues: Clues, packages: PackageLinks): Link | undefined {
  const { kind, name } = change
  if (kind === 'package') return linkOfPackage(change, clues, packages)
  if (kind === 'variable') {
    if (clues.message.split(/\W+/).includes(name)) return [NAMED, 'named in the message']
    const reader = packages.findReader(name, clues.files)
    return reader ? [NEAR - 1, `${reader} reads it`] : undefined
  }
  if (kind === 'system')
    return change.to && names(clues.message, change.to) ? [NAMED, 'named in the message'] : undefined
  if (names(clues.message, basename(name))) return [NAMED, 'named in the message']
  if (kind === 'file') return clues.files.includes(name) ? [NAMED, 'named in the stack'] : undefined
  return clues.tools.includes(name) ? [NEAR + 5, 'the command runs it'] : undefined
}

/** Returns at most three changes with a link to an error, the likeliest cause first, and all major versions that rank with them. */
export function suspectsOf(
  all: readonly Difference[],
  clues: Clues,
  work: Work,
  packages: PackageLinks,
): readonly Suspect[] {
  const isVersion = ({ kind }: Difference): boolean => kind === 'package' || kind === 'runtime'
  const isDirect = ({ kind, name }: Difference): boolean => kind !== 'package' || packages.isDirect(name)
  const examined = [...all.filter(isDirect), ...all.filter((one) => !isDirect(one))]
  const changes = [
    ...examined.filter((one) => !isVersion(one)),
    ...examined.filter(isVersion).slice(0, isOutside(clues) ? 0 : EXAMINED_MAX),
  ]
  const isOnlyIndirect = !all.some((one) => one.kind === 'package' && isDirect(one))
  const isEdited = work.sources.size > 0
  const isInEdit = clues.files.some((file) => work.sources.has(file)) || (isEdited && isAssertion(clues))
  const linked = changes.flatMap((change) => {
    const isLarge = !isVersion(change) || isMajor(change) || change.to === undefined
    const major: Link | undefined =
      isVersion(change) && isMajor(change) && (isDirect(change) || isOnlyIndirect)
        ? [FAR + NEAR + 2, ONLY_MAJOR]
        : undefined
    const [link, why] = linkOf(change, clues, packages) ?? major ?? []
    if (link === undefined || why === undefined) return []
    // A small step needs more to explain an error.
    const rank = link < FAR && !isLarge ? link + FAR : link
    const limit = isInEdit ? NEAR : isEdited ? NEAR + 4 : Infinity
    return rank < limit && (isLarge || link === NAMED || !work.hasOtherEdits) ? [{ ...change, why, rank }] : []
  })
  const commits = work.pulled.flatMap(({ files, id, subject }) => {
    const file = isOutside(clues) ? undefined : clues.files.find((one) => files.includes(one))
    return file ? [{ kind: 'commit' as const, name: id, to: subject, why: `it changed ${file}`, rank: NEAR - 1 }] : []
  })
  const found = [...linked, ...commits]
  // Beside what the error itself points to, an import or the command says little.
  const closeMax = found.some(({ rank }) => rank < NEAR) ? NEAR + 3 : FAR
  const close = found.filter(({ rank }) => rank < closeMax)
  const best = close.length > 0 ? close : found
  // An indirect package came with a direct one.
  const direct = best.filter(isDirect)
  const ranked = (direct.some(({ kind }) => kind === 'package') ? direct : best).toSorted((a, b) => a.rank - b.rank)
  const shown = ranked.filter(({ why }) => why !== ONLY_MAJOR).slice(0, SHOWN_MAX)
  return ranked
    .filter((one) => one.why === ONLY_MAJOR || shown.includes(one))
    .map(({ rank: _rank, ...suspect }) => suspect)
}

export function differenceText({ from, kind, name, to }: Difference): string {
  if (kind === 'commit') return `commit ${name.slice(0, 7)} "${to}"`
  if (kind === 'variable') return `${name} is ${to ?? 'not set'}`
  if (from === undefined || to === undefined) return `${name} is ${to === undefined ? 'gone' : 'new'}`
  return kind === 'file' ? `${name} was changed` : `${name} ${from} → ${to}`
}
