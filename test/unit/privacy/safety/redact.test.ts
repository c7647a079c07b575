import assert from 'node:assert/strict'
import { generateKeyPairSync } from 'node:crypto'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { holdsSecret, redact, redactDeep, withoutKeys } from '../../../../src/privacy/safety/index.ts'

// Written in two halves, so that secret scanners do not report this file.
const planted: Readonly<Record<string, string>> = {
  github: `ghp_${'a1B2'.repeat(9)}`,
  'github fine-grained': `github_pat_${'a1B2c3'.repeat(8)}`,
  gitlab: `glpat-${'x9Y8'.repeat(5)}`,
  npm: `npm_${'a1B2'.repeat(9)}`,
  openai: `sk-proj-${'a1B2'.repeat(10)}`,
  anthropic: `sk-ant-api03-${'a1B2'.repeat(10)}`,
  stripe: `sk_live_${'a1B2'.repeat(6)}`,
  aws: `AKIA${'A1B2'.repeat(4)}`,
  google: `AIza${'a1B2_'.repeat(7)}`,
  slack: ['xoxb', '1234567890', 'abcdEFGH'].join('-'),
  sendgrid: `SG.${'a1B2'.repeat(5)}.${'c3D4'.repeat(10)}`,
  huggingface: `hf_${'a1B2'.repeat(8)}`,
  jwt: ['eyJhbGciOiJIUzI1NiJ9', 'eyJzdWIiOiIxIn0', 'c2lnbmF0dXJl'].join('.'),
  key: `-----BEGIN RSA PRIVATE KEY-----\n${'MIIEabc/+=\n'.repeat(5)}-----END RSA PRIVATE KEY-----`,
}

for (const [name, secret] of Object.entries(planted)) {
  test(`removes ${name}`, () => {
    const { text, found } = redact(`before ${secret} after`)
    assert.ok(!text.includes(secret.slice(8)), text)
    assert.ok(text.startsWith('before ') && text.endsWith(' after'), text)
    assert.equal(found.length, 1)
  })
}

