export { openMemoryStore } from './open.ts'
export { storedMemories } from './stored-texts.ts'
