import {
  existsSync,
  linkSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
  writeFileSync,
} from 'node:fs'
import { enableCompileCache } from 'node:module'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { readJson } from '../common/index.ts'
import {
  findOtherMachine,
  isRunning,
  listNames,
  makeDirectory,
  nodePaths,
  readText,
  statePaths,
  tryRemove,
} from '../common/files/index.ts'
import { isCopy, refuseForeignFolder } from './own-files.ts'

/*
 * A node runs from a copy of its program in the state directory, so that an update can replace the installed files
 * while it runs: what it loads later (workers, MCP, pages) matches what it loaded before. The single executable
 * unpacks itself into the same folder.
 */

export interface BuildManifest {
  /** Hash of all files. */
  readonly build: string
  /** Paths below the folder of the program. */
  readonly files: readonly string[]
}

/** Creates one file of the program at `to`. */
export type FileWriter = (file: string, to: string) => void

/** Written last by `scripts/build.ts`. Copies have none, so they are not copied again. */
const MANIFEST = 'build.json'
/** Folder of a copy in which each process that uses it has a file. */
const USERS = 'used-by'
/** Folder of a copy with the code that V8 compiled from it, which makes later starts a fifth shorter. */
const COMPILED = 'compiled'
/** Free space below which no compiled code is saved: its 3 MB are left for the node's data. */
const FREE_BYTES_MIN = 32 * 1024 * 1024

const MAIN = 'main.js'

/** Returns false for native modules of other systems. */
export const isNeeded = (file: string, system: string = process.platform, cpu: string = process.arch): boolean =>
  !file.includes('prebuilds/') || (file.includes(`prebuilds/${system}`) && file.includes(cpu))

/** Returns the name of the SQLite module for this process. `maps` lists the libraries that it has loaded. */
export const readAddonName = (maps: string = readText('/proc/self/maps')): string =>
  `${maps.includes('/ld-musl-') ? 'linuxmusl' : process.platform}-${process.arch}.node`

export const readBuildManifest = (folder: string): BuildManifest | undefined =>
  readJson(readText(join(folder, MANIFEST))) as BuildManifest | undefined

/**
 * Returns the folder of a copy of this build below `parent`, and creates it if needed. Copies that no process uses are
 * removed. Throws the error of the file system, or of a native module that cannot be loaded from there.
 */
export function makeCopy(parent: string, { build, files }: BuildManifest, put: FileWriter): string {
  const folder = join(parent, build)
  const needed = files.filter((file) => isNeeded(file))
  if (!existsSync(join(folder, MAIN))) {
    makeDirectory(parent)
    const unfinished = `${folder}.${process.pid}`
    try {
      for (const file of needed) {
        makeDirectory(dirname(join(unfinished, file)))
        put(file, join(unfinished, file))
      }
      renameSync(unfinished, folder)
    } catch (error) {
      rmSync(unfinished, { recursive: true, force: true })
      // Another process may have been faster.
      if (!existsSync(join(folder, MAIN))) throw error
    }
    if (!isShared(dirname(parent)))
      for (const other of readdirSync(parent)) if (other !== build) removeUnused(join(parent, other))
  }
  const addon = needed.find((file) => file.endsWith(readAddonName()))
  // A file system may be mounted `noexec`, which only shows when a native module is loaded.
  if (addon !== undefined) process.dlopen({ exports: {} }, join(folder, addon))
  const mark = join(folder, USERS, String(process.pid))
  makeDirectory(dirname(mark))
  writeFileSync(mark, '')
  process.once('exit', () => tryRemove(mark))
  return folder
}

/** Returns whether another machine runs a node in this state directory: its process ids mean nothing here. */
function isShared(root: string): boolean {
  const state = statePaths({}, root)
  return listNames(state.nodes).some((name) => findOtherMachine(nodePaths(state, name).lock) !== undefined)
}

function removeUnused(folder: string): void {
  if (!isCopy(folder)) return
  const isUnfinished = /\.\d+$/.test(folder)
  const users = isUnfinished ? [folder.slice(folder.lastIndexOf('.') + 1)] : listNames(join(folder, USERS))
  if (!users.some((pid) => isRunning(Number(pid)))) rmSync(folder, { recursive: true, force: true })
}

/**
 * Returns the main file of a copy of the installed program for `start` with these arguments. Undefined if this process
 * needs none, or none can be made: the node then runs from the installed files.
 */
export function copyFor(args: readonly string[]): string | undefined {
  const installed = import.meta.dirname
  const manifest = readBuildManifest(installed)
  const { detach, help } = valuesOf(args)
  if (manifest === undefined || detach || help) return undefined
  try {
    const copy = makeCopy(programsIn(stateDirOf(args)), manifest, (file, to) => linkOrCopy(join(installed, file), to))
    if (readBuildManifest(installed)?.build === manifest.build) {
      const { bavail, bsize } = statfsSync(copy)
      if (bavail * bsize > FREE_BYTES_MIN) enableCompileCache(join(copy, COMPILED))
      return pathToFileURL(join(copy, MAIN)).href
    }
    // An update is under way, and the copy may have files of both versions.
    rmSync(copy, { recursive: true, force: true })
  } catch {}
  return undefined
}

const FLAGS = {
  'state-dir': { type: 'string' },
  detach: { type: 'boolean', short: 'd' },
  help: { type: 'boolean', short: 'h' },
} as const

const valuesOf = (args: readonly string[]): { readonly [flag in keyof typeof FLAGS]?: string | boolean } =>
  parseArgs({ args: [...args], options: FLAGS, strict: false }).values

export function stateDirOf(args: readonly string[]): string | undefined {
  const dir = valuesOf(args)['state-dir']
  return typeof dir === 'string' ? dir : undefined
}

/** Returns the folder of all copies in a state directory. Throws SWARM_STATE_DIR if the user has other files there. */
export function programsIn(stateDir: string | undefined): string {
  const { root } = statePaths(process.env, stateDir)
  refuseForeignFolder(root)
  return join(root, 'program')
}

/** Prefers a hard link, which takes no space but works only for the user's own files on the same file system. */
function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to)
  } catch {
    // A copy counts as complete once it has its name, also after a power failure.
    writeFileSync(to, readFileSync(from), { flush: true })
  }
}
