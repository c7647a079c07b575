import { counted } from '../../common/index.ts'
import { runGit } from '../git.ts'
import { readWorkingTree } from '../working-tree.ts'
import { readChangingCommits, SIDES } from './changes.ts'
import type { Missing } from './needs.ts'

/* Asks Git why something is missing in a checkout, and whether the checkout stands for its project. */

/** Returns the sentence that names the commit of this branch which removed a script or path; undefined if none did. */
export async function findRemoval(root: string, missing: Missing): Promise<string | undefined> {
  const id = await findRemovingCommit(root, missing).catch(() => undefined)
  const what = missing.name === '' ? `the ${missing.need.label}` : `\`${missing.name}\``
  return id && `${what} was removed in ${id.slice(0, 7)}`
}

/** Only the newest change counts: what it adds was removed without a commit. */
async function findRemovingCommit(root: string, { folder, name, need }: Missing): Promise<string | undefined> {
  const [files, { defines }] = [need.files(folder, name), need]
  if (files.length === 0) return undefined
  if (!defines || name === '') {
    const options = ['-1', '--no-renames', '--diff-filter=AD', '--name-status', '--format=%H']
    return /^(\w+)\s+D\t/.exec(await runGit(root, ['log', ...options, '--', ...files]))?.[1]
  }
  for (const { hunks, id } of await readChangingCommits(root, [`-S${name}`], files)) {
    const [isAdded, isRemoved] = SIDES.map((side) => defines(hunks.flatMap((hunk) => hunk[side]).join('\n'), name))
    if (isAdded || isRemoved) return isAdded ? undefined : id
  }
  return undefined
}

interface RemoteBranch {
  readonly ref: string
  /** The name without its remote. */
  readonly name: string
  /** Its remote names it as the default. */
  readonly isHead: boolean
}

/** Returns the remote branches of a clone, the one with the oldest tip first. `filters`: of `git for-each-ref`. */
export async function listRemoteBranches(
  root: string,
  ...filters: readonly string[]
): Promise<readonly RemoteBranch[]> {
  const options = ['--format=%(refname) %(symref)', '--sort=committerdate', ...filters]
  const listed = await runGit(root, ['for-each-ref', ...options, 'refs/remotes'])
  return Array.from(listed.matchAll(/^(\S+) (\S*)$/gm), ([, own = '', target]) => {
    const ref = target || own
    return { ref, name: ref.split('/').slice(3).join('/'), isHead: ref !== own }
  })
}

/** Returns a default branch; of several, as with a fork, the one with the newest tip. */
export const defaultAmong = (branches: readonly RemoteBranch[]): RemoteBranch | undefined =>
  branches.findLast(({ isHead }) => isHead) ?? branches.findLast(({ name }) => ['main', 'master'].includes(name))

/** Says how a checkout differs from the default branch as last fetched; undefined if its tracked files are the same. */
export async function describeDistanceFromDefault(root: string): Promise<string | undefined> {
  const usual = defaultAmong(await listRemoteBranches(root))
  if (!usual) return 'has fetched no default branch to compare with'
  const [counts, { edits }] = await Promise.all([
    runGit(root, ['rev-list', '--left-right', '--count', `${usual.ref}...HEAD`]),
    readWorkingTree(root),
  ])
  const [behind = 0, ahead = 0] = counts.split('\t').map(Number)
  const name = usual.ref.replace('refs/remotes/', '')
  const differences = [
    behind > 0 && `lacks ${counted(behind, 'commit')} of ${name}`,
    ahead > 0 && `has ${counted(ahead, 'commit')} that ${name} lacks`,
    edits.some(({ committed, isAssumed, staged }) => (committed ?? staged) && !isAssumed) &&
      'has uncommitted changes',
  ]
  return differences.filter(Boolean).join(' and ') || undefined
}
