/*
 * Synonyms. Each line is one concept, with its name first. Words are written as `stem` returns them. The lists
 * have general terms, not those of single guides.
 */

const SAME = `
auth: authentication, authenticate, authorization, login, log in, sign in, signin, sign on, sso, logon
oidc: openid, openid connect
2fa: mfa, totp, second factor, two factor, two factor authentication, multi factor authentication
account: user account, signup, sign up, registration, register
dark theme: dark mode, night mode, light mode, colour scheme, color scheme, light and dark, dark and light, theme switch
colour: color
rollback: roll back
rotate: rotation
recover: recovery
renew: renewal
container: docker, dockerize, dockerfile, containerize, docker image, oci image, container image, podman
kubernetes: k8s, kube, helm, kubectl
pod: pods
ci: continuous integration, github action, github workflow, gitlab ci, build pipeline, ci pipeline, workflow file
github: gh
push: pushes
test: spec, unit test, test suite
load test: stress test, performance test
end to end: e2e, browser test, ui test, acceptance test
migration: schema change, schema version, database change, schema migration
schema: ddl
database: db, rdbms
rate limit: throttle, rate limiting, too many request, too often, quota, 429, limit request per, limit how many request
token: jwt, json web token, bearer token
i18n: internationalize, internationalization, multilingual, localize, localization, l10n, several language, translate, translation, multiple language, spanish, french, german, italian, portuguese, polish, russian, chinese, japanese, arabic
background job: task queue, job queue, background task, asynchronous, asynchronously, async job, in the background, worker queue, slow work
schedule: cron, periodic, recurring, timer job
page through: paginate, pagination, paging, infinite scroll, keyset, offset, later page
cursor: cursor based
feature flag: toggle, feature toggle, flag, switch on for some, gradual, gradually, canary, percent of user, roll out, rollout
log: logger, logging, json log, structured log
metric: monitor, monitoring, instrument, telemetry, counter, observability
trace: tracing, opentelemetry, span
alert: alarm, page somebody, on call
upload: file upload, send file
presigned: presign, signed url, pre signed, straight to s3, direct upload, direct to s3
s3: s3 bucket, bucket, object storage, blob storage, minio
aws: amazon web service
rename: change the name, change name
downtime: without downtime, zero downtime, no downtime, stay online, online migration, site stay online
monorepo: workspace, several package, multi package, one repository
openapi: swagger, api description, api spec, api doc, api documentation
document: documentation, doc, describe, description
release binary: prebuilt binary, prebuilt, cross compile, cross build, for all platform, for several platform, several platform, all platform, release build
health: probe, health check, liveness, readiness, hang, healthcheck, liveness check
email: mail, smtp, newsletter
search: full text search, find text
realtime: live update, real time
websocket: web socket
sse: server sent event
cache: caching, memoize
secret: credential, api key
encrypt: encryption, cipher, tls, https, ssl
backup: back up, dump, snapshot
validate: validation, validator
form: input field
chart: graph, plot, diagram
pdf: print to file
payment: billing, pay
notification: push notification
permission: role based access, rbac, access control
upgrade: update, bump, migrate from
performance: faster, speed up, optimize, slow
deploy: deployment, ship
lint: eslint, linter
format: prettier, formatter
dependency: library
error handling: exception handling, error boundary
retry: backoff, try again
webhook: callback url
graphql: gql
crud: create read update delete
frontend: front end, client side, web client, ui, interface, user interface, web ui
backend: back end, server side, server, service, api, http api, rest api
endpoint: route, api route, rest endpoint, rest route, url path
cli: command line, terminal program, verb
production: prod, live system
website: web app, site, web page, web application
repository: repo, codebase
browser: chrome, firefox, safari, webkit
`

