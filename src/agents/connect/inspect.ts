import { asSwarmError, shellWord } from '../../common/index.ts'
import { type Client, NO_SERVER, type Place } from './clients.ts'
import { entryIn, hasFormatOf, hasHook } from './entry.ts'
import { textOf } from './files.ts'

/* Reads back what `connect` wrote. Agents stay silent when their server or hooks do not work, so `doctor` says it. */

export interface Inspected {
  readonly hasServer: boolean
  readonly hasHooks: boolean
  readonly faults: readonly Fault[]
}

export interface Fault {
  /** Names the file. */
  readonly why: string
  /** False for the file of a project. */
  readonly isOfUser: boolean
  /** The next step, if it is not to connect again. */
  readonly next?: string | undefined
}

/** Sockets and programs of this machine that an agent's settings may name. */
export interface Working {
  /** Sockets at which a hook reaches a node. */
  readonly sockets: readonly string[]
  isProgram(command: string): boolean
}

/** Inspects the settings of a client for the user, and the files that `connect` has `written` for it. */
export function inspect(client: Client, place: Place, written: readonly string[], working: Working): Inspected {
  const target = client.entry('user', place, NO_SERVER)
  const ofUser = [target, ...(client.hooks?.('user', place, () => '') ?? [])].flatMap((one) => one?.file ?? [])
  const faults: Fault[] = []
  let hasServer = false
  let hasHooks = false
  for (const file of new Set([...ofUser, ...written])) {
    if (file.endsWith('.md')) continue
    // Settings that the user wrote may be meant for another state directory.
    const fault = (why: string, next?: string): unknown =>
      written.includes(file) && faults.push({ why, isOfUser: ofUser.includes(file), next })
    try {
      const text = textOf(file) ?? ''
      const entry = target && hasFormatOf(target, file) ? entryIn(text, { ...target, file }) : undefined
      const command = commandOf(entry)
      hasServer ||= entry !== undefined
      hasHooks ||= hasHook(text)
      if (ofUser.includes(file) && entry === undefined && (file === target?.file || !hasHook(text)))
        fault(`${file} has no entry of mcp-swarm any more`, `mcp-swarm connect ${client.id}, or disconnect it`)
      else if (command !== undefined && !working.isProgram(command))
        fault(`${file} starts ${command}, which does not exist`)
      else if (isForOtherSocket(text, working.sockets)) fault(`the hooks in ${file} call a node that does not run`)
    } catch (error) {
      fault(asSwarmError(error).why, 'correct the file')
    }
  }
  return { hasServer, hasHooks, faults }
}

/** Returns the program of an entry in the form of any client. */
function commandOf(entry: unknown): string | undefined {
  const { command, transport } = (entry ?? {}) as { readonly command?: unknown; readonly transport?: unknown }
  const [first] = [command].flat()
  return typeof first === 'string' ? first : transport === undefined ? undefined : commandOf(transport)
}

/** A hook stands in a script as it is, or in a JSON string. */
const isForOtherSocket = (text: string, sockets: readonly string[]): boolean =>
  hasHook(text) &&
  text.includes('--unix-socket') &&
  !sockets.map(shellWord).some((word) => text.includes(word) || text.includes(JSON.stringify(word).slice(1, -1)))
