export { listNames, makeDirectory, readRegularFile, readText, readTextIfThere, tryRemove } from './basics.ts'
export { actFor, type CallingProcess, caller, isForwarded, type Output } from './caller.ts'
export { lockFile } from './edit-lock.ts'
export { listStateDirsElsewhere, noteStateDir } from './elsewhere.ts'
export { checkFileToWrite, draftPath, outputError, replaceFile } from './file-to-write.ts'
export {
  accepts,
  findOtherMachine,
  hasHiddenHolder,
  type Holder,
  isOfOtherContainer,
  isRunning,
  readHolder,
  refuseCommand,
  refuseHolder,
  refuseOtherContainer,
  refuseOtherMachine,
  runsInOtherContainer,
  takeLock,
} from './lock.ts'
export {
  expandHome,
  findStateHome,
  isProjectNode,
  isWithin,
  listAncestors,
  makeTemporaryFolder,
  newKeyCommand,
  newSocket,
  nodeFlags,
  type NodePaths,
  formerPaths,
  nodePaths,
  PROJECT_NODES,
  relativePath,
  stateDirFlag,
  type StatePaths,
  statePaths,
  temporaryFolder,
  userId,
} from './paths.ts'
export { fileReason, readReason, stateError, unfinished } from './state-error.ts'
export { readNewestLines, Tail } from './tail.ts'
export { createSecret, readSecret, replaceSecret, restore, syncDirectory } from './secret-file.ts'
