import type { RaftEffect, RaftMessage } from './messages.ts'
import type { Entry, HardState, MemberId, Snapshot } from './types.ts'

/** Collects effects, and tracks which writes are on their way to disk. */
export class Outbox {
  readonly #effects: RaftEffect[] = []
  #issued = 0
  #done = 0
  #hard = 0

  /** Id of the latest write of the hard state. */
  get hard(): number {
    return this.#hard
  }
  /** True while writes are not acknowledged. */
  get isWaiting(): boolean {
    return this.#done < this.#issued
  }

  persist(what: {
    readonly hard?: HardState
    readonly entries?: readonly Entry[]
    readonly snapshot?: Snapshot
  }): number {
    this.#issued += 1
    if (what.hard) this.#hard = this.#issued
    this.#effects.push({ do: 'persist', id: this.#issued, ...what })
    return this.#issued
  }

  persisted(id: number): void {
    this.#done = Math.max(this.#done, id)
  }

  /** A message waits for the writes that it depends on; by default for all writes so far. */
  send(to: MemberId, message: RaftMessage, after: number = this.#issued): void {
    this.#effects.push({ do: 'send', to, message, after: after <= this.#done ? 0 : after })
  }

  emit(effect: RaftEffect): void {
    this.#effects.push(effect)
  }

  take(): readonly RaftEffect[] {
    return this.#effects.splice(0)
  }
}
