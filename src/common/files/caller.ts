import { AsyncLocalStorage } from 'node:async_hooks'

export interface Output {
  readonly isTTY: boolean
  write(text: string): unknown
}

/** What a command uses of the process that a user has started. */
export interface CallingProcess extends Pick<NodeJS.Process, 'cwd' | 'env' | 'exitCode' | 'pid'> {
  readonly stdin: AsyncIterable<Buffer> & { readonly isTTY: boolean }
  readonly stdout: Output
  readonly stderr: Output
}

const forwarded = new AsyncLocalStorage<CallingProcess>()

/** Returns the process of the running command: this one, or the launcher for which a node runs it. */
export const caller = (): CallingProcess => forwarded.getStore() ?? process

export const isForwarded = (): boolean => caller() !== process

/** Runs a command on behalf of another process. */
export const actFor = <T>(other: CallingProcess, command: () => T): T => forwarded.run(other, command)
