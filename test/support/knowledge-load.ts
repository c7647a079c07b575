import { setTimeout as sleep } from 'node:timers/promises'
import type { Random } from '../../src/common/index.ts'
import type { HostNode } from './host-swarm.ts'
import type { Answered, Ask } from './http-api.ts'

/*
 * Clients that share, report, delete, remember and ask through all nodes of a swarm, and the check of what must
 * remain.
 */

const PAUSE_MS = 150
const ASK_MS = 8_000
const BUSY_TRIES_MAX = 20
/** Later reports may carry the time of a wrong clock, and count only when that time has come. */
const REPORTS_MAX = 20

/**
 * Writes that the swarm acknowledged. A write without an answer may have happened or not, and is in none of these.
 */
export interface Acknowledged {
  readonly items: ReadonlySet<string>
  readonly deleted: ReadonlySet<string>
  /** Items with a report that the fix worked. */
  readonly reported: ReadonlySet<string>
  /** Questions by the name of the node that stored them. */
  readonly memories: ReadonlyMap<string, string>
  readonly requests: ReadonlySet<string>
}

/** State of one node after all faults. */
export interface Seen {
  readonly node: string
  readonly digest: string
  readonly items: ReadonlySet<string>
  /** Items with at least one reported attempt. */
  readonly tried: ReadonlySet<string>
  readonly memories: ReadonlySet<string>
  /** State, answer and problem by request. */
  readonly requests: ReadonlyMap<string, string>
}

/** Lists lost writes, deleted items that are back, differences between nodes, and requests with two answers. */
export function losses(told: Acknowledged, nodes: readonly Seen[]): readonly string[] {
  const wrong: string[] = []
  const requests = new Map<string, string>()
  for (const { digest, items, memories, node, requests: answers, tried } of nodes) {
    if (digest !== nodes[0]?.digest) wrong.push(`${node} has diverged from ${nodes[0]?.node}`)
    for (const id of told.items)
      if (!items.has(id) && !told.deleted.has(id)) wrong.push(`${node} lost the item ${id}`)
    for (const id of told.deleted) if (items.has(id)) wrong.push(`${node} has the deleted item ${id}`)
    for (const id of told.reported)
      if (!tried.has(id) && !told.deleted.has(id)) wrong.push(`${node} lost the report about ${id}`)
    for (const [id, by] of told.memories)
      if (by === node && !memories.has(id)) wrong.push(`${node} lost the memory ${id}`)
    for (const id of told.requests) {
      const answer = answers.get(id)
      if (answer === undefined) wrong.push(`${node} has no result for the request ${id}`)
      else if ((requests.get(id) ?? answer) !== answer) wrong.push(`the request ${id} was answered twice`)
      else requests.set(id, answer)
    }
  }
  return wrong
}

interface Item {
  readonly id: string
  readonly trust: { readonly evidence: { readonly tried: number; readonly newcomers: { readonly tried: number } } }
}

const wasTried = ({ trust }: Item): boolean => trust.evidence.tried + trust.evidence.newcomers.tried > 0

export class KnowledgeLoad {
  readonly #nodes: readonly HostNode[]
  readonly #random: Random
  readonly #items = new Set<string>()
  readonly #deleted = new Set<string>()
  /** Items whose deletion was requested but not acknowledged. */
  readonly #doubtful = new Set<string>()
  readonly #reported = new Set<string>()
  readonly #memories = new Map<string, string>()
  readonly #requests = new Set<string>()
  readonly #lanes: Promise<unknown>
  #isOver = false
  #count = 0
  #reports = 0
  #reportsEnded = 0

  constructor(nodes: readonly HostNode[], random: Random) {
    this.#nodes = nodes
    this.#random = random
    this.#lanes = Promise.all(nodes.map((node) => this.#lane(node)))
  }

