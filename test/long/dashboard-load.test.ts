import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Group } from '../support/group.ts'

/** Nodes whose data changes every second. */
const NODES = 500

test(
  'dashboard: 500 nodes that change every second cost the page 50 ms each time',
  { skip: whyNoBrowser() },
  async (t) => {
    const group = new Group(t)
    await group.start('alpha')
    const browser = await openBrowser(t)
    const page = await (await browser.newContext()).newPage()
    // The real feed of a node, with more nodes than one machine can run.
    let feed = (_change: (row: object, id: string) => object): void => {}
    await page.routeWebSocket(/\/v1\/live/, (socket) => {
      const server = socket.connectToServer()
      server.onMessage((message) => {
        socket.send(message)
        const frame = JSON.parse(String(message)) as { type: string; topic?: string; data: Record<string, object> }
        if (frame.topic !== 'nodes' || frame.type !== 'snapshot') return
        const [row = {}] = Object.values(frame.data)
        feed = (change) => {
          const ids = Array.from({ length: NODES }, (_, at) => `node-${at}`)
          const changed = Object.fromEntries(ids.map((id) => [id, { ...row, id, name: id, ...change(row, id) }]))
          socket.send(JSON.stringify({ ...frame, type: 'delta', data: { changed, gone: [] } }))
        }
      })
    })
    await page.goto((await group.home.cli(['dashboard', '--print'])).stdout.trim())
    await page.locator('.connection.live').waitFor()
    const session = await page.context().newCDPSession(page)
    await session.send('Performance.enable')
    const busy = async (): Promise<number> => {
      const { metrics } = await session.send('Performance.getMetrics')
      const timeOf = (metric: string): number => metrics.find(({ name }) => name === metric)?.value ?? 0
      // Without the work for the test's own connection to the browser.
      return 1_000 * (timeOf('TaskDuration') - timeOf('DevToolsCommandDuration'))
    }
    await page.getByText('1/1', { exact: true }).waitFor()
    feed(() => ({ items: 1 }))
    await page.getByText(`${NODES + 1}/${NODES + 1}`).waitFor()
    const each: number[] = []
    for (let second = 2; second < 12; second++) {
      const before = await busy()
      feed((_row, id) => ({ items: second, health: id.endsWith(String(second % 10)) ? 'suspect' : 'healthy' }))
      await page.waitForTimeout(1_000)
      each.push((await busy()) - before)
    }
    // The machine is shared, so the median counts.
    const median = each.toSorted((a, b) => a - b)[5] ?? Infinity
    t.diagnostic(`main thread: ${median.toFixed(0)} ms for an update of ${NODES} nodes`)
    assert.ok(median <= 50, `${each.map((ms) => ms.toFixed(0)).join(', ')} ms`)
  },
)
