import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { answerForTerminal, commandText, failedText } from '../../answer/render/index.ts'
import type { Answer, Fix } from '../../answer/schemas/index.ts'
import { readCode } from '../../capture/checks/index.ts'
import { asSwarmError, firstChars, joinLines, projectName, shellWord } from '../../common/index.ts'
import { relativePath } from '../../common/files/index.ts'
import {
  currentFolder,
  findProject,
  findRoot,
  readProjectSettings,
  removeOwnSecrets,
} from '../../repository/index.ts'
import { readTests } from '../../resolve/index.ts'
import { answerAlone, postToRemote } from '../alone.ts'
import { forgetShown, keepShown, noteOf, reportSuccess } from '../ci-outcome.ts'
import { annotate, type Issue, postTo, reportIssues } from '../ci-report.ts'
import { type Build, contribute, readReport, summarise } from '../ci-tests.ts'
import { environmentHeader, fromProblem } from '../client.ts'
import type { Flags } from '../commands.ts'
import { restoreEnvironment } from '../environment.ts'
import { explained, say, terminal, withNext } from '../print.ts'
import { runBare } from './run.ts'

/** Runs a build command, and annotates its failure with the known fix. It never starts a node. */
export async function ci(words: readonly string[], flags: Flags<'ci'>): Promise<number> {
  // A build writes files into its checkout.
  const folder = currentFolder()
  const [state, started] = [folder === undefined ? undefined : await readCode(findRoot(folder)), Date.now()]
  const { code, isStopped, printed } = await runWithoutKey(words)
  // A build server masks its secrets in its log, but not in the output that this process reads.
  const [command, output] = removeOwnSecrets([words.map(shellWord).join(' '), printed()] as const).value
  const issues: Issue[] = []
  let build: Build | undefined
  try {
    if (isStopped) return code
    const report = flags.junit === undefined ? undefined : readReport(flags.junit, started)
    build = { command, started, exitCode: code, output: report ?? output, code: Promise.resolve(state) }
    const note = noteOf(command, flags.cacheDir)
    if (code === 0) {
      await reportSuccess(note, postTo(flags) ?? postToRemote(flags, process.cwd()))
      return code
    }
    const text = report !== undefined && readTests(report).failed.length > 0 ? report : output
    if (text.trim() === '') return code
    const answer = await resolved(text, command, code, flags)
    if (!answer) return code
    say(
      `\n${answerForTerminal(answer, terminal(process.stderr), output.trim().split('\n').at(-1), 'pipe the output into mcp-swarm resolve --limit')}`,
    )
    summarise(answer)
    const [fix, ...others] = answer.fixes
    if (fix?.band !== 'known') return code
    issues.push(annotateFix(fix, locateError(output, answer.problem?.message)))
    // A later success does not say which of several known fixes was applied.
    if (others.some(({ band, starter }) => band === 'known' && !starter)) forgetShown(note)
    else if (answer.receipt !== null) await keepShown(note, answer.receipt, fix)
  } catch (error) {
    warn(error)
  } finally {
    if (build) await share(build, flags)
    try {
      // Written even without issues, because the report of an earlier build may still be there.
      reportIssues(flags, 'mcp-swarm', issues)
    } catch (error) {
      warn(error)
    }
  }
  return code
}

/** A key that may only read is no fault, and a node that is away has been reported already. */
async function share(build: Build, flags: Flags<'ci'>): Promise<void> {
  const send = async (): Promise<void> => {
    const post = postTo(flags) ?? postToRemote(flags, process.cwd())
    const isOff =
      process.env['MCP_SWARM_CAPTURE'] === 'off' || readProjectSettings([process.cwd()]).keptBy !== undefined
    if (post && !isOff) await contribute(post, build)
  }
  await send().catch(() => {})
}

/** Runs the build without the API key, with which its tests and install scripts could write to the team's knowledge. */
async function runWithoutKey(words: readonly string[]): ReturnType<typeof runBare> {
  // The launcher's copy of the environment has the key too, and this removes that copy.
  restoreEnvironment()
  const key = process.env['SWARM_API_KEY']
  delete process.env['SWARM_API_KEY']
  try {
    return await runBare(words, { pty: false })
  } finally {
    if (key !== undefined) process.env['SWARM_API_KEY'] = key
  }
}

const headingOf = (fix: Fix): string => `Known ${fix.pitfall ? 'pitfall' : 'fix'}${failedText(fix)}: ${fix.title}`

