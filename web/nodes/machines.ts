import type { NodeView, Reply, Status } from '../shared/types.ts'

/* The nodes of the swarm in one list, whether this node has met them since its start or not. */

export type Machine = Pick<NodeView, 'addresses' | 'certificate' | 'id' | 'name' | 'standing'> & {
  /** What the node reports about itself; missing if it has not been met. */
  readonly met?: NodeView
  readonly state: string
  readonly tone: '' | 'good' | 'warn' | 'bad'
  readonly error?: string | null | undefined
}

/** Returns the IP address or name in a multiaddr. */
export const hostOf = (address: string): string => address.split('/')[2] ?? address

/** Returns the hosts of a machine, without loopback if it has others. */
export function hostsOf({ addresses }: Machine): readonly string[] {
  const all = [...new Set(addresses.map(hostOf))]
  const outer = all.filter((host) => !/^(?:127\.|::1$|fe80:)/.test(host))
  return outer.length > 0 ? outer : all
}

function stateOf({ health, self, stage }: NodeView, isExcluded: boolean): Pick<Machine, 'state' | 'tone'> {
  // The others refuse an excluded node, so it knows nothing about their health.
  if (isExcluded) return self ? { state: 'excluded', tone: 'bad' } : { state: 'unknown', tone: '' }
  if (health === 'suspect') return { state: 'not answering', tone: 'warn' }
  if (health !== 'healthy') return { state: health === 'left' ? 'stopped' : 'offline', tone: '' }
  if (stage === 'degraded') return { state: 'degraded', tone: 'warn' }
  return { state: stage === 'synchronizing' ? 'catching up' : 'online', tone: 'good' }
}

/** `isOld`: the node of this page does not answer, so the states that it last reported may have changed. */
export function machinesOf(
  { absent, nodes, unreached }: Reply<'GET /v1/nodes'>,
  { knowledge: { hidden = 0 }, swarm }: Status,
  isOld = false,
): readonly Machine[] {
  const isExcluded = swarm.excluded !== undefined
  return [
    ...nodes.map((met): Machine => {
      const { state, tone } = stateOf(met, isExcluded)
      // As on Home and in Knowledge, hidden items do not count.
      const items = Math.max(0, met.items - hidden)
      return { ...met, met: { ...met, items }, ...(isOld ? { state: `was ${state}`, tone: '' } : { state, tone }) }
    }),
    ...absent.map((one): Machine => {
      const tried = unreached.find(({ id }) => id === one.id)
      const state = one.removed ? 'removed' : isExcluded ? 'unknown' : 'offline'
      return { ...one, addresses: tried?.addresses ?? [], error: tried?.last_error, state, tone: '' }
    }),
  ]
}
