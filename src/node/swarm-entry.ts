import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { asSwarmError, messageOf, type NodeId, readRefusal, refusalText } from '../common/index.ts'
import { isProjectNode, nodeFlags } from '../common/files/index.ts'
import {
  Admission,
  type JoinReply,
  JoinRequest,
  PENDING_ITSELF,
  SwarmSearch,
  targetsOfRound,
  words,
} from '../swarm/admission/index.ts'
import { createIdentity, encodeGroupKey, type NodeKey, swarmTag, type UnknownSwarm } from '../swarm/network/index.ts'
import type { NodeContext } from './context.ts'
import {
  type AdmissionStatus,
  BUSY,
  JoinClient,
  type JoinParts,
  restartCommand,
  type SendJoinRequest,
} from './join-client.ts'
import { currentSwarm, isFree, openMembership, swarmFile } from './membership.ts'
import { isTokenSpent, tokenOf } from './token.ts'

/**
 * Delay before the first round, interval between rounds, and longest wait at the start. Beacons are answered at once,
 * so the first round already knows the nearby nodes. Milliseconds.
 */
const FIRST_MS = 700
const EVERY_MS = 2_000
const FIRST_MS_MAX = 3_000
/** Random delay, so that two nodes do not keep asking each other at the same moment. Milliseconds. */
const JITTER_MS = 500
/** Rounds between two checks of a connected member's files and certificate, to keep an idle node quiet. */
const MEMBER_CHECK_EVERY = 5

const NEW_IDENTITY = 'it has a new identity, which a member must approve'

/** The state of the running node that admission depends on. */
interface EntryNode {
  /** Returns true while it holds no items. */
  readonly isFresh: () => boolean
  /** Returns the addresses of each member that it knows. */
  readonly addresses: () => Promise<readonly (readonly string[])[]>
  /** Returns the peers that it knows; undefined while one of them is connected. */
  readonly unreached: () => Promise<readonly { readonly id: NodeId; readonly lastError?: string }[] | undefined>
}

/** Decides when a node asks for admission, and which swarm: another one, or its own. */
export class SwarmEntry {
  readonly client: JoinClient
  readonly #parts: JoinParts
  readonly #search = new SwarmSearch()
  #isSearching = true
  #rounds = 0
  /** True while the node asks a swarm that it discovered, as opposed to one that the user named. */
  #isAskingDiscovered = false
  /** Number of join requests that this node is answering. */
  #answering = 0
  /** Why members refuse this node. A node that was offline during its revocation has no other way to learn of it. */
  #refusal: string | undefined
  #exclusion: string | undefined

