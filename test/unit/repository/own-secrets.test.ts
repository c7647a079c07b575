import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { removeOwnSecrets } from '../../../src/repository/index.ts'
import { scratch } from '../../support/storage.ts'

function folderWith(t: TestContext, files: Readonly<Record<string, string | Buffer>>): string {
  const root = scratch(t)
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  return root
}

const envFile = (variables: Readonly<Record<string, string>>): string =>
  Object.entries(variables)
    .map((pair) => pair.join('='))
    .join('\n')

test('a secret is removed wherever it stands, also with escapes', (t) => {
  const folder = folderWith(t, {
    '.env': `export DB_PASSWORD='tall"giraffe&(9)'\nMAPS_KEY=4f9c2e7a1b8d\nDATABASE_URL=mysql://app:blue%20heron%21@db/shop`,
  })
  const printed = ['xtall"giraffe&(9)y', String.raw`tall\"giraffe\&\(9\)`, 'tall%22giraffe%26(9)', 'blue+heron!']
  assert.deepEqual(removeOwnSecrets({ printed, fix: { run: 'maps 4f9c2e7a1b8d' }, code: 1 }, folder), {
    value: { printed: ['x<secret>', '<secret>', '<secret>', '<secret>'], fix: { run: 'maps <secret>' }, code: 1 },
    variables: ['DB_PASSWORD', 'DATABASE_URL', 'MAPS_KEY'],
  })
})

test('a part of a secret is removed, and a key whose variable has any name', (t) => {
  const folder = folderWith(t, { '.env': 'DB_PWD=Fish&Chips4Friday\nMIRROR=a52df27e967923cb62fb850c' })
  assert.equal(
    removeOwnSecrets('Chips4Friday: not found; Friday: a52df27e96… is rejected', folder).value,
    '<secret>: not found; Friday: <secret>… is rejected',
  )
})

test('a secret that a program has shortened is removed', (t) => {
  const folder = folderWith(t, { '.env': 'DB_PASSWORD=green-tall-fence-with-gate' })
  assert.equal(
    removeOwnSecrets("login('administrator-o...', 'green-tall-fenc...'); 'green-tall...th-gate' == 1", folder).value,
    "login('administrator-o...', '<secret>'); '<secret>' == 1",
  )
})

test('secrets of npm, of Vault and of the packages of a monorepo are removed', (t) => {
  const [token, id] = ['7c1d90be-22aa-4f31-9b0c-5e8a61d4c377', '0be47a19-63cd-4e02-a5f8-91c2d7b3e640']
  const folder = folderWith(t, {
    '.git/HEAD': '',
    '.npmrc': `registry=https://npm.example.org/\n//npm.example.org/:_authToken=${token}\n`,
    'apps/mail/.env': `VAULT_SECRET_ID=${id}\nAWS_SECRET_ID=prod/mail/smtp`,
  })
  assert.equal(
    removeOwnSecrets(`${token} ${id} prod/mail/smtp https://npm.example.org/`, folder).value,
    '<secret> <secret> prod/mail/smtp https://npm.example.org/',
  )
})

test("secrets in a project's settings are removed", (t) => {
  const secrets = ['Otter&River7', 'green-tall-fence', 'Plum42Garden', 'k7Hq2mZp9xWd', 'Moss 9 Stone', 'Wren_81_nest']
  const folder = folderWith(t, {
    '.git/HEAD': '',
    'config/database.yml': `development:\r\n  password: ${secrets[0]} # local\r\n`,
    'compose.override.yaml': `services:\n  db:\n    environment:\n      - "MYSQL_PASSWORD=${secrets[1]}"\n`,
    'api/pom.xml': '',
    'api/src/main/resources/application-dev.properties': `spring.mail.password = ${secrets[2]}`,
    'config/local.json': `{"maps":{"apiKey":"${secrets[3]}","zoom":3}}`,
    'alembic.ini': `sqlalchemy.url = postgresql://app:${encodeURI(secrets[4] ?? '')}@db/shop`,
    'appsettings.Development.json': `{ "Shop": "Password=${secrets[5]};Server=db;User Id=sa" }`,
  })
  assert.deepEqual(
    removeOwnSecrets(secrets, folder).value,
    secrets.map(() => '<secret>'),
  )
})

