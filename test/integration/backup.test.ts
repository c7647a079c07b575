import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { longTest } from '../support/effort.ts'
import { itemsOf, type Made, refusal, share, strangersBackup } from '../support/backups.ts'

interface Restored {
  readonly added: number
  readonly known: number
  readonly refused: number
  readonly items: number
}

test('restore rolls nothing back, and no sequence number is used twice', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await share(home, 'alpha', 'first')
  await share(home, 'alpha', 'secret', '--private')
  const file = join(home.dir, 'a.backup')
  const made = await home.json<Made>(['backup', file])
  assert.deepEqual([made.file, made.items], [file, 2])
  assert.equal(statSync(file).mode & 0o777, 0o600)
  assert.deepEqual(
    readdirSync(home.dir).filter((name) => name.includes('.part')),
    [],
  )

  assert.match(await refusal(home, ['backup', file]), /a\.backup exists already[\s\S]*--force[\s\S]*SWARM_CONFLICT/)
  assert.equal((await home.cli(['backup', file, '--force'])).code, 0)
  assert.match(await refusal(home, ['backup', join(home.dir, 'no/where')]), /\/no does not exist[\s\S]*mkdir -p/)
  assert.match(await refusal(home, ['backup', home.dir, '--force']), /is a directory/)
  assert.match((await home.json<Made>(['backup'])).file, /nodes\/alpha\/backups\/made-\d{8}T\d{6}Z\.backup$/)

  await share(home, 'alpha', 'second')
  const again = await home.json<Restored>(['restore', file])
  assert.deepEqual([again.added, again.refused, again.items], [0, 0, 3], 'what is newer stays')

  // The disk is lost, the node's key is not: its own writings come back, the private ones too.
  assert.equal((await home.cli(['stop'])).code, 0)
  const store = join(home.dir, 'nodes/alpha/knowledge.db')
  for (const end of ['', '-wal', '-shm']) rmSync(store + end, { force: true })
  await home.start('alpha')
  assert.equal(await itemsOf(home, 'alpha'), 0)
  await share(home, 'alpha', 'between')
  const back = await home.json<Restored>(['restore', file])
  assert.equal(back.refused, 0)
  assert.equal(back.items, 3)
  await share(home, 'alpha', 'after')
  const listed = await home.json<{ items: readonly { title: string }[] }>(['knowledge', '--all'])
  assert.deepEqual(
    listed.items.map(({ title }) => title).toSorted((a, b) => a.localeCompare(b)),
    ['after', 'between', 'first', 'secret'],
  )
  const audit = await home.json<{ entries: readonly { action: string }[] }>(['audit', '--action', 'backup-restored'])
  assert.equal(audit.entries.length, 2)
})

test('a node that lost everything has the items of the backup and of its peers', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.start('beta')
  await share(home, 'alpha', 'one')
  const file = join(home.dir, 'a.backup')
  await home.json<Made>(['backup', file, '--name', 'alpha'])
  await share(home, 'beta', 'two')
  await until('alpha has both', async () => (await itemsOf(home, 'alpha')) === 2)
  // Beta loses everything and is given alpha's backup: it has one item from there, and the other from its peer.
  assert.equal((await home.cli(['stop', '--name', 'beta'])).code, 0)
  rmSync(join(home.dir, 'nodes/beta/knowledge.db'))
  const later = await home.json<{ later: boolean }>(['restore', file, '--name', 'beta'])
  assert.equal(later.later, true)
  await home.start('beta')
  await until('beta has both', async () => (await itemsOf(home, 'beta')) === 2)
  await until('it was taken in', () => !existsSync(join(home.dir, 'nodes/beta/restore.backup')))
  const digests = async (): Promise<readonly string[]> =>
    Promise.all(['alpha', 'beta'].map(async (name) => (await home.status(name)).knowledge.digest))
  await until('both hold the same', async () => new Set(await digests()).size === 1)
  await share(home, 'beta', 'three')
  await until('and beta can write', async () => (await itemsOf(home, 'alpha')) === 3)
})

