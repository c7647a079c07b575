import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { Readable } from 'node:stream'
import type { Fix } from '../answer/schemas/index.ts'
import {
  AGREED_TAG,
  causeInWords,
  findAffectedFolders,
  fixOf,
  fixOfWay,
  holdsEverywhere,
  isOtherFix,
  narrowestIn,
  type PastFix,
  type PastRun,
  type PastWay,
  type Transcript,
  transcripts,
  wayIn,
} from '../capture/index.ts'
import { asSwarmError, firstChars, FIXES_MAX, LEARN_AGENT, messageOf, WAY_TAG } from '../common/index.ts'
import { unfinished } from '../common/files/index.ts'
import { inReader, readCaptureMode, READERS_MAX } from '../node/index.ts'
import { findProject, findRoot, readProjectSettings, removeOwnSecrets } from '../repository/index.ts'
import { findSubfolders } from '../repository/snapshots/index.ts'
import { call, type LocalNode, placeHeaders } from './client.ts'
import { plain, say } from './print.ts'
import { progress } from './progress.ts'

/* Turns what past sessions and commits show into items, for `learn` and `connect`. */

export interface LearnedFix {
  readonly agent: string
  readonly command: string
  readonly problem: string
  /** A folder of each project in which it was found, by the project. */
  readonly folders: Map<string | undefined, string>
  fix: ReturnType<typeof fixOf> | ReturnType<typeof fixOfWay>
  /** The sessions in which it was found. */
  readonly sessions: Set<number>
  readonly words: string
  /** Why it stays on this machine; empty if it is shared. */
  readonly whyPrivate: string
}

const PATCHES = 'changes of source code, which stay on this machine:'
/** Such a folder may have had `capture: off`. */
const DELETED =
  'from folders that no longer exist, kept private; to share one later: mcp-swarm knowledge publish <id>'
const KEPT = 'from folders with `questions: local`, which stay on this machine:'
const MACHINE = 'about the programs of this machine, which stay here:'
/** Most fixes are patches. The few that colleagues get are listed first. */
const ORDER = ['', MACHINE, KEPT, DELETED, PATCHES]

export type PastFinding = (PastFix | PastWay) & { readonly agent: string; readonly session: number }

/** Yields the fixes and ways in the user's sessions, and shows how many are read. `onRuns` gets the commands of each. */
export async function* pastFindings(onRuns?: (runs: readonly PastRun[]) => void): AsyncGenerator<PastFinding> {
  const shown = progress((count) => `reading past sessions … ${count}`)
  let count = 0
  const read = async ({ agent, events }: Transcript) => {
    const session = ++count
    return { agent, session, ...(await inReader('readSession', events, onRuns && String(session))) }
  }
  const sessions: AsyncIterable<Awaited<ReturnType<typeof read>>> = Readable.from(
    transcripts(process.env['HOME'] || homedir(), process.env),
  ).map(read, { concurrency: 2 * READERS_MAX })
  try {
    for await (const { findings, runs, ...where } of sessions) {
      onRuns?.(runs)
      for (const one of findings) yield { ...one, ...where }
      shown.add(1)
    }
  } finally {
    shown.end()
  }
}

/** Returns a function that reads each folder once. */
function cached<Result>(read: (folder: string) => Result): (folder: string) => Result {
  const results = new Map<string, Result>()
  return (folder) => results.getOrInsertComputed(folder, () => read(folder))
}

/** Returns whether a known fix may be this one. A note is no fix, and a built-in fix does not know the project's settings. */
function covers({ solution, starter }: Fix, past: PastFix | PastWay): boolean {
  if ('way' in past) return wayIn({ solution })?.works === past.way.works
  const { cause } = past
  if (!solution || (starter && cause.lines.length > 0)) return false
  const commands = solution.commands?.map(({ run }) => run) ?? []
  return !isOtherFix(cause, { action: solution.action, commands, hasEdit: true })
}

/** Returns the item of a finding, its summary, and why it stays on this machine wherever it was found. */
function described(past: PastFix | PastWay, project: string | undefined) {
  if ('way' in past) {
    const { fails, isOfMachine, quotes, works } = past.way
    const fix = fixOfWay(past.way, past.failure.output, project)
    const words = quotes ? `quotes around arguments that have \`${quotes}\`` : `\`${works}\` instead of \`${fails}\``
    return { fix, words, whyOwn: isOfMachine ? MACHINE : undefined }
  }
  const fix = fixOf(past.cause, past.failure)
  return { fix, words: causeInWords(past.cause), whyOwn: fix.patch === undefined ? undefined : PATCHES }
}

