import { plainDeep } from '../../common/index.ts'
import { redactDeep } from './redact.ts'
import { destructiveIn } from './risk/prose.ts'
import { suspicionsIn } from './suspicion.ts'

/** Warnings about untrusted text. */
export interface Marks {
  /** Destructive commands in the text, as written. */
  readonly destructive: readonly string[]
  /** Reasons why the text looks like a prompt injection. */
  readonly suspicious: readonly string[]
}

/** Prepares untrusted text for display: removes secrets and invisible characters, and returns its warnings. */
export function inbound<T>(untrusted: T): { readonly value: T } & Marks {
  const { value } = redactDeep(plainDeep(untrusted))
  return {
    value,
    destructive: [...new Set(textsIn(value).flatMap(destructiveIn))],
    suspicious: suspicionsIn(textsIn(untrusted)),
  }
}

/** Deeper values were removed by `plainDeep`. */
const DEPTH_MAX = 32

function textsIn(value: unknown, depth = 0): readonly string[] {
  if (typeof value === 'string') return [value]
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return []
  return Object.values(value).flatMap((inner) => textsIn(inner, depth + 1))
}
