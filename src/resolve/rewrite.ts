import { prefilter } from '../common/index.ts'

/** A row of a table: a pattern, and a text that it matches. */
export interface RewriteRow {
  readonly pattern: RegExp
  readonly example: string
}

/** A row whose match is replaced. `to` may name the groups of the pattern, as in `String.replace`. */
export interface TextRewrite extends RewriteRow {
  readonly to: string
}

/** Returns a function that applies the rows in their order, each to the result of those before it. */
export function rewriter(rows: readonly TextRewrite[]): (text: string) => string {
  const candidates = prefilter(rows, ({ pattern }) => pattern)
  return (given) => {
    let text = given
    let likely = candidates(text)
    for (const row of rows) {
      const next = likely.includes(row) ? text.replace(row.pattern, row.to) : text
      if (next !== text) likely = candidates(next)
      text = next
    }
    return text
  }
}
