/* The words of a person around an error in a post. `described.ts` reads a single line that has both. */

/** The words with which a person introduces an error: "When I deploy, I get this error:". */
export const INTRODUCTION = new RegExp(
  [
    /^(?!\W?(?:ERROR|FATAL|[Ee]xpected))(?:[^:\n]{0,300} )?/,
    // The subject. Programs say "it got:" too.
    /(?:I|(?:[Ww]e|[Yy]ou|[Ii]t)(?=[^:\n]{0,60} (?:this|following|get|getting|gives|shows|throws)\b))/,
    // The verb
    /(?:'m|'ve| \w{1,8}){0,2} (?:get|got|getting|see|seeing|gives|shows|throws|hit|facing|receiv\w{1,3})/,
    // The object
    /(?: [^:\n]{0,100}?\b(?:errors?|exception|message|output|following)| this[^:\n]{0,100})? ?:/,
  ]
    .map(({ source }) => source)
    .join(''),
)
/** A sentence of the person who asks: "I cannot see why", "What am I missing?". */
export const PERSONAL =
  /^(?:[A-Z][\w,.!' -]{0,200} )?(?:I(?:'m|'ve| [a-z]{2})|[Mm]y [a-z]{2}|am I\b)|\b(?:[Aa]ny (?:ideas?|help)|[Ww]hat|[Hh]ow|[Ww]hy)\b[\w,' -]{0,200}\?$/
