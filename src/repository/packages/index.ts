export { environmentOf, installedIn, packagesAround, type Versions } from './installed.ts'
export { type Locked, lockedPackages, lockfileNames } from './lockfiles.ts'
export { packageNotes } from './notes/notes.ts'
export { byVersion } from './versions.ts'
