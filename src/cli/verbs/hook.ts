import { text } from 'node:stream/consumers'
import { type Common, environmentHeader, httpCall, pickNode, type Problem, textOf } from '../client.ts'
import { out, plain, say } from '../print.ts'

/** Time limit, because the agent waits. Milliseconds. */
const TIMEOUT_MS = 300

/**
 * Answers a hook event of a coding agent from standard input. Errors are ignored, so that the agent can continue.
 */
export async function hook({ client, ...flags }: Common & { readonly client?: string }): Promise<number> {
  try {
    const reply = await httpCall({
      socketPath: pickNode(flags).paths.socket,
      method: 'POST',
      path: `/v1/hooks${client === undefined ? '' : `?client=${encodeURIComponent(client)}`}`,
      headers: { 'content-type': 'application/json', ...environmentHeader() },
      body: await text(process.stdin),
      silenceMsMax: TIMEOUT_MS,
      signal: AbortSignal.timeout(TIMEOUT_MS),
    })
    const answer = await textOf(reply)
    if (reply.statusCode === 200 && answer !== '{}') out(answer)
    if (reply.statusCode === 400) warnOfClient(JSON.parse(answer) as Problem)
  } catch {}
  return 0
}

/** A wrong --client gets only a warning, because agents block the command when a hook exits with 2. */
function warnOfClient({ errors }: Problem): void {
  const wrong = errors?.find(({ parameter }) => parameter === 'client')
  if (wrong) say(`wrong --client: ${plain(wrong.detail)}; omit it for other agents`)
}
