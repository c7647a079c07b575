import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { bandOf } from '../../support/shared-fix.ts'

const UNKNOWN = "NG8001: 'shop-line' is not a known element:"
const BUILDS = [
  `src/app/cart.html:4:25 - error ${UNKNOWN}`,
  `Error: src/app/cart.html:4:25 - error ${UNKNOWN}`,
  `✘ [ERROR] ${UNKNOWN} [plugin angular-compiler]\n\n    src/app/cart.html:4:25:`,
]

test("an error of Angular's compiler is the same under ngc, webpack and esbuild", () => {
  const action = 'Add the component to the imports of the cart.'
  for (const text of BUILDS) {
    const { code, file, message } = understand({ text }).primary ?? {}
    assert.deepEqual([code, file, message], ['angular:NG8001', 'src/app/cart.html', UNKNOWN.slice(8)])
    for (const error of BUILDS) assert.equal(bandOf({ error, action }, text), 'known')
  }
})

test('an exception of Angular has the same message with any type, with a stack, and with the link of any version', () => {
  const message = 'No provider found for `Prices`.'
  for (const text of [
    `ERROR ɵNotFound: NG0201: ${message} Find more at https://angular.dev/errors/NG0201`,
    `ɵNotFound: NG0201: ${message} Find more at https://v22.angular.dev/errors/NG0201\n    at get (core.mjs:6:17)`,
    `RuntimeError: NG0201: ${message}\n    at get (core.mjs:6:17)`,
    `ERROR Error: NG0201: ${message}`,
  ])
    assert.equal(understand({ text }).primary?.message, message)
})
