import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'

interface Listed {
  readonly id: string
  readonly text?: string
  readonly solution?: { readonly action: string }
  readonly guide?: { readonly steps: readonly { readonly do: string }[] }
}

const fix = (port: string, action: string): string =>
  `## Port\n\`\`\`\nError: ${port} is already in use\n\`\`\`\n${action}\n`
const guide = (step: string): string => `## Adding a service\n1. ${step}\n2. Start it.\n`

test('importing a page again updates the items of changed sections, and no others', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const imported = async (name: string, page: string, ...flags: string[]): Promise<string> => {
    writeFileSync(join(home.dir, name), page)
    const { code, stderr, stdout } = await home.cli(['import', name, ...flags])
    assert.equal(code, 0, stderr)
    return stdout + stderr
  }
  /** Returns the ids of all items by their advice. */
  const ids = async (): Promise<Record<string, string>> => {
    const { items } = await home.ask<{ items: readonly Listed[] }>('/v1/items')
    return Object.fromEntries(
      items.map((one) => [one.solution?.action ?? one.guide?.steps[0]?.do ?? one.text ?? '', one.id]),
    )
  }

  await imported('a.md', `old\n${fix('http', 'kill')}${guide('copy')}`)
  await imported('b.md', guide('other page'))
  const first = await ids()
  const second = `new\n${fix('smtp', 'inserted')}${fix('http', 'kill')}${guide('generate')}`
  assert.match(await imported('a.md', second), /^imported 1 new item and 2 newer versions/)
  const { inserted, ...updated } = await ids()
  const { copy, kill, old } = first
  assert.deepEqual(updated, { new: old, kill, generate: copy, 'other page': first['other page'] })

  await home.cli(['knowledge', 'delete', copy ?? '', '--yes'])
  await home.cli(['knowledge', 'edit', old ?? '', '--text', 'edited'])
  const said = await imported('a.md', `new\n${fix('http', 'kill')}${guide('generate')}`)
  assert.match(said, new RegExp(`newer or deleted here: 2[^]*removed or renamed.*delete ${inserted}\\n$`))

  const renamed = `${fix('ssh', 'third').replace('Port', 'Busy')}${guide('third').replace('a service', 'a job')}`
  await imported('d.md', `${fix('ssh', 'first')}${guide('first')}`)
  await imported('d.md', `${fix('ssh', 'third')}${guide('third')}`)
  assert.match(await imported('d.md', renamed), /^imported 0 new items and 2 newer versions.*\n$/)
  await imported('d.md', 'another branch')
  assert.match(await imported('d.md', renamed), /^imported 0 new items from/)
  assert.match(await imported('moved.md', renamed), /^imported 0 new items from/)

  await imported('copy.md', `${fix('ssh', 'third').replace('Port', 'Busy')}## More\ntext`)
  await imported('copy.md', `${fix('ssh', 'of the copy').replace('Port', 'Busy')}## More\ntext`)
  assert.match(await imported('d.md', renamed), /2 known already, 0 refused\n$/)

  mkdirSync(join(home.dir, 'folder'))
  for (const action of ['equal', 'changed']) {
    writeFileSync(join(home.dir, 'folder/a.md'), fix('ftp', action))
    writeFileSync(join(home.dir, 'folder/b.md'), fix('ftp', 'equal'))
    await home.cli(['import', 'folder'])
  }
  const { changed, equal } = await ids()
  assert.ok(changed && equal, 'a change on one page does not replace the equal section of another')

  await imported('e.md', 'monday')
  await imported('e.md', 'friday')
  assert.match(await imported('e.md', 'monday'), /^imported 0 new items from[^]*newer or deleted here: 1/)
  assert.match(await imported('e.md', 'monday', '--restore'), /^imported 0 new items and 1 newer version/)

  await imported('c.md', 'mine', '--visibility', 'private')
  await imported('c.md', 'published', '--visibility', 'private')
  const { mine, published = '' } = await ids()
  assert.equal(mine, undefined)
  await home.cli(['knowledge', 'publish', published])
  await imported('c.md', 'secret again', '--visibility', 'private')
  assert.equal((await ids())['published'], published, 'a private text does not replace a published one')
})
