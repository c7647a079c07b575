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
  hashOfProject,
  KEY_CHARS,
  packagesHash,
  packagesIn,
  plainCommand,
  readFacts,
  readRunKey,
  type RunKey,
  shellOf,
  versionsIn,
  withoutPackages,
} from './facts.ts'
export { isSameEnvironment, type PackageUpgrade, type Run, Runs } from './runs.ts'
export { type Difference, differencesBetween, differenceText } from './suspects.ts'
export {
  type Changes,
  changesBetween,
  type Forecast,
  forecastOf,
  levelOf,
  mostImportant,
  tagsOf,
  tagsToFind,
  Upgrades,
} from './upgrades.ts'
export { readWorkSince } from './work.ts'
