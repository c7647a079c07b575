import { failed, type SwarmError } from '../../common/index.ts'
import type { KnowledgeStore, StoredRevision, StoreState } from '../../knowledge/index.ts'
import type { StoredTask } from '../../swarm/router/tasks/index.ts'
import { connectMemory } from './connection.ts'
import { claimReader, knowledgeCalls, revisionOf } from './knowledge-db.ts'
import { knowledgeReads, openedState } from './knowledge-read.ts'
import { knowledgeLayout } from './knowledge-schema.ts'
import { type KnowledgeMethods, knowledgeService } from './knowledge-service.ts'
import { type RequestStore, taskCalls } from './requests-db.ts'
import { requestsLayout, requestsService, storedTasks, type TaskMethods } from './requests-service.ts'
import { type MethodCaller, type Methods, resultOf, type WorkerCall, type WorkerService } from './worker.ts'

/**
 * Called once for each call of a store; `run` answers the oldest waiting call, or fails it with an error. To simulate a
 * crash, do not call it.
 */
export type Defer = (run: (error?: SwarmError) => void) => void

/** The databases of a simulated node, in memory and in this thread. They outlive the process that opened them. */
export class MemoryDisk {
  readonly #knowledge = connectMemory(knowledgeLayout)
  readonly #tasks = connectMemory(requestsLayout)
  readonly #reads = knowledgeReads(this.#knowledge)

  /** All revisions, in the order of their arrival. */
  get rows(): readonly StoredRevision[] {
    return this.#reads.after(0, Number.MAX_SAFE_INTEGER)
  }

  openKnowledge(defer: Defer): { readonly store: KnowledgeStore; readonly state: StoreState } {
    const call = callerOf<KnowledgeMethods>(knowledgeService(this.#knowledge, MEMORY), defer)
    const { claims, records } = this.#reads
    const all = [0, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER] as const
    const state = {
      ...openedState(this.#knowledge),
      claims: claims(...all).map(claimReader()),
      records: records(...all).map(revisionOf),
    }
    return { state, store: { ...knowledgeCalls(call, 1), open: () => Promise.resolve(state), close } }
  }

  openTasks(defer: Defer): { readonly store: RequestStore; readonly found: readonly StoredTask[] } {
    const call = callerOf<TaskMethods>(requestsService(this.#tasks, MEMORY), defer)
    const found = storedTasks(this.#tasks)
    return { found, store: { ...taskCalls(call), open: () => Promise.resolve({ tasks: found }), close } }
  }
}

const MEMORY = ':memory:'
const close = (): Promise<void> => Promise.resolve()

/** Calls are answered in the order in which they were made, whatever order `defer` picks. */
function callerOf<Of extends Methods>(service: WorkerService<WorkerCall<Of>>, defer: Defer): MethodCaller<Of> {
  const waiting: Parameters<Defer>[0][] = []
  return (method, args, done) => {
    waiting.push((error) => {
      if (error) return done(failed(error))
      const [answer] = service.answer([{ method, args }])
      if (answer) done(resultOf(answer) as Parameters<typeof done>[0])
    })
    defer((error) => waiting.shift()?.(error))
  }
}
