/* Renders untrusted text. Separate from the redaction and risk rules, so that short commands need not load those. */
export { type Brief, brief, fixTokensWithin, possibleTokens } from './brief.ts'
export { framed } from './frame.ts'
export { safeMarkdown } from './markdown.ts'
export { type Advice, adviceText, stepDetails, type Wording } from './solution.ts'
