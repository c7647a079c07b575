import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Coordinator } from '../../../../src/swarm/leadership/index.ts'
import {
  digestText,
  findSimilarErrors,
  makeDigest,
  similarText,
  SwarmJobs,
} from '../../../../src/swarm/requests/swarm-jobs.ts'
import type { StoredRevision } from '../../../../src/knowledge/index.ts'
import { itemId, nodeId, originId } from '../../../../src/common/index.ts'
import { finish, nodeContext, steps } from '../../../support/node-context.ts'

const NOON = Date.UTC(2026, 10, 23, 12)
const YESTERDAY = Date.UTC(2026, 10, 22, 12)

const revisionOf = (
  number: number,
  { error, ...more }: { readonly error?: string; readonly [field: string]: unknown },
) => {
  const item = {
    v: 1,
    kind: 'fix',
    title: `fix ${number}`,
    ...(error === undefined ? {} : { error: { sample: error, tool: error.split(' ')[0] } }),
    solution: { action: 'do it' },
    provenance: { node: 'a', source: 'cli', at: YESTERDAY },
    ...more,
  }
  const place = { origin: originId(nodeId(number % 2 === 0 ? 'a' : 'b'), '00000001'), seq: number + 1, hlc: 1024 }
  return {
    row: number + 1,
    revision: {
      v: 1,
      item: itemId(
        `k_${String(number)
          .padStart(16, '0')
          .replaceAll(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)))}`,
      ),
      ...place,
      priority: 50,
      deleted: false,
      body: JSON.stringify(item),
      sig: '',
    },
  } satisfies StoredRevision
}

/** A node with these items, whose index returns pages of 40. */
function nodeWith(all: readonly StoredRevision[]) {
  const node = nodeContext({
    browse: ({ after = '0' }) => {
      const from = Number(after)
      const hits = all
        .slice(from, from + 40)
        .map(({ revision }, at) => ({ item: revision.item as never, place: String(from + at + 1) }))
      return steps({ hits, next: from + 40 < all.length ? String(from + 40) : null })
    },
    heads: (items) => steps(all.filter(({ revision }) => items.some((item) => item === revision.item))),
  })
  node.trust.learn(all.map(({ revision }) => revision))
  return node
}

const notFound = (name: string): string =>
  `npm error code E404\nnpm error 404 Not Found - GET https://registry.example/${name}`

test('errors that read alike are grouped, without private items', () => {
  const node = nodeWith([
    ...Array.from({ length: 90 }, (_, number) => revisionOf(number + 200, { error: notFound(`package${number}`) })),
    revisionOf(500, { error: 'tsc error TS2307: Cannot find module' }),
    revisionOf(502, { error: notFound('mine'), scope: { visibility: 'private' } }),
  ])
  const groups = finish(findSimilarErrors(node, { read: 0, isAsked: true }))
  assert.deepEqual(
    groups.map(({ items, tool }) => [tool, items.length]),
    [['npm', 90]],
  )
  assert.match(similarText(groups), /possible duplicates: 1/)
})

test('a scan reads few items in a tick until a caller asks for its result', () => {
  const node = nodeWith(Array.from({ length: 120 }, (_, number) => revisionOf(number, { error: notFound('a') })))
  const scan = { read: 0, isAsked: false }
  const atPauses: number[] = []
  const pause = () => {
    scan.isAsked = atPauses.push(scan.read) >= 2
    return steps(undefined)
  }
  const [group] = finish(findSimilarErrors({ ...node, pause }, scan))
  assert.deepEqual(atPauses, [4, 8, 58, 108])
  assert.equal(group?.items.length, 120)
})

test('a digest sums up the last day that has ended', () => {
  const node = nodeWith([
    revisionOf(200, { error: notFound('a') }),
    revisionOf(203, { error: notFound('b') }),
    revisionOf(204, { kind: 'note', text: 'a note', solution: undefined }),
  ])
  const digest = finish(makeDigest(node, { conflicts: 4, now: NOON }, { read: 0, isAsked: true }))
  assert.deepEqual(digest, {
    day: '2026-11-22',
    items: { fix: 2, note: 1 },
    tools: ['npm'],
    authors: 2,
    outcomes: { tried: 0, worked: 0 },
    conflicts: 4,
    isPart: false,
  })
  assert.equal(digestText(digest), '2026-11-22: 2 fix, 1 note; conflicts 4')
})

/** The jobs of node `me`, with `horizon` on one node, and what they note. */
function auditOn(node: string) {
  const notes: string[] = []
  const context = nodeContext({
    self: nodeId('me'),
    coordinator: { state: { jobs: { horizon: { node } }, frozen: {} } } as unknown as Coordinator,
    nameOf: (peer) => `node ${peer}` as never,
    note: (_level, text) => notes.push(text),
  })
  const jobs = new SwarmJobs(context, {
    replica: { conflicts: 0, digest: 'same' },
    peers: () => [],
    now: () => NOON,
    version: () => 0,
    run: () => {},
    onEvent: () => {},
  })
  return {
    jobs,
    /** Notes of so many seconds. */
    after(seconds: number): readonly string[] {
      for (let tick = 0; tick < seconds * 10; tick++) jobs.tick()
      return notes.splice(0)
    },
  }
}
const [a, b] = [nodeId('a'), nodeId('b')]

test('nodes that agree cause no report', () => {
  const { after, jobs } = auditOn('me')
  jobs.heard(a, 'same')
  assert.deepEqual(after(100), [])
  assert.equal(finish(jobs.report()).audit, 'all connected nodes have the same items')
})

test('a node that differs for a minute is reported once, and once more when it agrees', () => {
  const { after, jobs } = auditOn('me')
  jobs.heard(a, 'other')
  jobs.heard(b, 'same')
  assert.deepEqual(after(50), [])
  jobs.heard(a, 'other')
  assert.deepEqual(after(70), [], 'the last digest is too old to tell')
  jobs.heard(a, 'other')
  assert.deepEqual(after(1), ['audit: different items for 60 s or more: node a'])
  jobs.heard(a, 'same')
  assert.deepEqual(after(20), ['audit: all connected nodes have the same items'])
})

test('short differences and disconnected nodes are not reported', () => {
  const { after, jobs } = auditOn('me')
  for (let round = 0; round < 10; round++) {
    jobs.heard(a, 'other')
    assert.deepEqual(after(10), [])
    jobs.heard(a, 'same')
    assert.deepEqual(after(10), [])
  }
  jobs.heard(b, 'other')
  jobs.gone(b)
  assert.deepEqual(after(200), [])
})

test('a node without `horizon` logs nothing, but answers with its own comparison', () => {
  const { after, jobs } = auditOn('b')
  jobs.heard(a, 'other')
  assert.deepEqual(after(200), [])
  jobs.heard(a, 'other')
  const { audit, holder } = finish(jobs.report())
  assert.deepEqual([audit, holder?.name], ['different items for 60 s or more: node a', 'node b'])
})
