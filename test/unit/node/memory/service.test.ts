import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { DAY_MS, FRAME_BYTES_MAX, HOUR_MS, nodeId, type Result, SwarmError } from '../../../../src/common/index.ts'
import {
  type GivenMemory,
  type MemoryAsker,
  type MemoryDraft,
  type MemoryEmbedder,
  MemoryService,
  type MemoryStore,
  questionIdOf,
} from '../../../../src/node/memory/index.ts'
import { serveMemory } from '../../../../src/node/memory-module.ts'
import { longTest } from '../../../support/effort.ts'
import { draft } from '../../../support/memories.ts'
import { openMemoryHere } from '../../../support/memory-here.ts'
import type { MemoryOutbox } from '../../../../src/node/memory/service.ts'
import { openOutbox } from '../../../../src/node/outbox.ts'
import { localDb } from '../../../support/local.ts'

const OWN = { node: 'me', isOwn: true }
const OTHER = { node: 'other', isOwn: false }
const given = (question: string, response: string, more: Partial<GivenMemory> = {}): GivenMemory => ({
  question,
  response,
  projects: [],
  visibility: 'swarm',
  source: 'api',
  ...more,
})

interface Bench {
  readonly service: MemoryService
  /** As other nodes reach it. */
  readonly store: MemoryStore
  readonly outbox: MemoryOutbox<MemoryDraft>
  readonly notes: string[]
  /** True while its server cannot be reached. */
  isAway: boolean
  now: number
  pauses: number
}

/** A service on a real store in a file, which can be disconnected. */
async function bench(
  t: TestContext,
  embedder?: MemoryEmbedder,
  entriesMax = 3,
  ageMsMax: number | null = null,
): Promise<Bench> {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-memory-'))
  const store = await openMemoryHere(join(folder, 'memory.db'))
  const outbox = openOutbox<MemoryDraft>(localDb(), {
    table: 'memory_waits',
    entriesMax,
    read: (value) => value as MemoryDraft,
  })
  const notes: string[] = []
  const world = { isAway: false, pauses: 0, now: 1_800_000_000_000 }
  const open: MemoryStore = new Proxy(store, {
    get: (real, name) => {
      const method: unknown = Reflect.get(real, name, real)
      if (typeof method !== 'function') return method
      return (...args: unknown[]): unknown => {
        if (world.isAway && name !== 'close') throw new SwarmError('SWARM_MEMORY_DOWN', 'the cable is cut')
        return Reflect.apply(method, real, args)
      }
    },
  })
  const service = new MemoryService({
    open: async () => {
      if (world.isAway) throw new SwarmError('SWARM_MEMORY_DOWN', 'the cable is cut')
      return open
    },
    outbox,
    clock: { now: () => world.now },
    pause: async () => void world.pauses++,
    node: 'me',
    retention: { ageMsMax, countMax: 1_000 },
    note: (_level, text) => void notes.push(text),
    ...(embedder ? { embedder } : {}),
  })
  const made: Bench = Object.assign(world, { service, store, outbox, notes })
  t.after(async () => {
    await service.close()
    rmSync(folder, { recursive: true })
  })
  await service.start()
  return made
}

test('a question is found by its id and by similar words; another answer is a new version', async (t) => {
  const { service } = await bench(t)
  const store = (memory: GivenMemory) => service.answer({ op: 'store', memory }, OWN)
  const first = await store(given('Why does tsc not find ./x?', 'Add .js to the import.'))
  assert.deepEqual(
    [first.is, first.rev, first.question_id],
    ['created', 1, questionIdOf('why does tsc not find ./x')],
  )
  assert.equal((await store(given('why does  TSC not find ./x', 'Add .js to the import.'))).is, 'same')
  assert.deepEqual((await store(given('Why does tsc not find ./x?', 'Use a bundler.'))).rev, 2)
  const { memory } = await service.answer({ op: 'get', questionId: first.question_id, projects: [] }, OWN)
  assert.equal(memory?.response, 'Use a bundler.')
  const { hits } = await service.answer(
    { op: 'search', text: 'tsc cannot find ./x', mode: 'hybrid', projects: [], limit: 5 },
    OWN,
  )
  assert.equal(hits[0]?.question_id, first.question_id)
  const { hits: exact } = await service.answer(
    { op: 'search', text: 'WHY does tsc not find ./x', mode: 'exact', projects: [], limit: 5 },
    OWN,
  )
  assert.equal(exact.length, 1)
})

