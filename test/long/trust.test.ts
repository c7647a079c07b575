import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Answer } from '../../src/answer/schemas/index.ts'
import type { PurgeView } from '../../src/knowledge/requests/index.ts'
import { Home, until } from '../support/cli.ts'
import { ACTION, HERE, THERE } from '../support/errors.ts'

const resolved = (home: Home, name: string): Promise<Answer> =>
  home.json<Answer>(['resolve', '--name', name], { input: THERE })

test('outcome, purge and block with two nodes of one owner and a guest', async (t) => {
  const [ours, guest] = [new Home(t), new Home(t)]
  await ours.start('alpha', '--no-mdns')
  await ours.start('beta', '--no-mdns')
  const { token } = await ours.json<{ token: string }>(['token', '--guest', '--name', 'alpha'])
  const file = join(guest.dir, 'token')
  writeFileSync(file, `${token}\n`)
  await guest.start('mallory', '--no-mdns', '--token-file', file)
  await until('all are one', async () => (await ours.status('alpha')).swarm.nodes === 3)

  const shared = await guest.cli(['share', '--action', ACTION], { input: HERE })
  assert.equal(shared.code, 0, shared.stderr)
  const of = async (name: string): Promise<Answer['fixes'][number] | undefined> =>
    (await resolved(ours, name)).fixes[0]
  await until('beta has the item and the card of its author', async () => (await of('beta'))?.trust === 'new')
  assert.equal((await of('beta'))?.band, 'unconfirmed')
  const text = await ours.cli(['resolve', '--name', 'beta'], { input: THERE })
  assert.match(text.stdout, /unconfirmed fix[\s\S]*from a guest, not confirmed yet[\s\S]*mcp-swarm outcome r_/)

  const { receipt } = await resolved(ours, 'beta')
  const reported = await ours.cli([
    'outcome',
    '--name',
    'beta',
    receipt ?? '',
    'worked',
    '--verified',
    '--note',
    'it did',
  ])
  assert.match(reported.stdout, /^noted: k_\w+ worked\n {2}now: worked once for one person/)
  await until('what worked for beta is known to alpha', async () => (await of('alpha'))?.band === 'known')
  assert.equal((await of('alpha'))?.evidence.people, 1)
  await until('its author sees that it helped', async () =>
    /your fixes helped 1 person this week, most of all "[^"]*left-pad/.test(
      (await guest.cli(['status', '--name', 'mallory'])).stdout,
    ),
  )
  assert.doesNotMatch((await ours.cli(['status', '--name', 'alpha'])).stdout, /your fixes helped/)
  assert.equal(
    (await ours.cli(['outcome', '--name', 'alpha', receipt ?? '', 'worked'])).code,
    4,
    'a receipt is of its node',
  )

  const blocked = await ours.cli(['block', '--name', 'alpha', 'mallory'])
  assert.match(blocked.stdout, /^blocked: mallory \(/)
  await until('the block counts on both of the owner', async () => (await of('beta')) === undefined)
  assert.equal((await resolved(guest, 'mallory')).fixes.length, 1)
  assert.equal((await ours.cli(['unblock', '--name', 'beta', 'mallory'])).code, 0)
  await until('and is taken back', async () => (await of('alpha')) !== undefined)

  const plan = await ours.json<PurgeView>(['purge', '--name', 'beta', '--author', 'mallory', '--dry-run'])
  assert.deepEqual([plan.id, plan.written.length, plan.shown.length > 0], [null, 1, true])
  const purged = await ours.cli(['purge', '--name', 'alpha', '--author', 'mallory', '--reason', 'a test'])
  assert.match(purged.stdout, /^withdrawn: everything by mallory[\s\S]*1 item\n[\s\S]*shown by this node/)
  await until('it is gone on beta', async () => (await of('beta')) === undefined)
  assert.equal((await ours.cli(['resolve', '--name', 'beta'], { input: THERE })).code, 4)
  const [id] = /w_[a-z2-7]{16}/.exec(purged.stdout) ?? []
  const there = await ours.json<PurgeView>(['purge', '--name', 'beta', '--show', id ?? ''])
  assert.ok(there.counts && there.shown.some((one) => one.receipt === receipt), 'beta knows whom it showed it')
  await until('each says so in its log', async () =>
    /withdrew everything by mallory/.test((await ours.cli(['logs', '--name', 'beta'])).stdout),
  )
  const isWarned = async (command: string): Promise<boolean> =>
    /purged +other users do not see what this node shares, because alpha .* --undo w_/.test(
      (await guest.cli([command, '--name', 'mallory'])).stdout,
    )
  await until('the status of the author says so', () => isWarned('status'))
  assert.ok(await isWarned('doctor'))
  const audit = await ours.cli(['audit', '--name', 'alpha'])
  assert.match(audit.stdout, /author-blocked[\s\S]*mallory[\s\S]*item-purged[\s\S]*mallory/)

  assert.equal((await ours.cli(['stop', '--name', 'beta'])).code, 0)
  await ours.start('beta', '--no-mdns')
  const after = await ours.json<PurgeView>(['purge', '--name', 'beta', '--show', id ?? ''])
  assert.ok(after.counts && after.shown.some((one) => one.receipt === receipt), 'over a restart')
  assert.match((await ours.cli(['purge', '--name', 'alpha', '--undo', id ?? ''])).stdout, /^undone: /)
  await until('it is back on beta', async () => (await of('beta')) !== undefined)
  await until('the warning is gone', async () => !(await isWarned('status')))
})

