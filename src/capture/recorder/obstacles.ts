import { formOf } from '../../node/reports/index.ts'
import type { LoggedCommand } from '../../node/storage/index.ts'
import { hasManyCauses } from '../../resolve/index.ts'

/* Finds the errors that keep stopping agents, so that a person can remove their cause. */

const SESSIONS_MIN = 3
const OBSTACLES_MAX = 5
/** After a longer pause, the agent was presumably not at work. Milliseconds. */
const PAUSE_MS_MAX = 15 * 60_000

type Ran = Pick<LoggedCommand, 'at' | 'errors' | 'session' | 'startedAt'>

export interface Obstacle {
  readonly message: string
  readonly sessions: number
  readonly failures: number
  /** From the start of each failed command to that of the session's next one. Milliseconds. */
  readonly lostMs: number
}

/** Returns the errors of many sessions, the costliest first. `fixed`: messages for which a fix or a way has worked. */
export function obstaclesIn(commands: readonly Ran[], fixed: ReadonlySet<string>): readonly Obstacle[] {
  const startOf = ({ at, startedAt = at }: Ran): number => startedAt
  const failures = [...Map.groupBy(commands, ({ session }) => session)].flatMap(([session, all]) =>
    all.flatMap((one, at) => {
      const next = all[at + 1]
      const lostMs = Math.min(PAUSE_MS_MAX, Math.max(0, (next ? startOf(next) : one.at) - startOf(one)))
      return (one.errors ?? []).flatMap((error) => (hasManyCauses(error) ? [] : { ...error, session, lostMs }))
    }),
  )
  return [...Map.groupBy(failures, (one) => formOf({ ...one, type: null, code: null })).values()]
    .filter((same) => !same.some(({ message }) => fixed.has(message)))
    .map((same) => ({
      message: same.at(-1)?.message ?? '',
      sessions: new Set(same.map(({ session }) => session)).size,
      failures: same.length,
      lostMs: same.reduce((sum, { lostMs }) => sum + lostMs, 0),
    }))
    .filter(({ sessions }) => sessions >= SESSIONS_MIN)
    .toSorted((a, b) => b.lostMs - a.lostMs)
    .slice(0, OBSTACLES_MAX)
}
