import { once } from 'node:events'
import { chmodSync, existsSync, realpathSync, statSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { dirname } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import type { Command } from 'commander'
import { orUndefined, readHookBody } from '../common/index.ts'
import { actFor, type CallingProcess, type NodePaths, type Output, tryRemove } from '../common/files/index.ts'
import { findImplicitFlags, pickNode } from './client.ts'
import { namesFile } from './input.ts'
import { printFailure } from './print.ts'

/*
 * Runs questions in the node for `bin/mcp-swarm`, which saves the start of Node.js. The launcher posts its command, and
 * follows the lines of the reply: `1` and `2` print a text, `i` asks for its input, and `x` ends it. Without an `x` it
 * runs the program itself.
 */

const VERBS: ReadonlySet<string> = new Set(['ask', 'guide', 'resolve'])
/** Flags with which a command neither opens a file that it is given nor runs what a guide says. */
const FLAGS = /^(?:command|json|limit|maxTokens|name|stack|stateDir|step|strict)$/
/** Variables that libraries and Git read from this process. */
const INHERITED = ['GIT_CONFIG_GLOBAL', 'GIT_DIR', 'HOME', 'XDG_CONFIG_HOME']
/** What the launcher says if the node goes away after it has asked for the input. */
const CUT_OFF = 'mcp-swarm: the node has stopped, and what it had read of the input is missing\n'

/** Returns a line of the reply, in the form that `printf %b` reads. */
const lineOf = (kind: string, text: string): string =>
  `${kind}${text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\0', '')}\n`

/** Returns whether a process works in a folder as this one sees it. One in a container or a sandbox does not. */
function worksIn(pid: number, folder: string): boolean {
  if (process.platform !== 'linux') return existsSync(folder)
  const [its, ours] = [`/proc/${pid}/cwd`, folder].map((path) => orUndefined(() => statSync(path)))
  return its !== undefined && its.dev === ours?.dev && its.ino === ours.ino
}

/** Returns whether the node with these files can do all that a parsed command would do in a process of its own. */
function isForNode(command: Command, paths: NodePaths): boolean {
  const flags = command.opts()
  return (
    Object.keys(flags).every((key) => command.getOptionValueSource(key) !== 'cli' || FLAGS.test(key)) &&
    !namesFile(command.args) &&
    pickNode({ ...flags, ...findImplicitFlags(flags) }).paths.dir === paths.dir
  )
}

/** Builds the parser of one command. It is passed in, because the program contains `start`. */
export type CreateProgram = (verb: string) => Command

class Launchers {
  readonly #paths: NodePaths
  readonly #createProgram: CreateProgram
  /** Commands that wait for their input, by the id of the launcher's process. */
  readonly #waiting = new Map<number, (input: IncomingMessage) => void>()

  constructor(paths: NodePaths, createProgram: CreateProgram) {
    this.#paths = paths
    this.#createProgram = createProgram
  }

  /** A `GET` only tells the launcher that the node does not hang. */
  async serve(request: IncomingMessage, reply: ServerResponse): Promise<void> {
    const pid = Number(request.url?.slice(1))
    if (request.method === 'POST') await this.#run(pid, await textOf(request), reply)
    const take = request.method === 'PUT' ? this.#waiting.get(pid) : undefined
    take?.(request)
    if (take) await once(request, 'close')
  }

  /** `body`: the folder, the descriptors that are terminals, the number of arguments, these, and the variables. */
  async #run(pid: number, body: string, reply: ServerResponse): Promise<void> {
    const [folder = '', terminals = '', count, ...rest] = body.split('\0')
    const args = rest.splice(0, Number(count))
    const { variables: env } = readHookBody(rest.join('\0'))
    const [verb = ''] = args
    if (!VERBS.has(verb) || !worksIn(pid, folder) || INHERITED.some((name) => env[name] !== process.env[name])) return
    /** What is printed until the command is accepted, and would otherwise appear twice. */
    let held: string | undefined = ''
    const output = (descriptor: string): Output => ({
      isTTY: terminals.includes(descriptor),
      write: (text) =>
        held === undefined ? reply.write(lineOf(descriptor, text)) : (held += lineOf(descriptor, text)),
    })
    const stdin = { isTTY: terminals.includes('0'), [Symbol.asyncIterator]: () => this.#input(pid, reply) }
    const caller: CallingProcess = {
      pid,
      env,
      cwd: () => realpathSync(folder),
      exitCode: 1,
      stdin,
      stdout: output('1'),
      stderr: output('2'),
    }
    const program = this.#createProgram(verb).hook('preAction', (_, command) => {
      if (!isForNode(command, this.#paths)) throw new Error('the command needs a process of its own')
      reply.write(held)
      held = undefined
    })
    await actFor(caller, () =>
      program.parseAsync(args, { from: 'user' }).catch((error: unknown) => {
        caller.exitCode = printFailure(error, args)
      }),
    )
    if (held === undefined) reply.write(lineOf('x', String(caller.exitCode)))
  }

  async *#input(pid: number, reply: ServerResponse): AsyncGenerator<Buffer> {
    const { promise, reject, resolve } = Promise.withResolvers<IncomingMessage>()
    this.#waiting.set(pid, resolve)
    reply.once('close', reject).write(lineOf('i', CUT_OFF))
    yield* await promise.finally(() => this.#waiting.delete(pid))
  }
}

/** Listens for launchers beside the socket of a running node. Returns the function that ends this. */
export function serveLaunchers(paths: NodePaths, createProgram: CreateProgram): () => void {
  // The launcher looks only in the node's folder, whose path may be too long for a socket.
  if (dirname(paths.socket) !== paths.dir) return () => {}
  const launchers = new Launchers(paths, createProgram)
  // Input comes for as long as the command before the pipe runs.
  const server = process.getBuiltinModule('node:http').createServer({ requestTimeout: 0 }, (request, reply) => {
    const end = (): unknown => reply.end()
    launchers.serve(request, reply).then(end, end)
  })
  tryRemove(paths.commands)
  // Without this socket, commands only take longer.
  server.on('error', () => {}).listen(paths.commands, () => orUndefined(() => chmodSync(paths.commands, 0o600)))
  return () => server.close().closeAllConnections()
}