const pairs: readonly (readonly [string, string])[] = [
  ['postgres://shop:hunter22@db.example:5432/shop', 'postgres://<credentials>@db.example:5432/shop'],
  ['smtp://ana@shop.example:hunter22@mail.example:587', 'smtp://<credentials>@mail.example:587'],
  ['smtp://<credentials>@shop.example:hunter22@mail.example', 'smtp://<credentials>@mail.example'],
  ['https://ana@shop.example:hun/ter22@pypi.example/a', 'https://<credentials>@pypi.example/a'],
  ['http://ana:hun+ter/22@proxy.example:8080', 'http://<credentials>@proxy.example:8080'],
  ['GET https://npm.fury.io/a1B2a1B2a1B2a1B2/shop/ui', 'GET https://npm.fury.io/<token>/shop/ui'],
  ['https://dl.cloudsmith.io/public/shop/ui', 'https://dl.cloudsmith.io/public/shop/ui'],
  ['http://localhost:PORT/node_modules/@shop/ui@1.2.3', 'http://localhost:PORT/node_modules/@shop/ui@1.2.3'],
  ['GET /users?email=ana%2Bx%40shop.example&a=1', 'GET /users?email=<email>&a=1'],
  ['GET /%40shop/ui.js', 'GET /%40shop/ui.js'],
  ['dotnet nuget add source x -u ana -p hunter22', 'dotnet nuget add source x -u ana -p <secret>'],
  ['vault operator unseal hunter22', 'vault operator unseal <secret>'],
  ['Authorization: Bearer abcDEF123456', 'Authorization: Bearer <secret>'],
  ['DB_PASSWORD=hunter22 node a.js', 'DB_PASSWORD=<secret> node a.js'],
  ['{"apiKey": "abc123def", "port": 5432}', '{"apiKey": "<secret>", "port": 5432}'],
  ["client_secret: 'abc123def'", "client_secret: '<secret>'"],
  ['//registry.example/:_authToken=abc123def456', '//registry.example/:_authToken=<secret>'],
  ['curl --token abc123def x', 'curl --token <secret> x'],
  ['mail ana@shop.example now', 'mail <email> now'],
  ['mail ana@openssh.com now', 'mail <email> now'],
  ['at /home/ana/work/a.js:1:2', 'at ~/work/a.js:1:2'],
  ['/mnt/c/Users/annika/x.js and /c/Users/annika/x.js', '~/x.js and ~/x.js'],
  ['/cygdrive/c/Users/annika/x.js /usr/home/annika/x.js', '~/x.js ~/x.js'],
  ['C:\\Documents and Settings\\annika\\x.js', '~\\x.js'],
  ['C:\\Users\\annika berg\\x.js, /Users/annika berg/x.js', '~\\x.js, ~/x.js'],
  ['C:/Users/annika/x.js: not found', '~/x.js: not found'],
  [
    '..\\..\\Users\\annika\\AppData\\Local\\a.py:3 ../Users/list/a.js',
    '~\\AppData\\Local\\a.py:3 ../Users/list/a.js',
  ],
  ["No such file: '/tmp/pytest-of-annika/pytest-0/a.csv'", "No such file: '/tmp/pytest-of-user/pytest-0/a.csv'"],
  ['/home/ana is full, see /home/ana for it', '~ is full, see ~ for it'],
  ['at /Users/mike/dev/a.js', 'at ~/dev/a.js'],
  ['at file:///home/ana/a.mjs', 'at file://~/a.mjs'],
  ['open C:\\Users\\Mike\\dev\\a.js', 'open ~\\dev\\a.js'],
  ['cd /root', 'cd ~'],
  ['Set-Cookie: sid=abc; Path=/', 'Set-Cookie: <secret>'],
  ['getaddrinfo ENOTFOUND db1.prod.corp', 'getaddrinfo ENOTFOUND <host>'],
  ['connect to build-07.eu.lan port 22', 'connect to <host> port 22'],
  ['http://wiki.intra/page', 'http://<host>/page'],
  [String.raw`"refused:\neyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.c2ln\nend"`, String.raw`"refused:\n<jwt>\nend"`],
  [String.raw`"refused:\npul-${'0123456789abcdef0a1b'.repeat(2)}\nend"`, String.raw`"refused:\n<token>\nend"`],
  [`GET /bot123456789:AA${'x1'.repeat(16)}/getMe`, 'GET /bot<token>/getMe'],
  ['postgres://app:<secret>@db/shop', 'postgres://<credentials>@db/shop'],
  [String.raw`"refused:\t123456789:AA${'x1'.repeat(16)}"`, String.raw`"refused:\t<token>"`],
  [String.raw`"refused:\r\nBasic Ym9iOmh1bnRlcjI="`, String.raw`"refused:\r\nBasic <secret>"`],
  [String.raw`password="abc\" token="hunter2x"`, 'password="<secret>" token="<secret>"'],
  [
    String.raw`max_tokens=\"4096\" credentials=\"include\" token=\"4096\"`,
    String.raw`max_tokens=\"4096\" credentials=\"include\" token=\"<secret>\"`,
  ],
  [String.raw`{"password": "h\"unter2x", "a": 1}`, '{"password": "<secret>", "a": 1}'],
  [String.raw`{"password": "hunter2x\\", "a": 1}`, '{"password": "<secret>", "a": 1}'],
  ['gpg --passphrase "correct horse battery" -d "a b"', 'gpg --passphrase "<secret>" -d "a b"'],
  ["curl -u 'bob:abcd efgh ijkl' 'a b'", "curl -u 'bob:<secret>' 'a b'"],
  [String.raw`"db?user\u003dapp\u0026password\u003dhunter2x\u0026ssl"`, '"db?user=app&password=<secret>&ssl"'],
  [String.raw`/maps?q=a\u0026key=a8Fk3Lq9Zx7Pw2Rt`, '/maps?q=a&key=<secret>'],
  [String.raw`password\\u003d\\u0027hunter2x\\u0027`, "password='<secret>'"],
  ['a\\u003db\n\\u003Cpassword\\u003Ehunter2x\\u003C/password\\u003E', 'a\\u003db\n<password><secret></password>'],
  [String.raw`"bad: password=\"hunter2x\" in line 1"`, String.raw`"bad: password=\"<secret>\" in line 1"`],
  [String.raw`"refused:\nhf_${'a1'.repeat(12)}"`, String.raw`"refused:\n<token>"`],
  [String.raw`mysql:\/\/app:hunter2x@db\/shop`, String.raw`mysql:\/\/<credentials>@db\/shop`],
  ['psql: could not connect to server: pg.home.arpa:5432', 'psql: could not connect to server: <host>:5432'],
  ['ping: nas.local: Name or service not known', 'ping: <host>: Name or service not known'],
  ['ssh nas.local', 'ssh <host>'],
  ['https://git.acme.internal:8443/a.git', 'https://<host>:8443/a.git'],
  ['ip-10-2-3-4.ec2.internal is not ready', '<host> is not ready'],
  ['dial tcp: lookup orders.shop.svc.cluster.local: no such host', 'dial tcp: lookup <host>: no such host'],
  ['http://orders.shop.svc:8080/x', 'http://<host>:8080/x'],
  ['GET http://10.20.30.40:3000/ 502', 'GET http://<host>:3000/ 502'],
  ['\\\\files01\\share\\a.txt', '\\\\<host>\\share\\a.txt'],
  ['curl -u ana:hunter2x https://a.example/', 'curl -u ana:<secret> https://a.example/'],
  ['mysql -u root -phunter22 shop', 'mysql -u root -p<secret> shop'],
  ["sshpass -p '$ecret' ssh x", "sshpass -p '<secret>' ssh x"],
  ['sshpass -p HUNTER ssh x', 'sshpass -p <secret> ssh x'],
  ["mysql -p'cut off", "mysql -p'<secret>'"],
  ['sshpass -p hunter22 ssh a@b.example', 'sshpass -p <secret> ssh <user>@<host>'],
  ['ssh -p 2222 -A ana@b.example ls', 'ssh -p 2222 -A <user>@<host> ls'],
  ['scp a.txt ana@build.shop.example:/srv', 'scp a.txt <user>@<host>:/srv'],
  ['ssh-keygen -C ana@shop.example', 'ssh-keygen -C <email>'],
  ['db:\n  user: app\n  password: hunter\n  port: 5432', 'db:\n  user: app\n  password: <secret>\n  port: 5432'],
  ['-  password: hunter\n+  password: gatherer', '-  password: <secret>\n+  password: <secret>'],
  ['machine git.example login ana password hunter22', 'machine git.example login ana password <secret>'],
  ['docker login -u ana -p hunter22 r.example', 'docker login -u ana -p <secret> r.example'],
  ['db_password       = "hunter22"', 'db_password       = "<secret>"'],
  ['api_key: str | None = "hunter22"', 'api_key: str | None = "<secret>"'],
  ['SECRET = b"hunter22"', 'SECRET = b"<secret>"'],
  ['credentials = Credentials(token="hunter22")', 'credentials = Credentials(token="<secret>")'],
  ['db:\n  POSTGRES_PASSWORD: hunter\n', 'db:\n  POSTGRES_PASSWORD: <secret>\n'],
  ['DB_PASSWORD=h&u)n;t}er\nPORT=1', 'DB_PASSWORD=<secret>\nPORT=1'],
  ['DB_PASSWORD=\nAPI_KEY=hunter22', 'DB_PASSWORD=\nAPI_KEY=<secret>'],
  ['export TOKEN=hunter22; npm test', 'export TOKEN=<secret>; npm test'],
  ['password = Summer(2020)', 'password = <secret>'],
  ['password: mySuperSecret, user: ana', 'password: <secret>, user: ana'],
  ['WORKDIR /home/ana/app', 'WORKDIR ~/app'],
  ['https://ana:${TOKEN}@a.example', 'https://<credentials>@a.example'],
  ['UID=ana;PWD=hunter22;', 'UID=ana;PWD=<secret>;'],
  [['PRIVATEAI=A1B2C3D4E5F6G7H8', 'I9J0KLMNOPQRSTUV'].join(''), 'PRIVATEAI=<token>'],
  ["'set-cookie': [ 'sid=abc; Path=/' ]", "'set-cookie': [ '<secret>' ]"],
  ['GET / HTTP/1.1\\r\\nCookie: sid=abc', 'GET / HTTP/1.1\\r\\nCookie: <secret>'],
  ['curl -b "sid=abc" a.example', 'curl -b "<secret>" a.example'],
  [`https://mainnet.infura.io/v3/${'a1b2'.repeat(8)}`, 'https://mainnet.infura.io/v3/<token>'],
  ['password: hunter22 user = "ana"', 'password: <secret> user = "ana"'],
  ['TOKEN := hunter', 'TOKEN := <secret>'],
  ['const token = `hunter`', 'const token = <secret>'],
]
for (const [before, after] of pairs)
  test(`redacts ${JSON.stringify(before)}`, () => assert.equal(redact(before).text, after))

