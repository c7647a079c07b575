import type { Cores } from './cores.ts'

/** Returns why this node is degraded; null if it is not. */
export function troubleOf({ coordinator, disk, indexer, parts }: Cores): string | null {
  const failure = parts.unreadable?.() ?? disk.storeFailure ?? disk.admissionFailure?.message
  if (failure !== undefined) return failure
  if (indexer.trouble !== null) return `the search index is incomplete: ${indexer.trouble}`
  return coordinator.blocked === null ? null : `no vote: ${coordinator.blocked}`
}

/** Sets the node's stage from the present state of its cores. */
export function updateStage(cores: Cores): void {
  const { backlog, contents, coordinator, indexer, loop, members, replica, stage } = cores
  backlog.update(replica.missing, contents.row, loop.ticks)
  stage.update({
    trouble: troubleOf(cores),
    isAlone: members.isAlone,
    isInGroup: coordinator.groupMember !== null,
    hasLeader: coordinator.leader !== null,
    ticks: loop.ticks,
    isBehind: backlog.size > 0 || indexer.isBusy,
  })
}

/** Ends `discovering` without waiting for the next tick, because a lone node elects itself sooner. */
export function noticeGroup(cores: Cores): void {
  if (cores.stage.now === 'discovering' && cores.coordinator.groupMember) updateStage(cores)
}

/** Time without work after which a node is idle. Ticks. */
const IDLE_TICKS = 20

/** Returns true if the node has had nothing to do for a while, so that its ticks may be deferred. */
export function isIdle({ coordinator, embeddings, loop, stage, tasks }: Cores): boolean {
  if (loop.ticksWithoutWork < IDLE_TICKS) return false
  const open = loop.runner.open + loop.taskRunner.open + tasks.index.open
  return open === 0 && stage.now === 'serving' && !embeddings.hasWork && coordinator.isIdle
}
