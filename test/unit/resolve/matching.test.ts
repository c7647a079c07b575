import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fixOf, type MatchingCase } from '../../../scripts/training-sets.ts'
import { assertRate, casesOf } from '../../support/cases.ts'
import { knowing } from '../../support/resolve-world.ts'
import { bandOf } from '../../support/shared-fix.ts'

function knownFor({ fixes, known: _known, topic: _topic, ...input }: MatchingCase): number | null {
  const items = fixes.map(({ action, error, title }) => fixOf({ text: error, fix: action, title }, 'titled'))
  const [first] = knowing(Object.fromEntries(items.entries()))(input)
  return first?.band === 'known' ? Number(first.item) : null
}

const { same = [], other = [] } = Object.groupBy(casesOf<MatchingCase>('matching'), ({ known }) =>
  known === null ? 'other' : 'same',
)

test('a fix is mostly known for its problem', (t) => assertRate(t, same, 0.6, (one) => knownFor(one) === one.known))
test('a fix is seldom known for a look-alike', (t) => assertRate(t, other, 0.78, (one) => knownFor(one) === null))

type Pair = readonly [error: string, asked: string, action?: string]

test('a fix is known behind another wrapper, and on another machine', () => {
  const pairs: readonly Pair[] = [
    [
      'FATAL:  password authentication failed for user "a"',
      'psycopg2.OperationalError: connection to server at "localhost" (127.0.0.1), port 5432 failed: FATAL:  password authentication failed for user "a"',
    ],
    [
      "Module not found: Error: Can't resolve 'left-pad' in '/home/ann/app/src'",
      "Module not found: Error: Can't resolve 'left-pad' in '/home/bob/shop'",
      'npm install left-pad',
    ],
    [
      "Error: Cannot find module 'left-pad' from '/home/ann/app/src/a.js'",
      "Error: Cannot find module 'left-pad' from '/home/bob/shop/index.js'",
      'npm install left-pad',
    ],
    [
      "version 'GLIBCXX_3.4.29' not found (required by /home/ann/a.so)",
      "version 'GLIBCXX_3.4.29' not found (required by /home/bob/b.so)",
      'conda install libstdcxx-ng',
    ],
  ]
  for (const [error, asked, action = 'Ask the team.'] of pairs)
    assert.equal(bandOf({ error, action }, asked), 'known', asked)
})

test('a fix is not known if a name, a value that it names, or the reason below the message differs', () => {
  const pairs: readonly Pair[] = [
    ['TypeError: crypto.hash is not a function', 'TypeError: crypto.createHash is not a function'],
    [
      "ImportError: cannot import name 'url_quote' from 'werkzeug.urls'",
      "ImportError: cannot import name 'url_decode' from 'werkzeug.urls'",
    ],
    ["version `NSS_3.30' not found (required by ./chrome)", "version `GLIBCXX_3.4.29' not found (required by ./app)"],
    [
      'a/a v1 requires ext-gd * -> it is missing from your system.',
      'a/b v2 requires ext-gmp * -> it is missing from your system.',
      'install gd',
    ],
    [
      'FATAL:  database files are incompatible with server\nDETAIL:  The data directory was initialized by PostgreSQL version 16, which is not compatible with this version 17.',
      'FATAL:  database files are incompatible with server\nDETAIL:  The database cluster was initialized with CATALOG_VERSION_NO 202307071, but the server was compiled with CATALOG_VERSION_NO 202406281.',
    ],
    [
      "a.tsx(1,1): error TS2786: 'A' cannot be used as a JSX component.\n  Its return type 'ReactNode' is not a valid JSX element.",
      "a.tsx(1,1): error TS2786: 'A' cannot be used as a JSX component.\n  Property '$props' is missing in type 'A' but required in type 'ElementClass'.",
    ],
    ['exec user process caused "no such file or directory"', 'exec user process caused "exec format error"'],
    [
      'error: no matches for kind "Ingress" in version "networking.k8s.io/v1beta1"',
      'error: no matches for kind "Ingress" in version "networking.k8s.io/v1"',
      'Write it for networking.k8s.io/v1',
    ],
    [
      'MongooseServerSelectionError: connect ECONNREFUSED ::1:27017',
      'MongooseServerSelectionError: connect ECONNREFUSED 127.0.0.1:27017',
      'Use 127.0.0.1 instead of localhost',
    ],
    [
      'ValueError: numpy.dtype size changed, may indicate binary incompatibility. Expected 96 from C header, got 88 from PyObject',
      '<frozen importlib._bootstrap>:219: RuntimeWarning: numpy.ndarray size changed, may indicate binary incompatibility. Expected 80 from C header, got 88 from PyObject',
    ],
  ]
  for (const [error, asked, action = 'Ask the team.'] of pairs)
    assert.notEqual(bandOf({ error, action }, asked), 'known', asked)
})

test('a fix is not known if its command would destroy something of another name', () => {
  const locked = (release: string): string =>
    `$ helm upgrade ${release} .\nError: UPGRADE FAILED: another operation (install/upgrade/rollback) is in progress`
  const fix = {
    error: locked('preview'),
    action: 'Remove the release.',
    commands: [{ run: 'helm uninstall preview' }],
  }
  assert.deepEqual([bandOf(fix, locked('preview')), bandOf(fix, locked('billing'))], ['known', 'similar'])
})

test('a fix for a generic message is known only in the same library or the same place', () => {
  const thrown = (file: string, routine = 'load'): string =>
    `TypeError: Cannot read properties of undefined (reading 'length')\n    at ${routine} (${file}:8:11)`
  const band = (stored: string, asked: string): string | undefined =>
    bandOf({ error: stored, action: 'Pin it.' }, asked)
  assert.equal(band(thrown('/a/node_modules/chart/x.js'), thrown('/b/node_modules/chart/x.js')), 'known')
  assert.equal(band(thrown('/a/node_modules/chart/x.js'), thrown('/b/node_modules/tables/x.js')), 'similar')
  assert.equal(band(thrown('/a/src/cart.js'), thrown('/b/src/cart.js')), 'known')
  assert.equal(band(thrown('/a/src/cart.js'), thrown('/a/src/stock.js', 'count')), 'similar')
})
