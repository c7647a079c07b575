export {
  crc32c,
  encodeBatch,
  encodeRecord,
  encodeState,
  follow,
  imageOf,
  recover,
  type Recovered,
  recovering,
  refusal,
} from './wal.ts'
export type { RaftEffect, RaftMessage, RaftRole } from './messages.ts'
export { sizeOf } from './log.ts'
export type { RaftBatch, RaftFound, RaftImage, RaftState, RaftStore } from './store.ts'
export { MemoryRaftStore } from './memory-store.ts'
export { Raft } from './raft.ts'
export {
  type Entry,
  type GroupConfig,
  type GroupTarget,
  type HardState,
  type MemberId,
  type RaftLimits,
  raftLimits,
  type Snapshot,
  type Timing,
  timings,
} from './types.ts'
