import { anyOf } from '../common/index.ts'
import { bodyIn } from './text/response-body.ts'
import { STATEMENT } from './text/sql-statement.ts'

/*
 * Each client library wraps the message of a database or a service in its own way. Without the wrapping, a fix that was
 * found with one client is found with all, and two messages of one client do not share a template.
 */

const SQLSTATE = String.raw`(?:\d[\dA-Z]|HY|XX|P0)[\dA-Z]\d\d`
const GRPC_STATUS =
  'INVALID_ARGUMENT|DEADLINE_EXCEEDED|NOT_FOUND|ALREADY_EXISTS|PERMISSION_DENIED|RESOURCE_EXHAUSTED|FAILED_PRECONDITION|ABORTED|OUT_OF_RANGE|UNIMPLEMENTED|INTERNAL|UNAVAILABLE|UNAUTHENTICATED|UNKNOWN'
/** A sentence that is not the standard text of an HTTP status, as in `404 Client Error: Not Found for url`. */
const SENTENCE = String.raw`(?=[A-Za-z]\w{0,20} .{30})(?!(?:Client|Server) Error|Bad |Not Found|Internal Server|Too Many|Service Un|Gateway |Unauthorized|Forbidden|Unprocessable|Method Not)`

/** The words of the AWS command line and of boto3 before a message. */
export const AWS_CALL =
  /An error occurred \((?<code>[\w.]{1,80})\) when calling the (?<operation>\w{1,80}) operation(?: \([^)]{1,60}\))?: /

