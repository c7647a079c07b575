import { z } from 'zod'
import { type Clock, Coalescer } from '../../common/index.ts'
import { type Checks, keyOfSummary } from './checks.ts'
import { Summary } from './run.ts'

/* Gives every member the summaries of all others. A node offers their times, and sends those that its peer lacks. */

const OFFERED_MAX = 2_000
/** Pause before a node passes on the summaries of others again, or tries a peer that did not answer. Milliseconds. */
const PAUSE_MS = 60_000

const key = z.string().max(300)
export const SummaryOffer = z.object({
  offered: z.array(z.tuple([key, z.number()])).max(OFFERED_MAX),
  summary: Summary.optional(),
})
export const WantedSummaries = z.object({ wanted: z.array(key).max(OFFERED_MAX) })
type SummaryOffer = {
  readonly offered: readonly (readonly [string, number])[]
  readonly summary?: Summary | undefined
}
type WantedSummaries = z.output<typeof WantedSummaries>

interface ExchangeParts {
  readonly checks: Pick<Checks, 'isOwn' | 'summaries' | 'summarise' | 'take' | 'wants'>
  readonly clock: Clock
  /** Returns the connected nodes that are no guests; none if this node is one. */
  readonly members: () => readonly { readonly id: string }[]
  /** Resolves with undefined if the node does not answer. */
  readonly send: (id: string, offer: SummaryOffer) => Promise<WantedSummaries | undefined>
}

interface Peer {
  /** The times of the summaries that it has. */
  readonly has: Map<string, number>
  /** When it is next offered this node's summaries, and those of others. */
  ownAt: number
  allAt: number
}

export class Exchange {
  readonly #parts: ExchangeParts
  #peers = new Map<string, Peer>()
  readonly #rounds = new Coalescer(() => this.#round())

  constructor(parts: ExchangeParts) {
    this.#parts = parts
  }

  /** Sends what is new. Nothing is sent if nothing is. */
  run(): Promise<void> {
    return this.#rounds.run()
  }

  answer(id: string, { offered, summary }: SummaryOffer): WantedSummaries | undefined {
    const { checks, members } = this.#parts
    if (!members().some((one) => one.id === id)) return undefined
    if (summary) checks.take(summary)
    return { wanted: offered.flatMap(([name, at]) => (checks.wants(name, at) ? name : [])) }
  }

  async #round(): Promise<void> {
    const { checks, members } = this.#parts
    checks.summarise()
    this.#peers = new Map(
      members().map(({ id }) => [id, this.#peers.get(id) ?? { has: new Map(), ownAt: 0, allAt: 0 }]),
    )
    const all = checks.summaries()
    await Promise.all(this.#peers.entries().map(([id, peer]) => this.#offer(id, peer, all)))
  }

  async #offer(id: string, peer: Peer, all: readonly Summary[]): Promise<void> {
    const { checks, clock, send } = this.#parts
    const now = clock.now()
    const isDue = (one: Summary): boolean =>
      peer.has.get(keyOfSummary(one)) !== one.at && now >= (checks.isOwn(one.machine) ? peer.ownAt : peer.allAt)
    const news = all.filter(isDue).slice(-OFFERED_MAX)
    if (news.length === 0) return
    if (now >= peer.allAt) peer.allAt = now + PAUSE_MS
    const reply = await send(id, { offered: news.map((one) => [keyOfSummary(one), one.at]) })
    if (!reply) peer.ownAt = now + PAUSE_MS / 10
    for (const summary of reply ? news : []) {
      const isWanted = reply?.wanted.includes(keyOfSummary(summary))
      if (!isWanted || (await send(id, { offered: [], summary }))) peer.has.set(keyOfSummary(summary), summary.at)
    }
  }
}
