import { matchesIn } from '../../common/index.ts'
import { MESSAGE_CHARS_MAX } from '../limits.ts'
import type { Occurrence } from '../occurrence.ts'
import { productIn } from './peer.ts'
import { isDistinctive, UNREACHED } from './words.ts'

type Message = Pick<Occurrence, 'params' | 'template'>

/** The primary error of a text, its own lines, and the text around it. */
interface ErrorText {
  readonly primary: Occurrence | null
  readonly ownLines: string
  readonly context: string
}

/*
 * Numbers differ on every machine, so matching ignores them, except for required versions, standard ports, error
 * numbers, which of two is greater, amounts above the limit that a fix sets, and those in a question.
 */

/** Messages about a version that does not fit. */
const ABOUT_VERSION = /\b(?:version|engine|incompatible)\b/i
/** Messages that are about a version if they name one. */
const REQUIRES = /\brequire[sd]\b|\bor (?:higher|later|newer|lower)\b/i
/** A version by itself: not part of a package, a path, an address or a position in a file. */
const VERSION =
  /(?<![\w./@:-]|\b(?:line|column|port|code|status) )v?(\d{1,3})(?:\.(\d{1,3})(?:\.\w{1,8})?)?(?![\w/:]|\.\w)/g
/** From this major version on, minor ones are compatible: Java 17.1 and 17.2, but not Python 3.9 and 3.12. */
const MAJOR_ALONE_MIN = 10

/**
 * Returns the highest version that an error about versions names, in its message or else around it. That is the one
 * to install, or the one that is too new.
 */
export function highestVersion({ context, primary }: ErrorText): string | undefined {
  const { message = '' } = primary ?? {}
  const named = ABOUT_VERSION.test(message) || REQUIRES.test(message) ? matchesIn(message, VERSION) : []
  const below = named.length === 0 && ABOUT_VERSION.test(message) ? matchesIn(context, VERSION) : []
  const [highest] = [...named, ...below.filter(({ 2: minor, index }) => minor ?? context[index - 1] === '=')]
    .map(([, major, minor = 0]) => ({ major: Number(major), minor: Number(minor) }))
    .sort((a, b) => b.major - a.major || b.minor - a.minor)
  return highest && (highest.major >= MAJOR_ALONE_MIN ? `${highest.major}` : `${highest.major}.${highest.minor}`)
}

/** Returns whether a fix names a version: "Java 17", "python3.9", "postgresql-client-16". */
export const namesVersion = (fix: string): boolean => /\d\.\d|[ @:-]v?\d{1,3}\b/.test(fix)

/** Messages that compare an actual number with a wanted one. */
const COMPARES = /\b(?:expect|want|need|requir|instead|should|number of|but\b)/i

/** Returns whether the first of a message's two numbers is above or below the second: too many, or too few. */
export function comparisonOf({ params, template }: Message): 'above' | 'below' | undefined {
  const numbers = params.flatMap(({ kind, value }) =>
    kind === 'number' && /^\d+,?$/.test(value) ? Number.parseInt(value) : [],
  )
  const [first = 0, second = 0] = numbers
  if (numbers.length !== 2 || first === second || !COMPARES.test(template)) return undefined
  return first > second ? 'above' : 'below'
}

/** Messages about an amount that is too large, or a limit that is too low. */
const ABOUT_LIMIT = /exceed|exhaust|too (?:large|long|many|big)|\bmax|limit|allocate|timed? ?out/i
/** A number by itself, with the prefix of its unit: `8 MB`, `512M`, `16k`, `2000ms`. */
const AMOUNT = /(?<![\w.,/:-])(\d[\d,]{0,20}(?:\.\d{1,6})?)(?: ?([kmgt])(?:i?b?)|m?s)?(?![\w/:-]|\.\d)/gi
const largestAmount = (text: string): number =>
  Math.max(
    0,
    ...matchesIn(text, AMOUNT).map(
      ([, number = '', prefix = ' ']) =>
        Number(number.replaceAll(',', '')) * 1024 ** ' kmgt'.indexOf(prefix.toLowerCase()),
    ),
  )

/** Returns the largest amount in an error about a limit; 0 for other errors. */
export const amountOf = ({ primary }: ErrorText): number =>
  primary && ABOUT_LIMIT.test(primary.message) ? largestAmount(primary.message.slice(0, MESSAGE_CHARS_MAX)) : 0

/** Returns the new limit that a fix sets: its largest amount, if that is above the one in its error. */
export function raisedLimit(detail: ErrorText, fix: string): number | undefined {
  const [before, after] = [amountOf(detail), largestAmount(fix)]
  return before > 0 && after > before ? after : undefined
}

/**
 * An error number that stands for the reason: one of Windows, or one that no explanation follows. Addresses and a "zip
 * code" are left out, and numbers of two digits, which are mostly exit codes.
 */
const ERROR_NUMBER =
  /(?<!\b(?:at|to|from|addr|address|location|offset|pc|counter|pointer)[ :=]{1,3})\b0x[8c]0[\da-f]{6}\b|(?<=\b(?:error|(?:(?<![a-z] )|(?<=(?:error|exit|status|return|result|response|reason|ed with) ))code)[ :=]{1,2})(?:-?0x[\da-f]{3,8}|-\d{1,10}|\d{3,10})(?=$|\.(?!\d)|\)| ")/i
