import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

const pageOf = (way: string): string => `# Troubleshooting
Ask ${way}.
## Ledger
\`\`\`
Error: the ledger cannot be opened
\`\`\`
Unseal it ${way}.
## Adding a service
1. Copy the template ${way}.
2. Start it.
`

test('a page finds its items without the files of earlier imports, as on another machine', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-beacon', '--no-mdns')
  let clones = 0
  const imported = async (way: string, repository?: string): Promise<string> => {
    const folder = join(home.dir, `clone-${clones++}`)
    mkdirSync(join(folder, 'docs'), { recursive: true })
    if (repository) {
      execFileSync('git', ['init', '-q', folder])
      execFileSync('git', ['-C', folder, 'remote', 'add', 'origin', `git@git.example:team/${repository}.git`])
    }
    writeFileSync(join(folder, 'docs/help.md'), pageOf(way))
    rmSync(join(home.dir, 'nodes/alpha/imports'), { recursive: true, force: true })
    return (await home.cli(['import', clones % 2 === 0 ? folder : join(folder, 'docs/help.md')])).stdout
  }

  await imported('first', 'app')
  assert.match(await imported('second', 'app'), /^imported 0 new items and 3 newer versions/)
  assert.match(await imported('second', 'app'), /^imported 0 new items from 1 page; 3 known already/)
  await imported('third', 'app')
  assert.match(await imported('second', 'app'), /kept because newer or deleted here: 3/, 'an older checkout')
  assert.match(await imported('elsewhere', 'shop'), /^imported 3 new items from/)

  await imported('loose')
  assert.match(await imported('unrelated'), /^imported 3 new items from/, 'an equal file name is not enough')
})

test('an import that conflicts with the text of a colleague says so', async (t) => {
  const [ana, ben] = [new Home(t), new Home(t)]
  await ana.start('ana', '--no-beacon', '--no-mdns')
  const { token } = await ana.json<{ token: string }>(['token', 'new'])
  await ben.startWith({ MCP_SWARM_TOKEN: token }, 'ben', '--no-beacon', '--no-mdns')
  const imported = async (home: Home, way: string): Promise<string> => {
    writeFileSync(join(home.dir, 'help.md'), pageOf(way))
    return (await home.cli(['import', 'help.md'])).stderr
  }
  await imported(ana, 'first')
  await until('ben has the items', async () => (await ben.status()).knowledge.items === 3)
  await imported(ben, 'first')
  assert.doesNotMatch(await imported(ana, 'second'), /conflicts/)
  assert.match(await imported(ben, 'on a branch'), /"Ledger" has another version.*knowledge conflicts k_/)
})
