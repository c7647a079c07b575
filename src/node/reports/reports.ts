import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import type { Folders } from '../../agents/folders/index.ts'
import { type Answer, count } from '../../answer/schemas/index.ts'
import type { Captures } from '../../capture/index.ts'
import { Exchange, SummaryOffer, WantedSummaries } from '../../capture/checks/index.ts'
import { KEY_CHARS, packagesHash, type Runs, type Upgrades, withoutPackages } from '../../capture/runs/index.ts'
import {
  ago,
  BoundedMap,
  type Clock,
  DAY_MS,
  firstChars,
  Limiter,
  LOG_LEVELS,
  type LogLevel,
  type RatePolicy,
  readJson,
  utf8Length,
} from '../../common/index.ts'
import { type Colleagues, Workers } from '../../privacy/projects/index.ts'
import { hasManyCauses } from '../../resolve/index.ts'
import { BY_KEY, CountedError, dayOf, type ErrorCounts, FORM_CHARS, formOf, type IsShared } from './error-counts.ts'
import { KINDS, type Traffic, TrafficTally } from './traffic.ts'

/*
 * Reports on what only a node itself knows: its traffic, recurring errors and log. Every node answers its peers, so any
 * node can show the whole swarm.
 */

const LINES_MAX = 2_000
const LINE_CHARS_MAX = 2_000
const ERRORS_MAX = 200
/** Verified repairs per report; enough for a median. */
const REPAIRS_MAX = 200
/** A node that has not answered by then is named as missing. Milliseconds. */
const ANSWER_MS_MAX = 2_000
/** Longest wait for other nodes before an answer without a fix is sent. Milliseconds. */
const ELSEWHERE_MS_MAX = 400
/**
 * Rate limit for asking peers about unknown errors. Each error costs one message per peer, so without a limit a busy
 * swarm's work would grow quadratically with its size.
 */
const ELSEWHERE_MESSAGES: RatePolicy = { quota: 60, windowMs: 6_000 }
/** Cache lifetime of other nodes' stages. Milliseconds. */
const STAGE_MS = 2_000

/** Runs kept per command: the newest failure and the newest success. */
const RUNS_MAX = 2

/** Changed packages of a forecast, and past upgrades in an answer. */
export const CHANGES_MAX = 300
const UPGRADES_MAX = 500

/** Small enough to fit into a frame with its envelope. */
const PAYLOAD_BYTES_MAX = 900_000

const version = z.string().regex(/^[\w.+-]{1,60}$/)
/** Facts by name. `Comparison` checks the names, because it knows those of this machine. */
const facts = z.record(z.string(), z.string().regex(/^[\w.+<> /-]{0,60}$/))
const Kinds = z.partialRecord(z.enum(KINDS), TrafficTally)

