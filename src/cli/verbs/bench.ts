import { asSwarmError, TEST_AGENT } from '../../common/index.ts'
import { call, findRunningNode } from '../client.ts'
import type { Flags } from '../commands.ts'
import { plain, say, show } from '../print.ts'

/** The time is split between two phases: one caller, then `CALLERS` concurrent ones. */
const PHASES = 2
const CALLERS = 8
const FIXES_MAX = 100
/** A setting that no node reads; deleted at the end. */
const params = { key: 'x.bench' }
const WRITES = 20

export async function bench({ seconds = 20, ...flags }: Flags<'bench'>): Promise<number> {
  const node = await findRunningNode(flags)
  const { items } = await call(node, 'GET /v1/items', { query: { kind: 'fix', limit: FIXES_MAX } })
  // A busy node forwards questions to others, so the errors of private items must not be used.
  const known = items.flatMap((item) => ('error' in item && !item.scope ? (item.error?.sample ?? []) : []))
  const errors = known.length > 0 ? known : ['Error: nothing like this is known']
  // Writes are measured first, so that a swarm without a leader is reported at once.
  const writes: number[] = []
  try {
    for (let value = 0; value < WRITES; value++) {
      const begun = performance.now()
      await call(node, 'PUT /v1/settings/:key', { params, body: { value } })
      writes.push(performance.now() - begun)
    }
    await call(node, 'DELETE /v1/settings/:key', { params })
  } catch (error) {
    if (asSwarmError(error).code !== 'SWARM_FORBIDDEN') throw error
  }
  if (!flags.json) say(`asking for ${seconds} s ...`)
  const ask = async (until: number): Promise<readonly number[]> => {
    const times: number[] = []
    for (let at = 0; performance.now() < until; at++) {
      const begun = performance.now()
      await call(node, 'POST /v1/resolve', { body: { error: errors[at % errors.length], agent: TEST_AGENT } })
      times.push(performance.now() - begun)
    }
    return times
  }
  const phaseMs = (seconds * 1000) / PHASES
  const alone = await ask(performance.now() + phaseMs)
  const end = performance.now() + phaseMs
  const together = (await Promise.all(Array.from({ length: CALLERS }, () => ask(end)))).flat()

  const { nodes } = await call(node, 'GET /v1/nodes')

  const report = {
    schema: 1,
    known_errors: known.length,
    answer_ms: percentiles(alone),
    answers_per_second: Math.round((together.length * 1000) / phaseMs),
    busy_answer_ms: percentiles(together),
    setting_ms: writes.length > 0 ? percentiles(writes) : null,
    nodes: nodes.filter(({ self }) => !self).map(({ name, rtt_ms: rtt }) => ({ name, rtt_ms: rtt })),
  }
  const { answer_ms: one, busy_answer_ms: busy } = report
  return show(flags, report, () =>
    [
      `${known.length > 0 ? 'A known' : 'An unknown'} error is answered in ${one.median} ms, 99 of 100 in ${one.p99} ms.`,
      `${CALLERS} callers get ${report.answers_per_second} answers a second, each in ${busy.median} ms.`,
      report.setting_ms
        ? `A setting is confirmed by the swarm in ${report.setting_ms.median} ms.`
        : 'Settings are not measured: a guest, worker or gateway may not change them.',
      ...report.nodes.map(({ name, rtt_ms: rtt }) =>
        rtt === null ? `${plain(name)} does not answer.` : `${plain(name)} is ${round(rtt)} ms away.`,
      ),
    ].join('\n'),
  )
}

const round = (ms: number): number => (ms < 10 ? Math.round(ms * 10) / 10 : Math.round(ms))

function percentiles(times: readonly number[]): { readonly median: number; readonly p99: number } {
  const sorted = times.toSorted((a, b) => a - b)
  const at = (share: number): number => round(sorted[Math.floor(sorted.length * share)] ?? 0)
  return { median: at(0.5), p99: at(0.99) }
}
