import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Group, namesOf } from '../support/group.ts'

const FIVE = ['alpha', 'beta', 'gamma', 'delta', 'epsilon'] as const

test('five nodes started at once form one swarm, which survives the loss of any of them', async (t) => {
  const group = new Group(t)
  const { home } = group
  const others = (name: string): readonly string[] => FIVE.filter((one) => one !== name)

  await t.test('one leader and three voters at first', async () => {
    await group.startAll(FIVE)
    const leader = await group.agree(FIVE)
    const view = await group.sees(
      leader,
      'three voters, five members',
      (now) => now.voters.length >= 3 && now.members === 5,
    )
    assert.equal(view.state, 'leader')
    const [voter = ''] = namesOf(view.voters).filter((name) => name !== leader)
    const { stdout } = await home.cli(['status', '--name', voter])
    assert.match(stdout, new RegExp(`^  leader +${leader}$`, 'm'))
    assert.match(stdout, /^ {2}raft +voter, follower, last heard from the leader \d+ ms ago$/m)
    assert.match(stdout, /^ {2}term +\d+, /m)
    assert.match(stdout, /^ {2}elections +\d+ started, \d+ won, 1 leader followed$/m)
    const log = await home.cli(['logs', '--name', leader, '-n', '200'])
    assert.match(log.stdout, /election: candidate of term \d+[\s\S]*election: leads term \d+[\s\S]*voters: /)
    const { body } = await group.call<string>(voter, 'GET', '/metrics')
    for (const line of [
      /^mcp_swarm_raft_term \d+$/m,
      /^mcp_swarm_raft_state\{state="follower"\} 1$/m,
      new RegExp(`^mcp_swarm_raft_leader\\{node="${leader}"\\} 1$`, 'm'),
      /^mcp_swarm_raft_last_heartbeat_seconds [\d.]+$/m,
      /^mcp_swarm_raft_elections_started_total \d+$/m,
    ])
      assert.match(body, line)
  })

  await t.test('a setting written on one node can be read on every other at once', async () => {
    for (const [at, writer] of FIVE.entries()) {
      assert.equal((await group.set(writer, 'x.last', at)).status, 200)
      for (const reader of FIVE)
        assert.equal((await group.get(reader, 'x.last')).body.value, at, `${writer}, ${reader}`)
    }
    const said = await home.cli(['config', 'set', '--swarm', 'x.greeting', 'hello', '--name', 'alpha'])
    assert.match(said.stdout, /^x\.greeting = "hello" {2}\(version [0-9a-f]{8}-\d+\)$/m)
    assert.equal(
      (await home.cli(['config', 'get', '--swarm', 'x.greeting', '--name', 'epsilon'])).stdout,
      '"hello"\n',
    )
  })

  await t.test('one of many writers of the same version wins', async () => {
    const { version } = (await group.get('alpha', 'x.last')).body
    const replies = await Promise.all(
      FIVE.map((name) => group.set(name, 'x.last', name, { 'if-match': `"${version}"` })),
    )
    assert.deepEqual(
      replies.map(({ status }) => status).toSorted((a, b) => a - b),
      [200, 409, 409, 409, 409],
    )
    const lost = replies.find(({ status }) => status === 409)?.body
    const now = (await group.get('beta', 'x.last')).body
    assert.equal(lost?.code, 'SWARM_CONFLICT')
    assert.ok(lost.detail?.includes(`${JSON.stringify(now.value)} (version ${now.version})`), lost.detail)
  })

  await t.test('a write repeated with its key counts once', async () => {
    const once = { 'idempotency-key': 'deploy-7' }
    const first = await group.set('alpha', 'x.deploy', 7, once)
    assert.deepEqual((await group.set('beta', 'x.deploy', 7, once)).body.version, first.body.version)
  })

  await t.test('five voters after ten seconds', async () => {
    const leader = await group.agree(FIVE)
    await group.sees(leader, 'five voters', ({ voters }) => voters.length === 5)
  })

  await t.test('the leader steps down for a named node', async () => {
    const leader = await group.agree(FIVE)
    const [next = ''] = others(leader)
    const { stdout } = await home.cli(['leader', 'step-down', '--to', next, '--name', 'gamma'])
    assert.match(stdout, new RegExp(`● ${next} leads, term \\d+`))
    assert.equal(await group.agree(FIVE), next)
  })

  await t.test('after the leader is killed, the next write is accepted', async () => {
    const leader = await group.agree(FIVE)
    const [witness = ''] = others(leader)
    await group.kill(leader)
    const killed = performance.now()
    assert.equal((await group.set(witness, 'x.after', 'kill')).status, 200)
    assert.ok(performance.now() - killed < 3_000)
    assert.notEqual(await group.agree(others(leader)), leader)
    await group.start(leader)
  })

  await t.test('all nodes killed and restarted at once: the same swarm with all its data', async () => {
    const { lineage } = await group.look('alpha')
    await group.kill(...FIVE)
    await group.startAll(FIVE)
    await group.agree(FIVE)
    assert.equal((await group.look('alpha')).lineage, lineage)
    assert.equal((await group.get('beta', 'x.after')).body.value, 'kill')
  })

  await t.test('a drained node loses its vote, and gets it back', async () => {
    const leader = await group.agree(FIVE)
    const [other = ''] = others(leader)
    assert.equal((await home.cli(['nodes', 'drain', leader, '--name', other])).code, 0)
    const view = await group.sees(
      other,
      'another leads without it',
      (now) => now.leader !== null && now.leader.name !== leader && !namesOf(now.voters).includes(leader),
    )
    assert.deepEqual(namesOf(view.draining), [leader])
    for (const command of ['status', 'nodes'])
      assert.match((await home.cli([command, '--name', leader])).stdout, /out of service; .* --off/)
    assert.equal((await home.cli(['nodes', 'drain', leader, '--off', '--name', other])).code, 0)
    assert.deepEqual(
      (await group.sees(other, 'no node drains', ({ draining }) => draining.length === 0)).draining,
      [],
    )
  })

  await t.test('a node that left is no member any more, a stopped one is', async () => {
    const leader = await group.agree(FIVE)
    const rest = others(leader)
    const [witness = '', stopped = ''] = rest
    const { code, stderr, stdout } = await home.cli(['stop', '--leave', '--name', leader])
    assert.deepEqual([code, stdout, stderr], [0, `stopped ${leader}\n`, ''])
    await group.agree(rest)
    const view = await group.sees(witness, 'four members', ({ members }) => members === 4)
    assert.ok(!namesOf(view.voters).includes(leader))
    // A witness that applies the removal only after the node has gone does not list it at all.
    const rows = (await home.cli(['nodes', '--name', witness])).stdout.split('\n')
    const row = rows.find((one) => one.startsWith(`${leader} `))
    if (row !== undefined) assert.match(row, / auto +member +- +left/)

    assert.equal((await home.cli(['stop', '--name', stopped])).code, 0)
    assert.equal((await group.look(witness)).members, 4)
    await group.agree(rest.filter((name) => name !== stopped))
    const removed = await home.cli(['nodes', 'remove', stopped, '--name', witness])
    assert.equal(removed.stdout, `removed ${stopped}\n`, removed.stderr)
    await group.sees(witness, 'three members', ({ members }) => members === 3)
  })
})
