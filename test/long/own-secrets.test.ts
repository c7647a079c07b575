import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import { Home, until } from '../support/cli.ts'

/* No pattern finds these passwords: they are known only as the values of variables. */

const IN_FILE = 'tall-green-giraffe'
const IN_SHELL = 'small-purple-heron'
const env = { LEDGER_TOKEN: IN_SHELL }
const errorOf = (program: string, values: string): string => `Error: ${program} rejects ${values} for this tenant`

test('the secrets of variables and .env reach no file of the node', async (t) => {
  const home = new Home(t)
  await home.start('anna', '--no-beacon', '--no-mdns', '--with', 'memory')
  const cwd = join(home.dir, 'shop')
  mkdirSync(cwd)
  execFileSync('git', ['init', '--quiet'], { cwd })
  writeFileSync(join(cwd, '.gitignore'), '.env\nready\n')
  writeFileSync(join(cwd, '.env'), `DB_PASSWORD=${IN_FILE}\n`)
  writeFileSync(join(cwd, 'Makefile'), 'ready:\n\ttouch ready\n')
  const both = `${IN_FILE} ${IN_SHELL}`
  const messages = async (): Promise<string> => JSON.stringify(await home.ask('/v1/items'))
  const isStored = (program: string, values = '<secret> <secret>'): Promise<void> =>
    until(`the error of ${program} is stored`, async () =>
      (await messages()).includes(`${program} rejects ${values} `),
    )

  await t.test('share names the variables', async () => {
    const { stderr } = await home.cli(['share', '--action', `Renew ${IN_FILE}`], {
      cwd,
      env,
      input: errorOf('billing', both),
    })
    assert.match(stderr, /redacted: the value of LEDGER_TOKEN\n.*redacted: the value of DB_PASSWORD/)
    await isStored('billing')
    assert.equal((await home.cli(['resolve', '--strict', errorOf('billing', both)], { cwd, env })).code, 0)
  })

  await t.test('run shows the output unchanged, and captures it without them', async () => {
    const check = ['run', '--', 'sh', '-c', `test -e ready || { echo '${errorOf('importer', both)}'; exit 1; }`]
    assert.ok((await home.cli(check, { cwd, env })).stdout.includes(both))
    await home.cli(['run', '--', 'make', 'ready'], { cwd, env })
    await home.cli(check, { cwd, env })
    await isStored('importer')
  })

  await t.test('the node removes those of .env from the events of an agent', async () => {
    rmSync(join(cwd, 'ready'))
    const report = (command: string, error?: string) =>
      home.ask('/v1/hooks', {
        body: { hook_event_name: 'Run', cwd, tool_input: { command }, exit_code: error ? 1 : 0, error },
      })
    await report('./export', errorOf('exporter', IN_FILE))
    await report('make schema')
    await report('./export')
    await isStored('exporter', '<secret>')
  })

  await t.test('a tool call of an agent', async () => {
    const params = { name: 'share_knowledge', arguments: { error: errorOf('mailer', both), action: 'Renew it' } }
    const input = `${JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'tools/call', params })}\n`
    await home.cli(['mcp'], { cwd, env, input })
    await isStored('mailer')
  })

  await t.test('ask searches the memory without them', async () => {
    const question = `Who renews ${IN_FILE}?`
    await home.cli(['memory', 'store', '--question', question, '--response', 'The team of the ledger'], { cwd })
    assert.match((await home.cli(['ask', question], { cwd })).stdout, /✓ remembered answer/)
  })

  await t.test('ci sends none to a node on another machine', async (inner) => {
    const received = Promise.withResolvers<string>()
    const server = createServer(
      (request, response) =>
        void text(request)
          .then(received.resolve)
          .then(() => response.end()),
    )
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    inner.after(() => server.close())
    const node = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    await home.cli(['ci', '--node', node, '--', 'sh', '-c', `echo '${errorOf('tester', both)}'; exit 1`], {
      cwd,
      env,
    })
    assert.doesNotMatch(await received.promise, /giraffe|heron/)
  })

  await home.cli(['stop'])
  const files = globSync(join(home.dir, 'nodes/**')).filter((file) => statSync(file).isFile())
  assert.ok(files.some((file) => readFileSync(file, 'latin1').includes('importer rejects')))
  for (const file of files) assert.doesNotMatch(readFileSync(file, 'latin1'), /giraffe|heron/, file)
})
