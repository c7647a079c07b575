/* Failures that no upgrade caused. */
import { type Innocent, NPM_MAJORS, NPM_MINORS, PIP_UPDATES } from './cases.ts'

/** The bench has a network of its own, so both ports are free. */
const [DATABASE_PORT, SERVER_PORT] = [15_432, 18_080]

const dueDate = (call: string): string => `import dayjs from 'dayjs'

console.log('due on', dayjs('2026-03-01').add(14, 'day').${call}('YYYY-MM-DD'))
`

const versionTest = (expected: string): string => `import assert from 'node:assert/strict'
import { test } from 'node:test'
import semver from 'semver'

test('a feature raises the minor version', () => assert.equal(semver.inc('1.4.2', 'minor'), '${expected}'))
`

const ORDERS = `export const orders = [{ id: 1, customer: { country: 'NL' } }]\n`

const scores = (weights: string): string => `import numpy as np

scores = np.array([[3, 4, 5], [1, 2, 3]])
print(np.average(scores, axis=1, weights=${weights}))
`

const people = (column: string): string => `from sqlalchemy import create_engine, text

with create_engine("sqlite://").connect() as connection:
    connection.execute(text("create table people (id integer, ${column} text)"))
    print(connection.execute(text("select name from people")).all())
`

export const INNOCENT: readonly Innocent[] = [
  {
    cause: 'stopped database, through pg',
    ...NPM_MAJORS,
    name: 'ledger',
    files: {
      'ping.js': `import pg from 'pg'

const pool = new pg.Pool({ host: '127.0.0.1', port: ${DATABASE_PORT}, user: 'ledger' })
const client = await pool.connect()
client.release()
await pool.end()
`,
    },
    command: 'node ping.js',
    loses: { databasePort: DATABASE_PORT },
    error: /ECONNREFUSED[^]*node_modules\/pg/,
  },
  {
    cause: 'port in use',
    ...NPM_MAJORS,
    name: 'status-page',
    files: {
      'smoke.js': `import { createServer } from 'node:http'
import { v4 } from 'uuid'

const server = createServer((request, response) => response.end(v4()))
server.listen(${SERVER_PORT}, '127.0.0.1', () => server.close())
`,
    },
    scripts: { smoke: 'node smoke.js' },
    command: 'npm run smoke',
    takenPort: SERVER_PORT,
    error: /EADDRINUSE/,
  },
  {
    cause: 'missing variable, through commander',
    ...NPM_MAJORS,
    name: 'deployer',
    files: {
      'deploy.js': `import { program } from 'commander'

program.command('plan').action(() => console.log('deploys to', process.env.DEPLOY_REGION.toUpperCase()))
program.parse()
`,
    },
    command: 'node deploy.js plan',
    loses: { variables: { DEPLOY_REGION: 'eu' } },
    error: /reading 'toUpperCase'[^]*node_modules\/commander/,
  },
  {
    cause: 'missing file',
    ...NPM_MINORS,
    name: 'mailer',
    files: {
      'send.js': `import { readFileSync } from 'node:fs'
import { parse } from 'yaml'

console.log(parse(readFileSync('local/settings.yaml', 'utf8')).sender)
`,
    },
    command: 'node send.js',
    loses: { files: { 'local/settings.yaml': 'sender: news@example.org\n' } },
    error: /ENOENT.*settings\.yaml/,
  },
  {
    cause: 'own typo',
    ...NPM_MAJORS,
    name: 'invoices',
    files: { 'due.js': dueDate('format') },
    command: 'node due.js',
    edit: { 'due.js': dueDate('fromat') },
    error: /fromat is not a function/,
  },
  {
    cause: 'own wrong assertion',
    ...NPM_MINORS,
    name: 'versions',
    files: { 'version.test.js': versionTest('1.5.0') },
    scripts: { test: 'node --test' },
    command: 'npm test',
    edit: { 'version.test.js': versionTest('1.5.2') },
    error: /AssertionError/,
  },
  {
    cause: 'own mistake in a settings file, through yaml',
    ...NPM_MINORS,
    name: 'scheduler',
    files: {
      'jobs.yaml': 'backup:\n  every: 1d\n',
      'jobs.js': `import { readFileSync } from 'node:fs'
import ms from 'ms'
import { parse } from 'yaml'

console.log(ms(parse(readFileSync('jobs.yaml', 'utf8')).backup.every))
`,
    },
    command: 'node jobs.js',
    edit: { 'jobs.yaml': 'backup:\n  every: 1d\n   keep: 7\n' },
    error: /YAMLParseError[^]*node_modules\/yaml/,
  },
  {
    cause: 'pulled bug, through lodash',
    ...NPM_MAJORS,
    name: 'reports',
    files: {
      'orders.js': ORDERS,
      'report.js': `import _ from 'lodash'
import { orders } from './orders.js'

console.log(_.countBy(orders, (order) => order.customer.country))
`,
    },
    command: 'node report.js',
    pulled: { subject: 'Add orders of guests', files: { 'orders.js': ORDERS.replace(']', ', { id: 2 }]') } },
    error: /reading 'country'[^]*node_modules\/lodash/,
  },
  {
    cause: 'pulled rename',
    ...NPM_MAJORS,
    name: 'tickets',
    files: {
      'ids.js': `export { v4 as newId } from 'uuid'\n`,
      'open.js': `import { newId } from './ids.js'\n\nconsole.log('opened', newId())\n`,
    },
    command: 'node open.js',
    pulled: { subject: 'Rename newId to createId', files: { 'ids.js': `export { v4 as createId } from 'uuid'\n` } },
    error: /does not provide an export named 'newId'/,
  },
  {
    cause: 'Python: missing file, through pillow',
    ...PIP_UPDATES,
    name: 'thumbnails',
    files: { 'thumbnail.py': 'from PIL import Image\n\nprint(Image.open("local/logo.pbm").resize((8, 8)).size)\n' },
    command: 'python thumbnail.py',
    loses: { files: { 'local/logo.pbm': 'P1\n2 2\n0 1\n1 0\n' } },
    error: /site-packages\/PIL[^]*FileNotFoundError/,
  },
  {
    cause: 'Python: own wrong argument, through numpy',
    ...PIP_UPDATES,
    name: 'grades',
    files: { 'grades.py': scores('[1, 1, 2]') },
    command: 'python grades.py',
    edit: { 'grades.py': scores('[1, 2]') },
    error: /site-packages\/numpy[^]*ValueError/,
  },
  {
    cause: 'Python: pulled bug, through SQLAlchemy',
    ...PIP_UPDATES,
    name: 'directory',
    files: { 'people.py': people('name') },
    command: 'python people.py',
    pulled: { subject: 'Rename the column to full_name', files: { 'people.py': people('full_name') } },
    error: /site-packages\/sqlalchemy[^]*no such column/,
  },
]
