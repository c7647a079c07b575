import { BoundedMap, type NodeId } from '../../common/index.ts'
import type { Hello } from './hello.ts'

/*
 * Chooses which connection to keep when two nodes dial each other at the same time. The node with the lower id
 * decides: it keeps the first connection it commits to (an outbound one by sending the hello, an inbound one by
 * answering it) and refuses any other. The other node follows that choice.
 *
 * The kept connection may have died unnoticed (a crash, a pulled cable). The peer's new hello proves this if it comes
 * from another process or names the lost connection.
 */

interface CurrentLink {
  readonly link: string
  /** Process id of the other side; undefined until its hello arrived. */
  readonly boot: string | undefined
}

type Verdict = 'accept' | 'replace' | 'refuse'

/** Decides about an inbound connection whose hello arrived, given the current connection with that peer. */
export function judge(selfIsLower: boolean, held: CurrentLink | undefined, hello: Hello): Verdict {
  if (held === undefined) return 'accept'
  if (!selfIsLower) return 'replace'
  const restarted = held.boot !== undefined && held.boot !== hello.boot
  return restarted || hello.after === held.link ? 'replace' : 'refuse'
}

/** A copy that has been silent this long has stopped, or has got a new key. Milliseconds. */
const HEARD_MS = 60_000
const NODES_MAX = 4_096
/** Processes remembered per node. */
const PROCESSES_MAX = 4

/** A node whose key is used on several machines: its state directory was copied. */
export interface ClonedNode {
  readonly node: NodeId
  readonly hosts: readonly string[]
}

/** Detects nodes that run twice at the same time with one key. */
export class Copies {
  readonly #now: () => number
  /** Process ids by node, the latest last. */
  readonly #processes = new BoundedMap<NodeId, readonly string[]>(NODES_MAX)
  readonly #found = new BoundedMap<NodeId, { readonly hosts: readonly string[]; readonly at: number }>(NODES_MAX)

  /** `now` is monotonic, in milliseconds. */
  constructor(now: () => number) {
    this.#now = now
  }

  greeted(node: NodeId, boot: string): void {
    const others = (this.#processes.get(node) ?? []).filter((one) => one !== boot)
    this.#processes.set(node, [...others, boot].slice(-PROCESSES_MAX))
  }

  /** True when an earlier process reappears after a later one. A restart cannot cause that, so one is a copy. */
  isBack(node: NodeId, boot: string): boolean {
    const known = this.#processes.get(node) ?? []
    return known.includes(boot) && known.at(-1) !== boot
  }

  /** Records a copied node. Returns true if it was not listed yet. */
  found(node: NodeId, hosts: readonly string[]): boolean {
    const isNews = !this.list.some((one) => one.node === node)
    this.#found.set(node, { hosts, at: this.#now() })
    return isNews
  }

  get list(): readonly ClonedNode[] {
    const since = this.#now() - HEARD_MS
    return [...this.#found].flatMap(([node, { at, hosts }]) => (at >= since ? [{ node, hosts }] : []))
  }
}
