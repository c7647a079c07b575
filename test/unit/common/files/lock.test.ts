import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { createServer } from 'node:net'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { readHolder, takeLock } from '../../../../src/common/files/index.ts'
import { lockNode } from '../../../../src/node/lock.ts'
import { lockInKernel } from '../../../../src/node/storage/index.ts'
import { until } from '../../../support/cli.ts'
import { smallDisk } from '../../../support/small-disk.ts'

function lockFile(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), 'mcp-swarm-lock-'))
  t.after(() => rmSync(dir, { recursive: true }))
  return join(dir, 'lock')
}

test('a lock of a living process is refused with its pid and a next step', async (t) => {
  const file = lockFile(t)
  const other = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'])
  t.after(() => other.kill())
  await once(other, 'spawn')
  writeFileSync(file, JSON.stringify({ pid: other.pid }))
  assert.equal(readHolder(file)?.pid, other.pid)
  assert.throws(() => takeLock(file, 'atlas'), {
    code: 'SWARM_ALREADY_RUNNING',
    message: new RegExp(`process ${other.pid}`),
    next: /mcp-swarm stop --name atlas/,
  })
})

test('on macOS a lock is stale if another program has its pid', (t) => {
  t.mock.property(process, 'platform', 'darwin')
  const file = lockFile(t)
  const holderSince = (since?: string): number | undefined => {
    writeFileSync(file, JSON.stringify({ pid: process.ppid, since }))
    utimesSync(file, 1, 1)
    return readHolder(file)?.pid
  }
  const since = String(execFileSync('/bin/ps', ['-o', 'lstart=', '-p', `${process.ppid}`], { env: { TZ: 'UTC' } }))
  assert.deepEqual([holderSince(since.trim()), holderSince()], [process.ppid, process.ppid])
  assert.equal(holderSince('Mon Jan  1 00:00:00 2024'), undefined)
})

test('a lock of an ended process is taken over', async (t) => {
  const file = lockFile(t)
  const other = spawn(process.execPath, ['-e', ''])
  await once(other, 'close')
  writeFileSync(file, JSON.stringify({ pid: other.pid, started: '1' }))
  assert.equal(readHolder(file), undefined)
  takeLock(file, 'atlas')()
  assert.equal(existsSync(file), false, 'released')
})

test(
  'a pid that belongs to another process now does not hold the lock',
  { skip: process.platform === 'linux' ? false : 'start times are read from /proc' },
  (t) => {
    const file = lockFile(t)
    writeFileSync(file, JSON.stringify({ pid: process.ppid, started: '1' }))
    assert.equal(readHolder(file), undefined)
  },
)

test('an empty or incomplete lock file holds nothing', (t) => {
  const file = lockFile(t)
  for (const text of ['', '{"pid":', '[]', '{"pid":"x"}']) {
    writeFileSync(file, text)
    takeLock(file, 'atlas')()
  }
})

test(
  'a node in another container holds the lock while its socket accepts connections',
  { skip: process.platform === 'linux' ? false : 'needs pid namespaces' },
  async (t) => {
    const lock = lockFile(t)
    const paths = { lock, socket: `${lock}.sock` }
    takeLock(lock, 'atlas')
    // Both are process 1 of their containers.
    const foreign = readFileSync(lock, 'utf8').replace(/pid:\[\d+\]/, 'pid:[1]')
    writeFileSync(lock, foreign)
    const server = createServer().listen(paths.socket).unref()
    await once(server, 'listening')
    await assert.rejects(lockNode(paths, 'atlas'), { code: 'SWARM_ALREADY_RUNNING', message: /another container/ })
    assert.equal(readFileSync(lock, 'utf8'), foreign)

    await once(server.close(), 'close')
    const release = await lockNode(paths, 'atlas')
    release()
  },
)

test('the lock of another machine holds while it is touched', (t) => {
  const file = lockFile(t)
  writeFileSync(file, JSON.stringify({ pid: process.pid, host: 'far-away', boot: 'another' }))
  assert.throws(() => takeLock(file, 'atlas'), { code: 'SWARM_ALREADY_RUNNING', message: /on the machine far-away/ })
  const earlier = new Date(Date.now() - 61_000)
  utimesSync(file, earlier, earlier)
  takeLock(file, 'atlas')()
})

test('a lock is taken over at once after a reboot, or after a change of the host name', (t) => {
  const file = lockFile(t)
  const release = takeLock(file, 'atlas')
  const own = JSON.parse(readFileSync(file, 'utf8')) as { readonly host: string }
  release()
  assert.equal(own.host, hostname())
  for (const changed of [{ boot: 'earlier' }, { host: 'former-name' }]) {
    writeFileSync(file, JSON.stringify({ ...own, ...changed }))
    takeLock(file, 'atlas')()
  }
})

test('the holder touches its lock', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] })
  const file = lockFile(t)
  t.after(takeLock(file, 'atlas'))
  utimesSync(file, 0, 0)
  t.mock.timers.tick(30_000)
  await until('the lock is touched', () => statSync(file).mtimeMs > 0)
})

test(
  'garbage in lock.db does not disable the lock of the kernel, and an unusable lock.db is reported',
  { skip: process.platform === 'linux' ? false : 'only Linux has that lock' },
  (t) => {
    const file = `${lockFile(t)}.db`
    writeFileSync(file, 'not a database '.repeat(100))
    const release = lockInKernel(file)
    assert.ok(release)
    assert.equal(lockInKernel(file), undefined)
    release()

    rmSync(file)
    mkdirSync(file)
    assert.throws(() => lockInKernel(file), { code: 'SWARM_STATE_DIR', message: /lock\.db/ })
  },
)

test('the lock in a copy of a folder holds nothing, unlike that in a linked or moved folder', (t) => {
  const dir = lockFile(t)
  const lockIn = (suffix: string): string => join(dir + suffix, 'lock')
  takeLock(lockIn(''), 'atlas')
  const own = JSON.parse(readFileSync(lockIn(''), 'utf8')) as object
  writeFileSync(lockIn(''), JSON.stringify({ ...own, pid: process.ppid, started: '' }))
  cpSync(dir, `${dir}-copy`, { recursive: true })
  assert.equal(readHolder(lockIn('-copy')), undefined)
  takeLock(lockIn('-copy'), 'atlas')()

  symlinkSync(dir, `${dir}-link`)
  assert.equal(readHolder(lockIn('-link'))?.pid, process.ppid)
  renameSync(dir, `${dir}-moved`)
  t.after(takeLock(lockIn(''), 'atlas'))
  assert.equal(readHolder(lockIn('-moved'))?.pid, process.ppid)
})

test('a lock on another device holds in a second mount of its folder, but not in a copy', (t) => {
  const disk = smallDisk(t, '1m')
  if (!disk) return
  for (const folder of ['node', 'empty', 'mount']) mkdirSync(join(disk, folder))
  const [path, copy] = [join(disk, 'node/lock'), lockFile(t)]
  for (const file of [path, copy]) writeFileSync(file, JSON.stringify({ pid: process.ppid, path }))
  assert.equal(readHolder(copy), undefined)
  assert.deepEqual(readdirSync(join(disk, 'node')), ['lock'])
  const layers = `lowerdir=${disk}/node:${disk}/empty`
  if (spawnSync('mount', ['-t', 'overlay', '-o', layers, 'overlay', join(disk, 'mount')]).status !== 0)
    return t.skip('needs overlayfs')
  assert.equal(readHolder(join(disk, 'mount/lock'))?.pid, process.ppid)
})
