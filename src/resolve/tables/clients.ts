import type { RewriteRow } from '../rewrite.ts'

/* The text that client libraries put around the message of a database or a service. */

const SQLSTATE = String.raw`(?:\d[\dA-Z]|HY|XX|P0)[\dA-Z]\d\d`
const GRPC_STATUS =
  'INVALID_ARGUMENT|DEADLINE_EXCEEDED|NOT_FOUND|ALREADY_EXISTS|PERMISSION_DENIED|RESOURCE_EXHAUSTED|FAILED_PRECONDITION|ABORTED|OUT_OF_RANGE|UNIMPLEMENTED|INTERNAL|UNAVAILABLE|UNAUTHENTICATED|UNKNOWN'
/** A sentence that is not the standard text of an HTTP status, as in `404 Client Error: Not Found for url`. */
const SENTENCE = String.raw`(?=[A-Za-z]\w{0,20} .{30})(?!(?:Client|Server) Error|Bad |Not Found|Internal Server|Too Many|Service Un|Gateway |Unauthorized|Forbidden|Unprocessable|Method Not)`

/** The words of the AWS command line and of boto3 before a message. */
export const AWS_CALL =
  /An error occurred \((?<code>[\w.]{1,80})\) when calling the (?<operation>\w{1,80}) operation(?: \([^)]{1,60}\))?: /

