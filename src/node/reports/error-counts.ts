import { z } from 'zod'
import { isKnownFix, shortenedQuestion } from '../../answer/items/index.ts'
import { type Answer, count, type ResolveInput } from '../../answer/schemas/index.ts'
import {
  ASK_AGENT,
  type Clock,
  DAY_MS,
  firstChars,
  isUserQuestion,
  type ItemId,
  shortHash,
} from '../../common/index.ts'
import { redact, redactOutput } from '../../privacy/safety/index.ts'
import { withoutValues } from '../../privacy/shape/index.ts'
import { isComplaint } from '../../resolve/concepts/index.ts'
import type { Table } from '../storage/index.ts'

/* How often this node was asked about each error, by day. */

/** Days of history: this week and the previous one. */
const DAYS_KEPT = 14
const MESSAGE_CHARS = 200
const SAMPLE_CHARS = 2_000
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

/** The last occurrences of an error, which say who works on it. */
const RECENT_MAX = 100

export const CountedError = z.object({
  tool: z.string().max(60),
  message: z.string().max(400),
  /** Questions by day, as days since 1970. */
  days: z.record(z.string(), count),
  /** An occurrence with its values. Peers never get it. */
  sample: z.string().optional(),
  /** Questions with a known fix, at least 1 if one came later; 0 once it is deleted, retired, withdrawn or failing. */
  known: count,
  /**
   * Milliseconds from the first failure to the command's success, by day, excluding long pauses. Older nodes do not
   * send it.
   */
  lost: z.record(z.string(), z.number().nonnegative()).default({}),
})
export type CountedError = z.output<typeof CountedError>

/** Says that the command with an error passes again. */
interface Solved {
  readonly at: number
  readonly solved: string
}

/** Says which known fixes an error has, when that has changed without a question. */
interface Fixed {
  readonly at: number
  readonly fixed: string
  readonly items: readonly ItemId[]
  /** True if other nodes get one of them. */
  readonly isShared: boolean
}

type FoundFix = Pick<Answer['fixes'][number], 'id' | 'visibility'>

/** An occurrence of an error, in the output of a command or in a question. */
interface Occurred {
  readonly at: number
  readonly tool: string
  readonly message: string
  /** The lines around the error, without secrets. Missing if a recent occurrence has them. */
  readonly sample?: string | undefined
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
  items?: Occurred['items']
  last: number
  /** True while only private items have answered the error; its message may then reveal such an item. */
  isPrivate: boolean
  /** That of the last question. */
  origin?: Occurred['origin']
  /** True until the command passes. */
  isOpen: boolean
  /** When the error was first seen, as long as it keeps recurring without a known fix. Milliseconds since 1970. */
  since?: number | undefined
  /** When the command passed again without a known fix. */
  solved?: number | undefined
} & Pick<CountedError, 'message' | 'sample' | 'tool'>

export type IsShared = (origin: Occurred['origin']) => boolean

type Answered = Pick<Answer, 'problem' | 'verdict'> & {
  readonly fixes?: readonly Pick<Answer['fixes'][number], 'band' | 'id' | 'solution' | 'starter' | 'visibility'>[]
}

export type ErrorEvent = Fixed | Occurred | Solved

/** Returns the hash of an event's error, which is its key in the table. */
export const keyOfEvent = (event: Fixed | Pick<Occurred, 'message' | 'tool'> | Solved): string =>
  'solved' in event
    ? event.solved
    : 'fixed' in event
      ? event.fixed
      : shortHash(`${event.tool}\n${event.message}`, FORM_CHARS)

/** The part of the log of commands that counts recurring errors. */
export class ErrorCounts {
  readonly #clock: Clock
  readonly #table: Table<ErrorEvent>
  readonly #isConfirmed: (item: ItemId) => boolean

  constructor(clock: Clock, table: Table<ErrorEvent>, isConfirmed: (item: ItemId) => boolean) {
    this.#clock = clock
    this.#isConfirmed = isConfirmed
    this.#table = table
  }

  /** Counts an answered question, unless no error was found in it. */
  count({ fixes = [], problem, verdict }: Answered, origin?: string, question: ResolveInput = {}): void {
    if (problem === null || problem.message.trim() === '') return
    const known = fixes.filter(isKnownFix)
    const event: Occurred = {
      at: this.#clock.now(),
      tool: problem.tool ?? '',
      message: normalise(problem.message),
      known: known.length > 0,
      origin,
      ...(known.length > 0 && !known.some(({ starter }) => starter) ? { items: known.map(({ id }) => id) } : {}),
      ...(verdict === 'known' && fixes[0]?.visibility === 'private' ? { isPrivate: true } : {}),
    }
    const last = this.#countOf(this.#table.of(keyOfEvent(event), RECENT_MAX))
    if (last && event.at - last.last < REPEAT_MS && last.origin === origin) return
    const sample = last?.sample === undefined ? sampleOf(question, problem.message) : undefined
    this.#table.add(keyOfEvent(event), { ...event, sample })
  }

