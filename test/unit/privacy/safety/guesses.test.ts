import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../../../../src/common/index.ts'
import { draftItem } from '../../../../src/knowledge/items/index.ts'
import { redactedInput } from '../../../../src/resolve/index.ts'
import { redact, redactFix, redactOutput } from '../../../../src/privacy/safety/index.ts'
import { fixtures } from '../../../support/resolve-fixtures.ts'
import { bandOf } from '../../../support/shared-fix.ts'

const GENERATED = 'q7Zk2^Lm9Xw&R4tY'
const KEY = 'q7Zk2Lm9XwR4tYb8Vc3Nd6Hs'
const CHOSEN = 'walnut7harbor'
const HEXADECIMAL = '9c1d2e4b54c0f9a7b6c5d4e3f2a103fa'

/** Output with `§` in place of a secret that no rule for names finds. */
const OUTPUTS: Readonly<Record<string, readonly string[]>> = {
  [GENERATED]: [
    "KeyError: '§'",
    "#0 /srv/shop/db.php(9): open('db', 'shop', '§')",
    'unterminated quoted value "§',
    "E       AssertionError: assert '...§' == 'test'",
    '+ deploy -Dlogin=§ --verbose',
  ],
  [KEY]: [
    'Get "https://rates.example.com/v3/§/latest": EOF',
    '401 for url: https://api.example.com/now?q=Oslo&id2=§',
  ],
  'Walnut2026!': ['error: invalid literal source §, expected key=value'],
  'Waln0t@26': ["+ '[' -z § ']'"],
  'kymvo4-Qatbes-rinwuz': ['+ echo §'],
  [CHOSEN]: [
    "[SQL: INSERT INTO users (name, password) VALUES (?, ?)]\n[parameters: ('kim', '§')]",
    '│ user │ password │\n├──────┼──────────┤\n│ kim  │ § │',
    'LINE 1: CREATE USER shop WITH PASSWORD "§";',
    '  3 |   pass: §',
    '    db = pymysql.connect("db", "shop", "§")',
    'dial tcp: address default:§@127.0.0.1:6379: too many colons in address',
    'Server=db;Pwd=Salt&§;',
    'level,message\nerror,"{""password"": ""§""}"',
    'POST /login user%3Dkim%26password%3D§',
  ],
  'walnut-harbor-tiger-lamp': [
    "pw         = '§'",
    'declare -A settings=([secret]="§")',
    "<QueryDict: {'password1': ['§']}>",
    'a:1:{s:8:"password";s:24:"§";}',
    "Command '['redis-cli', '-a', '§', 'ping']' returned non-zero exit status 1.",
    '["ldapsearch" "-w" "§"]: exit status 255',
  ],
  [HEXADECIMAL]: [
    'DETAIL:  Key (api_key)=(§) already exists.',
    "mail_token\n  Extra inputs are not permitted [input_value='§', input_type=str]",
  ],
}

for (const [secret, outputs] of Object.entries(OUTPUTS))
  test(`a secret such as ${secret} is removed from output, and nothing else`, () => {
    for (const output of outputs) {
      const text = output.replace('§', () => secret)
      assert.ok(redact(text).text.includes(secret), text)
      const redacted = redactOutput(text).text
      assert.equal(redacted, redact(output).text.replace('§', '<secret>').replace("'...<", "'<"))
      assert.equal(redactOutput(redacted).text, redacted)
    }
  })

test('nine of ten generated passwords are removed without a name', () => {
  const random = seededRandom(20_270_102)
  const letters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'
  for (const alphabet of [letters, `${letters}+/`, `${letters}!@#$%^&*`]) {
    const generate = (): string => Array.from({ length: 20 }, () => alphabet[random.below(alphabet.length)]).join('')
    const kept = Array.from({ length: 200 }, generate).filter((one) => redactOutput(`'${one}'`).text.includes(one))
    assert.ok(kept.length <= 20, kept.join(' '))
  }
})

