import type { FailureFinding, FailureQuestion } from '../../answer/index.ts'
import { changedForAgent, fixForHook, notesForHook, testsForHook } from '../../answer/render/index.ts'
import type { Fix } from '../../answer/schemas/index.ts'
import { briefingOf, isTrivial, type WayAdvice, wayIn } from '../../capture/index.ts'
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

/** What decides whether a session gets a finding. */
export interface Listener {
  hasSeen(key: string): boolean
  /** Returns true for advice that sessions have not followed with success. */
  isQuiet(id: string): boolean
  /** It has had this failure before. */
  readonly isAgain?: boolean
  /** It tests the hook, and so gets built-in fixes too. */
  readonly isTest?: boolean
}

const briefed = (item: string): string => `briefed ${item}`

const adviceOfWay = (
  kind: string,
  { item, text: title, way }: Pick<FailureFinding, 'isSameError' | 'item' | 'text' | 'way'>,
) => ({ kind, id: item ?? '', item, title, way })

export function briefingText(all: readonly WayAdvice[], { hasSeen, isQuiet }: Listener): HookText {
  const ways = all.filter(({ item }) => !isQuiet(item) && !hasSeen(briefed(item)))
  return {
    text: briefingOf(ways),
    shows: ways.map(({ item }) => briefed(item)),
    advice: ways.map((way) => adviceOfWay('briefing', way)),
  }
}

/** A session hears of a way once. After a briefing, only its own error is worth a reminder. */
export function wayText(
  way: Pick<FailureFinding, 'isSameError' | 'item' | 'text' | 'way'>,
  { hasSeen, isQuiet }: Listener,
): HookText {
  const item = way.item ?? ''
  const isSilent = hasSeen(item) || isQuiet(item) || (hasSeen(briefed(item)) && !way.isSameError)
  return { text: isSilent ? undefined : `mcp-swarm: ${way.text}`, shows: [item], advice: [adviceOfWay('way', way)] }
}

/** Returns the texts for the findings that an agent cannot know, and that its session has not seen. */
export function textsFor(findings: readonly FailureFinding[], listener: Listener): readonly HookText[] {
  const { hasSeen, isAgain, isQuiet, isTest } = listener
  const others = findings.flatMap((one): HookText | [] => {
    const { fields, isDoubtful, kind, text: line } = one
    // The command may have failed for another reason than the one that the way ends.
    if (kind === 'way') return one.isSameError ? wayText(one, listener) : []
    if (one.tests) return verdictText(one, listener)
    if (kind === 'job') return []
    const text = fields ? changedForAgent(fields) || notesForHook(fields) : line
    return text && !isAgain && !isDoubtful && !hasSeen(text)
      ? { text, shows: [text], advice: [{ kind, id: text }] }
      : []
  })
  // An agent knows general advice itself, and a way has its own wording.
  const isNews = (fix: Fix): boolean =>
    (!fix.starter || isTest || Boolean(fix.evidence.worked)) && !wayIn(fix) && !isQuiet(fix.id)
  const fixes = findings.filter(({ fix }) => fix && isNews(fix))
  const chosen = Map.groupBy(fixes, ({ error }) => error)
    .values()
    .flatMap((some) => nextFixes(some, listener))
  const texts = chosen.flatMap(({ fix, from }) => (fix ? [fixText(fix, from?.receipt ?? null)] : []))
  return [...others, ...texts].filter(({ text }) => text)
}

/** An agent hears each excuse once, and nothing about failures that are its own. */
function verdictText({ fields = {}, tests = [] }: FailureFinding, { hasSeen }: Listener): HookText {
  const shows = tests.flatMap(({ isNews, name, verdict }) => (isNews ? `${verdict} ${name}` : []))
  const text = shows.every((key) => hasSeen(key)) ? undefined : testsForHook(fields)
  return { text, shows, advice: [{ kind: 'verdict', id: 'verdict' }] }
}

function fixText(fix: Fix, receipt: string | null): HookText {
  const { file, id, solution, title } = fix
  const commands = solution?.commands?.map(({ run }) => run)
  const advice = file ? { kind: 'page', title: `${file}: ${title}` } : { kind: 'fix', title, item: id }
  return { text: fixForHook(fix, receipt), shows: [id], advice: [{ ...advice, id, commands }] }
}

/** Returns the best fix for an error, or the next one when the failure has come again. */
function nextFixes(all: readonly FailureFinding[], { hasSeen, isAgain }: Listener): readonly FailureFinding[] {
  const unseen = all.filter(({ item = '' }) => !hasSeen(item))
  const [first] = unseen
  if (!first || (first !== all[0] && !isAgain)) return []
  // A note has no commands, so the first fix comes with it.
  return first.fix?.solution ? [first] : [first, ...unseen.filter(({ fix }) => fix?.solution).slice(0, 1)]
}
