import { existsSync, writeFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import type { Guide } from '../answer/render/index.ts'
import type { FoundGuide } from '../answer/schemas/index.ts'
import { firstChars, readJson, REDACTION_MARKS } from '../common/index.ts'
import { isForwarded, readText } from '../common/files/index.ts'
import { hasComputedArgument, redactOutput, type Risk, riskOf, RISKS, worse } from '../privacy/safety/index.ts'
import { findDotGit, findProject, removeOwnSecrets } from '../repository/index.ts'
import { findProjectFolder } from '../repository/stack/index.ts'
import { call, type LocalNode } from './client.ts'
import { beforeSignal } from './exit.ts'
import { mapGuideFiles, type PlacedFile } from './guide-files.ts'
import { HeadAndTail } from './input.ts'
import { findProgram } from './launcher.ts'
import { openPipes, outputEnded, spawnPiped } from './pipes.ts'
import { joinLines, plain } from './print.ts'
import { usersEnvironment } from './windows.ts'

type Step = FoundGuide['steps'][number]

export interface CheckedStep {
  readonly n: number
  /**
   * `open`: the check found nothing and printed nothing. `failed`: it reported a problem, or timed out. `unchecked`:
   * it has none, or was not allowed to run.
   */
  readonly state: 'done' | 'open' | 'failed' | 'unchecked'
  readonly evidence: string
  readonly check?: string
  readonly risk?: Risk
  readonly ms?: number
}

/** Risks that checks may have; installing and deleting are never allowed. */
export type Allowed = Exclude<Risk, 'destructive'>

/** Enough to search a large repository. Milliseconds. */
const READ_MS_MAX = 10_000
/** Enough for a test suite or a build. Milliseconds. */
const RUN_MS_MAX = 5 * 60_000
const OUTPUT_BYTES = 64 * 1024
const EVIDENCE_LINES = 3
const EVIDENCE_CHARS = 200
const NO_TIME = 'no time left'

/**
 * Runs the checks of steps in a project's folder, one after the other, because tests may conflict. Steps that are
 * left after `msMax` are unchecked.
 */
export async function checkSteps(
  steps: readonly Step[],
  { msMax = Infinity, ...place }: CheckPlace & { readonly msMax?: number },
): Promise<readonly CheckedStep[]> {
  const until = performance.now() + msMax
  const checked: CheckedStep[] = []
  for (const step of steps) checked.push(await check(step, place, until - performance.now()))
  return checked
}

interface CheckPlace {
  readonly allowed: Allowed
  /** Folder of the project. */
  readonly folder: string
  /** True for `--check`. */
  readonly isAsked?: boolean | undefined
}

const SEARCH = 'git grep --untracked '
const PLAIN_SEARCH = 'git grep --no-index --exclude-standard '

/** A variable can make a reading command start any program: `GIT_EXTERNAL_DIFF=./x git diff`. */
const SETS_VARIABLE =
  /(?:^|[\s;&|(])(?:[A-Z_]|npm_config_)\w*\+?=|(?:^|[;&|(\n]|-c ['"])\s*(?:env|export|declare|read(?:only)?|cross-env)\s+[^\s|]/

/** Risk is judged by the grammar of Bash, but dash can start another command after `$'\'` and after `&>file`. */
const SPLIT_BY_DASH = /\$'[^']*\\'|&>>?\s*[^\s>;&|]+[ \t]+[^\s;&|)]/

/** Bash's `&>/dev/null` at the end of a command. Dash would start that command in the background, and report a success. */
const SILENCED = /'[^']*'|"(?:\\.|[^"\\])*"|\\.|&&|(&> ?\/dev\/null(?= *(?:$|[;&|)\n])))/g

const QUOTED = /'[^']*'|"(?:\\.|[^"\\])*"|\\./g

const portable = (command: string): string =>
  command.replaceAll(SILENCED, (part, redirection) => (redirection ? ' >/dev/null 2>&1' : part))

async function check(
  { n, verify }: Step,
  { allowed, folder, isAsked }: CheckPlace,
  msLeft: number,
): Promise<CheckedStep> {
  if (!verify) return { n, state: 'unchecked', evidence: 'it has no check' }
  // Judged here, because the given risk came from another machine.
  const mayHide = SETS_VARIABLE.test(verify.run) || SPLIT_BY_DASH.test(verify.run) || hasComputedArgument(verify.run)
  const least = mayHide ? 'writes' : 'none'
  const risk = worse(worse(riskOf(verify.run), least), verify.risk ?? 'none')
  const about = { n, check: verify.run, risk }
  const unchecked = (evidence: string): CheckedStep => ({ ...about, state: 'unchecked', evidence })
  if (risk === 'destructive') return unchecked('not run: it may delete data')
  // Outside quotes a mark is two redirections, and the second one empties the file that follows it.
  const [mark] = verify.run.replaceAll(QUOTED, '').match(REDACTION_MARKS) ?? []
  if (mark) return unchecked(`not run: ${mark} stands for a value that was removed`)
  if (RISKS.indexOf(risk) > RISKS.indexOf(allowed)) return unchecked(`not run: add --allow ${risk}`)
  if (msLeft <= 0) return unchecked(NO_TIME)
  const shell = findShell()
  if (shell === undefined) return unchecked('not run: checks need Bash, which comes with Git for Windows')
  const started = performance.now()
  const msMax = risk === 'none' ? READ_MS_MAX : RUN_MS_MAX
  // Without a repository the folder may be a home directory, so only a check that was asked for searches it.
  const command = isAsked && !findDotGit(folder) ? verify.run.replaceAll(SEARCH, PLAIN_SEARCH) : verify.run
  const { code, isLate, output } = await runIn(shell, portable(command), { folder, isAsked }, Math.min(msMax, msLeft))
  if (isLate && msLeft < msMax) return unchecked(NO_TIME)
  const lines = plain(redactOutput(removeOwnSecrets(output, folder).value).text)
    .split('\n')
    .filter((line) => line.trim() !== '' && !/bash: warning: setlocale:/.test(line))
  const ended = { ...about, ms: Math.round(performance.now() - started) }
  const excerpt = (some: readonly string[]): string =>
    some.map((line) => firstChars(line.trim(), EVIDENCE_CHARS)).join('\n')
  if (isLate)
    return {
      ...ended,
      state: 'failed',
      evidence: excerpt([`stopped after ${ended.ms / 1000} s`, ...lines.slice(-1)]),
    }
  if (/^fatal: not a git repository/m.test(output))
    return { ...ended, ...unchecked('the check searches a git repository, and this folder is none: git init') }
  if (code !== 0)
    return lines.length === 0
      ? { ...ended, state: 'open', evidence: 'nothing found' }
      : { ...ended, state: 'failed', evidence: excerpt([...outputLines(lines), `exit code ${code}`]) }
  return { ...ended, state: 'done', evidence: excerpt(lines.length === 0 ? ['exit code 0'] : lines.slice(0, 1)) }
}

/** Returns the lines that describe the problem; a test runner's last lines are often about itself. */
function outputLines(lines: readonly string[]): readonly string[] {
  const errors = lines.filter((line) => /\b(?:error|fail|fatal|not ok|expected|not found)|✖|✗/i.test(line))
  return errors.length > 0 ? errors.slice(0, EVIDENCE_LINES) : lines.slice(-EVIDENCE_LINES)
}

interface CheckResult {
  readonly code: number | null
  readonly isLate: boolean
  readonly output: string
}

/**
 * Returns the shell for checks. Bash is not preferred, because its braces and arithmetic can hide a command. On Windows,
 * `cmd.exe` would run a command that stands between single quotes, and the `bash` on the PATH is often that of WSL.
 */
function findShell(): string | undefined {
  if (process.platform !== 'win32') return '/bin/sh'
  // Git is in `cmd`, `bin` or `mingw64/bin` of its installation.
  const shells = ['../..', '../../..'].map((up) => join(findProgram('git') ?? '', up, 'bin/bash.exe'))
  return shells.find((file) => isAbsolute(file) && existsSync(file))
}

/** Variables that keep Bash from reading the user's files, whose output would count as that of the check. */
const NO_STARTUP_FILES = { BASH_ENV: undefined, SSH_CLIENT: undefined }

/** Runs a command in its own process group, so that a time-out ends everything it started. */
async function runIn(
  shell: string,
  command: string,
  { folder: cwd, isAsked }: Omit<CheckPlace, 'allowed'>,
  msMax: number,
): Promise<CheckResult> {
  // Real pipes take another process, and the searches that run by themselves do without.
  const pipes = isAsked ? await openPipes(true) : []
  const isWindows = process.platform === 'win32'
  // Ctrl-C does not reach another process group. The signals of a node are not those of the command.
  const stopWatching = isForwarded() ? undefined : beforeSignal(() => kill())
  // Git's Bash unquotes its arguments by other rules than Node.js quotes them with; a variable arrives unchanged.
  const child = spawnPiped(shell, ['-c', isWindows ? 'eval "unset _MCP_SWARM_CHECK; $_MCP_SWARM_CHECK"' : command], {
    cwd,
    detached: !isWindows,
    stdin: 'ignore',
    pipes,
    // Makes runners neither watch for changes nor ask questions, and print English.
    env: {
      ...usersEnvironment(),
      CI: 'true',
      NO_COLOR: '1',
      LANGUAGE: 'en',
      ...(isWindows && { ...NO_STARTUP_FILES, _MCP_SWARM_CHECK: command }),
    },
  })
  const kept = new HeadAndTail(OUTPUT_BYTES / 2, OUTPUT_BYTES / 2)
  child.stdout?.on('data', (chunk: Buffer) => kept.push(chunk))
  child.stderr?.on('data', (chunk: Buffer) => kept.push(chunk))
  const { promise, resolve } = Promise.withResolvers<CheckResult>()
  let isLate = false
  const kill = (): void => {
    try {
      if (isWindows || child.pid === undefined) child.kill()
      else process.kill(-child.pid, 'SIGKILL')
    } catch {
      // The group has ended.
    }
    // A daemon that left the group would hold the output open.
    child.stdout?.destroy()
    child.stderr?.destroy()
  }
  const timer = setTimeout(() => {
    isLate = true
    kill()
  }, msMax)
  const end = (code: number | null, more = ''): void => {
    clearTimeout(timer)
    stopWatching?.()
    resolve({ code, isLate, output: `${kept.end().bytes.toString('utf8')}${more}` })
  }
  child.on('error', (error) => end(null, error.message))
  child.on('exit', (code) => void outputEnded(child).then(() => end(code)))
  return promise
}

/** Guides whose failures are kept, most recently checked last. */
const GUIDES_MAX = 200
/** Failures from which a step counts as often failing. */
const OFTEN = 2

/** Number of failed checks of a step on this machine, and the latest message. */
interface StepFailures {
  readonly count: number
  readonly evidence: string
  /** The command that failed; an edit of the guide may change it, or move it to another step. Missing in old files. */
  readonly check?: string | undefined
}

const isAbout = ({ check }: StepFailures, run: string | undefined): boolean =>
  check === undefined ? run !== undefined : check === run

type Failures = Readonly<Record<string, Readonly<Record<string, StepFailures>>>>

const fileOf = (nodeFolder: string): string => join(nodeFolder, 'guide-failures.json')

const read = (nodeFolder: string): Failures => (readJson(readText(fileOf(nodeFolder))) ?? {}) as Failures

/** Counts the steps whose checks failed. */
export function keepFailures(nodeFolder: string, guide: string, steps: readonly CheckedStep[]): void {
  const failed = steps.filter(({ state }) => state === 'failed')
  if (failed.length === 0) return
  const { [guide]: before = {}, ...others } = read(nodeFolder)
  const counted = failed.map(({ check, evidence, n }) => {
    const earlier = before[n] && isAbout(before[n], check) ? before[n].count : 0
    return [n, { count: earlier + 1, evidence: evidence.split('\n', 1)[0], check }]
  })
  const kept = [
    ...Object.entries(others).slice(1 - GUIDES_MAX),
    [guide, { ...before, ...Object.fromEntries(counted) }],
  ]
  try {
    writeFileSync(fileOf(nodeFolder), JSON.stringify(Object.fromEntries(kept)), { mode: 0o600 })
  } catch {
    // In a sandbox the node's folder is read-only, and the results must still be shown.
  }
}

/** Returns the steps of a guide whose present checks often fail, by number. */
export function oftenFailed(
  nodeFolder: string,
  guide: string,
  steps: readonly Pick<Step, 'n' | 'verify'>[],
): ReadonlyMap<number, StepFailures> {
  const kept = read(nodeFolder)[guide] ?? {}
  return new Map(
    steps.flatMap(({ n, verify }) => {
      const one = kept[n]
      return one && one.count >= OFTEN && isAbout(one, verify?.run) ? [[n, one] as const] : []
    }),
  )
}

/** Returns a pitfall for a step that often fails. */
export const failurePitfall = ({ count, evidence }: StepFailures): string =>
  `its check failed ${count} times on this machine: ${evidence}`

/** State of a step in the project of this folder. */
export interface FittedStep extends Partial<CheckedStep> {
  readonly n: number
  readonly files?: readonly PlacedFile[] | undefined
  /** Set when the check of the step often failed on this machine. */
  readonly failures?: StepFailures | undefined
}

/** Longest delay that the checks add to an answer. Milliseconds. */
const FIT_MS_MAX = 2_000

/**
 * Adapts a guide to this project: where its files are, and which checks pass. Only checks that come with the
 * program run automatically, and only those that just read.
 */
export async function fitGuide({ id, starter, steps }: FoundGuide, node: LocalNode): Promise<readonly FittedStep[]> {
  const folder = await findProjectFolder()
  const often = oftenFailed(node.paths.dir, id, steps)
  const [place, checked] = await Promise.all([
    mapGuideFiles(
      folder,
      steps.flatMap(({ files = [] }) => files),
    ),
    starter ? checkSteps(steps, { allowed: 'none', folder, msMax: FIT_MS_MAX }) : [],
  ])
  return steps.map(({ files, n }) => ({
    ...checked.find((step) => step.n === n),
    n,
    failures: often.get(n),
    files: files?.map((file) => place(file)),
  }))
}

/**
 * Returns the steps that may be done already: those before the first one whose check finds nothing. A check is mostly a
 * search for a word, and in a project that has not begun the feature, that word usually belongs to something else.
 */
function maybeDone(steps: readonly FittedStep[]): readonly FittedStep[] {
  const open = steps.findIndex(({ state }) => state === 'open' || state === 'failed')
  return steps.slice(0, open < 0 ? undefined : open).filter(({ state }) => state === 'done')
}

/** Returns the guide with the files, the progress and the frequent failures of its steps in this project. */
export function fittedGuide(guide: FoundGuide, fitted: readonly FittedStep[]): Guide {
  const done = maybeDone(fitted)
  const steps = guide.steps.map((step) => {
    const { failures, files } = fitted.find(({ n }) => n === step.n) ?? {}
    return {
      ...step,
      mayBeDone: done.find(({ n }) => n === step.n)?.evidence,
      files: files?.map(({ here, isNew }) => (isNew ? `${here} (new)` : here)) ?? step.files,
      pitfalls: [...(failures ? [failurePitfall(failures)] : []), ...(step.pitfalls ?? [])],
    }
  })
  return { ...guide, steps }
}

interface ToolMessage {
  readonly result?: {
    readonly content?: readonly object[]
    readonly structuredContent?: {
      readonly guide?: { readonly id: string; readonly steps: readonly { readonly n: number }[] } | null
    }
  }
}

/** Adds the state of the steps in the project of this folder to an answer of `guide_feature`. */
export async function withProject(answer: string, node: LocalNode): Promise<string> {
  const message = JSON.parse(answer) as ToolMessage
  const guide = message.result?.structuredContent?.guide
  if (!guide) return answer
  // The shown guide is shortened for the agent; the files and checks of all steps are needed here.
  const step = guide.steps.length === 1 ? guide.steps[0]?.n : undefined
  const body = { guide: guide.id, step, project: await findProject() }
  const whole = await call(node, 'POST /v1/guide', { body })
  const text = whole.guide ? fittedText(await fitGuide(whole.guide, node)) : ''
  if (text === '') return answer
  const content = [...(message.result?.content ?? []), { type: 'text', text }]
  return JSON.stringify({ ...message, result: { ...message.result, content } })
}

/** Describes the state of the steps for an agent; empty when there is nothing to say. */
export function fittedText(steps: readonly FittedStep[]): string {
  const done = maybeDone(steps).map(({ evidence = '', n }) => {
    const [place] = /^[\w./@-]+:\d+/.exec(evidence) ?? []
    return place ? `step ${n} (${place})` : `step ${n}`
  })
  const moved = steps.flatMap(({ files = [] }) => files.filter(({ here, named }) => here !== named))
  const places = [...new Set(moved.map(({ here, named }) => `${here} for ${named}`))]
  const failing = steps.flatMap(({ failures, n }) => (failures ? [`step ${n}: ${failurePitfall(failures)}`] : []))
  return joinLines(
    failing.length > 0 && `Beware of ${failing.join('; ')}.`,
    done.length > 0 && `May be done in this project; look before you skip it: ${done.join(', ')}.`,
    places.length > 0 && `Files here: ${places.join('; ')}.`,
  )
}
