import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Done, failed, ok, type Result, SwarmError, waitFor } from '../../../../src/common/index.ts'
import { AnswerCache, type MadeAnswer, problemOf } from '../../../../src/node/engine/context/answer-cache.ts'
import type { Answer, Fix, ResolveInput } from '../../../../src/answer/schemas/index.ts'
import { runSteps } from '../../../../src/node/engine/context/request-runner.ts'

const madeWith = (band: Fix['band']): MadeAnswer => {
  const fixes = [{ band } as Fix]
  const answer: Answer = { verdict: 'known', match: 'exact', problem: null, fixes, more: 0, receipt: null, nodes: [] }
  return { answer, met: undefined, missing: 2 }
}
const KNOWN = madeWith('known')
const QUESTION = { text: 'Error: x', command: 'npm test' }

/** A cache whose answers are made when the test says so. */
function open() {
  const node = { now: 1_000, version: 7 }
  const cache = new AnswerCache({ now: () => node.now }, () => node.version)
  const begun: Done<MadeAnswer>[] = []
  const answers: Result<MadeAnswer>[] = []
  const ask = (input: ResolveInput): void =>
    runSteps(
      cache.once(input, () => waitFor((done) => begun.push(done))),
      (result) => answers.push(result),
    )
  /** Asks and answers. Returns whether the answer had to be made. */
  const isMade = (input: ResolveInput, made = KNOWN): boolean => {
    ask(input)
    const done = begun.pop()
    done?.(ok(made))
    return done !== undefined
  }
  return { answers, ask, begun, isMade, node }
}

test('a known fix is repeated for 5 s, without the nodes that searched', () => {
  const { answers, isMade, node } = open()
  assert.equal(isMade(QUESTION), true)
  node.now = 5_999
  assert.equal(isMade({ ...QUESTION, agent: 'another', trace: 'other' }), false)
  const { nodes: _nodes, ...answer } = KNOWN.answer
  assert.deepEqual(answers, [ok(KNOWN), ok({ ...KNOWN, answer, missing: 0 })])
  node.now = 6_000
  assert.equal(isMade(QUESTION), true)
  node.now = 5_999
  assert.equal(isMade(QUESTION), true, 'the clock was set back')
})

test('possible matches, and answers to large texts and reports, are made each time', () => {
  const { isMade } = open()
  for (const _ of [1, 2]) {
    assert.equal(isMade(QUESTION, madeWith('similar')), true)
    assert.equal(isMade({ text: 'a'.repeat(16_385) }), true)
    assert.equal(isMade({ report: { message: 'm' } }), true)
  }
})

test('every part of a question counts', () => {
  const { isMade } = open()
  const others = [
    {},
    { text: 'b' },
    { command: 'make' },
    { exitCode: 1 },
    { limit: 5 },
    { isLocal: true },
    { project: 'p' },
    { projects: ['p_1'] },
    { projects: ['p_2'] },
    { env: { os: 'linux' } },
  ]
  for (const other of others) assert.equal(isMade({ text: 'a', ...other }), true, JSON.stringify(other))
})

test('equal questions at one time share one answer, or one failure', () => {
  for (const result of [ok(madeWith('similar')), failed(new SwarmError('SWARM_TIMEOUT', 'late'))]) {
    const { answers, ask, begun } = open()
    ask(QUESTION)
    ask(QUESTION)
    assert.equal(begun.length, 1)
    begun[0]?.(result)
    assert.deepEqual(answers, [result, result])
  }
})

test('an answer that was begun before an item was stored is neither shared nor repeated', () => {
  const { ask, begun, isMade, node } = open()
  ask(QUESTION)
  node.version += 1
  ask(QUESTION)
  assert.equal(begun.length, 2)
  node.version += 1
  for (const done of begun.splice(0)) done(ok(KNOWN))
  assert.equal(isMade(QUESTION), true)
})

test('an equal question is parsed once, and another command, exit code or report anew', () => {
  const problem = problemOf(QUESTION)
  for (const other of [{ command: 'make' }, { exitCode: 2 }, { text: 'Error: y' }, { report: { message: 'z' } }])
    assert.notEqual(problemOf({ ...QUESTION, ...other }), problem)
  assert.equal(problemOf({ ...QUESTION }), problem)
})

test('parsed questions make room for many or long later ones, and the newest always stays', () => {
  const first = problemOf(QUESTION)
  for (let exitCode = 100; exitCode < 116; exitCode++) problemOf({ ...QUESTION, exitCode })
  const second = problemOf(QUESTION)
  assert.notEqual(second, first)
  const long = { text: `${'.'.repeat(2_000_000)}\nError: x` }
  assert.equal(problemOf(long), problemOf(long))
  assert.notEqual(problemOf(QUESTION), second)
})
