import type { Near } from '../parse/tool.ts'

/* Patterns and steps that the rows of several tools have. */

/** The message for a missing program. All shells and launchers get it, so that they share their fixes. */
export const NO_COMMAND = "command not found: '$<name>'"

/** Words and phrases that indicate a failure. */
export const KEYWORD =
  /\b(?:cannot|can't|can not|could not|couldn't|unable to|failed|failure|not found|not permitted|denied|refused|invalid|no such|unknown|missing|unexpected|does not|doesn't|is not|are not|was not|not a|has no|already|timed? ?out|unsupported|too long|too low|no matching|too many|too large|not allowed|not recogni[sz]ed|must be|required|no space|killed|aborted|fault|mismatch|conflict|duplicate class|expired|ambiguous|rejected|corrupt|did you mean|undefined|unrecognized|illegal|exceeded|reset|unreachable|pending|is a directory|not yet|corrupted|incompatible|mismatched|requires|found issues|deny(?=\(\d))\b/i

/** Build tool messages that only say which step failed, or that the reason was printed above. */
export const STEP =
  /^(?:Execution failed for task|Could not (?:resolve all |determine the dependencies of )|A problem occurred (?:evaluating|configuring) |A failure occurred while executing|Process '.{0,600}' finished with non-zero|Compilation (?:failed|error)|There were failing tests|Failed to execute goal .{1,400}: Compilation failure|Internal compiler error|Manifest merger failed with multiple|Multiple build operations failed|A build operation failed|There was a failure while executing)/

/** A sentence, an error in the schema, or the error of the database below Prisma's heading for it. */
export const PRISMA_REASON =
  /^(?!Error occurred during query execution:$|.*:\d+:\d+$)(?:error: (?=[A-Z])|(?=[A-Za-z][a-z']+ |ConnectorError\())(?<message>.+)/

/** A file that cannot be opened, as Rust reports it. Only the message before it names the file. */
export const OS_ERROR = String.raw`(?:No such file|(?:Is|Not) a directory|The system cannot find|Permission denied|Access is denied|Operation not permitted)[^:]{0,40} \(os error \d{1,2}\)$`

/** A line with a message, which may begin with the type of an exception. */
export const TYPED_TEXT =
  /^\s*(?:(?<type>[\w$.:\\]{0,200}(?:Error|Exception|NotFound|Invalid|Missing)|(?:[A-Z]\w{0,80}::){1,6}[A-Z]\w{0,80}) ?:(?: |$)|(?=\S))(?<message>.*)/

/** Takes the next line as the message. */
export const NEXT_LINE: Near = { below: 1, pattern: /^\s*(?<message>\S.*)/ }
/** Takes the next line with text as the message. */
export const NEXT_TEXT: Near = { ...NEXT_LINE, below: 3 }
/** Takes the next line with text as the message, and perhaps its type. */
export const NEXT_TYPED: Near = { below: 3, pattern: TYPED_TEXT }

/** The block of an error that has only one line. */
export const ONE_LINE = /(?!)/
/** A block of indented and empty lines. */
export const INDENTED = /^\s|^$/

/** The missing symbol that javac prints below its message, or why it cannot read a class. */
export const JAVAC_REASON: Near = {
  below: 6,
  pattern: /^(?:\[ERROR\])?\s*(?:symbol: +|(?=class file (?:for|has wrong version) ))(?<reason>\S.*)/,
}
