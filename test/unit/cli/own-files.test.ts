import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { test, type TestContext } from 'node:test'
import { filesIn, refuseForeignFolder } from '../../../src/cli/own-files.ts'
import { shortHash } from '../../../src/common/index.ts'
import { encodeNodeKey, generateNodeKey } from '../../../src/swarm/network/node-key.ts'

const KEY = generateNodeKey()

/** Makes a folder with these files. Those in `keys` hold a real key. */
function folderWith(t: TestContext, files: readonly string[], keys: readonly string[] = []): string {
  const root = mkdtempSync(join(tmpdir(), 'mcp-swarm-own-'))
  t.after(() => rmSync(root, { recursive: true }))
  for (const file of [...files, ...keys]) {
    mkdirSync(dirname(join(root, file)), { recursive: true })
    writeFileSync(join(root, file), keys.includes(file) ? encodeNodeKey(KEY) : '{}')
  }
  return root
}

const below = (root: string, files: readonly string[]): readonly string[] =>
  files.map((file) => relative(root, file)).sort()

test('a folder is refused if another program uses one of our names in it', (t) => {
  for (const file of [
    'program',
    'program/0123456789abcdef/notes.txt',
    'registry/images.json',
    'elsewhere/todo',
    'nodes/web1/node.key',
    'nodes/web1/tls.key',
    'swarm.key',
    'swarm.json',
    'connections.json',
  ]) {
    const state = folderWith(t, [file])
    assert.throws(() => refuseForeignFolder(state), { code: 'SWARM_STATE_DIR' }, file)
    assert.deepEqual(filesIn({ state }).own, [], file)
  }
})

test('a folder is accepted with unrelated files, after a start that failed, and once a node has run in it', (t) => {
  refuseForeignFolder(
    folderWith(t, ['notes.md', 'dev/shop/index.js', 'nodes/.gitkeep', 'nodes/alpha/node.log.start']),
  )
  for (const key of ['swarm.key', 'nodes/alpha/node.key'])
    refuseForeignFolder(folderWith(t, ['program/main.c'], [key]))
})

test('earlier versions, drafts and leftovers of a crash are ours', (t) => {
  const ofNode = `knowledge.db-wal knowledge.db.damaged-20270108T120000Z-2-wal requests.db.damaged-1799400000000 lock.db
    lock.12.stale node.key.before-Acd4xh3b membership.json.9f6add410c7e keys.json.0123456789ab.new audit.log.7
    history.jsonl.old restore.backup.failed raft/9f6add410c7e/raft.wal backups/scheduled-20270108T120000Z.backup`
  const state = folderWith(
    t,
    [
      ...ofNode.split(/\s+/).map((file) => `nodes/alpha/${file}`),
      `registry/${KEY.self}.json`,
      `elsewhere/${shortHash('/data', 12)}-12`,
      'program/0123456789abcdef/main.js',
      'program/fedcba9876543210.12/chunk.js',
      'swarm.key.next',
    ],
    ['nodes/alpha/node.key', 'dev/swarm.key'],
  )
  const { foreign, own } = filesIn({ state })
  assert.deepEqual(foreign, [])
  assert.deepEqual(below(state, own), ['dev', 'elsewhere', 'nodes', 'program', 'registry', 'swarm.key.next'])
})

test('a link stays, and the nodes behind it go', (t) => {
  const state = folderWith(t, [], ['disk/alpha/node.key'])
  symlinkSync('disk', join(state, 'nodes'))
  assert.deepEqual(below(state, filesIn({ state }).own), ['nodes/alpha'])
})

test('settings that mcp-swarm has never written stay', (t) => {
  const [state, settings] = [folderWith(t, []), folderWith(t, ['config.yaml'])]
  assert.deepEqual(filesIn({ state, settings }), { own: [], foreign: [join(settings, 'config.yaml')] })
})
