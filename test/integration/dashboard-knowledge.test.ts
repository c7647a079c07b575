import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home, until } from '../support/cli.ts'
import { cloneOf } from '../support/projects.ts'

const SHOP = 'git.example/team/shop'
const ERRORS = ['the ledger is locked', 'the vault is sealed', 'the queue has no consumer', 'the mirror is outdated']

test('dashboard: reviewing, finding and writing knowledge', { skip: whyNoBrowser() }, async (t) => {
  const home = new Home(t)
  const cwd = cloneOf('shop', home)
  await home.startWith({ MCP_SWARM_STARTER: 'true' }, 'a')
  await home.cli(['project', 'share'], { cwd })
  // What an agent saves is reviewed.
  const calls = ERRORS.map((error, id) => ({
    jsonrpc: '2.0',
    id,
    method: 'tools/call',
    params: { name: 'share_knowledge', arguments: { error: `Error: ${error} today`, action: `Do step ${id}` } },
  }))
  await home.cli(['mcp'], { cwd, input: calls.map((call) => `${JSON.stringify(call)}\n`).join('') })
  type Week = { items: { id: string; title: string; decision: string | null; visibility: string }[] }
  const week = async () => (await home.ask<Week>('/v1/week')).items
  await until('all are listed', async () => (await week()).length === ERRORS.length)
  const order = (await week()).map(({ id }) => id)

  const page = await (await (await openBrowser(t)).newContext()).newPage()
  const scripts: Promise<{ responseBodySize: number }>[] = []
  page.on('response', (response) => response.url().endsWith('.js') && scripts.push(response.request().sizes()))
  await page.goto((await home.cli(['dashboard', '--print'])).stdout.trim())
  const open = (name: string) => page.getByRole('navigation', { name: 'Screens' }).getByRole('link', { name }).click()

  await t.test('the first screen has at most 80 kB of compressed JavaScript', async () => {
    await page.getByText('Do step 0').waitFor()
    const bytes = (await Promise.all(scripts)).reduce((sum, script) => sum + script.responseBodySize, 0)
    assert.ok(bytes > 10_000 && bytes <= 80_000, `${bytes} bytes`)
  })

  await t.test('each key decides one fix, and the next one gets the focus', async () => {
    await page
      .getByRole('listitem')
      .filter({ hasText: '4 captured fixes are not reviewed' })
      .getByRole('link')
      .click()
    await page.getByText('4 fixes to review').waitFor()
    assert.deepEqual(await barriersOf(page), [])
    for (const key of 'jyrn') await page.keyboard.press(key)
    await page.getByRole('button', { name: 'Only its project' }).press('Enter')
    const erase = async (): Promise<void> => {
      await page.keyboard.press('x')
      await page.getByRole('dialog').getByRole('button', { name: 'Erase' }).press('Enter')
    }
    // A fix that was changed meanwhile is shown before it can be erased.
    await home.cli(['knowledge', 'edit', order[3] ?? '', '--cause', 'A later insight'])
    await erase()
    await page.getByText('A later insight').waitFor()
    await page.getByText('Check its current version').waitFor()
    await erase()
    await page.getByText('0 fixes to review').waitFor()
    const state = async () => {
      const items = await week()
      return order.map((id) => items.flatMap((one) => (one.id === id ? `${one.decision} ${one.visibility}` : []))[0])
    }
    const expected = ['keep swarm', 'retire swarm', 'keep project', undefined]
    await until('the node has the decisions', async () => String(await state()) === String(expected))
    for (const key of 'kku') await page.keyboard.press(key)
    await page.getByText('1 fix to review').waitFor()
    assert.equal((await state())[1], 'null swarm')
  })

  await t.test('a project shows what has left, and its switch keeps it', async () => {
    await open('Projects')
    await page.getByText('What has left this machine').click()
    await page.getByText('3 items that other nodes have').waitFor()
    await page.getByRole('switch', { name: SHOP }).click()
    await page.getByText('stays here').waitFor()
    assert.match((await home.cli(['project'], { cwd })).stdout, /stays on this machine/)
  })

  await t.test('Markdown is imported, and the counts add up', async () => {
    const file = join(home.dir, 'help.md')
    writeFileSync(file, '## `Error: the port of the mock is taken (EADDRINUSE)`\n\nStop the **mock**.\n')
    await open('Knowledge')
    await page.getByRole('link', { name: 'Import and export' }).click()
    await page.getByLabel('An export, or Markdown pages').setInputFiles(file)
    await page.getByText('1 item: 1 added.').waitFor()
    await page.getByLabel('An export, or Markdown pages').setInputFiles(file)
    await page.getByText('1 item: 1 known already.').waitFor()
  })

  await t.test("one search finds the team's items and built-in ones, and is kept", async () => {
    await open('Knowledge')
    await page.getByText('4 items of your team').waitFor()
    await page.getByLabel('Words').fill('EADDRINUSE')
    await page.getByLabel('Words').press('Enter')
    await page.getByText('1 item of your team').waitFor()
    await page.getByRole('link', { name: /The port is taken by another program/ }).click()
    await page.getByRole('link', { name: 'All items' }).click()
    assert.equal(await page.getByLabel('Words').inputValue(), 'EADDRINUSE')
  })

  await t.test('a sorted list is counted, and its pages have each item once', async () => {
    type Listed = { items: { id: string }[]; next: string | null; total: number }
    const [, , worked = ''] = order
    await home.cli(['outcome', worked, 'worked'], { cwd })
    const first = await home.ask<Listed>('/v1/items?sort=worked&limit=3')
    const second = await home.ask<Listed>(`/v1/items?sort=worked&limit=3&cursor=${first.next}`)
    const ids = [...first.items, ...second.items].map(({ id }) => id)
    assert.deepEqual([first.total, ids[0], new Set(ids).size, second.next], [4, worked, 4, null])
  })

  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const field = (name: string) => page.getByLabel(name, { exact: true })
  const stored = async () => {
    await page.getByRole('heading', { name: 'Versions' }).waitFor()
    return home.ask<{ id: string; solution: object; guide: { steps: { do: string }[] }; applies?: object }>(
      `/v1/items/${/k_\w+/.exec(page.url())?.[0]}`,
    )
  }

  await t.test('a fix is written with its parts, and answers its error', async () => {
    const error = 'Error: the pelican hoist has a torn cable'
    await button('Write').click()
    await field('Error').fill(error)
    await field('Remedy').fill('Replace it')
    for (const part of ['Command', 'Check', 'Packages']) await button(`Add: ${part}`).click()
    await field('Run').fill('make cable')
    await field('Check').fill('make lift')
    await field('Packages').fill('hoist >=2')
    assert.deepEqual(await barriersOf(page), [])
    await button('Save').click()
    assert.deepEqual((await stored()).applies, { packages: { hoist: '>=2' } })
    await until('it answers', async () =>
      /known fix[^]*make cable[^]*make lift/.test((await home.cli(['resolve', error])).stdout),
    )
  })

  await t.test('parts are removed, also from an item that was deleted meanwhile', async () => {
    const { id } = await stored()
    await page.getByRole('link', { name: 'Edit' }).click()
    await field('Remedy').fill('Oil it')
    await button('Remove: Command 1').click()
    for (const part of ['Check', 'Packages']) await field(part).fill('')
    await home.cli(['knowledge', 'delete', id, '--yes'])
    await button('Save for all nodes').click()
    await button('Restore it with my changes').click()
    const { applies, solution } = await stored()
    assert.deepEqual([solution, applies], [{ action: 'Oil it' }, undefined])
  })

  await t.test("a guide's steps are added and moved, and its text stays text", async () => {
    await open('Knowledge')
    await button('Write').click()
    await field('Guide').check()
    await field('Title').fill('Add a hoist')
    await field('Do').fill('second')
    await button('Add: Step').click()
    await field('Do').last().fill('first')
    await button('Move up: Step 2').click()
    await button('Add: Text').click()
    await field('Text').fill('Replace **it** <img src=x> [here](javascript:alert(1)) in src/*.ts and lib/*.js')
    await button('Save').click()
    assert.deepEqual(
      (await stored()).guide.steps.map((step) => step.do),
      ['first', 'second'],
    )
    const article = page.getByRole('article')
    assert.match(
      await article.innerText(),
      /Replace it <img src=x> \[here]\(javascript:alert\(1\)\) in src\/\*.ts and lib\/\*.js/,
    )
    assert.equal(await article.locator('img, a').count(), 0)
  })
})
