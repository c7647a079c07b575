import assert from 'node:assert/strict'
import { test } from 'node:test'
import { OWNER } from '../../../../../src/api/http/index.ts'
import { forgetTool, recallTool, rememberTool } from '../../../../../src/api/operations/memory-tools.ts'
import type { Tool } from '../../../../../src/api/operations/tool.ts'
import { realGateway } from '../../../../support/real-gateway.ts'
import { realMemory } from '../../../../support/real-memory.ts'

test("an agent's memory tools ask another node only from a team project", async (t) => {
  const [{ parts }, memory] = [realGateway(), await realMemory(t)]
  const ask = t.mock.fn(memory.ask)
  const call = async (tool: Tool, input: object, { isHere = false, isTeam = false, questions = 'redacted' } = {}) => {
    ask.mock.resetCalls()
    const given = {
      ...parts,
      facts: async () => ({ questions }),
      boundary: { ...parts.boundary, isTeam: async () => isTeam },
      memory: { ...memory, ask, status: async () => (isHere ? {} : null) },
    }
    const { text } = await tool
      .run(input as never, { request: { caller: OWNER, headers: {} } } as never, given as never)
      .catch((error: Error) => ({ text: error.message }))
    return { text, isAsked: ask.mock.callCount() > 0 }
  }
  for (const [tool, input] of [
    [recallTool, { query: 'merger rows' }],
    [recallTool, { question_id: 'merger' }],
    [rememberTool, { question_id: 'merger', question: 'Where are the rows?', response: 'In the export.' }],
    [forgetTool, { question_id: 'merger' }],
  ] as const) {
    const { isAsked, text } = await call(tool, input)
    assert.equal(isAsked, false, tool.name)
    assert.match(text, /only from a team project/)
    for (const how of [{ isTeam: true }, { isHere: true }])
      assert.ok((await call(tool, input, how)).isAsked, tool.name)
  }
  assert.equal((await call(recallTool, { query: 'rows' }, { isTeam: true, questions: 'local' })).isAsked, false)
})
