/** A value that a placeholder of the template replaces. */
export interface Param {
  readonly kind: 'name' | 'path' | 'url' | 'host' | 'port' | 'version' | 'number' | 'id' | 'package' | 'function'
  readonly value: string
}

/**
 * - `primary`: the error that the search uses.
 * - `cause`: an error between the primary one and its root cause.
 * - `other`: another error of the text.
 * - `cascade`: a repetition or a consequence of an earlier error.
 * - `warning`: only a warning.
 * - `wrapper`: a message that another tool failed.
 */
export type Role = 'primary' | 'cause' | 'other' | 'cascade' | 'warning' | 'wrapper'

/** An error as a reader finds it. */
export interface Draft {
  /** The reader: `tool`, `generic` for unknown tools, `whole` for a text without an error, `report`. */
  readonly by: string
  readonly tool: string
  readonly language?: string | undefined
  readonly type?: string | undefined
  readonly code?: string | undefined
  /** The failing call, such as `listen`. */
  readonly operation?: string | undefined
  readonly message: string
  readonly file?: string | undefined
  readonly line?: number | undefined
  /** Specificity of the line, 0 to 100: errors with a stack 95, wrappers 15. */
  readonly weight: number
  readonly wrapper?: boolean
  /** True for compilers, whose first error is the one to fix. Otherwise the last error ended the program. */
  readonly firstWins?: boolean
  /** First line and the line after the last, in the cleaned text. */
  readonly start: number
  readonly end: number
  /** The lines within the span that quote the output of another program, which is read like a text of its own. */
  readonly output?: { readonly from: number; readonly to: number; readonly indent?: string } | undefined
  /** The cause, printed within the span. */
  readonly cause?: Draft | undefined
}

/** An error in a text, with its template and role. Its `code` is canonical: `TS2307`, `npm:E404`, `curl:7`. */
export interface Occurrence extends Omit<Draft, 'cause' | 'firstWins' | 'output' | 'wrapper'> {
  /** True if the code identifies the problem by itself. */
  readonly strong: boolean
  readonly template: string
  readonly params: readonly Param[]
  readonly role: Role
}
