import { once } from 'node:events'
import { type IncomingMessage, request as httpRequest } from 'node:http'
import { text } from 'node:stream/consumers'
import type { FastifyRequest } from 'fastify'
import { HOOK_MEDIA_TYPE, hookBody, readJson } from '../common/index.ts'

/** The agent gives up on a hook long before. Milliseconds. */
const ANSWER_MS_MAX = 3_000

/**
 * Passes an event to the node that its folder's project file names: `connect` writes one socket for all folders. Returns
 * that node's answer, or an empty one if it does not run.
 */
export async function passOn(
  { body, environment = {}, headers, url }: FastifyRequest,
  socketPath: string,
): Promise<unknown> {
  const own = Object.entries(headers).filter(([name]) => name.startsWith('mcp-swarm-'))
  const call = httpRequest({
    socketPath,
    method: 'POST',
    path: url,
    headers: { ...Object.fromEntries(own), 'content-type': HOOK_MEDIA_TYPE },
    signal: AbortSignal.timeout(ANSWER_MS_MAX),
  })
  call.on('error', () => {}).end(hookBody(environment, JSON.stringify(body)))
  try {
    const [response] = (await once(call, 'response')) as [IncomingMessage]
    const answer = await text(response)
    return (response.statusCode === 200 && readJson(answer)) || {}
  } catch {
    return {}
  }
}
