import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'

/** Returns a temporary folder with these files. */
export function folderWith(t: TestContext, files: Readonly<Record<string, string>> = {}): string {
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'clone-')))
  t.after(() => rmSync(root, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  return root
}

const IDENTITY = ['AUTHOR', 'COMMITTER'].flatMap((role) => [
  [`GIT_${role}_NAME`, 'dev'],
  [`GIT_${role}_EMAIL`, 'dev@example.com'],
])

/** Runs a shell script that may commit, and returns its output. */
export const shell = (cwd: string, script: string): string =>
  execFileSync('sh', ['-ec', script], {
    cwd,
    env: { ...process.env, ...Object.fromEntries(IDENTITY) },
    encoding: 'utf8',
    stdio: 'pipe',
  }).trim()
