import { codeOf, messageOf, SwarmError } from '../index.ts'

/** Converts a file system error in the state directory to a message that a person can act on. */
export function stateError(place: string, thrown: unknown): SwarmError {
  if (thrown instanceof SwarmError) return thrown
  const why = `${place}: ${fileReason(thrown)}`
  return codeOf(thrown) === 'ENOSPC'
    ? new SwarmError('SWARM_DISK_FULL', why, 'Free some space on that disk, or in your quota.', { cause: thrown })
    : new SwarmError(
        'SWARM_STATE_DIR',
        why,
        'Make it writable, or choose another folder with --state-dir or MCP_SWARM_STATE_DIR.',
        { cause: thrown },
      )
}

/** Describes in words why a file cannot be read. */
export function readReason(thrown: unknown): string {
  const code = codeOf(thrown)
  if (code === 'ENOENT') return 'there is no such file'
  return code === 'EACCES' || code === 'EPERM' ? 'you have no read access' : fileReason(thrown)
}

/** Describes common errors of writing in words; others as the system does. */
export function fileReason(thrown: unknown): string {
  switch (codeOf(thrown)) {
    case 'EACCES':
    case 'EPERM':
      return 'you have no write access'
    case 'EROFS':
      return 'the file system is read-only'
    case 'ENOTDIR':
    case 'EEXIST':
      return 'a file is in the way'
    case 'EISDIR':
      return 'a folder is in the way'
    case 'ENOENT':
      return 'nothing can be created there'
    case 'ENAMETOOLONG':
      return 'the path is too long'
    case 'ENOSPC':
      return 'the disk is full'
    default:
      return messageOf(thrown)
  }
}

/** Rewords a full disk for a command that the node does not continue. `result` says what the command leaves behind. */
export const unfinished = (thrown: unknown, place: string, result: string): unknown =>
  thrown instanceof SwarmError && thrown.code === 'SWARM_DISK_FULL'
    ? new SwarmError(
        thrown.code,
        `the disk of ${place} is full, so ${result}`,
        'Free some space on that disk, then run the command again.',
      )
    : thrown
