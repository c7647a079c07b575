import assert from 'node:assert/strict'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { markSuspect } from '../../src/node/storage/database-file.ts'
import { Home } from '../support/cli.ts'

interface Report {
  readonly checks: readonly { name: string; result: string; detail: string; next?: string }[]
}

test('doctor names the items that damage has lost and their backup, until that is acknowledged', async (t) => {
  const home = new Home(t)
  const damage = async (...flags: readonly string[]) =>
    (await home.json<Report>(['doctor', ...flags])).checks.filter(({ name }) => name === 'damage')
  const [file, backup] = [join(home.dir, 'nodes/alpha/knowledge.db'), join(home.dir, 'friday.backup')]
  await home.start('alpha')
  for (const part of ['pump', 'valve'])
    await home.cli(['share', '--error', `Error: the ${part} broke`, '--action', `Replace the ${part}.`])
  await home.cli(['backup', backup])
  await home.cli(['stop'])
  writeFileSync(file, '')
  await home.start('alpha')
  await home.cli(['share', '--error', 'Error: the belt broke', '--action', 'Replace the belt.'])
  assert.match((await home.cli(['resolve', 'Error: the belt broke'])).stdout, /Replace the belt/)
  await home.cli(['stop'])
  rmSync(file)
  await home.start('alpha')

  const [damaged, missing, ...others] = await damage()
  assert.deepEqual([damaged?.result, missing?.result, others], ['problem', 'problem', []])
  assert.match(damaged?.detail ?? '', /knowledge\.db was an empty file.* At least 2 items were lost/)
  assert.ok(damaged?.next?.includes(`mcp-swarm restore ${backup}`), damaged?.next)
  assert.match(missing?.detail ?? '', /knowledge\.db was missing/)

  await home.cli(['stop'])
  assert.equal((await home.cli(['doctor'])).code, 10, 'a stopped node too')
  assert.equal((await home.cli(['doctor', '--acknowledge'])).code, 0)
  markSuspect(file)
  assert.deepEqual(
    (await damage()).map(({ detail }) => detail),
    [`${file} is damaged`],
    'only what is not repaired yet is left',
  )
})
