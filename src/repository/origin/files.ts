import { statSync } from 'node:fs'
import { orUndefined } from '../../common/index.ts'
import { readText } from '../../common/files/index.ts'
import { runGit } from '../index.ts'

/* Reads a clone. Paths and commits may come from other nodes, so nothing here waits, writes or downloads. */

/** Largest file that is read; the node waits meanwhile. */
const FILE_BYTES_MAX = 512 * 1024
const OUTPUT_BYTES_MAX = 8 * 1024 * 1024
const GIT_MS_MAX = 5_000

const sizeOf = (path: string): number => {
  const stat = orUndefined(() => statSync(path, { throwIfNoEntry: false }))
  return stat?.isFile() ? stat.size : Infinity
}

export const isFile = (path: string): boolean => sizeOf(path) !== Infinity

/** Returns the text of a small regular file, else ''. Reading a pipe would stop the node. */
export const readSmall = (file: string | undefined): string =>
  file !== undefined && sizeOf(file) <= FILE_BYTES_MAX ? readText(file) : ''

/** Overrides the user's settings that change the output, and takes no path for a pattern. */
const PLAIN = [
  '--literal-pathspecs',
  '-c',
  'core.quotePath=false',
  '-c',
  'log.showSignature=false',
  '-c',
  'log.follow=false',
]

/** Returns the output of Git, or rejects. A partial clone does not download what it lacks. */
export const git = (root: string, ...args: readonly string[]): Promise<string> =>
  runGit(root, [...PLAIN, ...args], {
    env: {
      ...process.env,
      GIT_DIR: undefined,
      GIT_COMMON_DIR: undefined,
      GIT_NO_LAZY_FETCH: '1',
      GIT_ALLOW_PROTOCOL: '',
    },
    timeout: GIT_MS_MAX,
    maxBuffer: OUTPUT_BYTES_MAX,
  })
