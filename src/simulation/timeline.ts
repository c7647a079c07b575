/** Virtual time. Callbacks run in the order of their time, then in the order in which they were planned. */
export class Timeline {
  #now = 0
  /** The next one last. */
  readonly #planned: { readonly at: number; readonly run: () => void }[] = []

  /** Milliseconds since the start of the simulation. */
  get now(): number {
    return this.#now
  }

  after(ms: number, run: () => void): void {
    const at = this.#now + Math.max(0, ms)
    this.#planned.splice(this.#planned.findLastIndex((one) => one.at > at) + 1, 0, { at, run })
  }

  /** Runs the next callback planned at or before `until`. False without one: the time is `until` then. */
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
