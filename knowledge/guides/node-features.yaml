- id: stripe-checkout
  title: Take payments with Stripe Checkout
  goal: A customer pays on a page of Stripe, and the order is marked as paid exactly once.
  also: [accept credit cards, online payment for a shop]
  for: { stripe: '>=14' }
  tags: [node, stripe, payment, next]
  steps:
    - do: Install `stripe`. Read the secret key and the webhook secret from the environment, on the server only.
      files: [package.json, src/payments.js]
      check: { dep: stripe }
    - do: "Save the order, create a session with `stripe.checkout.sessions.create`, with the order's id as `client_reference_id`, and redirect to its `url` with status 303."
      files: [src/payments.js]
      check: { js: 'checkout\.sessions\.create' }
      beware: ['Take prices from your own data, never from the request.']
    - do: Add a webhook route that passes the raw body and the `stripe-signature` header to `stripe.webhooks.constructEvent`.
      files: [src/payments.js]
      check: { js: 'webhooks\.constructEvent' }
      beware:
        [
          'A parsed body fails the signature check. Use `express.raw` before `express.json`, or `await request.text()` in Next.js.',
        ]
    - do: Mark the order as paid on `checkout.session.completed` and `checkout.session.async_payment_succeeded`, unless `payment_status` is `unpaid`.
      why: Anyone can open the success page, and a customer may close the browser before it.
      files: [src/payments.js]
      check: { js: 'payment_status' }
      beware: ['An event may arrive twice; change only an order that is still unpaid.']
    - do: Test the webhook with `stripe.webhooks.generateTestHeaderString`, also with a repeated and a forged event.
      files: [test/payments.test.js]
      check: { js: 'generateTestHeaderString', run: npm test }
  done: [A test payment marks its order as paid, A repeated or forged event changes nothing]

- id: node-csv-export
  title: Export data as a CSV download in Node.js
  goal: Users download a table of any size as a file that opens correctly in a spreadsheet.
  also: [download a report as a spreadsheet, write rows as CSV]
  for: { node: '>=20' }
  tags: [node, csv, export]
  steps:
    - do: Install `csv-stringify`.
      why: Joining with commas breaks on the first value that has a comma, a quote or a line break.
      files: [package.json]
      check: { dep: csv-stringify }
    - do: 'Set `content-type: text/csv` and `content-disposition: attachment`, and send the rows with `pipeline(rows, stringify({ header: true, columns }), response)`.'
      why: With rows from a database cursor, memory stays level, and a canceled download ends the query.
      files: [src/export.js]
      check: { js: 'text/csv' }
    - do: 'Add the options `bom: true` and `escape_formulas: true`.'
      why: Excel reads UTF-8 correctly only after a byte order mark, and runs a cell that begins with `=` as a formula.
      files: [src/export.js]
      check: { js: 'escape_formulas' }
      beware: ['A string that begins with `-` or `+` gets an apostrophe too, so pass amounts as numbers.']
    - do: Test with a comma, a quote, an accent and a formula in the values.
      files: [test/export.test.js]
      check: { js: '(test|it)\(.*(CSV|csv)', run: npm test }
  done:
    [The file opens in a spreadsheet with the right columns and accents, It contains only rows that the user may see]

- id: node-pdf
  title: Generate PDF documents in Node.js
  goal: The server makes a PDF, such as an invoice or a ticket, from its data.
  also: [PDF invoices, printable receipt, download a report as PDF]
  for: { node: '>=20' }
  tags: [node, pdf]
  steps:
    - do: Install `pdfkit`.
      files: [package.json]
      check: { dep: pdfkit }
    - do: 'Write a function that fills a `new PDFDocument({ size: "A4" })`, calls `end()` and returns the document, which is a stream.'
      files: [src/invoice.js]
      check: { js: 'new PDFDocument\(' }
      beware:
        ['The standard fonts have only Western European letters. For others, load a font file with `font(path)`.']
    - do: 'Send it with `content-type: application/pdf`. Store an issued invoice, and send the stored file from then on.'
      why: An invoice must not change when an address or the layout does.
      files: [src/invoice.js]
      check: { js: 'application/pdf' }
    - do: Test that the response begins with `%PDF`, and look at a document that has several pages.
      files: [test/invoice.test.js]
      check: { js: '%PDF', run: npm test }
  done: [The file opens in a PDF viewer, Long lists continue on the next page]
  instead: { 'page.pdf() of Playwright': the layout exists as HTML and CSS }

