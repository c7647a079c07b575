/** A broken invariant: the process must not continue with it. */
export class BrokenInvariant extends Error {
  override name = 'BrokenInvariant'
}

export function assert(condition: boolean, what: string): asserts condition {
  if (!condition) throw new BrokenInvariant(what)
}

/** Ends a switch over a union: a new member fails to compile wherever it must be handled. */
export function unreachable(value: never): never {
  throw new BrokenInvariant(`unhandled: ${JSON.stringify(value)}`)
}

/**
 * Every failure that a user can encounter, by stable code. `http`: status of the REST and MCP response; `exit`: exit
 * code of the command line; `retry`: the same call may succeed later. A test checks that `docs/errors.md` lists the
 * same codes. A retired code is never reused.
 */
export const errorTable = {
  SWARM_BAD_INPUT: { http: 400, exit: 2, retry: false, title: 'The input is not valid' },
  SWARM_BAD_JSON: { http: 400, exit: 2, retry: false, title: 'The text is not valid JSON' },
  SWARM_EMPTY_INPUT: { http: 400, exit: 2, retry: false, title: 'Empty input' },
  SWARM_USAGE: { http: 400, exit: 2, retry: false, title: 'The command line is not valid' },
  SWARM_UNAUTHORIZED: { http: 401, exit: 5, retry: false, title: 'A valid key is needed' },
  SWARM_FORBIDDEN: { http: 403, exit: 5, retry: false, title: 'The caller may not do this' },
  SWARM_NOT_FOUND: { http: 404, exit: 4, retry: false, title: 'Not found' },
  SWARM_CURSOR_GONE: { http: 410, exit: 4, retry: false, title: 'The list cannot be continued' },
  SWARM_METHOD_NOT_ALLOWED: { http: 405, exit: 2, retry: false, title: 'This address does not accept that method' },
  SWARM_SLOW_SENDER: { http: 408, exit: 7, retry: true, title: 'The request did not arrive in time' },
  SWARM_TOO_LARGE: { http: 413, exit: 2, retry: false, title: 'The input is too large' },
  SWARM_LONG_HEADERS: { http: 431, exit: 2, retry: false, title: 'The headers are too large' },
  SWARM_MEDIA_TYPE: { http: 415, exit: 2, retry: false, title: 'This content type is not accepted' },
  SWARM_RATE_LIMITED: { http: 429, exit: 69, retry: true, title: 'Too many requests' },
  SWARM_CONFLICT: { http: 409, exit: 6, retry: false, title: 'Conflict' },
  SWARM_IN_PROGRESS: { http: 409, exit: 69, retry: true, title: 'The same request is still running' },
  SWARM_KEY_REUSED: { http: 422, exit: 2, retry: false, title: 'The Idempotency-Key belongs to another request' },
  SWARM_GAVE_UP: { http: 500, exit: 1, retry: false, title: 'It was started too often' },
  SWARM_NO_LEADER: { http: 503, exit: 3, retry: true, title: 'The swarm has no leader' },
  SWARM_UNCONFIRMED: { http: 503, exit: 7, retry: true, title: 'The change is not confirmed' },
  SWARM_OVERLOADED: { http: 503, exit: 69, retry: true, title: 'The node is overloaded' },
  SWARM_INDEXING: { http: 503, exit: 69, retry: true, title: 'The search index is not complete' },
  SWARM_BEHIND: { http: 503, exit: 69, retry: true, title: 'The node has only a part of the knowledge' },
  SWARM_STOPPING: { http: 503, exit: 69, retry: true, title: 'The node is starting or stopping' },
  SWARM_TIMEOUT: { http: 504, exit: 7, retry: true, title: 'No answer in time' },
  SWARM_NO_NODE: { http: 503, exit: 3, retry: true, title: 'No node can answer' },
  SWARM_ALREADY_RUNNING: { http: 409, exit: 1, retry: false, title: 'A node with this name is already running' },
  SWARM_PORT_IN_USE: { http: 500, exit: 1, retry: false, title: 'The port is in use' },
  SWARM_STATE_DIR: { http: 500, exit: 1, retry: false, title: 'The state directory cannot be used' },
  SWARM_OUTPUT_FILE: { http: 500, exit: 1, retry: false, title: 'The file cannot be written' },
  SWARM_DISK_FULL: { http: 507, exit: 1, retry: true, title: 'The disk is full' },
  SWARM_STORE_CORRUPT: { http: 500, exit: 1, retry: false, title: 'The database file is damaged' },
  SWARM_STORE_IO: { http: 500, exit: 1, retry: true, title: 'The database could not be read or written' },
  SWARM_RAFT_NEWER: { http: 500, exit: 1, retry: false, title: 'The Raft log was written by a newer version' },
  SWARM_RAFT_FOREIGN: { http: 500, exit: 1, retry: false, title: 'The Raft log belongs to another swarm' },
  SWARM_BAD_CONFIG: { http: 500, exit: 78, retry: false, title: 'The configuration is not valid' },
  SWARM_RUNTIME: { http: 500, exit: 78, retry: false, title: 'This system cannot run mcp-swarm' },
  SWARM_BAD_TOKEN: { http: 400, exit: 5, retry: false, title: 'The swarm token is not valid' },
  SWARM_MEMORY_DOWN: { http: 503, exit: 69, retry: true, title: 'The memory cannot be reached' },
  SWARM_EMBEDDINGS: { http: 502, exit: 1, retry: true, title: 'The embedding endpoint does not work' },
  SWARM_ADVISER: { http: 502, exit: 1, retry: true, title: 'The adviser does not work' },
  SWARM_WIRE: { http: 502, exit: 1, retry: false, title: 'A peer sent an invalid message' },
  SWARM_INTERNAL: { http: 500, exit: 1, retry: false, title: 'Unexpected error' },
} as const satisfies Record<string, ErrorEntry>

