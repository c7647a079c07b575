/** Virtual time. Callbacks run in time order, then in the order in which they were scheduled. */
export class Timeline {
  #now = 0
  /** Sorted in descending order, so that the next callback is last. */
  readonly #planned: { readonly at: number; readonly run: () => void }[] = []

  /** Milliseconds since the start of the simulation. */
  get now(): number {
    return this.#now
  }

  /** Schedules a callback, and returns a function that cancels it. */
  after(ms: number, run: () => void): () => void {
    const planned = { at: this.#now + Math.max(0, ms), run }
    this.#planned.splice(this.#planned.findLastIndex(({ at }) => at > planned.at) + 1, 0, planned)
    return () => void (planned.run = () => {})
  }

  /** Runs the next callback due by `until`. If there is none, advances the time to `until` and returns false. */
  step(until: number): boolean {
    const first = this.#planned.at(-1)
    if (!first || first.at > until) {
      this.#now = Math.max(this.#now, until)
      return false
    }
    this.#now = first.at
    this.#planned.pop()
    first.run()
    return true
  }
}
