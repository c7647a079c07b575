import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { itemId, originId, shortHash } from '../../src/common/index.ts'
import { openKnowledgeStore } from '../../src/node/storage/index.ts'
import { createIdentity, generateNodeKey } from '../../src/swarm/network/index.ts'
import { Home, until } from '../support/cli.ts'
import { Api } from '../support/http-api.ts'
import { homeOnDisk } from '../support/small-disk.ts'
import { commit } from '../support/storage.ts'
import { itemsOf, type Made, refusal, share, strangersBackup } from '../support/backups.ts'

test('a restore on a new machine continues after the node was killed', async (t) => {
  const home = new Home(t)
  const file = await strangersBackup(t, home.dir, 6000)
  const { stdout } = await home.cli(['restore', file, '--name', 'alpha'])
  assert.match(stdout, /the backup is valid: 6000 items[\s\S]*mcp-swarm start --name alpha/)
  await home.start('alpha')
  await until('it is under way', async () => (await itemsOf(home, 'alpha')) > 0)
  const { node } = await home.status()
  process.kill(node.pid, 'SIGKILL')
  const staged = join(home.dir, 'nodes/alpha/restore.backup')
  assert.ok(existsSync(staged), 'it was killed before its end')
  await home.start('alpha')
  await until('it is all there', async () => (await itemsOf(home, 'alpha')) === 6000, 60_000)
  await until('nothing is left aside', () => !existsSync(staged))
})

test('a node killed during a backup leaves no partial file, and the next backup is complete', async (t) => {
  const home = new Home(t)
  await strangersBackup(t, home.dir, 1)
  mkdirSync(join(home.dir, 'nodes/alpha'), { recursive: true, mode: 0o700 })
  const store = openKnowledgeStore({ file: join(home.dir, 'nodes/alpha/knowledge.db'), clock: Date })
  await store.open()
  const identity = createIdentity(generateNodeKey())
  const body = JSON.stringify({ v: 1, kind: 'note', title: 'large', text: 'x'.repeat(30_000) })
  for (let part = 0; part < 8; part++)
    await commit(
      store,
      Array.from({ length: 256 }, (_, at) => {
        const seq = part * 256 + at + 1
        const item = itemId(`k_${shortHash(`item ${seq}`, 16)}`)
        const origin = originId(identity.self, '00000001')
        return { v: 1, item, origin, seq, hlc: seq, priority: 1, deleted: false, body, sig: 's'.repeat(86) } as const
      }),
    )
  await store.close()
  await home.start('alpha')
  const { api, node } = await home.status()
  const socket = new Api({ socketPath: api.socket })
  t.after(() => socket.close())
  const file = join(home.dir, 'killed.backup')
  const made = socket.call({ method: 'POST', path: '/v1/backups', body: { file } }).then(
    () => 'made',
    () => 'cut off',
  )
  const draftOf = (): string | undefined => readdirSync(home.dir).find((name) => name.endsWith('.part'))
  await until(
    'it is under way',
    () => statSync(join(home.dir, draftOf() ?? '-'), { throwIfNoEntry: false }) !== undefined,
  )
  process.kill(node.pid, 'SIGKILL')
  assert.equal(await made, 'cut off')
  assert.equal(existsSync(file), false)
  await home.start('alpha')
  assert.equal((await home.json<Made>(['backup', file])).revisions, 2048)
})

test('a full disk: no backup, the reason, and no remains', async (t) => {
  const small = homeOnDisk(t, '24m')
  if (!small) return
  const { disk, home } = small
  await home.start('alpha')
  for (let n = 0; n < 4; n++)
    await home.json(['share', '--title', `large ${n}`, '--name', 'alpha'], {}).catch(() => undefined)
  await share(home, 'alpha', 'small')
  writeFileSync(join(disk, 'filler'), Buffer.alloc(1))
  let size = 1
  for (let step = 16 * 2 ** 20; step >= 4096; step /= 2)
    try {
      for (;;) writeFileSync(join(disk, 'filler'), Buffer.alloc((size += step)))
    } catch {
      size -= step
      writeFileSync(join(disk, 'filler'), Buffer.alloc(size))
    }
  assert.match(await refusal(home, ['backup', join(disk, 'a.backup')]), /SWARM_DISK_FULL/)
  assert.deepEqual(
    readdirSync(disk).filter((name) => name.startsWith('a.backup')),
    [],
  )
  rmSync(join(disk, 'filler'))
  assert.equal((await home.json<Made>(['backup', join(disk, 'a.backup')])).items, 1)
})
