import { existsSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { orUndefined, shellWord } from '../../common/index.ts'
import { isWithin, relativePath } from '../../common/files/index.ts'
import type { Item } from '../../knowledge/index.ts'
import { type AskerPlace, type FolderCheck, needsClone, withCommandsReplaced } from '../../knowledge/items/index.ts'
import { findDotGit, findRoot } from '../index.ts'
import { isFile } from '../files.ts'
import { checkChange } from './changes.ts'
import { FILE, type Missing, missingText, NEEDS } from './needs.ts'
import { isAbsolute, type Use, usesOf, within } from './uses.ts'

/* Checks a fix against the files of its asker, and writes its commands for the asker's folder. It starts no program. */

type Solution = NonNullable<Item['solution']>

export const FOLDER_CHECK: FolderCheck = { fit, overwritten: findOverwritten }

const isRelative = ({ folder, name }: Use): boolean => !isAbsolute(within(folder, name))

export const APPLIED = 'already in your branch'

/** The parts of a fix that rely on the files of a project. */
export interface Grounded {
  readonly origin?: Item['origin']
  readonly solution?: Pick<Solution, 'commands' | 'patch'> | undefined
}

function fit(item: Item, place: AskerPlace): ReturnType<FolderCheck['fit']> {
  const { solution } = item
  const isUnnamed = place.isHome === undefined
  // Outside a repository, the asker may mean any project, and has none of its commits.
  if (!solution || (isUnnamed && findDotGit(place.folder) === undefined))
    return { solution, lacks: needsClone(item) ? ['another project'] : [] }
  const { change, missing, path } = checkGround(item, place)
  const isOther = isUnnamed && change === 'other' && needsClone(item)
  return {
    solution: path === '' ? solution : startingIn(path, solution),
    lacks: [
      ...new Set(missing.map(missingText)),
      ...(change === 'applied' ? [APPLIED] : isOther ? ['another project'] : []),
    ],
  }
}

/** Returns what a fix relies on and a folder lacks, whether its change is needed there, and the path to where its commands start. */
export function checkGround({ origin, solution }: Grounded, { folder: given, isHome }: AskerPlace) {
  const runs = solution?.commands?.map(({ run }) => run) ?? []
  const { commit, creates, files = [] } = origin ?? {}
  if (files.length === 0 && !runs.some((run) => usesOf(run).some(isRelative))) return { missing: [], path: '' }
  const folder = orUndefined(() => realpathSync(given)) ?? given
  const root = findRoot(folder)
  const hasFiles = (isHome && creates) || files.some((file) => FILE.isIn(root, file))
  const unedited = hasFiles ? [] : files.slice(0, 1).map((name) => ({ need: FILE, folder: root, name }))
  const tried = findStarts(folder, root, origin?.folder).map((start) => ({
    start,
    missing: findMissing(start, runs, isHome),
  }))
  const { missing, start } = tried.find((one) => one.missing.length === 0) ?? {
    start: folder,
    missing: tried[0]?.missing ?? [],
  }
  return {
    missing: [...unedited, ...missing],
    // Whoever has pulled the change of a fix still needs to run its commands.
    change: hasFiles && runs.length === 0 ? checkChange(root, files, solution?.patch ?? commit) : undefined,
    path: start === folder ? '' : relativePath(folder, start),
  }
}

/** Returns whether the scripts and paths that an item uses exist in a folder of its project. It starts no program. */
export const hasGround = (item: Grounded, folder: string): boolean =>
  checkGround(item, { folder, isHome: true }).missing.length === 0

/**
 * Returns the folders in which a fix's commands may start, the likeliest first. That is the author's, unless the asker is
 * in another part of the project, which may have the same scripts.
 */
function findStarts(folder: string, root: string, ofAuthor: string | undefined): readonly string[] {
  const author = ofAuthor === undefined ? undefined : join(root, ofAuthor)
  if (author === undefined || !existsSync(author)) return [...new Set([folder, root])]
  const isBeside = !isWithin(folder, author) && !isWithin(author, folder)
  return [...new Set(isBeside ? [folder, author] : [author, folder])]
}

/** Returns what commands need and a folder lacks. What its files do not say counts only in the fix's own project. */
function findMissing(start: string, runs: readonly string[], isHome: boolean | undefined): readonly Missing[] {
  return runs.flatMap((run, at) =>
    usesOf(run).flatMap((use) => {
      const [need, folder] = [isRelative(use) && NEEDS[use.kind], join(start, use.folder)]
      if (!need || (need.isIn(folder, use.name) ?? isHome !== false)) return []
      return mayBeMade(use, runs.slice(0, at + 1)) ? [] : { need, folder, name: use.name }
    }),
  )
}

/** Returns whether an earlier command names the file or a folder above it: `python -m venv .venv`, `cmake -B build`. */
function mayBeMade({ folder, kind, name }: Use, runs: readonly string[]): boolean {
  const [top = ''] = (kind === 'path' ? within(folder, name) : folder).split('/')
  const earlier = runs.flatMap((run) => run.split(/&&|;/)).slice(0, -1)
  const makes = (command: string): boolean =>
    usesOf(command).every((use) => !NEEDS[use.kind]) && command.split(/[\s/=]|\.git\b/).includes(top)
  return !/^\.*$/.test(top) && earlier.some(makes)
}

/** Returns a solution whose commands run in another folder. */
function startingIn(path: string, solution: Solution): Solution {
  const { commands = [], verify } = solution
  const moved = new Map(commands.map(({ run }) => [run, movedTo(path, run)]))
  return {
    ...withCommandsReplaced(solution, moved),
    commands: commands.map((one) => ({ ...one, run: movedTo(path, one.run) })),
    ...(verify && { verify: { ...verify, run: movedTo(path, verify.run) } }),
  }
}

/** Uses the form in which capture writes a step of another folder, so that it recognises the step when it is run. */
function movedTo(path: string, run: string): string {
  // A subshell would end the effect of these.
  if (run.startsWith('export ')) return run
  const [, verb, file] = /^(source|\.|cd) ([\w./-]+)$/.exec(run) ?? []
  if (file !== undefined) return `${verb} ${shellWord(within(path, file))}`
  const [, inner = '.', command = run] = /^\(cd ([\w./@-]+) && ([^()]*)\)$/.exec(run) ?? []
  const folder = within(path, inner).replace(/(?<=.)\/$/, '')
  return folder === '.' ? command : `(cd ${shellWord(folder.replace(/^-/, './-'))} && ${command})`
}

function findOverwritten(commands: readonly { readonly run: string }[], start: string): readonly string[] {
  const targets = commands.flatMap(({ run }) =>
    usesOf(run).flatMap((use, at, all) => {
      if (use.kind !== 'write') return []
      const path = within(use.folder, use.name)
      // A file that is copied into a folder keeps its name.
      return all[at - 1]?.kind === 'path' ? [path, within(path, basename(all[at - 1]?.name ?? ''))] : path
    }),
  )
  return [...new Set(targets)].filter((path) => isFile(resolve(start, path.replace(/^~(?=\/)/, homedir()))))
}
