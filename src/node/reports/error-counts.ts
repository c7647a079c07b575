import { z } from 'zod'
import { isKnownFix } from '../../answer/items/index.ts'
import { type Answer, count, type ResolveInput } from '../../answer/schemas/index.ts'
import {
  ASK_AGENT,
  BoundedMap,
  type Clock,
  DAY_MS,
  firstChars,
  isUserQuestion,
  type ItemId,
  shortHash,
} from '../../common/index.ts'
import type { Journal } from '../../common/files/index.ts'
import { redact } from '../../privacy/safety/index.ts'
import { withoutValues } from '../../privacy/shape/index.ts'
import { isComplaint } from '../../resolve/concepts/index.ts'

/* How often this node was asked about each error, by day. */

/** Days of history: this week and the previous one. */
const DAYS_KEPT = 14
/** Maximum number of distinct errors; the least recently seen is evicted. */
const ERRORS_MAX = 2_000
const MESSAGE_CHARS = 200
/**
 * Questions within this window count as one failure, because an agent's hook asks first and then the agent.
 * Milliseconds.
 */
const REPEAT_MS = 2_000
/**
 * Longest pause between two failures that counts as lost time; beyond it, presumably no one was working on the error.
 * The time from the last failure to the success was spent on the fix, and counts up to this limit. Milliseconds.
 */
const PAUSE_MS_MAX = 15 * 60_000

/** A node that has not seen an error for this long is no longer working on it. Milliseconds. */
const WORKING_MS_MAX = 30 * 60_000

/** Length of the hash of an error: 100 bits. */
export const FORM_CHARS = 20

/** The origin of a question that came with an API key, and so counts like one of a team project. */
export const BY_KEY = '*'

/** Maximum number of journal lines; each question adds one. */
export const ERROR_LINES_MAX = 20_000

export const CountedError = z.object({
  tool: z.string().max(60),
  message: z.string().max(400),
  /** Questions by day, as days since 1970. */
  days: z.record(z.string(), count),
  /** Questions with a known fix; 0 once that fix is deleted, withdrawn or failing. */
  known: count,
  /**
   * Milliseconds from the first failure to the command's success, by day, excluding long pauses. Older nodes do not
   * send it.
   */
  lost: z.record(z.string(), z.number().nonnegative()).default({}),
})
export type CountedError = z.output<typeof CountedError>

/** A journal line saying that the command with this error passes again. */
interface SolvedLine {
  readonly at: number
  readonly solved: string
}

interface Line {
  readonly at: number
  readonly tool: string
  readonly message: string
  readonly known: boolean
  /** The known fixes, unless one of them is built in. */
  readonly items?: readonly ItemId[]
  /** True when a private item answered it. */
  readonly isPrivate?: true
  /** The project in which it occurred, or `BY_KEY`. Without one, peers never learn of it. */
  readonly origin?: string | undefined
}

type ErrorCount = {
  days: Record<string, number>
  lost: Record<string, number>
  known: number
  /** `items` of the last question with a known fix. */
  items?: Line['items']
  last: number
  /** True while only private items have answered the error; its message may then reveal such an item. */
  isPrivate: boolean
  /** That of the last question. */
  origin?: Line['origin']
  /** True until the command passes. */
  isOpen: boolean
  /** When the error was first seen, as long as it keeps recurring without a known fix. Milliseconds since 1970. */
  since?: number | undefined
  /** When the command passed again without a known fix. */
  solved?: number | undefined
} & Pick<CountedError, 'message' | 'tool'>

export type IsShared = (origin: Line['origin']) => boolean

type Answered = Pick<Answer, 'problem' | 'verdict'> & {
  readonly fixes?: readonly Pick<Answer['fixes'][number], 'band' | 'id' | 'solution' | 'starter' | 'visibility'>[]
}

/** Counts of recurring errors, which outlive a restart. */
export class ErrorCounts {
  readonly #clock: Clock
  readonly #journal: Pick<Journal, 'append'>
  readonly #isConfirmed: (item: ItemId) => boolean
  /** By the hash of the error (`formOf`). */
  readonly #errors = new BoundedMap<string, ErrorCount>(ERRORS_MAX)

  constructor(clock: Clock, journal: Pick<Journal, 'append' | 'lines'>, isConfirmed: (item: ItemId) => boolean) {
    this.#clock = clock
    this.#isConfirmed = isConfirmed
    this.#journal = journal
    for (const line of journal.lines) {
      try {
        const entry = JSON.parse(line) as Line | SolvedLine
        if ('solved' in entry) this.#solve(entry)
        else this.#add(entry)
      } catch {
        // The line was truncated by a crash.
      }
    }
  }

