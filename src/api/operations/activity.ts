import { z } from 'zod'
import { count, list } from '../../answer/schemas/index.ts'
import { DAY_MS, iso, LOG_LEVELS, naturalOrder, readJson } from '../../common/index.ts'
import {
  add,
  dayOf,
  KINDS,
  type NodeReport,
  QUESTION_KINDS,
  type RecentRequest,
  recentShape,
  sharedMessage,
  tallies,
  tally,
  type TrafficStep,
  type TrafficTally,
  withinMs,
} from '../../node/reports/index.ts'
import { covers } from '../access/index.ts'
import { Helped, type StatusFacts, text, time, whole } from '../schemas/index.ts'
import { operation } from './operation.ts'

const RequestTally = z.object({
  asked: count,
  known: count,
  failed: count,
  p50_ms: z
    .number()
    .nullable()
    .describe('Half took at most this long: the bound of a bucket, or an estimate if above 5000.'),
  p95_ms: z.number().nullable(),
})
const RepairTimes = z.object({ count, median_s: z.number().nullable() })
/** Fields of an answer that combines the reports of several nodes. */
const answering = { nodes: z.array(text), missing: z.array(text).describe('Nodes that did not answer.') }

/** Maximum number of steps in an answer: enough points for a chart. */
const STEPS_MAX = 288

const ERRORS_SHOWN = 50
/**
 * An error is rising if it was asked about at least this often, and more than twice as often as in the previous period.
 */
const RISING_MIN = 3
/** Minimum number of repairs for a meaningful median. */
const REPAIRS_MIN = 3

export const activityOperations = [
  operation('GET /v1/activity', {
    summary: 'Count questions, shared items and outcomes of this node or of all nodes, with their duration.',
    scope: 'read',
    query: z.strictObject({
      minutes: whole(1, 1440).default(60).describe('How far back.'),
      nodes: z.enum(['this', 'all']).default('this').describe('`all`: of every connected node, with the sum.'),
    }),
    answer: {
      step_s: count,
      total: RequestTally.describe('All questions: the kinds `resolve` and `guide`.'),
      steps: list({ at: time, total: RequestTally, kinds: z.record(z.string(), RequestTally) }),
      missing: answering.missing.optional().describe('With `nodes=all`: members whose requests are not counted.'),
      nodes: list({
        id: z.string(),
        name: z.string(),
        total: RequestTally.nullable().describe('Its questions; null for a node that did not answer.'),
        kinds: z.record(z.string(), RequestTally),
      })
        .optional()
        .describe('With `nodes=all`.'),
      recent: list({
        at: time,
        ...recentShape,
        by: text.optional().describe('For an admin: who asked, named as in the audit log.'),
        agent: text.optional().describe('For an admin.'),
        text: text.optional().describe('For an admin: the error or goal, redacted.'),
      })
        .optional()
        .describe('The last 100 requests to this node, newest first; not with `nodes=all`.'),
    },
    handle: async ({ query: { minutes, nodes }, request }, { facts, reports, traffic }) => {
      const step = Math.ceil(minutes / STEPS_MAX)
      const own = traffic.steps(minutes, step)
      const all = nodes === 'all' ? await reports.all('activity', { minutes, step }) : undefined
      const steps = all ? summed(own, all) : own
      const isAdmin = covers(request.caller.scopes, 'admin')
      return {
        step_s: step * 60,
        total: questionsView(steps),
        steps: steps.map((one) => ({ at: iso(one.at), total: questionsView([one]), kinds: kindsView([one]) })),
        ...(all
          ? { nodes: all.map(totalOf), missing: nodesOf(all, await facts()).missing }
          : { recent: traffic.recent.map((one) => recentView(one, isAdmin)) }),
      }
    },
  }),
  operation('GET /v1/report', {
    summary: 'List errors that recur in the swarm, and the time that known fixes saved.',
    scope: 'read',
    query: z.strictObject({
      days: whole(1, 7).default(7).describe('How far back; compared with a period of the same length before.'),
    }),
    answer: {
      days: count,
      ...answering,
      errors: list({
        tool: z.string().nullable(),
        message: z.string(),
        sample: z
          .string()
          .optional()
          .describe('The lines around the error, with their values, if it occurred on this node. Only for an admin.'),
        count,
        before: count.describe('In the period of the same length before.'),
        rising: z.boolean(),
        known: z.boolean().describe('It has a known fix.'),
        lost_s: count.describe(
          'Time between failures that are at most 15 minutes apart, and up to 15 minutes from the last one to the success.',
        ),
        nodes: z.array(z.string()),
      }),
      repairs: z.object({ with_known_fix: RepairTimes, without: RepairTimes }),
      saved_s: count.nullable().describe('Null until there are three repairs of each kind.'),
      helped: Helped,
      texts: list({
        kind: z.string(),
        sent: count,
        followed: count.nullable(),
        succeeded: count.nullable(),
      }).describe("What this machine's agents were told unasked. The last two are null for a kind without commands."),
      quiet: list({ item: z.string().optional(), title: z.string().optional() }).describe(
        'Advice that is no longer sent, because sessions did not follow it with success. Only for an admin.',
      ),
      obstacles: list({ message: z.string(), sessions: count, failures: count, lost_s: count }).describe(
        'Errors without a fix that many sessions of this machine have met. Only for an admin.',
      ),
    },
    handle: async ({ query: { days }, request }, { clock, facts, recorder, reports, texts }) => {
      const [since, isAdmin] = [clock.now() - days * DAY_MS, covers(request.caller.scopes, 'admin')]
      const obstacles = isAdmin ? recorder.obstacles(since) : []
      const all = await reports.all('week', { days })
      const known = await facts()
      return {
        days,
        ...nodesOf(all, known),
        errors: errorsOf(all, dayOf(clock.now()) - days + 1, isAdmin),
        ...repairsOf(all),
        helped: known.peopleHelped() ?? null,
        texts: texts.counts(since),
        quiet: isAdmin ? texts.quiet() : [],
        obstacles: obstacles.map(({ lostMs, ...one }) => ({ ...one, lost_s: Math.round(lostMs / 1_000) })),
      }
    },
  }),
  operation('GET /v1/logs', {
    summary: 'Show the newest log lines of all nodes.',
    scope: 'admin',
    query: z.strictObject({
      lines: whole(1, 2_000).default(50).describe('Maximum number of lines, of all nodes together.'),
      level: z.enum(LOG_LEVELS).default('info').describe('Lowest level.'),
    }),
    answer: {
      ...answering,
      entries: list({ time: z.string(), level: z.string(), node: z.string(), msg: z.string() }),
    },
    handle: async ({ query: { level, lines } }, { facts, reports }) => {
      const all = await reports.all('log', { level, lines })
      const entries = all
        .flatMap(({ reply }) => reply?.lines ?? [])
        .flatMap((line) => parsed(line))
        .toSorted((a, b) => (a.time < b.time ? -1 : 1))
      return { ...nodesOf(all, await facts()), entries: entries.slice(-lines) }
    },
  }),
]

