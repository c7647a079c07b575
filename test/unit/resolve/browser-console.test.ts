import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { updated } from '../../../src/resolve/search/confirmed-sample.ts'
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

/** One uncaught error in `render` of a file, as each browser's console copies it. */
const inChrome = (error: string, file = 'app.js'): string =>
  `${file}:2 Uncaught ${error}\n    at render (${file}:2:45)\n    at ${file}:4:1`
const inFirefox = (error: string, file = 'app.js'): string =>
  `Uncaught ${error}\n    render http://localhost:5173/${file}?t=17:2\n    async* http://localhost:5173/${file}:4\n${file}:2:42`
const inSafari = (error: string, file = 'app.js'): string =>
  `[Error] ${error}\n\trender (${file}:2)\n\tforEach\n\tModule Code (${file}:4)`

const isKnown = (error: string, asked: string): boolean => bandOf({ error, action: 'Do it.' }, asked) === 'known'

/** Asserts that a fix for one text is known for the others of its fault, and for none of another fault. */
function assertFaults(...faults: readonly (readonly string[])[]): void {
  for (const fault of faults)
    for (const shared of fault)
      for (const other of faults)
        for (const asked of other) assert.equal(isKnown(shared, asked), other === fault, `${shared}\n\n${asked}`)
}

test('a fix is known in another browser, but not for another name or file', () => {
  const missing = (name: string, file?: string): string[] => [
    inChrome(`TypeError: Cannot read properties of undefined (reading '${name}')`, file),
    inFirefox(`TypeError: can't access property "${name}", order.items is undefined`, file),
    inSafari(`TypeError: undefined is not an object (evaluating 'order.items.${name}')`, file),
  ]
  assertFaults(missing('discount'), missing('address'), missing('discount', 'cart.js'), [
    inChrome('ReferenceError: process is not defined'),
    inFirefox('ReferenceError: process is not defined'),
    inSafari("ReferenceError: Can't find variable: process"),
  ])
})

test('the message of another browser is shown as it was printed', () => {
  assert.equal(messageOf(inSafari("ReferenceError: Can't find variable: total")), "Can't find variable: total")
})

test('the place of an error is read in each form of a stack', () => {
  const error = 'TypeError: total is not a function'
  for (const text of [
    inFirefox(error),
    inSafari(error),
    `${error}\nrender@https://shop.example/src/app.js:2:5\nforEach@[native code]`,
    `${error}\n    at render (webpack-internal:///(app-pages-browser)/./src/app.js:2:5)`,
    `[Error] ${error} (app.js, line 2)`,
    `${error} app.js:2:5`,
  ]) {
    const { detail, primary } = understand({ text })
    assert.deepEqual(
      [primary?.message, detail.thrower?.file, detail.thrower?.line],
      ['total is not a function', 'app.js', 2],
      text,
    )
  }
})

test("a frame of a bundle does not make a library's message the project's own", () => {
  const thrownIn = (file: string): boolean =>
    understand({ text: `Error: No route matches\n    at match (${file}:9:3)` }).detail.hasOwnWords
  const files = ['http://localhost:5173/src/routes.ts', 'http://localhost:3000/static/js/bundle.js', 'history.ts']
  assert.deepEqual(files.map(thrownIn), [true, false, false])
})

/** The console of each browser after a request that is blocked for a reason. */
const blocked = (chrome: string, firefox: string, safari: string): string[] => [
  `(index):1 Access to XMLHttpRequest at 'http://localhost:8000/a' from origin 'http://localhost:5173' has been blocked by CORS policy: ${chrome}\na:1 Failed to load resource: net::ERR_FAILED`,
  `Cross-Origin Request Blocked: The Same Origin Policy disallows reading the remote resource at http://localhost:8000/a. (Reason: ${firefox}).\nUncaught TypeError: NetworkError when attempting to fetch resource.`,
  `[Error] ${safari}\n[Error] Fetch API cannot load http://localhost:8000/a due to access control checks.\n${inSafari('Unhandled Promise Rejection: TypeError: Load failed')}`,
]

test('a fix for CORS is known in another browser, but only for the same reason', () => {
  const header = (name: string): string[] =>
    blocked(
      `Request header field ${name} is not allowed by Access-Control-Allow-Headers in preflight response.`,
      `header ‘${name}’ is not allowed according to header ‘Access-Control-Allow-Headers’ from CORS preflight response`,
      `Request header field ${name} is not allowed by Access-Control-Allow-Headers.`,
    )
  assertFaults(
    header('x-tenant'),
    blocked(
      "No 'Access-Control-Allow-Origin' header is present on the requested resource.",
      'CORS header ‘Access-Control-Allow-Origin’ missing',
      'Origin http://localhost:5173 is not allowed by Access-Control-Allow-Origin. Status code: 200',
    ),
    blocked(
      "Response to preflight request doesn't pass access control check: It does not have HTTP ok status.",
      'CORS preflight response did not succeed',
      'Preflight response is not successful. Status code: 401',
    ),
  )
})

