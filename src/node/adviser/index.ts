import { z } from 'zod'
import type { DraftedGuide, GuideAnswer, GuideInput } from '../../answer/schemas/index.ts'
import { asSwarmError, type EndpointOptions, plainDeep, readJson, SwarmError } from '../../common/index.ts'
import { type Outbound, outbound, riskOf } from '../../privacy/safety/index.ts'
import { Endpoint, EndpointFailures, type FailingEndpoint } from '../endpoint/index.ts'

const STEPS_MAX = 10
/** Ten steps need about 1,000 tokens; the rest is for the model's reasoning, which counts too. */
const TOKENS_MAX = 8_000

const INSTRUCTIONS = `You write short guides for software developers. Answer with one JSON object and nothing else:
{"steps": [{"do": "one imperative sentence", "why": "the reason, if it is not plain", "run": "one shell command, if one does it"}]}
At most ${STEPS_MAX} steps, in order. Use only tools of the given stack. Leave out what you are not sure of.`

const Choice = z.object({
  finish_reason: z.string().nullish(),
  message: z.object({ content: z.string().nullish(), refusal: z.string().nullish() }),
})
const Completion = z.object({ choices: z.tuple([Choice], z.unknown()) })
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
  readonly #endpoint: Endpoint
  readonly #failures = new EndpointFailures('adviser')

  constructor(options: EndpointOptions) {
    this.#options = options
    this.#endpoint = new Endpoint('adviser', options)
  }

  get failing(): FailingEndpoint | undefined {
    return this.#failures.reported
  }

  /** Aborts open requests. */
  close(): void {
    this.#endpoint.close()
  }

  /** Returns drafted steps. Throws a SwarmError with the reason. */
  async draft(goal: Outbound<'endpoint', string>): Promise<DraftedGuide> {
    try {
      const steps = this.#stepsOf(await this.#complete(goal))
      this.#failures.worked()
      return { model: this.#options.model, steps }
    } catch (thrown) {
      this.#failures.failed(asSwarmError(thrown))
      throw thrown
    }
  }

  /** Sends neither `max_tokens` nor `temperature`, because reasoning models refuse them. */
  async #complete(goal: string): Promise<string> {
    const { timeoutMs } = this.#options
    const until = Date.now() + timeoutMs
    const messages = [
      { role: 'system', content: INSTRUCTIONS },
      { role: 'user', content: goal },
    ]
    let reply = await this.#endpoint.post({ messages, max_completion_tokens: TOKENS_MAX }, timeoutMs)
    // vLLM refuses a limit that exceeds the model's context, and some endpoints do not know the field.
    if ([400, 422].includes(reply.status) && reply.body.includes('token'))
      reply = await this.#endpoint.post({ messages }, Math.max(0, until - Date.now()))
    if (!reply.ok) throw this.#endpoint.refusal(reply)
    return reply.body
  }

  #stepsOf(body: string): DraftedGuide['steps'] {
    const unusable = (why: string, text: string, next: string): SwarmError =>
      new SwarmError('SWARM_ADVISER', this.#endpoint.quoting(why, text), next)
    const [choice] = Completion.safeParse(readJson(body)).data?.choices ?? []
    if (!choice)
      throw unusable('the answer is no chat completion', body, 'Check adviser.url; it often ends with /v1.')
    const { finish_reason: end, message } = choice
    // Some servers leave the model's reasoning in the text.
    const text = message.refusal || (message.content ?? '').replace(/^.*<\/think>/s, '')
    const steps = stepsIn(text)
    if (steps) return steps
    if (end === 'length')
      throw unusable(
        'the answer was cut at the token limit (finish_reason "length")',
        text,
        'Choose an adviser.model that reasons less, or give it a longer context.',
      )
    const isRefused = message.refusal || end === 'content_filter'
    const why = isRefused ? 'the model refused' : 'the answer does not contain steps'
    throw unusable(why, text, 'If this happens for other goals too, choose another adviser.model.')
  }
}

/** Reads the steps from the model's text, which may have a code fence around the JSON. */
function stepsIn(text: string): DraftedGuide['steps'] | undefined {
  const json = text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1)
  return plainDeep(Steps.safeParse(readJson(json)).data?.steps)?.map(({ do: what, run, why }) => ({
    do: what,
    ...(why ? { why } : {}),
    ...(run ? { run, risk: riskOf(run) } : {}),
  }))
}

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
    const { next, why } = asSwarmError(error)
    note(`the adviser drafted no guide: ${why}${next ? `. ${next}` : ''}`)
    return answer
  }
}