const recentView = ({ asker, nodes, ...request }: RecentRequest, isAdmin: boolean): object => ({
  ...request,
  ...(isAdmin && asker?.()),
  at: iso(request.at),
  nodes: nodes.map(({ id, ms, name }) => ({ id, name, ms: Math.round(ms) })),
})

const tallyView = (one: TrafficTally): object => ({
  asked: one.asked,
  known: one.known,
  failed: one.failed,
  p50_ms: withinMs(one, 0.5),
  p95_ms: withinMs(one, 0.95),
})

type Steps = NonNullable<NodeReport<'activity'>['reply']>['steps']

function sumOf(steps: Readonly<Steps>, kinds: readonly (keyof TrafficStep['kinds'])[]): TrafficTally {
  const sum = tally()
  for (const step of steps) for (const kind of kinds) add(sum, step.kinds[kind] ?? tally())
  return sum
}

const questionsView = (steps: Readonly<Steps>): object => tallyView(sumOf(steps, QUESTION_KINDS))

/** Omits kinds that had no requests. */
const kindsView = (steps: Readonly<Steps>): object =>
  Object.fromEntries(
    KINDS.flatMap((kind) => {
      const sum = sumOf(steps, [kind])
      return sum.asked > 0 ? [[kind, tallyView(sum)]] : []
    }),
  )

/** Sums the steps of all nodes. A node whose clock is off has its requests counted in a neighbouring step. */
function summed(own: readonly TrafficStep[], all: readonly NodeReport<'activity'>[]): readonly TrafficStep[] {
  const steps = new Map(own.map(({ at }) => [at, tallies()]))
  for (const { reply } of all)
    for (const { at, kinds } of reply?.steps ?? [])
      for (const kind of KINDS) {
        const [sum, one] = [steps.get(at)?.[kind], kinds[kind]]
        if (sum && one) add(sum, one)
      }
  return [...steps].map(([at, kinds]) => ({ at, kinds }))
}

/** Returns one node's totals; `total` is null if it did not answer. */
const totalOf = ({ name, node, reply }: NodeReport<'activity'>): object => ({
  id: node,
  name,
  total: reply ? questionsView(reply.steps) : null,
  kinds: kindsView(reply?.steps ?? []),
})

/**
 * Lists the nodes that answered, and all other members as missing; offline and outdated nodes are not even asked. A
 * departed member with the name of a node that answered is that machine's old identity, and is left out.
 */
