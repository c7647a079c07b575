import assert from 'node:assert/strict'
import { test } from 'node:test'
import { barriersOf, openBrowser, whyNoBrowser } from '../support/browser.ts'
import { until } from '../support/cli.ts'
import { ACTION, HERE } from '../support/errors.ts'
import { Group } from '../support/group.ts'

test('dashboard: Metrics counts the questions of all nodes, and names a gap', { skip: whyNoBrowser() }, async (t) => {
  const group = new Group(t)
  const [browser] = await Promise.all([openBrowser(t), group.startAll(['alpha', 'beta'])])
  await group.call('beta', 'POST', '/v1/items', { error: HERE, action: ACTION })
  for (let n = 0; n < 3; n++) await group.call('beta', 'POST', '/v1/resolve', { error: HERE })
  await group.call('alpha', 'POST', '/v1/ask', { text: 'feed the wombat' })

  const page = await browser.newPage()
  await page.goto((await group.home.cli(['dashboard', '--print', '--name', 'alpha'])).stdout.trim())
  await page.getByRole('link', { name: 'Metrics' }).click()
  const shows = (figures: RegExp): Promise<void> =>
    until(`the page shows ${figures}`, async () => {
      // A return to the tab spares the wait for the next refresh.
      await page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
      return figures.test((await page.getByRole('main').innerText()).replaceAll(/\s+/g, ' '))
    })
  const ALL = /Questions 4 questions 75 % with a known answer ≤ [\d.]+ m?s median time ≤ [\d.]+ m?s for 95 %/

  await t.test("the page's own requests do not count", async () => {
    await shows(ALL)
    await shows(/alpha 1 0 % ≤ .* beta 3 100 % ≤ /)
    await page.getByRole('region', { name: 'Questions per minute' }).locator('canvas').waitFor()
    assert.deepEqual(await barriersOf(page), [])
  })

  await t.test('a dead node is named, and its counts return with it', async () => {
    await group.kill('beta')
    await shows(/No answer from beta, .* 1 question 0 %/)
    await group.start('beta')
    await shows(ALL)
  })
})
