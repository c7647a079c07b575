import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { basename, join } from 'node:path'
import { listAncestors } from '../../common/files/index.ts'
import type { Caller } from '../../node/engine/context/index.ts'
import { findRoot } from '../location.ts'

/*
 * Rewrites the built-in commands of npm and pip for the package manager of a project. In its place, npm fails or writes a
 * second lockfile, and pip is missing or installs into another environment.
 */

const USUAL_LOCKFILES = { npm: 'package-lock.json', pip: 'requirements.txt' }
type Usual = keyof typeof USUAL_LOCKFILES
type Verb = 'add' | 'addDev' | 'build' | 'install' | 'rebuild' | 'reinstall' | 'remove' | 'upgrade' | 'why'

interface Manager {
  readonly name: string
  readonly replaces: Usual
  readonly lockfiles: readonly string[]
  /** Parts of a failed command or its output that show the manager, for callers without a folder. */
  readonly signs: RegExp
  /** The arguments for each verb. Words from `|` on are repeated for each package, which replaces `%`. */
  readonly verbs: Readonly<Partial<Record<Verb, string>>>
}

const COMMON = { add: 'add', addDev: 'add --dev', install: 'install', remove: 'remove' }
const LIKE_NPM = { ...COMMON, addDev: 'add -D', why: 'why' }

const MANAGERS: readonly Manager[] = [
  {
    name: 'pnpm',
    replaces: 'npm',
    lockfiles: ['pnpm-lock.yaml'],
    signs: /^pnpm (?!dlx)|node_modules[/\\]\.pnpm[/\\]|ELIFECYCLE\W+(?:Command|Test) failed/,
    verbs: {
      ...LIKE_NPM,
      build: '-F|%... build',
      rebuild: 'rebuild',
      reinstall: 'install --force',
      upgrade: 'update',
    },
  },
  {
    name: 'yarn',
    replaces: 'npm',
    lockfiles: ['yarn.lock'],
    signs: /^yarn (?!dlx|global)|\byarn run v1|\.pnp\.cjs/,
    verbs: { ...LIKE_NPM, build: 'workspace|% build' },
  },
  {
    name: 'bun',
    replaces: 'npm',
    lockfiles: ['bun.lock', 'bun.lockb'],
    signs: /^bun (?!x )/,
    verbs: { ...LIKE_NPM, build: 'run --filter|% build', reinstall: 'install --force' },
  },
  {
    name: 'uv',
    replaces: 'pip',
    lockfiles: ['uv.lock'],
    // `uv run` is no sign: it also runs scripts outside a project, where `uv add` fails.
    signs: /^uv (?:add|sync)\b/,
    verbs: { ...COMMON, install: 'sync --inexact', upgrade: 'add|% --upgrade-package %' },
  },
  {
    name: 'poetry',
    replaces: 'pip',
    lockfiles: ['poetry.lock'],
    signs: /^poetry (?:add|install|run)\b|pypoetry[/\\](?:Cache\\)?virtualenvs/,
    verbs: { ...COMMON, addDev: 'add --group dev', upgrade: 'add|%@latest' },
  },
  {
    name: 'pdm',
    replaces: 'pip',
    lockfiles: ['pdm.lock'],
    signs: /^pdm (?:add|install|run)\b/,
    verbs: COMMON,
  },
  {
    name: 'pipenv',
    replaces: 'pip',
    lockfiles: ['Pipfile.lock'],
    signs: /^pipenv (?:install|run)\b/,
    verbs: { add: 'install', addDev: 'install --dev', install: 'sync --dev', remove: 'uninstall' },
  },
]

