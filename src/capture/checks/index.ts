export { Checks, type Observation } from './checks.ts'
export { Exchange, SummaryOffer, WantedSummaries } from './exchange.ts'
export { type RunHistory, judge, type JudgedTest, unjudged } from './judge.ts'
export {
  isCheck,
  isCheckRun,
  observe,
  type EndedCheck,
  readCode,
  shapesOf,
  sharedFactsOf,
  wholeCommand,
  withNames,
} from './observe.ts'
export { CheckRun, hash, Proof, SharedFacts, Summary } from './run.ts'
export { BranchCheck, checksIn, Culprit, culpritsIn, Trouble, troublesIn } from './troubles.ts'
export { flakesIn } from './flakes.ts'
