import { setTimeout as sleep } from 'node:timers/promises'
import { findDotGit } from '../../repository/index.ts'
import { findEditedPage, findPage } from '../../repository/pages/index.ts'
import { isTask } from '../../resolve/concepts/index.ts'
import { isForOtherStack, readGoal } from '../../resolve/guide/index.ts'
import type { Finding, Source } from '../findings.ts'
import type { AnswerParts } from '../parts.ts'
import { brief, isTeamNote, isWorthShowing } from '../render/index.ts'
import type { Fix, GuideAnswer, GuideInput } from '../schemas/index.ts'

/* The sources of the answer to a goal. `answer.ts` lists them, and says what goes first. */

/** Token limit of the passage of a note beside a guide. */
const PASSAGE_TOKENS = 70
/** Longest wait for the indexes of other projects, which are built meanwhile. Milliseconds. */
const ELSEWHERE_MS_MAX = 2_000

/** What each source gets. The stored guides are ranked once. */
export interface AskedGoal extends AnswerParts {
  readonly question: GuideInput
  readonly ranked: Promise<GuideAnswer>
}

export interface GoalFinding extends Finding {
  /** Its fields of the answer. */
  readonly fields: Partial<GuideAnswer>
}

type GoalSource = Source<AskedGoal, GoalFinding>

/** Returns the goal in words; undefined if the question names a guide or a step. */
const wordsOf = ({ goal, id, step }: GuideInput): string | undefined =>
  id === undefined && step === undefined ? goal : undefined

const teamGuideIn = ({ guide }: GuideAnswer): GuideAnswer['guide'] => (guide?.starter ? null : guide)

export const teamGuides: GoalSource = {
  name: "the team's guides",
  isNeeded: true,
  async find({ ranked }) {
    const fields = await ranked
    const guide = teamGuideIn(fields)
    return guide ? [{ kind: guide.band === 'known' ? 'team' : 'match', fields }] : []
  },
}

/** Without any guide, the answer may have a model's draft, which counts as general knowledge too. */
export const builtInGuides: GoalSource = {
  name: 'the built-in guides',
  isNeeded: true,
  async find({ question: { folder, goal = '', stack = [] }, ranked }) {
    const fields = await ranked
    const isAboutCheckout = folder !== undefined && findDotGit(folder) !== undefined && !isTask(goal)
    const isForeign =
      fields.guide?.band === 'similar' &&
      (isAboutCheckout || isForOtherStack(fields.guide.title, readGoal({ goal, stack })))
    return teamGuideIn(fields) || isForeign
      ? []
      : [{ kind: fields.guide?.band === 'similar' ? 'similar-built-in' : 'built-in', fields }]
  },
}

/** A page of the checkout, or else a note of the team. Neither is sent unasked. */
export const pages: GoalSource = {
  name: 'the pages of a repository',
  async find({ question, ranked, team }) {
    if (wordsOf(question) === undefined || question.agent === 'hook') return []
    const answer = await ranked
    const own = teamGuideIn(answer)
    if (own?.band === 'known') {
      const page = team.item && (await findEditedPage(own.id, question, team.item))
      return page ? [{ kind: page.fits ? 'edited-page' : 'possible-page', fields: { page } }] : []
    }
    const page = (await findPage(question, own?.id)) ?? pageOfNote((await team.notes?.(question)) ?? [], answer)
    return page ? [{ kind: page.fits ? 'page' : 'possible-page', fields: { page } }] : []
  },
}

function pageOfNote(fixes: readonly Fix[], { guide, others }: GuideAnswer): GuideAnswer['page'] {
  const note = fixes.find((fix) => isTeamNote(fix) && ![guide, ...others].some((one) => one?.id === fix.id))
  if (!note) return undefined
  const { fix: passage, problem: title } = brief(note, PASSAGE_TOKENS)
  return { id: note.id, title, passage, fits: note.band === 'known' }
}

/** The facts that a question asks for; or how the asker's repository did a task, or else another project of the team. */
export const precedents: GoalSource = {
  name: 'the history of a repository',
  async find({ precedents: known, question, ranked }) {
    const [{ folder }, goal] = [question, wordsOf(question)]
    if (folder === undefined || goal === undefined) return []
    const facts = await known.facts(folder, goal)
    if (facts) return [{ kind: 'facts', fields: { facts } }]
    const here = await known.here(folder, goal)
    const mayLookElsewhere = !here?.strong && teamGuideIn(await ranked)?.band !== 'known' && findDotGit(folder)
    const late = (): Promise<undefined> => sleep(ELSEWHERE_MS_MAX, undefined, { ref: false })
    const precedent = (mayLookElsewhere && (await Promise.race([known.elsewhere(folder, goal), late()]))) || here
    if (!precedent || !(isTask(goal) || precedent.times > 1)) return []
    const kind = precedent.strong ? 'precedent' : isWorthShowing(precedent) ? 'likely-precedent' : 'weak-precedent'
    return [{ kind, fields: { precedent } }]
  },
}
