import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Fix } from '../../answer/schemas/index.ts'
import {
  type Clock,
  DAY_MS,
  type ItemId,
  joinLines,
  narrowest,
  orUndefined,
  RecentMap,
  shortHash,
  type Visibility,
  WAY_TAG,
} from '../../common/index.ts'
import type { ItemView } from '../../knowledge/items/index.ts'
import type { Ask } from '../../node/engine/index.ts'
import {
  findMainFolder,
  findProject,
  findRoot,
  listEdits,
  readTimes,
  resolveProjectLinks,
} from '../../repository/index.ts'
import { type Problem, shortenedOutput } from '../../resolve/index.ts'
import type { CaptureBoundary, CommandRun } from '../capture.ts'
import type { Command } from '../steps.ts'
import { Attempts, errorIn, type WayAttempt } from './attempts.ts'
import { callIn, type ProgramCall } from './call.ts'
import {
  FORM_CHARS_MAX,
  hasFailingForm,
  hasWorkingForm,
  holdsEverywhere,
  isGone,
  keyOf,
  type Way,
} from './difference.ts'
import { formOfHabit } from './habits.ts'
import { AGREED_TAG, fixOfWay, wayIn } from './item.ts'
import type { WayResults } from './results.ts'

/* Learns which form of a command works where another fails, and tells later sessions. Each way is an item. */

/** Further sessions report no outcome, because each is a record on every node. */
const REPORTS_MAX = 5
const BRIEFING_MAX = 3
/** Sessions from which a slip of quoting is a habit. */
const HABIT_SESSIONS_MIN = 3
const LISTED_MAX = 100
/** Time for which the ways of a project are not looked up again. Milliseconds. */
const FRESH_MS = 2_000
const SESSIONS_MAX = 200
/** Part of an output that is kept for the item. */
const OUTPUT_CHARS = 16 * 1024

interface Parts {
  readonly ask: Ask
  readonly boundary: CaptureBoundary
  readonly results: WayResults
  readonly clock: Clock
  /** Called when a way has ended the failure of a command. */
  readonly ended: (ran: CommandRun, item: ItemId) => void
  /** The setting `share.visibility`. */
  readonly visibility: Visibility
  /** Returns the folders whose settings apply to a failure; undefined unless `capture` is on in all of them. */
  readonly foldersOf: (ran: CommandRun & { readonly output: string }) => Promise<readonly string[] | undefined>
}

interface FailedForm {
  readonly ran: CommandRun
  readonly output: string
  readonly isScratch: boolean
}

type Proved = WayAttempt<FailedForm> & { readonly way: Way }

interface Known extends Way {
  readonly item: ItemId
  readonly isAgreed: boolean
  /** Sessions that have found it, as far as this node knows. */
  readonly sessions: number
}

/** One line for an agent or a person. */
export interface WayAdvice {
  readonly item: ItemId
  readonly text: string
  readonly way?: Way
  /** The way has ended this very error before. */
  readonly isSameError?: boolean
}

