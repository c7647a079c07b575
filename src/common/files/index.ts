export { makeDirectory, namesIn, readText, textIfThere, tryRemove } from './basics.ts'
export { lockFile } from './edit-lock.ts'
export { noteStateDir, stateDirsElsewhere } from './elsewhere.ts'
export { draftPath, fileToWrite, outputError } from './file-to-write.ts'
export { type Journal, openJournal } from './journal.ts'
export {
  accepts,
  hasHiddenHolder,
  type Holder,
  holderOf,
  isOfOtherContainer,
  isRunning,
  otherMachineOf,
  refuseCommand,
  refuseHolder,
  refuseOtherContainer,
  refuseOtherMachine,
  runsInOtherContainer,
  takeLock,
} from './lock.ts'
export {
  expandHome,
  isProjectNode,
  isWithin,
  newKeyCommand,
  nodeFlags,
  type NodePaths,
  nodePaths,
  PROJECT_NODES,
  relativePath,
  stateDirFlag,
  stateHome,
  type StatePaths,
  statePaths,
  temporaryFolder,
  upFrom,
  userId,
} from './paths.ts'
export { OutboxFile } from './outbox-file.ts'
export { fileReason, readReason, stateError, unfinished } from './state-error.ts'
export { newestLines, Tail } from './tail.ts'
export { createSecret, readSecret, replaceSecret, restore, syncDirectory } from './secret-file.ts'
