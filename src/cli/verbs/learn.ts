import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { firstLine } from '../../answer/render/index.ts'
import type { Fix } from '../../answer/schemas/index.ts'
import {
  AGREED_TAG,
  causeInWords,
  findAffectedFolders,
  fixOf,
  fixOfWay,
  isOtherFix,
  narrowestIn,
  type PastFix,
  pastFixes,
  type PastWay,
  pastWays,
  readGitFixes,
  transcripts,
  wayIn,
} from '../../capture/index.ts'
import { asSwarmError, firstChars, FIXES_MAX, LEARN_AGENT, messageOf, oneLine, WAY_TAG } from '../../common/index.ts'
import { unfinished } from '../../common/files/index.ts'
import { readCaptureMode } from '../../node/index.ts'
import { findProject, findRoot, readProjectSettings, removeOwnSecrets } from '../../repository/index.ts'
import { findSubfolders } from '../../repository/snapshots/index.ts'
import { call, findRunningNode, type LocalNode, placeHeaders } from '../client.ts'
import type { Flags } from '../commands.ts'
import { counted, out, plain, say, show } from '../print.ts'
import { answerTo, isAtTerminal } from '../text-editor.ts'

interface LearnedFix {
  readonly agent: string
  readonly command: string
  readonly problem: string
  /** A folder of each project in which it was found, by the project. */
  readonly folders: Map<string | undefined, string>
  fix: ReturnType<typeof fixOf> | ReturnType<typeof fixOfWay>
  /** The session in which it was first found. */
  readonly session: number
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

/** Yields the fixes in past agent sessions and in this project's Git history. */
async function* allPast(): AsyncGenerator<(PastFix | PastWay) & Pick<LearnedFix, 'agent' | 'session'>> {
  let session = 0
  for (const { agent, events } of transcripts(process.env['HOME'] || homedir(), process.env)) {
    session += 1
    for (const one of [...pastFixes(events), ...(await pastWays(events))]) yield { ...one, agent, session }
  }
  for (const one of await readGitFixes(process.cwd())) yield { ...one, agent: 'git history', session: 0 }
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
    const { fails, isOfMachine, works } = past.way
    const fix = fixOfWay(past.way, past.failure.output, project)
    return { fix, words: `\`${works}\` instead of \`${fails}\``, whyOwn: isOfMachine ? MACHINE : undefined }
  }
  const fix = fixOf(past.cause, past.failure)
  return { fix, words: causeInWords(past.cause), whyOwn: fix.patch === undefined ? undefined : PATCHES }
}

export async function learn(flags: Flags<'learn'>): Promise<number> {
  const node = await findRunningNode(flags)
  const seen = new Set<string>()
  const unknown = new Map<string, LearnedFix>()
  const [projectOf, modeIn, subfoldersIn] = [cached(findProject), cached(readCaptureMode), cached(findSubfolders)]
  const skipped = new Set<string>()
  for await (const past of allPast()) {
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
    const key = 'way' in past ? `${past.way.isOfMachine || project}\n${words}` : `${problem?.message}\n${words}`
    if (problem === null) continue
    seen.add(key)
    // A fix for everyone would reveal an error that a user has kept private.
    if (('cause' in past && narrowestIn(shown)) || shown.some((fix) => covers(fix, past))) continue
    const isKept = readProjectSettings(folders).keptBy !== undefined
    const whyPrivate = whyOwn ?? (isKept ? KEPT : existsSync(cwd) ? '' : DELETED)
    const earlier = unknown.get(key)
    if (earlier && whyPrivate === DELETED) continue
    const first = { agent, command, problem: problem.message, folders: new Map(), fix, session, words, whyPrivate }
    const one = earlier && earlier.whyPrivate !== DELETED ? earlier : first
    if ('tags' in one.fix && one.session !== session) one.fix = { ...one.fix, tags: [WAY_TAG, AGREED_TAG] }
    if (one.whyPrivate !== MACHINE || one.folders.size === 0) one.folders.set(project, cwd)
    unknown.set(key, one)
  }
  const found = [...unknown.values()].toSorted((a, b) => ORDER.indexOf(a.whyPrivate) - ORDER.indexOf(b.whyPrivate))
  const known = seen.size - found.length
  if (!flags.json) printFound(found, known)
  const wanted = flags.yes ? found : isAtTerminal() && !flags.json ? await chosen(found) : []
  const kept = await save(node, wanted, skipped)
  for (const line of skipped) say(`skipped ${plain(line)}`)
  const shown = found.map(({ agent, command, problem, words }) => ({ agent, command, problem, fix: words }))
  return show(flags, { schema: 1, found: shown, known, kept }, () => {
    if (kept.length > 0) return `kept ${fixes(kept.length)}: ${kept.join(', ')}`
    if (wanted.length > 0) return 'nothing was saved'
    return found.length > 0 ? 'nothing was saved; to save all: mcp-swarm learn --yes' : ''
  })
}

/** Returns the ids of the new items, and adds to `skipped` why others were not saved. */
async function save(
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

const COMMAND_CHARS = 60

const fixes = (count: number): string => counted(count, 'fix', 'fixes')

function printFound(found: readonly LearnedFix[], known: number): void {
  const more = known > 0 ? `; ${known} known already` : ''
  out(`${fixes(found.length)} found in past sessions of agents and in the history of this project${more}`)
  for (const [at, { agent, command, problem, whyPrivate, words }] of found.entries()) {
    if (whyPrivate && whyPrivate !== found[at - 1]?.whyPrivate) out(whyPrivate)
    const failed = command === '' ? '' : `${firstChars(oneLine(command), COMMAND_CHARS)}: `
    out(`${String(at + 1).padStart(3)}  ${failed}${firstLine(problem, 100)}`)
    out(`     fixed by ${plain(words)}  (${agent})`)
  }
}

/** Asks which fixes to keep: numbers, `all`, or none. */
async function chosen(found: readonly LearnedFix[]): Promise<readonly LearnedFix[]> {
  if (found.length === 0) return []
  const answer = await answerTo('save which? [all, or numbers such as 1 3; Enter for none] ')
  return selected(found, answer ?? '') ?? chosen(found)
}

/** Returns the entries that an answer selects; undefined if it is not understood. */
export function selected<One>(all: readonly One[], answer: string): readonly One[] | undefined {
  if (/^\s*all\s*$/i.test(answer)) return all
  if (!/^(?:[\d\s,]*|\s*n(?:o|one)?\s*)$/i.test(answer)) return undefined
  return all.filter((_one, at) => answer.split(/[\s,]+/).includes(String(at + 1)))
}
