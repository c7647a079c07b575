import { coerce, satisfies } from 'semver'
import type { Item } from '../../knowledge/index.ts'
import { otherSystem } from './systems.ts'

/** The environment of a problem; unknown values are left out. */
export interface Environment {
  /** The name that Node.js uses: `linux`, `darwin`, `win32`. */
  readonly os?: string | undefined
  readonly arch?: string | undefined
  /** Versions by name: `node`, `python`. */
  readonly runtime?: Readonly<Record<string, string>> | undefined
  /** Versions of what the project is built with, by name. */
  readonly packages?: Readonly<Record<string, string>> | undefined
}

export interface Fit {
  /** Unmet requirements, in words: with any of them the fix may not work here. */
  readonly misfits: readonly string[]
  /** Number of requirements that are known to be met: the more, the more specific the fix is to this environment. */
  readonly met: number
}

/** Names of operating systems, as Node.js calls them. */
const SYSTEMS: Readonly<Record<string, string>> = {
  macos: 'darwin',
  osx: 'darwin',
  mac: 'darwin',
  windows: 'win32',
  win: 'win32',
  debian: 'linux',
  ubuntu: 'linux',
  alpine: 'linux',
}
const ARCHES: Readonly<Record<string, string>> = { amd64: 'x64', x86_64: 'x64', aarch64: 'arm64' }
const canonical = (names: Readonly<Record<string, string>>, name: string): string => {
  const low = name.toLowerCase()
  return names[low] ?? low
}

/**
 * Compares what an item applies to with the environment; values unknown on one side are ignored. If the item names no
 * system, its commands are compared with the system that `text`, the error, shows.
 */
export function fitOf({ applies, solution }: Pick<Item, 'applies' | 'solution'>, here: Environment, text = ''): Fit {
  const checks = [
    applies?.os?.length
      ? oneOf(applies.os, here.os, SYSTEMS)
      : otherSystem(solution, text, here.os && canonical(SYSTEMS, here.os)),
    oneOf(applies?.arch, here.arch, ARCHES),
    ...versions(applies?.runtime, here.runtime),
    ...versions(applies?.packages, here.packages),
  ].filter((check) => check !== undefined)
  return {
    misfits: checks.filter((check) => check !== true),
    met: checks.filter((check) => check === true).length,
  }
}

function oneOf(
  wanted: readonly string[] | undefined,
  here: string | undefined,
  names: Readonly<Record<string, string>>,
): string | true | undefined {
  if (!wanted || wanted.length === 0 || here === undefined) return undefined
  const fits = wanted.some((name) => canonical(names, name) === canonical(names, here))
  return fits || `${here} here, known fix is for ${wanted.join(', ')}`
}

function versions(
  wanted: Readonly<Record<string, string>> | undefined,
  here: Readonly<Record<string, string>> | undefined,
): (string | true | undefined)[] {
  return Object.entries(wanted ?? {}).map(([name, range]) => {
    const version = Object.entries(here ?? {}).find(([known]) => known.toLowerCase() === name.toLowerCase())?.[1]
    if (version === undefined || !isVersion(version)) return undefined
    return isInRange(version, range) || `${name} ${version} here, known fix is for ${range}`
  })
}

const VERSION = /^v?\d{1,9}(?:\.\d{1,9}){0,2}(?:-[\w.-]+)?(?:\+[\w.-]+)?$/
/** Longest range, in characters. */
const RANGE_CHARS_MAX = 200

/** Returns whether a text is a version: `5`, `5.7`, `v20.11.1`, `5.0.0-rc.1`. */
export const isVersion = (text: string): boolean => VERSION.test(text.trim())

/**
 * Returns whether a range of a package manager includes a version: `^5.4`, `>=5.7, <6`, `18 || >=20`; `5.7` is 5.7.0.
 * False for a range that cannot be parsed.
 */
export function isInRange(version: string, range: string): boolean {
  if (!isVersion(version) || range.length > RANGE_CHARS_MAX) return false
  const wanted = range === 'latest' ? '*' : range.replaceAll(',', ' ')
  return satisfies(coerce(version, { includePrerelease: true }) ?? '', wanted, { includePrerelease: true })
}
