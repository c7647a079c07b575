import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LEARN_AGENT } from '../../../../src/common/index.ts'
import type { Answer } from '../../../../src/answer/schemas/index.ts'
import { type QuestionRecorder, withMemory } from '../../../../src/node/reports/question-recorder.ts'
import type { GivenMemory } from '../../../../src/node/memory/index.ts'

type Shown = NonNullable<Answer['fixes'][number]['visibility']>

const answering = (answer: object, recorder: QuestionRecorder) => (input: Parameters<typeof withMemory>[1]) =>
  withMemory(recorder, input, async () => answer as Answer)

/** Returns what is stored about an answer whose fix has this visibility. */
async function keptOf(
  visibility: Shown | undefined,
  {
    agent = 'test',
    band = 'known',
    requests = 'swarm',
  }: { agent?: string; band?: string; requests?: Shown | 'swarm' } = {},
): Promise<GivenMemory | undefined> {
  const fix = {
    id: 'i_1',
    band,
    title: 'quiet',
    solution: { action: 'quiet words' },
    ...(visibility ? { visibility } : {}),
  }
  const answer = { problem: { tool: 'node', type: 'TypeError', code: null, message: 'it fails' }, fixes: [fix] }
  let kept: GivenMemory | undefined
  const ask = answering(answer, {
    recall: () => Promise.resolve([]),
    keep: (memory) => Promise.resolve(void (kept = memory)),
    projects: () => ['p_1'],
    visibilityFor: () => requests,
  })
  await ask({ text: 'it fails', agent })
  return kept
}

test('only a whole, known guide is remembered as the answer, with its warnings', async () => {
  const kept: GivenMemory[] = []
  const steps = [{ do: 'Tag it', pitfalls: ['Pull first'] }]
  for (const band of ['similar', 'unconfirmed', 'known']) {
    const answer = { guide: { id: 'k_1', title: band, band, steps, text: 'Not on Fridays.' }, others: [] }
    const ask = answering(answer, {
      recall: () => Promise.resolve([]),
      keep: (memory) => Promise.resolve(void kept.push(memory)),
      projects: () => [],
      visibilityFor: () => 'swarm',
    })
    await ask({ goal: 'release the shop' })
    await ask({ goal: 'release the shop', step: 1 })
  }
  assert.deepEqual(
    kept.map(({ response }) => response),
    ['known (k_1)\n1. Tag it\n   beware: Pull first\nNot on Fridays.'],
  )
})

test('a remembered answer is visible to no more users than its fix', async () => {
  assert.equal((await keptOf(undefined))?.visibility, 'swarm')
  assert.equal((await keptOf('project'))?.visibility, 'project')
  assert.equal(await keptOf('private'), undefined)
  assert.equal((await keptOf(undefined, { requests: 'private' }))?.visibility, 'private')
  assert.equal(await keptOf('project', { requests: 'private' }), undefined, 'it would be recalled in every project')
})

test("a guest's unconfirmed fix is not remembered as the answer", async () => {
  assert.equal(await keptOf(undefined, { band: 'unconfirmed' }), undefined)
})

test('the past errors that `learn` looks up are not remembered', async () => {
  assert.equal(await keptOf(undefined, { agent: LEARN_AGENT }), undefined)
})

test('a remembered error is named with its type', async () => {
  assert.equal((await keptOf(undefined))?.question, 'node: TypeError: it fails')
})
