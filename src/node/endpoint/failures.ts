import type { SwarmError } from '../../common/index.ts'
import type { EndpointName } from './endpoint.ts'

/** Consecutive failures from which an endpoint is reported. A single one is often caused by its request. */
const REPORTED_MIN = 2

/** An endpoint that keeps failing. `at`, `why` and `next` are those of the last failure. */
export interface FailingEndpoint {
  readonly name: EndpointName
  readonly failures: number
  readonly at: string
  readonly why: string
  readonly next: string
}

/** Counts the consecutive failures of requests to an endpoint. */
export class EndpointFailures {
  readonly #name: EndpointName
  #last: FailingEndpoint | undefined

  constructor(name: EndpointName) {
    this.#name = name
  }

  get last(): FailingEndpoint | undefined {
    return this.#last
  }

  /** The last failure, if the endpoint keeps failing. */
  get reported(): FailingEndpoint | undefined {
    return this.#last && this.#last.failures >= REPORTED_MIN ? this.#last : undefined
  }

  worked(): void {
    this.#last = undefined
  }

  failed({ next, why }: SwarmError): void {
    this.#last = {
      name: this.#name,
      failures: (this.#last?.failures ?? 0) + 1,
      at: new Date().toISOString(),
      why,
      next: next ?? `Check ${this.#name}.model, and the log of the endpoint.`,
    }
  }
}
