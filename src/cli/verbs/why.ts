import { join } from 'node:path'
import { bareCommand } from '../../capture/index.ts'
import { whyNotRepeat } from '../../capture/proofs/index.ts'
import { ago, counted, shellWord } from '../../common/index.ts'
import { CheckoutCopy } from '../../repository/copy/index.ts'
import { findProject, findRoot, readEditState, readHead } from '../../repository/index.ts'
import { explain, proofOf, textOfAnswer, type Trial, type WhyAnswer } from '../../why/index.ts'
import { answeringNode, call, environmentHeader, type LocalNode, projectHeader } from '../client.ts'
import type { Flags } from '../commands.ts'
import { restoreEnvironment } from '../environment.ts'
import { beforeSignal } from '../exit.ts'
import { endLaunched, launch } from '../launch.ts'
import { findProgram } from '../launcher.ts'
import { paint, plain, say, show, wrongUsage } from '../print.ts'
import { isAtTerminal, isWanted } from '../text-editor.ts'
import { usersEnvironment } from '../windows.ts'
import { readUpgrades } from './forecast.ts'
import { EXIT_NOTHING_KNOWN } from './resolve.ts'

const MS_MAX = 30 * 60_000
const NAME_IT = 'Name it: mcp-swarm why -- npm test'
const NO_BACKGROUND = { failed: [], flaky: [], passes: [] }
const OUTCOMES = { pass: 'passes', same: 'fails', other: 'fails in another way' } as const

const sayStep = (text: string): void => say(paint('dim', plain(text), process.stderr))

/** Explains a failure by running its command again in a copy of the checkout. */
export async function why(given: readonly string[], flags: Flags<'why'>): Promise<number> {
  restoreEnvironment()
  const root = findRoot(process.cwd())
  const head = await readHead(root)
  if (head === undefined) throw wrongUsage('this folder has no Git repository with a commit', 'Run it in a checkout.')
  const node = await answeringNode(flags).then((one) => (one.absent ? undefined : one))
  const asked = given.length > 0 ? { words: given, cwd: process.cwd() } : await offerLastFailed(node, root)
  if (!asked) return EXIT_NOTHING_KNOWN
  const { command, words } = commandOf(asked.words)
  const sent = { headers: environmentHeader(), folder: asked.cwd }
  const known =
    node && (await call(node, 'POST /v1/experiments/start', { ...sent, body: { command } }).catch(() => {}))
  const edits = await readEditState(root, Date.now())

  using copy = new CheckoutCopy(root)
  beforeSignal(() => {
    endLaunched()
    copy[Symbol.dispose]()
  })
  sayStep(`copying the checkout to ${copy.root}`)
  await copy.fill()
  const trials: Trial[] = []
  const question = { command, words, root, head, cwd: asked.cwd, env: usersEnvironment(), test: flags.test, launch }
  const found = await explain(
    {
      ...question,
      limits: { runs: flags.maxRuns, ms: flags.maxTime ?? MS_MAX },
      background: known?.background ?? NO_BACKGROUND,
      onStep: sayStep,
      onTrial: (trial) => sayStep(`  ${trials.push(trial)}. ${trialText(trial)}`),
    },
    copy,
  )
  const answer = { ...found, upgrades: await upgradesWith(found), needed: node && (await neededFor(node, found)) }
  show(flags, answer, (one) => plain(textOfAnswer(one)))
  const logged = trials.map(({ at, ms, outcome, state }) => ({
    at,
    ms,
    commit: state.commit,
    passed: outcome === 'pass',
  }))
  const body = { command, head, edits, trials: logged, test: found.test, proof: proofOf(found) }
  if (node)
    await call(node, 'POST /v1/experiments', { ...sent, body }).catch(() =>
      sayStep('the node has not saved the result'),
    )
  return found.cause === 'unknown' ? EXIT_NOTHING_KNOWN : 0
}

/** Throws SWARM_USAGE for a command that must not be repeated. One argument with spaces is a line for the shell. */
function commandOf(given: readonly string[]): { readonly command: string; readonly words: readonly string[] } {
  const [first = ''] = given
  const isLine = given.length === 1 && /\s/.test(first) && !findProgram(first)
  const command = isLine ? first : given.map(shellWord).join(' ')
  const risk = whyNotRepeat(command)
  if (risk)
    throw wrongUsage(`${command} is not run again on older code: ${risk}`, 'Name a test, a build or a linter.')
  const shell =
    process.platform === 'win32' ? ['powershell', '-NoProfile', '-Command'] : [findProgram('bash') ?? 'sh', '-c']
  if (!isLine && !findProgram(first)) throw wrongUsage(`${first}: command not found`, NAME_IT)
  return { command, words: isLine ? [...shell, first] : given }
}

/** Returns undefined if the user declines. */
async function offerLastFailed(node: LocalNode | undefined, root: string) {
  if (!isAtTerminal()) throw wrongUsage('no command is named', NAME_IT)
  const reply = node && (await call(node, 'POST /v1/experiments/start', { headers: environmentHeader(), body: {} }))
  if (!reply?.last_failed) throw wrongUsage('no failed command is recorded for this checkout', NAME_IT)
  const { command, cwd } = bareCommand({
    command: reply.last_failed.command,
    cwd: join(root, reply.last_failed.folder),
  })
  const question = `Find out why \`${plain(command)}\` fails, by running it in a copy?`
  return (await isWanted(question)) ? { words: [command], cwd } : undefined
}

function trialText({ ms, outcome, state: { commit, files, held, isFresh } }: Trial): string {
  const some = (names: readonly string[], noun: string): string =>
    names.length > 2 ? counted(names.length, noun) : names.join(' and ')
  const parts = [
    commit.slice(0, 7),
    files.length > 0 && `with your ${some(files, 'file')}`,
    held && `without the upgrade of ${some(held.names, 'package')}`,
    isFresh && 'after a clean install',
  ]
  return `${parts.filter(Boolean).join(' ')} ${OUTCOMES[outcome]} (${ms < 1_000 ? `${ms} ms` : ago(ms)})`
}

async function upgradesWith(answer: WhyAnswer): Promise<WhyAnswer['upgrades']> {
  if (answer.cause !== 'commit' && answer.cause !== 'edits') return undefined
  const range = answer.cause === 'commit' ? `${answer.last_good}..${answer.commit}` : 'HEAD'
  const all = await readUpgrades(range).catch(() => [])
  const own = all.filter(({ file }) => answer.cause === 'commit' || answer.files.includes(file))
  return own.length > 0 ? own.map(({ from, name, to }) => ({ name, from, to })) : undefined
}

async function neededFor(node: LocalNode, answer: WhyAnswer): Promise<WhyAnswer['needed']> {
  if (answer.cause !== 'packages') return undefined
  const packages = Object.fromEntries(answer.packages.map(({ name, ...change }) => [name, change]))
  const asked = { body: { packages }, headers: projectHeader(await findProject()) }
  const reply = await call(node, 'POST /v1/forecast', asked).catch(() => undefined)
  return reply?.packages.flatMap(({ needed = [] }) => needed)
}
