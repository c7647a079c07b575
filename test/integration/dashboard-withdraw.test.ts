import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Locator } from 'playwright-core'
import { openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home, until } from '../support/cli.ts'

/** Makes a clone whose `./check.sh` fails until `./setup.sh` has run. */
function cloneIn(folder: string): string {
  const cwd = join(folder, 'ledger')
  mkdirSync(cwd)
  const files = {
    '.gitignore': 'build\n',
    'setup.sh': '#!/bin/sh\nmkdir build\n',
    'check.sh': '#!/bin/sh\ntest -d build || { echo "Error: the ledger is out of balance" >&2; exit 1; }\n',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text, { mode: 0o755 })
  const script = 'git init -q && git remote add origin https://git.example.com/acme/ledger.git && git add -A'
  execFileSync('sh', ['-c', script], { cwd })
  return cwd
}

test('dashboard: fixes are taken back while a node is offline', { skip: whyNoBrowser() }, async (t) => {
  const home = new Home(t)
  const env = { MCP_SWARM_SWARM_HOSTS: '127.0.0.1' }
  const start = (name: string) => home.startWith(env, name, '--no-mdns', '--no-beacon')
  const { node } = await start('alpha')
  const [browser] = await Promise.all([openBrowser(t), start('beta')])
  const cwd = cloneIn(home.dir)
  const cli = (...args: string[]) => home.cli(args, { cwd, env: { MCP_SWARM_NAME: 'alpha' } })
  const itemsOfBeta = async (): Promise<number> => (await home.status('beta')).knowledge.items
  const page = await browser.newPage()
  page.setDefaultTimeout(15_000)
  await page.goto((await cli('dashboard', '--print')).stdout.trim())
  const open = (name: string): Promise<void> => page.getByRole('link', { name, exact: true }).click()
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true })
  const waiting = page.getByText('Waiting for beta to erase')

  await t.test('the offline node is named until it has erased, also after a reload', async () => {
    await cli('project', 'share')
    for (const command of ['./check.sh', './setup.sh', './check.sh']) await cli('run', '--', command)
    await until('beta has the fix', async () => (await itemsOfBeta()) === 1)
    await home.cli(['stop', '--name', 'beta'])
    await open('Projects')
    await page.getByRole('switch').click()
    await button('Take them back').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Take them back' }).click()
    await waiting.waitFor()
    await page.reload()
    await waiting.waitFor()
    assert.equal(await button('Take them back').count(), 0)
    await start('beta')
    await waiting.waitFor({ state: 'detached' })
    assert.equal(await itemsOfBeta(), 0)
  })

  await t.test('a fix that is written for a recurring error is known for its values, and its row goes', async () => {
    const error = "Error: the schema version '4.2' of /srv/shop/schema.json is not supported"
    const resolve = () => home.ask<{ verdict: string }>('/v1/resolve', { name: 'alpha', body: { error } })
    await until('the error recurs', async () => {
      await resolve()
      const { errors } = await home.ask<{ errors: { count: number; message: string }[] }>('/v1/report', {
        name: 'alpha',
      })
      return errors.some(({ count, message }) => count > 1 && message.includes('schema'))
    })
    await open('Home')
    await page.getByRole('listitem').filter({ hasText: 'schema' }).getByRole('button').click()
    const draft = await page
      .getByRole('textbox')
      .evaluateAll((all) =>
        all.map((one) => (one as unknown as { value: string }).value).find((text) => text.includes('schema')),
      )
    await home.ask('/v1/items', { name: 'alpha', body: { error: draft, action: 'Upgrade the validator.' } })
    const { errors } = await home.ask<{ errors: { known: boolean; message: string }[] }>('/v1/report', {
      name: 'alpha',
    })
    assert.equal(errors.find(({ message }) => message.includes('schema'))?.known, true)
    assert.match(draft ?? '', /'4\.2'/)
    assert.equal((await resolve()).verdict, 'known')
  })

  await t.test('the figures of a node that was killed are marked as old', async () => {
    await open('Nodes')
    await page.getByText('2 of 2 online').waitFor()
    process.kill(node.pid, 'SIGKILL')
    await page.getByText('The figures below are old').waitFor()
    assert.equal(await page.locator('.state.good').count(), 0)
  })
})
