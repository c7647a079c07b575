import { existsSync } from 'node:fs'
import { join, relative } from 'node:path'
import { decodeConsole, SwarmError } from '../common/index.ts'
import { type FileChange, parseDiff } from './diffs.ts'
import { FileCache } from './files.ts'
import { complaintOf, readGitSettings, runGit, runGitForBytes, splitNames, tryGit, valueOfSetting } from './git.ts'
import { findRoot, listHeadFiles } from './location.ts'

/* Reads the commits of a repository. Where Git fails or lacks an object, the result is empty. */

/** Commits that are searched for an earlier one, and moves that are read. */
const RECENT_MAX = 200
const CLONES_MAX = 100
const DEFAULT_BRANCHES = [
  'remotes/origin/HEAD',
  'remotes/origin/main',
  'remotes/origin/master',
  'heads/main',
  'heads/master',
]

/** A change of the commit that is checked out. */
export interface Move {
  readonly commit: string
  readonly before: string | undefined
  /** Milliseconds since 1970. */
  readonly at: number
  /** Git's words, such as `commit: Add a cart` or `pull: Fast-forward`. */
  readonly what: string
}

const moves = new FileCache<Promise<readonly Move[]>>(CLONES_MAX)
const heads = new FileCache<Promise<string>>(CLONES_MAX)

/** Returns the commit that is checked out; undefined without one. */
export async function readHead(root: string): Promise<string | undefined> {
  if (!existsSync(join(root, '.git'))) return undefined
  const read = (): Promise<string> => runGit(root, ['rev-parse', '--verify', '--quiet', 'HEAD'])
  return (
    (await heads.get([join(root, '.git', 'HEAD'), ...listHeadFiles(root)], read).catch(() => '')).trim() || undefined
  )
}

/**
 * Returns the last moves, the oldest first. Without a reflog, the commits of the branch stand for them: the user's own
 * as made here, the others as pulled.
 */
export async function readMoves(root: string): Promise<readonly Move[]> {
  const head = await readHead(root)
  if (head === undefined) return []
  const log = async (...options: readonly string[]): Promise<readonly (readonly string[])[]> => {
    const lines = await runGit(root, ['log', `-${RECENT_MAX}`, '--date=unix', ...options])
    return [...lines.matchAll(/^(\w+) (?:\S+\{)?(\d+)\}? (.*)/gm)].reverse()
  }
  const read = async (): Promise<readonly Move[]> => {
    const reflog = await log('--walk-reflogs', '--format=%H %gd %gs').catch(() => [])
    const isKept = reflog.at(-1)?.[1] === head
    const all = isKept ? reflog : await log('--first-parent', '--format=%H %ct %ce')
    const user = await readUserEmail(root)
    return all.map(([, commit = '', seconds, text = ''], at) => ({
      commit,
      before: all[at - 1]?.[1],
      at: Number(seconds) * 1_000,
      what: isKept ? text : text === user ? 'commit:' : 'pull:',
    }))
  }
  return moves.get([join(root, '.git', 'HEAD'), ...listHeadFiles(root)], read).catch(() => [])
}

/** A move that has made its commit. */
const MAKES = /^(?:commit|cherry-pick|revert|merge .*: Merge made)|^rebase.*\(pick\)/

/** Returns the commits that were made in this checkout since a time, in milliseconds since 1970. */
export async function readMadeCommits(root: string, since = 0): Promise<ReadonlySet<string>> {
  // Times of moves are whole seconds.
  const made = (await readMoves(root)).filter(({ at, what }) => at > since - 1_000 && MAKES.test(what))
  return new Set(made.map(({ commit }) => commit))
}

export const readUserEmail = async (root: string): Promise<string | undefined> =>
  valueOfSetting(await readGitSettings(root), 'user.email')

/** Returns whether Git has replaced files since a move. A commit and a new branch do not; a stash does. */
export async function hasSwitchedSince(root: string, last: Move | undefined): Promise<boolean> {
  const all = await readMoves(root)
  const at = all.findLastIndex((one) => one.commit === last?.commit && one.at === last.at && one.what === last.what)
  // The reflog may have expired.
  if (last && at < 0) return all.at(-1)?.commit !== last.commit
  return all
    .slice(at + 1)
    .some(
      ({ before, commit, what }) => !what.startsWith('commit') && (!what.startsWith('checkout') || before !== commit),
    )
}

export interface Commit {
  readonly id: string
  readonly subject: string
  /** The files that it changes, each with Git's letter: A for added, D for deleted, M for changed. */
  readonly files: readonly { readonly path: string; readonly state: string }[]
}

