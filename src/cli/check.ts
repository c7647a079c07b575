/** One line of `mcp-swarm doctor`. */
export interface Check {
  readonly name: string
  readonly result: 'ok' | 'warning' | 'problem'
  readonly detail: string
  /** The next step for the user. */
  readonly next?: string | undefined
}

type CheckFactory = (name: string, detail: string, next?: string | false | null) => Check

const made =
  (result: Check['result']): CheckFactory =>
  (name, detail, next) => ({ name, result, detail, ...(next ? { next } : {}) })
export const ok = made('ok')
export const warning = made('warning')
export const problem = made('problem')
