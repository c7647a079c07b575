import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '../support/cli.ts'
import { HERE, THERE, UNKNOWN } from '../support/errors.ts'
import { Group } from '../support/group.ts'
import { cloneOf } from '../support/projects.ts'

interface Activity {
  readonly nodes: readonly { readonly name: string; readonly total: { readonly asked: number } | null }[]
  readonly steps: readonly { readonly kinds: { readonly resolve?: { readonly asked: number } } }[]
}

test('one node shows requests, recurring errors, logs and stages of all', async (t) => {
  const group = new Group(t)
  const { home } = group
  await Promise.all(['alpha', 'beta'].map((name) => group.start(name, '--log-level', 'debug')))
  await group.agree(['alpha', 'beta'])
  const cwd = cloneOf('shop', home)
  for (const name of ['alpha', 'beta']) await home.json(['project', 'share', '--name', name], { cwd })
  await home.cli(['resolve', '--name', 'alpha'], { cwd, input: HERE })
  await home.cli(['resolve', '--name', 'beta'], { cwd, input: THERE })

  const stages = async (): Promise<readonly (string | null)[]> =>
    (await home.json<{ nodes: { stage: string | null }[] }>(['nodes', '--name', 'alpha'])).nodes.map(
      ({ stage }) => stage,
    )
  await until('both are serving', async () => (await stages()).join() === 'serving,serving')

  const { body } = await group.call<Activity>('alpha', 'GET', '/v1/activity?nodes=all&minutes=5')
  assert.deepEqual(
    body.nodes.map(({ name, total }) => [name, (total?.asked ?? 0) > 0]),
    [
      ['alpha', true],
      ['beta', true],
    ],
  )
  assert.equal(
    body.steps.reduce((sum, { kinds }) => sum + (kinds.resolve?.asked ?? 0), 0),
    2,
  )

  const report = await home.json<{ errors: { count: number; nodes: string[]; message: string }[] }>([
    'report',
    '--name',
    'beta',
  ])
  assert.deepEqual(
    report.errors.map(({ count, nodes }) => [count, nodes.toSorted()]),
    [[2, ['alpha', 'beta']]],
  )
  assert.match(report.errors[0]?.message ?? '', /left-pad/)

  await home.cli(['resolve', '--name', 'alpha'], { cwd, input: UNKNOWN })
  await until('beta says that alpha was asked about the same error', async () =>
    /nothing known[^\n]*\nasked about on 1 other node, last \d+ s ago/.test(
      (await home.cli(['resolve', '--name', 'beta'], { cwd, input: UNKNOWN })).stdout,
    ),
  )

  // A gateway asks others first; the id of its request is in their logs.
  await group.start('gate', '--role', 'gateway')
  await until('the gateway sees them', async () => (await home.status('gate')).swarm.nodes === 3)
  const trace = '0af7651916cd43dd8448eb211c80319c'
  const traceparent = `00-${trace}-b7ad6b7169203331-01`
  await group.call('gate', 'POST', '/v1/resolve', { error: UNKNOWN }, { traceparent })
  const asked = await group.call<{ entries: { node: string; msg: string }[] }>(
    'alpha',
    'GET',
    '/v1/logs?level=debug&lines=2000',
  )
  assert.ok(asked.body.entries.some(({ msg, node }) => node !== 'gate' && msg.includes(`request ${trace}:`)))

  const { stdout } = await home.cli(['logs', '--all', '--name', 'beta', '-n', '200'])
  for (const name of ['alpha', 'beta']) assert.match(stdout, new RegExp(`${name} +started: version`))
})

test('logs and reports name the members that did not answer', async (t) => {
  const group = new Group(t)
  const { home } = group
  await Promise.all(['alpha', 'beta', 'gamma'].map((name) => group.start(name)))
  await group.agree(['alpha', 'beta', 'gamma'])
  await home.cli(['stop', '--name', 'gamma'])
  for (const command of [['logs', '--all'], ['report']])
    assert.match((await home.cli([...command, '--name', 'alpha'])).stderr, /^no answer from gamma$/m)
})
