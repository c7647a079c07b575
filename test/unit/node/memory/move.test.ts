import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { contentOf, type MemoryStore, moveMemories } from '../../../../src/node/memory/index.ts'
import { openRawStore, type RawDraft, type RawStore } from '../../../support/memories.ts'
import { longTest } from '../../../support/effort.ts'

const OWNER = { projects: [], seesPrivate: true, node: 'a' }

const draft = (questionId: string, response: string, more: Partial<RawDraft> = {}): RawDraft => ({
  questionId,
  question: `What about ${questionId}?`,
  response,
  project: null,
  visibility: 'swarm',
  source: 'api',
  node: 'a',
  at: 1_000,
  content: contentOf({ question: `What about ${questionId}?`, response }),
  ...more,
})

const version = (questionId: string, response: string): Parameters<MemoryStore['take']>[0][number] => {
  const { at, ...said } = draft(questionId, response)
  const nothing = { context: null, model: null, tokens: null, agent: null, tags: [], pinned: false, forgotten: false }
  return { ...said, ...nothing, rev: 1, created: at, updated: at }
}

/** Two stores on disk. The stores are closed before the folder is deleted. */
async function two(t: TestContext): Promise<readonly [RawStore, RawStore]> {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-move-'))
  const open = (name: string): Promise<RawStore> => openRawStore({ url: '', file: join(folder, name) })
  const stores = await Promise.all([open('from.db'), open('to.db')])
  t.after(async () => {
    await Promise.all(stores.map((store) => store.close()))
    rmSync(folder, { recursive: true, force: true })
  })
  return stores
}

longTest('all versions are moved, also private and forgotten ones, and nothing on a second run', async (t) => {
  const [from, to] = await two(t)
  // More than one page is read, and more than one is written.
  await from.take(Array.from({ length: 230 }, (_, at) => version(`q${at}`, `${at}`.padStart(9_000, 'long '))))
  await from.put(draft('q1', 'another', { at: 2_000 }))
  await from.put(draft('mine', 'private', { visibility: 'private', tags: ['x'] }))
  await from.pin('q2', OWNER, true)
  await from.forget('q3', OWNER, 3_000)
  const reported: number[] = []
  assert.deepEqual(await moveMemories(from, to, (versions) => reported.push(versions)), {
    versions: 232,
    added: 232,
    verified: 232,
    differ: [],
  })
  assert.deepEqual(reported, [200, 232])
  assert.equal((await to.get('q1', OWNER))?.rev, 2)
  assert.deepEqual(await to.get('mine', OWNER), await from.get('mine', OWNER))
  assert.equal((await to.get('q2', OWNER))?.pinned, true)
  assert.equal((await to.get('q3', OWNER))?.forgotten, true)
  assert.equal((await moveMemories(from, to)).added, 0)
})

test('writes during a move are moved too, and differences are named', async (t) => {
  const [from, to] = await two(t)
  await from.put(draft('q1', 'one'))
  let wasWritten = false
  const busy: Pick<MemoryStore, 'walk'> = {
    walk: async (after, limit) => {
      const page = await from.walk(after, limit)
      if (!wasWritten) await from.put(draft('late', 'two', { at: 2_000 }))
      wasWritten = true
      return page
    },
  }
  assert.deepEqual(await moveMemories(busy, to), { versions: 2, added: 2, verified: 2, differ: [] })
  assert.equal((await to.get('late', OWNER))?.response, 'two')

  // Entries that differ in the other store are reported and stay.
  await Promise.all([from.put(draft('q2', 'here')), to.put(draft('q2', 'there'))])
  assert.deepEqual(await moveMemories(from, to), { versions: 3, added: 0, verified: 2, differ: ['q2'] })
  assert.equal((await to.get('q2', OWNER))?.response, 'there')
})

longTest("a move neither deletes nor replaces the target's own memory under the same id", async (t) => {
  const [from, to] = await two(t)
  for (const id of ['deleted', 'older']) {
    await from.put(draft(id, 'first'))
    await from.put(draft(id, 'second', { at: 2_000 }))
    await to.put(draft(id, 'theirs', { at: 5_000, node: 'b' }))
  }
  await from.forget('deleted', OWNER, 3_000)
  await from.put(draft('new', 'one'))
  const { added, differ } = await moveMemories(from, to)
  for (const id of ['deleted', 'older']) assert.equal((await to.get(id, OWNER))?.response, 'theirs')
  assert.deepEqual([added, differ], [1, ['deleted', 'older']])
})
