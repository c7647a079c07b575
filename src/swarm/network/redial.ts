import type { NodeId, Random } from '../../common/index.ts'

/*
 * Decides which peers to dial, and when. Pure: monotonic time (milliseconds) and randomness are passed in.
 *
 * 1. Only `forget` abandons a target: every failure is followed by another attempt, at most BACKOFF_MS_MAX after the
 *    start of the previous one.
 * 2. When two nodes discover each other, the lower id dials immediately and the higher one only after a delay, so
 *    that a pair normally opens one connection.
 * 3. A peer that is rediscovered is dialled immediately, regardless of the backoff.
 * 4. After an unannounced disconnect both sides dial almost immediately: a refusal proves that the process has
 *    exited, and a brief network failure is repaired quickly.
 * 5. Some dial slots are reserved for targets that have not failed, so dead peers cannot delay a live one.
 */

/** First wait after a failure: about the time of a restart. */
const BACKOFF_MS_MIN = 500
/** The longest wait. A dial costs a packet or two. */
export const BACKOFF_MS_MAX = 30_000
const BACKOFF_FACTOR = 1.6
/** The higher id waits between this and twice as long. */
const YIELD_MS = 400
/** Wait after an unannounced loss, until libp2p has removed the broken connection. */
const LOSS_MS = 10
/** The same for the higher id: simultaneous dials are resolved, but cost both sides a handshake. */
const LOSS_YIELD_MS = 40
/** Minimum interval between dials of a rediscovered target, since anyone can send discovery packets. */
const GAP_MS = 1_000
/** Concurrent dials. libp2p has the same limit, so that none waits inside it. */
export const DIALS_MAX = 160
/** Concurrent dials of targets that failed before (rule 5). At up to 16 s per dial, that covers 240 in 30 s. */
const RETRIES_MAX = 128
/** Peers remembered. Above this, peers that never answered are removed. */
const TARGETS_MAX = 2048

/** A join address, as the user wrote it. */
export type JoinKey = `join ${string}`
export type TargetKey = NodeId | JoinKey
export const joinKey = (address: string): JoinKey => `join ${address}`
export const isJoinKey = (key: TargetKey): key is JoinKey => key.startsWith('join ')

interface Target {
  readonly key: TargetKey
  dialling: boolean
  startedAt: number
  notBefore: number
  fails: number
  /** True when new, connected or rediscovered since the last failure; exempt from the retry limit (rule 5). */
  urgent: boolean
  /** True when rediscovered during a dial, whose failure then says little about the new address. */
  rediscovered: boolean
  everReached: boolean
  seenAt: number
  /** For join addresses: the peers that answered there. Satisfied while one of them is connected. */
  answeredBy: Set<NodeId>
}

