import { SwarmError } from '../../common/index.ts'
import { story, simulateSwarm } from '../../swarm/simulation/index.ts'
import type { Flags } from '../commands.ts'
import { out, outJson, wrongUsage } from '../print.ts'

/** Each scenario returns its verdict, and a summary in one line. */
const SCENARIOS = {
  knowledge: (seed: number, nodes: number) => {
    const verdict = story({ seed, nodes })
    const { acknowledged, digest, ticksToAgree } = verdict
    const summary = `${acknowledged} writes, agreed after ${ticksToAgree / 10} s, digest ${digest.slice(-12)}`
    return { verdict, summary }
  },
  coordination: (seed: number, nodes: number) => {
    const verdict = simulateSwarm({ seed, nodes })
    const { lineages, ticksToOne, writes } = verdict
    return { verdict, summary: `${writes} writes, ${lineages} histories, one swarm after ${ticksToOne / 10} s` }
  },
}

/** Runs deterministic cluster simulations. The same seed and number of nodes print the same lines. */
export function simulate({ json, life, nodes, runs, seed }: Flags<'simulate'>): number {
  const most = life === 'coordination' ? 12 : 26
  if (nodes < 1 || nodes > most) throw wrongUsage(`--nodes takes 1 to ${most} with --life ${life}`, 'Try 5.')
  if (runs < 1) throw wrongUsage('--runs takes 1 or more', 'Try 10.')
  for (let next = seed; next < seed + runs; next++) {
    try {
      const { summary, verdict } = SCENARIOS[life](next, nodes)
      if (json) outJson({ schema: 1, seed: next, nodes, ...verdict })
      else if (runs === 1) out(verdict.transcript.join('\n'))
      else out(`seed ${next}: ${summary}`)
    } catch (error) {
      throw new SwarmError(
        'SWARM_INTERNAL',
        `seed ${next} with ${nodes} nodes: ${(error as Error).message}`,
        `mcp-swarm simulate --life ${life} --seed ${next} --nodes ${nodes}`,
        { cause: error },
      )
    }
  }
  return 0
}
