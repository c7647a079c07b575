import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'
import { bandOf } from '../../support/shared-fix.ts'

/* Python prints an exception that a library caught itself, above the one that says what is wrong. */

const LIBRARY = '/srv/shop/.venv/lib/python3.12/site-packages/PIL/JpegImagePlugin.py'
const frame = (file: string): string => `  File "${file}", line 65, in _save\n    rawmode = RAWMODE[im.mode]\n`
const chain = (inner: string, outer: string, files: readonly string[] = [LIBRARY]): string =>
  `Traceback (most recent call last):
${files.map(frame).join('')}${inner}

During handling of the above exception, another exception occurred:

Traceback (most recent call last):
${frame('/srv/shop/thumbnails.py')}${frame(LIBRARY)}${outer}`

const read = (text: string): string => {
  const { message, type } = understand({ text }).primary ?? {}
  return `${type}: ${message}`
}
const [KEY, JPEG] = ["KeyError: 'RGBA'", 'OSError: cannot write mode RGBA as JPEG']

test("the error is the library's own wording", () => {
  for (const [inner, outer] of [
    [KEY, JPEG],
    ["KeyError: 'mail'", "ValueError: Unable to add handler 'mail'"],
    ["AttributeError: '_local' object has no attribute 'logs'", "LookupError: The connection 'logs' doesn't exist."],
    [
      "ValueError: invalid literal for int() with base 10: 'a'",
      "ValueError: Field 'id' expected a number but got 'a'.",
    ],
  ] as const)
    assert.equal(read(chain(inner, outer)), outer)
  assert.equal(read(chain(KEY, JPEG, [String.raw`C:\Python312\Lib\configparser.py`])), JPEG)
})

test('the frame of a comprehension does not count, so Python 3.11 has the error of later versions', () => {
  const text = chain(KEY, JPEG, Array<string>(4).fill(LIBRARY))
  assert.equal(read(text.replace('in _save', 'in <listcomp>')), JPEG)
})

test("the first exception stays the error if the user's code or many frames took part", () => {
  for (const files of [['/srv/shop/modes.py'], [LIBRARY, '/srv/shop/modes.py'], Array<string>(4).fill(LIBRARY)])
    assert.equal(read(chain(KEY, JPEG, files)), KEY)
})

test('the first exception stays the error if it is no lookup, shows a wrong version, or says more', () => {
  for (const [inner, outer] of [
    ["ModuleNotFoundError: No module named 'tzdata'", 'LookupError: No time zone found with key UTC'],
    ["AttributeError: module 'numpy' has no attribute 'float'", 'ImportError: The backend is broken'],
    ["ValueError: Unknown level: 'debug'", 'ValueError: Unable to configure root logger'],
    [
      "TypeError: 'coroutine' object is not iterable",
      `ValueError: [TypeError("'coroutine' object is not iterable")]`,
    ],
  ] as const)
    assert.equal(read(chain(inner, outer)), inner)
})

test('pytest shows the same in its own form', () => {
  const report = (file: string): string => `__________________ test_save __________________

>           rawmode = RAWMODE[im.mode]
E           ${KEY}

${file}:65: KeyError

The above exception was the direct cause of the following exception:

>           raise OSError(msg) from e
E           ${JPEG}

${LIBRARY}:67: OSError`
  assert.deepEqual([LIBRARY, 'shop/modes.py'].map(report).map(read), [JPEG, KEY])
})

test('a fix is known for the last line alone and for the whole chain, but not for another missing key', () => {
  const action = 'Convert the image to RGB.'
  assert.equal(bandOf({ error: JPEG, action }, chain(KEY, JPEG)), 'known')
  assert.equal(bandOf({ error: chain(KEY, JPEG), action }, chain(KEY, JPEG).replaceAll('shop', 'blog')), 'known')
  assert.notEqual(bandOf({ error: chain(KEY, JPEG), action }, chain(KEY, 'ValueError: No axis named RGBA')), 'known')
})