interface Nodes {
  readonly nodes: readonly { readonly name: string; readonly standing: string }[]
}

test("a guest's changes are proposals, until a member makes it a full member", async (t) => {
  const [ours, theirs] = [new Home(t), new Home(t)]
  await ours.start('alpha', '--no-mdns')
  const { token } = await ours.json<{ token: string }>(['token', '--guest'])
  const file = join(theirs.dir, 'token')
  writeFileSync(file, `${token}\n`)
  await theirs.start('gus', '--no-mdns', '--token-file', file)
  const standings = async (home: Home): Promise<string> =>
    (await home.json<Nodes>(['nodes'])).nodes
      .map(({ name, standing }) => `${name} ${standing}`)
      .sort()
      .join(', ')
  for (const home of [ours, theirs])
    await until('both know who is a guest', async () => (await standings(home)) === 'alpha member, gus guest')

  const { id } = await ours.json<{ id: string }>(['share', '--action', ACTION], { input: HERE })
  const action = async (home: Home): Promise<string | undefined> =>
    (await resolved(home, home === ours ? 'alpha' : 'gus')).fixes[0]?.solution?.action
  await until('the guest has the item', async () => (await action(theirs)) === ACTION)
  const edited = await theirs.cli(['knowledge', 'edit', id, '--action', 'use another package'])
  assert.match(edited.stdout, /^proposed a change of k_/)
  const [, version] = /merge k_\w+ --take ([0-9a-f]{16})/.exec(edited.stderr) ?? []
  await until('alpha lists the proposal', async () =>
    (await ours.cli(['knowledge', 'conflicts'])).stdout.includes(`${version}  edited by gus (guest)`),
  )
  assert.deepEqual([await action(ours), await action(theirs)], [ACTION, ACTION])
  const refused = await theirs.cli(['nodes', 'trust', 'gus'])
  assert.equal(refused.code, 5)
  assert.match(refused.stderr, /this node may not decide who is trusted/)
  assert.equal((await ours.cli(['nodes', 'guest', 'alpha'])).code, 6)

  assert.match((await ours.cli(['nodes', 'trust', 'gus'])).stdout, /^gus is a full member/)
  for (const home of [ours, theirs])
    await until('the edit counts on both', async () => (await action(home)) === 'use another package')
  assert.match((await ours.cli(['audit'])).stdout, /member-trusted/)
})

test('imported items of a guest wait for review, and are accepted in one go', async (t) => {
  const [ours, theirs] = [new Home(t), new Home(t)]
  await ours.start('alpha', '--no-mdns')
  const { token } = await ours.json<{ token: string }>(['token', '--guest'])
  writeFileSync(join(theirs.dir, 'token'), `${token}\n`)
  await theirs.start('gus', '--no-mdns', '--token-file', join(theirs.dir, 'token'))
  const notes = Array.from({ length: 100 }, (_, at) =>
    JSON.stringify({ kind: 'note', title: `note ${at}`, text: 'x' }),
  )
  const lines = [JSON.stringify({ error: HERE, action: ACTION }), ...notes].join('\n')
  assert.equal((await theirs.cli(['import'], { input: lines })).code, 0)
  await until('alpha holds them', async () => (await resolved(ours, 'alpha')).held === 1)
  const held = await ours.cli(['resolve'], { input: THERE })
  assert.equal(held.code, 4)
  assert.match(held.stdout, /waiting for review: what guests have shared about this error\n.*knowledge review$/m)
  assert.equal((await ours.cli(['knowledge', 'review', 'accept'])).code, 2)
  assert.match((await ours.cli(['knowledge', 'review', 'accept', '--author', 'gus'])).stdout, /^accepted: \d+ items/)
  assert.equal((await resolved(ours, 'alpha')).fixes[0]?.band, 'known')
})
