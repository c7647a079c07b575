import {
  type Done,
  failed,
  type NodeId,
  ok,
  PAGE_BYTES_MAX,
  type Result,
  SwarmError,
  unreachable,
} from '../../common/index.ts'
import type { Collected, GivenPage } from '../../knowledge/index.ts'
import type { ElementPage, StoreAnswer } from '../../knowledge/reconcile/index.ts'
import { decideGuest, rewrite, writeAgain } from '../../knowledge/requests/index.ts'
import { plainDeep } from '../../privacy/safety/index.ts'
import { encode, isRoutine, redeem, sendCommand, streamClassOf } from '../../swarm/requests/index.ts'
import { committed } from './commits.ts'
import type { Effect } from './context/index.ts'
import type { Cores } from './cores.ts'
import { noticeGroup } from './health.ts'
import { receive } from './peer-inputs.ts'

/** Performs one effect of a core: calls the port, and hands its reply back through the inbox. */
export function performEffect(cores: Cores, effect: Effect): void {
  const { callers, context, coordinator, disk, indexer, jobs, limiter, loop, members, parts, reconciler, replica } =
    cores
  if (effect.do === 'send' ? !isRoutine(effect.message) : effect.do !== 'digest') loop.noteWork()
  const { onEvent, raft, reopen, store, transport } = parts
  switch (effect.do) {
    case 'commit':
      return store.commit(
        effect.revisions,
        loop.queued((result) => committed(cores, effect.token, result)),
      )
    case 'read':
      return store.range(
        effect.origin,
        effect.from,
        effect.to,
        PAGE_BYTES_MAX,
        loop.queued((result) => loop.perform(replica.loaded(effect.token, result))),
      )
    case 'sum': {
      const { promise, to, until } = effect
      let promised: Result<void> = ok(undefined)
      // The store answers in the order of the calls.
      if (promise) store.writeSideTable([promise], [], (result) => (promised = result))
      return store.sum(
        until,
        loop.queued((sum) => loop.perform(replica.summed(until, to, promised.ok ? sum : promised))),
      )
    }
    case 'collect':
      return store.collect(effect.until, effect.keepsContested ?? false, afterCollecting(cores))
    case 'drop':
      return store.drop(effect.numbers, effect.until, effect.keeper ?? null, afterCollecting(cores))
    case 'unmark-gone':
      return store.unmarkGone(warnOnFailure(cores))
    case 'mark-gone':
      return store.markGone(effect.numbers, warnOnFailure(cores))
    case 'side-table':
      return store.writeSideTable(effect.put, effect.remove, warnOnFailure(cores))
    case 'write-again':
      return loop.run(writeAgain(context, effect.revision), ({ ok }) => {
        if (ok) store.writeSideTable(effect.put, [], warnOnFailure(cores))
      })
    case 'rewrite':
      return loop.run(rewrite(context, store, effect.revision))
    case 'send':
      if (effect.to === parts.identity.self) return receive(cores, effect.to, effect.message)
      if (effect.message.kind === 'pull') limiter.expect(effect.to)
      // A frame that cannot be sent is lost, as on the network: the cores ask again.
      return void transport.send(effect.to, encode(effect.message), streamClassOf(effect.message))
    case 'publish':
      return transport.publish(encode(effect.message))
    case 'tell': {
      const frame = encode(effect.message)
      for (const peer of transport.peers()) transport.send(peer, frame, streamClassOf(effect.message))
      return
    }
    case 'write':
      return raft.write(
        effect.batch,
        loop.queued((result) => loop.perform(coordinator.written(effect.generation, effect.id, result))),
      )
    case 'create':
      return raft.create(
        effect.state,
        loop.queued((result) => {
          loop.perform(coordinator.created(effect.generation, effect.state, result))
          noticeGroup(cores)
        }),
      )
    case 'slept':
      return parts.keepSlept?.(effect.at)
    case 'reopen':
      return void reopen(
        loop.queued((result) =>
          loop.perform(result.ok ? coordinator.opened(result.value) : coordinator.notOpened(result.error.message)),
        ),
      )
    case 'settle':
      callers.writes.get(effect.request)?.(effect.result)
      return void callers.writes.delete(effect.request)
    case 'index':
      return indexer.kick()
    case 'renew-origin':
      return loop.perform(replica.useOrigin(parts.renewOrigin()))
    case 'note':
      return loop.note(effect.level, effect.text)
    case 'cut':
      return transport.disconnect(effect.peer, effect.why)
    case 'keep':
      return disk.keep(effect.kept)
    case 'redeem':
      return redeem(context, effect.redeem, effect.done)
    case 'decide':
      return loop.run(decideGuest(context, effect.decision), (result) => loop.perform(effect.done?.(result) ?? []))
    case 'audit':
      return onEvent({ type: 'audit', ...plainDeep(effect.auditEvent) })
    case 'forget':
      if (effect.addresses) transport.forget?.(effect.node)
      return members.forget(effect.node)
    case 'joined':
      return onEvent({ type: 'joined', member: effect.member })
    case 'left':
      return onEvent({ type: 'left', member: effect.member, why: effect.why })
    case 'agree':
      return sendCommand(context, `horizon ${effect.mark.stamp}`, { do: 'horizon', ...effect.mark })
    case 'check':
      return transport.check?.(effect.peer)
    case 'digest':
      jobs.heard(effect.peer, effect.digest)
      compareDigest(cores, effect.peer, effect.digest)
      return loop.perform(replica.peerDigest(effect.peer, effect.digest))
    case 'elements':
      return store.elements(effect.bucket, effect.after, forReconciler(cores, effect.token))
    case 'audit-sum':
      return store.keyedSum(effect.key, effect.bucket, forReconciler(cores, effect.token))
    case 'give':
      // The peer asks again when the read fails.
      return store.given(
        effect.elements,
        PAGE_BYTES_MAX,
        loop.queued((result) => (result.ok ? give(cores, effect.to, effect.id, result.value) : undefined)),
      )
    case 'offered':
      return store.lacking(
        effect.elements,
        loop.queued((result) => loop.perform(result.ok ? reconciler.want(effect.from, result.value) : [])),
      )
    case 'snapshot':
      return loop.perform(replica.forgetReportedGone(effect.from))
    default:
      unreachable(effect)
  }
}