test('secrets never reach the store', async (t) => {
  const { service } = await bench(t)
  const stored = await service.answer(
    { op: 'store', memory: given('key?', 'it is ghp_abcdefghijklmnopqrstuvwxyz0123456789') },
    OWN,
  )
  assert.equal(stored.redacted.length, 1)
  const { memory } = await service.answer({ op: 'get', questionId: stored.question_id, projects: [] }, OWN)
  assert.doesNotMatch(memory?.response ?? '', /ghp_/)
})

test('other nodes see only public memories, and can store no private ones', async (t) => {
  const { service } = await bench(t)
  const store = (memory: GivenMemory) => service.answer({ op: 'store', memory }, OWN)
  await store(given('for all', 'a'))
  await store(given('for me', 'b', { visibility: 'private' }))
  await store(given('for p', 'c', { visibility: 'project', projects: ['p_1'] }))
  const questions = async (asker: typeof OWN) =>
    (await service.answer({ op: 'list', projects: ['p_1'], limit: 10 }, asker)).memories
      .map(({ question }) => question)
      .toSorted()
  assert.deepEqual(await questions(OWN), ['for all', 'for me', 'for p'])
  assert.deepEqual(await questions(OTHER), ['for all'])
  await assert.rejects(service.answer({ op: 'store', memory: given('x', 'y', { visibility: 'private' }) }, OTHER), {
    code: 'SWARM_BAD_INPUT',
  })
})

test('while the store is down, reads fail, writes wait on disk, and are stored later', async (t) => {
  const made = await bench(t)
  const { service, outbox } = made
  made.isAway = true
  const stored = await service.answer({ op: 'store', memory: given('q1', 'r1') }, OWN)
  assert.deepEqual([stored.is, stored.rev, outbox.size], ['queued', null, 1])
  await assert.rejects(service.answer({ op: 'list', projects: [], limit: 5 }, OWN), { code: 'SWARM_MEMORY_DOWN' })
  assert.deepEqual([service.status().state, service.status().queued], ['down', 1])
  await service.keep(given('q2', 'r2', { source: 'request' }), OWN)
  await service.keep(given('q3', 'r3', { source: 'request' }), OWN)
  await service.keep(given('q4', 'r4', { source: 'request' }), OWN)
  assert.deepEqual([outbox.size, service.status().lost], [3, 1], 'the queue is bounded, and what is lost is counted')
  await assert.rejects(service.answer({ op: 'store', memory: given('q5', 'r5') }, OWN), { code: 'SWARM_OVERLOADED' })
  made.isAway = false
  await service.tick()
  assert.equal(outbox.size, 3, 'not before its time')
  made.now += 60_000
  await service.tick()
  assert.deepEqual([service.status().state, outbox.size], ['up', 0])
  const { memories } = await service.answer({ op: 'list', projects: [], limit: 5 }, OWN)
  assert.deepEqual(memories.map(({ question }) => question).toSorted(), ['q1', 'q2', 'q3'])
})

test('a repeated question is recalled, a forgotten one is not', async (t) => {
  const { service } = await bench(t)
  const { question_id: id } = await service.answer(
    { op: 'store', memory: given('how do I reset the database of the shop', 'drop and migrate') },
    OWN,
  )
  const asked = 'how do I reset the database of the shop?'
  assert.equal((await service.recall(asked, [], OWN))[0]?.question_id, id)
  assert.deepEqual(await service.recall('why is the sky blue over there', [], OWN), [])
  assert.equal((await service.answer({ op: 'forget', questionId: id, projects: [] }, OWN)).done, true)
  assert.deepEqual(await service.recall(asked, [], OWN), [])
  const { memory } = await service.answer({ op: 'get', questionId: id, projects: [] }, OWN)
  assert.deepEqual([memory?.forgotten, memory?.response], [true, ''])
})

