import { z } from 'zod'
import {
  failed,
  firstChars,
  nearest,
  NODE_NAME,
  ok,
  projectName,
  type Result,
  SwarmError,
  TOPIC,
  utf8Length,
} from '../../common/index.ts'
import { node, ROLES } from '../membership/index.ts'
import { count, historyId, member, Rank } from './cluster-history.ts'

/** Maximum size of one value as JSON text; small, because every snapshot contains all settings. */
const VALUE_BYTES_MAX = 1024
/** Maximum number of settings: even at full size, with escapes, the whole state fits a 1 MiB frame. */
export const SETTINGS_MAX = 128
/** All settings except documents together, as encoded in a frame. */
export const SETTINGS_FRAME_BYTES_MAX = 288 * 1024

/* Documents are larger settings owned by modules. They have separate limits, so neither kind crowds out the other. */
export const DOCUMENT_BYTES_MAX = 8 * 1024
export const DOCUMENTS_MAX = 33
/** All documents together, as encoded in a frame: nested JSON text, which doubles each quote. */
export const DOCUMENTS_FRAME_BYTES_MAX = 192 * 1024
/** Number of document tombstones kept, so that a merge does not resurrect a deleted document. */
export const DOCUMENTS_GONE_MAX = 64

const DOCUMENT = /^(?:voices|personality\.[a-z][a-z0-9-]{0,31})$/

export const isDocumentKey = (key: string): boolean => DOCUMENT.test(key)
export const frameBytes = (value: string): number => utf8Length(JSON.stringify(JSON.stringify(value)))

interface SettingKind {
  readonly label: string
  readonly meaning: string
  readonly unit?: string
  readonly choices?: readonly (string | number)[]
  readonly fallback: unknown
  readonly accepts: (value: unknown) => boolean
  readonly rule: string
}

const oneOf = (...values: readonly (string | number)[]): Pick<SettingKind, 'accepts' | 'choices' | 'rule'> => ({
  choices: values,
  accepts: (value) => values.some((one) => one === value),
  rule: `one of ${values.map((value) => JSON.stringify(value)).join(', ')}`,
})

/** Returns the patterns in a list, or in a text with commas. The host may not have a `*`, which would match everyone's own projects. */
export function patternsIn(value: unknown): readonly string[] | undefined {
  const all: unknown = typeof value === 'string' ? value.split(',').map((one) => one.trim()) : value
  return Array.isArray(all) && all.every((one) => typeof one === 'string' && projectName(one)) ? all : undefined
}

/** Ten years. */
const KEEP_SECONDS_MAX = 315_360_000

/** The settings of a whole swarm. Keys of users' own settings begin with `x.`. */
export const SWARM_SETTINGS = {
  'voters.max': {
    label: 'Most deciding nodes',
    meaning:
      'How many nodes elect the leader and confirm changes of the swarm. More than half of them must be online.',
    fallback: 5,
    ...oneOf(1, 3, 5, 7),
  },
  'voters.min': {
    label: 'Fewest deciding nodes',
    meaning:
      'Their number does not shrink below this when nodes disappear. With 3, a part of the swarm cannot continue alone.',
    fallback: 1,
    ...oneOf(1, 3, 5),
  },
  'deletes.keep': {
    label: 'Keep deleted items',
    meaning: 'Minimum time before a deleted item is removed for good.',
    unit: 'seconds',
    fallback: 86_400,
    accepts: (value: unknown) => Number.isInteger(value) && Number(value) >= 1 && Number(value) <= KEEP_SECONDS_MAX,
    rule: `a whole number of seconds from 1 to ${KEEP_SECONDS_MAX}`,
  },
  projects: {
    label: 'Team projects',
    meaning: 'Projects that share their captured fixes on every machine, such as `github.com/acme/*`.',
    fallback: [],
    accepts: (value: unknown) => patternsIn(value) !== undefined,
    rule: 'a list of projects, in whose path * stands for any text: ["github.com/acme/*"]',
  },
  'recovery.fork': {
    label: 'Continue alone',
    meaning: 'Whether another node takes over when the only deciding node is gone.',
    fallback: 'auto',
    ...oneOf('auto', 'never'),
  },
} as const satisfies Record<string, SettingKind>

/** Describes each setting of the swarm as a field of a form. */
export const swarmSettingFields = () =>
  Object.entries<SettingKind>(SWARM_SETTINGS).map(([key, { choices, fallback, label, meaning, unit }]) => ({
    key,
    label,
    meaning,
    type: Array.isArray(fallback) ? 'array' : typeof fallback === 'number' ? 'integer' : 'string',
    choices,
    unit,
    default: fallback,
  }))

const OWN = /^x\.[a-z0-9][a-z0-9._-]{0,77}$/

const isSettingKey = (text: string): boolean =>
  Object.hasOwn(SWARM_SETTINGS, text) || OWN.test(text) || isDocumentKey(text)

/** Fails with SWARM_BAD_INPUT and lists the valid keys. */
export function checkSettingKey(key: string): Result<string> {
  if (isSettingKey(key)) return ok(key)
  const close = nearest(key, Object.keys(SWARM_SETTINGS))
  return failed(
    new SwarmError(
      'SWARM_BAD_INPUT',
      `there is no swarm-wide setting "${firstChars(key, 80)}"${close ? `; did you mean ${close}?` : ''}`,
      `The settings are ${Object.keys(SWARM_SETTINGS).join(', ')}; your own start with "x." (letters, digits, . _ -).`,
    ),
  )
}

