export { readPackageNotes } from './notes/notes.ts'
export { byVersion, withoutMajor } from './versions.ts'
export { COMMITTED_LOCKFILES, dependenciesOf, formatOf, type Locked, parseLockfile } from './lockfiles.ts'
export {
  LOCKFILE_BYTES_MAX,
  readEnvironment,
  readFailedPackages,
  readPackages,
  readVersions,
  readWorkspace,
  type Versions,
} from './installed.ts'
export { compareWithDefaultBranch, hasUpgraded, type LockfileChange, readLockfileChanges } from './changes.ts'
export { inspectPackages, type PackageLinks } from './imports.ts'
export { findActiveSitePackages, pythonName } from './python.ts'
export { programOfTool, readRuntimes, readSystem } from './runtimes.ts'
export { listMembers, locatePaths, packageOfPath } from './workspaces.ts'
