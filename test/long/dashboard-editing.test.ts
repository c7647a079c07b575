import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Locator } from 'playwright-core'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { until } from '../support/cli.ts'
import { Group } from '../support/group.ts'

const LONG = 'identifier'.repeat(18)

test('dashboard: edits and navigation survive mishaps', { skip: whyNoBrowser() }, async (t) => {
  const group = new Group(t)
  const { home } = group
  await group.start('alpha')
  const call = async <Body>(method: string, path: string, body?: object): Promise<Body> => {
    const reply = await group.call<Body>('alpha', method, path, body)
    assert.ok(reply.status < 300, JSON.stringify(reply.body))
    return reply.body
  }
  const share = async (item: object): Promise<string> => (await call<{ id: string }>('POST', '/v1/items', item)).id
  const signInLink = async (name = 'alpha'): Promise<string> =>
    (await home.cli(['dashboard', '--print', '--name', name])).stdout.trim()

  const context = await (await openBrowser(t)).newContext()
  context.setDefaultTimeout(15_000)
  let page = await context.newPage()
  const { origin } = new URL(await signInLink())
  /** Opens a screen in a new tab with a new session, so that each test starts afresh. */
  const open = async (path: string): Promise<void> => {
    await page.close()
    page = await context.newPage()
    const { ticket } = await call<{ ticket: string }>('POST', '/v1/session/tickets')
    await page.goto(`${origin}/#ticket=${ticket}`)
    await page.locator('.connection.live').waitFor()
    await page.goto(`${origin}/#/${path}`)
  }
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true })
  const edit = (): Locator => page.getByRole('link', { name: 'Edit', exact: true })
  const sees = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor()

  await t.test('an edit survives an expired session, and a link pasted into the tab signs in again', async () => {
    await open(`knowledge/${await share({ title: 'Expiry', text: 'before' })}`)
    await edit().click()
    await page.getByLabel('Text', { exact: true }).fill('typed before the expiry')
    await context.clearCookies()
    await button('Save for all nodes').click()
    await sees('Your session has expired')
    await page.goto(`${origin}/#ticket=used`)
    await sees('expired or already used')
    await page.goto(await signInLink())
    await page.locator('.connection.live').waitFor()
    await button('Save for all nodes').click()
    await page.getByRole('article').getByText('typed before the expiry').waitFor()
  })

  await t.test('the commands of a fix can be changed and removed', async () => {
    const commands = [{ run: 'make manifest', why: 'writes it' }, { run: 'make clean' }]
    const id = await share({ error: 'BuildError: the manifest does not verify', action: 'Write it again', commands })
    await open(`knowledge/${id}`)
    await edit().click()
    await page.getByRole('group', { name: 'Command 1' }).getByLabel('Run').fill('make sign')
    await button('Remove: Command 2').click()
    await button('Save for all nodes').click()
    await page.getByRole('article').getByText('make sign', { exact: true }).waitFor()
    assert.deepEqual(await page.locator('.command :is(code, small)').allTextContents(), ['make sign', 'writes it'])
  })

  await t.test('only the commands of a terminal session are copied', async () => {
    await context.grantPermissions(['clipboard-read', 'clipboard-write'])
    const text = '```console\n$ make unlock\nUnlocked\n$ make \\\n  all\n```'
    await open(`knowledge/${await share({ title: 'Session', text })}`)
    await page.locator('.command').getByRole('button').click()
    await sees('Copied')
    assert.equal(await page.evaluate('navigator.clipboard.readText()'), 'make unlock\nmake \\\n  all')
  })

  await t.test('a link asks before it discards changes', async () => {
    await open(`knowledge/${await share({ title: 'Leaving', text: 'saved' })}`)
    await edit().click()
    await page.getByLabel('Text', { exact: true }).fill('not saved')
    const address = page.url()
    const leave = async (name: string): Promise<void> => {
      await page.getByRole('link', { name: 'Activity' }).click()
      await page.getByRole('dialog').getByRole('button', { name }).click()
    }
    await leave('Cancel')
    await page.waitForURL(address)
    assert.equal(await page.getByLabel('Text', { exact: true }).inputValue(), 'not saved')
    await leave('Discard')
    await page.getByRole('link', { name: 'Audit log' }).click()
    await sees('owner signed in to the dashboard')
  })

  await t.test('saving again after a conflict keeps both edits, and a deleted item can be restored', async () => {
    const id = await share({ title: 'Conflict', text: 'first' })
    await open(`knowledge/${id}`)
    await edit().click()
    await page.getByLabel('Text', { exact: true }).fill('mine')
    await call('PATCH', `/v1/items/${id}`, { title: 'Theirs' })
    await button('Save for all nodes').click()
    await sees('Save again')
    await page.locator('ins', { hasText: 'Theirs' }).waitFor()
    await button('Save for all nodes').click()
    await page.getByRole('article').getByText('mine').waitFor()
    await page.getByRole('heading', { name: 'Theirs' }).waitFor()

    await button('Delete').press('Enter')
    assert.equal(await page.locator(':focus').innerText(), 'Cancel')
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
    await sees('This item is deleted')
    await button('Restore').first().click()
    await page.getByRole('article').getByText('mine').waitFor()
  })

  await t.test('deleted items are listed, searched and restored', async () => {
    const [id, other] = [await share({ title: 'Numbat', text: 'a' }), await share({ title: 'Quoll', text: 'b' })]
    for (const one of [id, other]) await call('DELETE', `/v1/items/${one}`)
    await open('knowledge')
    await page.getByRole('link', { name: 'Deleted' }).click()
    await sees('Quoll')
    assert.deepEqual(await barriersOf(page), [])
    await page.getByLabel('Words').fill('numbat')
    await button('Search').click()
    await page.getByText('Quoll').waitFor({ state: 'detached' })
    await button('Restore').click()
    await sees('No item matches')
    await page.getByRole('status').getByRole('link', { name: 'Numbat' }).click()
    await edit().waitFor()
    await sees('Versions')
    assert.equal(await button('Restore').count(), 1, 'a deletion cannot be restored')
  })

  await t.test('restoring a version does not replace an edit that the page has not shown', async () => {
    const id = await share({ title: 'Bilby', text: 'first' })
    await call('PATCH', `/v1/items/${id}`, { text: 'second' })
    await open(`knowledge/${id}`)
    await button('Restore').waitFor()
    await call('PATCH', `/v1/items/${id}`, { text: 'third' })
    await button('Restore').click()
    await sees('changed meanwhile')
    await page.getByRole('article').getByText('third').waitFor()
  })

  await t.test('the back button restores the page and the fields of a search', async () => {
    await Promise.all(
      Array.from({ length: 32 }, (_, n) => share({ title: `Wombat ${n}`, text: `${n}`, tags: ['zoo'] })),
    )
    await open('knowledge?tag=zoo&kind=note')
    await page.getByText('Next page').click()
    await until('page two is shown', async () => (await page.getByRole('listitem').count()) === 2)
    await page.getByRole('link', { name: 'Wombat' }).first().click()
    await edit().waitFor()
    await page.goBack()
    await sees('Previous page')
    await page.getByLabel('Words').fill('platypus')
    await button('Search').click()
    await sees('No item matches')
    await page.goBack()
    await sees('Previous page')
    assert.deepEqual(
      [await page.getByLabel('Words').inputValue(), await page.getByLabel('Kind').inputValue()],
      ['', 'note'],
    )
  })

  await t.test('an open item follows a change from elsewhere, and its form keeps the typed text', async () => {
    const id = await share({ title: 'Stale', text: 'outdated advice' })
    await open(`knowledge/${id}`)
    await edit().click()
    await page.getByLabel('Text', { exact: true }).fill('half typed')
    await call('PATCH', `/v1/items/${id}`, { title: 'Fresh' })
    // A return to the tab spares the wait for the next refresh.
    await page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    await page.locator('ins', { hasText: 'Fresh' }).waitFor()
    assert.equal(await page.getByLabel('Text', { exact: true }).inputValue(), 'half typed')
  })

  await t.test('right-to-left text begins at the right, also with a Latin word in it', async () => {
    const text = 'אין משתמש shop במסד'
    await open(`knowledge/${await share({ title: text, text })}`)
    await edit().waitFor()
    for (const selector of ['h1', 'article .text']) {
      const isFirstAtRight = await page.evaluate(`{
        const node = document.createTreeWalker(document.querySelector('${selector}'), NodeFilter.SHOW_TEXT).nextNode()
        const range = new Range()
        const left = (at) => (range.setStart(node, at), range.setEnd(node, at + 1), range.getBoundingClientRect().left)
        left(0) > left(node.length - 1)
      }`)
      assert.ok(isFirstAtRight, selector)
    }
  })

  await t.test('the same file can be imported twice, and a refused line is named', async () => {
    await open('knowledge/transfer')
    const upload = (text: string): Promise<void> =>
      page
        .getByLabel('An export')
        .setInputFiles({ name: 'a.ndjson', mimeType: 'text/plain', buffer: Buffer.from(text) })
    await upload('{"title":"Imported","text":"once"}')
    await sees('1 added')
    assert.equal(await page.getByLabel('An export').inputValue(), '')
    await upload('hello')
    await sees('line 1: the line is not JSON')
  })

  await t.test('long text fits narrow windows, and a command keeps its lines', async () => {
    const run = 'cd build\nmake'
    const id = await share({ title: LONG, error: `Error: ${LONG}`, action: LONG, commands: [{ run }] })
    await open(`knowledge/${id}`)
    assert.equal(await page.locator('.command code').innerText(), run)
    const screens = { '': 'li a[href*=k_]', [`knowledge/${id}`]: 'article', nodes: 'td', settings: '.setting' }
    for (const width of [360, 700])
      for (const [path, content] of Object.entries(screens)) {
        await page.setViewportSize({ width, height: 800 })
        await page.goto(`${origin}/#/${path}`)
        await page.locator(content).first().waitFor()
        assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width, path)
        assert.deepEqual(await barriersOf(page, 'scrollable-region-focusable'), [])
      }
  })

  await t.test('a screen that was opened while the node was stopped loads when it is back', async () => {
    await open('ask')
    await home.cli(['stop', '--name', 'alpha'])
    await page.getByRole('link', { name: 'Knowledge' }).click()
    await sees('The node does not answer')
    await group.start('alpha', '--port', new URL(origin).port)
    await page.getByRole('listitem').first().waitFor({ timeout: 30_000 })
  })

  await t.test('signing in to a second node on this host keeps the first session', async () => {
    await open('ask')
    await group.start('beta')
    const second = await context.newPage()
    await second.goto(await signInLink('beta'))
    await second.locator('.connection.live').waitFor()
    await page.reload()
    await page.locator('.connection.live').waitFor()
  })

  await t.test('other nodes are shown as lacking changes or degraded', async () => {
    await open('nodes')
    const row = page.getByRole('row', { name: 'beta' })
    await row.waitFor()
    // A real lag ends too soon to be seen.
    const view = await call<{ nodes: object[] }>('GET', '/v1/nodes')
    const nodes = view.nodes.map((node) => ({ ...node, ahead: 7, behind: 0, stage: 'degraded' }))
    const unreached = [{ id: 'id-of-gamma', name: 'gamma', addresses: [], last_error: null }]
    await page.route('**/v1/nodes', (route) => route.fulfill({ json: { ...view, nodes, unreached } }))
    await row.getByText('lacks 7').waitFor()
    await page.getByRole('link', { name: 'Home' }).first().click()
    await sees('beta is degraded')
    await sees('gamma does not answer')
  })
})
