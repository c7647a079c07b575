/* The lines of an exception of JavaScript, the JVM or .NET. */

const TYPE = String.raw`(?:[\w$]+\.)*[\w$]*(?:Error|Exception|Rejection|Warning)|(?:[a-z_]\w*\.)+[A-Z][\w$]*`
/** Prefixes before the type: `Uncaught `, `Exception in thread "main" `, `Caused by: `. */
const LEAD = String.raw`(?<lead>(?:\(node:\d+\) (?:UnhandledPromiseRejectionWarning: )?|Exception (?:during run: |in thread "[^"\n]{0,200}" )|Unhandled (?:[Ee]xception[.:]|Promise Rejection:) |error: (?=Uncaught )|Uncaught (?:\(in promise\) )?|\[!\] (?:\(\S{1,80} [\w-]{1,60}\) )?|\[[\w-]{1,30}\] |[⨯✖✘×] |<ref \*\d> |\[errors\]: \[ ?|\[cause\]:? |(?:cause|parent|driverError): |(?:Error|Failure|Cause|Suppressed|[Ss]tack|STACK)(?: [Tt]race| TRACE)?: (?=[\w.]{0,200}(?:Error|Exception)(?:: |$))|(?:(?:Error: )?\w{1,20}\.\${0,2}eval\w{0,10}|DOMException): (?=\w{0,60}Error: )|ERROR {2}(?=\[\w{0,60}Error: )|\[cause \d\]: |[Cc]aused by: |---> ){0,3})`
/** First line of an exception: `TypeError [ERR_INVALID_ARG_TYPE]: message`. */
export const HEAD = new RegExp(
  String.raw`^\s*${LEAD}(?<bracket>\[)?(?!driver(?:Adapter)?Error: )(?<type>${TYPE})(?: \[(?<label>[A-Za-z][\w-]+)\]| \(\w{1,40}\))?(?::? ?$|(?::|;.{0,400}? columnNumber: \d{1,7};) (?<message>.*)|(?= \{$))`,
)
/**
 * Like `HEAD`, but with any capitalized type name. Accepted only when a stack frame follows. Vite and ESLint print
 * labels between a message and its stack.
 */
export const LOOSE_HEAD = new RegExp(
  String.raw`^\s*${LEAD}(?<bracket>\[)?(?!(?:File|Plugin|Rule): )(?<type>[A-Z][\w$.]{1,80}|error)(?: \[(?<label>[A-Za-z][\w-]+)\])?: (?<message>.*)$`,
)
/** The first line of a cause. */
export const CAUSE = /^\s*(?:\[cause\]|\[errors\]|[Cc]aused by:(?: |$)|---> )/
/** Messages to skip, mostly from bundlers: the actual errors follow, or the tool has its own rule for them. */
export const BUNDLER_MESSAGE =
  /^(?:Turbopack build|Build|Transform) failed with \d+ errors?:?$|Unable to compile TypeScript:$|plugin-typescript TS\d|^Module not found: |^Could not find or load main class/
/** Types that are more informative than their cause, which is therefore dropped. */
export const SELF_EXPLANATORY = /^(?:NoClassDefFoundError|UnsupportedClassVersionError)$/
/** Lines that end the message: "Require stack:", diffs, source excerpts, links. */
export const MESSAGE_END =
  /^$|^(?:path|fd|syscall|errno|code|input|address|port): |^\[\d{4}-\d\d-\d\d|^[✖✘✗×❌⨯] |^Require stack:|^Warning Couldn't format source|^This file is being treated as |^[+-] |^(?:> ?)?\d{1,7} ?[|:] |^[\^╭╷]|^,-\[|^https?:|^\S{1,300} \(\d{1,7}:\d{1,7}\)$|^(?:At file|File|Plugin): |^This is most likely unintended|^Call log:$|^\(Session info: |^pptr:|^\S{1,100} \(<anonymous>\)$|^[\w./@-]{1,300}\.[a-z]{2,6}$/