/** Input and reply of each report, by name. */
const REPORTS = {
  activity: {
    input: z.object({ minutes: z.int().min(1).max(1440), step: z.int().min(1).max(60) }),
    reply: z.object({ steps: z.array(z.object({ at: z.number(), kinds: Kinds })).max(1440) }),
  },
  week: {
    input: z.object({ days: z.int().min(1).max(7) }),
    reply: z.object({
      errors: z.array(CountedError).max(ERRORS_MAX),
      /** Milliseconds from the failure to the success of the same command. */
      repairs: z.object({ known: z.array(z.number()).max(REPAIRS_MAX), own: z.array(z.number()).max(REPAIRS_MAX) }),
    }),
  },
  log: {
    input: z.object({ lines: z.int().min(1).max(LINES_MAX), level: z.enum(LOG_LEVELS) }),
    reply: z.object({ lines: z.array(z.string().max(LINE_CHARS_MAX)).max(LINES_MAX) }),
  },
  /** Knowledge of a node about an error: see `ErrorCounts.about`. */
  asked: {
    input: z.object({ form: z.string().length(FORM_CHARS) }),
    reply: z.object({
      agoMs: count.nullable(),
      metMs: count.nullable(),
      solvedMs: count.nullable(),
    }),
  },
  /** Folders that machines of one owner share, encrypted; null without the key. */
  folders: {
    input: z.object({ box: z.string().max(PAYLOAD_BYTES_MAX) }),
    reply: z.object({ box: z.string().max(PAYLOAD_BYTES_MAX).nullable() }),
  },
  /** The result of a command, by the command's hash. Packages are omitted if they equal those of the asking machine. */
  runs: {
    input: z.object({ key: z.string().length(KEY_CHARS), packages: z.string().max(40) }),
    reply: z.object({
      runs: z
        .array(
          z.object({
            error: z.string().max(FORM_CHARS).nullable(),
            facts,
            hasSamePackages: z.boolean(),
            commit: z.string().max(KEY_CHARS).optional(),
          }),
        )
        .max(RUNS_MAX),
    }),
  },
  /** Effects of package upgrades on this node's projects. */
  upgrades: {
    input: z.object({ packages: z.array(z.string().max(200)).max(CHANGES_MAX) }),
    reply: z.object({
      upgrades: z
        .array(
          z.object({
            project: z.string().max(KEY_CHARS),
            at: z.number(),
            hasPassed: z.boolean(),
            packages: z.record(z.string().max(200), z.tuple([version, version]).readonly()),
            language: z.string().max(40).optional(),
            item: z.string().max(40).optional(),
          }),
        )
        .max(UPGRADES_MAX),
    }),
  },
  /** Keyed hashes of the projects in which this node's user has worked. */
  workers: { input: Workers, reply: Workers },
  /** Summaries of the runs of tests. */
  checks: { input: SummaryOffer, reply: WantedSummaries },
  stage: { input: z.object({}), reply: z.object({ stage: z.string().max(40) }) },
} as const
export type ReportName = keyof typeof REPORTS
/** Reports that a node with `questions: local` does not ask for, and its empty answers to them. */
const UNSHARED: { readonly [Name in ReportName]?: ReportReply<Name> } = {
  asked: { agoMs: null, metMs: null, solvedMs: null },
  checks: { wanted: [] },
  folders: { box: null },
  runs: { runs: [] },
  upgrades: { upgrades: [] },
  workers: { workers: [] },
}
export type ReportInput<Name extends ReportName> = z.output<(typeof REPORTS)[Name]['input']>
export type ReportReply<Name extends ReportName> = z.output<(typeof REPORTS)[Name]['reply']>

/** Other nodes of the swarm that answer reports. */
export interface ReportPeers {
  list(): readonly { readonly id: string; readonly name: string }[]
  ask(id: string, asked: { readonly report: ReportName; readonly input: object }): Promise<unknown>
}

interface ReportParts {
  readonly self: { readonly id: string; readonly name: string }
  readonly clock: Clock
  readonly traffic: Pick<Traffic, 'steps'>
  readonly errors: Pick<ErrorCounts, 'about' | 'since'>
  /** Updates which errors have a known fix. */
  readonly recheck: () => Promise<void>
  readonly captures: Pick<Captures, 'repairs'>
  readonly runs: Pick<Runs, 'of'>
  readonly upgrades: Pick<Upgrades, 'of'>
  readonly folders: Pick<Folders, 'answer'>
  readonly exchange: Pick<Exchange, 'answer'>
  readonly colleagues: Pick<Colleagues, 'answer'>
  /** Takes the name of a project, or the folder of its clone. */
  readonly isTeam: (project: string) => boolean
  /** The newest lines of this node's log. */
  readonly log: (lines: number, level: LogLevel) => readonly string[]
  readonly stage: () => string
  /** Asks all members for their health and what they hold. */
  readonly look: () => void
  /** If false, nothing about this node's errors is sent to peers. */
  readonly isSharing: boolean
  readonly peers: ReportPeers
}

