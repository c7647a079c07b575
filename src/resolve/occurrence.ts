/** A value that a placeholder of the template replaces. */
export interface Param {
  readonly kind: 'name' | 'path' | 'url' | 'host' | 'port' | 'version' | 'number' | 'id' | 'package' | 'function'
  readonly value: string
}

/**
 * - `primary`: the error that the search uses.
 * - `other`: a clear error that is independent of the primary one, and of each earlier `other`.
 * - `cause`: another exception in the chain of causes of an error that is listed before it.
 * - `cascade`: a repetition or a consequence of an error, or a vague line beside it.
 * - `warning`: a warning, or an error that the run survived.
 * - `wrapper`: a message that something failed, without the reason.
 */
export type ErrorRole = 'primary' | 'cause' | 'other' | 'cascade' | 'warning' | 'wrapper'

/** Weights by kind of line: the heaviest is the likely cause. A reader adds or takes a few points within a kind. */
export const WEIGHT = {
  /** An exception or a crash with its stack. */
  stack: 95,
  /** An error that the rule of a tool reads. */
  tool: 90,
  /** `ValueError: message` without a stack: the most for an unknown tool. */
  typed: 84,
  /** `error: message` */
  labelled: 76,
  /** A line that its logger marked as an error. */
  logged: 72,
  /** An error of a tool that says little: the least for a clear error. */
  weak: 60,
  /** `program: cannot …`: the most for a line that only a word or a symbol shows to be an error. */
  vague: 54,
  /** A line with a word such as "failed". */
  keyword: 50,
  /** The same, indented or as advice: the least for a cause. */
  aside: 45,
  /** A consequence, or an error that was logged as a warning. */
  minor: 40,
  warning: 34,
  /** A text without a recognised error, or the summary of a failure. */
  fallback: 30,
  /** A complaint that programs print when they succeed too. */
  routine: 16,
  /** A message that another tool failed. */
  wrapper: 15,
} as const

/** An error as a reader finds it. */
export interface DraftOccurrence {
  /** The reader: `tool`, `generic` for unknown tools, `whole` for a text without an error. The others had fields. */
  readonly by: 'tool' | 'generic' | 'whole' | 'report' | 'item'
  readonly tool: string
  readonly language?: string | undefined
  readonly type?: string | undefined
  readonly code?: string | undefined
  /** The failing call, such as `listen`. */
  readonly operation?: string | undefined
  readonly message: string
  readonly file?: string | undefined
  readonly line?: number | undefined
  /** The function in that line, if no frame within the span names it. */
  readonly routine?: string | undefined
  /** See `WEIGHT`. */
  readonly weight: number
  readonly wrapper?: boolean
  /** True for compilers, whose first error is the one to fix. Otherwise the last error ended the program. */
  readonly firstWins?: boolean
  /** First line and the line after the last, in the cleaned text. */
  readonly start: number
  readonly end: number
  /** The cause, printed within the span. */
  readonly cause?: DraftOccurrence | undefined
}

/** An error in a text, with its template and role. Its `code` is canonical: `TS2307`, `npm:E404`, `curl:7`. */
export interface Occurrence extends Omit<DraftOccurrence, 'cause' | 'firstWins' | 'wrapper'> {
  /** True if the code identifies the problem by itself. */
  readonly strong: boolean
  readonly template: string
  readonly params: readonly Param[]
  readonly role: ErrorRole
}