/** Alternatives: a project uses one technology of each line, and a goal is about one environment. */
const RIVALS = `
react | vue | svelte | angular | solid | ember | preact | lit
express | fastify | koa | hapi | nest | hono
django | flask | fastapi | starlette | tornado
django | alembic
rail | sinatra
spring | quarkus | micronaut
laravel | symfony
node typescript javascript deno bun react vue express fastify | python django flask fastapi | go | rust | java kotlin scala spring | ruby rail | php | csharp dotnet | elixir | c cplusplus | swift | dart flutter | cobol | lua
postgresql | mysql | sqlite | mongodb | oracle | sqlserver
jest | vitest | mocha
pytest | unittest
playwright | cypress | selenium
pnpm | yarn
npm | pip poetry uv | cargo | maven gradle | composer | bundler
github | gitlab | bitbucket
aws | gcp | azure
kubernetes | nomad
prometheus | datadog | graphite
celery | rq
pino | winston | bunyan
zod | joi | yup
linux ubuntu debian fedora | mswindows | macos
android | ios
docker | lxc
production | staging
`

const wordSet = (words: string): ReadonlySet<string> => new Set(words.split(' '))

/** A guide for one of these is of little use without it. Other tools are installed by their guide. */
export const frameworks = wordSet('react vue svelte angular express fastify django flask fastapi spring rail laravel')

/** Spellings of one technology. */
export const aliases: ReadonlyMap<string, string> = new Map(
  Object.entries({
    nodejs: 'node',
    ts: 'typescript',
    js: 'javascript',
    ecmascript: 'javascript',
    reactjs: 'react',
    vuejs: 'vue',
    golang: 'go',
    postgres: 'postgresql',
    psql: 'postgresql',
    pg: 'postgresql',
    py: 'python',
    python3: 'python',
    expressjs: 'express',
    nestjs: 'nest',
    nextjs: 'next',
    rails: 'rail',
    windows: 'mswindows',
    mac: 'macos',
    osx: 'macos',
    mongo: 'mongodb',
    mariadb: 'mysql',
    sveltekit: 'svelte',
    springboot: 'spring',
  }),
)

/** Stop words: common English words that are ignored in a goal. */
export const stop = wordSet(
  'a an and are as at be been being but by can could do does doing done for from has have having how i if in into is it its let like me my need of off on once one only onto or our out over per please should show so some somebody someone something such than that the their them then there these they thing this those to too up use used user using via want wants was we when where which while who will with within without would you your yourself people everybody everyone each every any all no not new own same just also now whenever way possible may many between behind beside before after first last later often soon doesn don isn aren won didn couldn ll ve re get gets getting have help make makes made making write put turn set setup give own whether instead what here',
)
/** Verbs, which say little about a goal. */
export const actionWords = wordSet(
  'add build create implement introduce install configure enable support integrate develop provide start begin run generate publish expose call handle manage keep track work move switch convert change split serve send automatically automatic own',
)
/** Words that apply to every project. */
export const common = wordSet(
  'app application project program tool code file page website web frontend backend feature function system module component button screen data value item list table row column client request name platform repository team company product version simple basic big large small several multiple many few different custom good best public private external internal time live production development local',
)

/** Verbs that remove something. */
export const against = wordSet('remove delete drop disable uninstall deactivate stop revert rid undo')

const TECHNOLOGIES = new Set([...RIVALS.split(/[\s|]+/), ...aliases.keys()])
/** Returns true for the name of a language, framework or tool that decides between guides: `react`, `pg`. */
export const isTechnology = (name: string): boolean => TECHNOLOGIES.has(name.toLowerCase())

/** Returns phrases with their canonical names. */
export function phrases(stem: (word: string) => string): ReadonlyMap<string, string> {
  const all = new Map<string, string>()
  for (const line of SAME.trim().split('\n')) {
    const [name = '', rest = ''] = line.split(': ')
    for (const phrase of [name, ...rest.split(', ')]) {
      const key = phrase
        .split(' ')
        .map((word) => stem(word))
        .join(' ')
      if (key !== '' && !all.has(key)) all.set(key, name)
    }
  }
  return all
}

