import type { LocalParts } from '../../answer/index.ts'
import type { Ways } from '../../capture/index.ts'
import type { Comparison } from '../../capture/comparison/index.ts'
import type { Recorder, SentTexts } from '../../capture/recorder/index.ts'
import type { Clock } from '../../common/index.ts'
import type { Traffic } from '../../node/reports/index.ts'
import type { Boundary } from '../../privacy/projects/index.ts'
import type { Precedents } from '../../repository/precedents/index.ts'

/** The parts of a node that hooks use. */
export interface HookParts extends LocalParts {
  readonly traffic: Traffic
  readonly recorder: Pick<Recorder, 'ended' | 'flaked' | 'starting'>
  readonly texts: Pick<SentTexts, 'isQuiet' | 'sent' | 'wasSent'>
  readonly comparison: Pick<Comparison, 'changed' | 'solved'>
  readonly precedents: Pick<Precedents, 'elsewhere' | 'facts' | 'here' | 'prepare'>
  readonly ways: Pick<Ways, 'after' | 'before' | 'briefing'>
  readonly boundary: Pick<Boundary, 'failed'>
  readonly settings: readonly { readonly key: string; readonly value?: unknown }[]
  readonly clock: Clock
}
