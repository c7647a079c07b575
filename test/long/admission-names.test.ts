import assert from 'node:assert/strict'
import { cpSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { nodes } from '../support/admission-hosts.ts'

/* How members are named after they joined, left, or got a new identity. */

const QUIET = ['--no-mdns', '--no-beacon']

/** Starts a node that a token of `member` admits. */
async function admitted(member: Home, home: Home, name: string): Promise<void> {
  const { token } = await member.json<{ token: string }>(['token', 'new'])
  await home.startWith({ MCP_SWARM_TOKEN: token }, name, ...QUIET)
}

const members = async (home: Home): Promise<number> => (await home.json<{ members: number }>(['leader'])).members

test('the log shows the id of the token that admitted a node', async (t) => {
  const [anna, bert] = [new Home(t), new Home(t)]
  await anna.start('anna', ...QUIET)
  await admitted(anna, bert, 'bert')
  await until('bert is in', async () => (await nodes(anna)) === 2)
  assert.match((await anna.cli(['logs'])).stdout, /was admitted: by the token with id [a-z2-7]{16}\n/)
})

test('a new identity replaces the old member, and restores its private items', async (t) => {
  const [anna, bert] = [new Home(t), new Home(t)]
  await anna.start('anna', ...QUIET)
  await admitted(anna, bert, 'bert')
  await until('bert is a member', async () => (await members(bert)) === 2)
  await bert.json(['share', '--private', '--text', 'only mine'])
  const backup = join(bert.dir, 'backup')
  await bert.json(['backup', backup])
  await bert.cli(['stop'])
  const { id } = await bert.json<{ id: string }>(['nodes', 'new-identity'])
  for (const end of ['', '-wal', '-shm']) rmSync(join(bert.dir, `nodes/bert/knowledge.db${end}`), { force: true })
  await bert.start('bert', ...QUIET)

  await t.test('private items', async () => {
    assert.equal((await bert.json<{ refused: number }>(['restore', backup])).refused, 0)
    assert.match((await bert.cli(['export', '--private'])).stdout, /only mine/)
    assert.ok((await anna.json<{ refused: number }>(['restore', backup])).refused > 0)
  })
  await t.test('one member', async () => {
    const listed = async () => (await anna.json<{ nodes: { id: string; items: number }[] }>(['nodes'])).nodes.slice(1)
    await until('only the new one is listed', async () => (await listed()).map((one) => one.id).join() === id, 30_000)
    assert.equal(await members(anna), 2)
    assert.equal((await listed())[0]?.items, 0, 'private items are not counted for others')
  })
})

test('a copy that gets a new identity can be renamed, and its original stays a member', async (t) => {
  const [anna, bert, carl] = [new Home(t), new Home(t), new Home(t)]
  await anna.start('anna', ...QUIET)
  await admitted(anna, bert, 'bert')
  await until('bert is a member', async () => (await members(bert)) === 2)
  await bert.cli(['stop'])
  cpSync(bert.dir, carl.dir, { recursive: true })
  await bert.start('bert', ...QUIET)
  renameSync(join(carl.dir, 'nodes/bert'), join(carl.dir, 'nodes/carl'))
  await carl.json(['nodes', 'new-identity', '--name', 'carl'])
  await carl.start('carl', ...QUIET)
  await until('all three are members', async () => (await members(anna)) === 3 && (await nodes(anna)) === 3)
})

test('after a restart a node that left is not listed, and one that is off has its name', async (t) => {
  const [anna, bert, carl] = [new Home(t), new Home(t), new Home(t)]
  await anna.start('anna', ...QUIET)
  await admitted(anna, bert, 'bert')
  const { token } = await anna.json<{ token: string }>(['token', 'new', '--role', 'worker'])
  await carl.startWith({ MCP_SWARM_TOKEN: token }, 'carl', ...QUIET)
  await until('all are members', async () => (await members(anna)) === 3 && (await members(bert)) === 3)
  await bert.cli(['stop', '--leave'])
  await carl.cli(['stop'])
  await anna.cli(['stop'])
  await anna.start('anna', ...QUIET)
  const unreached = async () => (await anna.json<{ unreached: { name: string }[] }>(['nodes'])).unreached
  await until('carl alone is missed', async () => (await unreached()).map(({ name }) => name).join() === 'carl')
})
