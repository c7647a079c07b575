import { anyOf } from '../../common/index.ts'

/* Lines and messages that look like errors, but do not say why a run failed. */

/** Log lines at a quiet level. */
export const QUIET = anyOf([
  /^\W{0,3}(?:\S{0,40} )?(?:DEBUG|INFO|TRACE|NOTICE)\b/,
  // A message may begin with such a word: "Error: debug build is not supported".
  /^(?!(?:\w{0,40}(?:[Ee]rror|Exception)|ERROR|fatal|panic): [a-z]+ [a-z])\W{0,3}(?:\S{0,40} )?(?:debug|info|trace|notice)\b/,
])
/** Passing tests and progress. */
export const PASSING = anyOf(
  [
    // Tests
    /[✓✔√✅•·]|ok \d|PASS\b|\[\s*OK|\d+ passing|(?:Expected Fail|Unexpected Pass|Fail|Timeout): {2,20}\d{1,6} *$/,
    /running \d|test result: ok|\* (?:test|doctest|property) .* \([\d.]+m?s\)|test \S+ \.\.\. ok$/,
    /Scenario(?: Outline)?: |(?:Given|When|Then|And|But) .{1,300} # \S{1,200}:\d+$/,
    /\S{1,4} \S.{2,300} {2}\d{1,5}\.\d\ds$|\S.{0,300}?(?:\.{3} |: {2,200})(?:OK|ok|[Pp]assed|skipped)\b/,
    /=== (?:RUN|PAUSE|CONT|NAME) |--- (?:PASS|SKIP): |ok {2}\t|\? {3}\t|SKIPPED \[\d|\S{1,300}\.py::.{1,400} PASSED\b/,
    /Start {1,4}\d{1,5}: \S|\d{1,5}\/\d{1,5} Test {1,4}#.{1,300}\. {2,4}Passed |Total Test time |\S{1,300}:\d{1,7}:\w{1,300}:PASS$/,
    // Tables of coverage
    /\S.{0,200}?(?:\| {1,12}[\d.]{1,6} ){4}\||\S{1,300}(?: {2,200}\d{1,7}){2,4} {1,20}[\d.]{1,6}%/,
    // Builds
    /checking (?!.*error: ).{1,200}\.\.\. |\[\d+\/\d+\]|Compiling|Finished|Running(?! error| as .{1,80} not )/,
    // Downloads and installations
    /[0-9a-f]{12}: [A-Z]|debconf: (?!DbDriver)|npm (?:warn|WARN|http)|Get:\d|Setting up|Unpacking|Downloading|go: (?:downloading|extracting|finding) /,
    /\S{1,200} is already the newest version|\(\d{1,4}\/\d{1,4}\) Installing |OK: \d{1,6} MiB in |\S{1,200}: Pulling from |Digest: sha256:|Status: Downloaded newer /,
    /Requirement already (?:satisfied|up-to-date)|Skipping task '|[━╸╺]{4,200} {1,40}[\d.]{1,8}\//,
    /(?:\S{1,200} {1,80}\| )?Progress: resolved \d|Packages: [+-]\d|[+-]{3,200}$|Lockfile is up to date|Scope: (?:all )?\d/,
    /\S{1,300}: Running \w{1,20} script[.,]|└─ (?:Done|Failed) in \d/,
    // Comments and lists
    /# |--? (?!error |(?:[A-Z]\w{0,40})?Error: )/,
  ],
  { before: /^\s*/ },
)

/** Lines that package managers, CI services and prompts print around a program's output. */
export const RUNNER_OUTPUT = anyOf(
  [
    // Prompts and echoed commands
    /(?:PS )?(?:[A-Z]:|~)\\[^>\n]{0,200}>|PS ~>|[❯➜] /,
    /[\w.-]{1,60}@[\w.-]{1,60}[ :][^$#%\n]{0,200}[$#%] |\$ \S|% [a-z.]|\+{1,8} \S|#!\//,
    // The times that `time` prints in Bash and Zsh
    /(?:real|user|sys)\s{1,8}(?:\d{1,4}m)?\d{1,5}[.,]\d{2,3}s?$|.{1,200} \d{1,4}% cpu [\d:.,]{1,12} total$/,
    // npm and its scripts
    /> \S{1,100}@\d\S* \S|> (?:node|nx|npm|yarn|pnpm|\.\/|sh|bash|cross-env|tsc|vite|jest) ?|npm (?:error|ERR!)/,
    // The end of a session
    /(?:Shared c|C)onnection to \S{1,200} closed\.$|Press any key to | \* {2}Terminal will be reused|Execution halted$/,
    // Task runners
    /yarn run v\d|task: \[|nox > (?:Running|\.\/)|✨ Pixi task|\[[\w:-]{1,60}\] \$ |[\w.-]{1,80}: commands\[\d|cache (?:miss|hit), /,
    /\.\/[\w./-]{1,200}(?: -\S{1,200}){0,8}$|Tasks: TOP => |\(See full trace /,
    // Git
    /HEAD is now at |(?:Switched to|Reset) branch |\s?[*+-] \[new /,
    // CI services
    /Prepare all required actions|Cache (?:is )?not found|\[Pipeline\]|Run \S/,
    /Task {2,}:|Generating script|Starting Command|CircleCI received|Executing "|\/\/ stage/,
    /Exited with|Started |travis_(?:fold|time):|Cleaning up project directory|info Visit https/,
    // Build tools
    /Starting a Gradle Daemon|Calculating task graph |\d+ actionable tasks?|\* Try:|\* What went wrong/,
    /(?:> )?Run with --|> (?:Task :|Process )|[*>] Get more help|Use --(?:sandbox_debug|verbose_failures)/,
    /(?:make|ninja)(?:\[\d+\])?: (?:Entering|Leaving) directory|[Oo]pen(?:jdk|JDK) |Hint: run the command/,
    /\(\d+ failures?\)$/,
    // Docker
    /Sending build context |Step \d{1,4}\/\d{1,4} : | ---> (?:Running in |Using cache|[\da-f]{12}$)|Removing intermediate container /,
    /\[\+\] (?:Building|Running) |Attaching to| => | > \[.{1,8000}:$|\S{0,200}[Dd]ockerfile\S{0,40}:\d{1,6}$/,
    /(?:#\d{1,4} )?(?:DONE [\d.]{1,8}s$|CACHED$|building with "|transferring \w{1,12}: )|#\d{1,4} \[| ?\d{1,3} warnings? found \(use docker /,
    / ?✘ Container \S{1,200} {1,300}Error {1,300}[\d.]{1,8}s {0,8}$/,
    // pytest's heading
    /platform \w{1,20} -- Python |rootdir: |plugins: |asyncio: mode=/,
    // Rules and the ends of blocks
    /={10}|—{6}|-{6,}|[})]|\[?End of/,
  ],
  { before: /^/ },
)

/** Statistics and native frames that V8 prints when it crashes. They differ on every run. */
export const CRASH_DUMP =
  /^(?:<--- |----- Native stack trace| ?\d{1,3}: 0x[\da-f]| ?\S{0,20}\[\d{1,8}:0x[\da-f]{1,16}\] {1,12}\d)/
/** A row of `gh pr checks`: the state of a job, without its cause. */
export const CHECK_ROW = /^[^\t]{1,200}\t(?:pass|fail|pending|skipping)\t/
/** A failure that begins like progress or like a quiet line: `Downloading x failed: 404`, `docker info failed: …`. */
export const FAILED_ACTION =
  /^(?:[A-Z][a-z]{2,20}|[a-z]{2,20} (?:info|debug|trace))(?: \S{1,200}){0,4} (?:failed|with error): +\S{1,200} \S/

/** Complaints that programs print when they succeed too. One is the error of a text only if there is no other. */
export const ROUTINE = [
  // Shells, terminals and system packages
  'sudo: unable to resolve host',
  'Cannot set LC_\\w+ to default locale',
  'cannot set terminal process group',
  'ttyname failed',
  'no version information available',
  'from LD_PRELOAD cannot be preloaded',
  'invoke-rc\\.d: ',
  'debconf: \\(',
  "'/etc/ssl/certs/java/cacerts' for reading",
  'gpg: (?:Good signature|key \\w+: .*(?:not changed|not checked))',
  'unable to re-open stdin',
  'Ignoring unknown extended header keyword',
  'Permanently added ',
  "'credential-[\\w-]+' is not a git command",
  'X11 forwarding request failed',
  'Shell cwd was reset',
  // Graphics and sound on a server
  'libva error: ',
  'Fontconfig error: ',
  'Gtk-Message: ',
  'ALSA lib ',
  'Failed to connect to the bus',
  // Databases, containers and clusters
  'Using a password on the command line',
  'could not change directory to ',
  'Unable to find image \\S+ locally',
  "couldn't get resource list for ",
  // Runtimes and libraries
  'Test code or tested code (?:removed|did not remove)',
  'ExperimentalWarning: ',
  'would block \\(IO::E',
  'SLF4J: Failed to load class',
  'Log4j2? could not find a logging',
  'Unable to register cu\\w+ factory',
  'Could not find TensorRT',
  'Failed to hardlink files',
  'Deprecated Gradle features were used',
  'Defaulting to user installation',
  '(?:Manifest|Podfile)\\.lock: No such file',
  'Sentry is attempting to send',
  'ignoring const \\w+& while preparing to exit',
  'Could not connect to debugging client',
  'because its extensions are not built',
  '(?:in use|leaked) at exit',
]

/** Messages that follow from an earlier error. */
export const CASCADE =
  /^(?:current transaction is aborted|cannot continue (?:due to|because of) (?:earlier|previous)|skipped (?:due to|because of) (?:earlier|previous)|aborting due to|too many errors|compilation aborted|dependency (?:failed|job failed)|dependenc(?:y|ies) [‘'].{1,400} (?:is|are) not available for package|previous errors? |(?:\d+ dependencies of derivation|Cannot build) '\S{1,300}\.drv'|Invariant Violation: (?:Module AppRegistry is not|"\w{1,80}" has not been) |(?:Failed to fetch|Load failed|Network ?Error(?: when attempting to fetch resource)?)\.?$|called .{1,80} PoisonError)/i
/** Messages that report a failure without its cause: `exited with code 1`, `build failed`. */
export const SYMPTOM = anyOf(
  [
    // The end of a process
    /exit(?:ed)? (?:with )?(?:an? )?(?:non-?zero )?(?:exit )?(?:code|status|error|\d)/,
    /(?:failed|finished) with (?:exit|error|\d+ error|non-zero)|nonzero exit/,
    /(?:invalid|unexpected|non-zero) (?:status|exit) code(?! http)|subprocess-exited/,
    /cannot (?:execute|run) (?!inside |with |as |.{0,80} (?:while|because) |this script)[^:]{0,80}/,
    /exited \(\d|return code (?:was|of)|^SIGTERM$|^execution of an external program failed/,
    /^exitcode '\d+': failure|exited with 'signal|did not exit normally/,
    // A clause or a long sentence before "aborting" gives the reason.
    /(?<![a-z], |connection )abort(?:ing(?<![^.]{40}\. [^.]{8,60})|ed)(?! because| due to timeout)/,
    // A failed build or step
    /(?:archive|build|bundling|command|linking|operation|run|step|job|task) (?:has )?(?:failed(?! because it )|was cancel)/,
    /^Build error:?$|^Execution failed for task|marked build as failure|^error applying plan|^(?:testing|update) failed/,
    /^\S{1,200}@\S{1,80} failed to resolve$|^Errors were encountered while/,
    /failed after [\d.]+ ?m?s|encountered errors? while|could not (?:compile|build wheels)|intermediate artifacts can be found/,
    /failed building wheel|^Failed to build '\S{1,200}' when .*|^running pod install|push rejected/,
    /^Couldn't start the build|^Failed to collect page data|^pub \w{1,12} failed \(\d{1,3}\)$/,
    /due to errors on dependencies|Plugin failed with status|^Job '.{1,80}' failed|^Failure - Main /,
    /^"build\.command" failed|-exec provisioner error|State: FAILED$/,
    // Summaries of tests and errors
    /(?:some|one or more) \S{0,12} ?(?:tests?|jobs?|errors?)|tests? (?:suites? )?failed/,
    /\b(?:found|logged) \d+ (?:error|problem|issue|warning)|(?<![.:]|port )\b\d+ failed\b(?!:| to )/,
    /passed\W{1,3}\d.{1,60}\bfailed\W{1,3}\d|^Failed \d+\/\d|errors? (?:occurred(?!.{1,200}\. (?!Read |See ).{36})|generated|found)/,
    /^Failed tests:$|errors have been logged|tests did not pass|\d chart\(s\) failed|^\d+ compilation errors?/,
    /^Failed \d+ (?:sub)?tests?\b|with \d+ failures?\b|" failed \d times\.$/,
    /tests unsuccessful|failures=\d+|\d (?:failure is|failures are) detected|Status: FAILURE/,
    // References to other output
    /^This error originates from|(?<=^\()Background on this error at: .*|see (?:root cause|the log) above.*/,
    /see the (?:compiler )?error output for details/,
    /(?:full|complete) log (?:file|of this run)(?:: \S+)?|^assumes that this means/,
    // Servers, their supervisors and their clients
    /waiting for file changes|(?:too many|no more|out of) retries|retrying in/,
    /^(?:server|client|transport) (?:disconnected|closed)|worker failed to boot|app failed to load/,
    /^Shutting down: Master|^Error handling request\b|too many unstable restarts|found in a dead state/,
    /bootstrap checks failed|Client unable to establish connection\.?$|^The service was stopped$/,
  ],
  { before: /\b/, flags: 'i' },
)
/** The end of a message that gives no reason. */
export const SYMPTOM_END =
  /(?:failures?|failed|(?:validation|unhandled|uncaught|unexpected) exception|\b(?:as|than|not) expected)[.:,]?$/i
/** Failures that are causes, although they give no reason: "Host key verification failed". */
export const NAMED_FAILURE =
  /\b(?:verification|authentication|authorization|handshake|constraint|link|network request) fail/i
/** A quoted name, a path, a number or an identifier. */
export const SPECIFIC = /['"`\u2018\u201c/\\_]|\w\.\w|[a-z][A-Z]|\d/

/** Messages in which a shell or a program reports how a process ended. */
export const EXITED =
  /\b(?:(?:exit(?:ed)?(?: with)?(?: exit| error)?|return) (?:code|status):?|exited with|^exit) \d+\W{0,4}$|^(?:Command failed|failed process)(?::| with (?:exit|status))|^assertion failed: .*(?:Command::new|\.success\(\)$)|^system .* failed: \d+$|^`(?:make|\S{1,300}\/configure)\b.*' failed$|^(?:Aborted|Trace\/breakpoint trap)$/

/** Root causes that say less than the exception around them: a library's own lookup, or a connection without its address. */
export const BARE_CAUSE =
  /^KeyError: |^HTTP(?:Status)?Error: |^\w*: (?:$|Connection refused\b|\[Errno \d+\] (?:Connection (?:refused|reset|timed out)|Broken pipe)|\[WinError 100(?:54|60|61)\]|(?:The read operation )?timed out$|operation timed out for an unknown|error[=:] ?(?:2|13)\b)/

/** Openings of sentences that explain an error or give advice. */
export const ADVICE =
  /^(?:In case |This (?:usually |often |can |may |might )?(?:happen|occur|mean|is (?:likely|probably|usually|because))|The reason|For more |Note that |Please |See |Make sure |Ensure |Check |Try |You (?:can|may|might|need|should|must) |If you )/
/** Source excerpts, and places without a message: frames of Ruby and Python, and the file above a bundler's error. */
export const SOURCE =
  /^\s*(?:(?:> )?\d{1,6} [|│] |\S{1,300}:\d{1,7}:in [`'][^\n]{0,200}$|File "[^"\n]{1,300}", line \S{1,10}, in \S{1,200}$|error\s{1,4}in \.{1,2}\/)/i
/** A source excerpt in the style of rustc, with its location, bars and line numbers. */
export const EXCERPT = /^\s+(?:--> |[┌╭└]─+ ?\[?\S+:\d|[│|╷╵](?: |$))|^\s*\d{1,6} [│|](?: |$)/

/** Decoration before a message: source locations, progress bars, symbols and labels. */
export const DECORATION =
  /^(?:(?:VM\d{1,6}|\(index\)|[\w.-]{1,80}\.m?js)(?::\d{1,7}){1,2} (?=[A-Z])|[^\s:]{1,300}\.[a-z]\w{0,7}:\d{1,7}:\d{1,7}: ?(?=\S)|[^|\n]{0,60}\d{1,3}%\|[^|\n]{0,80}\| [^\]\n]{1,80}\]|- (?=error )|│ (?=Error: )|::error(?: [^:]{1,200})?::|[>⨯×▸✖✗❌•|*-]\ufe0f? {1,3}|\[(?!Errno |WinError )(?:[\w ]{1,20}|[a-z]\w{0,40}(?:\.\w{1,40}){1,6})\] (?=\S)|\(\w{1,20}\) {1,2}(?=ERROR |Error: )|\([A-Z][a-zA-Z]{4,40}\) (?=[A-Z])|(?:ERROR|WARNING:|[Ee]rror:|Caused by:|Unhandled [Ee]xception:|Uncaught(?: \(in promise\))?(?= Error: )|\(Xcode\):) {1,2}(?=\S))+/
/** A program's preamble to an error that it passes on: `Error running query: `, `SQLSTATE[HY000] [2002] `. */
export const PREAMBLE =
  /^(?:(?:.{0,80}?[ :])?SQLSTATE\[\w{5}\](?:: [^:]{3,60}:| \[\d{1,5}\])(?: \d{1,4} )?(?: ?(?:FATAL|ERROR):)?|(?:(?:An? )?(?:(?:unexpected|internal|unknown|fatal|unhandled|uncaught) )?(?:error|exception)(?: (?:has occurred|occurred|message|running|executing|while|during|in|from|when|processing|was)\b[^:]{0,60})?|.{0,60}\braised exception|.{0,60}\b(?<!constraint )failed(?: with(?: error)?)?|(?:failed|unable|could not|cannot) (?:to )?(?:establish|connect|run|execute|initiali[sz]e|start|create|open|load|process|perform|complete|get|fetch)\b(?! '\w{1,60}' on ')(?:[^:[`]|`[^`:]{1,60}`){0,60}|invalid \S{1,80} invocation|.{0,600}?, api error \w{3,60}):(?![/\\\w])) *(?=\S)/i
/** Text after a message: an opening brace, or the type or SQLSTATE in parentheses. */
export const TRAILER = /(?: ?\{| \((?:SQLSTATE \w{5}|(?:[A-Z]\w*::)?[A-Z]\w*(?:Error|Exception|NotFound))\))$/

/** Words of a complaint. Progress reports and prose have them too, so they count only at the end of a failed run. */
export const COMPLAINT = anyOf(
  [
    /no|not|never|nothing|must|should|lacks?|\w{1,8}n['’]t|expect(?:ed|ing)|too [a-z]+|out of|(?:older|larger) than/,
    /bad|wrong|broken|malformed|busy|(?:b|dead)?locked|forbidden|closed|lost|stuck|errors?/,
    /in(?:correct|consistent|sufficient|complete)|un(?:authori[sz]ed|available|safe|successful|resolved)/,
    /(?:refus|violat|exhaust|overflow|exceed|crash|terminat)[a-z]{0,4}/,
  ],
  { before: /(?<![\w/.$-])/, after: /(?![\w/-])/, flags: 'i' },
)
/** Good news in such words, commands, advice, and indented details. */
export const NO_COMPLAINT = anyOf(
  [
    /\b(?:no|0) (?:\w+ ){0,2}(?:changes|errors?|issues|problems|warnings|vulnerabilities|broken|updates)\b/,
    /^No [\w ]{1,40} to \w+(?: \w+)?\.?$|^Success|successfully\b|\bnot upgraded|\bpassed\b|\bskipping\b/,
    /^\s|^(?:echo|sudo|hint:|note:) |\$[({]|^To \w+ .{0,200}, |\berrors: 0/,
  ],
  { flags: 'i' },
)
