import { wholeCommand } from '../capture/checks/index.ts'
import { shortHash } from '../common/index.ts'
import { redactOutput } from '../privacy/safety/index.ts'
import { type FailedTest, readTests, type TestReport, understand } from '../resolve/index.ts'
import type { TrialOutcome } from './search.ts'

/* Decides whether a run shows the failure that is explained: the same test, with the same error. */

export interface RunResult {
  readonly code: number
  readonly report: TestReport
  /** Without failed tests, the whole command counts as one, whose id is empty. */
  readonly failed: readonly FailedTest[]
}

export function readResult(command: string, root: string, code: number, output: string): RunResult {
  const report = readTests(code === 0 ? '' : output, root)
  const tests = report.failed.filter(({ isRetried }) => !isRetried)
  if (code === 0 || tests.length > 0) return { code, report, failed: tests }
  const message = redactOutput(output.trim().split('\n').at(-1) ?? '').text.slice(0, 200)
  const unread = { name: command, id: '', error: shortHash(code + message.replaceAll(/\d+/g, ''), 8), message }
  const [whole = unread] = wholeCommand(command, '', understand({ text: output, command, exitCode: code }))
  return { code, report, failed: [{ ...whole, text: output }] }
}

/** `first`: the run in which `test` was seen to fail. */
export function outcomeOf({ code, failed, report }: RunResult, test: FailedTest, first: RunResult): TrialOutcome {
  const own = failed.filter(({ id }) => id === test.id)
  if (code === 0 || own.length > 0)
    return code === 0 ? 'pass' : own.some(({ error }) => error === test.error) ? 'same' : 'other'
  // Other tests fail. The run may have stopped at them, or not have loaded the test's file.
  const isFamiliar = failed.every(({ id }) => first.failed.some((one) => one.id === id))
  const hasRunAll = report.isDiagnostics || (report.isWhole && report.ran >= first.report.ran)
  const hasLoaded = report.notLoaded.every((file) => first.report.notLoaded.includes(file))
  return test.id !== '' && report.runner === first.report.runner && hasLoaded && (isFamiliar || hasRunAll)
    ? 'pass'
    : 'other'
}
