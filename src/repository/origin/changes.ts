import { join } from 'node:path'
import { shortHash } from '../../common/index.ts'
import { readProjectFile } from '../files.ts'
import { runGit } from '../git.ts'

/* The changed lines of patches and commits, and how a fix is recognised among them. */

/** Adjacent lines that were changed, without their signs. */
export interface Hunk {
  readonly file: string
  readonly added: readonly string[]
  readonly removed: readonly string[]
}

export interface LoggedCommit {
  readonly id: string
  readonly subject: string
  readonly hunks: readonly Hunk[]
}

export const SIDES = ['added', 'removed'] as const

/** Parses a unified diff. */
export function hunksIn(patch: string): readonly Hunk[] {
  // The text before the first header is no change; each header adds the old and the new name.
  const [, ...parts] = patch.split(/^--- (?:a\/)?([^\t\n]+).*\n\+\+\+ (?:b\/)?([^\t\n]+).*\n(?=@@)/m)
  return Array.from({ length: parts.length / 3 }, (_, at) => parts.slice(3 * at, 3 * at + 3)).flatMap(
    ([before = '', after = '', body = '']) =>
      (body.match(/(?:^[-+\\][^\n]*\n?)+/gm) ?? []).map((lines) => ({
        file: after === '/dev/null' ? before : after,
        added: lines.match(/(?<=^\+).*/gm) ?? [],
        removed: lines.match(/(?<=^-).*/gm) ?? [],
      })),
  )
}

/** Returns the files that a patch changes. */
export const filesIn = (patch: string): readonly string[] => [...new Set(hunksIn(patch).map(({ file }) => file))]

/** Commits that one search reads. */
const COMMITS_MAX = 50

/** Returns the newest commits that change some files, with these changes. `which`: arguments of `git log`. */
export async function readChangingCommits(
  root: string,
  which: readonly string[],
  files: readonly string[],
): Promise<readonly LoggedCommit[]> {
  const options = ['--no-merges', `--max-count=${COMMITS_MAX}`, '--format=%x00%H %s', '-p', '-U0', '--no-renames']
  const [, ...commits] = (await runGit(root, ['log', ...options, ...which, '--', ...files])).split('\0')
  return commits.map((text) => {
    const [, id = '', subject = ''] = /^(\w+) (.*)/.exec(text) ?? []
    return { id, subject, hunks: hunksIn(text) }
  })
}

/** Removes what a formatter changes. */
const bare = (line: string): string => line.replaceAll(/[\s'"`;,]/g, '')

/** A line of brackets is in any file. */
export const hasWord = (line: string): boolean => /[\p{L}\p{N}]/u.test(line)

/** Returns 20 bits of a line: enough to recognise it in its file, and too few to read it. */
export const checksumOf = (file: string, line: string): string => shortHash(`${file}\n${bare(line)}`, 4)

/** The checksums of the lines of a change. */
type Lines = Readonly<Partial<Record<(typeof SIDES)[number], readonly string[] | undefined>>>

export function checksumsOf(hunks: readonly Hunk[], max = Infinity): Record<keyof Lines, string[]> {
  const [added = [], removed = []] = SIDES.map((side) =>
    hunks.flatMap((hunk) => hunk[side].filter(hasWord).map((line) => checksumOf(hunk.file, line))).slice(0, max),
  )
  return { added, removed }
}

/**
 * Compares a working tree with a patch or a commit. `needed`: it has the lines from before the change. `other`: it has
 * neither those nor the new ones. Undefined for a change that only moves or formats lines, which checksums do not show.
 */
export function checkChange(
  root: string,
  files: readonly string[],
  change: Lines | string | undefined,
): 'applied' | 'needed' | 'other' | undefined {
  const lines = typeof change === 'string' ? checksumsOf(hunksIn(change)) : change
  const [after, before] = [new Set(lines?.added), new Set(lines?.removed)]
  const [added, removed] = [after.difference(before), before.difference(after)]
  if (added.size + removed.size === 0) return undefined
  const linesOf = (file: string): readonly string[] => readProjectFile(join(root, file)).split('\n')
  const present = new Set(files.flatMap((file) => linesOf(file).map((line) => checksumOf(file, line))))
  if (removed.size > 0 && removed.isSubsetOf(present)) return 'needed'
  return added.isSubsetOf(present) ? 'applied' : removed.size === 0 ? 'needed' : 'other'
}

/** Share of a patch's text that a commit must have. The rest may have been tidied before the commit. */
const SAME_SHARE_MIN = 0.6

/** Returns the lines of a commit that a patch has too, however they are wrapped; none if it lacks much of the patch. */
export function linesOfPatch(commit: readonly Hunk[], patch: readonly Hunk[]): readonly Hunk[] {
  const side = patch.some(({ added }) => added.some(hasWord)) ? 'added' : 'removed'
  const textOf = (hunks: readonly Hunk[]): string => hunks.flatMap((hunk) => hunk[side].map(bare)).join('')
  const shared = commit.flatMap((hunk) => {
    const text = textOf(patch.filter(({ file }) => file === hunk.file))
    const lines = hunk[side].filter((line) => text.includes(bare(line)))
    // A short line such as `else` is part of many patches.
    const isOfPatch =
      lines.some(hasWord) && 2 * lines.join('').length >= Math.min(text.length, hunk[side].join('').length)
    return isOfPatch ? { ...hunk, added: [], [side]: lines } : []
  })
  return textOf(shared).length >= SAME_SHARE_MIN * textOf(patch).length ? shared : []
}
