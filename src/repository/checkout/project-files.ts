import { existsSync, realpathSync, statSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { isObject, readJson } from '../../common/index.ts'
import { namesIn, readText, upFrom } from '../../common/files/index.ts'
import { isInRange } from '../../resolve/index.ts'

/* Reads where a checkout differs from what its files ask for, as after `git pull`. */

/** Returns the path of a file in a folder or above it, up to the folder that has `last`; '' if there is none. */
export const nearest = (folder: string, file: string, last?: string): string =>
  upFrom(folder, last)
    .map((one) => join(one, file))
    .find((one) => existsSync(one)) ?? ''

/** Largest file that is read; the node waits while it is parsed. */
const FILE_BYTES_MAX = 256 * 1024

/** Returns the text of a small regular file, else ''. Reading a pipe would stop the node. */
export function readSmall(file: string): string {
  const stat = existsSync(file) && statSync(file)
  return stat && stat.isFile() && stat.size <= FILE_BYTES_MAX ? readText(file) : ''
}

const fields = (value: unknown): Readonly<Record<string, unknown>> => (isObject(value) ? value : {})
const manifestAt = (file: string) => fields(readJson(readSmall(file)))
const installed = (folder: string, name: string): string =>
  nearest(folder, `node_modules/${name}/package.json`, '.git')
const isLinked = (file: string): boolean => !realpathSync(file).includes('node_modules')

export function dependenciesOf(folder: string): Readonly<Record<string, unknown>> {
  const { dependencies, devDependencies } = manifestAt(nearest(folder, 'package.json'))
  return { ...fields(dependencies), ...fields(devDependencies) }
}

/** Returns a sentence if the installed version of a dependency is outside its range, and no override explains it. */
export function stalePackage(folder: string, name: string, range: string): string | undefined {
  const file = installed(folder, name)
  const version = String(manifestAt(file)['version'])
  if (![version, range].every((one) => /^[~^]?\d{1,9}(?:\.\d{1,9}){0,2}$/.test(one))) return undefined
  if (isInRange(version, range) || isLinked(file)) return undefined
  const isOverridden = upFrom(folder, '.git').some((one) => {
    const { overrides, pnpm, resolutions } = manifestAt(join(one, 'package.json'))
    return JSON.stringify([overrides, pnpm, resolutions, readSmall(join(one, 'pnpm-workspace.yaml'))]).includes(name)
  })
  return isOverridden ? undefined : `${name} ${version} is installed, but package.json asks for ${range}.`
}

/** Returns whether a package of the workspace has a build script, and none of the JavaScript files that it exports. */
export function isUnbuilt(folder: string, name: string, range: string): boolean {
  const file = installed(folder, name)
  const { exports, main, scripts } = manifestAt(file)
  const entries = JSON.stringify([exports, main]).match(/(?<=")[^"*]+\.[cm]?js(?="[^:])/g)
  if (!entries || !fields(scripts)['build'] || !isLinked(file) || /^(?:file|link|portal):/.test(range)) return false
  const root = upFrom(folder, '.git').find(
    (one) => existsSync(join(one, 'pnpm-workspace.yaml')) || manifestAt(join(one, 'package.json'))['workspaces'],
  )
  // `npm link` leads out of the workspace.
  if (!root || !realpathSync(file).startsWith(realpathSync(root) + sep)) return false
  return !entries.some((entry) => existsSync(join(dirname(file), entry)))
}

/** Returns the path from `folder` to an empty submodule that a message names, if that path needs no quotes. */
export function emptySubmodule(folder: string, message: string): string | undefined {
  const file = nearest(folder, '.gitmodules', '.git')
  const paths = file && `${message} `.replaceAll(dirname(file), '.').replaceAll(/[\s"'`:]|\.\//g, '/ ')
  const empty = (readSmall(file).match(/(?<=\spath = )\w[\w./-]*$/gm) ?? [])
    .filter((path) => paths.includes(` ${path}/`))
    .map((path) => join(file, '..', path))
    .find((path) => existsSync(path) && namesIn(path).length === 0)
  return empty && relative(folder, empty).replaceAll(sep, '/')
}

/** Returns a sentence if the Node.js that printed a text has a lower major version than the project asks for. */
export function oldNode(folder: string, text: string): string | undefined {
  const ran = Number(/^Node\.js v(\d+)\./m.exec(text)?.[1])
  const pinned = readSmall(nearest(folder, '.nvmrc', '.git') || nearest(folder, '.node-version', '.git'))
  const asked = pinned || String(fields(manifestAt(nearest(folder, 'package.json'))['engines'])['node'])
  const least = Math.min(...asked.split('||').map((one) => Number(/^[ v>=^~]*(\d+)/.exec(one)?.[1])))
  return ran < least ? `Node.js ${ran} ran this, but the project asks for ${least}.` : undefined
}
