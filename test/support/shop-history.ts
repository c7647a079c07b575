import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'

/** Makes a folder a repository in which three endpoints were added in the same way. */
export function commitEndpoints(cwd: string): void {
  const git = (...args: string[]): unknown =>
    execFileSync('git', ['-c', 'user.name=dev', '-c', 'user.email=dev@example.org', ...args], { cwd })
  const commit = (subject: string, lines: Readonly<Record<string, string>>): void => {
    for (const [path, line] of Object.entries(lines)) appendFileSync(join(cwd, path), `${line}\n`)
    git('add', '-A')
    git('commit', '-qm', subject)
  }
  mkdirSync(join(cwd, 'routes'), { recursive: true })
  git('init', '-q')
  commit('Start', { 'app.js': '// routes', 'openapi.yaml': 'paths:' })
  for (const name of ['orders', 'customers', 'refunds'])
    commit(`Add endpoint for ${name}`, {
      [`routes/${name}.js`]: `// ${name}`,
      'app.js': `use(${name})`,
      'openapi.yaml': `  /${name}:`,
    })
}