test('a memory without a vector gets one', async (t) => {
  const { service } = await bench(t)
  await service.answer({ op: 'store', memory: given('one question', 'r') }, OWN)
  await service.tick()
  const { facts } = await service.refreshed()
  assert.deepEqual(facts?.spaces, [{ space: 'letters-512', vectors: 1 }])
})

test('a slow search for missing vectors is not repeated every second', async (t) => {
  const made = await bench(t)
  const without = t.mock.method(made.store, 'without', async () => {
    made.now += 50
    return []
  })
  for (let second = 0; second < 10; second++) {
    await made.service.tick()
    made.now += 1_000
  }
  assert.equal(without.mock.callCount(), 2)
})

longTest('a long queue is stored in a few batches, since each rewrites its file', async (t) => {
  const { outbox, service, store } = await bench(t, undefined, Infinity)
  const waiting = Array.from({ length: 640 }, (_, at) => draft({ question: `q${at}` }) as MemoryDraft)
  await Promise.all(waiting.map((one) => outbox.add(one)))
  const drop = t.mock.method(outbox, 'drop')
  await service.tick()
  assert.deepEqual([outbox.size, (await store.facts()).memories, drop.mock.callCount()], [0, 640, 5])
})

test('a broken model is reported once, and letters are compared', async (t) => {
  const model: MemoryEmbedder = { embed: () => Promise.reject(new SwarmError('SWARM_EMBEDDINGS', 'it is 503')) }
  const { service, notes } = await bench(t, model)
  const { question_id: id } = await service.answer({ op: 'store', memory: given('one question', 'r') }, OWN)
  for (let n = 0; n < 3; n++) await service.tick()
  assert.equal(notes.filter((note) => note.includes('503')).length, 1)
  const search = { op: 'search', text: 'one question', mode: 'semantic', limit: 5 } as const
  assert.equal((await service.answer({ ...search, projects: [] }, OWN)).hits[0]?.question_id, id)
})

test('after a change of the model all questions are embedded again, and old vectors are used until then', async (t) => {
  const model = {
    space: 'm1:2',
    embed(texts: readonly string[]) {
      const values = model.space === 'm1:2' ? [1, 0] : [0, 1, 0]
      return Promise.resolve(texts.map(() => ({ space: model.space, values: Float32Array.from(values) })))
    },
  }
  const { service } = await bench(t, model)
  await service.answer({ op: 'store', memory: given('first question', 'r') }, OWN)
  await service.tick()
  const spaces = async () => (await service.refreshed()).facts?.spaces.map(({ space }) => space).toSorted()
  assert.deepEqual(await spaces(), ['letters-512', 'm1:2'])
  model.space = 'm2:3'
  await service.answer({ op: 'store', memory: given('second question', 'r') }, OWN)
  const search = { op: 'search', text: 'first question', mode: 'semantic', limit: 5 } as const
  assert.equal((await service.answer({ ...search, projects: [] }, OWN)).hits.length > 0, true)
  for (let n = 0; n < 4; n++) await service.tick()
  assert.deepEqual(await spaces(), ['letters-512', 'm2:3'])
})

