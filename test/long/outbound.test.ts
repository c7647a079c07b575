import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import pg from 'pg'
import type { Answer } from '../../src/answer/schemas/index.ts'
import { Home, until } from '../support/cli.ts'
import { EmbeddingServer } from '../support/embedding-server.ts'
import { Api } from '../support/http-api.ts'
import { ListeningMember } from '../support/listening-member.ts'
import { Postgres, whyNoPostgres } from '../support/postgres.ts'
import { TestSwarm } from '../support/test-swarm.ts'

/** Data that must not leave this machine, by the place where the test puts it. */
const SECRET = {
  password: 'sesame-4711-open',
  home: 'mia-lindqvist',
  project: 'orchard-of-plums',
  file: 'quince-and-rye',
  item: 'kumquat',
  memory: 'persimmon',
} as const
const ERROR = 'Error: listen EADDRINUSE: address already in use 0.0.0.0:3000'
const QUESTION = `DB_PASSWORD=${SECRET.password}\n    at /home/${SECRET.home}/server.js:4:1\n${ERROR}\n`
const OWN = 'TypeError: squeeze is not a function\n    at juice.js:1:1\n'

interface Place {
  readonly api: { readonly socket: string }
  readonly swarm: { readonly nodes: number }
}

test(
  'with all modules on, no secret, private item or project name leaves the machine',
  { skip: whyNoPostgres() },
  async (t) => {
    const home = new Home(t)
    const swarm = new TestSwarm()
    swarm.provision(home.dir)
    const embeddings = await EmbeddingServer.open(t)
    const postgres = await Postgres.start(t)
    const env = {
      MCP_SWARM_EMBEDDINGS_URL: embeddings.url,
      MCP_SWARM_EMBEDDINGS_MODEL: 'words',
      MCP_SWARM_MEMORY_URL: postgres.url('postgres'),
      MCP_SWARM_MEMORY_REQUESTS: 'swarm',
    }
    const start = async (name: string, ...flags: readonly string[]): Promise<void> => {
      await home.startWith(env, name, '--no-mdns', '--no-beacon', ...flags)
    }
    await start('lead', '--with', 'memory,personality')
    await start('door', '--role', 'gateway')
    await start('work', '--role', 'worker')
    const ear = await ListeningMember.join(t, swarm, home.dir)
    await until('all are one', async () => (await home.json<Place>(['status', '--name', 'door'])).swarm.nodes === 4)

    // A cloned project with a private name, and a log.
    const cwd = join(home.dir, 'clone')
    mkdirSync(cwd)
    execFileSync('git', ['init', '-q', cwd])
    const remote = `https://mia:${SECRET.password}@git.example/${SECRET.project}/app.git`
    execFileSync('git', ['-C', cwd, 'remote', 'add', 'origin', remote])
    writeFileSync(join(cwd, `${SECRET.file}.log`), QUESTION)
    const run = async (name: string, ...args: readonly string[]): Promise<string> => {
      const { stderr, stdout } = await home.cli([...args, '--name', name], { cwd, env, input: OWN })
      return `${stdout}${stderr}`
    }

    for (const name of ['lead', 'door']) {
      const kept = await run(name, 'share', '--visibility', 'private', '--action', `eat the ${SECRET.item}`)
      assert.match(kept, /^kept /)
      assert.match(await run(name, 'resolve'), new RegExp(SECRET.item))
      await run(name, 'explain')
    }
    await run('door', 'share', '--project', '--action', 'for the project', '--error-file', `${SECRET.file}.log`)
    const store = ['memory', 'store', '--question', 'Where is the fruit?', '--response']
    assert.match(await run('door', ...store, `password=${SECRET.password} in /home/${SECRET.home}/x`), /^kept/m)
    assert.match(await run('lead', ...store, SECRET.memory, '--id', 'quiet', '--private'), /^kept/m)
    await run('door', 'memory', 'search', `password=${SECRET.password}`)

    const api = new Api({ socketPath: (await home.json<Place>(['status', '--name', 'door'])).api.socket })
    t.after(() => api.close())
    const ask = (path: string, body: object): Promise<Answer> => api.ask<Answer>({ method: 'POST', path, body })
    const isHeard = (about: string): boolean => ear.heard.includes(`"about":"${about}"`)
    // The gateway asks the nearest node, so the others are drained. This repeats until it has heard of that.
    for (const name of ['lead', 'work']) await home.json(['nodes', 'drain', name, '--name', 'lead'])
    for (let round = 0; round < 60 && !(isHeard('error') && isHeard('guide') && isHeard('memory')); round++) {
      const error = QUESTION.replace('3000', String(3000 + round))
      await ask('/v1/resolve', { error, project: remote, command: `PASSWORD=${SECRET.password} npm start` })
      await ask('/v1/guide', { goal: `add page ${round}, password=${SECRET.password}`, project: remote })
      await home.cli(['memory', 'search', '--name', 'door', `page ${round} password=${SECRET.password}`], { cwd })
    }
    assert.deepEqual(
      ['error', 'guide', 'memory'].filter((about) => !isHeard(about)),
      [],
      'no node was asked',
    )
    for (let at = 0; at < 10; at++)
      await ask('/v1/requests', { kind: 'resolve', input: { error: `${at} ${QUESTION}`, project: remote } })
    await until('a request was copied to the one that listens', () => ear.heard.includes('"kind":"errand-keep"'))
    await until('a vector was made', () => embeddings.texts.some((text) => text.includes('EADDRINUSE')))

    const client = new pg.Client({ connectionString: postgres.url('postgres') })
    await client.connect()
    const { rows } = await client.query<Record<string, unknown>>('SELECT * FROM memory_versions')
    await client.end()
    assert.ok(rows.length > 0)
    const shared = JSON.stringify(rows.filter(({ visibility }) => visibility !== 'private'))
    const places = { 'another node': ear.heard, 'the endpoint': embeddings.texts.join('\n'), 'the database': shared }
    for (const [place, text] of Object.entries(places))
      for (const [what, secret] of Object.entries(SECRET))
        assert.ok(!text.includes(secret), `${what} reached ${place}`)
    assert.ok(!JSON.stringify(rows).includes(SECRET.item), 'a private item reached the database')
  },
)
