export {
  hasToken,
  type MemoryAsker,
  type MemoryEmbedder,
  type MemoryOutbox,
  MemoryService,
  PROBE,
  type Recalled,
} from './service.ts'
export { moveMemories } from './move.ts'
export {
  GivenMemory,
  isWrite,
  MEMORY_MODES,
  type MemoryFacts,
  MemoryOp,
  type MemoryReplies,
  MemoryReply,
  MemoryShape,
  MemoryStatus,
  PROJECT_KEYS_MAX,
  questionId,
  redactedMax,
  type SimilarMemoryView,
  type MemoryView,
} from './operations.ts'
export { contentOf, inTurns, isStoredByCaller, type Memory, questionIdOf, questionKey } from './record.ts'
export type {
  MemoryAudience,
  MemoryDraft,
  MemoryFilter,
  MemoryHit,
  MemoryQuery,
  MemoryStore,
  MemoryVector,
  StoredVersion,
  StoreResult,
} from './store.ts'
