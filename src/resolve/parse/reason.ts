import type { Draft } from '../occurrence.ts'
import { bodyIn, bodyInProperties, isVague } from '../text/response-body.ts'
import { isFrame } from './frames.ts'
import { ADVICE, CAUSED_BY, EXCERPT, excerptEnd, isHeading, KEYWORD, SOURCE } from './generic.ts'
import { isNoise } from './noise.ts'
import { endOf } from './tool.ts'

/** Completes a message that is the same for many faults with the reason that is printed near it. */
export const withReason = (draft: Draft, lines: readonly string[]): Draft =>
  [withDistantReason, withReasonBelow, withBody].reduce((one, complete) => complete(one, lines), draft)

/** The error below the frames of the user's code, or the paragraph below the heading for a layer. */
const KERAS_REASON =
  /^(?!.*(?:in user code:|Exception encountered when))(?: {0,8}\w{1,80}Error: |(?=[A-Z][a-z]* ))(?!Call arguments)(\S.+)/

/**
 * Headings of single tools. The second pattern is tried on each line below, together with the next one;
 * its last group is the reason, and named groups give another type or code, or the invalid field.
 */
const HEADINGS: readonly (readonly [heading: RegExp, reason: RegExp, linesMax: number])[] = [
  // Clients that are generated from OpenAPI, such as that of Kubernetes.
  [/^\w*ApiException: /, /^HTTP response body: (.+)/, 4],
  // Django's checks, which the development server prints with a traceback.
  [/^SystemCheckError: /, /^\S.{0,200}?: \((?<code>\w{1,40}\.E\d{3})\) (.+)/, 40],
  // Pydantic, also in a report of pytest.
  [
    /^ValidationError: \d{1,6} validation errors? for /,
    /^(?:E {2,20})?(?<field>\S.{0,200})\n(?:E {3,20}| {2})(\S.{0,600}?)(?: [[(]type=.*)?$/,
    1,
  ],
  // FastAPI prints the errors of Pydantic as dictionaries.
  [
    /^(?:Response|Request)ValidationError: \d{1,6} validation errors?:/,
    /^(?:E {2,20}| {2})\{'type': .{1,80}?'loc': \(.{0,200}?'(?<field>\w{1,80})'[\d, ]{0,20}\), 'msg': ["'](.{1,400}?)["'], '/,
    1,
  ],
  // Jest met an error that it did not expect, or a value that the matcher cannot check.
  [/^expect\(received\)\.not\.toThrow\(\)$/, /^\s*Error name: +"(?<type>\w{1,80})"\n\s*Error message: "(.+)"/, 2],
  [/^expect\(received\)\.resolves\.\w{1,40}\(\)$/, /^\s*Rejected to value: \[(?<type>\w{1,80}): (.+)\]/, 3],
  [/^(?:\w*Error: )?expect\(.{0,80}\)\.\w/, /^\s*(Matcher error: .+)/, 2],
  // PyYAML and SnakeYAML say first what they were reading.
  [/^(?:Scanner|Parser|Constructor|DuplicateKey)(?:Error|Exception): while [a-z]+ing /, /^([a-z].+)/, 4],
  // Ansible before version 2.19.
  [/We were unable to read either as JSON nor YAML|^Syntax Error while loading YAML/, /^ {2}([a-z].+)/, 5],
  // The client of AWS checks a request before it sends it.
  [/Parameter validation failed:$/, /^((?:Invalid|Missing|Unknown) .+)/, 1],
  // Matplotlib's formulas.
  [/^ValueError: $/, /^Parse\w{0,10}Exception: (.+)/, 4],
  // A place alone, as in EJS, Pug and Stylus, and the templates of Nunjucks.
  [/^\w*Error: (?:\S{1,300}\.[a-z]{2,8}|ejs|pug)(?::\d{1,7}){1,2}(?:\n|$)/, /^([A-Za-z].+)/, 12],
  [/^\((?:unknown path|[^()]{1,300}\.(?:njk|html))\)(?: \[Line [^\]]{1,40}\])?$/, /^ {2}(\S.+)/, 1],
  // NumPy.
  [/^ImportError: IMPORTANT: /, /^Original error was: (.+)/, 30],
  // Hugging Face.
  [/ Client Error\. \(Request ID: /, /^([A-Z].{8,80} for url.+)/, 2],
  [/^RuntimeError: Failed to import \S{1,200} because of the following error/, /^(\S.+)/, 1],
  // TensorFlow and Keras, and NCCL under PyTorch.
  [/^\w+Error: (?:in user code:|Exception encountered when calling )/, KERAS_REASON, 200],
  [/^\w+Error: \d{1,3} root error\(s\) found/, /^ {0,2}\(0\) [A-Za-z_ ]{1,40}: {1,2}(\S.+)/, 1],
  [/^\w+Error: Graph execution error:/, /^(?: {2}\(0\) [A-Z_]{1,40}: {1,2})?(\S.+)\n\s+\[\[/, 200],
  [/^\w+Error: NCCL error in: /, /^Last error:\n(\S.+)/, 3],
  // Numba.
  [/^TypingError: Failed in nopython mode pipeline /, /^(\S.+)/, 1],
  // PySpark.
  [/^Py4JJavaError: An error occurred while calling /, /^: (?:[\w.]{1,200}\.(?<type>[A-Z][\w$]{1,80}): )?(.+)/, 1],
  // The Serverless Framework.
  [
    /^(?:CREATE|UPDATE)_FAILED: \w{1,255} \(AWS::/,
    /^(?:Resource handler returned message: ")?(.+?)(?: \(Service: |\n)/,
    1,
  ],
  // Drizzle, if the cause was printed without a stack.
  [
    /^\w*Error: Failed query: /,
    /^\s*\[?cause\]?: \[?(?:(?<type>\w{0,80}[Ee]rror): )?([^\n{ ]{1,200} [^\n{]{1,600}?)(?:\]? \{|\])?\n/,
    40,
  ],
  // Convex.
  [
    /\[CONVEX \S{1,200}\] \[Request ID: \w{1,40}\] Server Error$/,
    /^(?:Uncaught )?(?:(?<type>\w{0,80}Error): )?([A-Z].+)/,
    1,
  ],
  // Gradle.
  [/^(?:A problem was|Some problems were) found with the configuration of task /, /^ {2}- (.+)/, 1],
  [/^- Problem: In version catalog /, /^ +Reason: (?:In file .{1,400}?, column \d+: )?(.+)/, 8],
  // The command line of GitHub.
  [/^HTTP 422: Validation Failed/, /^([\w.]{1,80} (?:already|is|must) .+)/, 1],
  [/^Certbot failed to authenticate /, /^ *Detail: (?:[\da-f.:]{7,39}: )?(.+)/, 4],
]

/** Replaces such a message by the reason that stands further below. */
function withDistantReason(draft: Draft, lines: readonly string[]): Draft {
  const { end, message, start, type } = draft
  const text = type === undefined ? message : `${type}: ${message}`
  const [, pattern, linesMax = 0] = HEADINGS.find(([heading]) => heading.test(text)) ?? []
  if (!pattern) return draft
  const [firstLine = ''] = message.split('\n', 1)
  const row = lines.slice(start, end).findLastIndex((line) => line.includes(firstLine))
  const from = start + Math.max(0, row) + 1
  for (let at = from; at < Math.min(lines.length, from + linesMax); at++) {
    const hit = pattern.exec(`${lines[at]}\n${lines[at + 1] ?? ''}`)
    if (!hit) continue
    const { code = draft.code, field, type: ownType = type } = hit.groups ?? {}
    const reason = { code, type: ownType, message: `${field ? `Invalid '${field}': ` : ''}${hit.at(-1)}` }
    return { ...draft, ...reason, end: Math.max(end, at + hit[0].trimEnd().split('\n').length) }
  }
  return draft
}

/** A cause as ChromeDriver prints it: `from timeout: REASON`. The loading status is only where a fault was noticed. */
const FROM_STATUS =
  /^\s*from (?:timeout|disconnected|(?:unknown|javascript) error|(?:no such|invalid) [a-z ]{4,20}): (?!cannot determine loading)(\S+ \S.*)/
/** The place of an error in a TOML file, as Rust programs print it above an excerpt and the reason. */
const TOML_PLACE = /TOML parse error at line \d+, column \d+$/
const TOML_REASON = /^\s*([a-z]+(?: .*|$))/s
/** A heading that announces errors: `Validation failed with the following errors:`. */
const ANNOUNCES = /\b(?:(?:errors?|issues|problems)\b[\w ()]{0,24}|failed):$/i
/** A line of three words or more. The first group is its bullet or indentation. */
const ENTRY = /^(\s*[-*•] |\s*)(\S+ \S+ \S.*)/
/** An entry of a list with three words or more. */
const BULLETED = /^\s*[-*•] (\S+ \S+ \S.*)/
const CAUSES_MAX = 12

/** Returns the text of a line below a heading, if it is indented, has a bullet, or has a word such as "failed". */
function entryOf(line: string): string | undefined {
  const [, indentation, text] = ENTRY.exec(line) ?? []
  return indentation || (KEYWORD.test(line) && !isNoise(line)) ? text : undefined
}

/**
 * Finds the reason below a message: the line below a TOML excerpt, the last cause, or the first entry below a heading
 * that announces errors or names no failure.
 */
function reasonBelow(
  { by, end, message, start }: Draft,
  lines: readonly string[],
): { text?: string | undefined; at: number } {
  const isGeneric = by === 'generic' && end === start + 1
  const at = isGeneric ? endOf(lines, end, CAUSED_BY, CAUSES_MAX) : start + 1
  const read = (pattern: RegExp, row: number) => ({ text: pattern.exec(lines[row] ?? '')?.[1], at: row })
  const line = lines[at] ?? ''
  if (TOML_PLACE.test(lines[at - 1] ?? '') && EXCERPT.test(line)) return read(TOML_REASON, excerptEnd(lines, at))
  if (FROM_STATUS.test(line)) return read(FROM_STATUS, at)
  if (at > start + 1) return read(CAUSED_BY, at - 1)
  if (isGeneric && ANNOUNCES.test(message)) return { text: entryOf(line), at }
  const isNeutralHeading = isHeading(message) && !KEYWORD.test(message) && !ADVICE.test(message)
  return isNeutralHeading ? read(BULLETED, line === '' ? at + 1 : at) : { at }
}

/** Appends to a message the reason that is printed below it. */
function withReasonBelow(draft: Draft, lines: readonly string[]): Draft {
  const { message } = draft
  const { at, text } = reasonBelow(draft, lines)
  const reason = text?.trim()
  if (!reason || message.includes(reason) || ADVICE.test(reason) || isFrame(reason) || SOURCE.test(reason))
    return draft
  return { ...draft, message: `${message.replace(/:$/, '')}: ${reason}`, end: Math.max(at + 1, draft.end) }
}

/** Replaces a message that has only an HTTP status, or introduces its response, by the reason in the body near it. */
function withBody(draft: Draft, lines: readonly string[]): Draft {
  const { end, message, start, type = '' } = draft
  const [status] = /\b[45]\d\d\b/.exec(message) ?? []
  if (!status || /assert/i.test(type) || !(isVague(message) || message.endsWith(':'))) return draft
  // The client's code, such as curl's 22, is the same for every failed request.
  const bare = { ...draft, code: undefined }
  const own = draft.language === 'javascript' ? bodyInProperties(lines, start) : undefined
  if (own && !isVague(own.reason)) return { ...bare, message: own.reason, end: own.end }
  for (const at of new Set([start + 1, start + 2, end - 1, end, end + 1, end + 2, start - 1])) {
    const body = bodyIn(lines[at] ?? '')
    if (!body || isVague(body.reason) || (body.status ?? status) !== status) continue
    // A body above the status, or in a line of a traceback, may be that of the request.
    if (body.isFailure || (KEYWORD.test(body.reason) && (at >= end - 1 || at === start + 1)))
      return { ...bare, message: body.reason, start: Math.min(start, at), end: Math.max(end, at + 1) }
  }
  return draft
}
