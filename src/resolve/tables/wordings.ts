import type { TextRewrite } from '../rewrite.ts'

const NAME = String.raw`[A-Za-z_$][\w$-]{0,80}`
/** Words after "class" or "file" that are not names. */
const PLAIN =
  '(?!(?:of|or|is|in|not|has|was|call|name|named|type|with|for|and|to|from|does|did|as|that|be|than|on|at|path|file|must|should|can|cannot|the|a|an|this|definition|declaration|body|block|level|scope|version|system|resolution|loader|object|expression|argument|arguments|signature|parameter|pointer|already|providing|mapping|runtime)\\b)'
const KIND =
  '(?:[Rr]emote|[Cc]lass constructor|[Cc]lass|[Vv]ariable|[Ff]unction|[Mm]ethod|[Ss]ymbol|[Ff]ield|[Mm]odule|[Pp]ackage|[Ii]nterface|[Tt]rait|[Pp]roperty|[Aa]ttribute|[Cc]olumn|[Tt]able|[Rr]elation|[Ii]ndex|[Tt]arget|[Bb]ranch|[Cc]onstant|[Pp]roject|[Ss]ervice|[Cc]ontainer|[Nn]etwork|[Vv]olume|[Ii]mage|[Cc]ommand|[Oo]ption|[Tt]ask|[Pp]lugin|[Uu]ser|[Rr]ole|[Dd]atabase|[Pp]rovider|[Rr]esource|[Nn]amespace|[Tt]ype|[Ff]eature|[Cc]onstructor|[Rr]ecord|[Ss]truct|[Ee]num)'

/**
 * Rewordings for all tools. Most put quotes around a bare name, which they recognise by the words around it. U+0001
 * marks both ends of a host.
 */
