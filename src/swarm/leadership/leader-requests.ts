import { failed, ok, type Result, SwarmError } from '../../common/index.ts'
import type { AskBody, LeaderReply } from './messages.ts'

/** Time after which an unanswered request is sent again. Like the following, in ticks of 10 ms. */
const RESEND_TICKS = 30
/** Initial backoff after a null reply; short, because a new leader is often elected within milliseconds. */
const BACKOFF_TICKS = 1
const DEADLINE_TICKS = 500

interface Pending {
  readonly key: string
  readonly body: AskBody
  readonly done: (result: Result<LeaderReply>) => void
  readonly deadline: number
  next: number
  wait: number
  sent: boolean
}

/** This node's requests to the leader, retried until answered. The key makes them idempotent. */
export class LeaderRequests {
  readonly #pending = new Map<string, Pending>()
  #tick = 0
  #leader = ''

  start(key: string, body: AskBody, done: (result: Result<LeaderReply>) => void): void {
    if (this.#pending.has(key))
      return done(
        failed(
          new SwarmError(
            'SWARM_CONFLICT',
            `the key "${key}" is used by another write that is running`,
            'Wait until it has ended.',
          ),
        ),
      )
    const next = this.#tick
    const deadline = next + DEADLINE_TICKS
    this.#pending.set(key, { key, body, done, deadline, next, wait: BACKOFF_TICKS, sent: false })
  }

  get isEmpty(): boolean {
    return this.#pending.size === 0
  }

  /** Sends the requests that are due; `put` returns false when there is no leader. */
  due(put: (key: string, body: AskBody) => boolean): void {
    for (const pending of this.#pending.values()) {
      if (pending.next > this.#tick || !put(pending.key, pending.body)) continue
      pending.sent = true
      pending.next = this.#tick + RESEND_TICKS
    }
  }

  /** Records the current leader. If it changed, all pending requests are due at once. */
  leads(leader: string): void {
    if (leader !== this.#leader)
      for (const pending of this.#pending.values()) {
        pending.next = this.#tick
        pending.wait = BACKOFF_TICKS
      }
    this.#leader = leader
  }

  answered(key: string, reply: LeaderReply | null): void {
    const pending = this.#pending.get(key)
    if (!pending) return
    if (reply === null || (!reply.outcome.ok && reply.outcome.why === 'frozen')) {
      pending.next = this.#tick + pending.wait
      pending.wait = Math.min(pending.wait + 1, RESEND_TICKS)
      return
    }
    this.#pending.delete(key)
    pending.done(ok(reply))
  }

  /** Fails overdue requests. `why` explains the missing leader; `recoverer` names the node to run `recover` on. */
  tick(why: () => string | null, recoverer: () => string | null = () => null): void {
    this.#tick += 1
    for (const [key, { body, deadline, done, sent }] of this.#pending) {
      if (deadline > this.#tick) continue
      this.#pending.delete(key)
      done(failed(overdue(sent && body.do === 'command', why(), recoverer())))
    }
  }
}

/** Builds the timeout error. `isSent`: a leader received the change, so it may still take effect. */
function overdue(isSent: boolean, why: string | null, recoverer: string | null): SwarmError {
  if (isSent && why === null)
    return new SwarmError(
      'SWARM_TIMEOUT',
      `the leader did not answer within ${DEADLINE_TICKS / 100} s; the change may or may not have been saved`,
      'Read the setting, or repeat the change with the same Idempotency-Key.',
    )
  const help =
    recoverer === null
      ? 'Only settings of the swarm and membership need a leader; see `mcp-swarm leader`.'
      : `Wake or start the missing voters; if they are lost for good, run \`mcp-swarm recover\` on ${recoverer}.`
  return isSent
    ? new SwarmError(
        'SWARM_UNCONFIRMED',
        `${why}; it may still take effect`,
        `${help} Then read the setting, or repeat the change.`,
      )
    : new SwarmError('SWARM_NO_LEADER', why ?? 'the leader does not answer', help)
}
