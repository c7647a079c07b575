import { z } from 'zod'
import { asSwarmError, type EndpointOptions, fetchFailure, plainDeep, SwarmError } from '../../common/index.ts'
import { type Outbound, outbound, riskOf } from '../../safety/index.ts'
import type { DraftedGuide, GuideAnswer, GuideInput } from '../../engine/index.ts'

const STEPS_MAX = 10
/** Enough for ten steps with commands. */
const TOKENS_MAX = 1_200
const ANSWER_BYTES_MAX = 256 * 1024

const INSTRUCTIONS = `You write short guides for software developers. Answer with one JSON object and nothing else:
{"steps": [{"do": "one imperative sentence", "why": "the reason, if it is not plain", "run": "one shell command, if one does it"}]}
At most ${STEPS_MAX} steps, in order. Use only tools of the given stack. Leave out what you are not sure of.`

const Reply = z.object({ choices: z.array(z.object({ message: z.object({ content: z.string() }) })).min(1) })
const Steps = z.object({
  steps: z
    .array(
      z.object({
        do: z.string().trim().min(1).max(500),
        why: z.string().trim().max(500).nullish(),
        run: z.string().trim().max(500).nullish(),
      }),
    )
    .min(1)
    .max(STEPS_MAX),
})

/** Client for an OpenAI-compatible chat endpoint that drafts guides. */
export class Adviser {
  readonly #options: EndpointOptions
  readonly #ended = new AbortController()

  constructor(options: EndpointOptions) {
    this.#options = options
  }

  /** Aborts open requests. */
  close(): void {
    this.#ended.abort(new SwarmError('SWARM_STOPPING', 'the node is shutting down'))
  }

  /** Returns drafted steps. Throws SWARM_ADVISER with the reason. */
  async draft(goal: Outbound<'endpoint', string>): Promise<DraftedGuide> {
    const { key, model, timeoutMs, url } = this.#options
    const failed = (error: Error): never => {
      if (error instanceof SwarmError) throw error
      if (error.name === 'TimeoutError') throw unusable(`no answer within ${timeoutMs} ms`)
      const { hint = 'Check adviser.url.', why } = fetchFailure(error)
      // The hint goes into the reason, because the log shows only that.
      throw unusable(`it cannot be reached (${why}). ${hint}`)
    }
    const response = await fetch(`${url.replace(/\/+$/, '')}/chat/completions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(key ? { authorization: `Bearer ${key}` } : {}) },
      body: JSON.stringify({
        model,
        max_tokens: TOKENS_MAX,
        temperature: 0,
        messages: [
          { role: 'system', content: INSTRUCTIONS },
          { role: 'user', content: goal },
        ],
      }),
      // The key belongs to this endpoint, not to a server that it redirects to.
      redirect: 'manual',
      signal: AbortSignal.any([this.#ended.signal, AbortSignal.timeout(timeoutMs)]),
    }).catch(failed)
    if (!response.ok) throw unusable(`it answered with status ${response.status}`)
    return { model, steps: stepsIn(await textOf(response).catch(failed)) }
  }
}

async function textOf(response: Response): Promise<string> {
  const parts: Uint8Array[] = []
  let bytes = 0
  for await (const part of response.body ?? []) {
    bytes += part.byteLength
    if (bytes > ANSWER_BYTES_MAX) throw unusable('its answer is too long')
    parts.push(part)
  }
  return Buffer.concat(parts).toString('utf8')
}

/** Reads the steps from the model's text, which may have its reasoning before the JSON, and a code fence around it. */
function stepsIn(text: string): DraftedGuide['steps'] {
  try {
    const content = Reply.parse(JSON.parse(text)).choices[0]?.message.content.replace(/^.*<\/think>/s, '') ?? ''
    const json = content.slice(content.indexOf('{'), content.lastIndexOf('}') + 1)
    return plainDeep(Steps.parse(JSON.parse(json)).steps).map(({ do: what, run, why }) => ({
      do: what,
      ...(why ? { why } : {}),
      ...(run ? { run, risk: riskOf(run) } : {}),
    }))
  } catch {
    throw unusable('its answer does not contain steps')
  }
}

const unusable = (why: string): SwarmError =>
  new SwarmError('SWARM_ADVISER', `the adviser drafted no guide: ${why}`, 'Check adviser.url and adviser.model.')

/**
 * Adds a draft to the answer for a goal without a guide. If the adviser fails, the answer is still returned and `note` gets
 * the reason.
 */
export async function withDraft(
  adviser: Adviser,
  { goal, stack = [] }: GuideInput,
  answer: GuideAnswer,
  note: (text: string) => void,
): Promise<GuideAnswer> {
  if (answer.guide || !goal) return answer
  const text = stack.length > 0 ? `${goal}\nStack: ${stack.join(', ')}` : goal
  try {
    return { ...answer, draft: await adviser.draft(outbound('endpoint', 'swarm', text).value) }
  } catch (error) {
    note(asSwarmError(error).message)
    return answer
  }
}
