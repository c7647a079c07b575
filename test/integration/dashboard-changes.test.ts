import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home, until } from '../support/cli.ts'
import { Group } from '../support/group.ts'
import { cloneOf } from '../support/projects.ts'

const SHOP = 'git.example/team/shop'
const PORT = 'Error: listen EADDRINUSE: address already in use :::3000'

interface Stored {
  readonly id: string
  readonly title: string
}

class HomeWithBuiltIns extends Home {
  override get env(): NodeJS.ProcessEnv {
    return { ...super.env, MCP_SWARM_STARTER: 'true' }
  }
}

test('dashboard: imports, conflicts and changes of other nodes', { skip: whyNoBrowser() }, async (t) => {
  const group = new Group(t, new HomeWithBuiltIns(t))
  const { home } = group
  await group.startAll(['a', 'b'])
  const call = async <Body = Stored>(method: string, path: string, body?: object, node = 'a'): Promise<Body> => {
    const reply = await group.call<Body>(node, method, `/v1/${path}`, body)
    assert.ok(reply.status < 300, JSON.stringify(reply.body))
    return reply.body
  }
  const cwd = cloneOf('shop', home)
  await home.cli(['project', 'share', '--name', 'a'], { cwd })

  const context = await (await openBrowser(t)).newContext()
  context.setDefaultTimeout(10_000)
  const page = await context.newPage()
  const signIn = async (): Promise<void> => {
    await page.goto('about:blank')
    await page.goto((await home.cli(['dashboard', '--print', '--name', 'a'])).stdout.trim())
    await page.locator('.connection.live').waitFor()
  }
  await signIn()
  const open = (path: string) => page.goto(`${new URL(page.url()).origin}/#/${path}`)
  const sees = (text: string) => page.getByText(text).first().waitFor()
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
  const field = (name: string) => page.getByLabel(name, { exact: true })
  const upload = async (name: string, text: string): Promise<void> => {
    await open('knowledge/transfer')
    await page.getByLabel('An export').setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })
  }

  await t.test('a page with numbered steps becomes a guide', async () => {
    await upload(
      'hoist.md',
      '# How to add a hoist\n\n1. Run `make hoist`.\n2. Mount the cable.\n3. Run `make lift`.\n',
    )
    await sees('1 item: 1 added.')
    assert.equal((await call<{ items: Stored[] }>('GET', 'items?kind=guide')).items[0]?.title, 'How to add a hoist')
  })

  await t.test("another swarm's project fix is assigned in its form, which marks a refused field", async () => {
    const error = 'Error: the ledger of the shop is locked'
    const scope = { visibility: 'project', project: `p_${'0'.repeat(32)}` }
    const item = {
      v: 1,
      kind: 'fix',
      title: 'Locked ledger',
      error: { sample: error },
      solution: { action: 'Unlock it' },
    }
    await upload('items.ndjson', JSON.stringify({ ...item, scope, provenance: { node: 'x', source: 'cli', at: 1 } }))
    await sees('choose who gets them')
    await page.getByRole('link', { name: item.title }).click()
    await field('Who gets it').selectOption(SHOP)
    await field('Title').fill('long '.repeat(60))
    await press('Save for all nodes')
    await sees('Not saved. Correct the marked field.')
    assert.equal(await field('Title').getAttribute('aria-invalid'), 'true')
    await sees('299 characters, at most')
    await field('Title').fill(item.title)
    await press('Save for all nodes')
    await sees('Only its project')
    await until('it answers', async () =>
      /Unlock it/.test((await home.cli(['resolve', error, '--name', 'a'], { cwd })).stdout),
    )
  })

  await t.test('an exported page that was edited is not counted as known', async () => {
    await home.cli(['export', '--markdown', 'fixes', '--name', 'a'], { cwd })
    const pages = globSync(join(cwd, 'fixes/**/*.md')).map((file) => readFileSync(file, 'utf8'))
    const text = pages.find((one) => one.includes('Unlock it')) ?? assert.fail()
    await upload('ledger.md', text)
    await sees('1 known already')
    await upload('ledger.md', text.replace('Unlock it', 'Wait for it'))
    await sees('the page differs from its item: ledger.md')
  })

  await t.test('a new item marks the refused field of a row', async () => {
    await open('knowledge/new')
    await field('Error').fill('Error: the crane has no hook')
    await field('Remedy').fill('Mount one')
    await press('Add: Command')
    await field('Run').fill('make '.repeat(2000))
    await press('Save')
    await page.locator('[aria-invalid=true]:focus').fill('make hook')
    await press('Save')
    await sees('Versions')
  })

  await t.test("the form of a built-in fix follows the team's version", async () => {
    const [{ id } = assert.fail()] = (await call<{ fixes: Stored[] }>('POST', 'resolve', { error: PORT })).fixes
    await open(`knowledge/${id}/edit`)
    await field('Remedy').fill('Stop the mock')
    const copy = await call('PATCH', `items/${id}`, { title: 'Our port' })
    await press("Save as the team's version")
    await sees('Save again')
    await press("Save as the team's version")
    await page.waitForURL(new RegExp(`${copy.id}$`))
    await open(`knowledge/${id}/edit`)
    assert.deepEqual(
      [await field('Title').inputValue(), await field('Remedy').inputValue()],
      ['Our port', 'Stop the mock'],
    )
  })

  await t.test('each part of a conflict comes from the side that changed it, and a choice holds', async () => {
    const { id } = await call('POST', 'items', {
      error: 'Error: the vault is sealed',
      action: 'Open it',
      cause: 'Age',
    })
    const { title } = await call('GET', `items/${id}`)
    const edit = (node: string, patch: object) => call('PATCH', `items/${id}`, patch, node)
    await until('b has it', async () => (await group.call('b', 'GET', `/v1/items/${id}`)).status === 200)
    await group.kill('a')
    await edit('b', { solution: { cause: 'Rust' } })
    await edit('b', { error: 'Error: the vault is rusted shut' })
    await group.kill('b')
    await group.start('a')
    await edit('a', { solution: { action: 'Oil it' } })
    await group.start('b')
    await until('they conflict', async () => JSON.stringify(await call('GET', 'conflicts')).includes(id))
    await signIn()
    await open('knowledge/conflicts')
    await page.getByRole('group', { name: 'Title' }).getByRole('radio', { name: 'sealed' }).check()
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme })
      assert.deepEqual(await barriersOf(page, 'color-contrast'), [])
    }
    await press('Combine the chosen parts')
    await sees('The conflict is resolved.')
    assert.partialDeepStrictEqual(await call('GET', `items/${id}`), {
      title,
      error: { sample: 'Error: the vault is rusted shut' },
      solution: { action: 'Oil it', cause: 'Rust' },
    })
  })
})
