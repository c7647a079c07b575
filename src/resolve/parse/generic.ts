import { oneLine } from '../../common/index.ts'
import { withoutBody } from '../clients.ts'
import { type Draft, WEIGHT } from '../occurrence.ts'
import { stringAfter, unescaped } from '../text/escaped.ts'
import { PERSONAL } from '../tables/personal.ts'
import { bodyIn, isVague } from '../text/response-body.ts'
import { STEP } from './exception.ts'
import { LOGGED_FRAME, NAMED_FRAME } from './frames.ts'
import { isNoise } from './noise.ts'
import { endOf, shortType, typeAndCode } from './tool.ts'

/** A cause that is printed on the same line as its label. */
export const CAUSED_BY = /^\s+Caused by: (\S.*)/i
/** The reason below Expo's line for a failed command. */
const EXPO_CAUSE = /^└─ Cause: (\S.*)/
/** A file that cannot be opened, as Rust reports it. Only the message before it names the file. */
export const OS_ERROR =
  /^(?:No such file|(?:Is|Not) a directory|The system cannot find|Permission denied|Access is denied|Operation not permitted)[^:]{0,40} \(os error \d{1,2}\)$/
/** An error quoted in backticks within a sentence. */
const INLINE_CODE = /^.{0,200}?[a-z,:] `([^`]{24,600})`(?=[\s,.?!]|$)/
/** A line that starts with an error type: `ValueError: message`, `Net::ReadTimeout: message`. */
const TYPED =
  /^\s*(?:\S{1,200}:\d{1,7} )?(?:Uncaught (?:\(in promise\) )?|Unhandled |error: |ERROR: )?((?:[\w$]+(?:\.|::))*[A-Z][\w$]*(?:Error|Exception|Failure|Fault)|Error(?= \[\w+\]: )|(?:\w+\.){1,6}(?:errors?|exc|exceptions?)\.[A-Z]\w*|(?:[A-Z]\w*::){1,6}[A-Z]\w*)(?: \[(\w+)\]| \((?:0x)?[\dA-F]{1,8}\))?(?:: | - (?=\S{3}))(.*)$/
/** A message that itself starts with an error type. */
const NESTED_TYPE = /^(?<type>(?:[\w$]{1,80}[.\\]){0,8}[A-Z][\w$]{1,80}(?:Error|Exception)): (?<message>\S.{3,})$/
/** An error type in the middle of a line, after a log prefix or a description of the failed action. */
const TYPED_WITHIN =
  /^.{1,200}?[\s:\])(]((?:[\w$]{1,80}[.\\]){0,8}[A-Z][\w$]{0,80}(?:Error|Exception|Violation)|(?<=: )(?:[A-Z]\w{0,80}::){1,6}[A-Z][a-z]\w{0,80}) {0,2}: (\S.{3,})$/
/** An error of SQLAlchemy that a program has printed after words of its own: `Cannot save: (sqlite3.IntegrityError) …`. */
const DRIVER_ERROR =
  /^.{1,200}?: \((?:psycopg2?|sqlite3|pymysql|MySQLdb)(?:\.\w{1,20})?\.([A-Z]\w{1,80})\) (\S.{3,})$/
/**
 * A label on its own line, or the heading of a record of ASP.NET Core; the message is on the next. The framework's own
 * records begin with the same sentence for every cause.
 */
const LABEL_ALONE =
  /^\s*(?:\S{1,300}\.xml(?::[\d:-]{1,30})? )?(?:fatal error|error|fatal)[:!]?$|^(?:fail|crit): (?!Microsoft\.)[\w.]{1,200}\[\d{1,9}\]$/i
/** An error type on its own line; the message follows, sometimes after a rule of asterisks. Prisma's follows much later. */
const TYPE_ALONE = /^(?!Prisma)(?:\s{0,8}Caused by: )?((?:\w{1,80}(?:\.|::)){0,8}[A-Z]\w{1,80}(?:Error|Exception)):$/
/** A label and a message: `error: message`, `tool: FATAL out of memory`. */
const LABELLED =
  /^\s*(?:[-⨯] |mise |\[[A-Z]\w{1,19}\] (?=[Ee]rror: ))?(?:[\w./@-]{1,80}: ){0,2}\[?(?!(?:[Ff]atal )?[Ee]rror [a-z])(?:fatal error|Fatal Error|fatal|error|FATAL|ERROR|Error|Fatal|ERR!|SEVERE|CRITICAL|FAILED|failure|E|ERR)\b\]?(?! (?:[Tt]ype|[Cc]ode|Context|Trace|[Nn]umber|[Cc]lass|[Ii]d)\s*:| = )(?: [Mm]essage)?(?:\s?[:!]| -|(?=\s))\s*(.*)$/
/**
 * An R error or its cause, which names the call first: `Error in library(x) : message`. The heading of `dyn.load` is
 * kept, because the line below it is the same for every package.
 */
const R_ERROR =
  /^(?:Error in .{1,300}[ `]|Error: package or namespace load failed for (?!\S{1,80} in dyn\.load).{1,300}?[)’']|Caused by error(?: in `.{1,300}`)?):(?: {1,2}(\S.*)|\s*)$/
