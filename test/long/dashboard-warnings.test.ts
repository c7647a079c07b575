import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Locator, Page } from 'playwright-core'
import { openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home, until } from '../support/cli.ts'

const QUIET = ['--no-mdns', '--no-beacon']

const button = (page: Page, name: string): Locator => page.getByRole('button', { name, exact: true }).last()
const sees = (page: Page, text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor()
const go = (page: Page, path: string): Promise<unknown> => page.evaluate(`location.hash = '#/${path}'`)

async function confirm(page: Page, name: string): Promise<void> {
  await button(page, name).click()
  await page.getByRole('dialog').getByRole('button', { name }).click()
}

/** Changes the last field with a label, which is added if the item lacks it. */
async function edit(page: Page, id: string, label: string, text: string): Promise<void> {
  await go(page, `knowledge/${id}/edit`)
  const [field, add] = [
    page.getByLabel(label, { exact: true }).last(),
    page.getByLabel(`Add: ${label}`, { exact: true }),
  ]
  await field.or(add).waitFor()
  if (await add.isVisible()) await add.click()
  await field.fill(text)
  await page.getByRole('button', { name: 'Save for all nodes' }).click()
  await sees(page, 'Versions')
}

const share = async (home: Home, error: string, action: string, ...flags: string[]): Promise<string> =>
  (await home.json<{ id: string }>(['share', '--error', error, '--action', action, ...flags])).id

const arrives = (home: Home, id: string, versions = 1): Promise<void> =>
  until(`${id} has ${versions} versions`, async () => {
    const { stdout } = await home.cli(['knowledge', 'history', id])
    return stdout.match(/^[0-9a-f]{16} {2}/gm)?.length === versions
  })

test('dashboard: it warns like the command line', { skip: whyNoBrowser() }, async (t) => {
  const [anna, gus] = [new Home(t), new Home(t)]
  await anna.start('anna', ...QUIET)
  const { token } = await anna.json<{ token: string }>(['token', '--guest'])
  await gus.startWith({ MCP_SWARM_TOKEN: token }, 'gus', ...QUIET)
  const browser = await openBrowser(t)
  const signIn = async (home: Home): Promise<Page> => {
    const tab = await browser.newPage()
    tab.setDefaultTimeout(15_000)
    await tab.goto((await home.cli(['dashboard', '--print'])).stdout.trim())
    await tab.locator('.connection.live').waitFor()
    return tab
  }
  const [page, guest] = [await signIn(anna), await signIn(gus)]
  t.beforeEach(async () => {
    for (const tab of [page, guest]) await go(tab, 'ask').then(() => sees(tab, 'What your team'))
  })

  await t.test('a command stays destructive when another one is edited, and lists mark its item', async () => {
    const commands = [{ run: './reset-tenants.sh', risk: 'destructive' }, { run: 'echo done' }]
    const item = {
      kind: 'fix',
      error: { sample: 'Error: the schema drifted' },
      solution: { action: 'Reset', commands },
    }
    const { id } = await anna.json<{ id: string }>(['share'], { input: JSON.stringify(item) })
    await edit(page, id, 'Run', 'echo finished')
    assert.deepEqual((await anna.ask<{ destructive: string[] }>(`/v1/items/${id}`)).destructive, [
      './reset-tenants.sh',
    ])
    await anna.json(['outcome', id, 'failed'])
    for (const path of ['knowledge', '']) {
      await go(page, path)
      await page.locator('li', { hasText: /schema drifted[^]*reported to fail\s*destructive/ }).waitFor()
    }
  })

  await t.test("an edit says that it adopts a guest's item, and that it removed a secret", async () => {
    const error = 'Error: the zorble manifest is not signed'
    const id = await share(gus, error, 'Sign the manifest')
    await arrives(anna, id)
    await until('explain calls it unconfirmed', async () =>
      /\d\.\d{3} +unconfirmed[^]*not confirmed: from a guest/.test((await anna.cli(['explain', error])).stdout),
    )
    await edit(page, id, 'Cause', 'it needs password=Xk29fjq81LLz')
    await sees(page, 'A guest wrote it, and this version counts as yours')
    await sees(page, /Redacted: 1 × /)
  })

  await t.test('a folded item links the item that stays', async () => {
    const error = 'Error: the marble index is corrupt'
    const [id, into] = [await share(anna, error, 'Rebuild it'), await share(anna, error, 'Build it again')]
    await anna.json(['knowledge', 'fold', id, '--into', into])
    await go(page, `knowledge/${id}`)
    await page.getByRole('link', { name: 'another item' }).click()
    await sees(page, 'Build it again')
  })

  await t.test('a private version of a conflict is marked, and only a new conflict is announced', async () => {
    const error = 'Error: the vault lease is exhausted'
    const id = await share(anna, error, 'Renew it', '--private', '--cause', 'mine')
    await share(gus, error, 'Renew it', '--cause', 'theirs')
    await arrives(anna, id, 2)
    await go(page, 'knowledge/conflicts')
    await page.locator('.sides > div', { hasText: 'anna' }).getByText('private').waitFor()
    const theirs = (await page.locator('.side').allInnerTexts()).indexOf('theirs')
    await page.getByRole('button', { name: 'Keep this version' }).nth(theirs).click()
    await sees(page, 'No conflicts')
    await go(page, 'activity?tab=events')
    await sees(page, 'a conflict was resolved')
    assert.equal(await page.getByText('changed on two nodes at once').count(), 1)
  })

  await t.test('an import does not count an updated item as added', async () => {
    const id = await share(anna, 'Error: the lantern wick is short', 'Trim it')
    const line = (await anna.cli(['export'])).stdout.split('\n').find((one) => one.includes(id)) ?? ''
    const newer = line.replace('Trim it', 'Replace it').replace(/"at":\d+/, `"at":${Date.now()}`)
    await go(page, 'knowledge/transfer')
    const file = { name: 'items.ndjson', mimeType: 'application/x-ndjson', buffer: Buffer.from(newer) }
    await page.getByLabel('An export').setInputFiles(file)
    await sees(page, '1 item: 1 updated.')
  })

  const id = await share(anna, 'Error: the widget registry is locked', 'Unlock it')

  await t.test("a guest's edit, deletion and choice of a version are called proposals", async () => {
    await arrives(gus, id)
    await edit(guest, id, 'Remedy', 'Break the lock')
    const note = guest.getByText('this is a proposal; a member accepts it')
    await note.waitFor()
    await confirm(guest, 'Delete')
    await sees(guest, 'deleted by')
    await go(guest, 'knowledge/conflicts')
    await guest.locator('.side', { hasText: 'deleted' }).first().waitFor()
    await guest.getByRole('button', { name: 'Keep this version' }).last().click()
    await sees(guest, 'Not resolved yet: this node is a guest')
    assert.match((await gus.cli(['audit', '--action', 'item-deleted'])).stdout, /only proposed/)
    assert.doesNotMatch((await gus.cli(['audit', '--action', 'item-changed'])).stdout, /merged/)
  })
})
