import { existsSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { listNames } from '../../common/files/index.ts'
import type { Caller } from '../../node/engine/context/index.ts'
import { PYTHON_MODULES } from '../../resolve/index.ts'
import { readProjectFile } from '../files.ts'
import { LOCKFILE_BYTES_MAX } from '../packages/index.ts'
import { findFilesOutside, findLockfile, isOtherProgram } from './managers.ts'
import {
  checkNodeVersion,
  findEmptySubmodule,
  findNearest,
  findStalePackage,
  isUnbuilt,
  readDependencies,
} from './project-files.ts'

/* Recognises errors of an incomplete or outdated installation, for which the general fix would change correct code. */

/** With `entry`, a finding replaces the solution of that fix and is known. Without, it precedes the best fix's text. */
interface Finding {
  readonly entry?: string
  readonly action: string
  readonly run?: string
}

/** Messages of Node.js, TypeScript and bundlers; the group has the package. */
const OF_NODE =
  /(?:Cannot find (?:module|package)|(?:Can't|Could not) resolve:?|failed to resolve import) ["']((?:@[\w.-]+\/)?\w[\w.-]*)["'/]/i
/** A dotted name does not count: its package is installed, but lacks that part. pip cannot install itself or Tk. */
const OF_PYTHON = /No module named '?(?!(?:pip|tkinter)\b)(\w+)'?$/
/** Commands whose program does not use the packages in the caller's folder. */
const ELSEWHERE = /(?<!\S)(?:docker(?:-compose)?|podman|kubectl|ssh|tox|nox|pre-commit|install|add|sync)(?!\S)/
/** A package is built in an environment of its own, without those of the project. */
const IN_BUILD = /Failed to build|subprocess-exited-with-error|PEP 517/
/** Messages of JavaScript about a name that another version may have. */
const NO_NAME = /export(?:ed|s"| named)|matching export|is not a (?:function|constructor)|does not exist [oi]n type/i
const NO_FILE = /No such file|not (?:find|found|contain|exist)|(?:n't|not|to) resolve|No rule to make/i
/** The folder of the workspace whose script failed, as npm, Yarn 1 and pnpm print it. */
const WORKSPACE = /(?<=^npm error location |^Directory: ).+|^.+(?=:\s{1,4}\[?ERR_PNPM_RECURSIVE)/m
/** A package in a path, or in quotes without a subpath: that may be misspelt, or an alias of `tsconfig.json`. */
const PACKAGE =
  /(?<=node_modules\/)(?:@[\w.-]+\/)?\w[\w.-]*|(?<=(?<!Property |named |member )["'])(?:@[\w.-]+\/)?\w[\w.-]*(?=["'])/g
/** CMake prints the directory on a line of its own. */
const OF_CMAKE = /(?<=The source directory)\s+\S+(?=\s+does not contain)/

/** Returns what the project shows about an error. */
export function explainNotInstalled(message: string, caller: Caller): Finding | undefined {
  const { command = '', folder, text = '' } = caller
  if (!folder || ELSEWHERE.test(command) || isOtherProgram(caller) || findFilesOutside(caller).length > 0)
    return undefined
  const module = OF_PYTHON.exec(message)?.[1]
  const workspace = join(WORKSPACE.exec(text)?.[0] ?? '')
  try {
    if (module)
      return IN_BUILD.test(text) ? undefined : addVenvHint(module, folder, explainPython(module, folder, text))
    return (
      ofSubmodule(message, folder, text) ??
      ofNode(message, workspace.startsWith(folder + sep) ? workspace : folder, text)
    )
  } catch {
    // An installation may remove files while they are read.
    return undefined
  }
}

function ofSubmodule(message: string, folder: string, text: string): Finding | undefined {
  const empty = NO_FILE.test(message) && findEmptySubmodule(folder, OF_CMAKE.exec(text)?.[0] ?? message)
  if (!empty) return undefined
  const action = `The submodule ${empty} is empty. Check it out, and run the command again.`
  // Without the path, git would also move the other submodules away from the commits that were made in them.
  return { entry: 'git-submodule', action, run: `git submodule update --init --recursive -- ${empty}` }
}

function ofNode(message: string, folder: string, text: string): Finding | undefined {
  const [name, lacksName] = [OF_NODE.exec(message)?.[1], NO_NAME.test(message)]
  if (!name && !lacksName && !/(?:find|resolve entry for) (?:module|package)/.test(message)) return undefined
  const listed = readDependencies(folder)
  // Yarn's Plug'n'Play installs without node_modules.
  if (
    name &&
    Object.hasOwn(listed, name) &&
    !findNearest(folder, `node_modules/${name}`) &&
    !findNearest(folder, '.pnp.cjs')
  ) {
    const action = `package.json lists ${name}, but it is not in node_modules. Install the dependencies.`
    return { entry: 'node-cannot-find-module', action, run: 'npm install --include=dev' }
  }
  const named = message
    .replaceAll('\\', '/')
    .match(PACKAGE)
    ?.find((one) => Object.hasOwn(listed, one))
  if (named && !lacksName && isUnbuilt(folder, named, String(listed[named]))) {
    const action = `${named} is a package of this workspace, and is not built. Build it.`
    return { entry: 'node-cannot-find-own-file', action, run: `npm run build -w ${named}` }
  }
  const suspect = named ?? name
  const stale = suspect && findStalePackage(folder, suspect, String(listed[suspect]))
  if (stale) return { action: `${stale} Install the dependencies first. If the error remains:` }
  const old = lacksName && checkNodeVersion(folder, text)
  return old ? { action: `${old} Try that version first. If the error remains:` } : undefined
}

const ENDINGS = ['.py', '/__init__.py']
const findVenvConfig = (folder: string): string =>
  findNearest(folder, '.venv/pyvenv.cfg', '.git') || findNearest(folder, 'venv/pyvenv.cfg', '.git')

/** Adds that the project's environment has a module. That proves no cause: tox or a container has its own. */
function addVenvHint(module: string, folder: string, finding: Finding | undefined): Finding | undefined {
  const config = findVenvConfig(folder)
  const [venv, lib] = [relative(folder, dirname(config)), join(config, '../lib')]
  const has = (python: string): boolean =>
    ENDINGS.some((end) => existsSync(join(lib, python, 'site-packages', module + end)))
  if (!config || !['', ...listNames(lib)].some(has)) return finding
  const hint = `${venv} has ${module}: if the program should run there, activate it. Otherwise:`
  return { ...finding, action: finding ? `${hint} ${finding.action}` : hint }
}

function explainPython(module: string, folder: string, text: string): Finding | undefined {
  const config = findVenvConfig(folder)
  const wanted = PYTHON_MODULES.get(module) ?? module
  const lockfile = findLockfile('pip', { folder })
  // An environment that uv made has no pip.
  const pip = lockfile?.endsWith('.txt') && /^uv = /m.test(readProjectFile(config)) ? 'uv pip' : 'python -m pip'
  const listedIn = (file: string, install: string): Finding => ({
    entry: 'py-module-not-found',
    action: `${file} lists ${wanted}, but this Python does not have it. Run the program in the project's environment, and install the dependencies there. If the package is optional, include its extra or group.`,
    run: `${install} ${file}`,
  })
  if (lockfile && listsPackage(readProjectFile(join(folder, lockfile), LOCKFILE_BYTES_MAX), wanted))
    return listedIn(lockfile, `${pip} install -r`)
  if (!lockfile && !config && listsPackage(readProjectFile(join(folder, 'environment.yml')), wanted))
    return listedIn('environment.yml', 'conda env update -f')
  const isRoot = ['.git', 'pyproject.toml'].some((file) => existsSync(join(folder, file)))
  // A file such as `src/stripe.py` may import the package of its own name, which PYTHONPATH would then hide.
  const files = ENDINGS.map((end) => `/${module}${end}`).filter((file) => !text.replaceAll('\\', '/').includes(file))
  const place = ['.', 'src', ...(isRoot ? [] : ['..'])].find((one) =>
    files.some((file) => existsSync(join(folder, one, file))),
  )
  if (!place) return undefined
  const action = `${module} is part of this project, so do not install a package of that name. Python does not search its directory: set PYTHONPATH to "${place}", or install the project in editable mode.`
  return { entry: 'py-local-module', action }
}

/** Returns whether a lockfile of Python, `requirements.txt` or `environment.yml` has a package other than the project. */
function listsPackage(text: string, name: string): boolean {
  const spelt = name.replaceAll(/[-_]/g, '[-_.]')
  const inToml = String.raw`name = "${spelt}"\s+version = "[^"]*"(?!\s+source = \{ (?:virtual|editable))`
  const inRequirements = String.raw`(?: *- )?${spelt}(?:\[[^\]]*\])? *(?:[~!]=[^;\n]*|[=<>#][^;\n]*|\r)?$`
  return new RegExp(String.raw`^(?:${inToml}| {8}"${spelt}": \{|${inRequirements})`, 'im').test(text)
}

/** Returns whether the caller's project names a package in its `package.json` or its Python lockfile. */
export function declaresPackage(name: string, caller: Caller): boolean {
  const { folder } = caller
  if (folder === undefined) return false
  const lockfile = findLockfile('pip', caller)
  const isLocked = lockfile && listsPackage(readProjectFile(join(folder, lockfile), LOCKFILE_BYTES_MAX), name)
  return isLocked || Object.hasOwn(readDependencies(folder), name)
}
