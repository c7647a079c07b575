import { createReadStream, existsSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { extname, join } from 'node:path'
import { createGzip } from 'node:zlib'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { sha256, SwarmError } from '../../common/index.ts'
import { tagged } from '../http/index.ts'

/*
 * The dashboard, the OpenAPI document, and Swagger UI to read it: served from local files so that they work without a
 * network.
 */

/** Folder of the built dashboard: beside the bundle, or in `dist/` when running from source. */
const WEB = [join(import.meta.dirname, 'web'), join(import.meta.dirname, '../../../dist/web')].find((folder) =>
  existsSync(folder),
)

const headers = (styles: string): Readonly<Record<string, string>> => ({
  'content-security-policy': `default-src 'none'; script-src 'self'; style-src ${styles}; connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
})
const SAFE = headers("'self'")
/** Swagger UI uses inline styles. */
const DOCS = headers("'self' 'unsafe-inline'")

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
}

const PAGE = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<title>mcp-swarm API</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/docs/swagger-ui.css">
</head>
<body>
<form class="swagger-ui" style="margin: 2em">
<label>Key: <input type="password" name="key" size="60" autocomplete="off" autofocus></label>
<button class="btn">Show</button>
<p>The content of api.key in the node's folder, or a key that mcp-swarm keys new made. It stays in this page.</p>
<p role="alert"></p>
</form>
<div id="docs"></div>
<script src="/docs/swagger-ui-bundle.js"></script>
<script src="/docs/start.js"></script>
</body>
</html>
`

/** Runs in the browser, and keeps the key only in memory. */
const START = `const form = document.querySelector('form')
form.addEventListener('submit', async (event) => {
  event.preventDefault()
  const authorization = 'Bearer ' + form.elements.key.value.trim()
  const answer = await fetch('/openapi.json', { headers: { authorization } })
  const body = await answer.json()
  if (!answer.ok) {
    document.querySelector('[role=alert]').textContent = body.detail + (body.next ? '. ' + body.next : '')
    return
  }
  form.remove()
  SwaggerUIBundle({
    dom_id: '#docs',
    spec: body,
    deepLinking: true,
    validatorUrl: null,
    requestInterceptor: (request) => {
      request.headers.authorization = authorization
      return request
    },
  })
})
`

interface File {
  readonly Params: { readonly file: string }
}

/** The pages' data comes from the API and needs a session or a key. */
export function mountPages(app: FastifyInstance, { version }: { readonly version: string }): void {
  app.get('/', (_request, reply) => sendFile(reply, readWebFile('index.html'), SAFE, 'no-store'))
  app.get<File>('/dashboard/:file', ({ params: { file } }, reply) =>
    // File names contain a content hash.
    sendFile(reply, readWebFile(file), SAFE, 'public, max-age=31536000, immutable'),
  )

  app.get('/openapi.json', async (request, reply) => {
    const { etag, text } = await documentOf(version)
    return tagged({ request, reply: reply.type('application/json; charset=utf-8') }, etag, text)
  })
  app.get('/docs', (_request, reply) => reply.headers(DOCS).type('text/html; charset=utf-8').send(PAGE))
  app.get<File>('/docs/:file', ({ params: { file } }, reply) => {
    if (file === 'start.js') return reply.headers(DOCS).type('text/javascript; charset=utf-8').send(START)
    if (file === 'swagger-ui.css' || file === 'swagger-ui-bundle.js')
      return sendFile(reply, findSwaggerFile(file), DOCS, 'public, max-age=86400')
    throw new SwarmError('SWARM_NOT_FOUND', 'the page has no such file', 'Open /docs in a browser.')
  })
}

function readWebFile(file: string): string {
  const path = WEB && /^[\w.-]+$/.test(file) && extname(file) in TYPES ? join(WEB, file) : ''
  if (path && statSync(path, { throwIfNoEntry: false })) return path
  throw new SwarmError('SWARM_NOT_FOUND', 'the dashboard has no such file', 'Run npm run build, and reload the page.')
}

function sendFile(reply: FastifyReply, path: string, safe: typeof SAFE, cache: string): FastifyReply {
  void reply.headers({ ...safe, 'cache-control': cache, vary: 'accept-encoding' }).type(TYPES[extname(path)] ?? '')
  return /\bgzip\b/.test(reply.request.headers['accept-encoding'] ?? '')
    ? reply.header('content-encoding', 'gzip').send(createReadStream(path).compose(createGzip()))
    : reply.header('content-length', statSync(path).size).send(createReadStream(path))
}

let made: { readonly etag: string; readonly text: string } | undefined

async function documentOf(version: string): Promise<NonNullable<typeof made>> {
  if (made === undefined) {
    const { openapi } = await import('./openapi.ts')
    const text = JSON.stringify(openapi(version))
    made = { text, etag: `"${sha256(text).slice(0, 16)}"` }
  }
  return made
}

/** Beside the bundle; when running from source, in the package. */
function findSwaggerFile(file: string): string {
  const built = join(import.meta.dirname, 'docs', file)
  if (statSync(built, { throwIfNoEntry: false })) return built
  try {
    return createRequire(import.meta.url).resolve(`@fastify/swagger-ui/static/${file}`)
  } catch {
    throw new SwarmError(
      'SWARM_NOT_FOUND',
      'the files of the page are not installed',
      'Read docs/api.md, or GET /openapi.json.',
    )
  }
}
