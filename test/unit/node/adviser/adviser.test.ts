import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, setGlobalProxyFromEnv } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { Adviser, withDraft } from '../../../../src/node/adviser/index.ts'
import type { GuideAnswer } from '../../../../src/answer/schemas/index.ts'
import { selfSigned } from '../../../../src/api/gateway/tls/self-signed.ts'

interface Asked {
  readonly authorization: string | undefined
  readonly body: { readonly model: string; readonly messages: readonly { readonly content: string }[] }
}

type Answering = (body: Asked['body']) => readonly [status: number, reply: object]

const saying = (message: object, end = 'stop'): ReturnType<Answering> => [
  200,
  { choices: [{ message, finish_reason: end }] },
]

/** A chat endpoint. A text is the model's answer to everything. */
async function endpoint(t: TestContext, answer: string | Answering): Promise<{ adviser: Adviser; asked: Asked[] }> {
  const asked: Asked[] = []
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      asked.push({ authorization: request.headers.authorization, body: body as Asked['body'] })
      const [status, reply] = typeof answer === 'string' ? saying({ content: answer }) : answer(body as Asked['body'])
      response.writeHead(status).end(JSON.stringify(reply))
    })
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`
  const adviser = new Adviser({ url, model: 'small', key: 'k1', timeoutMs: 5_000 })
  return { adviser, asked }
}

const NONE: GuideAnswer = { match: 'none', guide: null, others: [], receipt: null }
const STEPS =
  '```json\n{"steps":[{"do":"Remove the old files","run":"rm -rf build"},{"do":"Build","why":"to see it"}]}\n```'

/** Asks for an unknown guide, and returns the answer and the log lines. */
async function drafted(adviser: Adviser, goal: string): Promise<{ answer: GuideAnswer; notes: string[] }> {
  const notes: string[] = []
  return { answer: await withDraft(adviser, { goal, stack: ['go'] }, NONE, (text) => notes.push(text)), notes }
}

test("a goal without a guide gets a draft with the model's name, and each command its risk", async (t) => {
  const { adviser, asked } = await endpoint(t, STEPS)
  const { answer } = await drafted(adviser, 'clean the build with password=sesame-4711')
  assert.deepEqual(answer.draft, {
    model: 'small',
    steps: [
      { do: 'Remove the old files', run: 'rm -rf build', risk: 'destructive' },
      { do: 'Build', why: 'to see it' },
    ],
  })
  assert.equal(asked[0]?.authorization, 'Bearer k1')
  assert.match(asked[0].body.messages[1]?.content ?? '', /^clean the build with password=(?!sesame).*\nStack: go$/)
})

test("a failing endpoint costs no answer, and is logged in the endpoint's words", async (t) => {
  for (const [reply, why] of [
    [saying({ content: 'I cannot help with that.' }), /does not contain steps: I cannot help/],
    [saying({ content: null, refusal: 'Not this.' }), /the model refused: Not this/],
    [saying({ content: null, reasoning: 'First,' }, 'length'), /cut at the token limit.*adviser\.model/],
    [saying({ content: STEPS.slice(0, 40) }, 'length'), /cut at the token limit/],
    [[401, { error: { message: 'k1 is revoked' } }], /answered 401: <key> is revoked.*MCP_SWARM_ADVISER_KEY/],
    [[200, { models: [] }], /no chat completion.*adviser\.url/],
  ] as const) {
    const { adviser } = await endpoint(t, () => reply)
    const { answer, notes } = await drafted(adviser, 'x')
    assert.deepEqual(answer, NONE)
    assert.match(notes[0] ?? '', why)
  }
})

test('a request has only the fields that reasoning models accept', async (t) => {
  const { adviser, asked } = await endpoint(t, STEPS)
  await drafted(adviser, 'x')
  assert.deepEqual(Object.keys(asked[0]?.body ?? {}), ['model', 'messages', 'max_completion_tokens'])
})

test('a model with a short context is asked again without a token limit', async (t) => {
  const refusal = { object: 'error', message: "This model's maximum context length is 4096 tokens." }
  const { adviser } = await endpoint(t, (body) =>
    'max_completion_tokens' in body ? [400, refusal] : saying({ content: STEPS }),
  )
  assert.equal((await drafted(adviser, 'x')).answer.draft?.steps.length, 2)
})

test('an adviser counts as failing from its second failure in a row until a draft succeeds', async (t) => {
  const contents = ['no', 'no', STEPS]
  const { adviser } = await endpoint(t, () => saying({ content: contents.shift() }))
  for (const failures of [undefined, 2, undefined]) {
    await drafted(adviser, 'x')
    assert.equal(adviser.failing?.failures, failures)
  }
})

test('the reasoning of a model is skipped', async (t) => {
  const { adviser } = await endpoint(t, `<think>\nThey want {"steps": …}.\n</think>\n${STEPS}`)
  assert.equal((await drafted(adviser, 'x')).answer.draft?.steps.length, 2)
})

test('an answer that stops halfway is logged as a time-out of the adviser', async (t) => {
  const server = createServer((_request, response) => response.write('{')).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`
  const { notes } = await drafted(new Adviser({ url, model: 'small', key: undefined, timeoutMs: 500 }), 'x')
  assert.match(notes[0] ?? '', /adviser drafted no guide: no answer from .* in 500 ms.*adviser\.timeoutMs/)
})

test('no draft is made if a guide is known', async (t) => {
  const { adviser, asked } = await endpoint(t, STEPS)
  const known = { ...NONE, guide: { id: 'k' } }
  assert.deepEqual(await withDraft(adviser, { goal: 'x' }, known as never, () => {}), known)
  assert.equal(asked.length, 0)
})

test('the log names a certificate that is not trusted, and NODE_EXTRA_CA_CERTS', async (t) => {
  const server = createTlsServer(selfSigned({ subject: 'model', hosts: ['127.0.0.1'] }, Date.now()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/v1`
  const { notes } = await drafted(new Adviser({ url, model: 'small', key: undefined, timeoutMs: 5_000 }), 'build')
  assert.match(notes.join(), /SELF_SIGNED_CERT.*NODE_EXTRA_CA_CERTS/)
})

test('a proxy that refuses the connection is named', async (t) => {
  const proxy = createServer().listen(0, '127.0.0.1')
  proxy.on('connect', (_request, socket) => socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n'))
  await once(proxy, 'listening')
  t.after(() => proxy.close())
  t.after(setGlobalProxyFromEnv({ https_proxy: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` }))
  const adviser = new Adviser({ url: 'https://model.invalid/v1', model: 'small', key: undefined, timeoutMs: 5_000 })
  assert.match((await drafted(adviser, 'build')).notes.join(), /the proxy answered with status 407.*HTTPS_PROXY/)
})

test('an answer that is too long gives no draft', async (t) => {
  const { adviser } = await endpoint(t, STEPS.padEnd(300_000))
  assert.match((await drafted(adviser, 'clean')).notes.join(), /sent more than/)
})

test('a draft that the stop of the node aborts does not blame the endpoint', async (t) => {
  const { adviser } = await endpoint(t, STEPS)
  const drafting = drafted(adviser, 'clean')
  adviser.close()
  assert.match((await drafting).notes.join(), /shutting down$/)
})
