import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bandOf } from '../../support/shared-fix.ts'

const bandFor = (error: string, asked: string, title?: string): string | undefined =>
  bandOf({ error, action: 'Correct it', ...(title && { title }) }, asked)

test('a fix for a short message is not known for another one that has its words', () => {
  for (const [error, asked] of [
    [
      'cart.cpp:1:1: error: ‘string’ does not name a type',
      "cart.ts(2,6): error TS2339: Property 'nick' does not exist on type '{ name: string; }'.",
    ],
    [
      'ERROR:  syntax error at or near "from"\nLINE 1: select total, from orders',
      "deploy.sh: line 3: syntax error near unexpected token `('\ndeploy.sh: line 3: `echo (done)'",
    ],
  ] as const)
    assert.equal(bandFor(error, asked), 'similar', error)
})

test('the same name, or the words of its title, make such a fix known', () => {
  assert.equal(bandFor('unknown directive: toolchain', 'go.mod:5: unknown directive: toolchain'), 'known')
  const asked =
    'createContext only works in Client Components. Add the "use client" directive at the top of the file.'
  const error = 'TypeError: (0 , react.createContext) is not a function'
  assert.equal(bandFor(error, `Error: ${asked}`, 'createContext works only in Client Components'), 'known')
})

test("the number after MySQL's socket is the reason", () => {
  const error = (errno: number): string =>
    `ERROR 2002 (HY000): Can't connect to local MySQL server through socket '/run/mysqld/mysqld.sock' (${errno})`
  assert.deepEqual([bandFor(error(2), error(2)), bandFor(error(2), error(13))], ['known', 'similar'])
})
