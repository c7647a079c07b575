/** A prefix that a log collector or a logger puts before each line. */
export interface Prefix {
  readonly writer: string
  /** A bounded pattern for the start of a line. Its groups are `level`, and `source` if programs are interleaved. */
  readonly start: string
  /**
   * Set if only collectors and loggers write this prefix, so that it is safe to remove around any error; true if they
   * write it before every line. Other prefixes must appear on most lines.
   */
  readonly unique?: boolean
  /** Lines that match the pattern but are content. */
  readonly not?: RegExp
  /** The shorter prefix of the further lines of a message. */
  readonly further?: RegExp
  /** Text that the same logger adds after the line. */
  readonly after?: RegExp
  readonly example: string
}

/** Level names as they appear before a message. */
export const LEVEL =
  '(?:TRACE|DEBUG|INFO|INFORMATION|NOTICE|WARN|WARNING|ERROR|ERR|SEVERE|FATAL|CRITICAL|CRIT|ALERT|EMERGENCY|PANIC|LOG|VERBOSE|FINE|CONFIG|TRC|DBG|INF|WRN|FTL|trace|debug|info|notice|warn|warning|error|fatal|critical|crit|alert|emerg)'

const DAY = String.raw`\d{4}[-/.]\d\d[-/.]\d\d`
const CLOCK = String.raw`\d{1,2}:\d\d:\d\d(?:[.,]\d{1,9})?`
const ZONE = String.raw`(?: ?(?:Z|UTC|GMT|[+-]\d\d:?\d\d))?`
const STAMP = `${DAY}[T ]${CLOCK}${ZONE}`
const MONTH = '(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)'
const WEEKDAY = '(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)'
/** A log level before a message. Excludes PostgreSQL's `ERROR:  ` and a program's own `error:`. */
const LOG_LEVEL = String.raw`(?<level>${LEVEL})(?![\w[]|:  |(?<=[a-z]):|(?<=(?:FATAL|fatal)) (?:ERROR|error))`
/** A time with a date in any common order, or without the year. */
const ANY_STAMP = String.raw`(?:${DAY}|\d\d[-/.]\d\d(?:[-/.]\d{2,4})?)[T ]${CLOCK}${ZONE}`
const UPPER_LEVEL = '(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|SEVERE|FATAL|CRITICAL)'
/** A level among the fields of a record. Excludes PostgreSQL's `ERROR:  ` and Node's `FATAL ERROR`. */
const RECORD_LEVEL = String.raw`(?<level>${UPPER_LEVEL}|(?<=<)(?:Trace|Debug|Information|Warning|Error|Fatal))(?!\w|:  | ERROR)`
/** PowerShell's name before a message, which is no logger: `Get-Content : `. */
const CMDLET = '[A-Z][a-z]{1,20}-[A-Z][A-Za-z]{1,60} : '
const SCRIPTS =
  '(?:pre|post)?(?:build|test|lint|dev|start|serve|check|type-?check|compile|prepare|install|publish|ci|e2e|deploy|format|watch|generate|migrate)'

/** The inside of a tag that FFmpeg puts before a line, which is no prefix: `[libx264 @ 0x55919608b640]`. */
export const FFMPEG_TAG = String.raw`[^\]\n]{1,80} @ (?:0x[\da-f]{6,16}|[\da-f]{8,16})`

