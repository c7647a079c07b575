/**
 * Measures how soon all nodes know that one was killed, and the traffic of an idle swarm: `node bench/health.ts
 * [--nodes 5] [--rounds 10] [--seconds 30]`. Needs root for network namespaces.
 */
import { execFileSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { Home, type Status } from '../test/support/cli.ts'
import { openNetwork, whyNoNetwork } from '../test/support/netns.ts'
import type { Scope } from '../test/support/scope.ts'
import { Client, ensureBuilt, socketOf } from './nodes.ts'
import { bench, option, printFigures, printSection, progress, digits } from './support.ts'

const count = Math.max(2, option('nodes', 5))
const rounds = option('rounds', 10)
const seconds = option('seconds', 30)
const POLL_MS = 2
const TIMEOUT_MS = 60_000
/** Time until the first announcements, the exchange of addresses and gossip about them are over. */
const SETTLE_MS = 20_000

interface Nodes {
  readonly nodes: readonly { readonly name: string; readonly health: string }[]
}

interface Machine {
  readonly name: string
  readonly on: readonly string[]
  readonly home: Home
  readonly client: Client
}

async function healthAt({ client }: Machine, about: string): Promise<string | undefined> {
  const { nodes } = await client.json<Nodes>('GET', '/v1/nodes')
  return nodes.find(({ name }) => name === about)?.health
}

/** Returns the milliseconds until all machines see the node `about` with this health. */
async function untilAllSee(machines: readonly Machine[], about: string, health: string): Promise<number> {
  const start = performance.now()
  await Promise.all(
    machines.map(async (machine) => {
      while ((await healthAt(machine, about)) !== health) {
        if (performance.now() - start > TIMEOUT_MS) throw new Error(`${machine.name}: ${about} is not ${health}`)
        await sleep(POLL_MS)
      }
    }),
  )
  return performance.now() - start
}

/**
 * Returns what the host has sent: TCP segments with acknowledgements, and all packets and bytes of its interface.
 */
function counters(machine: Machine): { readonly tcp: number; readonly all: number; readonly bytes: number } {
  const read = (...command: string[]): string =>
    execFileSync(machine.on[0] ?? '', [...machine.on.slice(1), ...command], { encoding: 'utf8' })
  const [names = [], values = []] = read('cat', '/proc/net/snmp')
    .split('\n')
    .filter((line) => line.startsWith('Tcp:'))
    .map((line) => line.split(' '))
  const interfaces = read('cat', '/proc/net/dev')
  const eth0 = /eth0:\s*(.*)/.exec(interfaces)?.[1]?.trim().split(/\s+/).map(Number) ?? []
  return { tcp: Number(values[names.indexOf('OutSegs')]), all: eth0[9] ?? 0, bytes: eth0[8] ?? 0 }
}

async function start(scope: Scope, names: readonly string[]): Promise<Machine[]> {
  const network = openNetwork(scope, { hosts: names.length, multicastRoute: true })
  const machines: Machine[] = []
  for (const [at, name] of names.entries()) {
    const on = network.on(at)
    const home = new Home(scope, on)
    await home.start(name, '--open')
    machines.push({ name, on, home, client: new Client(scope, socketOf(home, name)) })
  }
  return machines
}

async function kill(victim: Machine, others: readonly Machine[]): Promise<number> {
  const { node } = await victim.client.json<Status>('GET', '/v1/status')
  process.kill(node.pid, 'SIGKILL')
  const ms = await untilAllSee(others, victim.name, 'dead')
  await victim.home.start(victim.name, '--open')
  await untilAllSee(others, victim.name, 'healthy')
  return ms
}

await bench(async (scope) => {
  const why = whyNoNetwork()
  if (why !== undefined) throw new Error(why)
  ensureBuilt()
  const names = Array.from({ length: count }, (_, at) => `n${at}`)
  const machines = await start(scope, names)
  for (const name of names) await untilAllSee(machines, name, 'healthy')
  progress(`a quiet swarm of ${count}, for ${seconds} s`)
  await sleep(SETTLE_MS)
  const before = machines.map(counters)
  await sleep(seconds * 1000)
  const after = machines.map(counters)
  const rate = (field: 'tcp' | 'all' | 'bytes'): number[] =>
    after.map((now, at) => (now[field] - (before[at]?.[field] ?? 0)) / seconds)

  const times: number[] = []
  for (let round = 0; round < rounds; round++) {
    progress(`kill -9, round ${round + 1} of ${rounds}`)
    const victim = machines[1 + (round % (count - 1))]
    if (victim)
      times.push(
        await kill(
          victim,
          machines.filter((machine) => machine !== victim),
        ),
      )
  }
  printFigures(
    'Health of the members',
    `${count} nodes, each in its own network namespace. Time from the signal until all others list the node as \`dead\`, polled every ${POLL_MS} ms.`,
    [{ what: 'kill -9 until dead for all', unit: 'ms', samples: times, aim: 500 }],
  )
  const mean = (values: readonly number[]): number => values.reduce((sum, one) => sum + one, 0) / values.length
  printSection({
    title: 'A quiet swarm',
    about: `Sent per node and second, over ${seconds} s, without requests. TCP: segments, acknowledgements included.`,
    header: ['figure', 'mean', 'max', 'aim'],
    rows: [
      ['TCP segments', digits(mean(rate('tcp'))), digits(Math.max(...rate('tcp'))), '≤ 4'],
      ['packets, beacon and mDNS included', digits(mean(rate('all'))), digits(Math.max(...rate('all'))), ''],
      ['bytes', digits(mean(rate('bytes'))), digits(Math.max(...rate('bytes'))), ''],
    ],
  })
})
