export { type Baseline, type Changed, changedOnBranch, changedSince, suspectsIn, upgradeIn } from './changed.ts'
export { cluesOf, type Failed } from './clues.ts'
export {
  type CommandPlace,
  type Facts,
  factsOf,
  KEY_CHARS,
  packagesHash,
  packagesIn,
  plainCommand,
  readFacts,
  type RunKey,
  runKeyOf,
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
export { workSince } from './work.ts'