/** Returns the JSON text of a value that is valid for the key. Fails with SWARM_BAD_INPUT. */
export function checkSetting(key: string, value: unknown): Result<string> {
  const refuse = (why: string, next: string): ReturnType<typeof failed> =>
    failed(new SwarmError('SWARM_BAD_INPUT', why, next))
  const named = checkSettingKey(key)
  if (!named.ok) return named
  const known: SettingKind | undefined = Object.hasOwn(SWARM_SETTINGS, key)
    ? SWARM_SETTINGS[key as keyof typeof SWARM_SETTINGS]
    : undefined
  const text = JSON.stringify(value)
  if (text === undefined) return refuse(`${key} needs a value`, 'Use JSON, for example 3 or "never".')
  if (known && !known.accepts(value)) return refuse(`${key} cannot be ${firstChars(text, 80)}`, `Use ${known.rule}.`)
  const bytesMax = isDocumentKey(key) ? DOCUMENT_BYTES_MAX : VALUE_BYTES_MAX
  if (utf8Length(text) > bytesMax)
    return refuse(`the value of ${key} is longer than ${bytesMax} bytes`, 'Store large values elsewhere.')
  return ok(text)
}

/* Raft log entries. Members of other versions read them too, so fields may be added but never changed. */

const key = z.string().max(80).refine(isSettingKey)
/** A value as JSON text, so that a node that does not know the key keeps it unchanged. */
const value = z.string().max(DOCUMENT_BYTES_MAX)

/** Number of nodes whose last drain or removal is carried through a merge. */
export const DECISIONS_MAX = 100

export const TOPICS_MAX = 16
export const topic = z.string().regex(TOPIC)

/** A member in the roster, from its enrolment until it leaves or is removed. */
export const Enrolled = z.strictObject({
  member,
  node,
  name: z.string().regex(NODE_NAME),
  role: z.enum(ROLES),
  topics: z.array(topic).max(TOPICS_MAX),
})
export type Enrolled = z.infer<typeof Enrolled>

/** A setting with its write time, which decides between two histories that merge. */
export const Setting = z.strictObject({
  /** Null marks a tombstone, kept so that a merge does not resurrect an older value. */
  value: value.nullable(),
  /** Milliseconds since 1970 by the leader's clock, always increasing within a history. */
  at: count,
  /** The history in which it was written; breaks ties. */
  lineage: historyId,
  /** Index of the entry that wrote it here; compare-and-set compares it. */
  version: count,
  by: node,
})
export type Setting = z.infer<typeof Setting>

/** The nodes that joined with a limited-use token, and when the record expires. */
const TicketUses = z.strictObject({ nodes: z.array(node).max(1_000), until: count })
const tickets = z.record(z.string().max(32), TicketUses)
export type Tickets = z.infer<typeof tickets>

/**
 * Tombstones up to `stamp` may be collected; `sum` digests what all members held. See
 * `knowledge/garbage-collection.ts`.
 */
const WatermarkCommand = z.strictObject({ stamp: count, sum: z.string().max(80) })
export type WatermarkCommand = z.infer<typeof WatermarkCommand>

/** The data that one history hands to another in a merge or fork. */
export const Legacy = z.strictObject({
  lineage: historyId,
  index: count,
  gen: count,
  settings: z.record(key, Setting),
  bans: z.array(node).max(10_000),
  tickets: tickets.optional(),
  horizon: WatermarkCommand.optional(),
})
export type Legacy = z.infer<typeof Legacy>

export const LeaderCommand = z.discriminatedUnion('do', [
  /** `floor`: the highest generation that the new member has followed. */
  z.strictObject({ do: z.literal('enrol'), ...Enrolled.shape, floor: count }),
  /** The member left, was removed, or was silent for too long. */
  z.strictObject({ do: z.literal('drop'), member }),
  /** `expect`: the version (`versionOf`) that the setting must have; null writes unconditionally. */
  z.strictObject({
    do: z.literal('set'),
    key,
    value: value.nullable(),
    expect: z.string().max(40).nullable(),
    at: count,
    by: node,
  }),
  z.strictObject({ do: z.literal('drain'), node, on: z.boolean() }),
  /** The node was revoked and may not be a member of any history. */
  z.strictObject({ do: z.literal('ban'), node }),
  /** One more node joined with a token. `until`: expiry of the token. */
  z.strictObject({
    do: z.literal('redeem'),
    ticket: z.string().max(32),
    node,
    uses: count,
    until: count,
    at: count,
  }),
  /** Advances the watermark: all members held the same data up to this stamp. */
  z.strictObject({ do: z.literal('horizon'), ...WatermarkCommand.shape }),
  /** Members per topic, best first. */
  z.strictObject({ do: z.literal('specialise'), table: z.record(topic, z.array(node).max(64)) }),
  z.strictObject({ do: z.literal('assign'), job: topic, node: node.nullable() }),
  z.strictObject({ do: z.literal('mature') }),
  z.strictObject({ do: z.literal('freeze'), to: Rank }),
  /** `final`: the other history is frozen, and its members will enrol here. */
  z.strictObject({ do: z.literal('absorb'), legacy: Legacy, final: z.boolean() }),
])
export type LeaderCommand = z.infer<typeof LeaderCommand>

/** Maximum length of an entry's key, UTF-16 units. A peer disconnects the sender of a longer one. */
export const ENTRY_KEY_MAX = 80
/** Shortens keys from logs of version 0.1.0, which have up to 96 units; the beginning still identifies them. */
export const shortKey = (key: string): string => key.slice(0, ENTRY_KEY_MAX)

/** True when the other members can read the entry. */
export const isReadable = (key: string, command: LeaderCommand): boolean =>
  key.length > 0 && key.length <= ENTRY_KEY_MAX && LeaderCommand.safeParse(command).success
