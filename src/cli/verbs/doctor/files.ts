import { accessSync, constants, existsSync, globSync, lstatSync, rmSync, statfsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { readJson, shellWord } from '../../../common/index.ts'
import {
  fileReason,
  makeDirectory,
  readText,
  stateError,
  type StatePaths,
  userId,
} from '../../../common/files/index.ts'
import { type LocalNode, startCommand } from '../../client.ts'
import { plain } from '../../print.ts'
import { mebibytes } from '../memory.ts'
import { listWaitingRestores } from '../start.ts'
import { type Check, ok, problem, warning } from './check.ts'

/** Below this a store will soon refuse writes. Bytes. */
const FREE_BYTES_MIN = 200 * 1024 * 1024

export function checkFolder(root: string): readonly Check[] {
  const name = 'state directory'
  const unusable = (place: string, why: string): readonly Check[] => [
    problem(name, `${place}: ${why}`, 'make it writable, or choose another with --state-dir'),
  ]
  let existing = root
  while (!existsSync(existing) && existing !== dirname(existing)) existing = dirname(existing)
  try {
    makeDirectory(existing)
    accessSync(existing, constants.W_OK | constants.X_OK)
  } catch (error) {
    return unusable(existing, fileReason(error))
  }
  const { bavail, blocks, bsize } = statfsSync(existing)
  if (blocks === 0) return unusable(existing, 'files cannot be written there')
  const free = `${bavail * bsize < 1e9 ? mebibytes(bavail * bsize) : `${((bavail * bsize) / 1e9).toFixed(1)} GB`} free`
  return [
    ok(name, root),
    bavail * bsize >= FREE_BYTES_MIN
      ? ok('disk', free)
      : problem('disk', free, 'free some space: nothing can be saved when the disk is full'),
  ]
}

/** Returns a problem if root has left files in this user's node, as a start with sudo does. */
export function checkOwners({ paths }: LocalNode): readonly Check[] {
  const isOfRoot = (file: string): boolean => lstatSync(join(paths.dir, file), { throwIfNoEntry: false })?.uid === 0
  const file = userId() > 0 ? globSync(['*', 'peers/*', 'raft/*/*'], { cwd: paths.dir }).find(isOfRoot) : undefined
  if (file === undefined) return []
  const next = `sudo chown -R ${userId()} ${shellWord(paths.dir)}, then restart the node`
  return [problem('owner', `${join(paths.dir, file)} belongs to root`, next)]
}

/** Returns a problem for each key file that a start would refuse. */
export async function keyFiles({ paths }: LocalNode, state: StatePaths): Promise<readonly Check[]> {
  const { checkKeyFiles } = await import('../../../node/index.ts')
  return checkKeyFiles(state, paths).map(({ next, why }) => problem('keys', why, next))
}

/** Returns a problem for each file that was removed under a running node, and that a start cannot bring back. */
export const checkLostFiles = ({ paths }: LocalNode, state: StatePaths): readonly Check[] =>
  Object.entries({
    [state.swarm]: 'put it back, or the node may leave its swarm at the next start',
    [paths.identity]: 'put it back, or the node gets a new identity at the next start',
    [paths.knowledge]: 'mcp-swarm backup FILE, then mcp-swarm restart and mcp-swarm restore FILE',
  }).flatMap(([file, next]) => (existsSync(file) ? [] : problem('files', `${file} is missing`, next)))

/** Reports the losses that the node has recorded (`node/damage.ts`). Acknowledging names them for the last time. */
export function checkDamage({ paths }: LocalNode, isAcknowledged = false): readonly Check[] {
  const file = paths.damage
  const lines = readText(file).match(/.+/g) ?? []
  try {
    if (isAcknowledged && lines.length > 0) rmSync(file)
  } catch (error) {
    throw stateError(file, error)
  }
  return lines.map((line) => {
    const { at = 'at a start', backup, what = 'a file was damaged; see mcp-swarm logs' } = Object(readJson(line))
    if (isAcknowledged) return ok('damage', `acknowledged: ${at}: ${what}`)
    const restore =
      backup && existsSync(backup)
        ? `mcp-swarm restore ${plain(shellWord(backup))}`
        : 'mcp-swarm restore FILE (no backup from before the damage was found on this machine)'
    const first = backup === undefined ? '' : `other nodes send the shared items again. For the rest: ${restore}; `
    return problem('damage', `${at}: ${what}`, `${first}afterwards: mcp-swarm doctor --acknowledge`)
  })
}

/** Reports damage that was found while the file was in use, and is not repaired yet. */
export function checkUnrepaired(node: LocalNode): readonly Check[] {
  const { knowledge } = node.paths
  if (!existsSync(`${knowledge}.suspect`)) return []
  const start = node.holder ? 'mcp-swarm restart' : startCommand(node)
  return [problem('damage', `${knowledge} is damaged`, `the next start saves what is readable: ${start}`)]
}

/** Warns of backups that were given to `restore`, and are not restored yet. */
export function checkRestores(node: LocalNode, state: StatePaths): readonly Check[] {
  const own = node.holder
    ? warning('restore', 'a backup is not completely restored yet', 'if this line stays: mcp-swarm logs')
    : warning('restore', `a backup waits for the start of "${node.name}"`, startCommand(node))
  const others = listWaitingRestores(state, node).map(({ next, why }) => warning('restore', why, next))
  const failed = `${node.paths.restore}.failed`
  const again = `mcp-swarm logs says why; restore another backup, then: rm ${shellWord(failed)}`
  if (existsSync(failed))
    others.push(warning('restore', 'a backup was refused at a start, and is not restored', again))
  return existsSync(node.paths.restore) ? [own, ...others] : others
}
