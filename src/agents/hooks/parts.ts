import type { ChangedParts } from '../../answer/index.ts'
import { Capture, Ways } from '../../capture/index.ts'
import type { Comparison } from '../../capture/comparison/index.ts'
import type { Clock, LogLevel } from '../../common/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import { Reports, Traffic } from '../../node/reports/index.ts'
import type { Boundary } from '../../privacy/projects/index.ts'
import { Precedents } from '../../repository/precedents/index.ts'
/** The parts of a node that hooks use. */
export interface HookParts extends ChangedParts {
  readonly ask: Ask
  readonly traffic: Traffic
  readonly reports: Pick<Reports, 'withElsewhere'>
  readonly comparison: Pick<Comparison, 'changed' | 'record' | 'solved' | 'upgradeBefore'>
  readonly capture: Pick<Capture, 'failed' | 'keep' | 'passed' | 'repeats' | 'starting' | 'stepped'>
  readonly precedents: Pick<Precedents, 'here' | 'passed' | 'prepare'>
  readonly ways: Pick<Ways, keyof Ways>
  readonly boundary: Pick<Boundary, 'failed'>
  /** Returns why the fixes of commands in a folder are not captured. */
  readonly whyCaptureOff: (folder: string) => Promise<string | undefined>
  readonly settings: readonly { readonly key: string; readonly value?: unknown }[]
  readonly clock: Clock
  readonly log: (level: LogLevel, text: string) => void
}
