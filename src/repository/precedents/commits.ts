import { randomUUID } from 'node:crypto'
import { firstChars, type Terms, hashedTerms } from '../../common/index.ts'
import { runGit } from '../git.ts'

/* Reads commits and files from Git. Nothing is downloaded: a shallow or partial clone gives what it has. */

export interface CommitChange {
  readonly path: string
  readonly status: 'added' | 'changed' | 'deleted'
  /** The earlier path of a renamed file. */
  readonly from?: string
}

export interface IndexedCommit {
  readonly id: string
  /** Milliseconds since 1970. */
  readonly at: number
  readonly subject: string
  readonly terms: Terms
  /** Of a mass change, only the renamed files. */
  readonly changes: readonly CommitChange[]
  /** It changed so many files that it says nothing about any of them, or it is the first commit. */
  readonly isMass: boolean
  /** The start of the id of the commit that it reverts. */
  readonly reverts?: string | undefined
}

/** The index of a large repository is read once, in the background. */
const LIMITS = { msMax: 60_000, bytesMax: 256 * 1024 * 1024 } as const
const CHANGES_MAX = 30
const BODY_CHARS = 500
const SUBJECT_CHARS = 200
/** Larger files are found by their path and their commits alone. */
const FILE_BYTES_MAX = 200_000
/** Files that tools write with every change. */
const NOISE = /(?:^|\/)(?:[\w-]+[-.]lock(?:\.json|\.yaml|b)?|npm-shrinkwrap\.json|go\.sum|CHANGELOG[^/]*)$/i
const STATUSES: Readonly<Record<string, CommitChange['status']>> = { A: 'added', D: 'deleted' }

export async function readCommits(root: string, ids: readonly string[]): Promise<readonly IndexedCommit[]> {
  const format = '--format=%x01%H%x02%P%x02%ct%x02%s%x02%b%x03'
  const log = (renames: string): Promise<string> =>
    runGit(root, ['log', '--no-walk=unsorted', '--stdin', '--raw', '-z', renames, '-l200', format], {
      ...LIMITS,
      input: ids.join('\n'),
    })
  // A renamed file that also changed is found by its content, which a partial clone may lack.
  return (await log('-M').catch(() => log('-M100%'))).split('\x01').slice(1).map(commitIn)
}

function commitIn(entry: string): IndexedCommit {
  const [head = '', raw = ''] = entry.split('\x03')
  const [id = '', parents, seconds, subject = '', body = ''] = head.split('\x02')
  const all = [...raw.matchAll(/:\d+ \d+ \w+ \w+ (?:R\d*\0([^\0]+)|(\w))\0([^\0]+)\0/g)].flatMap(
    ([, from, letter = '', path = '']): CommitChange[] =>
      NOISE.test(path) ? [] : [{ path, status: STATUSES[letter] ?? 'changed', ...(from && { from }) }],
  )
  const isMass = all.length > CHANGES_MAX || parents === ''
  const words = firstChars(body.replaceAll(/^[\w-]+-by:.*$/gim, ''), BODY_CHARS)
  // Copied, because a slice of a string keeps the whole log in memory.
  return structuredClone({
    id,
    at: Number(seconds) * 1_000,
    subject: firstChars(subject, SUBJECT_CHARS),
    terms: hashedTerms(`${subject} ${subject} ${words}`),
    changes: isMass ? all.filter(({ from }) => from !== undefined) : all,
    isMass,
    reverts: /This reverts commit ([\da-f]{7,})/.exec(body)?.[1],
  })
}

/** Returns the files of a commit, each with the id of its content. */
export async function readTree(root: string, commit: string): Promise<ReadonlyMap<string, string>> {
  const entries = (await runGit(root, ['ls-tree', '-r', '-z', '--full-tree', commit], LIMITS)).matchAll(
    /100\d+ blob (\w+)\t([^\0]+)\0/g,
  )
  return new Map(entries.flatMap(([, id = '', path = '']) => (NOISE.test(path) ? [] : [[path, id] as const])))
}

/** Returns the ids of the contents that this clone has, and that are small enough to be read. */
export async function findReadable(root: string, ids: readonly string[]): Promise<readonly string[]> {
  // Before 2.45, Git stops at the first object that a partial clone lacks.
  const sizes = await runGit(root, ['cat-file', '--batch-check'], { ...LIMITS, input: `${ids.join('\n')}\n` }).catch(
    () => '',
  )
  return [...sizes.matchAll(/^(\w+) blob (\d+)$/gm)].flatMap(([, id = '', size]) =>
    Number(size) <= FILE_BYTES_MAX ? id : [],
  )
}

/** Returns the texts of some contents by their id; a binary one is left out. */
export async function readTexts(root: string, ids: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const mark = randomUUID()
  const output = await runGit(root, ['cat-file', `--batch=${mark}%(objectname)`], {
    ...LIMITS,
    input: `${ids.join('\n')}\n`,
  })
  const texts = output
    .split(mark)
    .slice(1)
    .filter((text) => !text.includes('\0'))
  return new Map(texts.map((text) => [text.slice(0, text.indexOf('\n')), text.slice(text.indexOf('\n'))]))
}