test('finds the name of a secret in any case, and in the plural', () => {
  const names = ['password', 'secret', 'token', 'api_key', 'private-key', 'credential', 'psk', 'session_id']
  for (const name of names.flatMap((one) => [one, `${one}s`, `shop_${one}s`]))
    for (const written of [name, name.toUpperCase(), name.replaceAll(/\b\w/g, (first) => first.toUpperCase())])
      assert.equal(redact(`${written}=hunter22`).text, `${written}=<secret>`)
})

const commands = [
  "mysqldump -uroot -p'hunter2 x' shop",
  'redis-cli -a hunter2x ping',
  'mongosh -u admin -p hunter2x',
  'sqlcmd -S db -U sa -P hunter2x!',
  'az login --service-principal -u abc -p hunter2x~abc --tenant t',
  'npm config set //registry.example/:_authToken hunter2x',
  'git config user.password hunter2x',
  'aws configure set aws_secret_access_key hunter2x',
  'openssl pkcs12 -export -passout pass:hunter2x -in a.pem',
  'keytool -list -storepass hunter2x -keystore a.jks',
  'echo hunter2x | sudo -S apt update',
  'echo hunter2x | docker login -u ana --password-stdin',
  'psql -c "ALTER USER postgres PASSWORD \'hunter2x\'"',
  'mysql -e "CREATE USER a IDENTIFIED BY \'hunter2x\'"',
  'kubectl create secret generic db --from-literal=pw=hunter2x',
  'htpasswd -b .htpasswd ana hunter2x',
  'zip -P hunter2x a.zip a',
  'ldapsearch -D cn=admin -w hunter2x',
  'gh secret set DB --body hunter2x',
  'vault login hunter2x',
  'cargo login hunter2x',
  'cargo login --registry shop "Bearer hunter2x"',
  'yarn config set -H npmAuthIdent ana:hunter2x',
  'npmAuthIdent: "ana:hunter2x"',
  'YARN_NPM_AUTH_IDENT=ana:hunter2x yarn',
  'export DB_PASS=hunter2x',
  'docker run -e SA_PW=hunter2x img',
  'twine upload -u ana -p hunter2x dist/*',
  'smbclient //h/s -U ana%hunter2x',
  'sqlplus scott/hunter2x@db',
  'dotnet user-secrets set Db:Password hunter2x',
  'dotnet nuget push a.nupkg -k hunter2x',
  'composer config http-basic.repo.example.com ana hunter2x',
  'poetry config pypi-token.pypi hunter2x',
  'poetry config http-basic.acme ana hunter2x',
  'bundle config gems.example.com ana:hunter2x',
  'ngrok config add-authtoken hunter2x',
  'rabbitmqctl add_user ana hunter2x',
  'echo "ana:hunter2x" | chpasswd',
  'mosquitto_pub -u ana -P hunter2x -t a',
  '7z x -phunter2x a.7z',
  'redis-server --requirepass hunter2x',
  'ConvertTo-SecureString "hunter2x" -AsPlainText',
  'setx API_KEY "hunter2x"',
]
test('removes a password that only its place in a command shows', () => {
  for (const command of commands) assert.match(redact(command).text, /^(?!.*hunter).*<secret>/)
})

