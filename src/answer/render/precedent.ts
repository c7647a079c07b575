import { counted, DAY_MS, firstChars, joinLines, plain } from '../../common/index.ts'
import type { GuideAnswer } from '../schemas/index.ts'

/* A precedent in the words that people and agents both get. */

type Precedent = NonNullable<GuideAnswer['precedent']>

/** Longest entry that the others are aligned with. */
const COLUMN_CHARS_MAX = 44

/** Returns whether a precedent has anything to show. A weak one has its files only in JSON. */
export const isWorthShowing = (precedent: Precedent | undefined): precedent is Precedent =>
  precedent?.files.some(({ likely }) => likely) === true

const UNITS = [
  ['year', 365],
  ['month', 30],
  ['week', 7],
] as const

function daysAgo(ms: number): string {
  const days = Math.max(0, Math.floor(ms / DAY_MS))
  const [unit, length] = UNITS.find(([, one]) => days >= 2 * one) ?? ['day', 1]
  return days === 0 ? 'today' : `${counted(Math.floor(days / length), unit)} ago`
}

export function precedentHead(
  { commits: [closest], files, project, strong, times }: Precedent,
  now?: number,
): string {
  if (files.some(({ last }) => last)) return 'Likely files, each with its last commit'
  if (!closest) return `No commit is like it; these files ${strong ? 'fit' : 'may fit'} its words`
  const when = now === undefined ? new Date(closest.at).toISOString().slice(0, 10) : daysAgo(now - closest.at)
  const commit = `${closest.id.slice(0, 7)} ${plain(closest.subject)} (${when})`
  if (!strong) return `Perhaps like ${commit}`
  const where = project === undefined ? 'here' : `in ${plain(project)}`
  return times > 1 ? `Done ${where} ${counted(times, 'time')}; closest: ${commit}` : `Closest ${where}: ${commit}`
}

/** Returns the files, checks and commit of a precedent as a table. `isAligned`: with spaces, which cost an agent tokens. */
export function precedentRows(
  { checks, commits: [closest], files, project, times: all }: Precedent,
  isAligned = true,
): string {
  const rows = [
    ...files
      .filter(({ likely }) => likely)
      .map(({ last, like, line, path, siblings, times }) =>
        last
          ? [
              'look',
              path,
              `${last.id.slice(0, 7)} ${firstChars(last.subject, 60)}, ${new Date(last.at).toISOString().slice(0, 10)}`,
            ]
          : like === undefined
            ? [
                'change',
                `${path}${line ? `:${line}` : ''}${siblings ? ` and ${siblings} beside it` : ''}`,
                all > 1 && times > 0 ? `${times} of ${all} times` : '',
              ]
            : ['new', path, `like ${like}`],
      ),
    ...checks.map(({ run, why }) => ['check', run, why]),
    ...(closest ? [['see', `git show ${closest.id.slice(0, 7)}`, project === undefined ? '' : 'in that clone']] : []),
  ].map((cells) => cells.map((cell) => plain(cell).replaceAll('\n', ' ')))
  const width = Math.min(COLUMN_CHARS_MAX, Math.max(...rows.map(([, what = '', why]) => (why ? what.length : 0))))
  return joinLines(
    ...rows.map(([verb = '', what = '', why]) =>
      isAligned
        ? `  ${verb.padEnd(7)} ${what.padEnd(width)}  ${why}`.trimEnd()
        : `${verb} ${what}${why ? ` (${why})` : ''}`,
    ),
  )
}

export const factRows = ({ rows }: NonNullable<GuideAnswer['facts']>): string =>
  plain(
    joinLines(
      ...rows.flatMap(({ body, note, what }) => [`  ${what}${note && `  (${note})`}`, body && `    ${body}`]),
    ),
  )
