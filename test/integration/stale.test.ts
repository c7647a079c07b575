import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Reply } from '../../src/cli/client.ts'
import type { Answer } from '../../src/answer/schemas/index.ts'
import { Home } from '../support/cli.ts'
import { folderWith, shell } from '../support/clones.ts'
import { answerJudge } from '../support/openapi.ts'

const ERROR = 'Error: the ledger database is not running'
const PUSH = 'git update-ref refs/remotes/origin/main HEAD'

test('stale items are explained, retired only from the default branch and for their project, and come back', async (t) => {
  const home = new Home(t)
  await home.start('alpha', '--no-mdns')
  const [cwd = '', other = ''] = ['shop', 'billing'].map((name) => {
    const root = folderWith(t, {
      'package.json': '{"scripts": {\n"db:start": "x"\n}}',
      'package-lock.json': JSON.stringify({ packages: { 'node_modules/express': { version: '4.21.0' } } }),
    })
    shell(
      root,
      `git init -q; git remote add origin https://git.example.com/acme/${name}; git add -A; git commit -qm start; ${PUSH}`,
    )
    return root
  })
  await home.cli(['project', 'share'], { cwd })
  const share = (input: string, ...flags: readonly string[]) => home.cli(['share', ...flags], { cwd, input })
  await share(ERROR, '--action', 'Start the database.', '--run', 'npm run db:start')
  await share("Error: 'express' has no route for the invoice", '--action', 'Use a wildcard.')
  await share('Error: the queue is unreachable', '--action', 'Start the queue.', '--run', 'npm run queue')
  const best = async (folder: string) =>
    (await home.json<Answer>(['resolve'], { cwd: folder, input: ERROR })).fixes[0]
  assert.equal((await best(cwd))?.band, 'known')

  shell(cwd, 'sed -i s/db:start/db:up/ package.json; sed -i s/4.21.0/5.1.0/ package-lock.json; git commit -qam new')
  const removed = `\`db:start\` was removed in ${shell(cwd, 'git rev-parse --short=7 HEAD')}`
  const fix = await best(cwd)
  assert.deepEqual([fix?.band, fix?.differs], ['similar', [removed]])
  const stale = async () =>
    (await home.json<Reply<'GET /v1/stale'>>(['knowledge', 'list', '--stale'], { cwd })).items.map(
      ({ kept, why }) => [why.join(), kept === null],
    )
  const all = [
    ['no script queue', false],
    ['for express 4; you have 5', true],
    [removed, true],
  ]
  assert.deepEqual(await stale(), all)

  const retire = (flag: string) => home.cli(['knowledge', 'retire', flag], { cwd })
  assert.match((await retire('--yes')).stderr, /your checkout has 1 commit that origin\/main lacks/)
  shell(cwd, PUSH)
  assert.match((await retire('--yes')).stdout, /^retired 2 items/)
  assert.deepEqual(await stale(), all.slice(0, 1))
  assert.notEqual((await best(cwd))?.id, fix?.id)
  assert.equal((await best(other))?.band, 'known')

  await retire('--undo')
  assert.equal((await best(cwd))?.id, fix?.id)

  // The dashboard has no folder, and names the project.
  const project = 'git.example.com/acme/shop'
  const judge = answerJudge()
  for (const [route, path, length] of [
    ['GET /v1/stale', `/v1/stale?project=${project}`, 3],
    ['POST /v1/stale/retire', '/v1/stale/retire', 2],
    ['POST /v1/stale/undo', '/v1/stale/undo', 2],
  ] as const) {
    const reply = await home.ask<{ items: unknown[] }>(path, route.startsWith('GET') ? {} : { body: { project } })
    const verdict = judge({ route, status: 200, type: 'application/json', text: JSON.stringify(reply) })
    assert.deepEqual([verdict, reply.items.length], [undefined, length])
  }
})
