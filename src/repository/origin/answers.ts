import { setTimeout as sleep } from 'node:timers/promises'
import type { Answer, Fix, ResolveInput } from '../../answer/schemas/index.ts'
import { DAY_MS, firstChars, projectName, RecentMap } from '../../common/index.ts'
import { inbound } from '../../privacy/safety/index.ts'
import { findDotGit, findRoot } from '../index.ts'
import {
  checkChange,
  checksumOf,
  hasWord,
  type Hunk,
  type LoggedCommit,
  readChangingCommits,
  SIDES,
} from './changes.ts'
import { checkGround, type Grounded } from './folder-check.ts'
import { findRemoval } from './history.ts'
import { missingText } from './needs.ts'

/* Adds to an answer what only the asker's machine knows: the names of projects, and what its clones say of commits. */

type Origin = NonNullable<Fix['origin']>
type Commit = NonNullable<Origin['commit']>

/** Returns the name and the last used clone of the user's project with this key. */
export type CloneOf = (key: string) => { readonly name: string; readonly folder: string | undefined } | undefined

/** Longest wait for Git; a hook has 300 ms in all. A later result serves the next question. Milliseconds. */
const WAIT_MS_MAX = { hook: 120, other: 1_500 } as const
/** A fix may be committed before its item is written, and an item is written again when the fix is merged. */
const EARLIER_MS = 31 * DAY_MS
/** Digits of a commit in an answer; unique even in large repositories. */
const ID_CHARS = 12
const SHOWN = { linesMax: 12, lineCharsMax: 160 } as const

interface Search {
  readonly startedAt: number
  readonly found: Promise<LoggedCommit | undefined>
}

/** Searches that are running or have found their commit, by clone and fix. */
const SEARCHES = new RecentMap<string, Search>(100)

/** Completes the origins of an answer's fixes. Only a caller on this machine has a folder, and gets names and lines. */
export async function addOrigins(answer: Answer, input: ResolveInput, cloneOf: CloneOf): Promise<Answer> {
  const completed = (fixes: readonly Fix[]): Promise<readonly Fix[]> =>
    Promise.all(
      fixes.map(async (fix) => {
        if (!fix.origin) return fix
        const [origin, differs] = await Promise.all([completeOrigin(fix, input, cloneOf), addRemovals(fix, input)])
        return { ...fix, origin, differs }
      }),
    )
  const [fixes, ...others] = await Promise.all([answer, ...(answer.also ?? [])].map((one) => completed(one.fixes)))
  const also = answer.also?.map((one, at) => ({ ...one, fixes: others[at] ?? [] }))
  return { ...answer, fixes: fixes ?? [], ...(also && { also }) }
}

const waitOf = (agent: string | undefined): number => WAIT_MS_MAX[agent === 'hook' ? 'hook' : 'other']

/** Returns the differences of a fix, in which the commit that removed a script or path replaces its absence. */
async function addRemovals(fix: Fix, { agent, folder }: ResolveInput): Promise<Fix['differs']> {
  const { band, differs, origin } = fix
  if (band !== 'similar' || folder === undefined || origin?.project !== undefined) return differs
  const { missing } = checkGround(fix as Grounded, { folder, isHome: origin?.here })
  const explained = differs.map(async (text) => {
    const one = missing.find((each) => missingText(each) === text)
    return (one && (await findRemoval(findRoot(folder), one))) ?? text
  })
  return Promise.race([Promise.all(explained), sleep(waitOf(agent), differs, { ref: false })])
}

async function completeOrigin(
  fix: Fix,
  { agent, folder, project: url }: ResolveInput,
  cloneOf: CloneOf,
): Promise<Origin> {
  const { commit, files, here, project } = fix.origin ?? {}
  const clone = folder !== undefined && project !== undefined ? cloneOf(project) : undefined
  const name = here && url !== undefined ? projectName(url) : clone?.name
  const named = { ...(here && { here }), ...(name && { name }) }
  if (!commit) return { ...named, ...(files && { files }) }
  // A repository without a remote has no name, so any clone may be one of it.
  const own = folder !== undefined && project === undefined && findDotGit(folder) ? findRoot(folder) : undefined
  const root = own ?? clone?.folder
  const search = root !== undefined && files && searchCommit(root, commit, files, fix.from.at)
  const found = search ? await resultOf(search, waitOf(agent)) : undefined
  const changes = found && !fix.solution?.patch && changesText(found.hunks)
  const state = own !== undefined && files && checkChange(own, files, commit)
  return {
    ...named,
    commit: shownCommit(commit, found),
    ...(state && { applied: state === 'applied' }),
    ...(changes && { changes }),
  }
}

