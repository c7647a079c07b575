import { z } from 'zod'
import { firstChars, utf8Length } from '../../common/index.ts'
import { Personality } from './personality.ts'
import { SHIPPED } from './shipped.ts'

/* A personality as stored in the swarm: the current version, and as many earlier ones as fit, counted from 1. */

/** Size as JSON: the limit of a document in the swarm's settings (`cluster/leadership/commands.ts`). */
export const RECORD_BYTES_MAX = 8 * 1024
export const VERSIONS_MAX = 16

const Version = z.object({
  version: z.int().min(1),
  /** Milliseconds since 1970. */
  at: z.int().nonnegative(),
  /** The author, as named in the audit log. */
  by: z.string().max(120),
  personality: Personality,
})
const Stored = z.object({ v: z.literal(1), now: Version, past: z.array(Version).max(VERSIONS_MAX) })

export interface PersonalityVersion {
  readonly version: number
  /** Null for a built-in version. */
  readonly at: number | null
  readonly by: string | null
  readonly personality: Personality
}

export interface PersonalityRecord {
  readonly now: PersonalityVersion
  /** Newest first. */
  readonly past: readonly PersonalityVersion[]
}

/** Returns the shipped personality of this name. */
export function shippedRecord(name: string): PersonalityRecord | undefined {
  const personality = SHIPPED.find((one) => one.name === name)
  return personality && { now: { version: 1, at: null, by: null, personality }, past: [] }
}

/** Parses the stored record; undefined when a later version wrote it. */
export function readRecord(name: string, value: unknown): PersonalityRecord | undefined {
  const stored = Stored.safeParse(value)
  if (!stored.success || stored.data.now.personality.name !== name) return undefined
  const { now, past } = stored.data
  const first = shippedRecord(name)
  return { now, past: first ? [...past, first.now] : past }
}

/** Returns the record with one more version. `before`: the current record; undefined for a new personality. */
export function written(
  before: PersonalityRecord | undefined,
  { at, by, personality }: { readonly at: number; readonly by: string; readonly personality: Personality },
): object {
  const now = { version: (before?.now.version ?? 0) + 1, at, by: firstChars(by, 120), personality }
  const past = before ? [before.now, ...before.past].filter((one) => one.at !== null).slice(0, VERSIONS_MAX) : []
  for (;;) {
    const record = { v: 1, now, past }
    if (past.length === 0 || utf8Length(JSON.stringify(record)) <= RECORD_BYTES_MAX) return record
    past.pop()
  }
}
