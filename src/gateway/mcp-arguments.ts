import type { z } from 'zod'
import { isObject } from '../common/index.ts'

/*
 * Many clients make every argument of a tool required, as OpenAI's strict mode does. Their models then send null, "", []
 * or 0 for the arguments that they have no use for.
 */

/** Levels of objects and lists that the tools declare: arguments, guide, steps, step, pitfalls. */
const DEPTH_MAX = 5

const isEmpty = (value: unknown): boolean =>
  typeof value === 'string' ? value.trim() === '' : typeof value === 'object' && Object.keys(value ?? {}).length === 0

function withoutEmpty(value: unknown, depth: number): unknown {
  if (depth === 0) return value
  if (Array.isArray(value)) return value.map((one) => withoutEmpty(one, depth - 1)).filter((one) => !isEmpty(one))
  if (!isObject(value)) return value
  return Object.fromEntries(
    Object.entries(value)
      .map(([name, one]) => [name, withoutEmpty(one, depth - 1)] as const)
      .filter(([name, one]) => !isEmpty(one) && !(name === 'step' && one === 0)),
  )
}

/** Validates the arguments of a tool. Empty ones count as left out, unless the call is valid only with them. */
export async function validateArguments(
  { '~standard': { validate } }: z.ZodType,
  given: unknown,
): Promise<Awaited<ReturnType<typeof validate>>> {
  const result = await validate(withoutEmpty(given, DEPTH_MAX))
  if (!result.issues) return result
  const asGiven = await validate(given)
  return asGiven.issues ? result : asGiven
}
