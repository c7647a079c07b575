import { type AuditEvent, type NodeId, unreachable } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import { transferTo } from './autopilot.ts'
import { nodeOfMember, serialOf } from './cluster-history.ts'
import { isDocumentKey, isReadable, type LeaderCommand, type Legacy, type Setting } from './commands.ts'
import type { GroupMember } from './group-member.ts'
import type { AskBody, CoordinationMessage, LeaderReply } from './messages.ts'
import type { Peers } from './peers.ts'
import { type CommandOutcome, type SwarmState, versionOf } from './state.ts'

/** A node's rights, derived from its certificate and guest status. */
export interface Rights {
  /** True when the node may change settings, personalities and the list of members. */
  readonly mayGovern: (node: NodeId) => boolean
  readonly isGuest: (node: NodeId) => boolean
  /** Returns when the node was revoked, in milliseconds since 1970. */
  readonly revokedAt?: (node: NodeId) => number | undefined
}

/** Length of the node id suffix in a request key. For a drain, the log has no other record of the requester. */
export const ID_CHARS = 8
/** Characters of a value in the audit log. */
const VALUE_CHARS = 200

/** Returns whether the leader may serve a node's request. Every member may read and leave. */
export function mayAsk(from: NodeId, key: string, body: AskBody, state: SwarmState, rights: Rights): boolean {
  if (body.do === 'read') return true
  if (body.do === 'step-down') return rights.mayGovern(from)
  const { command } = body
  switch (command.do) {
    case 'drop':
      return nodeOfMember(command.member) === from || (rights.mayGovern(from) && isKeyOf(from, key))
    case 'set':
      return command.by === from && rights.mayGovern(from)
    case 'drain':
      return rights.mayGovern(from) && isKeyOf(from, key)
    case 'ban':
    case 'redeem':
      return rights.mayGovern(from)
    case 'horizon':
      // Any member may hold this job.
      return state.jobs['horizon']?.node === from
    default:
      // Only the leader itself proposes the remaining commands.
      return false
  }
}

/** Returns whether a node may bring data from another history. Workers and guests could bypass `mayAsk` with it. */
export const mayBring = (from: NodeId, role: Role | undefined, rights: Rights): boolean =>
  rights.mayGovern(from) || (role === 'gateway' && !rights.isGuest(from))

/**
 * Filters the data that a node brings from another history. A setting that a node wrote after its revocation loses, on
 * either side. The leader changes the entry and not how it is applied, so that all members get the same state.
 */
export function legacyFrom(
  from: NodeId,
  role: Role | undefined,
  legacy: Legacy,
  rights: Rights,
  own: SwarmState['settings'] = {},
): Legacy {
  const { gen, index, lineage } = legacy
  if (!mayBring(from, role, rights)) return { lineage, index, gen, settings: {}, bans: [] }
  const isRevoked = ({ at, by }: Setting): boolean => at >= (rights.revokedAt?.(by) ?? Infinity)
  const settings = Object.fromEntries(Object.entries(legacy.settings).filter(([, theirs]) => !isRevoked(theirs)))
  for (const [key, ours] of Object.entries(own)) {
    if (!isRevoked(ours)) continue
    const theirs = settings[key] ?? { value: null, at: 0, lineage, version: 0, by: from }
    settings[key] = { ...theirs, at: Math.max(theirs.at, ours.at + 1) }
  }
  return { ...legacy, settings }
}

/** Returns who requested a change, and its audit event; null for commands that the leader itself initiated. */
export function changeBy(
  key: string,
  command: LeaderCommand,
  { lineage, roster }: SwarmState,
  index: number,
): { readonly by: NodeId; readonly auditEvent: AuditEvent } | null {
  if (command.do !== 'set' && command.do !== 'drain' && command.do !== 'drop') return null
  const entry = `entry ${lineage.id.slice(0, 8)}-${index}`
  const by = command.do === 'set' ? command.by : Object.values(roster).find(({ node }) => isKeyOf(node, key))?.node
  if (by === undefined) return null
  const change = (action: AuditEvent['action'], subject: string, detail: string) => ({
    by,
    auditEvent: { action, actor: `node ${by}`, subject, detail },
  })
  switch (command.do) {
    case 'set': {
      const isText = isDocumentKey(command.key)
      const value =
        command.value === null ? 'returned to its default' : isText ? 'written' : `set to ${command.value}`
      const action = isText ? 'personality-changed' : 'setting-changed'
      return change(action, command.key, `${value.slice(0, VALUE_CHARS)}; ${entry}`)
    }
    case 'drain': {
      const subject = Object.values(roster).find(({ node }) => node === command.node)?.name ?? command.node
      return change('member-drained', subject, `${command.on ? 'out of service' : 'back in service'}; ${entry}`)
    }
    case 'drop':
      return change('member-removed', nodeOfMember(command.member), entry)
    default:
      return unreachable(command)
  }
}

