import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import {
  type Connection,
  Live,
  type LiveClient,
  type LiveFrame,
  type Subscription,
} from '../../../../src/api/gateway/live.ts'
import { HandClock } from '../../../support/gateway.ts'
import { effort } from '../../../support/effort.ts'

const USER = { key: 'a', isAdmin: false }
const ADMIN = { key: 'owner', isAdmin: true }

interface Reported {
  readonly type: string
  readonly topic?: string
  readonly seq?: number
  readonly why?: string
  readonly code?: string
  readonly data?: unknown
  readonly from?: number
  readonly to?: number
  readonly epoch?: string
}

/** A client that collects frames, and processes them when the test says so. */
class Reader implements Connection {
  readonly notified: Reported[] = []
  closed: { code: number; why: string } | undefined
  /** From the next frame on nothing is processed. */
  isSlow = false
  outs: (() => void)[] = []

  send({ text }: LiveFrame, out: () => void): void {
    this.notified.push(JSON.parse(text) as Reported)
    this.outs.push(out)
  }
  waiting(): number {
    return this.isSlow ? 1_000_000 : 0
  }
  close(code: number, why: string): void {
    this.closed = { code, why }
  }
  cut(): void {}
  ping(): boolean {
    return true
  }
  isAuthorized(): boolean {
    return true
  }

  /** Processes the frames received so far. */
  take(): void {
    this.isSlow = false
    const [last] = this.outs.splice(0).slice(-1)
    last?.()
  }
  /** Processes frames until none is left. */
  drain(): void {
    while (this.outs.length > 0) this.take()
  }
}

class Room {
  readonly clock = new HandClock()
  readonly tables = { nodes: {}, knowledge: {} }
  readonly live = new Live({
    clock: this.clock,
    epoch: 'e1',
    tables: async () => ({
      nodes: () => this.tables.nodes,
      knowledge: () => this.tables.knowledge,
      metrics: () => ({}),
    }),
  })

  /** Without a test its timers are already mocked. */
  constructor(t?: TestContext) {
    t?.mock.timers.enable({ apis: ['setInterval'] })
  }

  async enter(wish: Subscription, who = USER): Promise<Reader & { client: LiveClient }> {
    const reader = new Reader()
    const client = this.live.connect(reader, who)
    await this.live.subscribe(client, wish)
    return Object.assign(reader, { client })
  }

  happen(count: number, data: (n: number) => unknown = (n) => ({ n })): void {
    for (let n = 1; n <= count; n++) this.live.publish('events', { data: data(n) })
  }

  /** Tables are read when a client subscribes to one. */
  async update(tables: Partial<Room['tables']>): Promise<void> {
    Object.assign(this.tables, tables)
    const { client } = await this.enter({ topics: ['nodes', 'knowledge'] })
    this.live.forget(client)
  }
}

const kinds = ({ notified }: Reader): string[] =>
  notified.map(({ seq, topic, type }) => `${type} ${topic ?? ''} ${seq ?? ''}`)

test('first a snapshot per topic, then `ready`, then changes', async (t) => {
  const room = new Room(t)
  room.happen(3)
  room.tables.nodes = { a: { name: 'alpha' } }
  const reader = await room.enter({ topics: ['nodes', 'events'] })
  assert.deepEqual(kinds(reader), ['snapshot nodes 4', 'snapshot events 4', 'ready  4'])
  assert.deepEqual(reader.notified[0]?.data, { a: { name: 'alpha' } })
  assert.equal((reader.notified[1] as { data: unknown[] }).data.length, 3)
  assert.equal(reader.notified[2]?.epoch, 'e1')
  await room.update({ nodes: { a: { name: 'alpha' }, b: { name: 'beta' } } })
  await room.update({ nodes: { a: { name: 'alpha' }, b: { name: 'beta' } } })
  await room.update({ nodes: { b: { name: 'beta' } } })
  room.live.line('info', 'not asked for')
  assert.deepEqual(
    reader.notified.slice(3).map(({ data }) => data),
    [
      { changed: { b: { name: 'beta' } }, gone: [] },
      { changed: {}, gone: ['a'] },
    ],
  )
})

