export { isComplaint } from '../concepts/index.ts'
export { goalQuery, readGoal, type ReadGoal, sharesSubject } from './goal.ts'
export { lacksOnlyWords, match } from './match.ts'
export { type Plan, planOf, type PlanStep } from './plan.ts'
