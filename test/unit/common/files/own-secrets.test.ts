import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { withoutOwnSecrets } from '../../../../src/common/files/index.ts'
import { scratch } from '../../../support/storage.ts'

function folderWith(t: TestContext, files: Readonly<Record<string, string | Buffer>>): string {
  const root = scratch(t)
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
  return root
}

test('a secret is removed wherever it stands, also with escapes', (t) => {
  const folder = folderWith(t, {
    '.env': `export DB_PASSWORD='tall"giraffe&(9)'\nMAPS_KEY=4f9c2e7a1b8d\nDATABASE_URL=mysql://app:blue%20heron%21@db/shop`,
  })
  const printed = ['xtall"giraffe&(9)y', String.raw`tall\"giraffe\&\(9\)`, 'tall%22giraffe%26(9)', 'blue+heron!']
  assert.deepEqual(withoutOwnSecrets({ printed, fix: { run: 'maps 4f9c2e7a1b8d' }, code: 1 }, folder), {
    value: { printed: ['x<secret>y', '<secret>', '<secret>', '<secret>'], fix: { run: 'maps <secret>' }, code: 1 },
    variables: ['DB_PASSWORD', 'DATABASE_URL', 'MAPS_KEY'],
  })
})

test('a part of a secret is removed, and a key whose variable has any name', (t) => {
  const folder = folderWith(t, { '.env': 'DB_PWD=Fish&Chips4Friday\nMIRROR=a52df27e967923cb62fb850c' })
  assert.equal(
    withoutOwnSecrets('Chips4Friday: not found; Friday: a52df27e96… is rejected', folder).value,
    '<secret>: not found; Friday: <secret>… is rejected',
  )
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
    '.env': Object.entries(variables)
      .map((pair) => pair.join('='))
      .join('\n'),
    '.env.example': 'JWT_SECRET=dev-only-1234',
  })
  const values = Object.values(variables)
  assert.deepEqual(withoutOwnSecrets(values, folder), { value: values, variables: [] })
})

test('files are read up to the root of the repository and one folder down, in any encoding', (t) => {
  const root = folderWith(t, {
    '.env': 'A_TOKEN=outside-the-clone',
    'shop/.git/HEAD': '',
    'shop/.env.local': Buffer.from('\ufeffB_TOKEN=in-the-root\r\n', 'utf16le'),
    'shop/api/deploy/prod.env': 'C_TOKEN=in-the-root-and-more',
  })
  const values = ['outside-the-clone', 'in-the-root', 'in-the-root-and-more']
  assert.deepEqual(withoutOwnSecrets(values, join(root, 'shop/api')).value, [values[0], '<secret>', '<secret>'])
})

test('variables of the process count, even if .env is a pipe or a folder', (t) => {
  const folder = folderWith(t, { '.env.d/file': '' })
  if (process.platform !== 'win32') execFileSync('mkfifo', [join(folder, '.env')])
  process.env['SHOP_API_KEY'] = 'purple-monkey-dishwasher'
  t.after(() => delete process.env['SHOP_API_KEY'])
  assert.equal(withoutOwnSecrets('got purple-monkey-dishwasher', folder).value, 'got <secret>')
})
