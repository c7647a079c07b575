import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

/* One command must not silently undo what another has added to an item. */

const RENDER = 'TypeError: gallery.render is not a function'
const PRELOAD = 'Error: lightbox preloader gave up early'

test('details of items survive other commands', async (t) => {
  const home = new Home(t)
  await home.start('anna', '--no-beacon', '--no-mdns', '--with', 'memory')
  const share = (...flags: readonly string[]) => home.json<{ id: string }>(['share', ...flags])
  const knownFor = async (error: string) =>
    (await home.ask<{ fixes: readonly { id: string }[] }>('/v1/resolve', { body: { error, strict: true } })).fixes
  const docs = join(home.dir, 'docs')
  mkdirSync(docs)
  const importing = (text: string, ...flags: readonly string[]) => {
    writeFileSync(join(docs, 'problems.md'), `# Problems\n\nWhat we have met.\n\n${text}`)
    return home.cli(['import', docs, ...flags])
  }

  await t.test('a changed section keeps the cause that was added to its item', async () => {
    await importing(`## \`${RENDER}\`\n\nRun \`make gallery\`.\n`)
    const id = (await knownFor(RENDER))[0]?.id ?? ''
    await home.json(['knowledge', 'edit', id, '--cause', 'an old bundle'])
    await importing(`## \`${RENDER}\`\n\nRun \`make bundle\`.\n`)
    const { solution } = await home.ask<{ solution: object }>(`/v1/items/${id}`)
    assert.deepEqual(solution, { cause: 'an old bundle', action: 'Run `make bundle`.' })
  })

  await t.test('--prune leaves an item that another was folded into, and the fold can be undone', async () => {
    const into = (await knownFor(RENDER))[0]?.id ?? ''
    const { id } = await share('--error', PRELOAD, '--action', 'Build the bundle')
    await home.json(['knowledge', 'fold', id, '--into', into])
    assert.match((await importing('', '--prune')).stderr, /stays because/)
    await until('the folded error is found', async () => (await knownFor(PRELOAD))[0]?.id === into)

    await home.json(['knowledge', 'restore', id])
    await home.json(['outcome', into, 'inapplicable', '--error-file', '-'], { input: PRELOAD })
    await until('only the first is known', async () => (await knownFor(PRELOAD)).map((fix) => fix.id).join() === id)
  })

  await t.test('--prune names the fold if nothing else keeps the item', async () => {
    const [own, other] = ["KeyError: 'SHOP_REGION'", 'Error: the region of the shop is not configured']
    await importing(`## \`${own}\`\n\nSet SHOP_REGION to eu.\n`)
    const into = (await knownFor(own))[0]?.id ?? ''
    await home.json(['knowledge', 'fold', (await share('--error', other, '--action', 'Set it')).id, '--into', into])
    assert.match((await importing('', '--prune')).stderr, /stays because another item was folded into it/)
  })

  await t.test('edit --step keeps the checks of unchanged steps, and names those that are lost', async () => {
    const steps = ['Register it', 'Test it'].map((text) => ({ do: text, pitfalls: [`a trap of: ${text}`] }))
    const { id } = await home.ask<{ id: string }>('/v1/items', {
      body: { kind: 'guide', title: 'Add a provider', guide: { steps } },
    })
    const { stderr } = await home.cli(['knowledge', 'edit', id, '--step', 'Register it', '--step', 'Test it twice'])
    assert.match(stderr, /^step 2 loses its pitfalls/m)
    const { guide } = await home.ask<{ guide: { steps: object } }>(`/v1/items/${id}`)
    assert.deepEqual(guide.steps, [
      { id: 'step-1', ...steps[0] },
      { id: 'step-2', do: 'Test it twice' },
    ])
  })

  await t.test('a pitfall is not folded into a fix, remembered as advice, or called a fix by ci', async () => {
    const error = 'Error: coupon cache warmer hit a stale manifest'
    const fix = await share('--error', error, '--action', 'Flush it', '--run', 'make flush-all')
    const { id } = await share('--kind', 'pitfall', '--error', error, '--action', 'Do not run `make flush-all`')
    assert.match(
      (await home.cli(['knowledge', 'fold', id, '--into', fix.id])).stderr,
      /only one of the items is a pitfall/,
    )
    const { stdout } = await home.cli(['ci', '--', 'sh', '-c', `echo '${error}'; exit 1`], {
      env: { GITHUB_ACTIONS: 'true' },
    })
    assert.match(stdout, /^::error title=Known pitfall/m)
    await knownFor(error)
    // Memories are stored in order, so a later one shows that the first is not on its way.
    await knownFor(RENDER)
    const remembered = async () => (await home.cli(['memory', 'export'])).stdout
    await until('the later answer is remembered', async () => (await remembered()).includes('make bundle'))
    assert.doesNotMatch(await remembered(), /flush-all/)
  })
})
