import assert from 'node:assert/strict'
import { execFile, execFileSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import type { Answer, Fix } from '../../src/answer/schemas/index.ts'
import type { RequestMap } from '../../src/node/engine/index.ts'
import type { Status } from '../../src/cli/verbs/status.ts'
import { Home, type RunOptions, until } from '../support/cli.ts'
import { effort } from '../support/effort.ts'
import { ACTION, HERE, THERE } from '../support/errors.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'
import { faketime } from '../support/swarm-faults.ts'

/* The first days of a team: three machines with one node each, and the commands of the manual. */

const skip = whyNoNetwork() ?? (effort(false, faketime === undefined) && 'a wrong clock needs libfaketime')
/** Longest wait, milliseconds: a node dials again with growing pauses, and later on a busy machine. */
const PATIENCE_MS = 60_000
const THREE_HOURS_AHEAD = {
  LD_PRELOAD: faketime ?? '',
  FAKETIME: '+3h',
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  FAKETIME_NO_CACHE: '1',
}
const run = promisify(execFile)

async function done(home: Home, args: readonly string[], options: RunOptions = {}): Promise<string> {
  const { code, stderr, stdout } = await home.cli(args, options)
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}`)
  return stdout
}
const fixOf = async (home: Home, error = THERE): Promise<Fix | undefined> =>
  (await home.ask<Answer>('/v1/resolve', { body: { error } })).fixes[0]
const statusOf = (home: Home): Promise<Status> => home.status<Status>()
const conflictsOf = async (home: Home): Promise<RequestMap['conflicts']['reply']['conflicts']> =>
  (await home.ask<RequestMap['conflicts']['reply']>('/v1/conflicts')).conflicts

/** A request with an API key, sent on the node's machine. */
async function call<Reply>(home: Home, key: string, path: string, body?: object): Promise<Reply> {
  const { api } = await statusOf(home)
  const headers = { authorization: `Bearer ${key}`, 'content-type': 'application/json', prefer: 'wait=10' }
  const init = { headers, ...(body ? { method: 'POST', body: JSON.stringify(body) } : {}) }
  const script = 'fetch(...JSON.parse(process.argv[1])).then((reply) => reply.text()).then(console.log)'
  const [command = '', ...args] = home.on(process.execPath, '-e', script, JSON.stringify([api.url + path, init]))
  return JSON.parse((await run(command, args)).stdout) as Reply
}

test('three machines of a team form one swarm', { skip }, async (t) => {
  const network = openNetwork(t, { hosts: 3, multicastRoute: true })
  const [ana, ben, cem] = [
    new Home(t, network.on(0)),
    new Home(t, network.on(1)),
    new Home(t, network.on(2)),
  ] as const
  const team = [ana, ben, cem] as const
  const everywhere = (what: string, holds: (home: Home) => Promise<boolean>): Promise<void> =>
    // A node that enters a swarm restarts, and does not answer meanwhile.
    until(
      what,
      async () => (await Promise.all(team.map((home) => holds(home).catch(() => false)))).every(Boolean),
      PATIENCE_MS,
    )
  const together = (): Promise<void> =>
    everywhere('all see each other, and a leader', async (home) => {
      const { coordination, refusals, swarm } = await statusOf(home)
      return swarm.nodes === 3 && coordination.leader !== null && refusals?.length === 0
    })
  await ana.start('ana')
  await Promise.all([ben.start('ben'), cem.start('cem')])
  let id = ''

  await t.test('one command admits two machines', async () => {
    await until('both ask', async () => {
      const { pending } = await ana.ask<{ readonly pending: readonly unknown[] }>('/v1/newcomers')
      return pending.length === 2
    })
    await done(ana, ['nodes', 'approve', '--all'])
    await together()
  })

  await t.test('a fix shared on one machine is known on the others', async () => {
    id = (await ana.json<{ readonly id: string }>(['share', '--action', ACTION], { input: HERE })).id
    await everywhere('it is known', async (home) => (await fixOf(home))?.band === 'known')
  })

  await t.test('edits and deletions by another machine apply everywhere', async () => {
    await done(ben, ['knowledge', 'edit', id, '--action', 'use String.padStart'])
    await everywhere(
      'the edit counts',
      async (home) => (await fixOf(home))?.solution?.action === 'use String.padStart',
    )
    const error = 'Error: the flux capacitor is empty'
    const other = await ana.json<{ readonly id: string }>(['share', '--error', error, '--action', 'add plutonium'])
    const isKnown = async (home: Home): Promise<boolean> => (await fixOf(home, error)) !== undefined
    await everywhere('the other one is known', isKnown)
    await done(ben, ['knowledge', 'delete', other.id, '--yes'])
    await everywhere('it is gone', async (home) => !(await isKnown(home)))
  })

  await t.test('an import changes nothing that is known', async () => {
    const lines = Array.from({ length: 150 }, (_, at) =>
      JSON.stringify({ kind: 'fix', error: `Error: part ${at} of the import is missing`, action: `add part ${at}` }),
    )
    await done(ana, ['import'], { input: lines.join('\n') })
    await everywhere('all of it is there', async (home) => (await statusOf(home)).knowledge.items === 151)
    for (const home of team) assert.equal((await fixOf(home))?.band, 'known')
  })

  await t.test('edits of two separated machines are a conflict, and a merge leaves one text', async () => {
    network.cable(2, 'out')
    await done(cem, ['knowledge', 'edit', id, '--action', 'of cem'])
    await done(ana, ['knowledge', 'edit', id, '--action', 'of ana'])
    network.cable(2, 'in')
    await everywhere('all show the conflict', async (home) => (await conflictsOf(home)).length === 1)
    const [conflict] = await conflictsOf(ben)
    await done(ben, ['knowledge', 'merge', id, '--take', conflict?.others[0]?.version ?? ''])
    await everywhere('one text stands', async (home) => {
      const [fix, conflicts] = [await fixOf(home), await conflictsOf(home)]
      return fix?.solution?.action === 'of cem' && fix.copies === 0 && conflicts.length === 0
    })
  })

  await t.test('status tells members that a guest proposes a deletion, which changes no number', async () => {
    await done(ana, ['nodes', 'guest', 'cem'])
    await until('cem knows', async () => (await done(cem, ['nodes'])).includes('guest'))
    const cwd = join(cem.dir, 'shop')
    execFileSync('git', ['init', '-q', cwd])
    assert.match(
      (await cem.cli(['compare', 'make'], { cwd })).stderr,
      /not asked, because this is not a team project/,
    )
    await cem.cli(['project', 'share'], { cwd })
    assert.match(
      (await cem.cli(['compare', 'make'], { cwd })).stderr,
      /do not answer a guest; .*mcp-swarm nodes trust cem/,
    )
    assert.match(await done(cem, ['knowledge', 'delete', id, '--yes']), /proposed to delete/)
    await until('ana is told', async () =>
      /151 items[^]*1 item with versions to choose from: mcp-swarm knowledge conflicts/.test(
        await done(ana, ['status']),
      ),
    )
    await done(ana, ['knowledge', 'merge', id, '--take', (await conflictsOf(ana))[0]?.present.version ?? ''])
    const { id: other } = await ana.json<{ id: string }>(['share', '--text', 'Soon outdated.'])
    await until('cem has it', async () => (await cem.cli(['knowledge', 'delete', other, '--yes'])).code === 0)
    await until('ana has the proposal', async () => (await done(ana, ['knowledge', 'conflicts'])).includes(other))
    assert.match(await done(cem, ['purge', '--author', 'ana', '--dry-run']), /is a guest, so this applies only/)
    assert.match(
      await done(ana, ['nodes', 'trust', 'ben', 'cem']),
      new RegExp(`^ben is a full member.*\\ncem is .*\\n.*0 changes, 1 deletion\\n  ${other}  deleted`),
    )
  })

  await t.test('a request accepted on one machine is answered on another', async () => {
    const { key } = await cem.json<{ readonly key: string }>(['keys', 'new', '--label', 'agent'])
    await done(ana, ['keys', 'new', '--label', 'agent', '--same'], { input: key })
    const question = { kind: 'resolve', input: { error: THERE } }
    const posted = await call<{ readonly id: string }>(cem, key, '/v1/requests', question)
    const reply = await call<{ state: string; answer?: Answer }>(ana, key, `/v1/requests/${posted.id}`)
    assert.deepEqual([reply.state, reply.answer?.fixes[0]?.id], ['done', id])
  })

  // The rest restarts nodes, so it belongs to the long run.
  if (effort(true, false)) return

  await t.test('a machine that was removed returns, with another role, and is connected to all', async () => {
    await done(cem, ['stop'])
    await until('cem is gone', async () => /^cem .* left /m.test(await done(ana, ['nodes'])))
    await done(ana, ['nodes', 'remove', 'cem'])
    for (const home of [ana, ben])
      await until('cem is not listed', async () => !/^cem|not reached/m.test(await done(home, ['nodes'])))
    await cem.start('cem', '--role', 'backup')
    await together()
    const { nodes } = await ana.json<{ readonly nodes: readonly { name: string; role: string }[] }>(['nodes'])
    assert.equal(nodes.find(({ name }) => name === 'cem')?.role, 'backup')
  })

  await t.test('a clock three hours ahead stops nothing, and doctor names it', async () => {
    await done(ben, ['stop'])
    await done(ben, ['start', '--detach', '--name', 'ben'], { env: THREE_HOURS_AHEAD })
    await together()
    await done(ben, ['knowledge', 'edit', id, '--action', 'of ben, ahead'])
    await everywhere('its edit counts', async (home) => (await fixOf(home))?.solution?.action === 'of ben, ahead')
    await done(ana, ['knowledge', 'edit', id, '--action', 'of ana, after it'])
    await everywhere('the next one too', async (home) => (await fixOf(home))?.solution?.action === 'of ana, after it')
    const { code, stdout } = await ana.cli(['doctor'])
    assert.equal(code, 10)
    assert.match(stdout, /the clock of ben is 3 h ahead/)
    await done(ben, ['stop'])
  })

  await t.test('a copied state directory is named, and the copy gets its own identity', async () => {
    await done(cem, ['stop'])
    rmSync(cem.dir, { recursive: true })
    cpSync(ben.dir, cem.dir, { recursive: true })
    await Promise.all([ben.start('ben'), cem.start('ben')])
    const reported = async (): Promise<string> => (await ana.cli(['doctor'])).stdout
    await until('doctor names it', async () => /ben runs twice/.test(await reported()), PATIENCE_MS)
    assert.match(await reported(), /mcp-swarm stop --name ben, then mcp-swarm nodes new-identity --name ben/)
    assert.match((await cem.cli(['nodes', 'new-identity', '--name', 'ben'])).stderr, /"ben" is running/)
    await done(cem, ['stop'])
    await done(cem, ['nodes', 'new-identity', '--name', 'ben'])
    await cem.start('ben')
    await together()
  })
})
