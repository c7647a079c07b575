/* How texts of others are shown. Apart from the rules for secrets and commands, which a short command need not load. */
export { type Brief, brief, fixTokensWithin, possibleTokens } from './brief.ts'
export { framed } from './frame.ts'
export { safeMarkdown } from './markdown.ts'
export { type Advice, adviceText, stepDetails, type Wording } from './solution.ts'
