import { splitNames, tryGit } from './git.ts'
import { listEdits } from './working-tree.ts'

/* Reads on which commit the work in a checkout is based, and which commits surround that one. */

export interface NamedCommit {
  readonly id: string
  readonly subject: string
}

export interface Lineage {
  /** The base and its first parents, the newest first. */
  readonly back: readonly NamedCommit[]
  /** What the default branch has got since. */
  readonly ahead: readonly NamedCommit[]
}

const COMMITS_MAX = 200
const REMOTE = ['HEAD', 'main', 'master'].map((name) => `refs/remotes/*/${name}`)
const LOCAL = ['refs/heads/main', 'refs/heads/master']

/** Returns the tips of the default branch on all remotes. Without any, the local branch stands for them. */
async function readTips(root: string): Promise<readonly string[]> {
  const listed = await tryGit(root, ['for-each-ref', '--format=%(refname) %(objectname)', ...REMOTE, ...LOCAL])
  const { heads, remotes = heads ?? [] } = Object.groupBy(
    listed.matchAll(/^refs\/(\w+)\S+ (\w+)$/gm),
    ([, kind = '']) => kind,
  )
  return [...new Set(remotes.map(([, , tip = '']) => tip))]
}

/** Returns the newest ancestor of a commit that the default branch has; undefined if the clone does not show one. */
export async function readBase(root: string, head: string): Promise<string | undefined> {
  const tips = await readTips(root)
  if (tips.includes(head)) return head
  return (tips.length > 0 && (await tryGit(root, ['merge-base', head, ...tips])).trim()) || undefined
}

/** Returns the files in which a checkout differs from its base, by its commits or by its edits. */
export async function readChangedFiles(root: string, base: string, head: string): Promise<readonly string[]> {
  const [edited, committed] = await Promise.all([
    listEdits(root),
    base === head ? '' : tryGit(root, ['diff', '--name-only', '-z', '--no-renames', base, head, '--']),
  ])
  return [...new Set([...edited, ...splitNames(committed)])]
}

export async function readLineage(root: string, base: string): Promise<Lineage> {
  const log = async (...which: readonly string[]): Promise<readonly NamedCommit[]> => {
    const listed = await tryGit(root, ['log', `-${COMMITS_MAX}`, '--first-parent', '--format=%H %s', ...which, '--'])
    return Array.from(listed.matchAll(/^(\w+) (.*)/gm), ([, id = '', subject = '']) => ({ id, subject }))
  }
  const [back, ahead] = await Promise.all([log(base), readTips(root).then((tips) => log(...tips, `^${base}`))])
  return { back, ahead }
}
