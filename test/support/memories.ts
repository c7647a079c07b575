import { seededRandom } from '../../src/common/index.ts'
import {
  contentOf,
  type MemoryAudience,
  type MemoryDraft,
  type MemoryQuery,
  type MemoryStore,
  questionIdOf,
} from '../../src/node/memory/index.ts'
import { openMemoryStore } from '../../src/node/storage/memory/index.ts'

/** A draft whose texts are plain strings. */
export type RawDraft = Pick<MemoryDraft, keyof MemoryDraft>

/** A store that takes plain strings: tests write and search texts unchanged, secrets included. */
export interface RawStore extends Omit<MemoryStore, 'put' | 'search'> {
  put(draft: RawDraft): ReturnType<MemoryStore['put']>
  search(
    query: Omit<MemoryQuery, 'words'> & { readonly words?: readonly string[] | undefined },
  ): ReturnType<MemoryStore['search']>
}

export const AT = 1_795_341_600_000

/** Makes a draft as the memory service does. */
export function draft(part: Partial<RawDraft> & { readonly question: string }): RawDraft {
  const whole = {
    response: 'Use another port.',
    project: null,
    visibility: 'swarm' as const,
    source: 'api' as const,
    node: 'node-a',
    at: AT,
    ...part,
  }
  return { questionId: questionIdOf(whole.question), content: contentOf(whole), ...whole }
}

/** Opens a store for a test. */
export const openRawStore = (...given: Parameters<typeof openMemoryStore>): Promise<RawStore> =>
  openMemoryStore(...given)

/** A caller, by default on node-a. */
export const asks = (part: Partial<MemoryAudience> = {}): MemoryAudience => ({
  projects: [],
  seesPrivate: true,
  node: 'node-a',
  ...part,
})

export const STRANGER: MemoryAudience = { projects: [], seesPrivate: false, node: 'node-z' }

/**
 * Returns vectors that are the same for each seed: roughly normal around a few centres, like those of a real model.
 */
export function vectors(count: number, dimensions: number, seed: number, centres = 20, spread = 0.6): Float32Array[] {
  const random = seededRandom(seed)
  const normal = (): number => random.next() + random.next() + random.next() + random.next() - 2
  const middles = Array.from({ length: centres }, () => Float32Array.from({ length: dimensions }, normal))
  return Array.from({ length: count }, () => {
    const middle = middles[random.below(centres)] as Float32Array
    return middle.map((value) => value + spread * normal())
  })
}

export const cosine = (a: Float32Array, b: Float32Array): number => {
  let [dot, x, y] = [0, 0, 0]
  for (const [at, value] of a.entries()) {
    dot += value * (b[at] as number)
    x += value * value
    y += (b[at] as number) ** 2
  }
  return dot / Math.sqrt(x * y)
}

const BATCH = 20

/** Stores memories in batches: on a busy machine the last of hundreds of calls would wait too long for a connection. */
export async function putAll(store: RawStore, drafts: readonly ReturnType<typeof draft>[]): Promise<void> {
  for (let at = 0; at < drafts.length; at += BATCH)
    await Promise.all(drafts.slice(at, at + BATCH).map((one) => store.put(one)))
}

/** Stores the memories `m0`, `m1` …, each with its vector. */
export async function remember(store: RawStore, space: string, values: readonly Float32Array[]): Promise<void> {
  const ids = values.map((_, at) => `m${at}`)
  await putAll(
    store,
    ids.map((questionId, at) => draft({ questionId, question: `what is ${questionId}`, at: AT + at })),
  )
  await store.keepVectors(
    space,
    values.map((one, at) => ({ questionId: ids[at] as string, rev: 1, values: one })),
  )
}
