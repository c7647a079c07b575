import { interleaved, type NodeId } from '../../common/index.ts'

/* Chooses the swarm that a node asks to join. Only a swarm of one user on one machine ever joins another. */

/** The beacon of a node in another swarm. Its content is unverified until that node admits this one. */
export interface UnknownSwarm {
  readonly tag: string
  readonly id: NodeId
  readonly addresses: readonly string[]
  /** Founding time of its swarm, milliseconds since 1970. */
  readonly founded: number
  /** True when its swarm belongs to one user on one machine. */
  readonly alone: boolean
}

/** A node is forgotten after this long without a beacon. Milliseconds. */
const HEARD_MS = 30_000
/** Swarms that are remembered; each machine that waits to join is one. */
const TAGS_MAX = 128
/** Nodes of one swarm that are remembered. All of them are asked within a minute, for which they keep a request. */
const NODES_MAX = 128
/** Addresses asked in one round: this many from beacons, and this many from the user and the token. */
const TARGETS_MAX = 8

/**
 * Returns the addresses to ask in a round, given those of each node. The nodes of a large swarm take turns, because a
 * user may approve on any of them, and some may not admit or be offline.
 */
export function targetsOfRound(nodes: readonly (readonly string[])[], round: number): readonly string[] {
  const first = nodes.length > TARGETS_MAX ? (round * TARGETS_MAX) % nodes.length : 0
  // One address of each node first: a firewall may block all addresses of one machine.
  return interleaved([...nodes.slice(first), ...nodes.slice(0, first)]).slice(0, TARGETS_MAX)
}

export interface SearchSituation {
  readonly tag: string
  readonly founded: number
  /** True for a swarm of one user on one machine. */
  readonly alone: boolean
  /** True when this node holds no knowledge yet, so joining discloses nothing. */
  readonly fresh: boolean
  /** True when the user accepts any swarm on this network. */
  readonly open: boolean
  /** Addresses that the user gave. */
  readonly join: readonly string[]
  /** The swarm that was asked earlier and has not decided yet. */
  readonly asked: string | null
  /** The swarm and the addresses in a join token. */
  readonly token: { readonly tag: string; readonly addresses: readonly string[] } | null
  /** The command that restarts this node, for messages. */
  readonly restart: string
}

export interface SearchPlan {
  /** Multiaddrs to send the join request to. */
  readonly targets: readonly string[]
  /** Other nodes of the swarms at the user's addresses, in case the given node is a worker and cannot admit. */
  readonly others?: readonly string[]
  /** Text for `status` on what the node is waiting for; null if it is not waiting. */
  readonly waits: string | null
}

interface Sighting extends UnknownSwarm {
  readonly at: number
}

export class SwarmSearch {
  readonly #heard = new Map<string, Map<NodeId, Sighting>>()
  /** Tags of machines that are themselves looking for a swarm, and when they reported it. */
  readonly #pending = new Map<string, number>()