/** Returns group and side of each technology; technologies of one side go together. */
export function rivals(): ReadonlyMap<string, readonly { readonly group: number; readonly side: number }[]> {
  const all = new Map<string, { group: number; side: number }[]>()
  for (const [group, line] of RIVALS.trim().split('\n').entries())
    for (const [side, names] of line.split(' | ').entries())
      for (const name of names.split(' ')) all.set(name, [...(all.get(name) ?? []), { group, side }])
  return all
}

/** Returns a regular expression for any pattern of a comma-separated list. */
const anyOf = (patterns: string): string => `(?:${patterns.split(', ').join('|')})`

/** Words that make any text a complaint. */
const COMPLAINT =
  /\b(?:(?:ca|does|wo|is)n['’]?t|cannot|(?:does|is) not|not working|fails|failing|crashes|hangs|(?:is|are) (?:\w+ )?(?:broken|flaky|slow|stuck))\b/i

/** Words for a problem that goals use too: "retry failed requests". */
const SYMPTOM = anyOf(
  "not, didn['’]?t, never, unable, fail(?:ed)?, crashed, denied, refused, rejected, forbidden, unauthori[sz]ed, blocked, locked, expired, exceeded, invalid, missing, undefined, unknown, unexpected, obsolete, deprecated, conflicts?, mismatch, too (?:many|few|long|large|big|old|slow), time[sd]? out, out of (?:memory|date), outdated, no space, no such, in use, keeps \\w+ing",
)
/** Words for a problem only at the end of a text, or before a colon: "error tracking" is a goal. */
const LAST_SYMPTOM = anyOf('\\w*error, \\w*exception, fatal, failure, problem, timeout, required, [45]\\d\\d')
const PROBLEM = new RegExp(`\\b(?:${SYMPTOM}\\b|${LAST_SYMPTOM}(?::|\\W*$))`, 'i')

const GOAL_VERB = anyOf(
  'add, alert, allow, block, build, call, configure, create, delete, detect, enable, generate, handle, implement, keep, let, limit, log, make, notify, prevent, protect, publish, redirect, refresh, reject, remove, report, retry, return, run, send, serve, set, show, support, track, use, validate, write',
)
/** A goal begins with a verb, but "build failed" is not a goal. */
export const GOAL = new RegExp(
  `^\\s*(?:how (?:to|(?:do|can) (?:i|we)) )?${GOAL_VERB} (?!(?:failed|error|failure|timed|times)\\W*(?:out\\b|with\\b|in\\b|on\\b|$))`,
  'i',
)

/** Returns whether a text says that something does not work: a guide on its subject need not help. */
export const isComplaint = (text: string): boolean => COMPLAINT.test(text) || (PROBLEM.test(text) && !GOAL.test(text))

/** Each line has short forms and what they stand for; each may be typed for any other. */
const ABBREVIATIONS = `
arg, argument
async, asynchronous
auth, authentication, authenticate
cert, certificate
config, conf, cfg, configuration
conn, connection, connect
creds, credentials
db, database
dep, dependency, dependencies
dev, development
dir, directory, folder
env, environment
gha, github actions
img, image
js, javascript
k8s, kube, kubernetes, kubectl
lib, library
mac, macos, osx
max, maximum
mem, memory
mongo, mongodb
msg, message
npe, null pointer
param, parameter
perm, permission
pg, postgres, postgresql, psql
pkg, package
pr, pull request
prod, production
pw, pwd, password
py, python
repo, repository
rn, react native
ssl, tls
svc, service
tf, terraform
timeout, timed out
ts, typescript
tx, txn, transaction
var, variable
venv, virtualenv, virtual environment
ws, websocket
`
const SYNONYMS = new Map(
  ABBREVIATIONS.trim()
    .split('\n')
    .map((line) => line.split(', '))
    .flatMap((all) => all.map((one) => [one, all.filter((other) => other !== one)] as const)),
)

/** Returns the abbreviations of a word, and what it may stand for. */
export const synonymsOf = (word: string): readonly string[] =>
  SYNONYMS.get(word) ?? SYNONYMS.get(word.replace(/s$/, '')) ?? []
