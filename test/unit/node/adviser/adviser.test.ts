import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, setGlobalProxyFromEnv } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { test, type TestContext } from 'node:test'
import { Adviser, withDraft } from '../../../../src/node/adviser/index.ts'
import type { GuideAnswer } from '../../../../src/engine/index.ts'
import { selfSigned } from '../../../../src/gateway/tls/self-signed.ts'

interface Asked {
  readonly authorization: string | undefined
  readonly body: { readonly model: string; readonly messages: readonly { readonly content: string }[] }
}

/** A chat endpoint that always gives the same answer. */
async function endpoint(
  t: TestContext,
  content: string,
  status = 200,
): Promise<{ adviser: Adviser; asked: Asked[] }> {
  const asked: Asked[] = []
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      asked.push({ authorization: request.headers.authorization, body: body as Asked['body'] })
      response.writeHead(status).end(JSON.stringify({ choices: [{ message: { role: 'assistant', content } }] }))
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

test('a failing endpoint costs no answer, and is logged', async (t) => {
  for (const [content, status, why] of [
    ['I cannot help with that.', 200, /does not contain steps/],
    [STEPS, 500, /status 500/],
  ] as const) {
    const { adviser } = await endpoint(t, content, status)
    const { answer, notes } = await drafted(adviser, 'x')
    assert.deepEqual(answer, NONE)
    assert.match(notes[0] ?? '', why)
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
  assert.match(notes[0] ?? '', /adviser drafted no guide: no answer within 500 ms/)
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
  assert.match((await drafted(adviser, 'clean')).notes.join(), /too long/)
})

test('a draft that the stop of the node aborts does not blame the endpoint', async (t) => {
  const { adviser } = await endpoint(t, STEPS)
  const drafting = drafted(adviser, 'clean')
  adviser.close()
  assert.match((await drafting).notes.join(), /shutting down$/)
})