longTest('a backup of another swarm, a damaged one and other files are refused with the reason', async (t) => {
  const home = new Home(t)
  const file = await strangersBackup(t, home.dir, 40)
  await home.start('alpha')
  await share(home, 'alpha', 'own')
  assert.match(await refusal(home, ['restore', file]), /of another swarm[\s\S]*--from-another-swarm/)
  assert.equal(await itemsOf(home, 'alpha'), 1)

  const bytes = readFileSync(file)
  const broken = join(home.dir, 'broken.backup')
  const at = bytes.indexOf('stranger 20"')
  writeFileSync(broken, bytes.fill('y', at, at + 8))
  const partly = await home.json<Restored>(['restore', broken, '--from-another-swarm'])
  assert.deepEqual([partly.added, partly.refused], [39, 1], 'a row that is not as it was made is left out')
  writeFileSync(broken, bytes.subarray(0, bytes.length - 8192))
  assert.match(await refusal(home, ['restore', broken]), /is damaged[\s\S]*SWARM_STORE_CORRUPT/)
  writeFileSync(broken, 'no database at all')
  assert.match(await refusal(home, ['restore', broken]), /is not a backup/)
  assert.match(
    await refusal(home, ['restore', join(home.dir, 'nodes/alpha/knowledge.db')]),
    /it is the database of a node/,
  )
  assert.match(await refusal(home, ['restore', join(home.dir, 'nodes/alpha/search.db')]), /is not a backup/)
  assert.match(await refusal(home, ['restore', join(home.dir, 'missing')]), /does not exist/)

  const rest = await home.json<Restored>(['restore', file, '--from-another-swarm'])
  assert.deepEqual([rest.added, rest.known, rest.items], [1, 39, 41])
  assert.equal((await home.cli(['stop'])).code, 0)
  assert.match(await refusal(home, ['restore', file, '--name', 'alpha']), /of another swarm/)
})

longTest('a node with the role backup makes backups, and keeps the configured number', async (t) => {
  const home = new Home(t)
  const backups = join(home.dir, 'nodes/alpha/backups')
  mkdirSync(backups, { recursive: true, mode: 0o700 })
  for (const day of ['18', '19', '20']) writeFileSync(join(backups, `scheduled-202601${day}T120000Z.backup`), 'old')
  writeFileSync(join(backups, 'scheduled-20260121T120000Z.backup.0a1b2c3d.part'), 'of a process that was killed')
  await home.startWith({ MCP_SWARM_BACKUP_KEEP: '2' }, 'alpha', '--role', 'backup')
  await share(home, 'alpha', 'first')
  const newest = (): string => readdirSync(backups).sort((a, b) => b.localeCompare(a))[0] ?? ''
  await until('one was made', () => !newest().startsWith('scheduled-2026012') && readdirSync(backups).length === 2)
  assert.equal(readdirSync(backups).includes('scheduled-20260120T120000Z.backup'), true)
  const status = await home.json<{ backups: { every_ms: number; kept: number; last: string; next: string } }>([
    'status',
  ])
  const { every_ms: every, kept, last, next } = status.backups
  assert.deepEqual([every, kept, Date.parse(next) - Date.parse(last)], [86_400_000, 2, 86_400_000])
  assert.match((await home.cli(['status'])).stdout, /backup +\d+ s ago, 2 backups kept/)
  assert.equal((await home.json<Restored>(['restore', join(backups, newest())])).refused, 0)
})

longTest('doctor warns while automatic backups fail', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns', '--role', 'backup')
  writeFileSync(join(home.dir, 'nodes/alpha/backups'), '')
  await home.cli(['share', '--text', 'something to back up'])
  await until('doctor warns', async () =>
    /! backup +automatic backups fail: .*a file is in the way/.test((await home.cli(['doctor'])).stdout),
  )
})

longTest('start and doctor name a backup that waits for another node', async (t) => {
  const home = new Home(t)
  await home.json(['restore', await strangersBackup(t, home.dir, 3)])
  assert.match((await home.cli(['doctor'])).stdout, /! restore +a backup waits for the start of/)
  const { stderr } = await home.cli(['start', '--detach', '--name', 'other'])
  assert.match((await home.cli(['doctor'])).stdout, /! restore .*is not restored into "other"/)
  const [, command = ''] = /here instead: mcp-swarm (.*), then/.exec(stderr) ?? []
  assert.equal((await home.json<Restored>(command.split(' '))).items, 3)
})

longTest('on a new machine a backup waits for the node that the settings name', async (t) => {
  const home = new Home(t)
  await home.cli(['config', 'set', 'name', 'other'])
  await home.json(['restore', await strangersBackup(t, home.dir, 3)])
  await home.json(['start', '--detach'])
  await until('it is restored', async () => (await itemsOf(home, 'other')) === 3, 10_000)
})
