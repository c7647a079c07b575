import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readText, upFrom } from '../common/files/index.ts'
import { isObject, type ItemId, readJson } from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'
import type { Caller } from './commands.ts'
import { filesOutside, isOtherProgram, lockfileOf } from './managers.ts'
import { idOf } from './pack.ts'

/*
 * Recognises a missing package that the caller's project lists, as after `git pull`. Its name is then not misspelt, so
 * the fix is certain; and adding the package again could change its version. Also recognises the project's own modules.
 */

/** The general fix for a missing module, with the solution that replaces its own. */
interface NotInstalled {
  readonly id: ItemId
  readonly solution: NonNullable<Item['solution']>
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

const [NODE_FIX, PYTHON_FIX, OWN_FIX] = [
  idOf('node-cannot-find-module'),
  idOf('py-module-not-found'),
  idOf('py-local-module'),
]

/** Returns the fix for a listed package. `best`, the best built-in fix, may name the package: "yaml as PyYAML". */
export function notInstalled(message: string, caller: Caller, best: Item | undefined): NotInstalled | undefined {
  const { command = '', folder, text = '' } = caller
  if (folder === undefined || ELSEWHERE.test(command)) return undefined
  const [name, module] = [OF_NODE.exec(message)?.[1], OF_PYTHON.exec(message)?.[1]]
  if (!(name ?? module) || isOtherProgram(caller) || filesOutside(caller).length > 0) return undefined
  if (name && lacksDependency(folder, name)) {
    const action = `package.json lists ${name}, but it is not in node_modules. Install the project's dependencies.`
    return { id: NODE_FIX, solution: { action, commands: [{ run: 'npm install --include=dev' }] } }
  }
  if (!module || IN_BUILD.test(text)) return undefined
  const lockfile = lockfileOf('pip', caller)
  const wanted = new RegExp(String.raw` ${module} as ([\w-]+)`).exec(best?.solution?.action ?? '')?.[1] ?? module
  if (!lockfile || !listsPackage(readText(join(folder, lockfile)), wanted)) return ownModule(folder, module)
  const action = `${lockfile} lists ${wanted}, but this Python does not have it. Run the program in the project's environment, and install the dependencies there. If the package is optional, include its extra or group.`
  return { id: PYTHON_FIX, solution: { action, commands: [{ run: `python -m pip install -r ${lockfile}` }] } }
}

/** Returns the fix for a module of Python that is part of the project. A package of that name would be a stranger's. */
function ownModule(folder: string, module: string): NotInstalled | undefined {
  const has = (...path: string[]): boolean => existsSync(join(folder, ...path))
  const places = has('.git') ? ['.', 'src'] : ['.', 'src', '..']
  const place = places.find((one) => has(one, `${module}.py`) || has(one, module, '__init__.py'))
  if (!place) return undefined
  const action = `${module} is part of this project, so do not install a package of that name. Python does not search its directory: set PYTHONPATH to "${place}", or install the project in editable mode.`
  return { id: OWN_FIX, solution: { action } }
}

/** Returns whether the nearest `package.json` depends on a package that Node.js cannot find from there. */
function lacksDependency(folder: string, name: string): boolean {
  const nearest = (file: string): string | undefined =>
    upFrom(folder)
      .map((one) => join(one, file))
      .find((one) => existsSync(one))
  const manifest = readJson(readText(nearest('package.json') ?? ''))
  const groups = isObject(manifest) ? [manifest['dependencies'], manifest['devDependencies']] : []
  const isListed = groups.some((group) => isObject(group) && Object.hasOwn(group, name))
  // Yarn's Plug'n'Play installs without node_modules.
  return isListed && !nearest(`node_modules/${name}`) && !nearest('.pnp.cjs')
}

/** Returns whether a lockfile of Python or a `requirements.txt` has a package other than the project itself. */
function listsPackage(text: string, name: string): boolean {
  const spelt = name.replaceAll(/[-_]/g, '[-_.]')
  const inToml = String.raw`name = "${spelt}"\s+version = "[^"]*"(?!\s+source = \{ (?:virtual|editable))`
  const inRequirements = String.raw`${spelt}(?:\[[^\]]*\])? *(?:[=~!<>]=[^;\n]*|[<>#][^;\n]*|\r)?$`
  return new RegExp(String.raw`^(?:${inToml}| {8}"${spelt}": \{|${inRequirements})`, 'im').test(text)
}
