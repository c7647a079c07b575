import { existsSync, lstatSync, rmSync, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { codeOf } from '../index.ts'
import { makeDirectory, readText, tryRemove } from './basics.ts'
import { isRunning, pidNamespace } from './lock.ts'

/** Age at which any lock counts as a leftover, also that of another machine; a change takes far less. Milliseconds. */
const STALE_MS = 10_000
const POLL_MS = 20

/** Waits until no other command changes the file, and keeps others waiting until the result is disposed. */
export async function lockFile(file: string): Promise<Disposable | undefined> {
  const lock = `${file}.lock`
  for (;;) {
    try {
      makeDirectory(dirname(lock))
      if (isLeftover(lock)) rmSync(lock, { force: true })
      writeFileSync(lock, '', { flag: 'wx' })
      try {
        writeFileSync(lock, holderText(process.pid))
      } catch {
        // On a full disk the lock stays empty, and still holds.
      }
      return { [Symbol.dispose]: () => void tryRemove(lock) }
    } catch (error) {
      // The caller's own write reports a full disk or missing permissions.
      if (codeOf(error) !== 'EEXIST' || !existsSync(dirname(lock))) return undefined
    }
    await sleep(POLL_MS)
  }
}

/** Names a process, and the place where its id is valid. */
const holderText = (pid: number): string => `${pid} ${hostname()} ${pidNamespace() ?? ''}`

function isLeftover(lock: string): boolean {
  const held = lstatSync(lock, { throwIfNoEntry: false })
  if (!held) return false
  if (Math.abs(Date.now() - held.mtimeMs) > STALE_MS) return true
  const pid = Number.parseInt(readText(lock))
  // The lock is read again, because its holder may have ended normally, and another command may have it.
  return pid > 0 && !isRunning(pid) && readText(lock) === holderText(pid)
}
