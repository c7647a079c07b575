import { existsSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import { readJson } from '../common/index.ts'
import { type NodePaths, readText, stateError } from '../common/files/index.ts'
import type { Admission } from '../swarm/admission/index.ts'
import { systemTimers } from '../swarm/network/index.ts'
import type { NodeContext } from './context.ts'
import type { Engine } from './engine/index.ts'
import { countSharedSince } from './storage/index.ts'

/** The last time that another machine had all changes of a node, milliseconds since 1970; 0 before the first. */
const SyncTime = z.object({ node: z.string(), at: z.number() })

/** Interval for saving the sync time; after a crash, `uninstall` may take items of the last one for unsent. */
const SAVE_MS = 1_000
/** Longest wait of a stopping node until a connected machine has its last changes, and the interval of checks. */
const CONFIRM = { tries: 50, pauseMs: 20 }

/**
 * Saves the sync time after the knowledge has changed, and nothing on a machine that is alone. Returns a function that
 * saves it a last time.
 */
export function keepSyncTime(
  { clock, paths: { synced: file }, remark }: NodeContext,
  engine: Engine,
  admission: Admission,
): () => Promise<void> {
  const { node, owner } = admission.certificate
  let saved: string | undefined
  let hasWarned = false
  /** Returns the lag of the connected nodes on other machines. */
  const elsewhere = () =>
    engine.status().sync.lag.filter(({ peer }) => admission.certificateOf(peer)?.owner !== owner)
  const save = (): void => {
    if (admission.isAlone) return
    const { digest } = engine
    if (digest === saved) return
    const isSent = elsewhere().some(({ ahead }) => ahead === 0)
    if (!isSent && existsSync(file)) return
    if (isSent) saved = digest
    try {
      writeFileSync(file, JSON.stringify({ node, at: isSent ? clock.now() : 0 }), { mode: 0o600 })
    } catch (error) {
      if (!hasWarned) remark('warn', stateError(file, error).message)
      hasWarned = true
    }
  }
  const stop = systemTimers.every(SAVE_MS, save)
  return async () => {
    stop()
    for (let tried = 0; tried < CONFIRM.tries; tried++) {
      const lag = elsewhere()
      if (lag.length === 0 || lag.some(({ ahead }) => ahead === 0)) break
      // Peers report what they hold when they answer a probe.
      engine.accept({ kind: 'look' })
      await sleep(CONFIRM.pauseMs)
    }
    save()
  }
}

/** Counts the shared items that a node wrote, edited or deleted after its sync time. Throws the errors of its store. */
export function countUnsentItems(paths: NodePaths): number {
  const synced = SyncTime.safeParse(readJson(readText(paths.synced))).data
  return synced && existsSync(paths.knowledge) ? countSharedSince(paths.knowledge, synced.node, synced.at) : 0
}
