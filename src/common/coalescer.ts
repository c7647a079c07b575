/**
 * Coalescer runs a job one at a time, and lets all calls that arrive during a run share the next one, as in a group
 * commit. So a call waits for two runs at most, however many calls follow it.
 */
export class Coalescer {
  readonly #job: () => Promise<void>
  #next: Promise<void> | undefined
  #settled: Promise<void> = Promise.resolve()

  constructor(job: () => Promise<void>) {
    this.#job = job
  }

  /** Resolves when the runs requested so far have ended, also if they failed. */
  get settled(): Promise<void> {
    return this.#settled
  }

  /** Returns the result of a run that starts after this call. */
  run(): Promise<void> {
    if (this.#next) return this.#next
    this.#next = this.#settled.then(() => {
      this.#next = undefined
      return this.#job()
    })
    this.#settled = this.#next.catch(() => {})
    return this.#next
  }
}
