import { firstChars, type NodeId, unreachable } from '../../common/index.ts'
import type { MemberId } from '../raft/index.ts'
import {
  type ClusterHistory,
  compareRanks,
  type HistoryId,
  nodeOfMember,
  type Rank,
  rankOf,
  type Token,
} from './cluster-history.ts'
import {
  DECISIONS_MAX,
  DOCUMENTS_FRAME_BYTES_MAX,
  DOCUMENTS_GONE_MAX,
  DOCUMENTS_MAX,
  type Enrolled,
  frameBytes,
  isDocumentKey,
  type LeaderCommand,
  type Legacy,
  type Setting,
  SETTINGS_FRAME_BYTES_MAX,
  SETTINGS_MAX,
  SWARM_SETTINGS,
  type Tickets,
  type WatermarkCommand,
} from './commands.ts'
import type { LeaderReply } from './messages.ts'

type Settings = Record<string, Setting>

/** Upper bound for one character after repeated JSON encoding: a quote plus its backslashes. Bytes. */
const CHAR_BYTES_MAX = 4

/** True when the value fits within the limits. Checked on apply, so that all members get the same result. */
function hasRoomFor(settings: Readonly<Settings>, key: string, value: string | null, othersMax: number): boolean {
  const isDocument = isDocumentKey(key)
  if (value === null && (isDocument || key in settings)) return true
  const alike = Object.entries(settings).filter(([one]) => one !== key && isDocumentKey(one) === isDocument)
  const texts = alike.flatMap(([, held]) => (held.value === null ? [] : [held.value]))
  // Tombstones of settings count towards the limit; those of documents are pruned separately.
  const isFull = isDocument ? texts.length >= DOCUMENTS_MAX : !(key in settings) && alike.length >= othersMax
  if (isFull) return false
  if (value === null) return true
  const bytesMax = isDocument ? DOCUMENTS_FRAME_BYTES_MAX : SETTINGS_FRAME_BYTES_MAX
  const all = [...texts, value]
  // Counts exactly only when the sum is near the limit.
  if (all.reduce((sum, text) => sum + text.length * CHAR_BYTES_MAX, 0) <= bytesMax) return true
  return all.reduce((sum, text) => sum + frameBytes(text), 0) <= bytesMax
}

/** Prunes the oldest document tombstones, so that they do not accumulate. */
function pruneTombstones(settings: Settings): void {
  const gone = Object.entries(settings).filter(([key, { value }]) => value === null && isDocumentKey(key))
  if (gone.length <= DOCUMENTS_GONE_MAX) return
  gone.sort(([a, one], [b, other]) => one.at - other.at || (a < b ? -1 : 1))
  for (const [key] of gone.slice(0, gone.length - DOCUMENTS_GONE_MAX)) delete settings[key]
}

/*
 * The replicated state machine: equal on all members at the same log index.
 *
 * 1. `gen` never decreases, `mature` never reverts, and bans are never removed.
 * 2. A frozen history does not change any more, so its legacy is final once it was sent.
 * 3. A command applied twice under one key takes effect once.
 */

/** A history becomes mature at this many members, or after a leader has run for an hour. */
const MATURE_MEMBERS = 4
/** Number of applied keys remembered for deduplication; retries arrive within seconds. */
const ANSWERED_MAX = 512
const CONFLICTS_MAX = 64
/** Bounds the size of the state. Revocations beyond it still apply, because admission keeps its own, longer list. */
export const BANS_MAX = 512
/** Maximum number of limited-use tokens in use at once, and of nodes that joined with them. */
export const TICKETS_MAX = 64
export const ENTERED_MAX = 512
/** Maximum number of members; the whole state must fit a frame. */
export const ROSTER_MAX = 1_000
/** Number of former members remembered; the same as in the membership module. */
export const DROPPED_MAX = 100

export type CommandOutcome = Readonly<LeaderReply['outcome']>

/** A setting that two merged histories had both written, with the result. */
interface Conflict {
  readonly key: string
  readonly kept: string | null
  readonly lost: string | null
  readonly from: HistoryId
}

