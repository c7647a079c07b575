import type { z } from 'zod'
import { isDeeper, isObject, readJson } from '../../common/index.ts'

/*
 * Reads the arguments of a tool as clients really send them:
 * - Some make every argument required, as OpenAI's strict mode does. Unused ones then arrive as null, "", [] or 0.
 * - Some send numbers, lists and objects as JSON in a string.
 * - Models give a plain string for a step or a command, and for a list with one entry.
 * - Some pass on an argument of their own. Other unknown names are refused, because `private: true` must not be ignored.
 */

type Schema = z.ZodObject<Record<string, z.ZodType>>

/** Arguments that Gemini CLI and Cline add to every tool. */
const ADDED_BY_CLIENTS: ReadonlySet<string> = new Set(['wait_for_previous', 'task_progress'])
/** Objects that are taken as given: an empty one stops the node from adding the packages of the caller's folder. */
const TAKEN_AS_GIVEN: ReadonlySet<string> = new Set(['applies', 'env'])
/** Levels of objects and lists that the tools declare: arguments, guide, steps, step, pitfalls. */
const DEPTH_MAX = 5
/** Nesting limit of arguments: a chain of thousands of causes would exhaust the stack. */
const NESTING_MAX = 256

const isEmpty = (value: unknown): boolean =>
  typeof value === 'string' ? value.trim() === '' : typeof value === 'object' && Object.keys(value ?? {}).length === 0

function withoutUnused(value: unknown, depth: number = DEPTH_MAX): unknown {
  if (depth === 0) return value
  if (Array.isArray(value)) return value.map((one) => withoutUnused(one, depth - 1)).filter((one) => !isEmpty(one))
  if (!isObject(value)) return value
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, given]) => {
      if (TAKEN_AS_GIVEN.has(name) && isObject(given)) return [[name, given]]
      const one = withoutUnused(given, depth - 1)
      return isEmpty(one) || (name === 'step' && one === 0) || ADDED_BY_CLIENTS.has(name) ? [] : [[name, one]]
    }),
  )
}

/** Returns the arguments with JSON parsed from each string that stands where another type is expected. */
function withJsonRead({ shape }: Schema, given: unknown): unknown {
  if (!isObject(given)) return given
  const read = { ...given }
  for (const [name, field] of Object.entries(shape)) {
    const value = given[name]
    if (typeof value === 'string' && field.safeParse(value).error?.issues[0]?.code === 'invalid_type')
      read[name] = readJson(value) ?? value
  }
  return read
}

/** Lists of objects, and the field that a plain string in them stands for. */
const MAIN_FIELDS: Readonly<Record<string, string>> = { avoid: 'tried', commands: 'run', steps: 'do' }
/** Lists of names, which a string separates by commas. */
const NAME_LISTS: ReadonlySet<string> = new Set(['stack', 'tags'])

const JSON_LIKE = /^\s*[[{]\s*[{"]/

/** Returns the arguments with a list or an object in place of each string that is short for one. */
function withShortFormsRead(given: unknown): unknown {
  if (!isObject(given)) return given
  const read = (name: string, value: unknown): unknown => {
    if (name === 'guide') return withShortFormsRead(value)
    if (NAME_LISTS.has(name)) return typeof value === 'string' ? value.split(/\s*,\s*/) : value
    if (!Object.hasOwn(MAIN_FIELDS, name)) return value
    const list = typeof value === 'string' && JSON_LIKE.test(value) ? readJson(value) : value
    // Broken JSON must not be saved as a command.
    if (list === undefined) return value
    return [list].flat().map((one) => (typeof one === 'string' ? { [MAIN_FIELDS[name] as string]: one } : one))
  }
  return Object.fromEntries(Object.entries(given).map(([name, value]) => [name, read(name, value)]))
}

/** Validates the arguments of a tool. Empty ones count as left out, unless the call is valid only with them. */
export function validateArguments(
  schema: Schema,
  given: unknown,
): { readonly value: unknown } | { readonly issues: readonly z.core.$ZodIssue[] } {
  const read = withJsonRead(schema, given)
  if (isDeeper(read, NESTING_MAX))
    return { issues: [{ code: 'custom', path: [], message: `nested deeper than ${NESTING_MAX} levels` }] }
  const cleaned = schema.safeParse(withoutUnused(withShortFormsRead(read)))
  if (cleaned.success) return { value: cleaned.data }
  const asGiven = schema.safeParse(given)
  return asGiven.success ? { value: asGiven.data } : { issues: cleaned.error.issues }
}

/** Removes `params` that are null or PHP's empty `[]`, and each of them that is null, such as `cursor`. The SDK refuses them. */
export function withoutEmptyParams(json: string): string {
  const message = readJson(json)
  if (!isObject(message)) return json
  const { params, ...rest } = message
  if (!isObject(params)) return typeof params === 'object' && isEmpty(params) ? JSON.stringify(rest) : json
  const given = Object.entries(params).filter(([, value]) => value !== null)
  return JSON.stringify({ ...rest, params: Object.fromEntries(given) })
}
