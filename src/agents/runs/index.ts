export {
  candidatesOf,
  type Difference,
  differenceText,
  explainOutcomes,
  type Facts,
  type Observed,
  type Side,
} from './differences.ts'
export {
  type CommandPlace,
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
  withCommonPackages,
  withoutPackages,
} from './facts.ts'
export { isSameEnvironment, type Run, RUN_LINES_MAX, Runs, withRun } from './runs.ts'
export {
  blamedFor,
  type Changes,
  changesBetween,
  type Forecast,
  forecastOf,
  mostImportant,
  namedIn,
  type Upgrade,
  UPGRADE_LINES_MAX,
  Upgrades,
} from './upgrades.ts'
