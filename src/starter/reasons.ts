import { type CauseId, isHowTo, type Problem } from '../resolve/index.ts'

/* Each program has its own words around a reason of the system, such as "Address already in use". */

interface Reason {
  /** The id of the general fix in `knowledge/`. */
  readonly fix: string
  readonly says: RegExp
  /** Words in the same line that show another cause. */
  readonly unless?: RegExp
  /** The fix is known if the message also has this. Absent for a reason with several causes. */
  readonly knownWith?: RegExp
}

const ALWAYS = /^/
const LISTENS = /\b(?:bind|listen)/i

export const REASONS: readonly Reason[] = [
  {
    fix: 'node-eaddrinuse',
    says: /address (?:already )?in use|only one usage of each socket|(?:errno|error) 10048\b|connection in use: \(|\bis port \d+ in use\?/i,
    unless: /mail|\bdial\b|in use: connect\b|\bunix\b|\.sock\b|\b(?:IP|MAC) address|networking: address/i,
    knownWith: /\b(?:bind|listen|socket|port\b|errno|os error)|AddrInUse/i,
  },
  {
    fix: 'node-eacces-port',
    says: /\b(?:bind(?:ing|Exception)?|listen(?:ing)?)\b.{0,100}permission denied|permission denied\W+bind\b/i,
    unless:
      /\bunix\b|\.sock\b|mount|ldap|[ '"]\.?\/\w|(?:[a-z*\] ]:|\.\d+:|port |', )\d{4,5}\b[^,]{0,30}(?:denied|EACCES)/i,
    knownWith: /(?:[*\] ]:|(?:\.\d+){3}:|localhost:|port |', )[1-9]\d{1,2}\b/,
  },
  {
    fix: 'node-eaddrnotavail',
    says: /can(?:no|')t assign requested address/i,
    unless: /connect|\bdial\b/i,
    knownWith: LISTENS,
  },
  {
    fix: 'no-space',
    says: /no space left on device|enough free space in /i,
    unless:
      /watch|notify|semaphore|semget|shm|shared memory|<\/torch_|cgroup|keyring|session key|mutex|VIDIOC_|v4l2/i,
    knownWith: ALWAYS,
  },
  {
    fix: 'node-emfile',
    says: /too many open files/i,
    unless: /(?<!files, )watch|notify|files in system/i,
    knownWith: ALWAYS,
  },
  {
    fix: 'read-only-fs',
    says: /read-only file ?system/i,
    unless: /setting key|\/(?:proc|sys|var\/task)\//,
    knownWith: ALWAYS,
  },
  { fix: 'node-cert-expired', says: /certificate (?:has )?expired/i, unless: /signing/i, knownWith: /ssl|tls|x509/i },
  { fix: 'tls-untrusted', says: /self.signed certificate|certificate verify failed|not signed by known authorit/i },
  {
    fix: 'node-enotfound',
    says: /name or service not known|temporary failure in name resolution|nodename nor servname|no such host\b/i,
    unless: /^sudo:/,
  },
  {
    fix: 'ca-certificates-missing',
    says: /error setting certificate (?:file|verify locations)|\bCAfile: none\b/,
    knownWith: ALWAYS,
  },
  {
    fix: 'bash-no-such-file',
    says: /\bcan(?:no|')t (?:access|stat|remove|read) .{1,300}: No such file or directory/,
  },
  { fix: 'node-econnrefused-localhost', says: /connection refused/i },
  { fix: 'py-not-a-directory', says: /: (?:Is|Not) a directory\b/ },
  // The words of getopt, which most programs in C use.
  {
    fix: 'unix-unrecognized-option',
    says: /unrecognized option [`'‘]-|invalid option -- '[!-~]'/,
    knownWith: ALWAYS,
  },
]

/** The general fix for other common causes, which programs put in words of their own. */
export const FIX_BY_CAUSE: Partial<Record<CauseId, string>> = {
  architecture: 'sh-exec-format',
  comma: 'node-json-property-name',
  crlf: 'sh-carriage-return',
  executable: 'permission-denied-script',
  gzip: 'tar-gzip',
  hostkey: 'git-host-key',
  html: 'node-json-html',
  library: 'shared-library',
  plain: 'py-wrong-version-ssl',
  rate: 'api-rate-limit',
  redirects: 'http-redirect-loop',
  unauthorized: 'http-401',
  untrusted: 'tls-untrusted',
  variable: 'env-not-set',
}

/** Words of a test that only quotes a reason. */
const QUOTES = /assert|\b(?:expect(?:ed|s)?|want(?:ed)?|should)\b|[✓✔]/i
/** Words of a program that continues, unless they are part of a path. */
const WARNS = /(?<![\w/\\-])(?:warn(?:ing)?|notice|info|debug|ignor(?:ed|ing)|falling back)\b/i

interface Stated {
  readonly reason: Reason
  /** `cause`: the error has this one cause. `message`: it has the reason. `nearby`: only a line around it has. */
  readonly place: 'cause' | 'message' | 'nearby'
}

const reasonIn = (line: string): Reason | undefined =>
  REASONS.find(({ says, unless }) => says.test(line) && !unless?.test(line) && !QUOTES.test(line))

/** Paths and names of files, unless they are sockets or belong to the kernel, PyTorch or AWS Lambda. */
const FILES =
  /(?<![\w./\\@-])(?!\/(?:(?:dev|proc|run|sys|var\/task)\/|torch_)|[\w./-]*\.sock\b)(?:[\w.@-]*[/\\][\w./\\@-]+|(?<=['"])[\w.-]+\.\w+)/g

/** Returns whether a text states a reason in a warning, or with words that show another cause. */
const isDoubtful = ({ says, unless }: Reason, text: string): boolean =>
  text
    .split('\n')
    .filter((line) => says.test(line))
    .map((line) => line.replaceAll(FILES, '/file'))
    .some((line) => WARNS.test(line) || unless?.test(line))

/** Returns whether a fix's `sample` has a reason with its one usual cause, and the error only looks like it. */
export const onlySharesReason = ({ detail }: Problem, sample = ''): boolean =>
  REASONS.some(
    (one) => one.knownWith && one.says.test(sample) && !isDoubtful(one, sample) && isDoubtful(one, detail.ownLines),
  )

/** Returns the reason of the system that an error states, if any. */
export function statedReason({ detail }: Problem): Stated | undefined {
  const { context, ownLines, primary } = detail
  const message = `${primary?.type ?? ''} ${primary?.message ?? ''}`.trim()
  // Go's "write /srv/a: …" only begins like a task.
  if (QUOTES.test(message) || (isHowTo(detail) && !message.includes(': '))) return undefined
  const reason = reasonIn(message)
  if (reason)
    return { reason, place: !isDoubtful(reason, ownLines) && reason.knownWith?.test(message) ? 'cause' : 'message' }
  const [nearby] = context.split('\n').flatMap((line) => (WARNS.test(line) ? [] : (reasonIn(line) ?? [])))
  return nearby && { reason: nearby, place: 'nearby' }
}
