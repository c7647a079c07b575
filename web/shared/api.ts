import { signal } from '@preact/signals'

/**
 * Client for the API of the node that served this page. A session needs its cookie and a token: browsers send the cookie to
 * every port of the host, while the token is in the storage of this origin only.
 */

const TOKEN = 'mcp-swarm.session'

try {
  localStorage.getItem(TOKEN)
} catch (error) {
  const page = document.body.appendChild(document.createElement('main'))
  page.className = 'signed-out'
  page.textContent = `The dashboard cannot sign you in, because this browser blocks cookies and site data. Allow them for ${location.host}, then run: mcp-swarm dashboard`
  throw error
}

/** State of the session. `expired`: the node refused it while the page was open. */
export const session = signal<'none' | 'valid' | 'expired'>('none')

// All tabs share the session, so they follow when one of them signs in or out.
addEventListener('storage', ({ key, newValue }) => {
  if (key === TOKEN) session.value = newValue === null ? 'none' : 'valid'
})

interface ProblemDetails {
  readonly title?: string
  readonly detail?: string
  readonly next?: string
  /** Refused fields of a request, or refused lines of a file. */
  readonly errors?: readonly { readonly line?: number; readonly pointer?: string; readonly detail: string }[]
}

/** A refused field of a request, by its path with dots. */
export interface Refused {
  readonly path: string
  readonly detail: string
}

const OUTDATED = 'This item was changed meanwhile. Check its current version, and decide again.'

/** Error response of the node (RFC 9457). The message includes the next step. */
export class ApiError extends Error {
  readonly status: number
  /** The message without the next step, which is written for the command line or the API. */
  readonly reason: string
  readonly refused: readonly Refused[]

  constructor(status: number, { detail, errors = [], next, title }: ProblemDetails) {
    const [first] = errors
    const example = first?.line === undefined ? '' : ` (line ${first.line}: ${first.detail})`
    const reason = `${detail ?? title ?? `The node answered with HTTP status ${status}`}${example}`
    const isOutdated = reason.endsWith('the item was changed meanwhile')
    super(isOutdated ? OUTDATED : next ? `${reason.replace(/\.$/, '')}. ${next}` : reason)
    this.status = status
    this.reason = isOutdated ? OUTDATED : reason
    // The check of a whole item names its field only in `detail`.
    const [, path, why = ''] = (status === 400 && /^(\S+): (.+)/.exec(reason)) || []
    const pointed = errors.flatMap((one) =>
      one.pointer ? { ...one, path: one.pointer.slice(2).replaceAll('/', '.') } : [],
    )
    this.refused = pointed.length > 0 || !path ? pointed : [{ path, detail: why }]
  }
}

export const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof ApiError && error.status === status

interface Options {
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>>
  readonly timeoutMs?: number
}

function unreachable(): never {
  throw new Error('The node does not answer. Check it with: mcp-swarm status')
}

export async function api<Reply = unknown>(method: string, path: string, options: Options = {}): Promise<Reply> {
  const response = await send(method, path, options)
  return (await response.json().catch(unreachable)) as Reply
}

/** Sends a request; a `Blob` body is sent as JSON lines. Rejects with an `ApiError` unless the status is 2xx. */
export async function send(
  method: string,
  path: string,
  { body, headers, timeoutMs }: Options = {},
): Promise<Response> {
  const isFile = body instanceof Blob
  const token = localStorage.getItem(TOKEN)
  const response = await fetch(path, {
    method,
    headers: {
      'x-mcp-swarm-session': token ?? '',
      ...(body === undefined ? {} : { 'content-type': isFile ? 'application/x-ndjson' : 'application/json' }),
      ...headers,
    },
    ...(body === undefined ? {} : { body: isFile ? body : JSON.stringify(body) }),
    ...(timeoutMs === undefined ? {} : { signal: AbortSignal.timeout(timeoutMs) }),
  }).catch(unreachable)
  if (response.ok) return response
  if (response.status !== 401)
    throw new ApiError(response.status, (await response.json().catch(() => ({}))) as ProblemDetails)
  // The refusal of a sign-in, or of an earlier token, says nothing about the current session.
  const isCurrent = path !== '/v1/session' && token === localStorage.getItem(TOKEN)
  if (isCurrent && session.value === 'valid') session.value = 'expired'
  throw new ApiError(401, { detail: 'You are not signed in.' })
}

/** Time limit of a read, after which the node counts as unreachable. */
export const READ_MS_MAX = 20_000

/** Continues the stored session, unless the node refuses it. An unreachable node may still accept it later. */
export async function resumeSession(): Promise<void> {
  if (localStorage.getItem(TOKEN) === null) return
  const isRefused = await send('GET', '/v1/session', { timeoutMs: READ_MS_MAX }).then(
    () => false,
    (error: unknown) => hasStatus(error, 401),
  )
  if (!isRefused) session.value = 'valid'
}

/** Exchanges the one-time ticket in the URL of `mcp-swarm dashboard` for a session. */
export async function signIn(ticket: string): Promise<void> {
  try {
    const { token } = await api<{ readonly token: string }>('POST', '/v1/session', { body: { ticket } })
    localStorage.setItem(TOKEN, token)
    session.value = 'valid'
  } catch (error) {
    throw hasStatus(error, 401) || hasStatus(error, 400)
      ? new Error('This sign-in link is incomplete, expired or already used.')
      : error
  }
}

export async function signOut(): Promise<void> {
  await api('DELETE', '/v1/session', { timeoutMs: READ_MS_MAX }).catch(() => {})
  localStorage.removeItem(TOKEN)
  session.value = 'none'
}
