import { join } from 'node:path'
import { dirname, extname } from 'node:path/posix'
import type { GuideAnswer } from '../../answer/schemas/index.ts'
import { firstChars, oneLine } from '../../common/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { isComplaint } from '../../resolve/concepts/index.ts'
import { readProjectFile } from '../files.ts'
import { tryGit } from '../git.ts'
import { titleOf } from './features.ts'
import type { Past, View } from './history.ts'
import { patternOf } from './pattern.ts'
import { rank } from './rank.ts'

/* Writes the answer to a goal from the ranked files and the pattern of earlier commits. */

export type Precedent = NonNullable<GuideAnswer['precedent']>

/** The least confidence of a strong precedent; `npm run train:precedents` prints what others would give. */
const STRONG_MIN = 0.65
/** Below this confidence no file is worth showing. */
const SHOWN_MIN = 0.1
/** Share of a goal's words that the message of a commit needs, to be named without a strong precedent. */
const CLOSE_MIN = 0.5
const FILES_MAX = 10
const COMMITS_MAX = 3
/** Files that are shown, and the share of the first one's probability that each needs. */
const LIKELY = { max: 5, share: 0.05 } as const
/** More files of one kind in a folder are shown as one. */
const SIBLINGS_MAX = 3
const SUBJECT_CHARS = 100
/** A shorter line, such as a bracket, is in a file many times. */
const LINE_CHARS_MIN = 8

export function precedentIn(view: View, goal: string): Precedent | undefined {
  const ranking = rank(view, goal)
  if (ranking.files.length === 0) return undefined
  const { added, commits, isRepeated, kind } = patternOf(view, goal, ranking)
  const strong = isRepeated || ranking.confidence >= STRONG_MIN
  const isShown = strong || ranking.confidence >= SHOWN_MIN
  // The files that those commits added are examples, and need no change.
  const examples = new Set(
    added.length === 0
      ? []
      : commits.flatMap(({ commit }) =>
          commit.changes.flatMap(({ path, status }) => (status === 'added' ? (view.renamed.get(path) ?? path) : [])),
        ),
  )
  const ranked = ranking.files
    .map(({ at, measures: { isDocument = 0, votes = 0 }, probability }) => ({
      path: view.files[at]?.path ?? '',
      // A manual has every word of a task, so it needs commits that speak for it.
      isAside: isDocument > 0 && votes < 0.5,
      last: view.history[view.files[at]?.commits[0] ?? -1],
      probability,
      times: commits.filter(({ files }) => files.includes(at)).length,
    }))
    .filter(({ path }) => !examples.has(path))
  const first = ranked.filter(({ isAside }) => !isAside).slice(0, LIKELY.max)
  const changed = isRepeated ? ranked : [...new Set([...first, ...ranked])]
  const isClose = strong || Number(ranking.similar.find(({ past }) => past === commits[0])?.share) >= CLOSE_MIN
  const least = LIKELY.share * (changed[0]?.probability ?? 0)
  const isBug = /^\W*(?:fix|bug)/i.test(goal) || isComplaint(titleOf(goal))
  const all = changed.map(({ last, path, probability, times }, at) => ({
    path,
    times,
    ...(isBug && last && { last: summaryOf(last) }),
    likely: isShown && (isRepeated ? 2 * times >= commits.length : at < LIKELY.max && probability >= least),
  }))
  const files = isRepeated ? withSiblingsLast(all) : all
  return {
    strong,
    times: commits.length,
    pattern: kind,
    commits: isBug || !isClose ? [] : commits.slice(0, COMMITS_MAX).map(summaryOf),
    files: [...(isShown ? added : []).map((one) => ({ ...one, likely: true })), ...files].slice(0, FILES_MAX),
    checks: [],
  }
}

/** Lets one file stand for many of a folder that always change together, such as translations. */
function withSiblingsLast(files: Precedent['files']): Precedent['files'] {
  const groups = [
    ...Map.groupBy(
      files.filter(({ likely }) => likely),
      ({ path }) => `${dirname(path)}/${extname(path)}`,
    ).values(),
  ]
  const rest = groups.flatMap((group) => (group.length > SIBLINGS_MAX ? group.slice(1) : []))
  const first = groups.flatMap(([one, ...others]) =>
    one && others.length >= SIBLINGS_MAX ? [{ ...one, siblings: others.length }] : one ? [one, ...others] : [],
  )
  return [...first, ...rest.map((one) => ({ ...one, likely: false })), ...files.filter(({ likely }) => !likely)]
}

/** Anyone may have written a subject. */
function summaryOf({ commit: { at, id, subject } }: Past): Precedent['commits'][number] {
  const { suspicious, value } = inbound(oneLine(subject))
  return { id, at, subject: suspicious.length > 0 ? '' : firstChars(value, SUBJECT_CHARS) }
}

/** Adds to each shown file the line at which it has what the closest commit added. */
export async function addLines(root: string, precedent: Precedent): Promise<Precedent> {
  const [closest] = precedent.commits
  const paths = precedent.files.flatMap(({ like, likely, path, times }) =>
    likely && times > 0 && like === undefined ? path : [],
  )
  if (!closest || paths.length === 0) return precedent
  const diff = await tryGit(root, ['show', '--format=', '-U0', '--no-prefix', closest.id, '--', ...paths])
  const hunks = new Map(diff.split(/^\+\+\+ /m).map((part) => [part.slice(0, part.indexOf('\n')).trimEnd(), part]))
  const lineIn = (path: string): number | undefined => {
    const added = hunks.get(path)?.match(/(?<=^\+).*/gm) ?? []
    const lines = added.length > 0 ? readProjectFile(join(root, path)).split('\n') : []
    const isOnce = (line: string): boolean =>
      line.trim().length >= LINE_CHARS_MIN && lines.includes(line) && lines.indexOf(line) === lines.lastIndexOf(line)
    const found = added.find(isOnce)
    return found === undefined ? undefined : lines.indexOf(found) + 1
  }
  return { ...precedent, files: precedent.files.map((file) => ({ ...file, line: lineIn(file.path) })) }
}