export class Ways {
  readonly #parts: Parts
  readonly #attempts = new RecentMap<string, Attempts<FailedForm>>(SESSIONS_MAX)
  readonly #known = new RecentMap<string, { readonly at: number; readonly ways: Promise<readonly Known[]> }>(
    SESSIONS_MAX,
  )

  constructor(parts: Parts) {
    this.#parts = parts
  }

  /** Returns the agreed ways of a project and of this machine whose failing form mostly fails here. */
  async briefing(cwd: string): Promise<readonly WayAdvice[]> {
    const root = rootOf(cwd)
    const ways = (await this.#waysOf(root)).filter((way) => this.#isUsual(root, way))
    const byForm = Map.groupBy(ways, (way) => keyOf(way).split('\n')[0])
    return [...byForm.values()].flatMap((all) => adviceOf(all.slice(0, 1)) ?? []).slice(0, BRIEFING_MAX)
  }

  async all(cwd: string): Promise<readonly WayAdvice[]> {
    return (await this.#waysOf(rootOf(cwd))).flatMap((way) => adviceOf([way]) ?? [])
  }

  /** Returns the agreed way for a command whose form has not passed here lately. */
  async before(ran: CommandRun): Promise<WayAdvice | undefined> {
    const root = rootOf(ran.cwd)
    return adviceOf((await this.#waysFor(root, ran)).filter((way) => this.#isUsual(root, way, 0)))
  }

  /** Returns the way that has ended such a failure before. `known`: the fixes that are known for its error. */
  async after(
    ran: Command,
    printed: string,
    problem: Problem,
    known: readonly Fix[],
  ): Promise<WayAdvice | undefined> {
    const { results } = this.#parts
    const [root, call, read] = [rootOf(ran.cwd), callIn(ran), errorIn(printed, problem)]
    if (!call || !read) return undefined
    const ways = (await this.#waysFor(root, ran)).filter((way) => !way.quotes && !isGone(way, call, read.message))
    const seen = ways.filter((way) => results.of(root, way).errors.includes(read.error))
    const same = adviceOf([...seen, ...statedIn(known, call)].filter((way) => !results.of(root, way).isGone))
    return same ? { ...same, isSameError: true } : adviceOf(ways.filter((way) => this.#isUsual(root, way)))
  }

  /** Records a failure. */
  async failed(ran: CommandRun, printed: string, problem: Problem): Promise<void> {
    const { clock, results } = this.#parts
    const [root, call, read] = [rootOf(ran.cwd), callIn(ran), errorIn(printed, problem)]
    if (!read || ran.isLate) return
    // Copied, because a slice of a string keeps the whole log in memory.
    const { error, message, output } = structuredClone({
      ...read,
      output: shortenedOutput(printed, problem, OUTPUT_CHARS),
    })
    const failure = { ran, output, isScratch: call !== undefined && isScratch(ran, call) }
    const attempt = { ran, message, error, failure, at: ran.endedAt ?? clock.now() }
    await this.#attemptsOf(ran).failed(attempt, isEditedBefore(ran))
    for (const way of await this.#waysOf(root)) if (call && isGone(way, call, message)) this.#drop(root, way)
    if (ran.mode !== 'off')
      for (const way of await this.#waysFor(root, ran)) results.add(root, way, { hasPassed: false })
  }

  /** Records a command whose result is unclear. */
  stepped(ran: CommandRun): void {
    this.#attemptsOf(ran).ran(ran.command)
  }

  /** Records a success, and returns the ways that it has shown for the first time. */
  async passed(ran: CommandRun): Promise<readonly WayAdvice[]> {
    const root = rootOf(ran.cwd)
    const proved = !ran.isLate && this.#attemptsOf(ran).passed(ran, isEditedBefore(ran))
    this.stepped(ran)
    if (ran.mode !== undefined) return []
    for (const way of await this.#waysFor(root, ran)) this.#parts.results.add(root, way, { hasPassed: true })
    const saved: WayAdvice[] = []
    for (const found of (await proved) || []) if (isProof(found, ran)) saved.push(...(await this.#keep(root, found)))
    return saved
  }

  /** Counts a session for a known way, or saves a new one. */
  async #keep(root: string, { error, failure, way }: Proved): Promise<readonly WayAdvice[]> {
    const { boundary, foldersOf, results } = this.#parts
    const { output, ran } = failure
    const folders = await foldersOf({ ...ran, output })
    if (!folders) return []
    const place = { folders, isKept: ran.isKept }
    const known = (await this.#waysOf(root)).find((one) => keyOf(one) === keyOf(way))
    const fix = fixOfWay(way, output, ran.project)
    const visibility = narrowest([fix.visibility, ran.visibility ?? 'swarm', this.#parts.visibility])
    const about = { visibility, project: ran.project, agent: ran.agent, source: 'capture' } as const
    const saved = known ? undefined : await boundary.save({ ...fix, ...about }, place)
    const item = known?.item ?? saved?.id
    // Someone has deleted this way before.
    if (!item || saved?.kept) return []
    const session = shortHash(this.#sessionOf(ran), 12)
    const isNew = !results.of(root, way).sessions.includes(session)
    results.add(root, way, { way, item, session, error })
    this.#parts.ended(ran, item)
    if (isNew && known?.isAgreed === false) await boundary.amend(item, { tags: [WAY_TAG, AGREED_TAG] }, place)
    if (isNew && (known?.sessions ?? 0) < REPORTS_MAX)
      await boundary.report({ of: item, result: 'worked', verified: true, agent: ran.agent }, place)
    this.#known.clear()
    return saved
      ? [
          {
            item,
            text: `mcp-swarm kept${way.quotes ? ':' : ' that'} ${textOf(way)} Undo: mcp-swarm knowledge delete ${item}`,
          },
        ]
      : []
  }

  #drop(root: string, way: Known): void {
    this.#parts.results.add(root, way, { isGone: true })
    this.#known.clear()
  }

  /** Returns whether sessions agree on a way, and its failing form has mostly failed here. */
  #isUsual(root: string, way: Known, passesMax = 0.5): boolean {
    const { results, sessions } = this.#parts.results.of(root, way)
    if (way.quotes && sessions.length < HABIT_SESSIONS_MIN) return false
    return way.isAgreed && results.filter(Boolean).length <= passesMax * Math.max(0, results.length - 1)
  }

  async #waysFor(root: string, ran: Command): Promise<readonly Known[]> {
    return (await this.#waysOf(root)).filter((way) => formIn(way, ran) === 'fails')
  }

  /** Returns the ways of a project and of this machine, the best supported first. */
  #waysOf(root: string): Promise<readonly Known[]> {
    const now = this.#parts.clock.now()
    const last = this.#known.get(root)
    if (last && now - last.at < FRESH_MS) return last.ways
    const ways = this.#lookUp(root)
    this.#known.set(root, { at: now, ways })
    return ways
  }

  async #lookUp(root: string): Promise<readonly Known[]> {
    const { ask, results } = this.#parts
    const own = results.all(root).map(async ({ item, way }) => {
      // A person may have deleted or edited it.
      const view = item && (await ask('get', item).catch(() => undefined))
      return view ? knownIn(view, way) : []
    })
    const listed = async (filter: { home: string } | { visibility: 'private' }) => {
      // The list refuses a tag that no item has.
      const page = await ask('list', { tag: [WAY_TAG], limit: LISTED_MAX, ...filter }).catch(() => undefined)
      const ways = page?.items.flatMap((view) => knownIn(view)) ?? []
      return ways.filter((way) => holdsEverywhere(way) === 'visibility' in filter)
    }
    const team = findProject(root).then((project) => (project === undefined ? [] : listed({ home: project })))
    const all = (await Promise.all([team, listed({ visibility: 'private' }), ...own])).flat()
    const ways = Map.groupBy(all, keyOf)
      .values()
      .flatMap((same) => {
        const [way] = same
        if (!way || results.of(root, way).isGone) return []
        // Two machines may have saved one way before they met.
        const isAgreed = same.some((one) => one.isAgreed || one.author !== way.author)
        return [{ ...way, isAgreed, sessions: Math.max(way.sessions, results.of(root, way).sessions.length) }]
      })
    return ways.toArray().toSorted((a, b) => b.sessions - a.sessions)
  }

  /** The commands of a person on one day count as a session. */
  #sessionOf({ session }: CommandRun): string {
    return session ?? String(Math.floor(this.#parts.clock.now() / DAY_MS))
  }

  #attemptsOf(ran: CommandRun): Attempts<FailedForm> {
    const key = `${findRoot(ran.cwd)}\n${this.#sessionOf(ran)}`
    const attempts = this.#attempts.get(key) ?? new Attempts()
    this.#attempts.set(key, attempts)
    return attempts
  }
}

const rootOf = (cwd: string): string => findMainFolder(findRoot(resolveProjectLinks(cwd)))

/** Returns a function that tells whether a file was edited between a time and the start of a command. */
const isEditedBefore =
  ({ cwd, startedAt = Infinity }: CommandRun) =>
  async (since: number): Promise<boolean> => {
    const root = findRoot(cwd)
    return (await readTimes(root, await listEdits(root))).some(({ at }) => at > since && at < startedAt)
  }

/** An agent's sandbox may have made the difference, and only a way of the machine outlasts a scratch script. */
const isProof = ({ failure, way: { isOfMachine } }: Proved, passed: CommandRun): boolean =>
  passed.isUnsandboxed === failure.ran.isUnsandboxed && (isOfMachine || !failure.isScratch)

/** Returns whether a call runs a script that its session has written. No later session has it. */
function isScratch({ cwd, sessionSince = Infinity }: CommandRun, { launcher, tool }: ProgramCall): boolean {
  const file = launcher.length > 0 || tool.includes('/') ? orUndefined(() => statSync(resolve(cwd, tool))) : undefined
  return file?.isFile() === true && file.birthtimeMs > sessionSince
}

/** Returns the way of an item, if an agent may see it unasked. `own` stands in for a shape that has lost a value. */
function knownIn(view: ItemView, own?: Way): readonly (Known & { readonly author: string })[] {
  if (view.newer || !view.trust.confirmed || view.suspicious.length + view.destructive.length > 0) return []
  const stated = view.origin?.retired === undefined ? wayIn(view) : undefined
  const way = stated && (isWhole(stated) ? stated : own)
  const isAgreed = view.tags?.includes(AGREED_TAG) ?? false
  return way
    ? [{ ...way, item: view.id, isAgreed, author: view.writtenBy, sessions: view.trust.evidence.worked }]
    : []
}

/** Returns false if a form has lost a value, or would not fit into one quoted line. */
const isWhole = ({ fails, works }: Way): boolean =>
  [fails, works].every((form) => form.length <= FORM_CHARS_MAX && !/[\n`<]/.test(form))

export const briefingOf = (ways: readonly WayAdvice[]): string | undefined =>
  ways.length > 0 ? joinLines('mcp-swarm, from earlier sessions:', ...ways.map(({ text }) => `- ${text}`)) : undefined

/** Returns which form of a way a command has, if any. */
export function formIn(way: Way, ran: Command): 'fails' | 'works' | undefined {
  if (way.quotes) return formOfHabit(way.quotes, ran.command)
  const call = callIn(ran)
  return call && (hasFailingForm(way, call) ? 'fails' : hasWorkingForm(way, call) ? 'works' : undefined)
}

const textOf = ({ fails, quotes, works }: Way): string =>
  quotes
    ? `Quote arguments that have \`${quotes}\`: the shell here refuses them otherwise.`
    : `\`${works}\` worked here where \`${fails}\` failed.`

/** Returns the ways among known fixes that are about a call. */
const statedIn = (known: readonly Fix[], call: ProgramCall): readonly (Way & Pick<Known, 'item'>)[] =>
  known.flatMap((fix) => {
    const way = fix.suspicious.length + fix.destructive.length === 0 && wayIn(fix)
    return way && isWhole(way) && hasFailingForm(way, call) ? [{ ...way, item: fix.id }] : []
  })

/** Like `Ways.after`, without a log of commands. */
export function adviceAmong(ran: Command, known: readonly Fix[]): WayAdvice | undefined {
  const call = callIn(ran)
  const advice = call && adviceOf(statedIn(known, call))
  return advice && { ...advice, isSameError: true }
}

/** A way of the project says more than one of the machine. */
function adviceOf(ways: readonly (Way & Pick<Known, 'item'>)[]): WayAdvice | undefined {
  const way = ways.find(({ isOfMachine }) => !isOfMachine) ?? ways[0]
  return (
    way && {
      item: way.item,
      text: textOf(way),
      way: { fails: way.fails, works: way.works, isOfMachine: way.isOfMachine, quotes: way.quotes },
    }
  )
}