for (const unrelated of [0.1, 0.87])
  test(`a question is the same only above what is usual for the model, here ${unrelated}`, async (t) => {
    // Texts of different subjects have the cosine `unrelated`.
    const vectorOf = (text: string): Float32Array => {
      const values = new Float32Array(20).fill(Math.sqrt(unrelated), 0, 1)
      return values.fill(Math.sqrt(1 - unrelated), subjectOf(text), subjectOf(text) + 1)
    }
    const subjects = 'travel laptop parking holiday badge lunch payroll printer coffee monitors'.split(' ')
    const subjectOf = (text: string): number =>
      1 + subjects.findIndex((one) => text.replace('trips', 'travel').includes(one))
    const { service } = await bench(t, {
      embed: async (texts) => texts.map((text) => ({ space: 'm:20', values: vectorOf(text) })),
    })
    const remember = async (some: readonly string[]): Promise<void> => {
      for (const one of some) await service.answer({ op: 'store', memory: given(`${one} rules`, 'r') }, OWN)
      await service.tick()
    }
    const scores = async (question: string) => (await service.recall(question, [], OWN)).map(({ score }) => score)

    await remember(subjects.slice(0, 3))
    assert.deepEqual([await scores('who pays for trips'), await scores('who orders monitors')], [[0.8], []])
    await remember(subjects.slice(3, -1))
    assert.deepEqual([await scores('who pays for trips'), await scores('who orders monitors')], [[1], []])
  })

test('a node does not keep deleting the vectors of a node with another model', async (t) => {
  const values = Float32Array.from([1, 0])
  const { service, store } = await bench(t, {
    embed: async (texts) => texts.map(() => ({ space: 'mine:2', values })),
  })
  const { question_id: questionId } = await service.answer({ op: 'store', memory: given('q', 'r') }, OWN)
  for (let n = 0; n < 2; n++) await service.tick()
  await store.keepVectors('theirs:2', [{ questionId, rev: 1, values }])
  await service.tick()
  assert.deepEqual(await store.without('theirs:2', 1), [])
})

test('a model gets no private memory and no secret', async (t) => {
  const sent: string[] = []
  const model: MemoryEmbedder = {
    embed(texts) {
      sent.push(...texts)
      return Promise.resolve(texts.map(() => ({ space: 'm:2', values: Float32Array.from([1, 0]) })))
    },
  }
  const { service } = await bench(t, model)
  await service.answer({ op: 'store', memory: given('for all', 'open words') }, OWN)
  await service.answer({ op: 'store', memory: { ...given('for me', 'quiet words'), visibility: 'private' } }, OWN)
  for (let n = 0; n < 3; n++) await service.tick()
  const text = 'where is password=sesame-4711 kept'
  await service.answer({ op: 'search', text, mode: 'semantic', projects: [], limit: 5 }, OWN)
  assert.ok(sent.some((one) => one.includes('open words')) && sent.some((one) => one.includes('password=')))
  assert.ok(!sent.some((one) => /quiet words|sesame/.test(one)), sent.join('\n'))
})

test('another node reads and forgets its own project memories, and a guest replaces none of others', async (t) => {
  const { service } = await bench(t)
  const guest = { node: 'a-guest-of-somebody', isOwn: false, isGuest: true }
  const projects = ['p_1']
  const store = (questionId: string, by: MemoryAsker) =>
    service.answer(
      { op: 'store', memory: given(questionId, by.node, { questionId, projects, visibility: 'project' }) },
      by,
    )
  const listed = async (by: MemoryAsker, keys = projects) =>
    (await service.answer({ op: 'list', projects: keys, limit: 10 }, by)).memories.map((one) => one.question_id)
  await store('ours', OWN)
  await store('theirs', OTHER)
  await store('ours', guest)
  assert.deepEqual(await listed(OTHER), ['theirs'])
  assert.deepEqual(await listed(OTHER, ['p_2']), [])
  assert.deepEqual(await listed(guest), ['ours@somebody'])
  for (const questionId of ['ours', 'theirs']) await service.answer({ op: 'forget', questionId, projects }, OTHER)
  assert.deepEqual((await listed(OWN)).toSorted(), ['ours', 'ours@somebody'])
})