/** Returns a fix's commit as the clone has it, because the item's subject may have placeholders. */
const shownCommit = ({ branch, id, subject }: Commit, found: LoggedCommit | undefined): Commit => ({
  id: firstChars(found?.id ?? id, ID_CHARS),
  subject: (found && screened(found.subject)) ?? subject,
  ...((!found || found.id === id) && { branch }),
})

/** Questions during one search share its time limit, because a hook may ask twice. */
const resultOf = ({ found, startedAt }: Search, msMax: number): Search['found'] =>
  Promise.race([found, sleep(Math.max(0, startedAt + msMax - performance.now()), undefined, { ref: false })])

/** Looks for a fix's commit, or for the one that has taken its place in a clone, with only the lines of the fix. */
function searchCommit(root: string, commit: Commit, files: readonly string[], at: number): Search {
  const key = JSON.stringify([root, commit, files])
  const known = SEARCHES.get(key)
  if (known) return known
  const among = async (...which: readonly string[]): Search['found'] =>
    (await readChangingCommits(root, which, files).catch(() => []))
      .map((one) => ({ ...one, hunks: linesOfFix(one.hunks, commit) }))
      .find(({ hunks }) => hunks.length > 0)
  const find = async (): Search['found'] => {
    const since = `--since=${new Date(Math.min(at, Date.now()) - EARLIER_MS).toISOString()}`
    const found =
      (await among('--no-walk', '--end-of-options', commit.id)) ?? (await among('--remotes', '--branches', since))
    // The next fetch may bring it.
    if (!found) SEARCHES.delete(key)
    return found
  }
  const search = { startedAt: performance.now(), found: find() }
  SEARCHES.set(key, search)
  return search
}

/** Returns the hunks that have a fix, without other lines; none unless they have most of it. */
function linesOfFix(hunks: readonly Hunk[], commit: Commit): readonly Hunk[] {
  const side = commit.added?.length ? 'added' : 'removed'
  const isOfFix = (file: string, line: string, of: (typeof SIDES)[number]): boolean =>
    commit[of]?.includes(checksumOf(file, line)) === true
  const found = hunks.filter((hunk) => hunk[side].some((line) => isOfFix(hunk.file, line, side)))
  const count = found.flatMap((hunk) => hunk[side].filter((line) => isOfFix(hunk.file, line, side))).length
  if (2 * count <= (commit[side]?.length ?? 0)) return []
  return found.map(({ file, ...lines }) => {
    // Brackets belong to the line before them.
    const isKept = (of: (typeof SIDES)[number], at: number): boolean =>
      isOfFix(file, lines[of].slice(0, at + 1).findLast(hasWord) ?? '', of)
    const [added = [], removed = []] = SIDES.map((of) => lines[of].filter((_, at) => isKept(of, at)))
    return { file, added, removed }
  })
}

function changesText(hunks: readonly Hunk[]): string | undefined {
  const lines = hunks.flatMap(({ added, file, removed }, at) => [
    ...(file === hunks[at - 1]?.file ? [] : [`${file}:`]),
    ...removed.map((line) => `-${line}`),
    ...added.map((line) => `+${line}`),
  ])
  // Redaction comes first, because it would miss half a secret.
  const all = screened(lines.slice(0, SHOWN.linesMax).join('\n'))?.split('\n')
  const shown = all?.map((line) =>
    line.length > SHOWN.lineCharsMax ? `${firstChars(line, SHOWN.lineCharsMax)}…` : line,
  )
  return shown && [...shown, ...(lines.length > SHOWN.linesMax ? ['…'] : [])].join('\n')
}

/** Returns a text of a commit without secrets; undefined if it seems to instruct agents. */
function screened(text: string): string | undefined {
  const { suspicious, value } = inbound(text)
  return suspicious.length > 0 ? undefined : value
}