export interface SwarmState {
  readonly lineage: ClusterHistory
  gen: number
  mature: boolean
  frozen: Rank | null
  readonly roster: Record<MemberId, Enrolled & { readonly draining: boolean }>
  readonly settings: Record<string, Setting>
  topics: Readonly<Record<string, readonly NodeId[]>>
  readonly jobs: Record<string, { readonly node: NodeId; readonly token: Token }>
  bans: readonly NodeId[]
  /** Nodes that left or were removed, newest last. For display only, because stored states may lack it. */
  dropped?: readonly NodeId[]
  /**
   * Time of each node's last drain or removal, for merges. Stored states may lack it, so the outcome of an entry
   * must not depend on it.
   */
  decided?: readonly (readonly [node: NodeId, at: number])[]
  /** Uses of join tokens. Missing in states of older versions. */
  tickets?: Tickets
  /** Missing before the first garbage collection. */
  horizon?: WatermarkCommand
  /** Histories whose data this one contains, the newest last. */
  absorbed: readonly HistoryId[]
  conflicts: readonly Conflict[]
  /** Write times of the settings that a fork started with: overwriting one of them is no conflict. */
  readonly inherited: Readonly<Record<string, number>>
  answered: readonly (readonly [key: string, outcome: CommandOutcome])[]
}

export const genesis = (lineage: ClusterHistory, gen: number, legacy: Legacy | null): SwarmState => ({
  lineage,
  gen,
  mature: false,
  frozen: null,
  roster: {},
  settings: { ...legacy?.settings },
  topics: {},
  jobs: {},
  bans: legacy?.bans ?? [],
  ...(legacy?.tickets ? { tickets: legacy.tickets } : {}),
  ...(legacy?.horizon ? { horizon: legacy.horizon } : {}),
  absorbed: [],
  conflicts: [],
  inherited: Object.fromEntries(Object.entries(legacy?.settings ?? {}).map(([key, { at }]) => [key, at])),
  answered: [],
})

/** Returns a setting's value, or its default. */
export function settingOf<Key extends keyof typeof SWARM_SETTINGS>(
  state: SwarmState,
  key: Key,
): (typeof SWARM_SETTINGS)[Key]['fallback'] | number | string {
  const text = state.settings[key]?.value
  return text === null || text === undefined ? SWARM_SETTINGS[key].fallback : (JSON.parse(text) as number | string)
}

/** Returns the version that compare-and-set compares: `0` without a value. Each history numbers its own entries. */
export function versionOf({ lineage, settings }: SwarmState, key: string): string {
  const held = settings[key]
  return held && held.value !== null ? `${lineage.id.slice(0, 8)}-${held.version}` : '0'
}

export const legacyOf = ({ bans, gen, horizon, lineage, settings, tickets }: SwarmState, index: number): Legacy => ({
  lineage: lineage.id,
  index,
  gen,
  settings,
  bans: [...bans],
  ...(horizon ? { horizon } : {}),
  ...(tickets ? { tickets } : {}),
})

/** Applies one committed command. A command repeated under the same `key` takes effect once. */
export function apply(
  state: SwarmState,
  key: string,
  command: LeaderCommand,
  at: { term: number; index: number },
): CommandOutcome {
  const known = state.answered.find(([answered]) => answered === key)
  if (known) return known[1]
  const outcome = state.frozen ? ({ ok: false, why: 'frozen' } as const) : change(state, command, at)
  state.answered = [...state.answered.slice(1 - ANSWERED_MAX), [key, outcome]]
  // A merge would take a refused drain for a return to service.
  const isRefusedDrain = !outcome.ok && command.do === 'drain' && command.on
  if (!state.frozen && !isRefusedDrain) recordDecision(state, key, command)
  return outcome
}

/** Appends the time of a drain or removal to its key, because the fields of a command are fixed. */
export const datedKey = (key: string, at: number): string => `${key} @${Math.floor(at)}`

function recordDecision(state: SwarmState, key: string, command: LeaderCommand): void {
  const at = / @(\d{1,15})$/.exec(key)?.[1]
  if (at === undefined || (command.do !== 'drain' && command.do !== 'drop')) return
  const node = command.do === 'drain' ? command.node : nodeOfMember(command.member)
  const decided = new Map(state.decided)
  // A decision is later than the one it replaces, whatever the clocks say.
  decided.set(node, Math.max(Number(at), (decided.get(node) ?? 0) + 1))
  state.decided = [...decided].sort(([, a], [, b]) => a - b).slice(-DECISIONS_MAX)
}

