import type { ChangedFile } from './files.ts'

/** The changed lines of one file. */
export interface FileChange extends ChangedFile {
  /** Added and removed lines, without their signs. */
  readonly added: readonly string[]
  readonly removed: readonly string[]
  /** This file's part of the diff. */
  readonly patch: string
}

/** Parses a diff in Git's format. */
export const parseDiff = (diff: string): readonly FileChange[] =>
  diff.split(/^(?=diff --git )/m).flatMap((patch) => {
    const file = /^diff --git a\/(.+) b\/\1$/m.exec(patch)?.[1]
    if (file === undefined) return []
    const lines = patch.slice(patch.indexOf('\n@@')).split('\n')
    const linesWith = (sign: string): readonly string[] =>
      lines.filter((line) => line.startsWith(sign)).map((line) => line.slice(1))
    return [{ file, added: linesWith('+'), removed: linesWith('-'), patch, at: 0 }]
  })
