import { LEVEL } from './log-level.ts'

/**
 * A prefix that a log collector or logger puts before each line. Named groups: `level`, and `source` when the output
 * of several programs is interleaved. Every pattern is anchored and bounded.
 */
export interface Shape {
  readonly layer: string
  readonly pattern: RegExp
  /**
   * True if only collectors and loggers write this prefix, so it is safe to remove from any line. Other prefixes must
   * appear on most lines. `'line'` is for a prefix that marks individual lines.
   */
  readonly unique?: boolean | 'line'
  /** Lines that match the pattern but are content. */
  readonly not?: RegExp
  /** The shorter prefix of the further lines of a message. */
  readonly further?: RegExp
  /** Text that the same logger adds after the line. */
  readonly after?: RegExp
}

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

const shape = (layer: string, pattern: string, more: Partial<Shape> = {}): Shape => ({
  layer,
  pattern: new RegExp(pattern),
  ...more,
})
const unique = (layer: string, pattern: string, more: Partial<Shape> = {}): Shape =>
  shape(layer, `^${pattern}`, { unique: true, ...more })

/** The inside of a tag that FFmpeg puts before a line, which is no prefix: `[libx264 @ 0x55919608b640]`. */
export const FFMPEG_TAG = String.raw`[^\]\n]{1,80} @ (?:0x[\da-f]{6,16}|[\da-f]{8,16})`

