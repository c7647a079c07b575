import { worker } from 'workerpool'
import { readSession } from '../capture/index.ts'
import { readForItems, readText } from '../resolve/index.ts'

/* A thread of `reader-pool.ts`. */

const TASKS = { readSession, readForItems, readText }
export type ReaderTasks = typeof TASKS

worker(TASKS)