test('names, ids, checksums, patterns and code stay', () => {
  for (const text of [
    'Error from server (NotFound): secrets "tls-cert-2026" not found',
    'FATAL:  password authentication failed for user "shop01user"',
    "Authentication plugin 'caching_sha2_password' cannot be loaded",
    'the token is signed with the curve secp384r1',
    "missing fields: ['username', 'password', 'address1', 'zipcode5']",
    "The rules 'password' => ['confirmed'] are not valid",
    `token expired, request id: ${HEXADECIMAL}`,
    `fatal: bad object ${HEXADECIMAL}`,
    `No such price: 'price_${KEY}'`,
    `wanted sha512-${KEY}== but got h1:${KEY}/${KEY}=`,
    'Failed to load /_next/static/q7Zk2Lm9XwR4tYb8Vc3Nd/index-BxK3fd9a.js',
    "undefined reference to `_ZN2at4_ops4callEPKcS2_' or ?run@Job@@QEAAXH@Z",
    String.raw`Invalid regular expression: /^(?=.*[A-Z])[A-Za-z\d@$!%*?&]{8,}$/`,
    'time data does not match format %Y%m%dT%H%M%SZ',
    'Qwen2.5-VL-7B-Q4_K_M.gguf does not fit Standard_NC24ads_A100_v4 on ubuntu-latest-8cores',
    'Invalid `__TURBOPACK__imported__module__$5b$project$5d2f$lib$2f$db.user.create()` invocation',
    'npm error notarget No matching version found for npm:left-pad@1.2.3',
    'PWD=~/shop-2026',
  ])
    assert.equal(redactOutput(text).text, text)
})

test('the errors of this repository lose only one id', () => {
  const changed = fixtures().filter(({ text }) => redactOutput(text).text !== redact(text).text)
  assert.ok(changed.length <= 1, changed.map(({ name }) => name).join(', '))
})

test('a secret is also removed where it has no name, unless it is a word', () => {
  const output = (password: string): string => `DB_PASSWORD=${password}\nERROR: syntax error at or near "${password}"`
  assert.deepEqual(redactOutput(output(CHOSEN)).found, [{ kind: 'secret', count: 2 }])
  assert.match(redactOutput(output('postgres')).text, /near "postgres"/)
})

const fixFor = (error: string, action: string) =>
  draftItem({ source: 'cli', error, action, commands: [{ run: action }] }, { node: 'a', at: 0 })

test('a fix loses the secret of its error, but not a name that was only guessed', () => {
  assert.doesNotMatch(JSON.stringify(fixFor(`KeyError: '${KEY}'`, `./configure.sh ${KEY}`)), /q7Zk/)
  const error = '    db = connect("db", "shop2026")\nOperationalError: Unknown database'
  assert.match(JSON.stringify(fixFor(error, 'createdb shop2026').item.solution), /createdb shop2026/)
})

test('a fix loses a likely secret only after a name in its line', () => {
  for (const [text, secret] of [
    ['+    source.setPassword("§")', 'walnut'],
    ['+    response = get(url, auth=("shop", "§"))', CHOSEN],
    ['The database password was rotated. It is `§`, so update your settings.', GENERATED],
    ['vault write auth/approle/login secret_id=§', HEXADECIMAL],
    ['nmcli dev wifi connect Office password §', 'walnut'],
    ['lftp -u shop,§ ftp.example.com', 'walnut'],
    ['Open `https://shop.example.com/?token=§` again.', 'walnut'],
    ['user: kim password: § host: db', 'Walnut'],
    ['password: § was refused', 'Walnut'],
    ['sqlplus -s shop/§', 'walnut'],
  ] as const)
    assert.equal(redactFix(text.replace('§', () => secret)).text, text.replace('§', '<secret>'))
  for (const text of [
    `Remove the password.\n+PublicKey = ${KEY}`,
    '+<assemblyIdentity name="Ledger" publicKeyToken="30ad4fe6b2a6aeed" />',
    'Put the password into the address: cache:PASSWORD@localhost:6379',
    'export DB_PASSWORD="$(aws secretsmanager get-secret-value --secret-id shop/db)"',
    "+    'password' => 'hashed',",
    '+tokenizer.pad_token = "<|endoftext|>"',
    '+  password = random_password.db.result',
    '+export MAIL_TOKEN=\n+export API_TOKEN=your_token_here',
    'helm upgrade db --set auth.existingSecret=db-login',
    'gcloud run deploy --set-secrets=DB_PASSWORD=db-login:latest',
  ])
    assert.equal(redactFix(text).text, text)
})

