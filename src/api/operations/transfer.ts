import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import { count, type ExportMetadata, itemId, type NewItem, project, ShareBody } from '../../answer/schemas/index.ts'
import {
  asShared,
  asSwarmError,
  authored,
  counted,
  type Fields,
  fields,
  isObject,
  ITEM_DEPTH_MAX,
  type ItemId,
  SwarmError,
  VISIBILITIES,
  type Visibility,
} from '../../common/index.ts'
import { Item, unknownFields } from '../../knowledge/index.ts'
import type { ListInput } from '../../knowledge/requests/index.ts'
import { covers } from '../access/index.ts'
import {
  defaultVisibility,
  type ImportCounts,
  importedShape,
  type Line,
  NDJSON,
  OWNER,
  readBody,
  sendLines,
  takeLines,
  WrongFields,
} from '../http/index.ts'
import { filters, flag, givenVersion, itemRef } from '../schemas/index.ts'
import { addValues, checkStatus, withMoments } from './items.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'

/** Options that apply to every imported line. */
const ImportQuery = z.strictObject({
  visibility: z.enum(VISIBILITIES).optional().describe('Overrides what the lines say.'),
  project,
  restore: flag.describe('Replace newer and deleted items too.'),
})

const ExportedLine = z.object({
  id: itemRef.optional().catch(undefined),
  version: givenVersion.optional().catch(undefined),
  provenance: z.object({ at: z.int().nonnegative() }),
  scope: z
    .object({ visibility: z.enum(VISIBILITIES), project: z.string().optional() })
    .optional()
    .catch(undefined),
})

const sectionKey = z.string().regex(/^[a-z\d]{1,32}$/)
/** A section of a page, with the id of the item that it became at an earlier import. */
const SectionLine = ExportedLine.pick({ id: true }).extend({
  provenance: z.object({
    section: sectionKey,
    section_key: sectionKey.optional(),
    find: z.boolean().optional(),
    at: z.int().nonnegative().optional(),
  }),
})

/** Returns the metadata of an exported line; {} if it has none or it is invalid. */
function exportedOf(line: unknown): ExportMetadata {
  const { data: section } = SectionLine.safeParse(line)
  if (section) return { id: section.id, ...section.provenance }
  const { data } = ExportedLine.safeParse(line)
  if (!data) return {}
  const { provenance, ...exported } = data
  return { ...exported, at: provenance.at }
}

const PAGE = 100
/** Lines processed at once: the store writes these together, and other nodes fetch them as one page. */
const AT_ONCE = 256
/** Retries while the node is overloaded, about 20 s in total. */
const RETRIES = { max: 100, pauseMs: 200 }
/** The hint in the error when nothing can be imported. */
const NEXT =
  'Use JSON lines, as `mcp-swarm export` writes them (docs/api.md has the fields). Convert a page to Markdown, and import it by its name: `mcp-swarm import PAGE.md`.'

export const transferOperations = [
  operation('GET /v1/knowledge', {
    summary: 'Export all items as JSON lines.',
    // Exporting private items needs `admin`.
    scope: 'read',
    query: z.strictObject({
      ...filters,
      made_in: project.describe('URL of a git remote: only items of this project, whoever can see them.'),
      private: flag.describe('Include private items of this node; needs the scope admin.'),
    }),
    waits: true,
    lines: true,
    content: { type: NDJSON, what: 'One `Item` per line.' },
    errors: ['SWARM_BEHIND', 'SWARM_INDEXING'],
    handle: ({ query: { made_in: madeIn, private: withPrivate, ...query }, reply, request }, parts) => {
      checkStatus(query, request)
      if (withPrivate && !covers(request.caller.scopes, 'admin'))
        throw new SwarmError(
          'SWARM_FORBIDDEN',
          'private items need the scope admin',
          'Omit `private`, or use another key.',
        )
      const isOnlyPrivate = query.visibility === 'private' && covers(request.caller.scopes, 'admin')
      return sendLines(
        reply,
        exported(
          parts,
          { ...withMoments(query, parts.clock), home: madeIn },
          withPrivate || isOnlyPrivate,
          request.caller === OWNER,
        ),
      )
    },
  }),
  operation('POST /v1/knowledge', {
    summary: 'Import items from JSON lines.',
    // Any number of writes in one call.
    scope: 'admin',
    query: ImportQuery,
    waits: true,
    lines: true,
    answer: {
      ...importedShape,
      published: count.optional().describe('How many of the added ones are private in the file, and were shared.'),
      of_projects: count
        .optional()
        .describe(
          'How many of the added ones kept a project key, which matches only in the swarm that exported them.',
        ),
      sections: z
        .record(z.string(), itemId)
        .optional()
        .describe(
          'The item of each line with a `provenance.section`, by that key. A later line with this `id` and a `provenance.at` updates it.',
        ),
    },
    consumes: {
      type: NDJSON,
      what: 'Each line has the format of `POST /v1/items`, or is an item from `GET /v1/knowledge`.',
    },
    errors: ['SWARM_DISK_FULL'],
    handle: ({ audited, lines, query, request }, parts) =>
      audited(
        { action: 'knowledge-imported', subject: 'this node' },
        () =>
          imported(parts, lines(), query, query.visibility ?? defaultVisibility(request, parts.memory.visibility)),
        ({ added, lines: all }) => `${counted(added, 'new item')} from ${counted(all, 'line')}`,
      ),
  }),
]

