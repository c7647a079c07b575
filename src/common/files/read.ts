import { promises, readdirSync, readFileSync } from 'node:fs'
import { codeOf } from '../index.ts'
import { stateError } from './state-error.ts'

/** Returns the text of a file; an empty one if it cannot be read. */
export function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}

/** Returns the names in a folder; none if it cannot be read. */
export function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

/** Returns the text of a file in the state directory; an empty one if it is missing. Throws if it cannot be read. */
export const textIfThere = (file: string): Promise<string> =>
  promises.readFile(file, 'utf8').catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return ''
    throw stateError(file, error)
  })
