import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeConsole, SwarmError } from '../common/index.ts'
import type { StatePaths } from '../common/files/index.ts'
import { type JoinToken, parseToken } from '../swarm/network/index.ts'
import { type Config, HIDDEN_PATH, NO_TOKEN } from './config/index.ts'

/** Returns true if the token file is gone on a machine that has joined a swarm, which needs no token to start. */
export const isTokenSpent = ({ token, tokenFile }: Config, state: StatePaths): boolean =>
  token === undefined &&
  tokenFile !== undefined &&
  !existsSync(tokenFile) &&
  existsSync(state.swarm) &&
  !existsSync(state.swarmKey)

/** Reads the token from the settings, a file, or systemd's credentials. Throws SWARM_BAD_TOKEN. */
export function tokenOf({ token, tokenFile }: Config): JoinToken | null {
  const file = tokenFile ?? (token === undefined ? findCredentialFile(process.env) : undefined)
  const text = token ?? (file === undefined ? undefined : readTokenFile(file))
  return text === undefined || (file !== tokenFile && text === NO_TOKEN) ? null : parseToken(text)
}

/** Reads a token's file, or systemd's credential. Throws SWARM_BAD_TOKEN when it cannot be read. */
function readTokenFile(file: string): string {
  if (file === HIDDEN_PATH)
    throw new SwarmError(
      'SWARM_BAD_TOKEN',
      '--token-file takes the name of a file, not the token itself',
      'Save the token in a file, or set MCP_SWARM_TOKEN.',
    )
  try {
    return decodeConsole(readFileSync(file))
  } catch (error) {
    throw new SwarmError(
      'SWARM_BAD_TOKEN',
      `the token file ${file} cannot be read (${(error as NodeJS.ErrnoException).code})`,
      'Check the path given by --token-file.',
    )
  }
}

/** Where systemd puts the credential `mcp-swarm.token` (LoadCredential=, SetCredentialEncrypted=). */
function findCredentialFile(env: NodeJS.ProcessEnv): string | undefined {
  const dir = env['CREDENTIALS_DIRECTORY']
  const file = dir && join(dir, 'mcp-swarm.token')
  return file && existsSync(file) ? file : undefined
}
