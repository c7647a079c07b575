export { comparedShape } from './compared.ts'
export { Comparison, HOOK_MS_MAX } from './comparison.ts'
