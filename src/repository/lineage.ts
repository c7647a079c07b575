import { splitNames, tryGit } from './git.ts'
import { oncePerMoment } from './moment.ts'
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
  const args = ['for-each-ref', '--format=%(refname) %(objectname)', ...REMOTE, ...LOCAL]
  const listed = await oncePerMoment(root, 'tips', () => tryGit(root, args))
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

export interface Ancestor extends NamedCommit {
  readonly parents: readonly string[]
  readonly author: string
  readonly email: string
  /** Milliseconds since 1970. */
  readonly at: number
}

/** Returns a commit and its first parents, the newest first. */
export async function readAncestors(root: string, tip: string, countMax: number): Promise<readonly Ancestor[]> {
  const format = '--format=%H%x02%P%x02%aN%x02%ae%x02%ct%x02%s'
  const listed = await tryGit(root, ['log', `-${countMax}`, '--first-parent', format, '--end-of-options', tip, '--'])
  return (listed.match(/.+/g) ?? []).map((line) => {
    const [id = '', parents = '', author = '', email = '', seconds, subject = ''] = line.split('\x02')
    return { id, parents: parents.match(/\w+/g) ?? [], author, email, at: Number(seconds) * 1_000, subject }
  })
}

/** Returns a commit and all after it that the checkout has; none if it lacks that commit. */
export async function readCommitsFrom(root: string, commit: string, head: string): Promise<ReadonlySet<string>> {
  const later = (await tryGit(root, ['rev-list', '--ancestry-path', `${commit}..${head}`, '--'])).match(/\w+/g) ?? []
  return new Set(later.length > 0 || commit === head ? [commit, ...later] : [])
}

/** Returns the patch of each commit after `from`, with its message. A merge has all that it brings. */
export async function readPatches(root: string, from: string, to: string): Promise<ReadonlyMap<string, string>> {
  const options = ['--first-parent', '-m', '-p', '-U0', '--no-renames', '--format=%x01%H %B']
  const log = await tryGit(root, ['log', ...options, `${from}..${to}`, '--'])
  return new Map(log.split('\x01').map((entry) => [entry.slice(0, entry.indexOf(' ')), entry]))
}

/** Returns the patch of the uncommitted edits of tracked files. */
export const readEditsPatch = (root: string): Promise<string> =>
  tryGit(root, ['diff', '-U0', '--no-renames', 'HEAD', '--'])
