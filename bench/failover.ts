/**
 * Measures how long writes fail when the leader ends: `node bench/failover.ts [--trials 15] [--only etcd|swarm]
 * [--signals SIGKILL] [--idle]`. Takes about four minutes for each group. With `--idle` the group has had no request for five seconds before the signal.
 * `etcd` is the anchor (Debian: etcd-server).
 */
import { type EtcdTimers, etcdGroup, etcdVersion } from './failover/etcd.ts'
import { swarmGroup } from './failover/swarm.ts'
import { SIGNALS, type Signal, type Group, trials } from './failover/trials.ts'
import type { Recovery } from './failover/writer.ts'
import { bench, digits, median, option, printSection, progress, quantile, selected } from './support.ts'
import type { Scope } from '../test/support/scope.ts'

const count = option('trials', 15)
const isIdle = process.argv.includes('--idle')
const groups = selected(['etcd', 'swarm'])
const signals = selected(SIGNALS, 'signals')

const ETCD: readonly EtcdTimers[] = [
  { heartbeatMs: 100, electionMs: 1000 },
  { heartbeatMs: 10, electionMs: 100 },
]

interface Result {
  readonly title: string
  readonly signal: Signal
  readonly all: readonly Recovery[]
}

async function measure(group: Group): Promise<Result[]> {
  const results: Result[] = []
  for (const signal of SIGNALS.filter((one) => signals.includes(one))) {
    progress(`${group.title}: ${count} times ${signal}`)
    const all = await trials(group, signal, count, isIdle)
    results.push({ title: group.title, signal, all })
  }
  return results
}

/** Closes one group before the next one starts, because they must not share the machine. */
async function alone(whole: Scope, open: (scope: Scope) => Group | Promise<Group>): Promise<Result[]> {
  await using stack = new AsyncDisposableStack()
  // Also closes it when the bench is interrupted.
  whole.after(() => stack.disposeAsync())
  const group = await open({ after: (close) => stack.defer(async () => void (await close())) })
  return await measure(group)
}

await bench(async (whole) => {
  const results: Result[] = []
  const notes: string[] = []
  const etcd = etcdVersion()
  if (!etcd.ok) notes.push(`etcd was not measured: ${etcd.text}.`)
  else if (groups.includes('etcd'))
    for (const timers of ETCD) {
      const title = `${etcd.text}, ${timers.heartbeatMs}/${timers.electionMs} ms`
      results.push(...(await alone(whole, (scope) => etcdGroup(scope, title, timers))))
    }
  if (groups.includes('swarm')) results.push(...(await alone(whole, (scope) => swarmGroup(scope, 'mcp-swarm'))))
  const anchors = new Map(
    results.filter(({ title }) => title.endsWith(' 10/100 ms')).map((one) => [one.signal, one.all]),
  )
  const times = (all: readonly Recovery[]): number[] => all.map(({ ms }) => ms)
  printSection({
    title: 'Leader failover',
    about:
      `Three members on loopback. Time from a signal to the leader until one of the other two accepts a write that began after it. A write begins every 10 ms and times out after 300 ms. Longest silence: the longest gap between accepted writes until a second after that, median of the trials; after SIGTERM this gap comes a little after the signal. Then the leader is started again, and the next trial waits until all three agree. Anchor: etcd with its shortest timers (heartbeat 10 ms, election 100 ms). ${notes.join(' ')}`.trim(),
    header: [
      'group',
      'signal',
      'runs',
      'min',
      'median',
      'p99',
      'max',
      '× anchor',
      'longest silence',
      'failed writes',
    ],
    rows: results.map(({ all, signal, title }) => {
      const ms = times(all)
      const anchor = anchors.get(signal)
      const figure = (value: number): string => `${digits(value)} ms`
      return [
        title,
        signal,
        String(ms.length),
        figure(Math.min(...ms)),
        figure(median(ms)),
        figure(quantile(ms, 0.99)),
        figure(Math.max(...ms)),
        anchor === undefined ? '' : anchor === all ? '1 (anchor)' : digits(median(ms) / median(times(anchor))),
        figure(median(all.map(({ silenceMs }) => silenceMs))),
        String(all.reduce((sum, { failed }) => sum + failed, 0)),
      ]
    }),
  })
})
