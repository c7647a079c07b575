import type { MemoryStore } from '../../src/node/memory/index.ts'
import { storeOf } from '../../src/node/storage/memory/calls.ts'
import { liteService, openLite } from '../../src/node/storage/memory/sqlite-service.ts'
import { resultOf } from '../../src/node/storage/worker.ts'

/** Opens the real SQLite memory in this thread. A thread of its own takes half a second to load the sources. */
export async function openMemoryHere(file: string): Promise<MemoryStore> {
  const service = liteService(await openLite(file, Date.now()), file)
  // One call at a time, as in the thread: transactions cannot overlap.
  let last: Promise<unknown> = Promise.resolve()
  let closed: Promise<void> | undefined
  return storeOf(
    async (call) => {
      const answered = last.then(() => service.answer([call]))
      last = answered
      const [result] = (await answered).map(resultOf)
      if (!result?.ok) throw result?.error
      return result.value
    },
    () => (closed ??= last.then(() => service.close())),
  )
}