const THREAD = String.raw`(?: +\[(?!${LEVEL}\]|${FFMPEG_TAG})[^\]\n]{1,60}\]){0,2}`
/** Thread and logger name after the level, separated from the message by a dash or colon: ` [main] com.a.App -`. */
const NAME = String.raw`(?:(?: \[[\w. :/#-]{1,60}\])? +(?!${CMDLET})[\w.$-]{1,100}(?<!Error|Exception) +(?:-{1,2}|:)(?= |$))?`
const GAP = String.raw`(?: {0,8}[:|-] {0,2}| {1,8}|(?<=\])|(?=\[))`
const BRACKETED = String.raw`\[(?!Errno |WinError |${FFMPEG_TAG})[^\]\n]{0,80}\]`
const ENCLOSED = String.raw`(?:${BRACKETED}|\([\w .:-]{1,60}\)|\{[\w-]{0,40}\})`
/** A thread, a process or a logger. A plain word could be the start of the message. */
const FIELD = String.raw`(?:${ENCLOSED}|\w{1,40}(?:[./-]\w{1,40}){1,8}(?![\w./-]))`
/** The start of further fields after a level: a name in brackets, or a separator. */
const NAMED = String.raw` ?(?:\[\]|(?!\[${LEVEL}\])[[(][^\]\n]{0,80}?[a-z]|(?:[|:]|--?) )| {0,8}(?:\| )?[\w$-]{1,100}[.:][\w.$:-]{1,100} +[|-] |\w{1,100} +\| `
/** Names after the level count only in or next to brackets, between colons, or before a dash or a bar. */
const AFTER_LEVEL = String.raw`(?: {0,8}[\]>]|:[a-z_][\w.]{0,80}(?=:[^\s/\d]))?(?:(?: {0,2}${ENCLOSED})?? {0,2}${BRACKETED}(?: {0,2}${ENCLOSED}){0,2})?(?:(?: {1,8}[|-])? {1,8}[\w.$:-]{1,100}(?<!Error|Exception|:)(?= {1,30}(?:[|:]|--?)(?: |$)))?(?: {0,30}(?:[|:]|--?)(?: |$)|[: ]|$)`

