import { readFileSync } from 'node:fs'
import { decodeConsole, type EndpointOptions, SwarmError } from '../../../common/index.ts'

/** The settings under `embeddings` or `adviser`. */
export interface EmbeddingSettings {
  readonly url: string
  readonly model?: string | undefined
  readonly key?: string | undefined
  readonly keyFile?: string | undefined
  readonly timeoutMs: number
}

/** Returns the endpoint of a group of settings, with its key; undefined when none is set. Throws SWARM_BAD_CONFIG. */
export function endpointOf(
  { key, keyFile, model, timeoutMs, url }: EmbeddingSettings,
  group: 'adviser' | 'embeddings' = 'embeddings',
): EndpointOptions | undefined {
  if (url === '' || model === undefined) return undefined
  return {
    url,
    model,
    timeoutMs,
    key: (key ?? (keyFile === undefined ? undefined : readKey(keyFile, group)))?.trim(),
  }
}

function readKey(file: string, group: string): string {
  let key: string
  try {
    key = decodeConsole(readFileSync(file)).trim()
  } catch (thrown) {
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `${group}.keyFile ${file} cannot be read (${(thrown as NodeJS.ErrnoException).code})`,
      'Check the path and its permissions.',
    )
  }
  if (!/^[\x21-\x7e]{1,4096}$/.test(key))
    throw new SwarmError(
      'SWARM_BAD_CONFIG',
      `${group}.keyFile ${file} does not contain a key: one line of printable characters`,
      'Write only the key into it.',
    )
  return key
}
