export { currentFolder, findDotGit, findMainFolder, findRoot, isProject, resolveProjectLinks } from './location.ts'
export { removeOwnSecrets } from './own-secrets.ts'
export { findProject, isOfOtherUser, PROJECT_SETTING, readClone } from './project.ts'
export { findProjectNode } from './project-node.ts'
export { projectFileError, readSettingsFile } from './project-file.ts'
export { readProjectSettings, readSettingsFiles, readSettingsIn } from './project-settings.ts'
export { readConfiguration } from './configuration.ts'
export { type FileChange, parseDiff } from './diffs.ts'
export { type ChangedFile, readProjectFile, readTimes } from './files.ts'
export {
  findDescendant,
  hasSwitchedSince,
  type Move,
  readBranch,
  readChanges,
  readCommitsAfter,
  readCommitsById,
  readCommitTime,
  readFileAt,
  readHead,
  readMadeCommits,
  readMessages,
  readMoves,
  readRange,
  readUserEmail,
} from './history.ts'
export { findTrackedLines, findTrackedTexts, listFiles, listIgnored, listNotCheckedOut } from './tracked.ts'
export { beginMoment, endMoment } from './moment.ts'
export { listEdits, readEditState } from './working-tree.ts'
export {
  type Ancestor,
  type Lineage,
  type NamedCommit,
  readAncestors,
  readBase,
  readChangedFiles,
  readCommitsFrom,
  readEditsPatch,
  readLineage,
  readPatches,
} from './lineage.ts'
