import assert from 'node:assert/strict'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Group } from '../support/group.ts'
import { createRepository } from '../support/repository.ts'

const testOf = (name: string, check: string): string =>
  `require('node:test')('${name}', () => { if (${check}) throw new Error('it has gone wrong') })\n`

test("dashboard: Home and a project's page say what is broken", { skip: whyNoBrowser() }, async (t) => {
  const group = new Group(t)
  const [browser] = await Promise.all([openBrowser(t), group.start('alpha')])
  const luck = join(group.home.dir, 'unlucky')
  const {
    commit,
    git,
    root: cwd,
  } = createRepository(t, {
    'mail.js': "exports.greeting = 'Hello'",
    'shop.test.js':
      testOf('greets', "require('./mail').greeting !== 'Hello'") +
      testOf('sends in time', `require('fs').existsSync('${luck}')`),
  })
  git('remote', 'add', 'origin', 'https://git.example.com/acme/shop.git')
  const words = ['node', '--test-reporter=spec', 'shop.test.js']
  const run = () => group.home.cli(['run', ...words], { cwd })
  for (const isUnlucky of [true, false, true, false]) {
    if (isUnlucky) writeFileSync(luck, '')
    else rmSync(luck)
    await run()
  }
  commit({ 'mail.js': "exports.greeting = 'Hi'" })
  const culprit = `${git('rev-parse', '--short=7', 'HEAD').trim()} Change the shop`
  const { stdout: output } = await run()
  await group.home.cli(['why', ...words], { cwd })

  const page = await browser.newPage()
  await page.goto((await group.home.cli(['dashboard', '--print'])).stdout.trim())
  await page.getByRole('list', { name: 'Broken now' }).getByRole('link').click()
  const part = (name: string) => page.getByRole('region', { name })
  await part('Default branch').getByText(`Fails since ${culprit}`).waitFor()
  await part('Default branch').getByRole('img', { name: 'Failed in 3 of the last 5 runs' }).waitFor()
  await part('Failing and flaky tests').getByText('Flaky: failed 2 of 4 times').waitFor()
  await part('Failing and flaky tests').getByText(`Fails since ${culprit}`).waitFor()
  await part('Proven culprits').getByText(culprit).waitFor()
  assert.deepEqual(await barriersOf(page), [])

  await page.getByRole('link', { name: 'Ask' }).click()
  await page.getByLabel('Ask in').selectOption({ label: 'acme/shop' })
  await page.getByLabel('Question', { exact: true }).fill(output)
  await page.getByRole('button', { name: 'Ask' }).click()
  await page.getByText('proven by experiment').waitFor()
  await page.reload()
  await page.getByText('proven by experiment').waitFor()
})
