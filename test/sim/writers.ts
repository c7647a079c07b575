import { assert, type ItemId, type NodeId, nodeOf, pick, revisionHash } from '../../src/common/index.ts'
import type { Changed, Reported, Shared } from '../../src/answer/schemas/index.ts'
import type { Request, RequestMap } from '../../src/node/engine/index.ts'
import { type Revision, revisionId } from '../../src/knowledge/index.ts'
import type { World } from '../../src/swarm/simulation/world.ts'

/** Subjects of the items. There are few, so that writers meet. */
const SUBJECTS = ['the disk is full', 'the port is taken', 'the module is missing', 'the type is wrong'] as const

/** An acknowledged write, as the disk of its node has it. */
export interface Written {
  readonly revision: Revision
  readonly by: NodeId
  /** Virtual milliseconds. */
  readonly at: number
}

/** Clients that share, edit, delete, merge and vote at all nodes, and remember the acknowledged writes. */
export class Writers {
  readonly #world: World
  readonly written = new Map<ItemId, Written[]>()
  readonly votes = new Set<string>()
  /** Acknowledged writes by kind. */
  readonly counts: Record<string, number> = {}
  /** Items whose deletion was requested. A node may have deleted one and crashed before the answer. */
  readonly doomed = new Set<ItemId>()
  #number = 0

  constructor(world: World) {
    this.#world = world
  }

  /** Asks a random running node to write something. */
  write(): void {
    const { random } = this.#world
    const name = pick(random, this.#world.alive)
    if (name === undefined) return
    const known = [...this.written.keys()]
    const id = pick(random, known)
    const lot = random.next()
    const text = `take ${this.#number++} of ${name}`
    const source = 'cli'
    if (id === undefined || lot < 0.25) return this.#share(name)
    if (lot < 0.6) return this.#change(name, 'edit', { id, source, patch: { text } })
    if (lot < 0.75) return this.#change(name, 'delete', { id, source })
    if (lot < 0.85) return this.#change(name, 'merge', { id, source, patch: { text } })
    this.#vote(name, id)
  }

  /** Imports items at a node. Half of them are about subjects of others. */
  import(name: NodeId, count: number): void {
    for (let item = 0; item < count; item++) this.#share(name, 'import')
  }

  #share(name: NodeId, source: 'cli' | 'import' = 'cli'): void {
    const subject = pick(this.#world.random, SUBJECTS) ?? SUBJECTS[0]
    const { random } = this.#world
    // Half of them are about subjects of others. The rest may be deleted for good by one node.
    const number = random.next() < 0.5 ? String(random.below(4)) : `${this.#number++} of ${name}`
    const input = {
      source,
      kind: 'note',
      title: `${subject} ${number}`,
      text: `${subject}, case ${number}`,
    } as const
    this.#ask(name, { kind: 'share', input }, (reply: Shared) =>
      this.#keep(name, reply.id, source === 'cli' ? 'share' : source),
    )
  }

  #change<Kind extends 'edit' | 'delete' | 'merge'>(
    name: NodeId,
    kind: Kind,
    input: RequestMap[Kind]['input'],
  ): void {
    if (kind === 'delete') this.doomed.add(input.id)
    this.#ask(name, { kind, input } as Request, (reply: Changed) => {
      if (!reply.changed) return
      this.#keep(name, reply.id, kind)
      const written = this.written.get(reply.id)?.find(({ revision }) => revisionId(revision) === reply.version)
      const follows = new Set(written?.revision.follows)
      assert(
        reply.follows.every((id) => follows.has(id)),
        `${reply.version} does not name the version that it replaces`,
      )
    })
  }

  #vote(name: NodeId, of: ItemId): void {
    const input = { of, result: 'worked', verified: true } as const
    this.#ask(name, { kind: 'outcome', input }, (reply: Reported) => {
      this.votes.add(reply.id)
      this.#count('outcome')
    })
  }

  #ask(name: NodeId, request: Request, done: (reply: never) => void): void {
    this.#world.ask(name, request, (result) => {
      if (result.ok) done(result.value as never)
    })
  }

  /** Returns all versions of an item that this node wrote, acknowledged or on its disk before an acknowledged one. */
  #keep(name: NodeId, item: ItemId, kind: string): void {
    this.#count(kind)
    const known = this.written.get(item) ?? []
    this.written.set(item, known)
    const ids = new Set(known.map(({ revision }) => revisionId(revision)))
    for (const { revision } of this.#world.node(name).disk.rows)
      if (revision.item === item && nodeOf(revision.origin) === name && !ids.has(revisionId(revision)))
        known.push({ revision, by: name, at: this.#world.timeline.now })
  }

  #count(kind: string): void {
    this.counts[kind] = (this.counts[kind] ?? 0) + 1
  }
}

/** Whether no revision waits or is on its way. */
export function isQuiet(world: World, name: string): boolean {
  const { missing, sync } = world.status(name)
  return missing === 0 && sync.parked.count === 0
}

/** Ids and signatures cover every byte of the items. */
export const rowsOf = (world: World, name: string): string =>
  world
    .node(name)
    .disk.rows.map(({ revision }) => `${revision.origin} ${revision.seq} ${revisionHash(revision)} ${revision.sig}`)
    .sort()
    .join('\n')

export function byItem(world: World, name: string): ReadonlyMap<ItemId, readonly Revision[]> {
  const items = new Map<ItemId, Revision[]>()
  for (const { revision } of world.node(name).disk.rows) {
    if (!revision.item.startsWith('k_')) continue
    const versions = items.get(revision.item as ItemId) ?? []
    items.set(revision.item as ItemId, versions)
    versions.push(revision)
  }
  return items
}
