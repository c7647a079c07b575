interface Planned {
  readonly at: number
  readonly runs: (() => void)[]
  /** The number of callbacks that have run. */
  done: number
}

/** Virtual time. Callbacks run in time order, then in the order in which they were scheduled. */
export class Timeline {
  #now = 0
  /** One entry for each time, which a million connections share. Sorted in descending order: the next one is last. */
  readonly #planned: Planned[] = []
  readonly #byTime = new Map<number, Planned>()

  /** Milliseconds since the start of the simulation. */
  get now(): number {
    return this.#now
  }

  /** Schedules a callback, and returns a function that cancels it. */
  after(ms: number, run: () => void): () => void {
    const { runs } = this.#byTime.getOrInsertComputed(this.#now + Math.max(0, ms), (at) => {
      const planned = { at, runs: [], done: 0 }
      this.#planned.splice(this.#planned.findLastIndex((one) => one.at > at) + 1, 0, planned)
      return planned
    })
    const index = runs.push(run) - 1
    return () => void (runs[index] = () => {})
  }

  /** Runs the next callback due by `until`. If there is none, advances the time to `until` and returns false. */
  step(until: number): boolean {
    const first = this.#planned.at(-1)
    if (!first || first.at > until) {
      this.#now = Math.max(this.#now, until)
      return false
    }
    this.#now = first.at
    const run = first.runs[first.done++]
    if (first.done === first.runs.length) {
      this.#planned.pop()
      this.#byTime.delete(first.at)
    }
    run?.()
    return true
  }
}