  /** `now` is monotonic, in milliseconds. */
  heard(beacon: UnknownSwarm, now: number): void {
    const nodes = this.#heard.get(beacon.tag) ?? new Map<NodeId, Sighting>()
    if (this.#heard.size >= TAGS_MAX && !this.#heard.has(beacon.tag)) return
    if (nodes.size >= NODES_MAX && !nodes.has(beacon.id)) return
    nodes.set(beacon.id, { ...beacon, at: now })
    this.#heard.set(beacon.tag, nodes)
  }

  /** Marks a machine that is itself looking for a swarm, so that it is not asked for a while. */
  isPending(tag: string, now: number): void {
    this.#pending.set(tag, now)
  }

  /** `round` counts the calls: see `targetsOfRound`. */
  plan(situation: SearchSituation, now: number, round = 0): SearchPlan {
    for (const [tag, at] of this.#pending) if (now - at > HEARD_MS) this.#pending.delete(tag)
    for (const [tag, nodes] of this.#heard) {
      for (const [id, { at }] of nodes) if (now - at > HEARD_MS) nodes.delete(id)
      if (nodes.size === 0) this.#heard.delete(tag)
    }
    const { alone, join, tag, token } = situation
    if (token) {
      if (token.tag === tag) return NOTHING
      if (!alone)
        return {
          targets: [],
          waits: `the token is for swarm ${token.tag}, but this swarm has members on other machines, and a machine can be in one swarm only. To move this machine, see "Move to another swarm" in docs/machines.md`,
        }
      const given = [...join, ...token.addresses].slice(0, TARGETS_MAX)
      const targets = [...new Set([...targetsOfRound(this.#nodesOf(token.tag), round), ...given])]
      const waits = `looks for a node of swarm ${token.tag}, to join with the token`
      return { targets, waits: targets.length === 0 ? `${waits}: none found yet` : waits }
    }
    if (!alone) return NOTHING
    if (join.length > 0) {
      const targets = join.slice(0, TARGETS_MAX)
      const isNamed = (addresses: readonly string[]): boolean =>
        addresses.some((one) => join.includes(hostPort([one])))
      const swarms = [...this.#heard.keys()].map((of) => this.#nodesOf(of)).filter((nodes) => nodes.some(isNamed))
      const others = swarms.flat().filter((node) => !isNamed(node))
      return { targets, others: targetsOfRound(others, round), waits: `asks ${join.join(', ')} to admit it` }
    }
    return this.#planFromBeacons(situation, round)
  }

  #planFromBeacons(situation: SearchSituation, round: number): SearchPlan {
    const { fresh, open, restart } = situation
    const others = this.#candidates(situation)
    const [one, ...more] = others
    if (one === undefined) return NOTHING
    const addressOf = (tag: string): string => hostPort(interleaved(this.#nodesOf(tag)))
    if (!fresh && !open)
      return {
        targets: [],
        waits: `swarm ${one} is also on this network. This node has knowledge of its own, so it does not join automatically. To join: ${restart} --join ${addressOf(one)}`,
      }
    if (more.length > 0)
      return {
        targets: [],
        waits: `several swarms are on this network. To join one: ${restart} with ${others.map((tag) => `--join ${addressOf(tag)} (swarm ${tag})`).join(' or ')}`,
      }
    return {
      targets: targetsOfRound(this.#nodesOf(one), round),
      waits: `asks swarm ${one} on this network to admit it`,
    }
  }

  /**
   * Prefers the swarm that was asked before, then shared swarms, then the lone machine that started first. All lone
   * machines choose the same one, so machines started together become one swarm.
   */
  #candidates({ asked, founded, tag }: SearchSituation): readonly string[] {
    const heard = [...this.#heard].map(([of, nodes]) => {
      const all = [...nodes.values()]
      return { tag: of, alone: all.every(({ alone }) => alone), founded: Math.min(...all.map((one) => one.founded)) }
    })
    const shared = heard.filter(({ alone }) => !alone)
    const [first] = heard
      .filter((one) => one.alone && !this.#pending.has(one.tag) && isBefore(one, { founded, tag }))
      .sort((a, b) => (isBefore(a, b) ? -1 : 1))
    const found = (shared.length > 0 ? shared : first ? [first] : []).map((one) => one.tag)
    const isOpen = asked !== null && !this.#pending.has(asked) && heard.some((one) => one.tag === asked)
    return isOpen ? [asked] : found
  }

  /** Returns the addresses of each node that was heard of a swarm. */
  #nodesOf(tag: string): readonly (readonly string[])[] {
    return [...(this.#heard.get(tag)?.values() ?? [])].map(({ addresses }) => addresses)
  }
}

type Age = Pick<SearchSituation, 'founded' | 'tag'>
const isBefore = (a: Age, b: Age): boolean => a.founded < b.founded || (a.founded === b.founded && a.tag < b.tag)

/** Returns the first address that other machines can reach, such as `10.0.0.7:7801`. */
function hostPort(addresses: readonly string[]): string {
  const found = addresses.flatMap((address) => {
    const [, host, port] = /^\/ip4\/([\d.]+)\/tcp\/(\d+)/.exec(address) ?? []
    return host && port ? [`${host}:${port}`] : []
  })
  return found.find((one) => !one.startsWith('127.')) ?? found[0] ?? 'HOST:PORT'
}

const NOTHING: SearchPlan = { targets: [], waits: null }
