import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { hookWithoutNode, type RemoteCalls } from '../agents/hooks/index.ts'
import { asSwarmError, codeOf, sha256 } from '../common/index.ts'
import { listNames, makeDirectory } from '../common/files/index.ts'
import { readProjectSettings } from '../repository/index.ts'
import { type Post, postTo } from './ci-report.ts'
import { answeringNode, call, fromProblem, httpCall, stateOf, textOf } from './client.ts'
import type { Flags } from './commands.ts'
import { HOOK_NOTE } from './own-files.ts'
import { say, withNext } from './print.ts'
import { findRemoteNode, type RemoteNode } from './remote.ts'

/** Answers a hook event on a machine without a node: from the checkout, and from the node in SWARM_URL. */
export async function answerHook(event: unknown, { client, ...flags }: Flags<'hook'>): Promise<object | undefined> {
  const node = await answeringNode(flags)
  return hookWithoutNode(event, client, {
    isFirst: (key) => isFirst(stateOf(flags).hooks, key),
    resolveHere: (body, folder) => call(node, 'POST /v1/resolve', { body, folder }),
    guideHere: (body, folder) => call(node, 'POST /v1/guide', { body, folder }),
    async there(folder, ask) {
      if (process.env['MCP_SWARM_QUESTIONS'] === 'local' || readProjectSettings([folder]).keptBy) return undefined
      try {
        const remote = findRemoteNode(flags, folder)
        return remote && (await ask(callsTo(remote)))
      } catch (error) {
        const { next, why } = asSwarmError(error)
        return void say(withNext(`mcp-swarm hook: ${why}`, next))
      }
    },
  })
}

/** Time limit for reading an item. Milliseconds. */
const ITEM_MS_MAX = 3_000

const callsTo = ({ key, url }: RemoteNode): RemoteCalls => ({
  resolve: (body) => (postTo({ node: url.origin }) as Post)('/v1/resolve', body),
  async item(id) {
    const headers = { authorization: `Bearer ${key}` }
    const path = `/v1/items/${encodeURIComponent(id)}`
    const reply = await httpCall({ socketPath: url, method: 'GET', path, headers, silenceMsMax: ITEM_MS_MAX })
    const answer = JSON.parse(await textOf(reply))
    if (reply.statusCode !== 200) throw fromProblem(answer)
    return answer
  },
})

/**
 * Returns true for only one of today's calls with a key, also among processes that run at the same time: an agent may
 * have the hook from the user, the project and the plugin.
 */
function isFirst(folder: string, key: string): boolean {
  const today = new Date().toISOString().slice(0, 10)
  try {
    makeDirectory(folder)
    for (const name of listNames(folder))
      if (HOOK_NOTE.test(name) && name < today) rmSync(join(folder, name), { force: true })
    writeFileSync(join(folder, `${today}.${sha256(key)}`), '', { flag: 'wx' })
    return true
  } catch (error) {
    return codeOf(error) !== 'EEXIST'
  }
}
