import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fields } from '../../common/index.ts'
import { listAncestors } from '../../common/files/index.ts'
import { isFile, readNearestManifest, readProjectFile } from '../files.ts'
import type { UseKind } from './uses.ts'

/* Where a project defines the scripts and paths that a command uses. */

export interface Need {
  /** Returns whether a folder has it; undefined if its files do not say. */
  readonly isIn: (folder: string, name: string) => boolean | undefined
  readonly label: string
  /** Returns the files that may define it. */
  readonly files: (folder: string, name: string) => readonly string[]
  /** Returns whether a text of such a file defines it. Missing if the file itself is needed. */
  readonly defines?: (text: string, name: string) => boolean
}

/** Returns the places of some files in a folder and above it in its repository, the nearest first. */
const listAround = (folder: string, ...names: readonly string[]): readonly string[] =>
  listAncestors(folder, '.git').flatMap((one) => names.map((name) => join(one, name)))

const findAround = (folder: string, ...names: readonly string[]): string | undefined =>
  listAround(folder, ...names).find((file) => existsSync(file))

const isInManifest = (folder: string, name: string, ...sections: readonly string[]): boolean => {
  const manifest = readNearestManifest(folder)
  return sections.some((section) => Object.hasOwn(fields(manifest[section]), name))
}

/** Other files, patterns and variables can define a rule that the file does not name. */
const HAS_HIDDEN_RULES = /^(?:[-s]?include |import\b|mod\b|[^\s#:=][^:=\n]*[%$][^:=\n]*:(?!=)|[%$][^:=\n]*:(?!=))/m

const namesRule = (text: string, name: string): boolean =>
  (text.match(/^[^\s#][^:\n]*(?=:(?!=)|:= *\w+$)/gm) ?? []).some((head) => head.split(/[\s@]+/).includes(name))

function hasRule(file: string | undefined, name: string): boolean | undefined {
  if (file === undefined || name === '') return file !== undefined
  const text = readProjectFile(file)
  if (namesRule(text, name)) return true
  return text === '' || HAS_HIDDEN_RULES.test(text) ? undefined : false
}

const makefilesIn = (folder: string): readonly string[] =>
  ['GNUmakefile', 'makefile', 'Makefile'].map((one) => join(folder, one))
const JUSTFILES = ['justfile', 'Justfile', '.justfile']
const COMPOSE_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

export const FILE: Need = {
  label: 'file',
  isIn: (folder, name) => existsSync(join(folder, name)),
  files: (folder, name) => [join(folder, name)],
}

const SCRIPT: Need = {
  label: 'script',
  isIn: (folder, name) => isInManifest(folder, name, 'scripts'),
  files: (folder) => listAround(folder, 'package.json'),
  defines: (text, name) => new RegExp(`"${RegExp.escape(name)}"\\s*:`).test(text),
}

export const NEEDS: Partial<Record<UseKind, Need>> = {
  path: FILE,
  script: SCRIPT,
  bin: {
    ...SCRIPT,
    isIn: (folder, name) =>
      isInManifest(folder, name, 'scripts', 'dependencies', 'devDependencies') ||
      findAround(folder, name.includes('.') ? name : `node_modules/.bin/${name}`) !== undefined,
  },
  workspace: { label: 'workspace script', isIn: () => undefined, files: () => [] },
  target: {
    label: 'make target',
    isIn: (folder, name) => hasRule(makefilesIn(folder).find(isFile), name),
    files: makefilesIn,
    defines: namesRule,
  },
  recipe: {
    label: 'recipe',
    isIn: (folder, name) => hasRule(findAround(folder, ...JUSTFILES), name),
    files: (folder) => listAround(folder, ...JUSTFILES),
    defines: namesRule,
  },
  compose: {
    label: 'Compose file',
    isIn: (folder) => findAround(folder, ...COMPOSE_FILES) !== undefined,
    files: (folder) => listAround(folder, ...COMPOSE_FILES),
  },
}

/** A script or path that a fix uses, and a folder lacks. */
export interface Missing {
  readonly need: Need
  readonly folder: string
  readonly name: string
}

export const missingText = ({ name, need }: Missing): string => `no ${need.label} ${name}`.trim()
