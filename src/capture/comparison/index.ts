export { comparedShape } from './compared.ts'
export { Comparison } from './comparison.ts'
