import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { NODE_NAME, NODE_NAME_RULE, SwarmError } from '../common/index.ts'
import { isProjectNode, listStateDirsElsewhere, nodePaths, PROJECT_NODES, statePaths } from '../common/files/index.ts'
import { PROJECT_FILE, readProjectSettings } from './project-settings.ts'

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
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `the name in ${PROJECT_FILE} is not valid: ${NODE_NAME_RULE}`,
      'Correct it.',
    )
  const own = isProjectNode(root) ? join(root, '..', name) : join(root, PROJECT_NODES, name)
  const hasNode = (stateDir: string): boolean => existsSync(nodePaths(statePaths({}, stateDir), name).identity)
  return { name, stateDir: [root, own, ...listStateDirsElsewhere()].find(hasNode) ?? own }
}
