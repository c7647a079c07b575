export { isComplaint } from '../concepts/index.ts'
export { goalQuery, lacksOnlyWords, match, readGoal, type ReadGoal, sharesSubject } from './match.ts'
export { type Plan, planOf, type PlanStep } from './plan.ts'
