import { SwarmError } from '../../common/index.ts'
import { lockNode, nodeFlags } from '../../common/files/index.ts'
import { renewIdentity } from '../../node/index.ts'
import { type Common, pickNode, stateOf } from '../client.ts'
import { show } from '../print.ts'

export async function newIdentity(flags: Common): Promise<number> {
  const { holder, name, paths } = pickNode(flags)
  if (holder)
    throw new SwarmError(
      'SWARM_CONFLICT',
      `"${name}" is running`,
      `Stop it first: mcp-swarm stop ${nodeFlags({ name, paths })}`,
    )
  const release = await lockNode(paths, name)
  try {
    const { id, isMember } = renewIdentity({ paths, state: stateOf(flags) }, { now: Date.now })
    return show(flags, { schema: 1, name, id, member: isMember }, () => `${name} has a new identity: ${id}`, [
      `Start it: mcp-swarm start ${nodeFlags({ name, paths })}`,
      `${isMember ? 'If it was revoked,' : 'Then'} approve it on a member: mcp-swarm nodes pending`,
    ])
  } finally {
    release()
  }
}