/** The first words of a statement. Lower-case ones need more after them, because "update" also begins a sentence. */
const SQL_START =
  /(?:SELECT|INSERT INTO|UPDATE|DELETE FROM|WITH|TRUNCATE|(?:CREATE|ALTER|DROP) [A-Z]{2,12})\b|(?:select(?: distinct)?|insert into|update|delete from) (?=["`*]|\w{1,40}\()|(?:create|alter|drop) (?:table|(?:unique )?index|extension) /
/** The rest of a statement, up to the last dash outside quotes: it may subtract, and a message may quote a dash. */
const SQL_REST = /(?:[^"'\n]|"[^"\n]{0,200}"|'[^'\n]{0,400}'){0,1500} - (?=[A-Za-z])/

const STATEMENT = `(?:${SQL_START.source})${SQL_REST.source}`

/** Text before the message. */
export const BEFORE: readonly RewriteRow[] = [
  // SQLAlchemy, Rails and LiteLLM name the error type of the library below them.
  {
    pattern: /\([a-z]\w{1,40}(?:\.\w{1,60}){1,5}\) (?:<class '[\w.]{1,100}'>: )?/,
    example: '(psycopg2.errors.UndefinedTable) relation "prices" does not exist',
  },
  {
    pattern: /(?:Mysql2|Trilogy|SQLite3|PG)(?:::\w{1,60}){1,3}: /,
    example: "Mysql2::Error: Table 'shop.carts' doesn't exist",
  },
  {
    pattern: /\w{2,20}Exception - /,
    example: 'AnthropicException - prompt is too long: 210000 tokens > 200000 maximum',
  },
  // So do Spring and Java's futures.
  {
    pattern:
      /(?:.{1,600}?(?:; nested exception is|processing failed:) )?(?:[a-z]\w{0,40}\.){2,8}[A-Z]\w{1,80}Exception: /,
    example:
      'Error in execution; nested exception is io.lettuce.core.RedisCommandExecutionException: WRONGTYPE Operation against a key holding the wrong kind of value',
  },
  // Knex, jOOQ and redis-py repeat the statement.
  {
    pattern: /SQL \[.{1,1500}?\]; |Command # \d{1,6} \(.{1,400}?\) of pipeline caused error: /,
    example: 'SQL [delete from carts]; ERROR: permission denied for table carts',
  },
  {
    pattern: new RegExp(`(?:error: )?${STATEMENT}`),
    example: "select * from `carts` - Table 'shop.carts' doesn't exist",
  },
  // Programs that run Git or a C compiler, and Selenium
  { pattern: /fatal(?: error)?: |Message: (?=.{20})|javascript error: /, example: 'fatal: no seat left' },
  // MySQL
  {
    pattern: /ER_[A-Z\d_]{3,60}: |\(\d{4}\) \(ER_\w{3,60}\) |\(conn=\d{1,10}\) /,
    example:
      "ER_INVALID_CHARACTER_STRING: Invalid utf8 character string: '\\xF0\\x9F\\x98\\x8D\\xF0\\x9F\\x98\\x8D\\xF0\\x9F\\x98\\x8D'",
  },
  {
    pattern: new RegExp(String.raw`(?:(?:.{1,200}?: )?Error )?\d{4} \(${SQLSTATE}\): `),
    example: "query carts: Error 1146 (42S02): Table 'shop.carts' doesn't exist",
  },
  // Windows has such numbers too, and only the words before them say which service or program failed.
  {
    pattern:
      /(?!.{0,200}(?:[Ss]ervice|Windows|[Ii]nstall).{0,200}: Error)(?:.{1,200}?: )?Error [134]\d{3}: (?=[A-Z]\S{0,40} \S)/,
    example: "Error 1146: Table 'shop.carts' doesn't exist",
  },
  // Perl's DBI
  {
    pattern: /(?:DBD::\w{1,20}::(?:db|st) \w{1,30}|DBI connect\(.{1,400}?\)) failed: /,
    example: "DBI connect('database=shop','app',...) failed: Unknown database 'shop'",
  },
  // Redis: redis-py drops these codes, and other clients keep them.
  {
    pattern:
      /(?:ERR|OOM(?= command)|READONLY|LOADING|NOSCRIPT|NOPERM|WRONGPASS|EXECABORT|CROSSSLOT|CLUSTERDOWN) (?=[A-Za-z][a-z]* [a-z])/,
    example: "OOM command not allowed when used memory > 'maxmemory'.",
  },
  // PostgreSQL
  {
    pattern: new RegExp(
      String.raw`(?:ERROR|FATAL) ${SQLSTATE} \(\w{1,60}\) |${SQLSTATE}: (?=[a-z])|(?:Message +)?(?:: )?ERROR: +`,
    ),
    example: '3D000: database "shop" does not exist',
  },
  {
    pattern: /(?:connection failed: )?(?:connection to server (?:at|on) .{1,300}? failed: )?FATAL: +/,
    example: 'FATAL: database "shop" does not exist',
  },
  {
    pattern:
      /(?:connection failed: )?connection to server (?:at|on) .{1,300}? failed: (?=server does not support|fe_sendauth)/,
    example: 'connection to server at "db" (10.0.0.5), port 5432 failed: fe_sendauth: no password supplied',
  },
  { pattern: /(?:[^(]{1,200}?: )?pq: /, example: 'pq: relation "shelves" does not exist' },
  // SQLite
  { pattern: /(?:SQLITE_[A-Z_]{3,30}|D1_ERROR): /, example: 'SQLITE_ERROR: no such table: carts' },
  // Flyway
  {
    pattern: /Unable to obtain connection from database \(.{1,400}?\) for user '[^']{0,80}': /,
    example:
      "Unable to obtain connection from database (jdbc:h2:mem:shop) for user 'shop': The browser of the kiosk could not be started.",
  },
  // Doctrine, PDO, sqlx and ODBC
  {
    pattern: /(?:Doctrine\S{1,100} )?An exception occurred (?:while executing a query|in (?:the )?driver): /,
    example:
      'Doctrine\\DBAL\\Exception: An exception occurred while executing a query: SQLSTATE[42501]: Insufficient privilege: 7 ERROR:  permission denied for table carts',
  },
  {
    pattern:
      /SQLSTATE\[\w{5}\](?:: (?:[^:[]{3,60}: \d{1,5} |(?=\[))| \[[14]\d{3}\] )|error returned from database: (?:\(code: \d{1,5}\) )?/,
    example: "SQLSTATE[HY000] [1049] Unknown database 'shop'",
  },
  {
    pattern: /(?:\[\w{5}\] )?\[Microsoft\]\[ODBC [^\]]{1,60}\](?:\[SQL Server\])? ?/,
    example: "[42S02] [Microsoft][ODBC Driver 18 for SQL Server][SQL Server]Invalid object name 'cart'.",
  },
  {
    pattern: AWS_CALL,
    example:
      'An error occurred (NoSuchBucket) when calling the GetObject operation: The specified bucket does not exist',
  },
  // A test that expected no error
  {
    pattern: /(?:Received )?unexpected error: |[Ee]xpected (?:no|nil) error,? (?:but )?got:? (?=.{20})/,
    example: 'Received unexpected error: the cart is closed',
  },
  {
    pattern: /ifError got unwanted exception: /,
    example: 'ifError got unwanted exception: relation "shelves" does not exist',
  },
  // Jest, Lambda, Helm, Spring and PHP say what they were doing.
  {
    pattern: /Jest: Got error running global\w{1,20} - .{1,400}?, reason: /,
    example: 'Jest: Got error running globalSetup - /srv/shop/setup.js, reason: the cart is empty',
  },
  {
    pattern: /Unable to import module '[\w.]{1,200}': (?!No module|attempted rel)/,
    example: "Unable to import module 'handler': cannot import name 'total' from 'cart'",
  },
  {
    pattern:
      /unable to build kubernetes objects from \w{1,20} manifest: |An error occurred while checking for chart dep.{1,120}?: /,
    example: 'unable to build kubernetes objects from release manifest: relation "carts" already exists',
  },
  {
    pattern: /Error creating bean with name '[^']{1,200}'(?: defined in [\w ]{1,30} \[[^\]]{1,400}\])?: (?=.{20})/,
    example: 'Error creating bean with name \'flyway\': relation "carts" already exists',
  },
  {
    pattern: /resource mapping not found for name: "[^"]{0,200}" namespace: "[^"]{0,80}" from "[^"]{0,300}": /,
    example: 'resource mapping not found for name: "b" namespace: "" from "b.yaml": no matches for kind "Ingress"',
  },
  {
    pattern: /(?:require|include)(?:_once)?\(\): /,
    example: 'require_once(): The browser of the kiosk could not be started.',
  },
  // Vite, Rollup and the compilers that they run name the plugin and the place.
  {
    pattern: /\[(?:plugin [\w:@/-]{1,80}|vite(?::[\w-]{1,60})?|sass|less|postcss)\]:? (?:\S{1,300} \(\d+:\d+\): )?/,
    example: '[plugin vite:vue] Cart.vue (1:20): Duplicate attribute.',
  },
  {
    pattern: /\S{1,300}\.svelte(?:\.[jt]s)?:\d+:\d+ |\d+:\d+-\d+:\d+: /,
    example: '3:1-3:5: A closing tag is missing',
  },
  // So do the loaders of webpack, Rspack and Turbopack. SWC has a cross before its message.
  {
    pattern:
      /Module build failed: (?:\w{0,40}Error: )?|Syntax Error: (?=[A-Z])| {0,4}[x×] (?=[A-Z]\S{0,40} )|Transforming CSS failed\n/,
    example: 'x Failed to build `oven==1.0`',
  },
  // Angular puts its code into the message of an exception.
  { pattern: /NG\d{4,5}: /, example: 'NG0201: No provider found for `Prices`.' },
  // MCP, Kubernetes' controllers, and MongoDB in Ruby
  {
    pattern: /MCP error -?\d{1,5}: (?=.{20})|Error creating: |\[\d{1,6}(?::\w{1,60})?\]: (?=E\d{5} )/,
    example: 'MCP error -32603: relation "carts" already exists',
  },
  // gRPC, HTTP and Docker
  {
    pattern: new RegExp(String.raw`(?:\d{1,2} )?(?:${GRPC_STATUS}): (?=.{30})|code = \w{1,20} desc = `),
    example: '9 FAILED_PRECONDITION: The query requires an index on the collection orders',
  },
  {
    pattern: new RegExp(String.raw`(?:googleapi: Error )?[45]\d\d:? ${SENTENCE}|\(HTTP code \d{3}\) [a-z ]{1,40} - `),
    example: '(HTTP code 500) server error - Bind for 0.0.0.0:80 failed: port is already allocated',
  },
]

/** Text after the message: codes, the statement, and ids of the request. */
export const AFTER: readonly RewriteRow[] = [
  // Laravel. If a driver is missing, only this text shows which one.
  {
    pattern: /(?<!find driver) \((?:Connection: \w{1,40}, .{0,300}?)?SQL: .*/,
    example: "Unknown database 'shop' (Connection: mysql, SQL: select 1)",
  },
  {
    pattern: new RegExp(String.raw` \((?:SQLSTATE ${SQLSTATE}|\d\dP\d\d)\)$| \(\d{1,6}\) \(SQL\w{1,30}\)`),
    example: 'relation "shelves" does not exist (42P01)',
  },
  // Go's pq adds the position and the SQLSTATE.
  {
    pattern: /(?: at (?:column \d{1,6}|position \d{1,6}:\d{1,6}))? \((?:2[238]|3D|42|5[37])[\dP]\d\d\)$/,
    example: 'relation "shelves" does not exist (42P01)',
  },
  // nginx describes the request. The backend stays if it is unreachable, or has a protocol such as FastCGI.
  {
    pattern:
      /(?<!to upstream), client: \S{1,45}, server: \S{0,200}(?:$|, request: (?!.{0,2000}upstream: "(?!http)).*)/,
    example:
      'The browser of the kiosk could not be started., client: 10.0.0.2, server: shop, request: "GET / HTTP/1.1", host: "shop"',
  },
  {
    pattern: /, client: \S{1,45}, server: \S{0,200}, request: .{0,2000}?(?=, upstream: )/,
    example:
      'upstream sent too big header while reading response header from upstream, client: 10.0.0.2, server: shop, request: "GET /shop HTTP/1.1", upstream: "http://<host>:8080/", host: "shop"',
  },
  // Laravel adds each template that was being rendered, and React Native its engine or a link to the stack.
  {
    pattern: /(?: \(View: [^)]{1,400}\)){1,8}(?= \{"|$).*|, js engine: \w{1,20}.*| \[Component Stack\]$/,
    example:
      "Invariant Violation: TurboModuleRegistry.getEnforcing(...): 'TurboSerialport' could not be found. Verify that a module by this name is registered in the native binary. [Component Stack]",
  },
  // The logs of winston and Laravel
  {
    pattern: / \{(?:"\w{1,30}":[^{},]{1,200},){0,9}"stack":"\w{1,80}: .*/,
    example:
      'the scales cannot weigh while the shop is closed {"service":"shop","stack":"Error: the scales cannot weigh while the shop is closed\\n    at weigh (/app/shop.js:1:82)"}',
  },
  {
    pattern: / \{"(?:userId":\d{1,20},")?exception":"\[object\].*/,
    example: 'relation "carts" already exists {"exception":"[object] (PDOException(code: 0)',
  },
  {
    pattern: /, full error: \{.*| \(rediss?:\/\/\S{1,200}\)$| \(on \S{1,200}:27\d{3}\b.*/,
    example: "not authorized on shop to execute command, full error: {'ok': 0.0, 'code': 13}",
  },
  // React names the component, in the same line if a tool joins the arguments of `console.error`.
  {
    pattern: / The above error occurred in (?:the <|one of your ).*/,
    example: 'Error: the cart is empty The above error occurred in the <Cart> component',
  },
  // Angular links to its page for the code.
  {
    pattern: / Find more at https:\/\/\S{0,10}angular\.\S{1,100}/,
    example: 'No provider found for `Prices`. Find more at https://angular.dev/errors/NG0201',
  },
  // Less lists the paths that it tried.
  {
    pattern: /(?<=' wasn't found)\. Tried - .*/,
    example: "'theme' wasn't found. Tried - /srv/shop/theme.less,npm://theme,npm://theme.less,theme.less",
  },
  // H2 repeats the statement.
  { pattern: /; SQL statement:.*/, example: 'Table "CART" not found; SQL statement: select * from cart' },
  // Redis repeats the arguments of an unknown command.
  {
    pattern: /, with args beginning with:.*/,
    example: "unknown command 'JSON.GET', with args beginning with: 'cart:1'",
  },
  { pattern: /: SQLITE_[A-Z_]{3,30}$| \(code \d{1,5} SQLITE_.*/, example: 'no such table: carts: SQLITE_ERROR' },
  {
    pattern:
      / \(Service: [\w ]{1,60}[,;] Status Code: .*| \(request_id: .*| - https:\/\/docs\.github\.com\/\S{0,200}$/,
    example: 'The specified bucket does not exist (Service: S3, Status Code: 404, Request ID: 4A1B)',
  },
]

/** Text on both sides of the message, which is the first group. */
export const AROUND: readonly RewriteRow[] = [
  // Python's drivers for MySQL, ODBC and RabbitMQ print a tuple.
  { pattern: /^\((?:\d{3,4}|'\w{5}'), ["'](.+)["']\)$/, example: "(1146, \"Table 'shop.carts' doesn't exist\")" },
  // pg8000 prints the fields of PostgreSQL's response, and psycopg the value of its exception with the statement.
  {
    pattern: /^\{'S': '\w{1,20}', .{0,60}?'M': ["'](.+?)["'], '[A-Za-z]': /,
    example: "{'S': 'ERROR', 'V': 'ERROR', 'C': '42P01', 'M': 'relation \"shelves\" does not exist', 'P': '16'}",
  },
  {
    pattern: /^[A-Z]\w{1,80}\(["'](.{12,}?)\\n(?:LINE \d{1,6}|DETAIL|HINT): /,
    example: 'UndefinedTable(\'relation "shelves" does not exist\\nLINE 1: SELECT id FROM shelves\\n     ^\\n\')',
  },
  // Hibernate, MongoDB in Java, and Redis in JavaScript
  {
    pattern:
      /^(?:could not (?:execute|prepare) \w{1,20}|Unable to open JDBC Connection for DDL execution) \[(.+?)\] \[/,
    example: 'could not execute statement [ERROR: permission denied for table carts] [delete from carts]',
  },
  {
    pattern:
      /^Command (?:execution )?failed (?:on MongoDB server )?with error \d{1,6}(?: \(\w{1,60}\))?: '(.+)' on server /,
    example:
      "Command failed with error 13 (Unauthorized): 'not authorized on shop to execute command' on server db:27017.",
  },
  {
    pattern: /^(?:[^[]{1,100}: )?\[(?:ErrorReply|SimpleError): (.+)\]$/,
    example: "[ErrorReply: OOM command not allowed when used memory > 'maxmemory'.]",
  },
  // MongoDB in Go and .NET
  {
    pattern: /^(?:bulk )?write exception: write errors: \[(.+)\]$/,
    example: 'write exception: write errors: [E11000 duplicate key error]',
  },
  {
    pattern: /^A (?:bulk )?write operation resulted in .{1,200}? Message : "(.+)" \}/,
    example:
      'A write operation resulted in an error. WriteError: { Code : 11000, Message : "E11000 duplicate key error collection: shop.users index: email_1" }.',
  },
  // golang-migrate, Jest and Rust's `io::Error`
  {
    pattern: /\(details: (?:pq: |ERROR: )(.+)\)$/,
    example:
      'migration failed in line 0: CREATE TABLE carts (id int); (details: pq: relation "carts" already exists)',
  },
  {
    pattern: /^Rejected to value: \[\w{0,60}Error: (.+)\]$/,
    example: 'Rejected to value: [Error: relation "carts" already exists]',
  },
  {
    pattern: /^Custom \{ kind: \w{1,40}, error: "(.+)" \}$/,
    example: 'Custom { kind: Other, error: "failed to lookup address information" }',
  },
  // A test that expected no error: the tables of Go, RSpec, Chai and Node.js
  {
    pattern: /^\S{1,200}\(\) error = (.+), wantErr false$/,
    example: 'Open() error = Environment variable PAYMENT_API_KEY is not set, wantErr false',
  },
  {
    pattern: /^expected no Exception, got #<[\w:]{1,200}: (.+)> with backtrace:$/,
    example: 'expected no Exception, got #<KeyError: the cart is empty> with backtrace:',
  },
  {
    pattern: /^expected .{1,200} to not throw an error but '\w{1,80}: (.+[^…])' was thrown$/,
    example:
      "expected [Function] to not throw an error but 'Error: Environment variable PAYMENT_API_KEY is not set' was thrown",
  },
  {
    pattern: /^Got unwanted (?:exception|rejection)\.\nActual message: "(.+)"$/,
    example: 'Got unwanted exception.\nActual message: "Environment variable PAYMENT_API_KEY is not set"',
  },
  // Babel
  {
    pattern: /^\S{0,20}[/\\].{0,300}?\.[cm]?[jt]sx?: (.+?)\.? \(\d+:\d+\):?$/,
    example: '/srv/shop/bu/syn.js: Unexpected token (1:10)',
  },
  // Prisma
  {
    pattern: /^Raw query failed\. Code: `\S{1,20}`\. Message: `(.+)`$/,
    example: 'Raw query failed. Code: `42501`. Message: `ERROR: permission denied for table carts`',
  },
  {
    pattern: /^ConnectorError\(.{1,300}?\bmessage: "(.+?)(?<!\\)"/,
    example:
      'ConnectorError(ConnectorError { kind: QueryError(PostgresError { code: "42501", message: "permission denied for table carts", severity: "ERROR" }) })',
  },
  // Supabase in Dart and JavaScript
  {
    pattern: /^PostgrestException\(message: (.+), code: /,
    example:
      'PostgrestException(message: permission denied for table carts, code: 42501, details: Unauthorized, hint: null)',
  },
  {
    pattern: /^[^{]{0,100}\{ ?code: '\w{5,8}', details: .{1,300}?, message: ['"`](.+)['"`] ?\}?$/,
    example:
      "Error saving: { code: '42501', details: null, hint: null, message: 'permission denied for table carts' }",
  },
  // SQLite in .NET and Java
  { pattern: /^SQLite Error \d{1,5}: '(.+)'\.?$/, example: "SQLite Error 1: 'no such table: carts'." },
  {
    pattern: /^(?:\[SQLITE_\w{1,30}\] [^()]{1,100}|SQL error or missing database) \((.+)\)$/,
    example: 'SQL error or missing database (no such table: carts)',
  },
  // Python's requests and urllib3, for a failed TLS handshake
  {
    pattern: /^HTTPSConnectionPool\(.{1,900}? \(Caused by SSLError\(\w{1,40}\(\d{1,2}, ['"](\[SSL: .+)['"]\)\)\)$/,
    example:
      "HTTPSConnectionPool(host='localhost', port=8000): Max retries exceeded with url: / (Caused by SSLError(SSLError(1, '[SSL: WRONG_VERSION_NUMBER] wrong version number (_ssl.c:1006)')))",
  },
  // RabbitMQ in Go
  {
    pattern: /^Exception \(\d{3}\) Reason: "(.+)"$/,
    example: 'Exception (403) Reason: "username or password not allowed"',
  },
  // gRPC in Go, Python and .NET
  {
    pattern: /^(?:(?:rpc error: )?code = \w{1,20} desc = )?connection error: desc = "(?:transport: )?(.+)"$/,
    example: 'connection error: desc = "transport: The query requires an index on the collection orders"',
  },
  {
    pattern: /^<_\w{1,40} of RPC that terminated with:\s+status = \S{1,60}\s+details = "(.+?)"(?:\s|$)/,
    example:
      '<_InactiveRpcError of RPC that terminated with:\nstatus = StatusCode.FAILED_PRECONDITION\ndetails = "The query requires an index on the collection orders"',
  },
  {
    pattern: /^Status\(StatusCode="\w{1,20}", Detail="(.+?)"[,)]/,
    example: 'Status(StatusCode="FailedPrecondition", Detail="The query requires an index on the collection orders")',
  },
  // Kubernetes in Java and JavaScript, Docker in Python, and CloudFormation
  {
    pattern: /^Failure executing: \w{3,6} at: \S{1,400} Message: (.+?)\. Received status: /,
    example:
      'Failure executing: POST at: https://k8s/pods. Message: exceeded quota: the namespace allows no more pods. Received status: Status(code=403).',
  },
  {
    pattern: /^HTTP-Code: \d{3}\s+Message: .{1,100}\s+Body: "\{.{0,300}?\\"message\\":\\"(.+?)(?<!\\)\\"[,}]/,
    example:
      'HTTP-Code: 403\nMessage: Unknown API Status Code!\nBody: "{\\"kind\\":\\"Status\\",\\"message\\":\\"exceeded quota: the namespace allows no more pods\\",\\"code\\":403}"',
  },
  {
    pattern: /^\d{3} \w{6} Error for http\S{1,400} [\w ]{1,40} \("(.+)"\)$/,
    example:
      '500 Server Error for http+docker://localhost/start: Internal Server Error ("Bind for 0.0.0.0:80 failed: port is already allocated")',
  },
  {
    pattern: /^Resource handler returned message: "(.+)" \(RequestToken/,
    example:
      'Resource handler returned message: "The specified bucket does not exist (Service: S3, Status Code: 404)" (RequestToken: 1a2b, HandlerErrorCode: NotFound)',
  },
  // An exception as Python, Laravel and Node.js print its value, if that is one message and no key
  {
    pattern:
      /^(?:\d{1,2} +|[^'"(]{1,200}: )?[\w.\\]{1,120}(?:Error|Exception)(?:::)?\(["'](?=\S{1,200} )(?!.{1,2000}["'], )(.{12,})["'],?\)$/,
    example: "ValueError('the coupon has expired')",
  },
  {
    pattern: /^(?:\{ )?\[Error: (.{12,}?)\](?: \w{1,40}: .{1,300})?$/,
    example: '{ [Error: the scales cannot weigh while the shop is closed] weight: 12 }',
  },
  // Visual Studio puts the message of an exception in quotes.
  {
    pattern: /^'([A-Z]\S{0,40} .{20,}\.(?: \(.{1,200}\))?)'$/,
    example: "'The browser of the kiosk could not be started.'",
  },
  // A sentence of four words or more in double quotes, which would be masked as one name. The keys that pandas lists
  // in brackets stay one name, however many they are.
  { pattern: /^"((?:[^\s"[\]]+ ){3}[^"[\]]+)"$/, example: '"the oven is cold"' },
  // Tasks of .NET, Celery and asyncio
  {
    pattern: /^One or more errors occurred\. \((.+)\)$/,
    example: 'One or more errors occurred. (the coupon has expired)',
  },
  {
    pattern: /^<?Task .{1,400}?(?:raised unexpected: |exception=)\w{1,80}\(["'](.{12,})["']\)>?$/,
    example: "Task shop.pay[4f1a] raised unexpected: ValueError('the coupon has expired')",
  },
]