export const WORDINGS: readonly TextRewrite[] = [
  // Of OpenSSL's fields, only the library and the reason are the same everywhere. "unsupported" says too little alone.
  {
    pattern:
      /\b(?:[\dA-F]{8,16}:)?(?:error:[\dA-F]{8}:)?((?:[\w.]{1,20} ){1,2}?routines):\w{0,80}:(?!unsupported(?::|$))([^:]{1,100})(?::\S{1,200}\.cc?:\d{1,6})?/,
    to: '$1: $2',
    example: 'error:0A00010B:SSL routines::wrong version number',
  },
  // Django, its REST framework and marshmallow put the sentence about a single field in quotes.
  {
    pattern:
      /^([^{]{0,200})\{'([\w.-]{1,80})': \[(?:ErrorDetail\(string=)?(['"])([A-Z][^[\]]{3,300}?)\3(?:, code='\w{1,40}'\))?\]\}$/,
    to: "$1'$2': $4",
    example: "{'a': ['Unknown field.']}",
  },
  // Chats put an address into angle brackets.
  {
    pattern: /<(https?:[^\s<>]{1,800})>/g,
    to: '$1',
    example: '  File "/srv/shop/<http://main.py|main.py>", line 3, in <module>',
  },
  // Prefixes that each service adds when it passes an error on.
  {
    pattern: /\b(?:rpc error: code = \w{1,20} desc = |Error response from daemon: )+/g,
    to: '',
    example: 'rpc error: code = Unavailable desc = request failed for tenant',
  },
  // urllib3 puts the reason into quotes, inside the types that it was wrapped in.
  {
    pattern:
      /\bHTTPS?ConnectionPool\(host='([^']{1,253})', port=(\d{1,5})\): Max retries exceeded with url: \S{1,800} \(Caused by (?:\w{1,60}\(){1,3}(?:\d{1,3}, )?['"]?(?:<[^>]{1,200}>[:,] ['"]?)?(.{1,600}?)['"]?\){2,4}$/,
    to: '\u0001$1\u0001:$2: $3',
    example:
      "HTTPSConnectionPool(host='localhost', port=8000): Max retries exceeded with url: / (Caused by SSLError(SSLError(1, '[SSL: WRONG_VERSION_NUMBER] wrong version number (_ssl.c:1006)')))",
  },
  {
    pattern: /^(?:\S{1,262}: )?HTTPS?Connection(?:Pool)?\(host='([^']{1,253})', port=(\d{1,5})\)(?=: )/,
    to: '\u0001$1\u0001:$2',
    example:
      "HTTPConnection(host='127.0.0.1', port=8080): Failed to establish a new connection: [Errno 111] Connection refused",
  },
  {
    pattern: /^(Unable to make )(.{1,400}?)( accessible: module )/,
    to: "$1'$2'$3",
    example:
      'Unable to make field private int java.util.Entry.size accessible: module java.base does not "opens java.util" to unnamed module @1a2b3c4d',
  },
  // The reason in parentheses identifies the problem; the branch names do not.
  {
    pattern: /^(\[(?:remote )?rejected\])\s+(\S{1,200}) -> (\S{1,200})/,
    to: "$1 '$2' -> '$3'",
    example: '[rejected] HEAD -> main (fetch first)',
  },
  // Names of the user's own branches, tables and other resources.
  {
    pattern:
      /\b(current branch |cannot drop [a-z]{4,9} |Topic |Stack |release |in namespace )([\w./-]{1,200})(?= (?:has no|because|not present|is in |failed,))/,
    to: "$1'$2'",
    example: 'The current branch fix-login has no upstream branch.',
  },
  {
    pattern: /\b((?:owner of|permission denied for) (?:table|relation|view|sequence|database) )(\w{1,63})$/,
    to: "$1'$2'",
    example: 'must be owner of relation orders',
  },
  {
    pattern: /\b(index )\[([\w.-]{1,200})\](?= blocked)/,
    to: "$1'$2'",
    example:
      'index [products] blocked by: [TOO_MANY_REQUESTS/12/disk usage exceeded flood-stage watermark, index has read-only-allow-delete block];',
  },
  {
    pattern: /\b(pull access denied for )([\w./:-]{1,200}),/,
    to: "$1'$2',",
    example: 'pull access denied for tea, repository does not exist',
  },
  {
    pattern: /^Permission to (\S{1,200}) denied to /,
    to: "Permission to '$1' denied to ",
    example: 'Permission to acme/shop.git denied to deploy-bot.',
  },
  // A bot, `github-actions[bot]`, stays in the template: it needs another fix than a person.
  {
    pattern: /(?<= denied to )[\w-]{1,80}(?=\.?$)/,
    to: "'$&'",
    example: 'Permission to acme/shop.git denied to deploy-bot.',
  },
  { pattern: /^([\w.-]{1,80})(?= is not in the sudoers)/, to: "'$1'", example: 'ana is not in the sudoers file.' },
  {
    pattern: /\b(User: )(arn:aws\S{1,400})/,
    to: "$1'$2'",
    example:
      'User: arn:aws:iam::123456789012:user/ci is not authorized to perform: s3:PutObject on resource: "arn:aws:s3:::shop/a" because no identity-based policy allows the s3:PutObject action',
  },
  {
    pattern: /(in the migration graph: )\((.{1,400})\)/,
    to: "$1'$2'",
    example: 'multiple leaf nodes in the migration graph: (0002_a, 0002_b in shop)',
  },
  {
    pattern: /(missing in charts\/ directory: )(.{1,400})/,
    to: "$1'$2'",
    example: 'found in Chart.yaml, but missing in charts/ directory: redis',
  },
  {
    pattern: /\b(Stack:)(arn:aws\S{1,400})/,
    to: "$1 '$2'",
    example: 'Stack:arn:aws:cloudformation:eu-west-1:1:stack/shop is in ROLLBACK_COMPLETE state',
  },
  {
    pattern: /\b(network )([\w.-]{1,200})(?= id \w{1,64} has active)/,
    to: "$1'$2'",
    example: 'error while removing network: network shop_default id 3f2a9c1b7d8e has active endpoints',
  },
  {
    pattern: /(?<=^The Cluster ID )\S{1,40}( doesn't match stored clusterId) \S{1,50}/,
    to: '<id>$1 <id>',
    example:
      "The Cluster ID MkU3OEVBNTcwNTJENDM2Qk doesn't match stored clusterId Some(<secret>) in meta.properties.",
  },
  { pattern: /^remove ([\w.-]{1,200}): volume /, to: "volume '$1' ", example: 'remove shop_data: volume is in use' },
  // `rm: foo: Is a directory`: the word before the operating system's reason is a name.
  {
    pattern:
      /(^|: )([^\s:'"]{1,200}): (?=(?:No such file|[Pp]ermission denied|[Ii]s a directory|Not a directory|File exists|Directory not empty|Operation not|Argument list|Text file busy|Exec format|cannot execute|unbound variable|(?:command )?not found|cannot open|Too many|Read-only|Device not|Unknown command))/,
    to: "$1'$2': ",
    example: '.env: not found',
  },
  {
    pattern:
      /^([\w$.[\]()<>?]{1,200}(?:\/\d)?) is not (a function|iterable|a constructor|defined|an object|a promise)\b/,
    to: "'$1' is not $2",
    example: 'it is not defined',
  },
  {
    pattern: new RegExp(
      `\\b(${KIND}) ${PLAIN}(${NAME}) (?=is\\b|has\\b|was\\b|cannot\\b|does\\b|not\\b|already\\b|could\\b|needs\\b|in (?:class|interface|module|package)\\b)`,
      'g',
    ),
    to: "$1 '$2' ",
    example: 'package tea does not exist',
  },
  {
    pattern: new RegExp(
      `\\b(in|of|for|from) (class|method|function|module|interface|trait|enum|record|struct) ${PLAIN}(${NAME})(?=[\\s,;:.)]|$)`,
      'g',
    ),
    to: "$1 $2 '$3'",
    example: 'Main method not found in class Main',
  },
  {
    pattern:
      /\b((?:[Cc]ould not|[Cc]ouldn't|[Cc]annot|[Cc]an't|[Ff]ailed to|[Uu]nable to) resolve (?:host(?:name)?\b|address|name):? ?'?)([\w.-]{1,253})/,
    to: '$1\u0001$2\u0001',
    example: 'Could not resolve hostname api.example.org',
  },
  {
    pattern:
      /\b(ENOTFOUND |EAI_AGAIN |connect to host |connect to server at |(?<!symbol |module )lookup (?=[\w.-]{1,253}(?::| on ))|no such host: )([\w.-]{1,253})/,
    to: '$1\u0001$2\u0001',
    example: 'getaddrinfo ENOTFOUND db',
  },
  // Laravel names the missing driver only before the statement.
  {
    pattern: /(find driver \(Connection: \w{1,40}), .*/,
    to: '$1)',
    example: 'could not find driver (Connection: mysql, SQL: select 1)',
  },
  // Less
  {
    pattern: /^[Vv]ariable (@[\w-]{1,80}) is undefined$/,
    to: "Less variable '$1' is undefined",
    example: 'variable @brand is undefined',
  },
  {
    pattern: /^([.#][\w.#-]{1,80}) is undefined$/,
    to: "Less mixin '$1' is undefined",
    example: '.rounded is undefined',
  },
  // The unknown or missing name comes last.
  {
    pattern:
      /\b((?:unknown|unrecognized|unsupported|unexpected|invalid|undefined|no such|duplicate|missing|cannot find|could not find|not found)(?: [a-z-]{2,20}){0,3}: )(?!['"<`\u2018])([\w$@./+-]{1,120})(?=$|[ ;,.]*$)/i,
    to: "$1'$2'",
    example: 'undefined: totl',
  },
  {
    pattern: /\b((?:can't|cannot|could not) load [a-z]{2,20}: )(?!['"<`\u2018])([\w$@./:+-]{1,120})$/i,
    to: "$1'$2'",
    example: "Can't load plugin: airflow.hooks:mysql",
  },
  {
    pattern: /\b(cannot load such file -- |no matches found: )(\S{1,200})/,
    to: "$1'$2'",
    example: 'no matches found: *.log',
  },
  // Ruby has two forms for the address of a socket, and Net::HTTP repeats it before the reason.
  {
    pattern: /^Failed to open TCP connection to (\S{1,260}) \((.{1,60} - connect\(2\)).{0,300}\)$/,
    to: '$2 for $1',
    example: 'Failed to open TCP connection to shop:8080 (Connection refused - connect(2) for 10.0.0.7:8080)',
  },
  {
    pattern: /(?<= - connect\(2\) for )"([^"]{1,253})" port /,
    to: '\u0001$1\u0001:',
    example: 'Connection refused - connect(2) for "localhost" port 8025',
  },
  // The same program on Windows.
  {
    pattern: /\b(executable [\w-]{1,80})\.exe\b/,
    to: '$1',
    example: 'executable docker-credential-desktop.exe not found',
  },
  // The fix is the same whichever package needs the extension.
  {
    pattern: /^\S+ \S+ requires (?:PHP extension )?ext-([\w-]{1,40}) .*missing from your system.*$/,
    to: "PHP extension '$1' is missing",
    example: 'acme/pdf 2.1.0 requires ext-intl * -> the requested PHP extension intl is missing from your system.',
  },
  // Case matters: Gradle prints the same words in lower case.
  {
    pattern: /^(Could NOT find )(?!CMake package )(\w{1,80})(?: \(missing: .{1,300}\))?/,
    to: "$1CMake package '$2'",
    example: 'Could NOT find ZLIB (missing: ZLIB_LIBRARY ZLIB_INCLUDE_DIR)',
  },
  {
    pattern: /^(Unable to resolve module )([\w@./-]{1,200})( from \S{1,400}: )\2 /,
    to: "$1'$2'$3'$2' ",
    example:
      'Unable to resolve module left-pad from /srv/shop/App.js: left-pad could not be found within the project',
  },
]

/** Quotes and apostrophes of other languages and of editors. */
export const QUOTES: readonly TextRewrite[] = [
  {
    pattern: /» ?([^«»]{1,400}?) ?«|« ?([^«»]{1,400}?) ?»|„([^„“”]{1,400})[“”]|「([^「」]{1,400})」/g,
    to: '‘$1$2$3$4’',
    example: 'Die Datei »cart« fehlt',
  },
  { pattern: /(?<=[a-z])’(?=[a-z])/g, to: "'", example: 'can’t open the cart' },
]
