import assert from 'node:assert/strict'
import { test } from 'node:test'
import { understand } from '../../../src/resolve/index.ts'

const REASON = 'the scales cannot weigh while the shop is closed'
const FAILED = 'request failed'
const GO = 'main.(*Shop).weigh\n\t/app/main.go:12\nruntime.main\n\t/usr/local/go/src/runtime/proc.go:290'
const JS = `Error: ${REASON}\n    at weigh (/app/shop.js:1:82)`
const PYTHON = '  File "/app/shop.py", line 3, in weigh\n    run()\n'
const level = 'error'

const RECORDS: Readonly<Record<string, object | string>> = {
  zap: { level, msg: FAILED, error: REASON, stacktrace: GO },
  'zap without an error field': { level, msg: REASON, stacktrace: GO },
  'slog with a stack': `level=ERROR msg="${FAILED}" error="${REASON}" stack=${JSON.stringify(`goroutine 1 [running]:\n${GO}`)}`,
  'slog with a group': { level, msg: FAILED, req: { error: REASON } },
  'slog with a group, as text': `level=ERROR msg="${FAILED}" req.error="${REASON}"`,
  hclog: { '@level': level, '@message': REASON },
  'pino with a cause': {
    level: 50,
    msg: FAILED,
    err: { stack: `Error: order was not saved\n    at save (/app/shop.js:9:1)\ncaused by: ${JS}` },
  },
  'pino with only the code of an error': { level: 50, error: { code: 'E_SHOP' }, msg: REASON },
  'winston with an empty error': { error: {}, level, message: REASON },
  'winston with a stack': { level, message: FAILED, stack: JS },
  'winston for Logstash': { '@fields': { level, stack: JS }, '@message': FAILED },
  "winston's simple format": `error: ${REASON} ${JSON.stringify({ service: 'shop', stack: JS })}`,
  Roarr: { context: { error: { message: REASON, stack: JS }, logLevel: 50 }, message: FAILED },
  structlog: { event: FAILED, level, exception: [{ exc_type: 'RuntimeError', exc_value: REASON, frames: [] }] },
  Loguru: { text: `${FAILED}\nTraceback (most recent call last):\n${PYTHON}RuntimeError: ${REASON}\n`, record: {} },
  'Python for Elastic': {
    'log.level': level,
    message: FAILED,
    error: { type: 'RuntimeError', message: REASON, stack_trace: PYTHON },
  },
  Monolog: { message: FAILED, context: { exception: { class: 'RuntimeException', message: REASON } }, level: 400 },
  Log4j: { level, message: FAILED, thrown: { message: REASON, name: 'java.lang.IllegalStateException' } },
  'Google Cloud': { severity: 'ERROR', jsonPayload: { message: FAILED, error: REASON } },
}

const ROUTINE = [
  { level: 'info', msg: 'cache checked', result: { error: 'cannot find the entry' } },
  { level: 200, level_name: 'INFO', message: 'cache not found, starting empty' },
].map((record) => JSON.stringify(record))

for (const [name, record] of Object.entries(RECORDS))
  test(`the reason is read in a record of ${name}`, () => {
    const line = typeof record === 'string' ? record : JSON.stringify(record)
    for (const lines of [[line], [...ROUTINE, line, ...ROUTINE]])
      assert.equal(understand({ text: lines.join('\n') }).primary?.message, REASON)
  })

test("zap's frames are kept only for a panic", () => {
  const read = (error: string, stacktrace: string) =>
    understand({ text: JSON.stringify({ level, msg: FAILED, error, stacktrace }) })
  assert.doesNotMatch(read(REASON, GO).detail.excerpt, /main\.go/)
  const fault = 'invalid memory address or nil pointer dereference'
  const { detail, primary } = read(
    `runtime error: ${fault}`,
    `runtime.gopanic\n\t/go/src/runtime/panic.go:770\n${GO}`,
  )
  assert.ok(primary?.message.endsWith(fault))
  assert.match(detail.excerpt, /main\.go/)
})

test('a diagnostic of `terraform -json` is read like its text', () => {
  const [summary, detail] = ['Error: Unsupported argument', 'An argument named "colour" is not expected here.']
  const text = JSON.stringify({ '@level': level, '@message': summary, diagnostic: { detail } })
  assert.equal(understand({ text }).primary?.message, `Unsupported argument: ${detail}`)
})