/** An `errno` that all Unix systems share: 1 to 34, except EAGAIN (11). "Connection refused" is 111 or 61. */
const ERRNO =
  /(?<=\b(?:errno|errcode|os error|got error)[ :=]{1,2}|\.sock' \()(?:[1-9]|10|1[2-9]|2\d|3[0-4])(?!\w|\.\d| times)/i

/** Returns the error number in a message. The template has a placeholder for it, as for any other number. */
export const errorNumber = ({ primary }: ErrorText): string | undefined =>
  (ERROR_NUMBER.exec(primary?.message ?? '') ?? ERRNO.exec(primary?.message ?? ''))?.[0].toLowerCase()

const QUESTION = /^(?:how|what|which|when|where|who|why|is|are|can|should|do|does) /i

/** Returns whether two questions with the same words have other numbers: "migration 118" and "migration 131". */
export const asksOtherNumber = (params: Message['params'], theirs: Message): boolean =>
  QUESTION.test(theirs.template) &&
  theirs.params.some(
    ({ kind, value }, at) => ['id', 'number', 'version'].includes(kind) && params[at]?.value !== value,
  )

/** Services by their standard ports. All usual ports of web servers count as one service. */
const SERVICES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    web: [80, 443, 3000, 5000, 8000, 8080, 8443],
    ssh: [22],
    mail: [25, 465, 587, 1025],
    sqlserver: [1433],
    oracle: [1521],
    docker: [2375, 2376],
    etcd: [2379],
    mysql: [3306],
    postgres: [5432],
    rabbitmq: [5672],
    redis: [6379],
    kubernetes: [6443],
    kafka: [9092],
    elasticsearch: [9200],
    memcached: [11_211],
    ollama: [11_434],
    mongodb: [27_017],
  }).flatMap(([service, ports]) => ports.map((port) => [String(port), service] as const)),
)

/** A service in brackets before an error: `[Stripe] Error: …`. */
const TAG = /^\[([A-Z][a-z]\w{1,18})\] \w{0,40}[Ee]rror: $/

/**
 * Returns a key for the database or broker named before a message: `MySQL Error: …`, `redis.TimeoutError: …`. Before a
 * message that does not identify its problem, any tag counts.
 */
export function reportingService({ ownLines, primary }: ErrorText): string | undefined {
  const at = ownLines.indexOf(primary?.message.slice(0, 40) ?? '')
  const before = ownLines.slice(ownLines.lastIndexOf('\n', at) + 1, Math.max(at, 0))
  // A path says only where the program is.
  const product = productIn(before.slice(-200).replaceAll(/\S*[/\\]\S*/g, ''))
  return product ?? (isDistinctive(primary?.template ?? '') ? undefined : TAG.exec(before)?.[1])
}

/** Returns the service that usually has a port. */
export const serviceAt = (port: string): string | undefined => SERVICES.get(port)

/** Returns the port that a program could not connect to; of several, the first standard one. */
export function unreachedPort({ params, template }: Message): string | undefined {
  // Python prints an address as a tuple.
  const portKind = template.includes('call failed (<q>, <n>') ? 'number' : 'port'
  const ports = params.filter(({ kind }) => kind === portKind).map(({ value }) => /\d+/.exec(value))
  const inUrls = params.filter(({ kind }) => kind === 'url').map(({ value }) => /(?<=:)\d+(?=\/|$)/.exec(value))
  // The port that was dialled may be that of a proxy.
  const all = (ports.length > 0 ? ports : inUrls).flatMap((port) => port?.[0] ?? [])
  return all.length > 0 && UNREACHED.test(template) ? (all.find((port) => SERVICES.has(port)) ?? all[0]) : undefined
}

/** Returns the service that a program could not connect to, if the port identifies it. */
export const unreachedService = (message: Message): string | undefined => SERVICES.get(unreachedPort(message) ?? '')

/** Distance from a standard port at which people run a second instance: 5433. */
const SECOND_PORT_MAX = 9
/** The words of Node.js, Go, Python, Ruby and Java for any failed connection. Those of a client such as psql name its service. */
const OF_ANY_CLIENT = /connect E[A-Z]+ |dial tcp |Connect call failed|connect\(<n>\) for |^Connection refused: /

/**
 * Returns whether one failed connection is to the standard port of a service, and the other to an unrelated port: 6379
 * and 9000, but not 5432 and 5433 or 15432. Web servers use any port.
 */
export function hasUnrelatedPort(ours: Message, theirs: Message): boolean {
  if (!OF_ANY_CLIENT.test(ours.template)) return false
  const ports = [ours, theirs].flatMap((one) => unreachedPort(one) ?? [])
  const [standard, other] = [ports.find((port) => SERVICES.has(port)), ports.find((port) => !SERVICES.has(port))]
  if (standard === undefined || other === undefined || SERVICES.get(standard) === 'web') return false
  return !other.includes(standard) && Math.abs(Number(other) - Number(standard)) > SECOND_PORT_MAX
}