export interface NodeReport<Name extends ReportName> {
  readonly node: string
  readonly name: string
  /** Undefined if the node did not answer. */
  readonly reply: ReportReply<Name> | undefined
}

type AskedReports = readonly NodeReport<'asked'>[]

export class Reports {
  readonly #parts: ReportParts
  #stages: { readonly at: number; readonly of: Promise<ReadonlyMap<string, string>> } | undefined
  readonly #messages: Limiter
  /** The last replies about each error, by its form. */
  readonly #asked = new BoundedMap<string, { readonly at: number; readonly all: Promise<AskedReports> }>(
    ELSEWHERE_MESSAGES.quota,
  )

  constructor(parts: ReportParts) {
    this.#parts = parts
    this.#messages = new Limiter(ELSEWHERE_MESSAGES, parts.clock)
  }

  /** Returns this node's report. */
  own<Name extends ReportName>(name: Name, input: ReportInput<Name>, asker = this.#parts.self.id): ReportReply<Name> {
    const isShared = asker === this.#parts.self.id ? undefined : this.#sharedOrigins()
    const made: { readonly [Each in ReportName]: (input: ReportInput<Each>) => ReportReply<Each> } = {
      activity: ({ minutes, step }) => ({ steps: this.#steps(minutes, step) }),
      week: ({ days }) => this.#week(days, isShared),
      log: ({ level, lines }) => {
        const all = this.#parts.log(lines, level).map(shortLine)
        return { lines: asker === this.#parts.self.id ? all : withinFrame(all) }
      },
      asked: ({ form }) => this.#parts.errors.about(form, isShared),
      runs: ({ key, packages }) => ({
        runs: this.#parts.runs
          .of(key)
          .filter(({ origin }) => isShared?.(origin) ?? true)
          .map(({ commit, error, facts: all }) => {
            const hasSamePackages = packagesHash(all) === packages
            return { commit, error, hasSamePackages, facts: hasSamePackages ? withoutPackages(all) : all }
          }),
      }),
      upgrades: ({ packages }) => ({
        upgrades: [...this.#parts.upgrades.of(new Set(packages), isShared)].slice(-UPGRADES_MAX),
      }),
      folders: ({ box }) => ({ box: this.#parts.folders.answer(asker, box) }),
      workers: (theirs) => this.#parts.colleagues.answer(asker, theirs) ?? refuse(),
      checks: (offer) => this.#parts.exchange.answer(asker, offer) ?? refuse(),
      stage: () => ({ stage: this.#parts.stage() }),
    }
    return made[name](input)
  }

  /** Returns the errors of a project that a peer gets with its report of a week. */
  errorsSharedOf(project: string): readonly { readonly message: string; readonly count: number }[] {
    if (!this.#parts.isSharing || !this.#parts.isTeam(project)) return []
    return this.#week(7, (origin) => origin === project).errors.map(({ days, message }) => ({
      message,
      count: Object.values(days).reduce((sum, one) => sum + one, 0),
    }))
  }

  /** Returns a test for the places whose errors and runs peers may learn of. It looks at each project once. */
  #sharedOrigins(): IsShared {
    const verdicts = new Map<string, boolean>([[BY_KEY, true]])
    return (origin) => origin !== undefined && verdicts.getOrInsertComputed(origin, this.#parts.isTeam)
  }

  /** Like `all`, for a question about one project. Other nodes are asked only if that is a team project. */
  async about<Name extends ReportName>(
    origin: string | undefined,
    ...[name, input, msMax]: [Name, ReportInput<Name>, (number | undefined)?]
  ): Promise<readonly NodeReport<Name>[]> {
    const { id: node, name: nodeName } = this.#parts.self
    return this.#sharedOrigins()(origin)
      ? this.all(name, input, msMax)
      : [{ node, name: nodeName, reply: this.own(name, input) }]
  }

  /** Answers another node. A guest gets neither the log, nor runs and upgrades. */
  answer(asked: unknown, isGuest: boolean, asker: string): object {
    const { input, report } = z
      .object({ report: z.enum(Object.keys(REPORTS) as ReportName[]), input: z.unknown() })
      .parse(asked)
    // The guest lists this node as one that did not answer. An empty list would tell it that nothing has broken.
    if (isGuest && (report === 'log' || report === 'runs' || report === 'upgrades')) return {}
    const { isSharing } = this.#parts
    if (!isSharing && UNSHARED[report]) return UNSHARED[report]
    // The reply cannot wait, so the asker's next report has the result.
    if (report === 'week') void this.#parts.recheck()
    const made = this.own(report, REPORTS[report].input.parse(input), asker)
    // Guests do not learn who works on an error.
    if (isGuest && report === 'asked') return { ...made, metMs: null, solvedMs: null }
    return !isSharing && report === 'week' ? { ...made, errors: [] } : made
  }

  /** Returns the reports of all connected nodes, this one's first. */
  async all<Name extends ReportName>(
    name: Name,
    input: ReportInput<Name>,
    msMax = ANSWER_MS_MAX,
  ): Promise<readonly NodeReport<Name>[]> {
    const { isSharing, peers, self } = this.#parts
    const asked = isSharing || !UNSHARED[name] ? peers.list() : []
    const others = asked.map(async ({ id, name: node }): Promise<NodeReport<Name>> => ({
      node: id,
      name: node,
      reply: await this.one(id, name, input, msMax),
    }))
    if (name === 'week') await this.#parts.recheck()
    return [{ node: self.id, name: self.name, reply: this.own(name, input) }, ...(await Promise.all(others))]
  }

  /** Returns the report of a peer; undefined if it does not answer in time. */
  async one<Name extends ReportName>(
    id: string,
    name: Name,
    input: ReportInput<Name>,
    msMax: number,
  ): Promise<ReportReply<Name> | undefined> {
    const { isSharing, peers } = this.#parts
    if (!isSharing && UNSHARED[name]) return undefined
    const answered = peers.ask(id, { report: name, input }).catch(() => undefined)
    const late = sleep(msMax, undefined, { ref: false })
    return REPORTS[name].reply.safeParse(await Promise.race([answered, late])).data as ReportReply<Name> | undefined
  }

  /**
   * If an answer has no known fix, returns which node solved the error or is working on it; if it has no fix at all, also
   * how many other nodes saw it. No node is named for a generic message, which may have had a different cause there.
   */
  async elsewhere(answer: Answer, origin: string | undefined): Promise<Pick<Answer, 'elsewhere' | 'lease'>> {
    const { problem, verdict } = answer
    if (verdict === 'known' || !problem || !this.#parts.isSharing || !this.#sharedOrigins()(origin)) return {}
    const [own, ...others] = await this.#askAbout(formOf(problem))
    const ages = others.flatMap(({ reply }) => reply?.agoMs ?? [])
    const elsewhere = { nodes: ages.length, ago_s: Math.round(Math.min(...ages) / 1_000) }
    // A node that solved the error may have shared the fix that is shown as unconfirmed.
    const isAnswered = answer.fixes.some(({ band }) => band === 'unconfirmed')
    const hasShared = answer.fixes.some(({ starter }) => !starter)
    const lease =
      hasManyCauses(problem) || isAnswered ? undefined : leaseOf(others, own?.reply?.metMs ?? 0, hasShared)
    return {
      ...(verdict === 'nothing' && ages.length > 0 ? { elsewhere } : {}),
      ...(lease ? { lease } : {}),
    }
  }

  /**
   * Returns the stages of the connected nodes by id, at most two seconds old. Also refreshes this node's view of their
   * health and lag.
   */
  stages(): Promise<ReadonlyMap<string, string>> {
    const now = this.#parts.clock.now()
    if (this.#stages && now - this.#stages.at < STAGE_MS && now >= this.#stages.at) return this.#stages.of
    this.#parts.look()
    const of = this.all('stage', {}).then(
      (all) => new Map(all.flatMap(({ node, reply }) => (reply ? [[node, reply.stage]] : []))),
    )
    this.#stages = { at: now, of }
    return of
  }

  /** Asks all nodes about an error. Over the limit it returns their recent replies about the same error, or none. */
  async #askAbout(form: string): Promise<AskedReports> {
    const { clock, peers } = this.#parts
    const now = clock.now()
    if (this.#messages.take('all', peers.list().length).ok) {
      const all = this.all('asked', { form }, ELSEWHERE_MS_MAX)
      this.#asked.set(form, { at: now, all })
      return all
    }
    const last = this.#asked.get(form)
    return last && now - last.at <= ELSEWHERE_MESSAGES.windowMs ? last.all : []
  }

  /** Omits steps and kinds that had no requests. */
  #steps(minutes: number, step: number): ReportReply<'activity'>['steps'] {
    return this.#parts.traffic.steps(minutes, step).flatMap(({ at, kinds }) => {
      const asked = KINDS.filter((kind) => kinds[kind].asked > 0)
      return asked.length > 0 ? [{ at, kinds: Object.fromEntries(asked.map((kind) => [kind, kinds[kind]])) }] : []
    })
  }

  #week(days: number, isShared: IsShared | undefined): ReportReply<'week'> {
    const { captures, clock, errors } = this.#parts
    const today = dayOf(clock.now())
    // Includes the previous period, which shows whether an error is rising.
    const counted = errors.since(today - 2 * days + 1, ERRORS_MAX, isShared, today - days + 1)
    const { known, own } = captures.repairs(clock.now() - days * DAY_MS, isShared)
    return {
      errors: counted.map((one) => ({ ...one, days: { ...one.days }, lost: { ...one.lost } })),
      repairs: { known: known.slice(-REPAIRS_MAX), own: own.slice(-REPAIRS_MAX) },
    }
  }
}

function refuse(): never {
  throw new Error('the node that asks is not known as a member')
}

/** Returns the newest lines that fit into one reply. */
function withinFrame(lines: readonly string[]): string[] {
  let bytes = 0
  return lines.slice(
    lines.findLastIndex((line) => (bytes += utf8Length(JSON.stringify(line))) > PAYLOAD_BYTES_MAX) + 1,
  )
}

/** Shortens the message of a long log line, such as a stack trace. Readers skip a line that is not valid JSON. */
function shortLine(line: string): string {
  if (line.length <= LINE_CHARS_MAX) return line
  const { level, msg = '', node, time } = (readJson(line) ?? {}) as Partial<Record<string, string>>
  // Half of the line is left for the other fields and for escapes.
  return firstChars(
    JSON.stringify({ level, time, node, msg: `${firstChars(msg, LINE_CHARS_MAX / 2)}…` }),
    LINE_CHARS_MAX,
  )
}

/**
 * Returns the node that solved the error most recently, or else the first node working on it, if that started before
 * this one.
 */
function leaseOf(others: AskedReports, ownMs: number, hasShared: boolean): Answer['lease'] {
  const each = (of: 'metMs' | 'solvedMs') =>
    others
      .flatMap(({ name: node, reply }) => (reply?.[of] == null ? [] : [{ node, ms: reply[of] }]))
      .toSorted((a, b) => a.ms - b.ms)
  const [solver] = each('solvedMs')
  const first = each('metMs').findLast(({ ms }) => ms > ownMs)
  const held = solver ?? first
  if (!held) return undefined
  const { ms, node } = held
  const text = solver
    ? `${node} solved this error ${ago(ms)} ago${hasShared ? '' : ', but has not shared a fix'}: ask there`
    : `${node} met this error ${ago(ms)} ago and works on it`
  return { node, ago_s: Math.round(ms / 1_000), solved: solver !== undefined, text }
}
