import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inspect } from 'node:util'
import { draftItem } from '../../../src/engine/index.ts'
import { showsError, storedExcerpt, understand } from '../../../src/resolve/index.ts'

const messageOf = (text: string) => understand({ text }).primary?.message
const REASON = 'the oven "left" is not heated'

/** Bodies in the forms of common services and frameworks, and their message if it is not REASON. */
const BODIES: readonly (readonly [body: object, message?: string])[] = [
  [{ error: 'invalid_grant', error_description: REASON }, `invalid_grant: ${REASON}`],
  [{ error: 'invalid_client', error_description: 'Unauthorized' }, 'invalid_client'],
  [{ error: { root_cause: [{ type: 'cold_exception', reason: REASON }] }, status: 400 }],
  [{ statusCode: 400, error: 'Bad Request', message: [REASON] }],
  [{ timestamp: '2026-03-01T10:00:00', status: 400, error: 'Bad Request', message: REASON }],
  [{ errors: [{ message: REASON, locations: [{ line: 1, column: 9 }] }] }],
  [{ type: 'about:blank', title: 'Cold oven', status: 400, detail: REASON }],
  [{ ok: false, description: REASON }],
  [{ errors: [REASON] }],
  [{ errors: ['\u001b[2Jno oven in D:\\temp\\new\n\nAsk the baker.'] }, 'no oven in D:\\temp\\new'],
  [{ message: REASON }],
  [{ message: 'Could not bake.', error: REASON }, `Could not bake: ${REASON}`],
  [{ error: 'Could not bake', details: REASON }, `Could not bake: ${REASON}`],
  [{ error: 'Payload Too Large', message: REASON }],
  [{ request: { message: 'bake some bread' }, error: REASON }],
  [{ jsonrpc: '2.0', error: { code: -32602, message: 'Invalid params', data: REASON } }],
  [{ error: { message: 'Provider returned error', raw: JSON.stringify({ error: 'it is cold' }) } }, 'it is cold'],
  [{ message: 'Validation failed', errors: { flour: ['must be sifted'] } }, "Invalid 'flour': must be sifted"],
  [{ errors: [{ resource: 'Loaf', code: 'missing_field', field: 'flour' }] }, "Invalid 'flour': missing_field"],
]

const SURROUNDINGS: readonly ((body: string) => string)[] = [
  (body) => body,
  (body) => `$ curl -i localhost:8080/bake\nHTTP/1.1 400 Bad Request\ncontent-type: application/json\n\n${body}\n`,
  (body) => `curl: (22) The requested URL returned error: 400\n${body}`,
  (body) => `Error: Request failed with status 400: ${body}\n    at bake (/app/oven.js:3:9)`,
  (body) => `com.shop.ResponseException: 400 Bad Request\n${body}\n\tat com.shop.Oven.bake(Oven.java:12)`,
  (body) => body.replaceAll(/^/gm, 'oven-1  | '),
]

test('a body has the same message in any layout and surroundings', () => {
  for (const [body, message = REASON] of BODIES)
    for (const indent of [0, 2])
      for (const around of SURROUNDINGS) {
        const text = around(JSON.stringify(body, null, indent))
        assert.equal(messageOf(text), message, text)
      }
})

test('bodies that are not valid JSON are read too', () => {
  for (const text of [
    "oven.ApiError: Error code: 409 - {'error': {'param': None, 'message': 'the oven is cold'}}",
    '{\n  "status": "Failure",\n  "metadata": {\n\n  },\n  "message": "the oven is cold',
    "Error: { error: 'invalid_oven', message: 'the oven is cold' }",
    '{"error":"invalid_oven",\n"message":"the oven is cold"}',
    '"error": {\n  "code": "Cold",\n  "message": "the oven is cold"\n}',
    '<?xml version="1.0"?>\n<Error><Code>ColdOven</Code><Message>the oven is cold</Message></Error>',
  ])
    assert.equal(messageOf(text), 'the oven is cold', text)
})

test('other JSON is no error, and does not replace one', () => {
  const status = 'curl: (22) The requested URL returned error: 400'
  for (const data of [
    { description: 'Bread for the whole town', dependencies: { 'err-code': '^3.0.1' } },
    { colors: { error: '#f00' } },
    { message: 'All ovens are heated', errorCode: 'NO_ERROR', errors: { count: 0, window: '5m' } },
    { ok: true, error: null, errors: [], message: 'The bread is ready to eat' },
  ]) {
    const text = JSON.stringify(data, null, 2)
    assert.ok(!showsError(text), text)
    assert.equal(messageOf(`${text}\n${status}`), 'The requested URL returned error: 400')
  }
})

test("the reason in a body replaces the client's code too", () => {
  const text = `curl: (22) The requested URL returned error: 400\n${JSON.stringify({ error: REASON })}`
  assert.equal(understand({ text }).primary?.code, undefined)
})

test('a status keeps its message beside the body of another request', () => {
  const status = 'The requested URL returned error: 503'
  for (const body of [{ message: 'Cleanup finished successfully' }, { statusCode: 401, message: REASON }])
    assert.equal(messageOf(`curl: (22) ${status}\n${JSON.stringify(body)}`), status)
})

