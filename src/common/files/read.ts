import { promises, readdirSync, readFileSync } from 'node:fs'
import { codeOf, orUndefined } from '../index.ts'
import { stateError } from './state-error.ts'

/** Returns the text of a file; an empty one if it cannot be read. */
export const readText = (file: string): string => orUndefined(() => readFileSync(file, 'utf8')) ?? ''

/** Returns the names in a folder; none if it cannot be read. */
export const namesIn = (folder: string): readonly string[] => orUndefined(() => readdirSync(folder)) ?? []

/** Returns the text of a file in the state directory; an empty one if it is missing. Throws if it cannot be read. */
export const textIfThere = (file: string): Promise<string> =>
  promises.readFile(file, 'utf8').catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return ''
    throw stateError(file, error)
  })
