import { codeOf, errorTable, SwarmError } from '../common/index.ts'
import { out, printError, printFailure } from './print.ts'

const NODE_MAJOR_MIN = 26
const args = process.argv.slice(2)
// Arguments after -- belong to the command of `run`.
const own = args.slice(0, args.includes('--') ? args.indexOf('--') : args.length)
const verbose = own.includes('--verbose')
/** Commands that may print for a long time, or for ever. */
const STREAMING = /^(?:dev|export|knowledge|logs|mcp|memory|simulate|start|top)$/
let unwritable = false
let hasFailed = false

/** Waits for output in the pipe, but not for timers of libraries. */
function leave(code: number): void {
  process.exitCode = code
  process.stdout.write('', (error) => {
    if (error) lost(error)
    process.stderr.write('', () => process.exit(unwritable && code === 0 ? 1 : code))
  })
}

function lost(error: NodeJS.ErrnoException): void {
  // A reader that stopped (`| head`) is no error. Streaming commands end here; others finish, with their own exit code.
  if (error.code === 'EPIPE') {
    if (STREAMING.test(own.find((arg) => !arg.startsWith('-')) ?? '')) process.exit()
    return
  }
  if (unwritable) return
  unwritable = true
  const full = error.code === 'ENOSPC'
  const why = `standard output cannot be written: ${full ? 'the disk is full' : error.message}`
  const next = 'Write it to another place. The command is not undone.'
  printError(new SwarmError(full ? 'SWARM_DISK_FULL' : 'SWARM_INTERNAL', why, next), verbose)
}

process.stdout.on('error', lost)
// A failing stderr cannot be reported anywhere.
process.stderr.on('error', () => {})

async function main(): Promise<void> {
  const [major = 0] = process.versions.node.split('.').map(Number)
  if (major < NODE_MAJOR_MIN)
    throw new SwarmError(
      'SWARM_RUNTIME',
      `this is Node.js ${process.versions.node}, but ${NODE_MAJOR_MIN} or later is needed`,
      `Install Node.js ${NODE_MAJOR_MIN}, then run ./scripts/install if you use a clone of mcp-swarm.`,
    )
  // Often called by scripts: skips the argument parser, which takes a third of the time.
  if (args.length === 1 && args[0] === 'version') return leave((await import('./verbs/version.ts')).version({}))
  await runVerb()
}

async function runVerb(): Promise<void> {
  const [{ CommanderError }, { createProgram, usageError }] = await Promise.all([
    import('commander'),
    import('./program.ts'),
  ])
  const [verb = ''] = args
  const program = createProgram(/^(?:-.*|help|completion|)$/.test(verb) ? undefined : verb)
  if (verb === 'help' && args[1] === 'all') {
    out((await import('./help.ts')).allCommands(program))
    return leave(0)
  }
  try {
    // Commander's own `help` ignores a subcommand.
    const isHelp =
      verb === 'help' && program.commands.some((one) => one.name() === args[1] && one.commands.length > 0)
    await program.parseAsync(isHelp ? [...args.slice(1), '--help'] : args, { from: 'user' })
    leave(Number(process.exitCode))
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error
    if (error.exitCode === 0) return leave(0)
    // The help that is printed without a command says enough.
    if (error.code === 'commander.help') return leave(errorTable.SWARM_USAGE.exit)
    throw usageError(error, createProgram(), args)
  }
}

function fail(thrown: unknown): void {
  // One cause may fail several things at once.
  if (hasFailed) return
  hasFailed = true
  // `lost` has reported that standard output cannot be written.
  if (unwritable && codeOf(thrown) === 'SWARM_OUTPUT_FILE') return leave(1)
  leave(printFailure(thrown, own))
}
// Uncaught errors are printed like all others. A running node replaces this handler, to stop first.
process.on('uncaughtException', fail).on('unhandledRejection', fail)
main().catch(fail)
