import { type Fields, isObject } from './json.ts'
import { reach, VISIBILITIES } from './visibility.ts'

/** Fields that a node computes, rather than the author. */
const COMPUTED_FIELDS = new Set([
  'schema',
  'id',
  'v',
  'version',
  'copies',
  'provenance',
  'scope',
  'trust',
  'writtenBy',
  'destructive',
  'suspicious',
  'newer',
])

/** True when the JSON is a whole item, not a set of changed fields. */
export const isWhole = (json: Fields): boolean => json['kind'] !== undefined && json['title'] !== undefined

/** Removes the computed fields from an item as `knowledge get --json` prints it. */
export const authored = (item: Fields): Fields =>
  Object.fromEntries(Object.entries(item).filter(([field]) => !COMPUTED_FIELDS.has(field)))

/**
 * Converts an item as `knowledge get` prints it to the fields that `share` takes; other input stays unchanged. The
 * node parses the error again from its sample.
 */
export function asShared(json: Fields): Fields {
  const isNested = isObject(json['solution']) || isObject(json['error']) || isObject(json['provenance'])
  if (!isNested) return json
  const { error, guide, solution, ...rest } = authored(json)
  const scoped = visibilityInScope(json)
  const { visibility = scoped } = json
  return {
    ...rest,
    ...(isObject(error) ? { error: error['sample'] ?? error['message'] } : error === undefined ? {} : { error }),
    ...(isObject(solution)
      ? {
          ...solution,
          ...(solution['verify'] === undefined ? {} : { verify: withoutRisk(solution['verify']) }),
        }
      : {}),
    ...(isObject(guide) ? { guide: withoutStepRisks(guide) } : {}),
    // A private item stays private when it goes through a file. Of two visibilities the narrower one applies.
    ...(scoped !== undefined && { visibility: reach(String(visibility)) < reach(scoped) ? visibility : scoped }),
  }
}

/** Returns the visibility in the `scope` of an item's JSON, unvalidated. A user may have written it as a plain word. */
export function visibilityInScope({ scope }: Fields): string | undefined {
  if (isObject(scope)) return scope['visibility'] as string | undefined
  return VISIBILITIES.find((one) => one === scope)
}

/** Strips the computed `risk` from a guide's steps; each node rates commands itself. */
const withoutStepRisks = (guide: Fields): Fields => ({
  ...guide,
  ...(Array.isArray(guide['steps'])
    ? {
        steps: guide['steps'].map((step: unknown) =>
          isObject(step) && step['verify'] !== undefined ? { ...step, verify: withoutRisk(step['verify']) } : step,
        ),
      }
    : {}),
})

function withoutRisk(check: unknown): unknown {
  if (!isObject(check)) return check
  const { risk: _risk, ...rest } = check
  return rest
}

/** A field that differs between two versions; null where one does not have it. */
export interface FieldDiff {
  readonly field: string
  readonly a: string | null
  readonly b: string | null
}

/** Returns the differing fields in the order of the first version: `solution.action`, `guide.steps[port].do`. */
export function fieldDiffs(a: Fields, b: Fields): readonly FieldDiff[] {
  const [before, after] = [leavesOf(a), leavesOf(b)]
  return [...new Set([...before.keys(), ...after.keys()])]
    .map((field) => ({ field, a: before.get(field) ?? null, b: after.get(field) ?? null }))
    .filter((one) => one.a !== one.b)
}

/**
 * Flattens a value to texts by path. A list of texts is one field; other list entries are keyed by id or position.
 */
export function leavesOf(value: unknown, path = ''): ReadonlyMap<string, string> {
  if (typeof value === 'string') return new Map([[path, value]])
  if (Array.isArray(value)) {
    if (value.every((entry) => typeof entry === 'string')) return new Map([[path, value.join('\n')]])
    return joined(value.map((entry: unknown, index) => [`${path}[${nameOf(entry, index)}]`, withoutName(entry)]))
  }
  if (!isObject(value)) return value === undefined ? new Map() : new Map([[path, JSON.stringify(value)]])
  return joined(Object.entries(value).map(([key, inner]) => [path === '' ? key : `${path}.${key}`, inner]))
}

const joined = (parts: readonly (readonly [path: string, value: unknown])[]): ReadonlyMap<string, string> =>
  new Map(parts.flatMap(([path, value]) => [...leavesOf(value, path)]))

/** Leaves out the id, which is part of the path. */
function withoutName(entry: unknown): unknown {
  if (!isObject(entry) || typeof entry['id'] !== 'string') return entry
  const { id: _id, ...rest } = entry
  return rest
}

const nameOf = (entry: unknown, index: number): string =>
  isObject(entry) && typeof entry['id'] === 'string' ? entry['id'] : String(index + 1)
