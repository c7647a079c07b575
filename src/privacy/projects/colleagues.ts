import { z } from 'zod'
import { type Clock, Coalescer, shortHash } from '../../common/index.ts'
import { type Projects, PROJECTS_MAX } from './projects.ts'

/* Finds the projects in which another person has worked too. Nodes exchange keyed hashes of project and person. */

const HASH_CHARS = 20
const hash = z.string().length(HASH_CHARS)

/** Projects, each with the person who has worked in it. */
export const Workers = z.object({ workers: z.array(z.tuple([hash, hash])).max(2 * PROJECTS_MAX) })
export type Workers = z.output<typeof Workers>

/** Pauses before a node that did not answer is asked again. Milliseconds. */
const RETRY_MS = { first: 5_000, last: 600_000 } as const

interface Peer {
  readonly id: string
  readonly name: string
}

interface ColleagueParts {
  readonly projects: Pick<Projects, 'comparable' | 'met'>
  readonly clock: Clock
  /** A secret of the swarm's members. */
  readonly key: string
  /** Returns the connected nodes that are no guests; none if this node is one. */
  readonly members: () => readonly Peer[]
  /** Resolves with undefined if the node does not answer. */
  readonly ask: (id: string, workers: Workers) => Promise<Workers | undefined>
}

export class Colleagues {
  readonly #parts: ColleagueParts
  /** When each node is asked next; never, once it has answered about the present projects. */
  #due = new Map<string, { readonly at: number; readonly pauseMs: number }>()
  readonly #rounds = new Coalescer(() => this.#round())

  constructor(parts: ColleagueParts) {
    this.#parts = parts
  }

  /** Makes the next round ask all members again. */
  reset(): void {
    this.#due = new Map()
  }

  /** Asks the members that do not know this node's projects yet. */
  ask(): Promise<void> {
    return this.#rounds.run()
  }

  async #round(): Promise<void> {
    const { ask, clock, members } = this.#parts
    const due = this.#due
    const peers = members().filter(({ id }) => (due.get(id)?.at ?? 0) <= clock.now())
    if (peers.length === 0) return
    const workers = this.#own().map(({ worker }) => worker)
    await Promise.all(
      peers.map(async (peer) => {
        const reply = workers.length === 0 ? { workers } : await ask(peer.id, { workers })
        const pauseMs = Math.min(2 * (due.get(peer.id)?.pauseMs ?? RETRY_MS.first / 2), RETRY_MS.last)
        due.set(peer.id, { at: reply ? Infinity : clock.now() + pauseMs, pauseMs })
        if (reply) this.#compare(peer, reply)
      }),
    )
  }

  /** Answers a member with the projects that both have. A node that is not known as one yet gets no answer, and asks again. */
  answer(id: string, theirs: Workers): Workers | undefined {
    const peer = this.#parts.members().find((one) => one.id === id)
    return peer && this.#compare(peer, theirs)
  }

  #compare(peer: Peer, { workers }: Workers): Workers {
    const theirs = new Map(workers)
    const common = this.#own().filter(({ worker: [project] }) => theirs.has(project))
    for (const { name, worker } of common)
      if (theirs.get(worker[0]) !== worker[1]) this.#parts.projects.met(name, peer)
    return { workers: common.map(({ worker }) => worker) }
  }

  /** A person has another hash in each project, so that a member cannot tell which projects are one person's. */
  #own(): readonly { readonly name: string; readonly worker: [project: string, person: string] }[] {
    const { key, projects } = this.#parts
    const keyed = (...parts: readonly string[]): string =>
      shortHash(JSON.stringify(['mcp-swarm workers 1', key, ...parts]), HASH_CHARS)
    return projects.comparable().map(({ name, person }) => ({ name, worker: [keyed(name), keyed(name, person)] }))
  }
}
