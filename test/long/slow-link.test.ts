import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { test } from 'node:test'
import { addressOf, connected, member, quiet } from '../support/swarm.ts'
import { TestSwarm } from '../support/test-swarm.ts'

/** Delay in each direction, as over a satellite. */
const DELAY_MS = 400

function forward(from: Socket, to: Socket): void {
  from.on('data', (data) => setTimeout(() => to.write(data), DELAY_MS))
  from.on('error', () => {}).on('close', () => to.destroy())
}

test('members connect although their handshake takes seconds', async (t) => {
  const home = new TestSwarm()
  const far = await member(t, quiet({ home }))
  const port = Number((await addressOf(far)).split(':')[1])
  const link = createServer((one) => {
    const other = connect(port, '127.0.0.1')
    forward(one, other)
    forward(other, one)
  }).listen(0, '127.0.0.1')
  t.after(() => void link.close())
  await once(link, 'listening')
  const near = await member(t, quiet({ home, join: [`127.0.0.1:${(link.address() as AddressInfo).port}`] }))
  await connected(far, near)
})
