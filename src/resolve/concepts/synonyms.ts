/** Each line is one concept, with its name first. The lines have general terms, not those of single guides. */
export const SAME = `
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

/** Each line has short forms and what they stand for; each may be typed for any other. */
export const ABBREVIATIONS = `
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
