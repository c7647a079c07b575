import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'

/** Creates a real repository whose first commit has these files, in a temporary folder `top`. */
export function createRepository(
  t: TestContext,
  files: Readonly<Record<string, string>>,
  ...init: readonly string[]
) {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'repository-')))
  t.after(() => rmSync(top, { recursive: true, force: true }))
  const root = join(top, 'shop')
  const git = (...args: readonly string[]): string =>
    execFileSync('git', ['-c', 'protocol.file.allow=always', ...args], { cwd: root, encoding: 'utf8', stdio: 'pipe' })
  const write = (some: typeof files): void => {
    for (const [name, text] of Object.entries(some)) {
      mkdirSync(dirname(join(root, name)), { recursive: true })
      writeFileSync(join(root, name), text)
    }
  }
  const commit = (some: typeof files, ...options: readonly string[]): void => {
    write(some)
    git('add', '--all')
    git('commit', '--allow-empty', '-m', 'Change the shop', ...options)
  }
  mkdirSync(root)
  git('init', '-b', 'main', ...init)
  git('config', 'user.name', 'dev')
  git('config', 'user.email', 'dev@example.com')
  commit(files)
  return { commit, git, root, top, write }
}
