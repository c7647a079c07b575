/* Lets an idle node free the memory of its caches and threads (`cli/heap.ts`). */

/** Options of V8's `gc` for a collection that also returns free pages to the system. */
export const FULL_COLLECTION = { type: 'major', execution: 'sync', flavor: 'last-resort' } as const

const holders = new Set<() => void>()

/** Registers a function that frees memory without changing any result. Returns a function that cancels this. */
export function onReleaseMemory(release: () => void): () => void {
  holders.add(release)
  return () => void holders.delete(release)
}

export function releaseMemory(): void {
  for (const release of holders) release()
}
