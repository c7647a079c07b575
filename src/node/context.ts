import type { Clock } from '../common/index.ts'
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
  readonly remark: (level: 'info' | 'warn', text: string) => void
}
