import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'

const FRAME = '    at parseErrorMessage (/app/node_modules/pg-protocol/dist/parser.js:306:11)'
const messageOf = (text: string): string | undefined => understand({ text }).primary?.message

test("the error of Knex is the database's message, whatever the statement", () => {
  const message = 'invalid input syntax for type integer: "12 - boxes"'
  for (const statement of [
    'insert into "orders" ("total") values ($1)',
    'select count(*) from "orders"',
    'create index "by_total" on "orders" ("total")',
    "UPDATE orders SET total = price - discount WHERE name = 'a - b'",
    '\n    CREATE TABLE orders (\n      total integer DEFAULT price - discount,\n\n      id uuid\n    )\n  ',
    'SELECT price - discount\n  FROM orders WHERE id = 4',
  ]) {
    const error = `error: ${statement} - ${message}`
    for (const text of [error, `${error}\n${FRAME}`, `migration failed with ${error}\n${error}\n${FRAME}`])
      assert.equal(messageOf(text), message, text)
  }
})

test('a message that begins like a statement stays', () => {
  const message = "SELECT command denied to user 'shop'@'localhost' for table 'orders'"
  assert.equal(messageOf(`Error: ${message}\nworker - shutting down`), message)
})
