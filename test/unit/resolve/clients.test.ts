import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { fix, knowing } from '../../support/resolve-world.ts'

const python = (error: string): string =>
  `Traceback (most recent call last):\n  File "/srv/shop/app.py", line 1, in <module>\n    main()\n${error}`
const node = (error: string): string => `${error}\n    at main (/srv/shop/app.js:1:36)`

/** A message of a server, and how clients print it; `%s` stands for the message. */
const WRAPPED: Readonly<Record<string, readonly string[]>> = {
  "Table 'shop.carts' doesn't exist": [
    'ERROR 1146 (42S02): %s',
    node('Error: ER_NO_SUCH_TABLE: %s'),
    node('Error: select * from `carts` - %s'),
    python('pymysql.err.ProgrammingError: (1146, "%s")'),
    python('sqlalchemy.exc.ProgrammingError: (pymysql.err.ProgrammingError) (1146, "%s")'),
    python('mysql.connector.errors.ProgrammingError: 1146 (42S02): %s'),
    '2026/01/02 10:00:00 query carts: Error 1146 (42S02): %s',
    'java.sql.SQLSyntaxErrorException: (conn=12) %s',
    'ActiveRecord::StatementInvalid: Mysql2::Error: %s',
    'SQLSTATE[42S02]: Base table or view not found: 1146 %s (Connection: mysql, SQL: select * from `carts`)',
    'PHP Fatal error:  Uncaught mysqli_sql_exception: %s in /srv/shop/a.php:3',
    'MySqlConnector.MySqlException (0x80004005): %s',
    'Error: error returned from database: 1146 (42S02): %s',
    '** (MyXQL.Error) (1146) (ER_NO_SUCH_TABLE) %s',
    'panic: Error 1146: %s',
    'DBD::mysql::st execute failed: %s at report.pl line 6.',
  ],
  "Unknown database 'shop'": [
    'PHP Fatal error:  Uncaught mysqli_sql_exception: %s in /srv/shop/a.php:3',
    'PHP Fatal error:  Uncaught PDOException: SQLSTATE[HY000] [1049] %s in /srv/shop/a.php:3',
    "PHP Fatal error:  Uncaught exception 'Exception' with message '%s' in /srv/shop/a.php:3",
    "DBI connect('database=shop','app',...) failed: %s at report.pl line 5.",
  ],
  'file is not a database': [
    'org.sqlite.SQLiteException: [SQLITE_NOTADB] File opened that is not a database file (%s)\n\tat org.sqlite.DB.open(DB.java:9)',
    node('Job failed: SqliteError: %s'),
    "PHP Fatal error:  Uncaught exception 'Exception' with message '%s",
  ],
  "command not allowed when used memory > 'maxmemory'.": [
    '(error) OOM %s',
    'Job failed: [ErrorReply: OOM %s]',
    python('redis.exceptions.OutOfMemoryError: %s'),
  ],
  "unknown command 'JSON.GET'": ["(error) ERR %s, with args beginning with: 'cart:1' "],
  'database "shop" does not exist': [
    python('psycopg2.OperationalError: connection to server at "127.0.0.1", port 5432 failed: FATAL:  %s'),
    python('psycopg.OperationalError: connection failed: connection to server at "db", port 5432 failed: FATAL:  %s'),
    'org.postgresql.util.PSQLException: FATAL: %s',
    'Npgsql.PostgresException (0x80004005): 3D000: %s',
    '** (Postgrex.Error) FATAL 3D000 (invalid_catalog_name) %s',
    'panic: FATAL: %s (SQLSTATE 3D000)',
  ],
  'relation "shelves" does not exist': [
    'pq: %s at column 22 (42P01)',
    'panic: pq: %s',
    python("pg8000.dbapi.ProgrammingError: {'S': 'ERROR', 'V': 'ERROR', 'C': '42P01', 'M': '%s', 'P': '16'}"),
    String.raw`ERROR:root:query failed: UndefinedTable('%s\nLINE 1: SELECT id FROM shelves\n     ^\n')`,
    '2026/01/02 10:00:00 load shelves: pq: %s (42P01)',
    'Error: line: 4, column: 35, position: 76: pq: %s at position 4:35 (42P01)',
    node('AssertionError [ERR_ASSERTION]: ifError got unwanted exception: %s'),
    `${node('DBError: select * from "shelves" - %s')} {\n${node('  nativeError: error: select * from "shelves" - %s')}\n}`,
  ],
  'no such table: carts': [
    node('Error: SQLITE_ERROR: %s'),
    'Error: D1_ERROR: %s: SQLITE_ERROR',
    'org.sqlite.SQLiteException: [SQLITE_ERROR] SQL error or missing database (%s)',
    'android.database.sqlite.SQLiteException: %s (code 1 SQLITE_ERROR): , while compiling: SELECT * FROM carts',
    "Microsoft.Data.Sqlite.SqliteException (0x80004005): SQLite Error 1: '%s'.",
  ],
  "Invalid object name 'carts'.": [
    python(
      `pyodbc.ProgrammingError: ('42S02', "[42S02] [Microsoft][ODBC Driver 18 for SQL Server][SQL Server]%s (208) (SQLExecDirectW)")`,
    ),
  ],
  'not authorized on shop to execute command': [
    python("pymongo.errors.OperationFailure: %s, full error: {'ok': 0.0, 'code': 13}"),
    "com.mongodb.MongoCommandException: Command failed with error 13 (Unauthorized): '%s' on server db:27017.",
  ],
  'WRONGTYPE Operation against a key holding the wrong kind of value': [
    '[ErrorReply: %s]',
    python('redis.exceptions.ResponseError: Command # 1 (HGET cart id) of pipeline caused error: %s'),
    'org.springframework.data.redis.RedisSystemException: Error in execution; nested exception is io.lettuce.core.RedisCommandExecutionException: %s',
    'Redis::CommandError (%s (redis://localhost:6379))',
  ],
  'permission denied for table carts': [
    'org.hibernate.exception.SQLGrammarException: could not execute statement [ERROR: %s] [delete from carts]',
    'org.jooq.exception.DataAccessException: SQL [delete from carts]; ERROR: %s',
    "Error saving: { code: '42501', details: null, hint: null, message: '%s' }",
    'Doctrine\\DBAL\\Exception: An exception occurred while executing a query: SQLSTATE[42501]: Insufficient privilege: 7 ERROR:  %s',
    node(
      'PrismaClientKnownRequestError: \nInvalid `prisma.$queryRaw()` invocation:\n\nRaw query failed. Code: `42501`. Message: `ERROR: %s`',
    ),
    node(
      'PrismaClientUnknownRequestError: \nInvalid `prisma.cart.create()` invocation:\n\nError occurred during query execution:\nConnectorError(ConnectorError { kind: QueryError(PostgresError { code: "42501", message: "%s", severity: "ERROR" }) })',
    ),
    'PostgrestException(message: %s, code: 42501, details: Unauthorized, hint: null)',
  ],
  'the coupon has expired': [
    '{"errorMessage": "%s", "errorType": "ValueError"}',
    '{"title":"Bad Request","status":400,"detail":"%s"}',
    "[2026-01-02 10:00:00,123: ERROR/ForkPoolWorker-1] Task shop.pay[4f1a] raised unexpected: ValueError('%s')",
    python(`ValueError: Caught ValueError in DataLoader worker process 0.\nOriginal ${python('ValueError: %s')}`),
    'System.AggregateException: One or more errors occurred. (%s)',
    "WARNING [shop] attempt 1/3 failed: ValueError('%s')",
    "2026-01-02 10:00:00 - Shop::Expired - %s:\n\t/srv/shop/app.rb:3:in `pay'",
    'E, [2026-01-02T10:00:00.088451 #104] ERROR -- : Failed to pay: Shop::Expired: %s',
    '[2026-01-02T10:00:00+00:00] app.ERROR: Failed to list carts {"exception":"[object] (Exception(code: 0): %s at /srv/a.php:3)"} []',
  ],
  'E11000 duplicate key error collection: shop.users index: email_1': [
    'write exception: write errors: [%s]',
    'Mongo::Error::OperationFailure: [11000]: %s (on localhost:27017, legacy retry, attempt 1)',
    'MongoDB.Driver.MongoWriteException: A write operation resulted in an error. WriteError: { Code : 11000, Message : "%s" }.',
  ],
  'relation "carts" already exists': [
    'McpError: MCP error -32603: %s',
    'Rejected to value: [Error: %s]',
    "org.springframework.beans.factory.BeanCreationException: Error creating bean with name 'flyway': %s",
    'Error: INSTALLATION FAILED: unable to build kubernetes objects from release manifest: %s',
    '[2026-01-02 10:00:00] local.ERROR: %s {"exception":"[object] (PDOException(code: 0)',
    'ERROR [alembic.util.messaging] %s',
    'error: migration failed in line 0: CREATE TABLE carts (id int); (details: pq: %s)',
  ],
  'failed to lookup address information': ['Error: Custom { kind: Other, error: "%s" }'],
  'username or password not allowed': ['panic: Exception (403) Reason: "%s"'],
  'The specified bucket does not exist': [
    python(
      'botocore.errorfactory.NoSuchBucket: An error occurred (NoSuchBucket) when calling the GetObject operation: %s',
    ),
    'software.amazon.awssdk.services.s3.model.NoSuchBucketException: %s (Service: S3, Status Code: 404, Request ID: 4A1B)',
    'Resource handler returned message: "%s (Service: S3, Status Code: 404)" (RequestToken: 1a2b, HandlerErrorCode: NotFound)',
  ],
  'prompt is too long: 210000 tokens > 200000 maximum': [
    python("anthropic.BadRequestError: Error code: 400 - {'type': 'error', 'error': {'message': '%s'}}"),
    node('BadRequestError: 400 %s (request_id: req_011, path: /v1/messages, type: invalid_request_error)'),
    python('litellm.BadRequestError: AnthropicException - %s'),
  ],
  'The query requires an index on the collection orders': [
    node('Error: 9 FAILED_PRECONDITION: %s'),
    python(
      'grpc._channel._InactiveRpcError: <_InactiveRpcError of RPC that terminated with:\n\tstatus = StatusCode.FAILED_PRECONDITION\n\tdetails = "%s"\n>',
    ),
    'Grpc.Core.RpcException: Status(StatusCode="FailedPrecondition", Detail="%s")',
    'rpc error: code = FailedPrecondition desc = %s',
    'rpc error: code = Unavailable desc = connection error: desc = "transport: %s"',
  ],
  'exceeded quota: the namespace allows no more pods': [
    'Error: INSTALLATION FAILED: 1 error occurred:\n\t* %s',
    'Error: UPGRADE FAILED: failed to create resource: %s',
    'io.fabric8.kubernetes.client.KubernetesClientException: Failure executing: POST at: https://k8s/pods. Message: %s. Received status: Status(code=403).',
    python(
      'kubernetes.client.exceptions.ApiException: (403)\nReason: Forbidden\nHTTP response body: {"kind":"Status","message":"%s","code":403}',
    ),
    node(
      String.raw`ApiException [Error]: HTTP-Code: 403${'\n'}Message: Unknown API Status Code!${'\n'}Body: "{\"kind\":\"Status\",\"message\":\"%s\",\"code\":403}"`,
    ),
  ],
  'The browser of the kiosk could not be started.': [
    python('selenium.common.exceptions.WebDriverException: Message: %s'),
    'Selenium::WebDriver::Error::UnknownError:\n  %s',
    "System.InvalidOperationException: '%s'",
    "ERROR: Unable to obtain connection from database (jdbc:h2:mem:shop) for user 'shop': %s",
    'PHP Fatal error:  require_once(): %s in /srv/index.php on line 3',
    '2026-01-02 03:04:05,123 ERROR Uncaught exception: %s',
    '2026-01-02 03:04:05.123 UTC [12] WARNING:  %s',
    '2026/01/02 03:04:05 [error] 7#7: *2 %s, client: 10.0.0.2, server: shop, request: "GET / HTTP/1.1", host: "shop"',
  ],
  'Bind for 0.0.0.0:80 failed: port is already allocated': [
    node('Error: (HTTP code 500) server error - %s'),
    [
      python(
        'requests.exceptions.HTTPError: 500 Server Error: Internal Server Error for url: http+docker://localhost/start',
      ),
      'The above exception was the direct cause of the following exception:',
      python(
        'docker.errors.APIError: 500 Server Error for http+docker://localhost/start: Internal Server Error ("%s")',
      ),
    ].join('\n\n'),
  ],
}

