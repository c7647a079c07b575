/* A user's machine with default settings, and the ways to call the program on it. */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client as McpClient } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { orUndefined } from '../../src/common/index.ts'
import { finished, type Home, LAUNCHER } from '../../test/support/cli.ts'
import type { Scope } from '../../test/support/scope.ts'
import { Client, socketOf } from '../nodes.ts'
import { residentMiB, timed } from '../support.ts'

export interface Sample {
  readonly ms: number
  /** The peak of a command, or what the node has after it has answered. */
  readonly mib: number
}

const NODE = 'alpha'
/** Exit codes of an answer: success, a failed command of `run`, some lines refused, nothing known. */
const ANSWERED = [0, 1, 2, 4]

/** Time for which a node at rest is watched, and the longest wait for that. Milliseconds. */
const REST_MS = 50
const REST_MS_MAX = 20_000

interface Hooks {
  readonly hooks: { readonly PreToolUse: readonly [{ readonly hooks: readonly [{ readonly command: string }] }] }
}

export class User {
  readonly home: Home
  readonly api: Client
  readonly folder: string
  readonly #scope: Scope
  readonly #env: Record<string, string>
  #pid: number | undefined

  constructor(scope: Scope, home: Home, folder: string) {
    this.#scope = scope
    this.folder = folder
    this.home = home
    this.api = new Client(scope, socketOf(this.home, NODE))
    this.#env = { HOME: this.home.dir, MCP_SWARM_NAME: NODE, MCP_SWARM_STARTER: 'true' }
  }

  /** Starts the node, and returns as soon as it is ready. */
  start(): Promise<Sample> {
    return this.served(async () => {
      const node = this.home.spawn(['start'], this.#env)
      this.#pid = node.pid
      while ((await this.api.ask('GET', '/readyz').catch(() => undefined))?.status !== 200) {
        if (node.exitCode !== null) throw new Error(`the node did not start: ${node.output()}`)
        await sleep(20)
      }
    })
  }

  /** Waits until the node has ended what it does after an answer: it runs no program, and uses hardly any processor. */
  async untilAtRest(): Promise<void> {
    const read = (file: string): string => orUndefined(() => readFileSync(`/proc/${this.#pid}/${file}`, 'utf8')) ?? ''
    const ticks = (): number =>
      read('stat')
        .split(' ')
        .slice(13, 15)
        .reduce((sum, one) => sum + Number(one), 0)
    for (let waited = 0; waited < REST_MS_MAX; waited += REST_MS) {
      const before = ticks()
      await sleep(REST_MS)
      if (ticks() - before <= 1 && read(`task/${this.#pid}/children`) === '') return
    }
  }

  async served(call: () => Promise<unknown>): Promise<Sample> {
    return { ms: await timed(call), mib: residentMiB(this.#pid) }
  }

  post(path: string, body: object): Promise<Sample> {
    return this.served(() => this.api.json('POST', path, body))
  }

  /** Runs a program in the repository. GNU time reports its memory. */
  async program(command: readonly string[], input = ''): Promise<Sample> {
    const start = performance.now()
    const child = spawn('time', ['-f', '\n%M', ...command], {
      cwd: this.folder,
      env: { ...this.home.env, ...this.#env },
    })
    child.stdin.on('error', () => {}).end(input)
    const { code, stderr } = await finished(child)
    if (!ANSWERED.includes(code) || stderr.includes('SWARM_')) throw new Error(`${command.join(' ')}: ${stderr}`)
    return { ms: performance.now() - start, mib: Number(stderr.trim().split('\n').at(-1)) / 1024 }
  }

  command(args: readonly string[], input?: string): Promise<Sample> {
    return this.program([LAUNCHER, ...args], input)
  }

  /** Connects Claude Code, and returns the command of its hooks. */
  async connect(): Promise<readonly string[]> {
    await this.command(['connect', 'claude'])
    const { hooks } = JSON.parse(readFileSync(join(this.home.dir, '.claude/settings.json'), 'utf8')) as Hooks
    return ['sh', '-c', hooks.PreToolUse[0].hooks[0].command]
  }

  /** Starts `mcp-swarm mcp` as an agent does. */
  async agent(): Promise<McpClient> {
    const env = { ...this.home.env, ...this.#env } as Record<string, string>
    const client = new McpClient({ name: 'bench', version: '1' })
    await client.connect(new StdioClientTransport({ command: LAUNCHER, args: ['mcp'], cwd: this.folder, env }))
    this.#scope.after(() => client.close())
    return client
  }
}