test('a search in one project finds what was stored under its key in an earlier swarm', async (t) => {
  const { service } = await bench(t)
  for (const key of ['p_former', 'p_present', 'p_other'])
    await service.answer({ op: 'store', memory: given(`logs of ${key}`, 'a', { projects: [key] }) }, OWN)
  const here = { projects: ['p_present', 'p_former'], only: 'p_present', limit: 10 }
  const { hits } = await service.answer({ op: 'search', text: 'logs', mode: 'hybrid', ...here }, OWN)
  const { memories } = await service.answer({ op: 'list', ...here }, OWN)
  for (const found of [hits, memories])
    assert.deepEqual(found.map(({ question }) => question).toSorted(), ['logs of p_former', 'logs of p_present'])
})

test("members change memories of others; a guest's change is kept beside them", async (t) => {
  const { service } = await bench(t)
  const guest = { node: 'a-guest-of-somebody', isOwn: false, isGuest: true }
  const store = (response: string, by: MemoryAsker) =>
    service.answer({ op: 'store', memory: given('How is it done?', response, { questionId: 'how' }) }, by)
  const present = async (): Promise<string | undefined> =>
    (await service.answer({ op: 'get', questionId: 'how', projects: [] }, OWN)).memory?.response
  await store('well', OWN)
  assert.deepEqual([(await store('better', OTHER)).rev, await present()], [2, 'better'])
  const proposed = await store('badly', guest)
  assert.deepEqual([proposed.question_id, await present()], ['how@somebody', 'better'])
  assert.equal((await store('badly, again', guest)).question_id, 'how@somebody')
  const forget = (questionId: string) => service.answer({ op: 'forget', questionId, projects: [] }, guest)
  await assert.rejects(forget('how'), { code: 'SWARM_FORBIDDEN' })
  assert.ok((await forget('how@somebody')).done)
  assert.equal(await present(), 'better')
})

test('a private memory stays private when it is answered again while the store is down', async (t) => {
  const made = await bench(t)
  const store = (memory: GivenMemory) => made.service.answer({ op: 'store', memory }, OWN)
  const get = { op: 'get' as const, questionId: questionIdOf('my plan'), projects: [] }
  await store(given('my plan', 'one', { visibility: 'private' }))
  made.isAway = true
  await store(given('my plan', 'two', { inherits: true }))
  made.isAway = false
  made.now += 60_000
  await made.service.tick()
  assert.equal((await made.service.answer(get, OWN)).memory?.response, 'two')
  assert.equal((await made.service.answer(get, OTHER)).memory, null)
})

test('an answer is stored after a change or deletion by a clock that is some seconds ahead', async (t) => {
  const made = await bench(t)
  const store = (response: string) => made.service.answer({ op: 'store', memory: given('port', response) }, OWN)
  const id = { questionId: questionIdOf('port'), projects: [] }
  await store('one')
  for (const change of [() => store('two'), () => made.service.answer({ op: 'forget', ...id }, OWN)]) {
    made.now += 30_000
    await change()
    made.now -= 20_000
    await store('one')
    assert.equal((await made.service.answer({ op: 'get', ...id }, OWN)).memory?.response, 'one')
  }
  assert.equal((await store('one')).is, 'same')
})

test('an imported memory keeps its pin while it waits for the store', async (t) => {
  const made = await bench(t)
  const store = (memory: GivenMemory) => made.service.answer({ op: 'store', memory }, OWN)
  await store(given('known', 'one'))
  made.isAway = true
  for (const question of ['known', 'new']) await store(given(question, 'two', { pinned: true }))
  made.isAway = false
  made.now += 60_000
  await made.service.tick()
  const { memories } = await made.service.answer({ op: 'list', projects: [], limit: 10 }, OWN)
  assert.deepEqual(
    memories.map(({ pinned }) => pinned),
    [true, true],
  )
})

test('a private memory stays private when it is answered again after another node has used its id', async (t) => {
  const { service } = await bench(t)
  const store = (response: string, more: Partial<GivenMemory>, asker: MemoryAsker) =>
    service.answer({ op: 'store', memory: given('Port?', response, { questionId: 'port', ...more }) }, asker)
  await store('mine', { visibility: 'private' }, OWN)
  await store('theirs', {}, OTHER)
  await store('mine again', { inherits: true }, OWN)
  const seenBy = async (asker: MemoryAsker) =>
    (await service.answer({ op: 'get', questionId: 'port', projects: [] }, asker)).memory?.response
  assert.deepEqual([await seenBy(OWN), await seenBy(OTHER)], ['mine again', 'theirs'])
})

