import { asSwarmError, type Clock, type LogLevel } from '../common/index.ts'
import type { NodePaths, StatePaths } from '../common/files/index.ts'
import type { Config } from './config/index.ts'

/** Values that the parts of a node share. */
export interface NodeContext {
  readonly config: Readonly<Config>
  readonly name: string
  readonly version: string
  readonly state: StatePaths
  readonly paths: NodePaths
  readonly clock: Clock
  /** Writes to the log and the terminal. */
  readonly remark: (level: LogLevel, text: string) => void
}

/** Registers what is closed when the node stops or fails to start, in reverse order. */
export interface Cleanup {
  readonly onStop: (close: () => unknown, msMax?: number) => void
  /** Registers a part's `close`, and returns the part. */
  readonly opened: <Part extends { close(): unknown } | undefined>(part: Part) => Part
}

export type StartContext = NodeContext & Cleanup

/** Timeout for closing a part. Giving up is safe, because its files are always consistent. Milliseconds. */
const PART_STOP_MS = 4_000

export function cleanupOf(parts: AsyncDisposableStack): Cleanup {
  const onStop = (close: () => unknown, msMax = PART_STOP_MS): void => parts.defer(() => closeWithin(close, msMax))
  const opened: Cleanup['opened'] = (part) => {
    onStop(() => part?.close())
    return part
  }
  return { onStop, opened }
}

async function closeWithin(close: () => unknown, msMax: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>()
  using _timer = setTimeout(resolve, msMax)
  await Promise.race([promise, close()])
}

/** Performs a non-essential write; a failure is only logged. */
export function trying({ remark }: NodeContext, write: () => void, what = ''): void {
  try {
    write()
  } catch (error) {
    remark('warn', `${what}${asSwarmError(error).message}`)
  }
}