/** Settings with `…` in place of the secret. */
const settings = [
  "SECRET_KEY = '…'",
  'secret_key_base: …',
  'smtp_pass=…',
  'DB_PASSWORD: ${DB_PASSWORD:-…}',
  '<password>…</password>',
  '<add key="ClearTextPassword" value="…" />',
  '- name: DB_PASSWORD\n  value: …',
  '{"name":"DB_PASSWORD","value":"…"}',
  'ENV DB_PASSWORD …',
  '{\\"password\\":\\"…\\"}',
  'os.environ["SHOP_API_KEY"] = "…"',
  'storePassword "…"',
]
test('removes a password from the formats of settings, and nothing else', () => {
  for (const form of settings) assert.equal(redact(form.replace('…', 'hunter22')).text, form.replace('…', '<secret>'))
})

const ambiguous = [
  'STRIPE_KEY=…',
  'APP_KEY=base64:…',
  'DB_PASSWORD_PROD=…',
  '{"auth":"…"}',
  "define('AUTH_SALT', '…');",
  "process.env.JWT_SECRET || '…'",
  'https://a.example/map?key=…&zoom=1',
  'Incorrect API key provided: …',
  "Access denied with password '…'",
  'props.put("token", "…")',
]
test('removes a value after an ambiguous name only if it looks generated', () => {
  for (const form of ambiguous) {
    assert.equal(redact(form.replace('…', 'Xk29fq7LmZ04pw')).text, form.replace('…', '<secret>'))
    assert.deepEqual(redact(form.replace('…', 'Base64UrlEncoder')).found, [])
  }
})