/** Returns commits without merges, the newest first. `which`: arguments of `git log`. */
async function readCommits(root: string, which: readonly string[]): Promise<readonly Commit[]> {
  const options = ['--no-merges', '--no-renames', '-z', '--name-status', '--format=%x01%H %s']
  const [, ...entries] = (await runGit(root, ['log', ...options, ...which, '--'])).split('\x01')
  return entries.map((entry) => {
    const [, id = '', subject = '', changes = ''] = /^(\w+) ([^\0]*)\0?\n?(.*)/s.exec(entry) ?? []
    const files = Array.from(changes.matchAll(/(\w)\0([^\0]+)\0/g), ([, state = '', path = '']) => ({ path, state }))
    return { id, subject: subject.trim(), files }
  })
}

export const readCommitsById = async (root: string, ids: readonly string[]): Promise<readonly Commit[]> =>
  ids.length === 0 ? [] : readCommits(root, ['--no-walk', '--ignore-missing', ...ids]).catch(() => [])

/** Returns the commits after a recent ancestor of the one that is checked out; none if no ancestor is the wanted one. */
export async function readCommitsAfter(root: string, isWanted: (id: string) => boolean): Promise<readonly Commit[]> {
  const base = (await tryGit(root, ['rev-list', `-${RECENT_MAX}`, 'HEAD'])).split('\n').find(isWanted)
  return base === undefined ? [] : readCommits(root, [`${base}..HEAD`]).catch(() => [])
}

/** Returns the newest commits of a range that a user has typed. Throws SWARM_BAD_INPUT if Git cannot read it. */
export const readRange = (root: string, range: string, max: number): Promise<readonly Commit[]> =>
  readCommits(root, [`--max-count=${max}`, '--end-of-options', range]).catch((error: unknown) => {
    const why = `git cannot read ${range}: ${complaintOf(error)}`
    throw new SwarmError('SWARM_BAD_INPUT', why, 'Name two commits or branches of this repository: main..feature')
  })

/** Returns the messages of the newest commits with their notes. `at`: milliseconds since 1970. */
export async function readMessages(root: string, max: number) {
  const format = '--format=%H%x02%at%x02%s%x02%b%n%N%x01'
  const log = await tryGit(root, ['log', '--no-merges', '--notes', `--max-count=${max}`, format])
  return log
    .split('\x01')
    .slice(0, -1)
    .map((entry) => {
      const [id = '', seconds, subject = '', body = ''] = entry.trimStart().split('\x02')
      return { id, at: Number(seconds) * 1_000, subject, body }
    })
}

/** Returns the lines that a commit changes. */
export const readChanges = async (root: string, commit: string): Promise<readonly FileChange[]> =>
  parseDiff(await tryGit(root, ['show', '--format=', '--no-renames', '-U2', commit]))

/** Returns the last commit before a time that descends from a commit, or that commit itself. */
export async function findDescendant(root: string, commit: string, before: number): Promise<string> {
  const until = `--before=${new Date(before).toISOString()}`
  return (await tryGit(root, ['rev-list', '-1', '--ancestry-path', until, `${commit}..HEAD`])).trim() || commit
}

/** Returns the text of a file in a commit; undefined if it is not there. */
export const readFileAt = (
  root: string,
  commit: string,
  file: string,
  repository?: NodeJS.ProcessEnv,
): Promise<string | undefined> =>
  runGitForBytes(root, ['cat-file', 'blob', `${commit}:${file}`], { repository }).then(decodeConsole, () => undefined)

/** Returns the branch that is checked out; empty without one. */
export const readBranch = async (folder: string): Promise<string> =>
  tryGit(findRoot(folder), ['branch', '--show-current'])

/** Returns when a file was last committed on this branch; undefined if it has uncommitted changes or is not in Git. */
export async function readCommitTime(path: string): Promise<number | undefined> {
  const root = findRoot(path)
  const file = ['--', relative(root, path)]
  if (await tryGit(root, ['diff', 'HEAD', ...file])) return undefined
  const listed = await tryGit(root, ['rev-list', '-1', '--first-parent', '--timestamp', 'HEAD', ...file])
  return Number.parseInt(listed) * 1_000 || undefined
}

/**
 * Returns the default branch, the commit at which the checkout has left it, and the files that differ from that commit.
 * Undefined without a default branch.
 */
export async function readBranching(root: string) {
  const refs = DEFAULT_BRANCHES.map((name) => `refs/${name}`)
  const listed = await tryGit(root, ['for-each-ref', '--format=%(refname) %(objectname)', ...refs])
  const tips = new Map(Array.from(listed.matchAll(/^(\S+) (\w+)$/gm), ([, ref, tip]) => [ref, tip]))
  const ref = refs.find((one) => tips.has(one))
  if (ref === undefined) return undefined
  const isAtTip = tips.get(ref) === (await readHead(root))
  // What the default branch has got since is no change of this one. A shallow clone may lack the common commit.
  const base = (!isAtTip && (await tryGit(root, ['merge-base', ref, 'HEAD'])).trim()) || ref
  return {
    branch: ref.endsWith('/HEAD') ? 'the default branch' : ref.replace(/^refs\/\w+\//, ''),
    base,
    changed: splitNames(await tryGit(root, ['diff', '--name-only', '-z', '--no-renames', base, '--'])),
  }
}
