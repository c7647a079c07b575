import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { refuseMainProcess, reportToSupervisor } from '../../../src/cli/verbs/start.ts'
import { until } from '../../support/cli.ts'

test('systemd hears that the node is ready, and then that it is alive', async (t) => {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-notify-'))
  t.after(() => rmSync(dir, { recursive: true }))
  const calls = join(dir, 'calls')
  writeFileSync(join(dir, 'systemd-notify'), `#!/bin/sh\necho "$NOTIFY_SOCKET $*" >>'${calls}'\n`, { mode: 0o755 })
  const PATH = `${dir}:${process.env['PATH']}`
  reportToSupervisor({ PATH })
  const timer = reportToSupervisor({ PATH, NOTIFY_SOCKET: '/run/notify', WATCHDOG_USEC: '100000' })
  t.after(() => clearInterval(timer))
  const lines = (): readonly string[] => (existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : [])
  await until('it reports twice', () => lines().length > 2)
  assert.deepEqual(new Set(lines()), new Set(['/run/notify --ready', '/run/notify WATCHDOG=1']))
})

test('the main process of a container is not restarted, because the container would end', () => {
  assert.throws(() => refuseMainProcess({ name: 'atlas' }, 1), {
    code: 'SWARM_CONFLICT',
    next: /Restart the container/,
  })
})
