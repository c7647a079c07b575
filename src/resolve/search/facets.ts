import { dayText, type Facet, facet, type NodeId, signedNamesIn } from '../../common/index.ts'
import type { Item } from '../../knowledge/index.ts'

/** Facets per item. */
const FACETS_MAX = 160
const DAY_MS = 86_400_000
/** 2100-01-01: later times come from a wrong clock. */
const TIME_END = 4_102_444_800_000

/** Facet values that do not come from the item's fields. */
interface DerivedFacets {
  readonly author: NodeId | undefined
  readonly tools: readonly (string | undefined)[]
  readonly languages: readonly (string | undefined)[]
  readonly codes: readonly (string | undefined)[]
}

/** The fields that facets are made of. */
type FacetFields = Pick<Item, 'applies' | 'origin' | 'scope' | 'tags'> & {
  readonly kind: string
  readonly provenance: Pick<Item['provenance'], 'at'> & Partial<Item['provenance']>
}

/** `learn` imports what it finds, and names the agent in whose session that was. */
const isCaptured = ({ agent, section_key: section, source }: FacetFields['provenance']): boolean =>
  source === 'capture' || (source === 'import' && agent !== undefined && section === undefined)

export function facetsOf(item: FacetFields, { author, codes, languages, tools }: DerivedFacets): readonly string[] {
  const { applies = {}, origin, provenance, scope } = item
  const day = dayText(clamp(provenance.at))
  const all: readonly (readonly [Facet, readonly (string | undefined)[]])[] = [
    ['kind', [item.kind]],
    ['author', [author]],
    ['visibility', [scope?.visibility ?? 'swarm']],
    ['project', [scope?.project]],
    ['home', [scope?.project ?? origin?.project]],
    ['source', isCaptured(provenance) ? ['capture'] : []],
    ['year', [day.slice(0, 4)]],
    ['month', [day.slice(0, 7)]],
    ['day', [day]],
    ['tool', tools],
    ['language', [...languages, ...(applies.languages ?? [])]],
    ['code', codes],
    ['tag', item.tags ?? []],
    ['os', applies.os ?? []],
    ['runtime', Object.keys(applies.runtime ?? {})],
    ['package', Object.keys(applies.packages ?? {})],
    ['name', signedNamesIn(stringsIn(item).join('\n'))],
  ]
  const facets = all.flatMap(([name, values]) =>
    values.flatMap((value) => (value === undefined || value.trim() === '' ? [] : [facet(name, value)])),
  )
  return [...new Set(facets)].slice(0, FACETS_MAX)
}

/** Returns all texts of an item, whatever its kind. */
function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value]
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : []
}

/**
 * Returns the fewest years, months and days that cover the times from `since` to before `until` (milliseconds since
 * 1970, UTC), rounded outwards to whole days.
 */
export function timeFacets(since: number, until: number): readonly string[] {
  if (until <= Math.max(since, 0)) return []
  const end = Math.floor(clamp(until - 1) / DAY_MS)
  const facets: string[] = []
  for (let day = Math.floor(clamp(since) / DAY_MS); day <= end;) {
    const text = dayText(day * DAY_MS)
    const month = text.endsWith('-01') ? nextMonth(day) : undefined
    const year = text.endsWith('-01-01') ? afterMonths(day, 12) : undefined
    if (year !== undefined && year - 1 <= end) {
      facets.push(facet('year', text.slice(0, 4)))
      day = year
    } else if (month !== undefined && month - 1 <= end) {
      facets.push(facet('month', text.slice(0, 7)))
      day = month
    } else {
      facets.push(facet('day', text))
      day += 1
    }
  }
  return facets
}

const clamp = (ms: number): number => Math.min(Math.max(ms, 0), TIME_END - 1)

/** Returns the first day of the month after the one that begins with `first`. */
function nextMonth(first: number): number {
  const later = first + 31
  return later - Number(dayText(later * DAY_MS).slice(8)) + 1
}

const afterMonths = (first: number, months: number): number =>
  months === 0 ? first : afterMonths(nextMonth(first), months - 1)
