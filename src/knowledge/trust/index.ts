export { Authors } from './authors.ts'
export { claimId, type Written } from './claims.ts'
export { type Erasure, lastNumbers } from './erasures.ts'
export { evidenceText, ITEM_STATES, type ItemState, Judge, newestOf, type Verdict } from './judge.ts'
export { compare, Ledger, REPORTS_PER_HOUR, type Withdrawal } from './ledger.ts'
export { type AuthorFact, type AuthorFacts, CONFIRMED_MIN, SHOWN_MIN, type Standing } from './policy.ts'
export {
  errorKey,
  errorsTried,
  hasFailedFor,
  notesOn,
  type TriedError,
  type PeopleHelped,
  peopleHelped,
  type TriedErrors,
} from './votes.ts'
export { authorsCalled, inReview, itemsOfGuests, reachOf } from './reach.ts'
export { type InProject, isReportedToFail, UNTRIED } from './tally.ts'