type Query = Omit<ListInput, 'limit' | 'cursor'>

async function* exported(
  { ask }: Parts,
  query: Query,
  withPrivate: boolean,
  isOwner: boolean,
): AsyncGenerator<readonly object[]> {
  let cursor: string | undefined
  do {
    const page = await ask('list', { ...query, limit: PAGE, cursor, complete: cursor === undefined })
    // Items of a newer version cannot be exported.
    const items = page.items.filter((item) => !item.newer && (withPrivate || item.scope?.visibility !== 'private'))
    yield withPrivate && isOwner ? await Promise.all(items.map((item) => addValues(ask, item))) : items
    cursor = page.next ?? undefined
  } while (cursor !== undefined)
}

/** Throws when not a single line could be imported. */
async function imported(
  { ask }: Parts,
  lines: AsyncGenerator<Line>,
  { project, restore, visibility }: z.output<typeof ImportQuery>,
  byDefault: Visibility,
): Promise<ImportCounts> {
  // A line would otherwise replace a newer version, or undo a deletion, that has yet to arrive.
  await ask('catch-up', null)
  const overrides = {
    ...(project === undefined ? {} : { project }),
    ...(visibility === undefined ? {} : { visibility }),
  }
  const sections = new Map<string, ItemId>()
  let indexed: Promise<unknown> | undefined
  let next = NEXT
  const notable: { published?: number; of_projects?: number } = {}
  const taken = await takeLines(lines, AT_ONCE, async (value) => {
    if (isObject(value) && 'question_id' in value) next = 'The file has memories: mcp-swarm memory import FILE'
    // The values of an automatic item stay beside it, whoever may see the item.
    const { values, ...line } = fields(value)
    const { content, given } = isObject(value) ? readLine(line) : { given: value }
    // Assigning a file to a project must not send its private items to other nodes.
    const isPrivate = isObject(given) && given['visibility'] === 'private'
    const isKept = visibility === 'project' && isPrivate
    const body = readBody(ShareBody, isObject(given) && !isKept ? { ...given, ...overrides } : given, ITEM_DEPTH_MAX)
    const item = {
      ...body,
      visibility: body.visibility ?? byDefault,
      content,
      source: 'import' as const,
      imported: { ...exportedOf(value), restore },
      addition: isObject(values) ? { values } : undefined,
    }
    // The item of a section is found through the index. If that is still behind, the section may become a second item.
    if (item.imported.find) await (indexed ??= ask('list', { limit: 1, complete: true }).catch(() => {}))
    const { duplicate, id, kept = false, updated = false } = await retryOnOverload(RETRIES, () => ask('share', item))
    if (item.imported.section) sections.set(item.imported.section, id)
    if (kept || duplicate) return kept ? 'kept' : 'known'
    if (isPrivate && item.visibility === 'swarm') notable.published = (notable.published ?? 0) + 1
    if (item.visibility === 'project' && item.project === undefined)
      notable.of_projects = (notable.of_projects ?? 0) + 1
    return updated ? 'updated' : 'added'
  })
  if (taken.lines === 0) throw new SwarmError('SWARM_EMPTY_INPUT', 'there are no items in it', NEXT)
  if (taken.failed === taken.lines) throw new WrongFields('no line could be imported', taken.errors, next)
  return { ...taken, ...notable, ...(sections.size > 0 && { sections: Object.fromEntries(sections) }) }
}

/** Splits a line into input for a new item and, if it is a valid exported item, the content to keep as it is. */
function readLine(line: Fields): { readonly given: Fields } & Pick<NewItem, 'content'> {
  const { data: item } = Item.safeParse({ ...authored(line), v: line['v'], provenance: line['provenance'] })
  // Other fields at the top were added by hand and must be checked. A misplaced `private` counts too.
  if (!item || item.solution?.['visibility'] === 'private' || unknownFields(item).some((path) => !path.includes('.')))
    return { given: withoutBlankText(asShared(line)) }
  const { guide, qa, solution, text, ...rest }: Fields = item
  const error = item.error && { ...item.error, sample: undefined }
  return { given: asShared({ ...rest, scope: line['scope'] }), content: { error, guide, qa, solution, text } }
}

/** Drops a blank text, which an edited item may have but a new one may not. */
const withoutBlankText = (item: Fields): Fields =>
  typeof item['text'] === 'string' && item['text'].trim() === '' ? { ...item, text: undefined } : item

/** Repeats a request while the node is overloaded, up to `max` times. */
export async function retryOnOverload<Reply>(
  { max, pauseMs }: typeof RETRIES,
  work: () => Promise<Reply>,
): Promise<Reply> {
  for (let left = max; ; left--)
    try {
      return await work()
    } catch (error) {
      if (left === 0 || asSwarmError(error).code !== 'SWARM_OVERLOADED') throw error
      await sleep(pauseMs)
    }
}
