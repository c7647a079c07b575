import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { bandOf } from '../../support/shared-fix.ts'

const messageOf = (text: string): string | undefined => understand({ text }).primary?.message

/** A message as Chrome copies it, with the calls that led to it. */
const copied = (file: string, message: string): string =>
  `${file}:12 \n ${message}\nerror\t@\t${file}:12\nawait in load\t\t\nonClick\t@\tApp.tsx:4`

test('a failed request is read without its place and its stack', () => {
  for (const end of ['net::ERR_CONNECTION_REFUSED', '401 (Unauthorized)', '500 (Internal Server Error)']) {
    const request = `POST http://localhost:8000/api/login ${end}`
    assert.equal(messageOf(copied('api.ts', request)), request)
    assert.equal(messageOf(`api.ts:12  ${request}\nlogin @ api.ts:12`), request)
  }
})

test('the fix of a failed request is known in another file, and not for another reason', () => {
  const request = (reason: string): string => `GET http://localhost:8000/api/cart net::ERR_${reason}`
  const shared = { error: copied('api.ts', request('CONNECTION_REFUSED')), action: 'Start the backend.' }
  assert.equal(bandOf(shared, copied('cart.ts', request('CONNECTION_REFUSED'))), 'known')
  assert.notEqual(bandOf(shared, copied('api.ts', request('INSUFFICIENT_RESOURCES'))), 'known')
})

test('a request that CORS has blocked, and a missing icon, rank below the error', () => {
  const cors =
    "Access to fetch at 'http://localhost:8000/a' from origin 'http://localhost:3000' has been blocked by CORS policy: No 'Access-Control-Allow-Origin' header is present on the requested resource."
  for (const request of ['/a net::ERR_FAILED', '/favicon.ico 404 (Not Found)'])
    assert.equal(messageOf(`${cors}\n${copied('api.ts', `GET http://localhost:8000${request}`)}`), cors)
})

test('the reason of a failed request ranks above the exception that the script got', () => {
  const request = 'GET http://localhost:8000/a net::ERR_CONNECTION_REFUSED'
  const thrown = 'api.ts:20 Uncaught (in promise) TypeError: Failed to fetch\n    at load (api.ts:12:3)'
  assert.equal(messageOf(`${copied('api.ts', request)}\n${thrown}`), request)
  const blocked = 'GET https://ads.example/a.js net::ERR_BLOCKED_BY_CLIENT'
  assert.equal(messageOf(`${copied('api.ts', blocked)}\n${thrown}`), 'Failed to fetch')
})

test('frames and properties are no errors, and a message between two names is no property', () => {
  const fetching = 'Cannot fetch data from the service'
  assert.equal(
    messageOf(`${fetching}\nand gave up\n    at <unknown> (app/route.ts:19:37)`)?.includes('unknown'),
    false,
  )
  const argument = 'Argument `name` is missing.'
  assert.equal(messageOf(`${argument}\n  data: {\n    error: "pending",\n  }`), argument)
  const attribute = "'str' object has no attribute 'strftime'"
  assert.equal(messageOf(`Reading the sheet\nError: ${attribute}`), attribute)
})

test("Convex's heading is replaced by the reason below it", () => {
  const reason = "Could not find public function for 'photos:list'."
  assert.equal(
    messageOf(`Error: [CONVEX Q(photos:list)] [Request ID: de240a69f41ccdfb] Server Error\n${reason}`),
    reason,
  )
})

test('a warning of React is read without its place and its stack', () => {
  const message = 'Prop `className` did not match. Server: "wide" Client: "narrow"'
  assert.equal(messageOf(`hook.js:608 Warning: ${message} Error Component Stack\n    at div (<anonymous>)`), message)
})

test("a fix is known only for the same one of Chrome's reasons", () => {
  const error = (reason: string): string =>
    `selenium.common.exceptions.WebDriverException: Message: unknown error: net::ERR_CERT_${reason}_INVALID\n  (Session info: chrome=120.0.1)`
  const fix = { error: error('COMMON_NAME'), action: 'Issue the certificate again.' }
  assert.deepEqual([bandOf(fix, error('COMMON_NAME')), bandOf(fix, error('DATE'))], ['known', 'similar'])
  assert.match(understand({ text: fix.error }).primary?.template ?? '', /net::ERR_CERT_COMMON_NAME_INVALID/)
})