test('a waiting answer does not replace one that was given after the store came back', async (t) => {
  const made = await bench(t)
  const store = (memory: GivenMemory) => made.service.answer({ op: 'store', memory }, OWN)
  made.isAway = true
  await store(given('which port', 'the old one'))
  made.isAway = false
  made.now += 60_000
  const { question_id: questionId } = await store(given('which port', 'the new one'))
  assert.equal((await store(given('which host', 'any'))).is, 'created', 'other questions do not wait')
  await made.service.tick()
  const { memories } = await made.service.answer({ op: 'history', questionId, projects: [], limit: 5 }, OWN)
  assert.deepEqual(
    memories.map(({ response }) => response),
    ['the new one', 'the old one'],
  )
})

test('a waiting answer does not replace one that another node stored meanwhile', async (t) => {
  const made = await bench(t)
  made.isAway = true
  await made.service.answer({ op: 'store', memory: given('which port', 'the old one') }, OWN)
  const newer = draft({ question: 'which port', response: 'the new one', at: made.now + 1 })
  await made.store.put(newer as MemoryDraft)
  made.isAway = false
  made.now += 60_000
  await made.service.tick()
  const { memory } = await made.service.answer({ op: 'get', questionId: newer.questionId, projects: [] }, OWN)
  assert.deepEqual([memory?.response, made.outbox.size], ['the new one', 0])
})

longTest('another node gets long answers in pages that fit into a frame', async (t) => {
  const { service } = await bench(t)
  for (let n = 0; n < 7; n++) await service.answer({ op: 'store', memory: given(`q${n}`, '漢 '.repeat(70_000)) }, OWN)
  const serve = serveMemory(service, () => false)
  let count = 0
  for (let after: string | null | undefined; after !== null;) {
    const input = { op: 'list', projects: [], limit: 100, after }
    const said = await new Promise<Result<unknown>>((done) =>
      serve({ from: nodeId('b'), module: 'memory', input, done }),
    )
    assert.ok(said.ok && Buffer.byteLength(JSON.stringify(said.value)) < FRAME_BYTES_MAX)
    const page = said.value as { memories: object[]; next: string | null }
    count += page.memories.length
    after = page.next
  }
  assert.equal(count, 7)
})

test('a text that the model refuses does not keep later ones from being embedded', async (t) => {
  const model: MemoryEmbedder = {
    embed: (texts) =>
      texts.some((text) => text.includes('too long'))
        ? Promise.reject(new SwarmError('SWARM_BAD_INPUT', 'it answered 400'))
        : Promise.resolve(texts.map(() => ({ space: 'm:2', values: Float32Array.from([1, 0]) }))),
  }
  const { service } = await bench(t, model)
  for (const question of ['too long', 'later'])
    await service.answer({ op: 'store', memory: given(question, 'r') }, OWN)
  await service.tick()
  const { hits } = await service.answer({ op: 'search', text: 'xyz', mode: 'semantic', projects: [], limit: 5 }, OWN)
  assert.deepEqual(
    hits.map(({ question }) => question),
    ['later'],
  )
})

test('a search finds no unrelated question, and an exact one also under an id of its own', async (t) => {
  const { service } = await bench(t)
  const memory = given('How do I free disk space?', 'prune', { questionId: 'disk', tags: ['docker'] })
  await service.answer({ op: 'store', memory }, OWN)
  await service.answer({ op: 'store', memory: given('Who owns the builder?', 'Ana') }, OWN)
  await service.tick()
  const found = async (mode: 'exact' | 'hybrid', text: string, tag?: string) =>
    (await service.answer({ op: 'search', text, mode, tag, projects: [], limit: 5 }, OWN)).hits.map(
      ({ response }) => response,
    )
  assert.deepEqual(await found('hybrid', 'kubernetes ingress'), [])
  assert.deepEqual(await found('hybrid', 'diskspace'), ['prune'])
  assert.deepEqual(await found('exact', 'how do I free disk space'), ['prune'])
  assert.deepEqual(await found('exact', 'how do I free disk'), [])
  assert.deepEqual(await found('exact', 'who owns the builder', 'docker'), [])
})

