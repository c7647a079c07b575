import type { DraftOccurrence } from '../occurrence.ts'
import { EXIT, IMAGE_STEP, type LogPart, PARTS, START } from '../tools/logs.ts'

/* Finds the parts of a log that failed, and those whose errors did not fail the run. */

/** A step of a CI service or a test: its first line, and the line that reports its end. */
export interface ParseStep {
  readonly start: number
  readonly exit: number
}

/** Returns the step in which an error begins. */
export const stepOf = ({ start }: DraftOccurrence, steps: readonly ParseStep[]): ParseStep | undefined =>
  steps.find((step) => start >= step.start && start <= step.exit)

const STEPS_MAX = 1000

/** Returns the failed steps of a CI log; none for other texts. */
export function failedSteps(lines: readonly string[]): readonly ParseStep[] {
  const steps: ParseStep[] = []
  let start = 0
  for (const [at, line] of lines.entries()) {
    const isOutput = line.startsWith('$') && IMAGE_STEP.test(lines[start] ?? '')
    if (IMAGE_STEP.test(line) || (START.test(line) && !isOutput)) start = at
    else if (EXIT.test(line)) {
      steps.push({ start, exit: at })
      start = at + 1
      if (steps.length === STEPS_MAX) break
    }
  }
  return steps
}

/** Returns the parts of a run that passed, or after whose errors it went on. */
export const survivedParts = (lines: readonly string[]): readonly ParseStep[] =>
  PARTS.flatMap((part) => passedParts(lines, part))

function passedParts(lines: readonly string[], part: LogPart): readonly ParseStep[] {
  const passed: ParseStep[] = []
  let start: number | undefined
  for (const [at, line] of lines.entries()) {
    if (passed.length >= STEPS_MAX) break
    if (start !== undefined && part.passed.test(line)) {
      passed.push({ start, exit: at })
      start = undefined
    } else if (start !== undefined && part.failed?.test(line)) start = undefined
    if (part.start.test(line)) start = at
  }
  return passed
}