- id: node-totp
  title: Add two-factor authentication with TOTP
  goal: After the password, a user enters a six-digit code from an app on the phone.
  also: [two-step verification, TOTP codes, one-time passwords as a second factor]
  for: { node: '>=20' }
  tags: [node, 2fa, totp, security]
  steps:
    - do: Install `otpauth`.
      files: [package.json]
      check: { dep: otpauth }
    - do: 'Create a `new Secret({ size: 20 })` for the user, store it encrypted, and show the `toString()` of a `TOTP` as a QR code. Turn the second factor on only after the first correct code.'
      files: [src/second-factor.js]
      check: { js: 'new (OTPAuth\.)?Secret\(' }
      beware: ['Draw the QR code yourself; an online service would learn the secret.']
    - do: 'Check codes with `validate({ token, window: 1 })` before you create the session. Store the time step of the last accepted code, refuse it and earlier ones, and limit the attempts for each account.'
      files: [src/second-factor.js]
      check: { js: '(otp|OTP).*\.validate\(' }
      beware:
        [
          '`validate` returns the distance from the current time step (-1, 0 or 1), and null for a wrong code, so compare with null.',
        ]
    - do: Show ten random recovery codes once. Store their hashes, and delete each one when it is used.
      files: [src/second-factor.js]
      check: { js: '[Rr]ecovery_?[Cc]ode' }
    - do: Test that a code and a recovery code work once, and that a wrong one is refused.
      files: [test/second-factor.test.js]
      check: { js: '(otp|OTP).*\.generate\(', run: npm test }
  done:
    [
      The password alone does not log in,
      A used code is refused,
      A user without the phone can log in with a recovery code,
    ]
  instead: { passkeys: the login must resist phishing }

- id: node-api-keys
  title: Give customers API keys that can be revoked
  goal: A program proves who it is with a key, and a leak of the database reveals no key.
  also: [API key authentication, personal access tokens, authenticate scripts and integrations]
  for: { node: '>=20' }
  tags: [node, api, security]
  steps:
    - do: Make each key from a fixed prefix and `randomBytes(32)`, and show it once.
      why: Secret scanners recognize a leaked key by its prefix.
      files: [src/keys.js]
      check: { js: 'randomBytes\(32\)', named: [key] }
    - do: Store only its SHA-256 hash, with the owner, a name, the permissions and the time when it expires.
      why: A long random key cannot be guessed, so it needs no slow password hash.
      files: [src/keys.js]
      check: { js: '[Hh]ash\(.sha256', named: [key] }
    - do: 'Read the key from `authorization: Bearer`, look up its hash, and answer 401 if it is unknown, expired or revoked.'
      files: [src/keys.js]
      check: { js: '[Bb]earer', named: [key] }
      beware: ['Accept no key in the URL, because URLs are logged.']
    - do: Let a customer have several keys, so that one can be replaced without downtime. Test that a revoked key is refused.
      files: [test/keys.test.js]
      check: { js: '(test|it)\(.*revoked', with: '[Kk]ey', run: npm test }
  done: [A revoked key is refused at once, Neither the database nor the logs contain a key]

- id: node-images
  title: Resize images and make thumbnails with sharp
  goal: Uploaded photos are stored upright, in the sizes that pages need, and without their location data.
  also: [resize uploaded images, compress photos, crop an avatar, convert pictures to WebP]
  for: { sharp: '>=0.33' }
  tags: [node, image, thumbnail]
  steps:
    - do: Install `sharp`.
      files: [package.json]
      check: { dep: sharp }
      beware:
        ['It has a binary for each platform; install it inside the container instead of copying node_modules there.']
    - do: 'Convert with `sharp(input).rotate().resize({ width, withoutEnlargement: true }).webp()`.'
      why: The result has no EXIF data, so `rotate()` must apply the orientation first.
      files: [src/images.js]
      check: { js: 'withoutEnlargement' }
    - do: Set `limitInputPixels`, and answer 400 when sharp refuses the input. Allow only a fixed list of widths.
      why: A small file can unpack to gigabytes of pixels.
      files: [src/images.js]
      check: { js: 'limitInputPixels' }
    - do: Test with a rotated photo, and with a file that is not an image.
      files: [test/images.test.js]
      check: { js: '\.metadata\(\)', run: npm test }
  done: [A photo from a phone appears upright, The stored file has no location data]

- id: node-schedule
  title: Run a task on a schedule in Node.js
  goal: A task runs at fixed times, never twice at once, and a failure is noticed.
  also: [cron job, nightly cleanup, send a report every morning, run something every hour]
  for: { node: '>=20' }
  tags: [node, cron, schedule]
  steps:
    - do: Install `croner`.
      files: [package.json]
      check: { dep: croner }
    - do: 'Start the task with `new Cron("0 3 * * *", { timezone: "UTC", protect: true, catch: onError }, task)`.'
      why: With `protect`, a run is skipped while the previous one is still working.
      files: [src/schedule.js]
      check: { js: 'new Cron\(' }
      beware:
        - Every instance of the service runs it. With several, take a database lock first or use one scheduler process.
        - A run is lost while the process is down, so handle everything since the last success.
    - do: Call `stop()` on the job at shutdown. Record the time of each success as `lastSuccess`, and alert when it is too old.
      files: [src/schedule.js]
      check: { js: '[Ll]astSuccess|last_success' }
    - do: Test the task as a plain function, and the pattern with `nextRun()`.
      files: [test/schedule.test.js]
      check: { js: 'nextRuns?\(', run: npm test }
  done: [The task runs once at its time, A failed run is logged and does not end the process]
  instead: { a CronJob or the scheduler of the platform: the service is serverless or has several instances }