function change(
  state: SwarmState,
  command: LeaderCommand,
  { index, term }: { term: number; index: number },
): CommandOutcome {
  const done: CommandOutcome = { ok: true, index }
  const refuse = (why: Extract<CommandOutcome, { ok: false }>['why']): CommandOutcome => ({ ok: false, why })
  switch (command.do) {
    case 'enrol': {
      const { do: _, floor, ...enrolled } = command
      const draining = Object.values(state.roster).some(({ draining: was, node }) => was && node === enrolled.node)
      // A node that returns with a new state is a new member; its old one is removed.
      for (const { member, node } of Object.values(state.roster))
        if (node === enrolled.node) delete state.roster[member]
      if (Object.keys(state.roster).length >= ROSTER_MAX) return refuse('full')
      state.roster[enrolled.member] = { ...enrolled, draining }
      if (state.dropped) state.dropped = state.dropped.filter((node) => node !== enrolled.node)
      state.gen = Math.max(state.gen, floor + 1)
      if (Object.keys(state.roster).length >= MATURE_MEMBERS) state.mature = true
      return done
    }
    case 'drop': {
      const node = nodeOfMember(command.member)
      state.dropped = [...(state.dropped ?? []).filter((one) => one !== node), node].slice(-DROPPED_MAX)
      if (!(command.member in state.roster)) return refuse('unknown')
      delete state.roster[command.member]
      return done
    }
    case 'set': {
      const { at, by, expect, key, value } = command
      const held = state.settings[key]
      if (expect !== null && expect !== versionOf(state, key)) return refuse('lost')
      if (!hasRoomFor(state.settings, key, value, SETTINGS_MAX)) return refuse('full')
      if (contradicts(state, key, value)) return refuse('unfit')
      // A write resolves the key's conflict, since the writer has seen the outcome.
      state.conflicts = state.conflicts.filter((conflict) => conflict.key !== key)
      state.settings[key] = {
        value,
        at: Math.max(at, (held?.at ?? 0) + 1),
        lineage: state.lineage.id,
        version: index,
        by,
      }
      pruneTombstones(state.settings)
      return done
    }
    case 'drain': {
      const entry = Object.values(state.roster).find(({ node }) => node === command.node)
      if (!entry) return refuse('unknown')
      state.roster[entry.member] = { ...entry, draining: command.on }
      return done
    }
    case 'ban':
      if (!state.bans.includes(command.node)) {
        if (state.bans.length >= BANS_MAX) return refuse('full')
        state.bans = [...state.bans, command.node].sort()
      }
      for (const { member, node } of Object.values(state.roster))
        if (node === command.node) delete state.roster[member]
      return done
    case 'redeem':
      return redeem(state, command, index)
    case 'horizon':
      if (state.horizon && state.horizon.stamp >= command.stamp) return refuse('lost')
      state.horizon = { stamp: command.stamp, sum: command.sum }
      return done
    case 'specialise':
      state.topics = command.table
      return done
    case 'assign':
      if (command.node === null) delete state.jobs[command.job]
      else
        state.jobs[command.job] = {
          node: command.node,
          token: { gen: state.gen, lineage: state.lineage.id, term, index },
        }
      return done
    case 'mature':
      state.mature = true
      return done
    case 'freeze':
      if (compareRanks(rankOf(state), command.to) >= 0) return refuse('outranked')
      state.frozen = command.to
      return done
    case 'absorb':
      return absorb(state, command, index)
    default:
      return unreachable(command)
  }
}

