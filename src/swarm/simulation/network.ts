import type { NodeId, Random } from '../../common/index.ts'
import type { StreamClass, Transport, TransportEvents } from '../network/index.ts'
import type { Faults } from './faults.ts'
import type { Timeline } from './timeline.ts'

/** Longest time until a peer notices another, milliseconds. */
const CONNECT_MS_MAX = 500
/** Time from a lost connection to the refusal of the next one, milliseconds. */
const REFUSED_MS_MAX = 5
/** A silent connection ends after this time, milliseconds, as in the real transport. */
const SILENT_MS_MAX = 30_000

interface Host {
  readonly id: NodeId
  events: TransportEvents | undefined
  /** Grows with each start: frames to an earlier process are lost. */
  incarnation: number
}

/** The links of a simulation: reachability, delay and loss. */
export class SimNetwork {
  readonly #hosts = new Map<NodeId, Host>()
  readonly #links = new Map<string, { up: boolean; readonly lastAt: Record<string, number> }>()
  readonly #timeline: Timeline
  readonly #random: Random
  faults: Faults
  #partition: ReadonlySet<NodeId> = new Set()
  /** The network of each node. Nodes of different networks never met. */
  readonly #lan = new Map<NodeId, string>()
  /** `a b`: frames from a do not reach b, although the connection stays open. */
  readonly #mute = new Set<string>()
  /** Nodes without a cable, or asleep: no frames in or out, and no connection is closed. */
  readonly #silent = new Map<NodeId, number>()
  /** Extra delay of all frames to and from a node, milliseconds. */
  readonly latencies = new Map<NodeId, number>()
  readonly #traffic = new Map<NodeId, { second: number; sent: number; unasked: number }>()
  /** Peak frames sent by one node in a second. `unaskedMax` is the same, minus the frames that it received. */
  framesMax = 0
  /** Called with every frame that a node sends, lost ones included. */
  tap: ((from: NodeId, frame: Uint8Array) => void) | undefined
  unaskedMax = 0
  /** Returns true if two nodes admit each other. */
  gate: ((a: NodeId, b: NodeId) => boolean) | undefined

  constructor(timeline: Timeline, random: Random, faults: Faults) {
    this.#timeline = timeline
    this.#random = random
    this.faults = faults
  }

