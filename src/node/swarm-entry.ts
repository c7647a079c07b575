import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StatePaths } from '../common/files/index.ts'
import { asSwarmError, decodeConsole, messageOf, type NodeId, readJson, SwarmError } from '../common/index.ts'
import {
  Admission,
  JOIN_REQUEST_VERSION,
  JoinReply,
  JoinRequest,
  MAY_NOT_ADMIT,
  type Membership,
  OTHER_SWARM,
  PENDING_ITSELF,
  proveTicket,
  SAME_SWARM,
  SwarmSearch,
  targetsOfRound,
  UNREADABLE,
  words,
} from '../cluster/admission/index.ts'
import { type Config, NO_TOKEN } from './config/index.ts'
import type { NodeContext } from './context.ts'
import {
  createIdentity,
  encodeGroupKey,
  type JoinToken,
  type NodeKey,
  parseToken,
  swarmTag,
  type UnknownSwarm,
} from '../network/index.ts'
import type { hostsAt, sendJoinRequest } from '../network/libp2p/index.ts'
import {
  authorityOf,
  currentSwarm,
  enterSwarm,
  isFree,
  keepAsked,
  type OpenMembership,
  openMembership,
  readAsked,
  swarmFile,
} from './membership.ts'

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
/** Rounds between join requests of the first node in a list: it cannot admit machines while a request is open. */
const LATER_ADDRESSES_EVERY = 5

/** Reply of a lone node that may be about to give up its swarm. */
const BUSY = 'it is asking to join another swarm itself; it is asked again in a moment'

/** Matches a member's refusal because this node's certificate was revoked. */
const REVOKED = /^it refused this node: (it was revoked|the node that admitted it was revoked)/

export type SendJoinRequest = typeof sendJoinRequest

interface SwarmEntryParts extends NodeContext {
  readonly key: NodeKey
  /** Null if no role is configured, so the token or the approving user decides. */
  readonly role: Config['role'] | null
  readonly token: JoinToken | null
  readonly hostsAt: typeof hostsAt
  readonly sendJoinRequest: SendJoinRequest
}

/** Status of a node that waits to be admitted. */
interface AdmissionStatus {
  readonly waits: string
  readonly words: string | null
  /** Reply of the last node asked, or why none answered. */
  readonly answer: string | null
}

/** A node that answered a join request, and its address. */
interface Respondent {
  readonly peer: NodeId
  readonly target: string
}

/** The state of the running node that admission depends on. */
interface EntryNode {
  /** Returns true while it holds no items. */
  readonly isFresh: () => boolean
  /** Returns the addresses of each member that it knows. */
  readonly addresses: () => Promise<readonly (readonly string[])[]>
  /** Returns the peers that it knows; undefined while one of them is connected. */
  readonly unreached: () => Promise<readonly { readonly id: NodeId; readonly lastError?: string }[] | undefined>
}

/** Asks other swarms, or its own, for admission, and joins when one accepts. */
export class SwarmEntry {
  readonly #parts: SwarmEntryParts
  readonly #search = new SwarmSearch()
  readonly #logged = new Set<string>()
  /** Addresses at which another node answered that both are in one swarm, such as pods with the same swarm key. */
  readonly #ownSwarmAt = new Set<string>()
  /** Addresses at which this node itself answered. */
  readonly #selfAt = new Set<string>()
  /** True if this node is open, and was the first to answer among its addresses in the last round. */
  #isFirst = false
  #waiting: AdmissionStatus | null = null
  /** The swarm that this node is a member of. */
  #memberOf: NodeId | null = null
  /** The first role in its certificate. */
  #certified: Config['role'] = 'auto'
  /** The swarm whose four words were shown. The user approves that one, so no other may admit this node. */
  #expectedSwarm: NodeId | null = null
  /** The node that first answered for that swarm, if the user gave its address. */
  #expectedFrom: Respondent | null = null
  /** True if two swarms claimed to be the expected one; the node then joins neither automatically. */
  #isAmbiguous = false
  #isSearching = true
  #rounds = 0
  /** True while the node asks a swarm that it discovered, as opposed to one that the user named. */
  #isAskingDiscovered = false
  /** Number of join requests that this node is waiting on, and that it is answering. */
  readonly #open = { asked: 0, answering: 0 }
  /** Why members refuse this node. A node that was offline during its revocation has no other way to learn of it. */
  #refusal: string | undefined
  #exclusion: string | undefined
  /** Addresses in its own swarm that refused the token, usually that of its first admission. It asks them for approval. */
  readonly #tokenRefusedAt = new Set<string>()

