import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { tokenBound } from '../../../../src/common/index.ts'
import type { GuideAnswer } from '../../../../src/answer/schemas/index.ts'
import { taskIn } from '../../../../src/agents/hooks/task.ts'
import { hintForPrompt } from '../../../../src/answer/render/index.ts'
import { realGateway } from '../../../support/real-gateway.ts'

const TASK = 'add an endpoint for invoices'
const PRECEDENT: NonNullable<GuideAnswer['precedent']> = {
  strong: true,
  times: 3,
  commits: [{ id: '4f2a91c0', at: 0, subject: 'Add endpoint for refunds' }],
  files: [{ path: 'openapi.ts', times: 3, likely: true }],
  checks: [],
}

test('the task is found among the other words of a prompt', () => {
  for (const prompt of [
    `Please ${TASK}`,
    `Thanks, that works! Could you now ${TASK}? Finance keeps asking.`,
    `Hi. I was out last week, and the orders page is slow.\n\nAnyway, I’d like you to ${TASK} because finance needs it.`,
    "Don't change the schema of orders. We need an endpoint for invoices, like the others.",
    `<ide_selection>Remove the old client</ide_selection>\n${TASK}`,
    `Today:\n- ${TASK}\n- update the docs of the API`,
    `\`\`\`\nCreate table orders\n\`\`\`\nok, ${TASK} please`,
  ])
    assert.equal(taskIn(prompt), TASK, prompt)
})

test('thanks, questions, logs, commands and notifications are no task', () => {
  for (const prompt of [
    'thanks, that looks good',
    'ok, make it so',
    `How do I ${TASK}?`,
    `Do we need to ${TASK}?`,
    `explain why we have to ${TASK}`,
    `No need to ${TASK}.`,
    `/plan ${TASK}`,
    `<task-notification>\n<summary>Done.\n\nNext, ${TASK}</summary>\n</task-notification>`,
    "Error: Cannot find module 'invoices'\n    at run (/app/a.js:1:1)\nInstall the module and try again",
  ])
    assert.equal(taskIn(prompt), undefined, prompt)
})

test('a long precedent loses its last files, and a weak one is not shown', () => {
  const files = Array.from({ length: 10 }, (_, at) => ({
    path: `packages/server/src/routes/part${at}.ts`,
    times: 3,
    likely: true,
  }))
  const text = hintForPrompt({ precedent: { ...PRECEDENT, files } }, () => false)?.text ?? ''
  assert.match(text, /part0.*part1/s)
  assert.ok(tokenBound(text) <= 150)
  assert.equal(
    hintForPrompt({ precedent: { ...PRECEDENT, strong: false } }, () => false),
    undefined,
  )
})

/** Returns a session whose first prompt was answered while the index was being built. */
async function beforeIndex(t: TestContext) {
  const { promise, resolve } = Promise.withResolvers<typeof PRECEDENT>()
  const precedents = { here: () => promise, facts: async () => undefined, prepare: async () => undefined } as never
  const { app } = realGateway({ kind: 'socket', behind: { precedents } }).app
  t.after(() => app.close())
  const send = async (event: object): Promise<string> =>
    (await app.inject({ method: 'POST', url: '/v1/hooks', payload: { session_id: 's', cwd: '/shop', ...event } }))
      .body
  const prompt = (text: string): Promise<string> => send({ hook_event_name: 'UserPromptSubmit', prompt: text })
  assert.equal(await prompt(TASK), '{}')
  return {
    prompt,
    command: (command = 'ls') => send({ hook_event_name: 'PreToolUse', tool_input: { command } }),
    finishIndex: () => (resolve(PRECEDENT), setImmediate()),
  }
}

test('a precedent that missed its prompt goes with the next command', async (t) => {
  const { command, finishIndex } = await beforeIndex(t)
  await finishIndex()
  assert.match(await command(), /openapi\.ts/)
})

test('a file that the session has read is not sent', async (t) => {
  const { command, finishIndex } = await beforeIndex(t)
  await command('cat openapi.ts')
  await finishIndex()
  assert.doesNotMatch(await command(), /openapi\.ts/)
})

test('a late precedent is dropped after some commands, and at the next prompt', async (t) => {
  const busy = await beforeIndex(t)
  await busy.command()
  await busy.command()
  await busy.finishIndex()
  assert.equal(await busy.command(), '{}')
  assert.match(await busy.prompt(TASK), /openapi\.ts/)

  const idle = await beforeIndex(t)
  await idle.finishIndex()
  assert.equal(await idle.prompt('thanks'), '{}')
})

test('a precedent is sent only for a habit, and without the files that the prompt names', () => {
  const files = [
    { path: 'src/routes.ts', times: 3, likely: true },
    { path: 'src/once.ts', times: 1, likely: true },
  ]
  const textFor = (times: number, prompt = ''): string | undefined =>
    hintForPrompt({ precedent: { ...PRECEDENT, files, times } }, (path) => prompt.includes(path))?.text
  assert.deepEqual(textFor(3)?.match(/src\/\w+/g), ['src/routes'])
  assert.deepEqual([textFor(2), textFor(3, 'add it to src/routes.ts')], [undefined, undefined])
})