test('a fix for CORS is known only for the same site, and local servers count as one', () => {
  const requests = (...urls: string[]): string[] =>
    urls.map(
      (url) =>
        `Access to fetch at '${url}' from origin 'http://localhost:3000' has been blocked by CORS policy: No 'Access-Control-Allow-Origin' header is present on the requested resource.`,
    )
  assertFaults(
    requests('http://localhost:8000/orders', 'http://127.0.0.1:8080/users', 'https://api.corp.internal/orders'),
    requests('https://uploads.s3.amazonaws.com/a.png', 'https://uploads.s3.eu-west-1.amazonaws.com/b.png'),
  )
})

test('a message about CORS is read across the lines of a post', () => {
  const lines = [
    "Access to fetch at 'http://localhost:8000/cart' from origin 'http://localhost:3000'",
    'has been blocked by CORS policy:',
    "No 'Access-Control-Allow-Origin' header is present on the requested resource.",
  ]
  assert.equal(messageOf(lines.join('\n')), lines.join(' '))
})

test('an outcome that was stored in the words of Firefox keeps counting', () => {
  const sample = { template: "can't access property <q>, cart is undefined", tool: '', fingerprints: [] }
  assert.equal(updated(sample).template, 'Cannot read properties of undefined (reading <q>)')
})

test('an exception is the same in the tools that pass the console on to an agent', () => {
  const error = "TypeError: Failed to execute 'appendChild' on 'Node': parameter 1 is not of type 'Node'."
  const { template, type } = understand({ text: inChrome(error) }).primary ?? {}
  for (const text of [
    `### Result\nTotal messages: 1 (Errors: 1, Warnings: 0)\n\n${error}\n    at render (http://localhost:5173/app.js:2:45)`,
    `app.js:2 Uncaught ${error}`,
    `ID: 3\nMessage: error> Uncaught ${error}\n### Stack trace\nat render (app.js:2:45)\nat  (app.js:4:1)`,
    `11:18:23 AM [vite] (client) [Unhandled error] ${error}\n > render src/app.js:2:45\n    2  |  list.appendChild(row)`,
    `Error: page.evaluate: ${error}\n    at eval (eval at evaluate (:377:30), <anonymous>:1:69)\n    at /srv/app.js:2:3`,
    `DOMException: ${error}\npptr:evaluate;file%3A%2F%2Fapp.js:1:61\n    at render (/srv/app.js:2:3)`,
  ]) {
    const { detail, primary } = understand({ text })
    assert.deepEqual([primary?.type, primary?.template, detail.thrower?.file], [type, template, 'app.js'], text)
  }
  const message = 'total is not defined'
  const selenium = `JavascriptError: javascript error: ${message}\n  (Session info: chrome=156.0.1)\n    at run (/srv/app.js:2:3)`
  assert.equal(messageOf(selenium), message)
  const ofReact = `msgid=9 [error] %o\n\n%s\n ReferenceError: ${message} The above error occurred in the <App> component. (4 args)`
  assert.equal(messageOf(ofReact), message)
})

test('the cause is found in the list of an MCP server, beside logs and a missing icon', () => {
  const cors =
    "Access to fetch at 'http://localhost:8000/a' from origin 'http://localhost:3000' has been blocked by CORS policy: No 'Access-Control-Allow-Origin' header is present on the requested resource."
  const ofPlaywright = [
    'Total messages: 4 (Errors: 3, Warnings: 0)',
    '[LOG] Loading the cart failed last time @ http://localhost:3000/src/main.ts:4',
    `[ERROR] ${cors} @ http://localhost:3000/:0`,
    '[ERROR] Failed to load resource: net::ERR_FAILED @ http://localhost:8000/a:0',
    '[ERROR] Failed to load resource: the server responded with a status of 404 (Not Found) @ http://localhost:3000/favicon.ico:0',
  ]
  const ofDevTools = [
    '## Console messages',
    'Showing 1-3 of 3 (Page 1 of 1).',
    'msgid=7 [issue] Ensure CORS response header values are valid (count: 1)',
    `msgid=8 [error] ${cors} (0 args) [2 times]`,
    'msgid=9 [error] Failed to load resource: net::ERR_FAILED (0 args)',
  ]
  for (const lines of [ofPlaywright, ofDevTools]) assert.equal(messageOf(lines.join('\n')), cors)
})

test('the errors of React Native and Bun are read like those of a browser', () => {
  const { template, type } = understand({ text: inChrome('ReferenceError: styles is not defined') }).primary ?? {}
  const { primary } = understand({ text: " ERROR  [ReferenceError: Property 'styles' doesn't exist]" })
  assert.deepEqual([primary?.type, primary?.template], [type, template])
  const message = 'The operation timed out.'
  const ofBun = `TimeoutError: ${message}\nDOMException {\n  code: 23,\n  name: "TimeoutError",\n  INDEX_SIZE_ERR: 1,\n}`
  assert.equal(messageOf(ofBun), message)
})