test('removes a password with characters that were not encoded from the address of a database', () => {
  for (const password of ['hun@ter', 'hun/ter'])
    assert.equal(redact(`postgres://ana:${password}@db/shop`).text, 'postgres://<credentials>@db/shop')
  assert.equal(redact('ana:hunter@tcp(db:3306)/shop').text, '<credentials>@tcp(db:3306)/shop')
})

const kept = [
  'npm config set //registry.example/:_authToken TOKEN',
  'npm config set registry https://registry.example',
  'echo "$TOKEN" | docker login -u ana --password-stdin',
  'keytool -list -storepass changeit -cacerts',
  'Run vault login again',
  'Run cargo login --registry shop2 again',
  'cargo login 2>/dev/null',
  'npmAuthIdent: "${NPM_USER}:${NPM_PASSWORD}"',
  'NUM_PASS=120 mysql -u root -p shop',
  'PROXY_PASS=http://app:3000',
  'SyntaxError: Unexpected token } in JSON at position 7',
  "error TS2307: Cannot find module 'tokens' or its corresponding type declarations.",
  'Error: connect ECONNREFUSED 127.0.0.1:5432',
  'npm error code E401',
  'npm error Unable to authenticate, your authentication token seems to be invalid.',
  'FATAL:  password authentication failed for user "shop"',
  'git@github.com: Permission denied (publickey).',
  'ssh://git@github.com/a/b.git',
  'ssh -o KexAlgorithms=+curve25519-sha256@libssh.org -c aes128-gcm@openssh.com build',
  'Their offer: hmac-sha2-256-etm@openssh.com,umac-128@openssh.com',
  'this@MainActivity.finish()',
  '{closure@lib.rs:15:9} render@cart.test.tsx:12:3',
  'ms@99.0.0 @types/node@24.1.0 a@b.js',
  'src/home/page.ts /srv/app/root/x',
  'expected token: identifier',
  'password: string',
  'class Login:\n    password: bytes',
  'create({\n  email,\n  password: hashed\n})',
  '+  email,\n+  password: hashed\n+})',
  'git clone git@gitlab.shop.example:team/a.git',
  'API_KEY is required',
  'Error: connect ECONNREFUSED localhost:5432',
  'http://host.docker.internal:3000/ and http://metadata.google.internal/',
  'kubernetes.default.svc.cluster.local',
  'http://redis:6379 http://api:3000 https://github.com/a/b.git https://example.com/a',
  'inet 10.20.30.40/24, gateway 192.168.1.1',
  'http://192.168.49.2:30080/ http://172.17.0.1/',
  'node:internal/modules/cjs/loader:1228',
  'package jdk.internal.misc does not exist, nor does sun.internal',
  'read .env.local, settings.local.json and ~/.local/share/x',
  'docker run -u 1000:1000 x, chown -R ana:ana .',
  'Service.svc does not exist',
  'pip install tiktoken==0.12.0',
  '"jsonwebtoken": "^9.0.2"',
  'max_tokens: 200000 > 64000, which is the maximum',
  'use crate::credentials::{Key, is_set};',
  'const token = await getToken(user)',
  'let api_key = read_variable("SHOP_KEY");',
  'refreshToken: tokens.refreshToken,',
  "fetch(url, { credentials: 'include' })",
  'NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}',
  'docker login --password ${{ secrets.REGISTRY }}',
  'password: "{{ .Values.db.password }}"',
  'export GITHUB_TOKEN=$(gh auth token)',
  'apiKey := os.Getenv("SHOP_KEY")',
  "'secret' => env('STRIPE_SECRET'),",
  'token = parts[1]',
  'const token = header && header.slice(7)',
  'client = OpenAI(api_key=api_key)',
  'REDIS_PASSWORD=\nREDIS_PORT=6379',
  'deploy.sh: line 3: GITHUB_TOKEN: unbound variable',
  'pip install -U git+https://github.com/a/b.git',
  'date -u +%H:%M:%S',
  'WORKDIR /home/node/app',
  'eval "$(/home/linuxbrew/.linuxbrew/bin/brew shellenv)"',
  'docker run -v ~/.m2:/root/.m2 maven',
  'RUN --mount=type=cache,target=/root/.cache/pip pip install .',
  'docker build --secret id=npmrc,src=.npmrc .',
  'git clone https://gitlab-ci-token:${CI_JOB_TOKEN}@gitlab.com/a/b.git',
  'GOOGLE_APPLICATION_CREDENTIALS=/etc/keys/shop.json',
  'git clone https://gitlab-ci-token:$CI_JOB_TOKEN@gitlab.com/a/b.git',
  'PWD=/srv/shop',
  '$token = Password::createToken($user);',
  'TOKEN=<secret>)',
  'POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set it in .env}',
  'spring.datasource.password=${DB_PASSWORD:}',
  '<password>${env.GITHUB_TOKEN}</password>',
  'Newtonsoft.Json, Version=13.0.0.0, PublicKeyToken=30ad4fe6b2a6aeed',
  'GPG_KEY=3B4FE6ACC0B21F32 NO_PUBKEY 3B4FE6ACC0B21F32',
  'Cache not found for input keys: Linux-node-9f8e7d6c5b4a39281706',
  'http://localhost:5173/@vite/client',
  'postgres://${DB_USER}:${DB_PASS}@db/shop',
  "Property 'password' does not exist on type '{ token: string; }'.",
  '\\\\?\\C:\\tmp',
]
for (const line of kept)
  test(`keeps ${JSON.stringify(line)}`, () => assert.deepEqual(redact(line), { text: line, found: [] }))

