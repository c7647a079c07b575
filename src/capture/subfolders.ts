import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve, sep } from 'node:path'
import type { Cause } from './cause.ts'
import type { Command } from './steps.ts'

/* A subfolder may have a stricter setting `capture` than its project. Finds the folders whose setting applies to a fix. */

/**
 * Returns the folders whose setting applies to a failure and its fix: the command's own, those of edited files and of
 * paths in its commands, and each subfolder that is named or below the command. Output can quote a file without naming it.
 */
export function findAffectedFolders(
  { command, cwd, output }: Command & { readonly output: string },
  { root, subfolders }: { readonly root: string; readonly subfolders: readonly string[] },
  { files = [], steps = [] }: Partial<Cause> = {},
): readonly string[] {
  const text = [command, output, ...steps].join('\n')
  const isNamed = (folder: string): boolean =>
    // A colour code ends with "m".
    new RegExp(String.raw`(?<![^\Wm])${RegExp.escape(basename(folder))}(?!\w)`).test(text)
  // A line such as `cd ~/acme; make` runs in another project.
  const words = [command, ...steps].join('\n').matchAll(/["']([^"'\n]+)["']|[^\s"'();&|=]+/g)
  const paths = new Set(
    words.map(([word, quoted = word]) => resolve(cwd, quoted.replace(/^(?:~|\$HOME)(?=\/)/, homedir()))),
  )
  return [
    cwd,
    ...[...paths].filter((path) => existsSync(path)),
    ...files.map((file) => dirname(resolve(root, file))),
    ...subfolders.filter((folder) => folder.startsWith(join(cwd, sep)) || isNamed(folder)),
  ]
}