  constructor(parts: JoinParts) {
    this.#parts = parts
    this.client = new JoinClient(parts, (tag) => this.#search.isPending(tag, parts.clock.now()))
  }

  get waiting(): AdmissionStatus | null {
    return this.client.waiting
  }

  /** The reason why the node's own swarm does not accept it, such as a revocation; undefined for a member. */
  get exclusion(): string | undefined {
    return this.#exclusion
  }

  /** True until it has asked the swarms on this network once since its start. */
  get isSearching(): boolean {
    return this.#isSearching
  }

  /**
   * Answers another machine's join request with `decide`. A lone node never asks and admits at the same time, or it
   * would leave the admitted machine behind in the old swarm.
   */
  async answerTo(request: unknown, admission: Admission, decide: () => Promise<JoinReply>): Promise<JoinReply> {
    const { config, state } = this.#parts
    const isLeaving = this.client.isAsking || currentSwarm(state) !== admission.authority.swarm
    const asked = JoinRequest.safeParse(request).data
    const isForAny = config.admission === 'open' && asked?.swarm === null
    const isOutsider = asked?.of !== admission.authority.swarm
    if (((isLeaving && isForAny) || asked?.unlessAlone) && isOutsider && admission.isAlone)
      return { is: 'refused', why: BUSY }
    this.#answering += 1
    const reply = await decide().finally(() => (this.#answering -= 1))
    // This node is waiting to join another swarm, so the other machine should ask that swarm instead.
    return reply.is === 'pending' && this.#isAskingDiscovered ? { ...reply, why: PENDING_ITSELF } : reply
  }

  /** True when it was admitted with the present settings, even if it has met no member yet. */
  get #hasJoined(): boolean {
    const { config, state, token } = this.#parts
    const { ways = [] } = swarmFile(state) ?? {}
    const [given] = config.discovery.bootstrap
    return token === null && (given === undefined ? ways.length > 0 : ways.includes(given))
  }

  heard(swarm: UnknownSwarm): void {
    this.#search.heard(swarm, this.#parts.clock.now())
  }

  /** Asks the swarm that the user named before the node starts, which saves a restart. */
  async first(): Promise<void> {
    const { config, paths, state, token } = this.#parts
    const join = config.discovery.bootstrap.slice(0, 3)
    // The user's addresses first: those in a token may be private to the server's network.
    const targets = [...join, ...(token?.addresses.slice(0, 3) ?? [])]
    const current = currentSwarm(state)
    // Without a token, an empty machine founds a swarm first: it may be the one that the others in its list join.
    const mayAsk = token ? current !== token.ticket.swarm : current !== undefined
    if (!mayAsk || targets.length === 0 || !isFree({ paths, state }) || this.#hasJoined) return
    this.client.standing.memberOf = current ?? null
    // The first round continues after this; a start does not wait for unreachable hosts.
    const late = sleep(FIRST_MS_MAX, false, { ref: false })
    await Promise.race([this.client.ask(targets, token?.ticket.swarm ?? null, true), late])
  }

  /** Asks the user's swarm to certify a node without a certificate. A member that knows its key needs no approval. */
  async askOwnSwarm(): Promise<boolean> {
    const { paths, state } = this.#parts
    const own = swarmFile(state)
    if (!own || existsSync(paths.membership)) return false
    this.client.standing.memberOf = null
    return this.client.ask(this.#joinAddresses.slice(0, 3), own.swarm, true)
  }

  /** Addresses of this node's swarm from the settings, the token and its first admission. */
  get #joinAddresses(): readonly string[] {
    const { config, state, token } = this.#parts
    return [
      ...new Set([...config.discovery.bootstrap, ...(token?.addresses ?? []), ...(swarmFile(state)?.ways ?? [])]),
    ]
  }

  /** Runs until stopped; `entered` is called once, and then the node must restart. */
  start(admission: Admission, node: EntryNode, entered: () => void): () => void {
    let timer: NodeJS.Timeout
    let stopped = false
    const round = async (): Promise<void> => {
      const done = await this.#round(admission, node).catch((error: unknown) => {
        this.client.logOnce('warn', `could not ask to join: ${messageOf(error)}`)
        return false
      })
      this.#isSearching = false
      if (stopped) return
      if (done) return entered()
      timer = setTimeout(() => void round(), EVERY_MS + Math.random() * JITTER_MS)
    }
    timer = setTimeout(() => void round(), FIRST_MS)
    return () => {
      stopped = true
      clearTimeout(timer)
    }
  }

  async #round(admission: Admission, node: EntryNode): Promise<boolean> {
    const { key, state } = this.#parts
    const { swarm } = admission.authority
    const round = this.#rounds++
    const isSettled = this.waiting === null && !admission.isAlone && (await node.unreached()) === undefined
    if (isSettled && round % MEMBER_CHECK_EVERY !== 0) return false
    // Another node of this user on this machine joined another swarm: all of them follow.
    const current = currentSwarm(state)
    if (current !== undefined && current !== swarm) return true
    const own = admission.authority.judge(key.self, admission.certificate)
    const { standing } = this.client
    standing.role = admission.certificate.roles[0] ?? 'auto'
    const isRenewed = admission.certificate.node !== key.self
    const why = own.ok ? await this.#refusedBy(admission, node) : isRenewed ? NEW_IDENTITY : own.error.why
    standing.memberOf = why === undefined ? swarm : null
    standing.isExcluded = why !== undefined
    this.#exclusion = why && `this node is excluded from its swarm: ${why}`
    return why === undefined
      ? this.#askOtherSwarm(admission, node, round)
      : this.#askAgain(admission, node, round, why)
  }

