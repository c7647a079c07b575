import assert from 'node:assert/strict'
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { readHolder } from '../../src/common/files/index.ts'
import { Api } from './http-api.ts'
import type { Scope } from './scope.ts'

export const LAUNCHER = join(import.meta.dirname, '../../bin/mcp-swarm')

export interface Finished {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export interface RunOptions {
  readonly input?: string | Buffer
  readonly env?: Readonly<Record<string, string>>
  readonly cwd?: string
}

/** Variables that move the settings of coding agents. */
export const AGENT_HOMES = [
  'CLAUDE_CONFIG_DIR',
  'CLINE_DIR',
  'CODEX_HOME',
  'COPILOT_HOME',
  'GEMINI_CLI_HOME',
  'QWEN_HOME',
]

/** A state directory with a command line that works in it. Nodes that still run are stopped at the end. */
export class Home {
  readonly dir: string
  readonly #children: ChildProcess[] = []
  readonly #command: string
  readonly #before: readonly string[]

  /** `on`: command that runs another one on a different host, such as `ip netns exec NAME`. */
  constructor(t: Scope, on: readonly string[] = [], parent: string = tmpdir()) {
    const [command, ...before] = [...on, LAUNCHER]
    this.#command = command
    this.#before = before
    this.dir = mkdtempSync(join(parent, 'mcp-swarm-'))
    // Nodes that share one copy of the program also share its compiled code.
    const program = process.env['SHARED_PROGRAM']
    if (program !== undefined) symlinkSync(program, join(this.dir, 'program'))
    t.after(async () => {
      for (const child of this.#children) child.kill('SIGKILL')
      // Nodes that a command started in the background.
      for (const lock of globSync(join(this.dir, 'nodes/*/lock'))) {
        const node = readHolder(lock)
        if (node) process.kill(node.pid, 'SIGKILL')
      }
      rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 })
    })
  }

  get env(): NodeJS.ProcessEnv {
    const { FORCE_COLOR: _force, ...rest } = process.env
    return {
      ...rest,
      // `connect` must not change the agents of whoever runs the tests.
      ...Object.fromEntries(AGENT_HOMES.map((name) => [name, ''])),
      CLINE_DATA_DIR: '',
      CLINE_MCP_SETTINGS_PATH: '',
      OPENCODE_CONFIG_DIR: '',
      XDG_DATA_HOME: '',
      NO_COLOR: '1',
      MCP_SWARM_STARTER: 'false',
      MCP_SWARM_STATE_DIR: this.dir,
      XDG_CONFIG_HOME: join(this.dir, 'config'),
    }
  }

  /** Returns a command that runs on this home's host. */
  on(...command: readonly string[]): readonly string[] {
    return [this.#command, ...this.#before, ...command].filter((part) => part !== LAUNCHER)
  }

  /** Runs the launcher until it exits. */
  async cli(args: readonly string[], { cwd = this.dir, env = {}, input = '' }: RunOptions = {}): Promise<Finished> {
    const child = spawn(this.#command, [...this.#before, ...args], {
      cwd,
      env: { ...this.env, ...env },
      stdio: 'pipe',
    })
    // A program that rejects its input early closes the pipe.
    child.stdin.on('error', () => {})
    child.stdin.end(input)
    return finished(child)
  }

  async json<Reply>(args: readonly string[], options: RunOptions = {}): Promise<Reply> {
    const { code, stderr, stdout } = await this.cli([...args, '--json'], options)
    if (stdout === '') throw new Error(`${args.join(' ')} exited ${code}: ${stderr}`)
    return JSON.parse(stdout) as Reply
  }

  /**
   * Asks a node over its socket. Polling uses this, because starting a process each time takes 250 ms of processor
   * from the nodes. Rejects when no node answers. Without a name, only one node may have run here.
   */
  async ask<Reply>(path: string, { body, name = '*' }: { body?: object; name?: string } = {}): Promise<Reply> {
    const [socketPath, another] = globSync(join(this.dir, 'nodes', name, 'api.sock'))
    if (socketPath === undefined) throw new Error(`no node runs in ${this.dir}`)
    if (another !== undefined) throw new Error(`more than one node is running: ${socketPath} and ${another}`)
    const api = new Api({ socketPath })
    try {
      if (body) return await api.ask<Reply>({ method: 'POST', path, body })
      // A node that stops or restarts closes the connection.
      const isReset = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ECONNRESET'
      const get = (): Promise<Reply> => api.ask<Reply>({ method: 'GET', path })
      return await get().catch((error: unknown) => (isReset(error) ? get() : Promise.reject(error as Error)))
    } finally {
      api.close()
    }
  }

  /** Returns the output of `status --json`. */
  status<Reply = Status>(name?: string): Promise<Reply> {
    return this.ask<Reply>('/v1/status', name === undefined ? {} : { name })
  }

  /** Starts a node, and returns when it answers and has searched for other swarms, as `--detach` does. */
  async start(name: string, ...flags: readonly string[]): Promise<Status> {
    return this.startWith({}, name, ...flags)
  }

  async startWith(env: Readonly<Record<string, string>>, name: string, ...flags: readonly string[]): Promise<Status> {
    const node = this.spawn(['start', '--name', name, ...flags], env)
    let status: Status | undefined
    await until(`${name} answers`, async () => {
      if (node.exitCode !== null) throw new Error(`${name} did not start: ${node.output()}`)
      status = await this.status(name).catch(() => undefined)
      return status !== undefined && !status.swarm.searching
    })
    assert.ok(status)
    return status
  }

  /** Starts a process that keeps running, and collects its output. */
  spawn(args: readonly string[], env: Readonly<Record<string, string>> = {}): ChildProcess & { output(): string } {
    const child = spawn(this.#command, [...this.#before, ...args], {
      cwd: this.dir,
      env: { ...this.env, ...env },
      stdio: 'pipe',
    })
    let text = ''
    child.stdout.on('data', (chunk: Buffer) => (text += chunk.toString()))
    child.stderr.on('data', (chunk: Buffer) => (text += chunk.toString()))
    this.#children.push(child)
    return Object.assign(child, { output: () => text })
  }
}

export async function finished(child: ChildProcessWithoutNullStreams): Promise<Finished> {
  const ended = once(child, 'close') as Promise<[number | null, string | null]>
  const [stdout, stderr, [code]] = await Promise.all([collect(child.stdout), collect(child.stderr), ended])
  return { code: code ?? -1, stdout, stderr }
}

async function collect(stream: NodeJS.ReadableStream): Promise<string> {
  const chunks: Buffer[] = []
  for await (const chunk of stream) chunks.push(chunk as Buffer)
  return Buffer.concat(chunks).toString('utf8')
}

/** Polls until a condition holds; throws after `msMax`. */
export async function until(what: string, holds: () => boolean | Promise<boolean>, msMax = 60_000): Promise<void> {
  const end = performance.now() + msMax
  for (let begun = performance.now(); !(await holds()); begun = performance.now()) {
    if (performance.now() > end) throw new Error(`never: ${what}`)
    // A check may start a process, which slows the nodes: they get two thirds of the time.
    await sleep(Math.max(50, 2 * (performance.now() - begun)))
  }
}

export interface Status {
  readonly node: { readonly id: string; readonly name: string; readonly pid: number }
  readonly stage: string
  readonly reason: string | null
  readonly swarm: { readonly nodes: number; readonly searching: boolean }
  readonly knowledge: { readonly items: number; readonly missing: number; readonly digest: string }
  readonly clock_offset_ms: number | null
  readonly api: { readonly url: string; readonly socket: string }
}