export function createRedial(self: NodeId, random: Random) {
  const targets = new Map<TargetKey, Target>()
  const up = new Set<NodeId>()

  const jitter = (ms: number): number => ms * (0.75 + 0.25 * random.next())
  const backoff = (fails: number): number =>
    jitter(Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * BACKOFF_FACTOR ** Math.min(fails - 1, 20)))
  const yielding = (key: TargetKey): number => (isJoinKey(key) || self < key ? 0 : YIELD_MS * (1 + random.next()))

  const satisfied = (target: Target): boolean =>
    isJoinKey(target.key) ? [...target.answeredBy].some((peer) => peer === self || up.has(peer)) : up.has(target.key)

  function add(now: number, key: TargetKey): Target | undefined {
    if (targets.size >= TARGETS_MAX && !evict()) return undefined
    const target: Target = {
      key,
      dialling: false,
      startedAt: Number.NEGATIVE_INFINITY,
      notBefore: now + yielding(key),
      fails: 0,
      urgent: true,
      rediscovered: false,
      everReached: false,
      seenAt: now,
      answeredBy: new Set(),
    }
    targets.set(key, target)
    return target
  }

  function evict(): boolean {
    let oldest: Target | undefined
    for (const target of targets.values()) {
      if (target.everReached || isJoinKey(target.key) || target.dialling) continue
      if (oldest === undefined || target.seenAt < oldest.seenAt) oldest = target
    }
    return oldest !== undefined && targets.delete(oldest.key)
  }

  function freshStart(now: number, target: Target): void {
    target.urgent = true
    target.fails = Math.min(target.fails, 2)
    target.notBefore = Math.min(
      Math.max(target.notBefore, now),
      Math.max(now + yielding(target.key), target.startedAt + GAP_MS),
    )
  }

  return {
    /** Records that a discovery source reported a peer: a new one, a new address, or one that is alive again. */
    seen(now: number, peer: NodeId): void {
      if (peer === self) return
      const target = targets.get(peer)
      if (target === undefined) {
        add(now, peer)
        return
      }
      target.seenAt = now
      if (up.has(peer)) return
      if (target.dialling) target.rediscovered = true
      else freshStart(now, target)
    },

    forget: (peer: NodeId): void => void targets.delete(peer),

    /** Adds a join address: dialled until all of its addresses answer, and again when their peers are lost. */
    joinAt(now: number, address: string): void {
      const key = joinKey(address)
      if (!targets.has(key)) add(now, key)
    },

    connected(now: number, peer: NodeId): void {
      up.add(peer)
      const target = targets.get(peer) ?? add(now, peer)
      if (target === undefined) return
      target.dialling = false
      target.everReached = true
      target.urgent = true
      target.fails = 0
    },

    /** `announced`: the peer said goodbye, or there is another connection. */
    disconnected(now: number, peer: NodeId, announced: boolean): void {
      up.delete(peer)
      for (const target of targets.values()) {
        const lost = target.key === peer || (target.answeredBy.has(peer) && !satisfied(target))
        if (!lost || target.dialling) continue
        // Both ends notice a lost connection at about the same time, so the rule of the lower id applies again.
        const wait = announced || isJoinKey(target.key) ? yielding(target.key) : self < peer ? LOSS_MS : LOSS_YIELD_MS
        target.notBefore = Math.max(now + wait, target.startedAt + GAP_MS)
      }
    },

    /** Records the peers that answered at all addresses of a join target. If that is only this node, it is done. */
    led(now: number, key: JoinKey, peers: readonly NodeId[]): void {
      const target = targets.get(key)
      if (target === undefined) return
      target.dialling = false
      target.everReached = true
      target.answeredBy = new Set(peers)
      target.urgent = true
      target.fails = 0
      target.notBefore = now + BACKOFF_MS_MIN
    },

    failed(now: number, key: TargetKey): void {
      const target = targets.get(key)
      if (target === undefined || !target.dialling) return
      target.dialling = false
      target.fails += 1
      target.urgent = target.rediscovered
      // Counted from the start of the attempt, so that a hanging one does not prolong the wait.
      target.notBefore = target.rediscovered ? target.startedAt + GAP_MS : target.startedAt + backoff(target.fails)
      target.notBefore = Math.max(target.notBefore, now)
      target.rediscovered = false
    },

    /** Returns the targets to dial now. Each must be answered by `connected`, `led` or `failed`. */
    due(now: number): TargetKey[] {
      let inFlight = 0
      let retrying = 0
      const waiting: Target[] = []
      for (const target of targets.values()) {
        if (target.dialling) {
          inFlight++
          if (!target.urgent) retrying++
        } else if (target.notBefore <= now && !satisfied(target)) waiting.push(target)
      }
      waiting.sort((a, b) => a.notBefore - b.notBefore)
      const keys: TargetKey[] = []
      for (const target of waiting) {
        if (inFlight >= DIALS_MAX) break
        if (!target.urgent && retrying >= RETRIES_MAX) continue
        if (!target.urgent) retrying++
        inFlight++
        target.dialling = true
        target.startedAt = now
        target.rediscovered = false
        keys.push(target.key)
      }
      return keys
    },

    /** When `due` may return something next; undefined when nothing waits. */
    wakeAt(): number | undefined {
      let soonest: number | undefined
      for (const target of targets.values()) {
        if (target.dialling || satisfied(target)) continue
        if (soonest === undefined || target.notBefore < soonest) soonest = target.notBefore
      }
      return soonest
    },
  }
}
