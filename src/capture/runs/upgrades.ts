import { type Clock, DAY_MS, firstChars, ITEM_LIMITS, lastChars } from '../../common/index.ts'
import type { Table } from '../../node/storage/index.ts'
import { byVersion, pythonName, type Versions, withoutMajor } from '../../repository/packages/index.ts'
import { names as isNamedIn } from './clues.ts'

/** The versions of a package before and after a change. */
export type VersionStep = readonly [from: string, to: string]
export type Changes = Readonly<Record<string, VersionStep>>

export interface PackageUpgrade {
  readonly name: string
  readonly from: string
  readonly to: string
}

/** An upgrade that came before a failure. */
export interface UpgradeCandidate extends PackageUpgrade {
  readonly isDirect: boolean
  readonly language?: string | undefined
  /** See `rankCloseLink`. */
  readonly rank?: number | undefined
}

/** The first success of a command after a project's packages changed, or the culprit of a failure. */
export interface Upgrade {
  /** Hash of the project. */
  readonly project: string
  /** Milliseconds since 1970. */
  readonly at: number
  readonly hasPassed: boolean
  /** The packages that changed; for a failure, only its culprit. */
  readonly packages: Changes
  /** Language of the packages; missing in upgrades that earlier releases recorded. */
  readonly language?: string | undefined
  /** The fix that helped. */
  readonly item?: string | undefined
}

/** An upgrade as this machine records it. */
interface RecordedUpgrade extends Upgrade {
  /** Hash of the command. */
  readonly command?: string | undefined
  /** See `CommandPlace`. */
  readonly origin?: string | undefined
  /** Written by earlier releases, if the command passed after its failure although nothing had changed. */
  readonly clears?: true | undefined
  /** The upgrades before the failure that `item` fixed, while its culprit is unknown. */
  readonly candidates?: readonly UpgradeCandidate[]
}

/** The place and time of a repair, and its fix. */
type Repaired = Pick<RecordedUpgrade, 'at' | 'command' | 'item' | 'origin' | 'project'>

export const soleOf = <One>(all: readonly One[]): One | undefined => (all.length === 1 ? all[0] : undefined)

/** Changed packages remembered per upgrade, the largest version changes first. */
const PACKAGES_MAX = 100
/** Major versions between two others whose fixes are searched, and the length of a version in a tag. */
const SKIPPED_MAX = 2
const VERSION_CHARS = 10
const AGE_MS_MAX = 365 * DAY_MS

/** The part of the log of commands that says how package upgrades have affected them. It outlasts the commands. */
export class Upgrades {
  readonly #clock: Clock
  readonly #table: Table<RecordedUpgrade>

  constructor(clock: Clock, table: Table<RecordedUpgrade>) {
    this.#clock = clock
    this.#table = table
  }

  add(upgrade: RecordedUpgrade): void {
    const names = Object.keys(upgrade.packages)
    const isKnown = this.#read().some(
      (one) =>
        one.project === upgrade.project &&
        one.origin === upgrade.origin &&
        one.hasPassed === upgrade.hasPassed &&
        (one.hasPassed || one.command === upgrade.command) &&
        one.item === upgrade.item &&
        one.language === upgrade.language &&
        names.every((name) => one.packages[name]?.[1] === upgrade.packages[name]?.[1]),
    )
    if (names.length === 0 || isKnown) return
    this.#table.add('', upgrade, upgrade.at)
  }

  blame({ at, command, item, origin, project }: Repaired, { from, language, name, to }: UpgradeCandidate): void {
    this.add({ project, at, hasPassed: false, language, packages: { [name]: [from, to] }, item, command, origin })
  }

  /** Keeps the candidates of a fix for `blameNamed`. If an experiment proves one of them, its forecast lists the fix. */
  defer(repaired: Repaired & { readonly item: string }, candidates: readonly UpgradeCandidate[]): void {
    const packages = Object.fromEntries(candidates.map(({ from, name, to }) => [name, [from, to] as const]))
    this.#table.put(repaired.item, {
      ...repaired,
      hasPassed: true,
      packages,
      candidates,
      language: candidates[0]?.language,
    })
  }

  /** Blames the only candidate of a fix that its lesson or commit names. Returns the tags that the fix then gets. */
  blameNamed(item: string, words: string): readonly string[] | undefined {
    const [deferred] = this.#table.of(item)
    const culprit = soleOf(
      deferred?.candidates?.filter(({ isDirect, name }) => isNamedIn(words, name, isDirect)) ?? [],
    )
    if (!deferred || !culprit) return undefined
    this.#table.remove(item)
    this.blame(deferred, culprit)
    return tagsOf(culprit.name, [culprit.from, culprit.to])
  }

  /** Returns the upgrades without the failures that a later one clears, or that an earlier release blamed on several packages. */
  #read(): readonly RecordedUpgrade[] {
    let kept: RecordedUpgrade[] = []
    for (const upgrade of this.#table.all()) {
      const isCleared = ({ command, hasPassed, packages }: RecordedUpgrade): boolean =>
        !hasPassed &&
        command === upgrade.command &&
        Object.entries(packages).some(([name, [, to]]) => upgrade.packages[name]?.[1] === to)
      if (upgrade.clears) kept = kept.filter((one) => !isCleared(one))
      if (upgrade.hasPassed || Object.keys(upgrade.packages).length === 1) kept.push(upgrade)
    }
    return kept
  }

  /** Returns the upgrades of these packages, without the other packages that changed. */
  of(names: ReadonlySet<string>, isShown: (origin?: string) => boolean = () => true): readonly Upgrade[] {
    const spellings = Map.groupBy(names, pythonName)
    return this.#read().flatMap(
      ({ candidates: _candidates, clears: _clears, command: _command, origin, ...upgrade }) => {
        const packages = Object.entries(upgrade.packages).flatMap(([name, change]) =>
          (spellings.get(pythonName(name)) ?? [])
            .filter((asked) => asked === name || upgrade.language === 'python')
            .map((asked) => [asked, change] as const),
        )
        const isOld = this.#clock.now() - upgrade.at > AGE_MS_MAX
        return packages.length === 0 || isOld || !isShown(origin)
          ? []
          : [{ ...upgrade, packages: Object.fromEntries(packages) }]
      },
    )
  }
}