  /** Errors since a day. The most frequent ones since the day `current` come first. A peer gets those for which `isShared` holds, without values. */
  since(day: number, max: number, isShared?: IsShared, current = day): readonly CountedError[] {
    return this.mostFrequent(day, max, isShared, current).map(
      ({ days, items, known, lost, message, sample, tool }) => {
        const isGone = items !== undefined && !items.some((item) => this.#isConfirmed(item))
        const texts = isShared ? { message: sharedMessage(message) } : { message, ...(sample && { sample }) }
        return { days, known: isGone ? 0 : known, lost, tool, ...texts }
      },
    )
  }

  /** Like `since`, with all that this node knows about each error. */
  mostFrequent(day: number, max: number, isShared?: IsShared, current = day): readonly Readonly<ErrorCount>[] {
    const countOf = ({ days }: CountedError, from: number): number =>
      Object.entries(days).reduce((sum, [at, count]) => sum + (Number(at) >= from ? count : 0), 0)
    return [...Map.groupBy(this.#table.all(), keyOfEvent).values()]
      .flatMap((events) => this.#countOf(events) ?? [])
      .toSorted((a, b) => a.last - b.last)
      .map((one) => ({ one, asked: countOf(one, day), lately: countOf(one, current) }))
      .filter(({ asked, one }) => asked > 0 && (!isShared || (!one.isPrivate && isShared(one.origin))))
      .toSorted((a, b) => b.lately - a.lately || b.asked - a.asked)
      .slice(0, max)
      .map(({ one }) => one)
  }

  /** Records the known fixes that an error has by now. */
  fixed(form: string, fixes: readonly FoundFix[]): void {
    const [last] = this.#table.of(form, 1)
    const items = fixes.map(({ id }) => id)
    const isShared = fixes.some(({ visibility }) => visibility !== 'private')
    if (!last || ('fixed' in last && last.items.join() === items.join() && last.isShared === isShared)) return
    this.#table.add(form, { at: this.#clock.now(), fixed: form, items, isShared })
  }

  /** Records that the command that had an error passes again. */
  solved(form: string): void {
    if (this.#countOf(this.#table.of(form, RECENT_MAX))?.isOpen)
      this.#table.add(form, { at: this.#clock.now(), solved: form })
  }

  /**
   * Returns what peers may know about an error: milliseconds since each event, or null if it did not happen recently.
   */
  about(form: string, isShared?: IsShared) {
    const found = this.#countOf(this.#table.of(form, RECENT_MAX))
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

  /** Returns the count of one error after its events; undefined if it has not occurred among them. */
  #countOf(events: readonly ErrorEvent[]): ErrorCount | undefined {
    let one: ErrorCount | undefined
    for (const event of events)
      if ('fixed' in event) one &&= withFixes(one, event)
      else if (!('solved' in event)) one = withOccurrence(one, event)
      else if (one?.isOpen) one = withSuccess(one, event)
    const oldest = dayOf(this.#clock.now()) - DAYS_KEPT
    const recent = (days: Record<string, number>): Record<string, number> =>
      Object.fromEntries(Object.entries(days).filter(([day]) => Number(day) > oldest))
    return one && { ...one, days: recent(one.days), lost: recent(one.lost) }
  }
}

/** Once a fix is shared, no colleague needs to ask this node, whatever becomes of the fix. */
const withFixes = (one: ErrorCount, { isShared, items }: Fixed): ErrorCount => ({
  ...one,
  items,
  known: Math.max(one.known, 1),
  ...(isShared && { since: undefined, solved: undefined }),
})

function withSuccess(one: ErrorCount, { at }: Solved): ErrorCount {
  addLostTime(one, at)
  return { ...one, isOpen: false, solved: one.since === undefined ? undefined : at, since: undefined }
}

function withOccurrence(before: ErrorCount | undefined, event: Occurred): ErrorCount {
  const { at, isPrivate, items, known, message, origin, sample, tool } = event
  const one: ErrorCount = before ?? {
    tool,
    message,
    days: {},
    lost: {},
    known: 0,
    last: -Infinity,
    isPrivate: true,
    isOpen: false,
  }
  if (one.isOpen && at - one.last <= PAUSE_MS_MAX) addLostTime(one, at)
  one.days[dayOf(at)] = (one.days[dayOf(at)] ?? 0) + 1
  const isNew = one.since === undefined || at - one.last >= WORKING_MS_MAX
  return {
    ...one,
    origin,
    sample: sample ?? one.sample,
    isOpen: true,
    since: known ? undefined : isNew ? at : one.since,
    solved: undefined,
    known: one.known + Number(known),
    items: known ? items : one.items,
    isPrivate: one.isPrivate && isPrivate === true,
    last: at,
  }
}

/** Returns a counted message as peers get it. */
export const sharedMessage = (message: string): string => firstChars(withoutValues(message), MESSAGE_CHARS)

/** Returns the lines around the error of a question. The message alone often matches only as a possible fix. */
const sampleOf = (question: ResolveInput, message: string): string =>
  firstChars(redactOutput(shortenedQuestion(question, SAMPLE_CHARS).text ?? message).text, SAMPLE_CHARS)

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
