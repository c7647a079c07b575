import { type DraftOccurrence, WEIGHT } from '../occurrence.ts'
import { INTRODUCTION } from '../tables/personal.ts'
import {
  CHECK_ROW,
  CRASH_DUMP,
  EXITED,
  FAILED_ACTION,
  NAMED_FAILURE,
  PASSING,
  QUIET,
  ROUTINE,
  RUNNER_OUTPUT,
  SPECIFIC,
  SYMPTOM,
  SYMPTOM_END,
} from '../tools/noise.ts'
import { CONSOLE_FRAME } from './frames.ts'

/* Tests lines and messages against the lists of `../tools/noise.ts`. */

export const isPassing = (line: string): boolean => PASSING.test(line)

const INTRODUCING = new RegExp(`${INTRODUCTION.source}$`)

/** Returns whether a line is progress, a passing test, a quiet log line, a dump, or the words before an error. */
export const isNoise = (line: string): boolean =>
  [PASSING, QUIET, RUNNER_OUTPUT, CRASH_DUMP, CONSOLE_FRAME, CHECK_ROW, INTRODUCING].some((form) =>
    form.test(line),
  ) && !FAILED_ACTION.test(line)

const ANY_ROUTINE = new RegExp(ROUTINE.join('|'))
export const isRoutine = (line: string): boolean => ANY_ROUTINE.test(line)

/** Returns whether a draft only reports that something failed, without saying why. */
export function isSymptom({ code, message }: Pick<DraftOccurrence, 'code' | 'message'>): boolean {
  if (code !== undefined || message.startsWith('Assertion with ')) return false
  const hit = SYMPTOM.exec(message)
  // A message that goes on to give a reason is not a symptom: "Build failed: no such file or directory".
  const reason = hit && /^: (?!\d{1,3} \(Exit value)(.{16,})/s.exec(message.slice(hit.index + hit[0].length))?.[1]
  if (hit !== null && (!reason || SYMPTOM.test(reason))) return true
  return SYMPTOM_END.test(message) && !SPECIFIC.test(message) && !NAMED_FAILURE.test(message)
}

/** Returns whether a draft reports the end of a process, which ranks below whatever that process complained of. */
export const isExit = ({ message, type }: Pick<DraftOccurrence, 'message' | 'type'>): boolean =>
  /CalledProcessError$|^ProcessFailedException$|^ErrorReturnCode_/.test(type ?? '') ||
  EXITED.test(type === 'exit' || type === 'SystemExit' ? `exit ${message}` : message)

export const mayBeCause = (draft: DraftOccurrence): boolean =>
  draft.weight >= WEIGHT.aside && !draft.wrapper && !isExit(draft) && !isSymptom(draft)