/** Shows a known fix beside the change on GitHub. Returns the same for GitLab, which needs a place. */
function annotateFix(fix: Fix, place: FileLine | undefined): Issue {
  const { destructive, failure_note: whyFailed, only_for: onlyFor, passage, solution, text: note = '' } = fix
  const { action = passage ?? note, avoid = [], commands = [], patch } = solution ?? {}
  const warning = destructive.length > 0 ? '[destructive: check it before you run it] ' : ''
  const text = joinLines(
    `${warning}${action}`,
    patch,
    ...commands.map(commandText),
    onlyFor && `Only for: ${onlyFor}`,
    ...avoid.map(({ tried }) => `Avoid: ${tried}`),
    whyFailed && `Why it failed: ${whyFailed}`,
  )
  // GitHub reads an annotation only at the start of a line.
  if (process.env['GITHUB_ACTIONS']) process.stdout.write('\n')
  annotate({ level: 'error', title: headingOf(fix), text, ...place })
  return {
    text: `${headingOf(fix)}. ${text}`,
    key: `${fix.id}\n${place?.file}`,
    ...(place ?? { file: '.gitlab-ci.yml', line: 1 }),
  }
}

/** Prints an error without failing: the exit code must remain the command's. */
function warn(error: unknown): void {
  const { code, message, next, why } = asSwarmError(explained(error))
  say(withNext(`mcp-swarm ci: ${code === 'SWARM_USAGE' ? why : message}`, next))
}

/** Returns undefined if a node that should answer fails, and nothing else fits. */
async function resolved(
  text: string,
  command: string,
  exitCode: number,
  flags: Flags<'ci'>,
): Promise<Answer | undefined> {
  const project = (await findProject()) ?? projectOfBuild()
  const body = {
    error: text,
    command: firstChars(command, 4_000),
    exit_code: exitCode,
    agent: 'mcp-swarm ci',
    project,
  }
  const local = flags.node === undefined ? postTo(flags) : undefined
  const given = await local?.('/v1/resolve', body, environmentHeader()).catch(warn)
  if (given) return given
  const { hasTeam, problem, reply } = await answerAlone('POST /v1/resolve', body, {
    ...flags,
    prefix: 'mcp-swarm ci',
  })
  if (problem) throw fromProblem(problem)
  const [answer, hasNode] = [reply as Answer, Boolean(local ?? flags.node ?? process.env['SWARM_URL'])]
  if (hasTeam) return answer
  if (hasNode && answer.fixes.length === 0) return undefined
  say(
    `mcp-swarm ci: your team's live knowledge is missing${hasNode ? '' : ': no node runs here, and --node names none'}`,
  )
  return answer
}

type FileLine = Pick<Issue, 'file' | 'line'>

/** Returns the first file of the repository in the lines of the error, or else in the output. */
export function locateError(output: string, message = ''): FileLine | undefined {
  const root = process.env['CI_PROJECT_DIR'] || findRoot(process.cwd())
  const printed = stripVTControlCharacters(output)
  return [...`${linesOf(message, printed)}\n${printed}`.matchAll(PLACE)]
    .map(([, file = '', line = '1']) => ({ file: relativePath(root, resolve(file)), line: Number(line) }))
    .find(({ file }) => !/^\.\.|node_modules|^\//.test(file) && existsSync(join(root, file)))
}

/** Returns the line with a message and the indented lines below it, or an empty text. */
function linesOf(message: string, output: string): string {
  const at = message === '' ? -1 : output.indexOf(message.replace(/\n.*/s, ''))
  return at < 0 ? '' : (/.*(?:\r?\n[ \t].*){0,50}/.exec(output.slice(output.lastIndexOf('\n', at) + 1))?.[0] ?? '')
}

/** The lookbehind keeps the search linear: a word is tried from its start only. */
const PLACE = /(?<![\w@.+/-])((?:[\w@.+-]*\/)*[\w@.+-]+\.\w+)(?::|\(|", line )(\d+)/g

/** The repository's URL on GitLab, Jenkins, Azure Pipelines, CircleCI, Buildkite and Bitbucket. */
const URL_VARIABLES = `CI_PROJECT_URL GIT_URL BUILD_REPOSITORY_URI CIRCLE_REPOSITORY_URL BUILDKITE_REPO
  BITBUCKET_GIT_HTTP_ORIGIN`.split(/\s+/)

/** Returns the project that the build server names. A job's container may lack Git, or not own the checkout. */
function projectOfBuild(): string | undefined {
  const { GITHUB_REPOSITORY: repository, GITHUB_SERVER_URL: server } = process.env
  const urls = [server && repository && `${server}/${repository}`, ...URL_VARIABLES.map((name) => process.env[name])]
  return projectName(urls.find(Boolean) ?? '')
}