/** Compares the digest in a peer's heartbeat with this node's. */
function compareDigest(cores: Cores, peer: NodeId, digest: string): void {
  const { backlog, contents, loop, parts, reconciler, replica } = cores
  const isEqual = digest === replica.digest
  if (isEqual) {
    contents.equalAt = parts.clock.now()
    backlog.clear()
  }
  loop.perform(reconciler.heard(peer, isEqual, isEqual || replica.agreesWith(peer)))
}

/** Sends a peer the revisions that it asked for. */
function give({ loop, replica }: Cores, to: NodeId, id: number, { covered, revisions }: GivenPage): void {
  const { effects, go } = replica.give(revisions)
  loop.perform([...effects, { do: 'send', to, message: { kind: 'given', id, covered, revisions: go } }])
}

/** Returns a store callback that filters out withheld revisions. While any are withheld, sums are refused. */
function forReconciler({ loop, reconciler, replica }: Cores, token: number): Done<ElementPage | Uint8Array> {
  const shown = (result: Result<ElementPage | Uint8Array>): StoreAnswer => {
    if (!result.ok) return result
    if (!(result.value instanceof Uint8Array))
      return ok({ ...result.value, elements: replica.visibleElements(result.value.elements) })
    return replica.hasWithheld ? failed(new SwarmError('SWARM_FORBIDDEN', 'some items are held back')) : result
  }
  return loop.queued((result) => loop.perform(reconciler.loaded(token, shown(result))))
}

/** Returns the store callback for a step of garbage collection. */
const afterCollecting = ({ contents, indexer, loop, replica, trust }: Cores): Done<Collected> =>
  loop.queued((result) => {
    loop.perform(replica.collected(result))
    contents.excludedConflicts.isOutdated = true
    if (result.ok) indexer.renew(trust.ledger.collected(result.value.removed))
  })

const warnOnFailure = ({ loop }: Cores): Done<void> =>
  loop.queued((result) => {
    if (!result.ok) loop.note('warn', `the store refuses internal notes: ${result.error.message}`)
  })
