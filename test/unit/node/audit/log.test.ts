import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import * as fc from 'fast-check'
import {
  type AuditLog,
  faultOf,
  link,
  openAuditLog,
  parseLine,
  readAudit,
  ROOT,
} from '../../../../src/node/audit/index.ts'
import type { AuditEvent } from '../../../../src/common/index.ts'

const ALL = { limit: 1000 }
const auditEvent = (subject: string): AuditEvent => ({ action: 'key-made', actor: 'owner', subject })

interface Place {
  readonly file: string
  open(bytesMax?: number): Promise<AuditLog>
  readonly reported: (string | null)[]
}

function place(t: TestContext): Place {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-audit-'))
  t.after(() => rmSync(dir, { recursive: true, force: true }))
  const file = join(dir, 'audit.log')
  const reported: (string | null)[] = []
  let now = Date.UTC(2026, 10, 22)
  return {
    file,
    reported,
    open: (bytesMax) =>
      openAuditLog({
        file,
        clock: { now: () => (now += 60_000) },
        onTrouble: (why) => reported.push(why),
        ...(bytesMax === undefined ? {} : { bytesMax }),
      }),
  }
}

const subjects = async (file: string): Promise<readonly string[]> =>
  (await readAudit(file, ALL)).entries.map(({ subject }) => subject)

test('entries are in the file in order, readable by the user only, also after restarts', async (t) => {
  const { file, open } = place(t)
  const first = await open()
  await Promise.all([first.record(auditEvent('a')), first.record(auditEvent('b'))])
  assert.equal(readFileSync(file, 'utf8').split('\n').length, 3)
  await first.close()
  const second = await open()
  await second.record(auditEvent('c'))
  const { chain, entries } = await second.read(ALL)
  await second.close()
  assert.deepEqual(
    entries.map(({ at, subject }) => [at, subject]),
    [
      ['2026-11-22T00:01:00.000Z', 'a'],
      ['2026-11-22T00:02:00.000Z', 'b'],
      ['2026-11-22T00:03:00.000Z', 'c'],
    ],
  )
  assert.ok(chain.ok && chain.entries === 3)
  assert.equal(statSync(file).mode & 0o777, 0o600)
})

test('a filter returns the newest matches', async (t) => {
  const { open } = place(t)
  const log = await open()
  for (const name of ['a', 'b', 'c']) await log.record(auditEvent(name))
  await log.record({ action: 'setting-changed', actor: 'key 00000000', subject: 'voters.max', detail: 'set to 3' })
  const newest = await log.read({ limit: 2 })
  assert.deepEqual(
    newest.entries.map(({ subject }) => subject),
    ['c', 'voters.max'],
  )
  const keys = await log.read({ limit: 2, action: 'key-made' })
  assert.deepEqual(
    keys.entries.map(({ subject }) => subject),
    ['b', 'c'],
  )
  assert.equal((await log.read({ limit: 9, since: '2026-11-22T00:03:00.000Z' })).entries.length, 2)
  await log.close()
})

test('every change of the file is detected, with its place', async (t) => {
  const { file, open } = place(t)
  const log = await open()
  for (const name of ['a', 'b', 'c', 'd']) await log.record(auditEvent(name))
  const good = readFileSync(file, 'utf8')
  const lines = good.split('\n')
  const [one = '', two = '', three = '', four = ''] = lines
  const without = (n: number): string => lines.filter((_, at) => at !== n).join('\n')
  const forged = link(
    { seq: 1, hash: parseLine(one)?.hash ?? '' },
    auditEvent('forged'),
    '2026-11-22T00:02:00.000Z',
  ).line
  const tampered: readonly [what: string, text: string, why: RegExp][] = [
    ['a word', good.replace('"subject":"b"', '"subject":"x"'), /audit\.log line 2 was changed/],
    ['a line gone', without(1), /audit\.log line 2 has number 3 after 1/],
    ['the first line gone', without(0), /audit\.log line 1 has number 2 after 0/],
    ['two swapped', [one, three, two, four, ''].join('\n'), /line 2 has number 3 after 1/],
    ['one twice', [one, two, two, three, four, ''].join('\n'), /line 3 has number 2 after 2/],
    ['one exchanged for a well-made one', [one, forged, three, four, ''].join('\n'), /line 3 does not follow/],
    ['spaces', good.replace('"seq":2,', '"seq": 2,'), /line 2 does not have the format of the log/],
    [
      'a field more',
      good.replace('"subject":"b"', '"subject":"b","x":1'),
      /line 2 does not have the format of the log/,
    ],
    [
      'cut off at the end',
      [one, two, ''].join('\n'),
      /the last lines are missing: entry 4 was written, but 2 is the last one/,
    ],
    ['empty', '', /entry 4 was written, but 0 is the last one/],
  ]
  for (const [what, text, why] of tampered) {
    assert.notEqual(text, good, what)
    writeFileSync(file, text)
    const { chain } = await log.read(ALL)
    assert.ok(!chain.ok, what)
    assert.match(chain.why, why, what)
  }
  writeFileSync(file, good)
  assert.equal((await log.read(ALL)).chain.ok, true)
  await log.close()
})