/** All shapes: collectors before loggers, longer before shorter ones. */
export const SHAPES: readonly Shape[] = [
  shape('quote', '^> ?', { not: /^> (?:[@\w./-]+@\d|Task :|nx run )/ }),
  // R's reprex marks the output among the code.
  unique('quote', '#>(?: |$)'),
  // Build output that a server such as Heroku's sends back during `git push`.
  unique('push', 'remote: (?: {7}|(?=-{5}> | !|E: |debconf: ))', { further: /^remote:$/ }),
  // A line that also ends in a bar is a table row.
  shape('quote', String.raw`^\|(?: |$)`, { not: /^\|.{1,400}\|\s*$/ }),
  unique('flutter', String.raw`\[(?: {5,9}| {1,7}\+\d{1,6} ms)\] ?`),
  unique('npm-debug', String.raw`\d{1,6} (?<level>silly|verbose|info|http|timing|notice|warn|error) (?!in [\d.]+s)`),
  unique('gh-run', String.raw`[^\t]{1,120}\t[^\t]{1,120}\t\ufeff?${DAY}T${CLOCK}Z ?`, {
    further: /^[^\t]{1,120}\t[^\t]{1,120}(?:\t|$)/,
  }),
  // GitHub and Azure write seven decimals. A word such as `ERROR:` after them belongs to the program.
  unique('gh-run', String.raw`${DAY}T\d\d:\d\d:\d\d\.\d{7}Z(?: |$)`),
  unique('k8s', String.raw`${DAY}T\d\d:\d\d:\d\d\.\d+(?:Z|[+-]\d\d:\d\d) std(?:out|err) [FP] ?`),
  unique('gitlab', String.raw`${DAY}T\d\d:\d\d:\d\d\.\d{6}Z \d\d[OE][ +]?`),
  unique('heroku', String.raw`${DAY}T${CLOCK}${ZONE} (?<source>(?:app|heroku)\[[\w.-]{1,60}\]): ?`),
  unique(
    'fly',
    String.raw`${DAY}T${CLOCK}Z? (?<source>(?:app|runner|proxy)\[[\da-f]{8,20}\]) [a-z]{3} \[[a-z]{4,7}\] ?`,
  ),
  unique('provisioner', String.raw`(?<source>[\w.[\]"-]{3,200}) \((?:local|remote)-exec\): ?`),
  // Workers of Ray and vLLM.
  unique('worker', String.raw`\((?<source>\w{1,80} pid=\d{1,8})(?:, ip=[\d.]{7,15})?\) ?`),
  // Vagrant's machine, or Packer's builder.
  unique(
    'provisioner',
    String.raw` {4}(?:default|(?:[a-z]{3,20}-(?:ebs|arm|iso|clone)|googlecompute|qemu)\.[\w-]{1,60}): `,
  ),
  unique('nix', String.raw` {7}>(?: |$)`),
  unique(
    'journal',
    String.raw`${MONTH} [ \d]\d \d\d:\d\d:\d\d(?:\.\d+)? \S{1,80} (?<source>[^\s:[]{1,80})(?:\[\d+\])?: ?`,
  ),
  unique('journal', String.raw`${DAY}T[\d:.]{8,20}(?:Z|[+-]\d\d:?\d\d) \S{1,80} (?<source>[^\s:[]{1,80})\[\d+\]: ?`),
  unique(
    'syslog',
    String.raw`<\d{1,3}>1 \S{1,40} \S{1,80} (?<source>\S{1,80}) \S{1,40} \S{1,40} (?:-|\[[^\]\n]{0,200}\]) ?`,
  ),
  // The replica number (`web-1 | `) identifies a container; a bare word before a bar could be a table cell.
  unique('compose', String.raw`(?<source>[A-Za-z][\w.-]{0,80}[-_]\d{1,3})\s*\| ?`, { not: /^LL? *\|/ }),
  shape('compose', String.raw`^(?<source>[A-Za-z][\w.-]{0,80})\s*\| ?`, { not: /^LL? *\|/ }),
  unique('pm2', String.raw`(?<source>\d{1,3}\|[\w.-]{1,60}|PM2)\s*\| ?`),
  // Timed lines (`#8 1.234 `) are mixed with step headings, which have no time: `#8 [4/5] RUN npm ci`.
  unique('buildkit', String.raw`#(?<source>\d{1,4}) \d{1,6}\.\d{1,3} ?`),
  // Dart numbers its stack frames in the same way, but pads the numbers.
  shape('buildkit', String.raw`^#\d{1,4} (?! {3})(?:\d+\.\d{1,3} ?|\[[^\]\d]{0,40}\d{1,4}\/\d{1,4}\] )?`),
  unique('buildkit', String.raw`(?:\d\.\d{3}|\d\d\.\d\d|\d{3,4}\.\d|\d\d\.\d{3})(?: (?= *[^\s\d]*[A-Za-z×│╰])|$)`, {
    unique: 'line',
  }),
  unique('ant', String.raw` {1,6}\[(?:exec|javac|java|junit)\] ?`),
  // Google Cloud Build.
  unique('step', String.raw`Step #(?<source>\d{1,3})(?: - "[^"\n]{1,100}")?:(?: |$)`),
  unique('vercel', 'Building: '),
  unique('dagger', String.raw`\d{1,5} +: \[[\d.]{1,8}s\] \| ?`),
  unique(
    'actions',
    String.raw`\ufeff?${DAY}T\d\d:\d\d:\d\d\.\d{6,9}Z(?: (?!\s*(?:ERROR|WARN|INFO|DEBUG|TRACE|FATAL)\b)|$)`,
  ),
  // The page of a job with "Show timestamps".
  unique('actions', String.raw`${WEEKDAY}, \d\d ${MONTH} \d{4} ${CLOCK} GMT ?`),
  unique('cloudflare', String.raw`${DAY}T\d\d:\d\d:\d\d\.\d{3,6}(?:Z|[+-]\d\d:\d\d)(?:\t(?!${LEVEL}\t)| ?$)`),
  unique('azure', String.raw`##\[(?<level>error|warning|debug)\]`, { unique: 'line' }),
  unique('teamcity', String.raw`\[\d\d:\d\d:\d\d\] ?(?<level>[EWFi])?:\s{0,2}(?:\[[^\]\n]{1,80}\] ?)?`),
  unique('teamcity', String.raw`\[\d\d:\d\d:\d\d\]\[[^\]\n]{1,80}\] ?`),
  // A worker of PHP-FPM, whose every line is logged as a warning.
  unique(
    'fpm',
    String.raw`\[\d\d-${MONTH}-\d{4} ${CLOCK}\] WARNING: \[pool \S{1,60}\] child \d{1,7} said into std\w{3}: "`,
    {
      after: /"$/,
    },
  ),
  ...loggers(),
  shape('turbo', String.raw`^(?<source>@?[A-Za-z][\w@./-]{0,80}:[A-Za-z][\w-]{0,40}(?::[\w-]{1,40})?):(?: |$)`, {
    not: /^(?:\w+(?:Error|Exception)|(?:error|warning|fatal):\w+):/i,
  }),
  unique('pnpm', String.raw`(?<source>(?:\.|[\w.-]{1,60}\/[@\w./-]{1,100}) ${SCRIPTS}(?::[\w-]+)*)[:$](?: |$)`),
  shape('pnpm', String.raw`^(?<source>[@\w./-]{1,100} ${SCRIPTS}(?::[\w-]+)*)[:$](?: |$)`),
  // act adds a bar after `[workflow/job]`. A tag before a message without names stays, as the only sign of what
  // failed: `[Redis] Error: Connection timeout`.
  shape('bracket', String.raw`^\[(?<source>[a-zA-Z@][\w@./: -]{0,60})\]:?(?:(?<=\/.{1,61}) {3}\| ?| |$)`, {
    not: new RegExp(
      String.raw`^\[(?:[A-Z_]+|[a-z]+: .*|(?:plugin|vite):.*|${FFMPEG_TAG}|Err|error|warn(?:ing)?|info|debug|fatal)\]|^\[[A-Z]\w{1,19}\] \w{0,40}[Ee]rror: [A-Za-z .]{1,80}$`,
    ),
  }),
  shape('bracket', String.raw`^\[(?<source>\d{1,3})\] `),
  // CTest's number of a test. One of three digits could be an HTTP status.
  shape('ctest', String.raw`^(?<source>\d{1,2}):(?: |$)`),
]

