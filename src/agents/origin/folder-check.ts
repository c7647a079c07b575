import { existsSync, realpathSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { gitFolderOf, isWithin, relativePath, repositoryOf, upFrom } from '../../common/files/index.ts'
import { fields, orUndefined, readJson, shellWord } from '../../common/index.ts'
import { type AskerPlace, type FolderCheck, type Item, withCommandsReplaced } from '../../engine/index.ts'
import { isFile, readSmall } from './files.ts'
import { isAbsolute, type Use, type UseKind, usesOf, within } from './uses.ts'

/* Checks a fix against the files of its asker, and writes its commands for the asker's folder. It starts no program. */

type Solution = NonNullable<Item['solution']>

export const FOLDER_CHECK: FolderCheck = { fit, overwritten }

interface Need {
  /** Returns whether a folder has it; undefined if its files do not say. */
  readonly isIn: (folder: string, name: string) => boolean | undefined
  readonly label: string
}

/** Returns the nearest of some files in a folder or above it in its repository. */
const nearest = (folder: string, ...names: readonly string[]): string | undefined =>
  upFrom(folder, '.git')
    .flatMap((one) => names.map((name) => join(one, name)))
    .find((file) => existsSync(file))

const manifestHas = (folder: string, name: string, ...sections: readonly string[]): boolean => {
  const manifest = fields(readJson(readSmall(nearest(folder, 'package.json'))))
  return sections.some((section) => Object.hasOwn(fields(manifest[section]), name))
}

/** Other files, patterns and variables can define a rule that the file does not name. */
const HAS_HIDDEN_RULES = /^(?:[-s]?include |import\b|mod\b|[^\s#:=][^:=\n]*[%$][^:=\n]*:(?!=)|[%$][^:=\n]*:(?!=))/m

function hasRule(file: string | undefined, name: string): boolean | undefined {
  if (file === undefined || name === '') return file !== undefined
  const text = readSmall(file)
  const heads = text.match(/^[^\s#][^:\n]*(?=:(?!=)|:= *\w+$)/gm) ?? []
  if (heads.some((head) => head.split(/[\s@]+/).includes(name))) return true
  return text === '' || HAS_HIDDEN_RULES.test(text) ? undefined : false
}

const MAKEFILES = ['GNUmakefile', 'makefile', 'Makefile']
const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

const NEEDS: Partial<Record<UseKind, Need>> = {
  path: { label: 'file', isIn: (folder, name) => existsSync(join(folder, name)) },
  script: { label: 'script', isIn: (folder, name) => manifestHas(folder, name, 'scripts') },
  bin: {
    label: 'script',
    isIn: (folder, name) =>
      manifestHas(folder, name, 'scripts', 'dependencies', 'devDependencies') ||
      nearest(folder, name.includes('.') ? name : `node_modules/.bin/${name}`) !== undefined,
  },
  workspace: { label: 'workspace script', isIn: () => undefined },
  target: {
    label: 'make target',
    isIn: (folder, name) => hasRule(MAKEFILES.map((one) => join(folder, one)).find(isFile), name),
  },
  recipe: {
    label: 'recipe',
    isIn: (folder, name) => hasRule(nearest(folder, 'justfile', 'Justfile', '.justfile'), name),
  },
  compose: { label: 'Compose file', isIn: (folder) => nearest(folder, ...COMPOSE_FILES) !== undefined },
}

const isRelative = ({ folder, name }: Use): boolean => !isAbsolute(within(folder, name))

function fit({ origin, solution }: Item, { folder: given, isHome }: AskerPlace): ReturnType<FolderCheck['fit']> {
  const runs = solution?.commands?.map(({ run }) => run) ?? []
  const isBound = origin?.files !== undefined || runs.some((run) => usesOf(run).some(isRelative))
  // Outside a repository, the asker may mean any project.
  if (!solution || !isBound || (isHome === undefined && gitFolderOf(given) === undefined))
    return { solution, lacks: [] }
  const folder = orUndefined(() => realpathSync(given)) ?? given
  const root = repositoryOf(folder)
  const files = isHome ? [] : (origin?.files ?? [])
  const unedited = files.some((file) => existsSync(join(root, file))) ? [] : files.slice(0, 1)
  const tried = startsOf(folder, root, origin?.folder).map((start) => ({
    start,
    lacks: lacksIn(start, runs, isHome),
  }))
  const { lacks, start } = tried.find((one) => one.lacks.length === 0) ?? {
    start: folder,
    lacks: tried[0]?.lacks ?? [],
  }
  return {
    solution: start === folder ? solution : startingIn(relativePath(folder, start), solution),
    lacks: [...unedited.map((file) => `no file ${file}`), ...lacks],
  }
}

/**
 * Returns the folders in which a fix's commands may start, the likeliest first. That is the author's, unless the asker is
 * in another part of the project, which may have the same scripts.
 */
function startsOf(folder: string, root: string, ofAuthor: string | undefined): readonly string[] {
  const author = ofAuthor === undefined ? undefined : join(root, ofAuthor)
  if (author === undefined || !existsSync(author)) return [...new Set([folder, root])]
  const isBeside = !isWithin(folder, author) && !isWithin(author, folder)
  return [...new Set(isBeside ? [folder, author] : [author, folder])]
}

/** Returns what commands need and a folder lacks. What its files do not say counts only in the fix's own project. */
function lacksIn(start: string, runs: readonly string[], isHome: boolean | undefined): readonly string[] {
  const lacks = runs.flatMap((run, at) =>
    usesOf(run).flatMap((use) => {
      const need = isRelative(use) && NEEDS[use.kind]
      if (!need || (need.isIn(join(start, use.folder), use.name) ?? isHome !== false)) return []
      return mayBeMade(use, runs.slice(0, at + 1)) ? [] : `no ${need.label} ${use.name}`.trim()
    }),
  )
  return [...new Set(lacks)]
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

function overwritten(commands: readonly { readonly run: string }[], start: string): readonly string[] {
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
