import { randomBytes } from 'node:crypto'
import { idOf, Keyring, mintId, mintKey, Sessions } from '../api/access/index.ts'
import { type Clock, SwarmError } from '../common/index.ts'
import { createSecret, type NodePaths, readSecret, replaceSecret, restore, tryRemove } from '../common/files/index.ts'
import type { NodeContext } from './context.ts'
import { createPlaceCheck } from './state-dir.ts'

/** 200 keys have some 80 KiB. */
const KEYS_BYTES_MAX = 1024 * 1024
const WHAT = 'the keys'
const WHAT_LOCAL = 'the API key'

/** Opens the keys of the node in this folder; the local one is created at the first start. Throws SWARM_STATE_DIR. */
export function openKeyring(paths: NodePaths, clock: Clock): Keyring {
  const { apiKey, keys } = paths
  const checkPlace = createPlaceCheck(paths)
  return new Keyring({
    clock,
    bytes: randomBytes,
    file: keys,
    load: () => readSecret(keys, WHAT, KEYS_BYTES_MAX)?.toString(),
    save(text) {
      checkPlace()
      replaceSecret(keys, text, WHAT)
    },
    local: loadLocal(apiKey),
    saveLocal: (key) => replaceSecret(apiKey, `${key}\n`, WHAT_LOCAL),
  })
}

/** Created at the first start, readable by this user only. */
function loadLocal(file: string): string {
  const read = (): string | undefined => readSecret(file, WHAT_LOCAL)?.toString().trim()
  let key = read()
  if (key === undefined) {
    createSecret(file, `${mintKey(mintId(randomBytes), randomBytes)}\n`, WHAT_LOCAL)
    key = read() ?? ''
  }
  // An empty key would admit anyone who sends an empty one.
  if (idOf(key) === undefined)
    throw new SwarmError('SWARM_STATE_DIR', `${WHAT_LOCAL} ${file} is damaged`, restore(file))
  return key
}

/** 32 sessions have some 10 KiB. */
const BYTES_MAX = 64 * 1024
const SESSIONS = 'the browser sessions'

/** Opens the browser sessions, which survive a restart. If the file is damaged, they are lost. */
export function openSessions(
  {
    clock,
    paths: { sessions: file },
    remark,
  }: Pick<NodeContext, 'clock' | 'remark'> & { readonly paths: Pick<NodePaths, 'sessions'> },
  isValid: (keyId: string) => boolean,
): Sessions {
  const trying = <Value>(act: () => Value): Value | undefined => {
    try {
      return act()
    } catch (error) {
      remark('warn', `${SESSIONS} cannot be kept: ${String(error)}`)
      return undefined
    }
  }
  const kept = trying((): unknown => JSON.parse(readSecret(file, SESSIONS, BYTES_MAX)?.toString() ?? '[]'))
  return new Sessions(clock, randomBytes, isValid, {
    kept,
    keep(all) {
      // Removed first, which needs no space: after a failed write the old file would revive an ended session.
      tryRemove(file)
      trying(() => replaceSecret(file, JSON.stringify(all), SESSIONS))
    },
  })
}
