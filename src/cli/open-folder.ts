import { homedir } from 'node:os'
import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { projectHere } from '../common/files/index.ts'
import { printMessage, type RpcMessage } from './rpc-lines.ts'

/** Id of the request for the client's roots. */
const ROOTS = 'mcp-swarm-roots'
/** Longest wait for its answer, milliseconds. */
const ROOTS_MS_MAX = 1_000

/** Returns false in the home folder and in `/`. A process whose folder was deleted moves to `/`. */
function isInWorkingFolder(): boolean {
  try {
    return ![homedir(), dirname(process.cwd())].includes(process.cwd())
  } catch {
    process.chdir('/')
    return false
  }
}

/**
 * The folder that an agent works in. Agents in a terminal start their servers there. Editors start them in the home
 * folder or in `/`, and report the open folder as an MCP root. Cursor also sets WORKSPACE_FOLDER_PATHS.
 */
export class OpenFolder {
  readonly #isUnknown = !isInWorkingFolder()
  /** A path or a URL that the editor named, until it is entered. */
  #named = this.#isUnknown ? process.env['WORKSPACE_FOLDER_PATHS']?.split(',')[0] : undefined
  #project = projectHere()
  #answered: Promise<unknown> | undefined
  #answer: (() => void) | undefined

  /** Requests the client's roots, if the working folder is unknown. */
  ask(): void {
    if (!this.#isUnknown) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#answer = resolve
    this.#answered = Promise.race([promise, sleep(ROOTS_MS_MAX)])
    printMessage(JSON.stringify({ jsonrpc: '2.0', id: ROOTS, method: 'roots/list' }))
  }

  /** Consumes the client's answer to that request. Returns true for it, so that it is not forwarded to the node. */
  take({ id, method, result }: RpcMessage): boolean {
    if (id !== ROOTS || method !== undefined) return false
    this.#named = result?.roots?.[0]?.uri ?? this.#named
    this.#answer?.()
    return true
  }

  /** Changes into the agent's folder, and returns its project. */
  async enter(): Promise<string | undefined> {
    await this.#answered
    const named = this.#named
    this.#named = undefined
    try {
      if (named) {
        process.chdir(named.startsWith('file:') ? fileURLToPath(named) : named)
        this.#project = projectHere()
      }
    } catch {
      // The folder is on another machine, or gone.
    }
    return this.#project
  }
}
