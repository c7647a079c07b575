import type { Draft } from '../occurrence.ts'
import type { Step } from '../steps.ts'
import { STEP } from './exception.ts'
import { type Reader, shortType, typeAndCode } from './tool.ts'

/** An error that a sentence quotes as code. */
const SPAN = /^.{0,200}?[a-z,:] `([^`]{24,600})`(?=[\s,.?!]|$)/
/** Log lines at a quiet level. */
const QUIET = /^\W{0,3}(?:\S{0,40} )?(?:DEBUG|INFO|TRACE|NOTICE|debug|info|trace|notice)\b/
/** Passing tests and progress. */
const PASSING =
  /^\s*(?:[✓✔√✅•·]|checking (?!.*error: ).{1,200}\.\.\. |[0-9a-f]{12}: [A-Z]|debconf: (?!DbDriver)|ok \d|PASS\b|\[\s*OK|\[\d+\/\d+\]|\d+ passing|# |--? (?!error )|npm (?:warn|WARN|http)|Get:\d|Setting up|Unpacking|Compiling|Downloading|Finished|Running|running \d|test result: ok|\* (?:test|doctest|property) .* \([\d.]+m?s\)|test \S+ \.\.\. ok$|\S{1,4} \S.{2,300} {2}\d{1,5}\.\d\ds$)/

const TYPED =
  /^\s*(?:\S{1,200}:\d{1,7} )?(?:Uncaught (?:\(in promise\) )?|Unhandled |error: |ERROR: )?((?:[\w$]+(?:\.|::))*[A-Z][\w$]*(?:Error|Exception|Failure|Fault)|Error(?= \[\w+\]: )|(?:\w+\.){1,6}(?:errors?|exc|exceptions?)\.[A-Z]\w*|(?:[A-Z]\w*::){1,6}[A-Z]\w*)(?: \[(\w+)\])?(?:: | - (?=\S{3}))(.*)$/
const TYPED_AGAIN = /^(?<type>(?:[\w$]{1,80}[.\\]){0,8}[A-Z][\w$]{1,80}(?:Error|Exception)): (?<message>\S.{3,})$/
/** The same within a line, behind a logger's mark or what was tried. */
const TYPED_WITHIN =
  /^.{1,200}?[\s:\])(]((?:[\w$]{1,80}[.\\]){0,8}[A-Z][\w$]{0,80}(?:Error|Exception|Violation)) {0,2}: (\S.{3,})$/
/** A label alone: the message is the next line. */
const LABEL_ALONE = /^\s*(?:fatal error|error|fatal)[:!]?$/i
const LABELLED =
  /^\s*(?:[-⨯] )?(?:[\w./@-]{1,80}: ){0,2}\[?(?!(?:[Ff]atal )?[Ee]rror [a-z])(?:fatal error|fatal|error|FATAL|ERROR|Error|Fatal|ERR!|SEVERE|CRITICAL|FAILED|failure|E|ERR)\b\]?(?! (?:[Tt]ype|[Cc]ode|Context|[Nn]umber|[Cc]lass|[Ii]d)\s*:)(?: [Mm]essage)?(?:\s?[:!]| -|(?=\s))\s*(.*)$/
/** An error of R, which names the call first. */
const CALLED = /^Error in .{1,300}[ `]:(?: (\S.*)|\s*)$/
/** Marks that only errors have, of electron-builder and CocoaPods. */
const LOUD = /^\s*(?:⨯|\[!\])\s+(\S.{8,})$/
/** A message after a mark: `✘ no token`, `[FAIL] x.md: no title`. */
const MARKED = /^\s*(?:\[[^\]\n]{1,60}\] ?){0,3}(?:› +)?(?:[✘❌✗⛔]\ufe0f?|\[FAIL(?:ED)?\])\s+(\S.{8,})$/u
const NAMED_LABEL = /^\s*(?:[A-Za-z][\w.-]{1,24} ){1,3}[Ee]rror: (\S.*)$/
const WARNING =
  /^\s*(?:[\w./@-]{1,80}: ){0,2}\[?(?:warning|warn|WARNING|WARN|Warning|deprecated|DeprecationWarning)\b\]?[:!]?\s*(.*)$/