test('a returning client continues, or gets a snapshot with the reason', async (t) => {
  const room = new Room(t)
  room.happen(10)
  const since = { epoch: 'e1', seq: 7 }
  const back = await room.enter({ topics: ['events'], since })
  assert.deepEqual(kinds(back), ['delta events 8', 'delta events 9', 'delta events 10', 'ready  10'])
  const whys = [
    { place: { epoch: 'e0', seq: 7 }, why: 'restarted' },
    { place: { epoch: 'e1', seq: 11 }, why: 'unknown' },
    { place: undefined, why: 'new' },
  ]
  for (const { place, why } of whys) {
    const { notified } = await room.enter({ topics: ['events'], since: place })
    assert.deepEqual([notified[0]?.type, notified[0]?.why], ['snapshot', why])
  }
  room.happen(1_000)
  const late = await room.enter({ topics: ['events'], since })
  assert.deepEqual([late.notified[0]?.why, late.notified.length], ['too-old', 2])
})

test('a client that does not read gets everything later, in order', async (t) => {
  const room = new Room(t)
  assert.equal((await room.enter({ topics: ['events', 'logs'] })).notified[0]?.code, 'SWARM_FORBIDDEN')
  const slow = await room.enter({ topics: ['events', 'requests'] })
  const quick = await room.enter({ topics: ['events', 'requests'] })
  slow.isSlow = true
  room.happen(1)
  const before = slow.notified.length
  room.happen(200, (n) => ({ n, text: 'x'.repeat(1_000) }))
  room.live.publish('requests', { data: { id: 'r1' }, subject: 'r1' })
  assert.equal(slow.notified.length, before)
  slow.take()
  // First a part, and the rest once that was processed.
  const part = slow.notified.length - before
  assert.ok(part > 0 && part < 100, String(part))
  room.happen(1)
  slow.drain()
  const numbers = (reader: Reader): number[] =>
    reader.notified.filter(({ type }) => type === 'delta').map(({ seq }) => seq ?? 0)
  assert.equal(numbers(slow).length, 203)
  assert.deepEqual(numbers(slow), numbers(quick))
  assert.equal(slow.notified.at(-1)?.type, 'ready')
  assert.equal(room.live.numbers.gaps, 0)
})

test('lost entries are reported as a gap, followed by a snapshot', async (t) => {
  const room = new Room(t)
  const slow = await room.enter({ topics: ['events', 'requests'] })
  slow.isSlow = true
  room.happen(1_501)
  room.live.publish('requests', { data: { id: 'r1' }, subject: 'r1' })
  const before = slow.notified.length
  slow.drain()
  const news = slow.notified.slice(before)
  assert.deepEqual(
    news.map(({ topic, type, why }) => [type, topic, type === 'gap' ? '' : why]),
    [
      ['gap', 'events', ''],
      ['snapshot', 'events', 'behind'],
      ['delta', 'requests', undefined],
      ['ready', undefined, undefined],
    ],
  )
  assert.deepEqual([news[0]?.from, news[0]?.to], [1, 501])
  assert.equal(room.live.numbers.gaps, 1)
  room.happen(1)
  assert.equal(slow.notified.at(-1)?.type, 'delta')
})

test('a client that reads nothing for a minute is disconnected', async (t) => {
  const room = new Room(t)
  const wish = { topics: ['events'] } as const
  const [gone, slow, idle] = [await room.enter(wish), await room.enter(wish), await room.enter(wish)]
  gone.isSlow = true
  slow.isSlow = true
  room.happen(300, () => 'x'.repeat(1_000))
  room.clock.pass(59_000)
  slow.take()
  slow.isSlow = true
  room.clock.pass(1_001)
  t.mock.timers.tick(20_000)
  assert.deepEqual([gone.closed?.code, slow.closed, idle.closed], [1013, undefined, undefined])
})