/** Returns the nearest lockfiles of npm or pip and their replacements, relative to a folder and within its repository. */
function findLockfiles(usual: Usual, folder: string): readonly string[] {
  const others = MANAGERS.flatMap(({ lockfiles, replaces }) => (replaces === usual ? lockfiles : []))
  for (const [up, one] of listAncestors(folder, '.git').entries()) {
    // A lockfile in the home directory is left over from a command in the wrong folder.
    if (one === homedir()) break
    const has = (file: string): boolean => existsSync(join(one, file))
    const found = others.filter(has)
    // Beside a lockfile, `requirements.txt` is exported from it.
    if (has(USUAL_LOCKFILES[usual]) && (usual === 'npm' || found.length === 0)) found.push(USUAL_LOCKFILES[usual])
    if (found.length > 0) return found.map((file) => `${'../'.repeat(up)}${file}`)
  }
  return []
}

const ownerOf = (lockfile: string): Manager | undefined =>
  MANAGERS.find(({ lockfiles }) => lockfiles.includes(basename(lockfile)))

/** Returns the path of the caller's lockfile from its folder; undefined if there are those of several managers. */
export function findLockfile(usual: Usual, { folder }: Caller): string | undefined {
  const found = folder === undefined ? [] : findLockfiles(usual, folder)
  return new Set(found.map(ownerOf)).size === 1 ? found[0] : undefined
}

/** Returns the manager of the lockfile, else the one that the failure shows. Undefined means npm or pip. */
function managerOf(usual: Usual, caller: Caller): Manager | undefined {
  const lockfile = findLockfile(usual, caller)
  if (lockfile) return ownerOf(lockfile)
  const shown = `${caller.command ?? ''}\n${caller.text ?? ''}`
  return MANAGERS.find(({ replaces, signs }) => replaces === usual && signs.test(shown))
}

/** A file in a stack trace of Python, or the one whose import failed in Node.js. */
const TRACED = /(?<=File "|Require stack:\r?\n- |imported from )[^"<\n]+/g
const comparable = (path: string): string => path.replaceAll('\\', '/').toLowerCase()

