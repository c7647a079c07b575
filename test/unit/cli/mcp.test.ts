import { spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { test } from 'node:test'
import { Home, LAUNCHER, until } from '../../support/cli.ts'

test('mcp ends when its parent is killed, although its input stays open', async (t) => {
  // Node.js would close the standard input of a child that has ended, so the input is descriptor 3.
  const parent = spawn('sh', ['-c', '"$0" mcp <&3 & wait', LAUNCHER], {
    env: new Home(t).env,
    stdio: ['ignore', 'pipe', 'ignore', 'pipe'],
  })
  const [, output, , input] = parent.stdio as unknown as [null, Socket, null, Socket]
  t.after(() => input.destroy())
  // It answers this without starting a node.
  input.write('not JSON\n')
  await once(output, 'data')
  parent.kill('SIGKILL')
  await until('mcp has closed its output', () => output.closed, 20_000)
})
