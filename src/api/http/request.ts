import type { IncomingHttpHeaders } from 'node:http'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import type { CommandPlace } from '../../capture/runs/index.ts'
import {
  badInput,
  FIELDS_HINT,
  firstChars,
  isDeeper,
  isItemId,
  issueText,
  type ItemId,
  narrowest,
  orUndefined,
  shellIn,
  shortHash,
  SwarmError,
  type Variables,
  VISIBILITIES,
  type Visibility,
} from '../../common/index.ts'
import { readProjectSettings } from '../../repository/index.ts'
import { covers, type Principal, SCOPES } from '../access/index.ts'
import type { Subscriber } from '../live/index.ts'

/** Incremented when a field of an answer changes its meaning or is removed; new fields may come at any time. */
export const SCHEMA = 1

/** Content type of JSON lines. */
export const NDJSON = 'application/x-ndjson'

/** Time for a body to arrive: 20 MiB at 3 Mbit/s. Milliseconds. */
export const BODY_MS = 60_000
/** Nesting limit of JSON: chains of causes have a few levels; thousands would exhaust the stack. */
const DEPTH_MAX = 32
/** Invalid fields named in one refusal. */
const FIELDS_MAX = 20

/** A fault and its place: a JSON pointer into the body, a query parameter, or a line. */
export type FieldError = { readonly detail: string } & (
  | { readonly pointer: string }
  | { readonly parameter: string }
  | { readonly line: number; readonly code: string }
)

/** Invalid input, field by field. */
export class WrongFields extends SwarmError {
  readonly fields: readonly FieldError[]

  constructor(why: string, fields: readonly FieldError[], next = FIELDS_HINT) {
    super('SWARM_BAD_INPUT', why, next)
    this.fields = fields
  }
}

/** Validates a body. Throws SWARM_EMPTY_INPUT, or SWARM_BAD_INPUT with the names of the fields. */
export function readBody<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
  depthMax = DEPTH_MAX,
  at: readonly string[] = [],
): z.output<Schema> {
  if (value === undefined || value === null)
    throw new SwarmError('SWARM_EMPTY_INPUT', 'the request has no body', 'Send one JSON object.')
  if (isDeeper(value, depthMax))
    throw badInput(`the JSON is nested deeper than ${depthMax} levels`, 'Send fewer levels.')
  return checked(schema, value, (path) => ({ pointer: pointerOf([...at, ...path]) }))
}

/** Like `readBody`, for the query. */
export const readQuery = <Schema extends z.ZodType>(schema: Schema, query: unknown): z.output<Schema> =>
  checked(schema, query, ([name = '']) => ({ parameter: firstChars(String(name), 80) }))

type FieldPosition = { readonly pointer: string } | { readonly parameter: string }

function checked<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
  placeOf: (path: readonly PropertyKey[]) => FieldPosition,
): z.output<Schema> {
  const parsed = schema.safeParse(value, { reportInput: true })
  if (parsed.success) return parsed.data
  const fields = parsed.error.issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys'
      ? issue.keys.map((key) => ({ ...placeOf([...issue.path, key]), detail: 'unknown field' }))
      : [{ ...placeOf(issue.path), detail: issueText(issue, '') }],
  )
  const [first] = parsed.error.issues
  const isMisnamed = first?.code === 'unrecognized_keys' && first.path.length === 0 && schema instanceof z.ZodObject
  const known = isMisnamed ? Object.keys(schema.shape).join(', ') : ''
  throw new WrongFields(
    issueText(first),
    fields.slice(0, FIELDS_MAX),
    known ? `Use these fields: ${known}.` : undefined,
  )
}