  /** Returns the transport for the next process of a node. */
  transport(self: NodeId): Transport {
    const host = this.#hosts.getOrInsertComputed(self, () => ({ id: self, events: undefined, incarnation: 0 }))
    return {
      self,
      start: (events) => {
        host.events = events
        host.incarnation += 1
        for (const peer of this.#hosts.values()) this.#scheduleConnect(host, peer)
        return Promise.resolve()
      },
      send: (peer, frame, streamClass) => this.#send(self, peer, frame, streamClass),
      publish: (frame) => this.#publish(self, frame),
      disconnect: (peer, why) => void this.#break(self, peer, why),
      peers: () => [...this.#hosts.keys()].filter((peer) => this.#isUp(self, peer)),
      report: () => Promise.resolve({ listening: [`/sim/${self}`], discovery: [], peers: [] }),
      stop: () => {
        this.vanish(self, 'it stopped')
        return Promise.resolve()
      },
    }
  }

  /** Ends a node as kill -9 does: its connections break, and the next one is refused. */
  vanish(node: NodeId, why: string): void {
    const host = this.#hosts.get(node)
    if (!host?.events) return
    host.events = undefined
    for (const [id, peer] of this.#hosts) {
      if (!this.#break(node, id, why)) continue
      this.#timeline.after(1 + this.#random.below(REFUSED_MS_MAX), () => {
        if (!host.events && this.#reachable(node, id)) peer.events?.refused?.(node)
      })
    }
  }

  /** Takes a machine off the network; its connections stay open. */
  unplug(node: NodeId): void {
    const since = this.#timeline.now
    this.#silent.set(node, since)
    this.#timeline.after(SILENT_MS_MAX, () => {
      if (this.#silent.get(node) !== since) return
      for (const peer of this.#hosts.keys()) this.#break(node, peer, 'the peer was silent for 30 seconds')
    })
  }

  plug(node: NodeId): void {
    this.#silent.delete(node)
    this.#connectAll()
  }

  /** Pauses a node. Short pauses only delay its frames; longer ones make its connections time out. */
  still(node: NodeId, ms: number): void {
    if (ms <= SILENT_MS_MAX) return
    this.unplug(node)
    this.#timeline.after(ms, () => this.plug(node))
  }

  /** Connects nodes that can reach each other, as the real transport does all the time. */
  redial(): void {
    this.#connectAll()
  }

  /** Partitions the network: the given nodes reach only each other. */
  cut(nodes: readonly NodeId[]): void {
    this.#partition = new Set(nodes)
    for (const a of this.#hosts.keys())
      for (const b of this.#hosts.keys())
        if (a < b && !this.#reachable(a, b)) this.#break(a, b, 'the network was cut')
    this.#connectAll()
  }

  heal(): void {
    this.#partition = new Set()
    this.#mute.clear()
    this.#connectAll()
  }

  place(node: NodeId, lan: string): void {
    this.#lan.set(node, lan)
  }

  /** Joins all networks. */
  bridge(): void {
    this.#lan.clear()
    this.#connectAll()
  }

  /** Drops frames in one direction only, without closing the connection. */
  mute(from: NodeId, to: NodeId): void {
    this.#mute.add(`${from} ${to}`)
  }

  #reachable(a: NodeId, b: NodeId): boolean {
    const plugged = !this.#silent.has(a) && !this.#silent.has(b)
    return plugged && this.#partition.has(a) === this.#partition.has(b) && this.#lan.get(a) === this.#lan.get(b)
  }

  #key(a: NodeId, b: NodeId): string {
    return a < b ? `${a} ${b}` : `${b} ${a}`
  }

  #isUp(a: NodeId, b: NodeId): boolean {
    return a !== b && this.#links.get(this.#key(a, b))?.up === true
  }

  #connectAll(): void {
    for (const a of this.#hosts.values())
      for (const b of this.#hosts.values()) if (a.id < b.id) this.#scheduleConnect(a, b)
  }

  /** Connects two nodes after a while, if nothing prevents it then. */
  #scheduleConnect(a: Host, b: Host): void {
    if (a === b || !a.events || !b.events || this.#isUp(a.id, b.id) || !this.#reachable(a.id, b.id)) return
    this.#timeline.after(1 + this.#random.below(CONNECT_MS_MAX), () => this.#connect(a, b))
  }

  #connect(a: Host, b: Host): void {
    if (!a.events || !b.events || this.#isUp(a.id, b.id) || !this.#reachable(a.id, b.id)) return
    if (this.gate && !this.gate(a.id, b.id)) return
    this.#links.set(this.#key(a.id, b.id), { up: true, lastAt: {} })
    a.events.up(b.id)
    b.events?.up(a.id)
  }

  /** Closes a connection; returns false if there was none. */
  #break(a: NodeId, b: NodeId, why: string): boolean {
    const link = this.#links.get(this.#key(a, b))
    if (!link?.up) return false
    link.up = false
    this.#hosts.get(a)?.events?.down(b, why)
    this.#hosts.get(b)?.events?.down(a, why)
    return true
  }

  #send(from: NodeId, to: NodeId, frame: Uint8Array, streamClass: StreamClass): boolean {
    this.tap?.(from, frame)
    if (!this.#isUp(from, to)) return false
    this.#count(from, 1, 0)
    if (this.#mute.has(`${from} ${to}`)) return true
    if (this.#random.next() < this.faults.frameLoss) return true
    this.#deliver(from, to, frame, streamClass)
    // A duplicate is ordered independently, as if it took a second path.
    const { frameTwice } = this.faults
    if (frameTwice > 0 && this.#random.next() < frameTwice) this.#deliver(from, to, frame, `${streamClass} again`)
    return true
  }

  /** Counts a frame when the process reads it, which after a pause is later than its arrival. */
  took(node: NodeId): void {
    this.#count(node, 0, 1)
  }

  #count(node: NodeId, sent: number, received: number): void {
    const second = Math.floor(this.#timeline.now / 1000)
    const known = this.#traffic.get(node)
    const traffic = known?.second === second ? known : { second, sent: 0, unasked: 0 }
    if (traffic !== known) this.#traffic.set(node, traffic)
    traffic.sent += sent
    traffic.unasked += sent - received
    this.framesMax = Math.max(this.framesMax, traffic.sent)
    this.unaskedMax = Math.max(this.unaskedMax, traffic.unasked)
  }

  #publish(from: NodeId, frame: Uint8Array): void {
    this.tap?.(from, frame)
    for (const to of this.#hosts.keys()) {
      if (!this.#isUp(from, to) || this.#mute.has(`${from} ${to}`) || this.#random.next() < this.faults.gossipLoss)
        continue
      this.#deliver(from, to, frame, 'gossip')
      if (this.#random.next() < this.faults.gossipTwice) this.#deliver(from, to, frame, 'gossip again')
    }
  }

  /** Frames of one stream class keep their order; those of a broken connection are lost. */
  #deliver(from: NodeId, to: NodeId, frame: Uint8Array, streamClass: string): void {
    const link = this.#links.get(this.#key(from, to))
    const target = this.#hosts.get(to)
    if (!link || !target) return
    const { incarnation } = target
    const direction = `${from} ${streamClass}`
    const latency = (this.latencies.get(from) ?? 0) + (this.latencies.get(to) ?? 0)
    const at = Math.max(
      this.#timeline.now + latency + 1 + this.#random.below(this.faults.delayMsMax),
      link.lastAt[direction] ?? 0,
    )
    link.lastAt[direction] = at
    this.#timeline.after(at - this.#timeline.now, () => {
      if (!link.up || this.#links.get(this.#key(from, to)) !== link || target.incarnation !== incarnation) return
      if (this.#reachable(from, to)) target.events?.frame(from, frame)
    })
  }
}
