import { spawn } from 'node:child_process'
import { test } from 'node:test'
import { Home, LAUNCHER, until } from '../support/cli.ts'

test(
  'run works after &, and explains why it does not after bg',
  { skip: process.platform !== 'linux' },
  async (t) => {
    const terminal = spawn('script', ['-qec', 'bash --norc', '/dev/null'], { env: new Home(t).env })
    t.after(() => terminal.kill('SIGKILL'))
    let text = ''
    terminal.stdout.on('data', (chunk: Buffer) => (text += String(chunk)))
    const type = (keys: string, answer: RegExp): Promise<unknown> => {
      terminal.stdin.write(keys)
      return until(String(answer), () => answer.test(text))
    }
    await type(`'${LAUNCHER}' run -- sh -c 'exit 3' & wait $!; echo "<$?>"\n`, /<3>/)
    await type(`'${LAUNCHER}' run -- sh -c 'echo \\<ready\\>; read word; echo "<$word>"'\n`, /<ready>/)
    await type('\x1a', /Stopped/)
    await type('bg; wait %%; echo "<$?>"\n', /stays suspended until fg[^]*<1\d\d>/)
    await type('fg\n', /<1\d\d>[^]*\$word>"'\r\n/)
    await type('typed\n', /<typed>/)
  },
)
