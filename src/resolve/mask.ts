import { firstChars, prefilter } from '../common/index.ts'
import { MESSAGE_CHARS_MAX, PARAMS_MAX } from './limits.ts'
import { EXTENSIONS, NO_PACKAGE, RULES } from './mask-rules.ts'
import type { Param } from './occurrence.ts'
import { OTHER_VERSIONS } from './other-versions.ts'
import { wordingOf } from './parse/all.ts'
import type { Wording } from './parse/tool.ts'
import { PathAliases } from './text/path-aliases.ts'

export interface Masked {
  /** The message with a placeholder for everything that varies between occurrences. */
  readonly template: string
  readonly params: readonly Param[]
}

type AddParam = (kind: Param['kind'], value: string) => void

const ALL = new RegExp(RULES.map(([, source]) => `(${source})`).join('|'), 'gu')

/** Quoted words that identify the problem and stay in the template. */
const SIGNIFICANT = /^(?:None|NoneType|null|NULL|undefined|nil|self|exports|Err|Ok|require)$/

/** Replaces names, paths and numbers of a message by placeholders. Linear in its length. */
export function mask(message: string, tool = ''): Masked {
  const params: Param[] = []
  const aliases = new PathAliases()
  const add: AddParam = (kind, value) => {
    // A message may name its host again, in quotes.
    const isHost = kind === 'name' && params.some((one) => one.kind === 'host' && one.value.startsWith(`${value}:`))
    if (params.length < PARAMS_MAX && value !== '')
      params.push({ kind: isHost ? 'host' : kind, value: firstChars(aliases.undo(value), 200) })
  }
  const text = reworded(aliases.apply(firstChars(message, MESSAGE_CHARS_MAX)).replaceAll(/\s+/g, ' ').trim(), tool)
  const template = text.replaceAll(ALL, (hit: string, ...rest: unknown[]) => {
    const rule = ruleOf(rest)
    const before = text.slice(Math.max(0, Number(rest[RULES.length]) - 24), Number(rest[RULES.length]))
    return replaced(rule, hit, before, add)
  })
  return {
    template: aliases
      .undo(template)
      .replaceAll(/(?:<q>, ){2,}/g, '<q>, ')
      .replace(/(?<![\s.:;,])[\s.:;,]+$/, ''),
    params,
  }
}

const ruleOf = (groups: readonly unknown[]): string =>
  RULES[groups.findIndex((group, at) => at < RULES.length && group !== undefined)]?.[0] ?? 'keep'

/** A part of a text that varies between occurrences, with the name of its rule in `mask-rules.ts`. */
export interface VariablePart {
  readonly rule: string
  readonly text: string
  readonly at: number
}

export const variablePartsOf = (text: string): readonly VariablePart[] =>
  Array.from(text.matchAll(ALL), (hit) => ({ rule: ruleOf(hit.slice(1)), text: hit[0], at: hit.index }))

/** A number of this length without a unit usually identifies something, such as an account or an order. */
const LONG_NUMBER = /^\d{7,20},?$/

function replaced(rule: string, hit: string, before: string, add: AddParam): string {
  switch (rule) {
    case 'keep':
      return hit
    case 'quoted':
      return quoted(hit.slice(1, -1).trim(), before, add)
    case 'host': {
      const port = /(?<=[^:]|::):?(\d{2,5})$/.exec(hit)?.[1]
      add('host', hit.replaceAll('\u0001', ''))
      if (port !== undefined && hit.includes(':')) add('port', port)
      return '<host>'
    }
    case 'number':
      add(/\bport[ :=]{0,2}$/i.test(before) ? 'port' : LONG_NUMBER.test(hit) ? 'id' : 'number', hit)
      return '<n>'
    case 'dotted':
    case 'generated':
    case 'flag':
      add('name', hit)
      return '<q>'
    case 'json':
      return '<q>'
    case 'uuid':
    case 'time':
    case 'email':
      add('id', hit)
      return `<${rule}>`
    case 'function':
      add('function', hit)
      return '<q>()'
    default:
      add(rule as Param['kind'], hit)
      return `<${rule}>`
  }
}

