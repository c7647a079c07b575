export { findCopiedSubfolders, findSubfolders } from './project-files.ts'
export { compareSnapshots, type ProjectSnapshot, readLines } from './snapshot.ts'
export { Snapshots } from './store.ts'
export { isSkipped } from './skipped.ts'
