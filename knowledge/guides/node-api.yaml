- id: fastify-start
  title: Start a Fastify API with tests
  goal: A small Fastify service that is tested without opening a port and starts with one command.
  also: [new Node.js REST API from scratch, set up a Fastify project, bootstrap an HTTP service in Node.js]
  for: { fastify: '>=5' }
  tags: [node, api]
  fits: A new JSON service in JavaScript or TypeScript; most requests are short.
  steps:
    - do: Create the project with `npm init -y`, set `"type":"module"` in package.json, and run `npm install fastify`.
      files: [package.json]
      check: { dep: fastify }
    - do: Export a function `buildApp()` from src/app.js that creates the Fastify instance, registers the routes and returns it without listening.
      why: Tests can then call routes in memory, and each test has its own app.
      files: [src/app.js]
      check: { js: '[Ff]astify\(' }
    - do: Add src/server.js, which calls `buildApp()` and `app.listen({ port, host })` with the port from the environment. Start it from the `start` script.
      files: [src/server.js, package.json]
      check: { js: '\.listen\(' }
      beware: [Without a host Fastify listens on localhost only; in a container use 0.0.0.0.]
    - do: Add a route `GET /health` that returns `{ "status":"ok" }`.
      files: [src/app.js]
      check: { js: '/health' }
    - do: Test the route with `app.inject({ url:"/health" })` under `node --test`, and set the `test` script to that.
      why: No port is opened, so tests run in parallel.
      files: [test/app.test.js, package.json]
      check: { js: '\.inject\(', run: npm test }
      beware: ['Call `await app.close()` after each test, or the process does not exit.']
  done: [npm start responds on /health, npm test passes]
  instead: { Express: the team already has middleware for it }

- id: fastify-rate-limit
  title: Limit how often clients may call a Fastify API
  goal: A client that sends too many requests gets 429 and is told when to retry.
  also:
    [
      throttle requests per IP address,
      protect an API against abuse and floods,
      request quota for API clients,
      slow down scrapers and bots,
      too many calls from one client,
    ]
  for: { fastify: '>=5' }
  tags: [node, api, rate limit]
  steps:
    - do: Install `@fastify/rate-limit`.
      files: [package.json]
      check: { dep: '@fastify/rate-limit' }
    - do: 'Register it before the routes: `await app.register(rateLimit, { max: 100, timeWindow: "1 minute" })`.'
      why: Routes that were added before the plugin are not limited.
      files: [src/app.js]
      check: { js: '@fastify/rate-limit' }
    - do: Set a lower limit on expensive routes such as login with the route's `config.rateLimit`, and choose the key with `keyGenerator` (the user id if there is one, otherwise the IP address).
      files: [src/routes]
      check: { js: 'keyGenerator|config:.*rateLimit' }
      beware:
        [
          Behind a proxy every request has the proxy's address until `trustProxy` is set.,
          'Each instance counts separately unless you pass `redis`.',
        ]
    - do: Test that the first request over the limit gets 429 with a `retry-after` header.
      files: [test]
      check: { js: '429', run: npm test }
  done: [The first request over the limit gets 429, Another client is still served]
  instead: { a limit in the reverse proxy or API gateway: all services need the same limit }

- id: express-rate-limit
  title: Limit how often clients may call an Express API
  goal: A client that sends too many requests gets 429 and is told when to retry.
  also:
    [
      throttle requests per IP address,
      protect an API against abuse and floods,
      request quota for API clients,
      slow down scrapers and bots,
      too many calls from one client,
    ]
  for: { express: '>=4' }
  tags: [node, api, rate limit]
  steps:
    - do: Install `express-rate-limit`.
      files: [package.json]
      check: { dep: express-rate-limit }
    - do: 'Use it before the routes: `app.use(rateLimit({ windowMs: 60_000, limit: 100, standardHeaders: true, legacyHeaders: false }))`.'
      files: [src/app.js]
      check: { js: 'rateLimit\(' }
      beware: ['Behind a proxy set `app.set("trust proxy", 1)`; `true` would let clients forge their address.']
    - do: Give login and other expensive routes their own limiter with a lower limit.
      why: Guessing passwords needs far fewer requests than reading pages.
      files: [src/routes]
      check: { js: '(login|auth|strict)[A-Za-z]*Limit|/(login|auth).*([Ll]imiter|rateLimit)' }
      beware: ['Several instances need a shared store, such as rate-limit-redis.']
    - do: Test that the first request over the limit gets 429.
      files: [test]
      check: { js: '429|TOO_MANY_REQUESTS', run: npm test }
  done: [The first request over the limit gets 429, Another client is still served]
  instead: { a limit in the reverse proxy or API gateway: all services need the same limit }

- id: fastify-jwt
  title: Protect Fastify routes with JSON web tokens
  goal: Users log in and get a short-lived token; protected routes return 401 without it.
  also: [authentication for a Fastify API, login that returns a bearer token, only signed-in users may call a route]
  for: { fastify: '>=5' }
  tags: [node, auth, jwt]
  fits: Clients are apps or other services. For your own website, a session cookie is simpler and can be revoked.
  steps:
    - do: Install `@fastify/jwt` and a password hashing library such as `argon2`.
      files: [package.json]
      check: { dep: '@fastify/jwt' }
    - do: Register the plugin with a secret from the environment, at least 32 random bytes, and a `sign.expiresIn` of a few minutes.
      why: A token cannot be revoked before it expires.
      files: [src/app.js]
      check: { js: 'expiresIn', with: '[Jj]wt|JWT' }
      beware: [A secret in the source lets anyone who can read it sign tokens.]
    - do: Add `POST /login`, which compares the password with its stored hash and returns `app.jwt.sign({ sub })`. Give the same response for unknown users and wrong passwords.
      files: [src/routes/login.js]
      check: { js: 'jwt\.sign\(|jwtSign\(' }
      beware: [Put no secrets in the token; anybody can read it.]
    - do: Add an `onRequest` hook that calls `request.jwtVerify()` to the plugin that holds the protected routes.
      files: [src/routes]
      check: { js: 'jwtVerify\(' }
    - do: Test a protected route without a token, with an expired one and with a valid one.
      files: [test]
      check: { js: '401', with: '[Bb]earer', run: npm test }
  done: [A protected route returns 401 without a token, A token works until it expires]
  instead:
    {
      session cookies: the only client is your own website,
      an identity provider: people should sign in with an existing account,
    }

