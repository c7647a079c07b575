export {
  byVersion,
  environmentOf,
  installedIn,
  type Locked,
  lockedPackages,
  lockfileNames,
  packagesAround,
  type Versions,
} from './installed.ts'