const messageOf = (text: string): string | undefined => understand({ text }).primary?.message

for (const [message, forms] of Object.entries(WRAPPED))
  test(`reads the same message from each client: ${message}`, () => {
    for (const form of forms) assert.equal(messageOf(form.replaceAll('%s', message)), message, form)
  })

test('keeps the wrapping where the message says too little without it', () => {
  for (const message of [
    '404 Client Error: Not Found for url: https://shop.example/a/long/path',
    'could not find driver (SQL: PRAGMA foreign_keys = ON)',
    '14 UNAVAILABLE: read ECONNRESET',
    'SQLSTATE[HY000] [2002] Connection refused',
    'Failed to start service MySQL80: Error 1053: The service did not respond in time',
    "expected {'message': 'the cart has no items'} to be empty",
  ])
    assert.equal(messageOf(python(`ShopError: ${message}`)), message)
})

test('finds a fix from a client that has another code for the message', () => {
  const message = "Table 'shop.carts' doesn't exist"
  const ask = knowing({ migrate: fix(`ERROR 1146 (42S02): ${message}`) })
  const [match] = ask({ text: `${node(`Error: ${message}`)} {\n  code: 'ER_NO_SUCH_TABLE'\n}` })
  assert.equal(match?.band, 'known')
})

/** Returns a fix for another error that has all frames and paths of a client, and some for unrelated errors. */
const fixesOf = (client: (error: string) => string) => ({
  ledger: fix(client('OperationalError: the ledger is sealed')),
  ...Object.fromEntries(
    ['cart', 'tax', 'stock', 'coupon'].map((name) => [name, fix(`fatal: the ${name} list is empty`)]),
  ),
})
const worker = (error: string): string =>
  `starting nightly warehouse importer\nloading supplier catalogue from staging bucket\n${python(error)}`

