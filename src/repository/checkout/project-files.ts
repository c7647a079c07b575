import { existsSync, realpathSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { fields } from '../../common/index.ts'
import { listAncestors, listNames } from '../../common/files/index.ts'
import { isInRange } from '../../resolve/index.ts'
import { findInstalled, readManifest, readNearestManifest, readProjectFile } from '../files.ts'

/* Reads where a checkout differs from what its files ask for, as after `git pull`. */

/** Returns the path of a file in a folder or above it, up to the folder that has `last`; '' if there is none. */
export const findNearest = (folder: string, file: string, last?: string): string =>
  listAncestors(folder, last)
    .map((one) => join(one, file))
    .find((one) => existsSync(one)) ?? ''

const isLinked = (file: string): boolean => !realpathSync(file).includes('node_modules')

export function readDependencies(folder: string): Readonly<Record<string, unknown>> {
  const { dependencies, devDependencies } = readNearestManifest(folder)
  return { ...fields(dependencies), ...fields(devDependencies) }
}

/** Returns a sentence if the installed version of a dependency is outside its range, and no override explains it. */
export function findStalePackage(folder: string, name: string, range: string): string | undefined {
  const installed = findInstalled(folder, name)
  if (installed === undefined) return undefined
  const version = String(readManifest(installed)['version'])
  if (![version, range].every((one) => /^[~^]?\d{1,9}(?:\.\d{1,9}){0,2}$/.test(one))) return undefined
  if (isInRange(version, range) || isLinked(installed)) return undefined
  const isOverridden = listAncestors(folder, '.git').some((one) => {
    const { overrides, pnpm, resolutions } = readManifest(one)
    return JSON.stringify([overrides, pnpm, resolutions, readProjectFile(join(one, 'pnpm-workspace.yaml'))]).includes(
      name,
    )
  })
  return isOverridden ? undefined : `${name} ${version} is installed, but package.json asks for ${range}.`
}

/** Returns whether a package of the workspace has a build script, and none of the JavaScript files that it exports. */
export function isUnbuilt(folder: string, name: string, range: string): boolean {
  const installed = findInstalled(folder, name)
  if (installed === undefined) return false
  const { exports, main, scripts } = readManifest(installed)
  const entries = JSON.stringify([exports, main]).match(/(?<=")[^"*]+\.[cm]?js(?="[^:])/g)
  if (!entries || !fields(scripts)['build'] || !isLinked(installed) || /^(?:file|link|portal):/.test(range))
    return false
  const root = listAncestors(folder, '.git').find(
    (one) => existsSync(join(one, 'pnpm-workspace.yaml')) || readManifest(one)['workspaces'],
  )
  // `npm link` leads out of the workspace.
  if (!root || !realpathSync(installed).startsWith(realpathSync(root) + sep)) return false
  return !entries.some((entry) => existsSync(join(installed, entry)))
}

/** Returns the path from `folder` to an empty submodule that a message names, if that path needs no quotes. */
export function findEmptySubmodule(folder: string, message: string): string | undefined {
  const file = findNearest(folder, '.gitmodules', '.git')
  const paths = file && `${message} `.replaceAll(dirname(file), '.').replaceAll(/[\s"'`:]|\.\//g, '/ ')
  const empty = (readProjectFile(file).match(/(?<=\spath = )\w[\w./-]*$/gm) ?? [])
    .filter((path) => paths.includes(` ${path}/`))
    .map((path) => join(file, '..', path))
    .find((path) => existsSync(path) && listNames(path).length === 0)
  return empty && relative(folder, empty).replaceAll(sep, '/')
}

/** Returns a sentence if the Node.js that printed a text has a lower major version than the project asks for. */
export function checkNodeVersion(folder: string, text: string): string | undefined {
  const ran = Number(/^Node\.js v(\d+)\./m.exec(text)?.[1])
  const pinned = readProjectFile(
    findNearest(folder, '.nvmrc', '.git') || findNearest(folder, '.node-version', '.git'),
  )
  const asked = pinned || String(fields(readNearestManifest(folder)['engines'])['node'])
  const least = Math.min(...asked.split('||').map((one) => Number(/^[ v>=^~]*(\d+)/.exec(one)?.[1])))
  return ran < least ? `Node.js ${ran} ran this, but the project asks for ${least}.` : undefined
}