test('secrets in XML settings and in the files of tools are removed', (t) => {
  const files = {
    'home/.m2/settings.xml': '<settings><server><password>\n  VALUE\n</password></server></settings>',
    '.mvn/settings.xml': '<?xml version="1.0"?>\n<settings><passphrase>VALUE</passphrase></settings>',
    'src/Shop.Web/Web.config': '<appSettings><add key="Smtp:Password" value="VALUE" /></appSettings>',
    'App.config': '<add name="Shop" connectionString="Server=db;Password=VALUE;User Id=sa"/>',
    'Jobs/app.config': '<setting name="FtpPassword" serializeAs="String">\n<value>VALUE</value></setting>',
    'NuGet.Config': '\ufeff<feed><add key="ClearTextPassword" value="VALUE"/></feed>',
    'src/main/webapp/META-INF/context.xml': '<Resource name="jdbc/shop" auth="Container"\n password="VALUE"/>',
    'src/main/resources/hibernate.cfg.xml': '<property name="connection.password">VALUE</property>',
    'src/Shop.Web/Properties/launchSettings.json': '{ "DB_PASSWORD": "VALUE" }',
    '.streamlit/secrets.toml': 'password = "VALUE"',
    'auth.json': '{ "http-basic": { "repo.example.org": { "password": "VALUE" } } }',
  }
  const secrets = Object.keys(files).map((_, at) => `tall-fence!${at}x`)
  const folder = folderWith(t, {
    ...Object.fromEntries(
      Object.entries(files).map(([name, text], at) => [name, text.replace('VALUE', secrets[at]!)]),
    ),
    '.git/HEAD': '',
    'pom.xml': '',
    'phpunit.xml': '<env name="DB_PASSWORD" value="otter&amp;river"/>',
    'web.config':
      '<a publicKeyToken="b77a5c561934e089"/><remove key="enableSSLProxy"/><password>${env.PW}</password>',
  })
  const { HOME } = process.env
  t.after(() => void (process.env['HOME'] = HOME))
  process.env['HOME'] = join(folder, 'home')
  const kept = ['b77a5c561934e089', 'enableSSLProxy', '${env.PW}', 'Container', 'Smtp:Password', 'jdbc/shop']
  assert.deepEqual(removeOwnSecrets([...secrets, 'otter&river', ...kept], folder).value, [
    ...secrets.map(() => '<secret>'),
    '<secret>',
    ...kept,
  ])
})

test('ids, labels and names of secrets in settings stay', (t) => {
  const settings = {
    tenant: '7c1d90be-22aa-4f31-9b0c-5e8a61d4c377',
    existingSecret: 'shop-db-login',
    credentials: 'env:REGISTRY_LOGIN',
    username: 'shop_dev1',
    password: 'shop_dev1',
    'login.password': 'Enter your password',
  }
  const lines = Object.entries(settings).map(([name, value]) => `${name}: "${value}"`)
  const folder = folderWith(t, {
    'values.yaml': [...lines, 'token: Example42Token', 'command: --auth ${CACHE_PASSWORD:-shop_cache}'].join('\n'),
    'values.example.yaml': 'token: Example42Token',
    'fixtures.json': '{ "password": "Plum42Garden" }',
  })
  const values = [...Object.values(settings), 'Example42Token', '-shop_cache}', 'Plum42Garden']
  assert.deepEqual(removeOwnSecrets(values, folder), { value: values, variables: [] })
})

test('values that an error needs stay', (t) => {
  const variables = {
    POSTGRES_PASSWORD: 'postgres',
    DB_USER: 'shop_dev1',
    DB_PASS: 'shop_dev1',
    API_TOKEN: 'your-token-here',
    JWT_SECRET: 'dev-only-1234',
    JWT_PRIVATE_KEY: 'certs/jwt-private.pem',
    RELEASE_SHA: '4f9c2e7a1b8d4f9c2e7a1b8d',
    SORT_KEY: 'created_at',
    GOOGLE_APPLICATION_CREDENTIALS: './keys/account.json',
    STRIPE_PUBLISHABLE_KEY: 'pk_4f9c2e7a1b8d',
    MAX_TOKENS: '10000000',
    PIN_PASSWORD: '4711',
  }
  const folder = folderWith(t, {
    '.env': envFile(variables),
    '.env.example': 'JWT_SECRET=dev-only-1234',
  })
  const values = Object.values(variables)
  assert.deepEqual(removeOwnSecrets(values, folder), { value: values, variables: [] })
})

test('names, ids and addresses in the variables of builds and projects stay', (t) => {
  const variables = {
    GITHUB_REPOSITORY: 'acme/OpenAPIGeneratorTools',
    CI_COMMIT_BRANCH: 'fix/parseHTMLAttributes',
    CONDA_DEFAULT_ENV: 'py310torch21cu118',
    JPA_DIALECT: 'org.hibernate.dialect.PostgreSQLDialect',
    SYSTEM_JOBID: '12f1170f-54f2-53f3-20dd-22fc7dff55f9',
    GIT_COMMIT: '1ecfd275763eff1d6b4844ea3168962458c9f27a',
    DEPLOYED: '1ecfd275763eff1d6b4844ea3168962458c9f27a',
    CACHE_KEY: 'Linux-python311-4f9c2e7a1b8d',
    ORIGINAL_PWD: '/Users/ana/Projects',
    GOOGLE_CREDENTIALS: String.raw`C:\gcloud\Key`,
    DEPLOY_PRIVATE_KEY: 'keys/id_ed25519',
    SIGNING_SECRET: '$HOME/Signing',
    REGISTRY: 'http://localhost:4873/repository/@acme/',
    PROXY_PASS: 'http://backend:8080',
    OPENAI_API_KEY: 'op://dev/openai/credential',
    DATABASE_URL: 'postgres://shop_dev1:shop_dev1@db/shop',
    GIT_CREDENTIALS: 'github-deploy',
    ACCESS_TOKEN: 'access_token',
    MAIL_PASSWORD: 'EMAIL_HOST_PASSWORD',
    MYSQL_AUTH: 'caching_sha2_password',
    KAFKA_AUTH: 'SCRAM-SHA-256',
    POSTGRES_PASSWORD: '12345678',
  }
  const folder = folderWith(t, { '.env': envFile(variables), '.envrc': 'export GH_TOKEN=`gh auth token`' })
  const values = [...Object.values(variables), 'gh auth token']
  assert.deepEqual(removeOwnSecrets(values, folder), { value: values, variables: [] })
})