test('an entry that is written while the log is read is no fault', async (t) => {
  const { file, open } = place(t)
  const log = await open()
  await log.record(auditEvent('a'))
  const known = parseLine(readFileSync(file, 'utf8').trim())
  await log.record(auditEvent('b'))
  assert.equal((await readAudit(file, ALL, known)).chain.ok, true)
  await log.close()
})

test('no byte can be changed without detection', async () => {
  const { line } = link(ROOT, { ...auditEvent('some machine'), detail: 'for a day' }, '2026-11-22T00:00:00.000Z')
  const at = fc.integer({ min: 0, max: line.length - 1 })
  await fc.assert(
    fc.property(at, fc.string({ minLength: 1, maxLength: 1 }), (position, letter) => {
      fc.pre(line[position] !== letter)
      const linked = parseLine(line.slice(0, position) + letter + line.slice(position + 1))
      assert.ok(linked === undefined || faultOf(linked, ROOT) !== undefined)
    }),
  )
})

test('an incomplete last line after a power failure is overwritten', async (t) => {
  const { file, open } = place(t)
  const log = await open()
  for (const name of ['a', 'b', 'c']) await log.record(auditEvent(name))
  await log.close()
  const { size } = statSync(file)
  for (const cut of [1, 40, 100]) {
    truncateSync(file, size - cut)
    assert.deepEqual(await subjects(file), ['a', 'b'])
    const again = await open()
    await again.record(auditEvent('c'))
    assert.equal((await again.read(ALL)).chain.ok, true, `${cut} bytes short`)
    await again.close()
    assert.deepEqual(await subjects(file), ['a', 'b', 'c'])
  }
})

test('a damaged log continues, and stays marked', async (t) => {
  const { file, open } = place(t)
  const log = await open()
  for (const name of ['a', 'b']) await log.record(auditEvent(name))
  await log.close()
  writeFileSync(file, `${readFileSync(file, 'utf8')}garbage\n`)
  const again = await open()
  await again.record(auditEvent('c'))
  const { chain, entries } = await again.read(ALL)
  await again.close()
  assert.deepEqual(
    entries.map(({ subject }) => subject),
    ['a', 'b', 'c'],
  )
  assert.deepEqual(chain, { ok: false, why: 'audit.log line 3 does not have the format of the log' })
})

test('its size is limited, and the chain continues through older files', async (t) => {
  const { file, open } = place(t)
  const log = await open(1024)
  for (let n = 1; n <= 60; n++) await log.record(auditEvent(`s${n}`))
  const { chain, entries } = await log.read(ALL)
  await log.close()
  assert.ok(chain.ok)
  assert.equal(entries.at(-1)?.subject, 's60')
  assert.ok(entries.length > 20 && entries.length < 60, `${entries.length} are kept`)
  assert.ok(statSync(`${file}.7`).size <= 1024)
  assert.equal(statSync(`${file}.8`, { throwIfNoEntry: false }), undefined)
  rmSync(`${file}.3`)
  const hole = await readAudit(file, ALL)
  assert.ok(!hole.chain.ok)
  assert.match(hole.chain.why, /^audit\.log\.2 line 1 has number/)
})

test('actions of a newer version can be read', () => {
  const { line } = link(
    ROOT,
    { ...auditEvent('x'), action: 'something-new' as 'key-made' },
    '2026-11-22T00:00:00.000Z',
  )
  assert.equal(parseLine(line)?.entry.action, 'something-new')
})

test('an entry is acknowledged although later ones keep arriving', async (t) => {
  const log = await place(t).open()
  const isDone = (): boolean => acknowledged === 50
  let acknowledged = 0
  const deadline = performance.now() + 10_000
  // A write takes several turns of the event loop, so an entry arrives during each one.
  for (let n = 0; !isDone() && performance.now() < deadline; n++) {
    void log.record(auditEvent(`key ${n}`)).then(() => n < 50 && acknowledged++)
    await setImmediate()
  }
  const wasDone = isDone()
  await log.close()
  assert.ok(wasDone)
})

test('the chain continues after logrotate has copied and emptied the open file', async (t) => {
  const { file, open } = place(t)
  const log = await open()
  await log.record(auditEvent('a'))
  writeFileSync(`${file}.1`, readFileSync(file))
  truncateSync(file)
  await log.record(auditEvent('b'))
  await log.close()
  assert.deepEqual(await subjects(file), ['a', 'b'])
  assert.ok((await readAudit(file, ALL)).chain.ok)
})
