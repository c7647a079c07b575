import { z } from 'zod'
import { count, itemId, list, project, version } from '../../answer/schemas/index.ts'
import { QUIET_AFTER } from '../../capture/recorder/index.ts'
import { badInput, DAY_MS, firstChars, iso, shortHash } from '../../common/index.ts'
import { readItemId } from '../http/index.ts'
import { text, time } from '../schemas/index.ts'
import { operation } from './operation.ts'
import type { Parts } from './parts.ts'
import { nameOf } from './projects.ts'
import { allItems, mark, type Own } from './stale.ts'

/* What the owner looks through: the fixes of the last week, and what a project has sent to other nodes. */

const WEEK_MS = 7 * DAY_MS
const ITEMS_MAX = 500
const REMEDY_CHARS = 300

const QUIET = `no longer sent: ${QUIET_AFTER} sessions did not follow it with success`

const Row = z.object({
  id: itemId,
  version,
  title: text,
  cause: text.nullable(),
  remedy: text.nullable().describe('Its beginning.'),
  commands: z.array(text),
  commit: z.object({ id: text, subject: text.optional() }).nullable(),
  project: text.nullable().describe('The name of its project; empty if this machine has no clone of it.'),
  visibility: text,
  author: text,
  editor: text.nullable().describe('The node that has changed it last, if that is not the author.'),
  own: z.boolean().describe('This node is its author.'),
  by_hand: z.boolean().optional().describe('In the list of what has left: a person has shared it.'),
  agent: text.nullable(),
  at: time,
  evidence: text.nullable(),
  warnings: z.array(text),
  automatic: z.boolean().describe('It was captured, or an agent wrote it.'),
  decision: z.enum(['keep', 'retire']).nullable(),
})

export const weekOperations = [
  operation('GET /v1/week', {
    summary:
      'List the fixes of the last seven days and those that went quiet, newest first, with the decisions of their review.',
    // Names of projects are the owner's.
    scope: 'admin',
    answer: { items: z.array(Row), more: z.boolean() },
    handle: async (_call, parts) => {
      const all = await allItems(parts, { kind: 'fix', since: parts.clock.now() - WEEK_MS }, ITEMS_MAX + 1)
      const older = parts.texts
        .quiet()
        .flatMap(({ item }) => (item && !all.some(({ id }) => id === item) ? item : []))
      const quiet = await Promise.all(older.map((id) => parts.ask('get', id).catch(() => undefined)))
      const items = [...all.slice(0, ITEMS_MAX), ...quiet.flatMap((one) => (!one || one.newer ? [] : one))]
      return {
        items: await readRows(
          parts,
          items.toSorted((a, b) => b.provenance.at - a.provenance.at),
        ),
        more: all.length > ITEMS_MAX,
      }
    },
  }),
  operation('PUT /v1/week/:id', {
    summary: 'Keep or retire a fix, or undo that.',
    scope: 'admin',
    body: z.strictObject({
      decision: Row.shape.decision.describe(
        '`keep` marks its text as read, for the whole team, and sends it to agents again. `retire` stops offering it in its project, on every node.',
      ),
    }),
    answer: Row.shape,
    errors: ['SWARM_NOT_FOUND'],
    handle: async (call, parts) => {
      const { decision } = call.body
      const id = readItemId(call.params.id)
      const get = async (): Promise<Own> => {
        const item = await parts.ask('get', id)
        if (item.newer) throw badInput('a newer release wrote this item', 'Review it on a node with that release.')
        return item
      }
      const item = await get()
      const isRetiring = decision === 'retire'
      if (isRetiring !== (item.origin?.retired !== undefined)) {
        if (keyOf(item) === undefined) throw badInput('this fix names no project', 'Delete it instead.')
        const choice = { all: [item], chosen: [id], named: undefined, otherwise: '' }
        const [failure] = (await mark(call, parts, choice, isRetiring ? parts.clock.now() : null)).failed
        if (failure) throw badInput(failure.why, 'Open the item to see its versions.')
      }
      if (decision === 'keep') parts.texts.revive(id)
      await parts.ask('mark-read', { id, mark: decision === 'keep' ? markOf(item) : undefined })
      return (await readRows(parts, [await get()]))[0]
    },
  }),
  operation('GET /v1/project/shared', {
    summary: 'List the items and error counts of a project that other nodes get from this one.',
    scope: 'admin',
    query: z.strictObject({ project }),
    answer: { items: z.array(Row), errors: list({ message: text.describe('As other nodes get it.'), count }) },
    handle: async ({ query, request }, parts) => {
      const name = await nameOf(parts, request, query.project)
      await parts.ensureAdopted()
      const left = new Map(parts.boundary.itemsOf(name).flatMap((one) => (one.left ? [[one.id, one.left]] : [])))
      const recorded = await Promise.all(left.keys().map((id) => parts.ask('get', id)))
      // An import has no record for each of its items, and is always by hand.
      const self = (await parts.facts()).node.id
      const imported = (await allItems(parts, { home: name, node: self })).filter(
        ({ id, provenance, scope }) => !left.has(id) && scope?.visibility !== 'private' && !provenance.editor,
      )
      const rows = await readRows(parts, [...recorded.flatMap((one) => (one.newer ? [] : one)), ...imported])
      const items = rows.map((row) => ({ ...row, by_hand: left.get(row.id) !== 'automatically' }))
      return { items, errors: parts.reports.errorsSharedOf(name) }
    },
  }),
]

const keyOf = ({ origin, scope }: Own): string | undefined => scope?.project ?? origin?.project

/** Names the advice of an item. A lesson or an edit changes it, and a commit that is added later does not. */
const markOf = ({ solution }: Own): string => shortHash(JSON.stringify(solution ?? null), 8)

async function readRows(
  { ask, facts, memory, projects, texts }: Parts,
  items: readonly Own[],
): Promise<z.output<typeof Row>[]> {
  const [read, { node }] = await Promise.all([
    ask(
      'read',
      items.map(({ id }) => id),
    ),
    facts(),
  ])
  const names = new Map(projects.list().flatMap(({ name }) => memory.projects(name).map((key) => [key, name])))
  return items.map((item) => {
    const { destructive, id, origin, provenance, scope, solution, suspicious, title, trust } = item
    const key = keyOf(item)
    return {
      id,
      version: item.version,
      title,
      cause: solution?.cause ?? null,
      remedy: solution ? firstChars(solution.action, REMEDY_CHARS) : null,
      commands: solution?.commands?.map(({ run }) => run) ?? [],
      commit: origin?.commit ? { id: origin.commit.id, subject: origin.commit.subject } : null,
      project: key === undefined ? null : (names.get(key) ?? ''),
      visibility: scope?.visibility ?? 'swarm',
      author: provenance.node,
      editor: provenance.editor ?? null,
      own: provenance.node === node.name,
      agent: provenance.agent ?? null,
      at: iso(provenance.at),
      evidence: trust.evidence.text,
      warnings: Object.entries({
        'reported to fail': trust.failed,
        suspicious: suspicious[0],
        destructive: destructive[0],
        unconfirmed: !trust.confirmed,
        [QUIET]: texts.isQuiet(id),
      }).flatMap(([name, is]) => (is ? name : [])),
      automatic: provenance.source === 'capture' || provenance.source === 'agent',
      decision:
        origin?.retired === undefined ? (read[id] === markOf(item) && !texts.isQuiet(id) ? 'keep' : null) : 'retire',
    }
  })
}