/** Symbols that electron-builder (`⨯`) and CocoaPods (`[!]`) print before errors. */
const ERROR_SYMBOL = /^\s*(?:⨯|\[!\])\s+(\S.{8,})$/
/** An annotation for GitHub Actions after a log prefix. */
const ANNOTATION = /^.{1,60}? ::error(?: .{1,400}?)?::(\S.{8,})$/
/** A message after a failure symbol: `✘ no token`, `[FAIL] x.md: no title`, `FAIL cart is empty`. */
const MARKED =
  /^\s*(?:\[[^\]\n]{1,60}\] ?){0,3}(?:› +)?(?:[✘❌✗⛔]\ufe0f?|\[FAIL(?:ED)?\]|FAIL:?(?= [\w-]+ \w))\s+(\S.{8,})$/u
/** A label with words before it: `Template render error: …`, `a.xml:3: parser error : …`, `RUNTIME ERROR: …`. */
const NAMED_LABEL =
  /^\s*(?:(?:[A-Za-z][\w.-]{1,24} ){1,3}[Ee]rror|[^\s:]{1,300}:\d{1,7}: [a-z]{1,24} error |[A-Z]{3,24} ERROR(?=: \S+ \S)): (\S.*)$/
const WARNING =
  /^\s*(?:mise |[^\s:]{1,300}:\d{1,7} (?=Warning: ))?(?:[\w./@-]{1,80}: |[^\s:]{1,300}:\d{1,7}: ){0,2}\[?(?:warning|warn|WARNING|WARN|Warning|deprecated|DeprecationWarning)\b\]?[:!]?\s*(.*)$/
/** A failed assertion of an unknown test runner. */
const ASSERTION =
  /^\s*(?:(?:ASSERT(?:ION)?(?: FAILED)?|Assertion Failed): ?|(?<=\s)(?=Expected .{1,600} to (?:be|equal|contain|have) .{1,600}\.$))(\S.{3,})$/
