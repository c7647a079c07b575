import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Home, LAUNCHER } from '../support/cli.ts'
import { ACTION, HERE, THERE } from '../support/errors.ts'

const MIB = 1024 * 1024
/**
 * Greatest memory use of the command line with any input, MiB. Node.js takes about 50, and the 7 MB that are kept
 * exist as bytes, text and JSON.
 */
const PEAK_MIB_MAX = 260

/** Returns a build log of this size with the error at its end. */
function longLog(bytes: number): Buffer {
  const lines = Array.from({ length: 1000 }, (_, n) => `[${n}] compiling module ${n * 7919} of the shop: ok\n`)
  const block = Buffer.from(lines.join(''))
  return Buffer.concat([...Array.from({ length: Math.ceil(bytes / block.length) }, () => block), Buffer.from(THERE)])
}

test('50 MB with the error at the end: the fix is found, with limited memory', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  const item = JSON.stringify({ error: HERE, action: ACTION, verify: 'npm test', tags: ['npm'] })
  assert.match((await home.cli(['share'], { input: item })).stdout, /^kept k_/)
  const peak = join(home.dir, 'peak')
  const probe = join(home.dir, 'probe.mjs')
  writeFileSync(
    probe,
    `import { writeFileSync } from 'node:fs'
     process.on('exit', () => writeFileSync(${JSON.stringify(peak)}, String(process.resourceUsage().maxRSS)))`,
  )
  const input = longLog(50 * MIB)
  // The node reads the input of the first command, and the program that of the second.
  for (const args of [['resolve'], ['resolve', '--file', '-']]) {
    const { code, stderr, stdout } = await home.cli(args, { input, env: { NODE_OPTIONS: `--import=${probe}` } })
    assert.equal(code, 0, stderr)
    assert.match(stdout, /npm install left-pad/)
    assert.match(stderr, /4\d MiB in its middle were skipped/)
  }
  const mib = Number(readFileSync(peak, 'utf8')) / 1024
  assert.ok(mib < PEAK_MIB_MAX, `${mib.toFixed(0)} MiB at the peak`)
})

/** Runs a shell pipeline that prints its exit codes. */
const shell = (home: Home, script: string): { stdout: string; stderr: string } =>
  spawnSync('sh', ['-c', script, LAUNCHER], { cwd: home.dir, env: home.env, encoding: 'utf8' })

test('a closed output pipe is no error, an unwritable output is one', async (t) => {
  const home = new Home(t)
  await home.start('alpha')
  await home.cli(['share', '--action', ACTION], { input: HERE })
  for (const args of ['knowledge', 'logs -n 500', '--help', 'status --json', 'simulate --seed 1 --runs 5']) {
    const { stderr, stdout } = shell(home, `( "$0" ${args}; echo "exit $?" >&2 ) | head -1`)
    assert.match(stderr, args.startsWith('logs') ? /^(?:\d{4}-\d\d-\d\d .*\n)+exit 0\n$/ : /^exit 0\n$/, args)
    assert.equal(stdout.split('\n').length, 2, args)
  }
  assert.equal(shell(home, `( "$0" status; echo "exit $?" >&2 ) | true`).stderr, 'exit 0\n')
  if (process.platform !== 'linux') return
  const full = shell(home, `"$0" status >/dev/full; echo "exit $?"`)
  assert.equal(full.stdout, 'exit 1\n')
  assert.match(full.stderr, /standard output cannot be written: the disk is full[\s\S]*code: SWARM_DISK_FULL/)
  const exported = shell(home, `"$0" export >/dev/full; echo "exit $?"`)
  assert.deepEqual([exported.stdout, exported.stderr], [full.stdout, full.stderr])
  assert.equal(shell(home, `"$0" status 2>&- >/dev/null; echo "exit $?"`).stdout, 'exit 0\n')
})
