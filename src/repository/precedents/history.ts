import { basename } from 'node:path/posix'
import { setImmediate } from 'node:timers/promises'
import { runGit } from '../git.ts'
import { findReadable, type IndexedCommit, readCommits, readTexts, readTree } from './commits.ts'
import { type Terms, hashedTerms } from '../../common/index.ts'

/* The commits and files of one repository, and what of them a given commit can see. */

/** The newest commits that are read, and the files whose content is. Further files are found by their path. */
export const COMMITS_MAX = 20_000
const CONTENTS_MAX = 20_000
/** Commits and files that one call of Git reads. */
const BATCH = 500
/** Commits after which one counts half as much. */
const HALF_LIFE = 500
/** Time after which the node's other work gets its turn. Milliseconds. */
const TURN_MS = 10

/** What is kept on disk. Commits and contents never change, so worktrees and branches share them. */
export interface StoredIndex {
  readonly commits: Map<string, IndexedCommit>
  readonly contents: Map<string, Terms>
}

export interface Past {
  readonly commit: IndexedCommit
  /** Its files that still exist, as places in `View.files`. */
  readonly files: readonly number[]
  /** 1 for the newest commit, and less for older ones. */
  readonly weight: number
}

export interface File {
  readonly path: string
  readonly content: Terms
  /** The words of its path, and of its name alone. */
  readonly place: Terms
  readonly name: Terms
  /** The commits that changed it, as places in `View.history`. */
  readonly commits: number[]
}

/** A repository as one commit sees it: its files, and its ancestors, the newest first. */
export interface View {
  readonly head: string
  readonly files: readonly File[]
  readonly history: readonly Past[]
  /** The present path of each file that was renamed. */
  readonly renamed: ReadonlyMap<string, string>
}

const EMPTY: Terms = new Uint32Array()

/** Reads what `stored` lacks, and drops from it what is long out of sight. `last`: an earlier view, to save work. */
export async function readView(root: string, head: string, stored: StoredIndex, last?: View): Promise<View> {
  const [list, tree] = await Promise.all([
    runGit(root, ['rev-list', '--no-merges', `--max-count=${COMMITS_MAX}`, head, '--']),
    readTree(root, head),
  ])
  const ids: readonly string[] = list.match(/\w+/g) ?? []
  const contents = [...new Set(tree.values())].slice(0, CONTENTS_MAX)
  await extend(root, stored, { commits: ids, contents })
  prune(stored.commits, ids)
  prune(stored.contents, contents)

  const known = new Map(last?.files.map((file) => [file.path, file]))
  const files: File[] = []
  for await (const [path, id] of inTurns(tree)) {
    const { name, place } = known.get(path) ?? {
      place: hashedTerms(path),
      name: hashedTerms(basename(path).replace(/(?<=.)\..*/, '')),
    }
    files.push({ path, name, place, content: stored.contents.get(id) ?? EMPTY, commits: [] })
  }
  return {
    head,
    files,
    ...(await historyOf(
      ids.flatMap((id) => stored.commits.get(id) ?? []),
      files,
    )),
  }
}

async function extend(
  root: string,
  stored: StoredIndex,
  wanted: Record<keyof StoredIndex, readonly string[]>,
): Promise<void> {
  const commits = wanted.commits.filter((id) => !stored.commits.has(id))
  const unread = wanted.contents.filter((id) => !stored.contents.has(id))
  const contents = unread.length > 0 ? await findReadable(root, unread) : []
  const inBatches = async (
    ids: readonly string[],
    read: (some: readonly string[]) => Promise<void>,
  ): Promise<void> => {
    for (let at = 0; at < ids.length; at += BATCH) await read(ids.slice(at, at + BATCH))
  }
  await Promise.all([
    inBatches(commits, async (some) => {
      for (const commit of await readCommits(root, some)) stored.commits.set(commit.id, commit)
    }),
    inBatches(contents, async (some) => {
      for await (const [id, text] of inTurns(await readTexts(root, some)))
        stored.contents.set(structuredClone({ id }).id, hashedTerms(text))
    }),
  ])
  for (const id of unread) stored.contents.getOrInsert(id, EMPTY)
}

/** Keeps as many entries of other branches as of this one. */
function prune(all: Map<string, unknown>, seen: readonly string[]): void {
  if (all.size <= 2 * seen.length + BATCH) return
  for (const id of new Set(all.keys()).difference(new Set(seen))) all.delete(id)
}

/** Follows renames, and leaves out mass changes, reverted commits and their reverts. */
async function historyOf(
  commits: readonly IndexedCommit[],
  files: readonly File[],
): Promise<Pick<View, 'history' | 'renamed'>> {
  const places = new Map(files.map(({ path }, at) => [path, at]))
  const renamed = new Map<string, string>()
  const reverted = new Set<string>()
  const history: Past[] = []
  for await (const commit of inTurns(commits)) {
    const { changes, id, isMass, reverts } = commit
    const own = changes.flatMap(({ path }) => places.get(renamed.get(path) ?? path) ?? [])
    for (const { from, path } of changes) if (from !== undefined) renamed.set(from, renamed.get(path) ?? path)
    if (reverted.has(id.slice(0, 7))) continue
    if (reverts !== undefined) reverted.add(reverts.slice(0, 7))
    if (isMass || reverts !== undefined || own.length === 0) continue
    for (const at of own) files[at]?.commits.push(history.length)
    history.push({ commit, files: own, weight: 0.5 ** (history.length / HALF_LIFE) })
  }
  return { history, renamed }
}

/** Yields the entries of a long list without blocking the node. */
async function* inTurns<One>(all: Iterable<One>): AsyncGenerator<One> {
  let since = performance.now()
  for (const one of all) {
    yield one
    if (performance.now() - since < TURN_MS) continue
    await setImmediate()
    since = performance.now()
  }
}
