import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { bandOf } from '../../support/shared-fix.ts'

/* After a fix, the same command often fails for another reason, and prints nearly the same text. */

const traceback = (exception: string): string => `Traceback (most recent call last):
  File "/srv/shop/load.py", line 9, in <module>
    rows = read_orders(settings.ORDERS_SCHEMA, settings.ORDERS_FOLDER, validate=True)
  File "/srv/shop/orders.py", line 31, in read_orders
    return [validator.validate(instance=order, schema=schema) for order in pending]
${exception}`

const FAULTS: readonly (readonly [what: string, output: (reason: string) => string, one: string, other: string])[] = [
  [
    'the second line of an exception',
    (reason) => traceback(`ValueError: The feature names should match those that were passed during fit.\n${reason}`),
    'Feature names must be in the same order as they were in fit.',
    'Feature names seen at fit time, yet now missing:\n- total',
  ],
  [
    'a sentence below a line of data',
    (reason) => traceback(`_duckdb.InvalidInputException: CSV Error on Line: 2\nOriginal Line: 1,2\n${reason}`),
    'Expected Number of Columns: 2 Found: 3',
    'Invalid unicode (byte sequence mismatch) detected.',
  ],
  [
    'another message with the same stack and data',
    (message) =>
      traceback(`jsonschema.exceptions.ValidationError: ${message}

Failed validating in schema:
    {'properties': {'a': {'minimum': 3}}, 'required': ['a'], 'description': 'a property, less than nine'}`),
    "'a' is a required property",
    '1 is less than the minimum of 3',
  ],
  [
    'a short sentence in quotes',
    (reason) => traceback(`marshmallow.exceptions.ValidationError: {'a': ['${reason}']}`),
    'Unknown field.',
    'Missing data for required field.',
  ],
  [
    'the last line of an explanation of TypeScript',
    (reason) => `a.ts(5,3): error TS2345: Argument of type 'Draft' is not assignable to parameter of type 'Order'.
  Types of property 'id' are incompatible.
    ${reason}`,
    "Type 'string' is not assignable to type 'number'.",
    "Type 'undefined' is not assignable to type 'number'.",
  ],
  [
    'the reason in a dictionary of FastAPI',
    (reason) =>
      traceback(`fastapi.exceptions.ResponseValidationError: 1 validation error:
  {'type': 'invalid', 'loc': ('response', 0, 'total'), 'msg': '${reason}', 'input': {}}`),
    'Field required',
    'Input should be a valid integer',
  ],
  [
    'the value that a matcher of Jest cannot check',
    (reason) => `  ● saves\n\n    expect(received).resolves.toThrow()\n\n    Matcher error: received value ${reason}`,
    'must be a promise',
    'must have a length property',
  ],
  [
    'the output of a hook of git',
    (reason) => `remote: ${reason}        
To example.com:shop.git
 ! [remote rejected] HEAD -> cart (pre-receive hook declined)
error: failed to push some refs to 'example.com:shop.git'`,
    'Commits need a ticket number',
    'GitLab: Your push has exceeded the size limit',
  ],
  [
    'the variable that t3-env lists above its exception',
    (name) => `❌ Invalid environment variables: { ${name}: [ 'Required' ] }
Error: Invalid environment variables
    at createEnv (file:///srv/shop/node_modules/@t3-oss/env-core/dist/index.js:37:28)`,
    'DATABASE_URL',
    'AUTH_SECRET',
  ],
]

for (const [what, output, one, other] of FAULTS)
  test(`${what} tells two faults apart`, () => {
    const shared = { error: output(one), action: 'Run make repair.' }
    assert.equal(bandOf(shared, output(one).replaceAll('/srv/shop', '/opt/billing')), 'known')
    assert.notEqual(bandOf(shared, output(other)), 'known')
  })