/** Counts one use of a token. A repeat by the same node is free, in case its reply was lost. */
function redeem(
  state: SwarmState,
  { at, node, ticket, until, uses }: Extract<LeaderCommand, { do: 'redeem' }>,
  index: number,
): CommandOutcome {
  const live = Object.entries(state.tickets ?? {}).filter(([, entry]) => entry.until > at)
  const nodes = live.find(([id]) => id === ticket)?.[1].nodes ?? []
  const known = nodes.includes(node)
  if (!known && nodes.length >= uses) return { ok: false, why: 'lost' }
  const entered = live.reduce((sum, [, entry]) => sum + entry.nodes.length, 0)
  const isNew = !live.some(([id]) => id === ticket)
  if (!known && (entered >= ENTERED_MAX || (isNew && live.length >= TICKETS_MAX))) return { ok: false, why: 'full' }
  state.tickets = {
    ...Object.fromEntries(live),
    [ticket]: { nodes: known ? nodes : [...nodes, node], until },
  }
  return { ok: true, index }
}

/** True when the write would make `voters.min` greater than `voters.max`. */
function contradicts(state: SwarmState, key: string, value: string | null): boolean {
  if (key !== 'voters.min' && key !== 'voters.max') return false
  const written = value === null ? SWARM_SETTINGS[key].fallback : Number(JSON.parse(value))
  const min = key === 'voters.min' ? written : Number(settingOf(state, 'voters.min'))
  const max = key === 'voters.max' ? written : Number(settingOf(state, 'voters.max'))
  return min > max
}

/**
 * Merges two watermarks. If they differ, keeps the later stamp with a sum that no node matches, forcing a recheck.
 */
function laterWatermark(
  ours: WatermarkCommand | undefined,
  theirs: WatermarkCommand | undefined,
): WatermarkCommand | undefined {
  if (!ours || !theirs || (ours.stamp === theirs.stamp && ours.sum === theirs.sum)) return ours ?? theirs
  return { stamp: Math.max(ours.stamp, theirs.stamp), sum: 'two lineages' }
}

const CONFLICT_CHARS = 200

/** Truncates the documents in a conflict, because all conflicts must fit a frame. */
function conflictOf(key: string, kept: string | null, lost: string | null): Omit<Conflict, 'from'> {
  const short = (text: string | null): string | null =>
    text !== null && isDocumentKey(key) && text.length > CONFLICT_CHARS
      ? `${firstChars(text, CONFLICT_CHARS)}…`
      : text
  return { key, kept: short(kept), lost: short(lost) }
}

/** Merges another history into this one: the later write of a setting wins, by time, then by history. Idempotent. */
function absorb(
  state: SwarmState,
  { final, legacy }: { readonly final: boolean; readonly legacy: Legacy },
  index: number,
): CommandOutcome {
  for (const [key, theirs] of Object.entries(legacy.settings)) {
    const ours = state.settings[key]
    const wins = !ours || ours.at < theirs.at || (ours.at === theirs.at && ours.lineage < theirs.lineage)
    if ((!ours || isDocumentKey(key)) && !hasRoomFor(state.settings, key, theirs.value, 2 * SETTINGS_MAX)) continue
    // Both histories have the same write, through a fork or an earlier merge.
    const same = ours?.at === theirs.at && ours.lineage === theirs.lineage
    // The fork started with this value, so its writer knew it: no conflict.
    const known = theirs.at === state.inherited[key]
    if (ours && !same && !known && ours.value !== theirs.value) {
      const [kept, lost] = wins ? [theirs.value, ours.value] : [ours.value, theirs.value]
      state.conflicts = [
        ...state.conflicts.slice(1 - CONFLICTS_MAX),
        { ...conflictOf(key, kept, lost), from: legacy.lineage },
      ]
    }
    if (wins) state.settings[key] = { ...theirs, version: index }
  }
  pruneTombstones(state.settings)
  state.bans = [...new Set([...state.bans, ...legacy.bans])].sort()
  for (const [ticket, { nodes, until }] of Object.entries(legacy.tickets ?? {})) {
    const ours = state.tickets?.[ticket]
    state.tickets = {
      ...state.tickets,
      [ticket]: {
        nodes: [...new Set([...(ours?.nodes ?? []), ...nodes])].sort(),
        until: Math.max(until, ours?.until ?? 0),
      },
    }
  }
  const horizon = laterWatermark(state.horizon, legacy.horizon)
  if (horizon) state.horizon = horizon
  state.gen = Math.max(state.gen, legacy.gen) + 1
  if (final) state.absorbed = [...state.absorbed.filter((id) => id !== legacy.lineage).slice(-15), legacy.lineage]
  return { ok: true, index }
}
