import assert from 'node:assert/strict'
import { appendFileSync, existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { generateNodeKey } from '../../src/swarm/network/index.ts'
import { openSessions } from '../../src/node/keys.ts'
import { Home, until } from '../support/cli.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'
import { assertRefused } from '../support/refusal.ts'
import { homeOnDisk, smallDisk } from '../support/small-disk.ts'
import { fixedClock } from '../support/storage.ts'
import { TestSwarm } from '../support/test-swarm.ts'

/* A disk that fills while something else happens, and has space again later. */

const skip = whyNoNetwork() ?? false
const ERROR = 'Error: the ledger is sealed'

/** Starts anna on a small disk. The machine of bert is a member of her swarm, and does not run yet. */
async function twoMachines(t: TestContext) {
  const network = openNetwork(t, { hosts: 2, multicastRoute: true })
  const there = homeOnDisk(t, '24m', network.on(0))
  if (!there) return undefined
  const [anna, bert, swarm] = [there.home, new Home(t, network.on(1)), new TestSwarm()]
  for (const home of [anna, bert]) swarm.provision(home.dir)
  await anna.start('anna')
  await until('anna serves', async () => (await anna.status()).stage === 'serving')
  const ballast = join(there.disk, 'ballast')
  return {
    anna,
    bert,
    fill: (): void => assert.throws(() => appendFileSync(ballast, Buffer.alloc(24 << 20)), /ENOSPC/),
    free: (): void => rmSync(ballast),
    recovered: () => until('anna recovers', async () => (await anna.status()).stage !== 'degraded'),
  }
}

test('a node with a full disk connects to other nodes, and saves a revocation later', { skip }, async (t) => {
  const machines = await twoMachines(t)
  if (!machines) return
  const { anna, bert, fill, free, recovered } = machines
  assert.equal((await anna.cli(['share', '--error', ERROR, '--action', 'unseal it'])).code, 0)
  fill()
  // The last page of a file has some room left, which several connections use up.
  for (let start = 0; start < 3; start++) {
    await bert.start('bert')
    await until('bert is connected', async () => (await anna.status()).swarm.nodes === 2, 20_000)
    await until('bert has the fix', async () => (await bert.status()).knowledge.items === 1, 20_000)
    await bert.cli(['stop'])
    fill()
  }

  const revoked = await anna.cli(['nodes', 'remove', 'bert', '--revoke'])
  assertRefused(revoked, 'SWARM_DISK_FULL', /a restart of this node may undo that/)
  await until('anna is degraded', async () => (await anna.status()).stage === 'degraded')
  free()
  await recovered()
  process.kill((await anna.status()).node.pid, 'SIGKILL')
  await until('anna is gone', async () => (await anna.cli(['status'])).code === 3)
  await Promise.all([anna.start('anna'), bert.start('bert')])
  await until('bert is refused', async () => /was refused: it was revoked/.test((await anna.cli(['logs'])).stdout))
})

test('an index that is removed from a full disk is built again when there is space', { skip }, async (t) => {
  const machines = await twoMachines(t)
  if (!machines) return
  const { anna, fill, free, recovered } = machines
  assert.equal((await anna.cli(['share', '--error', ERROR, '--action', 'unseal it'])).code, 0)
  const files = ['', '-wal', '-shm'].map((end) => join(anna.dir, `nodes/anna/search.db${end}`))
  // Second names keep the space in use.
  for (const file of files) linkSync(file, `${file}.kept`)
  fill()
  for (const file of files) rmSync(file)
  await until('the index fails', async () => /search index/.test((await anna.status()).reason ?? ''))
  free()
  await recovered()
  assert.ok(existsSync(files[0] ?? ''))
  await until('it is found', async () => (await anna.cli(['resolve', ERROR])).stdout.includes('unseal it'))
})

test('a block and a new swarm key that the disk refuses are reported, and saved later', { skip }, async (t) => {
  const machines = await twoMachines(t)
  if (!machines) return
  const { anna, recovered } = machines
  // A folder in the way stands for a disk that has room for the new key, but not for the membership that names it.
  const membership = join(anna.dir, 'nodes/anna/membership.json')
  rmSync(membership)
  mkdirSync(membership)
  assertRefused(await anna.cli(['nodes', 'rekey']), 'SWARM_STATE_DIR', /has a new key, but a restart/)
  const blocked = await anna.cli(['nodes', 'block', generateNodeKey().self])
  assertRefused(blocked, 'SWARM_STATE_DIR', /is blocked, but a restart/)
  rmSync(membership, { recursive: true })
  await recovered()
  await anna.cli(['stop'])
  await anna.start('anna')
  assert.match((await anna.cli(['status', '--json'])).stdout, /"has_key": ?true/)
})

test('a node with an old copy of its database keeps running if it cannot save a new origin', { skip }, async (t) => {
  const machines = await twoMachines(t)
  if (!machines) return
  const { anna, bert } = machines
  const share = (error: string) => anna.cli(['share', '--error', error, '--action', 'unseal it'])
  const holds = (home: Home, items: number) =>
    until(`${items} items are there`, async () => (await home.status()).knowledge.items === items, 20_000)
  const database = join(anna.dir, 'nodes/anna/knowledge.db')
  await share(ERROR)
  await anna.cli(['stop'])
  const copy = readFileSync(database)
  await Promise.all([anna.start('anna'), bert.start('bert')])
  await share('TypeError: the journal is closed')
  await holds(bert, 2)
  await Promise.all([anna.cli(['stop']), bert.cli(['stop'])])
  writeFileSync(database, copy)
  await anna.start('anna')
  // Unlike a full disk, a folder in the way does not end when a write-ahead log is truncated.
  mkdirSync(join(anna.dir, 'nodes/anna/origin.json.new'))
  await bert.start('bert')
  await holds(anna, 2)
  assert.ok(!existsSync(join(anna.dir, 'nodes/anna/origin.json')), 'the next start takes a new origin')
  await share('RangeError: the account is overdrawn')
  await Promise.all([holds(anna, 3), holds(bert, 3)])
})

test('a browser session that ends on a full disk stays ended after a restart', (t) => {
  const disk = smallDisk(t, '1m')
  if (!disk) return
  const context = { clock: fixedClock, paths: { sessions: join(disk, 'sessions.json') }, remark: () => {} }
  const sessions = openSessions(context, () => true)
  const begun = sessions.begin(sessions.issue({ actor: 'anna', scopes: ['admin'], keyId: null }).ticket)
  assert.ok(begun)
  assert.throws(() => writeFileSync(join(disk, 'ballast'), Buffer.alloc(1 << 20)), /ENOSPC/)
  sessions.end(begun.cookie)
  assert.equal(openSessions(context, () => true).check(begun.cookie, begun.token), undefined)
})

test(
  'a full disk refuses to approve a guest, and a member that it admits stays after a restart',
  { skip },
  async (t) => {
    const network = openNetwork(t, { hosts: 2, multicastRoute: true })
    const there = homeOnDisk(t, '24m', network.on(0))
    if (!there) return
    const [anna, bert] = [there.home, new Home(t, network.on(1))]
    await anna.start('anna')
    await bert.start('bert')
    await until('bert asks', async () => (await anna.cli(['nodes', 'pending'])).stdout.includes('bert'), 20_000)
    const ballast = join(there.disk, 'ballast')
    let shared = 0
    // The last page of a file has some room left.
    await until('the disk is full', async () => {
      assert.throws(() => appendFileSync(ballast, Buffer.alloc(24 << 20)), /ENOSPC/)
      return (await anna.cli(['share', '--error', ERROR, '--action', `step ${shared++}`])).code !== 0
    })
    assertRefused(await anna.cli(['nodes', 'approve', 'bert', '--guest']), 'SWARM_DISK_FULL', /nothing was saved/)

    await anna.json(['nodes', 'approve', 'bert'])
    const isJoined = async (): Promise<boolean> => (await anna.status()).swarm.nodes === 2
    await until('bert has joined', isJoined, 20_000)
    process.kill((await anna.status()).node.pid, 'SIGKILL')
    await until('anna is gone', async () => (await anna.cli(['status'])).code === 3)
    rmSync(ballast)
    await anna.start('anna')
    await until('bert is back', isJoined, 20_000)
    assert.match((await anna.cli(['nodes'])).stdout, /^bert +auto +member/m)
  },
)

test('an answer on a full disk does not promise that the missing changes arrive in a moment', { skip }, async (t) => {
  const machines = await twoMachines(t)
  if (!machines) return
  const { anna, bert, fill, free } = machines
  await bert.start('bert')
  await until('bert is connected', async () => (await anna.status()).swarm.nodes === 2, 20_000)
  fill()
  await bert.json(['share'], { input: JSON.stringify({ title: 'a long note', text: 'ledger '.repeat(4_000) }) })
  const note = async (): Promise<string> => (await anna.cli(['resolve', ERROR])).stderr
  await until('it names the disk', async () => /lacks \d+ changes? and cannot write/.test(await note()), 20_000)
  assert.match(
    (await anna.cli(['knowledge', 'get', 'k_aaaaaaaaaaaaaaaa'])).stderr,
    /lacks \d+ changes? and cannot write/,
  )
  free()
  await until('the note is gone', async () => !/lacks|way to this node/.test(await note()), 20_000)
})
