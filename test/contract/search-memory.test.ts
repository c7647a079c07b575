import { searchContract } from './search-contract.ts'
import { openMemorySearch } from '../../src/node/storage/index.ts'

searchContract('memory', () => Promise.resolve(openMemorySearch({ defer: queueMicrotask })))
