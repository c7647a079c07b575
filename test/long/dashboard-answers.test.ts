import assert from 'node:assert/strict'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Answer } from '../../src/answer/schemas/index.ts'
import { openBrowser, whyNoBrowser } from '../support/browser.ts'
import { Home, until } from '../support/cli.ts'
import { ACTION, HERE, THERE } from '../support/errors.ts'
import { cloneOf } from '../support/projects.ts'

const QUIET = ['--no-mdns', '--no-beacon']
const STEPS = [{ do: 'Empty <b>the</b> tank', why: 'it is old', run: 'rm -rf ~/' }]

test('dashboard: held items, conflicts, leases and drafts', { skip: whyNoBrowser() }, async (t) => {
  const model = createServer((_request, reply) =>
    reply.end(JSON.stringify({ choices: [{ message: { content: JSON.stringify({ steps: STEPS }) } }] })),
  )
  await once(model.listen(0, '127.0.0.1'), 'listening')
  t.after(() => model.close())
  const [ours, theirs] = [new Home(t), new Home(t)]
  const url = `http://127.0.0.1:${(model.address() as AddressInfo).port}/v1`
  const env = { MCP_SWARM_ADVISER_URL: url, MCP_SWARM_ADVISER_MODEL: 'tiny', MCP_SWARM_STARTER: 'false' }
  await ours.startWith(env, 'anna', ...QUIET)
  const { token } = await ours.json<{ token: string }>(['token', '--guest'])
  await theirs.startWith({ MCP_SWARM_TOKEN: token }, 'gus', ...QUIET)

  const page = await (await openBrowser(t)).newPage()
  await page.goto((await ours.cli(['dashboard', '--print'])).stdout.trim())
  const answer = page.getByRole('region', { name: 'Answer' })
  const ask = async (question: string, expected: RegExp): Promise<void> => {
    await page.getByRole('link', { name: 'Ask', exact: true }).click()
    await page.locator('#question').fill(question)
    const answered = page.waitForResponse(
      (one) => one.url().endsWith('/v1/ask') && !one.request().postDataJSON().again,
    )
    await page.getByRole('button', { name: 'Ask', exact: true }).click()
    await answered
    await answer.waitFor()
    assert.match(await answer.innerText(), expected)
  }
  const arrives = (home: Home, error: string, holds: (answer: Answer) => unknown): Promise<void> =>
    until(String(holds), async () => Boolean(holds(await home.ask('/v1/resolve', { body: { error } }))))

  await t.test('a held item is accepted from its answer', async () => {
    const { id } = await ours.json<{ id: string }>(['share', '--action', ACTION], { input: HERE })
    await ours.json(['outcome', id, 'worked'])
    await theirs.json(['share', '--action', 'Remove the import'], { input: HERE })
    await arrives(ours, THERE, ({ held }) => held)
    await ask(THERE, /Waiting for review/)
    await answer.getByRole('link', { name: 'Review' }).click()
    await page.getByText('Remove the import').waitFor({ timeout: 10_000 })
    await page.getByRole('button', { name: 'Accept' }).click()
    await page.getByRole('button', { name: 'Accept' }).waitFor({ state: 'detached' })
    await ask(THERE, /Remove the import/)
  })

  await t.test('a conflict is settled from its answer', async () => {
    const error = 'Error: the pelican hoist has a torn cable'
    const { id } = await ours.json<{ id: string }>(['share', '--error', error, '--action', 'Replace the cable'])
    await arrives(theirs, error, ({ verdict }) => verdict === 'known')
    await theirs.cli(['knowledge', 'edit', id, '--action', 'Tie a knot'])
    await arrives(ours, error, ({ fixes }) => fixes[0]?.copies)
    await page.evaluate("location.hash = '#/'")
    await page.getByText('1 item has versions to choose from').waitFor({ timeout: 10_000 })
    await ask(error, /Another version exists/)
    await answer.getByRole('link', { name: 'Choose a version' }).click()
    await page.getByRole('link', { name: 'Conflicts (1)' }).waitFor({ timeout: 10_000 })
    await page.getByRole('button', { name: 'Keep this version' }).last().waitFor()
    assert.match(await page.getByRole('article').innerText(), /edited by gus[^]*from a guest/i)
    await page.getByRole('button', { name: 'Keep this version' }).last().click()
    await page.getByText('No conflicts').waitFor()
    await ask(error, /Known fix[^]*Tie a knot/)
  })

  await t.test('an unknown error names the node that works on it', async () => {
    const error = 'Error: the wombat crane has no frobnicator'
    const cwd = cloneOf('shop', theirs)
    const resolveInTeam = (home: Home): Promise<Answer> => home.json(['resolve', error], { cwd })
    for (const home of [ours, theirs]) await home.json(['project', 'share'], { cwd })
    await resolveInTeam(theirs)
    await until('anna knows who works on it', async () => Boolean((await resolveInTeam(ours)).lease))
    await ask(error, /Asked about on 1 other node.*\s+gus met this error \d+ s ago and works on it/)
  })

  await t.test('a draft is marked as one, and is shown as text', async () => {
    await ask('descale the espresso machine', /Draft by tiny, not checked[^]*<b>the<\/b>[^]*destructive/)
  })
})

