import { existsSync, renameSync } from 'node:fs'
import type { StoredTasks } from '../../swarm/router/tasks/index.ts'
import { connected, faultIn } from './connection.ts'
import { openOrReplace, Unusable } from './database-file.ts'
import { requestsLayout, requestsService, storedTasks } from './requests-service.ts'
import { type FileOptions, hostWorker } from './worker.ts'

/** A damaged file is kept under another name: its tasks are also on another node's disk. */
hostWorker(({ file, now }: FileOptions) => {
  const kept = `${file}.damaged-${now}`
  const { opened, why } = openOrReplace(
    file,
    () =>
      connected(file, requestsLayout, (db) => {
        const fault = faultIn(db)
        if (fault !== undefined) throw new Unusable(fault)
        return { service: requestsService(db, file), tasks: storedTasks(db) }
      }),
    () => {
      for (const end of ['', '-wal']) if (existsSync(file + end)) renameSync(file + end, kept + end)
    },
  )
  const repaired = `${file} was damaged and is kept as ${kept}: its requests are answered by the nodes that have copies.`
  const state: StoredTasks = { tasks: opened.tasks, ...(why === undefined ? {} : { repaired }) }
  return { service: opened.service, state }
})
