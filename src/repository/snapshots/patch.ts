import { formatPatch, OMIT_HEADERS, structuredPatch } from 'diff'

/** A file on one side of a change. */
export interface FileContent {
  readonly mode: string
  readonly bytes: Buffer
  /** True if it was read from Git, which may store other line endings than the checkout has. */
  readonly isFromGit: boolean
}

/** Changed lines of one file beyond which no patch is made; the time grows with their square. */
const LINES_MAX = 1_000
const CONTEXT_LINES = 2

export const isBinary = (bytes: Buffer): boolean => bytes.subarray(0, 8_000).includes(0)

function textOf(side: FileContent | undefined, other: FileContent | undefined): string {
  const text = side?.bytes.toString() ?? ''
  const isConverted = side?.isFromGit && other?.bytes.includes('\r\n') && !text.includes('\r')
  return isConverted ? text.replaceAll('\n', '\r\n') : text
}

/** Returns the change of a file as `git diff` prints it. Throws if too many lines differ. */
export function patchOf(file: string, before: FileContent | undefined, after: FileContent | undefined): string {
  const [from, to] = [before ? `a/${file}` : '/dev/null', after ? `b/${file}` : '/dev/null']
  const modes = !before
    ? `new file mode ${after?.mode}\n`
    : !after
      ? `deleted file mode ${before.mode}\n`
      : before.mode === after.mode
        ? ''
        : `old mode ${before.mode}\nnew mode ${after.mode}\n`
  const head = `diff --git a/${file} b/${file}\n${modes}`
  if ([before, after].some((side) => side && isBinary(side.bytes)))
    return `${head}Binary files ${from} and ${to} differ\n`
  const options = { context: CONTEXT_LINES, maxEditLength: LINES_MAX }
  const patch = structuredPatch(from, to, textOf(before, after), textOf(after, before), undefined, undefined, options)
  if (!patch) throw new Error(`more than ${LINES_MAX} lines of a file have changed`)
  return patch.hunks.length === 0 ? head : `${head}--- ${from}\n+++ ${to}\n${formatPatch(patch, OMIT_HEADERS)}`
}
