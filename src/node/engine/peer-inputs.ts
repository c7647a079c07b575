import { type NodeId, unreachable } from '../../common/index.ts'
import { decideGuest } from '../../knowledge/requests/index.ts'
import { decode, type Decoded, guestDecision, isFor, isRoutine } from '../../swarm/requests/index.ts'
import type { Cores } from './cores.ts'

/* Hands the connections and messages of peers to the cores. */

export function peerUp(cores: Cores, peer: NodeId): void {
  const { coordinator, limiter, loop, members, parts, reconciler, replica, router, tasks } = cores
  if (!limiter.up(peer)) return parts.transport.disconnect(peer, limiter.shut(peer) ?? '')
  loop.perform(parts.admission?.up(peer) ?? [])
  recordGuest(cores, peer)
  loop.perform(coordinator.up(peer))
  loop.perform(members.up(peer))
  loop.perform(replica.up(peer))
  router.up(peer)
  reconciler.up(peer)
  tasks.up()
}

function recordGuest({ context, loop, parts: { admission }, trust }: Cores, peer: NodeId): void {
  const decision = admission && guestDecision(admission, trust.authors, peer, trust.now)
  if (decision) loop.run(decideGuest(context, decision))
}

export function peerDown(cores: Cores, peer: NodeId, why: string): void {
  const { coordinator, jobs, limiter, loop, members, parts, reconciler, replica, router, tasks } = cores
  if (!limiter.down(peer)) return
  jobs.gone(peer)
  loop.perform(parts.admission?.down(peer) ?? [])
  loop.perform(coordinator.down(peer))
  loop.perform(members.down(peer, why))
  loop.perform(replica.down(peer))
  router.down(peer)
  loop.perform(reconciler.down(peer))
  tasks.down(peer)
}

/** Reads a frame of a peer. */
export function readFrame(cores: Cores, peer: NodeId, frame: Uint8Array): void {
  const share = cores.limiter.take(peer, frame.length)
  if (share.is === 'out') disconnect(cores, peer, share.why)
  if (share.is !== 'in') return
  const decoded = decode(frame)
  if (decoded.ok) return receive(cores, peer, decoded.value)
  reportBadFrame(cores, peer, `sent ${decoded.error.why}`, frame.length)
}

/** Hands a message to its core. */
export function receive(cores: Cores, peer: NodeId, message: Decoded): void {
  const { coordinator, jobs, loop, members, parts, reconciler, replica, router, tasks } = cores
  const { admission } = parts
  // Frames of a revoked member may still be on their way, or come through others.
  if (admission?.isRevoked(peer)) return
  if (!isRoutine(message)) loop.noteWork()
  if (message.kind === 'hello' || message.kind === 'presence') {
    const wrong = admission?.objection(peer, message.name, message.role) ?? null
    if (wrong !== null) return reportBadFrame(cores, peer, wrong)
  }
  if (message.kind === 'unknown') {
    if (!members.isNewer(peer)) reportBadFrame(cores, peer, `sent a message with a wrong kind: ${message.name}`)
  } else if (isFor('members', message)) loop.perform(members.receive(peer, message))
  else if (isFor('replica', message)) loop.perform(replica.receive(peer, message))
  else if (isFor('reconciler', message)) loop.perform(reconciler.receive(peer, message))
  else if (isFor('given', message)) {
    loop.perform(replica.take(peer, message.lost ?? message.revisions))
    loop.perform(reconciler.fetched(peer, message.id, message.covered))
  } else if (isFor('jobs', message)) jobs.summed(peer, message)
  else if (isFor('coordinator', message)) loop.perform(coordinator.receive(peer, message))
  else if (isFor('tasks', message)) tasks.receive(peer, message)
  else if (isFor('admission', message)) loop.perform(admission?.receive(peer, message) ?? [])
  else if (isFor('router', message)) router.receive(peer, message)
  else unreachable(message)
}

function reportBadFrame(cores: Cores, peer: NodeId, what: string, bytes = 0): void {
  const { isLogged, verdict } = cores.limiter.unread(peer, bytes)
  if (isLogged) cores.loop.note('warn', `${peer}: ${what}; ignored`)
  if (verdict.is === 'out') disconnect(cores, peer, verdict.why)
}

function disconnect({ loop, parts }: Cores, peer: NodeId, why: string): void {
  loop.note('warn', `disconnected ${peer}: ${why}`)
  parts.transport.disconnect(peer, why)
}