/** Text before the message. */
const PREFIXES = [
  // SQLAlchemy, Rails and LiteLLM name the error type of the library below them.
  /\([a-z]\w{1,40}(?:\.\w{1,60}){1,5}\) (?:<class '[\w.]{1,100}'>: )?/,
  /(?:Mysql2|Trilogy|SQLite3|PG)(?:::\w{1,60}){1,3}: /,
  /\w{2,20}Exception - /,
  // So do Spring and Java's futures.
  /(?:.{1,600}?(?:; nested exception is|processing failed:) )?(?:[a-z]\w{0,40}\.){2,8}[A-Z]\w{1,80}Exception: /,
  // Knex, jOOQ and redis-py repeat the statement.
  /SQL \[.{1,1500}?\]; |Command # \d{1,6} \(.{1,400}?\) of pipeline caused error: /,
  new RegExp(`(?:error: )?${STATEMENT.source}`),
  // Programs that run Git or a C compiler, and Selenium
  /fatal(?: error)?: |Message: (?=.{20})|javascript error: /,
  // MySQL
  /ER_[A-Z\d_]{3,60}: |\(\d{4}\) \(ER_\w{3,60}\) |\(conn=\d{1,10}\) /,
  new RegExp(String.raw`(?:(?:.{1,200}?: )?Error )?\d{4} \(${SQLSTATE}\): `),
  // Windows has such numbers too, and only the words before them say which service or program failed.
  /(?!.{0,200}(?:[Ss]ervice|Windows|[Ii]nstall).{0,200}: Error)(?:.{1,200}?: )?Error [134]\d{3}: (?=[A-Z]\S{0,40} \S)/,
  // Perl's DBI
  /(?:DBD::\w{1,20}::(?:db|st) \w{1,30}|DBI connect\(.{1,400}?\)) failed: /,
  // Redis: redis-py drops these codes, and other clients keep them.
  /(?:ERR|OOM(?= command)|READONLY|LOADING|NOSCRIPT|NOPERM|WRONGPASS|EXECABORT|CROSSSLOT|CLUSTERDOWN) (?=[A-Za-z][a-z]* [a-z])/,
  // PostgreSQL
  new RegExp(
    String.raw`(?:ERROR|FATAL) ${SQLSTATE} \(\w{1,60}\) |${SQLSTATE}: (?=[a-z])|(?:Message +)?(?:: )?ERROR: +`,
  ),
  /(?:connection failed: )?(?:connection to server (?:at|on) .{1,300}? failed: )?FATAL: +/,
  /(?:connection failed: )?connection to server (?:at|on) .{1,300}? failed: (?=server does not support|fe_sendauth)/,
  /(?:[^(]{1,200}?: )?pq: /,
  // SQLite
  /(?:SQLITE_[A-Z_]{3,30}|D1_ERROR): /,
  // Flyway
  /Unable to obtain connection from database \(.{1,400}?\) for user '[^']{0,80}': /,
  // Doctrine, PDO, sqlx and ODBC
  /(?:Doctrine\S{1,100} )?An exception occurred (?:while executing a query|in (?:the )?driver): /,
  /SQLSTATE\[\w{5}\](?:: (?:[^:[]{3,60}: \d{1,5} |(?=\[))| \[[14]\d{3}\] )|error returned from database: (?:\(code: \d{1,5}\) )?/,
  /(?:\[\w{5}\] )?\[Microsoft\]\[ODBC [^\]]{1,60}\](?:\[SQL Server\])? ?/,
  AWS_CALL,
  // A test that expected no error
  /(?:Received )?unexpected error: |[Ee]xpected (?:no|nil) error,? (?:but )?got:? (?=.{20})/,
  /ifError got unwanted exception: /,
  // Jest, Lambda, Helm, Spring and PHP say what they were doing.
  /Jest: Got error running global\w{1,20} - .{1,400}?, reason: /,
  /Unable to import module '[\w.]{1,200}': (?!No module|attempted rel)/,
  /unable to build kubernetes objects from \w{1,20} manifest: |An error occurred while checking for chart dep.{1,120}?: /,
  /Error creating bean with name '[^']{1,200}'(?: defined in [\w ]{1,30} \[[^\]]{1,400}\])?: (?=.{20})/,
  /resource mapping not found for name: "[^"]{0,200}" namespace: "[^"]{0,80}" from "[^"]{0,300}": /,
  /(?:require|include)(?:_once)?\(\): /,
  // Vite, Rollup and the compilers that they run name the plugin and the place.
  /\[(?:plugin [\w:@/-]{1,80}|vite(?::[\w-]{1,60})?|sass|less|postcss)\]:? (?:\S{1,300} \(\d+:\d+\): )?/,
  /\S{1,300}\.svelte(?:\.[jt]s)?:\d+:\d+ |\d+:\d+-\d+:\d+: /,
  // So do the loaders of webpack, Rspack and Turbopack. SWC has a cross before its message.
  /Module build failed: (?:\w{0,40}Error: )?|Syntax Error: (?=[A-Z])| {0,4}[x×] (?=[A-Z]\S{0,40} )|Transforming CSS failed\n/,
  // Angular puts its code into the message of an exception.
  /NG\d{4,5}: /,
  // MCP, Kubernetes' controllers, and MongoDB in Ruby
  /MCP error -?\d{1,5}: (?=.{20})|Error creating: |\[\d{1,6}(?::\w{1,60})?\]: (?=E\d{5} )/,
  // gRPC, HTTP and Docker
  new RegExp(String.raw`(?:\d{1,2} )?(?:${GRPC_STATUS}): (?=.{30})|code = \w{1,20} desc = `),
  new RegExp(String.raw`(?:googleapi: Error )?[45]\d\d:? ${SENTENCE}|\(HTTP code \d{3}\) [a-z ]{1,40} - `),
]

