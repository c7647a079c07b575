export { type Answers, choose, type Chosen, isQuestion, PARTS } from './ask-choice.ts'
export { type ChangedParts, findChanged, isSuggested, neededAfter, needsNoWarning } from './changed.ts'
export { addPage } from './guide-page.ts'
export { addPrecedent } from './guide-precedent.ts'