test('the same message from another client is known, although other fixes share the client', () => {
  const message = "Got a packet bigger than 'max_allowed_packet' bytes"
  const ask = knowing({ ...fixesOf(worker), raise: fix(node(`SqlError: ${message}`)) })
  assert.partialDeepStrictEqual(ask({ text: worker(`OperationalError: ${message}`) })[0], {
    item: 'raise',
    band: 'known',
  })
})

test('a short message is only a possible match for another library', () => {
  const ask = knowing({ login: fix(node('MongoServerError: Authentication failed')) })
  assert.equal(ask({ text: node('Error: Authentication failed') })[0]?.band, 'similar')
})

test('another message of the same type is only a possible match, even if the title fits', () => {
  const error = (reason: string): string => `ValidationError: {'currency': ['${reason}']}`
  const title = 'ValidationError for the required field currency'
  const ask = knowing({ ...fixesOf(node), allow: fix(python(error('Unknown field.')), 'Allow it', { title }) })
  assert.equal(ask({ text: error('Missing data for required field.') })[0]?.band, 'similar')
})

test('the same reason of the system is found first under another code', () => {
  const ask = knowing({ ...fixesOf(worker), limit: fix(node("Error: EMFILE: too many open files, open 'a.csv'")) })
  assert.equal(ask({ text: worker("OSError: [Errno 24] Too many open files: 'b.csv'") })[0]?.item, 'limit')
})