- id: express-sessions
  title: Log users in to an Express app with sessions
  goal: Users sign in with a password, stay signed in with a cookie, and can sign out.
  also:
    [
      authentication for an Express website,
      sign in and sign out,
      remember who is logged in,
      hash and store the passwords of users,
    ]
  for: { express: '>=4' }
  tags: [node, auth, session, cookie]
  fits: A website whose pages come from the same domain as its API.
  steps:
    - do: Install `express-session`, a store for it such as `connect-pg-simple` (with `createTableIfMissing`) or `connect-redis`, and `argon2`.
      files: [package.json]
      check: { dep: express-session }
      beware: [The default store keeps sessions in memory and leaks; use it only in development.]
    - do: 'Use the session middleware with a secret from the environment, `resave: false`, `saveUninitialized: false` and a cookie with `httpOnly`, `sameSite: "lax"` and, in production, `secure`.'
      files: [src/app.js]
      check: { js: 'httpOnly', with: 'saveUninitialized' }
      beware: ['Behind a proxy that terminates TLS, `secure` cookies need `app.set("trust proxy", 1)`.']
    - do: Add `POST /login`. Check the password against its hash, call `req.session.regenerate()`, then store the user id in the session.
      why: A new session id prevents session fixation.
      files: [src/routes/login.js]
      check: { js: 'session\.regenerate\(' }
    - do: Add `POST /logout` with `req.session.destroy()`, and a middleware that returns 401 if the session has no user.
      files: [src/routes/login.js]
      check: { js: 'session\.destroy\(' }
    - do: Test login, a protected page with and without the cookie, and logout.
      files: [test]
      check: { js: 'logout', with: '[Cc]ookie|[Ss]ession|agent\(', run: npm test }
  done: [A protected page returns 401 without the cookie, The cookie is useless after logout]
  instead: { JSON web tokens: clients are mobile apps or other services }

- id: express-oidc
  title: Let users sign in with Google or another provider (OpenID Connect)
  goal: Users sign in with an existing account elsewhere; the app stores no passwords.
  also: [social login, OAuth login, single sign-on with an identity provider]
  for: { express: '>=4' }
  tags: [node, auth, oauth, google, oidc, sso]
  steps:
    - do: Register the app with the provider and note the client id and secret. The redirect URI must match exactly, for example https://example.com/auth/callback.
      files: [.env.example]
      check: { in: .env.example, text: 'CLIENT_ID' }
    - do: Install `openid-client` and read the provider's settings from its issuer URL by discovery.
      why: The provider's endpoints and keys change; discovery keeps them current.
      files: [package.json, src/auth.js]
      check: { js: 'openid-client' }
    - do: On `GET /auth/login` generate `state`, `nonce` and a PKCE verifier, keep them in the session, and redirect to the provider.
      files: [src/auth.js]
      check: { js: 'code_challenge|codeChallenge' }
    - do: On `GET /auth/callback` exchange the code with the stored values, and find or create the user by issuer and `sub`.
      files: [src/auth.js]
      check: { js: 'authorizationCodeGrant\(|client\.callback\(' }
      beware: [Do not identify users by email address alone; it can be reassigned and may be unverified.]
    - do: Start a new session for the user, and test the callback with a wrong `state`, which must be rejected.
      files: [test]
      check: { js: '[?&]state=|state:', with: '/callback', run: npm test }
  done: [A user of the provider is signed in, A callback with a wrong state is rejected]
  instead: { a hosted login service: you need several providers and no control over the pages }

- id: password-reset
  title: Let users reset a forgotten password
  goal: A user who forgot the password sets a new one through a link that works once and for a short time.
  also: [forgot password flow, account recovery by email, lost password]
  for: { node: '>=20' }
  tags: [node, auth, password, email]
  steps:
    - do: Create a `password_resets` table with the user id, a hash of the token, and the expiry time.
      why: Someone who can read the table still cannot use the links.
      files: [migrations]
      check: { sql: 'password_?reset' }
    - do: Add `POST /password/forgot`. Generate a token with `crypto.randomBytes(32)`, store its SHA-256, and email the link. Give the same response whether or not the address is known.
      files: [src/routes/password.js]
      check: { js: 'randomBytes\(32\)', with: '[Ff]orgot|[Rr]eset' }
      beware:
        [
          'Build the link from a configured base URL, never from the Host header.',
          Rate-limit requests per email address.,
        ]
    - do: Add `POST /password/reset`. In one transaction, claim the unexpired token with `delete … returning`, set the new password hash, and delete all resets and sessions of the user.
      why: After a `select`, two requests at once can both use the link.
      files: [src/routes/password.js]
      check: { js: '(post|POST).*(password[/-]reset|reset-password|/reset[^-a-z])' }
    - do: Test that a link works once, and not after it expired.
      files: [test]
      check: { js: '[Ee]xpire', with: '[Pp]assword.?[Rr]eset|[Rr]eset.?([Pp]assword|[Tt]oken|link)', run: npm test }
  done: [A used or expired link is rejected, Resetting the password ends existing sessions]