test('redacting twice changes nothing more', async () => {
  const piece = fc.oneof(
    fc.constantFrom(
      ...Object.values(planted),
      ...pairs.map(([before]) => before),
      ...commands,
      ...kept,
      ...[...settings, ...ambiguous].map((form) => form.replace('…', 'Xk29fq7LmZ04pw')),
    ),
    fc.string({ maxLength: 20 }),
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 8 }), (pieces) => {
      const once = redact(pieces.join(' ')).text
      assert.equal(redact(once).text, once)
    }),
  )
})

test('`redactDeep` reaches every string, and replaces secret fields of any type', () => {
  const value = {
    title: 'x',
    nested: [{ password: 'plain words', log: `seen ${planted['github']}` }],
    n: 1,
    none: null,
  }
  const { value: out, found } = redactDeep(value)
  assert.deepEqual(out, { title: 'x', nested: [{ password: '<secret>', log: 'seen <token>' }], n: 1, none: null })
  assert.deepEqual(found, [
    { kind: 'field', count: 1 },
    { kind: 'token', count: 1 },
  ])
  assert.equal(value.nested[0]?.password, 'plain words')
})

test('a coloured token is found, and the colour is removed', () => {
  assert.equal(redact(`\u001b[31m${planted['github']}\u001b[0m`).text, '<token>')
})

