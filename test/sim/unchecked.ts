import { nodeId, originId } from '../../src/common/index.ts'
import { HybridClock } from '../../src/knowledge/clock.ts'
import type { Draft } from '../../src/knowledge/index.ts'
import { signAll } from '../../src/knowledge/signatures.ts'
import type { World } from '../../src/swarm/simulation/index.ts'
import { EPOCH_MS, simIdentity } from '../../src/swarm/simulation/sim-node.ts'

/** Gives a node a revision of its own that no request would write, through a backup. */
export function restoreOwn(world: World, name: string, { body, item }: Pick<Draft, 'body' | 'item'>): void {
  const { now } = world.timeline
  const hlc = new HybridClock({ now: () => EPOCH_MS + Math.floor(now) }, 0).stamp()
  const origin = originId(nodeId(name), (0xf0000000 + Math.floor(now)).toString(16))
  const revision = { v: 1, item, body, deleted: false, origin, seq: 1, hlc, priority: 50 } as const
  world.wait(name, 'restore', {
    revisions: signAll([revision], simIdentity(nodeId(name))),
    first: false,
    isOwn: true,
  })
}