test('the reasons of OpenSSL and of validators are part of the template', () => {
  const templateOf = (error: string): string | undefined => understand({ text: python(error) }).primary?.template
  for (const fields of [
    'error:0A00010B:SSL routines::wrong version number',
    '80AC8BB82C7F0000:error:1408F10B:SSL routines:ssl3_get_record:wrong version number:../ssl/record.c:350:',
  ])
    assert.equal(templateOf(`ShopError: ${fields}`), 'SSL routines: wrong version number')
  for (const list of [
    "['This field is required.']",
    "[ErrorDetail(string='This field is required.', code='required')]",
  ])
    assert.equal(templateOf(`ValidationError: {'price': ${list}}`), '<q>: This field is required')
})

test('an unsupported algorithm, a second invalid field or another dotted name is another problem', () => {
  const refused = 'error:0308010C:digital envelope routines:'
  const fields = "ValidationError: {'email': ['This field is required.'], "
  for (const [ours, theirs] of [
    [
      `Error: ${refused}:unsupported`,
      `80AC8BB8:${refused}inner_evp_generic_fetch:unsupported:../evp_fetch.c:349:Global default library context, Algorithm (RC2-40-CBC : 0)`,
    ],
    [`${fields}'password': ['Too short.']}`, `${fields}'tenant': ['Invalid pk.']}`],
    ['Error: non-existent service "templating.engine.twig"', 'Error: non-existent service "sonata.admin.twig"'],
  ] as const)
    assert.notEqual(knowing({ one: fix(ours) })({ text: theirs })[0]?.band, 'known', theirs)
})

test('keeps the words before a long address', () => {
  const message = 'Failed to fetch dynamically imported module: https://shop.example/assets/cart-4f1a9c.js'
  assert.equal(messageOf(`TypeError: ${message}`), message)
})

test("keeps only the connection of Laravel's message about a missing driver", () => {
  for (const rest of ['SQL: select * from `carts`)', 'Host: db, Port: 3306, SQL: select 1) {"exception":"[object] ('])
    assert.equal(
      messageOf(`ERROR: could not find driver (Connection: mysql, ${rest}`),
      'could not find driver (Connection: mysql)',
    )
  const error = (connection: string) => `ERROR: could not find driver (Connection: ${connection}, SQL: select 1)`
  const ask = knowing({ install: fix(error('mysql')) })
  const isKnown = (connection: string) => ask({ text: error(connection) })[0]?.band === 'known'
  assert.deepEqual(['mysql', 'pgsql', 'sqlite'].map(isKnown), [true, false, false])
})
