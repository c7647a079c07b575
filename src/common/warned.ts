/** Entries in `differs` of a fix if another item for the same error names its command as the wrong one. */
export const WARNINGS = {
  pitfall: 'a pitfall names its command',
  newerFix: 'a newer fix says that this does not help',
} as const

/** Returns the warning of another item against a fix, if there is one. */
export const warningAgainst = ({ differs }: { readonly differs: readonly string[] }): string | undefined =>
  Object.values(WARNINGS).find((warning) => differs.includes(warning))
