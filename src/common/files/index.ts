export { makeDirectory, namesIn, readText, textIfThere, tryRemove } from './basics.ts'
export { lockFile } from './edit-lock.ts'
export { noteStateDir, stateDirsElsewhere } from './elsewhere.ts'
export { draftPath, fileToWrite, outputError } from './file-to-write.ts'
export { runGit } from './git.ts'
export { type Journal, openJournal } from './journal.ts'
export {
  accepts,
  type Holder,
  holderOf,
  hasHiddenHolder,
  isOfOtherContainer,
  isRunning,
  otherMachineOf,
  refuseCommand,
  refuseHolder,
  refuseOtherMachine,
  refuseOtherContainer,
  runsInOtherContainer,
  takeLock,
} from './lock.ts'
export {
  expandHome,
  isProjectNode,
  isWithin,
  PROJECT_NODES,
  newKeyCommand,
  nodeFlags,
  type NodePaths,
  nodePaths,
  relativePath,
  stateDirFlag,
  stateHome,
  type StatePaths,
  statePaths,
  temporaryFolder,
  upFrom,
  userId,
} from './paths.ts'
export { withoutOwnSecrets } from './own-secrets.ts'
export { nodeOfProject } from './project-node.ts'
export { mainFolderOf, PROJECT_FILE, projectFoldersOf, projectSettingsOf, repositoryOf } from './project-settings.ts'
export { cloneHere, currentFolder, gitFolderOf, PROJECT_SETTING, projectHere } from './project.ts'
export { OutboxFile } from './outbox-file.ts'
export { fileReason, readReason, stateError, unfinished } from './state-error.ts'
export { newestLines, Tail } from './tail.ts'
export { createSecret, readSecret, replaceSecret, restore, syncDirectory } from './secret-file.ts'
