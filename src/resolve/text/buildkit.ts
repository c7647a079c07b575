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

/** The heading above the last lines of a failed step, which are printed again with their seconds. */
const SUMMARY = /^ > \[.{1,8000}:$/

/** Removes those seconds. Elsewhere such a number may be a part of the output. */
export function withoutBuildSeconds(text: LinesWithLevels): LinesWithLevels {
  let isInSummary = false
  const lines = text.lines.map((line, at) => {
    if (text.lines[at - 1] === '------') isInSummary = SUMMARY.test(line)
    return isInSummary ? line.replace(/^\d{1,5}\.\d{1,3}(?: |$)/, '') : line
  })
  return { ...text, lines }
}
