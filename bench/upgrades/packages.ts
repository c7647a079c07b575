/* Installs each set of packages once, in a cache below the temporary folder, and links it into projects. */
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { progress } from '../support.ts'
import type { Project, Update, Updates, Versions } from './cases.ts'

const CACHE = join(tmpdir(), 'mcp-swarm-bench-upgrades')
/** Pins npm's indirect packages: no version published after this day is installed. */
const PUBLISHED_BEFORE = '2027-01-09'

export interface PackageSet {
  readonly manager: Updates['manager']
  readonly versions: Versions
}

export const packageSet = (
  { breaking, harmless, manager, unchanged }: Updates & { readonly breaking?: Update },
  age: 'old' | 'new',
  added: Versions = {},
): PackageSet => {
  const updates = breaking ? [breaking, ...harmless] : harmless
  const pinned = updates.map(([name, from, to]) => [name, age === 'old' ? from : to] as const)
  const all = [...pinned, ...Object.entries({ ...unchanged, ...added })]
  return { manager, versions: Object.fromEntries(all.toSorted(([a], [b]) => a.localeCompare(b, 'en'))) }
}

function execute(cwd: string, program: string, ...args: readonly string[]): void {
  execFileSync(program, args, { cwd, stdio: ['ignore', process.stderr, process.stderr] })
}

export const writeJson = (file: string, value: object): void =>
  writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`)

interface Manager {
  /** The folder that holds the installed packages. */
  readonly folder: string
  install(cache: string, versions: Versions): void
  /** Writes the files that record the packages of a project. */
  record(cache: string, root: string, project: Project, versions: Versions): void
}

const MANAGERS: Readonly<Record<PackageSet['manager'], Manager>> = {
  npm: {
    folder: 'node_modules',
    install(cache, dependencies) {
      writeJson(join(cache, 'package.json'), { name: 'project', dependencies })
      const flags = [
        '--ignore-scripts',
        '--no-audit',
        '--no-fund',
        '--loglevel=error',
        `--before=${PUBLISHED_BEFORE}`,
      ]
      execute(cache, 'npm', 'install', ...flags)
    },
    record(cache, root, { name, scripts }, dependencies) {
      writeJson(join(root, 'package.json'), { name, private: true, type: 'module', scripts, dependencies })
      for (const file of ['package-lock.json', 'node_modules/.package-lock.json']) {
        const text = readFileSync(join(cache, file), 'utf8').replaceAll('"name": "project"', `"name": "${name}"`)
        // Writing to a hard link would change the cache.
        rmSync(join(root, file), { force: true })
        writeFileSync(join(root, file), text)
      }
    },
  },
  pip: {
    folder: '.venv',
    install(cache, versions) {
      const lines = Object.entries(versions).map(([name, version]) => `${name}==${version}\n`)
      writeFileSync(join(cache, 'requirements.txt'), lines.join(''))
      execute(cache, 'python3', '-m', 'venv', '--without-pip', '.venv')
      const pip = ['-m', 'pip', '--python', '.venv/bin/python']
      execute(cache, 'python3', ...pip, 'install', '-qq', '--no-deps', '--no-compile', '-r', 'requirements.txt')
      // Names the indirect packages that a case does not pin.
      execute(cache, 'python3', ...pip, 'check')
    },
    record: (cache, root) => copyFileSync(join(cache, 'requirements.txt'), join(root, 'requirements.txt')),
  },
}

/** Returns the folder of a set in the cache. Installs the set if it is missing, which needs the registry. */
export function cached(set: PackageSet): string {
  const folder = join(CACHE, `${set.manager}-${hash('sha256', JSON.stringify([set, PUBLISHED_BEFORE])).slice(0, 12)}`)
  if (existsSync(folder)) return folder
  progress(
    `${set.manager} installs ${Object.entries(set.versions)
      .map((one) => one.join('@'))
      .join(' ')}`,
  )
  mkdirSync(CACHE, { recursive: true })
  const unfinished = mkdtempSync(`${folder}-`)
  try {
    MANAGERS[set.manager].install(unfinished, set.versions)
    renameSync(unfinished, folder)
  } finally {
    rmSync(unfinished, { recursive: true, force: true })
  }
  return folder
}

/**
 * Leaves a project as if its package manager had installed the set. The scripts in `.venv/bin` do not survive the
 * move, so a Python project starts its tools with `python -m`.
 */
export function install(root: string, project: Project, set: PackageSet, how: 'link' | 'copy' = 'link'): void {
  const [cache, manager] = [cached(set), MANAGERS[set.manager]]
  rmSync(join(root, manager.folder), { recursive: true, force: true })
  execute(root, 'cp', how === 'link' ? '-al' : '-a', join(cache, manager.folder), '.')
  manager.record(cache, root, project, set.versions)
}
