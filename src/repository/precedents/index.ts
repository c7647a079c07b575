export { CHECK_LINES_MAX, Checks } from './checks.ts'
export { Precedents } from './precedents.ts'
