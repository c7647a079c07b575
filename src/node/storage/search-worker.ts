import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { explain, readInode } from './database-file.ts'
import { openSearchFile, type SearchMethods, type SearchOptions } from './search-service.ts'
import { hostWorker, type WireError, wireError, type WorkerCall } from './worker.ts'

hostWorker<WorkerCall<SearchMethods>>((options: SearchOptions) => {
  let { service, state } = openSearchFile(options)
  let inode = readInode(options.file)
  /** Why no index is open; the next check of the indexer tries again. */
  let failure: WireError | undefined
  const isReplaced = (): boolean => {
    try {
      return readInode(options.file) !== inode
    } catch {
      // The folder cannot be read at the moment; the open file may still work.
      return false
    }
  }
  const reopen = (): void => {
    // A folder that was deleted, moved or unmounted must not be created again.
    if (!existsSync(dirname(options.file))) return
    try {
      if (!failure) service.close()
      service = openSearchFile(options).service
      inode = readInode(options.file)
      failure = undefined
    } catch (thrown) {
      failure = wireError(explain(thrown, options.file))
    }
  }
  return {
    state,
    service: {
      answer: (calls) => {
        // Creates a new index when the file was removed or replaced: later writes to it would be lost.
        if (calls.some(({ method }) => method === 'standing') && (failure || isReplaced())) reopen()
        const error = failure
        return error ? calls.map(() => ({ ok: false, error })) : service.answer(calls)
      },
      close: () => failure ?? service.close(),
    },
  }
})