test('fields that identify a project, a session or a call stay', (t) => {
  const name = 'web-shop'
  const folder = folderWith(t, { '.env': `DB_PASSWORD=${name}` })
  const fields = { id: name, project: `github.com/acme/${name}`, cwd: `/${name}`, transcript_path: `/${name}/1` }
  assert.deepEqual(removeOwnSecrets({ ...fields, error: name }, folder).value, { ...fields, error: '<secret>' })
})

test('the rest of a longer password is removed too, because patterns stop at the mark', (t) => {
  const folder = folderWith(t, { '.env': 'DATABASE_URL=postgres://app:Summer2024@db/shop?owner=ana@acme' })
  assert.deepEqual(
    removeOwnSecrets(['password=Summer2024!Prod9 is wrong', 's3://Summer2024:other@host', '(Summer2024).'], folder)
      .value,
    ['password=<secret> is wrong', 's3://<secret>@host', '(<secret>).'],
  )
})

test('a secret of many symbols and a word of megabytes do not overflow the stack', (t) => {
  const secret = '密码'.repeat(1_990)
  const word = 'a1'.repeat(4_000_000)
  const folder = folderWith(t, { '.env': `DB_PASSWORD=${secret}` })
  assert.ok(removeOwnSecrets(`${secret} ${word}`, folder).value === `<secret> ${word}`)
})

test('files are read up to the root of the repository and one folder down, in any encoding', (t) => {
  const root = folderWith(t, {
    '.env': 'A_TOKEN=outside-the-clone',
    'shop/.git/HEAD': '',
    'shop/.env.local': Buffer.from('\ufeffB_TOKEN=in-the-root\r\n', 'utf16le'),
    'shop/api/deploy/prod.env': 'C_TOKEN=in-the-root-and-more',
  })
  const values = ['outside-the-clone', 'in-the-root', 'in-the-root-and-more']
  assert.deepEqual(removeOwnSecrets(values, join(root, 'shop/api')).value, [values[0], '<secret>', '<secret>'])
})

test('variables of the process count, even if .env is a pipe or a folder', (t) => {
  const folder = folderWith(t, { '.env.d/file': '' })
  if (process.platform !== 'win32') execFileSync('mkfifo', [join(folder, '.env')])
  process.env['SHOP_API_KEY'] = 'purple-monkey-dishwasher'
  t.after(() => delete process.env['SHOP_API_KEY'])
  assert.equal(removeOwnSecrets('got purple-monkey-dishwasher', folder).value, 'got <secret>')
})

test("a home folder in an unusual place is replaced if it has the user's name", (t) => {
  const { env } = process
  t.after(() => void (process.env = env))
  const cleaned = (HOME: string, text: string): string => {
    process.env = { HOME, USER: 'ana' }
    return removeOwnSecrets(text, scratch(t)).value
  }
  assert.equal(cleaned('/nfs/u/ana', "open '/nfs/u/ana/a.js' in /nfs/u/ana."), "open '~/a.js' in ~.")
  assert.equal(cleaned('/home/CORP/ana', 'file:///home/CORP/ana/a.js'), 'file://~/a.js')
  assert.equal(cleaned('/u/ana', '/u/anatol/a /mnt/u/ana/a'), '/u/anatol/a /mnt/u/ana/a')
  assert.equal(cleaned('/var/www', '/var/www/a.php'), '/var/www/a.php')
})

test('secrets of charts and of Ansible are removed, also in Base64', (t) => {
  const folder = folderWith(t, {
    '.git/HEAD': '',
    'charts/shop/values.yaml': 'db:\n  password: walnut-tree',
    'group_vars/all.yml': 'db_password: pecan-tree',
  })
  const printed = `a:walnut-tree b:pecan-tree db: ${btoa('walnut-tree')}`
  assert.equal(removeOwnSecrets(printed, folder).value, 'a:<secret> b:<secret> db: <secret>')
})
