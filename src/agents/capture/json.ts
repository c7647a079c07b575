import { type Fields, isObject } from '../../common/index.ts'

/* Accessors for JSON from other programs, which may have any shape. */

export const fields = (value: unknown): Fields => (isObject(value) ? value : {})
export const list = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.filter(isObject) : [])