/** Returns the fixes among findings that the node does not know, the number of those that it knows, and what was skipped. */
export async function findUnknown(node: LocalNode, findings: AsyncIterable<PastFinding> | Iterable<PastFinding>) {
  const seen = new Set<string>()
  const unknown = new Map<string, LearnedFix>()
  const [projectOf, modeIn, subfoldersIn] = [cached(findProject), cached(readCaptureMode), cached(findSubfolders)]
  const skipped = new Set<string>()
  for await (const past of findings) {
    const { agent, failure, session } = past
    const { command, cwd, output } = failure
    const root = findRoot(cwd)
    const subfolders = await subfoldersIn(root).catch(
      (error: unknown) => void skipped.add(`${cwd}: ${messageOf(error)}`),
    )
    if (!subfolders) continue
    const folders = findAffectedFolders(failure, { root, subfolders }, 'way' in past ? {} : past.cause)
    const off = folders[(await Promise.all(folders.map(modeIn))).indexOf('off')]
    if (off !== undefined) {
      skipped.add(`${off}: capture is off there, or its settings are not valid`)
      continue
    }
    const project = await projectOf(cwd)
    const asked = { strict: true, max_fixes: FIXES_MAX, agent: LEARN_AGENT, project }
    const body = { error: output, command: firstChars(command, 4_000) || undefined, ...asked }
    const { fixes: shown, problem } = await call(node, 'POST /v1/resolve', {
      body: removeOwnSecrets(body, cwd).value,
      headers: placeHeaders(cwd),
    })
    const { fix, whyOwn, words } = described(past, project)
    // A failure that occurs in several sessions is listed once.
    const key = 'way' in past ? `${holdsEverywhere(past.way) || project}\n${words}` : `${problem?.message}\n${words}`
    if (problem === null) continue
    seen.add(key)
    // A fix for everyone would reveal an error that a user has kept private.
    if (('cause' in past && narrowestIn(shown)) || shown.some((fix) => covers(fix, past))) continue
    const isKept = readProjectSettings(folders).keptBy !== undefined
    const whyPrivate = whyOwn ?? (isKept ? KEPT : existsSync(cwd) ? '' : DELETED)
    const earlier = unknown.get(key)
    if (earlier && whyPrivate === DELETED) continue
    const first = {
      agent,
      command,
      problem: problem.message,
      folders: new Map(),
      fix,
      sessions: new Set<number>(),
      words,
      whyPrivate,
    }
    const one = earlier && earlier.whyPrivate !== DELETED ? earlier : first
    one.sessions.add(session)
    if ('tags' in one.fix && one.sessions.size > 1) one.fix = { ...one.fix, tags: [WAY_TAG, AGREED_TAG] }
    if (one.whyPrivate !== MACHINE || one.folders.size === 0) one.folders.set(project, cwd)
    unknown.set(key, one)
  }
  const found = [...unknown.values()].toSorted((a, b) => ORDER.indexOf(a.whyPrivate) - ORDER.indexOf(b.whyPrivate))
  return { found, known: seen.size - found.length, skipped }
}

/** Returns the ids of the new items, and adds to `skipped` why others were not saved. */
export async function saveLearned(
  node: LocalNode,
  wanted: readonly LearnedFix[],
  skipped: Set<string>,
): Promise<readonly string[]> {
  const kept: string[] = []
  const unshared = new Set<string>()
  // With `share.visibility: project` each project gets an item. Otherwise the node answers with the same id.
  for (const { agent, fix, folders, whyPrivate } of wanted)
    for (const [project, cwd] of folders) {
      const item = whyPrivate ? { ...fix, visibility: 'private' } : fix
      const body = { ...removeOwnSecrets(item, cwd).value, source: 'import', agent, project }
      try {
        const headers = { ...placeHeaders(cwd), 'mcp-swarm-automatic': '1' }
        const {
          duplicate,
          id,
          kept: staysDeleted,
          visibility,
        } = await call(node, 'POST /v1/items', { body, headers })
        if (visibility === 'private' && !whyPrivate) unshared.add(cwd)
        if (staysDeleted) skipped.add(`${id}: it was deleted; see \`mcp-swarm knowledge history ${id}\``)
        else if (!duplicate) kept.push(id)
        else if (!kept.includes(id)) skipped.add(`${id}: it is saved already`)
      } catch (error) {
        // With `share.visibility: project`, the node refuses the fixes of a folder without a project.
        const { code, why } = asSwarmError(error)
        if (code !== 'SWARM_BAD_INPUT') throw unfinished(error, node.paths.knowledge, 'not all fixes were saved')
        skipped.add(`${cwd}: ${why}`)
      }
    }
  for (const folder of unshared)
    say(`the fixes of ${plain(folder)} stay on this machine: see \`mcp-swarm project\` there`)
  return kept
}
