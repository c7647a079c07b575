import { z } from 'zod'
import { BoundedMap, type Clock, sha256 } from '../../common/index.ts'
import { type Bytes, mintSecret, same, SCOPES } from './keyring.ts'

/**
 * Lifetime of a ticket, milliseconds. A session ticket must last from the click on the link until the page exchanges
 * it; a live ticket is used at once.
 */
const TICKET_MS = { session: 60_000, live: 30_000 } as const
/** Lifetime of a session: one working day. Milliseconds. */
const SESSION_MS = 12 * 3_600_000
/** Maximum number of sessions, and of tickets per use; the oldest is evicted. */
const OPEN_MAX = 32

const Principal = z.object({
  /** Name in the audit log. */
  actor: z.string(),
  scopes: z.array(z.enum(SCOPES)).readonly(),
  /** The key that authenticated the caller; null for the owner's socket. */
  keyId: z.string().nullable(),
  /** Hash of that key's secret, so that a rotation ends the session. Missing in sessions from earlier releases. */
  keyHash: z.string().optional(),
  /** Hash of the cookie, if the caller is a browser session; its live connections end with it. */
  session: z.string().optional(),
})
export type Principal = Readonly<z.output<typeof Principal>>

/** A ticket is valid for a session, or for one live connection. */
export type TicketUse = keyof typeof TICKET_MS

interface Ticket {
  readonly principal: Principal
  readonly ends: number
}

const Session = z.object({ tokenHash: z.string(), principal: Principal, ends: z.number() })
type Session = z.output<typeof Session>

/** A session with the hash of its cookie. Contains no usable secret. */
const KeptSession = z.tuple([z.string(), Session])
export type KeptSessions = readonly z.output<typeof KeptSession>[]

/** Browser sessions: a ticket, valid once and for a minute, becomes a session. */
export class Sessions {
  readonly #clock: Clock
  readonly #bytes: Bytes
  /** True while a key is valid. */
  readonly #isValid: (keyId: string) => boolean
  /** Stored by hash, like keys, so that process memory contains no usable ticket. */
  readonly #tickets = {
    session: new BoundedMap<string, Ticket>(OPEN_MAX),
    live: new BoundedMap<string, Ticket>(OPEN_MAX),
  }
  readonly #sessions = new BoundedMap<string, Session>(OPEN_MAX)
  readonly #keep: (sessions: KeptSessions) => void

  /**
   * `kept`: the parsed sessions file of an earlier process; malformed entries are dropped. `keep` is called with all
   * sessions whenever one begins or ends.
   */
  constructor(
    clock: Clock,
    bytes: Bytes,
    isValid: (keyId: string) => boolean,
    { keep = () => {}, kept = [] }: { readonly kept?: unknown; readonly keep?: (all: KeptSessions) => void } = {},
  ) {
    for (const entry of Array.isArray(kept) ? kept : []) {
      const { data } = KeptSession.safeParse(entry)
      if (data) this.#sessions.set(...data)
    }
    this.#keep = keep
    this.#clock = clock
    this.#bytes = bytes
    this.#isValid = isValid
  }

  issue(principal: Principal, use: TicketUse = 'session'): { readonly ticket: string; readonly ends: number } {
    const ticket = mintSecret(this.#bytes)
    const ends = this.#clock.now() + TICKET_MS[use]
    this.#tickets[use].set(sha256(ticket), { principal, ends })
    return { ticket, ends }
  }

  /** Returns the owner of a ticket; undefined when it is unknown, for another use, used, or expired. */
  redeem(ticket: string, use: TicketUse): Principal | undefined {
    const hash = sha256(ticket)
    const found = this.#tickets[use].get(hash)
    this.#tickets[use].delete(hash)
    return found && this.#clock.now() < found.ends && this.#hasValidKey(found.principal) ? found.principal : undefined
  }

  /** Begins a session with a ticket; undefined when it is not valid. */
  begin(ticket: string) {
    const found = this.redeem(ticket, 'session')
    if (!found) return undefined
    const [cookie, token] = [mintSecret(this.#bytes), mintSecret(this.#bytes)]
    const ends = this.#clock.now() + SESSION_MS
    const principal = { ...found, actor: `session of ${found.actor}`, session: undefined }
    this.#sessions.set(sha256(cookie), { tokenHash: sha256(token), principal, ends })
    this.#keep([...this.#sessions])
    return {
      cookie,
      /**
       * Only for the page, which sends it as a header. A cookie is sent to every port of a host, even to another user's
       * program, so it must not be enough.
       */
      token,
      ends,
      principal,
    }
  }

  /** Returns undefined unless both belong to one valid session. */
  check(cookie: string, token: string): Principal | undefined {
    const session = sha256(cookie)
    const found = this.#sessions.get(session)
    const fits = same(sha256(token), found?.tokenHash ?? '')
    return found && fits && this.isOpen(session) ? { ...found.principal, session } : undefined
  }

  /** Returns true until the session with this cookie hash expires or is ended. */
  isOpen(session: string): boolean {
    const found = this.#sessions.get(session)
    if (found === undefined) return false
    const leftMs = found.ends - this.#clock.now()
    // Much more than a lifetime is left if the session began while the clock was ahead.
    return leftMs > 0 && leftMs < 2 * SESSION_MS && this.#hasValidKey(found.principal)
  }

  end(cookie: string): void {
    this.#sessions.delete(sha256(cookie))
    this.#keep([...this.#sessions])
  }

  /** A revoked or expired key ends its sessions. */
  #hasValidKey({ keyId }: Principal): boolean {
    return keyId === null || this.#isValid(keyId)
  }
}