function quoted(inside: string, before: string, add: AddParam): string {
  if (SIGNIFICANT.test(inside)) return `'${inside}'`
  // A missing `main` needs a different fix than any other missing symbol.
  if (inside === 'main' && before.endsWith('reference to ')) return "'main'"
  // This wording has one specific cause: the first virtual member has no definition.
  if (inside.startsWith('vtable for ')) {
    add('name', inside)
    return "'vtable for <q>'"
  }
  const bare = inside.replaceAll(/^["'`]|["'`]$/g, '') || inside
  const kind = /(?:host(?: ?name| header)?|server at)[=: (]{1,2}$/i.test(before) ? 'host' : kindOf(bare)
  add(kind, bare)
  return kind === 'path' ? '<path>' : kind === 'url' ? '<url>' : '<q>'
}

const PATH_LIKE = new RegExp(
  String.raw`^(?:~|\.{1,2})?[\\/]|^[A-Za-z]:[\\/]|^(?:~|\.{1,2})$|^${NO_PACKAGE}[^\s]{1,300}\.(?:${EXTENSIONS}|so(?:\.\d{1,6}){1,4})$`,
)

export function kindOf(value: string): Param['kind'] {
  if (value === '<url>' || /^[a-z][a-z0-9+.-]*:\/\//.test(value)) return 'url'
  if (value === '<path>' || PATH_LIKE.test(value)) return 'path'
  return 'name'
}

const NAME = String.raw`[A-Za-z_$][\w$-]{0,80}`
/** Words after "class" or "file" that are not names. */
const PLAIN =
  '(?!(?:of|or|is|in|not|has|was|call|name|named|type|with|for|and|to|from|does|did|as|that|be|than|on|at|path|file|must|should|can|cannot|the|a|an|this|definition|declaration|body|block|level|scope|version|system|resolution|loader|object|expression|argument|arguments|signature|parameter|pointer|already|providing|mapping|runtime)\\b)'
const KIND =
  '(?:[Rr]emote|[Cc]lass constructor|[Cc]lass|[Vv]ariable|[Ff]unction|[Mm]ethod|[Ss]ymbol|[Ff]ield|[Mm]odule|[Pp]ackage|[Ii]nterface|[Tt]rait|[Pp]roperty|[Aa]ttribute|[Cc]olumn|[Tt]able|[Rr]elation|[Ii]ndex|[Tt]arget|[Bb]ranch|[Cc]onstant|[Pp]roject|[Ss]ervice|[Cc]ontainer|[Nn]etwork|[Vv]olume|[Ii]mage|[Cc]ommand|[Oo]ption|[Tt]ask|[Pp]lugin|[Uu]ser|[Rr]ole|[Dd]atabase|[Pp]rovider|[Rr]esource|[Nn]amespace|[Tt]ype|[Ff]eature|[Cc]onstructor|[Rr]ecord|[Ss]truct|[Ee]num)'

/** Rewordings for all tools. Most put quotes around a bare name, which they recognise by the words around it. */
const BARE: readonly Wording[] = [
  [/(?<=[a-z])’(?=[a-z])/g, "'"],
  ...OTHER_VERSIONS,
  // Of OpenSSL's fields, only the library and the reason are the same everywhere. "unsupported" says too little alone.
  [
    /\b(?:[\dA-F]{8,16}:)?(?:error:[\dA-F]{8}:)?((?:[\w.]{1,20} ){1,2}?routines):\w{0,80}:(?!unsupported(?::|$))([^:]{1,100})(?::\S{1,200}\.cc?:\d{1,6})?/,
    '$1: $2',
  ],
  // Django, its REST framework and marshmallow put the sentence about a single field in quotes.
  [
    /^([^{]{0,200})\{'([\w.-]{1,80})': \[(?:ErrorDetail\(string=)?(['"])([A-Z][^[\]]{3,300}?)\3(?:, code='\w{1,40}'\))?\]\}$/,
    "$1'$2': $4",
  ],
  // Chats put an address into angle brackets.
  [/<(https?:[^\s<>]{1,800})>/g, '$1'],
  // Prefixes that each service adds when it passes an error on.
  [/\b(?:rpc error: code = \w{1,20} desc = |Error response from daemon: )+/g, ''],
  // urllib3 puts the reason into quotes, inside the types that it was wrapped in.
  [
    /\bHTTPS?ConnectionPool\(host='([^']{1,253})', port=(\d{1,5})\): Max retries exceeded with url: \S{1,800} \(Caused by (?:\w{1,60}\(){1,3}(?:\d{1,3}, )?['"]?(?:<[^>]{1,200}>[:,] ['"]?)?(.{1,600}?)['"]?\){2,4}$/,
    '\u0001$1\u0001:$2: $3',
  ],
  [/^(?:\S{1,262}: )?HTTPS?Connection(?:Pool)?\(host='([^']{1,253})', port=(\d{1,5})\)(?=: )/, '\u0001$1\u0001:$2'],
  [/^(Unable to make )(.{1,400}?)( accessible: module )/, "$1'$2'$3"],
  // The reason in parentheses identifies the problem; the branch names do not.
  [/^(\[(?:remote )?rejected\])\s+(\S{1,200}) -> (\S{1,200})/, "$1 '$2' -> '$3'"],
  // Names of the user's own branches, tables and other resources.
  [
    /\b(current branch |cannot drop [a-z]{4,9} |Topic |Stack |release |in namespace )([\w./-]{1,200})(?= (?:has no|because|not present|is in |failed,))/,
    "$1'$2'",
  ],
  [/\b((?:owner of|permission denied for) (?:table|relation|view|sequence|database) )(\w{1,63})$/, "$1'$2'"],
  [/\b(index )\[([\w.-]{1,200})\](?= blocked)/, "$1'$2'"],
  [/\b(pull access denied for )([\w./:-]{1,200}),/, "$1'$2',"],
  [/^Permission to (\S{1,200}) denied to /, "Permission to '$1' denied to "],
  // A bot, `github-actions[bot]`, stays in the template: it needs another fix than a person.
  [/(?<= denied to )[\w-]{1,80}(?=\.?$)/, "'$&'"],
  [/^([\w.-]{1,80})(?= is not in the sudoers)/, "'$1'"],
  [/\b(User: )(arn:aws\S{1,400})/, "$1'$2'"],
  [/(in the migration graph: )\((.{1,400})\)/, "$1'$2'"],
  [/(missing in charts\/ directory: )(.{1,400})/, "$1'$2'"],
  [/\b(Stack:)(arn:aws\S{1,400})/, "$1 '$2'"],
  [/\b(network )([\w.-]{1,200})(?= id \w{1,64} has active)/, "$1'$2'"],
  [/(?<=^The Cluster ID )\S{1,40}( doesn't match stored clusterId) \S{1,50}/, '<id>$1 <id>'],
  [/^remove ([\w.-]{1,200}): volume /, "volume '$1' "],
  // `rm: foo: Is a directory`: the word before the operating system's reason is a name.
  [
    /(^|: )([^\s:'"]{1,200}): (?=(?:No such file|[Pp]ermission denied|[Ii]s a directory|Not a directory|File exists|Directory not empty|Operation not|Argument list|Text file busy|Exec format|cannot execute|unbound variable|(?:command )?not found|cannot open|Too many|Read-only|Device not|Unknown command))/,
    "$1'$2': ",
  ],
  [
    /^([\w$.[\]()<>?]{1,200}(?:\/\d)?) is not (a function|iterable|a constructor|defined|an object|a promise)\b/,
    "'$1' is not $2",
  ],
  [
    new RegExp(
      `\\b(${KIND}) ${PLAIN}(${NAME}) (?=is\\b|has\\b|was\\b|cannot\\b|does\\b|not\\b|already\\b|could\\b|needs\\b|in (?:class|interface|module|package)\\b)`,
      'g',
    ),
    "$1 '$2' ",
  ],
  [
    new RegExp(
      `\\b(in|of|for|from) (class|method|function|module|interface|trait|enum|record|struct) ${PLAIN}(${NAME})(?=[\\s,;:.)]|$)`,
      'g',
    ),
    "$1 $2 '$3'",
  ],
  [
    /\b((?:[Cc]ould not|[Cc]ouldn't|[Cc]annot|[Cc]an't|[Ff]ailed to|[Uu]nable to) resolve (?:host(?:name)?\b|address|name):? ?'?)([\w.-]{1,253})/,
    '$1\u0001$2\u0001',
  ],
  [
    /\b(ENOTFOUND |EAI_AGAIN |connect to host |connect to server at |(?<!symbol |module )lookup (?=[\w.-]{1,253}(?::| on ))|no such host: )([\w.-]{1,253})/,
    '$1\u0001$2\u0001',
  ],
  // Less
  [/^[Vv]ariable (@[\w-]{1,80}) is undefined$/, "Less variable '$1' is undefined"],
  [/^([.#][\w.#-]{1,80}) is undefined$/, "Less mixin '$1' is undefined"],
  // The unknown or missing name comes last.
  [
    /\b((?:unknown|unrecognized|unsupported|unexpected|invalid|undefined|no such|duplicate|missing|cannot find|could not find|not found)(?: [a-z-]{2,20}){0,3}: )(?!['"<`\u2018])([\w$@./+-]{1,120})(?=$|[ ;,.]*$)/i,
    "$1'$2'",
  ],
  [/\b((?:can't|cannot|could not) load [a-z]{2,20}: )(?!['"<`\u2018])([\w$@./:+-]{1,120})$/i, "$1'$2'"],
  [/\b(cannot load such file -- |no matches found: )(\S{1,200})/, "$1'$2'"],
  // Ruby has two forms for the address of a socket, and Net::HTTP repeats it before the reason.
  [/^Failed to open TCP connection to (\S{1,260}) \((.{1,60} - connect\(2\)).{0,300}\)$/, '$2 for $1'],
  [/(?<= - connect\(2\) for )"([^"]{1,253})" port /, '\u0001$1\u0001:'],
  // The same program on Windows.
  [/\b(executable [\w-]{1,80})\.exe\b/, '$1'],
  // The fix is the same whichever package needs the extension.
  [
    /^\S+ \S+ requires (?:PHP extension )?ext-([\w-]{1,40}) .*missing from your system.*$/,
    "PHP extension '$1' is missing",
  ],
  // Case matters: Gradle prints the same words in lower case.
  [/^(Could NOT find )(\w{1,80})(?: \(missing: .{1,300}\))?/, "$1CMake package '$2'"],
  [/^(Unable to resolve module )([\w@./-]{1,200})( from \S{1,400}: )\2 /, "$1'$2'$3'$2' "],
]
const likelyWordings = prefilter(BARE, ([pattern]) => pattern)

/** Text in the quotes of other languages. */
const FOREIGN_QUOTES = /»[^«»]{1,400}«|«[^«»]{1,400}»|„[^„“”]{1,400}[“”]|「[^「」]{1,400}」/g

/** Returns a message with its names in quotes, and in one wording where tools have several for one error. */
function reworded(message: string, tool: string): string {
  let text = message.replaceAll(FOREIGN_QUOTES, (hit) => `‘${hit.slice(1, -1).trim()}’`)
  for (const wording of wordingOf(tool)) text = text.replace(...wording)
  let likely = likelyWordings(text)
  for (const wording of BARE) {
    const next = likely.includes(wording) ? text.replace(...wording) : text
    if (next !== text) likely = likelyWordings(next)
    text = next
  }
  return text
}
