import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Answer } from '../../src/answer/schemas/index.ts'
import type { RequestMap } from '../../src/node/engine/index.ts'
import { Home, LAUNCHER, until } from '../support/cli.ts'
import { THERE } from '../support/errors.ts'
import { atTerminal, edit, get, inSync, office } from '../support/edits.ts'

const conflictsOf = async (home: Home, name: string): Promise<RequestMap['conflicts']['reply']['conflicts']> =>
  (await home.json<RequestMap['conflicts']['reply']>(['knowledge', 'conflicts', '--name', name])).conflicts

/** Runs one node after the other, so that neither knows of the other's edits. */
async function apart(home: Home, onAlpha: () => Promise<unknown>, onBeta: () => Promise<unknown>): Promise<void> {
  await home.cli(['stop', '--name', 'beta'])
  await onAlpha()
  await home.cli(['stop', '--name', 'alpha'])
  await home.start('beta', '--no-mdns')
  await onBeta()
  await home.start('alpha', '--no-mdns')
  await inSync(home)
}

test('edits on two separated nodes are a conflict on both, and one merge resolves it', async (t) => {
  const { home, id } = await office(t)
  await apart(
    home,
    () => edit(home, 'alpha', id, '--cause', 'it was removed'),
    () => edit(home, 'beta', id, '--cause', 'it was never there'),
  )
  for (const name of ['alpha', 'beta']) {
    const item = await get(home, name, id)
    assert.deepEqual([item.solution?.cause, item.copies], ['it was never there', 1], name)
    const [conflict] = await conflictsOf(home, name)
    assert.deepEqual([conflict?.id, conflict?.others.length], [id, 1])
    const beside = await home.cli(['knowledge', 'conflicts', id, '--name', name])
    assert.match(beside.stdout, /^A {2}[0-9a-f]{16} {2}edited by beta .*current$/m)
    assert.match(beside.stdout, /solution\.cause\n {2}A {2}it was never there\n {2}B {2}it was removed/)
    const resolved = await home.cli(['resolve', '--name', name], { input: THERE })
    assert.match(resolved.stdout, /another version exists: mcp-swarm knowledge conflicts k_/)
    const got = await home.cli(['knowledge', 'get', id, '--name', name])
    assert.match(got.stderr, /another version exists/)
  }
  const file = join(home.dir, 'merged.json')
  const whole = await get(home, 'alpha', id)
  writeFileSync(file, JSON.stringify({ ...whole, solution: { ...whole.solution, cause: 'both are true' } }))
  const looked = { VISUAL: '', EDITOR: 'true', TMPDIR: home.dir }
  const untouched = await atTerminal(home, `${LAUNCHER} knowledge merge ${id} --name alpha`, looked)
  assert.match(untouched, /nothing was merged/, 'who only looked has not decided')
  const merge = ['knowledge', 'merge', id, '--name', 'alpha', '--from', file]
  assert.equal((await home.cli([...merge, '--expected', '0'.repeat(16)])).code, 6)
  const merged = await home.cli(merge)
  assert.match(merged.stderr, /^ {2}replaces the version edited by alpha .*knowledge diff k_\w+ \w{16}\n$/)
  assert.match(merged.stdout, /^merged k_\w+, version [0-9a-f]{16}$/m, merged.stderr)
  await inSync(home)
  for (const name of ['alpha', 'beta']) {
    const item = await get(home, name, id)
    assert.deepEqual([item.solution?.cause, item.copies], ['both are true', 0], name)
    assert.deepEqual(await conflictsOf(home, name), [])
  }
  const history = await home.cli(['knowledge', 'history', id, '--name', 'beta'])
  assert.match(
    history.stdout,
    /merged by cli .*current\n[\s\S]*edited by cli[\s\S]*edited by cli[\s\S]*created by cli/,
  )
  const again = await home.cli(['knowledge', 'merge', id, '--name', 'beta', '--take', whole.version])
  assert.equal(again.code, 6, 'there is nothing to settle')
})

test('a deletion and an edit at the same time lose nothing, and taking the edit restores the item', async (t) => {
  const { home, id } = await office(t)
  await apart(
    home,
    () => edit(home, 'alpha', id, '--title', 'better'),
    async () => {
      const deleted = await home.cli(['knowledge', 'delete', id, '--name', 'beta', '--yes'])
      assert.match(deleted.stdout, /^deleted k_/m)
      assert.match(deleted.stderr, /delete it too[\s\S]*undo: mcp-swarm knowledge restore/)
    },
  )
  for (const name of ['alpha', 'beta']) {
    const gone = await home.cli(['knowledge', 'get', id, '--name', name])
    assert.equal(gone.code, 4, name)
    assert.match(gone.stderr, /deleted/)
    assert.equal((await home.json<Answer>(['resolve', '--name', name], { input: THERE })).fixes.length, 0)
    const [conflict] = await conflictsOf(home, name)
    assert.deepEqual([conflict?.present.change, conflict?.others[0]?.change], ['deleted', 'edited'])
  }
  const [conflict] = await conflictsOf(home, 'beta')
  const edited = conflict?.others[0]?.version ?? ''
  await home.cli(['knowledge', 'merge', id, '--name', 'beta', '--take', edited.slice(0, 6)])
  await inSync(home)
  for (const name of ['alpha', 'beta']) assert.equal((await get(home, name, id)).title, 'better', name)
})

test('restoring a deleted item names the conflicting edit that it replaces', async (t) => {
  const { home, id } = await office(t)
  await apart(
    home,
    () => edit(home, 'alpha', id, '--title', 'better'),
    () => home.cli(['knowledge', 'delete', id, '--name', 'beta', '--yes']),
  )
  const { stderr } = await home.cli(['knowledge', 'restore', id, '--name', 'beta'])
  assert.match(stderr, /^ {2}replaces the version edited by alpha .*knowledge diff k_\w+ \w{16}\n$/)
})

for (const isCollected of [false, true])
  test(`the history says why a deleted item is back${isCollected ? ', also after its removal for good' : ''}`, async (t) => {
    const { home, id } = await office(t)
    const onAlpha = (...args: readonly string[]) => home.cli([...args, '--name', 'alpha'])
    const history = () => onAlpha('knowledge', 'history', id)
    assert.doesNotMatch((await history()).stderr, /is back/)
    const remove = async (): Promise<void> => {
      await onAlpha('knowledge', 'delete', id, '--yes')
      if (!isCollected) return
      await until('beta is removed', async () => (await onAlpha('nodes', 'remove', 'beta')).code === 0, 60_000)
      await onAlpha('config', 'set', '--swarm', 'deletes.keep', '1')
      // The job that removes deleted items runs once a minute.
      await until('it is removed for good', async () => (await history()).code === 4, 120_000)
    }
    await apart(home, remove, () => edit(home, 'beta', id, '--title', 'better'))
    assert.match(
      (await history()).stderr,
      isCollected ? /deleted here .* is back because beta/ : /is back because beta/,
    )
  })