test('a password in a body or a page gets into neither the message nor the stored sample', () => {
  assert.equal(messageOf('{"error":"Unauthorized","password":"correct horse battery staple"}'), 'Unauthorized')
  const page = '<html><title>Error</title><pre>Error: bad login {&quot;password&quot;:&quot;Zk9qLm42xWv7&quot;}</pre>'
  const { item } = draftItem({ source: 'cli', error: page, action: 'Ask the baker' }, { node: 'a', at: 0 })
  assert.match(item.error?.sample ?? '', /bad login/)
  assert.doesNotMatch(JSON.stringify(item), /Zk9qLm42xWv7/)
})

test('an error below a body keeps its line number', () => {
  const text = `${JSON.stringify({ error: REASON }, null, 2)}\n\nTypeError: bake is not a function\n    at /app/a.js:1:1`
  assert.deepEqual(understand({ text }).primary?.span, [5, 6])
})

test('an error of axios is read by the body among its properties, also after it is stored', () => {
  const sockets = Object.fromEntries(Array.from({ length: 600 }, (_, at) => [`socket${at}`, null]))
  const error = Object.assign(new Error('Request failed with status code 400'), {
    stack: 'AxiosError: Request failed with status code 400\n    at settle (/app/node_modules/axios/axios.cjs:19:12)',
    config: { data: '{"message":"bake some bread"}' },
    request: sockets,
    response: { status: 400, data: { statusCode: 400, error: 'Bad Request', message: REASON } },
  })
  const { detail, primary } = understand({ text: inspect(error) })
  assert.equal(primary?.message, REASON)
  assert.equal(messageOf(storedExcerpt(detail, 16_000)), REASON)
})

test('the error page of a server is read as its text, and any other page is left as it is', () => {
  const page = (title: string, body: string): string =>
    `<!DOCTYPE html>\n<html>\n<title>${title}</title><style>.failed {\n}</style>\n${body}\n</html>`
  const stack = '<pre>TypeError: no oven &#39;left&#x27;<br> &nbsp; &nbsp;at bake (/app/a.js:4:20)</pre>'
  const { primary } = understand({ text: page('Error', stack) })
  assert.deepEqual([primary?.type, primary?.message, primary?.span], ['TypeError', "no oven 'left'", [5, 5]])
  assert.equal(messageOf(page('404 Not Found', '<h1>404 Not Found</h1>')), '404 Not Found')
  assert.equal(
    messageOf('<Error>\n<style/><Code>Cold</Code>\n  <Message>\nThe oven is cold</Message>\n</Error>'),
    'The oven is cold',
  )
  assert.match(understand({ text: page('Error handling for bakers', stack) }).detail.excerpt, /<pre>/)
})

test('the JSON output of go test, Cargo, rustc and Jest is read like their console output', () => {
  const cases: readonly (readonly [text: string, records: (text: string) => readonly object[]])[] = [
    [
      '--- FAIL: TestBake (0.00s)\npanic: assignment to entry in nil map [recovered]',
      (text) => text.split('\n').map((line) => ({ Action: 'output', Package: 'shop', Output: `${line}\n` })),
    ],
    [
      'error[E0308]: mismatched types\n --> src/main.rs:1:21',
      (rendered) => [
        { reason: 'compiler-message', message: { rendered } },
        { reason: 'build-finished', success: false },
      ],
    ],
    [
      'error[E0308]: mismatched types\n --> a.rs:1:21',
      (rendered) => [{ $message_type: 'diagnostic', message: 'mismatched types', level: 'error', rendered }],
    ],
    [
      '  ● bakes\n\n    TypeError: heat is not a function\n\n      at Object.heat (a.test.js:1:20)',
      (message) => [{ success: false, testResults: [{ message }] }],
    ],
  ]
  for (const [text, records] of cases) {
    const json = records(text).map((one) => JSON.stringify(one))
    assert.ok(showsError(text))
    assert.deepEqual(
      understand({ text: json.join('\n') }).query.fingerprints,
      understand({ text }).query.fingerprints,
    )
  }
})

test('the escapes in a field are decoded in a log line, a struct and a result of Ansible', () => {
  const message = String.raw`no oven "left" in C:\temp\new`
  const value = JSON.stringify(`\u001b[31m${message}`)
  for (const text of [
    `sync failed err=${value}`,
    `DbError { message: ${value} }`,
    `fatal: [a]: FAILED! => {"msg": ${value}}`,
  ])
    assert.equal(messageOf(text), message, text)
})

test('a body that a script expects ranks below a later failure', () => {
  const body = JSON.stringify({ status: 404, error: REASON })
  const failure = 'cannot write the report'
  for (const check of ['ok: the oven is gone', '✓ unknown oven', 'got 404 as expected'])
    assert.equal(messageOf(`${body}\n${check}\n${failure}`), failure)
  assert.equal(messageOf(`${body}\n${failure}`), REASON)
})

test('a body that was wrapped between words is read whole', () => {
  const start = 'API Error: 400 {"error":{"type":"invalid_request_error","message":"The oven'
  assert.equal(messageOf(`  ⎿  ${start}\n     is not heated\n     yet."}}`), 'The oven is not heated yet.')
  assert.equal(messageOf(`${start} is cold\nretrying with {oven}`), 'The oven is cold')
})