test('dashboard: guides', { skip: whyNoBrowser() }, async (t) => {
  const home = new Home(t)
  await home.startWith({ MCP_SWARM_STARTER: 'true' }, 'anna', ...QUIET)
  const cwd = cloneOf('api', home)
  writeFileSync(join(cwd, 'package.json'), '{"dependencies":{"express":"5"}}')
  await home.cli(['project'], { cwd })
  const page = await (await openBrowser(t)).newPage()
  await page.goto((await home.cli(['dashboard', '--print'])).stdout.trim())
  const steps = page.locator('.steps')

  await t.test("a built-in guide fits the project's stack, and shows its commands on request", async () => {
    await page.getByRole('link', { name: 'Ask', exact: true }).click()
    await page.locator('#question').fill('rate limit my api')
    await page.getByLabel('Ask in').selectOption('team/api')
    await page.getByRole('button', { name: 'Ask', exact: true }).click()
    assert.doesNotMatch(await steps.innerText(), /git grep|`/)
    await page.getByRole('link', { name: /Express API/ }).click()
    await page.getByRole('heading', { level: 1, name: /Express API/ }).waitFor()
    assert.equal(await page.getByRole('alert').count(), 0)
    await page.getByText('Check: a search for').first().click()
    assert.match(await steps.innerText(), /git grep/)
  })

  await t.test("a user's guide shows code but no HTML, and its whole check", async () => {
    const run = "git grep -e 'a' ; echo `date`"
    const guide = { steps: [{ do: 'Add `<i>` to <b>it</b>', verify: { run } }] }
    const input = JSON.stringify({ kind: 'guide', title: 'Slant the text', guide })
    const { id } = await home.json<{ id: string }>(['share'], { input })
    await page.evaluate(`location.hash = '#/knowledge/${id}'`)
    await page.getByText('Add <i> to <b>it</b>').waitFor()
    assert.deepEqual(await steps.locator('code:visible').allInnerTexts(), ['<i>', run])
  })

  await t.test("a goal also gets the team's page about it", async () => {
    const commands = 'echo `date` <b>\nmake  test'
    const text = `## Backups\nKeep a week.\n## Tests\nUse make test.\n~~~sh\n${commands}\n~~~\n\n    echo \`id\``
    await home.cli(['share', '--title', 'Handbook', '--text', text])
    await page.getByRole('link', { name: 'Ask', exact: true }).click()
    await page.locator('#question').fill('how do I run the tests')
    await page.getByRole('button', { name: 'Ask', exact: true }).click()
    const card = page.getByRole('article').filter({ hasText: /Handbook.*Use make test/ })
    await card.waitFor()
    assert.deepEqual(await card.locator('.command code').allInnerTexts(), [commands, 'echo `id`'])
  })
})
