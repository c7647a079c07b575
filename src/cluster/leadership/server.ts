import type { AuditEvent, NodeId } from '../../common/index.ts'
import type { Role } from '../membership/index.ts'
import { type Command, isDocumentKey, isReadable, type Legacy } from './commands.ts'
import { nodeOfMember, serialOf } from './cluster-history.ts'
import type { AskBody, CoordinationMessage, Reply } from './messages.ts'
import { type Outcome, type SwarmState, versionOf } from './state.ts'
import { transferTo } from './autopilot.ts'
import type { Peers } from './peers.ts'
import type { GroupMember } from './group-member.ts'

/** Rights that certificates and decisions of members give to a node. */
export interface Rights {
  /** True when the node may change settings, personalities and the list of members. */
  readonly mayGovern: (node: NodeId) => boolean
  readonly isGuest: (node: NodeId) => boolean
}

/** Characters of the node id in the key of its request; for a drain the log has no other record of the requester. */
export const ID_CHARS = 8
/** Characters of a value in the audit log. */
const VALUE_CHARS = 200

/** mayAsk says whether the leader does what a node asks for. Every member may read, and leave. */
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
      // Only leaders write these, by themselves.
      return false
  }
}

/**
 * legacyFrom returns what a node may bring from another history: everything if it may lead, else only the fact that
 * the history existed. Otherwise a worker or a guest could write settings without asking the leader.
 */
export function legacyFrom(from: NodeId, role: Role | undefined, legacy: Legacy, rights: Rights): Legacy {
  if (rights.mayGovern(from) || (role === 'gateway' && !rights.isGuest(from))) return legacy
  const { gen, index, lineage } = legacy
  return { lineage, index, gen, settings: {}, bans: [] }
}

/** changeBy returns who asked for a change, with the line for the audit log; null for what leaders do by themselves. */
export function changeBy(
  key: string,
  command: Command,
  { lineage, roster }: SwarmState,
  index: number,
): { readonly by: NodeId; readonly auditEvent: AuditEvent } | null {
  const entry = `entry ${lineage.id.slice(0, 8)}-${index}`
  const by = command.do === 'set' ? command.by : Object.values(roster).find(({ node }) => isKeyOf(node, key))?.node
  if (by === undefined) return null
  const actor = `node ${by}`
  switch (command.do) {
    case 'set': {
      const isText = isDocumentKey(command.key)
      const value =
        command.value === null ? 'returned to its default' : isText ? 'written' : `set to ${command.value}`
      const action = isText ? 'personality-changed' : 'setting-changed'
      return {
        by,
        auditEvent: { action, actor, subject: command.key, detail: `${value.slice(0, VALUE_CHARS)}; ${entry}` },
      }
    }
    case 'drain': {
      const subject = Object.values(roster).find(({ node }) => node === command.node)?.name ?? command.node
      const detail = `${command.on ? 'out of service' : 'back in service'}; ${entry}`
      return { by, auditEvent: { action: 'member-drained', actor, subject, detail } }
    }
    case 'drop':
      return {
        by,
        auditEvent: { action: 'member-removed', actor, subject: nodeOfMember(command.member), detail: entry },
      }
    default:
      return null
  }
}

const isKeyOf = (node: NodeId, key: string): boolean => key.split(' ')[1] === node.slice(-ID_CHARS)

type Answer = (reply: Reply | null) => void

/** The leader's side of requests: each is answered when it was applied or read; null when this leader cannot. */
export class Server {
  readonly #seat: GroupMember
  readonly #now: () => number
  readonly #waiting = new Map<string, { readonly setting: string | null; readonly answers: Answer[] }>()
  readonly #reads = new Map<number, { readonly setting: string; readonly answer: Answer }>()
  #read = 0

  constructor(seat: GroupMember, now: () => number) {
    this.#seat = seat
    this.#now = now
  }

  serve(key: string, body: AskBody, peers: Peers, answer: Answer): void {
    if (body.do === 'command') return this.command(key, body.command, answer)
    if (body.do === 'read') return this.ask(body.setting, answer)
    const { index } = this.#seat.applied
    const done = transferTo(this.#seat, peers, body.to)
    answer({ outcome: done ? { ok: true, index } : { ok: false, why: 'unfit' }, setting: null })
  }

  command(key: string, command: Command, answer: Answer): void {
    const setting = command.do === 'set' ? command.key : null
    const known = this.#seat.state.answered.find(([answered]) => answered === key)
    if (known) return answer(this.#reply(known[1], setting))
    // The history is frozen: an entry would only fill its log.
    if (this.#seat.state.frozen) return answer(this.#reply({ ok: false, why: 'frozen' }, setting))
    const waiting = this.#waiting.get(key)
    if (waiting) return void waiting.answers.push(answer)
    // The leader sets the time, because members' clocks differ.
    const stamped = command.do === 'set' || command.do === 'redeem' ? { ...command, at: this.#now() } : command
    if (!isReadable(key, stamped)) return answer(this.#reply({ ok: false, why: 'unfit' }, setting))
    if (!this.#seat.propose(key, stamped)) return answer(null)
    this.#waiting.set(key, { setting, answers: [answer] })
  }

  /**
   * Enrols a new member. Data that it brings from a history without a leader is stored first: it drops its own
   * copy then, and each new member may bring something else. `later` runs after the entry was applied and this call
   * returned.
   */
  enrol(
    { enrol, floor, legacy }: Extract<CoordinationMessage, { kind: 'join' }>,
    later: (run: () => void) => void,
    send: (message: CoordinationMessage) => void,
  ): void {
    const { member } = enrol
    const welcome = (): void => {
      const { config, index, term } = this.#seat.applied
      const state = JSON.stringify(this.#seat.state)
      send({ kind: 'joined', member, index, term, config, state } as CoordinationMessage)
    }
    const enter = (): void => {
      const { gen, roster } = this.#seat.state
      // It asks again with a higher generation: it obeyed another history since.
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

  /** A linearizable read. */
  ask(setting: string, answer: Answer): void {
    const id = ++this.#read
    this.#reads.set(id, { setting, answer })
    if (this.#seat.read(id)) return
    this.#reads.delete(id)
    answer(null)
  }

  applied(key: string, outcome: Outcome): void {
    const waiting = this.#waiting.get(key)
    this.#waiting.delete(key)
    for (const answer of waiting?.answers ?? []) answer(this.#reply(outcome, waiting?.setting ?? null))
  }

  read(id: number): void {
    const read = this.#reads.get(id)
    this.#reads.delete(id)
    read?.answer(this.#reply({ ok: true, index: this.#seat.applied.index }, read.setting))
  }

  readLost(id: number): void {
    const read = this.#reads.get(id)
    this.#reads.delete(id)
    read?.answer(null)
  }

  /** Ends open requests when this node stops leading. The next leader may still commit them, so it is asked again. */
  close(): void {
    const open = [
      ...[...this.#waiting.values()].flatMap(({ answers }) => answers),
      ...[...this.#reads.values()].map(({ answer }) => answer),
    ]
    this.#waiting.clear()
    this.#reads.clear()
    for (const answer of open) answer(null)
  }

  #reply(outcome: Outcome, setting: string | null): Reply {
    const { state } = this.#seat
    const held = setting === null ? undefined : state.settings[setting]
    return {
      outcome,
      setting:
        held && setting !== null
          ? { value: held.value, version: versionOf(state, setting), at: held.at, by: held.by }
          : null,
    }
  }
}