/** A cheap check for lines that may start with a prefix. */
export const PREFIX_START =
  /^(?:[\d[(#<\ufeff]|[A-Z](?:[a-z]{2} [ \d]|, \[|\d{4}|[A-Z]+[:[]|tep #)|[VDIWEF]\/|[A-Z]{1,8} [(\d]|[\w.-]{1,90}\s*\||[@\w./-]{1,80}(?::| build| test)| {1,6}\[| {4}[\w.-]{1,80}: | {7}>|\S{3,200} \(\w{5,6}-exec|[^\t]{1,120}\t)/

/** Collectors come before loggers, and longer prefixes before shorter ones. */
export const PREFIXES: readonly Prefix[] = [
  { writer: 'clack', start: '[│◇◆●▲┌└](?: {2}| $)', example: '│  Error: the cart is empty' },
  { writer: 'pane', start: '[│┃▌▎] ?', after: / *[│┃]$/, not: /│.*│.*│/, example: '│ Error: the cart is empty │' },
  { writer: 'quote', start: '> ?', not: /^> (?:[@\w./-]+@\d|Task :|nx run )/, example: '> next build' },
  // R's reprex marks the output among the code.
  { writer: 'quote', start: '#>(?: |$)', unique: true, example: '#> Error in total(): the cart is empty' },
  // Build output that a server such as Heroku's sends back during `git push`.
  {
    writer: 'push',
    start: 'remote: (?: {7}|(?=-{5}> | !|E: |debconf: ))',
    unique: true,
    further: /^remote:$/,
    example: 'remote:  !     Push failed',
  },
  // A line that also ends in a bar is a table row.
  {
    writer: 'quote',
    start: String.raw`\|(?: |$)`,
    not: /^\|.{1,400}\|\s*$/,
    example: '| CMake Error at CMakeLists.txt:2 (project):',
  },
  {
    writer: 'flutter',
    start: String.raw`\[(?: {5,9}| {1,7}\+\d{1,6} ms)\] ?`,
    unique: true,
    example: '[   +2 ms] * What went wrong:',
  },
  {
    writer: 'npm-debug',
    start: String.raw`\d{1,6} (?<level>silly|verbose|info|http|timing|notice|warn|error) (?!in [\d.]+s)`,
    unique: true,
    example: '17 error the cart is empty',
  },
  {
    writer: 'gh-run',
    start: String.raw`[^\t]{1,120}\t[^\t]{1,120}\t\ufeff?${DAY}T${CLOCK}Z ?`,
    unique: true,
    further: /^[^\t]{1,120}\t[^\t]{1,120}(?:\t|$)/,
    example: 'build (20)\tRun npm test\t2026-11-19T02:00:00.1234567Z the cart is empty',
  },
  // GitHub and Azure write seven decimals. A word such as `ERROR:` after them belongs to the program.
  {
    writer: 'gh-run',
    start: String.raw`${DAY}T\d\d:\d\d:\d\d\.\d{7}Z(?: |$)`,
    unique: true,
    example: '2026-02-16T20:18:59.2117693Z Post job cleanup.',
  },
  {
    writer: 'k8s',
    start: String.raw`${DAY}T\d\d:\d\d:\d\d\.\d+(?:Z|[+-]\d\d:\d\d) std(?:out|err) [FP] ?`,
    unique: true,
    example: '2026-02-10T04:39:25.091827375Z stderr F the cart is empty',
  },
  {
    writer: 'gitlab',
    start: String.raw`${DAY}T\d\d:\d\d:\d\d\.\d{6}Z \d\d[OE][ +]?`,
    unique: true,
    example: '2026-11-19T02:00:00.123456Z 01E the cart is empty',
  },
  {
    writer: 'heroku',
    start: String.raw`${DAY}T${CLOCK}${ZONE} (?<source>(?:app|heroku)\[[\w.-]{1,60}\]): ?`,
    unique: true,
    example: '2021-03-23T10:44:19.688012+00:00 heroku[worker.1]: Process exited with status 1',
  },
  {
    writer: 'fly',
    start: String.raw`${DAY}T${CLOCK}Z? (?<source>(?:app|runner|proxy)\[[\da-f]{8,20}\]) [a-z]{3} \[[a-z]{4,7}\] ?`,
    unique: true,
    example: '2026-01-02T03:04:05Z app[e2865641be9786] fra [info] the cart is empty',
  },
  {
    writer: 'provisioner',
    start: String.raw`(?<source>[\w.[\]"-]{3,200}) \((?:local|remote)-exec\): ?`,
    unique: true,
    example:
      'module.vpn.null_resource.download (local-exec): @         WARNING: UNPROTECTED PRIVATE KEY FILE!          @',
  },
  // Workers of Ray and vLLM.
  {
    writer: 'worker',
    start: String.raw`\((?<source>\w{1,80} pid=\d{1,8})(?:, ip=[\d.]{7,15})?\) ?`,
    unique: true,
    example: '(Worker pid=4054) Traceback (most recent call last):',
  },
  // Vagrant's machine, or Packer's builder.
  {
    writer: 'provisioner',
    start: String.raw` {4}(?:default|(?:[a-z]{3,20}-(?:ebs|arm|iso|clone)|googlecompute|qemu)\.[\w-]{1,60}): `,
    unique: true,
    example: '    default: the cart is empty',
  },
  { writer: 'nix', start: String.raw` {7}>(?: |$)`, unique: true, example: '       > the cart is empty' },
  {
    writer: 'journal',
    start: String.raw`${MONTH} [ \d]\d \d\d:\d\d:\d\d(?:\.\d+)? \S{1,80} (?<source>[^\s:[]{1,80})(?:\[\d+\])?: ?`,
    unique: true,
    example: 'Nov 13 15:50:10 prod-15 etl[88217]: the cart is empty',
  },
  {
    writer: 'journal',
    start: String.raw`${DAY}T[\d:.]{8,20}(?:Z|[+-]\d\d:?\d\d) \S{1,80} (?<source>[^\s:[]{1,80})\[\d+\]: ?`,
    unique: true,
    example: '2026-01-02T03:04:05+01:00 web shop[812]: the cart is empty',
  },
  {
    writer: 'syslog',
    start: String.raw`<\d{1,3}>1 \S{1,40} \S{1,80} (?<source>\S{1,80}) \S{1,40} \S{1,40} (?:-|\[[^\]\n]{0,200}\]) ?`,
    unique: true,
    example: '<11>1 2026-01-02T03:04:05Z web shop 812 - - the cart is empty',
  },
  // The replica number (`web-1 | `) identifies a container; a bare word before a bar could be a table cell.
  {
    writer: 'compose',
    start: String.raw`(?<source>[A-Za-z][\w.-]{0,80}[-_]\d{1,3})\s*\| ?`,
    unique: true,
    not: /^LL? *\|/,
    example: 'api-1  | the cart is empty',
  },
  {
    writer: 'compose',
    start: String.raw`(?<source>[A-Za-z][\w.-]{0,80})\s*\| ?`,
    not: /^LL? *\|/,
    example: 'api-1  | the cart is empty',
  },
  {
    writer: 'pm2',
    start: String.raw`(?<source>\d{1,3}\|[\w.-]{1,60}|PM2)\s*\| ?`,
    unique: true,
    example: '0|shop  | the cart is empty',
  },
  // Timed lines (`#8 1.234 `) are mixed with step headings, which have no time: `#8 [4/5] RUN npm ci`.
  {
    writer: 'buildkit',
    start: String.raw`#(?<source>\d{1,4}) \d{1,6}\.\d{1,3} ?`,
    unique: true,
    example: '#8 0.913 npm error',
  },
  // Dart numbers its stack frames in the same way, but pads the numbers.
  {
    writer: 'buildkit',
    start: String.raw`#\d{1,4} (?! {3})(?:\d+\.\d{1,3} ?|\[[^\]\d]{0,40}\d{1,4}\/\d{1,4}\] )?`,
    example: '#8 0.913 npm error',
  },
  {
    writer: 'buildkit',
    start: String.raw`(?:\d\.\d{3}|\d\d\.\d\d|\d{3,4}\.\d|\d\d\.\d{3})(?: (?=[ \t]*[^\s\d]*[A-Za-z×│╰])|$)`,
    unique: false,
    example: '0.912 npm error code EUSAGE',
  },
  {
    writer: 'ant',
    start: String.raw` {1,6}\[(?:exec|javac|java|junit)\] ?`,
    unique: true,
    example: '     [exec] Loading settings',
  },
  // Google Cloud Build.
  {
    writer: 'step',
    start: String.raw`Step #(?<source>\d{1,3})(?: - "[^"\n]{1,100}")?:(?: |$)`,
    unique: true,
    example:
      'Step #2 - "test": shop: /lib/x86_64-linux-gnu/libc.so.6: version `GLIBC_2.38\' not found (required by shop)',
  },
  { writer: 'vercel', start: 'Building: ', unique: true, example: 'Building: Error: shopUrl is required.' },
  {
    writer: 'dagger',
    start: String.raw`\d{1,5} +: \[[\d.]{1,8}s\] \| ?`,
    unique: true,
    example: '12  : [0.3s] | the cart is empty',
  },
  {
    writer: 'actions',
    start: String.raw`\ufeff?${DAY}T\d\d:\d\d:\d\d\.\d{6,9}Z(?: (?!\s*(?:ERROR|WARN|INFO|DEBUG|TRACE|FATAL)\b)|$)`,
    unique: true,
    example: '2026-02-16T20:18:59.2117693Z Post job cleanup.',
  },
  // The page of a job with "Show timestamps".
  {
    writer: 'actions',
    start: String.raw`${WEEKDAY}, \d\d ${MONTH} \d{4} ${CLOCK} GMT ?`,
    unique: true,
    example: 'Tue, 03 Feb 2026 17:06:39 GMT npm error code E404',
  },
  {
    writer: 'cloudflare',
    start: String.raw`${DAY}T\d\d:\d\d:\d\d\.\d{3,6}(?:Z|[+-]\d\d:\d\d)(?:\t(?!${LEVEL}\t)| ?$)`,
    unique: true,
    example: '2026-12-01T10:00:10.120+01:00\tTraceback (most recent call last):',
  },
  {
    writer: 'azure',
    start: String.raw`##\[(?<level>error|warning|debug)\]`,
    unique: false,
    example: "##[error]Bash exited with code '1'.",
  },
  {
    writer: 'teamcity',
    start: String.raw`\[\d\d:\d\d:\d\d\] ?(?<level>[EWFi])?:\s{0,2}(?:\[[^\]\n]{1,80}\] ?)?`,
    unique: true,
    example: '[02:00:00]E:\t [Step 2/3] the cart is empty',
  },
  {
    writer: 'teamcity',
    start: String.raw`\[\d\d:\d\d:\d\d\]\[[^\]\n]{1,80}\] ?`,
    unique: true,
    example: '[03:04:05][Step 2/3] the cart is empty',
  },
  // A worker of PHP-FPM, whose every line is logged as a warning.
  {
    writer: 'fpm',
    start: String.raw`\[\d\d-${MONTH}-\d{4} ${CLOCK}\] WARNING: \[pool \S{1,60}\] child \d{1,7} said into std\w{3}: "`,
    unique: true,
    after: /"$/,
    example:
      '[01-Dec-2026 10:00:10] WARNING: [pool www] child 21 said into stderr: "Traceback (most recent call last):"',
  },
  {
    writer: 'logger',
    start: String.raw`${STAMP} +${LOG_LEVEL} +\d{1,7} --- (?:\[[^\]\n]{0,60}\] ?){1,3}[\w.$/[\]-]{1,100} *: ?`,
    unique: true,
    example:
      '2026-01-02T03:04:05.123+01:00 ERROR 12345 --- [shop] [           main] com.shop.App                             : the cart is empty',
  },
  // NLog, spdlog, pino-pretty, Flask and Airflow.
  {
    writer: 'logger',
    start: String.raw`${STAMP}\|(?:\d{0,9}\|)?(?<level>${UPPER_LEVEL}|Trace|Debug|Info|Warn|Error|Fatal)\|[\w.+<>-]{0,200}\|`,
    unique: true,
    example: '2026-01-02 03:04:05.1234|ERROR|Shop.Cart|the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${DAY} ${CLOCK}\] \[[\w.-]{1,60}\] \[(?=[a-z])${LOG_LEVEL}\] `,
    unique: true,
    example: '[2026-01-02 03:04:05.123] [shop] [error] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${CLOCK}\] ${LOG_LEVEL} \((?:[\w@./-]{1,80}\/)?\d{1,7}(?: on [\w.-]{1,80})?\): `,
    unique: true,
    example: '[03:04:05.123] ERROR (shop/123): the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${STAMP}\] ${LOG_LEVEL} in \w{1,80}: `,
    unique: true,
    example: '[2026-01-02 03:04:05,123] ERROR in app: the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${DAY},?[T ]${CLOCK}${ZONE}\] \{[\w.]{1,80}:\d{1,6}\} ${LOG_LEVEL} - ?`,
    unique: true,
    example: '[2026-01-02, 03:04:05 UTC] {cart.py:12} ERROR - the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`[A-Z], \[${STAMP}(?: #\d+)?\] +${LOG_LEVEL} -- [^:\n]{0,60}: ?`,
    unique: true,
    example: 'E, [2026-01-02T03:04:05.123456 #12345] ERROR -- : the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${STAMP}: ${LOG_LEVEL}\/[\w-]{1,60}\] ?`,
    unique: true,
    example: '[2026-01-02 03:04:05,123: ERROR/MainProcess] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${STAMP} +${LOG_LEVEL} +[\w:.]{1,100}\] ?`,
    unique: true,
    example: '[2026-01-02T03:04:05Z ERROR shop::cart] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${STAMP}\] [\w-]{1,40}\.(?<level>[A-Z]{4,9}): `,
    unique: true,
    // Monolog appends two objects. JSON before them belongs to the message, and so does an error in them.
    after: / (?:\{(?!.{0,2000}"err(?:or)?":")"(?:(?!\} \{").){0,2000}\}|\[\]) (?:\{"(?:(?!\} \{").){0,400}\}|\[\])$/,
    example: '[2026-01-02T03:04:05.123456+00:00] app.ERROR: the cart is empty {"id":3} []',
  },
  {
    writer: 'logger',
    start: String.raw`${STAMP} \| ${LOG_LEVEL} *\| [\w.<>:$-]{1,120} - `,
    unique: true,
    example: '2026-01-02 03:04:05.123 | ERROR    | shop.cart:total:12 - the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`${STAMP} - [\w.$/-]{1,80} - ${LOG_LEVEL} - `,
    unique: true,
    example: '2026-01-02 03:04:05,123 - shop.cart - ERROR - the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`${STAMP} \[(?<level>[a-z]{4,9}) *\] (?:\d{1,9}#\d{1,9}: (?:\*\d{1,12} )?)?`,
    unique: true,
    example: '2026/01/02 03:04:05 [error] 123#123: the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[?${STAMP}\]? \[\d{1,7}\] \[${LOG_LEVEL}\] `,
    unique: true,
    example: '[2026-12-31 11:19:23 +0000] [342] [INFO] Using worker: sync',
  },
  {
    writer: 'logger',
    start: String.raw`${STAMP} +${LOG_LEVEL} (?:[\w:]{1,60}\{[^}\n]{0,200}\}:? ?){0,3}\w+(?:::\w+){1,8}: `,
    unique: true,
    example: '2026-01-02T03:04:05.123456Z ERROR shop::cart: the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`${STAMP}(?: \[id=\d{1,9}\])?\t${LOG_LEVEL}\t(?:\S{1,160}(?:\t|: )){0,2}`,
    unique: true,
    example: '2026-01-02T03:04:05.123Z\tERROR\tshop/main.go:12\tthe cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`${STAMP}\t(?:[\w-]{36}|undefined)\t${LOG_LEVEL}\t`,
    unique: true,
    example: '2026-01-02T03:04:05.123Z\tundefined\tERROR\tthe cart is empty',
  },
  {
    writer: 'chromium',
    start: String.raw`\[(?:\d{1,9}:){1,2}\d{4}\/\d{6}(?:\.\d{1,6})?:(?<level>[A-Z]{4,7})\d?:[\w./-]{1,200}(?:\(\d{1,6}\)|:\d{1,6})\] ?`,
    unique: true,
    example: '[11:11:1229/220001.123456:FATAL:zygote_host_impl_linux.cc(127)] No usable sandbox!',
  },
  // Flutter's engine.
  {
    writer: 'chromium',
    start: String.raw`\[(?:(?<level>ERROR|FATAL)|VERBOSE-\d):[\w./-]{1,200}\(\d{1,6}\)\] (?:Dart Error: )?`,
    unique: false,
    example: '[ERROR:flutter/runtime/dart_vm_initializer.cc(41)] the cart is empty',
  },
  {
    writer: 'klog',
    start: String.raw`(?<level>[IWEF])\d{4}(?:\d{4})? \d\d:\d\d:\d\d\.\d{6} +\d{1,9} [\w./-]{1,80}:\d{1,6}\] ?`,
    unique: true,
    example: 'E0102 03:04:05.123456   12345 main.go:12] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[${WEEKDAY} ${MONTH} \d\d ${CLOCK} \d{4}\] \[(?:\w{1,30}:)?(?<level>\w{1,10})\] (?:\[pid [^\]\n]{1,60}\] )?(?:\[client [^\]\n]{1,60}\] )?(?:AH\d{5}: )?`,
    unique: true,
    example: '[Fri Jan 02 03:04:05.123456 2026] [php:error] [pid 812] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[\d\d-${MONTH}-\d{4} ${CLOCK} [A-Z][\w/]{1,40}\] `,
    unique: true,
    example: '[02-Jan-2026 03:04:05 UTC] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\d\d-${MONTH}-\d{4} ${CLOCK} ${LOG_LEVEL}(?: \[[^\]\n]{1,60}\])?(?: [\w.$]{1,160})? `,
    unique: true,
    example: '02-Jan-2026 03:04:05.123 SEVERE [main] com.shop.Cart.total the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\d{1,7}:[XCSM] \d\d ${MONTH} \d{4} ${CLOCK} (?<level>[-.*#]) `,
    unique: true,
    example: '1:M 02 Jan 2026 03:04:05.123 # the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[Nest\] \d{1,7} +- [\d/., :-]{8,30}(?:[AP]M)? +${LOG_LEVEL} (?:\[[\w ]{1,60}\] )?`,
    unique: true,
    example: '[Nest] 812  - 01/02/2026, 3:04:05 AM   ERROR [Cart] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\[?${CLOCK} (?<level>[A-Z]{3}|${UPPER_LEVEL})\]:? `,
    unique: true,
    example: '[03:04:05 ERR] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`${CLOCK}${THREAD} +\[?(?<level>${LEVEL})\]? (?:[\w.$]{1,100}(?<!Error|Exception) +-{1,2}(?: |$))?`,
    unique: true,
    example: '03:04:05.123 [error] the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`\d\d-\d\d ${CLOCK} +\d{1,7} +\d{1,7} (?<level>[VDIWEF]) [\w.$:/-]{1,60} *: ?`,
    unique: true,
    example: '01-02 03:04:05.123   812   812 E Shop: the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`(?<level>[VDIWEF])\/[\w.$-]{1,60} *\( *\d{1,7}\): ?`,
    unique: true,
    example: 'I/flutter ( 4321): Traceback (most recent call last):',
  },
  // Logcat in Android Studio.
  {
    writer: 'logger',
    start: String.raw`${ANY_STAMP} +\d{1,7}-\d{1,7}(?:\/\S{1,100}| +\S{1,60} +\S{1,100}) +(?<level>[VDIWEF])(?:\/[\w.$-]{1,60}: |  | $)`,
    unique: true,
    example: '2026-01-02 03:04:05.678 1234-1250/com.example.shop I/Scales: cache not found, starting empty',
  },
  // Any other order of time, level and names, with any separators. `TIME [LEVEL] message` and `TIME LEVEL message`
  // are left to a later pattern, which keeps the brackets and the indentation of the message.
  {
    writer: 'logger',
    start: String.raw`(?!\[?${STAMP}\]?:? (?:\[${LEVEL}\] |${UPPER_LEVEL} (?!${NAMED})))\[?${ANY_STAMP}\]?(?:${GAP}${FIELD}){0,4}?${GAP}[[<]?${RECORD_LEVEL}${AFTER_LEVEL}`,
    unique: true,
    example: '2026-01-02 03:04:05 ERROR (mysql) Connection timeout',
  },
  // The level before the time: vLLM, ROS, ESP-IDF.
  {
    writer: 'logger',
    start: String.raw`\[?(?<level>${UPPER_LEVEL}|[EWID])\]? (?:${ANY_STAMP} \[?[\w./-]{1,80}:\d{1,6}\]|\[\d{10}\.\d{3,9}(?:, [\d.]{1,24})?\](?: \[[\w./-]{1,80}\])?:|\(\d{1,10}\)(?= [\w.:-]{1,60}: )) ?`,
    unique: true,
    example: 'I (1234) scales: cache not found, starting empty',
  },
  // A level in brackets is kept, because build tools label their own errors that way.
  {
    writer: 'logger',
    start: String.raw`\[?${STAMP}\]?:?(?:${THREAD} +${LOG_LEVEL}:?)?${NAME}(?: |$|(?=\[))`,
    unique: true,
    example: '2026/01/02 03:04:05 the cart is empty',
  },
  {
    writer: 'netlify',
    start: String.raw`\d{1,2}:\d\d:\d\d [AP]M: ?`,
    unique: true,
    example: '3:04:05 AM: the cart is empty',
  },
  {
    writer: 'clock',
    start: String.raw`\[?\d\d:\d\d:\d\d(?:[.,]\d{1,6})?\]?:? `,
    example: '[03:04:05 ERR] the cart is empty',
  },
  {
    writer: 'clock',
    start: String.raw`(?:\d{1,2}:\d\d:\d\d [AP]M|\[\d\d:\d\d:\d\d\]) (?=\[|\w+:)`,
    unique: false,
    example: '[10:00:01] Error: no such task: styles',
  },
  {
    writer: 'logger',
    start: String.raw`\d{1,2}:\d\d[AP]M (?<level>[A-Z]{3}) `,
    unique: true,
    example: '3:04AM ERR the cart is empty',
  },
  {
    writer: 'logger',
    start: String.raw`(?<level>ERRO|WARN|INFO|DEBU|FATA|PANI|TRAC)\[(?:\d{4}|${STAMP})\] `,
    unique: true,
    example: 'WARN[0000] compose.yml: the attribute `version` is obsolete, it will be ignored, please remove it',
  },
  {
    writer: 'logger',
    start: String.raw`(?<level>ERROR: {4}|INFO: {5}|WARNING: {2}|DEBUG: {4})(?! )`,
    unique: true,
    example:
      "ERROR:    [Errno 48] error while attempting to bind on address ('0.0.0.0', 8123): address already in use",
  },
  {
    writer: 'logger',
    start: String.raw`(?<level>TRACE|DEBUG|INFO|WARNING|ERROR|CRITICAL):[a-zA-Z_][\w.]{0,80}:`,
    unique: true,
    not: /^\w+:\w*(?:Error|Exception):/,
    example: 'ERROR:root:job failed',
  },
  {
    writer: 'turbo',
    start: String.raw`(?<source>@?[A-Za-z][\w@./-]{0,80}:[A-Za-z][\w-]{0,40}(?::[\w-]{1,40})?):(?: |$)`,
    not: /^(?:\w+(?:Error|Exception)|(?:error|warning|fatal):\w+):/i,
    example: 'web:build: the cart is empty',
  },
  {
    writer: 'pnpm',
    start: String.raw`(?<source>(?:\.|[\w.-]{1,60}\/[@\w./-]{1,100}) ${SCRIPTS}(?::[\w-]+)*)[:$](?: |$)`,
    unique: true,
    example: 'packages/web build: the cart is empty',
  },
  {
    writer: 'pnpm',
    start: String.raw`(?<source>[@\w./-]{1,100} ${SCRIPTS}(?::[\w-]+)*)[:$](?: |$)`,
    example: 'packages/web build: the cart is empty',
  },
  // act adds a bar after `[workflow/job]`. A tag before a message without names stays, as the only sign of what
  // failed: `[Redis] Error: Connection timeout`.
  {
    writer: 'bracket',
    start: String.raw`\[(?<source>[a-zA-Z@][\w@./: -]{0,60})\]:?(?:(?<=\/.{1,61}) {3}\| ?| |$)`,
    not: new RegExp(
      String.raw`^\[(?:[A-Z_]+|[a-z]+: .*|(?:plugin|vite):.*|${FFMPEG_TAG}|Err|error|warn(?:ing)?|info|debug|fatal)\]|^\[[A-Z]\w{1,19}\] \w{0,40}[Ee]rror: [A-Za-z .]{1,80}$`,
    ),
    example: '[lint:go] \treturn total',
  },
  { writer: 'bracket', start: String.raw`\[(?<source>\d{1,3})\] `, example: '[1] bootstrap checks failed,' },
  // CTest's number of a test. One of three digits could be an HTTP status.
  { writer: 'ctest', start: String.raw`(?<source>\d{1,2}):(?: |$)`, example: '3: npm error code E404' },
]
