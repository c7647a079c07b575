/**
 * Lets a real coding agent write a lesson on one machine, and get it on another, against the scripted model of
 * ../shared/agents. Each machine is a home folder with its own node, in a network that is the loopback interface alone.
 *
 *   node test/agents/lesson.ts [AGENT...]     claude and codex by default
 *
 * Needs `unshare`, `ip`, and the agents on the PATH. Exit code 0: each lesson arrived, without the value of its failure.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { CLIENT_MS_MAX, MODEL_PORT, modelFolder, realClients } from './clients.ts'
import { CUSTOMER } from './lesson-script.ts'
import { offline } from './offline.ts'

const LAUNCHER = join(import.meta.dirname, '../../bin/mcp-swarm')
const PROJECT = {
  '.gitignore': 'customer\n',
  customer: CUSTOMER,
  'package.json': '{\n  "tariffs": "server",\n  "scripts": { "test": "node test.js" }\n}\n',
  'test.js': `const customer = require('node:fs').readFileSync('customer', 'utf8')
if (require('./package.json').tariffs !== 'local') throw new Error(\`the server has no tariff for "\${customer}"\`)
console.log('1 test passed')
`,
}

function write(folder: string, files: Readonly<Record<string, string | object>>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), typeof content === 'string' ? content : JSON.stringify(content))
  }
}

/** Returns the source of the scripted model, with `lesson-script.ts` in the place of its own scripts. */
function modelSource(): string {
  const source = readFileSync(join(modelFolder(), 'mock-model.mjs'), 'utf8')
  const place = "  if (!shell) return { say: 'ok' }"
  if (!source.includes(place)) throw new Error('the scripted model has changed: find the place for the script again')
  const played = source.replace(
    place,
    `  if (shell) return lessonStep(flags.script, { tools, results, said }, run)\n${place}`,
  )
  return `import { lessonStep } from '${import.meta.resolve('./lesson-script.ts')}'\n${played}`
}

/** Sets up a machine with a clone of the project. Its node stops when it is disposed of. */
function machine(home: string, agent: string, token?: string) {
  const cwd = join(home, 'shop')
  const client = realClients(`http://127.0.0.1:${MODEL_PORT}`, cwd)[agent]
  if (!client) throw new Error(`there is no agent ${agent}`)
  // No key, token or setting of this machine reaches the agent.
  const env = { HOME: home, PATH: process.env['PATH'], TERM: 'xterm', NO_COLOR: '1' }
  const swarm = (...args: string[]): string =>
    execFileSync(LAUNCHER, args, { cwd, env: { ...env, MCP_SWARM_TOKEN: token }, encoding: 'utf8', stdio: 'pipe' })
  write(home, { ...client.files, 'model.mjs': modelSource() })
  write(cwd, PROJECT)
  const commit = 'git -c user.name=a -c user.email=a@example.org commit -qm start'
  execFileSync(
    'sh',
    ['-c', `git init -q; git remote add origin https://example.org/shop.git; git add .; ${commit}`],
    { cwd, env },
  )

  return {
    swarm,
    [Symbol.dispose]: () => void spawnSync(LAUNCHER, ['stop'], { env }),
    /** Returns the last words of the model. */
    async play(role: string): Promise<string> {
      swarm('project', 'share')
      swarm('connect', agent, '--no-test')
      using model = spawn(process.execPath, [join(home, 'model.mjs'), '--port', String(MODEL_PORT), '--script', role])
      const log = text(model.stdout)
      await once(model.stderr, 'data')
      const options = { cwd, env: { ...env, ...client.env }, stdio: 'ignore', timeout: CLIENT_MS_MAX } as const
      await once(spawn(client.program, client.args, options), 'close')
      model.kill()
      return /"says: (SCRIPT .*)"/.exec(await log)?.[1] ?? `the script did not end:\n${await log}`
    },
  }
}

async function teach(agent: string, folder: string): Promise<boolean> {
  using author = machine(join(folder, 'author'), agent)
  author.swarm('start', '--detach')
  using colleague = machine(join(folder, 'colleague'), agent, author.swarm('token', 'new').trim())
  colleague.swarm('start', '--detach')
  const [written, read] = [await author.play('author'), await colleague.play('colleague')]
  const stored = colleague.swarm('export')
  const isVerified = /"worked": ?1/.test(author.swarm('knowledge', 'list', '--json'))
  const hasValue = stored.includes(CUSTOMER)
  console.log(
    `${agent}\n  author: ${written}\n  colleague: ${read}\n  outcome counts: ${isVerified}; value left: ${hasValue}`,
  )
  return [written, read].every((one) => one.startsWith('SCRIPT DONE')) && isVerified && !hasValue
}

await offline(async () => {
  const results: boolean[] = []
  for (const agent of process.argv.length > 2 ? process.argv.slice(2) : ['claude', 'codex']) {
    const folder = mkdtempSync(join(tmpdir(), `lesson-${agent}-`))
    try {
      results.push(await teach(agent, folder))
    } finally {
      rmSync(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 200 })
    }
  }
  return results.every(Boolean) ? 0 : 1
})