- id: express-roles
  title: Restrict routes to roles and permissions in Express
  goal: Each action is allowed for certain roles, and denied to all others with 403.
  also:
    [
      authorization with RBAC,
      access control for administrators,
      permissions per user group,
      only administrators may change or delete something,
      who may edit what,
      users see only their own records,
    ]
  for: { express: '>=4' }
  tags: [node, auth, roles, permissions]
  fits: Users are already authenticated (session or token).
  steps:
    - do: 'Write the roles and what they may do in one table in code, by action: `{ admin: ["user:delete", "post:edit"], editor: ["post:edit"] }`.'
      why: Routes check for an action, so a new role changes one file.
      files: [src/permissions.js]
      check:
        {
          js: '[a-z]:(create|edit|update|write|delete)[^a-z:]|(rmissions|RMISSIONS|[Rr]ights) *=',
          with: '[Rr]ole|admin',
        }
    - do: Add a middleware `can(action)` that returns 403 unless the user's role has the action.
      files: [src/permissions.js]
      check: { js: '[Ss]tatus\(403|FORBIDDEN' }
    - do: Put the middleware on every route that changes something, and deny by default where a router has none.
      files: [src/routes]
      check:
        {
          js: '\.(use|post|put|patch|delete)\(.*[^a-zA-Z](can|authorize|require(Role|Permission))\(|^[[:blank:]]*can\(',
        }
      beware:
        [
          Hiding a button protects nothing; the server must enforce the rule.,
          'Ownership is a separate check: filter by owner in the query.',
        ]
    - do: Test each role against each action in a loop over the table.
      files: [test]
      check: { js: '[( ]403|FORBIDDEN', with: '[Rr]ole|admin', run: npm test }
  done: [Each role is denied every action that its row does not list]
  instead: { policies in the database: several programs write to the same tables }

- id: express-validation
  title: Validate request bodies in Express with zod
  goal: Invalid input is rejected with 400 and a list of fields, before any handler runs.
  also: [check request input, schema validation of JSON payloads, reject invalid parameters]
  for: { express: '>=4', zod: '>=3' }
  tags: [node, api, validation]
  steps:
    - do: Install `zod`.
      files: [package.json]
      check: { dep: zod }
    - do: Write a schema for the body of each route, with length limits on every string and array.
      why: A limit on length is the cheapest protection against huge input.
      files: [src/schemas.js]
      check: { js: 'z\.(strictO|o)bject\(' }
    - do: Add a middleware `validate(schema)` that runs `safeParse`, returns 400 with each issue's path and message, and replaces the body with the parsed value.
      files: [src/validate.js]
      check: { js: 'safeParse\(' }
      beware: [Use the parsed value afterwards; the raw body still has unknown fields.]
    - do: Test a missing field, a wrong type and an unknown field.
      files: [test]
      check: { js: '[( ]400|BAD_REQUEST', with: '[Mm]issing|[Ii]nvalid|[Uu]nknown|issues', run: npm test }
  done: [Invalid input gets 400 and names the field]
  instead: { JSON Schema with ajv: schemas are shared with other languages }

- id: fastify-openapi
  title: Publish an OpenAPI description of a Fastify API
  goal: The API describes itself at /docs, generated from the schemas that validate the requests.
  also: [API documentation from code, interactive API reference, generate an API description for client generators]
  for: { fastify: '>=5' }
  tags: [node, api, openapi, documentation]
  steps:
    - do: Install `@fastify/swagger` and `@fastify/swagger-ui`.
      files: [package.json]
      check: { dep: '@fastify/swagger' }
    - do: 'Register both before the routes, with `openapi.info` and `routePrefix: "/docs"`.'
      files: [src/app.js]
      check: { js: '@fastify/swagger' }
    - do: Give each route a `schema` with `body`, `querystring`, `response` and a `summary`.
      why: The same schema validates, documents and speeds up the responses.
      files: [src/routes]
      check: { js: 'summary:' }
      beware: [Fields that the response schema lacks are omitted from the response.]
    - do: Write the description to a file in a test and compare it with the committed one, so that an API change shows up in review.
      files: [openapi.json, test]
      check: { file: openapi.json }
  done: [/docs shows every route, openapi.json is up to date]

- id: node-pagination
  title: Split long lists of an API into pages with a cursor
  goal: Lists come in pages of bounded size, and the next page is found fast however deep it is.
  also: [paginate an endpoint, infinite scrolling needs an API, limit the size of list responses]
  for: { node: '>=20' }
  tags: [node, api, pagination, sql]
  fits: Lists that grow and are read in a fixed order.
  steps:
    - do: 'Choose a unique sort order, such as `created_at, id`, and create an index on exactly these columns.'
      files: [migrations]
      check: { sql: 'create index.*, *"?id' }
    - do: 'Read one row more than requested: `where (created_at, id) < ($1, $2) order by created_at desc, id desc limit $3`.'
      why: The extra row tells whether there is a next page without counting.
      files: [src/routes]
      check: { js: '(limit|LIMIT) \$' }
      beware: ['`offset` reads and discards all rows before the page, and skips or repeats rows when some are added.']
    - do: Return `{ items, next }`, where `next` is the last row's sort values in base64url, or null. Accept it as `?cursor=`, and cap `?limit=` at 100.
      files: [src/routes]
      check: { js: 'query\.cursor|next_?[Cc]ursor|[Cc]ursor.*base64url|base64url.*[Cc]ursor|(en|de)codeCursor' }
      beware:
        ['Select `created_at::text as cursor_time` for it: a `Date` drops the microseconds, and rows are skipped.']
    - do: Test that all pages together contain each row once, even when a row is added between two requests.
      files: [test]
      check: { js: '[Cc]ursor[^-]', run: npm test }
  done: [Pages together contain every row once, The last page has no cursor]
  instead: { page numbers with offset: the list is short and people jump to page 7 }

