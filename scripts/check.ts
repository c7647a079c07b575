/** Checks types, lint, format and unused code, one after the other: `node scripts/check.ts`. */
import { execFile, type ExecFileException } from 'node:child_process'
import { promisify } from 'node:util'

type Check = readonly [name: string, command: string, ...args: string[]]

const checks: readonly Check[] = [
  // Each further checker repeats much of the work of the first.
  ['types', 'tsc', '-p', '.', '--checkers', '1'],
  ['types of the dashboard', 'tsc', '-p', 'web', '--checkers', '1'],
  [
    'lint',
    'oxlint',
    '--type-aware',
    '--deny-warnings',
    '--report-unused-disable-directives',
    'src',
    'test',
    'bench',
    'scripts',
    'web',
  ],
  ['format', 'oxfmt', '--check', 'src', 'test', 'bench', 'scripts', 'web'],
  ['unused', 'knip'],
]

/** Runs one check, and returns a line if it failed. */
async function run([name, command, ...args]: Check): Promise<readonly string[]> {
  try {
    // The compiler and the linter are Go programs; with more memory they take a fifth less time.
    await promisify(execFile)(command, args, { env: { GOGC: '400', ...process.env }, maxBuffer: Infinity })
    console.log(`ok     ${name}`)
    return []
  } catch (error) {
    console.log(`FAILED ${name}`)
    const { code, message, signal, stderr = '', stdout = '' } = error as ExecFileException
    const output = String(stdout) + String(stderr)
    // A tool without its package for this platform prints a stack trace without the reason.
    const unable =
      typeof code === 'string' ? message : /Cannot find (?:module|native binding)[^\n]*/.exec(output)?.[0]
    if (unable !== undefined)
      return [`${name}: ${command} cannot start (${unable}); run rm -r node_modules and try again`]
    console.log(output)
    return [signal ? `${name}: ended by ${signal}` : name]
  }
}

/** Runs all checks, and returns a line for each that failed. */
export async function check(): Promise<readonly string[]> {
  const failed: string[] = []
  for (const one of checks) failed.push(...(await run(one)))
  return failed
}

if (import.meta.main) process.exitCode = (await check()).length > 0 ? 1 : 0
