import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Page } from 'playwright-core'
import { DAY_MS } from '../../src/common/index.ts'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { until } from '../support/cli.ts'
import { ACTION, HERE } from '../support/errors.ts'
import { Group } from '../support/group.ts'

const SCREENS = [
  '',
  'ask',
  'knowledge',
  'knowledge/new',
  'knowledge/transfer',
  'review',
  'projects',
  'nodes',
  'activity',
  'activity?tab=errors',
  'activity?tab=events',
  'settings',
  'settings?tab=node',
  'settings?tab=keys',
  'settings?tab=voices',
  'metrics',
]

test('dashboard: sign-in, all screens, edits and a leader failure', { skip: whyNoBrowser() }, async (t) => {
  const group = new Group(t)
  const { home } = group
  const names = ['alpha', 'beta', 'gamma']
  await group.startAll(names)
  const leader = await group.agree(names)
  await group.sees(leader, 'three voters', ({ voters }) => voters.length === 3)
  const [seen = '', other = ''] = names.filter((name) => name !== leader)
  const { id } = await home.json<{ id: string }>(['share', '--name', other, '--action', ACTION], { input: HERE })

  const browser = await openBrowser(t)
  const page = await (await browser.newContext()).newPage()
  page.setDefaultTimeout(15_000)
  const trouble: string[] = []
  page.on('pageerror', ({ message }) => trouble.push(message))
  page.on('console', (message) => message.type() === 'error' && trouble.push(message.text()))
  const open = async (path: string): Promise<void> => {
    await page.goto(`${new URL(page.url()).origin}/#/${path}`)
    await page.locator('h1').waitFor()
  }

  await t.test('a ticket signs in once, and the screens pass axe in light and dark mode', async () => {
    const { stdout } = await home.cli(['dashboard', '--print', '--name', seen])
    await page.goto(stdout.trim())
    await page.getByText('All 3 machines are healthy.').waitFor()
    assert.doesNotMatch(await page.locator('body').innerText(), /\b(?:term|voter|quorum|leader)\b/i)
    const barriers: string[] = []
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme })
      // The modes differ only in their colours.
      const rules = colorScheme === 'dark' ? ['color-contrast', 'link-in-text-block'] : []
      for (const screen of [...SCREENS, `knowledge/${id}`, `knowledge/${id}/edit`]) {
        await open(screen)
        const found = await barriersOf(page, ...rules)
        barriers.push(...found.map((text) => `${screen || 'home'}, ${colorScheme}: ${text}`))
      }
    }
    assert.deepEqual(barriers, [])
    const stranger = await (await browser.newContext()).newPage()
    await stranger.goto(stdout.trim())
    await stranger.getByText('mcp-swarm dashboard').waitFor()
  })

  await t.test('a private item is marked in the list and on its page', async () => {
    const own = await home.json<{ id: string }>([
      'share',
      '--name',
      seen,
      '--private',
      '--title',
      'Mine',
      '--text',
      'a',
    ])
    const badge = page.locator('.badge', { hasText: 'private' })
    await open('knowledge')
    await badge.waitFor({ timeout: 10_000 })
    await open(`knowledge/${own.id}`)
    await page.getByText('Only this machine').waitFor()
    await page.getByRole('button', { name: 'Delete' }).click()
    assert.doesNotMatch(await page.getByRole('dialog').innerText(), /every node/)
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await page.getByText('This item is deleted.').waitFor()
  })

  await t.test('the home page names an expiring membership and a wrong clock', async () => {
    const status = await home.json<{ swarm: { certificate: object } }>(['status', '--name', seen])
    const certificate = { ...status.swarm.certificate, expires: new Date(Date.now() + DAY_MS).toISOString() }
    const json = { ...status, clock_offset_ms: -180_000, swarm: { ...status.swarm, certificate } }
    await page.route('**/v1/status', (route) => route.fulfill({ json }))
    await open('')
    await page.getByText(/doctor.*the certificate expires on/).waitFor({ timeout: 10_000 })
    await page.getByText('the clock differs from other nodes by 3 min').waitFor({ timeout: 10_000 })
    await page.unroute('**/v1/status')
  })

  await t.test('an item that was opened in a background tab appears when the tab is shown', async () => {
    await open('ask')
    await page.evaluate("void Object.defineProperty(document, 'hidden', { value: true, configurable: true })")
    await open(`knowledge/${id}`)
    await page.getByText('All items').waitFor()
    // Effects run after the next frame.
    await page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done, 100)))')
    await page.evaluate("delete document.hidden; document.dispatchEvent(new Event('visibilitychange'))")
    await page.getByRole('link', { name: 'Edit' }).waitFor({ timeout: 10_000 })
  })

  await t.test('a refused search shows no results of the search before', async () => {
    await open('knowledge')
    await page.locator('.list').waitFor()
    await page.getByLabel('Tool').fill('nmp')
    await page.getByRole('button', { name: 'Search' }).click()
    await page.getByRole('alert').waitFor()
    assert.equal(await page.locator('.list').count(), 0)
  })

  await t.test('an item that waits for review shows its node and the reason', async () => {
    const item = await home.json<{ trust: object }>(['knowledge', 'get', id, '--name', other])
    const items = [{ ...item, trust: { ...item.trust, state: 'review', why: 'it contradicts a confirmed item' } }]
    await page.route('**/v1/review', (route) => route.fulfill({ json: { items, more: false } }))
    await open('review/guests')
    await page.getByText(`${other}: it contradicts a confirmed item`).waitFor({ timeout: 10_000 })
    await page.unroute('**/v1/review')
    await page.route(`**/v1/items/${id}`, (route) => route.fulfill({ json: items[0] }))
    await open(`knowledge/${id}`)
    await page.locator('.notice', { hasText: 'Not used in answers: it contradicts' }).waitFor({ timeout: 10_000 })
    await page.unroute(`**/v1/items/${id}`)
    await open('knowledge')
  })

  await t.test('an edit reaches all nodes, and does not overwrite a newer one', async () => {
    await open(`knowledge/${id}`)
    await page.getByRole('link', { name: 'Edit' }).click()
    await page.getByRole('button', { name: 'Add: Cause' }).click()
    await page.getByLabel('Cause').fill('it was <b>removed</b>')
    await save(page)
    await page.getByText('it was <b>removed</b>', { exact: true }).waitFor()
    await until('the other node has it', async () =>
      (await home.cli(['knowledge', 'get', id, '--name', other])).stdout.includes('it was <b>removed</b>'),
    )
    await page.getByRole('link', { name: 'Edit' }).click()
    await home.json(['knowledge', 'edit', id, '--name', seen, '--tag', 'faster'])
    await page.getByLabel('Cause').fill('too late')
    await save(page)
    await page.getByText('This item was changed while').waitFor()
    await page.getByRole('link', { name: 'Cancel' }).click()
    await page.getByRole('button', { name: 'Discard' }).click()
  })

  assert.deepEqual(
    trouble.filter((text) => !/409|400|Failed to load resource|WebSocket|ERR_/.test(text)),
    [],
  )

  await t.test('a killed leader is named without a reload', async () => {
    await open('')
    if ((await group.agree(names)) === seen) await home.cli(['leader', 'step-down', '--name', seen])
    const last = await group.agree(names)
    assert.notEqual(last, seen)
    await group.kill(last)
    await page.getByText(`${last} does not answer`).waitFor()
  })
})

const save = (page: Page): Promise<void> => page.getByRole('button', { name: 'Save for all nodes' }).click()
