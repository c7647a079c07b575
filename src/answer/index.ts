export { type Answers, choose, type Chosen, isQuestion, PARTS } from './ask-choice.ts'
export { changedFor, type ChangedParts, isSuggested, neededAfter, needsNoWarning } from './changed.ts'
export { withPage } from './guide-page.ts'
export { withPrecedent } from './guide-precedent.ts'
