/** An error code in its canonical spelling. */
export interface Code {
  /**
   * `TS2307`, `E0308`, `clippy::x`, `ERR_*`, `ENOENT`; prefixed with the tool if ambiguous: `npm:E404`, `sql:42P01`.
   */
  readonly code: string
  /** A strong code identifies a problem by itself; a weak one (ENOENT) only together with the failing call. */
  readonly strong: boolean
}

const UNAMBIGUOUS =
  /^(?:TS\d{3,5}|E\d{4}|rustdoc::\w+|ERR_[A-Z0-9_]+|CS\d{4}|MSB\d{4}|NU\d{4}|NETSDK\d{4}|YN\d{4}|C\d{4}|LNK\d{4}|FS\d{4}|BC\d{5}|CA\d{4}|SC\d{4}|DEP\d{4}|ORA-\d{5})$/
const SYSTEM = /^E(?:[A-Z]{3,}[A-Z0-9]*|2BIG|IO)$/
const SQLSTATE = /^(?=.*\d)[0-9A-Z]{5}$/
const SQL_TOOLS = /^(?:psql|postgres|postgresql|pg|node-postgres|node|psycopg2?|asyncpg|sqlalchemy|jdbc|sql)$/
/** Tools whose codes each name one problem. */
const RULES = /^(?:eslint|stylelint|biome|oxlint|mypy|pyright|ruff|pylint|shellcheck|openssl|mysql|prisma|apache)$/
/** Codes that identify no problem. */
const MEANINGLESS = /^(?:\d{1,3}|ELIFECYCLE|UNKNOWN|ERROR|ERR_ASSERTION|ERR_UNHANDLED_REJECTION|GenericFailure)$/
/** Codes shared by unrelated problems: only the message tells them apart. */
const BROAD =
  /^(?:ERR_INVALID_ARG_TYPE|ERR_INVALID_ARG_VALUE|ERR_MODULE_NOT_FOUND|ERR_SQLITE_ERROR|ERR_PNPM_RECURSIVE_\w+|TS1005|TS2339|C2143)$/

export function normalCode(code: string | undefined, tool: string): Code | undefined {
  const raw = code?.trim()
  if (raw === undefined || raw === '' || raw.length > 120) return undefined
  const scoped = /^(npm|sql|curl|errno):(.+)$/.exec(raw)
  const shape = /^(?:ts|e|cs|msb)\d+$/.test(raw) ? raw.toUpperCase() : raw
  if (scoped) return { code: raw, strong: !MEANINGLESS.test(scoped[2] ?? '') && scoped[1] !== 'errno' }
  if (tool === 'tsc' && /^\d{4,5}$/.test(raw)) return { code: `TS${raw}`, strong: true }
  if (tool === 'curl' && /^\d{1,2}$/.test(raw)) return { code: `curl:${raw}`, strong: true }
  if (MEANINGLESS.test(shape)) return undefined
  // An attribute has underscores where an option has hyphens.
  if (shape.startsWith('clippy::')) return { code: shape.replaceAll('-', '_'), strong: true }
  if (UNAMBIGUOUS.test(shape)) return { code: shape, strong: !BROAD.test(shape) }
  if (/^(?:npm|yarn|pnpm)$/.test(tool) && /^E[A-Z0-9]+$/.test(shape)) return { code: `npm:${shape}`, strong: true }
  if (SYSTEM.test(shape)) return { code: shape, strong: false }
  if (SQL_TOOLS.test(tool) && SQLSTATE.test(shape)) return { code: `sql:${shape}`, strong: true }
  // gcc and clang use the same names for their warnings.
  if (shape.startsWith('-W')) return { code: `cc:${shape.replaceAll(/.*,|(?<=^-W)error=/g, '')}`, strong: false }
  if (/^[A-Z][A-Z0-9]*_[A-Z0-9_]+$/.test(shape)) return { code: shape, strong: false }
  if (!/^[\w.:/@-]+$/.test(shape)) return undefined
  return { code: shape.startsWith(`${tool}:`) ? shape : `${tool}:${shape}`, strong: RULES.test(tool) }
}

/**
 * Codes that are the same in every client and language: Oracle's before a message, and Chrome's reason for a failed
 * request. Two of each only say that something failed.
 */
const PRINTED = /(?<![\w-])ORA-(?!00604|06512)\d{5}(?=[:,\t]| {2})|(?<=\bnet::)ERR_(?!FAILED|ABORTED)[A-Z_\d]{1,60}/

/** Returns such a code in a line that no tool's rule has read. */
export const printedCode = (line: string): string | undefined => PRINTED.exec(line)?.[0]

/** Forms of a system error of Node.js: with the call before the code, after it, or without a call. */
const SYSTEM_ERRORS = [
  /^(?<operation>spawn) \S{1,300} (?<code>E[A-Z0-9]{3,20})\b/,
  /^(?<operation>[a-z][a-zA-Z0-9]{1,20}) (?<code>E[A-Z0-9]{3,20})\b/,
  /^(?<code>E[A-Z0-9]{3,20}): (?:[^,\n]{1,200}, (?<operation>[a-z]\w{1,20})\b)?/,
]

/** Reads code and failing call from a system error message of Node.js or Python: `listen EADDRINUSE: ...`, `[Errno 2] ...`. */
export function systemCall(message: string): { readonly code?: string; readonly operation?: string } {
  const errno = /^(?:Could not .{1,80}: )?\[(?:Errno|WinError) (\d+)\]/.exec(message)?.[1]
  if (errno !== undefined) return { code: `errno:${errno}` }
  return SYSTEM_ERRORS.map((form) => form.exec(message)?.groups).find(Boolean) ?? {}
}