export function nodesOf(
  all: readonly (Omit<NodeReport<'log'>, 'reply'> & { readonly reply: unknown })[],
  { members, roster }: StatusFacts,
): { readonly nodes: readonly string[]; readonly missing: readonly string[] } {
  const answered = all.filter(({ reply }) => reply)
  const staying = members.filter(({ health }) => health !== 'left')
  const others = new Map<string, string>([...roster, ...staying].map(({ id, name }) => [id, name]))
  for (const { node } of answered) others.delete(node)
  const nodes = answered.map(({ name }) => name)
  const isGone = (id: string): boolean => !staying.some((one) => one.id === id && one.health !== 'dead')
  const missing = [...others].flatMap(([id, name]) => (nodes.includes(name) && isGone(id) ? [] : name))
  return { nodes, missing: missing.sort(naturalOrder) }
}

/** `since`: the first day of the period. Earlier days form the comparison period. The first report is this node's. */
export function errorsOf(all: readonly NodeReport<'week'>[], since: number, withSamples = false): readonly object[] {
  const found = all.flatMap(({ name, reply }, at) =>
    (reply?.errors ?? []).map((one) => ({ ...one, name, sample: at === 0 ? one.sample : undefined })),
  )
  return [...Map.groupBy(found, ({ message }) => sharedMessage(message)).values()]
    .flatMap((same) => {
      // A message that was typed alone names no tool; it belongs to the tool that printed it, if only one did.
      const byTool = Map.groupBy(same, ({ tool }) => tool)
      return byTool.size === 2 && byTool.has('') ? [same] : [...byTool.values()]
    })
    .map((same) => {
      const sum = (of: 'days' | 'lost', isIn: (day: number) => boolean): number =>
        same
          .flatMap((one) => Object.entries(one[of]))
          .reduce((total, [day, value]) => total + (isIn(Number(day)) ? value : 0), 0)
      const current = same.filter(({ days }) => Object.keys(days).some((day) => Number(day) >= since))
      const count = sum('days', (day) => day >= since)
      const before = sum('days', (day) => day < since)
      return {
        tool: same.find(({ tool }) => tool !== '')?.tool ?? null,
        message: same[0]?.message ?? '',
        ...(withSamples && same[0]?.sample && { sample: same[0].sample }),
        count,
        before,
        rising: count >= RISING_MIN && count > 2 * before,
        known: same.some(({ known }) => known > 0),
        lost_s: Math.round(sum('lost', (day) => day >= since) / 1_000),
        nodes: [...new Set(current.map(({ name }) => name))],
      }
    })
    .filter(({ count }) => count > 0)
    .toSorted((a, b) => b.count - a.count)
    .slice(0, ERRORS_SHOWN)
}

/**
 * Returns the time from a command's failure to its success, with and without a known fix. The time saved is the
 * difference of the medians for each repair with a known fix; null until there are enough of both. Medians, because a
 * single repair that waited over lunch would cancel all others.
 */
export function repairsOf(all: readonly NodeReport<'week'>[]): object {
  const known = all.flatMap(({ reply }) => reply?.repairs.known ?? [])
  const own = all.flatMap(({ reply }) => reply?.repairs.own ?? [])
  const isEnough = known.length >= REPAIRS_MIN && own.length >= REPAIRS_MIN
  const saved = known.length * ((median(own) ?? 0) - (median(known) ?? 0))
  const part = (all: readonly number[]): object => ({ count: all.length, median_s: seconds(median(all)) })
  return {
    repairs: { with_known_fix: part(known), without: part(own) },
    saved_s: isEnough ? Math.max(0, seconds(saved) ?? 0) : null,
  }
}

const seconds = (ms: number | null): number | null => (ms === null ? null : Math.round(ms / 1_000))
const median = (all: readonly number[]): number | null =>
  all.toSorted((a, b) => a - b)[Math.floor(all.length / 2)] ?? null

type LogEntry = Readonly<Record<'level' | 'msg' | 'node' | 'time', string>>

/** Parses a log line; truncated and foreign lines are skipped. */
function parsed(line: string): readonly LogEntry[] {
  const entry = (readJson(line) ?? {}) as Partial<LogEntry>
  return typeof entry.time === 'string' && typeof entry.msg === 'string' ? [entry as LogEntry] : []
}

/** Adds the members that are offline to the names of the nodes that were asked and did not answer. */
export function withOffline(silent: readonly string[], facts: StatusFacts): readonly string[] {
  const connected = [facts.node, ...facts.members.filter(({ health }) => health === 'healthy')]
  const all = connected.map(({ id, name }) => ({ node: id, name, reply: !silent.includes(name) }))
  return nodesOf(all, facts).missing
}
