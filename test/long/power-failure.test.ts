import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { copyFileSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test, type TestContext } from 'node:test'
import { Home, until } from '../support/cli.ts'
import { openNetwork, whyNoNetwork } from '../support/netns.ts'
import { TestSwarm } from '../support/test-swarm.ts'

/* A node on ext4 in an image file. A copy of that file lacks all that was not synced, like a disk after a power failure. */

/** Returns a home on such a disk; undefined, and skips the test, where none can be mounted. */
function homeOnImage(t: TestContext, on: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'mcp-swarm-power-'))
  const [image, copy, disk] = [join(folder, 'image'), join(folder, 'copy'), join(folder, 'disk')]
  mkdirSync(disk)
  spawnSync('mkfs.ext4', ['-q', image, '100m'])
  const home = spawnSync('mount', ['-o', 'loop', image, disk]).status === 0 && new Home(t, on, disk)
  t.after(() => {
    spawnSync('umount', ['-l', disk])
    rmSync(folder, { recursive: true })
  })
  if (!home) {
    t.skip('it needs mkfs.ext4 and a loop device')
    return undefined
  }
  const cutPower = async (): Promise<void> => {
    process.kill((await home.status()).node.pid, 'SIGKILL')
    // Any sync commits the journal, which has the names of other new files, but not their content.
    writeFileSync(join(disk, 'other'), 'x', { flush: true })
    copyFileSync(image, copy)
    await until('the disk is free', () => spawnSync('umount', [disk]).status === 0)
    execFileSync('mount', ['-o', 'loop', copy, disk])
  }
  return { home, cutPower }
}

test(
  'a power failure loses no item, memory, setting or shared file',
  { skip: whyNoNetwork() ?? false },
  async (t) => {
    const network = openNetwork(t, { hosts: 2, multicastRoute: true })
    const there = homeOnImage(t, network.on(0))
    if (!there) return
    const [laptop, desktop, swarm] = [there.home, new Home(t, network.on(1)), new TestSwarm()]
    const run = async (home: Home, args: readonly string[], input = ''): Promise<string> => {
      const { code, stderr, stdout } = await home.cli(args, { input, env: { HOME: join(home.dir, 'user') } })
      assert.equal(code, 0, stderr)
      return stdout
    }
    for (const home of [laptop, desktop]) {
      swarm.provision(home.dir)
      mkdirSync(join(home.dir, 'user/notes'), { recursive: true })
    }
    rmSync(join(laptop.dir, 'program'), { force: true })
    execFileSync('sync', ['-f', laptop.dir])
    await Promise.all([laptop.start('laptop', '--with', 'memory'), desktop.start('desktop')])
    writeFileSync(join(desktop.dir, 'user/notes/plan.md'), 'the plan')
    await run(desktop, ['folders', 'add', 'user/notes'])
    await run(laptop, ['folders', 'add', 'user/notes', '--key', '-'], await run(desktop, ['folders', 'key']))
    await until('the file has arrived', async () => (await run(laptop, ['folders'])).includes('equal on desktop'))
    // The laptop must not get its items back from the other machine.
    await run(desktop, ['stop'])
    await run(laptop, ['connect', 'cursor'])
    await run(laptop, ['config', 'set', 'log.level', 'debug'])
    await run(laptop, ['share', '--error', 'Error: the ledger is sealed', '--action', 'unseal it'])
    await laptop.ask('/v1/memories', { body: { question: 'Where is the ledger?', response: 'in the vault' } })
    const files = [
      'user/notes/plan.md',
      'user/.cursor/mcp.json',
      'config/mcp-swarm/config.yaml',
      'nodes/*/started.json',
      'program/*/main.js',
    ]
    const contents = (): readonly string[] =>
      globSync(files.map((file) => join(laptop.dir, file)))
        .sort()
        .map((file) => readFileSync(file, 'utf8'))
    const before = contents()
    assert.equal(before.length, files.length)

    await there.cutPower()
    assert.deepEqual(contents(), before)
    await laptop.start('laptop', '--with', 'memory')
    await until('the fix is found', async () =>
      (await laptop.cli(['resolve', 'Error: the ledger is sealed'])).stdout.includes('unseal it'),
    )
    assert.match(await run(laptop, ['memory', 'search', 'ledger', '--json']), /in the vault/)
  },
)
