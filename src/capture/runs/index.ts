export { type Baseline, type ChangedSince, describeBranchChanges, describeChanges, findSuspects } from './changed.ts'
export { type Failed, readClues } from './clues.ts'
export { readRepair, readUpgraded } from './culprit.ts'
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
export { isSameEnvironment, type Run, Runs } from './runs.ts'
export { type Difference, differencesBetween, differenceText } from './suspects.ts'
export {
  type Changes,
  changesBetween,
  type Forecast,
  forecastOf,
  levelOf,
  mostImportant,
  namesSeveral,
  type PackageUpgrade,
  tagsOf,
  tagsToFind,
  Upgrades,
} from './upgrades.ts'
export { readWorkSince } from './work.ts'
