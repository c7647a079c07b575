import { existsSync, lstatSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { codeOf } from '../index.ts'
import { makeDirectory } from './make-directory.ts'
import { tryRemove } from './try-remove.ts'

/** Age at which a lock counts as the leftover of a killed process; a change takes far less. Milliseconds. */
const STALE_MS = 10_000
const POLL_MS = 20

/** Waits until no other command changes the file, and keeps others waiting until the result is disposed. */
export async function lockFile(file: string): Promise<Disposable | undefined> {
  const lock = `${file}.lock`
  for (;;) {
    try {
      makeDirectory(dirname(lock))
      const held = lstatSync(lock, { throwIfNoEntry: false })
      if (held && Math.abs(Date.now() - held.mtimeMs) > STALE_MS) rmSync(lock, { force: true })
      writeFileSync(lock, '', { flag: 'wx' })
      return { [Symbol.dispose]: () => void tryRemove(lock) }
    } catch (error) {
      // The caller's own write reports a full disk or missing permissions.
      if (codeOf(error) !== 'EEXIST' || !existsSync(dirname(lock))) return undefined
    }
    // oxlint-disable-next-line no-await-in-loop -- polling
    await sleep(POLL_MS)
  }
}
