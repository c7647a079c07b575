import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { bandOf } from '../../support/shared-fix.ts'

/* A compiler's message reaches the user through a build, a development server or a test runner, each in its own form. */

const STACK = '    at transform (file:///srv/shop/node_modules/vite/dist/node/chunks/node.js:18371:19)'
const indented = (text: string): string => text.replaceAll(/^(?=.)/gm, '  ')
const rollup = (text: string): string =>
  `error during build:\n[vite:build-html] ${text}\nfile: /srv/shop/index.html\n${STACK}`
const rolldown = (text: string): string =>
  `✗ Build failed in 38ms\nerror during build:\n${indented(`Build failed with 1 error:\n\n${text}\n${STACK}`)}`
const labels = (file: string): string => `  Plugin: vite:shop\n  File: /srv/shop/${file}`
const server = (text: string, file: string): string =>
  `4:30:37 AM [vite] Internal server error: ${text}\n${labels(file)}\n  ${STACK}`
const vitest = (text: string, file: string): string =>
  `⎯⎯⎯⎯⎯⎯ Failed Suites 1 ⎯⎯⎯⎯⎯⎯⎯\n\n FAIL  a.test.js [ a.test.js ]\n${text}\n${labels(file)}\n ❯ transform node_modules/vite/dist/node.js:18371:19`

const TWICE = "Identifier 'total' has already been declared"
const NO_PROPERTY = "Property 'tax' does not exist on type 'Order'."
const SVELTE = 'Cart.svelte:1:43 Cannot bind to constant\nhttps://svelte.dev/e/constant_binding'
const FORMS: Readonly<Record<string, readonly string[]>> = {
  'Missing closing } at p': [
    rollup('Missing closing } at p'),
    rolldown('[plugin @tailwindcss/vite] /srv/shop/a.css\nCssSyntaxError: Missing closing } at p'),
    server('Missing closing } at p', 'a.css'),
    vitest('CssSyntaxError: Missing closing } at p', 'a.css'),
  ],
  'Duplicate attribute.': [
    rollup('[plugin vite:vue] Cart.vue (1:20): Duplicate attribute.'),
    rolldown(
      '[plugin vite:vue] /srv/shop/Cart.vue:1:20\nRolldownError: Duplicate attribute.\nSyntaxError: Duplicate attribute.',
    ),
    server('Duplicate attribute.', 'Cart.vue:1:20'),
  ],
  'Cannot bind to constant': [
    rollup(`[plugin vite-plugin-svelte:compile] Cart.svelte (1:43): ${SVELTE}`),
    rolldown(`[plugin vite-plugin-svelte:compile] /srv/shop/Cart.svelte:1:43\nRolldownError: ${SVELTE}`),
    server(SVELTE, 'Cart.svelte:1:43'),
  ],
  'A closing tag is missing': [
    rolldown('[plugin @mdx-js/rollup] /srv/shop/a.mdx\n3:1-3:5: A closing tag is missing'),
    vitest('3:1-3:5: A closing tag is missing', 'a.mdx:3:1'),
  ],
  'trailing comma at line 1 column 9': [
    rolldown(
      '[builtin:vite-json] plugin `builtin:vite-json` threw an error\n\nCaused by:\n    trailing comma at line 1 column 9',
    ),
  ],
  [TWICE]: [
    server(`Transform failed with 1 error:\n\n[PARSE_ERROR] ${TWICE}\n   ╭─[ a.ts:1:5 ]\n───╯\n`, 'a.ts'),
    rolldown(`[builtin:vite-transform] ${TWICE}\n   ╭─[ a.ts:1:5 ]\n───╯\n`),
    `SyntaxError: /srv/shop/a.ts: ${TWICE}. (2:6)\n${STACK}`,
    `Module build failed (from ./node_modules/babel-loader/lib/index.js):\nSyntaxError: /srv/shop/a.ts: ${TWICE}. (2:6)`,
    `./app/page.js\nError:   x ${TWICE}\n   ,-[/srv/shop/app/page.js:1:1]\n${STACK}`,
  ],
  [NO_PROPERTY]: [
    `src/pages/index.astro:2:44 - error ts(2339): ${NO_PROPERTY}`,
    `/srv/shop/Cart.svelte:2:44\nError: ${NO_PROPERTY} (ts)`,
    `1799125590552 START "/srv/shop"\n1799125590556 ERROR "Cart.svelte" 2:44 "${NO_PROPERTY}"\n1799125590556 COMPLETED 83 FILES 1 ERRORS`,
    `[!] (plugin typescript) RollupError: [plugin typescript] src/a.ts (2:44): @rollup/plugin-typescript TS2339: ${NO_PROPERTY}\n${STACK}`,
  ],
  "Module not found: Can't resolve 'dayjs' in '/srv/shop'": [
    "error   Build error: \nFile: ./a.ts:1:1-27\n  × Module not found: Can't resolve 'dayjs' in '/srv/shop'\n   ╭─[1:0]\n   ╰────",
  ],
}

for (const [message, forms] of Object.entries(FORMS))
  test(`reads the same message from each bundler: ${message}`, () => {
    for (const text of forms) assert.equal(understand({ text }).primary?.message, message, text)
  })

test("a fix for one plugin's error is not known for another below the same headings", () => {
  const action = 'Close the block in the stylesheet.'
  for (const form of [rollup, (text: string) => vitest(text, 'a.css')])
    assert.notEqual(bandOf({ error: form('Missing closing } at p'), action }, form('`<p>` was left open')), 'known')
})

test('a missing import is the same problem in a build and in the development server', () => {
  const error = server('Failed to resolve import "dayjs" from "src/a.js". Does the file exist?', 'src/a.js')
  const built = rolldown(
    'Error: [vite]: Rolldown failed to resolve import "dayjs" from "/srv/shop/src/a.js".\nThis is most likely unintended because it can break your application at runtime.',
  )
  assert.equal(bandOf({ error, action: 'Install dayjs.' }, built), 'known')
})

test('a mistake in the syntax is known only in its file', () => {
  const babel = (file: string): string => `SyntaxError: /srv/shop/src/${file}: Unexpected token (3:6)\n${STACK}`
  const shared = { error: babel('cart.js'), action: 'Give the constant a value.' }
  assert.deepEqual([bandOf(shared, babel('cart.js')), bandOf(shared, babel('user.js'))], ['known', 'similar'])
})

test("reads SvelteKit's message between its code and its link", () => {
  const report = 'prerender_http_error\n`/cart` was linked from `/`\nhttps://svelte.dev/e/kit/prerender_http_error'
  const closing =
    "error during build:\n  Plugin: sveltekit\n  [Error: Prerendering failed] {\n    hook: 'buildApp'\n  }"
  for (const text of [`${report}\n${closing}`, rolldown(`[plugin sveltekit]\nSvelteKit error: ${report}`)]) {
    const { code, message } = understand({ text }).primary ?? {}
    assert.deepEqual([code, message], ['svelte:prerender_http_error', '`/cart` was linked from `/`'])
  }
})
