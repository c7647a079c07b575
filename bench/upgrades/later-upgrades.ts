/* Upgrades that were chosen after the product's code was written. */
import { type BrokenProject, NPM_MAJORS, NPM_MINORS, PIP_UPDATES, type Upgrade } from './cases.ts'

/** A project of one file, whose repair replaces a text in it. */
const script = (
  name: string,
  [file, text]: readonly [string, string],
  error: RegExp,
  [subject, old, fresh]: readonly [string, string, string],
): BrokenProject => ({
  name,
  files: { [file]: text },
  command: `${file.endsWith('.py') ? 'python' : 'node'} ${file}`,
  error,
  repair: { subject, files: { [file]: text.replace(old, fresh) } },
})

const SEARCH = `import Fastify from 'fastify'
import { v4 } from 'uuid'

const app = Fastify()
app.get('/search', { schema: { querystring: { words: { type: 'string' } } } }, () => ({ id: v4() }))
await app.ready()
`

const GATE = `import assert from 'node:assert/strict'
import Fastify from 'fastify'
import ms from 'ms'

const app = Fastify()
app.get('/doors/:id', (request) => ({ route: request.routerPath, open: ms('1m') }))
const reply = await app.inject('/doors/1')
assert.equal(reply.json().route, '/doors/:id')
`

const SETTINGS = `const { program } = require('commander')
const yaml = require('js-yaml')

program.parse()
console.log(yaml.safeLoad('port: 80'))
`

const REDIRECTS = `const _ = require('lodash')
const yaml = require('js-yaml')

const rules = yaml.load('from: !!js/regexp /old/')
console.log(_.keys(rules))
`

const SITEMAP = `const dayjs = require('dayjs')
const glob = require('glob')

glob('*.json', (error, files) => console.log(dayjs(0).year(), files))
`

const BUNDLE = `import find from 'glob'
import { v4 } from 'uuid'

console.log(v4(), find.sync('*.json'))
`

const NEWSLETTER = `const Ajv = require('ajv')
const { v4 } = require('uuid')

const isValid = new Ajv().compile({ type: 'string', format: 'email' })
console.log(v4(), isValid('reader@example.com'))
`

const ORDERS = `const Ajv = require('ajv')
const _ = require('lodash')

const isValid = new Ajv().compile({ type: 'object', properties: { count: { type: 'number' } } })
isValid({ count: 'two' })
console.log(_.map(isValid.errors, (one) => one.dataPath.slice(1)))
`

const PRICES = `import pandas as pd
from PIL import Image

table = pd.DataFrame({"net": [1.0, 2.0]})
print(table.applymap(round), Image.new("L", (1, 1)).size)
`

const SHIFTS = `import numpy as np
import pandas as pd

hours = pd.date_range("2026-01-01", periods=3, freq="H")
print(np.arange(len(hours)))
`

const SENSORS = `import mpmath
import numpy as np

print(np.zeros(2, dtype=np.float_), mpmath.mpf(1))
`

const TILES = `import numpy as np
from PIL import Image

sizes = np.array(list(Image.new("L", (2, 3)).size), copy=False)
print(sizes.prod())
`

export const LATER_UPGRADES: readonly Upgrade[] = [
  {
    breaking: ['fastify', '4.29.1', '5.12.8'],
    ...NPM_MAJORS,
    projects: [
      script('search', ['server.js', SEARCH], /Failed building the validation schema/, [
        'Write the whole schema of the query',
        "{ words: { type: 'string' } }",
        "{ type: 'object', properties: { words: { type: 'string' } } }",
      ]),
      script('gate', ['gate.js', GATE], /AssertionError/, [
        'Read the route from its options',
        'routerPath',
        'routeOptions.url',
      ]),
    ],
  },
  {
    breaking: ['js-yaml', '3.14.1', '5.5.0'],
    ...NPM_MAJORS,
    projects: [
      script('settings', ['read.cjs', SETTINGS], /safeLoad/, [
        'Load the settings without safeLoad',
        'safeLoad',
        'load',
      ]),
      script('redirects', ['rules.cjs', REDIRECTS], /unknown .*tag/, ['Write patterns as text', '!!js/regexp ', '']),
    ],
  },
  {
    breaking: ['glob', '7.2.3', '15.0.0'],
    ...NPM_MAJORS,
    projects: [
      script('sitemap', ['pages.cjs', SITEMAP], /glob is not a function/, [
        'List the pages with a promise',
        "glob('*.json', (error, files)",
        "glob.glob('*.json').then((files)",
      ]),
      script('bundle', ['bundle.js', BUNDLE], /export named 'default'/, [
        'Import all names',
        'import find',
        'import * as find',
      ]),
    ],
  },
  {
    breaking: ['ajv', '6.12.6', '8.20.0'],
    ...NPM_MINORS,
    harmless: [...NPM_MINORS.harmless, ['uuid', '13.0.2', '14.0.3']],
    projects: [
      script('newsletter', ['address.cjs', NEWSLETTER], /unknown format/, [
        'Check addresses with a pattern',
        "format: 'email'",
        "pattern: '@'",
      ]),
      script('orders', ['order.cjs', ORDERS], /reading 'slice'/, [
        'Read the path of an error',
        'dataPath',
        'instancePath',
      ]),
    ],
  },
  {
    breaking: ['pandas', '2.3.3', '3.0.6'],
    ...PIP_UPDATES,
    unchanged: {
      ...PIP_UPDATES.unchanged,
      'python-dateutil': '2.9.0.post0',
      six: '1.17.0',
      pytz: '2026.4',
      tzdata: '2026.4',
    },
    projects: [
      script('prices', ['prices.py', PRICES], /applymap/, ['Round the prices with map', 'applymap', 'map']),
      script('shifts', ['shifts.py', SHIFTS], /Invalid frequency/, ['Write hours in lower case', '"H"', '"h"']),
    ],
  },
  {
    breaking: ['numpy', '1.26.4', '2.4.6'],
    ...PIP_UPDATES,
    harmless: [...PIP_UPDATES.harmless.filter(([name]) => name !== 'numpy'), ['setuptools', '80.9.0', '84.0.0']],
    projects: [
      script('sensors', ['sensors.py', SENSORS], /float_/, ['Name the width of the floats', 'float_', 'float64']),
      script('tiles', ['tiles.py', TILES], /Unable to avoid copy/, ['Let the sizes be copied', ', copy=False', '']),
    ],
  },
]
