import { Checks } from '../../capture/checks/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import type { Reports } from '../../node/reports/index.ts'
import { findRoot } from '../../repository/index.ts'
import { neededAfter } from '../needed.ts'
import type { AnswerParts, TeamKnowledge } from '../parts.ts'

/** The parts of a node that answers use. */
export interface LocalParts extends Required<
  Pick<AnswerParts, 'clones' | 'comparison' | 'precedents' | 'proofs' | 'readErrors' | 'ways'>
> {
  readonly ask: Ask
  /** Asks the engine without counting or remembering the question. */
  readonly askAgain: Ask
  readonly checks: Pick<Checks, 'history' | 'streakOf'>
  readonly reports: Pick<Reports, 'elsewhere'>
  readonly memory: { projects(url: string | undefined): string[] }
  readonly log: (level: 'warn', text: string) => void
}

/** Returns what the node of this machine knows. */
export function onThisNode(parts: LocalParts): AnswerParts {
  const { ask, askAgain, checks, clones, comparison, log, memory, precedents, proofs, readErrors, reports, ways } =
    parts
  const team: TeamKnowledge = {
    resolve: (input) => ask('resolve', input),
    guide: (input) => ask('guide', input),
    async item(id) {
      const item = await askAgain('get', id).catch(() => undefined)
      return item?.newer ? undefined : item
    },
    notes: async ({ agent, goal: text, project, via }) =>
      (await askAgain('resolve', { text, isLocal: true, isOfTeam: true, agent, project, via })).fixes,
    needed: (upgrade, project) => neededAfter(askAgain, upgrade, memory.projects(project)),
    known: (input) => askAgain('resolve', { ...input, strict: true, limit: 1, isLocal: true, isOfTeam: true }),
    async history(project, watched) {
      const streak = watched && checks.streakOf(findRoot(watched.cwd), watched.command)
      return { ...(await checks.history(project)), streak }
    },
    peers: (answer, origin) => reports.elsewhere(answer, origin),
  }
  return { team, clones, comparison, precedents, proofs, readErrors, ways, warn: (text) => log('warn', text) }
}
