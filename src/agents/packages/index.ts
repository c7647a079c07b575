export {
  environmentOf,
  installedIn,
  type Locked,
  lockedPackages,
  lockfileNames,
  packagesAround,
  type Versions,
} from './installed.ts'
export { packageNotes } from './notes/notes.ts'
export { byVersion } from './versions.ts'
