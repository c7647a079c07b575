export { Precedents } from './precedents.ts'
