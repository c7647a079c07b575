import { firstLine } from '../../answer/render/index.ts'
import { readGitFixes } from '../../capture/index.ts'
import { firstChars, oneLine } from '../../common/index.ts'
import { findRunningNode } from '../client.ts'
import type { Flags } from '../commands.ts'
import { findUnknown, type LearnedFix, type PastFinding, pastFindings, saveLearned } from '../learning.ts'
import { counted, out, plain, say, show } from '../print.ts'
import { answerTo, isAtTerminal } from '../text-editor.ts'

/** Yields the fixes in past agent sessions and in this project's Git history. */
async function* allPast(): AsyncGenerator<PastFinding> {
  yield* pastFindings()
  for (const one of await readGitFixes(process.cwd())) yield { ...one, agent: 'git history', session: 0 }
}

export async function learn(flags: Flags<'learn'>): Promise<number> {
  const node = await findRunningNode(flags)
  const { found, known, skipped } = await findUnknown(node, allPast())
  if (!flags.json) printFound(found, known)
  const wanted = flags.yes ? found : isAtTerminal() && !flags.json ? await chosen(found) : []
  const kept = await saveLearned(node, wanted, skipped)
  for (const line of skipped) say(`skipped ${plain(line)}`)
  const shown = found.map(({ agent, command, problem, words }) => ({ agent, command, problem, fix: words }))
  return show(flags, { schema: 1, found: shown, known, kept }, () => {
    if (kept.length > 0) return `kept ${fixes(kept.length)}: ${kept.join(', ')}`
    if (wanted.length > 0) return 'nothing was saved'
    return found.length > 0 ? 'nothing was saved; to save all: mcp-swarm learn --yes' : ''
  })
}

const COMMAND_CHARS = 60

const fixes = (count: number): string => counted(count, 'fix', 'fixes')

function printFound(found: readonly LearnedFix[], known: number): void {
  const more = known > 0 ? `; ${known} known already` : ''
  out(`${fixes(found.length)} found in past sessions of agents and in the history of this project${more}`)
  for (const [at, { agent, command, problem, whyPrivate, words }] of found.entries()) {
    if (whyPrivate && whyPrivate !== found[at - 1]?.whyPrivate) out(whyPrivate)
    const failed = command === '' ? '' : `${firstChars(oneLine(command), COMMAND_CHARS)}: `
    out(`${String(at + 1).padStart(3)}  ${failed}${firstLine(problem, 100)}`)
    out(`     fixed by ${plain(words)}  (${agent})`)
  }
}

/** Asks which fixes to keep: numbers, `all`, or none. */
async function chosen(found: readonly LearnedFix[]): Promise<readonly LearnedFix[]> {
  if (found.length === 0) return []
  const answer = await answerTo('save which? [all, or numbers such as 1 3; Enter for none] ')
  return selected(found, answer ?? '') ?? chosen(found)
}

/** Returns the entries that an answer selects; undefined if it is not understood. */
export function selected<One>(all: readonly One[], answer: string): readonly One[] | undefined {
  if (/^\s*all\s*$/i.test(answer)) return all
  if (!/^(?:[\d\s,]*|\s*n(?:o|one)?\s*)$/i.test(answer)) return undefined
  return all.filter((_one, at) => answer.split(/[\s,]+/).includes(String(at + 1)))
}
