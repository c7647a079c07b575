import { setTimeout as sleep } from 'node:timers/promises'
import type { LogLevel } from '../common/index.ts'
import { findDotGit } from '../repository/index.ts'
import { Precedents } from '../repository/precedents/index.ts'
import { isWorthShowing } from './render/index.ts'
import type { GuideAnswer, GuideInput } from './schemas/index.ts'

/** Longest wait for the indexes of other projects, which are built meanwhile. Milliseconds. */
const ELSEWHERE_MS_MAX = 2_000

export interface PrecedentParts {
  readonly precedents: Pick<Precedents, 'elsewhere' | 'here'>
  readonly log: (level: LogLevel, text: string) => void
}

/** Adds how the asker's repository did it. Beside a strong precedent, general knowledge would only contradict it. */
export async function addPrecedent(
  { log, precedents }: PrecedentParts,
  answer: GuideAnswer,
  { goal, id, step }: GuideInput,
  folder: string | undefined,
): Promise<GuideAnswer> {
  if (folder === undefined || goal === undefined || id !== undefined || step !== undefined) return answer
  // Members read this log, so it names no folder.
  const failed = (): undefined => void log('warn', 'the history of a repository cannot be read')
  const here = await precedents.here(folder, goal).catch(failed)
  const isOfTeam = answer.guide?.band === 'known' && !answer.guide.starter
  const searched = (): Promise<GuideAnswer['precedent']> =>
    Promise.race([
      precedents.elsewhere(folder, goal).catch(failed),
      sleep(ELSEWHERE_MS_MAX, undefined, { ref: false }),
    ])
  const precedent = (!here?.strong && !isOfTeam && findDotGit(folder) ? await searched() : undefined) ?? here
  // A built-in guide to another goal says less than any commit of this repository.
  const isCloser = precedent?.strong || (answer.guide?.band === 'similar' && isWorthShowing(precedent))
  if (!isCloser || !(answer.guide?.starter ?? true)) return { ...answer, ...(precedent && { precedent }) }
  return { ...answer, precedent, match: 'none', guide: null, others: [], draft: undefined, receipt: null }
}
