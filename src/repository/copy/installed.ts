import { cpSync, existsSync, lstatSync, mkdirSync, renameSync, symlinkSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fields, orUndefined, shortHash } from '../../common/index.ts'
import { listAncestors, listNames } from '../../common/files/index.ts'
import { readManifest, readProjectFile } from '../files.ts'
import { dependenciesOf, formatOf, listMembers, LOCKFILE_BYTES_MAX, parseLockfile } from '../packages/index.ts'
import { type CheckoutCopy, OWN_PACKAGES } from './copy.ts'
import { remove } from './mirror.ts'

/*
 * Gives a copy the packages of the commit that it shows. Each lockfile is installed once. No manager can install a mixture
 * of two, so a package is held back by a link into the older installation.
 */

/** Runs a program in the copy, and returns whether it has succeeded. */
export type Execute = (words: readonly string[], cwd: string) => Promise<boolean>

/** Packages that change together, because they are each other's peers. */
export interface PackageGroup {
  readonly names: readonly string[]
  readonly changes: readonly { readonly name: string; readonly from: string; readonly to: string }[]
  readonly isDirect: boolean
}

type Row = readonly [lockfile: string, sign: string, command: string]

/** The first row whose files a project has applies. No install script runs: an old version may be gone for a reason. */
const OF_NODE: readonly Row[] = [
  ['pnpm-lock.yaml', 'node_modules', 'pnpm install --frozen-lockfile --ignore-scripts --prefer-offline'],
  ['yarn.lock', '.yarnrc.yml', 'yarn install --mode=skip-build'],
  ['yarn.lock', 'node_modules', 'yarn install --pure-lockfile --ignore-scripts --prefer-offline'],
  ['bun.lock', 'node_modules', 'bun install --ignore-scripts'],
  ['package-lock.json', 'node_modules', 'npm ci --force --ignore-scripts --prefer-offline --no-audit'],
  [
    'package.json',
    'node_modules',
    'npm install --force --ignore-scripts --no-package-lock --prefer-offline --no-audit',
  ],
]
/** These change an environment in its place. */
const OF_PYTHON: readonly Row[] = [
  ['uv.lock', '.venv', 'uv sync --frozen --inexact'],
  ['requirements.txt', '.venv', 'pip --python .venv install --only-binary=:all: -r requirements.txt'],
  ['requirements.txt', 'venv', 'pip --python venv install --only-binary=:all: -r requirements.txt'],
]

interface Installer {
  readonly lockfile: string
  readonly command: string
}

/** The lockfile of a workspace goes before the manifest of its member. */
const findInstaller = (rows: readonly Row[], cwd: string): Installer | undefined =>
  rows.flatMap(([name, sign, command]) =>
    listAncestors(cwd, '.git')
      .filter((folder) => existsSync(join(folder, name)) && existsSync(join(folder, sign)))
      .map((folder) => ({ lockfile: join(folder, name), command })),
  )[0]

/** Returns a hash of the packages that a project asks for. A release changes its lockfile, but not that. */
function readWanted(installer: Installer | undefined): string {
  if (!installer) return ''
  const { lockfile } = installer
  const text = readProjectFile(lockfile, LOCKFILE_BYTES_MAX)
  const locked = orUndefined(() => [...parseLockfile(lockfile, text).versions]) ?? text
  return shortHash(JSON.stringify(locked.length > 0 ? locked : dependenciesOf(readManifest(dirname(lockfile)))), 12)
}

export const isPackageFile = (file: string): boolean => basename(file) === 'package.json' || !!formatOf(file)

function move(from: string, to: string): void {
  if (!orUndefined(() => lstatSync(from))) return
  mkdirSync(dirname(to), { recursive: true })
  renameSync(from, to)
}

const listInstalled = (folder: string): readonly string[] =>
  listNames(folder).flatMap((name) =>
    name.startsWith('@') ? listNames(join(folder, name)).map((one) => `${name}/${one}`) : name[0] === '.' ? [] : name,
  )

export class Installed {
  /** Why some commit was tried with other packages than its own. */
  failure: string | undefined
  readonly #copy: CheckoutCopy
  readonly #execute: Execute
  readonly #installers: Readonly<Record<'node' | 'python', Installer | undefined>>
  /** The installations that are set aside, by the hash of their packages, each with its folders. */
  readonly #trees = new Map<string, readonly string[]>()
  readonly #failed = new Set<string>()
  readonly #own: string
  #shown: string
  #shownPython: string
  #folders: readonly string[] = []
  #held = new DisposableStack()

  /** The copy must show the user's state. `cwd`: the command's folder in it. */
  constructor(copy: CheckoutCopy, cwd: string, execute: Execute) {
    this.#copy = copy
    this.#execute = execute
    this.#installers = { node: findInstaller(OF_NODE, cwd), python: findInstaller(OF_PYTHON, cwd) }
    this.#own = this.#shown = readWanted(this.#installers.node)
    this.#shownPython = readWanted(this.#installers.python)
  }

