import { orUndefined } from './errors.ts'

/* Reads JSON from other programs, which may have any shape. */

export type Fields = Readonly<Record<string, unknown>>

/** Parses untrusted JSON; returns undefined if it is invalid. */
export const readJson = (text: string): unknown => orUndefined(() => JSON.parse(text))

export const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** Returns the fields of an object; none for any other value. */
export const fields = (value: unknown): Fields => (isObject(value) ? value : {})

/** Returns the objects in a list; none for any other value. */
export const objects = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.filter(isObject) : [])

/** Returns whether objects and arrays are nested deeper than `max`. Iterative, because the JSON is untrusted. */
export function isDeeper(value: unknown, max: number): boolean {
  let level = [value].filter(isContainer)
  for (let depth = 1; level.length > 0; depth++) {
    if (depth > max) return true
    level = level.flatMap((one) => Object.values(one).filter(isContainer))
  }
  return false
}

const isContainer = (value: unknown): value is object => typeof value === 'object' && value !== null
