/** File extensions that mark a single word as a file. */
export const EXTENSIONS =
  '(?:[cm]?[jt]sx?|json5?|ya?ml|toml|xml|html\\.twig|html?|css|s[ac]ss|less|vue|svelte|py[cio]?|ipynb|rs|go|java|kts?|scala|groovy|gradle|class|jar|rb|erb|j2|hbs|ejs|gemspec|php|cs|fs|csproj|sln|c|cc|cpp|cxx|h|hh|hpp|o|a|so|dll|dylib|exe|sh|bash|zsh|ps1|sql|db|sqlite3?|lock|log|txt|md|csv|tsv|env|ini|cfg|conf|pem|crt|cer|key|png|jpe?g|svg|wasm|proto|tf|map|tar|gz|zip|tgz|node|exs?|erl|p[lm]|swift|dart|lua|sock|pid|mk|cmake|bzl|bin|pdf|mp4|pkl|onnx|xlsx|apk)'

/** More extensions, which mark a file only before a line number, since they are also attributes: `this.prisma`. */
const SOURCE_EXTENSIONS =
  '(?:prisma|graphql|gql|astro|mdx|hcl|tfvars|bicep|nix|rego|cue|properties|jsonc|jsonl|cshtml|razor|xaml|twig|tpl|tmpl|rst|tex|typ|R|Rmd|jl|zig|hs|mli?|nim|clj[cs]?|elm|sol|gd|mm?|cu|f90|s?v|feature|rake)'

/** Excludes package names in reverse domain notation, which are not files: `org.cactoos.map`. */
export const NO_PACKAGE = String.raw`(?!(?:com|org|net|io)\.[a-z]\w*\.)`

/** The name of a database migration, which is another one each time: `0042_plan`, `20270102081512_plan`. */
export const MIGRATION = String.raw`(?:0\d{3}|20\d{12})_[A-Za-z]\w{0,120}`

const MONTH = '(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]{0,6}'
const WEEKDAY = '(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]{0,6}'
const CLOCK = String.raw`\d{1,2}:\d\d(?::\d\d(?:[.,]\d{1,9})?)?(?: ?[AaPp][Mm]\b)?`
const ZONE = String.raw`(?: ?(?:Z|UTC|GMT|[+-]\d\d:?\d\d)(?!\w))?`

/**
 * The masking rules, joined into one pattern; earlier ones win. Every repetition is bounded, which keeps the cost
 * linear.
 */
