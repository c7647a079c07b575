import { join } from 'node:path'
import { packOf, readEntries, Starter } from '../../src/starter/index.ts'

/* The built-in fixes, made once for all tests of a process: it takes seconds. */

export const folder = join(import.meta.dirname, '../../knowledge')
export const entries = readEntries(folder)
export const pack = packOf(entries)
export const starter = new Starter(pack)