function loggers(): Shape[] {
  const thread = String.raw`(?: +\[(?!${LEVEL}\]|${FFMPEG_TAG})[^\]\n]{1,60}\]){0,2}`
  /** Thread and logger name after the level, separated from the message by a dash or colon: ` [main] com.a.App -`. */
  const name = String.raw`(?:(?: \[[\w. :/#-]{1,60}\])? +(?!${CMDLET})[\w.$-]{1,100}(?<!Error|Exception) +(?:-{1,2}|:)(?= |$))?`
  const gap = String.raw`(?: {0,8}[:|-] {0,2}| {1,8}|(?<=\])|(?=\[))`
  const bracketed = String.raw`\[(?!Errno |WinError |${FFMPEG_TAG})[^\]\n]{0,80}\]`
  const enclosed = String.raw`(?:${bracketed}|\([\w .:-]{1,60}\)|\{[\w-]{0,40}\})`
  /** A thread, a process or a logger. A plain word could be the start of the message. */
  const field = String.raw`(?:${enclosed}|\w{1,40}(?:[./-]\w{1,40}){1,8}(?![\w./-]))`
  /** The start of further fields after a level: a name in brackets, or a separator. */
  const named = String.raw` ?(?:\[\]|(?!\[${LEVEL}\])[[(][^\]\n]{0,80}?[a-z]|(?:[|:]|--?) )| {0,8}(?:\| )?[\w$-]{1,100}[.:][\w.$:-]{1,100} +[|-] |\w{1,100} +\| `
  /** Names after the level count only in or next to brackets, between colons, or before a dash or a bar. */
  const afterLevel = String.raw`(?: {0,8}[\]>]|:[a-z_][\w.]{0,80}(?=:[^\s/\d]))?(?:(?: {0,2}${enclosed})?? {0,2}${bracketed}(?: {0,2}${enclosed}){0,2})?(?:(?: {1,8}[|-])? {1,8}[\w.$:-]{1,100}(?<!Error|Exception|:)(?= {1,30}(?:[|:]|--?)(?: |$)))?(?: {0,30}(?:[|:]|--?)(?: |$)|[: ]|$)`
  return [
    unique(
      'logger',
      String.raw`${STAMP} +${LOG_LEVEL} +\d{1,7} --- (?:\[[^\]\n]{0,60}\] ?){1,3}[\w.$/[\]-]{1,100} *: ?`,
    ),
    // NLog, spdlog, pino-pretty, Flask and Airflow.
    unique(
      'logger',
      String.raw`${STAMP}\|(?:\d{0,9}\|)?(?<level>${UPPER_LEVEL}|Trace|Debug|Info|Warn|Error|Fatal)\|[\w.+<>-]{0,200}\|`,
    ),
    unique('logger', String.raw`\[${DAY} ${CLOCK}\] \[[\w.-]{1,60}\] \[(?=[a-z])${LOG_LEVEL}\] `),
    unique('logger', String.raw`\[${CLOCK}\] ${LOG_LEVEL} \((?:[\w@./-]{1,80}\/)?\d{1,7}(?: on [\w.-]{1,80})?\): `),
    unique('logger', String.raw`\[${STAMP}\] ${LOG_LEVEL} in \w{1,80}: `),
    unique('logger', String.raw`\[${DAY},?[T ]${CLOCK}${ZONE}\] \{[\w.]{1,80}:\d{1,6}\} ${LOG_LEVEL} - ?`),
    unique('logger', String.raw`[A-Z], \[${STAMP}(?: #\d+)?\] +${LOG_LEVEL} -- [^:\n]{0,60}: ?`),
    unique('logger', String.raw`\[${STAMP}: ${LOG_LEVEL}\/[\w-]{1,60}\] ?`),
    unique('logger', String.raw`\[${STAMP} +${LOG_LEVEL} +[\w:.]{1,100}\] ?`),
    unique('logger', String.raw`\[${STAMP}\] [\w-]{1,40}\.(?<level>[A-Z]{4,9}): `, {
      // Monolog appends two objects. JSON before them belongs to the message.
      after: / (?:\{"(?:(?!\} \{").){0,2000}\}|\[\]) (?:\{"(?:(?!\} \{").){0,400}\}|\[\])$/,
    }),
    unique('logger', String.raw`${STAMP} \| ${LOG_LEVEL} *\| [\w.<>:$-]{1,120} - `),
    unique('logger', String.raw`${STAMP} - [\w.$/-]{1,80} - ${LOG_LEVEL} - `),
    unique('logger', String.raw`${STAMP} \[(?<level>[a-z]{4,9}) *\] (?:\d{1,9}#\d{1,9}: (?:\*\d{1,12} )?)?`),
    unique('logger', String.raw`\[?${STAMP}\]? \[\d{1,7}\] \[${LOG_LEVEL}\] `),
    unique('logger', String.raw`${STAMP} +${LOG_LEVEL} (?:[\w:]{1,60}\{[^}\n]{0,200}\}:? ?){0,3}\w+(?:::\w+){1,8}: `),
    unique('logger', String.raw`${STAMP}(?: \[id=\d{1,9}\])?\t${LOG_LEVEL}\t(?:\S{1,160}(?:\t|: )){0,2}`),
    unique('logger', String.raw`${STAMP}\t(?:[\w-]{36}|undefined)\t${LOG_LEVEL}\t`),
    unique(
      'chromium',
      String.raw`\[(?:\d{1,9}:){1,2}\d{4}\/\d{6}(?:\.\d{1,6})?:(?<level>[A-Z]{4,7})\d?:[\w./-]{1,200}(?:\(\d{1,6}\)|:\d{1,6})\] ?`,
    ),
    // Flutter's engine.
    unique(
      'chromium',
      String.raw`\[(?:(?<level>ERROR|FATAL)|VERBOSE-\d):[\w./-]{1,200}\(\d{1,6}\)\] (?:Dart Error: )?`,
      {
        unique: 'line',
      },
    ),
    unique(
      'klog',
      String.raw`(?<level>[IWEF])\d{4}(?:\d{4})? \d\d:\d\d:\d\d\.\d{6} +\d{1,9} [\w./-]{1,80}:\d{1,6}\] ?`,
    ),
    unique(
      'logger',
      String.raw`\[${WEEKDAY} ${MONTH} \d\d ${CLOCK} \d{4}\] \[(?:\w{1,30}:)?(?<level>\w{1,10})\] (?:\[pid [^\]\n]{1,60}\] )?(?:\[client [^\]\n]{1,60}\] )?(?:AH\d{5}: )?`,
    ),
    unique('logger', String.raw`\[\d\d-${MONTH}-\d{4} ${CLOCK} [A-Z][\w/]{1,40}\] `),
    unique(
      'logger',
      String.raw`\d\d-${MONTH}-\d{4} ${CLOCK} ${LOG_LEVEL}(?: \[[^\]\n]{1,60}\])?(?: [\w.$]{1,160})? `,
    ),
    unique('logger', String.raw`\d{1,7}:[XCSM] \d\d ${MONTH} \d{4} ${CLOCK} (?<level>[-.*#]) `),
    unique('logger', String.raw`\[Nest\] \d{1,7} +- [\d/., :-]{8,30}(?:[AP]M)? +${LOG_LEVEL} (?:\[[\w ]{1,60}\] )?`),
    unique('logger', String.raw`\[?${CLOCK} (?<level>[A-Z]{3}|${UPPER_LEVEL})\]:? `),
    unique(
      'logger',
      String.raw`${CLOCK}${thread} +\[?(?<level>${LEVEL})\]? (?:[\w.$]{1,100}(?<!Error|Exception) +-{1,2}(?: |$))?`,
    ),
    unique('logger', String.raw`\d\d-\d\d ${CLOCK} +\d{1,7} +\d{1,7} (?<level>[VDIWEF]) [\w.$:/-]{1,60} *: ?`),
    unique('logger', String.raw`(?<level>[VDIWEF])\/[\w.$-]{1,60} *\( *\d{1,7}\): ?`),
    // Logcat in Android Studio.
    unique(
      'logger',
      String.raw`${ANY_STAMP} +\d{1,7}-\d{1,7}(?:\/\S{1,100}| +\S{1,60} +\S{1,100}) +(?<level>[VDIWEF])(?:\/[\w.$-]{1,60}: |  | $)`,
    ),
    // Any other order of time, level and names, with any separators. `TIME [LEVEL] message` and `TIME LEVEL message`
    // are left to a later pattern, which keeps the brackets and the indentation of the message.
    unique(
      'logger',
      String.raw`(?!\[?${STAMP}\]?:? (?:\[${LEVEL}\] |${UPPER_LEVEL} (?!${named})))\[?${ANY_STAMP}\]?(?:${gap}${field}){0,4}?${gap}[[<]?${RECORD_LEVEL}${afterLevel}`,
    ),
    // The level before the time: vLLM, ROS, ESP-IDF.
    unique(
      'logger',
      String.raw`\[?(?<level>${UPPER_LEVEL}|[EWID])\]? (?:${ANY_STAMP} \[?[\w./-]{1,80}:\d{1,6}\]|\[\d{10}\.\d{3,9}(?:, [\d.]{1,24})?\](?: \[[\w./-]{1,80}\])?:|\(\d{1,10}\)(?= [\w.:-]{1,60}: )) ?`,
    ),
    // A level in brackets is kept, because build tools label their own errors that way.
    unique('logger', String.raw`\[?${STAMP}\]?:?(?:${thread} +${LOG_LEVEL}:?)?${name}(?: |$|(?=\[))`),
    unique('netlify', String.raw`\d{1,2}:\d\d:\d\d [AP]M: ?`),
    shape('clock', String.raw`^\[?\d\d:\d\d:\d\d(?:[.,]\d{1,6})?\]?:? `),
    unique('clock', String.raw`(?:\d{1,2}:\d\d:\d\d [AP]M|\[\d\d:\d\d:\d\d\]) (?=\[|\w+:)`, { unique: 'line' }),
    unique('logger', String.raw`\d{1,2}:\d\d[AP]M (?<level>[A-Z]{3}) `),
    unique('logger', String.raw`(?<level>ERRO|WARN|INFO|DEBU|FATA|PANI|TRAC)\[(?:\d{4}|${STAMP})\] `),
    unique('logger', String.raw`(?<level>ERROR: {4}|INFO: {5}|WARNING: {2}|DEBUG: {4})(?! )`),
    unique('logger', String.raw`(?<level>TRACE|DEBUG|INFO|WARNING|ERROR|CRITICAL):[a-zA-Z_][\w.]{0,80}:`, {
      not: /^\w+:\w*(?:Error|Exception):/,
    }),
  ]
}
