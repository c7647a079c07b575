import { firstChars } from './cut.ts'

/** Names of filters. */
export type Facet =
  | 'kind'
  | 'language'
  | 'tool'
  | 'tag'
  | 'code'
  | 'author'
  | 'visibility'
  | 'project'
  | 'home'
  | 'package'
  | 'runtime'
  | 'os'
  | 'name'
  | 'source'
  | 'year'
  | 'month'
  | 'day'

/** Longest value; package names have up to 214 characters. */
const VALUE_CHARS_MAX = 214

/** Returns a facet as it is stored and searched: `tool:npm`. Case and width do not matter. */
export const facet = (name: Facet, value: string): string =>
  `${name}:${firstChars(value.normalize('NFKC').trim().replaceAll(/\s+/g, ' ').toLowerCase(), VALUE_CHARS_MAX)}`

/** Returns `tool` for `tool:npm`. */
export const facetName = (one: string): string => one.slice(0, one.indexOf(':'))
export const facetValue = (one: string): string => one.slice(one.indexOf(':') + 1)
