export {
  type Baseline,
  type ChangedSince,
  describeBranchChanges,
  describeChanges,
  findSuspects,
  upgradeIn,
} from './changed.ts'
export { type Failed, readClues } from './clues.ts'
export {
  type CommandPlace,
  comparableFacts,
  type Facts,
  factsOfMember,
  KEY_CHARS,
  packagesHash,
  packagesIn,
  plainCommand,
  readAllFacts,
  readFacts,
  readRunKey,
  type RunKey,
  shellOf,
  versionsIn,
  withoutPackages,
} from './facts.ts'
export { isSameEnvironment, type PackageUpgrade, type Run, RUN_LINES_MAX, Runs } from './runs.ts'
export { type Difference, differencesBetween } from './suspects.ts'
export {
  type Changes,
  changesBetween,
  type Forecast,
  forecastOf,
  mostImportant,
  tagsOf,
  tagsToFind,
  UPGRADE_LINES_MAX,
  Upgrades,
} from './upgrades.ts'
export { readWorkSince } from './work.ts'
