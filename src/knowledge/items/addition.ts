import { type Fields, fields, shortHash } from '../../common/index.ts'
import type { Item } from '../index.ts'
import type { Addition } from '../records.ts'

/*
 * An automatic item is stored as its shape. What the filter has removed stays on the author's node as the item's
 * addition: the whole text of each field that lost something, with a hash of what the item has in its place.
 */

/** The fields that the filter may change. One with a dot is a field of another. */
const FILTERED = [
  'title',
  'tags',
  'text',
  'error',
  'guide',
  'qa',
  ...['cause', 'action', 'patch', 'commands', 'verify', 'avoid'].map((name) => `solution.${name}`),
  ...['folder', 'files', 'commit'].map((name) => `origin.${name}`),
]
const HASH_CHARS = 12

const valueAt = (item: Fields, path: string): unknown =>
  path.split('.').reduce<unknown>((part, name) => fields(part)[name], item)

/** Returns a hash of a field. A shape has no patch, which belongs to the action. */
const markOf = (item: Fields, path: string): string =>
  shortHash(JSON.stringify(valueAt(item, path === 'solution.patch' ? 'solution.action' : path) ?? null), HASH_CHARS)

/** Returns the fields in which an item differs from the stored shape of it. */
export function removedFrom(shape: Item, whole: Fields): NonNullable<Addition['values']> {
  const differing = FILTERED.flatMap((path) => {
    const value = valueAt(whole, path)
    const isSame = value === undefined || JSON.stringify(value) === JSON.stringify(valueAt(shape, path))
    return isSame ? [] : [[path, { value, of: markOf(shape, path) }] as const]
  })
  return Object.fromEntries(differing)
}

/** Returns the whole texts of an addition, by field, for the fields that nobody has changed since. */
export function valuesFor(item: Item, addition: Pick<Addition, 'values'> | undefined): Fields {
  const fitting = Object.entries(addition?.values ?? {}).filter(([path, { of }]) => of === markOf(item, path))
  return Object.fromEntries(fitting.map(([path, { value }]) => [path, value]))
}

/** Returns an item with some fields replaced by the result of `valuesFor`. */
export function withValues<Shown extends object>(item: Shown, values: Fields | undefined): Shown {
  const filled: Record<string, unknown> = { ...(item as Fields) }
  for (const [path, value] of Object.entries(values ?? {}).filter(([one]) => FILTERED.includes(one))) {
    const [outer = '', inner] = path.split('.')
    filled[outer] = inner === undefined ? value : { ...fields(filled[outer]), [inner]: value }
  }
  return filled as Shown
}
