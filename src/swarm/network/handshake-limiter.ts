import { BoundedMap, type Clock, Limiter } from '../../common/index.ts'

/*
 * Limits connections that have not shown a certificate yet, by IP address. Too many open ones, or too many per
 * second, are refused before they cost a handshake; addresses of members have their own limits.
 */

/** Unfinished handshakes per address, and of all unknown addresses together. */
const PENDING_MAX = 8
const UNKNOWN_PEERS_MAX = 64
/** The per-address limit once a member has connected from it, since all nodes of a host may start at once. */
const MEMBER_PENDING_MAX = 128
/** Rate limit per unknown address: a burst of 24, then 4 a second. Each handshake costs milliseconds of CPU. */
const RATE = { quota: 24, windowMs: 6_000 }
const ADDRESSES_MAX = 4_096

interface Address {
  pending: number
  /** Handshakes begun while no member was known at the address. */
  unknown: number
}

export class HandshakeLimiter {
  /** Addresses with unfinished handshakes. */
  readonly #addresses = new Map<string, Address>()
  readonly #members = new BoundedMap<string, true>(ADDRESSES_MAX)
  readonly #rate: Limiter
  #unknownPending = 0

  constructor(clock: Clock) {
    this.#rate = new Limiter(RATE, clock)
  }

  /** Records that a member connected from this address. */
  member(ip: string): void {
    this.#members.set(ip, true)
  }

  /** Returns whether a connection from `ip` may begin. Call `left` once for each true. */
  enter(ip: string): boolean {
    const address = this.#addresses.get(ip) ?? { pending: 0, unknown: 0 }
    const isMember = this.#members.has(ip)
    const full = isMember
      ? address.pending >= MEMBER_PENDING_MAX
      : address.pending >= PENDING_MAX || this.#unknownPending >= UNKNOWN_PEERS_MAX || !this.#rate.take(ip).ok
    if (full) return false
    this.#addresses.set(ip, address)
    address.pending += 1
    if (!isMember) {
      address.unknown += 1
      this.#unknownPending += 1
    }
    return true
  }

  /** The handshake ended, successfully or not. */
  left(ip: string): void {
    const address = this.#addresses.get(ip)
    if (!address) return
    address.pending -= 1
    if (address.pending === 0) this.#addresses.delete(ip)
    if (address.unknown === 0) return
    address.unknown -= 1
    this.#unknownPending -= 1
  }
}
