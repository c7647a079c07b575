import { join } from 'node:path'
import type { GuideAnswer } from '../../answer/schemas/index.ts'
import {
  codeNamesIn,
  counted,
  DAY_MS,
  firstChars,
  hashedTerms,
  hashesOf,
  oneLine,
  scoreTexts,
  stemmedWords,
} from '../../common/index.ts'
import { inbound, redactOutput } from '../../privacy/safety/index.ts'
import { readProjectFile } from '../files.ts'
import { splitNames, tryGit } from '../git.ts'
import { TEST } from './features.ts'
import type { View } from './history.ts'
import { rank, type Ranking } from './rank.ts'

/* Answers who knows a part of a repository, and why something in it is so. */

export type Found = NonNullable<GuideAnswer['facts']>

const [FILES_MAX, ROWS_MAX] = [4, 3]
/** Share of a question's words that a file, a line or a message needs. */
const SHARE_MIN = 0.5
/** Older work counts half as much for knowing a part. Milliseconds. */
const HALF_LIFE_MS = 365 * DAY_MS
const BODY_CHARS = 400
const LIMITS = { msMax: 5_000 }
const BOT = /\[bot\]|\bbot\b|dependabot|renovate|weblate|github.actions/i

const dayOf = (seconds = ''): string => new Date(Number(seconds) * 1_000).toISOString().slice(0, 10)
/** Some people have their address as their name. */
const nameOf = (author: string): string => firstChars(author.replace(/@.*/, ''), 60)

/** Anyone may have written the texts of a commit. */
export function screened(text: string): string {
  const { suspicious, value } = inbound(redactOutput(text).text)
  return suspicious.length > 0 ? '' : value
}

/** Returns the paths that a question names, or else the likeliest files that have its words. */
function filesAbout(view: View, question: string, { files }: Ranking): readonly string[] {
  const named = (question.match(/[\w@-]+[./][\w@./-]*[\w/]/g) ?? []).flatMap((word) => {
    const { path = '' } = view.files.find((one) => `/${one.path}/`.includes(`/${word.replace(/\/$/, '')}/`)) ?? {}
    return path ? path.slice(0, path.indexOf(word) + word.length) : []
  })
  const fitting = files.filter(
    ({ at, measures: { covered = 0, named: isNamed = 0 } }) =>
      Math.max(covered, isNamed) >= SHARE_MIN && !TEST.test(view.files[at]?.path ?? ''),
  )
  const likely = fitting.filter(({ probability }) => 4 * probability >= (fitting[0]?.probability ?? 0))
  return (named.length > 0 ? named : likely.map(({ at }) => view.files[at]?.path ?? '')).slice(0, FILES_MAX)
}

/** Returns the folder that has a word of a short question as its name, unless it is a large part of the repository. */
function folderNamed({ files }: View, subject: string): readonly string[] | undefined {
  const words = stemmedWords(subject).map(({ word }) => word.toLowerCase())
  const inside = files.flatMap(({ path }) => {
    const end = path
      .split('/')
      .slice(0, -1)
      .findIndex((name) => words.includes(name.toLowerCase()))
    return end < 0 || TEST.test(path) ? [] : `${path.split('/', end + 1).join('/')}/`
  })
  const [[folder, own] = []] = [...Map.groupBy(inside, (one) => one)].sort(([, a], [, b]) => b.length - a.length)
  return folder && own && words.length <= 2 && !subject.includes('/') && 5 * own.length <= files.length
    ? [folder]
    : undefined
}

export async function findPeople(
  root: string,
  view: View,
  question: string,
  subject: string,
): Promise<Found | undefined> {
  const files = folderNamed(view, subject) ?? filesAbout(view, question, rank(view, subject))
  if (files.length === 0) return undefined
  const log = await tryGit(root, ['log', '-500', '--no-merges', '--format=%at %aE %aN', '--', ...files], LIMITS)
  const commits = [...log.matchAll(/^(\d+) (\S*) (.+)/gm)].filter(([line]) => !BOT.test(line))
  const newest = Number(commits[0]?.[1])
  // People change the spelling of their names.
  const names = new Map(commits.toReversed().map(([, , address, author = '']) => [address, nameOf(author)]))
  const rows = [...Map.groupBy(commits, ([, , address]) => names.get(address) ?? '')]
    .map(([name, own]) => ({
      weight: own.reduce((sum, [, at]) => sum + 0.5 ** (((newest - Number(at)) * 1_000) / HALF_LIFE_MS), 0),
      row: { what: screened(name), note: `${counted(own.length, 'commit')}, last on ${dayOf(own[0]?.[1])}` },
    }))
    .sort((a, b) => b.weight - a.weight)
    .map(({ row }) => row)
  return rows.length === 0
    ? undefined
    : { kind: 'people', title: `Authors of ${files.join(', ')}`, rows: rows.slice(0, ROWS_MAX) }
}

