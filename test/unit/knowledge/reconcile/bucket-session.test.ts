import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../src/common/index.ts'
import {
  Answerer,
  type ReconcileMessage,
  Session,
  type SessionEffect,
} from '../../../../src/knowledge/reconcile/index.ts'
import { HeldSet, hashes, PEER, SALT } from '../../../support/reconcile.ts'
import { base85 } from '../../../../src/knowledge/reconcile/base85.ts'

/* A session whose own store or peer is slow. */

const held = new HeldSet().add(hashes(seededRandom(1), 2000))
const sessionBy = (by: 'buckets' | 'list'): Session =>
  new Session({ id: 1, salt: SALT, sketch: held.sketch, fresh: { lo: 1, hi: 2 }, by, buckets: [0, 1] })

const sentBy = (effects: readonly SessionEffect[]): readonly ReconcileMessage[] =>
  effects.flatMap((effect) => (effect.do === 'send' ? [effect.message] : []))
const endOf = (effects: readonly SessionEffect[]): unknown => effects.find((effect) => effect.do === 'end')?.end

/** Returns the answer of a peer with the same set. */
function answerTo(question: ReconcileMessage | undefined): ReconcileMessage {
  assert.ok(question?.kind === 'bucket-ask' || question?.kind === 'list-ask')
  const answerer = new Answerer(held.sketch)
  const [read] = answerer.receive(PEER, question)
  assert.ok(read?.do === 'read')
  const [answer] = answerer.loaded(PEER, read.serial, held.page(question.bucket, undefined))
  assert.ok(answer?.do === 'send')
  return answer.message
}

for (const by of ['buckets', 'list'] as const)
  test(`a question is not repeated while this node's own store is read (${by})`, () => {
    const session = sessionBy(by)
    const [question] = sentBy(session.start())
    assert.deepEqual(session.receive(answerTo(question)), [])
    for (let tick = 0; tick < 120; tick++) assert.deepEqual(session.tick(), [])
    // The session continues when the store answers.
    const [next] = sentBy(session.loaded(held.page(0, undefined)))
    assert.ok(next && 'bucket' in next && next.bucket === 1)
  })

test('a store that never answers ends the session too', () => {
  const session = sessionBy('buckets')
  const [question] = sentBy(session.start())
  session.receive(answerTo(question))
  const ends: unknown[] = []
  for (let tick = 0; tick < 601; tick++) ends.push(...[endOf(session.tick())].filter(Boolean))
  assert.deepEqual(ends, [{ kind: 'lost', bucket: 0 }])
})

test('a failing store ends the session at once, and its bucket is remembered', () => {
  const session = sessionBy('buckets')
  session.start()
  assert.deepEqual(endOf(session.loaded(undefined)), { kind: 'later', why: 'failed', bucket: 0 })
  assert.deepEqual(session.loaded(undefined), [], 'once')
})

test('a list that arrives one element at a time ends after a minute', () => {
  const session = sessionBy('list')
  session.start()
  session.loaded(held.page(0, undefined))
  let after: string | undefined
  let ended: unknown
  let tick = 0
  for (; ended === undefined && tick < 2000; tick++) {
    if (tick % 49 === 0) {
      const element = new Uint8Array(16)
      new DataView(element.buffer).setUint32(1, tick + 1)
      const part = { kind: 'list', id: 1, bucket: 0, elements: base85(element), more: true } as const
      session.receive(after === undefined ? part : { ...part, after })
      after = base85(element)
    }
    ended = endOf(session.tick())
  }
  assert.deepEqual(ended, { kind: 'lost', bucket: 0 })
  assert.equal(tick, 601)
})
