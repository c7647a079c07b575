/** Checks types, lint, format and unused code, one after the other: `node scripts/check.ts`. */
import { spawnSync } from 'node:child_process'

const checks: readonly (readonly [name: string, command: string, ...args: string[]])[] = [
  ['types', 'tsc', '-p', '.'],
  ['types of the dashboard', 'tsc', '-p', 'web'],
  ['lint', 'oxlint', '--type-aware', '--deny-warnings', 'src', 'test', 'bench', 'scripts', 'web'],
  ['format', 'oxfmt', '--check', 'src', 'test', 'bench', 'scripts', 'web'],
  ['unused', 'knip'],
]

/** Runs all checks, and returns a line for each that failed. */
export function check(): readonly string[] {
  return checks.flatMap(([name, command, ...args]) => {
    const { error, signal, status, stderr, stdout } = spawnSync(command, args, { encoding: 'utf8' })
    console.log(`${status === 0 ? 'ok    ' : 'FAILED'} ${name}`)
    if (status === 0) return []
    // A tool without its package for this platform prints a stack trace without the reason.
    const output = `${stdout ?? ''}${stderr ?? ''}`
    const unable = error?.message ?? /Cannot find (?:module|native binding)[^\n]*/.exec(output)?.[0]
    if (unable !== undefined)
      return [`${name}: ${command} cannot start (${unable}); run rm -r node_modules and try again`]
    console.log(output)
    return [signal ? `${name}: ended by ${signal}` : name]
  })
}

if (import.meta.main) process.exitCode = check().length > 0 ? 1 : 0