  /** Asks the node's own swarm, which does not accept it for the reason `why`. */
  async #askAgain(admission: Admission, node: EntryNode, round: number, why: string): Promise<boolean> {
    const { key, state } = this.#parts
    const { swarm } = admission.authority
    if (admission.isRevoked(key.self) || readRefusal(why).code === 'revoked') {
      // With the swarm's key, the new identity would join without asking.
      const aside = admission.hasKey ? `move ${state.swarmKey} away, ` : ''
      const flags = nodeFlags(this.#parts)
      const back = `To ask to join again: mcp-swarm stop ${flags}, ${aside}mcp-swarm nodes new-identity ${flags}, mcp-swarm start ${flags}`
      this.client.setWaiting({
        waits: `this node was revoked and is not a member any more. ${back}`,
        words: null,
        answer: null,
      })
      return false
    }
    this.client.setWaiting({
      waits: `asks its own swarm to admit it again: ${why}`,
      words: words(swarm, key.self),
      answer: null,
    })
    const targets = [...this.#joinAddresses.map((address) => [address]), ...(await node.addresses())]
    return this.client.ask(targetsOfRound(targets, round), swarm, true)
  }

  async #askOtherSwarm(admission: Admission, node: EntryNode, round: number): Promise<boolean> {
    const { clock, config, state, token } = this.#parts
    const isNamed = token !== null || config.admission === 'open' || config.discovery.bootstrap.length > 0
    // The swarm on this network is probably that of the user's other team.
    if (!isNamed && isProjectNode(state.root)) return false
    const plan = this.#search.plan(
      {
        tag: swarmTag(admission.authority.swarm),
        founded: admission.founded,
        alone: admission.isAlone && !this.#hasJoined && (token !== null || !this.client.isInNamedSwarm),
        fresh: admission.isAlone && node.isFresh(),
        open: config.admission === 'open',
        join: this.client.addressesLeft,
        asked: this.client.expectedTag,
        token: token && { tag: swarmTag(token.ticket.swarm), addresses: token.addresses },
        restart: restartCommand(this.#parts),
      },
      clock.now(),
      round,
    )
    if (plan.waits === null) this.client.setWaiting(null)
    // It has stopped asking, so an approval has no effect, and nothing more happens without the user.
    else if (plan.targets.length === 0)
      this.client.setWaiting({ waits: plan.waits, words: null, answer: null }, 'warn')
    else this.client.setWaiting({ words: null, answer: null, ...this.waiting, waits: plan.waits })
    this.#isAskingDiscovered = !isNamed && plan.targets.length > 0
    if (plan.targets.length === 0 || this.#answering > 0) return false
    // The requests of the start may still run, and two lone nodes must not both admit this one.
    if (token === null && this.client.isAsking) return false
    return this.client.ask(plan.targets, token?.ticket.swarm ?? null, isNamed, plan.others)
  }

  /**
   * Returns why members refuse this node. A refusal is not signed, so only members are believed, and only until one
   * connects.
   */
  async #refusedBy(admission: Admission, node: EntryNode): Promise<string | undefined> {
    const peers = admission.isAlone ? undefined : await node.unreached()
    if (peers === undefined) this.#refusal = undefined
    for (const { id, lastError = '' } of peers ?? []) {
      const { by, code } = readRefusal(lastError)
      const isRevoked = by === 'peer' && (code === 'revoked' || code === 'issuer-revoked')
      if (isRevoked && admission.certificateOf(id)) this.#refusal ??= lastError.slice(refusalText(by, '').length)
    }
    return this.#refusal
  }
}

/** Returns the node's membership: of its previous swarm, of the one its token leads to, or of a new one. */
export async function admit(context: NodeContext, key: NodeKey, role: JoinParts['role']) {
  const { clock, config, name, paths, remark, state } = context
  const isSpent = isTokenSpent(config, state)
  if (isSpent) remark('warn', `the token file ${config.tokenFile} does not exist; this node stays in its swarm`)
  const token = isSpent ? null : tokenOf(config)
  // Loaded when needed, because most starts send no join request.
  const sendJoinRequest: SendJoinRequest = async (...to) =>
    (await import('../swarm/network/libp2p/index.ts')).sendJoinRequest(...to)
  const hostsAt = async (address: string) => (await import('../swarm/network/libp2p/index.ts')).hostsAt(address)
  const parts = { ...context, role, key }
  const entry = new SwarmEntry({ ...parts, token, hostsAt, sendJoinRequest })
  await entry.first()
  const membership = await Promise.try(openMembership, parts).catch(async (error: unknown) => {
    if (asSwarmError(error).code !== 'SWARM_FORBIDDEN' || !(await entry.askOwnSwarm())) throw error
    return openMembership(parts)
  })
  const { founded, group, kept, root, swarm } = membership
  const admission = new Admission({
    identity: createIdentity(key),
    clock,
    swarm,
    group: encodeGroupKey(group),
    founded,
    kept,
    root,
    policy: config.admission,
  })
  if (admission.certificate.name !== name)
    remark(
      'warn',
      `the certificate of this node names ${admission.certificate.name}, so other nodes do not list it. To keep the name ${name}: mcp-swarm stop ${nodeFlags({ name, paths })}, then mcp-swarm nodes new-identity ${nodeFlags({ name, paths })}`,
    )
  if (config.admission === 'open')
    remark(
      'warn',
      'OPEN: this node admits every machine that asks. Anyone on this network can join, read everything the swarm knows, and write to it. Without --open a user approves each machine.',
    )
  return { admission, entry, key, membership, tag: swarmTag(swarm) }
}

export type Admitted = Awaited<ReturnType<typeof admit>>