const isKeyOf = (node: NodeId, key: string): boolean => key.split(' ')[1] === node.slice(-ID_CHARS)

type Answer = (reply: LeaderReply | null) => void

/** Serves requests on the leader. Answers once the entry is applied or the read confirmed; with null if it cannot. */
export class Server {
  readonly #local: GroupMember
  readonly #now: () => number
  readonly #waiting = new Map<string, { readonly setting: string | null; readonly answers: Answer[] }>()
  readonly #reads = new Map<number, { readonly setting: string; readonly answer: Answer }>()
  #read = 0

  constructor(local: GroupMember, now: () => number) {
    this.#local = local
    this.#now = now
  }

  serve(key: string, body: AskBody, peers: Peers, answer: Answer): void {
    if (body.do === 'command') return this.command(key, body.command, answer)
    if (body.do === 'read') return this.ask(body.setting, answer)
    const { index } = this.#local.applied
    const done = transferTo(this.#local, peers, body.to)
    answer({ outcome: done ? { ok: true, index } : { ok: false, why: 'unfit' }, setting: null })
  }

  command(key: string, command: LeaderCommand, answer: Answer): void {
    const setting = command.do === 'set' ? command.key : null
    const known = this.#local.outcomeOf(key)
    if (known) return answer(this.#reply(known, setting))
    // The history is frozen: an entry would only fill its log.
    if (this.#local.state.frozen) return answer(this.#reply({ ok: false, why: 'frozen' }, setting))
    const waiting = this.#waiting.get(key)
    if (waiting) return void waiting.answers.push(answer)
    // The leader sets the time, because members' clocks differ.
    const stamped = command.do === 'set' || command.do === 'redeem' ? { ...command, at: this.#now() } : command
    if (!isReadable(key, stamped)) return answer(this.#reply({ ok: false, why: 'unfit' }, setting))
    if (!this.#local.propose(key, stamped)) return answer(null)
    this.#waiting.set(key, { setting, answers: [answer] })
  }

  /**
   * Enrols a new member. Any data from a leaderless history is committed first, because the member then discards its
   * copy, and each member's copy may differ. `later` defers a callback until the current call has returned.
   */
  enrol(
    { enrol, floor, legacy }: Extract<CoordinationMessage, { kind: 'join' }>,
    later: (run: () => void) => void,
    send: (message: CoordinationMessage) => void,
  ): void {
    const { member } = enrol
    const welcome = (): void => {
      const { config, index, term } = this.#local.applied
      const state = JSON.stringify(this.#local.state)
      send({ kind: 'joined', member, index, term, config, state } as CoordinationMessage)
    }
    const enter = (): void => {
      const { gen, roster } = this.#local.state
      // Enrols again if `floor` has caught up: the member has followed another history in the meantime.
      if (member in roster && gen > floor) return welcome()
      this.command(`enrol ${serialOf(member)} ${floor}`, { do: 'enrol', ...enrol, floor }, (reply) => {
        if (reply?.outcome.ok) later(welcome)
      })
    }
    if (!legacy) return enter()
    this.command(`absorb ${serialOf(member)} ${legacy.index}`, { do: 'absorb', legacy, final: false }, (reply) => {
      if (reply?.outcome.ok) later(enter)
    })
  }

  /** Performs a linearizable read (ReadIndex). */
  ask(setting: string, answer: Answer): void {
    const id = ++this.#read
    this.#reads.set(id, { setting, answer })
    if (this.#local.read(id)) return
    this.#reads.delete(id)
    answer(null)
  }

  applied(key: string, outcome: CommandOutcome): void {
    const waiting = this.#waiting.get(key)
    this.#waiting.delete(key)
    for (const answer of waiting?.answers ?? []) answer(this.#reply(outcome, waiting?.setting ?? null))
  }

  /** Answers a read. It is not confirmed if this node lost its leadership meanwhile. */
  read(id: number, isConfirmed = true): void {
    const read = this.#reads.get(id)
    this.#reads.delete(id)
    read?.answer(isConfirmed ? this.#reply({ ok: true, index: this.#local.applied.index }, read.setting) : null)
  }

  /** Answers pending requests with null on step-down. The next leader may still commit them, so senders retry. */
  close(): void {
    const open = [
      ...[...this.#waiting.values()].flatMap(({ answers }) => answers),
      ...[...this.#reads.values()].map(({ answer }) => answer),
    ]
    this.#waiting.clear()
    this.#reads.clear()
    for (const answer of open) answer(null)
  }

  #reply(outcome: CommandOutcome, setting: string | null): LeaderReply {
    const { state } = this.#local
    const held = setting !== null && state.settings[setting]
    if (!held) return { outcome, setting: null }
    return { outcome, setting: { value: held.value, version: versionOf(state, setting), at: held.at, by: held.by } }
  }
}
