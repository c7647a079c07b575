import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { SwarmError } from '../index.ts'

/**
 * Returns the absolute path of a file to write, after following links. The finished file is renamed to it, which would
 * replace a link, a pipe or a device. Throws SWARM_BAD_INPUT.
 */
export function fileToWrite(file: string): string {
  if (!isTaken(file)) return resolve(file)
  const found = existsSync(file) ? statSync(file) : undefined
  if (found?.isFile() || found?.isDirectory()) return realpathSync(file)
  throw new SwarmError('SWARM_BAD_INPUT', `${file} is not a regular file`, 'Name a file, or leave it out.')
}

/** True also for a link that leads nowhere. */
function isTaken(file: string): boolean {
  try {
    return Boolean(lstatSync(file))
  } catch {
    return false
  }
}
