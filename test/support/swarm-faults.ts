import { spawnSync } from 'node:child_process'
import { globSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from './cli.ts'
import { type HostNode, type HostSwarm, leaderAmong } from './host-swarm.ts'

/* Faults of real machines, applied to real processes. Each one ends by itself and leaves nothing behind. */

/** The library that changes the time of a process, if it is installed. */
export const faketime = globSync('/usr/lib/*/faketime/libfaketimeMT.so.1')[0]

/** Environment of a node whose clock can be set while it runs; `file` holds the offset. */
export const settableClock = (file: string): Readonly<Record<string, string>> =>
  faketime === undefined
    ? {}
    : {
        LD_PRELOAD: faketime,
        FAKETIME_TIMESTAMP_FILE: file,
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
        FAKETIME_NO_CACHE: '1',
      }

export interface FaultWorld extends HostSwarm {
  /** Clock files by host. */
  readonly clocks: readonly string[]
  /** The small disk with a host's state, by host; undefined for none. */
  readonly disks: readonly (string | undefined)[]
}

export interface Fault {
  readonly name: string
  /** Reason why this machine cannot apply it. */
  readonly unable?: string
  /** Matches the line of a node's log that shows that the fault was noticed. */
  readonly felt?: RegExp
  run(world: FaultWorld, ms: number): Promise<void>
}

async function leader(world: FaultWorld): Promise<HostNode> {
  let found: HostNode | undefined
  await until('there is a leader', async () => (found = await leaderAmong(world.nodes)) !== undefined)
  if (!found) throw new Error('no leader')
  return found
}

function on(world: FaultWorld, host: number, command: readonly string[], input = ''): void {
  const [file = '', ...args] = [...world.network.on(host), ...command]
  const { status, stderr } = spawnSync(file, args, { input, encoding: 'utf8' })
  if (status !== 0) throw new Error(`${command.join(' ')}: ${stderr.trim()}`)
}

/** Applies a firewall rule to a host's incoming traffic for a while. */
async function filtered(world: FaultWorld, host: number, rule: string, ms: number): Promise<void> {
  on(
    world,
    host,
    ['nft', '-f', '-'],
    `table inet fault {\n chain in {\n type filter hook input priority 0\n iif lo accept\n ${rule}\n }\n}\n`,
  )
  await sleep(ms)
  on(world, host, ['nft', 'delete', 'table', 'inet', 'fault'])
}

const setClock = (world: FaultWorld, host: number, seconds: number): void =>
  writeFileSync(world.clocks[host] ?? '', `${seconds >= 0 ? '+' : ''}${seconds}\n`)

export const crash: Fault = {
  name: 'kill -9 of the leader, and a restart',
  felt: /: its process is gone/,
  async run(world, ms) {
    const victim = await leader(world)
    await victim.end('SIGKILL')
    await sleep(ms)
    await victim.start()
  },
}

export const pause: Fault = {
  name: 'the leader is paused',
  felt: /election: leads term/,
  async run(world, ms) {
    const victim = await leader(world)
    victim.signal('SIGSTOP')
    await sleep(ms)
    victim.signal('SIGCONT')
  },
}

export const unplugged: Fault = {
  name: "the leader's host is disconnected",
  felt: /election: leads term/,
  async run(world, ms) {
    const victim = await leader(world)
    world.network.cable(victim.at, 'out')
    await sleep(ms)
    world.network.cable(victim.at, 'in')
  },
}

const noNft = spawnSync('nft', ['-v']).status === 0 ? {} : { unable: 'it needs nft' }

export const deaf: Fault = {
  name: 'the leader can send but not receive',
  felt: /election: leads term/,
  ...noNft,
  async run(world, ms) {
    await filtered(world, (await leader(world)).at, 'drop', ms)
  },
}

export const lossy: Fault = {
  name: 'every host loses 30 % of incoming packets',
  ...noNft,
  async run(world, ms) {
    await Promise.all(world.nodes.map(({ at }) => filtered(world, at, 'numgen random mod 100 < 30 drop', ms)))
  },
}

export const clockJump: Fault = {
  name: "the leader's clock jumps an hour ahead, and back",
  felt: /no longer leads/,
  ...(faketime === undefined ? { unable: 'it needs libfaketime (apt-get install faketime)' } : {}),
  async run(world, ms) {
    const victim = await leader(world)
    setClock(world, victim.at, 3_600)
    await sleep(ms)
    setClock(world, victim.at, 0)
  },
}

export const fullDisk: Fault = {
  name: 'the disk of a voter is full',
  felt: /the Raft log cannot be written/,
  ...(process.getuid?.() === 0 ? {} : { unable: 'mounting a small disk needs root' }),
  async run(world, ms) {
    const host = world.disks.findIndex((disk) => disk !== undefined)
    const ballast = join(world.disks[host] ?? '', 'ballast')
    // Repeated, because other processes free space on this disk. Ends with the disk.
    const end = performance.now() + ms
    while (performance.now() < end) {
      spawnSync('dd', ['if=/dev/zero', `of=${ballast}`, 'bs=4k', 'oflag=append', 'conv=notrunc'], { stdio: 'ignore' })
      await sleep(ms / 20)
    }
    rmSync(ballast, { force: true })
  },
}

export const FAULTS: readonly Fault[] = [crash, pause, unplugged, deaf, lossy, clockJump, fullDisk]
