import { type NodeId, readJson, readRefusal } from '../common/index.ts'
import { nodeFlags } from '../common/files/index.ts'
import {
  JOIN_REQUEST_VERSION,
  JoinReply,
  type JoinRequest,
  MAY_NOT_ADMIT,
  type Membership,
  OTHER_SWARM,
  PENDING_ITSELF,
  proveTicket,
  SAME_SWARM,
  words,
} from '../swarm/admission/index.ts'
import { createIdentity, type JoinToken, type NodeKey, swarmTag } from '../swarm/network/index.ts'
import type { hostsAt, sendJoinRequest } from '../swarm/network/libp2p/index.ts'
import type { Config } from './config/index.ts'
import type { NodeContext } from './context.ts'
import { authorityOf, enterSwarm, keepAsked, readAsked } from './membership.ts'

/** Rounds between join requests of the first node in a list: it cannot admit machines while a request is open. */
const LATER_ADDRESSES_EVERY = 5

/** Reply of a lone node that may be about to give up its swarm. */
export const BUSY = 'it is asking to join another swarm itself; it is asked again in a moment'

/** Text for the user instead of `MAY_NOT_ADMIT`, in which "this node" means the other one. */
const NEEDS_FULL_MEMBER =
  'the node that answered may not admit machines (no guest, worker or gateway may); start a full member of its swarm'

export type SendJoinRequest = typeof sendJoinRequest

export interface JoinParts extends NodeContext {
  readonly key: NodeKey
  /** Null if no role is configured, so the token or the approving user decides. */
  readonly role: Config['role'] | null
  readonly token: JoinToken | null
  readonly hostsAt: typeof hostsAt
  readonly sendJoinRequest: SendJoinRequest
}

/** Returns the command that restarts this node. Unlike `stop` and `start`, it keeps the node's flags. */
export const restartCommand = (node: Pick<JoinParts, 'name' | 'paths'>): string =>
  `mcp-swarm restart ${nodeFlags(node)}`

/** Status of a node that waits to be admitted. */
export interface AdmissionStatus {
  readonly waits: string
  readonly words: string | null
  /** Reply of the last node asked, or why none answered. */
  readonly answer: string | null
}

/** A node that answered a join request, and its address. */
interface Respondent {
  readonly peer: NodeId
  readonly address: string
}

/** The swarm that a node asks for. */
interface Wanted {
  /** Null if its id is unknown. */
  readonly swarm: NodeId | null
  /** True if the user named the swarm or accepts any. Otherwise only the swarm whose four words were shown counts. */
  readonly isNamed: boolean
  /** True if it is at the user's addresses. Their machines, also those behind one name, may each be a swarm. */
  readonly isListed: boolean
}

/** A machine to ask. */
interface Target {
  /** The address as it was given; a name may stand for several machines. */
  readonly entry: string
  readonly address: string
  /** Set if the machine is to refuse while it is a swarm of its own. */
  readonly unlessAlone?: true | undefined
}

/** The result of one join request. */
type Outcome =
  | 'admitted'
  /** This node itself answered. */
  | 'self'
  /** The machine refused a request with `unlessAlone`. */
  | 'alone'
  /** The machine is asking to join a swarm itself. */
  | 'busy'
  /** The node that answered for the expected swarm has joined another. */
  | 'moved'
  | 'other-swarm'
  | 'may-not-admit'
  /** The request waits for approval, or was refused for another reason. */
  | 'not-admitted'
  | { readonly unreached: string }

/** Sends join requests, checks the replies, and keeps the status that the user sees. */
export class JoinClient {
  /** This node's place in its present swarm; `role` is the first in its certificate. */
  readonly standing: { memberOf: NodeId | null; role: Config['role']; isExcluded: boolean } = {
    memberOf: null,
    role: 'auto',
    isExcluded: false,
  }
  readonly #parts: JoinParts
  readonly #onPending: (tag: string) => void
  readonly #logged = new Set<string>()
  /** Addresses at which another node answered that both are in one swarm, such as pods with the same swarm key. */
  readonly #ownSwarmAt = new Set<string>()
  /** Addresses at which this node itself answered. */
  readonly #selfAt = new Set<string>()
  /** Addresses in its own swarm that refused the token, usually that of its first admission. It asks them for approval. */
  readonly #tokenRefusedAt = new Set<string>()
  /** Rounds in a row in which this node was open and the first to answer among its addresses. */
  #roundsAsFirst = 0
  #waiting: AdmissionStatus | null = null
  /** The swarm whose four words were shown. The user approves that one, so no other may admit this node. */
  #expectedSwarm: NodeId | null
  /** The node that first answered for that swarm, if the user gave its address. */
  #expectedFrom: Respondent | null = null
  /** True if two swarms claimed to be the expected one; the node then joins neither automatically. */
  #isAmbiguous = false
  #openCalls = 0