test('an address, a home directory or a host name alone is private, not secret', () => {
  assert.equal(holdsSecret(redact('mail ana@shop.example from /home/ana on db.corp').found), false)
  assert.equal(holdsSecret(redact(`at /home/ana: ${planted['npm']}`).found), true)
})

test('a log keeps addresses, folders and host names, and loses keys', () => {
  const line = 'memory: postgres://mia:sesame-4711@10.0.0.2:5432/x and /home/mia/api.key cannot be read'
  const kept = withoutKeys(line)
  assert.ok(!kept.includes('sesame-4711'), kept)
  assert.ok(kept.includes('10.0.0.2:5432') && kept.includes('/home/mia/api.key'), kept)
})

test('a backslash in a Windows path is no escape before a token', () => {
  const name = 'tsk-long-name-of-a-folder-2024'
  for (const folder of ['C:', String.raw`C:\a`, String.raw`C:\Program Files\a`, '..', String.raw`\\host\share`]) {
    const path = `${folder}\\${name}\\main.c`
    for (const text of [path, JSON.stringify(path)]) assert.ok(redact(text).text.includes(name), text)
  }
  for (const key of [
    'aB3'.repeat(16),
    `proj-${'aB3-'.repeat(12)}x`,
    'a1'.repeat(16),
    `or-v1-${'a1'.repeat(32)}`,
    '0b1c2d3e-4f5a-6b7c-8d9e-0f1a2b3c4d5e',
  ])
    assert.equal(redact(String.raw`C:\\a\nsk-${key}`).text, String.raw`C:\\a\n<token>`)
})

test('quoted secrets are redacted alike in text that was JSON-escaped up to three times', () => {
  for (let text of [
    '{"password":"hunter2x","user":"ana"}',
    '{"password": "correct horse"}',
    '{"cookie":"sid=abcdef123"}',
    'password="hunter2x" failed',
    'login --password "hunter two"',
    'curl -u "ana:hunter2x"',
    'password="$PASSWORD" failed',
  ]) {
    let expected = redact(text).text
    for (let depth = 1; depth <= 3; depth++) {
      text = JSON.stringify(text)
      expected = JSON.stringify(expected)
      assert.equal(redact(text).text, expected)
      assert.equal(redact(expected).text, expected)
    }
  }
})

test('between escaped quotes, a command that fetches a secret and a token of a parser are kept', () => {
  for (const text of [
    String.raw`sh -c "mysql --password=\"$(cat /run/pw)\""`,
    String.raw`unexpected token: \"import\"`,
  ])
    assert.equal(redact(text).text, text)
  assert.doesNotMatch(redact(String.raw`TOKEN=\"$(echo hunter2x)\"`).text, /hunter/)
})

test('a home folder of Windows is redacted when it was escaped twice', () => {
  assert.equal(redact(String.raw`C:\\\\Users\\\\ana\\\\shop`).text, String.raw`~\\\\shop`)
})

test('a quoted command that fetches a secret is kept, unless it may hold one', () => {
  for (const text of ['TOKEN="$(cat f)"', 'export GH_TOKEN="$(gh auth token)"', 'shop --password "$(cat ~/.pw)"'])
    assert.equal(redact(text).text, text)
  for (const value of [
    '$(echo hunter2x)',
    '$(/bin/echo hunter2x)',
    '$(hunter2x)',
    '$(mkpasswd hunter2x)',
    '$(cat f)hunter2x',
    '$(login --password hunter2x)',
  ])
    assert.doesNotMatch(redact(`TOKEN="${value}"`).text, /hunter/, value)
  assert.doesNotMatch(redact("TOKEN='$(my hunter2x)'").text, /hunter/)
})

