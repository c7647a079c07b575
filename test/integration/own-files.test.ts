import assert from 'node:assert/strict'
import { globSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

function plant(root: string, files: readonly string[]): void {
  for (const file of files) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), 'mine')
  }
}

const filesIn = (root: string): readonly string[] =>
  globSync(['**', '**/.*', '**/.*/*'], { cwd: root })
    .filter((file) => statSync(join(root, file)).isFile())
    .sort()

const variablesOf = ({ dir }: Home) => ({ HOME: dir, TMPDIR: dir, XDG_STATE_HOME: dir })

test('start and uninstall refuse a folder with other content under our names, and change nothing', async (t) => {
  const home = new Home(t)
  const data = join(home.dir, 'data')
  const mine = ['nodes/web1/host.yaml', 'program/main.c', 'registry/images.txt']
  plant(data, mine)
  for (const command of [['start'], ['start', '--detach'], ['uninstall', '--yes']]) {
    const { code, stderr } = await home.cli([...command, '--state-dir', data], { env: variablesOf(home) })
    assert.equal(code, 1)
    assert.match(stderr, /did not make .*data\/nodes\/web1.*\n {2}next: .*--state-dir .*data\/mcp-swarm\n/)
    assert.deepEqual(filesIn(data), mine)
  }
})

test("uninstall removes all that a node made, and names the user's files among them", async (t) => {
  const home = new Home(t)
  const [data, settings] = [join(home.dir, 'data'), join(home.dir, 'config/mcp-swarm')]
  const env = { ...variablesOf(home), MCP_SWARM_STATE_DIR: data }
  const succeed = async (...args: string[]): Promise<string> => {
    const { code, stderr, stdout } = await home.cli(args, { env })
    assert.equal(code, 0, stderr)
    return stdout
  }
  plant(data, ['notes.md'])
  for (const level of ['warn', 'info']) await succeed('config', 'set', 'log.level', level)
  const node = home.spawn(['start', '--name', 'alpha', '--no-beacon', '--no-mdns'], env)
  await until('the node runs', () => node.output().includes('alpha started in'))
  await succeed('backup')
  const mine = [
    'nodes/alpha/backups/before-upgrade.backup',
    'nodes/alpha/knowledge.db.bak',
    'nodes/web1/node.key',
    'program/main.c',
    'registry/images.json',
    'swarm.json.mine',
  ]
  plant(data, mine)
  plant(settings, ['my-tls.key'])
  const output = await succeed('uninstall', '--yes')
  assert.deepEqual(filesIn(data), [...mine, 'notes.md'].sort())
  assert.deepEqual(filesIn(settings), ['my-tls.key'])
  assert.match(output, /did not make them:\n[^]*knowledge\.db\.bak\n[^]*my-tls\.key\n/)
})
