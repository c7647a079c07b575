import { anyOf } from '../common/index.ts'
import type { RewriteRow } from './rewrite.ts'
import { AFTER, AROUND, BEFORE } from './tables/clients.ts'
import { bodyIn } from './text/response-body.ts'

/*
 * Each client library wraps the message of a database or a service in its own way. Without the wrapping, a fix that was
 * found with one client is found with all, and two messages of one client do not share a template.
 */

/** The start of a message that has only a status before a response body: `400 - {'error': …}`. */
const RESPONSE = /^[^{]{0,120}?\b[45]\d\d\b[^{]{0,120}\{|^\[?\{/

/** Returns the message in a response body, or the text if it has none. */
export const withoutBody = (text: string): string => bodyIn(text)?.reason ?? text

const withBareQuotes = (quoted: string | undefined): string | undefined => quoted?.replaceAll(/\\+(?=["'])/g, '')

/** Zod's message: a list of issues as indented JSON. Its first lines are the same for every field. */
const ISSUES = /^\[\n\s*\{\n(?=[^]{0,900}?"path": \[([^\]]{0,300})\])[^]{0,900}?"message": "(.{1,400})"/

/** Returns the field, without array indexes, and the message of the first issue in Zod's list. */
export function firstIssue(text: string): string | undefined {
  const [, path = '', message] = ISSUES.exec(text) ?? []
  return message && `Invalid '${path.match(/[a-z_][\w-]*/gi)?.join('.') ?? ''}': ${withBareQuotes(message)}`
}

const anyRow = (rows: readonly RewriteRow[]): RegExp => anyOf(rows.map(({ pattern }) => pattern))
const PREFIX = new RegExp(`^(?:${anyRow(BEFORE).source}){1,4}(?=\\S)`)
const SUFFIX = anyRow(AFTER)

/** Returns the message of the server without the text that a client has put around it. */
export function withoutClient(message: string): string {
  const outer = (RESPONSE.test(message) ? withoutBody(message) : (firstIssue(message) ?? message)).replace(PREFIX, '')
  const inner = withBareQuotes(AROUND.map(({ pattern }) => pattern.exec(outer)?.[1]).find(Boolean))
  return (inner?.replace(PREFIX, '') ?? outer).replace(SUFFIX, '')
}
