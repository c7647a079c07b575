import assert from 'node:assert/strict'
import { chmodSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home } from '../support/cli.ts'

async function started(home: Home) {
  const { node } = await home.start('ana', '--no-beacon', '--no-mdns')
  const doctor = async (env = {}): Promise<string> => (await home.cli(['doctor', '--name', 'ana'], { env })).stdout
  return { doctor, home, pid: node.pid, file: (name: string) => join(home.dir, 'nodes', 'ana', name) }
}

test('doctor names the files that a start would refuse, and restart leaves the node running', async (t) => {
  const { doctor, file, home, pid } = await started(new Home(t))
  const env = { MCP_SWARM_WITH: 'memory', MCP_SWARM_MEMORY_URL_FILE: file('absent') }
  assert.match(await doctor(env), /a start would fail: memory.urlFile/)
  assert.equal((await home.cli(['restart'], { env })).code, 78)

  writeFileSync(file('node.key'), readFileSync(file('node.key')).subarray(0, 9))
  chmodSync(join(home.dir, 'swarm.json'), 0o644)
  assert.match(await doctor(), /swarm.json can be read by others.*node.key is damaged/s)
  assert.match((await home.cli(['restart'])).stderr, /SWARM_STATE_DIR/)
  assert.equal((await home.status()).node.pid, pid)
})

test('doctor names the files that a running node has lost, and gives commands that work on it', async (t) => {
  const { doctor, file } = await started(new Home(t))
  assert.match(await doctor(), /across networks: mcp-swarm restart --join.*add --name ana to the commands/s)
  for (const name of ['node.key', 'knowledge.db']) renameSync(file(name), file(`${name}.old`))
  assert.match(await doctor(), /node.key is missing.*knowledge.db is missing/s)
  renameSync(file('api.sock'), file('old.sock'))
  assert.match(await doctor(), /nothing answers.*\n.*mcp-swarm restart --name ana/)
})

test('restart ignores the file of a module that an earlier flag turns off', async (t) => {
  const home = new Home(t)
  await home.start('ana', '--no-beacon', '--no-mdns', '--with', 'personality')
  const env = { MCP_SWARM_WITH: 'memory', MCP_SWARM_MEMORY_URL_FILE: join(home.dir, 'absent') }
  const { code } = await home.cli(['restart'], { env })
  await home.cli(['stop'])
  assert.equal(code, 0)
})

test('doctor says that nothing is captured without Git', async (t) => {
  const home = new Home(t)
  assert.match((await home.cli(['doctor'], { env: { PATH: home.dir } })).stdout, /capture +off, because Git is not/)
})

test('doctor names changed settings, an unknown personality and a damaged list of folders', async (t) => {
  const home = new Home(t)
  await home.cli(['config', 'set', 'personality.voice', 'absent'])
  const { doctor, file } = await started(home)
  assert.doesNotMatch(await doctor(), /changed since/)
  await home.cli(['config', 'set', 'questions', 'local'])
  writeFileSync(file('folders.json'), '{"key', { mode: 0o600 })
  const text = await doctor()
  assert.match(text, /changed since the node started: questions\n/)
  assert.match(text, /"absent", which does not exist/)
  assert.match(text, /folders.json is damaged/)
})

test('doctor does not take the role from a token for a changed setting', async (t) => {
  const { home } = await started(new Home(t))
  const { token } = await home.json<{ token: string }>(['token', 'new', '--role', 'worker'])
  const worker = new Home(t)
  const file = join(worker.dir, 'token')
  writeFileSync(file, token, { mode: 0o600 })
  await worker.start('bert', '--no-beacon', '--no-mdns', '--token-file', file)
  assert.doesNotMatch((await worker.cli(['doctor'])).stdout, /changed since/)
})

test('doctor checks the files that the flags of the running node need', async (t) => {
  const home = new Home(t)
  await home.start('ana', '--no-beacon', '--no-mdns', '--with', 'memory')
  await home.cli(['config', 'set', 'memory.urlFile', join(home.dir, 'absent')])
  assert.match((await home.cli(['doctor'])).stdout, /a start would fail: memory.urlFile/)
})

test('a secret in place of a path is not printed', async (t) => {
  const home = new Home(t)
  const endpoint = { MCP_SWARM_EMBEDDINGS_URL: 'http://127.0.0.1:1/v1', MCP_SWARM_EMBEDDINGS_MODEL: 'm' }
  for (const env of [
    { ...endpoint, MCP_SWARM_EMBEDDINGS_KEY_FILE: `sk-${'hunter2'.repeat(4)}` },
    { MCP_SWARM_WITH: 'memory', MCP_SWARM_MEMORY_URL_FILE: 'postgres://bob:hunter2@db/shop' },
  ])
    for (const verb of ['doctor', 'config', 'start']) {
      const { stderr, stdout } = await home.cli([verb], { env })
      assert.doesNotMatch(stdout + stderr, /hunter2/)
      assert.match(stdout + stderr, /looks like a secret/)
    }
})

test('doctor warns of a backup that was refused at the start', async (t) => {
  const { doctor, file, home } = await started(new Home(t))
  await home.cli(['stop'])
  writeFileSync(file('restore.backup'), 'damaged while it waited')
  await home.start('ana', '--no-beacon', '--no-mdns')
  assert.match(await doctor(), /a backup was refused at a start.*\n.*restore.backup.failed/)
})
