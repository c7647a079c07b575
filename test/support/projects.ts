import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { Home } from './cli.ts'

/** Creates an empty Git repository with the remote of a project, and returns its folder. */
export function cloneOf(project: string, home: Home): string {
  const folder = join(home.dir, project)
  execFileSync('git', ['init', '-q', folder])
  execFileSync('git', ['-C', folder, 'remote', 'add', 'origin', `https://git.example/team/${project}.git`])
  return folder
}
