/**
 * Tries the mcp-swarm on the PATH as a new user does: connect, capture, answer and `why`. The workflow for GitHub runs it
 * on each system.
 *
 *   node test/first-minutes/installed.ts
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Shop } from './shop.ts'

using shop = new Shop()

function succeed(line: string): string {
  const { output, status } = shop.run(line)
  assert.equal(status, 0, `${line}\n${output}`)
  return output
}

assert.match(succeed('mcp-swarm connect claude'), /the server answers/)
succeed('mcp-swarm connect claude --scope project')

const failed = shop.run('mcp-swarm run -- npm start')
assert.equal(failed.status, 1, failed.output)
succeed('mcp-swarm run -- npm run setup')
assert.match(succeed('mcp-swarm run -- npm start'), /mcp-swarm kept/)

shop.forgetSetup()
const again = shop.run('mcp-swarm run -- npm start').output
assert.match(again, /known fix.*npm run setup/s)

for (const folder of [shop.home, shop.folder]) {
  const { hooks } = JSON.parse(readFileSync(join(folder, '.claude', 'settings.json'), 'utf8'))
  const send = (event: object) =>
    shop.hook(hooks.PostToolUseFailure[0].hooks[0].command, { session_id: folder, ...event })
  const error = 'Exit code 1\nError: the price list of this shop has not been generated'
  let answer = send({ hook_event_name: 'PostToolUseFailure', tool_input: { command: 'npm start' }, error })
  // On a busy machine, the answer comes with a later event.
  for (let tries = 0; answer === '' && tries < 50; tries++)
    answer = send({ hook_event_name: 'PreToolUse', tool_input: { command: 'ls' } })
  const { hookSpecificOutput, systemMessage } = JSON.parse(answer)
  assert.match(hookSpecificOutput.additionalContext, /npm run setup/)
  assert.match(systemMessage, /^mcp-swarm told the agent: .{20,120}$/)
}

shop.breakTest()
assert.match(succeed('mcp-swarm why -- node --test'), /It broke with your commit \w+ "Round the total"/)
console.log('connect, capture, answer and why work')
