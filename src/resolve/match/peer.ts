import type { Occurrence } from '../occurrence.ts'
import { PRODUCTS } from './words.ts'

/*
 * The system reports a failed connection in the same words to every program. The library that made the connection
 * shows which service failed.
 */

const CONNECTION_FAILED =
  /connection (?:refused|reset|was (?:forcibly closed|aborted))|actively refused|time(?:d | ?)out|broken pipe|socket hang up|\bE(?:CONNRESET|CONNREFUSED|PIPE|TIMEDOUT)\b|getaddrinfo|name resolution|(?:service|servname provided, or) not known/i

/** The library of a stack frame or of an error's type, in the first group that matches. */
const LIBRARY = [
  /^.*(?:-packages|node_modules|gems)[/\\](?!\d)([@\w-]+?)(?:-\d|[/\\.])/,
  /^\s*at (?!java|jdk|sun\.)(?:(?:com|org|io|net)\.(?:apache\.)?)?([a-z]\w+)\.[\w.$<>]+\(/,
  // Clients in standard libraries
  /[/\\\s](smtp|ftp|imap|urllib)(?:lib)?[./\\]|\b(http)[/\\]client\.py|\bnet[./](www|http|smtp|ftp)\b|\b(fetch) failed/,
  /^(?:E +)?([a-z]\w+)\.(?<!javax?\.|com\.|org\.|net\.)[\w.]*[A-Z]\w+: /,
]
/** Libraries that carry any protocol. */
const TRANSPORT = /^(?:io|netty|okio|anyio|eventlet|gevent|uvloop|trio|socket|ssl|asyncio|android|libcore)$/
const WEB = /http|^hc$|www|urllib|requests|fetch|undici|axios|faraday/
/** Lines above an error that may have its frames, in Python, or else the error that it caused. */
const [FRAME_LINES, OUTER_LINES] = [100, 12]
const LINE_CHARS = 300

/** Returns a key for a database or a broker that a text names; the same for all of its clients. */
export function productIn(text: string): string | undefined {
  const hit = PRODUCTS.exec(text)
  return hit?.lastIndexOf(hit[0]).toString()
}

/** Returns a key for the client of a failed connection: the innermost library in its stack, or its kind of service. */
export function peerOf(
  lines: readonly string[],
  { end, language, message, start, type }: Occurrence,
): string | undefined {
  if (!CONNECTION_FAILED.test(`${type}: ${message}`)) return undefined
  const above = (count: number, to: number): string[] => lines.slice(Math.max(0, to - count), to).reverse()
  const inwardsOut =
    language === 'python'
      ? above(FRAME_LINES, end)
      : [...lines.slice(start, Math.min(end, start + FRAME_LINES)), ...above(OUTER_LINES, start)]
  for (const line of inwardsOut)
    for (const pattern of LIBRARY) {
      const name = pattern.exec(line.slice(0, LINE_CHARS))?.slice(1).find(Boolean)
      if (name !== undefined && !TRANSPORT.test(name))
        return productIn(name) ?? (WEB.test(name) ? 'web' : name.replace(/^net-|lib$/, ''))
    }
  return undefined
}