/** An error quoted in a line: `failed to send batch: ERROR: null value ...`. */
const INNER = /^.{1,300}?[:.] (?:ERROR|FATAL|Error|error|fatal): {1,2}(\S.{2,})$/
/** The message of an error that a program printed as it holds it: `DbError { code: 42, message: "no such table" }`. */
const HELD = /\w ?\{.{0,600}?\bmessage: "((?:[^"\\]|\\.){4,400})"/
/** The reason that a logger adds to its message: `error="no node"`, `{"name": "a", "error": "no node"}`. */
const REASON = /[\s,{](?:"(?:error|err)": ?|(?:error|err)=)"((?:[^"\\]|\\.){8,1500})"/
/** A property of an object that Node.js printed. */
const FIELD = /^\s*\w{1,40}: (?:'.*'|true|false|null|undefined|-?\d+),?$/
const PROPERTY = /^\s*["']?(name|message|sqlMessage|reason|detail|code)["']?: (["'])(.{1,400})\2,?$/
/** Words of sentences about a failure. */
export const KEYWORD =
  /\b(?:cannot|can't|can not|could not|couldn't|unable to|failed|failure|not found|not permitted|denied|refused|invalid|no such|unknown|missing|unexpected|does not|doesn't|is not|are not|was not|not a|has no|already|timed? ?out|unsupported|too long|too many|too large|not allowed|must be|required|no space|killed|aborted|fault|mismatch|conflict|duplicate class|expired|ambiguous|rejected|corrupt|did you mean|undefined|unrecognized|illegal|exceeded|reset|unreachable|pending|is a directory|not yet|corrupted|incompatible|mismatched|requires)\b/i
/** `Error syncing pod`: no label, but the subject. */
const SENTENCE = /^\s*(?:[Ff]atal )?[Ee]rror [a-z]/
/** A compiler's message about a place: `a.dart:3:1: Expected an identifier.`, `a.md:3 error No title` */
const PLACED = /^\s*(?:[A-Za-z]:)?[^\s:]{1,300}\.\w{1,8}:\d{1,7}(?::\d{1,7}: (?=[A-Z"])|(?::\d{1,7})? error )(.{9,})$/
/** A place in a source file, beside the message or alone above it: a compiler's, whose first error is the one to fix. */
const BESIDE = /\.\w{1,8}:\d{1,7}:\d{1,7}(?::|\b)/
const PLACE_ALONE = /^\S{1,300}\.\w{1,8}:\d{1,7}:\d{1,7}:$/
const PLAIN = /^\s*(?<who>[\w./@-]{1,60}): (?<message>.{3,400})$/

/** Lines that package managers, CI services and prompts print around a program's output. */
const ANNOUNCED =
  /^(?:> \S{1,100}@\d\S* \S|PS [A-Z]:\\[^>\n]{0,200}> ?|[A-Z]:\\[^>\n]{0,200}>|[❯➜] |[\w.-]{1,60}@[\w.-]{1,60}[ :][^$#%\n]{0,200}[$#%] |\[\+\] Running |HEAD is now at |(?:Switched to|Reset) branch |\s?[*+-] \[new |Prepare all required actions|Cache (?:is )?not found|Starting a Gradle Daemon|Calculating task graph |> (?:node|nx|npm|yarn|pnpm|\.\/|sh|bash|cross-env|tsc|vite|jest) ?|\$ \S|\+ \S|\[Pipeline\]|Started by user|Running on |Run \S|#!\/|Task {2,}:|Generating script|={10}|Starting Command|Finished: |CircleCI received|Use --(?:sandbox_debug|verbose_failures)|INFO: |(?:make|ninja)(?:\[\d+\])?: (?:Entering|Leaving) directory|\d+ actionable tasks?|\* Try:|\* What went wrong|> (?:Run with --|Task :|Process )|Executing "|[})]|\/\/ stage|\[?End of|Exited with|—{6}|Started |Attaching to|platform \w{1,20} -- Python |rootdir: |plugins: |asyncio: mode=| => |npm (?:error|ERR!)|[Oo]pen(?:jdk|JDK) |Hint: run the command|\(\d+ failures?\)$|-{6,}|#\d{1,4} \[)/

/** Starts of sentences that explain an error. */
const EXPLAINS =
  /^(?:In case |This (?:usually |often |can |may |might )?(?:happen|occur|mean|is (?:likely|probably|usually|because))|The reason|For more |Note that |Please |See |Make sure |Ensure |Check |Try |You (?:can|may|might|need|should|must) |If you )/
/** Quoted source, frames, and the file names above the errors of a bundler. */
const FRAME =
  /^\s*(?:\d{1,6} [|│] |\S{1,300}:\d{1,7}:in [`'][^\n]{0,200}$|File "[^"\n]{1,300}", line \S{1,10}, in \S{1,200}$|error\s{1,4}in \.{1,2}\/)/i
const LONG_LINE_CHARS = 2000

export const KEYWORD_WEIGHT = 50

/** Reads errors of unknown tools: a typed message, a label and a message, a line with a word such as "failed". */
export const generic: Reader = {
  pattern: /(?:)/,
  read(lines, at) {
    // What failed stands first; the policy or the row that is quoted behind it may be of any length.
    const line = (lines[at] ?? '').slice(0, LONG_LINE_CHARS)
    if (isNoise(line) || FRAME.test(line)) return undefined
    const draft = (message: string, weight: number, more: Partial<Draft> = {}): Draft => ({
      by: 'generic',
      tool: '',
      message: bareOf(message),
      weight,
      start: at,
      end: at + 1,
      ...more,
    })
    if (FIELD.test(line)) {
      const isField = (nth: number): boolean =>
        Math.abs(nth - at) < EMBEDDED_LINES_MAX && FIELD.test(lines[nth] ?? '')
      let [start, end] = [at, at + 1]
      while (isField(start - 1)) start--
      while (isField(end)) end++
      const printed = KEYWORD.test(line) ? printedIn(lines.slice(start, end)) : undefined
      return printed && line.includes(printed.message)
        ? { ...draft('', KEYWORD_WEIGHT - 2, printed), start, end }
        : undefined
    }
    const quoted = SPAN.exec(line)?.[1]
    if (quoted !== undefined && KEYWORD.test(quoted)) return draft(quoted, KEYWORD_WEIGHT + 8)
    const typed = TYPED.exec(line)
    // Thrown for another error, it repeats that one.
    const { message = '', type: name } = TYPED_AGAIN.exec(typed?.[3] ?? '')?.groups ?? {
      message: typed?.[3],
      type: typed?.[1],
    }
    const below =
      message.endsWith(':') && /^\s+\S/.test(lines[at + 1] ?? '') ? ` ${(lines[at + 1] ?? '').trim()}` : ''
    if (typed) return draft(message + below, 84, typeAndCode(name ?? '', typed[2]))
    const [, type, said = ''] = TYPED_WITHIN.exec(line) ?? []
    if (type !== undefined) return draft(said, 82, { type: shortType(type) })
    const next = (lines[at + 1] ?? '').trim()
    if (LABEL_ALONE.test(line) && next.length > 8 && !/error/i.test(next)) return draft(next, 70, { end: at + 2 })
    const called = CALLED.exec(line)
    if (called) return called[1] ? draft(called[1], 78) : draft(next.replace(/^! /, ''), 78, { end: at + 2 })
    const loud = KEYWORD.test(line) ? LOUD.exec(line) : null
    if (loud) return draft(loud[1] ?? '', 80)
    const warning = WARNING.exec(line)
    if (warning) return EXPLAINS.test(warning[1] ?? '') ? undefined : draft(warning[1] ?? '', 28)
    const reason = REASON.exec(line)?.[1]
    if (reason !== undefined) return draft(reason.replaceAll(/\\n/g, ' ').replaceAll('\\"', '"').trim(), 76)
    const labelled = LABELLED.exec(line)
    if (labelled && (labelled[1] ?? '').length > 2) {
      const message = INNER.exec(labelled[1] ?? '')?.[1] ?? labelled[1] ?? ''
      // A heading: what is wrong stands below it.
      return draft(message, isHeading(message) && next === '' ? KEYWORD_WEIGHT - 6 : 76, {
        firstWins: BESIDE.test(line) || PLACE_ALONE.test(lines[at - 1] ?? ''),
      })
    }
    const inner = NAMED_LABEL.exec(line) ?? INNER.exec(line)
    if (inner) return draft(inner[1] ?? '', 76)
    const held = HELD.exec(line)
    if (held) return draft((held[1] ?? '').replaceAll('\\"', '"'), 76)
    const placed = PLACED.exec(line)
    if (placed) return draft(placed[1] ?? '', KEYWORD_WEIGHT + 6, { firstWins: true })
    const marked = MARKED.exec(line)
    if (marked) return draft(marked[1] ?? '', KEYWORD_WEIGHT + 4)
    if (!KEYWORD.test(line) && !SENTENCE.test(line)) return undefined
    const plain = PLAIN.exec(line)?.groups
    if (plain) return draft(plain['message'] ?? '', KEYWORD_WEIGHT + 4, { tool: program(plain['who'] ?? '') })
    if (STEP.test(bareOf(line.trim()))) return draft(line.trim(), KEYWORD_WEIGHT - 6)
    return draft(line.trim(), /^\s/.test(line) || EXPLAINS.test(line) ? KEYWORD_WEIGHT - 5 : KEYWORD_WEIGHT)
  },
}

/** Places of a browser's console, marks and labels before a message. */
const MARK =
  /^(?:(?:VM\d{1,6}|\(index\)|[\w.-]{1,80}\.m?js)(?::\d{1,7}){1,2} (?=[A-Z])|[^|\n]{0,60}\d{1,3}%\|[^|\n]{0,80}\| [^\]\n]{1,80}\]|- (?=error )|[>⨯✖✗❌•|*-]\ufe0f? {1,3}|\[(?!Errno |WinError )[\w ]{1,20}\] (?=\S)|\(\w{1,20}\) {1,2}(?=ERROR |Error: )|\([A-Z][a-zA-Z]{4,40}\) (?=[A-Z])|(?:ERROR|[Ee]rror:) {1,2}(?=\S))+/
/** Words of a program before the error of another one that it repeats. */
const ANNOUNCES =
  /^(?:(?:.{0,80}?[ :])?SQLSTATE\[\w{5}\](?:: [^:]{3,60}:| \[\d{1,5}\])(?: \d{4} )?(?: ?(?:FATAL|ERROR):)?|(?:(?:An? )?(?:(?:unexpected|internal|unknown|fatal|unhandled) )?(?:error|exception)(?: (?:has occurred|occurred|message|running|executing|while|during|in|from|when|processing|was)\b[^:]{0,60})?|.{0,60}\braised exception|.{0,60}\bfailed(?: with(?: error)?)?|(?:failed|unable|could not|cannot) (?:to )?(?:establish|connect|run|execute|initiali[sz]e|start|create|open|load|process|perform|complete|get|fetch)\b[^:]{0,60}|invalid \S{1,80} invocation|.{0,600}?, api error \w{3,60}):) *(?=\S)/i
/** The end of an object, or the type or state after the message. */
const CLOSES = /(?: ?\{| \((?:SQLSTATE \w{5}|(?:[A-Z]\w*::)?[A-Z]\w*(?:Error|Exception|NotFound))\))$/
/** The answer of a service, printed whole: `400 - {'error': {'message': 'no such model'}}`. */
const BODY = /\{.{0,300}?["']message["']: ?(["'])((?:\\.|(?!\1)[^\\]){12,1500})/
/** Least letters by which the reason identifies the problem. */
const REASON_CHARS = 34
/** Returns a message without what another program put around it. */
function bareOf(message: string): string {
  const said = (BODY.exec(message)?.[2] ?? message).replace(MARK, '').replace(CLOSES, '')
  const reason = said.replace(ANNOUNCES, '')
  if (reason !== said && reason.length >= REASON_CHARS) return bareOf(reason)
  return said || message
}

/** Returns whether a message announces what stands below; after a sentence of its own it has said what is wrong. */
export const isHeading = (message: string): boolean => /^(?!.*[.!?] ).*:$/.test(message)

const program = (who: string): string =>
  /^[a-z][\w-]{1,20}$/.test(who) &&
  !/^(?:message|msg|name|code|reason|detail|cause|info|status|result|output)$/.test(who)
    ? who
    : ''

/** Statistics and native frames that V8 prints at a crash. They differ each time. */
const DUMPED =
  /^(?:<--- |----- Native stack trace| ?\d{1,3}: 0x[\da-f]| ?\S{0,20}\[\d{1,8}:0x[\da-f]{1,16}\] {1,12}\d)/

/** Returns whether a line is progress, a passing test, a quiet log line or a dump. */
export const isNoise = (line: string): boolean => [PASSING, QUIET, ANNOUNCED, DUMPED].some((form) => form.test(line))

const WHOLE_CHARS_MAX = 600
/** Nothing, or a level without a message. */
const EMPTY = /^\s*(?:\[[A-Z]{3,8}\]\s*)?$/
/** An error quoted in a sentence. */
const QUOTED = /(?:^|[\s"'`(])(?:[\w$]+\.){0,6}([A-Z]\w{1,60}(?:Error|Exception)): ([^"\n]{4,})/
const EMBEDDED_LINES_MAX = 12

/** Four words or more, but not the result of a comparison, which also ends with exit code 1. */
const COMPLAINT = /^(?!.*\bdiffer\b)\p{L}\S* \S+ \S+ \S/u

/** Takes a short text without an error as the message itself. A sentence of a command that failed is an error. */
export function whole(lines: readonly string[], wrappers: readonly Draft[], hasFailed: boolean): Draft | undefined {
  if (lines.length <= EMBEDDED_LINES_MAX) {
    const [, type, message] = lines.map((line) => QUOTED.exec(line)).find(Boolean) ?? []
    const embedded = message === undefined ? printedIn(lines) : { type, message }
    if (embedded) return { by: 'generic', tool: '', weight: 60, start: 0, end: lines.length, ...embedded }
  }
  const wrapped = new Set(
    wrappers.flatMap(({ start, end }) => Array.from({ length: end - start }, (_, at) => start + at)),
  )
  const full = lines.filter((line, at) => !EMPTY.test(line) && !wrapped.has(at) && !isNoise(line))
  if (full.length === 0 || full.length > 6) return undefined
  const text = full.join('\n').slice(0, WHOLE_CHARS_MAX)
  const plain = PLAIN.exec(text)?.groups
  const message = plain?.['message'] ?? text
  const by = hasFailed && COMPLAINT.test(text) ? 'generic' : 'whole'
  return { by, tool: program(plain?.['who'] ?? ''), message, weight: 30, start: 0, end: lines.length }
}

/** Lines taken from the end of a step. */
const LAST_LINES = 3

/** Returns the last lines of a step that failed without an error message. */
export function lastWords(lines: readonly string[], { exit, start }: Step): Draft | undefined {
  let from = exit
  const said: string[] = []
  for (let at = exit - 1; at > start && at >= exit - 4 * LAST_LINES && said.length < LAST_LINES; at--) {
    const line = lines[at] ?? ''
    if (line.trim() === '' || isNoise(line) || line.startsWith('##[')) continue
    said.unshift(line.trim())
    from = at
  }
  if (said.length === 0) return undefined
  const message = said.join('\n').slice(0, WHOLE_CHARS_MAX)
  return { by: 'generic', tool: '', message, weight: KEYWORD_WEIGHT - 4, start: from, end: exit }
}

/** Reads an error that was printed as an object. */
function printedIn(lines: readonly string[]): Pick<Draft, 'code' | 'message' | 'type'> | undefined {
  const fields = new Map(
    lines.flatMap((line) => {
      const hit = PROPERTY.exec(line)
      return hit ? [[hit[1], hit[3]] as const] : []
    }),
  )
  const message = fields.get('message') ?? fields.get('sqlMessage') ?? fields.get('reason') ?? fields.get('detail')
  return message === undefined ? undefined : { type: fields.get('name'), code: fields.get('code'), message }
}
