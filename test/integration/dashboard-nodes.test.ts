import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Locator } from 'playwright-core'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home, until } from '../support/cli.ts'

test('dashboard: a machine is approved, and revoked while it is offline', { skip: whyNoBrowser() }, async (t) => {
  const [ours, theirs] = [new Home(t), new Home(t)]
  await ours.start('alpha')
  const [browser] = await Promise.all([openBrowser(t), theirs.start('beta')])
  const page = await browser.newPage()
  page.setDefaultTimeout(15_000)
  const signIn = async (home: Home): Promise<unknown> =>
    page.goto((await home.cli(['dashboard', '--print'])).stdout.trim())
  const button = (name: string): Locator => page.getByRole('button', { name, exact: true })
  const sees = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor()

  await t.test('a waiting machine shows its words, and can be approved after it was ignored', async () => {
    await signIn(ours)
    await page.getByRole('link', { name: 'A machine waits for approval' }).first().click()
    await until('both show the same words', async () => {
      const { swarm } = await theirs.status<{ swarm: { waiting: { words: string | null } | null } }>()
      return swarm.waiting?.words === (await page.locator('.words').innerText())
    })
    await button('Ignore').click()
    await button('Approve').waitFor({ state: 'detached' })
    await button('Stop ignoring').click()
    await button('Approve').waitFor()
    assert.deepEqual(await barriersOf(page), [])
    await button('Approve').click()
    await until('beta is a member', async () => (await ours.status()).swarm.nodes === 2)
    await page.getByRole('row', { name: /beta.*online/ }).waitFor()
  })

  await t.test('a member that is offline since this node restarted can be revoked', async () => {
    await theirs.cli(['stop'])
    await ours.cli(['stop'])
    await ours.start('alpha')
    await signIn(ours)
    await page.getByRole('link', { name: 'Nodes', exact: true }).click()
    await page
      .getByRole('row', { name: /beta.*offline/ })
      .getByRole('link')
      .click()
    await sees('before alpha started')
    await button('Revoke').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click()
    await sees('beta is revoked.')
    await page.getByRole('link', { name: 'All nodes' }).click()
    await sees('1 of 1 online')
    await page.getByText('1 revoked machine').click()
    await page.getByRole('group', { name: 'Revoked' }).getByText('beta').waitFor()
    assert.match(JSON.stringify(await ours.ask('/v1/audit?action=member-revoked')), /"subject":"beta"/)
  })
})