test('a vector that is computed later is that of the question, not of the answer', async (t) => {
  const made = await bench(t)
  made.isAway = true
  await made.service.answer({ op: 'store', memory: given('Who owns it?', 'kubernetes ingress') }, OWN)
  made.isAway = false
  made.now += 60_000
  await made.service.tick()
  const search = { op: 'search', text: 'kubernetes ingress', mode: 'semantic', limit: 5 } as const
  assert.deepEqual((await made.service.answer({ ...search, projects: [] }, OWN)).hits, [])
})

test('queued memories survive a store that is full or closing', async (t) => {
  for (const code of ['SWARM_DISK_FULL', 'SWARM_STOPPING'] as const) {
    const world = await bench(t)
    const { outbox, service, store } = world
    world.isAway = true
    for (const question of ['one', 'two']) await service.answer({ op: 'store', memory: given(question, 'r') }, OWN)
    world.isAway = false
    world.now += 60_000
    const put = t.mock.method(store, 'put', () => Promise.reject(new SwarmError(code, 'not now')))
    await service.tick()
    assert.deepEqual([outbox.size, service.status().lost], [2, 0], code)
    put.mock.restore()
    await service.tick()
    assert.deepEqual([outbox.size, (await store.facts()).memories], [0, 2])
  }
})

test('of several answers to one question the newest comes first, and one remembered automatically last', async (t) => {
  const world = await bench(t)
  const question = 'which port does the shop use'
  for (const [questionId, response, source] of [
    ['a-old', 'the shop does use port 3000, which port is the port of the shop', 'api'],
    ['b-new', '8080', 'api'],
    ['a-recorded', 'the port of the shop is taken', 'request'],
  ] as const) {
    world.now += 1_000
    await world.service.answer({ op: 'store', memory: given(question, response, { questionId, source }) }, OWN)
  }
  for (const text of [question, 'port of the shop']) {
    const { hits } = await world.service.answer({ op: 'search', text, mode: 'hybrid', projects: [], limit: 3 }, OWN)
    assert.deepEqual(
      hits.map(({ question_id: id }) => id),
      ['b-new', 'a-old', 'a-recorded'],
    )
  }
})

test('past questions are not cut before the node has judged them', async (t) => {
  const { service } = await bench(t)
  for (const name of ['a', 'b', 'c', 'd', 'e'])
    await service.answer({ op: 'store', memory: given(`cannot find the module ${name}`, 'install it') }, OWN)
  assert.equal((await service.recall('cannot find the module a', [], OWN)).length, 5)
})

test('a memory is found by a part of a Chinese or Japanese sentence', async (t) => {
  const { service } = await bench(t)
  const memories = {
    zh: given('怎么连接', '数据库连接使用默认端口，需要先启动代理服务'),
    ja: given('手順は', '名前のふりがなを入力してから証明書を更新します'),
  }
  for (const [questionId, memory] of Object.entries(memories))
    await service.answer({ op: 'store', memory: { ...memory, questionId } }, OWN)
  const found = async (text: string): Promise<string> => {
    const { hits } = await service.answer({ op: 'search', text, mode: 'hybrid', projects: [], limit: 5 }, OWN)
    return hits.map((hit) => hit.question_id).join()
  }
  const asked = ['代理服务', '証明書の更新', 'ふりがな', '画面を表示します']
  assert.deepEqual(await Promise.all(asked.map(found)), ['zh', 'ja', 'ja', ''])
})