test("answers are for the request's client and admins; admin actions only for admins", async (t) => {
  const room = new Room(t)
  const topics = ['requests', 'events'] as const
  const any = await room.enter({ topics })
  const one = await room.enter({ topics, requests: ['r1'] })
  const admin = await room.enter({ topics, requests: ['r1'] }, ADMIN)
  const other = await room.enter({ topics: ['requests'], requests: ['r2'] })
  const answer = { id: 'r1', state: 'done', answer: 42 }
  const brief = { id: 'r1', state: 'done' }
  room.live.publish('requests', { data: answer, brief, subject: 'r1' })
  room.live.publish('events', { data: 'an audit event', isForAdmin: true })
  const notified = (reader: Reader): unknown[] =>
    reader.notified.filter(({ type }) => type === 'delta').map(({ data }) => data)
  assert.deepEqual(notified(any), [brief])
  assert.deepEqual(notified(one), [answer])
  assert.deepEqual(notified(admin), [answer, 'an audit event'])
  assert.deepEqual(notified(other), [])
  // The same from the buffer and in a snapshot.
  assert.deepEqual(notified(await room.enter({ topics, since: { epoch: 'e1', seq: 0 } })), [brief])
  assert.deepEqual((await room.enter({ topics: ['events'] })).notified[0]?.data, [])
  room.live.publish('requests', { data: 'of a', by: 'a' })
  const stranger = await room.enter({ topics: ['requests'] }, { key: 'b', isAdmin: false })
  assert.deepEqual(
    (stranger.notified[0] as { data: { data: unknown }[] }).data.map(({ data }) => data),
    [brief],
  )
})

test('some invalid messages are explained, the next one ends the connection', (t) => {
  const room = new Room(t)
  const reader = new Reader()
  const client = room.live.connect(reader, USER)
  const complaint = { code: 'SWARM_BAD_INPUT', detail: 'no' }
  for (let n = 0; n < 3; n++) room.live.sendError(client, complaint)
  assert.deepEqual([reader.notified.length, reader.closed], [3, undefined])
  room.live.sendError(client, complaint)
  assert.deepEqual([reader.notified.length, reader.closed?.code], [4, 1008])
})

test('a client gets every entry or a gap, however it reads', async (t) => {
  const topics = ['events', 'knowledge'] as const
  t.mock.timers.enable({ apis: ['setInterval'] })
  for (let seed = 1; seed <= effort(15, 60); seed++) {
    let state = seed
    const below = (bound: number): number => {
      state = (state * 1_103_515_245 + 12_345) % 2_147_483_648
      return state % bound
    }
    const room = new Room()
    const reader = await room.enter({ topics })
    let { client } = reader
    for (let step = 0; step < 60; step++) {
      const what = below(7)
      if (what < 2) room.happen(1 + below(300), () => ({ text: 'x'.repeat(below(2_000)) }))
      else if (what < 4)
        await room.update({
          knowledge: Object.fromEntries(Array.from({ length: below(4) }, (_, n) => [`k${n}`, below(5)])),
        })
      else if (what === 4) reader.isSlow = true
      else if (what === 5) reader.drain()
      else {
        // The client comes back with the last number that it received.
        const since = { epoch: 'e1', seq: marked(reader) }
        room.live.forget(client)
        reader.isSlow = false
        reader.outs = []
        client = room.live.connect(reader, USER)
        await room.live.subscribe(client, { topics, since })
      }
    }
    reader.drain()
    const view = viewOf(reader)
    assert.deepEqual(view.table, room.tables.knowledge, `seed ${seed}`)
    assert.equal(view.events, room.live.feed.after('events', 0).at(-1)?.seq ?? 0, `seed ${seed}`)
    assert.ok(view.isInOrder, `seed ${seed}`)
  }
})

/** Returns the number up to which the client has everything. */
const marked = ({ notified }: Reader): number =>
  notified.findLast(({ type }) => type === 'ready' || type === 'delta')?.seq ?? 0

/** Returns the state that a client has after applying the frames, and nothing else. */
function viewOf({ notified }: Reader): { table: Record<string, unknown>; events: number; isInOrder: boolean } {
  let table: Record<string, unknown> = {}
  let events = 0
  let isInOrder = true
  for (const { data, seq = 0, topic, type } of notified) {
    if (topic === 'knowledge' && type === 'snapshot') table = data as Record<string, unknown>
    if (topic === 'knowledge' && type === 'delta') {
      const { changed, gone } = data as { changed: Record<string, unknown>; gone: string[] }
      table = { ...table, ...changed }
      for (const name of gone) delete table[name]
    }
    if (topic !== 'events') continue
    if (type === 'snapshot') events = (data as { seq: number }[]).at(-1)?.seq ?? events
    if (type === 'delta') {
      isInOrder &&= seq > events
      events = seq
    }
  }
  return { table, events, isInOrder }
}
