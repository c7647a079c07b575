import { test, type TestContext } from 'node:test'

/**
 * Chooses how many seeds or samples a test tries. `./scripts/test long` runs every file that imports this one with the
 * second value, as does THOROUGH=true.
 */
export const effort = <Amount>(quick: Amount, thorough: Amount): Amount =>
  process.env['THOROUGH'] === 'true' ? thorough : quick

/** Declares a test for the long run only: one that needs seconds to reach a limit, or to try a rare case. */
export function longTest(name: string, run: (t: TestContext) => void | Promise<void>): void {
  if (effort(false, true)) test(name, run)
}
