import { basename } from 'node:path'
import { firstLine } from '../answer/render/index.ts'
import type { PastRun } from '../capture/index.ts'
import { obstaclesIn } from '../capture/recorder/index.ts'
import { findRoot } from '../repository/index.ts'
import { type Common, findRunningNode } from './client.ts'
import { findUnknown, type LearnedFix, pastFindings, saveLearned } from './learning.ts'
import { counted, dim, joinLines, out, paint, plain } from './print.ts'
import { isAtTerminal, isWanted } from './text-editor.ts'

/* The end of `connect`: reads the past sessions of the machine's agents, and shows what was most useful in them. */

const SHOWN_MAX = 3
const LINE_CHARS = 100
const QUESTION = '\nRead the past sessions of your agents? What is found stays on this machine.'

interface Highlight {
  readonly kind: 'flaky' | 'recurs' | 'works'
  readonly what: string
  readonly evidence: string
  /** The sessions or runs that it has cost. */
  readonly weight: number
}

const inProject = (folder: string | undefined): string => (folder ? `, in ${basename(findRoot(folder))}` : '')

function waysIn(found: readonly LearnedFix[]): readonly Highlight[] {
  return found.map(({ folders, problem, sessions, words }) => ({
    kind: 'works',
    what: words,
    evidence: `ended "${firstLine(problem, LINE_CHARS)}" in ${counted(sessions.size, 'session')}${inProject([...folders.values()][0])}`,
    weight: sessions.size,
  }))
}

function recurringIn(runs: readonly PastRun[], fixed: ReadonlySet<string>): readonly Highlight[] {
  return obstaclesIn(runs, fixed).map(({ failures, message, sessions }) => {
    const last = runs.findLast(({ errors }) => errors?.some((one) => one.message === message))
    const evidence = `stopped an agent ${failures} times in ${sessions} sessions${inProject(last?.cwd)}`
    return { kind: 'recurs', what: firstLine(message, LINE_CHARS), evidence, weight: sessions }
  })
}

function flakyIn(runs: readonly PastRun[]): readonly Highlight[] {
  const all = runs.flatMap(({ cwd, recovered }) => recovered.map((name) => ({ name, place: inProject(cwd) })))
  return [...Map.groupBy(all, ({ name, place }) => name + place).values()].flatMap(([first, ...more]) => {
    if (!first || more.length === 0) return []
    const evidence = `${more.length + 1} times it failed, and then passed with nothing changed${first.place}`
    return { kind: 'flaky', what: firstLine(first.name, LINE_CHARS), evidence, weight: more.length + 1 }
  })
}

/** Returns the best of each kind first, then the second best. */
const bestOf = (...kinds: readonly (readonly Highlight[])[]): readonly Highlight[] =>
  kinds
    .flatMap((some) => some.toSorted((a, b) => b.weight - a.weight).map((one, rank) => ({ one, rank })))
    .toSorted((a, b) => a.rank - b.rank || b.one.weight - a.one.weight)
    .slice(0, SHOWN_MAX)
    .map(({ one }) => one)

/** Asks at a terminal; elsewhere it only names `learn`. */
export async function offerFirstLook(flags: Common): Promise<void> {
  if (!isAtTerminal()) return out('To use what your agents found out in past sessions: mcp-swarm learn')
  const node = await findRunningNode(flags).catch(() => undefined)
  if (!node || !(await isWanted(QUESTION))) return out('To read them later: mcp-swarm learn')
  const runs: PastRun[] = []
  let count = 0
  const noted = (some: readonly PastRun[]): void => {
    runs.push(...some)
    count += 1
  }
  const { found, skipped } = await findUnknown(node, pastFindings(noted))
  // Only ways are saved unread: a fix may rest on a coincidence.
  const ways = found.filter(({ fix }) => 'tags' in fix)
  const kept = await saveLearned(
    node,
    ways.map((one) => ({ ...one, whyPrivate: one.whyPrivate || 'not shared yet' })),
    skipped,
  )
  const best = bestOf(waysIn(ways), recurringIn(runs, new Set(ways.map(({ problem }) => problem))), flakyIn(runs))
  const fixes = found.length - ways.length
  out(
    joinLines(
      count === 0
        ? 'No past session was found.'
        : `Read ${counted(count, 'session')}${best.length > 0 ? ':' : ', and found nothing that keeps stopping your agents.'}`,
      ...best.map(
        ({ evidence, kind, what }) =>
          `  ${paint('bold', kind.padEnd(6))}  ${plain(what)}\n${dim(`          ${plain(evidence)}`)}`,
      ),
      kept.length > 0 &&
        `Saved ${counted(kept.length, 'way')} for your agents, on this machine only: mcp-swarm knowledge list --tag way`,
      fixes > 0 && `To review ${counted(fixes, 'possible fix', 'possible fixes')}: mcp-swarm learn`,
      'When a command fails: mcp-swarm why -- COMMAND',
    ),
  )
}