- id: node-llm-stream
  title: Stream the answer of a language model to the browser
  goal: The answer of an LLM appears while it is written, and its key stays on the server.
  also: [stream LLM responses, AI chatbot, chat with OpenAI or Claude in a web app]
  for: { node: '>=20' }
  tags: [node, llm, ai, openai, anthropic]
  steps:
    - do: Add a POST route that calls the model with streaming turned on, and writes each piece of text to the response.
      files: [src/chat.js]
      check: { js: 'for await', named: [chat, llm] }
      beware:
        - Require a login and limit requests and output tokens, because each call costs money.
        - 'Compression and proxies hold small writes back; for nginx, send `x-accel-buffering: no`.'
    - do: Pass the signal of an `AbortController` to the model's client, and abort it when the response emits `close`.
      why: Otherwise you pay for the rest of an answer after the user has left.
      files: [src/chat.js]
      check: { js: '\.abort\(', named: [chat, llm] }
      beware: ['The client may then throw; catch that error, or an unhandled rejection ends the process.']
    - do: In the page, read `response.body.pipeThrough(new TextDecoderStream())`, and append each piece as text.
      why: A character can be split between two pieces, and `EventSource` cannot send a POST request.
      files: [src/chat-client.js]
      check: { js: 'TextDecoder', named: [chat, llm] }
      beware: ['The answer is untrusted input; sanitize it if you render it as Markdown or HTML.']
    - do: Test with a fake model that the first piece arrives before the last is written, and that leaving ends the call.
      files: [test/chat.test.js]
      check: { js: '\.aborted|[^.]abort.\)', with: '[Cc]hat|[Mm]odel|llm', run: npm test }
  done: [The first words appear at once, Closing the page ends the call to the model]

- id: mcp-server
  title: Write an MCP server in Node.js
  goal: A coding agent can call your own functions as tools, by the Model Context Protocol.
  also:
    [
      write an MCP server,
      build an MCP server,
      implement an MCP server,
      custom tool for Claude or Cursor,
      expose an API to AI agents,
    ]
  for: { node: '>=20' }
  tags: [node, mcp, ai]
  steps:
    - do: Install `@modelcontextprotocol/server` and `zod`.
      files: [package.json]
      check: { dep: '@modelcontextprotocol/server' }
    - do: Create an `McpServer`, and add each tool with `registerTool(name, { description, inputSchema }, handler)`.
      why: The model chooses a tool by its description, so say when to use it.
      files: [src/tools.js]
      check: { js: 'registerTool\(' }
      beware:
        ['A model may have read its arguments in an untrusted page; never pass them to a shell or into SQL text.']
    - do: Connect it to a `StdioServerTransport` from `@modelcontextprotocol/server/stdio`, and add the command to the settings of the agent.
      files: [src/mcp.js]
      check: { js: 'StdioServerTransport|serveStdio' }
      beware: ['Standard output carries the protocol; write logs with `console.error`.']
    - do: Test with a `Client` from `@modelcontextprotocol/client` that starts the command and calls a tool.
      files: [test/mcp.test.js]
      check: { js: 'callTool\(', run: npm test }
  done: [The agent lists the tools, Invalid arguments get an error that says what is wrong]

- id: mcp-connect
  title: Connect an existing MCP server to Claude Code, Cursor or VS Code
  goal: Everyone who clones the repository gets the tools of the server in their editor.
  also:
    [
      add an MCP server to Claude Code,
      add an MCP server to Cursor,
      add MCP server to Cursor,
      install MCP server,
      use an MCP server in VS Code,
    ]
  for: { git: '>=2' }
  tags: [mcp, ai]
  steps:
    - do: 'Add the server with its `command` and `args`, or its `url`, to the file of your agent: under `mcpServers` in .mcp.json (Claude Code) or .cursor/mcp.json, and under `servers` in .vscode/mcp.json. Except in Cursor, also set `type`: `http` for a `url`, or `stdio`.'
      files: [.mcp.json]
      check: { run: 'grep -snE ''"(command|url)"'' .mcp.json .cursor/mcp.json .vscode/mcp.json | grep .' }
      beware: ['A local server runs with your permissions, so name an exact version of its package.']
    - do: 'Commit the file without tokens. Refer to environment variables instead: `${NAME}` in Claude Code, `${env:NAME}` in Cursor and VS Code. Then restart the agent and approve the server.'
      files: [.mcp.json]
      check: { run: "git grep -l . -- '*mcp.json'" }
      beware: ['Many projects list .vscode and .cursor in .gitignore.']
  done: [The agent lists the tools of the server]