test('advice, names and further errors below a message do not tell two faults apart', () => {
  const error = 'a.go:8:2: package log/slog is not in GOROOT (/usr/local/go/src/log/slog)'
  for (const [one, other] of [
    ['Please upgrade your toolchain to a supported release.', 'Please contact the maintainers of this workspace.'],
    [
      "The module 'shop' was built in /srv/shop by release 4.",
      "The module 'billing' was built in /opt/app by release 9.",
    ],
    ['b.go:3:2: too many arguments in call to send', 'b.go:9:1: missing return at end of function'],
  ])
    assert.equal(
      bandOf({ error: `${error}\n${one}`, action: 'Run make repair.' }, `${error}\n${other}`),
      'known',
      one,
    )
})

test('the reason is read where a program first says what it was doing', () => {
  for (const [text, message] of [
    [
      traceback(`yaml.parser.ParserError: while parsing a block mapping
  in "ci.yml", line 1, column 1
expected <block end>, but found '-'
  in "ci.yml", line 2, column 1`),
      "expected <block end>, but found '-'",
    ],
    [
      traceback(`django.core.management.base.SystemCheckError: SystemCheckError: System check identified some issues:

ERRORS:
?: (caches.E001) You must define a 'default' cache in your CACHES setting.`),
      "You must define a 'default' cache in your CACHES setting.",
    ],
    [
      traceback(`pydantic_core._pydantic_core.ValidationError: 2 validation errors for Settings
database_url
  Field required [type=missing, input_value={}, input_type=dict]`),
      "Invalid 'database_url': Field required",
    ],
    [
      `E       pydantic_core._pydantic_core.ValidationError: 1 validation error for Order
E       count
E         Field required [type=missing, input_value={}, input_type=dict]`,
      "Invalid 'count': Field required",
    ],
    [
      `[Fatal Error] :1:1: Premature end of file.
org.xml.sax.SAXParseException; lineNumber: 1; columnNumber: 1; Premature end of file.
\tat org.apache.xerces.parsers.DOMParser.parse(DOMParser.java:262)`,
      'Premature end of file.',
    ],
    [traceback('ValueError: \n\\foo\n^\nParseFatalException: Unknown symbol: \\foo'), 'Unknown symbol: \\foo'],
    [
      `ReferenceError: /srv/shop/views/cart.ejs:2
    1| <h1>
 >> 2| <%= title %>

title is not defined
    at eval (/srv/shop/node_modules/ejs/lib/ejs.js:662:12)`,
      'title is not defined',
    ],
    [
      'Template render error: (unknown path)\n  parseIf: expected elif, else, or endif, got end of file',
      'parseIf: expected elif, else, or endif, got end of file',
    ],
    [
      'An error has occurred: InvalidConfigError: \n==> At key: repos\n=====> Missing required key: rev',
      'Missing required key: rev',
    ],
    [
      'Error: Error in function call\n\n  on a.tf line 2:\n\nCall to function "jsondecode" failed: EOF.',
      'Error in function call: Call to function "jsondecode" failed: EOF.',
    ],
    [
      `[AggregateError: All promises were rejected] {
  [errors]: [
    Error [ERR_MODULE_NOT_FOUND]: Cannot find package 'pg'
        at packageResolve (node:internal/modules/esm/resolve:784:25)
  ]
}`,
      "Cannot find package 'pg'",
    ],
  ] as const)
    assert.equal(understand({ text }).primary?.message, message)
})

test('a hint of webpack is not its error', () => {
  const heading =
    'Invalid configuration object. Webpack has been initialized using a configuration object that does not match the API schema.'
  const text = `[webpack-cli] ✖ ${heading}
 - configuration.module has an unknown property 'loaders'. These properties are valid:
   object { defaultRules?, rules? }
   -> Options affecting the normal modules.
   Did you mean module.rules or module.rules.*.use?`
  assert.equal(understand({ text }).primary?.message, heading)
})

test('a UUID in quotes is no name', () => {
  const error = (id: string): string => `Error: the snapshot '${id}' is still locked by an unfinished export`
  const shared = { error: error('e5e70a93-6b92-44de-a3ff-62fbd4b80349'), action: 'Run make unlock.' }
  assert.equal(bandOf(shared, error('e5551733-cf7b-4b98-9d24-0a9111e37610')), 'known')
})
