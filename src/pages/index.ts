export { withPageFixes } from './errors.ts'
export { pageFor } from './goals.ts'
