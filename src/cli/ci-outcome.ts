import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { shortHash } from '../common/index.ts'
import type { Fix } from '../engine/index.ts'
import type { Post } from './ci-report.ts'
import { say } from './print.ts'

/*
 * Decides whether a build that passes again has applied the known fix. Most pushes repair a build in some other way, so
 * the lines or files that the fix names must have changed. They are compared by a hash: a shallow clone lacks the commit
 * that failed.
 */

/** The known fix shown for a failure, kept until the command succeeds on the same branch. */
interface ShownFix {
  readonly receipt: string
  readonly item: string
  readonly branch: string
  /** The code and the file names in the fix. Earlier releases did not save them. */
  readonly subjects?: readonly string[]
  /** Hash of their lines and files at the time of the failure. */
  readonly traces: string
}

const noteOf = (command: string): string =>
  join(process.env['RUNNER_TEMP'] || tmpdir(), `mcp-swarm-ci-${shortHash(`${process.cwd()}\n${command}`, 16)}.json`)

export const forgetShown = (command: string): void => rmSync(noteOf(command), { force: true })

export function keepShown(command: string, receipt: string, { id, solution }: Fix): void {
  const subjects = solution ? subjectsOf(solution) : []
  const shown: ShownFix = { receipt, item: id, branch: branchHere(), subjects, traces: tracesOf(subjects) }
  writeFileSync(noteOf(command), JSON.stringify(shown), { mode: 0o600 })
}

/** Reports that the fix worked, if what it names has changed on its branch since the failure. */
export async function reportSuccess(command: string, post: Post | undefined): Promise<void> {
  const note = noteOf(command)
  if (!post || !existsSync(note)) return
  const { branch, item, receipt, subjects, traces } = JSON.parse(readFileSync(note, 'utf8')) as ShownFix
  if (branch !== branchHere()) return
  rmSync(note)
  if (!subjects || traces === tracesOf(subjects)) return
  await post('/v1/outcomes', { receipt, item, result: 'worked', verified: true, agent: 'mcp-swarm ci' })
  say(`mcp-swarm ci: reported that ${item} worked`)
}

/** Code in backticks, and words that are no English: `requirements.txt`, `3.12`, `NODE_OPTIONS`, `Dockerfile`. */
const CODE = /`[^`\n]+`|\b(?!e\.g|i\.e)\w+(?:[._/=@]+\w+)+|\b[A-Z][a-z]+file\b/g
/** The last package that a command installs, which then appears in a manifest. */
const INSTALLED = /(?<= (?:install|add|i|get|require) (?:\S+ ){0,9})@?\w[\w./-]*(?=\S*$)/
const FILE_NAME = /^[\w./-]+$/
const SUBJECTS_MAX = 40
const SUBJECT_CHARS = { min: 3, max: 200 }

function subjectsOf({ action, commands = [], patch = '' }: NonNullable<Fix['solution']>): readonly string[] {
  const all = [
    ...(patch.match(/(?<=^\+(?!\+\+ )).*/gm) ?? []),
    ...commands.flatMap(({ run }) => [...run.split('\n'), INSTALLED.exec(run)?.[0] ?? '']),
    // With a patch, another change of its file is another fix.
    ...((patch === '' && action.match(CODE)) || []),
  ].map((one) => one.replace(/^`(.*)`$/, '$1').trim())
  const usable = all.filter(({ length }) => length >= SUBJECT_CHARS.min && length <= SUBJECT_CHARS.max)
  return [...new Set(usable)].slice(0, SUBJECTS_MAX)
}

/** Returns a hash of the tracked lines that have a subject, and of the files that one names. Documents do not count. */
function tracesOf(subjects: readonly string[]): string {
  const grep = ['grep', '-I', '--no-line-number', '--no-column', '--fixed-strings']
  const texts = subjects.flatMap((one) => ['-e', one])
  const files = subjects.filter((one) => FILE_NAME.test(one)).map((name) => `:(top,glob)**/${name}`)
  const lines = texts.length > 0 ? git(...grep, '--word-regexp', ...texts, '--', ':/', ...DOCUMENTS) : ''
  return shortHash(lines + (files.length > 0 ? git(...grep, '-e', '', '--', ...files) : ''), 16)
}

const DOCUMENTS = ['*.md', '*.rst', '*.adoc'].map((name) => `:(top,exclude)${name}`)

/** Returns the output of a Git command, or an empty text if it fails. */
function git(...args: readonly string[]): string {
  try {
    return execFileSync('git', ['--no-optional-locks', ...args], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      maxBuffer: Infinity,
    })
  } catch {
    return ''
  }
}

/** Build servers check out a commit, and name its branch in a variable. */
const BRANCH_VARIABLES = `GITHUB_REF CI_COMMIT_REF_NAME BRANCH_NAME GIT_BRANCH BUILD_SOURCEBRANCH CIRCLE_BRANCH
  BUILDKITE_BRANCH BITBUCKET_BRANCH`.split(/\s+/)

const branchHere = (): string =>
  BRANCH_VARIABLES.map((name) => process.env[name]).join() + git('branch', '--show-current')
