import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Answer } from '../../src/answer/schemas/index.ts'
import { Home, until } from '../support/cli.ts'
import { ACTION, HERE, THERE, UNKNOWN } from '../support/errors.ts'

test('two nodes of one machine, from the first start to the last stop', async (t) => {
  const home = new Home(t)
  const none = await home.cli(['status'])
  assert.equal(none.code, 3)
  assert.match(none.stderr, /not running[\s\S]*mcp-swarm start/)
  assert.equal((await home.cli(['stop'])).code, 3)
  await home.start('alpha')

  await t.test(
    'a second node of that name is refused in the foreground, and harmless in the background',
    async () => {
      const second = await home.cli(['start', '--name', 'alpha'])
      assert.equal(second.code, 1)
      assert.match(second.stderr, /"alpha" runs as process \d+[\s\S]*--name/)
      const again = await home.cli(['start', '--detach', '--name', 'alpha'])
      assert.equal(again.code, 0)
      assert.match(again.stdout, /is running already/)
    },
  )

  await t.test('logs -f shows that another joined, and Ctrl-C ends it', async () => {
    const follow = home.spawn(['logs', '-f', '--name', 'alpha'])
    await home.start('beta')
    await until('the new line is shown', () => /beta joined/.test(follow.output()))
    const closed = new Promise((resolve) => follow.once('close', resolve))
    follow.kill('SIGINT')
    assert.equal(await closed, 0)
  })

  await t.test('an error met on one is answered on the other without configuration', async () => {
    const shared = await home.cli(
      ['share', '--name', 'alpha', '--action', ACTION, '--cause', 'it was removed', '--verify', 'npm test'],
      { input: HERE },
    )
    assert.equal(shared.code, 0, shared.stderr)
    assert.match(shared.stdout, /^kept k_[a-z2-7]{16}$/m)
    await until('beta has the item', async () => (await home.status('beta')).knowledge.items === 1)

    const log = join(home.dir, 'build.log')
    writeFileSync(log, THERE)
    const asked = {
      'piped in': await home.cli(['resolve', '--name', 'beta'], { input: THERE }),
      'from a file': await home.cli(['resolve', '--name', 'beta', '-f', log]),
      'as words': await home.cli(['resolve', '--name', 'beta', "Error: Cannot find module 'left-pad'"]),
    }
    for (const [how, { code, stdout }] of Object.entries(asked)) {
      assert.equal(code, 0, how)
      assert.match(stdout, /npm install left-pad/, how)
      assert.match(stdout, /why: /, how)
      assert.match(stdout, /from: alpha/, how)
    }
    const answer = await home.json<Answer>(['resolve', '--name', 'beta'], { input: THERE })
    assert.equal(answer.match, 'exact')
    assert.equal(answer.fixes[0]?.solution?.verify?.run, 'npm test')
    const unknown = await home.cli(['resolve', '--name', 'beta'], { input: UNKNOWN })
    assert.equal(unknown.code, 4)
    assert.match(unknown.stdout, /nothing known/)
  })

  await t.test('a key of one opens the other when it is reported so, and gets the same answers', async () => {
    const made = await home.cli(['keys', 'new', '--name', 'alpha', '--label', 'agent'])
    const said = ['keys', 'new', '--name', 'beta', '--label', 'agent', '--same']
    assert.equal((await home.cli(said, { input: 'mcps_x' })).code, 2)
    const taken = await home.cli(said, { input: made.stdout })
    assert.deepEqual([taken.code, taken.stdout], [0, ''], taken.stderr)
    const { api } = await home.status('beta')
    const reply = await fetch(`${api.url}/v1/resolve`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-api-key': made.stdout.trim() },
      body: JSON.stringify({ error: THERE }),
    })
    assert.equal(((await reply.json()) as Answer).match, 'exact')
  })

  await t.test('each says who is there', async () => {
    const { nodes } = await home.json<{ nodes: { name: string; self: boolean; health: string }[] }>([
      'nodes',
      '--name',
      'alpha',
    ])
    assert.deepEqual(
      nodes.map(({ name, self, health }) => [name, self, health]),
      [
        ['alpha', true, 'healthy'],
        ['beta', false, 'healthy'],
      ],
    )
    assert.match((await home.cli(['nodes', '--name', 'beta'])).stdout, /beta \(this\)[\s\S]*alpha/)
    const { problems } = await home.json<{ problems: number }>(['doctor', '--name', 'alpha'])
    assert.equal(problems, 0)
  })

  await t.test('after kill -9 it has its identity and all confirmed items, and fetches what it missed', async () => {
    const before = await home.status('beta')
    const denied = "Error: EACCES: permission denied, open '/etc/hosts'"
    const own = await home.cli(['share', '--name', 'beta', '--action', 'use sudo', '--error', denied])
    assert.equal(own.code, 0, own.stderr)
    process.kill(before.node.pid, 'SIGKILL')
    await until('alpha saw it go', async () => (await home.status('alpha')).swarm.nodes === 1)
    const missed = ['share', '--name', 'alpha', '--action', 'echo later', '--error', UNKNOWN]
    assert.equal((await home.cli(missed)).code, 0)

    await home.start('beta')
    const after = await home.status('beta')
    assert.equal(after.node.id, before.node.id)
    await until('both hold all', async () => {
      const [a, b] = await Promise.all(['alpha', 'beta'].map((name) => home.status(name)))
      return a?.knowledge.items === 3 && a.knowledge.digest === b?.knowledge.digest
    })
    assert.match((await home.cli(['resolve', '--name', 'beta'], { input: UNKNOWN })).stdout, /echo later/)
    assert.match(
      (await home.cli(['resolve', '--name', 'alpha', "Error: EACCES: permission denied, open '/etc/passwd'"])).stdout,
      /use sudo/,
    )
  })

  await t.test('commands need a name while two run; who stops says so to the other', async () => {
    const both = await home.cli(['status'])
    assert.equal(both.code, 2, 'two run and none was named')
    assert.match(both.stderr, /alpha, beta/)
    assert.equal((await home.cli(['stop', '--name', 'alpha'])).code, 0)
    assert.match((await home.cli(['status'])).stdout, /beta/, 'the only one that runs needs no name')
    await until('beta says who left', async () =>
      /alpha left: it stopped/.test((await home.cli(['logs', '--name', 'beta'])).stdout),
    )
    assert.deepEqual(await home.json(['stop', '--all']), { schema: 1, stopped: ['beta'] })
  })
})
