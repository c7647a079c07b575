import { type LinesWithLevels, picked } from './log-level.ts'

/* The plain output of `docker build`, in which each line has the number of its step. */

/** A line that a step printed, with its seconds, or the end of that step. */
const STEP_LINE = /^#(\d{1,4}) (?:\d{1,6}\.\d{1,3}(?: |$)|(DONE|ERROR|CANCELED)\b)/
const FAILED_STEP = /^#\d{1,4} ERROR\b/

/** Removes the output of the steps that passed before one failed. Installers print many harmless errors. */
export function withoutPassedSteps(text: LinesWithLevels): LinesWithLevels {
  const failedAt = text.lines.findLastIndex((line) => line.startsWith('#') && FAILED_STEP.test(line))
  if (failedAt < 0) return text
  // A log may have several builds, so each line belongs to the next end with its number.
  const ends = new Map<string, string>()
  const isKept = (at: number): boolean => {
    const [, step = '', end] = STEP_LINE.exec(text.lines[at] ?? '') ?? []
    if (end) ends.set(step, end)
    return at > failedAt || end !== undefined || ends.get(step) !== 'DONE'
  }
  return picked(text, [...text.lines.keys()].reverse().filter(isKept).reverse())
}