  /** `onPending` gets the swarm of a discovered machine that is itself waiting to join another. */
  constructor(parts: JoinParts, onPending: (tag: string) => void) {
    this.#parts = parts
    this.#onPending = onPending
    // The request may have been approved while the node was down; this start then completes the join.
    this.#expectedSwarm = readAsked(parts.paths)
  }

  get waiting(): AdmissionStatus | null {
    return this.#waiting
  }

  get expectedTag(): string | null {
    return this.#expectedSwarm && swarmTag(this.#expectedSwarm)
  }

  get isAsking(): boolean {
    return this.#openCalls > 0
  }

  /** The user's addresses, without those of other nodes of this swarm. */
  get addressesLeft(): readonly string[] {
    return this.#parts.config.discovery.bootstrap.filter((address) => !this.#ownSwarmAt.has(address))
  }

  /** True if all other nodes at the user's addresses are in this node's swarm. */
  get isInNamedSwarm(): boolean {
    const left = this.addressesLeft
    return left.length < this.#parts.config.discovery.bootstrap.length && left.every((one) => this.#selfAt.has(one))
  }

  /** Joins the first swarm that accepts; see `Wanted`. `others` are asked if no node at `entries` may admit. */
  async ask(
    entries: readonly string[],
    swarm: NodeId | null,
    isNamed: boolean,
    others: readonly string[] = [],
  ): Promise<boolean> {
    const isListed = swarm === null && isNamed && this.#parts.config.discovery.bootstrap.length > 0
    this.#openCalls += 1
    return this.#askInTurn(entries, { swarm, isNamed, isListed }, others).finally(() => (this.#openCalls -= 1))
  }

  /**
   * Asks one machine after the other: two addresses may belong to one node, and a token may allow a single use. Open
   * nodes with the same list become one swarm by three rules:
   * 1. Lone machines are asked last, or two empty machines would found a swarm beside an existing one.
   * 2. A node asks only the lone machines before itself.
   * 3. A node waits for a busy machine instead of asking the next.
   */
  async #askInTurn(entries: readonly string[], wanted: Wanted, others: readonly string[]): Promise<boolean> {
    const targets = await this.#targetsAt(entries, wanted)
    const isOpen = wanted.isListed && this.#parts.config.admission === 'open'
    const roundsAsFirst = this.#roundsAsFirst
    this.#roundsAsFirst = 0
    const skipsLone = isOpen && targets.length > 1 && roundsAsFirst % LATER_ADDRESSES_EVERY === 0
    const queue: Target[] = targets.map((target) => ({ ...target, unlessAlone: skipsLone || undefined }))
    const outcomes: Outcome[] = []
    const workers: string[] = []
    for (const target of queue) {
      const outcome = await this.#askOne(target, wanted)
      if (outcome === 'admitted') return true
      if (outcome === 'busy') return false
      if (outcome === 'moved') return this.ask([target.address], null, true)
      if (outcome === 'self' && isOpen) {
        this.#roundsAsFirst = roundsAsFirst + 1
        break
      }
      if (outcome === 'alone') queue.push({ ...target, unlessAlone: undefined })
      if (outcome === 'may-not-admit') workers.push(target.address)
      outcomes.push(outcome)
    }
    if (outcomes.includes('other-swarm')) this.#explainOthers()
    const silent = outcomes.filter((outcome) => typeof outcome === 'object')
    if (silent[0] && silent.length === targets.length)
      this.#setAnswer(`none from ${silent[0].unreached}. If a node runs there, open that TCP port in its firewall`)
    if (workers.length > 0 && workers.length === targets.length && (await this.ask(others, null, false))) return true
    // Once a node that may admit has answered, the four words are all that the user needs.
    if (!this.#waiting?.words) for (const worker of workers) this.#reportRefusal(worker, NEEDS_FULL_MEMBER)
    return false
  }

  async #targetsAt(entries: readonly string[], { isListed }: Wanted): Promise<readonly Target[]> {
    const targetsAt = async (entry: string) =>
      (isListed ? await this.#parts.hostsAt(entry) : [entry]).map((address) => ({ entry, address }))
    return (await Promise.all(entries.map(targetsAt))).flat()
  }

