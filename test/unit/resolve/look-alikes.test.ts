import assert from 'node:assert/strict'
import { test } from 'node:test'
import { itemId, unwrap } from '../../../src/common/index.ts'
import { draftItem } from '../../../src/engine/index.ts'
import { Item } from '../../../src/knowledge/index.ts'
import { type Match, rank, toDocument, understand } from '../../../src/resolve/index.ts'
import { openMemorySearch } from '../../../src/storage/index.ts'

/** Shares a fix as `mcp-swarm share` does, and returns its band for another error. */
function bandOf(shared: { error: string; action: string; title?: string }, asked: string): Match['band'] | undefined {
  const item = Item.parse(draftItem({ ...shared, source: 'cli' }, { node: 'a', at: 0 }).item)
  const index = openMemorySearch({ defer: (run) => run() })
  const problem = understand({ text: asked })
  let matches: readonly Match[] = []
  index.index([toDocument(item, itemId('k_aaaaaaaaaaaaaaaa'), 1)], [], 1, unwrap)
  index.find(problem.query, (found) => (matches = rank(problem, unwrap(found))))
  void index.close()
  return matches[0]?.band
}

const conflict = (peer: string, from: string): string =>
  [
    'code ERESOLVE',
    'ERESOLVE unable to resolve dependency tree',
    'Could not resolve dependency:',
    `peer ${peer}@"^3.2.0" from ${from}`,
  ]
    .map((line) => `npm error ${line}`)
    .join('\n')

/** What decides, the error with a place for it, its value in the shared error and in the look-alike, and the fix. */
const CASES: readonly (readonly [string, (value: string) => string, string, string, string])[] = [
  [
    'the package in conflict',
    (name) => conflict('react', name),
    '@material-ui/core@4.12.4',
    'react-dates@21.8.0',
    'install @mui/material',
  ],
  [
    'the unmet peer',
    (name) => ` ERR_PNPM_PEER_DEP_ISSUES  Unmet peer dependencies\n  └── ✕ unmet peer ${name}@^3.3.0: found 2.7.0`,
    'vue',
    'svelte',
    'pnpm add vue@3',
  ],
  [
    'the library that rpm needs',
    (name) => `error: Failed dependencies:\n\t${name}()(64bit) is needed by tool-1.0.x86_64`,
    'libssl.so.10',
    'libaio.so.1',
    'install compat-openssl10',
  ],
  [
    'a package with its version',
    (name) => `ERROR: Cannot install ${name} because these package versions have conflicting dependencies.`,
    'tensorflow==2.13.0',
    'boto3==1.28.0',
    'use the next release',
  ],
  [
    'a message in quotes',
    (why) => `standard_init_linux.go:211: exec user process caused "${why}"`,
    'no such file or directory',
    'exec format error',
    'Save the script with LF',
  ],
  [
    'the address for IPv6',
    (host) => `MongooseServerSelectionError: connect ECONNREFUSED ${host}:27017`,
    '::1',
    '127.0.0.1',
    'use 127.0.0.1 instead of localhost',
  ],
  [
    'one word',
    (what) => `Warning  FailedScheduling  5s  default-scheduler  0/3 nodes are available: 3 Insufficient ${what}.`,
    'memory',
    'cpu',
    'lower the request',
  ],
  [
    'the gem',
    (name) => `An error occurred while installing ${name} (1.5.4), and Bundler cannot continue.`,
    'pg',
    'nokogiri',
    'apt install libpq-dev',
  ],
  [
    'the text below a summary',
    (why) => `Error: Command failed: ffmpeg -i a.mov a.mp4\n${why}`,
    'Unknown encoder libx264',
    'moov atom is truncated',
    'install ffmpeg with x264',
  ],
  [
    'the file that threw',
    (file) => `TypeError: Cannot read properties of undefined (reading 'map')\n    at render (/app/${file}:4:2)`,
    'cart.js',
    'orders.js',
    'start with an empty cart',
  ],
]
for (const [what, errorWith, own, other, action] of CASES)
  test(`${what} decides whether a fix without a title is known`, () => {
    const shared = { error: errorWith(own), action }
    assert.equal(bandOf(shared, errorWith(own)), 'known')
    assert.equal(bandOf(shared, errorWith(other)), 'similar')
  })

test('a fix for any conflict of packages is known for others too', () => {
  const shared = { error: conflict('react', 'react-dates@21.8.0'), action: 'npm install --legacy-peer-deps' }
  assert.equal(bandOf(shared, conflict('vue', 'vue-router@4.1.6')), 'known')
})
