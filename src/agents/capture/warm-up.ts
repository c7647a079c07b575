import { understand } from '../../resolve/index.ts'

/** Two errors, because V8 compiles a pattern to machine code at its second use. */
const SAMPLES = ['Error: a sample\n    at run (/app/a.js:1:1)', 'make: *** [all] Error 1']

/** Compiles the patterns of the error parsers, which otherwise takes half of the time that a first failure's hook waits. */
export function warmUpParsers(): void {
  for (const text of SAMPLES) understand({ text, exitCode: 1 })
}