/** RFC 6901, as a URL fragment. */
const pointerOf = (path: readonly PropertyKey[]): string =>
  `#${path.map((step) => `/${firstChars(String(step), 80).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('')}`

/** Validates an id in a path. Throws SWARM_BAD_INPUT. */
export function readId<Id extends string>(
  text: string,
  isId: (text: string) => text is Id,
  what: string,
  form: string,
): Id {
  if (isId(text)) return text
  throw badInput(`"${firstChars(text, 80)}" is not the id of ${what}`, `Ids look like ${form}.`)
}

export const readItemId = (text: string): ItemId => readId(text, isItemId, 'an item', 'k_ and 16 letters or digits')

/*
 * An item's tag has two parts, because its text changes with its version but its evidence with every outcome:
 * `If-Match` compares the version, `If-None-Match` everything.
 */

const SEEN_CHARS = 8

export const tagOf = (version: string, body: object): string =>
  `"${version}.${shortHash(JSON.stringify(body), SEEN_CHARS)}"`

/** Returns the version in an `If-Match` value: a tag, or the version alone. */
export const versionInTag = (given: string): string => given.replace(/\.[a-z2-7]{8}$/, '')

/** Sets the ETag and returns the body, or sends 304 if the client has it. */
export function tagged<Body>(
  { reply, request }: { readonly request: FastifyRequest; readonly reply: FastifyReply },
  etag: string,
  body: Body,
): Body | FastifyReply {
  void reply.header('etag', etag)
  return isKnown(request.headers['if-none-match'], etag) ? reply.code(304).send() : body
}

/** Weak comparison, as RFC 9110 requires for this header. */
function isKnown(given: string | undefined, etag: string): boolean {
  if (given === undefined) return false
  return given.split(',').some((one) => one.trim() === '*' || one.trim().replace(/^W\//, '') === etag)
}

/*
 * Cursors are opaque to clients. A checksum over the list and the position rejects invented, truncated and foreign
 * cursors.
 */

const SUM_CHARS = 8
const CURSOR = /^([\w-]{1,400})\.([a-z2-7]{8})$/

const sumOf = (list: string, place: string): string => shortHash(`${list} ${place}`, SUM_CHARS)

/** `list`: path of the list. */
export const sealCursor = (list: string, place: string): string =>
  `${Buffer.from(place).toString('base64url')}.${sumOf(list, place)}`

/** Returns the position in the list; undefined at its start. Throws SWARM_BAD_INPUT. */
export function openCursor(list: string, cursor: string | undefined): string | undefined {
  if (cursor === undefined) return undefined
  const [, text = '', sum] = CURSOR.exec(cursor) ?? []
  const place = Buffer.from(text, 'base64url').toString()
  if (sum !== undefined && sum === sumOf(list, place)) return place
  throw badInput(
    'the cursor belongs to another list',
    'Use the cursor (`next`) of the previous page unchanged, with the same filters; or start without a cursor.',
  )
}

/** Returns the next page's cursor for an answer, and sets its address as a header. */
export function nextOf(
  { reply, request }: { readonly request: FastifyRequest; readonly reply: FastifyReply },
  list: string,
  place: string | null,
): string | null {
  if (place === null) return null
  const cursor = sealCursor(list, place)
  const query = new URLSearchParams(request.url.replace(/^[^?]*/, ''))
  query.set('cursor', cursor)
  void reply.header('link', `<${list}?${query.toString()}>; rel="next"`)
  return cursor
}

/** Takes a response over from Fastify for an event stream, and sends its headers. */
export function openStream(reply: FastifyReply, type = 'text/event-stream'): FastifyReply['raw'] {
  reply.hijack()
  const { raw } = reply
  raw.writeHead(200, {
    ...(reply.getHeaders() as Record<string, string>),
    'content-type': type,
    'cache-control': 'no-store',
    // Without this a buffering proxy would never show the stream.
    'x-accel-buffering': 'no',
  })
  raw.flushHeaders()
  return raw
}

/** The caller of a request, as the auth hooks determined it. */
export interface HttpCaller extends Principal {
  /** The name whose rate limit a call counts against; null for the owner. */
  readonly allowance: string | null
}

declare module 'fastify' {
  interface FastifyRequest {
    caller: HttpCaller
    /** The variables of the agent whose hook sent the request. */
    environment?: Variables
  }
}

/** A user who can open the socket can read every file beside it. */
export const OWNER: HttpCaller = { actor: 'owner', scopes: SCOPES, keyId: null, allowance: null }
/** Returns the viewer of live events, identified in the same way as for durable requests. */
export const subscriberOf = ({ keyId, scopes }: Principal): Subscriber => ({
  key: keyId ?? 'owner',
  isAdmin: covers(scopes, 'admin'),
})
/* Reads request headers. Pure. */

/** Content type of a JSON merge patch (RFC 7396). */
export const MERGE_PATCH = 'application/merge-patch+json'

const COOKIE = 'mcp_swarm_session'
export const SESSION_HEADER = 'x-mcp-swarm-session'

/**
 * Returns the name of the session cookie. Browsers share cookies among the ports of a host, so the name contains the
 * port that the browser uses, which behind a tunnel is not the node's own.
 */
export function cookieName({ host = '' }: IncomingHttpHeaders): string {
  const port = /:(\d{1,5})$/.exec(host)?.[1]
  return port === undefined ? COOKIE : `${COOKIE}_${port}`
}

/** Returns the session cookie. */
export function cookieIn(headers: IncomingHttpHeaders): string | undefined {
  const pairs = (headers.cookie ?? '').split(';').map((pair) => pair.trim())
  const start = `${cookieName(headers)}=`
  const found = pairs.find((pair) => pair.startsWith(start))?.slice(start.length)
  return found !== undefined && /^[\w-]{43}$/.test(found) ? found : undefined
}

/** Returns a header if it matches the pattern. */
export function headerIn(headers: IncomingHttpHeaders, name: string, form: RegExp): string | undefined {
  const value = headers[name]
  return typeof value === 'string' && form.test(value) ? value : undefined
}

const IDEMPOTENCY_KEY = /^"?([\w.:-]{1,60})"?$/

/** Returns undefined when missing. Throws SWARM_BAD_INPUT when invalid. */
export function idempotencyKeyIn({ 'idempotency-key': given }: IncomingHttpHeaders): string | undefined {
  if (given === undefined) return undefined
  const key = typeof given === 'string' ? IDEMPOTENCY_KEY.exec(given)?.[1] : undefined
  if (key !== undefined) return key
  throw badInput('the Idempotency-Key is not valid', 'Use up to 60 letters, digits and . _ : - (a UUID is fine).')
}

/** Returns the versions in `If-Match`; empty when missing, and for `*`. */
export function versionsIn({ 'if-match': match }: IncomingHttpHeaders): readonly string[] {
  if (match === undefined || match.trim() === '*') return []
  return match.split(',').map((one) => one.trim().replace(/^(?:W\/)?"(.*)"$/, '$1'))
}

/** Returns the present version if the client accepts it; the write itself compares it again. */
export async function expectedOf(
  allowed: readonly string[],
  present: () => Promise<string>,
): Promise<string | undefined> {
  if (allowed.length < 2) return allowed[0]
  const now = await present()
  return allowed.includes(now) ? now : allowed[0]
}

/** Returns the Git remote of the agent's project; undefined when invalid. */
export const projectIn = (headers: IncomingHttpHeaders): string | undefined =>
  headerIn(headers, 'mcp-swarm-project', /^[\w.~%:/@+-]{1,500}$/)

/** Returns the visibility in the caller's variable; the widest if it has none. */
export const callerVisibility = ({ headers }: Pick<FastifyRequest, 'headers'>): Visibility =>
  VISIBILITIES.find((one) => one === headers['mcp-swarm-visibility']) ?? 'swarm'

/** Returns the visibility of what a caller saves without one: the narrowest of its own, its project's and the node's. */
export function defaultVisibility(
  request: Pick<FastifyRequest, 'caller' | 'headers'>,
  ofNode: Visibility,
): Visibility {
  const folder = folderOf(request)
  return narrowest([
    callerVisibility(request),
    ofNode,
    readProjectSettings(folder === undefined ? [] : [folder]).visibility,
  ])
}

/** `00-TRACE-PARENT-FLAGS` of W3C Trace Context. */
const TRACEPARENT = /^[\da-f]{2}-(?!0{32})([\da-f]{32})-[\da-f]{16}-[\da-f]{2}/

/** Returns the request id that the caller chose, or its trace id. It appears in the log and in the response. */
export const requestIdIn = (headers: IncomingHttpHeaders): string | undefined =>
  headerIn(headers, 'x-request-id', /^[\w-]{8,64}$/) ?? TRACEPARENT.exec(String(headers['traceparent']))?.[1]

/** Returns the caller's working directory. Accepted only from the node's owner, who can read it anyway. */
export function folderOf({ caller, headers }: Pick<FastifyRequest, 'caller' | 'headers'>): string | undefined {
  const folder = caller === OWNER ? headers['mcp-swarm-folder'] : undefined
  return typeof folder === 'string' ? orUndefined(() => decodeURIComponent(folder)) : undefined
}

/**
 * Returns the working directory and environment of the caller's command; PATH decides which tool versions it uses.
 * Accepted only from the node's owner.
 */
export function placeOf(
  request: Pick<FastifyRequest, 'caller' | 'environment' | 'headers'>,
  command: string | undefined,
  cwd = folderOf(request),
): CommandPlace | undefined {
  if (request.caller !== OWNER || command === undefined || cwd === undefined) return undefined
  const {
    environment,
    headers: { 'mcp-swarm-environment': text },
  } = request
  // Hooks that post with curl send their variables in the body.
  if (typeof text !== 'string') return environment && { command, cwd, ...shellIn(environment) }
  try {
    const { path, values, variables } = JSON.parse(
      Buffer.from(text, 'base64url').toString('utf8'),
    ) as Partial<CommandPlace>
    return {
      command,
      cwd,
      path: String(path),
      values: Object(values),
      variables: Array.isArray(variables) ? variables.map(String) : [],
    }
  } catch {
    return undefined
  }
}

/** Returns whether the caller had stopped waiting before the node read its request: the end of its socket is there too. */
export async function hasLeft({ socket }: FastifyRequest): Promise<boolean> {
  // The end is read in the turn of the event loop after the request.
  await nextTurn().then(() => nextTurn())
  return socket.destroyed || socket.readableEnded
}
