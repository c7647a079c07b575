import { statSync } from 'node:fs'
import { join } from 'node:path'
import { counted, fields, orUndefined, readJson } from '../../common/index.ts'
import { readText, upFrom } from '../../common/files/index.ts'
import { repositoryOf } from '../../repository/index.ts'
import { packageNotes, packagesAround } from '../../repository/packages/index.ts'
import { type Clues, cluesOf, type Failed } from './clues.ts'
import type { PackageUpgrade } from './runs.ts'
import {
  type Difference,
  differencesBetween,
  differenceText,
  type Packages,
  type Suspect,
  suspectsOf,
  type Work,
} from './suspects.ts'
import { sinceBranching } from './work.ts'

/* Says what has changed before a failure, in the fields of an answer. */

/** What differs from a state in which a command presumably passed. */
export interface Baseline {
  /** That state in words, to follow "since". */
  readonly since: string
  readonly differences: readonly Difference[]
  readonly work: Work
}

export interface Changed {
  /** Missing if no change has a link to the error. */
  readonly since?: string
  readonly differences?: readonly string[]
  readonly upgrade?: PackageUpgrade & {
    readonly notes: readonly string[]
    readonly needed: readonly { id: string; text: string }[]
  }
}

/** Changes without a link that are named. */
const UNLINKED_MAX = 3
/** The words of an import that are no names of it. */
const KEYWORDS = /\b(?:import|from|as|type|use|const|let|var|require|await|default)\b/g
/** A larger file is generated, or data. */
const SOURCE_BYTES_MAX = 512 * 1024

export async function suspectsIn(
  cwd: string,
  { differences, work }: Omit<Baseline, 'since'>,
  clues: Clues,
): Promise<readonly Suspect[]> {
  return suspectsOf(differences, clues, work, await packagesOf(cwd))
}

/** Returns the upgrade among some suspects, if it is the first of them. */
export function upgradeIn([first]: readonly Suspect[]): PackageUpgrade | undefined {
  const { from, kind, name = '', to } = first ?? {}
  return kind === 'package' && from !== undefined && to !== undefined ? { name, from, to } : undefined
}

/** `mayGuess`: changes without a link are named too. */
export async function changedSince(baseline: Baseline, failed: Failed, mayGuess = false): Promise<Changed> {
  const { cwd, output, problem } = failed
  const packages = await packagesOf(cwd)
  const suspects = suspectsOf(baseline.differences, cluesOf(failed), baseline.work, packages)
  if (suspects.length === 0) return mayGuess ? unlinked(baseline, packages) : {}
  const upgrade = upgradeIn(suspects)
  const notes = upgrade ? await packageNotes(cwd, upgrade, { message: problem.message, output }) : []
  return {
    since: baseline.since,
    differences: suspects.map((one) => `${differenceText(one)} (${one.why})`),
    ...(upgrade && { upgrade: { ...upgrade, notes, needed: [] } }),
  }
}

/** Compares a project's lockfiles with those of its default branch. It needs no node. */
export async function changedOnBranch(failed: Failed): Promise<Changed> {
  const found = await sinceBranching(repositoryOf(failed.cwd), failed.cwd)
  if (!found) return {}
  const { after, before, branch, work } = found
  return changedSince({ since: branch, differences: differencesBetween(before, after), work }, failed)
}

/** Any two shells differ in some variable, so variables are left out. */
function unlinked({ differences, work: { pulled } }: Baseline, { isDirect }: Packages): Changed {
  const all = differences.filter(({ kind, to }) => kind !== 'variable' && (kind !== 'package' || to !== undefined))
  const direct = all.filter(({ kind, name }) => kind !== 'package' || isDirect(name))
  const named = (direct.length > 0 ? direct : all).slice(0, UNLINKED_MAX).map(differenceText)
  const parts = [
    ...named,
    ...(all.length > named.length ? [`${all.length - named.length} more`] : []),
    ...(pulled.length > 0 ? [counted(pulled.length, 'pulled commit')] : []),
  ]
  return parts.length === 0 ? {} : { differences: [`Changed too, with no link to the error: ${parts.join(', ')}`] }
}

async function packagesOf(cwd: string): Promise<Packages> {
  const [root, installed] = [repositoryOf(cwd), await packagesAround(cwd)]
  const texts = new Map<string, string>()
  const textOf = (file: string): string =>
    texts.getOrInsertComputed(file, () => {
      const found = orUndefined(() => statSync(file))
      return found?.isFile() && found.size <= SOURCE_BYTES_MAX ? readText(file) : ''
    })
  const manifestOf = (name: string) => {
    const files = installed.has(name)
      ? upFrom(cwd, '.git').map((one) => join(one, 'node_modules', name, 'package.json'))
      : []
    return fields(readJson(files.values().map(textOf).find(Boolean) ?? ''))
  }
  const needs = new Map<string, readonly string[]>()
  return {
    isDirect: (name) => installed.get(name)?.isIndirect === false,
    needsOf: (name) =>
      needs.getOrInsertComputed(name, () => {
        const { dependencies, peerDependencies } = manifestOf(name)
        return Object.keys({ ...fields(dependencies), ...fields(peerDependencies) })
      }),
    programsOf: (name) => Object.keys(fields(manifestOf(name)['bin'])),
    readerOf: (name, files) =>
      files.find((file) => new RegExp(`\\b${RegExp.escape(name)}\\b`).test(textOf(join(root, file)))),
    importerOf(name, files) {
      const module = RegExp.escape(name.replaceAll('-', '_'))
      const imports = new RegExp(
        String.raw`^.{0,200}['"]${RegExp.escape(name)}['"/]|^\s*(?:from|import|use) ${module}\b.*`,
        'im',
      )
      for (const file of files.filter((one) => !one.endsWith('.json'))) {
        const line = imports.exec(textOf(join(root, file)))?.[0]
        if (line)
          return {
            file,
            names:
              line
                .replace(/['"].*/, '')
                .replaceAll(KEYWORDS, '')
                .match(/[\w$]{2,}/g) ?? [],
          }
      }
      return undefined
    },
  }
}
