import { adviceAmong, bareCommand, isTrivial } from '../../capture/index.ts'
import { describeBranchChanges } from '../../capture/runs/index.ts'
import { isUserQuestion } from '../../common/index.ts'
import { addOrigins } from '../../repository/origin/index.ts'
import { compareWithPages, readPageFixes } from '../../repository/pages/index.ts'
import { readStack } from '../../repository/stack/index.ts'
import { isForOtherStack, readGoal } from '../../resolve/guide/index.ts'
import { answerFromPages, problemView } from '../items/index.ts'
import type { Fix } from '../schemas/index.ts'
import { type FailureSource, fixesIn } from './finding.ts'

/* The sources of the answer to a failure. `answer.ts` lists them, and says what goes first. */

export const teamFixes: FailureSource = {
  name: "the team's fixes",
  isNeeded: true,
  async find({ clones, question, ranked }) {
    const answer = await addOrigins(await ranked, question, (key) => clones?.find(key))
    return fixesIn(answer, ({ band, starter }) => (starter ? undefined : band === 'known' ? 'team' : 'match'))
  },
}

export const builtInFixes: FailureSource = {
  name: 'the built-in fixes',
  isNeeded: true,
  async find({ problem, question: { folder, text = '' }, ranked }) {
    // A printed error shows its own stack, which need not be the project's.
    const { detail, primary } = await problem
    const goal = detail.typed.length > 0 ? text : primary?.language && `${primary.tool} ${primary.language}`
    const stack = folder !== undefined && goal ? await readStack(folder) : []
    const fits = ({ band, title }: Fix): boolean =>
      band === 'known' || stack.length === 0 || !isForOtherStack(title, readGoal({ goal: goal ?? '', stack }))
    return fixesIn(await ranked, (fix) => (fix.starter && fits(fix) ? 'built-in' : undefined))
  },
}

/** A page that was exported from an item speaks only if someone has edited it, and then replaces the item. */
export const pageFixes: FailureSource = {
  name: 'the pages of a repository',
  async find({ problem, question, ranked, team }) {
    const pages = await readPageFixes(question.folder, question.agent === 'hook' || question.via === 'mcp')
    const comparing = compareWithPages(await ranked, pages, team.item)
    const [isSame, read] = await Promise.all([comparing, problem])
    const whole = pages.fixes.size > 0 && answerFromPages(read, question, { ...pages, isSame })
    const quoting = !(whole && whole.fixes.length > 0) && pages.quoting(read)
    const answer = quoting ? answerFromPages(read, question, { ...quoting, isSame }) : whole
    if (!answer) return []
    const isEdited = (id: Fix['id']): boolean => isSame.get(pages.fixes.get(id)?.of) === false
    const found = fixesIn(await addOrigins(answer, question, () => undefined), ({ id }) =>
      isEdited(id) ? 'edited-page' : 'page',
    )
    const outdated = isSame.entries().filter(([, same]) => !same)
    return [...outdated.map(([item]) => ({ kind: 'outdated', item, isOfItem: true }) as const), ...found]
  },
}

/** Compares with the last success in the log of commands, or else with the default branch. */
export const changes: FailureSource = {
  name: 'the changes of a repository',
  async find({ comparison, problem: reading, question, ranked, team }) {
    const { agent, command = '', folder: cwd, place, project, text: output = '' } = question
    if (cwd === undefined || !isUserQuestion(agent) || (command !== '' && isTrivial(command))) return []
    const problem = problemView(await reading) ?? (await ranked).problem
    if (problem === null) return []
    const failed = { command, cwd, output, problem }
    const {
      isDoubtful,
      unlinked = [],
      upgrade,
      ...changed
    } = await (comparison && place
      ? comparison.changed(failed, place, agent === 'hook')
      : describeBranchChanges(failed))
    if (changed.since === undefined) return []
    const found = await Promise.all(
      (upgrade ? [upgrade] : unlinked).map(async (one) => {
        const [all = [], { fixes }] = await Promise.all([team.needed?.(one, project), ranked])
        const needed = all.filter((fix) => !fixes.some(({ band, id }) => id === fix.id && band === 'known'))
        return { notes: [], ...one, needed }
      }),
    )
    // That others needed a fix after an upgrade is a fact, also if nothing links it to this error.
    const shown = found.find(({ needed }) => upgrade !== undefined || needed.length > 0)
    const fields = { ...changed, ...(shown && { upgrade: shown }) }
    return [{ kind: 'change', fields, isDoubtful: isDoubtful && !shown?.needed.length }]
  },
}

export const ways: FailureSource = {
  name: 'the ways',
  async find({ problem, question: { command, folder, text = '' }, ranked, ways: known }) {
    if (command === undefined || folder === undefined) return []
    const ran = { command: bareCommand({ command, cwd: folder }).command, cwd: folder }
    const stated = (await ranked).fixes.filter(({ band }) => band === 'known')
    const advice = known ? await known.after(ran, text, await problem, stated) : adviceAmong(ran, stated)
    return advice ? [{ kind: 'way', ...advice }] : []
  },
}

export const peers: FailureSource = {
  name: 'the errors of other nodes',
  async find({ question, ranked, team }) {
    const fields = await team.peers?.(await ranked, question.origin)
    return fields?.elsewhere || fields?.lease ? [{ kind: 'peers', fields }] : []
  },
}