  /** Counts an answered question, unless no error was found in it. */
  count({ fixes = [], problem, verdict }: Answered, origin?: string): void {
    if (problem === null || problem.message.trim() === '') return
    const known = fixes.filter(isKnownFix)
    const line: Line = {
      at: this.#clock.now(),
      tool: problem.tool ?? '',
      message: normalise(problem.message),
      known: known.length > 0,
      origin,
      ...(known.length > 0 && !known.some(({ starter }) => starter) ? { items: known.map(({ id }) => id) } : {}),
      ...(verdict === 'known' && fixes[0]?.visibility === 'private' ? { isPrivate: true } : {}),
    }
    if (this.#add(line)) this.#journal.append(JSON.stringify(line))
  }

  /** Errors since a day. The most frequent ones since the day `current` come first. A peer gets those for which `isShared` holds, without values. */
  since(day: number, max: number, isShared?: IsShared, current = day): readonly CountedError[] {
    const countOf = ({ days }: CountedError, from: number): number =>
      Object.entries(days).reduce((sum, [at, count]) => sum + (Number(at) >= from ? count : 0), 0)
    return [...this.#errors.values()]
      .map((one) => ({ one, asked: countOf(one, day), lately: countOf(one, current) }))
      .filter(({ asked, one }) => asked > 0 && (!isShared || (!one.isPrivate && isShared(one.origin))))
      .toSorted((a, b) => b.lately - a.lately || b.asked - a.asked)
      .slice(0, max)
      .map(({ one: { days, items, known, lost, message, tool } }) => {
        const isGone = items !== undefined && !items.some((item) => this.#isConfirmed(item))
        return { days, known: isGone ? 0 : known, lost, message: isShared ? sharedMessage(message) : message, tool }
      })
  }

  /** Records that the command that had an error passes again. */
  solved(form: string): void {
    const line = { at: this.#clock.now(), solved: form }
    if (this.#solve(line)) this.#journal.append(JSON.stringify(line))
  }

  /**
   * Returns what peers may know about an error: milliseconds since each event, or null if it did not happen recently.
   */
  about(form: string, isShared?: IsShared) {
    const found = this.#errors.get(form)
    const one = !isShared || isShared(found?.origin) ? found : undefined
    const since = (at = -Infinity, msMax = DAY_MS): number | null => {
      const ms = Math.max(0, this.#clock.now() - at)
      return ms < msMax ? ms : null
    }
    const isWorking = since(one?.last, WORKING_MS_MAX) !== null
    return {
      /** Time since this node was last asked about the error. */
      agoMs: since(one?.last),
      /** Time since this node first saw the error, if it is still working on it. */
      metMs: isWorking ? since(one?.since) : null,
      solvedMs: since(one?.solved),
    }
  }

  /** Returns false for an error that is not open. */
  #solve({ at, solved }: SolvedLine): boolean {
    const one = this.#errors.get(solved)
    if (!one?.isOpen) return false
    addLostTime(one, at)
    one.isOpen = false
    if (one.since !== undefined) one.solved = at
    one.since = undefined
    return true
  }

  /** Returns false for a repeated question. */
  #add({ at, isPrivate, items, known, message, origin, tool }: Line): boolean {
    const form = shortHash(`${tool}\n${message}`, FORM_CHARS)
    const one: ErrorCount = this.#errors.get(form) ?? {
      tool,
      message,
      days: {},
      lost: {},
      known: 0,
      last: -Infinity,
      isPrivate: true,
      isOpen: false,
    }
    if (at - one.last < REPEAT_MS && one.origin === origin) return false
    one.origin = origin
    const day = dayOf(at)
    const oldest = dayOf(this.#clock.now()) - DAYS_KEPT
    const recent = (days: Record<string, number>): Record<string, number> =>
      Object.fromEntries(Object.entries(days).filter(([other]) => Number(other) > oldest))
    one.days = recent(one.days)
    one.lost = recent(one.lost)
    if (one.isOpen && at - one.last <= PAUSE_MS_MAX) addLostTime(one, at)
    one.isOpen = true
    const isNew = one.since === undefined || at - one.last >= WORKING_MS_MAX
    one.since = known ? undefined : isNew ? at : one.since
    one.solved = undefined
    if (day > oldest) one.days[day] = (one.days[day] ?? 0) + 1
    one.known += Number(known)
    if (known) one.items = items
    one.isPrivate &&= isPrivate === true
    one.last = at
    // The map is in the order of the last question.
    this.#errors.set(form, one)
    return true
  }
}

/** Returns a counted message as peers get it. */
export const sharedMessage = (message: string): string => firstChars(withoutValues(message), MESSAGE_CHARS)

/** Adds the time since the last failure to the lost time. */
function addLostTime(one: ErrorCount, at: number): void {
  const day = dayOf(at)
  one.lost[day] = (one.lost[day] ?? 0) + Math.min(Math.max(0, at - one.last), PAUSE_MS_MAX)
}

/** Days since 1970, UTC. */
export const dayOf = (ms: number): number => Math.floor(ms / DAY_MS)

/** Normalises a message by masking what differs between occurrences: numbers and directories. */
const normalise = (message: string): string =>
  firstChars(message.replaceAll(/\s+/g, ' ').trim(), MESSAGE_CHARS)
    .replaceAll(/~(?:[\\/][\w.@~+-]+)*[\\/]|(?:[A-Za-z]:)?(?:[\\/][\w.@~+-]+)+[\\/]/g, '…/')
    .replaceAll(/\d+/g, '#')

/**
 * Returns a hash by which nodes recognise the same error without exchanging its text. The message is redacted first.
 */
export const formOf = ({ message, tool }: NonNullable<Answer['problem']>): string =>
  shortHash(`${tool ?? ''}\n${normalise(redact(message).text)}`, FORM_CHARS)

/** Returns false for the product's own questions, and for a goal or a question typed into `ask`. */
export function isFailure({ agent, text = '' }: ResolveInput, { problem }: Answer): boolean {
  if (agent !== ASK_AGENT) return isUserQuestion(agent)
  return Boolean(problem?.tool ?? problem?.type ?? problem?.code) || text.includes('\n') || isComplaint(text)
}
