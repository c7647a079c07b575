import { copiesText } from '../answer/render/index.ts'
import {
  type Fields,
  firstChars,
  isDeeper,
  isObject,
  ITEM_DEPTH_MAX,
  reach,
  SwarmError,
  visibilityInScope,
} from '../common/index.ts'
import type { ItemView } from '../knowledge/items/index.ts'
import { call, type CallOptions, type Common, type Reply } from './client.ts'
import type { Flags } from './commands.ts'
import { flagText } from './flags.ts'
import { readInput } from './input.ts'
import { plain, redactedText, show, warn, wrongUsage } from './print.ts'

/* Shared by the commands that write items: the flags that describe one, JSON input, and changes. */

type SolutionFlags = Flags<'share'> | Flags<'knowledge edit'>

/** The flags that describe a solution: the field that each one fills, and for a list the field of its entries. */
const SOLUTION_FLAGS = [
  { flag: 'action', field: 'action' },
  { flag: 'cause', field: 'cause' },
  { flag: 'run', field: 'commands', entry: 'run' },
  { flag: 'verify', field: 'verify' },
  { flag: 'avoid', field: 'avoid', entry: 'tried' },
] as const

/** Returns the fields of a solution that the flags give. With `empty`, that stands for a flag with an empty value. */
export function solutionIn(flags: SolutionFlags, empty?: null): Fields {
  return Object.fromEntries(
    SOLUTION_FLAGS.flatMap((one): [string, unknown][] => {
      const given = flags[one.flag]
      if (given === undefined) return []
      const texts = [given].flat()
      if (empty === null && texts.every((text) => text === '')) return [[one.field, empty]]
      return [[one.field, 'entry' in one ? texts.map((text) => ({ [one.entry]: text })) : given]]
    }),
  )
}

/** Flags that describe an item in `share` and `knowledge edit`. */
const ITEM_FLAGS = [
  'error',
  'errorFile',
  ...SOLUTION_FLAGS.map(({ flag }) => flag),
  'title',
  'kind',
  'text',
  'tag',
  'slug',
  'goal',
  'step',
  'doneWhen',
  'question',
  'response',
] as const

/** Returns the first of these flags that was given, as it is typed. */
export function firstGiven(flags: Flags<'share'>): string | undefined {
  const name = ITEM_FLAGS.find((flag) => flags[flag] !== undefined)
  return name && flagText(name)
}

/** Reads one JSON object from a file or standard input. Throws SWARM_BAD_JSON and the errors of `readInput`. */
export async function readObject(file: string | undefined, example: string): Promise<Fields> {
  const { droppedBytes, text } = await readInput(file, 'document')
  if (droppedBytes === 0) return objectIn(text, example)
  throw new SwarmError(
    'SWARM_TOO_LARGE',
    'the JSON is larger than an item may be',
    'Keep only the output around the error.',
  )
}

export function objectIn(text: string, example: string): Fields {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    throw new SwarmError('SWARM_BAD_JSON', firstChars((error as Error).message.replaceAll(/\s+/g, ' '), 200), example)
  }
  if (!isObject(json)) throw new SwarmError('SWARM_BAD_INPUT', 'the JSON is not an object', example)
  if (isDeeper(json, ITEM_DEPTH_MAX))
    throw new SwarmError('SWARM_BAD_INPUT', `the JSON is nested deeper than ${ITEM_DEPTH_MAX} levels`, example)
  return json
}

/** Returns the JSON merge patch (RFC 7396) from `before` to `after`. Lists are replaced completely. */
export function patchBetween(before: Fields, after: Fields): Fields {
  const gone = Object.keys(before).filter((key) => after[key] === undefined)
  return Object.fromEntries([
    ...gone.map((key) => [key, null] as const),
    ...Object.entries(after).flatMap(([key, value]): [string, unknown][] => {
      const old = before[key]
      if (JSON.stringify(old) === JSON.stringify(value)) return []
      return [[key, isObject(old) && isObject(value) ? patchBetween(old, value) : value]]
    }),
  ])
}

/**
 * Checks the `scope` in the JSON of an edit, which cannot change it. Throws for a narrower one, because the new text
 * would reach readers that the user wants to exclude.
 */
export function checkScope(id: string, json: Fields, item: unknown): void {
  const now = (isObject(item) && visibilityInScope(item)) || 'swarm'
  const wanted = visibilityInScope(json) ?? now
  const publish = `mcp-swarm knowledge publish ${id}${wanted === 'project' ? ' --project' : ''}`
  if (reach(wanted) > reach(now)) warn(`the visibility stays ${now}; to widen it: ${publish}`)
  else if (wanted !== now)
    throw new SwarmError(
      'SWARM_BAD_INPUT',
      `${id} has the visibility ${now}, which an edit cannot narrow`,
      wanted === 'project'
        ? `Remove \`scope\` from the JSON, and run in a clone: ${publish}`
        : 'Remove `scope` from the JSON, or save the text as another item with `mcp-swarm share`.',
    )
}

export const getItem = (id: string, flags: Common): Promise<Reply<'GET /v1/items/:id'>> =>
  call(flags, 'GET /v1/items/:id', { params: { id } })

/** Returns why an item would not be a known fix where another one is; undefined if it would. */
export function weaknessOf(item: ItemView, other: ItemView): string | undefined {
  const systemsOf = (one: ItemView): readonly string[] | undefined => (one.newer ? undefined : one.applies?.os)
  const systems = systemsOf(item)
  if (item.trust.state !== 'offered') return `not offered (${item.trust.why})`
  if (item.suspicious.length > 0) return 'suspicious'
  if (other.trust.confirmed && !item.trust.confirmed) return 'not confirmed'
  return systems && !systemsOf(other)?.every((os) => systems.includes(os))
    ? `only for ${systems.join(', ')}`
    : undefined
}

type Change =
  | 'PATCH /v1/items/:id'
  | 'DELETE /v1/items/:id'
  | 'POST /v1/items/:id/restore'
  | 'POST /v1/items/:id/merge'
  | 'POST /v1/items/:id/dismiss'

/** Returns the version in a value of `--expected`, which may be an item's ETag. Throws SWARM_USAGE. */
export function versionIn(expected: string): string {
  const version = expected.replace(/\.\w+$/, '')
  if (/^[0-9a-f]{16}$/.test(version)) return version
  throw wrongUsage(
    `--expected "${expected}" is not a version`,
    'Use all 16 characters of a version from `mcp-swarm knowledge history`.',
  )
}

/** Sends a change, with the command line as its source. */
export const change = (
  flags: Common,
  route: Change,
  id: string,
  asked: Pick<CallOptions, 'body' | 'expected'> = {},
): Promise<Reply<Change>> => call(flags, route, { params: { id }, query: { source: 'cli' }, ...asked })

/** Prints the result of a change; `verb`: what was done. */
export const showChanged = (verb: string, reply: Reply<Change>, flags: Common): number =>
  show(
    flags,
    reply,
    ({ changed, counts, id, version }) =>
      changed
        ? `${counts ? verb : 'proposed a change of'} ${id}, version ${version}`
        : `nothing to change: ${id} has these values already`,
    [
      ...redactedText(reply),
      reply.note !== null && `  ${plain(reply.note)}`,
      reply.others.length > 0 && `  ${copiesText(reply.id, reply.others.length)}`,
    ],
  )