  async #askOne(target: Target, wanted: Wanted): Promise<Outcome> {
    const { key, sendJoinRequest } = this.#parts
    const { address, entry, unlessAlone } = target
    // Names the expected swarm, so that no other lists a request whose approval this node would reject.
    const request = this.#request(wanted.isListed ? this.#expectedSwarm : wanted.swarm, address)
    const sent = await sendJoinRequest(key, address, JSON.stringify({ ...request, unlessAlone }))
    if (!sent.ok) {
      this.logOnce('info', `${hostAndPort(address)} could not be asked to admit this node: ${sent.why}`)
      return { unreached: `${hostAndPort(address)} (${sent.why})` }
    }
    const reply = JoinReply.safeParse(readJson(sent.answer)).data
    if (reply?.is === 'admitted') return this.#enter(reply.membership, entry, wanted) ? 'admitted' : 'not-admitted'
    if (reply?.is === 'refused') return this.#refused(reply.why, sent.peer, target, wanted)
    if (reply) this.#pending(reply, { peer: sent.peer, address }, wanted)
    else this.logOnce('warn', `${address} sent an invalid answer`)
    return 'not-admitted'
  }

  #refused(why: string, peer: NodeId, { address, entry, unlessAlone }: Target, { isListed }: Wanted): Outcome {
    const isSelf = peer === this.#parts.key.self
    if (why === SAME_SWARM && !isSelf) {
      this.#ownSwarmAt.add(entry)
      return 'not-admitted'
    }
    if (unlessAlone && why !== MAY_NOT_ADMIT) return 'alone'
    if (isSelf) {
      this.#selfAt.add(entry)
      return 'self'
    }
    if (why === BUSY) return 'busy'
    if (why === MAY_NOT_ADMIT) return 'may-not-admit'
    if (why === OTHER_SWARM && isListed) {
      if (peer !== this.#expectedFrom?.peer) return 'other-swarm'
      this.setWaiting(null)
      return 'moved'
    }
    this.#reportRefusal(address, why)
    if (this.standing.isExcluded && readRefusal(why).code === 'token') this.#tokenRefusedAt.add(address)
    return 'not-admitted'
  }

  #pending({ swarm, why }: Extract<JoinReply, { is: 'pending' }>, from: Respondent, wanted: Wanted): void {
    if (why === PENDING_ITSELF && !wanted.isNamed) {
      this.#onPending(swarmTag(swarm))
      if (this.#expectedSwarm === swarm) this.setWaiting(null)
      return
    }
    if (!this.#expect(swarm, wanted.isListed ? from : null)) return
    const fourWords = words(swarm, this.#parts.key.self)
    this.setWaiting({
      waits: this.#waiting?.waits ?? `asks ${from.address} to admit it`,
      words: fourWords,
      answer: why,
    })
    // With addresses from the user, only those members have the request.
    const where = wanted.isListed ? `On ${hostAndPort(from.address)}` : 'There'
    this.logOnce(
      'warn',
      `waits to join swarm ${swarmTag(swarm)}. ${where}: mcp-swarm nodes approve ${this.#parts.name}   Compare the words: ${fourWords}`,
      `approval by ${swarm}`,
    )
  }

  #reportRefusal(address: string, why: string): void {
    this.logOnce('warn', `${hostAndPort(address)} does not admit this node: ${why}${this.#remedy(why)}`)
    this.#setAnswer(why)
  }

  /** Says where to approve this node when its addresses lead to several swarms. */
  #explainOthers(): void {
    if (this.#expectedSwarm === null) return
    const at = this.#expectedFrom ? ` at ${hostAndPort(this.#expectedFrom.address)}` : ''
    const text = `it asks only swarm ${swarmTag(this.#expectedSwarm)}${at}, which answered first. To join another, run there: mcp-swarm token new --role ${this.#parts.role ?? this.standing.role}. Then here: MCP_SWARM_TOKEN=… ${restartCommand(this.#parts)}`
    this.logOnce('info', text)
    this.#setAnswer(text)
  }

  /** Returns false when another swarm answered before: an attacker could show the words of the expected one. */
  #expect(swarm: NodeId, from: Respondent | null): boolean {
    if (this.#expectedSwarm === null) {
      this.#expectedSwarm = swarm
      this.#expectedFrom = from
      keepAsked(this.#parts.paths, swarm)
    }
    if (this.#expectedSwarm === swarm) return true
    this.#isAmbiguous = true
    const why = `two swarms answer here (${swarmTag(this.#expectedSwarm)} and ${swarmTag(swarm)}), so it joins neither automatically: use a token of the right one`
    this.logOnce('warn', why)
    this.#setAnswer(why)
    return false
  }

  #request(swarm: NodeId | null, target: string): JoinRequest {
    const { key, name, role, token, version } = this.#parts
    const proof =
      token && !this.#tokenRefusedAt.has(target) && proveTicket(token.ticket, key.self, createIdentity(token.key))
    return {
      v: JOIN_REQUEST_VERSION,
      swarm,
      of: this.standing.memberOf,
      name,
      role: role ?? token?.ticket.roles[0] ?? this.standing.role,
      version,
      ticket: token && proof && swarm === token.ticket.swarm ? { ticket: token.ticket, proof } : null,
    }
  }

  /** Verifies the received membership locally, because anyone may have answered, and saves it. */
  #enter(membership: Membership, target: string, { isNamed, swarm }: Wanted): boolean {
    const { config, paths, state, token } = this.#parts
    if (swarm === null && !isNamed && this.#expectedSwarm === null) {
      const open = `swarm ${swarmTag(membership.swarm)} admits every machine, so this node does not join it automatically`
      const text = `${open}. To join: ${restartCommand(this.#parts)} --join ${hostAndPort(target)}`
      this.logOnce('warn', text, open)
      this.#setAnswer(text)
      return false
    }
    const why = this.#faultOf(membership, swarm, isNamed)
    if (why !== null) {
      this.logOnce('warn', `${target} sent a certificate that cannot be used: ${why}`)
      this.#setAnswer(why)
      return false
    }
    enterSwarm({ paths, state }, membership, [
      ...new Set([target, ...config.discovery.bootstrap, ...(token?.addresses ?? [])]),
    ])
    keepAsked(paths, null)
    this.#parts.remark('info', `joined swarm ${swarmTag(membership.swarm)}, admitted by ${target}`)
    return true
  }

  /** Returns why a membership cannot be used, or null. */
  #faultOf(membership: Membership, swarm: NodeId | null, isNamed: boolean): string | null {
    const { key, role } = this.#parts
    if (swarm !== null && membership.swarm !== swarm) return 'it belongs to another swarm than expected'
    // Without a token the four words on both screens identify the swarm.
    const isExpected = this.#expectedSwarm === null ? isNamed : this.#expectedSwarm === membership.swarm
    if (swarm === null && (this.#isAmbiguous || !isExpected))
      return 'the words of that swarm were not shown to a user'
    const judged = authorityOf(membership.swarm, this.#parts, membership).judge(key.self, membership.certificate)
    if (!judged.ok) return judged.error.why
    const { roles } = judged.value
    if (role === null || roles.includes(role)) return null
    return `it allows the role ${roles.join(' or ')}: start this node with --role=${roles[0]}`
  }

  /** Returns the next step for the user if the token was the reason for a refusal. */
  #remedy(why: string): string {
    const { role, token } = this.#parts
    if (!token || readRefusal(why).code !== 'token') return ''
    const { roles } = token.ticket
    return role === null || roles.includes(role)
      ? `. Create another one there: mcp-swarm token new. Then here: MCP_SWARM_TOKEN=… ${restartCommand(this.#parts)}`
      : `. Start it with --role ${roles[0]}`
  }

  #setAnswer(answer: string): void {
    if (this.#waiting) this.#waiting = { ...this.#waiting, answer }
  }

  setWaiting(waiting: AdmissionStatus | null, level: 'info' | 'warn' = 'info'): void {
    if (waiting && waiting.waits !== this.#waiting?.waits) this.logOnce(level, waiting.waits)
    if (waiting === null && this.#waiting !== null) {
      // No swarm is nearby any more: the next one is asked anew.
      this.#expectedSwarm = null
      this.#expectedFrom = null
      keepAsked(this.#parts.paths, null)
      this.#isAmbiguous = false
    }
    this.#waiting = waiting
  }

  /** Logs one message per `topic`, since the same happens every two seconds. */
  logOnce(level: 'info' | 'warn', text: string, topic = text): void {
    if (this.#logged.has(topic) || this.#logged.size > 256) return
    this.#logged.add(topic)
    this.#parts.remark(level, text)
  }
}

/** Converts a multiaddr to `10.0.0.7:7801`; other addresses stay. */
function hostAndPort(address: string): string {
  const [, host, port] = /^\/(?:ip4|ip6|dns\w*)\/([^/]+)\/tcp\/(\d+)/.exec(address) ?? []
  return host && port ? `${host.includes(':') ? `[${host}]` : host}:${port}` : address
}
