import { join } from 'node:path'
import { openMemoryStore } from '../../src/node/storage/memory/index.ts'
import { effort } from '../support/effort.ts'
import { openMemoryHere } from '../support/memory-here.ts'
import { scratch } from '../support/storage.ts'
import { memoryContract } from './memory-store-contract.ts'

const open = effort(openMemoryHere, (file) => openMemoryStore({ url: '', file }))

memoryContract('SQLite', (t) => {
  const file = join(scratch(t), 'memory.db')
  return Promise.resolve({ open: () => open(file), isShared: false, vectors: 'in-process' })
})
