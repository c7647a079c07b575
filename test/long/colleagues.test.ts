import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { until } from '../support/cli.ts'
import { Group } from '../support/group.ts'

test('machines compare failures, see who works on them, share memories, and forecast what an upgrade breaks', async (t) => {
  const group = new Group(t)
  const { home } = group
  const names = ['ana', 'ben', 'cleo']
  await group.startAll(names)
  await group.agree(names)
  const shop = (name: string): string => join(home.dir, name, 'shop')
  const teamClone = async (name: string, project: string): Promise<void> => {
    const cwd = join(home.dir, name, project)
    execFileSync('git', ['init', '-q', cwd])
    execFileSync('git', ['remote', 'add', 'origin', `https://git.example/team/${project}.git`], { cwd })
    await home.json(['project', 'share', '--name', name], { cwd })
  }
  for (const name of names) {
    await teamClone(name, 'shop')
    writeFileSync(join(shop(name), 'test.js'), "if (!process.env.REGION) throw new Error('bad REGION')")
  }
  const run = (name: string, env: Readonly<Record<string, string>> = {}): ReturnType<typeof home.cli> =>
    home.cli(['run', '--name', name, '--', 'node', 'test.js'], { cwd: shop(name), env })
  for (const name of ['ana', 'ben']) assert.equal((await run(name, { REGION: 'eu' })).code, 0)

  const difference = "Since it passed on a colleague's machine:\n  REGION is not set (named in the message)"
  await until('the answer to the unknown error names the difference', async () =>
    (await run('cleo')).stderr.includes(difference),
  )
  await until('ben sees who works on it', async () =>
    /cleo met this error \d+ s ago and works on it/.test((await run('ben')).stderr),
  )
  const fix = ['share', '--name', 'cleo', '--action', 'Set REGION']
  assert.equal((await home.cli(fix, { input: (await run('cleo')).stderr })).code, 0)
  interface Events {
    readonly events: readonly { readonly data: { readonly type: string; readonly from: unknown } }[]
  }
  await until('ben gets the fix as an event', async () =>
    (await group.call<Events>('ben', 'GET', '/v1/events')).body.events.some(
      ({ data }) => data.type === 'fixed' && data.from === 'cleo',
    ),
  )
  assert.match((await run('ben')).stderr, /✓ known fix[\s\S]*Set REGION/)
  assert.equal((await run('ben', { REGION: 'eu' })).code, 0)

  const compared =
    'node test.js fails on 2 machines and passes on 2\n  fails on 2 machines without REGION, passes on 2 machines with REGION\n'
  await until(
    'all machines are compared',
    async () =>
      (await home.cli(['compare', '--name', 'ana', '--', 'node', 'test.js'], { cwd: shop('ana') })).stdout ===
      compared,
  )

  const unknown = await home.cli(['compare', '--name', 'ana', '--', 'node', '-e', 'run("a b")'], { cwd: shop('ana') })
  assert.ok(unknown.stdout.endsWith(`mcp-swarm run -- node -e 'run("a b")'\n`), unknown.stdout)

  for (const name of ['ana', 'ben']) mkdirSync(join(home.dir, name, 'memory'))
  writeFileSync(join(home.dir, 'ana/memory/notes.md'), 'Use tabs.')
  const share = (name: string, ...more: readonly string[]): ReturnType<typeof home.cli> =>
    home.cli(['folders', 'add', join(home.dir, name, 'memory'), '--as', 'memory', '--name', name, ...more])
  assert.equal((await share('ana')).code, 0)
  writeFileSync(join(home.dir, 'key'), (await home.cli(['folders', 'key', '--name', 'ana'])).stdout)
  assert.equal((await share('ben', '--key', join(home.dir, 'key'))).code, 0)
  await until('the note travels', () => existsSync(join(home.dir, 'ben/memory/notes.md')))
  rmSync(join(home.dir, 'ben/memory/notes.md'))
  await until('the deletion travels', () => !existsSync(join(home.dir, 'ana/memory/notes.md')))

  const lock = (name: string, version: string, project = 'shop'): void => {
    mkdirSync(join(home.dir, name, project), { recursive: true })
    const packages = { 'node_modules/left-pad': { version }, 'node_modules/same': { version: '1.0.0' } }
    writeFileSync(join(home.dir, name, project, 'package-lock.json'), JSON.stringify({ packages }))
  }
  await teamClone('ben', 'billing')
  for (const [name, project, code] of [
    ['ana', 'shop', 1],
    ['ben', 'billing', 0],
  ] as const) {
    const cwd = join(home.dir, name, project)
    for (const [version, exit] of [
      ['1.3.0', 0],
      ['2.0.0', code],
      ['1.3.0', 0],
    ] as const) {
      lock(name, version, project)
      // A package that is put back is the culprit only if nothing else in the repository has changed.
      writeFileSync(join(cwd, '../code'), String(exit))
      assert.equal(
        (await home.cli(['run', '--name', name, '--', 'sh', '-c', 'exit $(cat ../code)'], { cwd })).code,
        exit,
      )
    }
  }
  lock('cleo', '1.3.0', 'shop/old')
  lock('cleo', '2.1.0', 'shop/new')
  const forecast = ['forecast', '--name', 'cleo', 'old/package-lock.json', 'new/package-lock.json']
  assert.equal((await home.cli(['forecast', 'old', 'new'], { cwd: shop('cleo') })).code, 2)
  const env = { GITHUB_ACTIONS: 'true' }
  await until('the upgrade is known to break one project of two', async () =>
    (await home.cli(forecast, { cwd: shop('cleo'), env })).stdout.includes(
      '! left-pad 1.3.0 → 2.1.0 broke 1 of 2 projects here\n::warning file=new/package-lock.json,line=1,',
    ),
  )
})
