import { createHash } from 'node:crypto'
import { readJson, SwarmError } from '../../common/index.ts'
import { Ticket } from '../admission/index.ts'
import { parseAddresses } from './hello.ts'
import { keyOfSeed, type NodeKey } from './node-key.ts'

/** A join token, carried by a person from one machine to another: a ticket with its key, and addresses. */
export interface JoinToken {
  readonly ticket: Ticket
  /** The ticket's key; signs for the holder of the token. Never sent. */
  readonly key: NodeKey
  /** Multiaddrs of members when the token was made. */
  readonly addresses: readonly string[]
}

const PREFIX = 'mcpst_'
const CHECK_BYTES = 4
/** Fits the longest chain of delegations. */
const TOKEN_CHARS_MAX = 8 * 1024

/** `mcpst_` and the base64url of its JSON and a checksum. */
export function encodeToken({ addresses, key, ticket }: JoinToken): string {
  const seed = Buffer.from(key.seed).toString('base64url')
  const body = Buffer.from(JSON.stringify({ t: ticket, k: seed, a: addresses }))
  return PREFIX + Buffer.concat([checksum(body), body]).toString('base64url')
}

/** Throws SWARM_BAD_TOKEN with the reason. Ignores white space around the token, which copying adds. */
export function parseToken(text: string): JoinToken {
  const token = text.trim()
  if (!token.startsWith(PREFIX)) throw badToken(`it must begin with ${PREFIX}`)
  const coded = token.slice(PREFIX.length)
  if (!/^[\w-]*$/.test(coded)) throw badToken('it has characters a token never has')
  const bytes = Buffer.from(coded, 'base64url')
  if (token.length > TOKEN_CHARS_MAX || bytes.length < 2 * CHECK_BYTES) throw badToken('it is incomplete or too long')
  const body = bytes.subarray(CHECK_BYTES)
  if (!checksum(body).equals(bytes.subarray(0, CHECK_BYTES)))
    throw badToken('it is incomplete, or a character is wrong (the checksum differs)')
  const read = readBody(body)
  if (read === undefined) throw badToken('it is of another version of mcp-swarm')
  return read
}

function readBody(body: Buffer): JoinToken | undefined {
  const { a, k, t } = (readJson(body.toString('utf8')) ?? {}) as { a?: unknown; k?: unknown; t?: unknown }
  const ticket = Ticket.safeParse(t).data
  const seed = Buffer.from(typeof k === 'string' ? k : '', 'base64url')
  if (!ticket || seed.length !== 32) return undefined
  const key = keyOfSeed(seed)
  return key.self === ticket.key ? { ticket, key, addresses: parseAddresses(a) } : undefined
}

const checksum = (body: Uint8Array): Buffer =>
  createHash('sha256').update('mcp-swarm token 2').update(body).digest().subarray(0, CHECK_BYTES)

const badToken = (why: string): SwarmError =>
  new SwarmError(
    'SWARM_BAD_TOKEN',
    why,
    'Copy the whole token again, or create a new one with `mcp-swarm token new`.',
  )