/** Returns the files of a stack trace if all are outside the caller's repository, else none. */
export function findFilesOutside({ folder, text = '' }: Caller): readonly string[] {
  if (folder === undefined) return []
  const root = comparable(findRoot(folder))
  const files = (text.match(TRACED) ?? []).map(comparable)
  return files.every((file) => /^(?:\w:)?\//.test(file) && !file.includes(root)) ? files : []
}

/** Commands that choose their own environment or project. */
const OWN_ENVIRONMENT =
  /\bpip3? install|(?<!\S)(?:(?:uvx|uv tool|pipx|conda|(?:micro)?mamba|deno) |--(?:prefix|cwd|directory)[ =])/
/** Files of programs that are installed for the whole machine or user. */
const GLOBAL_TOOL = /^\/(?:usr|opt\/homebrew)\/bin\/|\/(?:\.local\/bin|pipx|uv\/tools|(?:lib|npm)\/node_modules)\//

/** Returns whether the packages of the caller's project have no effect on the program that failed. */
export const isOtherProgram = (caller: Caller): boolean =>
  OWN_ENVIRONMENT.test(caller.command ?? '') || findFilesOutside(caller).some((file) => GLOBAL_TOOL.test(file))

/** Commands that show a fix to be about npm, pip or a build tool; none of its commands is rewritten. */
export const ABOUT_TOOLS = /^git add package-lock|-m venv |--no-build-isolation| cmake$/

/** Commands of npm that depend on how the project was installed. A plain `npm run` and global installs do not. */
const OF_NPM = /^npm (?:audit|ci|explain|install|ls|rebuild|run build -w|uninstall|update)\b(?!-| -g| --global)/
const OF_PIP = /^(?:python3? -m )?pip (?=(?:un)?install|list|show)/
/** Programs in the environment of a Python project. */
const IN_ENVIRONMENT = /^(?:python3? (?!-m (?:ensurepip|pip|venv))|(?:alembic|celery|flask|gunicorn|pytest|uvicorn) )/

/** The rest of a command, if it has no options. */
const NAMES = String.raw`((?: [^\s-]\S*)+)$`
/** Patterns of the commands that have a verb; the group has their packages. The first that matches counts. */
const FORMS: readonly (readonly [Verb, RegExp])[] = [
  ['install', /^npm install(?: --include=dev)?$|^pip install -r \S+$/],
  ['reinstall', /^npm ci$/],
  ['rebuild', /^npm rebuild$/],
  ['why', /^npm (?:ls|explain)( \S+)$/],
  ['remove', new RegExp(`^npm uninstall${NAMES}`)],
  // Further names are those that pip installs again; a manager refuses to remove a package that is not listed.
  ['remove', /^pip uninstall(?: -y)?( \S+)/],
  ['build', /^npm run build -w( \S+)$/],
  ['addDev', new RegExp(`^(?:npm install (?:--save-dev|-D)|pip install(?= (?:pytest|types-|ipykernel)))${NAMES}`)],
  ['upgrade', /^(?:npm update|pip install (?:--upgrade|-U)(?! pip))((?: [\w@][\w/-]*)+)$/],
  ['add', new RegExp(`^(?:npm|pip) install(?! "pip<)${NAMES}`)],
]

/** Returns a command of npm or pip in the words of another manager; undefined if that has no such command. */
function translated(run: string, { name, verbs }: Manager): string | undefined {
  const [verb, pattern] = FORMS.find(([, one]) => one.test(run)) ?? []
  const [head, each = '%'] = (verb && verbs[verb]?.split('|')) ?? []
  const packages = pattern?.exec(run)?.[1]?.match(/\S+/g) ?? []
  return head && [name, head, ...packages.map((one) => each.split('%').join(one))].join(' ')
}

/** Returns a built-in command as it is run in a project. A `note` says what else its reader must know. */
export function forProject(run: string, caller: Caller): { readonly run: string; readonly note?: string } {
  const usual = OF_NPM.test(run) ? 'npm' : OF_PIP.test(run) || IN_ENVIRONMENT.test(run) ? 'pip' : undefined
  const { command = '' } = caller
  const manager = usual && managerOf(usual, caller)
  if (!manager || isOtherProgram(caller)) return { run }
  // The version that matters is that of the Python that failed.
  if (run.endsWith(' --version') && !command.includes(manager.name)) return { run }
  const runner = `${manager.name} run`
  if (IN_ENVIRONMENT.test(run)) return { run: `${runner} ${run}` }
  const own = translated(run.replace(OF_PIP, 'pip '), manager)
  if (!own) return { run, note: `for ${usual}; this project uses ${manager.name}` }
  // Without its runner, the program may not use the environment that gets the package.
  return usual === 'pip' && !command.includes(manager.name)
    ? { run: own, note: `start the program with ${runner}` }
    : { run: own }
}

/** Returns a check that runs in the environment of the project. It ends with its command, after any searches. */
export const checkFor = (run: string, caller: Caller): string =>
  run.replace(/(?<=^| && )python [^&]+$/, (last) => forProject(last, caller).run)

/** A command that changes the packages of a project; the group has its manager. */
const CHANGES_PACKAGES = new RegExp(
  String.raw`\b(npm|pip|${MANAGERS.map(({ name }) => name).join('|')})3? (?:add|ci|i|(?:un)?install|remove|sync|update)\b(?![^\n&;]{0,200} (?:-g|--global|--user)\b)`,
)

/** Returns a difference if the text of a shared fix uses another package manager than the caller's lockfile. */
export function otherManager(fixText: string, caller: Caller): string | undefined {
  const theirs = CHANGES_PACKAGES.exec(fixText)?.[1]
  if (!theirs || CHANGES_PACKAGES.exec(caller.command ?? '')?.[1] === theirs) return undefined
  const usual = MANAGERS.find(({ name }) => name === theirs)?.replaces ?? (theirs as Usual)
  const lockfile = findLockfile(usual, caller)
  const ours = lockfile && (ownerOf(lockfile)?.name ?? usual)
  return ours &&
    !fixText
      .toLowerCase()
      .split(/[^a-z]+/)
      .includes(ours)
    ? `${ours} here, known fix uses ${theirs}`
    : undefined
}