export const RULES: readonly (readonly [name: string, source: string])[] = [
  // A host that `mask.ts` has marked.
  ['host', String.raw`\u0001[^\u0001]{1,255}\u0001(?::\d{1,5})?`],
  // Numbers and codes that name the problem stay in the template.
  [
    'keep',
    String.raw`\[(?:Errno|WinError) -?\d{1,6}\]|\(os error \d{1,6}\)|\b(?:utf|UTF)-?(?:8|16|32)\b|\berror #\d{1,5}\b|\bbase \d{1,2}\b|\b0x(?:ff|fe|8b|89|80) in position [01]\b|\bx86_64\b|\bnet::ERR_[A-Z_\d]{1,60}|\b(?:HTTP(?:\/\d(?:\.\d)?)?|[Ss]tatus(?: ?[Cc]ode)?|[Rr]esponse(?: [Cc]ode)?|returned(?: error)?)(?: of| was| is)?[:=]? ?[1-5]\d\d\b(?![.:\w])|\b[45]\d\d(?= (?:Bad Request|Unauthorized|Forbidden|Not Found|Method Not|Conflict|Gone|Payload|Too Many|Unprocessable|Internal Server|Not Implemented|Bad Gateway|Service Unavailable|Gateway Time))|\bHTTP\/\d(?:\.\d)?|\b(?:[Ee]xit(?:ed)?(?: with)?(?: (?:code|status|value))?|signal|errno|SQLSTATE)[:=]? ?\[?-?\d{1,5}\b(?![.:\w])`,
  ],
  // Parts of an address may be redacted: `https://<host>/api?token=<secret>`.
  ['url', String.raw`\b(?:[a-z][a-z0-9+.-]{1,20}):\/\/(?:[^\s'"<>()\u2018\u2019\u201c\u201d]|<[\w-]{1,30}>){1,800}`],
  ['json', String.raw`\{ ?"(?:[^{}\n]|\{[^{}\n]{0,300}\}){0,600}\}`],
  [
    'package',
    String.raw`(?<![\w@/])@?[a-z][\w./-]{0,100}@[\^~=v]{0,2}\d[\w.*+-]{0,60}|\b[A-Za-z][\w.-]{0,80}(?:[=<>~!]=)\d[\w.*+-]{0,60}`,
  ],
  ['email', String.raw`\b[\w.+-]{1,80}@[A-Za-z0-9-]{1,80}(?:\.[A-Za-z0-9-]{1,60}){0,5}\.[A-Za-z]{2,24}\b`],
  ['uuid', String.raw`\b[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}\b`],
  ['time', String.raw`\b\d{4}[-/.]\d\d[-/.]\d\d(?:[T _]\d\d[:_]\d\d(?:[:_]\d\d(?:[.,_]\d{1,9})?)?)?${ZONE}(?![\w])`],
  // Dates of JavaScript and Java, with the name of the machine's time zone.
  [
    'time',
    String.raw`\b${WEEKDAY} ${MONTH} \d\d (?:\d{4} ${CLOCK} GMT[+-]\d{4}(?: \([^()]{3,50}\))?|${CLOCK} [A-Z]{3,4} \d{4}\b)`,
  ],
  [
    'time',
    String.raw`\b(?:${WEEKDAY},? )?(?:\d{1,2}[ -]${MONTH}[ -]\d{4}|${MONTH} {1,2}\d{1,2}(?:, ?\d{4})?)(?:,?[ T:]${CLOCK}${ZONE}(?: \d{4})?)?(?!\w)`,
  ],
  [
    'time',
    String.raw`\b\d{1,2}\/(?:\d{1,2}|${MONTH})\/\d{2,4}(?:[ ,:T]{1,2}${CLOCK}${ZONE})?(?!\w)|\b\d{8}T\d{6}(?:\.\d{1,9})?Z?\b`,
  ],
  ['time', String.raw`\b\d{1,2}:\d\d:\d\d(?:[.,]\d{1,9})?(?: ?[AaPp][Mm])?\b|\b\d{1,2}:\d\d ?[AaPp][Mm]\b`],
  // A file with a line number looks like a host with a port: `cart.py:12`, but `docs.rs:443` and `orders.db:5432`.
  [
    'path',
    String.raw`(?<![\w/.\\-])[\w@+-][\w.@+-]{0,80}(?:\/[\w.@+-]{1,120}){0,40}\.(?!db:|node:)(?:${EXTENSIONS}|${SOURCE_EXTENSIONS})(?!:443\b)(?::\d{1,7}){1,2}\b`,
  ],
  ['host', String.raw`(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?::\d{1,5}|\/\d{1,2})?(?![\w.]*\w)`],
  // An IPv6 address has a digit, or only colons: `Fee::add()` is a name.
  [
    'host',
    String.raw`(?<![\w:])(?=\[?(?:[a-fA-F:]{0,30}\d|:{2,3}(?![a-zA-Z])))(?:\[?(?:[0-9a-fA-F]{0,4}:){2,7}[0-9a-fA-F]{0,4}(?:%\w{1,16})?\]?)(?::\d{1,5})?(?![\w(]|:\w)`,
  ],
  // A redacted host (`<host>`) still counts as a host.
  [
    'host',
    String.raw`<host>(?::\d{1,5})?|\blocalhost(?::\d{1,5})?\b|\b[a-zA-Z][\w-]{0,60}(?:\.[\w-]{1,60}){0,6}:\d{2,5}\b(?!:\d|\.\d{1,8}\.\d)`,
  ],
  [
    'quoted',
    String.raw`(?<![\w)\]])'(?:[^'\n]{0,400})'(?![A-Za-z0-9])|"(?:[^"\n]{0,400})"|\u2018[^\u2019\n]{0,400}\u2019|\u201c[^\u201d\n]{0,400}\u201d|` +
      "`[^`'\\n]{0,400}[`']",
  ],
  // The number at the end of a library's name is its version.
  ['path', String.raw`(?<![\w/.\\-])(?:[\w.@+%=~/-]{0,200}\/)?[\w+-]{1,80}\.so(?:\.\d{1,6}){1,4}`],
  [
    'path',
    String.raw`(?<![\w/.\\-])(?:[A-Za-z]:[\\/]|~(?:\\|(?![\w~/])))[^\s:*?"'<>|()]{0,300}(?<![,;\]])(?::\d{1,7}){0,2}`,
  ],
  [
    'path',
    String.raw`(?<![\w/.-])(?:~|\.{1,2})?\/[\w.@+%=~-]{1,120}(?:\/[\w.@+%=~-]{1,120}){0,40}\/?(?::\d{1,7}){0,2}`,
  ],
  ['path', String.raw`(?<![\w/.-])[\w.@+-]{1,80}(?:\/[\w.@+-]{1,120}){2,40}\/?(?::\d{1,7}){0,2}`],
  [
    'path',
    String.raw`(?<![\w/.-])${NO_PACKAGE}(?:\.{1,2}\\)?[\w@+-][\w.@+-]{0,80}(?:[\\/][\w.@+-]{1,120}){0,40}\.${EXTENSIONS}\b(?!\.\w|\()(?::\d{1,7}){0,2}`,
  ],
  // Pods: `api-7d9f8b6c54-x2k9p`. An end without a hash could be a word such as `https`, so it needs "pod" before it.
  [
    'generated',
    String.raw`\b(?:[a-z][a-z0-9-]{0,60}-[0-9a-f]{6,10}-[a-z0-9]{5}|(?<=\b[Pp]od )[a-z][a-z0-9-]{0,60}-[b-df-hj-np-tv-xz24-9]{5})(?![a-zA-Z0-9])`,
  ],
  // Decimal digits alone are left to the rule for numbers: a process id or a size may have four digits or seven.
  [
    'id',
    String.raw`\b0x[0-9a-fA-F]{1,32}\b|\b[a-z]{1,8}-[0-9a-f]{8,17}\b|\bsha(?:1|256|512)[:-][\w+/=]{8,128}|(?![1-9]\d{6,19}\b)(?:(?<![\w-])(?=[0-9a-fA-F]{0,64}\d)[0-9a-fA-F]{7,64}(?![\w-])|\b[0-9A-F]{8,64}\b)`,
  ],
  // An id in Base64: capitals within it that begin no word, few separators, and no long run of small letters.
  [
    'id',
    String.raw`(?<![\w-])(?=[\w-]{20,64}(?![\w-]))(?![\w-]{0,64}[a-z]{6})(?!(?:[a-zA-Z\d]{0,64}[_-]){3})(?=(?:[\w-]{0,30}?[a-z\d](?!A[st]|By|Db|I[dfns]|No|O[fknr]|To|Up)[A-Z][a-z]?[A-Z\d_-]){2})[\w-]{20,64}`,
  ],
  ['id', String.raw`\b(?:[a-z]\w{0,60}\.)?${MIGRATION}`],
  // Names generated by a cluster or cloud.
  ['generated', String.raw`\b(?=\w{8})[A-Za-z]{0,8}_?(?:\d{1,8}[A-Za-z]{1,8}){2,16}\d{0,8}\b`],
  [
    'version',
    String.raw`(?<=\b(?:python|ruby|php|node|go|java|gcc|clang|llvm|pip|perl|lua))\d{1,3}(?:\.\d{1,4}){0,3}\b|\bv\d{1,6}(?:\.\d{1,8}){0,4}(?:-[\w.]{1,40})?\b|(?<![\w.])[\^~]?\d{1,6}(?:\.\d{1,8}){2,4}(?:(?:_|a|b|rc|\.post|\.dev)\d{1,8})?(?:[-+][\w.]{1,40})?\b`,
  ],
  [
    'number',
    String.raw`\b\d{1,5}h(?:\d{1,3}m)?(?:[\d.]{1,12}s)?\b|\b\d{1,5}m[\d.]{1,12}s\b|(?<![\w.])-?\d[\d,]{0,20}(?:\.\d{1,24})?(?:e[+-]?\d{1,3})?(?: ?(?:[munk]?s|min|[KMGT]i?B|[kmgt][bB]|bytes|%)|[KMGT]i?|[kmg]|µs)?(?![\w])`,
  ],
  ['flag', String.raw`(?<=[\w-]=)(?:true|false|null|none|nil|undefined|yes|no|on|off)\b`],
  ['function', String.raw`(?<![\w$.])[A-Za-z_$][\w$]{0,80}(?:(?:\.|::|->)[A-Za-z_$<][\w$<>]{0,80}){0,10}\(\)`],
  ['dotted', String.raw`(?<![\w$./-])[A-Za-z_$][\w$]{0,80}(?:(?:\.|::)[A-Za-z_$][\w$]{0,80}){1,12}(?![\w(])`],
]

/** A value for each placeholder, which the rules above mask as that placeholder again. */
export const EXAMPLES: ReadonlyMap<string, string> = new Map([
  ['q', "'x'"],
  ['n', '7'],
  ['path', '/x/y'],
  ['url', 'https://x.example/y'],
  ['host', '10.0.0.1:80'],
  ['version', '1.2.3'],
  ['package', 'x@1.2.3'],
])
