import assert from 'node:assert/strict'
import { test, type TestContext } from 'node:test'
import * as fc from 'fast-check'
import { realGateway } from '../../../support/real-gateway.ts'
import { realMemory } from '../../../support/real-memory.ts'

/** Returns a text of about this many UTF-16 units. It has no spaces, so a cut cannot escape to the end of a word. */
type Filler = (length: number) => string
const fillers = fc
  .array(fc.constantFrom('😀', '𠮷', '🚀', 'x'), { minLength: 3, maxLength: 7 })
  .map((characters): Filler => (length) => {
    const part = `${characters.join('')}😀`
    return part.repeat(Math.floor(length / part.length))
  })

/** Creates a gateway, and returns functions that ask it and check every text of the answer. */
async function checkedGateway(t: TestContext) {
  const { send, world } = realGateway({ behind: { memory: await realMemory(t) } })
  const rest = async (method: 'GET' | 'POST' | 'PATCH', url: string, body?: object): Promise<{ id?: string }> => {
    const { body: text } = await send(method, url, body, { accept: 'application/json, text/event-stream' })
    world.run(20)
    return JSON.parse(/^data: (\{.*)$/m.exec(text)?.[1] ?? text, (key, value: unknown) => {
      // A half that was repaired later shows as a replacement character.
      const isWhole = (one: string): boolean => one.isWellFormed() && !one.includes('\ufffd')
      assert.ok(isWhole(key) && (typeof value !== 'string' || isWhole(value)), `${key} of ${url.slice(0, 40)}`)
      return value
    }) as { id?: string }
  }
  const tool = (name: string, input: object) =>
    rest('POST', '/mcp', { jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name, arguments: input } })
  return { rest, tool }
}

test('no answer of REST or MCP has half a character', async (t) => {
  const property = fc.asyncProperty(fillers, fc.integer({ min: 100, max: 900 }), async (fill, tokens) => {
    const { rest, tool } = await checkedGateway(t)
    const error = `Error: the ledger refused ${fill(5000)}`
    const [goal, question] = [`Rotate the ledger ${fill(80)}`, `where is the ledger ${fill(400)}`]
    const guide = { steps: [1, 2, 3].map(() => ({ do: fill(700), why: fill(250), pitfalls: [fill(250)] })) }
    const { id } = await rest('POST', '/v1/items', { error, action: fill(1900), cause: fill(480) })
    assert.ok(id)
    assert.ok((await rest('POST', '/v1/items', { title: goal, guide })).id)
    await tool('share_knowledge', { title: `ledger ${fill(80)}`, text: `${question} ${fill(6000)}` })
    await tool('remember', { question, response: fill(6000) })

    for (const input of [{ error }, { error: question }]) {
      await tool('resolve_error', input)
      await rest('POST', '/v1/resolve', { ...input, max_tokens: tokens })
    }
    await tool('guide_feature', { goal })
    await rest('POST', '/v1/guide', { goal, max_tokens: tokens })
    await tool('recall', { query: question })
    await tool('status', {})
    for (const url of ['/v1/items?q=ledger', `/v1/items/${id}`, '/v1/memories', '/v1/activity'])
      await rest('GET', url)

    const long = encodeURIComponent(fill(90))
    for (const query of [`q=${long}`, `tag=${long}`, `package=a@${long}`, `${long}=1`])
      await rest('GET', `/v1/items?${query}`)
    await rest('PATCH', `/v1/items/${id}`, { [fill(200)]: 1 })
    await rest('POST', '/v1/items', { title: 'Unknown field', text: fill(50), [fill(200)]: 1 })
  })
  await fc.assert(property, { seed: 1, numRuns: 8, endOnFailure: true })
})