- id: express-upload
  title: Accept file uploads in Express
  goal: Users upload files of bounded size and known type; the files are stored outside the app directory.
  also: [upload an image or avatar, multipart form data, receive attachments]
  for: { express: '>=4' }
  tags: [node, upload, files]
  steps:
    - do: Install `multer`.
      files: [package.json]
      check: { dep: multer }
    - do: Create the middleware with `limits.fileSize` and `limits.files`, and a `fileFilter` for the types you expect. Answer the error `LIMIT_FILE_SIZE` with 413.
      files: [src/upload.js]
      check: { js: 'fileSize' }
      beware: [Without limits one request can fill the disk.]
    - do: Detect the file type from its first bytes, give it a random name, and move it to a directory or bucket where nothing is executed.
      why: The file name and content type come from the client and can be anything.
      files: [src/upload.js]
      check:
        {
          js: 'file-type|fileTypeFrom|[Mm]agic|MAGIC|0x(89|ff|FF)|subarray\(0',
          with: 'randomUUID|randomBytes|uuid|nanoid',
        }
    - do: Serve files with `X-Content-Type-Options` set to nosniff, and as attachments unless they are images.
      files: [src/app.js]
      check: { js: 'nosniff|helmet\(' }
    - do: Test a valid file, one that is too big (413), and one whose content does not match its extension.
      files: [test]
      check: { js: '[( ]413', run: npm test }
  done: [A file that is too big gets 413, Uploaded HTML does not run on the site's origin]
  instead: { direct uploads to a bucket: files are big or many }

- id: s3-upload
  title: Upload files from the browser directly to S3 with presigned URLs
  goal: The browser sends files straight to the bucket; the server only signs a permission for one file.
  also: [direct upload to object storage, presigned upload link, large files without passing through the server]
  for: { '@aws-sdk/client-s3': '>=3' }
  tags: [node, upload, s3, bucket, aws]
  steps:
    - do: Install `@aws-sdk/client-s3` and `@aws-sdk/s3-presigned-post`.
      files: [package.json]
      check: { dep: '@aws-sdk/s3-presigned-post' }
    - do: 'Add a route for signed-in users that calls `createPresignedPost` with a key that you choose, `content-length-range` and a content type, valid for a few minutes.'
      why: A signed PUT cannot limit the size, a signed POST can.
      files: [src/routes/upload.js]
      check: { js: 'content-length-range' }
    - do: Allow your site's origin and the POST method in the bucket's CORS rules, and keep the bucket private.
      files: [infra/cors.json]
      check: { any: 'AllowedOrigins|allowed_origins' }
    - do: In the page send a form with the returned fields first and the file last.
      files: [src/upload-form.js]
      check: { js: 'FormData\(', with: 'fields' }
      beware: [Fields after the file are ignored by S3.]
    - do: 'After the upload, copy the file to another key, and check that copy: its size with `HeadObject`, its type by its first bytes.'
      why: The form can overwrite its key until it expires, and S3 does not compare the type with the content.
      files: [src/routes/upload.js]
      check: { js: 'HeadObjectCommand' }
  done:
    [A file reaches the bucket without passing through the server, A file over the limit is rejected by the bucket]
  instead: { uploads through the server: files are small and must be checked first }

- id: redis-cache
  title: Cache slow results in Redis
  goal: An expensive result is computed once and read from Redis until it expires.
  also: [caching layer for database queries, speed up repeated reads, cache API responses]
  for: { redis: '>=4' }
  tags: [node, cache, redis, performance]
  steps:
    - do: Install `redis` and create one client for the whole process, with `disableOfflineQueue` and a listener for `error`.
      files: [package.json, src/cache.js]
      check: { js: '(from |require\().(io)?redis' }
      beware: [Without the listener a lost connection crashes the process; without the option requests wait for it.]
    - do: 'Write one function `cached(key, seconds, make)`: read the key; on a miss, compute the value and store it with an expiry. If Redis is down, compute the value anyway.'
      why: A cache outage must not take the service down.
      files: [src/cache.js]
      check: { js: '[{ ]EX:|, .EX., |set[Ee]x\(|expiration: *\{' }
    - do: Make concurrent requests for the same missing key share one promise.
      why: Otherwise they all recompute the value when it expires (a cache stampede).
      files: [src/cache.js]
      check: { js: '([Pp]ending|[Ii]n[Ff]light|loading|running).{0,60}new Map' }
    - do: Delete the key in the code that changes the data.
      files: [src]
      check: { js: '\.(del|unlink)\(', with: '[Rr]edis|[Cc]ache' }
      beware: [Include the user id and language in the key when the result depends on them.]
    - do: Test a hit, a miss, and a request while Redis is stopped.
      files: [test]
      check: { js: 'cached\(', run: npm test }
  done: [The second request makes no query, The service responds while Redis is down]
  instead:
    {
      a cache in the process: there is one instance and the data is small,
      HTTP caching headers: the response is the same for everybody,
    }

- id: node-jobs
  title: Run slow work in background jobs with BullMQ
  goal: Requests return immediately; slow work is done by a worker, is retried when it fails, and survives a restart.
  also:
    [
      job queue for Node.js,
      process tasks asynchronously,
      worker for long tasks,
      a long task blocks the web requests,
      do the work after the response was sent,
    ]
  for: { bullmq: '>=5' }
  tags: [node, queue, jobs, redis]
  steps:
    - do: Install `bullmq` and `ioredis`, and run Redis with `maxmemory-policy noeviction`.
      files: [package.json]
      check: { dep: bullmq }
    - do: Create a `Queue` and add jobs with `attempts`, an exponential `backoff` and `removeOnComplete`. Put ids into the job, not whole records.
      files: [src/queue.js]
      check: { js: 'backoff' }
    - do: Write a `Worker` in its own file, and run it as a separate process.
      why: Heavy work then does not slow down requests, and both scale independently.
      files: [src/worker.js]
      check: { js: 'new Worker[(<]', with: 'bullmq' }
      beware: ['A job may run twice; make it idempotent, for example with a unique key for what it writes.']
    - do: On SIGTERM call `worker.close()`, which waits for the running job.
      files: [src/worker.js]
      check: { js: '[Ww]orker\.close\(' }
    - do: Test the job's function by itself, and test that a failed job is retried.
      files: [test]
      check: { js: 'attempts', run: npm test }
  done: [The request returns before the work is done, A failed job is retried]
  instead: { a table of jobs in PostgreSQL: there is no Redis and jobs are few }

- id: node-migrations
  title: Manage the database schema with migrations in Node.js
  goal: Every schema change is a file in the repository, applied once and in order on every database.
  also: [schema versioning for PostgreSQL, database migration scripts, keep tables the same on all environments]
  for: { pg: '>=8' }
  tags: [node, database, migrations, postgresql]
  steps:
    - do: Install `node-pg-migrate` and add the script `"migrate":"node-pg-migrate"`.
      files: [package.json]
      check: { dep: node-pg-migrate }
    - do: Create the first migration with `npm run migrate create first-tables` and write the tables as they are today.
      files: [migrations]
      check: { run: ls migrations/*first* 2>/dev/null }
    - do: Run `npm run migrate up` as a deployment step before the new version starts, not from the app itself.
      why: Instances that start at the same time would compete for the migration lock.
      files: [deploy]
      check: { any: 'migrate up' }
      beware: [Never edit a migration that has already run; write a new one.]
    - do: In CI run all migrations on an empty database before the tests.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'migrate' }
      beware: ['Set `lock_timeout`: a migration that waits for a lock blocks every query behind it.']
  done: [An empty database gets the whole schema with one command, A second run changes nothing]
  instead: { the ORM's migrations: 'the project has Prisma, Drizzle or TypeORM' }

- id: node-websocket
  title: Send live updates to browsers with WebSockets
  goal: Open pages show changes at once, reconnect automatically, and dead connections are closed.
  also: [real-time messages, chat between users, bidirectional connection between page and server, live collaboration]
  for: { ws: '>=8' }
  tags: [node, websocket, realtime]
  steps:
    - do: 'Install `ws` and attach a `WebSocketServer({ noServer: true })` to the HTTP server through its `upgrade` event.'
      files: [package.json, src/live.js]
      check: { js: 'WebSocketServer\(' }
      beware: ['Listen for `error` on each connection, or one invalid frame ends the process.']
    - do: In `upgrade` check the session or token and the Origin header before you accept.
      why: Browsers send cookies with WebSocket requests from any site, so the server must reject other origins.
      files: [src/live.js]
      check: { js: 'headers(\.|\[.)origin' }
    - do: Ping every 30 seconds and terminate clients that did not answer the previous ping.
      files: [src/live.js]
      check: { js: '\.terminate\(' }
    - do: In the page, reconnect with exponential backoff and jitter, and load missed messages using the id of the last one.
      files: [src/live-client.js]
      check: { js: 'new WebSocket\(' }
      beware: ['Without jitter, all clients reconnect at once after a deployment.']
    - do: Send changes to all instances through Redis pub/sub when there is more than one. Test with two clients.
      files: [test]
      check: { js: 'WebSocket', run: npm test }
  done: [Two open pages show the same change, A page that lost its connection catches up]
  instead: { server-sent events: only the server sends }

- id: node-sse
  title: Stream progress to a page with server-sent events
  goal: The page shows progress as it happens over one HTTP response, and reconnects automatically.
  also: [EventSource endpoint, one-way live updates, progress bar for a long task]
  for: { node: '>=20' }
  tags: [node, realtime, sse]
  fits: Only the server sends data.
  steps:
    - do: 'Add a route that responds with `content-type: text/event-stream` and `cache-control: no-cache`, and writes `id:` and `data:` lines with an empty line after each event.'
      files: [src/routes/events.js]
      check: { js: 'text/event-stream' }
      beware: [Compression and proxies buffer small writes; disable buffering for this route.]
    - do: Write a comment line every 15 seconds, and stop when the response emits `close`.
      why: Proxies close idle connections, and a closed page should not keep the server busy.
      files: [src/routes/events.js]
      check: { js: 'on(ce)?\(.close', with: 'event-stream' }
    - do: After a reconnect, resume after the event in the `Last-Event-ID` header.
      files: [src/routes/events.js]
      check: { js: '[Ll]ast-[Ee]vent-[Ii][Dd]' }
    - do: In the page use `new EventSource(url)`, and close it when the task is done.
      files: [src/progress.js]
      check: { js: 'new EventSource\(' }
  done: [The page follows a running task, After a broken connection no event is missing]
  instead: { WebSockets: the page also sends a lot }

- id: webhook-receive
  title: Receive webhooks and verify their signature
  goal: Events from another service are accepted only with a valid signature, stored immediately, and handled once.
  also: [webhook endpoint, handle callbacks from another service, verify an HMAC signature]
  for: { node: '>=20' }
  tags: [node, webhook, api]
  steps:
    - do: Add the route with the raw body, for example `express.raw({ type:"application/json" })` on this route only, before `express.json()`.
      why: The signature covers the exact bytes sent; parsing and re-serializing changes them.
      files: [src/routes/webhook.js]
      check: { js: 'express\.raw\(|rawBody|addContentTypeParser' }
    - do: Compute the HMAC-SHA-256 with the shared secret and compare with `crypto.timingSafeEqual`. Reject mismatches with 401, and reject old timestamps if the service signs one.
      files: [src/routes/webhook.js]
      check: { js: 'timingSafeEqual\(', with: 'createHmac' }
      beware: ['`timingSafeEqual` throws when the lengths differ; compare them first.']
    - do: Store the event under its delivery id with a unique key, return 2xx, and do the work afterwards.
      why: Senders time out after a few seconds and redeliver, so the same event can arrive twice.
      files: [src/routes/webhook.js, migrations]
      check: { js: '[Dd]elivery[-_]?[Ii]d|-[Dd]elivery|event\.id[^a-z]|eventId' }
    - do: Test a valid signature, a wrong one, and the same delivery twice.
      files: [test]
      check: { js: '[( ]401', with: '[Ss]ignature|[Ww]ebhook', run: npm test }
  done: [A forged event gets 401, The same delivery is handled once]

- id: webhook-send
  title: Offer webhooks to your customers
  goal: Customers enter a URL and get signed events, retried until they accept them.
  also:
    [
      call customer systems on events,
      outgoing webhooks with retries,
      event callbacks for integrations,
      notify the systems of customers about events,
      tell other services when data changes,
    ]
  for: { node: '>=20' }
  tags: [node, webhook, integration]
  steps:
    - do: Create tables for endpoints (URL, secret, events) and for deliveries (event, attempts, next attempt, last status).
      files: [migrations]
      check: { sql: 'deliveries' }
    - do: Write the delivery in the same transaction as the change it reports.
      why: No event is lost when the process dies, and none is sent for a change that was rolled back.
      files: [src/webhooks.js]
      check: { js: 'deliveries' }
    - do: 'A worker sends due deliveries with a timeout. It includes an id, a timestamp and an HMAC-SHA-256 of both plus the body, and retries after 1, 5 and 30 minutes, and so on for a day.'
      files: [src/webhook-worker.js]
      check: { js: 'createHmac\(', with: '[Dd]eliver' }
      beware:
        [
          Customers may enter URLs inside your own network (SSRF); reject non-public IP addresses in the URL and in the connection's own `lookup`. An earlier lookup may get another answer.,
          Do not follow redirects.,
        ]
    - do: Show customers their deliveries with status, and let them redeliver one.
      files: [src/routes/webhooks.js]
      check: { js: 'redeliver|(resend|retry)Delivery' }
    - do: Test with a local server that fails twice and then accepts.
      files: [test]
      check: { js: 'createHmac|[Ss]ignature', with: '[Dd]eliver', run: npm test }
  done: [An endpoint that was down gets the event later, Customers can verify the signature]

- id: node-mail
  title: Send mail from a Node.js app
  goal: The app sends email through an SMTP server; in development and tests none leaves the machine.
  also: [transactional email, confirmation mails, SMTP with templates]
  for: { nodemailer: '>=6' }
  tags: [node, email, smtp]
  steps:
    - do: Install `nodemailer`, and create one transport from a single URL in the environment (`SMTP_URL`).
      files: [package.json, src/mail.js]
      check: { js: 'createTransport\(' }
    - do: Write one function per kind of email that returns the subject, text and HTML. Escape user input.
      why: A function without side effects can be tested without a server.
      files: [src/mail.js]
      check: { js: 'subject[:,] |subject =' }
    - do: Send from a background job, not within the request.
      files: [src/worker.js]
      check: { js: '(new Worker|\.process|\.work)[(<]', with: '[Mm]ail' }
      beware: ['Mail servers are slow, and a failed email must not fail the sign-up.']
    - do: 'Test with the transport `{ jsonTransport: true }`, and preview real emails in development with Mailpit.'
      files: [test]
      check: { any: 'jsonTransport', run: npm test }
    - do: Publish SPF, DKIM and DMARC records for the sending domain.
      files: [docs/mail.md]
      check: { notes: 'DMARC|dmarc' }
  done: [Tests check the subject and text of each email, Emails arrive and are not marked as spam]
  instead: { the HTTP API of a mail provider: you want bounces and statistics }

- id: node-logging
  title: Write structured logs with a request id in Node.js
  goal: Every log line is one JSON object, and all lines of one request share an id.
  also: [JSON logging with pino, correlation id, replace console.log]
  for: { node: '>=20' }
  tags: [node, logging, observability]
  steps:
    - do: 'Install `pino` and export one logger from src/log.js. Fastify has it built in: `Fastify({ logger: true })`.'
      files: [package.json, src/log.js]
      check: { js: '(from |require\().pino|logger: *[{t]' }
    - do: 'List the paths of secrets in `redact`, such as `password`, `*.password` and `req.headers.cookie`.'
      files: [src/log.js]
      check: { js: 'redact:' }
    - do: Take the request id from the `x-request-id` header or generate one, log with a child logger that includes it, and return it in the response.
      why: When a user reports the id, you can find the log lines.
      files: [src/app.js]
      check: { js: 'x-request-id|requestIdHeader' }
    - do: Replace `console.log` in the source with the logger, and forbid it with the lint rule `no-console`.
      files: [eslint.config.js]
      check: { any: 'no-console.?: *\[?.?(error|warn|[12])' }
      beware: ['Log errors as `log.error({ err }, "what failed")`; in a template string the stack is lost.']
  done: [One id finds all lines of a request, No secret is in the logs]

- id: node-metrics
  title: Publish metrics of a Node.js service for Prometheus
  goal: Prometheus reads request counts, durations and process metrics from /metrics.
  also: [monitoring with prom-client, instrument a service, request latency histogram]
  for: { node: '>=20' }
  tags: [node, metrics, prometheus, observability]
  steps:
    - do: Install `prom-client` and call `collectDefaultMetrics()` once.
      files: [package.json, src/metrics.js]
      check: { js: 'collectDefaultMetrics\(' }
    - do: Add a histogram of request durations with the labels method, route and status.
      files: [src/metrics.js]
      check: { js: 'Histogram\(' }
      beware: ['Use the route pattern (`/users/:id`), not the path: each label value creates a separate time series.']
    - do: Serve `GET /metrics` with `register.metrics()` and its content type, on a port that is not public.
      files: [src/metrics.js]
      check: { js: 'register\.(metrics|contentType)' }
    - do: Alert on the rate of failed and slow requests, not on CPU load.
      why: Users only notice errors and latency.
      files: [monitoring/alerts.yml]
      check: { any: '- alert:' }
  done: [/metrics lists request durations by route, An alert fires when requests fail]
  instead: { OpenTelemetry metrics: traces are collected with it already }

- id: node-tracing
  title: Trace requests across services with OpenTelemetry
  goal: One trace shows a request through all services and databases, with the time each part took.
  also:
    [
      distributed tracing,
      find the slow service,
      spans for Node.js,
      see where time is lost between microservices,
      follow one request through all services,
    ]
  for: { node: '>=20' }
  tags: [node, tracing, opentelemetry, observability]
  steps:
    - do: Install `@opentelemetry/sdk-node` and `@opentelemetry/auto-instrumentations-node`.
      files: [package.json]
      check: { dep: '@opentelemetry/sdk-node' }
    - do: Start the SDK with `getNodeAutoInstrumentations()` in a file that is loaded first, with `node --import ./src/tracing.js src/server.js`.
      why: Modules loaded earlier are not instrumented.
      files: [src/tracing.js, package.json]
      check: { js: 'NodeS(DK|dk)\(' }
      beware: ['ES modules also need `--experimental-loader=@opentelemetry/instrumentation/hook.mjs`.']
    - do: Set `OTEL_SERVICE_NAME` and `OTEL_EXPORTER_OTLP_ENDPOINT` in each service's environment, and sample a fraction of the traces.
      files: [compose.yaml]
      check: { any: 'OTEL_SERVICE_NAME' }
    - do: Add custom spans around important operations, with ids but no personal data as attributes.
      files: [src]
      check: { js: 'startActiveSpan\(' }
    - do: On SIGTERM await `sdk.shutdown()`, which sends the last spans, and then exit.
      files: [src/tracing.js]
      check: { js: '\.shutdown\(' }
  done: [A request through two services is one trace]

- id: node-health
  title: Add health check endpoints to a Node.js service
  goal: One endpoint says that the process is alive, and another that it can serve requests.
  also: [readiness and liveness endpoints, healthz route for a load balancer, health check for Kubernetes probes]
  for: { node: '>=20' }
  tags: [node, health, deploy]
  steps:
    - do: Add `GET /health`, which returns 200 without asking any other service. Register it before authentication and rate limits.
      why: A failed liveness probe restarts the process, which does not repair a database.
      files: [src/app.js]
      check: { js: '/(health|live)' }
    - do: Add `GET /ready`, which runs `SELECT 1` on the database and returns 503 if that fails or takes more than a second.
      files: [src/app.js]
      check: { js: '/read(y|iness)' }
      beware:
        ['Do not put the error into the response: the endpoint is public, and the message may name hosts and users.']
    - do: Test that `/ready` returns 503 while the database is down, and `/health` still 200.
      files: [test]
      check: { js: '/read(y|iness)', run: npm test }
  done: [/health answers while the database is down, /ready returns 503 until it is back]

- id: node-shutdown
  title: Shut a Node.js service down gracefully
  goal: On SIGTERM the service stops accepting requests, finishes those in flight, closes its connections and exits.
  also: [no dropped requests on restart, handle termination signals, requests fail during a restart]
  for: { node: '>=20' }
  tags: [node, shutdown, deploy]
  steps:
    - do: Listen for SIGTERM and SIGINT, and start the shutdown once.
      files: [src/server.js]
      check: { js: 'SIGTERM|closeWithGrace\(' }
      beware:
        [
          'Signals reach the program reliably only if it is started directly: `CMD ["node", "src/server.js"]`, not through npm or a shell.',
        ]
    - do: From then on, return 503 from the readiness check, and wait a few seconds for the load balancer to notice.
      files: [src/server.js]
      check: { js: '[( ]503[ ),]' }
    - do: Call `server.close()` (`app.close()` in Fastify), then close the database pool.
      why: In-flight requests still need the database.
      files: [src/server.js]
      check: { js: '([Ss]erver|app|fastify)\.close\(' }
    - do: Exit with an error after a timeout that is shorter than the platform's (30 seconds in Kubernetes). Call `unref()` on its timer.
      files: [src/server.js]
      check: { js: 'setTimeout\(|closeWithGrace\(', with: 'SIGTERM|close-with-grace' }
    - do: Test it by sending SIGTERM during a slow request, which must still complete.
      files: [test]
      check: { js: "kill\\(.*SIGTERM|SIGTERM.*kill", run: npm test }
  done: [A slow request survives a restart, The process exits with 0]

- id: node-config
  title: Read and check configuration from the environment at startup
  goal: All settings are read in one place, checked when the program starts, and typed everywhere else.
  also:
    [
      validate environment variables,
      .env files,
      manage app settings,
      forgotten environment variable breaks production,
    ]
  for: { node: '>=20' }
  tags: [node, config, environment]
  steps:
    - do: Write src/config.js with a schema of all variables (zod or another), and parse `process.env` once.
      files: [src/config.js]
      check: { js: '([Pp]arse|validate|cleanEnv)\(process\.env|@fastify/env|createEnv\(' }
    - do: If anything is missing or invalid, print all the affected names and exit with an error.
      why: A half-configured service fails later, when the cause is harder to find.
      files: [src/config.js]
      check: { run: "git grep --untracked -nE -e 'process\\.exit\\(1|throw new' -- '*config.[jt]s' '*env.[jt]s'" }
    - do: Import the settings from there, and forbid `process.env` elsewhere with the rule `n/no-process-env` of `eslint-plugin-n`.
      files: [src, eslint.config.js]
      check: { any: 'no-process-env' }
    - do: List every variable with an example in .env.example, ignore .env in git, and load it with `node --env-file-if-exists=.env` (Node.js 22.9 or later).
      files: [.env.example, .gitignore]
      check: { run: "grep -HsnE '^[A-Z_]+=' .env.example .env.sample .env.template .example.env | grep ." }
      beware: ['Variables passed to a frontend bundler end up in the page, where anyone can read them.']
  done: [A missing variable stops startup with a message that names it]

- id: feature-flags
  title: Release features gradually with flags
  goal: A feature is turned on for some users without a deployment, and can be turned off instantly.
  also: [feature toggles, gradual rollout, switch for unfinished features]
  for: { node: '>=20' }
  tags: [node, feature flags, release]
  steps:
    - do: Write one function `isOn(flag, user)` and keep the flags in a table or a small file that is reloaded every minute.
      files: [src/flags.js]
      check: { js: 'isOn\(|isEnabled\(' }
    - do: For a percentage rollout, hash the flag name and user id together, and compare the result with the percentage.
      why: Each user gets a stable result, and different flags select different users.
      files: [src/flags.js]
      check: { js: 'createHash\(', with: '[Rr]ollout|[Pp]ercent|% 100' }
    - do: Check the flag once per request, where the code paths diverge, and keep the old path intact.
      files: [src]
      check: { js: '(if|return|await|[=&?{]).*(isOn|isEnabled)\(' }
      beware: [Checks scattered across many functions are hard to remove.]
    - do: Give every flag an owner and an expiry date, and make a test fail for expired flags.
      files: [test]
      check: { js: 'removeBy|[Ee]xpire', with: '[Ff]lags', run: npm test }
  done: [A flag switches a feature without a deployment, Old flags fail the tests]
  instead: { OpenFeature with a hosted service: product managers toggle flags themselves }

- id: node-graphql
  title: Add a GraphQL endpoint to a Node.js server
  goal: Clients ask for exactly the fields they need at /graphql, within limits.
  also: [GraphQL API, schema and resolvers, query language for clients]
  for: { graphql: '>=16' }
  tags: [node, api, graphql]
  fits: Several clients need different parts of connected data.
  steps:
    - do: Install `graphql` and `graphql-yoga`.
      files: [package.json]
      check: { dep: graphql }
    - do: Write the schema with types and queries, and a resolver for each field that is more than a property.
      files: [src/schema.js]
      check: { js: 'createSchema\(|type Query' }
    - do: Load related records with one `DataLoader` per request.
      why: Otherwise a list of 100 items causes 101 queries (N+1).
      files: [src/schema.js]
      check: { js: 'DataLoader[(<]' }
    - do: Limit depth and size of queries, and check permissions in the functions that load data.
      files: [src/server.js]
      check: { js: '[Dd]epthLimit|[Mm]axDepth|graphql-armor' }
      beware: [Every field is an entry point; a permission check on /graphql alone is not enough.]
    - do: Test a query and a forbidden one through the server's `fetch`.
      files: [test]
      check: { js: 'graphql', run: npm test }
  done: [A query returns only the fields it names, A query that is too deep is rejected]

- id: node-cors
  title: Allow another website to call your API (CORS)
  goal: Pages from the listed origins can call the API from the browser; others cannot.
  also: [cross-origin requests, browser blocks API calls from another domain, Access-Control-Allow-Origin]
  for: { node: '>=20' }
  tags: [node, api, cors, browser]
  steps:
    - do: Install `cors` for Express or `@fastify/cors` for Fastify.
      files: [package.json]
      check: { npm: '"(@fastify/)?cors":' }
    - do: 'List the allowed origins exactly, from configuration: `origin: ["https://app.example.com"]`. Register it before the routes.'
      files: [src/app.js]
      check: { js: 'origin: *([^ t"]|"h|t[^r])', with: '[Cc]ors' }
      beware:
        [
          'An origin has no path and no trailing slash.',
          'With `credentials: true` the origin cannot be `*`.',
          '`@fastify/cors` allows only GET, HEAD and POST until you set `methods`.',
        ]
    - do: Test the preflight request (`OPTIONS` with `Origin` and `Access-Control-Request-Method`) for an allowed and a disallowed origin.
      files: [test]
      check: { js: '[Aa]ccess-[Cc]ontrol', run: npm test }
  done: [The allowed page reads the response, Any other origin gets no allow header]
  instead: { a proxy that serves page and API under one origin: both are yours }
