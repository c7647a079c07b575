import { type Clock, type ItemId, RecentMap, shortHash } from '../../common/index.ts'
import type { CommandResult, Table } from '../../node/storage/index.ts'
import { type CommandRun, formIn, type Way } from '../index.ts'

/* The part of the log of commands that says what agents were told unasked, and what they did next. */

/** Sessions that got a text when it applied, after which it goes quiet unless one has followed it with success. */
export const QUIET_AFTER = 3
/** Sessions that are kept for one text, and those whose commands are followed. */
const SESSIONS_MAX = 200

/** What a text advises. */
export interface SentAdvice {
  /** `briefing`, `way`, `fix`, `page`, `change` … */
  readonly kind: string
  /** Equal for texts with the same advice, whatever their kind. */
  readonly id: string
  readonly item?: ItemId | undefined
  /** A few words by which a person knows it. */
  readonly title?: string | undefined
  /** The commands that it names, and the one that they should make pass. */
  readonly commands?: readonly string[] | undefined
  readonly about?: string | undefined
  readonly way?: Way | undefined
}

/** `sent`: before it applied, as in a briefing. */
const STAGES = ['sent', 'applied', 'followed', 'succeeded'] as const
type Stage = (typeof STAGES)[number]

export interface SentText extends Pick<SentAdvice, 'item' | 'title'> {
  readonly hasCommand: boolean
  readonly sessions: readonly { session: string; kind: string; at: number; stage: Stage }[]
}

const hasReached = (stage: Stage, least: Stage): boolean => STAGES.indexOf(stage) >= STAGES.indexOf(least)
const hashOf = (text: string): string => shortHash(text, 12)
const hasCommand = ({ commands = [], way }: SentAdvice): boolean => way !== undefined || commands.length > 0

const isQuiet = ({ hasCommand: isFollowable, sessions }: SentText): boolean =>
  isFollowable &&
  sessions.every(({ stage }) => stage !== 'succeeded') &&
  new Set(sessions.flatMap(({ session, stage }) => (stage === 'sent' ? [] : session))).size >= QUIET_AFTER

export class SentTexts {
  readonly #table: Table<SentText>
  readonly #clock: Clock
  /** The advice with a command that each session has got, and how far it has come. */
  readonly #open = new RecentMap<string, { readonly advice: SentAdvice; stage: Stage }[]>(SESSIONS_MAX)

  constructor(table: Table<SentText>, clock: Clock) {
    this.#table = table
    this.#clock = clock
  }

  /** Records that a session has got a text. */
  sent(session: string, advice: SentAdvice): void {
    const { id, item, kind, title } = advice
    const stage = kind === 'briefing' ? 'sent' : 'applied'
    const before = this.#read(id)?.sessions ?? []
    const sessions = [...before, { session: hashOf(session), kind, at: this.#clock.now(), stage } as const]
    this.#table.put(hashOf(id), {
      item,
      title,
      hasCommand: hasCommand(advice),
      sessions: sessions.slice(-SESSIONS_MAX),
    })
    if (hasCommand(advice)) this.#open.set(session, [...(this.#open.get(session) ?? []), { advice, stage }])
  }

  /** Notes whether a command follows what its session was told. */
  ran(ran: CommandRun, result: CommandResult): void {
    for (const open of this.#open.get(ran.session ?? '') ?? []) {
      const stage = stageAfter(open, ran, result)
      const text = !hasReached(open.stage, stage) && this.#read(open.advice.id)
      if (!text) continue
      open.stage = stage
      const isOwn = (one: SentText['sessions'][number]): boolean =>
        one.session === hashOf(ran.session ?? '') && one.kind === open.advice.kind
      this.#table.put(hashOf(open.advice.id), {
        ...text,
        sessions: text.sessions.map((one) => (isOwn(one) ? { ...one, stage } : one)),
      })
    }
  }

  /** Returns whether a session has got this advice, also before the node was restarted. */
  wasSent(id: string, session: string): boolean {
    return this.#read(id)?.sessions.some((one) => one.session === hashOf(session)) ?? false
  }

  isQuiet(id: string): boolean {
    const text = this.#read(id)
    return text !== undefined && isQuiet(text)
  }

  /** Returns the advice that is no longer sent. */
  quiet(): readonly Pick<SentText, 'item' | 'title'>[] {
    return this.#table
      .all()
      .filter(isQuiet)
      .map(({ item, title }) => ({ item, title }))
  }

  /** Gives advice a new start, after a person has reviewed it. */
  revive(id: string): void {
    if (this.isQuiet(id)) this.#table.remove(hashOf(id))
  }

  /** Counts the texts since a time by kind. `followed` and `succeeded` are null for a kind without commands. */
  counts(since: number) {
    const all = this.#table
      .all()
      .flatMap((text) => text.sessions.flatMap((one) => (one.at >= since ? { ...text, ...one } : [])))
    return [...Map.groupBy(all, ({ kind }) => kind)].map(([kind, some]) => {
      const count = (least: Stage): number | null =>
        some.some((one) => one.hasCommand) ? some.filter(({ stage }) => hasReached(stage, least)).length : null
      return { kind, sent: some.length, followed: count('followed'), succeeded: count('succeeded') }
    })
  }

  #read(id: string): SentText | undefined {
    return this.#table.of(hashOf(id))[0]
  }
}

function stageAfter(
  { advice: { about = '', commands = [], way }, stage }: { readonly advice: SentAdvice; readonly stage: Stage },
  ran: CommandRun,
  result: CommandResult,
): Stage {
  if (way) {
    const form = formIn(way, ran)
    return form === 'works' ? (result === 'passed' ? 'succeeded' : 'followed') : form ? 'applied' : stage
  }
  const isFollowed = hasReached(stage, 'followed') || commands.some((one) => ran.command.includes(one))
  return !isFollowed ? stage : result === 'passed' && ran.command.endsWith(about) ? 'succeeded' : 'followed'
}
