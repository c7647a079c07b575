import type { FailureFinding, FailureQuestion } from '../../answer/index.ts'
import { changedForAgent, fixForHook, notesForHook } from '../../answer/render/index.ts'
import { isTrivial, wayIn } from '../../capture/index.ts'
import type { HookEvent, HookFailure } from './call.ts'
import type { HookText } from './session.ts'

/* Turns a hook's failure into a question, and chooses the findings that an agent gets without having asked. */

/** Known fixes for one error that are shown one after the other; `run` prints as many. */
const KNOWN_MAX = 3

export function questionOf(event: HookEvent, command: string | undefined, failure: HookFailure): FailureQuestion {
  // With an exit code, any output counts as an error. Output of trivial commands such as `git` is just a result, and
  // needs no fix.
  const exitCode = failure.isSure && !isTrivial(command ?? '') ? event.exit_code || 1 : undefined
  return { text: failure.output, command, exitCode, limit: KNOWN_MAX, strict: true, via: 'api', agent: 'hook' }
}

export const briefed = (item: string): string => `briefed ${item}`

type HasSeen = (key: string) => boolean

/** A session hears of a way once. After a briefing, only its own error is worth a reminder. */
export function wayText(way: Partial<FailureFinding>, hasSeen: HasSeen): HookText {
  const [{ isSameError, text }, item] = [way, way.item ?? '']
  const isKnown = hasSeen(item) || (hasSeen(briefed(item)) && !isSameError)
  return { text: isKnown ? undefined : `mcp-swarm: ${text}`, shows: [item] }
}

/** Returns the texts for the findings that a session has not seen. `isAgain`: it has had this failure before. */
export function textsFor(
  findings: readonly FailureFinding[],
  hasSeen: HasSeen,
  isAgain = false,
): readonly HookText[] {
  const others = findings.flatMap((one): HookText | [] => {
    if (one.kind === 'way') return wayText(one, hasSeen)
    const text = one.fields ? changedForAgent(one.fields) || notesForHook(one.fields) : one.text
    return text && !isAgain && !hasSeen(text) ? { text, shows: [text] } : []
  })
  // A way has its own wording.
  const fixes = findings.filter(({ fix }) => fix && !wayIn(fix))
  const chosen = Map.groupBy(fixes, ({ error }) => error)
    .values()
    .flatMap((some) => nextFixes(some, hasSeen, isAgain))
  const texts = chosen.map(({ fix, from }) => ({
    text: fix && fixForHook(fix, from?.receipt ?? null),
    shows: [fix?.id ?? ''],
  }))
  return [...others, ...texts].filter(({ text }) => text)
}

/** Returns the best fix for an error, or the next one when the failure has come again. */
function nextFixes(all: readonly FailureFinding[], hasSeen: HasSeen, isAgain: boolean): readonly FailureFinding[] {
  const unseen = all.filter(({ item = '' }) => !hasSeen(item))
  const [first] = unseen
  if (!first || (first !== all[0] && !isAgain)) return []
  // A note has no commands, so the first fix comes with it.
  return first.fix?.solution ? [first] : [first, ...unseen.filter(({ fix }) => fix?.solution).slice(0, 1)]
}