/** An error quoted in a line: `failed to send batch: ERROR: null value ...`. */
const INNER = /^.{1,300}?(?:[:.]|\)(?= fatal)) (?:ERROR|FATAL|Error|error|fatal): {1,2}(\S.{2,})$/
/** The key of the message in a debug-printed struct: `DbError { code: 42, message: "no such table" }`. */
const MESSAGE_KEY = /\w ?\{.{0,600}?\bmessage: "(?=(?:[^"\\]|\\.){4})/
/** The key of the error in a structured log line: `error="no such node"`. A short value is a state: "none". */
const ERROR_KEY = /(?:^(?=err)|[\s,{])(?:"(?:error|err)"(?:: ?|=)|(?:error|err)=)"(?=(?:[^"\\]|\\.){8})/
/** The same in a group of slog: `req.error="no such node"`. */
const GROUP_ERROR_KEY = /\w [\w.]{1,60}\.err(?:or)?="(?=(?:[^"\\]|\\.){8})/
/** The same without quotes, as Rust's tracing prints it: four words or more, up to the next key. */
const BARE_ERROR = /[^,] err(?:or)?=([A-Za-z]{1,40}:?(?: (?![\w.]{1,40}=)\S{1,300}){3,80})/
/** The exception in the fields after a line of Monolog or winston. */
const FIELD_EXCEPTION =
  /[{,]"(?:exception":"\[object\] \(|stack":")([\w\\]{1,200})(?:\(code: -?\w{1,12}\))?: (.{4,600}?)(?: at \S{1,300}:\d{1,7}[),]|\\n {4}at )/
/** A property of an object that Node.js printed; `KeyError: 'port'` and `Error: 'a' has no 'b'` are none. */
const FIELD =
  /^(?!(?:Error|error|ERROR|FATAL|fatal): '.*[^,]$)\s*(?![A-Z]\w{0,40}(?:Error|Exception): )\w{1,40}: (?:'.*'|"[\w-]{0,40}"(?=,)|true|false|null|undefined|-?\d+),?$/
const PROPERTY = /^\s*["']?(name|message|sqlMessage|reason|detail|code)["']?: (["'])(.{1,400})\2,?$/
/** Words and phrases that indicate a failure. */
export const KEYWORD =
  /\b(?:cannot|can't|can not|could not|couldn't|unable to|failed|failure|not found|not permitted|denied|refused|invalid|no such|unknown|missing|unexpected|does not|doesn't|is not|are not|was not|not a|has no|already|timed? ?out|unsupported|too long|too low|no matching|too many|too large|not allowed|not recogni[sz]ed|must be|required|no space|killed|aborted|fault|mismatch|conflict|duplicate class|expired|ambiguous|rejected|corrupt|did you mean|undefined|unrecognized|illegal|exceeded|reset|unreachable|pending|is a directory|not yet|corrupted|incompatible|mismatched|requires|found issues|deny(?=\(\d))\b/i
/** A name in which such a word may stand by chance: `x86_64-unknown-linux-gnu`, `--fail-on-missing`, `Api.Timeout`. */
const COMPOUND = /\b\w{1,80}(?:[-./\\]\w{1,80}){1,20}|\btimeout[:=] ?\d/gi
/** The totals of a test run: `Tests: 18, Failed: 1`. */
const TOTALS =
  /^(?=.{0,200}\b(?:Tests(?: run| [Pp]assed)?|Total|Passed|Skipped): {1,8}\d).{0,200}\b(?:Failed|Failures|Errors): {1,8}\d|^\s*(?:FAILED|Failed|Failures|Errors): {1,8}\d{1,6}(?: [Tt]ests?)?$/
const SOME_FAILED = /(?:Failed|Failures|Errors): {1,8}[1-9]/i
/** "Error" as the first word of a sentence rather than a label: `Error syncing pod`. */
const SENTENCE = /^\s*(?:[Ff]atal )?[Ee]rror [a-z]/
/** A compiler message after a location: `a.dart:3:1: Expected an identifier.`, `a.md:3 error No title`. */
const LOCATED =
  /^\s*(?:[A-Za-z]:)?[^\s:]{1,300}\.\w{1,8}:\d{1,7}(?::\d{1,7}: (?=[A-Z"])|(?::\d{1,7})? error )(.{9,})$/
/** A source location in or above the message. Indicates a compiler, whose first error is the one to fix. */
const LOCATION = /\.\w{1,8}:\d{1,7}:\d{1,7}(?::|\b)/
const LOCATION_ALONE = /^\S{1,300}\.\w{1,8}:\d{1,7}:\d{1,7}:$/
/** The Unix convention: `program: message`. */
const PLAIN = /^\s*(?<who>[\w./@-]{1,60}): (?<message>.{3,400})$/
/** A file and the system's reason, as `perror` prints them: the file is no program, but what the error is about. */
const FILE_REFUSED =
  /^\s*[\w@-]{0,60}[./]\S{1,200}: (?:No such file or directory|Permission denied|Operation not permitted|Read-only file system)$/

/** Openings of sentences that explain an error or give advice. */
export const ADVICE =
  /^(?:In case |This (?:usually |often |can |may |might )?(?:happen|occur|mean|is (?:likely|probably|usually|because))|The reason|For more |Note that |Please |See |Make sure |Ensure |Check |Try |You (?:can|may|might|need|should|must) |If you )/
/** Source excerpts, and places without a message: frames of Ruby and Python, and the file above a bundler's error. */
export const SOURCE =
  /^\s*(?:(?:> )?\d{1,6} [|│] |\S{1,300}:\d{1,7}:in [`'][^\n]{0,200}$|File "[^"\n]{1,300}", line \S{1,10}, in \S{1,200}$|error\s{1,4}in \.{1,2}\/)/i
/** A source excerpt in the style of rustc, with its location, bars and line numbers. */
export const EXCERPT = /^\s+(?:--> |[┌╭└]─+ ?\[?\S+:\d|[│|╷╵](?: |$))|^\s*\d{1,6} [│|](?: |$)/
export const excerptEnd = (lines: readonly string[], from: number): number => endOf(lines, from, EXCERPT, 20)
const LONG_LINE_CHARS = 2000

/** A script's report that a check has passed. Counts, Go's packages and Ansible's `ok: [host]` are none. */
const CHECK_PASSED = /^(?:[✓✔✅]|(?:ok|pass(?:ed)?)\b(?!: (?:[[\d]|false)| +\t| --))|\b4\d\d,? \(?as expected/i

/** The line to read, and its surroundings. `next` is the line below it, trimmed. */
interface Context {
  readonly line: string
  readonly above: string
  readonly next: string
  readonly lines: readonly string[]
  readonly at: number
}
/** The error in a line. After `false` the next form is tried, after `'no error'` none. */
type Reading = (Pick<Draft, 'message' | 'weight'> & Partial<Draft>) | false | 'no error'
type Form = (context: Context) => Reading

/** Returns the form of the lines that match a pattern. With only a weight, the first group is the message. */
function matching(pattern: RegExp, read: number | ((hit: RegExpExecArray, context: Context) => Reading)): Form {
  return (context) => {
    const hit = pattern.exec(context.line)
    return hit !== null && (typeof read === 'number' ? { message: hit[1] ?? '', weight: read } : read(hit, context))
  }
}

/** The forms of an error line. The first that fits decides. */
const FORMS: readonly Form[] = [
  matching(TOTALS, (_, { line }) =>
    SOME_FAILED.test(line) ? { message: line.trim(), weight: WEIGHT.wrapper, wrapper: true } : 'no error',
  ),
  // This reason weighs less than the line above, which says what failed and gets it appended (`withReason`).
  matching(CAUSED_BY, ([, cause = ''], { line }) => OS_ERROR.test(cause) && wholeLine(line, WEIGHT.keyword - 7)),
  matching(EXPO_CAUSE, WEIGHT.tool),
  matching(INLINE_CODE, ([, message = '']) => KEYWORD.test(message) && { message, weight: WEIGHT.keyword + 8 }),
  matching(FIELD_EXCEPTION, readFieldException),
  matching(TYPED, readTyped),
  matching(TYPED_WITHIN, ([, type = '', message = '']) => ({
    message,
    weight: WEIGHT.typed - 2,
    type: shortType(type),
  })),
  matching(DRIVER_ERROR, ([, type = '', message = '']) => ({ message, weight: WEIGHT.typed - 2, type })),
  matching(LABEL_ALONE, readBelowLabel),
  matching(TYPE_ALONE, readBelowType),
  matching(R_ERROR, readRError),
  matching(ERROR_SYMBOL, ([line, message = '']) => KEYWORD.test(line) && { message, weight: WEIGHT.typed - 4 }),
  matching(ANNOTATION, WEIGHT.labelled),
  matching(WARNING, ([, message = '']) =>
    ADVICE.test(message) ? 'no error' : { message, weight: WEIGHT.warning - 6 },
  ),
  readResponseBody,
  ({ line }) => keyValue(stringAfter(line, ERROR_KEY) ?? stringAfter(line, GROUP_ERROR_KEY)),
  matching(BARE_ERROR, ([, message = '']) => isFullReason(message) && { message, weight: WEIGHT.labelled }),
  matching(LABELLED, readLabelled),
  ...[NAMED_LABEL, ASSERTION, INNER].map((pattern) => matching(pattern, WEIGHT.labelled)),
  ({ line }) => keyValue(stringAfter(line, MESSAGE_KEY)),
  matching(LOCATED, ([, message = '']) => ({ message, weight: WEIGHT.keyword + 6, firstWins: true })),
  matching(MARKED, WEIGHT.vague),
  readByKeyword,
]

/** Reads errors of unknown tools: a typed message, a label and a message, a line with a word such as "failed". */
export function generic(lines: readonly string[], at: number): Draft | undefined {
  // The failure comes first, so the line can be truncated; a policy or table row quoted after it can be any length.
  const line = (lines[at] ?? '').slice(0, LONG_LINE_CHARS)
  if (isNoise(line) || SOURCE.test(line) || LOGGED_FRAME.test(line)) return undefined
  const above = (lines[at - 1] ?? '').slice(0, LONG_LINE_CHARS)
  const context = { line, above, next: (lines[at + 1] ?? '').trim(), lines, at }
  if (FIELD.test(line)) return objectAround(context)
  for (const form of FORMS) {
    const reading = form(context)
    if (reading === 'no error') break
    if (!reading) continue
    const message = stripBoilerplate(reading.message)
    return { by: 'generic', tool: '', start: at, end: excerptEnd(lines, at + 1), ...reading, message }
  }
  return undefined
}

/** Reads a printed object, if the line is the property with its message. */
function objectAround({ at, line, lines }: Context): Draft | undefined {
  if (!KEYWORD.test(line)) return undefined
  let start = at
  while (at - start < EMBEDDED_LINES_MAX - 1 && FIELD.test(lines[start - 1] ?? '')) start--
  const end = endOf(lines, at + 1, FIELD, EMBEDDED_LINES_MAX - 1)
  const printed = printedObject(lines.slice(start, end))
  if (!printed || !line.includes(printed.message)) return undefined
  return { by: 'generic', tool: '', weight: WEIGHT.keyword - 2, start, end, ...printed }
}

const wholeLine = (line: string, weight: number): Reading => ({ message: line.trim(), weight })
const keyValue = (value = ''): Reading => value !== '' && { message: oneLine(value), weight: WEIGHT.labelled }
const isFullReason = (reason: string): boolean => reason.length >= REASON_CHARS_MIN && !OS_ERROR.test(reason)

function readFieldException(hit: RegExpExecArray, { line }: Context): Reading {
  const thrown = unescaped(hit[2] ?? '')
  if (isVague(thrown) || line.slice(0, hit.index).includes(thrown)) return false
  return { message: oneLine(thrown), weight: WEIGHT.typed, type: shortType(hit[1] ?? '') }
}

function readTyped([, outerType = '', label, text = '']: RegExpExecArray, { at, lines, next }: Context): Reading {
  // A wrapping exception repeats the inner one, which is the one to keep: `RuntimeError: ValueError: message`.
  const { message = text, type = outerType } = NESTED_TYPE.exec(text)?.groups ?? {}
  const continues = message.endsWith(':') && /^\s+\S|^\S+ \S+ \S/.test(lines[at + 1] ?? '')
  return { message: continues ? `${message} ${next}` : message, weight: WEIGHT.typed, ...typeAndCode(type, label) }
}

function readBelowLabel([label]: RegExpExecArray, { at, next }: Context): Reading {
  // A line with a label of its own, or dnf's heading, is read by itself.
  if (next.length <= 8 || /error|: conflicting requests$/i.test(next)) return false
  return { message: next, weight: WEIGHT.labelled - 6, end: at + 2, firstWins: label.includes('.xml') }
}

function readBelowType([, type = '']: RegExpExecArray, { at, lines }: Context): Reading {
  const from = [at + 1, at + 2].find((row) => /\w/.test(lines[row] ?? ''))
  if (from === undefined) return false
  const end = endOf(lines, from + 1, /^\s*[a-z]+ [a-z]/, 3)
  const rows = lines.slice(from, end).map((row) => row.trim())
  return { message: rows.join(' '), weight: WEIGHT.typed, type: shortType(type), end }
}

function readRError([line, message]: RegExpExecArray, { at, next }: Context): Reading {
  const weight = line.startsWith('Caused') ? WEIGHT.typed : WEIGHT.labelled + 2
  return message ? { message, weight } : next !== '' && { message: next.replace(/^! /, ''), weight, end: at + 2 }
}

function readResponseBody({ line, next }: Context): Reading {
  const body = bodyIn(line)
  if (!body?.isFailure) return false
  // The line below may show that a script wanted the request to be refused.
  const isExpected = !body.status?.startsWith('5') && CHECK_PASSED.test(next)
  return { message: body.reason, weight: isExpected ? WEIGHT.minor : WEIGHT.labelled }
}

function readLabelled([, text = '']: RegExpExecArray, { above, line, next }: Context): Reading {
  if (text.length <= 2) return false
  const message = INNER.exec(text)?.[1] ?? text
  const firstWins = LOCATION.test(line) || LOCATION_ALONE.test(above)
  // A heading gets a low weight, because the actual error follows it.
  if (isHeading(message) && next === '') return { message, weight: WEIGHT.keyword - 6, firstWins }
  // A series of errors names the problem first, so a later line weighs a little less.
  return { message, weight: WEIGHT.labelled - Number(LABELLED.test(above) && !isHeading(above)), firstWins }
}

function readByKeyword({ above, line }: Context): Reading {
  if ((!KEYWORD.test(line) && !SENTENCE.test(line)) || line.startsWith('Hint: ')) return false
  // The name of a function may have such a word: `at <unknown> (cart.ts:3:9)`.
  if (NAMED_FRAME.test(line)) return false
  // Some compilers speak in the first person too, so such a line is the error if there is no other.
  if (PERSONAL.test(line)) return wholeLine(line, WEIGHT.routine)
  if (!SENTENCE.test(line) && !KEYWORD.test(line.replaceAll(COMPOUND, ''))) return wholeLine(line, WEIGHT.minor)
  if (FILE_REFUSED.test(line)) return wholeLine(line, WEIGHT.vague)
  const plain = ofProgram(line)
  if (plain) return { ...plain, weight: WEIGHT.vague }
  if (STEP.test(stripBoilerplate(line.trim()))) return wholeLine(line, WEIGHT.keyword - 6)
  const weight = /^\s/.test(line) || ADVICE.test(line) ? WEIGHT.aside : WEIGHT.keyword
  // A paragraph names the problem first, too.
  return wholeLine(line, weight - Number(KEYWORD.test(above) && !/: \S+$/.test(above)))
}

/** Decoration before a message: source locations, progress bars, symbols and labels. */
const DECORATION =
  /^(?:(?:VM\d{1,6}|\(index\)|[\w.-]{1,80}\.m?js)(?::\d{1,7}){1,2} (?=[A-Z])|[^\s:]{1,300}\.[a-z]\w{0,7}:\d{1,7}:\d{1,7}: ?(?=\S)|[^|\n]{0,60}\d{1,3}%\|[^|\n]{0,80}\| [^\]\n]{1,80}\]|- (?=error )|│ (?=Error: )|::error(?: [^:]{1,200})?::|[>⨯×▸✖✗❌•|*-]\ufe0f? {1,3}|\[(?!Errno |WinError )(?:[\w ]{1,20}|[a-z]\w{0,40}(?:\.\w{1,40}){1,6})\] (?=\S)|\(\w{1,20}\) {1,2}(?=ERROR |Error: )|\([A-Z][a-zA-Z]{4,40}\) (?=[A-Z])|(?:ERROR|WARNING:|[Ee]rror:|Caused by:|Unhandled [Ee]xception:|Uncaught(?: \(in promise\))?(?= Error: )|\(Xcode\):) {1,2}(?=\S))+/
/** A program's preamble to an error that it passes on: `Error running query: `, `SQLSTATE[HY000] [2002] `. */
const PREAMBLE =
  /^(?:(?:.{0,80}?[ :])?SQLSTATE\[\w{5}\](?:: [^:]{3,60}:| \[\d{1,5}\])(?: \d{1,4} )?(?: ?(?:FATAL|ERROR):)?|(?:(?:An? )?(?:(?:unexpected|internal|unknown|fatal|unhandled|uncaught) )?(?:error|exception)(?: (?:has occurred|occurred|message|running|executing|while|during|in|from|when|processing|was)\b[^:]{0,60})?|.{0,60}\braised exception|.{0,60}\b(?<!constraint )failed(?: with(?: error)?)?|(?:failed|unable|could not|cannot) (?:to )?(?:establish|connect|run|execute|initiali[sz]e|start|create|open|load|process|perform|complete|get|fetch)\b(?! '\w{1,60}' on ')(?:[^:[`]|`[^`:]{1,60}`){0,60}|invalid \S{1,80} invocation|.{0,600}?, api error \w{3,60}):(?![/\\\w])) *(?=\S)/i
/** Text after a message: an opening brace, or the type or SQLSTATE in parentheses. */
const TRAILER = /(?: ?\{| \((?:SQLSTATE \w{5}|(?:[A-Z]\w*::)?[A-Z]\w*(?:Error|Exception|NotFound))\))$/
/** Minimum length at which a reason identifies the problem without its preamble. */
const REASON_CHARS_MIN = 34
/** Strips the text that another program added around a message. */
function stripBoilerplate(message: string): string {
  const stripped = withoutBody(message).replace(DECORATION, '').replace(TRAILER, '')
  const reason = stripped.replace(PREAMBLE, '')
  if (reason !== stripped && reason.length >= REASON_CHARS_MIN && reason.includes(' '))
    return stripBoilerplate(reason)
  return stripped || message
}

/** Returns whether a message only introduces the lines below: it ends in a colon and has no full sentence before. */
export const isHeading = (message: string): boolean => /^(?!.*[.!?] ).*:$/.test(message)

/** Reads `program: message`. The tool is empty if the prefix does not look like the name of a program. */
export function ofProgram(text: string): Pick<Draft, 'message' | 'tool'> | undefined {
  const { message, who = '' } = PLAIN.exec(text)?.groups ?? {}
  const isProgram =
    /^[a-z][\w-]{1,20}$/.test(who) &&
    !/^(?:message|msg|name|code|reason|detail|cause|info|status|result|output)$/.test(who)
  return message === undefined ? undefined : { message, tool: isProgram ? who : '' }
}

/** Lines of a text in which a printed object or a quoted error is looked for. */
export const EMBEDDED_LINES_MAX = 12

/** Reads an error that was printed as an object. */
export function printedObject(lines: readonly string[]): Pick<Draft, 'code' | 'message' | 'type'> | undefined {
  const fields = new Map(
    lines.flatMap((line) => {
      const hit = PROPERTY.exec(line)
      return hit ? [[hit[1], hit[3]] as const] : []
    }),
  )
  const message = fields.get('message') ?? fields.get('sqlMessage') ?? fields.get('reason') ?? fields.get('detail')
  return message === undefined ? undefined : { type: fields.get('name'), code: fields.get('code'), message }
}
