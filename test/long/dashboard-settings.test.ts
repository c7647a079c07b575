import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Locator } from 'playwright-core'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { until } from '../support/cli.ts'
import { Group } from '../support/group.ts'

test('dashboard: settings, keys and personalities', { skip: whyNoBrowser() }, async (t) => {
  const group = new Group(t)
  const { home } = group
  await group.start('alpha', '--timing', 'lan')
  const call = async <Body>(method: string, path: string, body?: object): Promise<Body> => {
    const reply = await group.call<Body>('alpha', method, path, body)
    assert.ok(reply.status < 300, JSON.stringify(reply.body))
    return reply.body
  }
  const write = (key: string, value: string | null): Promise<unknown> =>
    call('PUT', '/v1/config/file', { key, value })
  const fileText = async (): Promise<string> => (await call<{ text: string }>('GET', '/v1/config/file')).text
  const linkOf = async (name: string): Promise<string> =>
    (await home.cli(['dashboard', '--print', '--name', name])).stdout.trim()

  const context = await (await openBrowser(t)).newContext()
  context.setDefaultTimeout(15_000)
  let page = await context.newPage()
  await page.goto(await linkOf('alpha'))
  await page.locator('.sidebar .connection.live').waitFor()
  const { origin } = new URL(page.url())
  const open = async (tab: string): Promise<void> => {
    await page.close()
    page = await context.newPage()
    await page.goto(`${origin}/#/settings?tab=${tab}`)
  }
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true })
  const sees = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor()
  const row = (text: string): Locator =>
    page
      .getByRole('listitem')
      .filter({ has: page.getByText(text, { exact: true }) })
      .first()
  const control = (key: string): Locator => row(key).locator('input, select').first()
  const save = async (): Promise<void> => {
    await button('Save').click()
    await button('Save').waitFor({ state: 'detached' })
  }

  await t.test('choices, numbers and lists of the swarm are saved with their types', async () => {
    await open('')
    await control('voters.max').selectOption('3')
    await save()
    await control('projects').fill('example.org/acme/*, example.org/tools')
    await save()
    await row('deletes.keep').getByText('seconds').waitFor()
    const values = await Promise.all(['voters.max', 'projects'].map((key) => group.get('alpha', key)))
    assert.deepEqual(
      values.map(({ body }) => body.value),
      [3, ['example.org/acme/*', 'example.org/tools']],
    )
    await sees('Most deciding nodes set to 3')
    assert.deepEqual(await barriersOf(page), [])
  })

  await t.test('a setting of the swarm that changed during the edit is not overwritten', async () => {
    await control('deletes.keep').fill('100')
    await call('PUT', '/v1/settings/deletes.keep', { value: 200 })
    await row('deletes.keep').getByRole('button', { name: 'Save' }).click()
    await sees('was changed while')
    await button('Cancel').click()
    await page.getByRole('alert').waitFor({ state: 'detached' })
    await until('the other value is shown', async () => (await control('deletes.keep').inputValue()) === '200')
  })

  await t.test('settings of the node are saved for the next start, and return to their defaults', async () => {
    await open('node')
    await control('log.level').selectOption('debug')
    await save()
    await control('discovery.dht').check()
    await save()
    await row('with').getByLabel('memory').check()
    await save()
    await sees('to apply: Distributed hash table, Modules, Log level')
    assert.match(await fileText(), /level: debug[^]*dht: true[^]*with:\s+- memory/)
    assert.deepEqual(await barriersOf(page), [])
    for (const key of ['log.level', 'discovery.dht', 'with'])
      await row(key).getByRole('button', { name: 'Use the default' }).click()
    await page.getByText('to apply:').waitFor({ state: 'detached' })
  })

  await t.test('a saved value that a flag overrides is shown, and the flag is named', async () => {
    await control('coordination.timing').selectOption('wan')
    await save()
    await sees('Saved, but --timing keeps it at lan')
    assert.equal(await control('coordination.timing').inputValue(), 'wan')
    await write('coordination.timing', null)
  })

  await t.test('the name is not offered, and what would break the next start is refused', async () => {
    await open('node')
    assert.ok(await control('name').isDisabled())
    const before = await fileText()
    await control('tokenFile').fill(join(home.dir, 'missing'))
    await button('Save').click()
    await sees('"File with the token": there is no file')
    assert.equal(await control('tokenFile').getAttribute('aria-invalid'), 'true')
    const refused = {
      'name: omega': /new, empty node/,
      'token: nonsense': /token/,
      'adviser: { keyFile: key.txt }': /no file key\.txt/,
      'api: { listen: [192.0.2.1] }': /no valid API key/,
    }
    for (const [text, why] of Object.entries(refused)) {
      const { body } = await group.call<{ detail: string }>('alpha', 'PUT', '/v1/config/file', { text })
      assert.match(body.detail, why)
    }
    assert.equal(await fileText(), before)
  })

  await t.test('a role that comes from the certificate needs no restart', async () => {
    const json = await call<{ settings: { key: string }[] }>('GET', '/v1/config')
    json.settings = json.settings.map((one) =>
      one.key === 'role' ? { ...one, value: 'worker', from: 'default' } : one,
    )
    await context.route('**/v1/config', (route) => route.fulfill({ json }))
    await open('node')
    assert.equal(await control('role').inputValue(), 'worker')
    await context.unroute('**/v1/config')
    assert.equal(await page.getByText('to apply:').count(), 0)
  })

  await t.test('a fault that the file has already does not block other changes', async () => {
    await home.cli(['config', 'set', 'tokenFile', join(home.dir, 'missing')])
    await write('backup.keep', '3')
    await write('tokenFile', null)
  })

  await t.test(
    'an earlier version shows its difference, and is restored although a newer one has arrived',
    async () => {
      for (const value of ['rust', 'java']) await write('specialize', value)
      await open('node')
      const version = page.getByRole('listitem').filter({ hasText: 'Topics specialize: java → rust' })
      const restore = await version.getByRole('button').elementHandle()
      await write('specialize', 'ruby')
      await restore?.click()
      await until('it is restored', async () => (await control('specialize').inputValue()) === 'rust')
    },
  )

  await t.test('a filter keeps an edit, and a secret is neither shown nor overwritten by its mask', async () => {
    for (const value of ['first-secret', 'second-secret', 'third-secret']) await write('adviser.key', value)
    await open('node')
    await control('adviser.key').fill('(set)x')
    await page.getByLabel('Filter').fill('beacon')
    await row('role').waitFor({ state: 'detached' })
    await button('Save').click()
    await sees('The secret is hidden')
    const { text: _text, ...shown } = await call<{ text: string }>('GET', '/v1/config/file')
    assert.doesNotMatch(JSON.stringify(shown), /-secret/)
  })

  await t.test('the text of the file survives a change from elsewhere, and typing while it is saved', async () => {
    await open('node')
    await page.getByText('Edit the file as text').click()
    const field = page.getByLabel('Settings file', { exact: true })
    await field.fill('specialize: [go]\n')
    await write('adviser.key', null)
    await button('Check and save').click()
    await sees('The file was changed while')
    await page.route('**/v1/config/file', async (route) => {
      if (route.request().method() === 'PUT') await field.fill('specialize: [go, php]\n')
      await route.continue()
    })
    await button('Check and save').click()
    await until('it is saved', async () => (await control('specialize').inputValue()) === 'go')
    assert.equal(await field.inputValue(), 'specialize: [go, php]\n')
  })

  await t.test('a key says where and how long it works, its example runs, and its secret goes with it', async () => {
    await open('keys')
    await page.getByLabel('Label').fill('ci')
    await page.getByLabel('Expires after').selectOption('7')
    await button('Create a key').dblclick()
    await sees(/It works on alpha until \w+ \d+/)
    const [KEY = '', example = ''] = await page.locator('pre').allInnerTexts()
    const reply = execFileSync('sh', ['-c', `${example} --silent --noproxy '*'`], { env: { ...process.env, KEY } })
    assert.deepEqual((JSON.parse(String(reply)) as { items: unknown }).items, [])
    const { keys } = await call<{ keys: Record<'created' | 'expires' | 'name', string>[] }>('GET', '/v1/keys')
    const days = keys.flatMap((key) =>
      key.name === 'ci' ? (Date.parse(key.expires) - Date.parse(key.created)) / 86_400_000 : [],
    )
    assert.deepEqual(days.map(Math.round), [7])
    assert.deepEqual(await barriersOf(page), [])
    await button('Revoke').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click()
    await page.getByText(KEY).waitFor({ state: 'detached' })
  })

  await t.test('a personality survives other buttons, and can be saved after a conflict', async () => {
    await open('voices')
    await button('Edit terse').click()
    await page.getByLabel('Description').fill('mine')
    for (const name of ['Edit pirate', 'Sign out']) {
      await button(name).click()
      await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click()
    }
    const { personality } = await call<{ personality: object }>('GET', '/v1/personalities/terse')
    await call('PUT', '/v1/personalities/terse', { ...personality, description: 'theirs' })
    await button('Save for the swarm').click()
    await sees('terse was changed while')
    await button('Save for the swarm').click()
    await row('terse').getByText('mine').waitFor()
  })

  await t.test('a new personality has a sample, and is active only on a node with the module', async () => {
    await button('New personality').click()
    await page.getByLabel('Name').fill('gardener')
    await page.getByLabel('Description').fill('Someone who lets things grow.')
    await page.getByLabel('When a fix is known').fill('This one has blossomed before.')
    assert.deepEqual(await barriersOf(page), [])
    await button('Save for the swarm').click()
    await row('gardener').getByText('This one has blossomed before.').waitFor()
    await row('gardener').getByRole('button', { name: 'Use for the swarm' }).click()
    await row('gardener').getByText('chosen, but off on this node').waitFor()
    await page.getByRole('link', { name: 'Turn the module on' }).click()
    await row('with').waitFor()
    await group.start('beta', '--with', 'personality')
    await page.goto(await linkOf('beta'))
    await page.getByRole('link', { name: 'Settings' }).click()
    await page.getByRole('link', { name: 'Personalities' }).click()
    await row('gardener').getByText('active', { exact: true }).waitFor()
  })

  await t.test('a value that was set on another node can be set again', async () => {
    await until('beta changes a setting', async () => {
      await group.call('beta', 'PUT', '/v1/settings/x.colour', { value: 'red' })
      return (await group.get('alpha', 'x.colour')).body.value === 'red'
    })
    await call('PUT', '/v1/settings/x.colour', { value: 'blue' })
    await open('')
    await page
      .getByRole('listitem')
      .filter({ hasText: /"red".*on beta/ })
      .first()
      .getByRole('button')
      .click()
    await until('it is set', async () => (await control('x.colour').inputValue()) === '"red"')
  })
})
