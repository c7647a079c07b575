import assert from 'node:assert/strict'
import { cpSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { itemsOf, share } from '../support/backups.ts'

const QUIET = ['--no-beacon', '--no-mdns']

const swarmOf = async (home: Home): Promise<string> =>
  (await home.json<{ swarm: { fingerprint: string } }>(['status'])).swarm.fingerprint

test('a backup on a new machine', async (t) => {
  const [founder, lost] = [new Home(t), new Home(t)]
  await founder.start('hub', ...QUIET)
  const { token } = await founder.json<{ token: string }>(['token', 'new'])
  await lost.startWith({ MCP_SWARM_TOKEN: token }, 'laptop', ...QUIET)
  await until('it has joined', async () => (await founder.status('hub')).swarm.nodes === 2)
  await share(lost, 'laptop', 'only mine', '--private')
  const file = join(lost.dir, 'a.backup')
  const { stderr } = await lost.cli(['backup', file])
  const swarm = await swarmOf(lost)
  for (const home of [lost, founder]) await home.cli(['stop'])

  await t.test('the files that backup names are enough for a member that did not found the swarm', async (t) => {
    const home = new Home(t)
    assert.match(stderr, /not included: memories/)
    for (const name of stderr.trim().split('\n').at(-1)?.trim().split(' ') ?? [])
      cpSync(join(lost.dir, name), join(home.dir, name))
    assert.equal((await home.cli(['restore', file])).stderr, '')
    await home.start('laptop', ...QUIET)
    assert.equal(await swarmOf(home), swarm)
  })

  await t.test('another machine with the same name needs --private, also on a stopped node', async (t) => {
    const home = new Home(t)
    const { stderr: said } = await home.cli(['restore', file, '--name', 'laptop'])
    assert.match(said, /private items of laptop.*--private[^]*project items are not offered/)
    assert.doesNotMatch((await home.cli(['restore', file, '--name', 'laptop'])).stderr, /another backup/)
    await home.start('laptop', ...QUIET)
    await until('the restore has ended', () => !existsSync(join(home.dir, 'nodes/laptop/restore.backup')))
    assert.match((await home.cli(['restore', file])).stderr, /private items of laptop.*--private/)
    assert.equal(await itemsOf(home, 'laptop'), 0)
    await home.json(['restore', file, '--private', '--from-another-swarm'])
    assert.match((await home.cli(['export', '--private'])).stdout, /only mine/)

    await home.cli(['stop'])
    rmSync(join(home.dir, 'nodes/laptop/knowledge.db'))
    await home.json(['restore', file, '--private', '--from-another-swarm'])
    await home.start('laptop', ...QUIET)
    await until('the restore has ended', () => !existsSync(join(home.dir, 'nodes/laptop/restore.private')))
    assert.equal(await itemsOf(home, 'laptop'), 1)
  })

  await t.test('a copy with a new identity owns only the earlier backups of its original', async (t) => {
    const copy = new Home(t)
    cpSync(lost.dir, copy.dir, { recursive: true })
    await copy.json(['nodes', 'new-identity'])
    await lost.start('laptop', ...QUIET)
    const later = join(lost.dir, 'later.backup')
    await lost.json(['backup', later])
    assert.equal((await copy.cli(['restore', file])).stderr, '')
    assert.match((await copy.cli(['restore', later])).stderr, /private items of laptop[^]*replaces another backup/)
  })
})
