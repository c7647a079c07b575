/* Plants a regression in one of the last 40 commits of a real repository, by changing a line that the commit adds. */
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Random } from '../../src/common/index.ts'

export const COMMITS = 40
const SOURCE = /^(?!.*(?:test|bench|example|docs?\/|config))[\w/.-]+\.[cm]?[jt]s$/
const MUTATIONS: readonly (readonly [RegExp, string])[] = [
  [/ === /, ' !== '],
  [/ !== /, ' === '],
  [/ && /, ' || '],
  [/ \|\| /, ' && '],
  [/\bif \(!/, 'if ('],
  [/\bif \((?=[\w.]+\))/, 'if (!'],
  [/\btrue\b/, 'false'],
  [/\bfalse\b/, 'true'],
  [/ \+ 1\b/, ' + 2'],
]

export const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: Infinity }).trim()

/** Returns null for a command that hangs. */
const exitOf = (cwd: string, command: string): number | null =>
  spawnSync('sh', ['-c', `exec ${command}`], { cwd, stdio: 'ignore', timeout: 15_000 }).status

interface Mutation {
  /** The number of its commit, from the oldest. */
  readonly at: number
  readonly file: string
  readonly line: string
  readonly changed: string
}

function mutationsOf(root: string, commits: readonly string[]): readonly Mutation[] {
  return commits.slice(1).flatMap((commit, before) =>
    git(root, 'diff', '-U0', commits[before] ?? '', commit)
      .split(/^diff --git a\/\S+ b\//m)
      .flatMap((patch) => {
        const [file = '', ...lines] = patch.split('\n')
        const added = SOURCE.test(file) ? lines.filter((line) => /^\+\s+[^\s/*]/.test(line)) : []
        return added.flatMap((signed) => {
          const line = signed.slice(1)
          const [pattern, by = ''] = MUTATIONS.find(([one]) => one.test(line)) ?? []
          return pattern ? { at: before + 1, file, line, changed: line.replace(pattern, by) } : []
        })
      }),
  )
}

/** Checks out a commit with a mutation. Returns false if its line is not there exactly once. */
function apply(root: string, commit: string, { changed, file, line }: Mutation): boolean {
  git(root, 'checkout', '-qf', commit)
  const parts = git(root, 'ls-files', file) ? readFileSync(join(root, file), 'utf8').split(`\n${line}\n`) : []
  if (parts.length === 2) writeFileSync(join(root, file), parts.join(`\n${changed}\n`))
  return parts.length === 2
}

export interface Planted {
  readonly base: string
  readonly tip: string
  readonly culprit: string
  readonly about: string
}

/**
 * Yields histories in which `command` passes before one commit and fails from it on. Every second history also has four
 * commits in which a source does not load, as unfinished work leaves them.
 */
export function* plant(root: string, command: string, random: Random): Generator<Planted> {
  const commits = git(root, 'rev-list', '--first-parent', '--reverse', `-${COMMITS + 1}`, 'HEAD').split('\n')
  const [base = '', tip = ''] = [commits[0], commits.at(-1)]
  if (exitOf(root, command) !== 0) throw new Error(`${command} fails in ${root} without any regression`)
  const shuffled = mutationsOf(root, commits)
    .map((one) => ({ ...one, order: random.next() }))
    .sort((a, b) => a.order - b.order)
  const used = new Set<number>()
  for (const mutation of shuffled) {
    const { at, changed, file } = mutation
    const breaks = (commit = ''): boolean => apply(root, commit, mutation) && Number(exitOf(root, command)) > 0
    const isSound = (commit = ''): boolean =>
      git(root, 'checkout', '-qf', commit) === '' && exitOf(root, command) === 0
    if (used.has(at) || !breaks(tip) || !breaks(commits[at]) || ![commits[at - 1], commits[at]].every(isSound))
      continue
    const unfinished = used.add(at).size % 2 === 0 ? (at > 19 && at < 26 ? 8 : at < 20 ? 21 : 15) : Infinity
    const rewritten = [base]
    for (const [place, commit] of commits.entries().drop(1)) {
      if (place < at) git(root, 'checkout', '-qf', commit)
      else apply(root, commit, mutation)
      if (place >= unfinished && place < unfinished + 4)
        writeFileSync(join(root, file), '\nunfinished(', { flag: 'a' })
      git(root, 'add', '-u')
      const message = git(root, 'log', '-1', '--format=%B', commit)
      rewritten.push(git(root, 'commit-tree', git(root, 'write-tree'), '-p', rewritten.at(-1) ?? '', '-m', message))
    }
    yield { base, tip: rewritten.at(-1) ?? '', culprit: rewritten[at] ?? '', about: `${file}: ${changed.trim()}` }
  }
}
