import { join } from 'node:path'
import { openKnowledgeStore } from '../../src/node/storage/index.ts'
import { fixedClock, scratch } from '../support/storage.ts'
import { storeContract } from './store-contract.ts'

storeContract('sqlite', (t) => {
  const file = join(scratch(t), 'knowledge.db')
  return () => openKnowledgeStore({ file, clock: fixedClock })
})
