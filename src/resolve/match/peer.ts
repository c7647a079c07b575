import { redactOutput } from '../../safety/index.ts'
import type { Occurrence } from '../occurrence.ts'
import { PRODUCTS } from './words.ts'

/*
 * The system reports a failed connection in the same words to every program. The library that made the connection
 * shows which service failed.
 */

/** Reasons that the system gives. Other timeouts, such as that of a lock, are not failed connections. */
const CONNECTION_FAILED =
  /connection (?:refused|reset|was (?:forcibly closed|aborted))|actively refused|(?:read|connect|connection|operation|error|:) timed out|(?:Read|Open|Connect)Timeout: |broken pipe|socket hang up|\bE(?:CONNRESET|CONNREFUSED|PIPE|TIMEDOUT)\b|getaddrinfo|name resolution|(?:service|servname provided, or) not known/i

/** Patterns that capture a library's name from a stack frame or from the type of an error. */
const LIBRARY = [
  /^.*(?:-packages|node_modules|gems)[/\\](?!\d)([@\w-]+?)(?:-\d|[/\\.])/,
  /^\s*at (?!java|jdk|sun\.)(?:(?:com|org|io|net)\.(?:apache\.)?)?([a-z]\w+)\.[\w.$<>]+\(/,
  // Clients in standard libraries
  /[/\\\s](smtp|ftp|imap|urllib)(?:lib)?[./\\]|\b(http)[/\\]client\.py|\bnet[./](www|http|smtp|ftp)\b|\b(fetch) failed|node:_(http)_client/,
  /^(?:E +)?([a-z]\w+)\.(?<!javax?\.|com\.|org\.|net\.)[\w.]*[A-Z]\w+: /,
]
/** Libraries that carry any protocol, and so do not show the service. */
const TRANSPORT =
  /^(?:io|netty|okio|bouncycastle|conscrypt|anyio|eventlet|gevent|uvloop|trio|socket|ssl|asyncio|kombu|android|libcore)$/
/** Clients whose names lack that of their database or broker. */
const CLIENTS = Object.entries({ postgres: /^(?:async)?pg/, rabbitmq: /amqp|pika|bunny/, redis: /lettuce/ })
const WEB = /http|^hc$|www|urllib|requests|fetch|undici|axios|faraday/
/** Lines of a stack that are searched. */
const FRAME_LINES = 100
/** Lines beside an error that are searched: above for "fetch failed", below for the stack of an `error` event. */
const OUTER_LINES = 12
const LINE_CHARS = 300

/** Returns a key for a database or a broker that a text names; the same for all of its clients. */
export function productIn(text: string): string | undefined {
  const hit = PRODUCTS.exec(text)
  return hit?.lastIndexOf(hit[0]).toString()
}

/**
 * Returns a key for the client of a failed connection, which is the innermost library in its stack. All clients of one
 * database or broker have the same key, and so do all HTTP clients. For a request that CORS blocks, it is the site.
 */
export function peerOf(
  lines: readonly string[],
  { end, language, message, start, type }: Occurrence,
): string | undefined {
  if (!CONNECTION_FAILED.test(`${type}: ${message}`)) return blockedSite(message, lines[end])
  const above = (count: number, to: number): string[] => lines.slice(Math.max(0, to - count), to).reverse()
  const emitter = lines[end]?.startsWith("Emitted 'error' event") ? OUTER_LINES : 0
  const innermostFirst =
    language === 'python'
      ? above(FRAME_LINES, end)
      : [...lines.slice(start, Math.min(end + emitter, start + FRAME_LINES)), ...above(OUTER_LINES, start)]
  for (const line of innermostFirst)
    for (const pattern of LIBRARY) {
      const name = pattern.exec(line.slice(0, LINE_CHARS))?.slice(1).find(Boolean)
      if (name === undefined || TRANSPORT.test(name)) continue
      const [product = name] = CLIENTS.find(([, client]) => client.test(name)) ?? []
      return productIn(product) ?? (WEB.test(name) ? 'web' : name.replace(/^net-|lib$/, ''))
    }
  // A socket of Node.js whose client is not shown. It may be any, so its fix is only possible for a known client.
  return innermostFirst.some((line) => line.includes('.onStreamRead')) ? 'socket' : undefined
}

/** The host of a request that a browser has blocked, because its server does not allow the page's origin. */
const BLOCKED_HOST =
  /^(?:Access to \w{1,20} at '|Cross-Origin Request Blocked: .{1,100} resource at .?|(?:Fetch API|XMLHttpRequest) cannot load )https?:\/\/([^/:'\s]{1,253})/

/** Returns the domain of that server, which the fix has to change. All servers without a public name count as one. */
function blockedSite(message: string, below = ''): string | undefined {
  // Safari names the request below the reason.
  const host = BLOCKED_HOST.exec(below.endsWith(' access control checks.') ? redactOutput(below).text : message)?.[1]
  return host && (/[\w-]{1,63}\.[a-z]{2,24}(?=\.?$)/.exec(host)?.[0] ?? 'localhost')
}

export const showsClient = (peer: string | undefined): boolean => peer !== undefined && peer !== 'socket'

/** Returns whether a failed lookup is for a name without a domain, such as a service of Docker Compose. */
export function isLocalLookup({ params, template }: Pick<Occurrence, 'params' | 'template'>): boolean | undefined {
  return template.startsWith('getaddrinfo') ? params[0]?.value.includes('.') === false : undefined
}
