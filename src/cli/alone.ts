import { hookWithoutNode } from '../agents/hooks/index.ts'
import { type AnswerParts, onOtherNode, type RemoteNodeCalls, withoutTeam } from '../answer/index.ts'
import { lazyStarter } from '../answer/starter/index.ts'
import { WITHOUT_NODE } from '../api/operations/index.ts'
import { asSwarmError, SwarmError } from '../common/index.ts'
import { problemOf } from '../node/engine/context/index.ts'
import { currentFolder, readProjectSettings } from '../repository/index.ts'
import { Precedents } from '../repository/precedents/index.ts'
import { type Post, postTo } from './ci-report.ts'
import { type Common, projectHeader, stateOf } from './client.ts'
import type { Flags } from './commands.ts'
import type { Alone } from './frequent.ts'
import { isFirst } from './hook-notes.ts'
import { say, withNext } from './print.ts'
import { findRemoteNode } from './remote.ts'
import { configHere } from './verbs/config.ts'

/* Answers in the process of a command, when no node runs on its machine. */

const starter = lazyStarter(say)

/** `node`: the address that the user has given instead of SWARM_URL. */
type AloneFlags = Common & { readonly node?: string | undefined }

/** Returns the client of the node on another machine; undefined without one, or if the folder's questions stay here. */
export function postToRemote(flags: AloneFlags, folder: string | undefined): Post | undefined {
  if (flags.node !== undefined) return postTo({ node: flags.node })
  if (process.env['MCP_SWARM_QUESTIONS'] === 'local' || (folder && readProjectSettings([folder]).keptBy))
    return undefined
  const remote = findRemoteNode(flags, folder)
  return remote && postTo({ node: remote.url.origin })
}

const callsTo = (post: Post, failed: RemoteNodeCalls['failed']): RemoteNodeCalls => ({
  resolve: (body) => post('/v1/resolve', body),
  guide: (body) => post('/v1/guide', body),
  forecast: (body, project) => post('/v1/forecast', body, projectHeader(project)),
  item: (id) => post.item(id),
  runs: (project) => post.runs(project),
  failed,
})

/** Opens the sources of answers. `hasTeam` says afterwards whether a node has answered. */
export async function openSources(flags: AloneFlags, prefix = 'mcp-swarm') {
  // Invalid settings are reported by `start`.
  const usesStarter = (await configHere().catch(() => undefined))?.config.starter ?? true
  const absent = new SwarmError('SWARM_NO_NODE', 'only a node has this guide')
  const here = withoutTeam(usesStarter ? starter : () => undefined, () => absent)
  const precedents = new Precedents({ folder: stateOf(flags).precedents, clones: () => [] })
  let hasTeam = false
  const failed = (error: unknown): undefined => {
    const { code, message, next, why } = asSwarmError(error)
    if (hasTeam) say(withNext(`${prefix}: ${code === 'SWARM_USAGE' ? why : message}`, next))
    hasTeam = false
  }
  const teamFor = (folder: string | undefined): AnswerParts['team'] => {
    hasTeam = true
    try {
      const post = postToRemote(flags, folder)
      hasTeam = post !== undefined
      return post ? onOtherNode(callsTo(post, failed), here) : here
    } catch (error) {
      return failed(error) ?? here
    }
  }
  const readErrors: AnswerParts['readErrors'] = async (input) => problemOf(input)
  return {
    absent,
    hasTeam: () => hasTeam,
    partsFor: (folder: string | undefined): AnswerParts => ({
      team: teamFor(folder),
      precedents,
      readErrors,
      warn: say,
    }),
    [Symbol.asyncDispose]: () => precedents.saved(),
  }
}

/**
 * Serves an operation that answers. The reply is undefined if only a node has it. A refusal is returned as data, because
 * the frequent commands have their own copy of the error class.
 */
export const answerAlone: Alone['answerAlone'] = async (route, body, flags, folder = currentFolder()) => {
  await using sources = await openSources(flags, flags.prefix)
  try {
    const call = { folder, parts: sources.partsFor(folder), mayQuote: flags.node !== undefined }
    return { reply: await WITHOUT_NODE[route](body, call), hasTeam: sources.hasTeam() }
  } catch (error) {
    const { code, next, why } = asSwarmError(error)
    return error === sources.absent ? {} : { problem: { code, detail: why, next } }
  }
}

export async function answerHook(event: unknown, { client, ...flags }: Flags<'hook'>): Promise<object | undefined> {
  await using sources = await openSources(flags, 'mcp-swarm hook')
  return await hookWithoutNode(event, client, { ...sources, isFirst: (key) => isFirst(stateOf(flags).hooks, key) })
}
