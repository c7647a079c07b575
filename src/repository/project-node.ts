import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { NODE_NAME } from '../common/index.ts'
import { isProjectNode, listStateDirsElsewhere, nodePaths, PROJECT_NODES, statePaths } from '../common/files/index.ts'
import { projectFileError } from './project-file.ts'
import { readProjectSettings, readSettingsFiles } from './project-settings.ts'

/**
 * Returns the node that a project file names for a folder. A node that does not exist yet gets a state directory of its
 * own below `root`, because the nodes of one state directory are in one swarm. Throws SWARM_BAD_CONFIG for an invalid name.
 */
export function findProjectNode(
  folder: string,
  root: string,
): { readonly name: string; readonly stateDir: string } | undefined {
  const { name } = readProjectSettings([folder])
  if (name === undefined) return undefined
  if (!NODE_NAME.test(name))
    throw projectFileError(
      readSettingsFiles([folder])
        .flatMap(({ fault }) => fault ?? [])
        .join('; '),
    )
  const own = isProjectNode(root) ? join(root, '..', name) : join(root, PROJECT_NODES, name)
  const hasNode = (stateDir: string): boolean => existsSync(nodePaths(statePaths({}, stateDir), name).identity)
  return { name, stateDir: [root, own, ...listStateDirsElsewhere()].find(hasNode) ?? own }
}
