import * as fc from 'fast-check'
import { operations } from '../../../src/api/operations/table.ts'
import { GuideBody, ResolveBody } from '../../../src/api/operations/questions.ts'
import type { Home } from '../cli.ts'
import type { HttpCase } from './send.ts'
import { text, valuesOf } from './values.ts'

/** Returns the ids of two built-in items, and of new shared and private ones of each kind. */
export async function someItems(home: Home): Promise<readonly string[]> {
  const builtIn = ['fix', 'guide'].map(async (kind) => {
    const { items } = await home.ask<{ items: [{ id: string }] }>(`/v1/items?starter=true&kind=${kind}&limit=1`)
    return items[0].id
  })
  const own = ['swarm', 'private'].flatMap((visibility) =>
    [
      { error: `Error: the ${visibility} part broke`, action: 'mend it' },
      { title: `paint the ${visibility} shed`, guide: { steps: [{ do: 'buy paint' }] } },
      { text: `a ${visibility} note` },
    ].map(async (item) => (await home.ask<{ id: string }>('/v1/items', { body: { ...item, visibility } })).id),
  )
  return Promise.all([...builtIn, ...own])
}

const headers = { 'content-type': 'application/json', prefer: 'wait=10' }
const VERSION = '0'.repeat(16)
const BODIES: Readonly<Record<string, object>> = {
  'PATCH /v1/items/:id': { tags: ['edited'] },
  'POST /v1/items/:id/restore': { version: VERSION },
  'POST /v1/items/:id/merge': { take: VERSION },
  'POST /v1/items/:id/dismiss': { version: VERSION },
  'POST /v1/review/:id': { accept: true },
}

const requestTo = (route: string, body?: unknown, id = ''): HttpCase => {
  const [method = '', path = ''] = route.replace(':id', id).replace(':version', VERSION).split(' ')
  return { route, method, path, headers, body: JSON.stringify(body) }
}

/** Valid requests about these items, and questions that are asked directly or as durable requests. */
export function itemCases(ids: readonly string[]): fc.Arbitrary<HttpCase> {
  const id = fc.constantFrom(...ids)
  const step = fc.option(fc.constantFrom(1, 2, 30), { nil: undefined })
  const goal = fc.constantFrom('support a dark theme', 'paint the shed')
  const guide = fc.oneof(fc.record({ guide: id, step }), fc.record({ goal, step }), valuesOf(GuideBody))
  const error = fc.oneof(fc.record({ error: fc.oneof(text, id) }), valuesOf(ResolveBody))
  const question = fc.oneof(
    fc.record({ kind: fc.constant('guide'), input: guide }),
    fc.record({ kind: fc.constantFrom('resolve', 'explain'), input: error }),
  )
  const route = fc.constantFrom(...[...operations.keys()].filter((one) => /\/(?:items|review)\/:id/.test(one)))
  return fc.oneof(
    question.map((body) => requestTo('POST /v1/requests', body)),
    question.map(({ input, kind }) => requestTo(`POST /v1/${kind}`, input)),
    fc.tuple(route, id).map(([one, item]) => requestTo(one, BODIES[one], item)),
    id.map((item) => requestTo('POST /v1/outcomes', { item, result: 'worked' })),
  )
}
