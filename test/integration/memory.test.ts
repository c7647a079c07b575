import assert from 'node:assert/strict'
import { DatabaseSync } from 'node:sqlite'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Answer } from '../../src/answer/schemas/index.ts'
import type { MemoryStatus } from '../../src/node/memory/index.ts'
import { Home, until } from '../support/cli.ts'
import { effort } from '../support/effort.ts'
import { HERE } from '../support/errors.ts'
import { Api } from '../support/http-api.ts'
import { cloneOf } from '../support/projects.ts'
import { Postgres, whyNoPostgres } from '../support/postgres.ts'

const QUESTION = 'How do I free disk space on the build machine?'
const RESPONSE = 'Remove the images that no node uses: docker image prune --all'
/** A store that cannot be reached is tried again after half a minute at the latest. */
const BACK_MS_MAX = 60_000

interface Stored {
  readonly question_id: string
  readonly rev: number | null
  readonly is: string
}
interface Known extends Stored {
  readonly question: string
  readonly response: string
  readonly history?: readonly Known[]
}
interface Page {
  readonly memories: readonly Known[]
}
interface Doctor {
  readonly checks: readonly { readonly name: string; readonly result: string; readonly detail: string }[]
}
type Recalling = Answer & { readonly recalled?: readonly { readonly question_id: string }[] }

