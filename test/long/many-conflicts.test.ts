import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { makeDirectory } from '../../src/common/files/index.ts'
import { openKnowledgeStore } from '../../src/node/storage/index.ts'
import { openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home } from '../support/cli.ts'
import { commit, ORIGIN, OTHER, revision } from '../support/storage.ts'

const CONFLICTS = 101

test('a node with many conflicts', async (t) => {
  const home = new Home(t)
  makeDirectory(join(home.dir, 'nodes/alpha'))
  const store = openKnowledgeStore({ file: join(home.dir, 'nodes/alpha/knowledge.db'), clock: Date })
  await store.open()
  for (const origin of [ORIGIN, OTHER]) {
    const note = { v: 1, kind: 'note', text: origin, provenance: { node: 'away', source: 'cli', at: 0 } }
    const versions = Array.from({ length: CONFLICTS }, (_, at) =>
      revision({ origin, seq: at + 1, body: JSON.stringify({ ...note, title: `Note ${at}` }) }),
    )
    await commit(store, versions)
  }
  await store.close()
  await home.start('alpha')

  await t.test('the dashboard shows each once, page by page', { skip: whyNoBrowser() }, async () => {
    const page = await (await openBrowser(t)).newPage()
    await page.goto((await home.cli(['dashboard', '--print'])).stdout.trim())
    await page.locator('.connection.live').waitFor()
    await page.goto(`${new URL(page.url()).origin}/#/knowledge/conflicts`)
    const titles = page.locator('article > h2')
    const next = page.getByRole('link', { name: 'Next page' })
    const seen: string[] = []
    for (;;) {
      await titles
        .first()
        .filter({ hasNotText: new RegExp(`^(?:${seen.join('|')})$`) })
        .waitFor()
      seen.push(...(await titles.allInnerTexts()))
      if ((await next.count()) === 0) break
      await next.click()
    }
    assert.deepEqual([seen.length, new Set(seen).size], [CONFLICTS, CONFLICTS])
    await page.getByRole('link', { name: 'First page' }).click()
    await titles.getByText(seen[0] ?? '', { exact: true }).waitFor()
  })

  await t.test('status counts up to 100, and `knowledge conflicts` lists all', async () => {
    assert.match((await home.cli(['status'])).stdout, /conflicts +more than 100 items with versions/)
    const { conflicts } = await home.json<{ conflicts: { id: string; present: { version: string } }[] }>([
      'knowledge',
      'conflicts',
    ])
    const [first] = conflicts
    assert.ok(first && conflicts.length === CONFLICTS)
    await home.cli(['knowledge', 'merge', first.id, '--take', first.present.version])
    assert.match((await home.cli(['status'])).stdout, /conflicts +100 items with versions/)
  })

  await t.test('the dashboard replaces no version that it has not shown', { skip: whyNoBrowser() }, async () => {
    const page = await (await openBrowser(t)).newPage()
    await page.goto((await home.cli(['dashboard', '--print'])).stdout.trim())
    await page.locator('.connection.live').waitFor()
    await page.goto(`${new URL(page.url()).origin}/#/knowledge/conflicts`)
    await page.route('**/merge', async (route) => {
      await home.cli(['knowledge', 'edit', /k_\w+/.exec(route.request().url())?.[0] ?? '', '--text', 'unseen'])
      await route.continue()
    })
    const reply = page.waitForResponse('**/merge')
    await page.getByRole('button', { name: 'Keep this version' }).first().click()
    assert.match(await (await reply).text(), /changed meanwhile/)
  })
})