interface ErrorEntry {
  readonly http: number
  readonly exit: number
  readonly retry: boolean
  readonly title: string
}

export type ErrorCode = keyof typeof errorTable

/** A failure with a code of the table, the reason in one sentence, and what to do next. */
export class SwarmError extends Error {
  override name = 'SwarmError'
  readonly code: ErrorCode
  /** One sentence: why. */
  readonly why: string
  /** One sentence or command: what to do. */
  readonly next: string | undefined

  constructor(code: ErrorCode, why: string, next?: string, options?: ErrorOptions) {
    super(`${errorTable[code].title}: ${why}`, options)
    this.code = code
    this.why = why
    this.next = next
  }

  get title(): string {
    return errorTable[this.code].title
  }
  get http(): number {
    return errorTable[this.code].http
  }
  get exit(): number {
    return errorTable[this.code].exit
  }
}

/** Returns the error for invalid input: why it is refused, and what to send instead. */
export const badInput = (why: string, next?: string): SwarmError => new SwarmError('SWARM_BAD_INPUT', why, next)

/** Returns the code of an error of Node.js or a database, such as ENOENT; empty when it has none. */
export function codeOf(thrown: unknown): string {
  const { code, errno } = (thrown ?? {}) as { readonly code?: unknown; readonly errno?: unknown }
  // Node.js has no name for an exceeded quota (EDQUOT on Linux), which has the effects of a full disk.
  if (errno === -122) return 'ENOSPC'
  return typeof code === 'string' ? code : ''
}

/** Returns a hint for a failed HTTP connection if a corporate proxy or certificate authority is the likely cause. */
export function connectionHint(code: string): string | undefined {
  if (/^UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED_CERT/.test(code))
    return 'Set NODE_EXTRA_CA_CERTS to the file with the certificate of its authority.'
  if (/^(?:ENOTFOUND|EAI_AGAIN|ENETUNREACH|EHOSTUNREACH|ETIMEDOUT|UND_ERR_CONNECT_TIMEOUT)$/.test(code))
    return 'Check the address. Behind a proxy, set HTTPS_PROXY and NODE_USE_ENV_PROXY=1.'
  return undefined
}

/** Returns why `fetch` could not connect, which only the innermost cause of its error says. */
export function fetchFailure(thrown: unknown): { readonly why: string; readonly hint: string | undefined } {
  if (thrown instanceof Error && thrown.cause instanceof Error && codeOf(thrown) === '')
    return fetchFailure(thrown.cause)
  const status = /^Proxy response \((\d+)\)/.exec(messageOf(thrown))?.[1]
  if (status === undefined) return { why: codeOf(thrown) || messageOf(thrown), hint: connectionHint(codeOf(thrown)) }
  return {
    why: `the proxy answered with status ${status}`,
    hint: 'Check HTTPS_PROXY or HTTP_PROXY with its password, or add the host to NO_PROXY.',
  }
}

/** Returns the result of `read`; undefined if it throws. For reads whose failure needs no explanation. */
export function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

/** Returns the message of any thrown value. */
export const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown))

/** Converts any thrown value to a coded error, so that users never see a bare stack trace. */
export function asSwarmError(thrown: unknown): SwarmError {
  if (thrown instanceof SwarmError) return thrown
  const why = messageOf(thrown)
  if (codeOf(thrown) === 'ERR_DLOPEN_FAILED' && why.includes('GLIBC'))
    return new SwarmError(
      'SWARM_RUNTIME',
      'its C library is too old for the SQLite module, which needs glibc 2.34 unless it is compiled here',
      'Run ./scripts/up in a clone of mcp-swarm on this machine; it compiles the module.',
      { cause: thrown },
    )
  return new SwarmError('SWARM_INTERNAL', why, undefined, { cause: thrown })
}

/** The result of a port: an expected failure is a value, not an exception. */
export type Result<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: SwarmError }
export type Done<T> = (result: Result<T>) => void

export const ok = <T>(value: T): Result<T> => ({ ok: true, value })
export const failed = (error: SwarmError): { readonly ok: false; readonly error: SwarmError } => ({
  ok: false,
  error,
})
