import type { NodeId } from './ids.ts'

/** Wall time, passed in: the system's in production, a virtual one in the simulation. */
export interface Clock {
  /** Whole milliseconds since 1970 (UTC). May step backwards. */
  now(): number
}

/** Randomness, passed in: seeded by the system in production, by the simulation's seed in tests. */
export interface Random {
  /** In [0, 1). */
  next(): number
  /** A whole number in [0, bound). `bound` is at least 1. */
  below(bound: number): number
}

/** sfc32: small and fast; for jitter and simulation, never for secrets. */
export function seededRandom(seed: number): Random {
  let a = 0x9e3779b9 | 0
  let b = 0x243f6a88 | 0
  let c = seed | 0
  let counter = 1
  const next32 = (): number => {
    const sum = (((a + b) | 0) + counter) | 0
    counter = (counter + 1) | 0
    a = b ^ (b >>> 9)
    b = (c + (c << 3)) | 0
    c = (((c << 21) | (c >>> 11)) + sum) | 0
    return sum >>> 0
  }
  for (let round = 0; round < 12; round++) next32()
  const next = (): number => next32() / 0x1_0000_0000
  return { next, below: (bound) => Math.floor(next() * bound) }
}

/** Returns a random element, or undefined for an empty list. Always consumes one random number. */
export const pick = <T>(random: Random, from: readonly T[]): T | undefined =>
  from[random.below(Math.max(1, from.length))]

/** Returns up to `count` different elements in random order. */
export function sample<T>(random: Random, from: readonly T[], count: number): T[] {
  const left = [...from]
  return Array.from({ length: Math.min(count, left.length) }, () => left.splice(random.below(left.length), 1)[0] as T)
}

/** This node's id, and signing and verifying for all nodes. Ed25519 in production (RFC 8032). */
export interface Identity {
  readonly self: NodeId
  /** base64url, no padding. */
  sign(text: string): string
  /** Returns false for a wrong signature and for a node id without a key. Never throws. */
  verify(node: NodeId, text: string, signature: string): boolean
}

/** Levels of log lines, the lowest first. */
export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const
export type LogLevel = (typeof LOG_LEVELS)[number]
