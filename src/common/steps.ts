import { asSwarmError, type Done, failed, ok, type Result, SwarmError } from './errors.ts'

/*
 * Functions that wait for ports, written as generators that read from top to bottom:
 *
 *   const heads = yield* node.heads(items)
 *
 * They are not `async`, because promises would resume in microtasks, outside the engine's input queue. Here each
 * reply is a separate input, handled in queue order, so that the simulation can replay a run.
 */

/** A coroutine. Each `yield` starts one call, and the coroutine continues when that call invokes `resume`. */
export type Steps<Reply> = Generator<(resume: () => void) => void, Reply, void>

/** Starts a call and returns its value. Throws when the call fails or times out. */
export function* waitFor<Value>(call: (done: Done<Value>) => void): Steps<Value> {
  const results: Result<Value>[] = []
  yield (resume) =>
    call((result) => {
      results.push(result)
      resume()
    })
  const [result] = results
  if (!result) throw new SwarmError('SWARM_INTERNAL', 'a coroutine resumed before its call had ended')
  return unwrap(result)
}

/** Starts a call immediately, and returns a function that waits for its value. */
export function started<Value>(call: (done: Done<Value>) => void): () => Steps<Value> {
  let result: Result<Value> | undefined
  let onResult = (): void => {}
  call((one) => {
    result = one
    onResult()
  })
  return function* () {
    if (result === undefined) yield (resume) => (onResult = resume)
    return unwrap(result ?? failed(new SwarmError('SWARM_INTERNAL', 'a coroutine resumed before its call had ended')))
  }
}

/** Returns the value of a result, or throws its error. */
export function unwrap<Value>(result: Result<Value>): Value {
  if (result.ok) return result.value
  throw result.error
}

/** Deduplicates concurrent work (single flight): a second caller with the same key gets the first one's result. */
export class SharedWork<Value> {
  readonly #waiting = new Map<string, Done<Value>[]>()

  isUnderWay(key: string): boolean {
    return this.#waiting.has(key)
  }

  *once(key: string, work: () => Steps<Value>): Steps<Value> {
    const waiting = this.#waiting.get(key)
    if (waiting) return yield* waitFor((done) => waiting.push(done))
    const callers: Done<Value>[] = []
    this.#waiting.set(key, callers)
    let result: Result<Value> | undefined
    try {
      const value = yield* work()
      result = ok(value)
      return value
    } catch (error) {
      result = failed(asSwarmError(error))
      throw error
    } finally {
      this.#waiting.delete(key)
      if (result) for (const done of callers) done(result)
    }
  }
}

/** Makes a promise of a call that takes a callback, for code outside the engine's input queue. */
export const toPromise = <Value>(call: (done: Done<Value>) => void): Promise<Value> =>
  new Promise((resolve, reject) => {
    call((result) => (result.ok ? resolve(result.value) : reject(result.error)))
  })