/** Returns the packages whose version changed, the largest changes first. */
export function changesBetween(before: Versions, after: Versions): Changes {
  const gone = new Map(
    Object.entries(before).flatMap(([name, from]) => (name in after ? [] : [[withoutMajor(name), from]])),
  )
  const changed = Object.entries(after).flatMap(([name, to]) => {
    const from = before[name] ?? gone.get(withoutMajor(name))
    return from === undefined || from === to ? [] : [[name, [from, to]] as const]
  })
  return Object.fromEntries(changed.toSorted(([, a], [, b]) => levelOf(a) - levelOf(b)))
}

type IsIndirect = (name: string) => boolean

/** Returns the changes that are remembered: those of indirect dependencies are dropped first. */
export const mostImportant = (
  changes: Changes,
  isIndirect: IsIndirect,
): readonly (readonly [string, VersionStep])[] =>
  Object.entries(changes)
    .toSorted(([a], [b]) => Number(isIndirect(a)) - Number(isIndirect(b)))
    .slice(0, PACKAGES_MAX)

/**
 * Returns 0 for a major change, 1 for a minor one and 2 for a patch. Below version 1.0, each counts as the next
 * larger kind.
 */
export function levelOf([from, to]: VersionStep): number {
  const [a, b] = [from, to].map((version) => version.split('.')) as [string[], string[]]
  const at = [0, 1].find((part) => a[part] !== b[part]) ?? 2
  return at > 0 && a[0] === '0' ? at - 1 : at
}

/** Returns as much of a version as tells the sides of a change apart: `4` for 3.2.0 → 4.0.1, `5.4` for 5.3.1 → 5.4.0. */
function seriesOf(version: string, [from, to]: VersionStep): string {
  const [a, b] = [from.split('.'), to.split('.')]
  return version.split('.', 1 + ([0, 1].find((part) => a[part] !== b[part]) ?? 2)).join('.')
}

const tagged = (start: string, name: string, end: string): string =>
  `${start}${lastChars(name, ITEM_LIMITS.tagMax - start.length - end.length)}${end}`

/** Returns the tags of a fix that answers an upgrade: the one by which it is found, and `zod 3 → 4`. */
export function tagsOf(name: string, change: VersionStep): readonly string[] {
  const [from, to] = change.map((version) => firstChars(seriesOf(version, change), VERSION_CHARS))
  return [tagged('after ', name, ` ${to}`), tagged('', name, ` ${from} → ${to}`)]
}

/** Returns whether the tags of a fix name several packages, as those of 0.3.0 do. They then count for none. */
export const namesSeveral = (tags: readonly string[]): boolean =>
  new Set(tags.flatMap((tag) => /^after (\S+) v?\d\S*$/.exec(tag)?.[1] ?? [])).size > 1

/** Returns the tags of the fixes for an upgrade, and for the major versions that it skips. */
export function tagsToFind(name: string, change: VersionStep): readonly string[] {
  const [from = 0, to = 0] = change.map((version) => Number.parseInt(version, 10))
  const skipped = Array.from({ length: Math.min(SKIPPED_MAX, to - from - 1) }, (_, at) => to - at - 1)
  return [...tagsOf(name, change).slice(0, 1), ...skipped.map((major) => tagged('after ', name, ` ${major}`))]
}

export interface Forecast {
  readonly name: string
  readonly from: string
  readonly to: string
  /** Projects in which it was the culprit of a failure; `of` counts all projects that upgraded. */
  readonly broke: number
  readonly of: number
  /** Fixes that helped. */
  readonly items: readonly string[]
}

/** Returns how similar upgrades affected projects. Packages that broke none are left out. */
export function forecastOf(changes: Changes, upgrades: readonly Upgrade[]): readonly Forecast[] {
  return Object.entries(changes)
    .flatMap(([name, change]): readonly Forecast[] => {
      const like = upgrades.filter(({ hasPassed, packages }) => isLike(packages[name], change, hasPassed))
      const projects = [...Map.groupBy(like, ({ project }) => project).values()]
      const broken = projects.filter((all) => all.some(({ hasPassed }) => !hasPassed))
      const items = new Set(broken.flatMap((all) => all.flatMap(({ item }) => item ?? [])))
      const [from, to] = change
      return broken.length === 0
        ? []
        : [{ name, from, to, broke: broken.length, of: projects.length, items: [...items] }]
    })
    .toSorted((a, b) => b.broke - a.broke)
}

/**
 * Returns whether a past upgrade is evidence about a planned one. Their version ranges must overlap. A successful one must also
 * have reached the planned version or, for a major upgrade, the same major version.
 */
function isLike(past: VersionStep | undefined, [from, to]: VersionStep, hasPassed: boolean): boolean {
  if (!past || byVersion(past[0], to) >= 0 || byVersion(from, past[1]) >= 0) return false
  // A major upgrade that failed says nothing about a patch on its way.
  if (!hasPassed) return levelOf([from, to]) <= levelOf(past) || byVersion(to, past[1]) >= 0
  return byVersion(past[1], to) >= 0 || (levelOf([from, to]) === 0 && levelOf([past[1], to]) > 0)
}