  /**
   * Installs the packages that the copy's files ask for, and returns the hash of those in `node_modules`. `folders`: see
   * `CheckoutCopy.show`. `isFresh`: not those that the user has installed.
   */
  async match(folders: readonly string[], isFresh = false): Promise<string> {
    const { node, python } = this.#installers
    this.#held.dispose()
    if (python && readWanted(python) !== this.#shownPython) {
      this.#shownPython = readWanted(python)
      await this.#install(python)
    }
    const wanted = isFresh && readWanted(node) === this.#own ? 'fresh' : readWanted(node)
    this.#folders = folders
    if (!node || wanted === this.#shown) return wanted
    this.#trees.set(this.#shown, folders)
    for (const one of folders) move(join(this.#copy.root, one), this.#aside(this.#shown, one))
    if (!this.#trees.has(wanted) && !this.#failed.has(wanted)) {
      // Without a lockfile, npm would take the newest of everything, and slowly.
      for (const one of node.lockfile.endsWith('package.json') && wanted !== 'fresh'
        ? (this.#trees.get(this.#own) ?? [])
        : [])
        cpSync(this.#aside(this.#own, one), join(this.#copy.root, one), { recursive: true, verbatimSymlinks: true })
      if (await this.#install(node)) return this.#takeBuilt((this.#shown = wanted))
      this.#failed.add(wanted)
      for (const one of folders) remove(join(this.#copy.root, one))
    }
    this.#shown = this.#trees.has(wanted) ? wanted : this.#own
    this.#folders = this.#trees.get(this.#shown) ?? []
    for (const one of this.#folders) move(this.#aside(this.#shown, one), join(this.#copy.root, one))
    return this.#shown
  }

  async #install({ command, lockfile }: Installer): Promise<boolean> {
    const isDone = await this.#execute(command.split(' '), dirname(lockfile))
    if (!isDone) this.failure = `\`${command.replace(/ --.*/, '')}\` failed for an older ${basename(lockfile)}`
    return isDone
  }

  #aside(tree: string, folder: string): string {
    return join(this.#copy.scratch, tree === this.#own ? OWN_PACKAGES : `packages-${tree}`, folder)
  }

  /** Takes the packages that a script has built from the user's installation, if that has the same version. */
  #takeBuilt(tree: string): string {
    for (const folder of this.#trees.get(this.#own) ?? [])
      for (const name of listInstalled(join(this.#copy.root, folder))) {
        const [own, fresh] = [join(this.#aside(this.#own, folder), name), join(this.#copy.root, folder, name)]
        const { scripts, version } = readManifest(fresh)
        const isBuilt =
          Object.keys(fields(scripts)).some((one) => /^(?:pre|post)?install$/.test(one)) ||
          existsSync(join(fresh, 'binding.gyp'))
        if (!isBuilt || !lstatSync(fresh).isDirectory() || readManifest(own)['version'] !== version) continue
        remove(fresh)
        cpSync(own, fresh, { recursive: true, verbatimSymlinks: true })
      }
    return tree
  }

  /** Returns the packages in which another installation differs from the one that is shown. */
  async compareWith(tree: string): Promise<readonly PackageGroup[]> {
    const { root } = this.#copy
    const read = (folders: readonly string[], pathOf: (folder: string) => string) =>
      new Map(
        folders
          .toSorted((a, b) => b.length - a.length)
          .flatMap((one) => listInstalled(pathOf(one)).map((name) => [name, readManifest(join(pathOf(one), name))])),
      )
    const now = read(this.#folders, (one) => join(root, one))
    const old = read(this.#trees.get(tree) ?? [], (one) => this.#aside(tree, one))
    const projects = [root, ...(await listMembers(root))].map(readManifest)
    const direct = new Set(projects.flatMap(dependenciesOf).map(([name]) => name))
    // React 18 with react-dom 19 fails in a way of its own.
    const groups = new Map(old.keys().map((name) => [name, new Set([name])]))
    for (const [name, { peerDependencies, peerDependenciesMeta }] of [...old, ...now])
      for (const peer of Object.keys(fields(peerDependencies))) {
        const isOptional = fields(fields(peerDependenciesMeta)[peer])['optional']
        const [own, other] = [groups.get(name), groups.get(peer)]
        if (isOptional || !direct.has(name) || !own || !other) continue
        const joined = own.union(other)
        for (const one of joined) groups.set(one, joined)
      }
    return [...new Set(groups.values())].flatMap((names) => {
      const changes = [...names].flatMap((name) => {
        const [from, to] = [old.get(name)?.['version'], now.get(name)?.['version']]
        return typeof from === 'string' && typeof to === 'string' && from !== to ? { name, from, to } : []
      })
      return changes.length > 0 ? { names: [...names], changes, isDirect: !names.isDisjointFrom(direct) } : []
    })
  }

  /** Replaces some packages and their programs by those of another installation, until the next `match`. */
  holdBack(tree: string, names: readonly string[]): void {
    const held = (this.#held = new DisposableStack())
    for (const folder of new Set([...this.#folders, ...(this.#trees.get(tree) ?? [])])) {
      const old = this.#aside(tree, folder)
      const programs = names.flatMap((name) => {
        const { bin = {} } = readManifest(join(old, name))
        return (typeof bin === 'string' ? [basename(name)] : Object.keys(fields(bin))).map((one) => `.bin/${one}`)
      })
      for (const name of new Set([...names, ...programs])) {
        const [place, aside] = [join(this.#copy.root, folder, name), this.#aside('held', join(folder, name))]
        move(place, aside)
        held.defer(() => move(aside, place))
        if (!existsSync(join(old, name))) continue
        mkdirSync(dirname(place), { recursive: true })
        symlinkSync(join(old, name), place, programs.includes(name) ? 'file' : 'junction')
        held.defer(() => remove(place))
      }
    }
  }
}
