import { countExcludedConflicts, repairFolds } from '../../knowledge/requests/index.ts'
import { nodeOfMember } from '../../swarm/leadership/index.ts'
import { isGone } from '../../swarm/membership/index.ts'
import { ban, LeaderReporter } from '../../swarm/requests/index.ts'
import type { NodeView } from '../../swarm/router/index.ts'
import { type Cores, rosterOf } from './cores.ts'
import { isIdle, updateStage } from './health.ts'

/** Interval at which the leader checks the roster for revoked members. Ticks. */
const BAN_TICKS = 10
/** Interval for recounting `revived`, which is part of the item count in probes, and the distrusted authors. Ticks. */
const COUNT_TICKS = 10

/** The work of each tick: it passes the time to the cores, and starts the checks that are due. */
export class Upkeep {
  readonly #cores: Cores
  readonly #leaderReporter = new LeaderReporter()
  /** The store's last row at the previous tick. Trust changes with stored records, and otherwise rarely. */
  #checkedRow = -1
  #revived = 0

  constructor(cores: Cores) {
    this.#cores = cores
  }

  /** `lateMs`: how long a blocked event loop delayed the tick. */
  tick(lateMs = 0): void {
    const cores = this.#cores
    const { context, coordinator, disk, embeddings, indexer, jobs, learned, limiter, loop, members, parts } = cores
    const { reconciler, replica, tasks, trust } = cores
    const { admission } = parts
    loop.ticks += 1
    limiter.tick()
    const { digest, itemsVisible } = replica
    const isRecount = loop.ticks % COUNT_TICKS === 0
    if (isRecount) this.#revived = trust.revived
    const items = itemsVisible + this.#revived
    loop.perform(members.tick({ digest, items }, lateMs, isIdle(cores)))
    replica.correctClock(members.clockBehindMs)
    loop.perform(replica.tick())
    loop.runner.tick()
    loop.perform(reconciler.tick())
    tasks.tick()
    loop.taskRunner.tick()
    this.#checkItems(isRecount)
    disk.tick()
    indexer.tick()
    embeddings.tick()
    jobs.tick()
    learned.tick(parts.onEvent)
    loop.perform(replica.setWatermark(coordinator.state?.horizon ?? null))
    route(cores, lateMs)
    if (admission) {
      loop.perform(admission.tick())
      if (loop.ticks % BAN_TICKS === 0) ban(context, (node) => admission.isRevoked(node))
    }
    this.#leaderReporter.check(coordinator, parts.identity.self, parts.onEvent)
    if (this.#leaderReporter.isLeaderOverdue)
      loop.perform(members.look(coordinator.groupMember?.config.voters.map(nodeOfMember) ?? []))
    updateStage(cores)
  }

  /** Starts the checks that new revisions and changes of trust make necessary. */
  #checkItems(isRecount: boolean): void {
    const { collisions, contents, context, eraser, indexer, loop, trust } = this.#cores
    const isStored = this.#checkedRow !== contents.row
    if (isRecount || isStored) {
      const shifted = trust.shifted()
      indexer.renew(shifted)
      contents.excludedConflicts.isOutdated ||= isStored || shifted.length > 0
    }
    this.#checkedRow = contents.row
    if (isRecount && contents.excludedConflicts.isOutdated) {
      contents.excludedConflicts.isOutdated = false
      loop.run(countExcludedConflicts(context), (counted) => {
        if (counted.ok) contents.excludedConflicts.count = counted.value
      })
    }
    if (collisions.tick(contents.row, indexer.isComplete)) loop.run(collisions.recheck(context))
    if (isRecount && contents.hasNewDeletion && context.isCaughtUp()) {
      contents.hasNewDeletion = false
      loop.run(repairFolds(context))
    }
    const erasing = eraser.tick()
    if (erasing) loop.run(erasing)
  }
}

/** Gives the router the current members, and reports this node's load to them. */
function route(cores: Cores, lateMs: number): void {
  const { coordinator, loop, router, stage } = cores
  router.setMembers(() => routerViews(cores), coordinator.state?.topics ?? {})
  const draining = stage.now === 'draining'
  router.report({ open: loop.runner.open, late: Math.round(lateMs), draining })
  router.tick()
}

function routerViews(cores: Cores): readonly NodeView[] {
  const { members, parts, replica } = cores
  const peers = new Set(parts.transport.peers())
  const drained = new Set(rosterOf(cores).flatMap((one) => (one.draining ? [one.node] : [])))
  return members
    .list()
    .filter((one) => !isGone(one))
    .map(({ health, id, name, role, rttMs }) => ({
      id,
      name,
      role,
      rttMs,
      isFit: health === 'healthy' && peers.has(id),
      isDrained: drained.has(id),
      isSame: replica.isSame(id),
    }))
}
