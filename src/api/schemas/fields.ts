import { z } from 'zod'
import { line, project } from '../../answer/schemas/index.ts'
import { DAY_MS, type ItemId, VISIBILITIES } from '../../common/index.ts'
import { ITEM_KINDS } from '../../knowledge/index.ts'
import { ITEM_STATES } from '../../knowledge/trust/index.ts'
import { ROLES } from '../../swarm/membership/index.ts'
import { TOPICS } from '../live/index.ts'

/** 8 MiB of terminal text, its JSON escapes, and the rest of the object. */
export const TEXT = { bytesMax: 20 * 1024 * 1024 } as const

export const int = (least: number, most: number): z.ZodInt => z.int().min(least).max(most)
/** A number in a query. */
export const whole = (least: number, most: number) => z.coerce.number().int().min(least).max(most)

export const itemRef = z
  .string()
  .regex(/^k_[a-z2-7]{16}$/, 'is not the id of an item') as unknown as z.ZodType<ItemId>

/** `next` of the previous page. */
export const cursor = z.string().max(600).describe('`next` of the previous page, with the same filters.')

/** May be repeated in a query. */
const several = (max: number): z.ZodType<readonly string[]> =>
  z.preprocess((value) => (typeof value === 'string' ? [value] : value), z.array(line(max)).max(8))

export const moment = z
  .union(
    [z.iso.date(), z.iso.datetime({ offset: true }), z.string().regex(/^\d{1,5}[mhd]$/)],
    'use a time such as 2026-11-22, 2026-11-22T16:00:00Z or 7d',
  )
  .optional()

/** A boolean in a query. */
export const flag = z
  .enum(['0', '1', 'true', 'false'])
  .default('0')
  .transform((text) => text === '1' || text === 'true')

/** Filters for items. */
export const filters = {
  kind: z.enum(ITEM_KINDS).optional(),
  language: line(60).optional(),
  tool: line(60).optional(),
  tag: several(40).optional(),
  code: line(120).optional().describe('Error code.'),
  author: line(200).optional().describe('Name or id of a node, or the owner of several.'),
  node: line(200).optional().describe('Name or id of a node.'),
  since: moment,
  until: moment,
  status: z
    .preprocess(
      (value) => (typeof value === 'string' ? value.split(',') : value),
      z.array(z.enum(ITEM_STATES)).max(8),
    )
    .optional(),
  package: several(300).optional().describe('`typescript`, or `typescript@5.7`.'),
  runtime: several(100).optional().describe('`node`, or `node@24`.'),
  os: line(40).optional(),
  visibility: z.enum(VISIBILITIES).optional(),
  project,
}

const SETTINGS_CHARS_MAX = 64 * 1024
/** One change of the settings file of a node. */
export const SettingsFileBody = z.union([
  z.strictObject({ text: z.string().max(SETTINGS_CHARS_MAX).describe('The whole file, YAML.') }),
  z.strictObject({
    key: line(100),
    value: z.string().max(2_000).nullable().describe('As on the command line; null removes it.'),
  }),
  z.strictObject({ restore: int(1, 100).describe('An earlier version; 1 is the newest.') }),
])

export const role = z.enum(ROLES)
export const TokenBody = z.strictObject({
  role: role.default('auto').describe('Role of the nodes that join.'),
  ttl_ms: int(1_000, 365 * DAY_MS).default(DAY_MS),
  uses: int(0, 256).default(1).describe('How many nodes can join with it; 0: any number.'),
  guest: z.boolean().default(false).describe('Nodes that join with it are guests.'),
})

export const givenVersion = z.string().regex(/^[0-9a-f]{16}$/, 'is not a version: use 16 characters of 0-9 and a-f')

export const topics = z.array(z.enum(TOPICS)).min(1).max(TOPICS.length)
export const ids = z
  .array(z.string().regex(/^[\w-]{1,80}$/, 'an id is letters, digits, _ and -'))
  .min(1)
  .max(100)

/** A comma-separated list in a query. */
const listed = z
  .string()
  .max(10_000)
  .transform((text) => text.split(','))

/** Query of an event stream. */
export const LiveQuery = z.strictObject({
  topics: listed.pipe(topics).describe('Topics to receive: `events,nodes`.'),
  requests: listed.pipe(ids).optional().describe('Only these requests: ids, comma separated.'),
})
