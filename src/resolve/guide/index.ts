export { goalQuery, readGoal, type ReadGoal, sharesSubject } from './goal.ts'
export { lacksOnlyWords, match, isForOtherStack } from './match.ts'
export { planOf } from './plan.ts'
export { bestSection, type NamedSection, namedSection } from './sections.ts'
