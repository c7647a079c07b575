import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, LAUNCHER, until } from '../support/cli.ts'

interface Captures {
  readonly captures: readonly { readonly id: string; readonly result: string; readonly item: string | null }[]
}

test(
  'run takes a lesson at a terminal, and captures lists each failure',
  { skip: process.platform !== 'linux' },
  async (t) => {
    const home = new Home(t)
    await home.start('alpha')
    const cwd = join(home.dir, 'shop')
    mkdirSync(cwd)
    writeFileSync(join(cwd, 'flaky.sh'), 'test -e ../again || { touch ../again; echo "Error: no luck"; exit 1; }\n')
    for (const _ of ['fails', 'passes']) await home.cli(['run', '--', 'sh', 'flaky.sh'], { cwd })
    writeFileSync(join(cwd, 'sum.js'), '[1, 2].total()\n')
    await home.cli(['run', '--', 'node', 'sum.js'], { cwd })
    writeFileSync(join(cwd, 'sum.js'), '[1, 2].reduce((a, b) => a + b)\n')

    const env = { ...home.env, CI: '' }
    const terminal = spawn('script', ['-qec', `'${LAUNCHER}' run -- node sum.js`, '/dev/null'], { cwd, env })
    t.after(() => terminal.kill('SIGKILL'))
    let text = ''
    terminal.stdout.on('data', (chunk: Buffer) => (text += String(chunk)))
    await until('run offers the lesson', () => text.includes('Enter to skip'))
    terminal.stdin.write('Arrays have no total; use reduce.\r')
    assert.deepEqual(await once(terminal, 'exit'), [0, null])

    const { captures } = await home.json<Captures>(['captures'], { cwd })
    assert.deepEqual(
      captures.map(({ result }) => result),
      ['saved', 'unchanged'],
    )
    const [{ id, item } = assert.fail()] = captures
    assert.match(JSON.stringify(await home.ask(`/v1/items/${item}`)), /"cause":"Arrays have no total; use reduce\."/)
    await assert.rejects(
      home.ask('/v1/lessons', { body: { capture: id, cause: 'Once more.' } }),
      /no capture with this id/,
    )
    assert.match(
      (await home.cli(['captures'], { cwd })).stdout,
      /sh flaky\.sh.*\n.*no luck\n +not saved: No command or file/,
    )
  },
)