test('a password is redacted after a translated name or colon', () => {
  const forms = [
    'password：%',
    'accessToken：%',
    'password: « % »',
    '用户：root，密码：%，端口：3306',
    'Пароль: %',
    'DB_SENHA=%',
    '{"contraseña": "%"}',
    'mot de passe\u00a0: «\u00a0%\u00a0»',
    'Kennwort: „%“',
  ]
  for (const form of forms) {
    const redacted = form.replace('%', '<secret>')
    assert.equal(redact(form.replace('%', 'Winter#24')).text, redacted)
    assert.equal(redact(redacted).text, redacted)
  }
})

test('messages and code after a translated name stay', () => {
  const texts = [
    'Passwort: su: Fehler bei der Authentifizierung',
    'Passwort: python3: Befehl nicht gefunden',
    'Passwort: /usr/bin/python3 fehlt',
    '密码：至少8个字符',
    'Last change of senha: 2026-03-01',
    'senha = hashlib.sha256(texto)',
    'senha=$SENHA_2',
    'Contraseña:\nora12345 no responde',
  ]
  for (const text of texts) assert.equal(redact(text).text, text)
})

test('a private key is removed if its start is cut off, or if its lines are in reverse order', () => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const lines = privateKey.export({ type: 'sec1', format: 'pem' }).trim().split('\n')
  const error = 'Error: SignatureVerificationFailed in /srv/Shop/Billing/Signer'
  for (const shown of [lines.slice(1), lines.toReversed()]) {
    const { text } = redact([error, ...shown].map((line) => `web-1 | ${line}`).join('\n'))
    assert.ok(text.includes(error), text)
    for (const row of lines.slice(1, -1)) assert.ok(!text.includes(row.slice(0, 12)), text)
    assert.equal(redact(text).text, text)
  }
})

test('a password in a call of Python or Java is removed, and other arguments stay', () => {
  const calls = [
    'smtp.login("carla", "PW")',
    "requests.get(url, auth=('carla', 'PW'))",
    'HTTPBasicAuth(user, "PW")',
    'os.environ.get("DB_PASSWORD", "PW")',
    'props.setProperty("db.password", "PW");',
    'DriverManager.getConnection(url, "app", "PW");',
    'db.pass=PW',
  ]
  for (const call of calls)
    assert.equal(redact(call.replace('PW', 'blue-otter-77')).text, call.replace('PW', '<secret>'))
  const others = [
    'smtp.login(user, password)',
    'os.environ.get("DB_PASSWORD", "")',
    'os.getenv("PWD", "/tmp")',
    'texts.getProperty("password", "Too short for us");',
    'props.setProperty("user", "carla");',
  ]
  for (const text of others) assert.equal(redact(text).text, text)
})

test('removes passwords of Ansible, Helm and Terraform, and that of a shortened URL', () => {
  for (const form of [
    'ansible-playbook site.yml -e ansible_become_pass=§',
    'web1 ansible_ssh_pass=§ ansible_port=22',
    'helm template chart --set smtp.pw=§',
    'variable "db_password" {\n  type    = string\n  default = "§"\n}',
    '│   on main.tf line 2, in variable "api_key":\n│    2:   default = "§"',
  ])
    assert.equal(redact(form.replace('§', 'walnut')).text, form.replace('§', '<secret>'))
  assert.equal(redact("expected 'postgres://shop:waln…' to be").text, "expected 'postgres://<credentials>…' to be")
  for (const text of [
    'apt-get install sshpass=1.09-1',
    "expected 'http://localhost:30…' to be",
    'variable "db_password" {}\nvariable "region" {\n  default = "eu-west-1"\n}',
  ])
    assert.equal(redact(text).text, text)
})
