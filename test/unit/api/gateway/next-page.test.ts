import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nextOf } from '../../../../src/api/http/request.ts'

test('the link to the next page keeps all parameters, also after a question mark in a value', () => {
  let link = ''
  const reply = { header: (_name: string, value: string) => (link = value) }
  nextOf({ reply, request: { url: '/v1/items?q=why?&tag=go' } } as never, '/v1/items', '7')
  assert.match(link, /^<\/v1\/items\?q=why%3F&tag=go&cursor=/)
})