  get acknowledged(): Acknowledged {
    const items = new Set([...this.#items].filter((id) => !this.#doubtful.has(id)))
    return {
      items,
      deleted: this.#deleted,
      reported: new Set([...this.#reported].filter((id) => items.has(id))),
      memories: this.#memories,
      requests: this.#requests,
    }
  }

  /** True when no more reports are made. */
  get hasReported(): boolean {
    return this.#reportsEnded >= REPORTS_MAX
  }

  /** Resolves when all open calls have ended. */
  async stop(): Promise<void> {
    this.#isOver = true
    await this.#lanes
  }

  /** Reads the state of each node. */
  look(): Promise<readonly Seen[]> {
    return Promise.all(this.#nodes.map((node) => this.#seen(node)))
  }

  async #seen(node: HostNode): Promise<Seen> {
    const get = <Reply>(path: string): Promise<Reply> => node.api.ask<Reply>({ method: 'GET', path })
    const { knowledge } = await get<{ readonly knowledge: { readonly digest: string } }>('/v1/status')
    const items: Item[] = []
    for (let cursor = ''; ;) {
      const page = await get<{ items: Item[]; next: string | null }>(`/v1/items?limit=100${cursor}`)
      items.push(...page.items)
      if (page.next === null) break
      cursor = `&cursor=${encodeURIComponent(page.next)}`
    }
    const memories = new Set<string>()
    for (const [id, by] of this.#memories)
      if (by === node.name && (await node.api.call({ method: 'GET', path: `/v1/memories/${id}` })).status === 200)
        memories.add(id)
    const requests = new Map<string, string>()
    for (const id of this.#requests) {
      const ask = (): Promise<Answered> => node.api.call({ method: 'GET', path: `/v1/requests/${id}` })
      let reply = await ask()
      // 503: a node that may have it is busy.
      for (let tries = 1; reply.status === 503 && tries < BUSY_TRIES_MAX; tries++) reply = await ask()
      const { answer, problem, state } = JSON.parse(reply.text) as Record<string, unknown>
      if (state === 'done' || state === 'failed') requests.set(id, JSON.stringify([state, answer, problem]))
    }
    return {
      node: node.name,
      digest: knowledge.digest,
      items: new Set(items.map(({ id }) => id)),
      tried: new Set(items.filter(wasTried).map(({ id }) => id)),
      memories,
      requests,
    }
  }

  async #lane(node: HostNode): Promise<void> {
    while (!this.#isOver) {
      const number = this.#count++
      const error = `Error: part ${number} of the engine is missing`
      const item = await this.#call(node, 'POST', '/v1/items', { error, action: `add part ${number}` })
      const id = item && (JSON.parse(item.text) as { readonly id: string }).id
      if (id !== undefined) {
        this.#items.add(id)
        await this.#report(node, id)
      }
      const question = `what-is-part-${number}`
      const memory = { question_id: question, question: `What is part ${number}?`, response: 'It turns.' }
      if (await this.#call(node, 'POST', '/v1/memories', memory)) this.#memories.set(question, node.name)
      const asked = await this.#call(node, 'POST', '/v1/requests', { kind: 'resolve', input: { error } })
      if (asked) this.#requests.add((JSON.parse(asked.text) as { readonly id: string }).id)
      if (number % 5 === 0) await this.#delete(node)
      await sleep(PAUSE_MS)
    }
  }

  async #report(node: HostNode, item: string): Promise<void> {
    if (this.#reports >= REPORTS_MAX) return
    this.#reports += 1
    if (await this.#call(node, 'POST', '/v1/outcomes', { item, result: 'worked' })) this.#reported.add(item)
    this.#reportsEnded += 1
  }

  async #delete(node: HostNode): Promise<void> {
    const left = [...this.#items].filter((id) => !this.#deleted.has(id) && !this.#doubtful.has(id))
    const id = left[this.#random.below(Math.max(1, left.length))]
    if (id === undefined) return
    this.#doubtful.add(id)
    if (!(await this.#call(node, 'DELETE', `/v1/items/${id}`))) return
    this.#deleted.add(id)
    this.#doubtful.delete(id)
  }

  /** Returns undefined unless the call was acknowledged. */
  async #call(node: HostNode, method: Ask['method'], path: string, body?: object): Promise<Answered | undefined> {
    const signal = AbortSignal.timeout(ASK_MS)
    const reply = await node.api.call({ method, path, signal, ...(body ? { body } : {}) }).catch(() => undefined)
    return reply && reply.status < 300 ? reply : undefined
  }
}
