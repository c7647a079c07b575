import {
  DAY_MS,
  itemId,
  type ItemId,
  nodeId,
  type NodeId,
  originId,
  privateOriginOf,
  recordId,
  type RecordId,
  shortHash,
} from '../../src/common/index.ts'
import type { Decision, Outcome, OutcomeResult, Revision, SwarmRecord } from '../../src/knowledge/index.ts'
import {
  type AuthorFact,
  type AuthorFacts,
  Authors,
  Judge,
  Ledger,
  type Verdict,
} from '../../src/knowledge/trust/index.ts'

/** A Sunday in 2026, at noon. */
export const NOW = 1_795_348_800_000
export const ITEM = itemId(`k_${'i'.repeat(16)}`)

export interface Reported {
  readonly item?: ItemId
  readonly result?: OutcomeResult
  readonly at?: number
  readonly verified?: boolean
  readonly anonymous?: boolean
  readonly id?: RecordId
  readonly met?: Outcome['met']
  readonly os?: string
  readonly solution?: string
}

const hlcOf = (at: number): number => at * 1024

/** `me` judges revisions that others wrote. Nodes are unknown until `let` or `guest` adds them. */
export class Office {
  readonly facts = new Map<NodeId, AuthorFact>()
  readonly revisions: Revision[] = []
  /** Guests' items that solve the same problem differently than others. */
  readonly collisions = new Map<ItemId, ItemId>()
  #seq = 0

  constructor() {
    this.let('me', { standing: 'local' })
  }

  /** Adds a member for this many days, 100 by default. Its owner has the same name unless given. */
  let(
    name: string,
    { days = 100, owner = name, standing = 'member', ...over }: Partial<AuthorFact> & { readonly days?: number } = {},
  ): this {
    this.facts.set(nodeId(name), { owner, admitted: NOW - days * DAY_MS, standing, mayAdmit: true, ...over })
    return this
  }

  /** Adds a member that `me` admitted as a guest. */
  guest(name: string, over: Parameters<Office['let']>[1] = {}): this {
    this.let(name, over).decide('me', 'guest', name, NOW - 99 * DAY_MS)
    return this
  }

  decide(by: string, decide: Decision['decide'], about: string, at = NOW - DAY_MS, ticket?: string): RecordId {
    return this.say(by, { v: 1, kind: 'decision', decide, about, ...(ticket ? { ticket } : {}) }, at)
  }

  /** Keeps what a node has written so far. */
  keep(by: string, about: string, at = NOW - DAY_MS, decide: 'adopt' | 'keep' = 'keep'): RecordId {
    const written = this.judged().ledger.written(nodeId(about))
    return this.say(by, { v: 1, kind: 'decision', decide, about, written }, at)
  }

  item(
    name: string,
    by: string,
    {
      at = NOW - 50 * DAY_MS,
      deleted = false,
      from = [] as readonly ItemId[],
      text = '',
      isPrivate = false,
      solution = '',
    } = {},
  ): ItemId {
    const item = itemId(`k_${shortHash(name, 16)}`)
    const provenance = {
      node: by,
      ...(from.length > 0 ? { derived_from: from } : {}),
      solution_id: solution || undefined,
    }
    this.#write(item, by, at, deleted ? '' : JSON.stringify({ text, provenance }), deleted, isPrivate)
    return item
  }

  report(by: string, said: Reported = {}): this {
    const { anonymous = false, at = NOW - DAY_MS, item = ITEM, met, os, result = 'worked', verified = true } = said
    const body: Outcome = {
      v: 1,
      kind: 'outcome',
      item,
      result,
      verified,
      principal: anonymous ? 'anonymous' : 'owner',
      ...(met ? { met } : {}),
      ...(said.solution ? { solution: said.solution } : {}),
      ...(os ? { env: { os } } : {}),
    }
    this.#write(said.id ?? recordId(`o_${shortHash(`${by} ${this.#seq}`, 16)}`), by, at, JSON.stringify(body), false)
    return this
  }

  say(by: string, record: Exclude<SwarmRecord, { kind: 'outcome' }>, at = NOW - DAY_MS): RecordId {
    const letter = { card: 'c', withdrawal: 'w', decision: 'd', addition: 'a' }[record.kind]
    const id = recordId(`${letter}_${shortHash(`${by} ${this.#seq}`, 16)}`)
    this.#write(id, by, at, JSON.stringify(record), false)
    return id
  }

  withdraw(by: string, author: string, undoes?: RecordId): RecordId {
    return this.say(by, { v: 1, kind: 'withdrawal', author, ...(undoes ? { undoes } : {}) })
  }

  /** Returns everything written, in the given order, as this node judges it. */
  judged(revisions: readonly Revision[] = this.revisions): {
    readonly ledger: Ledger
    readonly authors: Authors
    readonly judge: Judge
  } {
    const ledger = new Ledger()
    for (const revision of revisions) ledger.add(revision)
    const known: AuthorFacts = (node) => this.facts.get(node)
    const authors = new Authors({ self: nodeId('me'), ledger, facts: known })
    return { ledger, authors, judge: new Judge(ledger, authors, this.collisions) }
  }

  verdict(item: ItemId = ITEM, now = NOW): Verdict {
    return this.judged().judge.verdict(item, now)
  }

  #write(item: Revision['item'], by: string, at: number, body: string, deleted: boolean, isPrivate = false): void {
    this.#seq += 1
    const origin = originId(nodeId(by), '00000001')
    this.revisions.push({
      v: 1,
      item,
      origin: isPrivate ? privateOriginOf(origin) : origin,
      seq: this.#seq,
      hlc: hlcOf(at) + this.#seq,
      priority: 50,
      deleted,
      body,
      sig: 's',
    })
  }
}
