/** The release; `test/docs.test.ts` compares it with package.json. */
export const VERSION = '0.4.0'
