import { asSwarmError } from '../../../common/index.ts'
import { EmbeddingEndpoint, endpointOf } from '../../../node/memory/embeddings/index.ts'
import { outbound } from '../../../privacy/safety/index.ts'
import { configHere } from '../config.ts'
import { type Check, ok, problem, warning } from './check.ts'

/** Timeout of the test embedding; the model may have to be loaded first. Milliseconds. */
const DOCTOR_EMBEDS_MS = 5_000

/** Requests one vector, as a node with this configuration would. Invalid settings are left to the configuration check. */
export async function embeddings(): Promise<readonly Check[]> {
  const name = 'embeddings'
  try {
    const settings = (await configHere()).config.embeddings
    if (settings.url === '') return []
    const began = performance.now()
    const length = await firstVector(settings)
    const ms = Math.round(performance.now() - began)
    const detail = `${settings.url} returns vectors of ${length} dimensions with ${settings.model ?? ''}, in ${ms} ms; texts are sent there`
    if (ms <= settings.timeoutMs) return [ok(name, detail)]
    const wait = `questions wait ${settings.timeoutMs} ms and continue without vectors`
    return [warning(name, detail, `${wait}: try again, or raise embeddings.timeoutMs`)]
  } catch (error) {
    const { code, message, next } = asSwarmError(error)
    // Already reported for the configuration as a whole.
    if (code === 'SWARM_BAD_CONFIG' && !message.includes('embeddings.keyFile')) return []
    return [problem(name, message, next)]
  }
}

async function firstVector(settings: Parameters<typeof endpointOf>[0]): Promise<number> {
  const options = endpointOf(settings)
  const embedder = options && new EmbeddingEndpoint({ ...options, timeoutMs: DOCTOR_EMBEDS_MS })
  return new Promise<number>((resolve, reject) => {
    embedder?.embed([outbound('endpoint', 'swarm', 'error').value], 'question', (result) =>
      result.ok ? resolve(result.value.vectors[0]?.length ?? 0) : reject(result.error),
    )
  }).finally(() => embedder?.close())
}