test('an import keeps what only looks like a secret', () => {
  const fix = { source: 'cli', error: `KeyError: '${KEY}'`, action: `Use the example password ${CHOSEN}.` } as const
  const stored = (more: object): string => JSON.stringify(draftItem({ ...fix, ...more }, { node: 'a', at: 0 }).item)
  assert.doesNotMatch(stored({}), /walnut|q7Zk/)
  assert.match(stored({ imported: { restore: false } }), /walnut.*"sample":"KeyError: 'q7Zk/)
})

test('a key in text that is encoded for a URL is not stored', () => {
  const key = `-----BEGIN PRIVATE KEY-----\n${KEY}+abc/${KEY}\n-----END PRIVATE KEY-----`
  const { error } = fixFor(encodeURIComponent(`${key}\nError: the key has expired`), 'Renew it.').item
  assert.deepEqual([error?.message, error?.sample?.includes('q7Zk')], ['the key has expired', false])
})

test('a question for other nodes loses the secret in its text, report and command', () => {
  const question = redactedInput({
    text: `DB_PASSWORD=${CHOSEN}`,
    command: `./migrate.sh ${CHOSEN}`,
    report: { message: 'no such entry', cause: { message: `'${KEY}'` } },
  })
  assert.doesNotMatch(JSON.stringify(question), /walnut|q7Zk/)
})

test('a fix is known for the same error with another secret', () => {
  const error = (secret: string): string => `failed to read .env: line 2: unterminated quoted value "${secret}`
  assert.equal(bandOf({ error: error(GENERATED), action: 'Close the quote.' }, error('V3c!Nd6Hs%b8Yt4R')), 'known')
})

test('a password that is a plain word is removed from a list of arguments, a map and a report of Spring', () => {
  for (const output of [
    "Command '['mysql', '-uroot', '-p§', 'shop']' returned non-zero exit status 1.",
    "Command '['mysql', '--password', '§']' returned non-zero exit status 1.",
    "spawnargs: [\n    '--password',\n    '§'\n  ]",
    `subprocess.run(["curl", "-u", "kim:§"])`,
    '    props.put("password", "§");',
    "os.environ.setdefault('DB_PASSWORD', '§')",
    '    Property: spring.datasource.password\n    Value: "§"\n    Origin: class path resource',
  ])
    for (const word of ['walnut', 'secret'])
      assert.equal(redactOutput(output.replace('§', word)).text, output.replace('§', '<secret>'))
  for (const text of [
    "Command '['mysql', '-p', 'shop']' returned non-zero exit status 1.",
    "Command '['gcc', '-I/usr/include/mysql', '-pthread']' returned non-zero exit status 1.",
    'gcc -I/usr/include/mariadb -pipe -c _mysql.c',
    "parser.add_argument('--token', 'token')",
    'errors.put("password", "tooShort");',
    '    Property: app.jwt.secret\n    Value: "${JWT_SECRET}"',
    '    Property: app.max-tokens\n    Value: "4096"',
  ])
    assert.equal(redactOutput(text).text, text)
  assert.match(redactOutput("['redis-cli', '-a', 'redis']\nredis is down").text, /\nredis is down/)
})