test('one node stores questions and answers for others, moves them to a server, and queues them while it is down', async (t) => {
  const home = new Home(t)
  const on = (name: string, ...args: readonly string[]): string[] => [...args, '--name', name]
  const start = async (name: string, flags: readonly string[], env: Record<string, string> = {}): Promise<void> => {
    await home.startWith(env, name, '--no-mdns', '--no-beacon', ...flags)
  }
  const socketOf = async (name: string): Promise<{ readonly socketPath: string }> => ({
    socketPath: (await home.status(name)).api.socket,
  })
  const memory = async (name: string): Promise<MemoryStatus | null> =>
    (await home.ask<{ readonly memory: MemoryStatus | null }>('/v1/memory', { name })).memory
  const ask = (name: string): Promise<Recalling> =>
    home.ask<Recalling>('/v1/resolve', { name, body: { error: HERE } })

  await start('a', ['--with', 'memory'])
  const api = new Api(await socketOf('a'))
  t.after(() => api.close())

  await t.test('over REST and the command line', async () => {
    const body = { question_id: 'disk-space', question: QUESTION, response: RESPONSE, tags: ['docker'] }
    const stored = await api.ask<Stored>({ method: 'POST', path: '/store_response', body })
    assert.deepEqual([stored.question_id, stored.rev, stored.is], ['disk-space', 1, 'created'])
    const again = await api.ask<Stored>({ method: 'POST', path: '/store_response', body })
    assert.deepEqual([again.rev, again.is], [1, 'same'])
    const known = await api.ask<Known>({ method: 'GET', path: '/get_knowledge/disk-space' })
    assert.deepEqual([known.question, known.response], [QUESTION, RESPONSE])

    const hidden = await home.cli(
      on('a', 'memory', 'store', '--private', '--id', 'disk-space', '--question', QUESTION, '--response', RESPONSE),
    )
    assert.match(hidden.stderr, /it stays shared with the swarm; to change that: mcp-swarm memory forget disk-space/)

    const piped = await home.json<Stored>(
      on('a', 'memory', 'store', '--question', 'How is the cache of npm emptied?', '--id', 'npm-cache'),
      { input: 'npm cache clean --force\n' },
    )
    assert.equal(piped.is, 'created')
    const revised = await home.json<Stored>(
      on('a', 'memory', 'store', '--question', QUESTION, '--id', 'disk-space', '--response', 'docker system prune'),
    )
    assert.deepEqual([revised.rev, revised.is], [2, 'revised'])
    const shown = await home.json<Known>(on('a', 'memory', 'show', 'disk-space', '--history'))
    assert.deepEqual(
      shown.history?.map(({ response }) => response),
      ['docker system prune', RESPONSE],
    )
    const found = await home.json<Page>(on('a', 'memory', 'search', 'free', 'the', 'disk', 'of', 'a', 'builder'))
    assert.equal(found.memories[0]?.question_id, 'disk-space')

    const unknown = await home.cli(on('a', 'memory', 'show', 'disk-spaces'))
    assert.equal(unknown.code, 4)
    assert.match(unknown.stderr, /there is no disk-spaces\n {2}next: Similar ones: disk-space \(How do I free/)
    const nothing = await home.cli(on('a', 'memory', 'store', '--response', 'x'))
    assert.match(nothing.stderr, /no question is given\n {2}next: .*\n {2}code: SWARM_USAGE/)
  })

  await t.test('memories of a project are visible in its folder', async () => {
    const cwd = cloneOf('app', home)
    const store = on(
      'a',
      'memory',
      'store',
      '--question',
      'Where are the logs?',
      '--response',
      'In ./logs.',
      '--id',
      'logs',
    )
    assert.match((await home.cli([...store, '--project'])).stderr, /does not belong to a project/)
    assert.equal((await home.json<Stored>([...store, '--project'], { cwd })).is, 'created')
    assert.equal((await home.cli(on('a', 'memory', 'show', 'logs'))).code, 4)
    assert.equal((await home.cli(on('a', 'memory', 'show', 'logs'), { cwd })).code, 0)
    const inside = await home.cli(on('a', 'memory', 'export'), { cwd })
    assert.equal((await home.cli(on('a', 'memory', 'forget', 'logs'), { cwd })).code, 0)
    const take = async (...flags: string[]) =>
      home.json<{ readonly added: number; readonly kept: number }>(on('a', 'memory', 'import', ...flags), {
        cwd,
        input: inside.stdout,
      })
    const { added, kept } = await take()
    assert.deepEqual([added, kept], [0, 1], 'what was forgotten stays so')
    assert.equal((await take('--restore')).added, 1)
    assert.equal((await home.cli(on('a', 'memory', 'show', 'logs'))).code, 4)
    assert.equal((await home.cli(on('a', 'memory', 'show', 'logs'), { cwd })).code, 0)
  })

  await t.test('a repeated question shows different past answers', async () => {
    const shared = await home.cli(on('a', 'share', '--action', 'Run npm install.'), { input: HERE })
    assert.equal(shared.code, 0, shared.stderr)
    const first = await ask('a')
    assert.equal(first.fixes.length, 1)
    assert.equal(first.recalled, undefined)
    await until('it is kept', async () => (await memory('a'))?.facts?.memories === 4)
    // It would only repeat the answer.
    assert.equal((await ask('a')).recalled, undefined)
    const [kept] = (await home.json<Page>(on('a', 'memory', 'search', 'left-pad'))).memories
    assert.match(kept?.response ?? '', /^Run npm install\./)
    const store = [
      '--id',
      kept?.question_id ?? '',
      '--question',
      kept?.question ?? '',
      '--response',
      'It was the proxy.',
    ]
    await home.json(on('a', 'memory', 'store', ...store))
    // An answer does not wait for a busy memory.
    await until('the other answer is named', async () => (await ask('a')).recalled?.length === 1)
    const after = await home.json<Known>(on('a', 'memory', 'show', kept?.question_id ?? ''))
    assert.equal(after.response, 'It was the proxy.', 'asking replaces no answer of a person')
  })

  // The rest restarts nodes and a database server, so it belongs to the long run.
  if (effort(true, false)) return

  const lines = join(home.dir, 'memories.ndjson')
  await t.test('a node without the module uses one that has it', async () => {
    await start('b', [])
    assert.equal(await memory('b'), null)
    const reported = async (): Promise<boolean> =>
      (await home.cli(on('b', 'memory', 'show', 'disk-space'))).code === 0
    await until('b has found the memory of a', reported)
    const found = await home.json<Page>(on('b', 'memory', 'search', 'disk', 'space', 'build', 'machine'))
    assert.equal(found.memories[0]?.response, 'docker system prune')
    // Questions asked at `a` are private to it.
    assert.ok(found.memories.every(({ question }) => !question.includes('npm install')))
    const there = await home.json<Stored>(
      on('b', 'memory', 'store', '--question', 'Who owns the build machine?', '--id', 'owner', '--response', 'Ana'),
    )
    assert.equal(there.is, 'created')
    assert.equal((await home.json<Known>(on('a', 'memory', 'show', 'owner'))).response, 'Ana')

    const wrote = await home.json<{ readonly memories: number }>(on('a', 'memory', 'export', lines))
    assert.equal(wrote.memories, 5)
    await home.cli(on('b', 'stop'))
    await start('b', ['--with', 'memory'])
    writeFileSync(lines, `${readFileSync(lines, 'utf8')}{"question":"no response"}\n`)
    const taken = await home.cli(on('b', 'memory', 'import', lines, '--json'))
    assert.equal(taken.code, 2)
    const counts = JSON.parse(taken.stdout) as Record<string, unknown>
    assert.deepEqual([counts['lines'], counts['added'], counts['failed']], [6, 5, 1])
    assert.equal((await home.json<{ known: number }>(on('b', 'memory', 'import', lines))).known, 5)
    assert.equal((await home.json<Known>(on('b', 'memory', 'show', 'npm-cache'))).response, 'npm cache clean --force')
  })

  await t.test('a forgotten question is gone', async () => {
    const forgot = await home.cli(on('a', 'memory', 'forget', 'npm-cache', 'never-was'))
    assert.equal(forgot.code, 4)
    assert.equal(forgot.stdout, 'forgotten: npm-cache\n')
    assert.match(forgot.stderr, /there is no never-was\n {2}next: .*mcp-swarm memory search/)
    assert.equal((await api.call({ method: 'GET', path: '/get_knowledge/npm-cache' })).status, 404)
    assert.match((await home.cli(on('a', 'memory', 'show', 'npm-cache'))).stderr, /npm-cache was forgotten/)
    await home.cli(on('b', 'stop'))
  })

  await t.test(
    'memories move to PostgreSQL, which is killed and returns',
    { skip: whyNoPostgres() ?? false },
    async () => {
      const server = await Postgres.start(t)
      const url = server.url(await server.database())
      const env = { MCP_SWARM_MEMORY_URL: url }
      const running = await home.cli(on('a', 'memory', 'migrate', '--to', url))
      assert.match(running.stderr, /SWARM_ALREADY_RUNNING/)
      await home.cli(on('a', 'stop'))
      const moved = await home.json<Record<'versions' | 'added' | 'verified', number>>(
        on('a', 'memory', 'migrate', '--to', url),
      )
      // Two of disk-space, the owner, the question, the logs, and two tombstones.
      assert.deepEqual([moved.versions, moved.added, moved.verified], [8, 8, 8])
      const rows = await server.query(url.slice(url.lastIndexOf('/') + 1), 'SELECT count(*) FROM memory_versions')
      assert.equal(Number(rows[0]?.['count']), 8)
      writeFileSync(join(home.dir, 'memory.url'), url)
      const repeated = await home.json<typeof moved & { readonly setting: object }>(
        on('a', 'memory', 'migrate', '--to-file', 'memory.url'),
        { cwd: home.dir },
      )
      assert.deepEqual(repeated.setting, { key: 'memory.urlFile', value: join(home.dir, 'memory.url') })
      assert.deepEqual([repeated.added, repeated.verified], [0, 8])
      const same = await home.cli(on('a', 'memory', 'migrate', '--to', url), { env })
      assert.match(same.stderr, /is already in postgres:/)

      await start('a', ['--with', 'memory'], env)
      await until('the server is reached', async () => (await memory('a'))?.state === 'up')
      assert.equal((await memory('a'))?.facts?.backend, 'postgresql')
      assert.equal((await home.json<Known>(on('a', 'memory', 'show', 'disk-space'))).rev, 2)
      assert.equal((await home.cli(on('a', 'memory', 'show', 'npm-cache'))).code, 4)

      await server.kill()
      const answers = await Promise.all([1, 2, 3, 4].map(() => ask('a')))
      assert.ok(answers.every(({ fixes }) => fixes.length === 1))
      const waits = await home.json<Stored>(
        on('a', 'memory', 'store', '--question', 'Is the server away?', '--id', 'away', '--response', 'Yes.'),
      )
      assert.deepEqual([waits.is, waits.rev], ['queued', null])
      const down = await memory('a')
      assert.equal(down?.state, 'down')
      assert.equal(down.lost, 0)
      assert.ok(down.queued >= 1)
      const { checks } = await home.json<Doctor>(on('a', 'doctor'), { env })
      assert.equal(checks.find(({ name }) => name === 'memory')?.result, 'problem')

      using local = new DatabaseSync(join(home.dir, 'nodes', 'a', 'local.db'), { readOnly: true })
      assert.match(
        local
          .prepare('SELECT body FROM memory_waits')
          .all()
          .map(({ body }) => body)
          .join(),
        /"question":"Is the server away\?"/,
      )

      await server.run()
      const isStored = async (): Promise<boolean> => (await memory('a'))?.queued === 0
      await until('all that waited is stored', isStored, BACK_MS_MAX)
      assert.equal((await memory('a'))?.state, 'up')
      assert.equal((await home.json<Known>(on('a', 'memory', 'show', 'away'))).response, 'Yes.')
      const [written] = await server.query('d1', "SELECT response FROM memory_versions WHERE question_id = 'away'")
      assert.equal(written?.['response'], 'Yes.')

      await server.query('d1', 'ALTER TABLE memory_vectors RENAME COLUMN vals TO lost')
      assert.equal((await home.json<Page>(on('a', 'memory', 'search', 'away'))).memories[0]?.question_id, 'away')
      const isLogged = async () => (await home.cli(on('a', 'logs'))).stdout.includes('searching by words only')
      await until('the log says that vectors fail', isLogged)
    },
  )
})
