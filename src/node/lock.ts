import { SwarmError } from '../common/index.ts'
import { type NodePaths, refuseHolder, refuseOtherContainer, takeLock } from '../common/files/index.ts'
import { lockInKernel } from './storage/index.ts'

/**
 * Takes the lock of a node's folder, like `takeLock`. A pid from another container is meaningless here, so such a
 * process counts as running while it holds the kernel's lock or listens on the node's socket.
 */
export async function lockNode(
  paths: Pick<NodePaths, 'lock' | 'socket'>,
  name: string,
  command?: string,
): Promise<() => void> {
  await refuseOtherContainer(paths, name)
  const unlock = lockInKernel(`${paths.lock}.db`)
  if (!unlock) {
    refuseHolder(paths.lock, name)
    throw new SwarmError(
      'SWARM_ALREADY_RUNNING',
      `another process uses the files of "${name}", possibly in another container with the same state directory`,
      'Stop it first, or give each container its own state directory.',
    )
  }
  using held = new DisposableStack()
  held.defer(unlock)
  held.defer(takeLock(paths.lock, name, command))
  const locks = held.move()
  return () => locks.dispose()
}