/** Text after the message: codes, the statement, and ids of the request. */
const SUFFIXES = [
  // Laravel. If a driver is missing, only this text shows which one: see DRIVER.
  /(?<!find driver) \((?:Connection: \w{1,40}, .{0,300}?)?SQL: .*/,
  new RegExp(String.raw` \((?:SQLSTATE ${SQLSTATE}|\d\dP\d\d)\)$| \(\d{1,6}\) \(SQL\w{1,30}\)`),
  // Go's pq adds the position and the SQLSTATE.
  /(?: at (?:column \d{1,6}|position \d{1,6}:\d{1,6}))? \((?:2[238]|3D|42|5[37])[\dP]\d\d\)$/,
  // nginx describes the request. The backend stays if it is unreachable, or has a protocol such as FastCGI.
  /(?<!to upstream), client: \S{1,45}, server: \S{0,200}(?:$|, request: (?!.{0,2000}upstream: "(?!http)).*)/,
  /, client: \S{1,45}, server: \S{0,200}, request: .{0,2000}?(?=, upstream: )/,
  // Laravel adds each template that was being rendered, and React Native its engine or a link to the stack.
  /(?: \(View: [^)]{1,400}\)){1,8}(?= \{"|$).*|, js engine: \w{1,20}.*| \[Component Stack\]$/,
  // The logs of winston and Laravel
  / \{(?:"\w{1,30}":[^{},]{1,200},){0,9}"stack":"\w{1,80}: .*/,
  / \{"(?:userId":\d{1,20},")?exception":"\[object\].*/,
  /, full error: \{.*| \(rediss?:\/\/\S{1,200}\)$| \(on \S{1,200}:27\d{3}\b.*/,
  // React names the component, in the same line if a tool joins the arguments of `console.error`.
  / The above error occurred in (?:the <|one of your ).*/,
  // Angular links to its page for the code.
  / Find more at https:\/\/\S{0,10}angular\.\S{1,100}/,
  // Less lists the paths that it tried.
  /(?<=' wasn't found)\. Tried - .*/,
  // H2 repeats the statement.
  /; SQL statement:.*/,
  // Redis repeats the arguments of an unknown command.
  /, with args beginning with:.*/,
  /: SQLITE_[A-Z_]{3,30}$| \(code \d{1,5} SQLITE_.*/,
  / \(Service: [\w ]{1,60}[,;] Status Code: .*| \(request_id: .*| - https:\/\/docs\.github\.com\/\S{0,200}$/,
]

/** Laravel's message about a missing driver, up to the connection that names it. */
const DRIVER = /(find driver \(Connection: \w{1,40}), .*/

/** Wrappings around the message, which is the first group. */
const ENCLOSING = [
  // Python's drivers for MySQL, ODBC and RabbitMQ print a tuple.
  /^\((?:\d{3,4}|'\w{5}'), ["'](.+)["']\)$/,
  // pg8000 prints the fields of PostgreSQL's response, and psycopg the value of its exception with the statement.
  /^\{'S': '\w{1,20}', .{0,60}?'M': ["'](.+?)["'], '[A-Za-z]': /,
  /^[A-Z]\w{1,80}\(["'](.{12,}?)\\n(?:LINE \d{1,6}|DETAIL|HINT): /,
  // Hibernate, MongoDB in Java, and Redis in JavaScript
  /^(?:could not (?:execute|prepare) \w{1,20}|Unable to open JDBC Connection for DDL execution) \[(.+?)\] \[/,
  /^Command (?:execution )?failed (?:on MongoDB server )?with error \d{1,6}(?: \(\w{1,60}\))?: '(.+)' on server /,
  /^(?:[^[]{1,100}: )?\[(?:ErrorReply|SimpleError): (.+)\]$/,
  // MongoDB in Go and .NET
  /^(?:bulk )?write exception: write errors: \[(.+)\]$/,
  /^A (?:bulk )?write operation resulted in .{1,200}? Message : "(.+)" \}/,
  // golang-migrate, Jest and Rust's `io::Error`
  /\(details: (?:pq: |ERROR: )(.+)\)$/,
  /^Rejected to value: \[\w{0,60}Error: (.+)\]$/,
  /^Custom \{ kind: \w{1,40}, error: "(.+)" \}$/,
  // A test that expected no error: the tables of Go, RSpec, Chai and Node.js
  /^\S{1,200}\(\) error = (.+), wantErr false$/,
  /^expected no Exception, got #<[\w:]{1,200}: (.+)> with backtrace:$/,
  /^expected .{1,200} to not throw an error but '\w{1,80}: (.+[^…])' was thrown$/,
  /^Got unwanted (?:exception|rejection)\.\nActual message: "(.+)"$/,
  // Babel
  /^\S{0,20}[/\\].{0,300}?\.[cm]?[jt]sx?: (.+?)\.? \(\d+:\d+\):?$/,
  // Prisma
  /^Raw query failed\. Code: `\S{1,20}`\. Message: `(.+)`$/,
  /^ConnectorError\(.{1,300}?\bmessage: "(.+?)(?<!\\)"/,
  // Supabase in Dart and JavaScript
  /^PostgrestException\(message: (.+), code: /,
  /^[^{]{0,100}\{ ?code: '\w{5,8}', details: .{1,300}?, message: ['"`](.+)['"`] ?\}?$/,
  // SQLite in .NET and Java
  /^SQLite Error \d{1,5}: '(.+)'\.?$/,
  /^(?:\[SQLITE_\w{1,30}\] [^()]{1,100}|SQL error or missing database) \((.+)\)$/,
  // Python's requests and urllib3, for a failed TLS handshake
  /^HTTPSConnectionPool\(.{1,900}? \(Caused by SSLError\(\w{1,40}\(\d{1,2}, ['"](\[SSL: .+)['"]\)\)\)$/,
  // RabbitMQ in Go
  /^Exception \(\d{3}\) Reason: "(.+)"$/,
  // gRPC in Go, Python and .NET
  /^(?:(?:rpc error: )?code = \w{1,20} desc = )?connection error: desc = "(?:transport: )?(.+)"$/,
  /^<_\w{1,40} of RPC that terminated with:\s+status = \S{1,60}\s+details = "(.+?)"(?:\s|$)/,
  /^Status\(StatusCode="\w{1,20}", Detail="(.+?)"[,)]/,
  // Kubernetes in Java and JavaScript, Docker in Python, and CloudFormation
  /^Failure executing: \w{3,6} at: \S{1,400} Message: (.+?)\. Received status: /,
  /^HTTP-Code: \d{3}\s+Message: .{1,100}\s+Body: "\{.{0,300}?\\"message\\":\\"(.+?)(?<!\\)\\"[,}]/,
  /^\d{3} \w{6} Error for http\S{1,400} [\w ]{1,40} \("(.+)"\)$/,
  /^Resource handler returned message: "(.+)" \(RequestToken/,
  // An exception as Python, Laravel and Node.js print its value, if that is one message and no key
  /^(?:\d{1,2} +|[^'"(]{1,200}: )?[\w.\\]{1,120}(?:Error|Exception)(?:::)?\(["'](?=\S{1,200} )(?!.{1,2000}["'], )(.{12,})["'],?\)$/,
  /^(?:\{ )?\[Error: (.{12,}?)\](?: \w{1,40}: .{1,300})?$/,
  // Visual Studio puts the message of an exception in quotes.
  /^'([A-Z]\S{0,40} .{20,}\.(?: \(.{1,200}\))?)'$/,
  // A sentence of four words or more in double quotes, which would be masked as one name. The keys that pandas lists
  // in brackets stay one name, however many they are.
  /^"((?:[^\s"[\]]+ ){3}[^"[\]]+)"$/,
  // Tasks of .NET, Celery and asyncio
  /^One or more errors occurred\. \((.+)\)$/,
  /^<?Task .{1,400}?(?:raised unexpected: |exception=)\w{1,80}\(["'](.{12,})["']\)>?$/,
]

/** The start of a message that has only a status before a response body: `400 - {'error': …}`. */
const RESPONSE = /^[^{]{0,120}?\b[45]\d\d\b[^{]{0,120}\{|^\[?\{/

/** Returns the message in a response body, or the text if it has none. */
export const withoutBody = (text: string): string => bodyIn(text)?.reason ?? text

const withBareQuotes = (quoted: string | undefined): string | undefined => quoted?.replaceAll(/\\+(?=["'])/g, '')

/** Zod's message: a list of issues as indented JSON. Its first lines are the same for every field. */
const ISSUES = /^\[\n\s*\{\n(?=[^]{0,900}?"path": \[([^\]]{0,300})\])[^]{0,900}?"message": "(.{1,400})"/

/** Returns the field, without array indexes, and the message of the first issue in Zod's list. */
export function firstIssue(text: string): string | undefined {
  const [, path = '', message] = ISSUES.exec(text) ?? []
  return message && `Invalid '${path.match(/[a-z_][\w-]*/gi)?.join('.') ?? ''}': ${withBareQuotes(message)}`
}

const PREFIX = new RegExp(`^(?:${anyOf(PREFIXES).source}){1,4}(?=\\S)`)
const SUFFIX = anyOf(SUFFIXES)

/** Returns the message of the server without the text that a client has put around it. */
export function withoutClient(message: string): string {
  const outer = (RESPONSE.test(message) ? withoutBody(message) : (firstIssue(message) ?? message)).replace(PREFIX, '')
  const inner = withBareQuotes(ENCLOSING.map((pattern) => pattern.exec(outer)?.[1]).find(Boolean))
  return (inner?.replace(PREFIX, '') ?? outer).replace(SUFFIX, '').replace(DRIVER, '$1)')
}
