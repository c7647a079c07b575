import assert from 'node:assert/strict'
import { type ErrorCode, errorTable } from '../../src/common/index.ts'
import type { Finished } from './cli.ts'

/** Checks a refusal: what happened and why, the next step, the documented code and exit code, and no stack trace. */
export function assertRefused({ code, stderr, stdout }: Finished, expected: ErrorCode, says: RegExp): void {
  const lines = stderr.trimEnd().split('\n')
  assert.equal(lines.at(-1), `  code: ${expected}`, stderr)
  assert.match(lines.at(-2) ?? '', /^ {2}next: \S/, stderr)
  assert.match(lines.at(-3) ?? '', /^error: /, stderr)
  assert.match(stderr, says)
  assert.doesNotMatch(stderr, /^\s+at .+:\d+/m, 'the error output contains a stack trace')
  assert.equal(code, errorTable[expected].exit, stderr)
  // With --json the error is on standard output too.
  if (stdout !== '') assert.equal((JSON.parse(stdout) as { error: { code: string } }).error.code, expected)
}
