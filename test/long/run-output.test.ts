import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, LAUNCHER, until } from '../support/cli.ts'

const skip = process.platform !== 'linux'

/** Runs a shell script in which `$0` is mcp-swarm. */
const shell = (home: Home, script: string): { stdout: string; stderr: string; status: number | null } =>
  spawnSync('sh', ['-c', script, LAUNCHER], {
    cwd: home.dir,
    env: home.env,
    encoding: 'utf8',
    timeout: 60_000,
    killSignal: 'SIGKILL',
  })

test('run keeps the order of both outputs if they go to one place', { skip }, (t) => {
  const { stdout } = shell(new Home(t), `"$0" run -- sh -c 'for n in $(seq 50); do echo a; echo b >&2; done' 2>&1`)
  assert.equal(stdout, 'a\nb\n'.repeat(50))
})

test('run ends with its command when the output is on a full disk', { skip }, (t) => {
  const { status, stderr } = shell(new Home(t), `exec "$0" run -- seq 200000 >/dev/full`)
  assert.match(stderr, /the disk is full/)
  assert.equal(status, 1)
})

test('SIGTERM ends run although its output is not read', { skip }, async (t) => {
  const home = new Home(t)
  const child = home.spawn(['run', '--', 'sh', '-c', '(sleep 0.5; touch written) & exec yes'])
  child.stdout?.pause()
  await until('the command has written for a while', () => existsSync(join(home.dir, 'written')))
  child.kill('SIGTERM')
  await until('run has ended', () => child.exitCode === 143)
  child.stdout?.destroy()
})

test('run tells a script with Windows line endings from a missing command', { skip }, async (t) => {
  const home = new Home(t)
  writeFileSync(join(home.dir, 'build.sh'), '#!/bin/sh\r\necho built\r\n', { mode: 0o755 })
  const { code, stderr } = await home.cli(['run', '--', './build.sh'])
  assert.equal(code, 127)
  assert.match(stderr, /build.sh: cannot execute: required file not found/)
})

test('run passes on signals that only it receives', { skip }, (t) => {
  const home = new Home(t)
  for (const signal of ['INT', 'QUIT', 'USR1', 'USR2']) {
    const script = `sleep 20 >&- 2>&- & trap "echo got; kill $!; exit 0" ${signal}; kill -${signal} $PPID; wait`
    const { stderr, stdout } = shell(home, `setsid -w "$0" run -- sh -c '${script}'`)
    assert.deepEqual([stdout, stderr], ['got\n', ''], signal)
  }
})

test('under nohup, run and its command survive SIGHUP', { skip }, (t) => {
  const { status, stdout } = shell(new Home(t), `nohup "$0" run -- sh -c 'kill -HUP $PPID $$; echo survived'`)
  assert.deepEqual([status, stdout], [0, 'survived\n'])
})

test('the command of run gets the variables of the user unchanged', (t) => {
  const { stdout } = shell(new Home(t), `root=a node=b package=c "$0" run -- printenv root node package`)
  assert.equal(stdout, 'a\nb\nc\n')
})

test('a node under nohup survives SIGHUP, and opens no debugger on SIGUSR1', { skip }, async (t) => {
  const home = new Home(t)
  const node = spawn('nohup', [LAUNCHER, 'start'], {
    cwd: home.dir,
    env: home.env,
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  t.after(() => node.kill('SIGKILL'))
  let printed = ''
  node.stderr.on('data', (chunk: Buffer) => (printed += String(chunk)))
  await until('the node serves', async () => (await home.cli(['status'])).code === 0)
  node.kill('SIGHUP')
  node.kill('SIGUSR1')
  assert.equal((await home.cli(['share', '--error', 'Error: broken', '--action', 'Mend it.'])).code, 0)
  assert.doesNotMatch(printed, /Debugger/)
  node.kill('SIGTERM')
  await until('the node has stopped', () => node.exitCode === 0)
})

test('a command that opens /dev/stdout after its reader has gone does not block', { skip }, (t) => {
  const script = 'trap : PIPE; yes; (echo late >/dev/stdout); echo ended >&2'
  const { stderr, stdout } = shell(new Home(t), `"$0" run -- sh -c '${script}' | head -1`)
  assert.deepEqual([stdout, stderr], ['y\n', 'ended\n'])
})

test('SIGINT to the process group reaches the command once', { skip }, (t) => {
  const script = 'process.on("SIGINT", console.log); process.kill(0, "SIGINT"); setTimeout(() => {}, 1000)'
  const { stdout } = shell(new Home(t), `setsid -w "$0" run -- "${process.execPath}" -e '${script}'`)
  assert.equal(stdout, 'SIGINT 2\n')
})

test('a slow reader gets all output of a command that survived a signal', { skip }, (t) => {
  const script = 'trap "got=1" HUP; kill -HUP $PPID; until [ $got ]; do :; done; head -c 150000 /dev/zero; touch done'
  const reader = 'until [ -e done ]; do sleep 0.1; done; sleep 2; wc -c'
  assert.equal(shell(new Home(t), `"$0" run -- sh -c '${script}' | (${reader})`).stdout, '150000\n')
})

test('under nohup, run reports a missing command itself and adds no variable', { skip }, (t) => {
  const { stderr, stdout } = shell(new Home(t), 'nohup "$0" run -- missing; nohup "$0" run -- env')
  assert.match(stderr, /^mcp-swarm: missing: command not found/)
  assert.match(stdout, /^PATH=/m)
  assert.doesNotMatch(stdout, /NOHUP/)
})
