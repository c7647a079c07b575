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
  await home.startWith({ MCP_SWARM_STARTER: 'true' }, 'anna', '--no-beacon', '--no-mdns', '--with', 'memory')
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

  await t.test('edit changes a guide with the flags that shared it', async () => {
    const { id } = await share('--title', 'Add a tenant', '--step', 'Create it', '--step', 'Test it')
    const edited = async (...flags: readonly string[]) => {
      const { code, stderr } = await home.cli(['knowledge', 'edit', id, ...flags])
      assert.equal(code, 0, stderr)
      return home.ask<{ guide: { goal: string; steps: { verify?: { run: string } }[] }; solution?: object }>(
        `/v1/items/${id}`,
      )
    }
    const checked = await edited('--verify', 'npm test')
    assert.deepEqual(
      checked.guide.steps.map(({ verify }) => verify?.run),
      [undefined, 'npm test'],
    )
    assert.equal(checked.solution, undefined)
    await edited('--cause', 'tenants share a database')
    const renamed = await edited('--title', 'Add a customer', '--verify', '')
    assert.equal(renamed.guide.goal, 'Add a customer')
    assert.deepEqual(renamed.solution, { action: 'Add a customer', cause: 'tenants share a database' })
    assert.equal(renamed.guide.steps[1]?.verify, undefined)
  })

  await t.test('share names input that it saves unasked, and flags that it does not save', async () => {
    const looped = await home.cli(['share', '--title', 'Set up alpha', '--step', 'Do it'], { input: 'beta\ngamma\n' })
    assert.match(looped.stderr, /^standard input is taken as the error.*< \/dev\/null/m)
    const { stderr } = await home.cli([
      'share',
      '--text',
      'Rotate it',
      '--done-when',
      'it is new',
      '--response',
      'yes',
    ])
    assert.match(stderr, /^not saved: .*--done-when.*\nnot saved: --response/)
    assert.match((await home.cli(['share', '--step', 'Do it'])).stderr, /next: Add --title/)
  })

  await t.test('a fold that is refused changes nothing', async () => {
    const unrelated = 'fatal: refusing to merge unrelated histories'
    const builtIn = (await knownFor(unrelated))[0]?.id ?? ''
    const { id } = await share('--error', 'Error: heron workspace belongs to another account', '--action', 'Reset it')
    assert.match((await home.cli(['knowledge', 'fold', builtIn, '--into', id])).stderr, /is built into mcp-swarm/)
    assert.equal((await home.ask<{ trust: { folded?: true } }>(`/v1/items/${id}`)).trust.folded, undefined)

    const body = {
      error: 'Error: heron service is not registered',
      action: 'Register it',
      applies: { os: ['win32'] },
    }
    const other = await home.ask<{ id: string }>('/v1/items', { body })
    assert.match((await home.cli(['knowledge', 'fold', id, '--into', other.id])).stderr, /is only for win32/)
  })

  await t.test('a pitfall comes before the built-in fix, and does not hide it', async () => {
    const error = 'Error: ENOSPC: System limit for number of file watchers reached'
    const builtIn = (await knownFor(error))[0]?.id
    const { id } = await share('--kind', 'pitfall', '--error', error, '--action', 'Freeing disk space does not help')
    assert.deepEqual(
      (await knownFor(error)).map((fix) => fix.id),
      [id, builtIn],
    )
  })

  await t.test('forecast leaves out a fix that has failed', async () => {
    const error = 'TypeError: yarb.render is not a function'
    const body = { error, action: 'Call yarb.draw', applies: { packages: { yarb: '>=2' } } }
    const { id } = await home.ask<{ id: string }>('/v1/items', { body })
    const forecast = async () =>
      JSON.stringify(await home.ask('/v1/forecast', { body: { packages: { yarb: { from: '1.0.0', to: '2.0.0' } } } }))
    assert.ok((await forecast()).includes(id))
    await home.json(['outcome', id, 'failed', '--verified'])
    assert.ok(!(await forecast()).includes(id))
  })

  await t.test('a part that is split from a pitfall is a pitfall', async () => {
    const { id } = await share('--kind', 'pitfall', '--error', 'Error: the ledger is locked', '--action', 'Wait')
    const flags = ['--error-file', '-', '--action', 'Do not delete the lock']
    const part = await home.json<{ id: string }>(['knowledge', 'split', id, ...flags], {
      input: 'Error: the journal of invoices has a stale lock',
    })
    assert.equal((await home.ask<{ kind: string }>(`/v1/items/${part.id}`)).kind, 'pitfall')
  })

  await t.test('ci says what to avoid', async () => {
    const error = 'Error: thumbnail worker lost its scratch folder'
    await share('--error', error, '--action', 'Create the folder', '--avoid', 'a restart')
    const { stdout } = await home.cli(['ci', '--', 'sh', '-c', `echo '${error}'; exit 1`], {
      env: { GITHUB_ACTIONS: 'true' },
    })
    assert.match(stdout, /^::error title=Known fix.*Avoid: a restart/m)
  })

  await t.test('import names the command for a backup', async () => {
    const backup = join(home.dir, 'backup.db')
    await home.json(['backup', backup])
    assert.match((await home.cli(['import', backup])).stderr, /mcp-swarm restore FILE/)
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