test('long answers are redacted with pauses, and left out where only their questions are shown', async (t) => {
  const world = await bench(t)
  const { service } = world
  const [question, item] = ['how to deploy the shop', '(k_abcdefghijklmnop)']
  for (const n of [1, 2]) await service.keep(given(`${question} ${n}`, item.padStart(40_000, 'word ')), OWN)
  await service.answer({ op: 'list', projects: [], limit: 1 }, OWN)
  assert.equal(world.pauses, 0)
  await service.answer({ op: 'list', projects: [], limit: 2 }, OWN)
  await service.answer({ op: 'search', text: question, mode: 'hybrid', projects: [], limit: 2 }, OWN)
  assert.equal(world.pauses, 2)
  assert.equal((await service.recall(question, [], OWN))[0]?.response, item)
})

test('a clock that is ahead for some minutes neither deletes memories nor ends their expiry', async (t) => {
  const world = await bench(t, undefined, 3, 30 * DAY_MS)
  await world.service.keep(given('why?', 'because'), OWN)
  const counts = []
  for (const ms of [400 * DAY_MS, HOUR_MS / 2, -400 * DAY_MS, HOUR_MS, 31 * DAY_MS, HOUR_MS]) {
    world.now += ms
    await world.service.tick()
    counts.push((await world.store.facts()).memories)
  }
  assert.deepEqual(counts, [1, 1, 1, 1, 1, 0])
})

test('a memory that was deleted while the clock was ahead can be stored again', async (t) => {
  const world = await bench(t)
  const memory = given('why?', 'because', { questionId: 'why' })
  await world.service.keep(memory, OWN)
  world.now += DAY_MS
  await world.service.answer({ op: 'forget', questionId: 'why', projects: [] }, OWN)
  world.now -= DAY_MS
  assert.equal((await world.service.answer({ op: 'store', memory }, OWN)).is, 'created')
})

test('a store that failed while the clock was ahead is tried again', async (t) => {
  const world = await bench(t)
  world.isAway = true
  await world.service.keep(given('why?', 'because'), OWN)
  world.isAway = false
  for (const ms of [-DAY_MS, 30_000]) {
    world.now += ms
    await world.service.tick()
  }
  assert.equal(world.outbox.size, 0)
})

test('a new id with a token is refused; an existing one keeps working', async (t) => {
  const { service } = await bench(t)
  const questionId = `ghp_${'aB3dE6'.repeat(6)}`
  const store = async (more: Partial<GivenMemory>): Promise<string> =>
    (await service.answer({ op: 'store', memory: given('why?', 'because', { questionId, ...more }) }, OWN)).is
  await assert.rejects(store({}), { why: 'the id looks like a secret' })
  assert.equal(await store({ source: 'import' }), 'created')
  assert.equal(await store({ response: 'for a reason' }), 'revised')
  assert.equal(await store({ questionId: 'password:reset-flow' }), 'created')
})

test('questions that differ in the case of an option keep their own answers', async (t) => {
  const { service } = await bench(t)
  const store = async (question: string, response: string): Promise<string> =>
    (await service.answer({ op: 'store', memory: given(question, response) }, OWN)).question_id
  const first = await store('What does ls -R do?', 'recurses')
  assert.equal(first, questionIdOf('what does ls -r do'), 'the id is that of earlier releases')
  const second = await store('What does ls -r do?', 'reverses')
  for (const mode of ['exact', 'hybrid'] as const)
    for (const [option, response] of Object.entries({ R: 'recurses', r: 'reverses' })) {
      const search = {
        op: 'search',
        text: `what does ls -${option} do`,
        mode,
        limit: 1,
        projects: [] as string[],
      } as const
      assert.equal((await service.answer(search, OWN)).hits[0]?.response, response)
    }
  assert.equal(await store('WHAT does ls -R do', 'lists folders too'), first)
  await service.answer({ op: 'forget', questionId: first, projects: [] }, OWN)
  assert.equal(await store('What does ls -r do?', 'reverses the order'), second)
})