  constructor(parts: SwarmEntryParts) {
    this.#parts = parts
    // The request may have been approved while the node was down; this start then completes the join.
    this.#expectedSwarm = readAsked(parts.paths)
  }

  get waiting(): AdmissionStatus | null {
    return this.#waiting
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
    const isLeaving = this.#open.asked > 0 || currentSwarm(state) !== admission.authority.swarm
    const asked = JoinRequest.safeParse(request).data
    const isForAny = config.admission === 'open' && asked?.swarm === null
    const isOutsider = asked?.of !== admission.authority.swarm
    if (((isLeaving && isForAny) || asked?.unlessAlone) && isOutsider && admission.isAlone)
      return { is: 'refused', why: BUSY }
    this.#open.answering += 1
    const reply = await decide().finally(() => (this.#open.answering -= 1))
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

  /** Runs before the node starts if the user named a swarm, so that the node does not found its own. */
  async first(): Promise<void> {
    const { config, paths, state, token } = this.#parts
    const join = config.discovery.bootstrap.slice(0, 3)
    // The user's addresses first: those in a token may be private to the server's network.
    const targets = [...join, ...(token?.addresses.slice(0, 3) ?? [])]
    const current = currentSwarm(state)
    if (targets.length === 0 || current === token?.ticket.swarm || !isFree({ paths, state }) || this.#hasJoined)
      return
    this.#memberOf = current ?? null
    // The first round continues after this; a start does not wait for unreachable hosts.
    const late = new Promise<boolean>((resolve) => setTimeout(resolve, FIRST_MS_MAX, false).unref())
    await Promise.race([this.ask(targets, token?.ticket.swarm ?? null, true), late])
  }

  /** Asks the user's swarm to certify a node without a certificate. A member that knows its key needs no approval. */
  async askOwnSwarm(): Promise<boolean> {
    const { paths, state } = this.#parts
    const own = swarmFile(state)
    if (!own || existsSync(paths.membership)) return false
    this.#memberOf = null
    return this.ask(this.#joinAddresses.slice(0, 3), own.swarm, true)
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
        this.#logOnce('warn', `could not ask to join: ${messageOf(error)}`)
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
    const { clock, config, key, state, token } = this.#parts
    const { swarm } = admission.authority
    const round = this.#rounds++
    const isSettled = this.#waiting === null && !admission.isAlone && (await node.unreached()) === undefined
    if (isSettled && round % MEMBER_CHECK_EVERY !== 0) return false
    // Another node of this user on this machine joined another swarm: all of them follow.
    const current = currentSwarm(state)
    if (current !== undefined && current !== swarm) return true
    const own = admission.authority.judge(key.self, admission.certificate)
    this.#certified = admission.certificate.roles[0] ?? 'auto'
    const why = own.ok ? await this.#refusedBy(admission, node) : own.error.why
    this.#memberOf = why === undefined ? swarm : null
    this.#exclusion = why && `this node is excluded from its swarm: ${why}`
    if (why !== undefined) {
      if (admission.isRevoked(key.self) || why === 'it was revoked') {
        // With the swarm's key, the new identity would join without asking.
        const aside = admission.hasKey ? `move ${state.swarmKey} away, ` : ''
        const back = `To ask to join again: mcp-swarm stop, ${aside}mcp-swarm nodes new-identity, mcp-swarm start`
        this.#setWaiting({
          waits: `this node was revoked and is not a member any more. ${back}`,
          words: null,
          answer: null,
        })
        return false
      }
      this.#setWaiting({
        waits: `asks its own swarm to admit it again: ${why}`,
        words: words(swarm, key.self),
        answer: null,
      })
      const targets = [...this.#joinAddresses.map((address) => [address]), ...(await node.addresses())]
      return this.ask(targetsOfRound(targets, round), swarm, true)
    }
    const { bootstrap } = config.discovery
    const join = bootstrap.filter((address) => !this.#ownSwarmAt.has(address))
    const isInNamedSwarm = join.length < bootstrap.length && join.every((address) => this.#selfAt.has(address))
    const plan = this.#search.plan(
      {
        tag: swarmTag(swarm),
        founded: admission.founded,
        alone: admission.isAlone && !this.#hasJoined && (token !== null || !isInNamedSwarm),
        fresh: admission.isAlone && node.isFresh(),
        open: config.admission === 'open',
        join,
        asked: this.#expectedSwarm && swarmTag(this.#expectedSwarm),
        token: token && { tag: swarmTag(token.ticket.swarm), addresses: token.addresses },
      },
      clock.now(),
      round,
    )
    if (plan.waits === null) this.#setWaiting(null)
    // It has stopped asking, so an approval has no effect, and nothing more happens without the user.
    else if (plan.targets.length === 0) this.#setWaiting({ waits: plan.waits, words: null, answer: null }, 'warn')
    else this.#setWaiting({ words: null, answer: null, ...this.#waiting, waits: plan.waits })
    const isNamed = token !== null || config.admission === 'open' || bootstrap.length > 0
    this.#isAskingDiscovered = !isNamed && plan.targets.length > 0
    if (plan.targets.length === 0 || this.#open.answering > 0) return false
    // The requests of the start may still run, and two lone nodes must not both admit this one.
    if (token === null && this.#open.asked > 0) return false
    return this.ask(plan.targets, token?.ticket.swarm ?? null, isNamed, plan.others)
  }

  /**
   * Returns why members refuse this node. A refusal is not signed, so only members are believed, and only until one
   * connects.
   */
  async #refusedBy(admission: Admission, node: EntryNode): Promise<string | undefined> {
    const peers = admission.isAlone ? undefined : await node.unreached()
    if (peers === undefined) this.#refusal = undefined
    for (const { id, lastError = '' } of peers ?? [])
      if (admission.certificateOf(id)) this.#refusal ??= REVOKED.exec(lastError)?.[1]
    return this.#refusal
  }

  /**
   * Joins the first swarm that accepts. `isNamed`: the user named the swarm or accepts any; otherwise only the swarm
   * whose four words were shown counts. `others` are asked instead of targets that may not admit.
   */
  async ask(
    targets: readonly string[],
    swarm: NodeId | null,
    isNamed: boolean,
    others: readonly string[] = [],
  ): Promise<boolean> {
    this.#open.asked += 1
    return this.#askInTurn(targets, swarm, isNamed, others).finally(() => (this.#open.asked -= 1))
  }

  async #askInTurn(
    given: readonly string[],
    swarm: NodeId | null,
    isNamed: boolean,
    others: readonly string[],
  ): Promise<boolean> {
    const { config, hostsAt, key, sendJoinRequest } = this.#parts
    const workers: string[] = []
    const unreached: string[] = []
    let hasMetOther = false
    // The machines at the user's addresses, also those behind one name, may each be a swarm of their own.
    const isListed = swarm === null && isNamed && config.discovery.bootstrap.length > 0
    const hostsOf = async (entry: string) =>
      (isListed ? await hostsAt(entry) : [entry]).map((target) => ({ entry, target }))
    const targets = (await Promise.all(given.map(hostsOf))).flat()
    const isOpen = isListed && config.admission === 'open'
    // Looks for a swarm of several machines first, or two empty machines would found another beside it.
    const skipsLone = isOpen && targets.length > 1 && (!this.#isFirst || this.#rounds % LATER_ADDRESSES_EVERY === 0)
    const queue = targets.map((one) => ({ ...one, unlessAlone: skipsLone || undefined }))
    this.#isFirst = false
    // One after the other: two addresses may belong to one node, and a token may allow a single use.
    for (const { entry, target, unlessAlone } of queue) {
      // Names the expected swarm, so that no other lists a request whose approval this node would reject.
      const request = JSON.stringify({
        ...this.#request(isListed ? this.#expectedSwarm : swarm, target),
        unlessAlone,
      })
      // oxlint-disable-next-line no-await-in-loop -- see above
      const sent = await sendJoinRequest(key, target, request)
      if (!sent.ok) {
        this.#logOnce('info', `${hostAndPort(target)} could not be asked to admit this node: ${sent.why}`)
        unreached.push(`${hostAndPort(target)} (${sent.why})`)
        continue
      }
      const reply = JoinReply.safeParse(readJson(sent.answer)).data
      if (reply === undefined) this.#logOnce('warn', `${target} sent an invalid answer`)
      else if (reply.is === 'admitted') {
        if (this.#enter(reply.membership, entry, swarm, isNamed)) return true
      } else if (reply.is === 'refused') {
        if (reply.why === SAME_SWARM && sent.peer !== key.self) {
          this.#ownSwarmAt.add(entry)
          continue
        }
        if (unlessAlone && reply.why !== MAY_NOT_ADMIT) {
          if (reply.why === UNREADABLE)
            this.#setAnswer(
              `${hostAndPort(target)} runs an earlier release. To join its swarm: mcp-swarm stop, then mcp-swarm start --join with the address of a full member`,
            )
          queue.push({ entry, target, unlessAlone: undefined })
          continue
        }
        if (sent.peer === key.self) {
          this.#selfAt.add(entry)
          this.#isFirst = isOpen
          if (isOpen) break
          continue
        }
        // Waits for this node instead of asking the next, so that all nodes with the same list join its first entry.
        if (reply.why === BUSY) return false
        if (reply.why === OTHER_SWARM && isListed) {
          hasMetOther = true
          if (sent.peer !== this.#expectedFrom?.peer) continue
          // That node has joined another swarm, so this one asks there, with other words.
          this.#setWaiting(null)
          return this.ask([target], null, true)
        }
        if (reply.why === MAY_NOT_ADMIT) {
          workers.push(target)
          continue
        }
        this.#logOnce(
          'warn',
          `${hostAndPort(target)} does not admit this node: ${reply.why}${this.#remedy(reply.why)}`,
        )
        this.#setAnswer(reply.why)
        if (this.#exclusion && reply.why.startsWith('the token ')) this.#tokenRefusedAt.add(target)
      } else if (reply.why === PENDING_ITSELF && !isNamed) {
        this.#search.isPending(swarmTag(reply.swarm), this.#parts.clock.now())
        if (this.#expectedSwarm === reply.swarm) this.#setWaiting(null)
      } else if (this.#expect(reply.swarm, isListed ? { peer: sent.peer, target } : null)) {
        const fourWords = words(reply.swarm, key.self)
        this.#setWaiting({
          waits: this.#waiting?.waits ?? `asks ${target} to admit it`,
          words: fourWords,
          answer: reply.why,
        })
        this.#logOnce(
          'warn',
          `waits to join swarm ${swarmTag(reply.swarm)}. There: mcp-swarm nodes approve ${this.#parts.name}   Compare the words: ${fourWords}`,
        )
      }
    }
    if (hasMetOther) this.#explainOthers()
    if (unreached.length > 0 && unreached.length === targets.length)
      this.#setAnswer(`none from ${unreached[0]}. If a node runs there, open that TCP port in its firewall`)
    if (workers.length > 0 && workers.length === targets.length && (await this.ask(others, null, false))) return true
    // Once a node that may admit has answered, the four words are all that the user needs.
    if (this.#waiting?.words) return false
    for (const worker of workers) {
      this.#logOnce('warn', `${hostAndPort(worker)} does not admit this node: ${MAY_NOT_ADMIT}`)
      this.#setAnswer(MAY_NOT_ADMIT)
    }
    return false
  }

  /** Says where to approve this node when its addresses lead to several swarms. */
  #explainOthers(): void {
    if (this.#expectedSwarm === null) return
    const at = this.#expectedFrom ? ` at ${hostAndPort(this.#expectedFrom.target)}` : ''
    const text = `it asks only swarm ${swarmTag(this.#expectedSwarm)}${at}, which answered first. To join another, run there: mcp-swarm token new --role ${this.#parts.role ?? this.#certified}. Then here: MCP_SWARM_TOKEN=… mcp-swarm restart`
    this.#logOnce('info', text)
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
    this.#logOnce('warn', why)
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
      of: this.#memberOf,
      name,
      role: role ?? token?.ticket.roles[0] ?? this.#certified,
      version,
      ticket: token && proof && swarm === token.ticket.swarm ? { ticket: token.ticket, proof } : null,
    }
  }

  /** Verifies the received membership locally, because anyone may have answered, and saves it. */
  #enter(membership: Membership, target: string, swarm: NodeId | null, isNamed: boolean): boolean {
    const { config, paths, state, token } = this.#parts
    if (swarm === null && !isNamed && this.#expectedSwarm === null) {
      const open = `swarm ${swarmTag(membership.swarm)} admits every machine, so this node does not join it automatically`
      const text = `${open}. To join: mcp-swarm stop, then mcp-swarm start --join ${hostAndPort(target)}`
      this.#logOnce('warn', text, open)
      this.#setAnswer(text)
      return false
    }
    const why = this.#faultOf(membership, swarm, isNamed)
    if (why !== null) {
      this.#logOnce('warn', `${target} sent a certificate that cannot be used: ${why}`)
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
    if (!token || !why.startsWith('the token ')) return ''
    const { roles } = token.ticket
    return role === null || roles.includes(role)
      ? '. Create another one there: mcp-swarm token new. Then here: MCP_SWARM_TOKEN=… mcp-swarm restart'
      : `. Start it with --role ${roles[0]}`
  }

  #setAnswer(answer: string): void {
    if (this.#waiting) this.#waiting = { ...this.#waiting, answer }
  }

  #setWaiting(waiting: AdmissionStatus | null, level: 'info' | 'warn' = 'info'): void {
    if (waiting && waiting.waits !== this.#waiting?.waits) this.#logOnce(level, waiting.waits)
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
  #logOnce(level: 'info' | 'warn', text: string, topic = text): void {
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

/** Returns the node's membership: of its previous swarm, of the one its token leads to, or of a new one. */
export async function admit(
  parts: Parameters<typeof openMembership>[0] & Pick<NodeContext, 'config'>,
  entering: SwarmEntry,
): Promise<{ readonly admission: Admission; readonly membership: OpenMembership }> {
  await entering.first()
  const membership = await Promise.try(openMembership, parts).catch(async (error: unknown) => {
    if (asSwarmError(error).code !== 'SWARM_FORBIDDEN' || !(await entering.askOwnSwarm())) throw error
    return openMembership(parts)
  })
  const { founded, group, kept, root, swarm } = membership
  const admission = new Admission({
    identity: createIdentity(parts.key),
    clock: parts.clock,
    swarm,
    group: encodeGroupKey(group),
    founded,
    kept,
    root,
    policy: parts.config.admission,
  })
  return { admission, membership }
}

/** Returns true if the token file is gone on a machine that has joined a swarm, which needs no token to start. */
export const isTokenSpent = ({ token, tokenFile }: Config, state: StatePaths): boolean =>
  token === undefined &&
  tokenFile !== undefined &&
  !existsSync(tokenFile) &&
  existsSync(state.swarm) &&
  !existsSync(state.swarmKey)

/** Reads the token from the settings, a file, or systemd's credentials. Throws SWARM_BAD_TOKEN. */
export function tokenOf({ token, tokenFile }: Config): JoinToken | null {
  const file = tokenFile ?? (token === undefined ? credentialFile(process.env) : undefined)
  const text = token ?? (file === undefined ? undefined : readTokenFile(file))
  return text === undefined || (file !== tokenFile && text === NO_TOKEN) ? null : parseToken(text)
}

/** Reads a token's file, or systemd's credential. Throws SWARM_BAD_TOKEN when it cannot be read. */
function readTokenFile(file: string): string {
  if (file.startsWith('mcpst_') && !existsSync(file))
    throw new SwarmError(
      'SWARM_BAD_TOKEN',
      '--token-file takes the name of a file, not the token itself',
      'Save the token in a file, or set MCP_SWARM_TOKEN.',
    )
  try {
    return decodeConsole(readFileSync(file))
  } catch (error) {
    throw new SwarmError(
      'SWARM_BAD_TOKEN',
      `the token file ${file} cannot be read (${(error as NodeJS.ErrnoException).code})`,
      'Check the path given by --token-file.',
    )
  }
}

/** Where systemd puts the credential `mcp-swarm.token` (LoadCredential=, SetCredentialEncrypted=). */
function credentialFile(env: NodeJS.ProcessEnv): string | undefined {
  const dir = env['CREDENTIALS_DIRECTORY']
  const file = dir && join(dir, 'mcp-swarm.token')
  return file && existsSync(file) ? file : undefined
}
