import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/* A small project and a home folder of its own, for the mcp-swarm on the PATH. It runs on Linux, macOS and Windows. */

const isWindows = process.platform === 'win32'

const FILES = {
  '.gitignore': 'prices.json\n',
  'package.json': '{ "scripts": { "test": "node --test", "start": "node start.js", "setup": "node setup.js" } }\n',
  'setup.js': "require('node:fs').writeFileSync('prices.json', '{}')\n",
  'start.js': `if (!require('node:fs').existsSync('prices.json')) {
  console.error('Error: the price list of this shop has not been generated')
  process.exit(1)
}
`,
  'cart.js': 'exports.total = (prices) => prices.reduce((sum, price) => sum + price, 0)\n',
  'cart.test.js': `const { test } = require('node:test')
test('adds up prices', (t) => t.assert.equal(require('./cart.js').total([1.5, 2.25]), 3.75))
`,
}

export class Shop {
  readonly home = realpathSync.native(mkdtempSync(join(tmpdir(), 'shop-')))
  readonly folder = join(this.home, 'shop')
  readonly #env: NodeJS.ProcessEnv

  constructor(variables: NodeJS.ProcessEnv = {}) {
    const others = Object.entries(process.env).filter(([name]) => !/^(?:XDG_|MCP_SWARM_|NODE_TEST|CLAUDE)/.test(name))
    this.#env = {
      ...Object.fromEntries(others),
      HOME: this.home,
      USERPROFILE: this.home,
      MCP_SWARM_DISCOVERY_MDNS: 'false',
      MCP_SWARM_DISCOVERY_BEACON: 'false',
      ...variables,
    }
    mkdirSync(this.folder)
    this.run('git init -q -b main && git remote add origin https://example.com/acme/shop.git')
    this.commit('Add the shop', FILES)
  }

  /** Runs a line in the system's shell. */
  run(line: string) {
    const { status, stdout } = spawnSync(`${line} 2>&1`, { ...this.#options, shell: true })
    return { status, output: stdout }
  }

  /** Runs the line of a hook as an agent does, and returns what it prints. */
  hook(line: string, event: object): string {
    const [shell, flags] = isWindows ? ['powershell', ['-NoProfile', '-Command']] : ['sh', ['-c']]
    const input = JSON.stringify({ cwd: this.folder, session_id: 'first', ...event })
    return spawnSync(shell, [...flags, line], { ...this.#options, input }).stdout
  }

  commit(subject: string, files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.folder, name), text)
    this.run(`git add -A && git -c user.name=dev2 -c user.email=dev2@example.com commit -qm "${subject}"`)
  }

  /** Adds commits, of which one breaks the test. */
  breakTest(): void {
    this.commit('Describe the shop', { 'README.md': '# Shop\n' })
    this.commit('Round the total', { 'cart.js': FILES['cart.js'].replace(/=> (prices.*)/, '=> Math.round($1)') })
    for (const page of ['terms', 'shipping', 'returns']) this.commit(`Add ${page}`, { [`${page}.md`]: `# ${page}\n` })
  }

  forgetSetup(): void {
    rmSync(join(this.folder, 'prices.json'))
  }

  [Symbol.dispose](): void {
    this.run('mcp-swarm stop')
    rmSync(this.home, { recursive: true, force: true, maxRetries: 10 })
  }

  get #options() {
    return { cwd: this.folder, env: this.#env, encoding: 'utf8', timeout: 120_000 } as const
  }
}