/** Returns the commit that first had a text in some files. */
async function findIntroduction(root: string, text: string, files: readonly string[]): Promise<string | undefined> {
  const follow = files.length === 1 ? ['--follow'] : []
  const log =
    files.length === 0
      ? ''
      : await tryGit(root, ['log', '--format=%H', ...follow, `-S${text}`, '--', ...files], LIMITS)
  return log.match(/\w+/g)?.at(-1)
}

/** Returns the pull request that a commit names, or whose merge has brought it. */
async function findPullRequest(root: string, id: string): Promise<string | undefined> {
  const merges = await tryGit(root, ['log', '--merges', '--ancestry-path', '--format=%H %s', `${id}..HEAD`], LIMITS)
  const [, merge, number] = [...merges.matchAll(/^(\w+) Merge pull request (#\d+)/gm)].at(-1) ?? []
  return merge && (await tryGit(root, ['rev-list', `${merge}^..${merge}`])).includes(id) ? number : undefined
}

export async function findReasons(
  root: string,
  view: View,
  question: string,
  subject: string,
): Promise<Found | undefined> {
  const ranking = rank(view, subject)
  const files = filesAbout(view, question, ranking)
  const names = (question.match(/`[^`]{3,80}`|[\w-]+/g) ?? []).filter(
    (one) => one[0] === '`' || (/[_A-Z]/.test(one.slice(1)) && codeNamesIn(one).length > 0),
  )
  const ofNames = names.slice(0, 2).map(async (quoted) => {
    const name = quoted.replaceAll('`', '')
    const having = splitNames(await tryGit(root, ['grep', '-zlIF', '-e', name], LIMITS))
    return { id: await findIntroduction(root, name, having.slice(0, 20)), how: `introduced ${name}` }
  })
  const lines = files.flatMap((file) =>
    readProjectFile(join(root, file))
      .split('\n')
      .map((text, at) => ({ file, at, text: text.trim() })),
  )
  const { shares } = scoreTexts(
    hashesOf(subject),
    lines.map(({ text }) => hashedTerms(text)),
  )
  const best = shares.reduce((top, share, at) => (share > (shares[top] ?? 0) ? at : top), 0)
  const line = (shares[best] ?? 0) >= SHARE_MIN ? lines[best] : undefined
  const ofLine = async () =>
    line && {
      id: await findIntroduction(root, line.text, [line.file]),
      how: `wrote ${line.file}:${line.at + 1}`,
    }
  const isNear = (at: number): boolean => files.includes(view.files[at]?.path ?? '')
  const said = ranking.similar
    .filter(({ past, share }) => share >= (past.files.some(isNear) ? SHARE_MIN : 1.5 * SHARE_MIN))
    .map(({ past }) => ({ id: past.commit.id, how: '' }))
  const all = [...(await Promise.all(ofNames)), ...said.slice(0, 2), said.length < 2 ? await ofLine() : undefined]
  const chosen = [
    ...Map.groupBy(
      all.flatMap((one) => (one?.id ? one : [])),
      ({ id = '' }) => id,
    ),
  ].slice(0, ROWS_MAX)
  const rows = chosen.map(async ([id, ways]) => {
    const shown = await tryGit(root, ['show', '-s', '--format=%at%x02%aN%x02%s%x02%b', id])
    const [at, author = '', title = '', body = ''] = shown.split('\x02')
    const request = /#\d/.test(title) ? undefined : await findPullRequest(root, id)
    const notes = [
      screened(nameOf(author)),
      dayOf(at),
      request && `pull request ${request}`,
      ways.find(({ how }) => how)?.how,
    ]
    const words = screened(firstChars(oneLine(body.replaceAll(/^[\w-]+-by:.*$/gim, '')).trim(), BODY_CHARS))
    return {
      what: `${id.slice(0, 7)} ${screened(firstChars(title, 120))}`,
      note: notes.filter(Boolean).join(', '),
      body: words || undefined,
    }
  })
  return rows.length === 0
    ? undefined
    : { kind: 'commits', title: 'Commits that may say why', rows: await Promise.all(rows) }
}
