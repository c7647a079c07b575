import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import type { Locator } from 'playwright-core'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home, until } from '../support/cli.ts'
import { cloneOf } from '../support/projects.ts'

const PORT = 'Error: listen EADDRINUSE: address already in use :::3000'
const SHOP = 'git.example/team/shop'

test('dashboard: Ask and Activity', { skip: whyNoBrowser() }, async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_STARTER: 'true' }, 'anna', '--with', 'personality')
  const cwd = cloneOf('shop', home)
  const git = (...words: string[]): unknown =>
    execFileSync('git', ['-C', cwd, '-c', 'user.name=a', '-c', 'user.email=a@example.com', ...words])
  const commit = (subject: string, file: string, text: string): void => {
    mkdirSync(dirname(join(cwd, file)), { recursive: true })
    writeFileSync(join(cwd, file), text)
    git('add', '-A')
    git('commit', '-qm', subject)
  }
  const locked = (version: string): string =>
    JSON.stringify({ lockfileVersion: 3, packages: { '': {}, 'node_modules/burrower': { version } } })
  git('checkout', '-qb', 'main')
  commit('Start', 'package-lock.json', locked('1.0.0'))
  commit('Explain', 'docs/ops.md', '# Operations\n\n## How to rotate the signing certificate\n\nRun `make certs`.\n')
  for (const name of ['csv', 'xml', 'pdf']) commit(`Add ${name} exporter`, `src/exporters/${name}.ts`, name)
  await home.cli(['project'], { cwd })

  const page = await (
    await (await openBrowser(t)).newContext({ permissions: ['clipboard-read', 'clipboard-write'] })
  ).newPage()
  page.setDefaultTimeout(15_000)
  const link = (await home.cli(['dashboard', '--print'])).stdout.trim()
  const { origin } = new URL(link)
  await page.goto(link)
  await page.locator('h1').waitFor()
  const answer = page.getByRole('region', { name: 'Answer' })
  const box = page.getByRole('textbox', { name: 'Question' })
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true }).first()
  const sees = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor()
  const open = (path: string): Promise<unknown> => page.goto(`${origin}/#/${path}`)
  const ask = async (question: string): Promise<string> => {
    await open('ask')
    await box.fill(question)
    await button('Ask').click()
    return answer.innerText()
  }
  const share = (item: object): Promise<{ id: string }> => home.ask('/v1/items', { body: item })

  await t.test("a built-in fix has the personality's sentence, and an outcome that can be undone", async () => {
    await home.cli(['personality', 'use', 'mentor'])
    const text = await ask(PORT)
    assert.match(text, /^\s*Good news[^]*The port is taken/)
    assert.doesNotMatch(text, /confidence/)
    await button('It failed').click()
    await sees('reported to fail')
    assert.deepEqual(await barriersOf(page), [])
    assert.match((await home.cli(['ask', PORT])).stdout, /known fix, reported to fail/)
    await page.reload()
    await ask(PORT)
    await sees('You reported that it failed')
    await button('Undo').click()
    await page.getByText('reported to fail').waitFor({ state: 'detached' })
    const [id = ''] = /k_\w+/.exec((await home.cli(['ask', PORT])).stdout) ?? []
    assert.match((await home.cli(['outcome', id, 'worked'])).stdout, /worked once/)
  })

  await t.test('the back button shows the current answer, and the question is copied as a command', async () => {
    const error = 'TypeError: wombat.dig is not a function'
    const { id } = await share({ error, action: 'Import the digger.', commands: [{ run: 'make old' }] })
    await ask(error)
    await button('It worked').click()
    await sees('You reported that it worked')
    await Promise.all([page.waitForResponse('**/v1/outcomes'), button('It worked').click()])
    await button('Undo').click()
    await page.getByText('You reported').waitFor({ state: 'detached' })
    await home.cli(['knowledge', 'edit', id, '--run', 'make other'])
    await button('It worked').click()
    await sees(/You reported that it worked.*for the version that was shown/)
    await answer.getByRole('link').first().click()
    await home.cli(['knowledge', 'edit', id, '--run', 'make new'])
    await page.goBack()
    assert.match(await answer.innerText(), /make new/)
    await button('Copy the question as a command').click()
    assert.equal(await page.evaluate('navigator.clipboard.readText()'), `mcp-swarm ask '${error}'`)
  })

  await t.test('a code fix names its commit', async () => {
    const error = 'RangeError: the abacus has too few beads'
    const origin = { files: ['abacus.ts'], commit: { id: 'a'.repeat(40), subject: 'Add beads' } }
    const item = {
      v: 1,
      kind: 'fix',
      title: 'Beads',
      error: { sample: error },
      solution: { action: 'Add beads' },
      origin,
    }
    await home.json(['import', '-'], { input: JSON.stringify(item) })
    assert.match(await ask(error), /Fixed in aaaaaaa "Add beads"/)
  })

  await t.test('a guide is shown whole, and warns of a destructive command in its text', async () => {
    const verify = { run: 'ls ~/', expect: 'no files' }
    const steps = [{ id: 'one', do: 'run `rm -rf ~/`', pitfalls: ['it is slow'], files: ['notes.txt'], verify }]
    const alternatives = [{ name: 'a new disk', when: 'the old one is full' }]
    const guide = { goal: 'tidy up the home folder', done_when: ['the folder is empty'], steps, alternatives }
    await share({ kind: 'guide', title: 'Tidy up', guide })
    const text = await ask(guide.goal)
    assert.match(text, /Destructive.*rm -rf/)
    for (const part of [guide.goal, 'notes.txt', 'it is slow', 'no files', 'the folder is empty', 'a new disk'])
      assert.ok(text.includes(part), `${part} is missing in: ${text}`)
  })

  await t.test(
    'a fix says that it was adapted and what it applies to; its page has the notes of outcomes',
    async () => {
      const error = (port: number): string => PORT.replace('3000', `${port}`)
      const applies = { os: ['linux', 'darwin'] }
      const { id } = await share({ error: error(4100), action: 'Stop the process on port 4100', applies })
      assert.match(await ask(error(4200)), /Only for: linux or darwin\s+Adapted: 4200 in place of 4100[^]*port 4200/)
      await home.cli(['outcome', id, 'partly', '--note', 'a container had the port'])
      await open(`knowledge/${id}`)
      await sees('a container had the port')
    },
  )

  await t.test('a possible match that failed does not fit, and the missing fix can be written', async () => {
    await share({ error: 'Error: the pelican hoist has a torn cable', action: 'Replace the cable' })
    await ask('Error: the pelican hoist cable is too short for the mast')
    await button('It failed').click()
    await sees('You reported that it does not fit')
    await button('Write a fix').click()
    await page.waitForURL(/#\/knowledge\/new/)
  })

  await t.test('the known fix of a second error comes first, and the answer scrolls into view', async () => {
    const second = "ModuleNotFoundError: No module named 'ledgerlib'"
    await share({ error: second, action: 'Build the ledger library' })
    await page.setViewportSize({ width: 1280, height: 500 })
    const log = `src/a.ts(1,1): error TS2322: Type 'string' is not assignable to type 'number'.\n${'building\n'.repeat(12)}${second}\nsrc/b.ts(1,1): error TS2322: Type 'string' is not assignable to type 'number'.`
    assert.match(await ask(log), /Build the ledger library[^]*General advice/)
    assert.ok(((await answer.boundingBox())?.y ?? Infinity) < 250)
  })

  await t.test(
    "in a project, a session gets its clone's precedent, pages and changes, and a key does not",
    async () => {
      const goal = 'add yaml exporter'
      assert.doesNotMatch(await ask(goal), /exporters/)
      await page.getByLabel('Ask in').selectOption('team/shop')
      await sees('src/exporters/yaml.ts')
      assert.deepEqual(await barriersOf(page), [])
      await page.reload()
      assert.match(await ask('how do I rotate the signing certificate'), /docs\/ops\.md[^]*make certs/)
      git('checkout', '-qb', 'upgrade')
      commit('Upgrade', 'package-lock.json', locked('2.0.0'))
      const error = 'TypeError: tunnel is not a function\n    at dig (node_modules/burrower/index.js:1:1)'
      assert.match(await ask(error), /What changed since main[^]*burrower/)

      const { key } = await home.ask<{ key: string }>('/v1/keys', { body: { name: 'robot', scopes: ['admin'] } })
      const headers = { 'x-api-key': key, 'content-type': 'application/json' }
      const body = JSON.stringify({ text: goal, project: SHOP })
      const byKey = await fetch(`${origin}/v1/ask`, { method: 'POST', headers, body })
      assert.equal(byKey.status, 200)
      assert.doesNotMatch(await byKey.text(), /exporters/)
    },
  )

  await t.test("Activity says who asked what, and never shows a hook's prompt", async () => {
    const prompt = { hook_event_name: 'UserPromptSubmit', session_id: 's', cwd, prompt: 'add a marzipan exporter' }
    await home.ask('/v1/hooks', { body: prompt })
    await open('activity')
    await sees('by the owner, in the dashboard')
    assert.doesNotMatch(await page.getByRole('main').innerText(), /marzipan/)
    await page.getByLabel('Filter').fill('robot')
    const rows = page.getByRole('main').getByRole('listitem')
    await until('one row is left', async () => (await rows.count()) === 1)
    assert.match(await rows.innerText(), /add yaml exporter[^]*by key robot/)
    assert.deepEqual(await barriersOf(page), [])
    await page.getByLabel('Filter').fill('')
  })

  await t.test('an error whose numbers are masked is not a link to a question', async () => {
    for (const error of ['Error: burrow 7 is full', 'Error: the burrow is wet'])
      await home.ask('/v1/resolve', { body: { error } })
    await open('activity?tab=errors')
    await page.getByRole('link', { name: 'the burrow is wet' }).waitFor()
    await sees('burrow # is full')
    assert.equal(await page.getByRole('link', { name: 'is full' }).count(), 0)
  })

  await t.test('the back button and a reload keep a typed question, which stays in no storage', async () => {
    await open('ask?error=linked')
    await box.fill('typed')
    await page.getByRole('link', { name: 'Activity' }).click()
    await sees('Audit log')
    await page.goBack()
    assert.equal(await box.inputValue(), 'typed')
    await page.reload()
    assert.equal(await box.inputValue(), 'typed')
    assert.doesNotMatch(await page.evaluate('JSON.stringify([location.href, localStorage, sessionStorage])'), /typed/)
  })

  await t.test('signing out clears the question and its answer', async () => {
    await ask('Error: the burrow is private')
    await button('Sign out').click()
    await sees('To sign in')
    await page.goto((await home.cli(['dashboard', '--print'])).stdout.trim())
    assert.deepEqual([await box.inputValue(), await answer.count()], ['', 0])
  })
})
