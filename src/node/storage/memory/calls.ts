import type { MemoryStore } from '../../memory/index.ts'
import type { WorkerCall } from '../worker.ts'

/** The methods of one open database. */
export type MemoryMethods = Omit<MemoryStore, 'close'>
export type MemoryCall = WorkerCall<MemoryMethods>

const READS = ['get', 'history', 'search', 'list', 'without', 'walk', 'facts'] as const
const WRITES = ['put', 'pin', 'forget', 'erase', 'prune', 'keepVectors', 'dropSpace', 'take'] as const

export const isWrite = ({ method }: MemoryCall): boolean => WRITES.some((one) => one === method)

/** Makes a store whose calls all go through one function. */
export function storeOf(call: (one: MemoryCall) => Promise<unknown>, close: () => Promise<void>): MemoryStore {
  const calls = [...READS, ...WRITES].map((method) => [
    method,
    (...args: unknown[]) => call({ method, args } as unknown as MemoryCall),
  ])
  return { ...Object.fromEntries(calls), close } as MemoryStore
}
