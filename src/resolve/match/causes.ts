import { prefilter } from '../../common/index.ts'
import type { Occurrence } from '../occurrence.ts'
import { fileName } from './names.ts'
import { unreachedPort } from './services.ts'
import { differ } from './words.ts'

/*
 * Programs may have no word in common for one cause: "spawn flatc ENOENT" and "flatc: command not found". This list has
 * the causes that lie outside the program, so that one fix may help whichever program failed.
 */

/** A common cause of an error, and what it is about. */
export interface ErrorCause {
  readonly id: CauseId
  /** The program, file, library, variable, host or port, if the message has it. */
  readonly subject?: string | undefined
}

interface Wordings {
  /** The cause in plain words. */
  readonly is: string
  /** Patterns for the type, code and message of an error. The first group that matches is the subject. */
  readonly says: readonly RegExp[]
}

const CAUSES = {
  command: {
    is: 'the command is not found',
    says: [
      /command not found: '([\w.+-]{1,60})'$/,
      /\bspawn(?:Sync)? ([\w.+-]{1,60}) ENOENT/,
      /"([\w.+-]{1,60})": executable file not found/,
      /Cannot run program "([\w.+-]{1,60})".{0,300}error[=:] ?2\b/,
      /Can't exec "([\w.+-]{1,60})": No such file/,
      /^(?:env|subprocess) .{0,60}(?:['‘]([\w.+-]{1,60})['’]: No such file|No such file or directory(?:: '| - )([\w.+-]{1,60})'?$)/,
    ],
  },
  executable: {
    is: 'the file is not executable',
    says: [
      /\bspawn(?:Sync)? (\S{1,300}) EACCES/,
      /fork\/exec (\S{1,300}): permission denied/,
      /Cannot run program "(\S{1,300})".{0,300}error[=:] ?13\b/,
      /^(?:bash|env|make) ['‘]?(\.\/[^\s'’]{1,300})(?<!\.log|\.txt)['’]?: Permission denied$/,
      /^subprocess .{0,60}Permission denied(?:: '| - )([^\s']{1,300})'?$/,
    ],
  },
  library: {
    is: 'the shared library is not found',
    says: [
      /\b(lib[\w.+-]{1,60}): cannot open shared object file: No such/,
      /Error loading shared library (lib[\w.+-]{1,60}): No such file/,
    ],
  },
  variable: {
    is: 'the environment variable is not set',
    says: [
      /\b([A-Z][A-Z\d]{0,30}_\w{1,60})['"`]?:? (?:unbound variable|parameter (?:null or )?not set|(?:[Ee]nvironment variable |env var )?(?:is )?(?:not set|not configured|not defined in the environment|must be set(?! to)))/,
      /\b([A-Z][A-Z\d]{0,30}_\w{1,60})['"`]? (?:env(?:ironment)? var(?:iable)? (?:is )?(?:missing|required|not (?:found|defined))|(?:is )?(?:missing|not found) (?:in|from) (?:the )?\.?env)/,
      /(?:[Mm]issing (?:required )?env(?:ironment)? var(?:iable)?s?|nvironment variable not (?:found|set)):? ['"`]?([A-Z][A-Z\d]{0,30}_\w{1,60})\b/,
      /nvironment variable ['"`]?([A-Z][A-Z\d]{0,30}_\w{1,60})['"`]? (?:is )?(?:missing|required|not (?:found|defined))/,
      /^environ .{0,20}KeyError (?:key not found: )?['"]([A-Z][A-Z\d]{0,30}_[A-Z\d_]{1,60})['"]$/,
    ],
  },
  architecture: {
    is: 'the program is for another processor',
    says: [/exec format error|\bENOEXEC\b|cannot execute binary file|bad CPU type/i],
  },
  crlf: { is: 'the script has Windows line endings', says: [/^(?:bash|env|make) .{0,300}(?:\\r['’"]|\^M\b)/] },
  file: {
    is: 'the file is missing',
    says: [
      /[Nn]o such file or directory(?::|, \w{1,12}| @ \w{1,20} -) '?([^\s']{1,300})'?$/,
      /['‘]?([^\s'‘’:]{1,300})['’]?(?:: | \()[Nn]o such file or directory\)?$/,
    ],
  },
  space: {
    is: 'the disk is full',
    says: [/(?<!shared memory.{0,100})no space left on device|not enough space on the disk|disk is full/i],
  },
  files: { is: 'too many files are open', says: [/too many open files|\bEMFILE\b/i] },
  readonly: { is: 'the file system is read-only', says: [/read-only file ?system|\bEROFS\b/i] },
  port: {
    is: 'the port is in use',
    says: [
      /address (?:already )?in use|\bEADDRINUSE\b|port (?:\d{2,5} )?(?:is|was) (?:already )?(?:in use|allocated)/i,
    ],
  },
  refused: {
    is: 'the connection is refused',
    says: [
      /connection refused|\bconnect ECONNREFUSED\b|\bECONNREFUSED$|actively refused|(?:Can|Could)(?:n?'t| ?not) connect to (?:\w{1,12} ){0,2}server/i,
    ],
  },
  host: {
    is: 'the host name is not found',
    says: [
      /\b(?:ENOTFOUND|EAI_AGAIN|UnknownHostException|lookup(?= \S{1,100}(?: on \S{1,60})?: (?:no such host|Temporary|server mis))|resolve host(?:name| address)?:?|translate host name|server host|getaddrinfo for) ['"‘]?([a-z][\w.-]{1,100})/,
      /name or service not known|failure in name resolution|nodename nor servname|no such host\b/i,
    ],
  },
  plain: {
    is: 'the port does not speak TLS',
    says: [
      /wrong.version.number|HTTP response to HTTPS client|unrecognized SSL message|not look like a TLS handshake|not an SSL\/TLS record|packet length too long|unexpected TLS packet/i,
    ],
  },
  unencrypted: {
    is: 'the database has TLS turned off',
    says: [/server does(?: not|n't) support (?:SSL|TLS|secure connection)|(?:SSL|TLS) is not enabled on the server/i],
  },
  expired: {
    is: 'the certificate has expired',
    says: [/cert(?:ificate)?(?:.has)?.?expired|validity check failed/i],
  },
  mismatch: {
    is: 'the certificate is for another host',
    says: [
      /hostname.{0,100}(?:mismatch|(?:not|n't) match)|ALTNAME_INVALID|certificate is (?:not )?valid for|no (?:subject )?alternative (?:\w{1,12} ){0,2}names?\b|IP address mismatch|contain any IP SANs|owner does not match hostname|not match target host name/i,
    ],
  },
  untrusted: {
    is: 'the certificate is not trusted',
    says: [
      /self.signed.cert|unable to get (?:local )?issuer|unable to verify the first certificate|PKIX path building|unable to find valid certification path|signed by unknown authority|UnknownIssuer/i,
    ],
  },
  hostkey: {
    is: 'the host key has changed',
    says: [
      /host identification has changed|BadHostKey|HostKeyMismatch|HostKey has been changed|knownhosts: key mismatch/i,
    ],
  },
  unauthorized: {
    is: 'the request is not authorized (401)',
    says: [/\b401:? \(?Unauthorized|\b(?:status|code|error|HTTP)[ :=]{1,3}401\b|\b401 Client Error/i],
  },
  rate: {
    is: 'the server limits the rate of requests (429)',
    says: [/too many requests|toomanyrequests: |\b(?:status|code|error|HTTP)[ :=]{1,3}429\b/i],
  },
  large: {
    is: 'the request is too large (413)',
    says: [/(?:entity|payload|content) too large|\b(?:status|code|error|HTTP)[ :=]{1,3}413\b/i],
  },
  redirects: {
    is: 'the redirects do not end',
    says: [
      /too[ _]many[ _]redirect|TooManyRedirects |redirection (?:loop|limit reached)|redirected too many|(?:maximum|exceeded|stopped after) .{0,20}redirect|redirect(?:ions| count) exceeded|lead to an infinite loop/i,
    ],
  },
  encoding: {
    is: 'the text is not UTF-8',
    says: [
      /'utf-8' codec can't decode|invalid byte sequence (?:in|for encoding) "?UTF-?8|not (?:contain )?valid (?:for encoding )?UTF-?8|(?:invalid|malformed|illegal) UTF-?8|MalformedInputException/i,
    ],
  },
  bom: {
    is: 'the file begins with a byte order mark',
    says: [
      /UTF-8 BOM|byte.order.mark|\\ufeff|character 'ï'|\\xEF\\xBB\\xBF|code 65279|\\x\{ef\}\\x\{bb\}|Unexpected token '', /i,
    ],
  },
  comma: {
    is: 'the JSON has a trailing comma or an unquoted key',
    says: [
      /Expected double-quoted property name|Expecting property name enclosed in double quotes|beginning of object key string|Expected another key-value pair|double-quote to start field name|Illegal trailing comma|trailing comma at line/i,
    ],
  },
  html: {
    is: 'HTML is read as JSON',
    says: [
      /Unexpected (?:token|character) \(?'?<'?(?:,| in JSON| \(code)|invalid character '<' looking|unexpected (?:token at|character:) '<(?:!doctype|html)/i,
    ],
  },
  gzip: {
    is: 'the data is not in gzip format',
    says: [/not in gzip format|not a gzipped file|gzip: invalid header|incorrect header check|invalid gzip header/i],
  },
  conflict: {
    is: 'a file has the markers of a merge conflict',
    says: [/conflict marker|<<<<<<< |\bEJSONPARSE.{0,200}<<<|Merge conflict detected|token ['"`]?<<<?['"`]?$/i],
  },
  lockfile: {
    is: 'the lockfile is out of date',
    says: [
      /lock ?file needs to be updated|can only install packages when your|OUTDATED_LOCKFILE|lockfile would have been modified|lockfile had changes|--locked was (?:passed|provided)|changed significantly since poetry\.lock/i,
    ],
  },
  engine: {
    is: 'the project needs another version of Node.js',
    says: [/engine "node" is incompatible|UNSUPPORTED_ENGINE|\bEBADENGINE\b/],
  },
  integrity: {
    is: 'the checksum of a download does not match',
    says: [
      /\bEINTEGRITY\b|TARBALL_INTEGRITY|integrity check(?:sum)? failed|checksum mismatch|do not match the hashes/i,
    ],
  },
} as const satisfies Record<string, Wordings>

export type CauseId = keyof typeof CAUSES

const wordingsOf = (id: CauseId): Wordings => CAUSES[id]
const patternsFor = prefilter(
  (Object.keys(CAUSES) as CauseId[]).flatMap((id) => CAUSES[id].says.map((says) => ({ id, says }))),
  ({ says }) => says,
)

/** Frames that show that Python or Ruby started a program: their message is the same for any missing file. */
const STARTS_PROGRAM = /\bin _execute_child\b|:in [`'](?:Kernel[#.]|Process\.|IO\.)?(?:system|spawn|exec|popen|`)'/
/** Frames that show that Python or Ruby read the environment: their message is the same for any missing key. */
const READS_ENVIRONMENT = /\benviron\[|<frozen os>|[/\\]os\.py", |\bENV[.[]/
const MESSAGE_CHARS_MAX = 600

/** Returns the common cause that an error states, if any. `ownLines`: the error as it was printed. */
export function causeOf(error: Occurrence | null, ownLines: string): ErrorCause | undefined {
  if (error === null) return undefined
  const source = STARTS_PROGRAM.test(ownLines)
    ? 'subprocess'
    : READS_ENVIRONMENT.test(ownLines)
      ? 'environ'
      : error.tool
  const text = [source, error.code, error.type, error.message.slice(0, MESSAGE_CHARS_MAX)].filter(Boolean).join(' ')
  for (const { id, says } of patternsFor(text)) {
    const found = says.exec(text)
    if (!found) continue
    const named = found.slice(1).find(Boolean)
    const port = id === 'port' ? error.params.find(({ kind }) => kind === 'port')?.value : unreachedPort(error)
    return { id, subject: named === undefined ? port : fileName(named) }
  }
  return undefined
}

/** Returns the search term that all errors with this cause share; none without a cause. */
export const causeTerms = (cause: ErrorCause | undefined): readonly string[] => (cause ? [`${cause.id}cause`] : [])

/** Returns the reason why a fix for this cause matches. */
export const sameCause = ({ id }: ErrorCause): string => `same cause: ${wordingsOf(id).is}`

/** Returns whether two errors have one cause, and not another subject. */
export const haveSameCause = (ours: ErrorCause | undefined, theirs: ErrorCause | undefined): boolean =>
  ours !== undefined && ours.id === theirs?.id && !differ(ours.subject, theirs.subject)
