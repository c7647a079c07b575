import { rmSync } from 'node:fs'

/** Removes a file, which needs no space. Returns false if it may still exist. */
export function tryRemove(file: string): boolean {
  try {
    rmSync(file, { force: true })
    return true
  } catch {
    return false
  }
}
