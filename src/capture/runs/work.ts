import { existsSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { firstChars, orUndefined, RecentMap, shortHash } from '../../common/index.ts'
import { readText, relativePath, upFrom } from '../../common/files/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { lockedPackages, lockfileNames } from '../../repository/packages/index.ts'
import { commitOf, isSource, movesOf, namesOf, readGit, withTimes } from '../index.ts'
import { type Facts, KEY_CHARS } from './facts.ts'
import type { Run } from './runs.ts'
import type { PulledCommit, Work } from './suspects.ts'

/* Asks Git what has happened to a project's files since a success, or since its branch left the default one. */

/** Commits that are searched for that of a success. */
const COMMITS_MAX = 200
const SUBJECT_CHARS = 72
const DEFAULT_BRANCHES = ['origin/HEAD', 'origin/main', 'origin/master', 'main', 'master']

/** Returns the work since a run. `at` is missing for a run on another machine, after which every uncommitted edit counts. */
export async function workSince(
  root: string,
  { at = 0, commit }: Partial<Run>,
  head: string | undefined,
): Promise<Work> {
  const [status, commits] = await Promise.all([
    readGit(root, 'status', '--porcelain', '-z', '--no-renames', '--untracked-files=all', '--ignore-submodules'),
    commit === undefined || commit === head ? [] : commitsSince(root, commit),
  ])
  const uncommitted = namesOf(status).map((line) => line.slice('XY '.length))
  // A file that was only committed since then has not changed.
  const timed = await withTimes(root, [...new Set([...uncommitted, ...commits.flatMap((one) => one.files)])])
  return {
    pulled: commits.filter(({ isOwn }) => !isOwn),
    ...editsIn(timed.flatMap((one) => (one.at > at ? one.file : []))),
  }
}

/** Files that change with an upgrade, and documents. */
const OF_UPGRADE =
  /lock|(?:^|\/)(?:package\.json|pyproject\.toml|Cargo\.toml|go\.(?:mod|sum)|requirements[^/]*)$|\.md$/

function editsIn(files: readonly string[]): Omit<Work, 'pulled'> {
  return { sources: new Set(files.filter(isSource)), hasOtherEdits: files.some((file) => !OF_UPGRADE.test(file)) }
}

/** `hash`: that of a commit's id, as runs have it. Returns nothing unless that commit is an ancestor. */
async function commitsSince(
  root: string,
  hash: string,
): Promise<readonly (PulledCommit & { readonly isOwn: boolean })[]> {
  const [ids, moves] = await Promise.all([readGit(root, 'rev-list', `-${COMMITS_MAX}`, 'HEAD'), movesOf(root)])
  const base = ids.split('\n').find((id) => shortHash(id, KEY_CHARS) === hash)
  if (base === undefined) return []
  const own = new Set(moves.flatMap(({ commit, what }) => (what.startsWith('commit') ? commit : [])))
  const format = ['--no-merges', '--no-renames', '--no-show-signature', '-z', '--name-only', '--format=%x01%H %s']
  const log = await readGit(root, 'log', ...format, `${base}..HEAD`)
  return log
    .split('\x01')
    .slice(1)
    .map((entry) => {
      const [head = '', ...files] = entry.split(/\0\n?/).filter(Boolean)
      const id = head.slice(0, base.length)
      // Anyone may have written a subject.
      const { suspicious, value } = inbound(head.slice(base.length + 1))
      return { id, subject: suspicious.length > 0 ? '' : firstChars(value, SUBJECT_CHARS), files, isOwn: own.has(id) }
    })
}

/** The packages of the default branch and of the working tree, as their lockfiles have them. */
export interface Branched {
  readonly branch: string
  readonly before: Facts
  readonly after: Facts
  readonly work: Work
}

/** Most failures of an agent have no earlier success, and a comparison calls Git three times. */
const COMPARED = new RecentMap<string, { readonly at: number; readonly found: Promise<Branched | undefined> }>(20)
const COMPARED_MS_MAX = 60_000

/** Returns undefined unless a lockfile of this folder differs from the default branch. */
export async function sinceBranching(root: string, cwd: string): Promise<Branched | undefined> {
  const paths = upFrom(cwd, '.git').flatMap((folder) => lockfileNames().map((name) => join(folder, name)))
  const lockfiles = paths.filter((path) => existsSync(path)).map((path) => relativePath(root, path))
  if (lockfiles.length === 0 || !existsSync(join(root, '.git'))) return undefined
  const state = JSON.stringify([
    commitOf(root),
    ...lockfiles.map((file) => [root, file, statSync(join(root, file)).ctimeMs]),
  ])
  const last = COMPARED.get(state)
  if (last && performance.now() - last.at < COMPARED_MS_MAX) return last.found
  const found = compared(root, lockfiles)
  COMPARED.set(state, { at: performance.now(), found })
  return found
}

async function compared(root: string, lockfiles: readonly string[]): Promise<Branched | undefined> {
  const refs = DEFAULT_BRANCHES.map((name) => `refs/${name.includes('/') ? 'remotes' : 'heads'}/${name}`)
  const present = (await readGit(root, 'for-each-ref', '--format=%(refname)', ...refs)).split('\n')
  const ref = refs.find((one) => present.includes(one))
  if (ref === undefined) return undefined
  // What the default branch has got since is no change of this one. A shallow clone may lack the common commit.
  const base = (await readGit(root, 'merge-base', ref, 'HEAD')).trim() || ref
  const changed = namesOf(
    await readGit(root, '-c', 'diff.autoRefreshIndex=false', 'diff', '--name-only', '-z', '--no-renames', base, '--'),
  )
  const differing = lockfiles.filter((file) => changed.includes(file)).toReversed()
  if (differing.length === 0) return undefined
  const before = await Promise.all(differing.map((file) => readGit(root, 'cat-file', 'blob', `${base}:${file}`)))
  const factsIn = (textOf: (file: string, at: number) => string): Facts =>
    Object.fromEntries(
      differing.flatMap((file, at) => {
        const manifest = (): string => readText(join(root, dirname(file), 'package.json'))
        const { versions = [] } = orUndefined(() => lockedPackages(file, textOf(file, at), manifest)) ?? {}
        return [...versions].map(([name, [version = '']]) => [`package ${name}`, version])
      }),
    )
  return {
    branch: ref.endsWith('/HEAD') ? 'the default branch' : ref.replace(/^refs\/\w+\//, ''),
    before: factsIn((_, at) => before[at] ?? ''),
    after: factsIn((file) => readText(join(root, file))),
    work: { pulled: [], ...editsIn(changed) },
  }
}
