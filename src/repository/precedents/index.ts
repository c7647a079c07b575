export { Precedents } from './precedents.ts'
export { namesIn, wordsIn } from './terms.ts'
